package explain

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// Moment returns the timeline entry of a record about a conversation, without its time.
// Names are the current ones in state.
//
// Invariant: the entry is a single line, whatever a name, note or reason contains.
func Moment(state *store.State, rec store.Record) string {
	return strings.Join(strings.Fields(entry(newStory(state, rec))), " ")
}

func entry(s story) string {
	if s.decision != nil {
		return s.line()
	}
	event := s.rec.Event
	s.decision = &store.Decision{Trigger: event}
	if how, known := moments[event.String()]; known {
		return how(s)
	}
	if said, known := briefEvent(s, event); known {
		return said
	}
	if said, known := event.Sentence(); known && said != "" {
		return s.fill(said)
	}
	return capital(plain(strings.ReplaceAll(event.String(), ".", " "))) + "."
}

// moments holds the timeline entries that show details of the record, keyed by event.
var moments = map[string]func(story) string{
	"conversation.tagged":   func(s story) string { return tags(s.rec.Tags) + " added" + by(s) + "." },
	"conversation.untagged": func(s story) string { return tags(s.rec.Tags) + " removed" + by(s) + "." },
	"conversation.priority_changed": func(s story) string {
		return fmt.Sprintf("Priority set to %d%s.", s.rec.Priority, by(s))
	},
	"conversation.requirement_relaxed":    relaxed,
	"conversation.service_level_met":      serviceLevel,
	"conversation.service_level_breached": serviceLevel,
	"conversation.snoozed": func(s story) string {
		if s.rec.UntilMs == 0 {
			return "Snoozed" + by(s) + " until the customer replies."
		}
		return "Snoozed" + by(s) + " until " + moment(s.rec.UntilMs) + "."
	},
	"assignment.message_due": func(s story) string {
		return "Assignment message due to the customer (assignee: " + agent(s.state, s.rec.Agent) + ")."
	},
	"conversation.noted": func(s story) string {
		if s.rec.Note == "" { // the contact was erased
			return "Note added" + by(s) + "."
		}
		return "Note added" + by(s) + ": " + isolate(strings.TrimSuffix(cmp.Or(s.rec.Reason, s.rec.Note), ".")) + "."
	},
	"offer.accepted": answerOf, "offer.declined": answerOf, "offer.timed_out": answerOf, "offer.withdrawn": answerOf,
	"rule.waits": func(s story) string {
		if s.rec.UntilMs == 0 {
			return capital(ranRule(s)) + " waits, then " + goesOnWith(s) + "."
		}
		return capital(ranRule(s)) + " waits until " + moment(s.rec.UntilMs) + " at the latest, then " + goesOnWith(s) + "."
	},
	"rule.ran": func(s story) string {
		if said, known := outcomes[s.rec.Outcome]; known {
			return capital(ranRule(s)) + " " + said + "."
		}
		place, _ := stepPlace(s)
		return fmt.Sprintf("%s stopped at %s: %s.", capital(ranRule(s)), place, plain(s.rec.Outcome))
	},
	"conversation.escalated": escalated,
	"rule.notified": func(s story) string {
		return capital(ranRule(s)) + " sent a notification."
	},
}

// stepPlace names the record's step by its position in the rule, or by its index among all steps
// if that published version is no longer retained. end is true past the last step.
func stepPlace(s story) (name string, end bool) {
	place, kept := fsm.StepPlace(s.state, s.rec.Rule, s.rec.Edition, s.rec.Step)
	switch {
	case !kept:
		return fmt.Sprintf("step %d overall", s.rec.Step+1), false
	case place == "":
		return "its end", true
	default:
		return "step " + place, false
	}
}

// goesOnWith describes the step at which a run continues.
func goesOnWith(s story) string {
	name, end := stepPlace(s)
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

func tags(names []string) string {
	if len(names) == 0 { // the contact was erased
		return "Tag"
	}
	if len(names) == 1 {
		return "Tag " + names[0]
	}
	return "Tags " + list(names)
}

// ranRule names the rule of a run.
func ranRule(s story) string {
	row, _ := s.state.Rules.Get(s.rec.Rule)
	return ruleName(s.state, row.ID)
}
