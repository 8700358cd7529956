package explain

import (
	"github.com/dustin/go-humanize/english"

	"github.com/rondohq/rondo/fsm/store"
)

// Explanations of offers and their outcomes.

// kindAccepted is the template key for an accepted offer, whose decision has the same kind as
// the offer itself.
const kindAccepted = "offer accepted"

// templateKey returns the decision's key in the template tables.
func (s *explainer) templateKey() string {
	if s.decision.Kind == store.DecidedOffer && s.rec.Event != store.OfferMade {
		return kindAccepted
	}
	if s.decision.Kind == store.DecidedRotation && s.usedTotals() {
		return kindFewestGiven
	}
	return s.decision.Kind.String()
}

// chosenAgent returns the agent who was assigned or offered the conversation.
func (s *explainer) chosenAgent() store.AgentHandle {
	if s.rec.Event == store.OfferMade {
		return s.rec.Agent
	}
	return s.decision.Assignee
}

// isPrecededByTrigger reports whether the previous timeline entry is the decision's trigger.
func (s explainer) isPrecededByTrigger() bool {
	before, ok := s.state.Records.At(s.rec.Previous)
	return ok && before.Seq == s.rec.Seq && before.Event == s.decision.Trigger
}

// describeOfferStrategy describes the strategy of a team that requires acceptance.
func describeOfferStrategy(s explainer) string {
	if s.usedTotals() {
		return capitalize(teamName(s)) + " offers to the agent with the fewest assignments and breaks ties by round robin " + describeRingOrder(s) + describeRing(s) + "."
	}
	if s.team.Rotation.Strategy == store.LeastOpen {
		return capitalize(teamName(s)) + " offers to the agent with the fewest open conversations and breaks ties by round robin " + describeRingOrder(s) + describeRing(s) + "."
	}
	return capitalize(teamName(s)) + " uses round robin " + describeRingOrder(s) + describeRing(s) + ", and requires acceptance."
}

// describeOfferTimeout returns how long the agent has to accept.
func describeOfferTimeout(s explainer) string { return formatDuration(s.offerTimeoutMs()) }

func (s explainer) offerTimeoutMs() int64 {
	if row, ok := s.state.Offers.Get(s.rec.Offer); ok {
		return row.DueMs - row.MadeMs
	}
	return s.team.Rotation.OfferMs
}

// describeTriggeringOfferEnd describes how the offer that triggered the decision ended.
func describeTriggeringOfferEnd(s explainer) string {
	if s.isFreedByOtherOffer() {
		return "An offer of another conversation to " + triggerAgentName(s) + " ended."
	}
	if rec, ok := s.triggerRecord(); ok {
		s.rec = rec
	}
	return describeOfferEnd(s)
}

// isFreedByOtherOffer reports whether the trigger is the end of another conversation's offer, which
// let its recipient take this one.
func (s explainer) isFreedByOtherOffer() bool {
	rec, ok := s.triggerRecord()
	return ok && rec.Offer != 0 && rec.Conversation != s.rec.Conversation
}

// describeOfferEnd describes how the record's offer ended.
func describeOfferEnd(s explainer) string {
	who, behalf := agentName(s.state, s.rec.Agent), ""
	if row, _ := s.state.Agents.Get(s.rec.Agent); s.rec.Actor != "agent:"+string(row.ID) {
		behalf = ActorName(s.state, s.rec.Actor, false) + " on behalf of "
	}
	switch s.rec.Event {
	case store.OfferAccepted:
		return "Offer accepted by " + behalf + who + "."
	case store.OfferDeclined:
		return "Offer declined by " + behalf + who + "." + s.actorReasonSentence()
	case store.OfferTimedOut:
		return "Offer to " + who + " expired after " + describeOfferTimeout(s) + "." + s.describePauseAfterOffer()
	case store.OfferWithdrawn:
		return "Offer to " + who + " withdrawn: " + s.describeWithdrawal() + "."
	default: // the offer's own record is no longer retained
		return "An offer ended."
	}
}

// describePauseAfterOffer says whether the record's expired offer paused its recipient.
func (s explainer) describePauseAfterOffer() string {
	for rec := range s.state.Records.From(s.rec.ID) {
		if rec.Seq != s.rec.Seq {
			break
		}
		if rec.Agent == s.rec.Agent && rec.PausesAgent() {
			return " " + agentName(s.state, rec.Agent) + " was paused after missing " +
				english.Plural(int(s.team.Rotation.PauseAfterMissed), "offer", "") + "."
		}
	}
	return ""
}

// withdrawals describes each reason for withdrawing an offer.
var withdrawals = map[store.WithdrawalReason]string{
	store.WithdrawnPresence: "no longer available",
	store.WithdrawnMember:   "no longer a team member",
	store.WithdrawnAccess:   "no longer has access to the inbox",
	store.WithdrawnLimits:   "at capacity or rate limit",
	store.WithdrawnSkills:   "no longer meets the requirements",
	store.WithdrawnShift:    "off shift",
}

func (s explainer) describeWithdrawal() string {
	if s.rec.Reason == store.WithdrawnDecided.String() {
		return "superseded by another decision"
	}
	for why, phrase := range withdrawals {
		if why.String() == s.rec.Reason {
			return phrase
		}
	}
	return humanizeValue(s.rec.Reason)
}

// explainFallback explains why no agent was found and what the fallback did.
func explainFallback(s explainer) string {
	if s.decision.Cause != store.CauseDeclined {
		return "No agent in {team} was available. {Only} {Absent} {Step} {cause} {Given}"
	}
	if s.decision.Assignee == 0 {
		return "{cause} {Only} {Absent} {Step} It moved to the team inbox until an agent claims it."
	}
	return "{cause} {Only} {Absent} {Step} {Given}"
}

// startsNewOfferRound reports whether the decision starts a new round of offers after the pause between
// rounds.
func (s explainer) startsNewOfferRound() bool {
	if s.decision.Trigger != store.QueueResumed || s.rec.Event != store.OfferMade {
		return false
	}
	before, ok := s.previousDecision()
	return ok && before.Decision.Cause == store.CauseDeclined && before.TimeMs+s.team.Rotation.LapPauseMs() <= s.rec.TimeMs
}

// describeNextOfferRound gives the time of the next round of offers, while the conversation is waiting for
// it.
func describeNextOfferRound(s explainer) string {
	row, ok := s.state.Conversations.Get(s.rec.Conversation)
	if !ok || row.Assignment.NextLapMs == 0 || !s.isLatestDecision(row) {
		return ""
	}
	return "The next round of offers starts at " + toTime(row.Assignment.NextLapMs).Format(timeLayout) + " UTC."
}
