package explain

import (
	"regexp"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// An explainer holds everything needed to describe one event.
type explainer struct {
	state    *store.State
	rec      store.Record
	decision *store.Decision
	team     store.Team // as configured at the time of the event, if that revision is retained
	preview  bool
	usesIDs  bool // see DescribeOutcome

	misses []RuleMiss // nil, or one for each unmatched rule that is listed
}

// Decision returns the full explanation of rec, which must hold a decision. Names are the
// current ones in state.
func Decision(state *store.State, rec store.Record) string {
	return formatTimestamp(rec.TimeMs) + ". " + newExplainer(state, rec).fullExplanation()
}

// Preview explains the decision of a dry run. rec comes from a copy of the state.
func Preview(state *store.State, rec store.Record) string {
	s := newExplainer(state, rec)
	s.preview = true
	return "Preview for " + formatTimestamp(rec.TimeMs) + "; nothing was changed. " + s.fullExplanation()
}

func newExplainer(state *store.State, rec store.Record) explainer {
	return explainer{state: state, rec: rec, decision: rec.Decision, team: state.TeamAtSeq(rec.Team, rec.Seq)}
}

// fullExplanation returns the full explanation: the trigger, the rules, the outcome and any notes.
func (s explainer) fullExplanation() string {
	kind := s.templateKey()
	template, known := kinds[kind]
	if !known {
		template = decisionKindTemplate{text: "Decided by " + humanizeValue(kind) + ": the assignee is {assignee}."}
	}
	var text []string
	opening, asked := "", DescribeRuleMatches(s.state, s.decision)
	if template.describe != nil {
		template.text = template.describe(s)
	}
	if !template.includesTrigger {
		off := s.withTriggerActor()
		phrase := off.triggerTemplate()
		other := s.isFreedByOtherOffer()
		if s.isFreedByOtherConversation() {
			phrase = freedSlotText
			other = true
		}
		opening = off.expandTemplate(phrase)
		if phrase == "{Answer}" && !other {
			opening = s.expandTemplate("{Conversation}:") + " " + opening // an offer's outcome does not name it
		}
		if other || !arrivals[s.decision.Trigger.String()] {
			text = append(text, s.describePreviousState(strings.Contains(phrase, "onversation}")))
		}
	}
	text = append(text, template.text)
	text = append(text, s.leadOutcome())
	text = append(text, s.describeNotes(store.DecisionNote.Sentence)...)
	phrase := slices.ContainsFunc(text, func(t string) bool { return strings.Contains(t, "{before}") })
	if before := s.decision.PreviousAssignee; before != 0 && before != s.decision.Assignee && !phrase {
		text = append(text, "The previous assignee was {before}.")
	}
	parts := slices.DeleteFunc([]string{opening, asked, s.expandTemplate(strings.Join(text, " "))}, func(t string) bool { return t == "" })
	return strings.Join(parts, " ") + s.actorReasonSentence()
}

// placeholderPattern matches a placeholder.
var placeholderPattern = regexp.MustCompile(`\{[A-Za-z]+\}`)

// expandTemplate expands the placeholders in text and collapses whitespace. Expanded values are not
// scanned again, so a name may contain braces.
func (s explainer) expandTemplate(text string) string {
	text = strings.ReplaceAll(text, "{cause}", s.describeCause()) // a cause contains placeholders itself
	if s.isLead() {
		text = inboxRemover.Replace(text)
	}
	text = placeholderPattern.ReplaceAllStringFunc(text, func(name string) string {
		if expand, known := placeholders[name]; known {
			return expand(s)
		}
		return name
	})
	return strings.Join(strings.Fields(text), " ")
}
