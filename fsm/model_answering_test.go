package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// What the dumb model knows of who takes a conversation by what she does with it, and of
// what nobody in a team could ever take.

// addReply is somebody who writes to the customer: what nobody has is hers from then on.
func (d *model) addReply(id, agent string) string {
	c, a := d.conversation(id), d.agent(agent)
	switch {
	case c == nil:
		return string(store.NotFound)
	case a == nil, c.closed, c.state == "assigned", c.state == "outbound":
		return outcomeOK
	}
	d.removeFromQueue(c)
	d.setAssignment(c, "assigned", a, modelDecision{kind: "claim", trigger: "conversation.assigned"})
	c.individual = true
	return outcomeOK
}

// unassignedCause says why nobody in a team takes a conversation.
func (t *modelTeam) unassignedCause(c *modelConversation) string {
	speak, able := 0, 0
	for _, m := range t.members {
		if c.language == "" || slices.Contains(m.agent.languages, c.language) {
			speak++
			if c.skill == "" || slices.Contains(m.agent.skills, c.skill) {
				able++
			}
		}
	}
	switch {
	case len(t.members) == 0:
		return "no_members"
	case speak == 0:
		return "no_language"
	case able == 0:
		return "no_skill"
	default:
		return "no_one_available"
	}
}

// asAgent lets an agent ask for what is sent.
func (s modelRequest) asAgent(agent store.AgentID) modelRequest {
	s.item.Principal = "agent:" + string(agent)
	return s
}
