package verify

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// shiftSchedule returns a schedule that opens, with a shift of the agents, for every other minute.
func shiftSchedule(nowMs int64, agents ...store.AgentID) fsm.PutSchedule {
	shift := fsm.Shift{Name: "day", Days: []string{"mon"}, From: "09:00", To: "17:00"}
	for _, id := range agents {
		shift.Agents = append(shift.Agents, fsm.RosterEntry{Agent: id})
	}
	put := fsm.PutSchedule{ID: "shifts", Name: "Shifts", Zone: "UTC", Presence: true, Shifts: []fsm.Shift{shift}}
	put.Ahead = store.ScheduleHorizon{Zones: "test", FromMs: nowMs, UntilMs: nowMs + 30*24*3_600_000}
	for minute := int64(1); minute <= 60; minute++ {
		put.Ahead.Transitions = append(put.Ahead.Transitions, store.ScheduleTransition{AtMs: nowMs + minute*60_000, On: uint32(minute%2) * 3})
	}
	return put
}

// recordMorning returns the events of a morning on which two agents find a backlog.
func recordMorning(t *testing.T, level uint32, start string) []*Event {
	c := newTestCluster(t, level)
	inbox := fsm.PutInbox{ID: "i", Name: "I", Assignment: fsm.InboxAssignment{Mode: "rotation", Team: "t"}}
	c.mustApply(putAgent("ana"), putAgent("ben"), fsm.PutContact{ID: "p", Name: "P"})
	c.mustApply(fsm.PutTeam{ID: "t", Name: "T", Members: []fsm.TeamMember{{Agent: "ana"}, {Agent: "ben"}}})
	if start == "absences" {
		until := time.UnixMilli(c.nowMs + 60_000).UTC().Format(time.RFC3339)
		for _, id := range []store.AgentID{"ana", "ben"} {
			c.mustApply(fsm.PutPresence{Agent: id, Status: "available"}, fsm.PutPresence{Agent: id, Status: "away", Until: until})
		}
	} else {
		c.mustApply(shiftSchedule(c.nowMs, "ana", "ben"))
	}
	if start == "office hours" {
		inbox.Assignment.Hours, inbox.Assignment.OutsideHours = "shifts", "wait"
	}
	c.mustApply(inbox)
	for i := range 8 {
		c.mustApply(fsm.OpenConversation{ID: store.ConversationID(fmt.Sprint("c", i)), Inbox: "i", Contact: "p"})
	}
	c.nowMs += 60_000
	c.apply()
	return c.events()
}

func TestUnfairMorningIsAViolationFromItsLevel(t *testing.T) {
	const level = uint32(sharedMornings)
	for start, want := range map[string]string{"shift": "same instant", "absences": "same instant", "office hours": "drain limit"} {
		t.Run(start, func(t *testing.T) {
			if r := verifyEvents(recordMorning(t, level, start)); !r.OK {
				t.Errorf("the shared morning is rejected: %v", r.First)
			}
			unfair := recordMorning(t, level-1, start)
			if r := verifyEvents(unfair); !r.OK {
				t.Errorf("the morning of the earlier level is rejected: %v", r.First)
			}
			for _, e := range unfair {
				if e.Data.FoundedAt != 0 {
					e.Data.FoundedAt++
				}
				if e.Data.FeatureLevel != 0 {
					e.Data.FeatureLevel++
				}
			}
			if got := fmt.Sprint(verifyEvents(unfair).First); !strings.Contains(got, want) {
				t.Errorf("the unfair morning has the violation %s, want one about the %s", got, want)
			}
		})
	}
}

// TestOracleWithMornings adds shifts, office hours, indefinite absences and bulk changes to the load.
func TestOracleWithMornings(t *testing.T) {
	const lateShiftEndsBreak = 9600131
	if percent := runOracleWithExtraCommands(t, (*randomWorkload).morningCommands, lateShiftEndsBreak); percent < 95 {
		t.Errorf("only %d%% of the decisions were checkable", percent)
	}
}

func (l *randomWorkload) morningCommands() []fsm.Command {
	switch roll := l.IntN(40); {
	case roll == 0 || l.state.Schedules.Len() == 0:
		return []fsm.Command{shiftSchedule(l.nowMs, "a0", "a1", "a2", "a3", "a4")}
	case roll < 4:
		inbox := l.putInbox(l.randomInbox()).(fsm.PutInbox)
		inbox.Assignment.Hours, inbox.Assignment.OutsideHours = "shifts", "wait"
		return []fsm.Command{inbox}
	case roll < 7:
		var set fsm.MakeChanges
		for range 4 {
			change := fsm.PutPresence{Agent: l.randomAgent(), Status: oneOf(l, "available", "available", "away")}
			set.Changes = append(set.Changes, fsm.NewChange(fsm.NewItem(change, "", "", store.IdempotencyKey{})))
		}
		return []fsm.Command{set}
	case roll < 8:
		return []fsm.Command{fsm.ReleaseAgent{Agent: l.randomAgent(), To: "requeue", Indefinite: true}}
	default:
		return nil
	}
}
