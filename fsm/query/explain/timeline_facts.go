package explain

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// A factSet holds the values of a timeline entry by name. It has no empty values.
type factSet map[string]string

func (f factSet) add(name, value string) {
	if value != "" {
		f[name] = value
	}
}

func (f factSet) addNumber(name string, n int64) {
	if n != 0 {
		f[name] = strconv.FormatInt(n, 10)
	}
}

// TimelineFacts returns the names, numbers and texts of rec's sentence, so that a client can write it in another language.
// "occasion" is the event that the entry begins with, and "variant" says which of that event's sentences applies.
//
// Invariant: with the fields of the decision, the facts tell apart any two records whose entries differ.
func TimelineFacts(state *store.State, rec store.Record, sentence string) map[string]string {
	s, facts := newExplainer(state, rec), factSet{}
	if s.decision == nil {
		s.decision = &store.Decision{Trigger: rec.Event}
		s.addOccasionFacts(facts)
		s.addEventFacts(facts)
	} else {
		s.addDecisionFacts(facts)
	}
	if rec.Decision != nil && s.briefTrigger() != "" {
		s = s.withTriggerActor()
		s.addOccasionFacts(facts)
	}
	facts.add("actor", s.rec.Actor)
	if kind, _, _ := strings.Cut(s.rec.Actor, ":"); kind == "agent" || kind == "rule" {
		facts.add("by", strings.TrimPrefix(s.labelActor(), kind+" "))
	}
	facts.add("team", s.team.Name)
	for _, name := range []string{"agent", "team", "inbox", "rule"} { // the reader may not be allowed to see what the entry does not name
		if !strings.Contains(sentence, facts[name]) {
			delete(facts, name)
		}
	}
	return facts
}

// storedAgentName returns "" for a hidden agent, and for none.
func (s explainer) storedAgentName(agent store.AgentHandle) string {
	if _, exists := s.state.Agents.Get(agent); !exists {
		return ""
	}
	return agentName(s.state, agent)
}

func (s explainer) addOccasionFacts(facts factSet) {
	isTrigger := s.rec.Decision != nil
	if isTrigger && (s.isFreedByOtherConversation() || s.isFreedByOtherOffer()) {
		facts.add("occasion", "slot_freed")
		if other, _ := s.triggerRecord(); !s.isFreedByOtherConversation() {
			facts.add("agent", s.storedAgentName(other.Agent))
		}
		return
	}
	facts.add("occasion", s.decision.Trigger.String())
	facts.add("variant", s.occasionVariant())
	if inbox, exists := s.state.Inboxes.Get(s.rec.Inbox); exists && inboxName(s) != formInboxName {
		facts.add("inbox", inbox.Name)
	}
	if isTrigger {
		s.rec, _ = s.triggerRecord()
	}
	facts.add("agent", s.storedAgentName(s.rec.Agent))
	switch s.rec.Event {
	case store.PresenceChanged:
		facts.add("status", s.rec.Status.String())
		if s.rec.PlannedBy != "" {
			facts.add("planned_by", ActorName(s.state, s.rec.PlannedBy, false))
		}
		if s.rec.PausesAgent() {
			facts.add("variant", "paused")
		}
	case store.OfferDeclined:
		facts.add("text", s.rec.Reason)
	case store.OfferWithdrawn:
		facts.add("withdrawal", s.rec.Reason)
	case store.OfferTimedOut:
		facts.addNumber("seconds", s.offerTimeoutMs()/1000)
		if s.describePauseAfterOffer() != "" {
			facts.addNumber("missed", int64(s.team.Rotation.PauseAfterMissed))
		}
	default:
	}
}

func (s explainer) occasionVariant() string {
	event := s.decision.Trigger
	isMessage := event == store.MessageSent || event == store.MessageReceived
	switch {
	case s.undoesJunk():
		return "not_junk"
	case event == store.ConversationOpened && s.isLead():
		return "lead"
	case (event == store.ConversationOpened || event == store.ConversationReopened) && s.rec.MessageID != "":
		return "message"
	case event == store.MessageSent && s.rec.SelfReported:
		return "self_reported"
	case isMessage && s.rec.Late:
		return "late"
	case isMessage && s.rec.Automatic:
		return "automatic"
	case s.followsOwnerChange() && s.decision.Kind == store.DecidedOwner:
		return "owner"
	case s.followsOwnerChange() && s.decision.PreviousAssignee != 0 && s.formerOwner() == s.decision.PreviousAssignee:
		return "former_owner"
	case event == store.PresenceChanged && s.rec.Actor == "system:timer":
		if _, isChange := s.triggerRecord(); !isChange {
			return "settled"
		}
		return "timer"
	case event == store.ConversationSnoozed && s.rec.Decision == nil && s.rec.UntilMs != 0:
		return "until"
	case event == store.RequirementRelaxed && s.describeRelaxedSkills() != "":
		return "skills"
	case s.rec.LaterReply:
		return "later_reply"
	case s.rec.Actor == "system:timer", s.rec.Actor == "system:inactivity":
		return strings.TrimPrefix(s.rec.Actor, "system:")
	default:
		return ""
	}
}

// addEventFacts adds the details of a record without a decision.
func (s explainer) addEventFacts(facts factSet) {
	facts.add("tags", strings.Join(s.rec.Tags, ", "))
	if s.rec.UntilMs != 0 {
		facts.add("until", toTime(s.rec.UntilMs).Format(time.RFC3339))
	}
	switch s.rec.Event {
	case store.ConversationNoted:
		if s.rec.Note != "" { // or else the contact was erased
			facts.add("text", strings.TrimSuffix(cmp.Or(s.rec.Reason, s.rec.Note), "."))
		}
	case store.ConversationPrioritized:
		facts.add("priority", strconv.Itoa(int(s.rec.Priority)))
	case store.ServiceLevelMet, store.ServiceLevelBreached:
		times := s.recordedServiceLevel().TargetFor(s.rec.Priority)
		facts.addNumber("priority", int64(times.Priority))
		facts.addNumber("seconds", times.AllowedMs(s.rec.LaterReply)/1000)
	case store.RequirementRelaxed:
		facts.add("skills", s.describeRelaxedSkills())
	case store.RuleWaits, store.RuleRan, store.RuleNotified:
		facts.add("rule", s.storedRuleName(s.state.Rules.IDOf(s.rec.Rule)))
		step, isKept := s.state.StepOutlineNumber(s.rec.Rule, s.rec.Version, s.rec.Step)
		if !isKept {
			step = strconv.Itoa(int(s.rec.Step) + 1)
		}
		facts.add("step", step)
		facts.add("variant", s.rec.Outcome)
	case store.ConversationEscalated:
		s.addEscalationFacts(facts)
	default:
	}
}

func (s explainer) describeRelaxedSkills() string {
	skills := []string{s.rec.Routing.Requires.Skill}
	for _, need := range s.rec.Routing.Requires.Skills {
		if need.Level > 1 {
			need.Skill += " ≥ " + strconv.Itoa(int(need.Level))
		}
		skills = append(skills, need.Skill)
	}
	return strings.TrimPrefix(strings.Join(skills, ", "), ", ")
}

func (s explainer) storedRuleName(id store.RuleID) string {
	rule, _ := s.state.Rules.ByID(id)
	return cmp.Or(rule.Name, string(id))
}

func (s explainer) addEscalationFacts(facts factSet) {
	step, isKept := s.state.RecordedEscalationStep(s.rec)
	if !isKept {
		return
	}
	facts.addNumber("step", int64(s.rec.Escalation))
	facts.addNumber("seconds", step.AfterMs/1000)
	facts.add("condition", step.When.String())
	if step.Clock != 0 {
		facts.add("clock", "office_hours")
	}
	if _, hasFailed := escalationFailureTexts[s.rec.Outcome]; hasFailed {
		facts.add("failure", s.rec.Outcome)
	} else {
		facts.add("action", step.Do.String())
	}
}

func (s explainer) addDecisionFacts(facts factSet) {
	d, method := s.decision, s.templateKey()
	switch {
	case s.rec.Event == store.OfferMade && s.usedTotals():
		method = kindFewestGiven
	case s.rec.Event == store.OfferMade && s.team.Rotation.Strategy == store.LeastOpen:
		method = "least_open"
	case s.rec.Event == store.OfferMade:
		method = "rotation"
	case method == "transfer" && s.rec.Team == 0:
		method = "team_removed"
		earlier, _ := s.previousDecision()
		facts.add("earlier_team", s.state.TeamAtSeq(earlier.Team, earlier.Seq).Name)
	case method == "manual" && s.undoesJunk():
		method = "not_junk"
	case method == "claim" && claimActorText(s) != "":
		method = "claim_requested"
	}
	facts.add("method", method)
	facts.add("assignee", s.storedAgentName(s.chosenAgent()))
	facts.add("before", s.storedAgentName(d.PreviousAssignee))
	facts.add("rule", s.storedRuleName(store.RuleID(d.Rule)))
	if method == "rotation" && !s.usedCredit() {
		facts.add("after", s.storedAgentName(d.CursorBefore))
	}
	if tag, isKnown := strings.CutPrefix(excludedTag(s), "tag "); isKnown && d.Cause == store.CauseExcluded {
		facts.add("tag", tag)
	}
}
