package captcha

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"sync"
	"time"
)

// A token is spent by a first attempt that Rondo could not commit, and expires while the page retries. Such a token must pass,
// but a bot must not send any number of forms with one. Each node therefore limits their use.
const (
	MaxFormsPerToken = 3   // different forms; repeating one is free
	MaxSpentPerHour  = 100 // per connector: spent tokens that the node has not seen before

	maxTokens = 10_000 // per generation; two are kept
)

type tokenKey [sha256.Size]byte

// A Ledger remembers the tokens that a node has accepted. The zero value is ready, and it is safe for concurrent use.
type Ledger struct {
	mu              sync.Mutex
	forms, oldForms map[tokenKey][]string // digests
	hour            time.Time             // when spent was last cleared
	spent           map[string]int        // by connector

	provenSetups  sync.Map // see Prove
	failedSenders map[tokenKey]bool
}

// Prove reports whether this node has seen a valid token for a setup, including the one with this verdict. The state learns
// that only later, or during an upgrade not at all.
func (l *Ledger) Prove(setup uint64, verdict Verdict) (isProven bool) {
	if verdict.IsValid() {
		l.provenSetups.Store(setup, true)
	}
	_, isProven = l.provenSetups.Load(setup)
	return isProven
}

// AddFailedSender reports whether a sender fails for the first time under a setup.
func (l *Ledger) AddFailedSender(setup uint64, sender string) (isNew bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.failedSenders == nil || len(l.failedSenders) >= maxTokens {
		l.failedSenders = map[tokenKey]bool{}
	}
	key := tokenKey(sha256.Sum256(fmt.Append(nil, setup, " ", sender)))
	isNew = !l.failedSenders[key]
	l.failedSenders[key] = true
	return isNew
}

// Admit reports whether a form passes, given the verdict on its token and the digest of its content. A token that the node has
// accepted before passes whatever the verdict, because some verifiers call an expired token invalid.
func (l *Ledger) Admit(connector, token, digest string, verdict Verdict) bool {
	if verdict == Unknown {
		return true
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	key := tokenKey(sha256.Sum256([]byte(connector + " " + token)))
	digests, isKnown := l.forms[key]
	if !isKnown {
		digests, isKnown = l.oldForms[key]
	}
	switch {
	case slices.Contains(digests, digest):
		return true
	case verdict.IsValid():
	case len(digests) >= MaxFormsPerToken, !isKnown && verdict == Invalid:
		return false
	case !isKnown && !l.tryCountSpent(connector):
		return false
	}
	if l.forms == nil || len(l.forms) >= maxTokens {
		l.oldForms = l.forms
		l.forms = map[tokenKey][]string{}
	}
	if len(digests) < MaxFormsPerToken {
		l.forms[key] = append(digests, digest)
	}
	return true
}

func (l *Ledger) tryCountSpent(connector string) bool {
	if time.Since(l.hour) >= time.Hour {
		l.hour = time.Now()
		l.spent = map[string]int{}
	}
	l.spent[connector]++
	return l.spent[connector] <= MaxSpentPerHour
}
