package fsm

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	samples = append(samples, PutAccessSettings{RestrictSupervisors: new(true)})
	laterSamples["later entry of access.settings_put, restrict_agents"] = PutAccessSettings{RestrictAgents: new(true)}
	laterRows["editions, with a publisher"] = store.Edition{Rule: 1, Edition: 3, Publisher: &store.TokenScope{Role: store.RoleSupervisor, Agent: 2, Inboxes: []store.InboxHandle{4}, Teams: []store.TeamHandle{5}}}
}

// newTokenHarness is a cluster at a feature level, with access control on and one token called t.
func newTokenHarness(t *testing.T, level uint32, token PutToken) *harness {
	l := newHarness(t)
	l.state.Semantics = level
	token.ID, token.Name = "t", "T"
	l.mustApply(putAgent(0), PutInbox{ID: "own", Name: "Own"}, token)
	l.state.Settings.Access = true
	return l
}

// TestScopeDeniesByDefault: every command, also one that is added later, is rejected unless it
// touches a row within the scope.
func TestScopeDeniesByDefault(t *testing.T) {
	l := newTokenHarness(t, store.Semantics, PutToken{Role: "admin", Inboxes: []store.InboxID{"own"}})
	for _, c := range samples {
		if _, several := c.(MakeChanges); !several && Permitted(l.state, "system:t", store.ViaToken("t"), c) == nil {
			t.Errorf("%T is permitted", c)
		}
	}
	if r := Permitted(l.state, "system:t", store.ViaToken("t"), PutInbox{ID: "own"}); r != nil {
		t.Errorf("its own inbox: %v", r)
	}
}

func TestOldEntriesKeepTheirPermissions(t *testing.T) {
	for level, want := range map[uint32]bool{5: true, 6: false} {
		l := newTokenHarness(t, level, PutToken{Role: "supervisor"})
		if r := Permitted(l.state, "system:t", store.ViaToken("t"), PutTeam{ID: "new"}); (r == nil) != want {
			t.Errorf("level %d: a supervisor token creates a team: %v", level, r)
		}
	}
}

func TestRemovedAgentsTokenStaysRevoked(t *testing.T) {
	for _, level := range []uint32{5, 6} {
		l := newTokenHarness(t, level, PutToken{Agent: agentID(0)})
		l.mustApply(DeleteAgent{ID: agentID(0)})
		if _, alive := l.state.Tokens.ByID("t"); alive != (level == 5) {
			t.Errorf("level %d: the token is alive: %v", level, alive)
		}
		l.mustApply(RaiseSemantics{To: 6}, putAgent(0))
		if _, alive := store.TokenVia(l.state, store.ViaToken("t")); alive {
			t.Errorf("level %d: the token works for the next agent with that id", level)
		}
	}
}

// Neither an upgrade nor a restore may show supervisors an inbox that was hidden from them.
func TestSupervisorsStayRestricted(t *testing.T) {
	old := func() *harness {
		l := newHarness(t)
		l.state.Semantics = 5
		return l
	}
	for _, founding := range []bool{true, false} {
		l := old()
		l.mustApply(RaiseSemantics{To: 6, Founding: founding})
		if !l.state.Settings.RestrictSupervisors {
			t.Errorf("founding is %v, and the setting is off", founding)
		}
	}
	l := old()
	if _, err := Restore(l.state, "restored", Removed{}, l.nowMs); err != nil || !l.state.Settings.RestrictSupervisors {
		t.Errorf("a restored backup of level 5: %v, %+v", err, l.state.Settings)
	}
	l.state.Settings.RestrictSupervisors = false
	if _, err := Restore(l.state, "again", Removed{}, l.nowMs); err != nil || l.state.Settings.RestrictSupervisors {
		t.Errorf("a restored backup with the setting off: %v, %+v", err, l.state.Settings)
	}
}
