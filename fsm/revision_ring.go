package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// ringOrder returns a team's members in the order of its ring. If only tx.seating.moved has joined
// or left since the previous revision, the other seats are not visited.
func (tx *Tx) ringOrder(handle store.TeamHandle) []store.AgentHandle {
	team, _ := tx.Teams.Get(handle)
	ring, moved := tx.Members.Ring(handle), tx.seatBudget.moved
	before, _ := tx.Revisions.InForce(store.Subject{Noun: store.NounTeam, Handle: uint64(handle)}, tx.Seq)
	list := make([]store.AgentHandle, 0, team.Members+1)
	if moved == 0 || before.Event.IsZero() || team.Rotation.Order == store.OrderLeastRecent {
		for seat := range ring.After(rotation.Key{}) {
			list = append(list, store.AgentHandle(seat.Agent))
		}
		return list
	}

	list = append(list, before.RingOrder()...)
	m, joined := tx.Members.Of(handle, moved)
	if !joined {
		return slices.DeleteFunc(list, func(agent store.AgentHandle) bool { return agent == moved })
	}
	if next, _ := store.First(ring.After(m.Key())); next.Compare(m.Key()) > 0 {
		return slices.Insert(list, slices.Index(list, store.AgentHandle(next.Agent)), moved)
	}
	return append(list, moved)
}
