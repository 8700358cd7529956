package simulate

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// jobGapMs is the longest pause between two steps of a redistribution. A leader continues one at once,
// so only an election delays it.
const jobGapMs = 10 * secondMs

// removalCommand returns the request that removed an agent.
func (r *historyReader) removalCommand(rec *store.Record) fsm.Command {
	if i := slices.IndexFunc(r.group, func(other store.Record) bool { return other.Event == store.AgentRedistributed }); i >= 0 {
		c := r.redistributionCommand(&r.group[i])
		return fsm.DeleteAgent{ID: c.Agent, Conversations: c.Conversations, ToAgent: c.ToAgent, ToTeam: c.ToTeam}
	}
	return fsm.DeleteAgent{ID: r.now.Agents.IDOf(rec.Agent), Conversations: requeueMode(r.now, rec, store.AgentRemoved)}
}

// redistributionCommand returns the request that passed on an agent's work. The record names only a team, so
// the other options are inferred from the effects, which are marked so that they are not replayed as requests.
func (r *historyReader) redistributionCommand(request *store.Record) fsm.RedistributeAgent {
	now, departing, lastMs := r.now, request.Agent, request.TimeMs
	c := fsm.RedistributeAgent{Agent: now.Agents.IDOf(departing), ToTeam: now.Teams.IDOf(request.Team), Conversations: "keep"}
	var successor store.AgentHandle
	for rec := range now.Records.From(request.ID) {
		if rec.TimeMs > lastMs+jobGapMs {
			break
		}
		if rec.Actor != request.Actor {
			continue
		}
		if d := rec.Decision; d != nil && d.PreviousAssignee == departing && !isManualDecision(d.Kind) {
			c.Conversations = "requeue"
		} else if was, is := ownersBeforeAndAfter(now, &rec); was == departing && is != departing && is != 0 {
			successor = cmp.Or(successor, is)
		} else {
			continue
		}
		r.effects[rec.ID], lastMs = true, rec.TimeMs
	}
	if c.ToTeam == "" {
		c.ToAgent = now.Agents.IDOf(cmp.Or(successor, longestServingOtherAgent(now, departing)))
	}
	return c
}

// ownersBeforeAndAfter returns the owner of a contact or account before and after the record that changed it.
func ownersBeforeAndAfter(now *store.State, rec *store.Record) (was, is store.AgentHandle) {
	switch rec.Event {
	case store.ContactChanged:
		return contactAt(now, rec.Contact, rec.Seq-1).Owner, contactAt(now, rec.Contact, rec.Seq).Owner
	case store.AccountChanged:
		ownerAt := func(seq uint64) store.AgentHandle {
			r, _ := revisionAt(now, store.ResourceRef{Kind: store.ResourceAccount, Handle: uint64(rec.Account)}, seq, true)
			row, _ := store.DecodeRevisionRow[store.Account](r)
			return row.Owner
		}
		return ownerAt(rec.Seq - 1), ownerAt(rec.Seq)
	default:
		return 0, 0
	}
}

// longestServingOtherAgent returns the longest-serving other agent. They stand in for the successor of an agent who
// owned nothing, whom no record names.
func longestServingOtherAgent(now *store.State, departing store.AgentHandle) store.AgentHandle {
	for agent := range now.Agents.All() {
		if agent.Handle != departing && !agent.Removed && !agent.NotOnboarded && !agent.IsLockedOut() && agent.Kind != store.Bot {
			return agent.Handle
		}
	}
	return 0
}
