package fsm

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

func init() {
	samples = append(samples,
		PutCalendar{Agent: "ann", Zone: "Europe/Berlin", Host: "calendar.example.com", Address: store.Sealed{1, 2}},
		DeleteCalendar{"ann"},
		NoteCalendar{Agent: "ann", SetMs: 3, FromMs: 4, UntilMs: 5, Unread: true, Reason: "status", Detail: "404"},
	)
}

// TestCalendarEventSetsAgentAway until the event ends; what she says herself meanwhile stands.
func TestCalendarEventSetsAgentAway(t *testing.T) {
	l := newConnectorHarness(t)
	l.mustApply(PutAgent{ID: "ann", Name: "Ann"}, PutPresence{Agent: "ann", Status: "available"},
		PutCalendar{Agent: "ann", Zone: "UTC", Host: "calendar.example.com", Address: store.Sealed{1}})
	const hour = 3600_000
	began := l.nowMs
	says := func(fromMs, untilMs int64) func() {
		return func() {
			agent, _ := l.state.Agents.ByID("ann")
			l.mustApply(NoteCalendar{Agent: "ann", SetMs: agent.Calendar.SetMs, FromMs: fromMs, UntilMs: untilMs})
		}
	}
	later := func(hours int64) func() { return func() { l.nowMs = began + hours*hour; l.apply() } }
	for _, step := range []struct {
		when  string
		want  rotation.Status
		until int64 // hours
		do    func()
	}{
		{"an event has begun", rotation.StatusAway, 4, says(began, began+4*hour)},
		{"it is longer", rotation.StatusAway, 6, says(began, began+6*hour)},
		{"she says that she is there", rotation.StatusAvailable, 0, func() { l.applyAs("ann", PutPresence{Agent: "ann", Status: "available"}) }},
		{"it is still longer", rotation.StatusAvailable, 0, says(began, began+8*hour)},
		{"it is over", rotation.StatusAvailable, 0, says(0, 0)},
		{"another one has begun", rotation.StatusAway, 12, says(began+10*hour, began+12*hour)},
		{"its end has come", rotation.StatusAvailable, 0, later(12)},
		{"one has begun that is taken away", rotation.StatusAway, 20, says(began+12*hour, began+20*hour)},
		{"it is taken away", rotation.StatusAvailable, 0, says(0, 0)},
		{"the last one", rotation.StatusAway, 30, says(began+12*hour, began+30*hour)},
		{"she has no calendar any more", rotation.StatusAvailable, 0, func() { l.mustApply(DeleteCalendar{"ann"}) }},
	} {
		step.do()
		agent, _ := l.state.Agents.ByID("ann")
		until := int64(0)
		if agent.Presence.UntilMs != 0 {
			until = (agent.Presence.UntilMs - began) / hour
		}
		if agent.Presence.Status != step.want || until != step.until {
			t.Errorf("%s: %s for %d hours, want %s for %d", step.when, agent.Presence.Status, until, step.want, step.until)
		}
	}
}

// TestCalendarIsDeletedWithAgent: whoever comes under the same id has one of her own.
func TestCalendarIsDeletedWithAgent(t *testing.T) {
	l := newConnectorHarness(t)
	l.mustApply(PutAgent{ID: "ann", Name: "Ann"}, PutCalendar{Agent: "ann", Zone: "UTC", Host: "calendar.example.com", Address: store.Sealed{1}},
		DeleteAgent{ID: "ann"}, PutAgent{ID: "ann", Name: "Another Ann"})
	if agent, _ := l.state.Agents.ByID("ann"); agent.Calendar != nil {
		t.Errorf("she has the calendar of who was there before: %+v", agent.Calendar)
	}
}
