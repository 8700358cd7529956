package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// serveQueuesAfterGroupChange serves the queues after a group's members change, because agents may have gained
// access to an inbox. Call it after storing the group.
func (tx *Tx) serveQueuesAfterGroupChange(group store.Group) {
	tx.markStaleOffers() // the group may determine who is on a shift
	if _, named := store.First(tx.Inboxes.Naming(store.Participant{Group: group.Handle})); named {
		tx.serveAllQueues()
	}
}

// serveAllQueues serves all queues, because an inbox's conversations can be queued in any team.
// It visits every queue in this entry. Each assignment costs a step, and later entries finish
// the rest.
func (tx *Tx) serveAllQueues() {
	tx.markStaleOffers()
	var teams []store.TeamHandle
	for q := range tx.Queues.All() {
		teams = append(teams, q.Team)
	}
	for _, handle := range teams {
		team, _ := tx.Teams.Get(handle)
		for _, agent := range slices.Collect(tx.Members.DrainingIn(handle)) {
			if !hasQueuedFor(tx.State, team, agent, 0) {
				tx.endDrainingOf(team, agent)
			}
		}
		tx.serveQueue(team, store.InboxChanged)
	}
	tx.serveAllReservations(store.InboxChanged)
}
