package fsm

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// A RestoreSummary summarises what BecomeSuccessor did.
type RestoreSummary struct {
	Contacts     int // erased again
	Tokens       int // revoked again
	Agents       int // suspended again
	HeldRequests int // outgoing requests that are on hold
}

const (
	restorePrincipal = store.RestoreActor

	// restoreBatch limits the commands per entry, to leave steps for their follow-up work.
	restoreBatch = 32
)

// A Succession describes a cluster that continues the state of another one.
type Succession struct {
	ClusterID   string
	Founder     store.Node // the first node; only its id and location are read
	SharedIndex uint64     // the last log entry that the state covers, if that is after State.Index
	Removed     Removed
	NowMs       int64 // the local time; it does not advance the cluster's clock, which the first leader sets

	// FromBackup pauses outgoing requests and signs everyone out, because the state may be hours old.
	FromBackup bool
}

// BecomeSuccessor turns s into the initial state of a new cluster, like ResetAsNewCluster. It also advances the
// counters, records the break in the history, and reapplies later removals.
//
// It runs offline, never from Apply, and applies entries as a leader would. The caller must
// have exclusive access to s, and must discard s after an error.
func BecomeSuccessor(s *store.State, next Succession) (RestoreSummary, error) {
	takenSeq, takenMs := s.Seq, s.NowMs
	if err := breakHistory(s, next); err != nil {
		return RestoreSummary{}, err
	}
	movePrimarySite(s, next.Founder)
	ResetAsNewCluster(s, next.ClusterID)
	recordKeptAgents(s, next.Removed.Kept)

	// Neither the idempotency key limit nor the protection of the last admin token may block an
	// erasure or a revocation.
	settings := s.Settings
	s.Settings.AccessControlOn, s.Settings.MaxKeys = false, 1<<62
	defer func() { s.Settings.AccessControlOn, s.Settings.MaxKeys = settings.AccessControlOn, settings.MaxKeys }()

	work := s.Work
	defer func() { s.Work = work }() // no client has sent these commands

	r := restorer{state: s}
	if next.needsUpgrade(s) {
		r.applyCommands(RaiseSemantics{To: store.MaxFeatureLevel, Founding: true})
	}
	if next.FromBackup {
		r.applyCommands(PauseOutgoing{})
		s.Settings.Outgoing = store.OutgoingState{PausedMs: max(next.NowMs, 1), RestoredMs: takenMs, Restored: takenSeq}
		for batch := range slices.Chunk(signOutCommands(s), restoreBatch) {
			r.applyCommands(batch...)
		}
	}
	var done RestoreSummary
	for batch := range slices.Chunk(eraseCommands(s, next.Removed.Contacts), restoreBatch) {
		done.Contacts += r.applyCommands(batch...)
	}
	setSecretExpiries(s, next.Removed.Tokens)
	for batch := range slices.Chunk(revokeCommands(s, next.Removed.Tokens, next.NowMs), restoreBatch) {
		done.Tokens += r.applyCommands(batch...)
	}
	for batch := range slices.Chunk(suspendCommands(s, next.Removed.Agents), restoreBatch) {
		done.Agents += r.applyCommands(batch...)
	}
	for r.err == nil && s.Jobs.Len() > 0 {
		r.applyCommands()
	}
	done.HeldRequests = CountPausedRequests(s).All
	return done, r.err
}

// movePrimarySite keeps the voters from returning to the failed site as soon as its nodes have joined.
func movePrimarySite(s *store.State, founder store.Node) {
	old := s.Settings.Regions.PrimarySite
	if old == "" {
		return
	}
	site := cmp.Or(founder.Zone, founder.Region)
	for row := range s.Nodes.All() {
		if row.Region == old {
			site = founder.Region
		}
	}
	s.Settings.Regions.PrimarySite = site
}

// needsUpgrade reports whether the feature level of s is too old to pause, to suspend, or to erase completely.
func (next Succession) needsUpgrade(s *store.State) bool {
	if len(next.Removed.Agents) > 0 && !s.Has(feature.AgentSuspension) {
		return true
	}
	if !s.Has(feature.ErasableText) {
		return next.FromBackup || len(next.Removed.Contacts) > 0
	}
	return !s.Has(feature.ErasureReplacesIDs) && slices.ContainsFunc(next.Removed.Contacts, func(id store.ContactID) bool {
		row, found := FindErasedContact(s, id)
		return found && row.ID != id
	})
}

// Every published id and revision comes from State.Index, Seq or LastHandle. A successor cannot know
// how far its predecessor counted, or an earlier restore of the same backup, so it starts all three
// from the clock.
//
// Invariant: no cluster averages countsPerMs, so its counters stay below those of any cluster that is
// created later. Record.Number does not jump, because the signed history must have no gap.
const (
	counterEpochMs = 1_735_689_600_000 // 2025-01-01
	countsPerMs    = 256

	maxFirstCounter = 1 << 52 // half of what a JSON number holds exactly
)

// breakHistory advances the counters of s, and writes the record of the break.
func breakHistory(s *store.State, next Succession) error {
	shared := max(s.Index, next.SharedIndex)
	first := uint64(max(next.NowMs-counterEpochMs, store.DayMs)) * countsPerMs
	if used := max(shared, s.Seq, s.LastHandle); first <= used {
		first += used // an earlier restore ran on a clock that was ahead of this one
	}
	if first > maxFirstCounter {
		return errors.New("cannot derive new event ids, because this machine's clock is centuries ahead: correct the clock")
	}
	s.Index, s.Seq, s.LastHandle = first, first, first
	tx := &Tx{State: s, actor: restorePrincipal}
	tx.emit(store.HistoryBreak{Predecessor: s.ClusterID, SharedIndex: shared}.Record(cmp.Or(next.Founder.ID, s.Leader)), nil)
	tx.sealHashChain()
	return nil
}

// signOutCommands returns a SignOut for each agent with a session.
func signOutCommands(s *store.State) (list []Command) {
	for row := range s.Sessions.All() {
		agent, _ := s.Agents.Get(row.Agent)
		if out := Command(SignOut{agent.ID}); !slices.Contains(list, out) {
			list = append(list, out)
		}
	}
	return list
}

// setSecretExpiries also covers the secrets whose grace period is still running, because the new cluster
// may never read the removal lists again.
func setSecretExpiries(s *store.State, revoked []RevokedSecrets) {
	for _, r := range revoked {
		token, ok := s.Tokens.ByID(r.Token)
		if !ok {
			continue
		}
		token.Secrets = slices.Clone(token.Secrets)
		for i, secret := range token.Secrets {
			if secret.SinceMs < r.MadeBeforeMs && (secret.UntilMs == 0 || secret.UntilMs > r.FromMs) {
				token.Secrets[i].UntilMs = max(r.FromMs, 1)
			}
		}
		s.Tokens.Put(token)
		(&Tx{State: s}).setSecretTimers(token)
	}
}

// A restorer applies commands offline, without a leader.
type restorer struct {
	state *store.State
	count int
	err   error // the first error
}

// applyCommands applies commands as one entry at the state's current time, and returns how many were
// accepted.
func (r *restorer) applyCommands(commands ...Command) (accepted int) {
	if r.err != nil {
		return 0
	}
	var items []Item
	for _, c := range commands {
		r.count++
		it := NewItem(c, restorePrincipal, "", store.IdempotencyKey{Source: store.KeyGenerated, Text: fmt.Sprint(r.state.ClusterID, " ", r.count)})
		it.NotAfterMs = r.state.NowMs
		items = append(items, it)
	}
	outcomes, err := Apply(r.state, r.state.Index+1, NewEntry(r.state.FeatureLevel, r.state.NowMs, items))
	if err != nil {
		r.err = fmt.Errorf("reapply erasures and revocations made after the backup: %w", err)
	}
	for _, o := range outcomes {
		if o.Rejection == nil {
			accepted++
		}
	}
	return accepted
}

// ResetAsNewCluster turns s, read from a snapshot, into the initial state of a new cluster. Everything is
// preserved, including turns and idempotency keys, except the cluster id, the leader, the nodes
// and the join tokens. An old node that restarts cannot join, because nodes reject connections
// from a different cluster id.
//
// It runs offline, never from Apply. The caller must have exclusive access to s.
func ResetAsNewCluster(s *store.State, clusterID string) {
	s.ClusterID, s.Leader = clusterID, ""
	s.Nodes, s.JoinTokens = store.NewNodes(), nil
	s.Concession, s.Work.ImportedMs = store.Concession{}, 0
}
