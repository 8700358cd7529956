package cluster

import (
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// minOfferCoverage is the minimum count of each event per leader change, summed over all scenarios.
var minOfferCoverage = map[string]float64{
	"offers accepted": 0.03, "offers declined": 0.03, "offers that timed out": 0.03, "offers withdrawn": 0.005, "laps": 0.01,
	"answers that came too late": 0.01, "answers of somebody else": 0.004, "escalations": 0.03, "offers behind a pause": 0.005,
}

// An offerChecker checks the offers of an offerWorkload. It derives current offers, deadlines and past offers
// from the records and commands, never from rows or timers.
type offerChecker struct {
	*logChecker
	teams         map[store.TeamHandle]*offerTeamModel
	names         map[store.AgentHandle]string // principals
	conversations map[store.ConversationHandle]*offerConversationModel
	offers        map[store.OfferHandle]*offerModel
	open          map[store.AgentHandle]store.OfferHandle
	entry         uint64 // number of entries processed
}

// An offerTeamModel is a team as set by its latest command.
type offerTeamModel struct {
	fsm.PutTeam
	changed uint64 // number of the entry that last changed it
}

type offerModel struct {
	conversation store.ConversationHandle
	agent        store.AgentHandle
	dueMs        int64
	end          store.EventType
	endedMs      int64
}

// An offerConversationModel is a conversation of the offerWorkload.
type offerConversationModel struct {
	team          store.TeamHandle
	holder        store.AgentHandle
	offer         store.OfferHandle          // the open offer
	offeredTo     map[store.AgentHandle]bool // agents offered it in this lap
	before        map[store.AgentHandle]bool // agents possibly offered it in this lap: events due in one entry have their own order
	touched       uint64                     // number of the last entry with a record about it
	waitMs        int64                      // when it was queued; 0 if it is not queued
	pauseMs       int64                      // pause before the next lap; 0 if no agent was offered it
	acceptedBy    store.AgentHandle          // agent who has accepted but is not assigned yet
	betweenOffers bool                       // its offer has ended, with no follow-up yet
	closed        bool
	priority      uint8
	openedMs      int64 // 0 after another party's decision or a transfer
	seq           uint64
	escalationTimes
}

func newOfferChecker(j *logChecker, s *store.State) *offerChecker {
	k := &offerChecker{logChecker: j, teams: map[store.TeamHandle]*offerTeamModel{}, names: map[store.AgentHandle]string{}, conversations: map[store.ConversationHandle]*offerConversationModel{},
		offers: map[store.OfferHandle]*offerModel{}, open: map[store.AgentHandle]store.OfferHandle{}}
	for i := range offerTeams {
		if team, ok := s.Teams.ByID(offerTeamID(i)); ok {
			k.teams[team.Handle] = &offerTeamModel{}
		}
	}
	for i := range offerAgents {
		if agent, ok := s.Agents.ByID(offerAgentID(i)); ok {
			k.names[agent.Handle] = principalOf(agent.ID)
		}
	}
	return k
}

// checkOffers checks that an offer ends once, that only its recipient accepts it, that no agent gets two
// offers in a lap, and that no escalation is early, repeated or missing.
func (j *logChecker) checkOffers(log replayedLog) {
	k, next := newOfferChecker(j, log.state), 0
	records := log.records
	for _, at := range log.entries {
		k.entry++
		steps := 0 // steps taken by rules that looped
		for len(records) > 0 && records[0].ID.Index <= at.index {
			rec := records[0]
			if rec.Event == store.RuleRan && rec.Outcome == fsm.OutcomeTooManySteps {
				steps += fsm.MaxStepsOfRun
			}
			for ; next < len(log.items) && log.items[next].Seq <= rec.Seq; next++ {
				k.applyTeamSettings(log.items[next], log.state)
			}
			k.checkRecord(rec)
			records = records[1:]
		}
		k.checkEndOfEntry(at, steps >= fsm.StepsPerEntry)
	}
	k.checkOfferResponses(log)
	k.checkFinalState(log.state)
}

// applyTeamSettings records the team settings that a command sets.
func (k *offerChecker) applyTeamSettings(it appliedItem, s *store.State) {
	c, puts := it.command.(fsm.PutTeam)
	if !puts || it.Replayed || it.Rejection != nil {
		return
	}
	row, _ := s.Teams.ByID(c.ID)
	if team := k.teams[row.Handle]; team != nil {
		*team = offerTeamModel{c, k.entry}
	}
}

func (k *offerChecker) checkRecord(rec store.Record) {
	conversation := k.conversations[rec.Conversation]
	if conversation == nil {
		if k.teams[rec.Team] == nil || rec.Conversation == 0 {
			return
		}
		conversation = &offerConversationModel{openedMs: rec.TimeMs, seq: rec.Seq, offeredTo: map[store.AgentHandle]bool{}, before: map[store.AgentHandle]bool{}, team: rec.Team}
		conversation.teamMs = rec.TimeMs
		k.conversations[rec.Conversation] = conversation
	}
	if rec.Team != conversation.team {
		conversation.followTransfer(rec)
		conversation.team, conversation.teamMs, conversation.openedMs = rec.Team, rec.TimeMs, 0
		clear(conversation.offeredTo)
	}
	switch rec.Event {
	case store.OfferMade:
		k.checkOfferMade(rec, conversation)
	case store.OfferAccepted, store.OfferDeclined, store.OfferTimedOut, store.OfferWithdrawn:
		k.checkOfferEnded(rec, conversation)
	case store.ConversationIsClosed:
		conversation.closed, conversation.openedMs, conversation.waitMs, conversation.betweenOffers = true, 0, 0, false
		clear(conversation.offeredTo)
	case store.ConversationPrioritized:
		conversation.priority = rec.Priority
	case store.ConversationRequeued, store.ConversationTransferred, store.ConversationReopened, store.ConversationUnassigned, store.DecisionUndone:
		if rec.Decision == nil { // the cause of an offer is recorded before the offer
			conversation.holder, conversation.openedMs, conversation.waitMs, conversation.betweenOffers, conversation.closed = 0, 0, 0, true, false
			clear(conversation.offeredTo)
		}
	}
	if rec.Event == store.ConversationEscalated {
		k.checkEscalation(rec, conversation)
	}
	if d := rec.Decision; d != nil && rec.Event != store.OfferMade {
		k.checkDecision(rec, conversation)
		if d.Kind == store.DecidedEscalation && d.Turn && conversation.silent[d.Assignee] {
			k.addViolation("record %s returns conversation %d to agent %d, who was silent", rec.ID, rec.Conversation, d.Assignee)
		}
	}
	conversation.touched = k.entry
	conversation.updateEscalationTimes(rec, k.names[conversation.holder])
}

// checkOfferMade checks a new offer.
func (k *offerChecker) checkOfferMade(rec store.Record, conversation *offerConversationModel) {
	k.counts["offers"]++
	team := k.teams[rec.Team]
	if conversation.offer != 0 {
		k.addViolation("record %s offers conversation %d, of which offer %d is open", rec.ID, rec.Conversation, conversation.offer)
	}
	if other := k.open[rec.Agent]; other != 0 {
		k.addViolation("record %s asks agent %d, who is asked by offer %d", rec.ID, rec.Agent, other)
	}
	if conversation.holder != 0 {
		k.addViolation("record %s offers conversation %d, which agent %d has", rec.ID, rec.Conversation, conversation.holder)
	}
	if conversation.waitMs != 0 && conversation.pauseMs != 0 && rec.TimeMs >= conversation.waitMs+conversation.pauseMs {
		k.counts["offers behind a pause"]++
		clear(conversation.offeredTo)
	}
	if conversation.offeredTo[rec.Agent] {
		k.addViolation("record %s asks agent %d a second time in a lap of conversation %d", rec.ID, rec.Agent, rec.Conversation)
	}
	if team == nil || team.Rotation.OfferSeconds == nil {
		k.addViolation("record %s offers in team %d, which does not", rec.ID, rec.Team)
		return
	}
	k.checkQueueOrder(rec, conversation)
	k.offers[rec.Offer] = &offerModel{conversation: rec.Conversation, agent: rec.Agent, dueMs: rec.TimeMs + int64(*team.Rotation.OfferSeconds)*1000}
	k.open[rec.Agent], conversation.offer = rec.Offer, rec.Offer
	conversation.waitMs, conversation.betweenOffers, conversation.closed = 0, false, false
}

// checkQueueOrder checks that no older queued conversation could have been offered to the agent instead. The
// checker does not know the age of conversations that were moved manually.
func (k *offerChecker) checkQueueOrder(rec store.Record, conversation *offerConversationModel) {
	for handle, older := range k.conversations {
		if conversation.openedMs != 0 && older.openedMs != 0 && older.team == conversation.team && older.waitMs != 0 && older.seq < conversation.seq &&
			older.priority >= conversation.priority && !older.before[rec.Agent] {
			k.addViolation("record %s offers conversation %d to agent %d, and %d is older and waits", rec.ID, rec.Conversation, rec.Agent, handle)
		}
	}
}

// checkOfferEnded checks the end of an offer.
func (k *offerChecker) checkOfferEnded(rec store.Record, conversation *offerConversationModel) {
	offer := k.offers[rec.Offer]
	if offer == nil || offer.conversation != rec.Conversation || offer.agent != rec.Agent {
		k.addViolation("record %s ends offer %d, which was not made like that", rec.ID, rec.Offer)
		return
	}
	if offer.end != store.EventNone {
		k.addViolation("record %s ends offer %d, which has ended: %s", rec.ID, rec.Offer, offer.end)
		return
	}
	offer.end, offer.endedMs = rec.Event, rec.TimeMs
	delete(k.open, rec.Agent)
	conversation.offer, conversation.betweenOffers = 0, true
	if strings.HasPrefix(rec.Actor, "agent:") && rec.Actor != k.names[rec.Agent] && (rec.Event == store.OfferAccepted || rec.Event == store.OfferDeclined) {
		k.addViolation("record %s: %s answers for agent %d, who is asked", rec.ID, rec.Actor, rec.Agent)
	}
	if (rec.Event == store.OfferTimedOut) != (rec.TimeMs >= offer.dueMs) {
		k.addViolation("record %s: %s at %d, and the offer was open until %d", rec.ID, rec.Event, rec.TimeMs, offer.dueMs)
	}
	switch rec.Event {
	case store.OfferAccepted:
		k.counts["offers accepted"]++
		conversation.acceptedBy = rec.Agent
	case store.OfferWithdrawn:
		k.counts["offers withdrawn"]++
	case store.OfferDeclined:
		k.counts["offers declined"]++
		conversation.offeredTo[rec.Agent], conversation.before[rec.Agent] = true, true
	default:
		k.counts["offers that timed out"]++
		conversation.offeredTo[rec.Agent], conversation.before[rec.Agent] = true, true
	}
}

// checkDecision checks and applies a decision that assigns or unassigns a conversation.
func (k *offerChecker) checkDecision(rec store.Record, conversation *offerConversationModel) {
	d := rec.Decision
	if conversation.offer != 0 {
		k.addViolation("record %s, %s, decides about conversation %d while offer %d is open", rec.ID, rec.Event, rec.Conversation, conversation.offer)
	}
	if conversation.acceptedBy != 0 && (d.Assignee != conversation.acceptedBy || !d.Turn || d.Kind != store.DecidedOffer) {
		k.addViolation("record %s gives conversation %d to agent %d, and agent %d has accepted it", rec.ID, rec.Conversation, d.Assignee, conversation.acceptedBy)
	}
	if d.Kind == store.DecidedOffer && conversation.acceptedBy == 0 {
		k.addViolation("record %s gives conversation %d to agent %d, who has not accepted it", rec.ID, rec.Conversation, d.Assignee)
	}
	conversation.acceptedBy, conversation.betweenOffers, conversation.holder, conversation.closed = 0, false, d.Assignee, rec.Event == store.ConversationIsClosed
	if d.Cause == store.CauseDeclined {
		k.counts["laps"]++
	}
	continues := d.Kind == store.DecidedWaiting && (d.Trigger == store.OfferDeclined || d.Trigger == store.OfferTimedOut || d.Trigger == store.OfferWithdrawn)
	if !continues {
		clear(conversation.offeredTo)
		if d.Trigger != store.ConversationOpened {
			conversation.openedMs = 0
		}
	}
	if d.Kind != store.DecidedWaiting {
		conversation.waitMs = 0
		return
	}
	if !continues || conversation.waitMs == 0 {
		conversation.waitMs, conversation.pauseMs = rec.TimeMs, 0
		if team := k.teams[rec.Team]; team != nil && team.Rotation.OfferPauseSeconds != nil && len(conversation.offeredTo) > 0 {
			conversation.pauseMs = int64(*team.Rotation.OfferPauseSeconds) * 1000
		}
	}
}

// checkEndOfEntry checks that no offer is open past its deadline or has ended without a follow-up. If the
// entry has used up its step budget, timers wait for the next entry.
func (k *offerChecker) checkEndOfEntry(at replayedEntry, spent bool) {
	for agent, handle := range k.open {
		if offer := k.offers[handle]; offer.dueMs <= at.nowMs && !spent {
			k.addViolation("after entry %d, at %d, agent %d is asked by offer %d, which was open until %d", at.index, at.nowMs, agent, handle, offer.dueMs)
			delete(k.open, agent) // report only once
		}
	}
	for handle, conversation := range k.conversations {
		if conversation.betweenOffers || conversation.acceptedBy != 0 {
			k.addViolation("after entry %d nobody has conversation %d, whose offer has ended, and it waits nowhere", at.index, handle)
			conversation.betweenOffers, conversation.acceptedBy = false, 0
		}
		if !conversation.closed && !spent {
			k.checkNoOverdueEscalation(at, handle, conversation)
		}
	}
}

// checkOfferResponses checks the results returned to agents who accepted or declined an offer.
func (k *offerChecker) checkOfferResponses(log replayedLog) {
	won := map[store.OfferHandle]string{}
	for _, it := range log.items {
		var handle store.OfferHandle
		switch c := it.command.(type) {
		case fsm.AcceptOffer:
			handle = c.Offer
		case fsm.DeclineOffer:
			handle = c.Offer
		}
		offer := k.offers[handle]
		switch {
		case offer == nil || it.Replayed:
		case it.Rejection == nil:
			if won[handle] != "" || it.nowMs >= offer.dueMs {
				k.addViolation("%s answers offer %d at %d; it was open until %d, and the answers before were %q", it.principal, handle, it.nowMs, offer.dueMs, won[handle])
			}
			won[handle] = it.principal
		case it.Rejection.Reason == store.OfferEnded:
			k.counts["answers that came too late"]++
			if it.nowMs < offer.dueMs && (offer.end == store.EventNone || it.nowMs < offer.endedMs) {
				k.addViolation("%s is told at %d that offer %d has ended, which was open", it.principal, it.nowMs, handle)
			}
		case it.principal != k.names[offer.agent]:
			k.counts["answers of somebody else"]++
		default:
			k.addViolation("%s answers offer %d, and is refused: %v", it.principal, handle, it.Rejection)
		}
	}
}

// checkFinalState checks that each conversation's state and age match its records.
func (k *offerChecker) checkFinalState(s *store.State) {
	for handle, conversation := range k.conversations {
		c, _ := s.Conversations.Get(handle)
		at := c.Assignment
		if offered, waits := at.State == store.StateOffered, at.State == store.StateWaiting; at.Assignee != conversation.holder || offered != (conversation.offer != 0) || waits != (conversation.waitMs != 0) {
			k.addViolation("conversation %s is %s, with agent %d; by its records it is with %d, open offer %d, waiting since %d", c.ID, at.State, at.Assignee, conversation.holder, conversation.offer, conversation.waitMs)
		}
		if conversation.openedMs != 0 && (conversation.offer != 0 || conversation.waitMs != 0) && at.SinceMs != conversation.openedMs {
			k.addViolation("conversation %s has waited since %d by its row, and since %d by its records", c.ID, at.SinceMs, conversation.openedMs)
		}
	}
}
