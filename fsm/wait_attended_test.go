package fsm

import (
	"maps"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	laterSamples["later entry of inbox.put, close inactive"] = inboxWorkedElsewhere("web", "t")
	laterSamples["later entry of rule.put, office hours"] = officeHoursRule(store.AssignStep{Team: "t"})
	maps.Copy(laterRows, map[string]any{
		"inboxes, close inactive":             store.Inbox{Rules: store.InboxRouting{CloseInactiveDays: 7}},
		"conversations, attended":             store.Conversation{Assignment: store.Assignment{AttendedMinute: 5}},
		"conversations, picked outside hours": store.Conversation{Constraints: &store.RuleConstraints{PickedOutsideHours: true}},
		"records, new request":                store.Record{NewRequest: true},
		"automatic messages, after a reply":   store.AutomaticMessage{FollowsReply: true},
	})
}

func inboxWorkedElsewhere(id store.InboxID, team store.TeamID) PutInbox {
	inbox := formInbox(id, team)
	inbox.Assignment.UnansweredWaits, inbox.Assignment.CloseInactiveDays = "ignore", 7
	return inbox
}

// newElsewhereHarness has agents 0 and 1 work the inbox web in another tool. Everyone is notified by email.
func newElsewhereHarness(t *testing.T, sales PutTeam) *harness {
	h := newSalesHarness(t, sales)
	for i := range 3 {
		h.mustApply(PutAgent{ID: agentID(i), Name: string(agentID(i)), Email: string(agentID(i)) + "@example.com"})
	}
	mail := PutConnector{ID: "mail", Name: "Mail", Kind: store.SMTPKind, Settings: map[string]string{store.NotifySetting: store.NotifyOfWork}}
	h.mustApply(inboxWorkedElsewhere("web", "sales"), mail, PutAgent{ID: "boss", Name: "Boss", Role: "admin"})
	return h
}

func putSignedOff(agent int) PutPresence {
	return PutPresence{Agent: agentID(agent), Status: "unavailable"}
}

func (h *harness) wantCustomersWaiting(want ...store.ConversationID) {
	h.t.Helper()
	var got []store.ConversationID
	waiting := store.FilterOfWaiting()
	for c := range h.state.Conversations.All() {
		if waiting.Matches(h.state, &c) {
			got = append(got, c.ID)
		}
	}
	if !slices.Equal(got, want) {
		h.t.Errorf("the waiting conversations are %v, want %v", got, want)
	}
}

func (h *harness) wantEventCount(event store.EventType, want int) {
	h.t.Helper()
	got := 0
	for rec := range h.state.Records.From(store.RecordID{}) {
		if rec.Event == event {
			got++
		}
	}
	if got != want {
		h.t.Errorf("there are %d events %s, want %d", got, event, want)
	}
}

func TestUnseenRequestIsOwedUntilTheAssigneeHasWorked(t *testing.T) {
	for _, kind := range leadKinds[:2] {
		t.Run(kind.name, func(t *testing.T) {
			h := newElsewhereHarness(t, PutTeam{})
			h.putFormInbox(inboxWorkedElsewhere("web", "sales"), kind)
			lead := h.sendForm("web", "kim", "")
			h.mustApply(putSignedOff(0), putSignedOff(1))
			h.passDays(1)
			h.wantCustomersWaiting()
			h.wantEventCount(store.QueueAlert, 0)

			h.sendForm("web", "kim", "")
			h.passDays(20)
			h.wantCustomersWaiting(lead)
			h.wantEventCount(store.QueueAlert, 1)

			h.mustApply(setAvailable(0))
			h.mustApply(putSignedOff(0))
			h.passDays(6)
			h.wantCustomersWaiting()
			h.wantAssignee(lead, agentID(0), store.StatusOpen)
			h.passDays(3)
			h.wantAssignee(lead, agentID(0), store.StatusClosed)
			h.wantOwner("kim", agentID(0))
		})
	}
}

func TestAttendedRequestsWaitAgainOnceRepliesAreSeen(t *testing.T) {
	h := newElsewhereHarness(t, PutTeam{})
	lead := h.sendForm("web", "kim", "")
	h.mustApply(putAway(0), formInbox("web", "sales"))
	h.passDays(1)
	h.wantCustomersWaiting(lead)
	h.wantEventCount(store.QueueAlert, 1)
}

func TestUpgradeAlertsOfNoAttendedRequest(t *testing.T) {
	h := newHarnessAt(t, feature.UnseenReplies.Level()-1)
	h.setUpTeam(1, store.RotationSettings{})
	inbox := formInbox("i", "t")
	inbox.Assignment.UnansweredWaits = "ignore"
	h.mustApply(inbox, setAvailable(0))
	h.mustApplyAll(openCommands("old", 2*StepsPerEntry))
	h.passDays(30)
	h.mustApply(putSignedOff(0))
	h.passDays(1)
	h.applyAsSystem(RaiseSemantics{To: feature.UnseenReplies.Level()})
	h.wantCustomersWaiting()
	h.passDays(1)
	h.wantCustomersWaiting()
	h.wantEventCount(store.QueueAlert, 0)
}
