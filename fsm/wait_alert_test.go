package fsm

import (
	"fmt"
	"maps"
	"testing"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	alert := store.LatestAlert{AtMs: 1, MissesOlderWait: true}
	clock := store.WaitClock{TeamInbox: store.TeamInbox{Team: 1, Inbox: 2}, Pauses: []int64{3}, DueMs: 4, Unassigned: alert, Held: alert}
	policies := store.WaitPolicies{Unclaimed: store.AlertOfWaits, Excluded: store.ListWaits, Unanswered: store.IgnoreWaits}
	laterRecords["record of an alert"] = store.Record{ID: store.RecordID{Index: 8}, Event: store.QueueAlert, Unstaffed: true, WaitReasons: 2}
	maps.Copy(laterRows, map[string]any{
		"wait_clocks, alerts": store.WaitClock{
			TeamInbox:       clock.TeamInbox,
			Alerted:         []store.ClassAlert{{Agent: 1, Reason: store.WaitAssigneeAbsent, BeforeMs: 3, HeldBackFromMs: 2}},
			Notified:        []store.NotifiedAgent{{Agent: 2, UntilMs: 4}},
			ReminderMs:      4,
			MorningEndMs:    6,
			DrainingUntilMs: 5,
		},
		"wait_clocks":            clock,
		"inboxes, wait policies": store.Inbox{Handle: 1, ID: "i", Rules: store.InboxRouting{Waits: policies}},
	})
}

func TestUpgradeSendsOneSummaryOfWaits(t *testing.T) {
	h := newHarness(t)
	h.state.FeatureLevel = feature.WaitAlerts.Level() - 1
	h.setUpTeam(1, store.RotationSettings{})
	h.mustApply(PutAgent{ID: "boss", Name: "Boss", Role: "admin"}, PutInbox{ID: "manual", Name: "Manual"})
	for i := range 30 {
		inbox := store.InboxID(fmt.Sprint("direct", i))
		h.mustApply(PutInbox{ID: inbox, Name: "I", Assignment: InboxAssignment{Mode: "default_assignee", Agent: agentID(0)}})
		h.mustApply(OpenConversation{ID: store.ConversationID(inbox), Inbox: inbox, Contact: "p"})
	}
	wantNotifications := func(when string, want int) {
		t.Helper()
		h.nowMs += store.DayMs
		h.apply()
		boss, _ := h.state.Agents.ByID("boss")
		if got, _ := h.state.Notifications.Counts(boss.Handle); got != want {
			t.Fatalf("%s: the admin has %d notifications, want %d", when, got, want)
		}
	}
	wantNotifications("before the upgrade", 0)
	h.applyAsSystem(RaiseSemantics{To: feature.WaitAlerts.Level()})
	wantNotifications("after the upgrade", 1)
	h.mustApply(OpenConversation{ID: "unclaimed", Inbox: "manual", Contact: "p"})
	wantNotifications("a customer waits in an older manual inbox", 1)
	h.mustApply(PutInbox{ID: "manual", Name: "Manual", Assignment: InboxAssignment{UnclaimedWaits: "alert"}})
	wantNotifications("its alerts are turned on", 2)
}

func TestUpgradeRepeatsNoAlert(t *testing.T) {
	h := newHarness(t)
	h.state.FeatureLevel = feature.AlertsOnce.Level() - 1
	h.setUpTeam(1, store.RotationSettings{})
	signOff := PutPresence{Agent: agentID(0), Status: "unavailable"}
	h.mustApply(PutAgent{ID: "boss", Name: "Boss", Role: "admin"}, setAvailable(0), openCommand("c"), signOff)
	h.passSeconds(3600)
	h.applyAsSystem(RaiseSemantics{To: feature.AlertsOnce.Level()})
	h.passSeconds(3600)
	h.mustApply(setAvailable(0))
	h.mustApply(signOff)
	h.passSeconds(3600)
	boss, _ := h.state.Agents.ByID("boss")
	if got, _ := h.state.Notifications.Counts(boss.Handle); got != 1 {
		t.Errorf("the admin has %d notifications, want 1", got)
	}
}
