package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// addOfferedAgent adds the agent to c.Asked. If the list exceeds MaxMembers, agents who have left the
// team are dropped.
func addOfferedAgent(s *store.State, c *store.Conversation, agent store.AgentHandle) {
	at, found := slices.BinarySearch(c.OfferedTo, agent)
	if found {
		return
	}
	c.OfferedTo = slices.Insert(slices.Clone(c.OfferedTo), at, agent)
	if len(c.OfferedTo) > store.MaxMembers {
		c.OfferedTo = slices.DeleteFunc(c.OfferedTo, func(a store.AgentHandle) bool {
			_, seated := s.Members.Lookup(c.Assignment.Team, a)
			return !seated && a != agent
		})
	}
}

// wereAllCandidatesOffered reports whether a turn found no one because every candidate has had an offer in
// this lap. A member who is busy with another offer is still a candidate.
func wereAllCandidatesOffered(turn rotation.Turn) bool {
	declined := false
	for _, c := range turn.Counts {
		declined = declined || c.Verdict == rotation.Declined
		if c.Verdict == rotation.Offered {
			return false
		}
	}
	return declined
}

// scheduleNextOfferLap schedules the next lap for c, which is queued or about to be. The caller
// stores c.
func (tx *Tx) scheduleNextOfferLap(c *store.Conversation, team store.Team) {
	if len(c.OfferedTo) > 0 && c.Assignment.NextLapMs == 0 {
		c.Assignment.NextLapMs = tx.NowMs + team.Rotation.LapPauseMs()
		tx.Timers.Put(offerLapTimer(c))
	}
}

// cancelNextOfferLap cancels the next lap when c leaves the queue. The caller stores c.
func (tx *Tx) cancelNextOfferLap(c *store.Conversation) {
	if c.Assignment.NextLapMs != 0 {
		tx.Timers.Delete(offerLapTimer(c))
		c.Assignment.NextLapMs = 0
	}
}

func offerLapTimer(c *store.Conversation) store.Timer {
	return store.Timer{DueMs: c.Assignment.NextLapMs, Kind: store.TimerOfferAgain, Ref: uint64(c.Handle)}
}

// startOfferLap starts a new lap when the pause ends.
func (tx *Tx) startOfferLap(handle store.ConversationHandle) {
	c, ok := tx.Conversations.Get(handle)
	if !ok || c.Assignment.State != store.StateWaiting || c.Assignment.NextLapMs == 0 {
		return
	}
	team, _ := tx.Teams.Get(c.Assignment.Team)
	c.OfferedTo, c.Assignment.NextLapMs, c.Revision = nil, 0, tx.Seq
	tx.Conversations.Put(c)
	if q, _ := tx.Queues.Get(team.Handle); q.Unserved || !isHeadOfQueueLine(tx.State, c) {
		return // it is served with the rest of the queue, in order
	}
	o := decisionContext{trigger: store.QueueResumed, event: store.ConversationAssigned}
	ch := tx.pickInQueueOrder(team, &c)
	agent := store.AgentHandle(ch.Next.Agent)
	switch {
	case ch.Found && team.Rotation.ExcludesByTag(c):
		tx.removeFromQueue(&c, team)
		tx.excludeFromRotation(&c, o.trigger, o.event, nil)
	case ch.Found && (tx.isBehindDeferredWork(team.Handle, &c, agent) || tx.wouldOfferEarly(team, &c, agent)):
		tx.serveQueueLater(team.Handle)
	case ch.Found:
		tx.removeFromQueue(&c, team)
		tx.assignTurn(&c, team, ch, o)
	case c.Assignment.Cause == store.CauseDeclined:
		o.event = store.ConversationRequeued
		tx.recordQueued(&c, team, ch.Turn, o)
	}
}

// isHeadOfQueueLine reports whether the queued conversation c is first in its line.
func isHeadOfQueueLine(s *store.State, c store.Conversation) bool {
	head, ok := s.Conversations.Lines.Next(store.QueueLineKey{QueueLine: c.QueueLine(), QueueKey: store.QueueKey{Team: c.Assignment.Team}})
	return ok && head.Handle == c.Handle
}

// maxLapScans limits the lines examined per team when an offer ends. Further lines wait for the
// pause.
const maxLapScans = 64

// endOfferLaps ends the laps that were waiting only for v's agent. The agent's other offer has ended,
// and the agent is now ineligible, for example at capacity or away. Conversations that everyone
// else has declined go to the fallback immediately.
func (tx *Tx) endOfferLaps(v freedSlot) {
	if tx.Queues.Len() == 0 {
		return
	}
	for _, handle := range slices.Collect(tx.Members.TeamsOf(v.Agent)) {
		team, _ := tx.Teams.Get(handle)
		m, _ := tx.Members.Lookup(handle, v.Agent)
		if team.Rotation.OfferMs == 0 || m.Verdict == rotation.Eligible || m.Verdict == rotation.Offered {
			continue
		}
		for _, conversation := range conversationsWithFinishedLap(tx.State, team, v.Agent) {
			if !tx.spendBudgetStep() {
				return
			}
			tx.endOfferLap(team, conversation, v.trigger)
		}
	}
}

// conversationsWithFinishedLap returns the team's queued conversations that have no one left to be
// offered to.
func conversationsWithFinishedLap(s *store.State, team store.Team, agent store.AgentHandle) (list []store.ConversationHandle) {
	looks := maxLapScans
	for head := range store.QueueLineHeads(s.Conversations.Declined, team.Handle) {
		c, _ := s.Conversations.Get(head.Handle)
		if c.WasOffered(agent) || c.Assignment.Cause == store.CauseDeclined {
			continue
		}
		if looks--; looks < 0 {
			break
		}
		if ch := pickNext(s, team, &c); ch.Found || !wereAllCandidatesOffered(ch.Turn) {
			continue
		}
		for at := range s.Conversations.Lines.From(head) {
			if at.QueueLine != head.QueueLine || at.Team != head.Team || len(list) == StepsPerEntry {
				break
			}
			list = append(list, at.Handle)
		}
	}
	return list
}

func (tx *Tx) endOfferLap(team store.Team, handle store.ConversationHandle, trigger store.EventType) {
	c, _ := tx.Conversations.Get(handle)
	ch := pickNext(tx.State, team, &c)
	if c.Assignment.State != store.StateWaiting || c.Assignment.Team != team.Handle || ch.Found || !wereAllCandidatesOffered(ch.Turn) {
		return
	}
	o := decisionContext{trigger: trigger, event: store.ConversationAssigned, allDeclined: true}
	if _, _, hasFallback := tx.NextFallbackStep(c.Assignment.FallbackProgress); !hasFallback {
		o.cause = store.CauseDeclined
		tx.recordQueued(&c, team, ch.Turn, o) // it stays in the queue
		return
	}
	tx.runFallbackOfQueued(&c, team, ch.Turn, o)
}
