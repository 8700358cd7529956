package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"

	"github.com/rondohq/rondo/fsm/store"
)

// maxListed is how many skipped agents or unmatched rules a timeline entry names. The
// rest are counted; Decision gives the details.
const maxListed = 3

// decisionEntry returns the timeline entry of a decision: the trigger, the outcome, and who was
// skipped. It leaves out what earlier entries have shown and what changes over time,
// such as the queue position.
func (s explainer) decisionEntry() string {
	text := []string{s.briefTrigger(), s.briefOutcome() + ".", s.briefSkipped()}
	findText := func(note store.DecisionNote) (string, bool) {
		phrase, known := briefNotes[note]
		return phrase, known
	}
	for _, template := range s.describeNotes(findText) {
		text = append(text, s.expandTemplate(template))
	}
	return strings.Join(append(text, s.briefUnmatchedRules(), s.actorReasonSentence()), " ")
}

// byActorSuffix names the actor as " by Ann". It returns "" if the actor is the system or unknown.
func (s explainer) byActorSuffix() string {
	if s.rec.Actor == "" || strings.HasPrefix(s.rec.Actor, "system:") {
		return ""
	}
	return " by " + s.labelActor()
}

// briefTrigger describes the trigger, unless the outcome or the previous entry shows it.
func (s explainer) briefTrigger() string {
	if kinds[s.templateKey()].includesTrigger || s.isPrecededByTrigger() || s.continuesEarlierEntry() {
		return ""
	}
	if s.isFreedByOtherConversation() {
		return freedSlotText
	}
	if s.isFreedByOtherOffer() {
		return describeTriggeringOfferEnd(s)
	}
	s = s.withTriggerActor()
	switch s.decision.Trigger {
	case store.FallbackDue, store.QueueResumed, store.AllowanceDue, store.RateWindowPassed:
		return "" // a timer, which adds nothing to the outcome
	}
	if phrase, known := s.briefEvent(s.decision.Trigger); known {
		return phrase
	}
	return s.expandTemplate(s.triggerTemplate())
}

// briefEvent describes an event that concerns the conversation itself.
func (s explainer) briefEvent(event store.EventType) (string, bool) {
	switch {
	case event == store.ConversationOpened && s.isLead():
		return "Lead created" + s.byActorSuffix() + ".", true
	case event == store.ConversationOpened && s.rec.MessageID != "":
		return "Received in " + inboxName(s) + ".", true
	case event == store.ConversationOpened:
		return "Opened in " + inboxName(s) + s.byActorSuffix() + ".", true
	case event == store.ConversationReopened && s.undoesJunk():
		return "Marked as not junk" + s.byActorSuffix() + ".", true
	case event == store.ConversationReopened:
		return "Reopened " + describeReopening(s) + ".", true
	case event == store.ConversationReturned:
		return "Assignee no longer available.", true
	case event == store.ConversationTransferred && s.rec.Team != 0:
		return "Transferred to " + teamName(s) + s.byActorSuffix() + ".", true
	case event == store.ConversationReminded:
		return "Reminder sent to " + s.labelAgent(s.rec.Agent) + ".", true
	case event == store.HeldAlert:
		return "Alert: the conversation is still unassigned.", true
	case event == store.MessageSent && s.rec.SelfReported:
		return "Marked as replied" + s.byActorSuffix() + ".", true
	case event == store.MessageSent && s.rec.Late:
		return "Message sent" + s.byActorSuffix() + " before the customer's latest message, and reported late.", true
	case event == store.MessageReceived && s.rec.Late:
		return "Message received late. It was already answered.", true
	case event == store.MessageSent && s.rec.Automatic:
		return "Automatic message sent" + s.byActorSuffix() + ".", true
	case event == store.MessageReceived && s.rec.Automatic:
		return "Automatic message received.", true
	case event == store.MessageReceived:
		return "Message received.", true
	}
	phrase, known := briefEvents[event]
	return phrase + s.byActorSuffix() + ".", known
}

// briefOutcome says who was assigned and how, or why nobody was.
func (s *explainer) briefOutcome() string {
	d := s.decision
	switch {
	case s.rec.Event == store.OfferMade:
		return "Offered to " + s.labelAgent(s.chosenAgent()) + s.briefStrategy(s.team.Rotation.Strategy == store.LeastOpen)
	case s.templateKey() == kindAccepted:
		return s.describeAssigneeChange() + " (offer accepted)"
	}
	switch s.templateKey() {
	case "rotation", "least_open", kindFewestGiven:
		return s.describeAssigneeChange() + s.briefStrategy(s.templateKey() == "least_open")
	case "claim":
		return "Claimed by " + s.labelAgent(s.chosenAgent()) + claimActorText(*s)
	case "manual":
		if s.undoesJunk() {
			return "Marked as not junk" + s.byActorSuffix() + ". Returned to " + s.labelAgent(s.chosenAgent())
		}
		return s.describeAssigneeChange() + s.byActorSuffix()
	case "transfer":
		if s.rec.Team == 0 {
			return "Removed from " + previousTeamName(*s) + s.byActorSuffix() + ". " + s.briefState()
		}
		return "Transferred to " + teamName(*s) + s.byActorSuffix() + ". " + s.briefState()
	case "requeue":
		return "Requeued in " + teamName(*s) + s.byActorSuffix()
	case "unassign":
		if d.PreviousAssignee == 0 {
			return "Left unassigned" + s.byActorSuffix()
		}
		return "Unassigned from " + s.labelAgent(d.PreviousAssignee) + s.byActorSuffix()
	case "undo":
		return "Last decision undone" + s.byActorSuffix() + ". " + s.briefState()
	}
	if d.Assignee == 0 {
		return s.briefState() + s.briefDetails()
	}
	if s.templateKey() == "rule" && d.Rule != "" {
		return s.describeAssigneeChange() + " by " + s.labelRule(d.Rule)
	}
	template, known := briefKinds[s.templateKey()]
	if !known {
		template = " by " + humanizeValue(s.templateKey())
	}
	return s.describeAssigneeChange() + template + s.briefDetails()
}

// describeAssigneeChange names the new assignee, and the previous one if there was another.
func (s *explainer) describeAssigneeChange() string {
	if before := s.decision.PreviousAssignee; before != 0 && before != s.decision.Assignee {
		return "Reassigned from " + s.labelAgent(before) + " to " + s.labelAgent(s.chosenAgent())
	}
	return "Assigned to " + s.labelAgent(s.chosenAgent())
}

// briefState names the assignee after the decision, or the reason why there is none.
func (s explainer) briefState() string {
	d := s.decision
	if d.Assignee != 0 && d.Assignee == d.PreviousAssignee {
		return "Still assigned to " + assigneeName(s)
	}
	if d.Assignee != 0 {
		return s.describeAssigneeChange()
	}
	if s.templateKey() == "fallback" {
		return s.expandTemplate(briefCauses[store.CauseFallback])
	}
	if d.Cause == store.CauseRule && d.Rule != "" {
		return "Passed to " + s.labelRule(d.Rule)
	}
	if s.waitsForDefaultAssignee() {
		return defaultAssigneeAtLimit
	}
	isAtCapacity := func(c store.SkipCount) bool { return c.Verdict.String() == "at_capacity" }
	if d.Cause == store.NoOneAvailable && slices.ContainsFunc(d.Counts, isAtCapacity) {
		return "Queued in " + teamName(s) + ": the team is full"
	}
	if phrase, known := briefCauses[d.Cause]; known {
		return s.expandTemplate(phrase)
	}
	return "Unassigned: " + humanizeValue(d.Cause.String())
}

// briefStrategy names the strategy, the team and the agent who had the previous turn.
func (s *explainer) briefStrategy(leastOpen bool) string {
	if s.usedTotals() {
		return " by fewest assignments" + s.briefDetails(s.labelTeam(&s.team))
	}
	if leastOpen {
		return " by fewest open conversations" + s.briefDetails(s.labelTeam(&s.team))
	}
	after := ""
	if s.decision.CursorBefore != 0 && !s.usedCredit() {
		after = "after " + s.labelAgent(s.decision.CursorBefore)
	}
	return " by round robin" + s.briefDetails(s.labelTeam(&s.team), after)
}

// briefDetails returns details in parentheses, followed by the requirements, the
// fallback step and the rule. It returns "" if there are none.
func (s *explainer) briefDetails(details ...string) string {
	d := s.decision
	for _, need := range s.recordedRequirements() {
		if need.name != "inbox" { // shown as a skip reason
			details = append(details, need.name+" "+need.value)
		}
	}
	if d.FallbackStep != nil {
		details = append(details, fmt.Sprintf("fallback step %d", int(*d.FallbackStep)+1))
	}
	if d.Rule != "" && d.Cause != store.CauseRule {
		details = append(details, s.labelRule(d.Rule))
	}
	if details = slices.DeleteFunc(details, func(t string) bool { return t == "" }); len(details) == 0 {
		return ""
	}
	return " (" + strings.Join(details, ", ") + ")"
}

// briefSkipped names the first skipped agents with their reasons and counts the rest.
// Neighbours with the same reason share it: "Ann, Bob (away), Cleo (at capacity)".
func (s explainer) briefSkipped() string {
	_, total := s.listSkipped()
	if total == 0 {
		return ""
	}
	shown := s.decision.Skipped[:min(maxListed, len(s.decision.Skipped))]
	if len(shown) == 0 {
		return "Skipped " + english.Plural(int(total), "agent", "") + "."
	}
	var names []string
	for i, p := range shown {
		name := s.labelAgent(p.Agent)
		if i == len(shown)-1 || s.briefReason(shown[i+1]) != s.briefReason(p) {
			name += " (" + s.briefReason(p) + ")"
		}
		names = append(names, name)
	}
	return "Skipped: " + strings.Join(names, ", ") + andMoreSuffix(int(total)-len(shown)) + "."
}

// briefReason is the skip reason, which tells exclusions and quotas from the others of their verdict.
func (s explainer) briefReason(p store.SkippedMember) string {
	switch word := p.Verdict.String(); {
	case word == "requirement" && slices.Contains(s.recordedRequirements(), requirementPart{"not", string(s.state.Agents.IDOf(p.Agent))}):
		return "excluded"
	case s.isSkippedByEscalation(p):
		return escalatedPhrase
	case word == "rate_limited" && s.team.Rate.Period != 0:
		return "quota reached"
	default:
		return p.Verdict.Phrase()
	}
}

// briefUnmatchedRules names the rules that were evaluated and did not match.
func (s explainer) briefUnmatchedRules() string {
	missed := s.decision.UnmatchedRules
	if len(missed) == 0 || s.continuesEarlierEntry() {
		return ""
	}
	var names []string
	for i, m := range missed[:min(maxListed, len(missed))] {
		row, _ := s.state.Rules.Get(m.Rule)
		name := ruleName(s.state, row.ID)
		detail := m.Failed
		if i < len(s.misses) {
			detail = cmp.Or(s.misses[i].describe(), detail)
		}
		if detail != "" {
			name += " (" + detail + ")"
		}
		names = append(names, name)
	}
	return "Not matched: " + strings.Join(names, ", ") + andMoreSuffix(len(missed)-len(names)) + "."
}

func andMoreSuffix(n int) string {
	if n <= 0 {
		return ""
	}
	return fmt.Sprintf(" and %d more", n)
}
