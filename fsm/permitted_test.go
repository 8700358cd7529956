package fsm

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// TestHeartbeatPermissions: a view says what Apply says.
func TestHeartbeatPermissions(t *testing.T) {
	l := newHarness(t)
	l.mustApply(putAgent(0), putAgent(1), PutAgent{ID: agentID(2), Name: "Boss", Role: "supervisor", Collation: l.state.Collation})
	l.mustApply(putAgent(3), DeleteAgent{ID: agentID(3)})
	for actor, may := range map[string]bool{
		"agent:" + string(agentID(0)): false, "agent:" + string(agentID(2)): true, "agent:" + string(agentID(3)): false,
		"agent:unknown": true, "system:heartbeat": true, "connector:gateway": true,
	} {
		for _, c := range []Command{RenewPresence{Agents: []store.AgentID{agentID(0), agentID(1)}}, RenewPresence{Agents: []store.AgentID{agentID(1)}}} {
			it := l.item(c)
			it.Principal = actor
			seen := Permitted(l.state, actor, "asserted", c)
			if o := l.apply(it)[0]; (o.Rejection == nil) != may || (seen == nil) != may || !may && o.Rejection.Reason != store.NotPermitted {
				t.Errorf("%s sends %+v: %+v, and a view says %v", actor, c, o.Rejection, seen)
			}
		}
	}
	own := l.item(RenewPresence{Agents: []store.AgentID{agentID(0)}})
	own.Principal = "agent:" + string(agentID(0))
	if o := l.apply(own)[0]; o.Rejection != nil {
		t.Errorf("her own: %v", o.Rejection)
	}
}
