package fsm

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// TestSignInLimits: one session more ends the oldest, a place that she has not used for long
// is forgotten, and a whole office may mistype more often than one person.
func TestSignInLimits(t *testing.T) {
	l := newHarness(t)
	l.mustApply(putAgent(0), InviteAgent{ID: agentID(0), NewSecret: NewSecret{Minted: store.SecretHash{1}}})
	l.mustApply(SetPassword{Link: store.SecretHash{1}, Password: "$argon2id$x", Address: 1, Minted: store.SecretHash{1}})
	agent, _ := l.state.Agents.ByID(agentID(0))
	row, _ := l.state.Credentials.Get(agent.Handle)
	for i := range store.MaxSessions {
		l.nowMs++
		l.mustApply(SignIn{ID: agent.ID, Password: row.Revision, TryMarks: TryMarks{1, store.TryMark(i + 2)}, Minted: store.SecretHash{byte(i + 2)}})
	}
	if n := l.state.Sessions.Len(); n != store.MaxSessions {
		t.Errorf("she has %d sessions", n)
	}
	if _, in := l.state.Sessions.BySecret(store.SecretHash{1}); in {
		t.Error("the oldest has not ended")
	}
	if row, _ = l.state.Credentials.Get(agent.Handle); len(row.Places) != store.MaxPlacesKnown || row.Knows(1) || !row.Knows(store.MaxSessions+1) {
		t.Errorf("she is known from %v", row.Places)
	}
	for i := range backoffByAddress.freeAttempts {
		l.mustApply(TrySignIn{TryMarks{Name: store.TryMark(1000 + i), Address: 999}})
	}
	if r := l.mustReject(TrySignIn{TryMarks{Name: 1, Address: 999}}); r.Reason != store.TooManyTries {
		t.Errorf("%+v", r)
	}
}
