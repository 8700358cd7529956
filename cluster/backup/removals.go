package backup

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// removalEvents are the events that can make the removal list stale.
var removalEvents = []store.EventType{store.ContactErased, store.TokenRevoked, store.TokenChanged, store.SecretExpired}

// clockSkewMargin is the allowance for clock skew: the leader timestamps changes, but another node
// may have named the backup.
const clockSkewMargin = time.Minute

// UpdateRemovals updates node's removal list from s and returns the backups. It depends only on the
// state, so it also covers changes made while the destination was unavailable.
func (p *Destination) UpdateRemovals(ctx context.Context, s *store.State, node string) ([]Entry, error) {
	backups, err := p.List(ctx)
	if err != nil {
		return nil, err
	}
	lists, err := p.readRemovalLists(ctx)
	if err != nil {
		return backups, err
	}
	own := removalsPrefix + node + removalsSuffix
	all := mergeRemovals(slices.Collect(maps.Values(lists))...)
	if len(backups) > 0 {
		since := backups[0].Time.Add(-clockSkewMargin)
		all = mergeRemovals(all, erasedContactsSince(s, since), revokedSecretsSince(s, since, all)).withoutObsoleteEntries(since)
	} else {
		all = mergeRemovals()
	}
	if before, written := lists[own]; !written && len(backups) > 0 || written && !equalRemovals(before, all) {
		all.UpToDate = time.Now().UTC().Truncate(time.Second)
		if err := p.writeRemovalList(ctx, own, all); err != nil {
			return backups, err
		}
	}
	for name := range lists {
		id := strings.TrimSuffix(strings.TrimPrefix(name, removalsPrefix), removalsSuffix)
		if _, member := s.Nodes.Announced(store.NodeID(id)); member || name == own {
			continue
		}
		if err := p.files.remove(ctx, name); err != nil { // its content is now in this node's list
			return backups, err
		}
	}
	return backups, nil
}

func equalRemovals(a, b ErasureAndRevocationList) bool {
	return slices.EqualFunc(a.Contacts, b.Contacts, func(a, b ErasedContact) bool { return a.ID == b.ID && a.Time.Equal(b.Time) }) &&
		slices.EqualFunc(a.Tokens, b.Tokens, func(a, b RevokedSecrets) bool { return a.key() == b.key() && a.Time.Equal(b.Time) })
}

// withoutObsoleteEntries drops the entries that no backup can still contain. Revoked tokens stay, because the
// state has no revocation time.
func (r ErasureAndRevocationList) withoutObsoleteEntries(since time.Time) ErasureAndRevocationList {
	r.Contacts = slices.DeleteFunc(r.Contacts, func(c ErasedContact) bool { return c.Time.Before(since) })
	r.Tokens = slices.DeleteFunc(r.Tokens, func(t RevokedSecrets) bool { return t.Revision == 0 && t.Time.Before(since) })
	return r
}

// erasedContactsSince lists the contacts erased since the given time, including contacts merged into them,
// which older backups still contain.
func erasedContactsSince(s *store.State, since time.Time) (r ErasureAndRevocationList) {
	for row := range s.Contacts.MergedOrErased() {
		end := row
		for end.MergedInto != 0 {
			end, _ = s.Contacts.Get(end.MergedInto)
		}
		if end.ErasedMs >= since.UnixMilli() && end.ErasedMs != 0 {
			r.Contacts = append(r.Contacts, ErasedContact{string(row.ID), timeOf(end.ErasedMs)})
		}
	}
	return r
}

// revokedSecretsSince lists the token secrets that are invalid or about to expire, except those in known.
func revokedSecretsSince(s *store.State, since time.Time, known ErasureAndRevocationList) (r ErasureAndRevocationList) {
	noted := map[RevokedSecrets]bool{}
	for _, t := range known.Tokens {
		noted[t.key()] = true
	}
	for row := range s.Tokens.All() {
		t := RevokedSecrets{Token: string(row.ID)}
		if len(row.Secrets) == 0 {
			t.Revision, t.MadeBefore, t.Time = row.Revision, timeOf(s.NowMs+1), timeOf(s.NowMs)
			if !noted[t.key()] {
				r.Tokens = append(r.Tokens, t)
			}
			continue
		}
		for i, secret := range row.Secrets {
			t.MadeBefore, t.Time = timeOf(secret.SinceMs), timeOf(secret.SinceMs)
			if i > 0 {
				t.Time = timeOf(row.Secrets[i-1].UntilMs)
			}
			if !t.MadeBefore.Before(since) {
				r.Tokens = append(r.Tokens, t)
			}
		}
	}
	return r
}

func timeOf(ms int64) time.Time { return time.UnixMilli(ms).UTC() }
