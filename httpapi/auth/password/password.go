// Package password hashes passwords with argon2id, encoded as PHC strings.
//
// Hashing needs a lot of memory, so a Hasher limits concurrency. Fault validates a new password.
// The package stores nothing.
package password

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"encoding/base64"
	"errors"
	"fmt"
	"strings"
	"time"
	"unicode/utf8"

	"golang.org/x/crypto/argon2"
	"golang.org/x/text/unicode/norm"
)

// Length limits. Passwords have no composition rules.
const (
	MinRunes = 12
	MaxBytes = 1024
)

// Parameters for new hashes, as OWASP recommends. Each hash records its own, so these can be
// raised later.
const (
	memoryKiB = 19 * 1024
	passes    = 2
	threads   = 1
	saltBytes = 16
	keyBytes  = 32
)

const (
	// maxConcurrentHashes limits concurrent hashes, each of which uses memoryKiB.
	maxConcurrentHashes = 2

	// Limits on the callers that wait for a hashing slot.
	maxWaiting = 32
	timeout    = 3 * time.Second
)

// ErrBusy means that too many passwords are being hashed.
var ErrBusy = errors.New("too many sign-ins are in progress")

// A Hasher creates and verifies hashes with limited concurrency. It is safe for concurrent use.
type Hasher struct {
	waiting, working chan struct{}
}

// NewHasher returns a Hasher.
func NewHasher() *Hasher {
	return &Hasher{make(chan struct{}, maxWaiting), make(chan struct{}, maxConcurrentHashes)}
}

// acquireSlot waits for a hashing slot. On success the caller must call leave.
func (k *Hasher) acquireSlot(ctx context.Context) (release func(), err error) {
	select {
	case k.waiting <- struct{}{}:
		defer func() { <-k.waiting }()
	default:
		return nil, ErrBusy
	}
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	select {
	case k.working <- struct{}{}:
		return func() { <-k.working }, nil
	case <-timer.C:
		return nil, ErrBusy
	case <-ctx.Done():
		return nil, ErrBusy
	}
}

// Validate returns a validation message for a new password, or "" if it is acceptable.
func Validate(text string) string {
	switch n := utf8.RuneCountInString(norm.NFKC.String(text)); {
	case len(text) > MaxBytes:
		return fmt.Sprintf("at most %d bytes are allowed", MaxBytes)
	case n < MinRunes:
		return fmt.Sprintf("the password has %d characters but needs at least %d; try a passphrase of several words", n, MinRunes)
	}
	return ""
}

// Hash returns the hash of a password, with a new salt.
func (k *Hasher) Hash(ctx context.Context, text string) (string, error) {
	release, err := k.acquireSlot(ctx)
	if err != nil {
		return "", err
	}
	defer release()
	salt := make([]byte, saltBytes)
	_, _ = rand.Read(salt) // it never fails
	return phcHash{memoryKiB, passes, threads, salt, deriveKey(text, salt, memoryKiB, passes, threads)}.String(), nil
}

// dummyHash is the dummy hash that Matches uses when there is none, so that it takes the same
// time.
var dummyHash = phcHash{memoryKiB, passes, threads, make([]byte, saltBytes), make([]byte, keyBytes)}

// Matches reports whether text is the password for hash. An empty hash matches nothing.
func (k *Hasher) Matches(ctx context.Context, hash, text string) (bool, error) {
	release, err := k.acquireSlot(ctx)
	if err != nil {
		return false, err
	}
	defer release()
	p, err := parsePHC(hash)
	if hash == "" {
		p, err = dummyHash, nil
	}
	if err != nil {
		return false, err
	}
	same := subtle.ConstantTimeCompare(deriveKey(text, p.salt, p.memory, p.passes, p.threads), p.key) == 1
	return same && hash != "", nil
}

// deriveKey derives the hash, after Unicode normalisation of text.
func deriveKey(text string, salt []byte, memory, passes uint32, threads uint8) []byte {
	return argon2.IDKey(norm.NFKC.Bytes([]byte(text)), salt, passes, memory, threads, keyBytes)
}

// A phcHash is a hash and its parameters, in the format of
// https://github.com/P-H-C/phc-string-format.
type phcHash struct {
	memory, passes uint32
	threads        uint8
	salt, key      []byte
}

const phcFormat = "$argon2id$v=19$m=%d,t=%d,p=%d$"

func (p phcHash) String() string {
	text := base64.RawStdEncoding.EncodeToString
	return fmt.Sprintf(phcFormat, p.memory, p.passes, p.threads) + text(p.salt) + "$" + text(p.key)
}

var errHashFormat = errors.New("the password hash is corrupt or was written by a newer version")

// maxMemoryKiB and maxPasses limit the cost that a stored hash can demand.
const (
	maxMemoryKiB = 256 * 1024
	maxPasses    = 16
)

func parsePHC(text string) (p phcHash, err error) {
	parts := strings.Split(text, "$")
	if len(parts) != 6 {
		return p, errHashFormat
	}
	if _, err := fmt.Sscanf(text, phcFormat, &p.memory, &p.passes, &p.threads); err != nil {
		return p, errHashFormat
	}
	salt, errSalt := base64.RawStdEncoding.DecodeString(parts[4])
	hash, errHash := base64.RawStdEncoding.DecodeString(parts[5])
	if errors.Join(errSalt, errHash) != nil || len(hash) != keyBytes || p.memory > maxMemoryKiB || p.passes < 1 || p.passes > maxPasses || p.threads < 1 {
		return p, errHashFormat
	}
	p.salt, p.key = salt, hash
	return p, nil
}
