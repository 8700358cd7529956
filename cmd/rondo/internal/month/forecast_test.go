package month

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// checkForecast asks who is next, lets a new customer arrive, and compares. If a rule reads the customer's answers, the
// response must say so instead.
func (c *company) checkForecast(arrive func()) {
	var rotation struct {
		Next      []store.AgentID `json:"next"`
		DependsOn []string        `json:"next_depends_on"`
	}
	team := c.staff[0].team
	c.get("/v1/teams/"+team+"/rotation", &rotation)
	arrive()
	if c.setup.needsAttributes {
		if !slices.Contains(rotation.DependsOn, "customer") {
			c.t.Fatalf("who is next depends on %v, want the customer", rotation.DependsOn)
		}
		return
	}
	var named, picked store.AgentID
	if len(rotation.Next) > 0 {
		named = rotation.Next[0]
	}
	state := c.clock.State
	for rec := range state.Records.From(store.RecordID{Index: state.Index}) {
		if rec.Event == store.OfferMade {
			picked = state.Agents.IDOf(rec.Agent)
		} else if rec.Decision != nil && rec.Decision.Turn {
			picked = state.Agents.IDOf(rec.Decision.Assignee)
		}
	}
	if named != picked {
		c.t.Fatalf("%s: %q was named as next, but the turn went to %q", timestamp(c.now()), named, picked)
	}
}
