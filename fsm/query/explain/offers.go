package explain

import "github.com/rondohq/rondo/fsm/store"

// Explanations of offers and their outcomes.

// kindAccepted is the template key for an accepted offer, whose decision has the same kind as
// the offer itself.
const kindAccepted = "offer accepted"

// kind returns the decision's key in the template tables.
func (s story) kind() string {
	if s.decision.Kind == store.DecidedOffer && s.rec.Event != store.OfferMade {
		return kindAccepted
	}
	if s.decision.Kind == store.DecidedRotation && byTotals(s) {
		return kindFewestGiven
	}
	return s.decision.Kind.String()
}

// chosenOne returns the agent who was assigned or offered the conversation.
func chosenOne(s story) store.AgentHandle {
	if s.rec.Event == store.OfferMade {
		return s.rec.Agent
	}
	return s.decision.Assignee
}

// follows reports whether the previous timeline entry is the decision's trigger.
func (s story) follows() bool {
	before, ok := s.state.Records.At(s.rec.Previous)
	return ok && before.Seq == s.rec.Seq && before.Event == s.decision.Trigger
}

// asks describes the strategy of a team that requires acceptance.
func asks(s story) string {
	if byTotals(s) {
		return capital(teamName(s)) + " offers to the agent with the fewest assignments and breaks ties by round robin " + orderOf(s) + ringOf(s) + "."
	}
	if s.team.Rotation.Strategy == store.LeastOpen {
		return capital(teamName(s)) + " offers to the agent with the fewest open conversations and breaks ties by round robin " + orderOf(s) + ringOf(s) + "."
	}
	return capital(teamName(s)) + " uses round robin " + orderOf(s) + ringOf(s) + ", and requires acceptance."
}

// answerTime returns how long the agent has to accept.
func answerTime(s story) string {
	if row, ok := s.state.Offers.Get(s.rec.Offer); ok {
		return length(row.DueMs - row.MadeMs)
	}
	return length(s.team.Rotation.OfferMs)
}

// answer describes how the offer that triggered the decision ended.
func answer(s story) string {
	if freedByOtherOffer(s) {
		return "An offer of another conversation to " + about(s) + " ended."
	}
	if rec, ok := occasion(s); ok {
		s.rec = rec
	}
	return answerOf(s)
}

// freedByOtherOffer reports whether the trigger is the end of another conversation's offer, which
// let its recipient take this one.
func freedByOtherOffer(s story) bool {
	rec, ok := occasion(s)
	return ok && rec.Offer != 0 && rec.Conversation != s.rec.Conversation
}

// answerOf describes how the record's offer ended.
func answerOf(s story) string {
	who, behalf := agent(s.state, s.rec.Agent), ""
	if row, _ := s.state.Agents.Get(s.rec.Agent); s.rec.Actor != "agent:"+string(row.ID) {
		behalf = Actor(s.state, s.rec.Actor, false) + " on behalf of "
	}
	switch s.rec.Event {
	case store.OfferAccepted:
		return "Offer accepted by " + behalf + who + "."
	case store.OfferDeclined:
		return "Offer declined by " + behalf + who + "." + reasonGiven(s)
	case store.OfferTimedOut:
		return "Offer to " + who + " expired after " + answerTime(s) + "." + pausedAfter(s)
	case store.OfferWithdrawn:
		return "Offer to " + who + " withdrawn: " + withdrawal(s) + "."
	default: // the offer's own record is no longer retained
		return "An offer ended."
	}
}

// pausedAfter says whether the record's expired offer paused its recipient.
func pausedAfter(s story) string {
	for rec := range s.state.Records.From(s.rec.ID) {
		if rec.Seq != s.rec.Seq {
			break
		}
		if rec.Agent == s.rec.Agent && rec.PausesAgent() {
			return " " + agent(s.state, rec.Agent) + " was paused after missing " + plural(int64(s.team.Rotation.PauseAfterMissed), "offer") + "."
		}
	}
	return ""
}

// withdrawals describes each reason for withdrawing an offer.
var withdrawals = map[store.Withdrawal]string{
	store.WithdrawnPresence: "no longer available",
	store.WithdrawnMember:   "no longer a team member",
	store.WithdrawnAccess:   "no longer has access to the inbox",
	store.WithdrawnLimits:   "at capacity or rate limit",
	store.WithdrawnSkills:   "no longer meets the requirements",
	store.WithdrawnShift:    "off shift",
}

func withdrawal(s story) string {
	if s.rec.Reason == store.WithdrawnDecided.String() {
		return "superseded by another decision"
	}
	for why, said := range withdrawals {
		if why.String() == s.rec.Reason {
			return said
		}
	}
	return plain(s.rec.Reason)
}

// fallingBack explains why no agent was found and what the fallback did.
func fallingBack(s story) string {
	if s.decision.Cause != store.CauseDeclined {
		return "No agent in {team} was available. {Only} {Absent} {Step} {cause} {Given}"
	}
	if s.decision.Assignee == 0 {
		return "{cause} {Only} {Absent} {Step} It moved to the team inbox until an agent claims it."
	}
	return "{cause} {Only} {Absent} {Step} {Given}"
}

// pauseOver reports whether the decision starts a new round of offers after the pause between
// rounds.
func pauseOver(s story) bool {
	if s.decision.Trigger != store.QueueResumed || s.rec.Event != store.OfferMade {
		return false
	}
	before, ok := decisionBefore(s)
	return ok && before.Decision.Cause == store.CauseDeclined && before.TimeMs+s.team.Rotation.Pause() <= s.rec.TimeMs
}

// asksAgain gives the time of the next round of offers, while the conversation is waiting for
// it.
func asksAgain(s story) string {
	row, ok := s.state.Conversations.Get(s.rec.Conversation)
	if !ok || row.Assignment.AgainMs == 0 || !isLatest(s, row) {
		return ""
	}
	return "The next round of offers starts at " + at(row.Assignment.AgainMs).Format(timeLayout) + " UTC."
}
