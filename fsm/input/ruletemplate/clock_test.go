package ruletemplate

import (
	"fmt"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A fixture is a state with a published template and a clock.
type fixture struct {
	t     *testing.T
	state *store.State
	nowMs int64
	n     int
}

const second = 1000

// newTemplateFixture publishes a template. Ana and Ben are available. Ana is on the early shift, and Ben on
// the late shift, which starts after 10 seconds. The schedule opens at the same time.
func newTemplateFixture(t *testing.T, name string, values map[string]string) *fixture {
	filled, _ := fill(t, name, values)
	d := &fixture{t: t, state: newState(t), nowMs: second}
	roster := func(id store.AgentID) []fsm.RosterEntry { return []fsm.RosterEntry{{Agent: id}} }
	days := []string{"mon"}
	d.applyCommands(
		fsm.PutPresence{Agent: "ana", Status: "available"}, fsm.PutPresence{Agent: "ben", Status: "available"},
		fsm.PutContact{ID: "p", Name: "P", Addresses: []string{"+1"}},
		fsm.PutSchedule{ID: "office", Name: "Office", Zone: "Europe/Berlin", Weekly: []fsm.WeeklyHours{{Days: days, From: "09:00", To: "17:00"}},
			Shifts: []fsm.Shift{{Name: "early", Days: days, From: "06:00", To: "14:00", Agents: roster("ana")},
				{Name: "late", Days: days, From: "14:00", To: "22:00", Agents: roster("ben")}},
			Ahead: store.ScheduleHorizon{Zones: "test", FromMs: second, UntilMs: 1_000_000 * second, On: 0b010, Transitions: []store.ScheduleTransition{{AtMs: 11 * second, On: 0b101}}}},
		fsm.PutRule{ID: "new", Name: name, RuleBody: filled.RuleBody}, fsm.PublishRule{ID: "new"})
	return d
}

func (d *fixture) applyCommands(commands ...fsm.Command) {
	d.t.Helper()
	for _, c := range commands {
		d.n++
		it := fsm.NewItem(c, "system:test", "", store.IdempotencyKey{Source: store.KeyGenerated, Text: fmt.Sprint("do", d.n)})
		it.NotAfterMs = d.nowMs + 60*second
		d.apply(it)
	}
}

func (d *fixture) apply(items ...fsm.Item) {
	d.t.Helper()
	outcomes, err := fsm.Apply(d.state, d.state.Index+1, fsm.Entry{Format: fsm.EntryFormat, MinFeatureLevel: 1, TimeMs: d.nowMs, Items: items})
	if err != nil || len(outcomes) > 0 && outcomes[0].Rejection != nil {
		d.t.Fatalf("%v, %+v", err, outcomes)
	}
}

// advanceSeconds advances the clock and applies empty entries.
func (d *fixture) advanceSeconds(seconds int64) {
	d.nowMs += seconds * second
	for range 4 { // jobs continue in the next entry
		d.apply()
	}
}

// wantAssignee checks a conversation's assignee. "" means unassigned.
func (d *fixture) wantAssignee(when string, id store.ConversationID, agent store.AgentID) store.Conversation {
	d.t.Helper()
	c, _ := d.state.Conversations.ByID(id)
	row, _ := d.state.Agents.Get(c.Assignment.Assignee)
	if row.ID != agent {
		d.t.Errorf("%s: %q has it, want %q: %+v", when, row.ID, agent, c.Assignment)
	}
	return c
}

func openCommand(id store.ConversationID) fsm.Command {
	return fsm.OpenConversation{ID: id, Inbox: "wa", Contact: "p"}
}

// TestTemplatesOfSchedulesRun runs the templates by-shift, next-shift and office-hours.
func TestTemplatesOfSchedulesRun(t *testing.T) {
	d := newTemplateFixture(t, "by-shift", map[string]string{"team": "sales", "schedule": "office"})
	d.applyCommands(openCommand("c1"), openCommand("c2"))
	d.wantAssignee("early", "c1", "ana")
	d.wantAssignee("early, the second", "c2", "ana")
	d.applyCommands(fsm.PutPresence{Agent: "ana", Status: "away"}, openCommand("c3"))
	d.wantAssignee("nobody on shift is there", "c3", "")
	d.advanceSeconds(10)
	d.wantAssignee("the late shift has begun", "c3", "ben")

	d = newTemplateFixture(t, "next-shift", map[string]string{"team": "sales", "schedule": "office"})
	d.applyCommands(openCommand("c1"))
	d.wantAssignee("early", "c1", "ana")
	d.advanceSeconds(10)
	d.wantAssignee("late", "c1", "ben")

	d = newTemplateFixture(t, "office-hours", map[string]string{"team": "sales", "schedule": "office"})
	d.applyCommands(openCommand("c1"))
	d.wantAssignee("closed", "c1", "")
	d.advanceSeconds(10)
	d.wantAssignee("open", "c1", "ana")
}

// TestTemplatesOfRepliesRun runs the templates prompt-transfer and escalate, with and without a reply.
func TestTemplatesOfRepliesRun(t *testing.T) {
	inbound := fsm.ReceiveMessage{Inbox: "wa", ID: "m1", From: store.Sender{Address: "+1"}, MintedContact: "q", MintedID: "c1"}
	outbound := fsm.AddMessage{Conversation: "c1", ID: "m2", Direction: "outbound", MintedID: "c9"}
	for _, replied := range []bool{false, true} {
		d := newTemplateFixture(t, "prompt-transfer", map[string]string{"team": "sales", "seconds": "60"})
		d.applyCommands(inbound)
		d.wantAssignee("new", "c1", "ana")
		if replied {
			d.applyCommands(outbound)
		}
		d.advanceSeconds(59)
		d.wantAssignee("in time", "c1", "ana")
		d.advanceSeconds(2)
		d.wantAssignee("too late", "c1", map[bool]store.AgentID{false: "ben", true: "ana"}[replied])
		d.advanceSeconds(300)
		d.wantAssignee("once", "c1", map[bool]store.AgentID{false: "ben", true: "ana"}[replied])

		d = newTemplateFixture(t, "escalate", map[string]string{"team": "sales", "to": "vip", "seconds": "60"})
		d.applyCommands(fsm.PutPresence{Agent: "ana", Status: "away"}, inbound)
		d.wantAssignee("new", "c1", "ben")
		if replied {
			d.applyCommands(outbound)
		}
		d.applyCommands(fsm.PutPresence{Agent: "ana", Status: "available"})
		d.advanceSeconds(61)
		c := d.wantAssignee("escalated", "c1", map[bool]store.AgentID{false: "ana", true: "ben"}[replied])
		if want := map[bool]uint8{false: 3, true: 0}[replied]; c.Priority != want {
			t.Errorf("answered %t: priority %d, want %d", replied, c.Priority, want)
		}
	}
}

// TestTagTeamRuns checks that a tag moves a conversation to the configured team.
func TestTagTeamRuns(t *testing.T) {
	d := newTemplateFixture(t, "tag-team", map[string]string{"tag": "gold", "team": "vip"})
	d.applyCommands(openCommand("c1"), openCommand("c2"))
	d.wantAssignee("untagged", "c2", "ben")
	d.applyCommands(fsm.PutTag{Conversation: "c2", Tag: "gold"})
	d.wantAssignee("tagged", "c2", "ana")
}
