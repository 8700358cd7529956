package verify

import (
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// silentTeamHistory has a customer whom nobody answers. The team lists its step some times, and moves them from ana
// to ben, cho and so on.
func silentTeamHistory(t *testing.T, listed int) history {
	c := newTestCluster(t, store.MaxFeatureLevel)
	next := fsm.EscalationSettings{When: "no_first_reply", AfterSeconds: 60, Do: "next"}
	steps := slices.Repeat([]fsm.EscalationSettings{next}, listed)
	c.createStaffedTeam(fsm.PutTeam{ID: "slow", Escalations: steps}, "ana", "ben", "cho", "dev", "eve")
	c.mustApply(fsm.PutContact{ID: "kim"}, fsm.OpenConversation{ID: "kim", Inbox: "slow", Contact: "kim"})
	for range 6 {
		c.nowMs += 61_000
		c.mustApply(fsm.BeginCheckpoint{})
	}
	return c.events()
}

func TestRepeatedEscalationIsChecked(t *testing.T) {
	for _, c := range []struct {
		listed          int
		assignee, fault string
		plant           func(*Event)
	}{
		{1, "dev", "returned it to dev", func(e *Event) {
			if e.Type == "conversation.escalated" && e.Data.Agent == "ana" {
				e.Data.Agent = "dev"
			}
		}},
		{4, "eve", "moved it 4 times", func(e *Event) {
			if e.Data.Escalation != nil {
				e.Data.Escalation.Step = 1
			}
			if e.Type == "team.changed" && e.Data.Team == "slow" {
				e.Data.Configuration.Team.Escalations = []Step{{Do: "next"}}
			}
		}},
	} {
		events := silentTeamHistory(t, c.listed)
		if r := verifyEvents(events); !r.OK {
			t.Fatal(r.First)
		}
		if got := events.lastDecision("kim").Data.Decision.Assignee; got != c.assignee {
			t.Fatalf("%s has the conversation, want %s", got, c.assignee)
		}
		for _, e := range events {
			c.plant(e)
		}
		if r := verifyEvents(events); r.OK || !strings.Contains(r.First.Detail, c.fault) {
			t.Errorf("the first violation is %v, want one with %q", r.First, c.fault)
		}
	}
}
