package fsm

import (
	"fmt"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// Removed lists the contacts erased and the secrets revoked after a backup was taken.
type Removed struct {
	Contacts []store.ContactID
	Tokens   []RevokedSecrets
}

// RevokedSecrets identifies a token's secrets that were created before MadeBeforeMs.
type RevokedSecrets struct {
	Token        store.TokenID
	MadeBeforeMs int64
	FromMs       int64 // when they stop being valid; may be in the future
}

// A RestoreSummary summarises what Restore did.
type RestoreSummary struct {
	Contacts     int // erased again
	Tokens       int // revoked again
	HeldRequests int // outgoing requests that are on hold
}

const (
	restorePrincipal = "system:restore"

	// restoreBatch limits the commands per entry, to leave steps for their follow-up work.
	restoreBatch = 32
)

// Restore turns s, read from a backup, into the initial state of a new cluster, like ResetAsNewCluster. It
// also reapplies the erasures and revocations made since the backup, and pauses outgoing requests.
// nowMs is the local time; it does not advance the cluster's clock, which the first leader sets.
//
// Restore runs offline, never from Apply, and applies entries as a leader would. The caller must
// have exclusive access to s, and must discard s after an error.
func Restore(s *store.State, clusterID string, removed Removed, nowMs int64) (RestoreSummary, error) {
	takenSeq, takenMs := s.Seq, s.NowMs
	ResetAsNewCluster(s, clusterID)

	// Neither the idempotency key limit nor the protection of the last admin token may block an
	// erasure or a revocation.
	settings := s.Settings
	s.Settings.AccessControlOn, s.Settings.MaxKeys = false, 1<<62
	defer func() { s.Settings.AccessControlOn, s.Settings.MaxKeys = settings.AccessControlOn, settings.MaxKeys }()

	r := restorer{state: s}
	r.applyCommands(RaiseSemantics{To: store.MaxFeatureLevel, Founding: true})
	r.applyCommands(PauseOutgoing{})
	s.Settings.Outgoing = store.OutgoingState{PausedMs: max(nowMs, 1), RestoredMs: takenMs, Restored: takenSeq}
	var done RestoreSummary
	for batch := range slices.Chunk(eraseCommands(s, removed.Contacts), restoreBatch) {
		done.Contacts += r.applyCommands(batch...)
	}
	for batch := range slices.Chunk(revokeSecrets(s, removed.Tokens, nowMs), restoreBatch) {
		done.Tokens += r.applyCommands(batch...)
	}
	// The backup may hold sessions of agents who have since lost access, so sign everyone out.
	for batch := range slices.Chunk(signOutCommands(s), restoreBatch) {
		r.applyCommands(batch...)
	}
	for r.err == nil && s.Jobs.Len() > 0 {
		r.applyCommands()
	}
	done.HeldRequests = CountPausedRequests(s).All
	return done, r.err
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

// eraseCommands returns an EraseContact for each listed contact that is not erased yet.
func eraseCommands(s *store.State, ids []store.ContactID) (list []Command) {
	for _, id := range ids {
		if row, ok := contactBeforeErasure(s, id); ok && (row.ErasedMs == 0 || row.ID != id) {
			list = append(list, EraseContact{row.ID})
		}
	}
	return list
}

// revokeSecrets expires the revoked secrets, and returns a DeleteToken for each token left without
// a valid one.
func revokeSecrets(s *store.State, revoked []RevokedSecrets, nowMs int64) (list []Command) {
	for _, r := range revoked {
		token, ok := s.Tokens.ByID(r.Token)
		if !ok {
			continue
		}
		open := false
		token.Secrets = slices.Clone(token.Secrets)
		for i, secret := range token.Secrets {
			if secret.SinceMs < r.MadeBeforeMs && (secret.UntilMs == 0 || secret.UntilMs > r.FromMs) {
				token.Secrets[i].UntilMs = max(r.FromMs, 1)
			}
			open = open || token.Secrets[i].UntilMs == 0 || token.Secrets[i].UntilMs > nowMs
		}
		s.Tokens.Put(token)
		(&Tx{State: s}).setSecretTimers(token)
		if gone := Command(DeleteToken{r.Token}); !open && !slices.Contains(list, gone) {
			list = append(list, gone)
		}
	}
	return list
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
// Refound runs offline, never from Apply. The caller must have exclusive access to s.
func ResetAsNewCluster(s *store.State, clusterID string) {
	s.ClusterID, s.Leader = clusterID, ""
	s.Nodes, s.JoinTokens = store.NewNodes(), nil
}
