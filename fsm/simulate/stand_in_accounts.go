package simulate

import (
	"math"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// An accountStandIn holds the implied domains of a deleted account.
//
// Only an assignment to the account's owner names the account, and so proves that the current version has the
// contact's domain. A decision that skips the owner, or waits for them, names no account. It implies the domain
// only if another version is known to have it.
type accountStandIn struct {
	versions     []*accountVersion // oldest first, beginning with the one at the start
	knownDomains []string          // of any version, including those before the start
}

// An accountVersion is a deleted account between two of its changes.
type accountVersion struct {
	fromSeq, untilSeq uint64
	domains           []string
}

// An accountDecision is a decision that involved the owner of the contact's account.
type accountDecision struct {
	seq          uint64
	isAssignment bool
}

func domainAt(now *store.State, contact store.ContactHandle, seq uint64) string {
	_, domain, _ := strings.Cut(senderOf(contactAt(now, contact, seq)).Normalized, "@")
	return domain
}

func (a *accountStandIn) latestVersion() *accountVersion {
	return a.versions[len(a.versions)-1]
}

func (a *accountStandIn) endLatestVersion(seq uint64) {
	latest := a.latestVersion()
	latest.untilSeq = min(latest.untilSeq, seq)
}

func (a *accountStandIn) addKnownDomain(domain string) {
	a.knownDomains = store.SortedTags(append(a.knownDomains, domain))
}

// addDomain adds a domain to the latest version.
func (a *accountStandIn) addDomain(domain string) {
	a.addKnownDomain(domain)
	latest := a.latestVersion()
	latest.domains = store.SortedTags(append(latest.domains, domain))
}

func (r *historyReader) ensureAccountStandIn(account store.AccountHandle) *accountStandIn {
	if r.accountStandIns[account] == nil {
		r.accountStandIns[account] = &accountStandIn{versions: []*accountVersion{{untilSeq: math.MaxUint64}}}
	}
	return r.accountStandIns[account]
}

func (r *historyReader) accountDomainsAtStart(account store.AccountHandle) []string {
	if standIn := r.accountStandIns[account]; standIn != nil {
		return standIn.versions[0].domains
	}
	return nil
}

// addDeletedAccounts counts the accounts that were deleted since fromMs, and gives each a stand-in.
func (r *historyReader) addDeletedAccounts(fromMs int64) {
	for account := range r.now.Accounts.All() {
		resource := store.ResourceRef{Kind: store.ResourceAccount, Handle: uint64(account.Handle)}
		oldest, _ := store.First(r.now.Revisions.OfResource(resource))
		if oldest.TimeMs >= fromMs && decodeConfigurationRow(oldest).removed {
			r.deleted++
			r.ensureAccountStandIn(account.Handle)
		}
	}
}

// readEarlierAccountDomains reads the assignments to owners of deleted accounts that precede the start.
func (r *historyReader) readEarlierAccountDomains(start store.RecordID, progress ProgressFunc) error {
	if len(r.accountStandIns) == 0 {
		return nil
	}
	changedSince := map[store.AccountHandle]bool{}
	count := 0
	for rec := range r.now.Records.Before(start) {
		count++
		if count%recordsPerProgress == 0 {
			if err := progress(float64(count) / lookBack); err != nil || count >= lookBack {
				return err
			}
		}
		if rec.Event == store.AccountChanged || rec.Event == store.AccountRemoved {
			changedSince[rec.Account] = true
		}
		d := rec.Decision
		if d == nil || r.accountStandIns[d.Account] == nil {
			continue
		}
		for _, contact := range []store.ContactHandle{rec.Contact, d.Colleague} {
			switch domain := domainAt(r.now, contact, rec.Seq); {
			case domain == "":
			case changedSince[d.Account]:
				r.accountStandIns[d.Account].addKnownDomain(domain)
			default:
				r.accountStandIns[d.Account].addDomain(domain)
			}
		}
	}
	return nil
}

// readDeletedAccount reads a change to an account whose revisions were deleted later.
func (r *historyReader) readDeletedAccount(q request, rec *store.Record) {
	standIn := r.ensureAccountStandIn(rec.Account)
	standIn.endLatestVersion(rec.Seq)
	version := &accountVersion{fromSeq: rec.Seq, untilSeq: math.MaxUint64}
	standIn.versions = append(standIn.versions, version)
	id, owner := r.now.Accounts.IDOf(rec.Account), r.now.Agents.IDOf(rec.Owner)
	r.addInput(q, func(run *replay) {
		run.tryApply(system, fsm.PutAccount{ID: id, Domains: version.domains, Owner: owner})
	})
}

// readAccountEvidence keeps what completeAccountStandIns needs of a record.
func (r *historyReader) readAccountEvidence(rec *store.Record) {
	if standIn := r.accountStandIns[rec.Account]; standIn != nil && rec.Event == store.AccountRemoved {
		standIn.endLatestVersion(rec.Seq)
	}
	d := rec.Decision
	if d == nil || len(r.accountStandIns) == 0 {
		return
	}
	isAssignment := d.Account != 0 || d.Colleague != 0
	if isAssignment || d.Cause == store.CauseAccountOwnerAbsent || slices.Contains(d.Notes, store.AccountOwnerSkipped) {
		domain := domainAt(r.now, rec.Contact, rec.Seq)
		r.accountDecisions[domain] = append(r.accountDecisions[domain], accountDecision{seq: rec.Seq, isAssignment: isAssignment})
	}
}

// completeAccountStandIns adds the implied domains, once the whole period has been read.
func (r *historyReader) completeAccountStandIns() {
	for _, standIn := range r.accountStandIns {
		for _, version := range standIn.versions {
			for _, domain := range standIn.knownDomains {
				if version.hasOnlySkipsAndWaits(r.accountDecisions[domain]) {
					version.domains = store.SortedTags(append(version.domains, domain))
				}
			}
		}
	}
}

// hasOnlySkipsAndWaits reports whether some of the decisions were made during v, and none of those is an
// assignment. An assignment has already shown which account had the domain.
func (v *accountVersion) hasOnlySkipsAndWaits(decisions []accountDecision) bool {
	found := false
	for _, d := range decisions {
		if d.seq < v.fromSeq || d.seq >= v.untilSeq {
			continue
		}
		if d.isAssignment {
			return false
		}
		found = true
	}
	return found
}
