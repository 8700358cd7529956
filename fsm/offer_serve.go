package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// maxSoonLooks is how many queued conversations serveSoon examines.
const maxSoonLooks = 32

// serveSoon is a fast path of serveFor for teams that use offers, where each conversation may be
// in its own line because different agents declined it. The agent gets only one offer, usually
// from the front of the queue, so there is no need to scan all lines. It reports whether it
// served the agent and the agent is now ineligible.
func serveSoon(tx *Tx, team store.Team, agent store.AgentHandle, trigger store.Event) bool {
	looks := maxSoonLooks
	for at := range tx.Conversations.Queues.From(store.QueueKey{Team: team.Handle}) {
		if looks--; at.Team != team.Handle || looks < 0 {
			return false
		}
		c, _ := tx.Conversations.Get(at.Handle)
		if !mayGet(tx.State, team, &c, agent) {
			continue
		}
		ch := choose(tx.State, team, &c)
		if !ch.Found || store.AgentHandle(ch.Next.Agent) != agent || team.Rotation.Excludes(c) || !tx.step() {
			return false
		}
		serveFirst(tx, team, c, ch, trigger)
		m, _ := tx.Members.Of(team.Handle, agent)
		return m.Verdict != rotation.Eligible
	}
	return false
}

// OfferEndNames returns the names of all offer statuses, including open.
func OfferEndNames() []string { return slices.Clone(store.OfferEnds) }
