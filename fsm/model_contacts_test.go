package fsm

import "slices"

// cascadeOwnerChange gives what a contact has open to its new owner; without one, what
// the old one has goes back to the rotation.
func (d *model) cascadeOwnerChange(p *modelContact, before *modelAgent) {
	if p.owner == before {
		return
	}
	var live []*modelConversation
	for _, i := range d.inboxes {
		for _, c := range d.conversations {
			if c.contact == p && c.inbox == i && !c.closed {
				live = append(live, c)
			}
		}
	}
	if len(live) > d.steps {
		d.beyond = true // the rest is for the next entries, which the model does not carry on
		return
	}
	for _, c := range live {
		d.seq++
		d.steps--
		switch {
		case c.individual, slices.Contains([]string{"held", "outbound"}, c.state):
		case p.owner == nil:
			if c.state == "assigned" && c.assignee == before {
				if c.inbox.mode == "rotation" && !c.isExcludedFrom(c.inbox.team) {
					d.hasBacklog(c.inbox.team, "conversation.requeued") // those that wait there are served first
				}
				c.gaveUp = before
				d.routeByMode(c, "contact.changed")
			}
		case c.assignee != p.owner:
			d.removeFromQueue(c)
			d.setAssignment(c, "assigned", p.owner, modelDecision{kind: "owner", trigger: "contact.changed"})
		}
	}
}

func (c *modelConversation) keepIndividual(was bool) { c.individual = was }
