package backup

import (
	"cmp"
	"context"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// removalEvents are the events that can make the removal list stale.
var removalEvents = []store.EventType{
	store.ContactErased, store.TokenRevoked, store.TokenChanged, store.SecretExpired, store.AgentChanged, store.AgentRemoved,
}

// clockSkewMargin is the allowance for clock skew: the leader timestamps changes, but another node
// may have named the backup.
const clockSkewMargin = time.Minute

// UpdateRemovals updates node's removal list from s and returns the backups. It depends only on the
// state, so it also covers changes made while the destination was unavailable.
func (p *Destination) UpdateRemovals(ctx context.Context, s *store.State, node string) ([]Entry, error) {
	return p.UpdateRemovalsAs(ctx, s, node, ListWriter{})
}

// UpdateRemovalsAs is UpdateRemovals for a node that describes its cluster. It fills in the writer's id and times.
func (p *Destination) UpdateRemovalsAs(ctx context.Context, s *store.State, node string, writer ListWriter) ([]Entry, error) {
	writer.Cluster = s.ClusterID
	backups, err := p.List(ctx)
	if err != nil {
		return nil, err
	}
	lists, err := p.readRemovalLists(ctx)
	if err != nil {
		return backups, err
	}
	own := removalsPrefix + node + removalsSuffix
	all := MergeRemovals(slices.Collect(maps.Values(lists))...)
	if len(backups) > 0 {
		since := backups[0].Time.Add(-clockSkewMargin)
		current := listRemovalsSince(s, writer.Origin, since, all)
		current.Writers = []ListWriter{writer.seenAt(timeOf(time.Now().UnixMilli()), all.Writers)}
		all = MergeRemovals(all, current).withoutObsoleteEntries(since)
	} else {
		all = MergeRemovals()
	}
	if before, written := lists[own]; !written && len(backups) > 0 || written && !equalRemovals(before, all) {
		all.UpToDate = time.Now().UTC().Truncate(time.Second)
		if err := p.writeRemovalList(ctx, own, newRemovalFile(all, backups)); err != nil {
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
	a.UpToDate = b.UpToDate
	return reflect.DeepEqual(a, b)
}

// ListRemovals returns all removals that a state records.
func ListRemovals(s *store.State) ErasureAndRevocationList {
	return listRemovalsSince(s, Origin{Cluster: s.ClusterID}, time.Time{}, ErasureAndRevocationList{})
}

func listRemovalsSince(s *store.State, origin Origin, since time.Time, known ErasureAndRevocationList) ErasureAndRevocationList {
	return ErasureAndRevocationList{
		Format:   removalsFormat,
		UpToDate: timeOf(s.NowMs),
		Contacts: erasedContactsSince(s, origin, since),
		Tokens:   revokedSecretsSince(s, origin, since, known),
		Agents:   listAgentAccess(s, origin),
	}
}

// withoutObsoleteEntries drops the entries that no backup can still contain. Revoked tokens stay, because the
// state has no revocation time. So do agents, who are few.
func (r ErasureAndRevocationList) withoutObsoleteEntries(since time.Time) ErasureAndRevocationList {
	r.Contacts = slices.DeleteFunc(r.Contacts, func(c ErasedContact) bool { return c.Time.Before(since) })
	r.Tokens = slices.DeleteFunc(r.Tokens, func(t RevokedSecrets) bool { return t.Revision == 0 && t.Time.Before(since) })
	return r
}

// erasedContactsSince lists the contacts erased since the given time, including contacts merged into them,
// which older backups still contain.
func erasedContactsSince(s *store.State, origin Origin, since time.Time) (list []ErasedContact) {
	for row := range s.Contacts.MergedOrErased() {
		end := row
		for end.MergedInto != 0 {
			end, _ = s.Contacts.Get(end.MergedInto)
		}
		if end.ErasedMs >= since.UnixMilli() && end.ErasedMs != 0 {
			list = append(list, ErasedContact{ID: string(row.ID), Time: timeOf(end.ErasedMs), Created: timeOf(row.CreatedMs), Origin: origin})
		}
	}
	return list
}

// revokedSecretsSince lists the token secrets that are invalid or about to expire, except those in known.
func revokedSecretsSince(s *store.State, origin Origin, since time.Time, known ErasureAndRevocationList) (list []RevokedSecrets) {
	noted := map[RevokedSecrets]time.Time{}
	for _, t := range known.Tokens {
		noted[t.key()] = t.Time
	}
	oldest, _ := store.First(s.Records.From(store.RecordID{}))
	changes := sync.OnceValue(func() map[store.TokenHandle][]int64 { return listTokenChanges(s) })
	for row := range s.Tokens.All() {
		for _, t := range listRevokedSecrets(row, s.NowMs) {
			t.Origin = origin
			at, isNoted := noted[t.key()]
			if isNoted && (t.Revision != 0 || !t.Time.Before(at)) || t.Revision == 0 && t.MadeBefore.Before(since) {
				continue
			}
			t.History = &TokenHistory{UnknownUntilMs: cmp.Or(oldest.TimeMs, s.NowMs), ChangedMs: changes()[row.Handle]}
			list = append(list, t)
		}
	}
	return list
}

func listRevokedSecrets(row store.Token, nowMs int64) (list []RevokedSecrets) {
	t := RevokedSecrets{Token: string(row.ID)}
	if len(row.Secrets) == 0 {
		t.Revision, t.MadeBefore, t.Time = row.Revision, timeOf(nowMs+1), timeOf(nowMs)
		t.Expired = !row.Removed
		return []RevokedSecrets{t}
	}
	for i, secret := range row.Secrets {
		t.MadeBefore, t.Time = timeOf(secret.SinceMs), timeOf(secret.SinceMs)
		if i > 0 {
			t.Time = timeOf(row.Secrets[i-1].UntilMs)
		}
		list = append(list, t)
	}
	return list
}

// listTokenChanges returns the times at which each token changed. It scans the whole history.
func listTokenChanges(s *store.State) map[store.TokenHandle][]int64 {
	changes := map[store.TokenHandle][]int64{}
	for rec := range s.Records.OfType(store.TokenChanged, store.RecordID{}) {
		changes[rec.Token] = append(changes[rec.Token], rec.TimeMs)
	}
	return changes
}

func timeOf(ms int64) time.Time { return time.UnixMilli(ms).UTC() }
