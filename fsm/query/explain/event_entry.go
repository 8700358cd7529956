package explain

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/dustin/go-humanize/english"

	"github.com/rondohq/rondo/fsm/store"
)

// TimelineEntry returns the timeline entry of a record about a conversation, without its time.
// Names are the current ones in state.
//
// Invariant: the entry is a single line, whatever a name, note or reason contains.
func TimelineEntry(state *store.State, rec store.Record) string {
	return TimelineEntryWithMisses(state, rec, nil)
}

func (s explainer) eventEntry() string {
	if s.decision != nil {
		return s.decisionEntry()
	}
	event := s.rec.Event
	s.decision = &store.Decision{Trigger: event}
	if template, known := eventTexts[event.String()]; known {
		return template(s)
	}
	if phrase, known := s.briefEvent(event); known {
		return phrase
	}
	if phrase, known := event.Sentence(); known && phrase != "" {
		return s.expandTemplate(phrase)
	}
	return capitalize(humanizeValue(strings.ReplaceAll(event.String(), ".", " "))) + "."
}

// eventTexts holds the timeline entries that show details of the record, keyed by event.
var eventTexts = map[string]func(explainer) string{
	"conversation.tagged":   func(s explainer) string { return formatTags(s.rec.Tags) + " added" + s.byActorSuffix() + "." },
	"conversation.untagged": func(s explainer) string { return formatTags(s.rec.Tags) + " removed" + s.byActorSuffix() + "." },
	"conversation.priority_changed": func(s explainer) string {
		return fmt.Sprintf("Priority set to %d%s.", s.rec.Priority, s.byActorSuffix())
	},
	"conversation.requirement_relaxed":    describeRelaxation,
	"conversation.service_level_met":      describeServiceLevel,
	"conversation.service_level_breached": describeServiceLevel,
	"conversation.snoozed": func(s explainer) string {
		if s.rec.UntilMs == 0 {
			return "Snoozed" + s.byActorSuffix() + " until the customer replies."
		}
		return "Snoozed" + s.byActorSuffix() + " until " + formatTimestamp(s.rec.UntilMs) + "."
	},
	"assignment.message_due": func(s explainer) string {
		return "Assignment message due to the customer (assignee: " + agentName(s.state, s.rec.Agent) + ")."
	},
	"conversation.noted": func(s explainer) string {
		if s.rec.Note == "" { // the contact was erased
			return "Note added" + s.byActorSuffix() + "."
		}
		return "Note added" + s.byActorSuffix() + ": " + isolateBidi(strings.TrimSuffix(cmp.Or(s.rec.Reason, s.rec.Note), ".")) + "."
	},
	"offer.accepted": describeOfferEnd, "offer.declined": describeOfferEnd, "offer.timed_out": describeOfferEnd, "offer.withdrawn": describeOfferEnd,
	"rule.waits": func(s explainer) string {
		if s.rec.UntilMs == 0 {
			return capitalize(s.runRuleName()) + " waits, then " + s.describeNextStep() + "."
		}
		return capitalize(s.runRuleName()) + " waits until " + formatTimestamp(s.rec.UntilMs) + " at the latest, then " + s.describeNextStep() + "."
	},
	"rule.ran": func(s explainer) string {
		if phrase, known := outcomes[s.rec.Outcome]; known {
			return capitalize(s.runRuleName()) + " " + phrase + "."
		}
		stepName, _ := s.ruleStepName()
		return fmt.Sprintf("%s stopped at %s: %s.", capitalize(s.runRuleName()), stepName, humanizeValue(s.rec.Outcome))
	},
	"conversation.escalated": describeEscalation,
	"rule.notified": func(s explainer) string {
		return capitalize(s.runRuleName()) + " sent a notification."
	},
}

// ruleStepName names the record's step by its position in the rule, or by its index among all steps
// if that published version is no longer retained. end is true past the last step.
func (s explainer) ruleStepName() (name string, end bool) {
	stepName, kept := s.state.StepOutlineNumber(s.rec.Rule, s.rec.Version, s.rec.Step)
	switch {
	case !kept:
		return fmt.Sprintf("step %d overall", s.rec.Step+1), false
	case stepName == "":
		return "its end", true
	default:
		return "step " + stepName, false
	}
}

// describeNextStep describes the step at which a run continues.
func (s explainer) describeNextStep() string {
	name, end := s.ruleStepName()
	if end {
		return "ends"
	}
	return "continues at " + name
}

// outcomes describes how a run ended. The rule's name precedes it.
var outcomes = map[string]string{
	"done":              "finished",
	"decided_by_person": "stopped after a manual decision",
	"failed":            "finished, skipping steps that failed",
	"already_running":   "did not start: it is already running for this conversation",
}

func formatTags(names []string) string {
	if len(names) == 0 { // the contact was erased
		return "Tag"
	}
	if len(names) == 1 {
		return "Tag " + names[0]
	}
	return "Tags " + english.WordSeries(names, "and")
}

// runRuleName names the rule of a run.
func (s explainer) runRuleName() string {
	row, _ := s.state.Rules.Get(s.rec.Rule)
	return ruleName(s.state, row.ID)
}
