package store

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/rondohq/rondo/fsm/unicode17"
	"github.com/rondohq/rondo/rotation"
)

// Limits of leave calendars.
const (
	MaxCalendarPhrases   = 50  // included, and likewise excluded
	MaxCalendarSpellings = 200 // per calendar
	MaxPhraseRunes       = 100 // of a phrase or a spelling
	MaxLeavePeriods      = 100 // per agent; the leader reports the earliest
)

// CalendarCorrections change how the titles of a calendar are read. Case, accents and punctuation are ignored.
type CalendarCorrections struct {
	// Phrases that mean leave, in addition to the usual words. At most 50, of 100 characters each.
	Include []string `json:"include" cbor:"1,keyasint,omitempty"`
	// Phrases that keep an event from counting, even if it has an included phrase. At most 50, of 100 characters each.
	Exclude []string `json:"exclude" cbor:"2,keyasint,omitempty"`
	// Other names by which the calendar knows agents. At most 200.
	Spellings []NameSpelling `json:"spellings" cbor:"3,keyasint,omitempty"`
}

// A NameSpelling is another name for an agent, such as a maiden name or initials.
type NameSpelling struct {
	// The id of the agent.
	Agent AgentID `json:"agent" cbor:"1,keyasint"`
	// The name as the calendar spells it, at most 100 characters.
	Name string `json:"name" cbor:"2,keyasint"`
}

// Check adds the validation errors of the value to the checker.
func (c CalendarCorrections) Check(check *Validator, pointer string) {
	checkPhrases(check, pointer+"/include", c.Include)
	checkPhrases(check, pointer+"/exclude", c.Exclude)
	if len(c.Spellings) > MaxCalendarSpellings {
		check.Add(pointer+"/spellings", "too_many", "%d items, but at most %d are allowed", len(c.Spellings), MaxCalendarSpellings)
		return
	}
	for i, spelling := range c.Spellings {
		at := fmt.Sprintf("%s/spellings/%d", pointer, i)
		check.CheckID(at+"/agent", string(spelling.Agent))
		checkPhrase(check, at+"/name", spelling.Name)
	}
}

func checkPhrases(check *Validator, pointer string, phrases []string) {
	if len(phrases) > MaxCalendarPhrases {
		check.Add(pointer, "too_many", "%d items, but at most %d are allowed", len(phrases), MaxCalendarPhrases)
		return
	}
	for i, phrase := range phrases {
		checkPhrase(check, fmt.Sprintf("%s/%d", pointer, i), phrase)
	}
}

func checkPhrase(check *Validator, pointer, phrase string) {
	if unicode17.TrimSpace(phrase) == "" {
		check.Add(pointer, "required", "the text is empty; enter a word or remove the item")
	}
	check.CheckText(pointer, phrase, MaxPhraseRunes)
}

// A LeavePeriod is an absence in a calendar. It has no title, because a title can name an illness.
type LeavePeriod struct {
	FromMs  int64      `json:"from_ms" cbor:"1,keyasint,omitempty"`
	UntilMs int64      `json:"until_ms" cbor:"2,keyasint,omitempty"`
	Team    TeamHandle `json:"team" cbor:"3,keyasint,omitempty"` // whose calendar has it; 0: the agent's own
}

// Overlaps reports whether two periods have a moment in common.
func (p LeavePeriod) Overlaps(other LeavePeriod) bool {
	return p.FromMs < other.UntilMs && other.FromMs < p.UntilMs
}

// CompareLeavePeriods orders periods by their start.
func CompareLeavePeriods(a, b LeavePeriod) int {
	return cmp.Or(cmp.Compare(a.FromMs, b.FromMs), cmp.Compare(a.UntilMs, b.UntilMs), cmp.Compare(a.Team, b.Team))
}

// A Leave is what an agent's calendars say about them. It is never modified in place.
type Leave struct {
	Periods []LeavePeriod `cbor:"1,keyasint,omitempty"` // sorted; those of different calendars can overlap
	Begun   LeavePeriod   `cbor:"2,keyasint,omitzero"`  // the absence that began last, which does not begin again
	NextMs  int64         `cbor:"3,keyasint,omitempty"` // when the next absence begins; 0: none
}

// Absences returns the periods of all calendars, joined where they touch or overlap. l may be nil.
func (l *Leave) Absences() (joined []LeavePeriod) {
	if l == nil {
		return nil
	}
	for _, p := range l.Periods {
		if last := len(joined) - 1; last >= 0 && p.FromMs <= joined[last].UntilMs {
			joined[last].UntilMs = max(joined[last].UntilMs, p.UntilMs)
		} else {
			joined = append(joined, LeavePeriod{FromMs: p.FromMs, UntilMs: p.UntilMs})
		}
	}
	return joined
}

// LeaveTimer returns the timer at which the agent's next absence from a calendar begins.
func (a *Agent) LeaveTimer() Timer {
	t := Timer{Kind: TimerLeave, Agent: a.Handle}
	if a.Leave != nil {
		t.DueMs = a.Leave.NextMs
	}
	return t
}

// PlansWithLeave returns the agent's planned presences and the coming absences from calendars, soonest first.
func (a *Agent) PlansWithLeave() []PlannedPresence {
	plans := a.Plans()
	if a.Leave == nil || a.Leave.NextMs == 0 {
		return plans
	}
	for _, p := range a.Leave.Absences() {
		if p.FromMs >= a.Leave.NextMs {
			plans = append(plans, PlannedPresence{Status: rotation.StatusAway, FromMs: p.FromMs, UntilMs: p.UntilMs, By: CalendarPrincipal})
		}
	}
	slices.SortStableFunc(plans, func(x, y PlannedPresence) int { return cmp.Compare(x.FromMs, y.FromMs) })
	return plans
}

// NamedDeputy returns the deputy that was named for this absence, and 0 for the standing deputy.
func (p Presence) NamedDeputy() AgentHandle {
	if p.HasStandingDeputy {
		return 0
	}
	return p.Deputy
}
