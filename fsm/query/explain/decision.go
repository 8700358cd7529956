package explain

import (
	"regexp"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// A story holds everything needed to describe one event.
type story struct {
	state    *store.State
	rec      store.Record
	decision *store.Decision
	team     store.Team // as configured at the time of the event, if that revision is retained
	preview  bool
}

// Decision returns the full explanation of rec, which must hold a decision. Names are the
// current ones in state.
func Decision(state *store.State, rec store.Record) string {
	return moment(rec.TimeMs) + ". " + newStory(state, rec).tell()
}

// Preview explains the decision of a dry run. rec comes from a copy of the state.
func Preview(state *store.State, rec store.Record) string {
	s := newStory(state, rec)
	s.preview = true
	return "Preview for " + moment(rec.TimeMs) + "; nothing was changed. " + s.tell()
}

func newStory(state *store.State, rec store.Record) story {
	return story{state: state, rec: rec, decision: rec.Decision, team: teamThen(state, rec.Team, rec.Seq)}
}

// teamThen returns a team as it was configured when item seq was applied.
func teamThen(state *store.State, h store.TeamHandle, seq uint64) store.Team {
	now, _ := state.Teams.Get(h)
	kept, ok := state.Revisions.InForce(store.Subject{Noun: store.NounTeam, Handle: uint64(h)}, seq)
	if !ok {
		return now
	}
	then, err := store.RowOf[store.Team](kept)
	if err != nil {
		return now // encoded by a newer version
	}
	return then
}

// tell returns the full explanation: the trigger, the rules, the outcome and any notes.
func (s story) tell() string {
	kind := s.kind()
	how, known := kinds[kind]
	if !known {
		how = kindText{text: "Decided by " + plain(kind) + ": the assignee is {assignee}."}
	}
	var text []string
	opening, asked := "", Ruled(s.state, s.decision)
	if how.say != nil {
		how.text = how.say(s)
	}
	if !how.alone {
		off := s.setOff()
		said := trigger(off)
		opening = off.fill(said)
		other := freedByOtherOffer(s)
		if said == "{Answer}" && !other {
			opening = s.fill("{Conversation}:") + " " + opening // an offer's outcome does not name it
		}
		if other || !arrivals[s.decision.Trigger.String()] {
			text = append(text, until(s, strings.Contains(said, "onversation}")))
		}
	}
	text = append(text, how.text)
	text = append(text, leadOutcome(s))
	for _, note := range s.decision.Notes {
		said, known := note.Sentence()
		if !known {
			said = "Note: " + plain(note.String()) + "."
		}
		text = append(text, said)
	}
	said := slices.ContainsFunc(text, func(t string) bool { return strings.Contains(t, "{before}") })
	if before := s.decision.Before; before != 0 && before != s.decision.Assignee && !said {
		text = append(text, "The previous assignee was {before}.")
	}
	parts := slices.DeleteFunc([]string{opening, asked, s.fill(strings.Join(text, " "))}, func(t string) bool { return t == "" })
	return strings.Join(parts, " ") + reasonGiven(s)
}

// part matches a placeholder.
var part = regexp.MustCompile(`\{[A-Za-z]+\}`)

// fill expands the placeholders in text and collapses whitespace. Expanded values are not
// scanned again, so a name may contain braces.
func (s story) fill(text string) string {
	text = strings.ReplaceAll(text, "{cause}", causeOf(s)) // a cause contains placeholders itself
	if isLead(s) {
		text = nowhere.Replace(text)
	}
	text = part.ReplaceAllStringFunc(text, func(name string) string {
		if say, known := parts[name]; known {
			return say(s)
		}
		return name
	})
	return strings.Join(strings.Fields(text), " ")
}
