package backup

import (
	"cmp"
	"context"
	"fmt"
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

// UpdateRemovalsAs updates node's removal list from s and returns the backups. It depends only on the state, so it
// also covers changes made while the destination was unavailable. It fills in the writer's id and times.
func (p *Destination) UpdateRemovalsAs(ctx context.Context, s *store.State, node string, writer ListWriter) ([]Entry, error) {
	files, err := p.files.list(ctx)
	if err != nil {
		return nil, fmt.Errorf("list %s: %w", p, err)
	}
	backups := parseBackupNames(files)
	lists, err := p.readRemovalLists(ctx, files)
	if err != nil || len(backups) == 0 {
		return backups, err
	}
	suffix := "-" + shortClusterID(s.ClusterID) + removalsSuffix
	ownName := removalsPrefix + node + suffix
	writer.Origin = Origin{Cluster: s.ClusterID}
	known := MergeRemovals(slices.Collect(maps.Values(lists))...).ofCluster(s.ClusterID)
	current := listRemovals(s, known)
	now := time.Now().UTC().Truncate(time.Second)
	writer.FirstSeen, writer.LastSeen = now, now
	current.Writers = []ListWriter{writer}
	own := MergeRemovals(known, current)
	own.UpToDate = now
	if !equalRemovals(lists[ownName], own) {
		if err := p.writeRemovalList(ctx, ownName, own); err != nil {
			return backups, err
		}
	}
	for name := range lists {
		id, isOfCluster := strings.CutSuffix(strings.TrimPrefix(name, removalsPrefix), suffix)
		_, isMember := s.Nodes.Announced(store.NodeID(id))
		if !isOfCluster || isMember || name == ownName {
			continue
		}
		if err := p.files.remove(ctx, name); err != nil { // its content is now in this node's list
			return backups, err
		}
	}
	return backups, nil
}

// ofCluster returns the entries and the writer of one cluster.
func (r ErasureAndRevocationList) ofCluster(clusterID string) ErasureAndRevocationList {
	r.Reviews = nil
	r.Writers = slices.DeleteFunc(slices.Clone(r.Writers), func(w ListWriter) bool { return w.Origin != Origin{Cluster: clusterID} })
	return r.Filter(func(origin Origin, _ time.Time) bool { return origin.Cluster == clusterID })
}

// equalRemovals ignores when the lists were written.
func equalRemovals(a, b ErasureAndRevocationList) bool {
	a.UpToDate = b.UpToDate
	if len(a.Writers) == 1 {
		a.Writers = slices.Clone(a.Writers)
		a.Writers[0].LastSeen = b.Writers[0].LastSeen
	}
	return reflect.DeepEqual(a, b)
}

// ListRemovals returns all removals that a state records.
func ListRemovals(s *store.State) ErasureAndRevocationList {
	return listRemovals(s, ErasureAndRevocationList{})
}

func listRemovals(s *store.State, known ErasureAndRevocationList) ErasureAndRevocationList {
	origin := Origin{Cluster: s.ClusterID}
	return ErasureAndRevocationList{
		Format:   removalsFormat,
		UpToDate: timeOf(s.NowMs),
		Contacts: listErasedContacts(s, origin),
		Tokens:   listUnknownRevocations(s, origin, known),
		Agents:   listAgentAccess(s, origin),
	}
}

// listErasedContacts includes the contacts that were merged into an erased one, which older backups still contain.
func listErasedContacts(s *store.State, origin Origin) (list []ErasedContact) {
	for row := range s.Contacts.MergedOrErased() {
		end := row
		for end.MergedInto != 0 {
			end, _ = s.Contacts.Get(end.MergedInto)
		}
		if end.ErasedMs != 0 {
			list = append(list, ErasedContact{ID: string(row.ID), Time: timeOf(end.ErasedMs), Created: timeOf(row.CreatedMs), Origin: origin})
		}
	}
	return list
}

// listUnknownRevocations lists the token secrets that are invalid or about to expire, except those in known.
func listUnknownRevocations(s *store.State, origin Origin, known ErasureAndRevocationList) (list []RevokedSecrets) {
	noted := map[RevokedSecrets]time.Time{}
	for _, t := range known.Tokens {
		noted[t.key()] = t.Time
	}
	var unknownUntilMs int64 // with its whole history, a cluster knows no secret from before its founding
	if s.Deleted.HasAny() {
		oldest, _ := store.First(s.Records.From(store.RecordID{}))
		unknownUntilMs = cmp.Or(oldest.TimeMs, s.NowMs)
	}
	changes := sync.OnceValue(func() map[store.TokenHandle][]int64 { return listTokenChanges(s) })
	for row := range s.Tokens.All() {
		for _, t := range listRevokedSecrets(row, s.NowMs) {
			t.Origin = origin
			at, isNoted := noted[t.key()]
			if isNoted && (t.Revision != 0 || !t.Time.Before(at)) {
				continue
			}
			t.History = &TokenHistory{UnknownUntilMs: unknownUntilMs, ChangedMs: changes()[row.Handle]}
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

// listTokenChanges returns the times at which each token changed or was revoked. It scans the whole history.
func listTokenChanges(s *store.State) map[store.TokenHandle][]int64 {
	changes := map[store.TokenHandle][]int64{}
	for _, event := range []store.EventType{store.TokenChanged, store.TokenRevoked} {
		for rec := range s.Records.OfType(event, store.RecordID{}) {
			changes[rec.Token] = append(changes[rec.Token], rec.TimeMs)
		}
	}
	return changes
}

func timeOf(ms int64) time.Time { return time.UnixMilli(ms).UTC() }
