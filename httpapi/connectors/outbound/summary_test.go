package outbound

import (
	"mime"
	"net/mail"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

func (f *fixture) addressProofOf(id store.AgentID) string {
	agent, _ := f.Latest().Agents.ByID(id)
	return f.Latest().AddressProofOf(&agent)
}

func TestSummaryIsOneEmailWhoseLinksProveTheAddress(t *testing.T) {
	t.Parallel()
	f, server := newDetailsFixture(t, DetailsOn)
	assignment := fsm.InboxAssignment{Mode: "rotation", Team: "help", UnansweredWaits: "ignore"}
	f.mustApply(fsm.PutInbox{ID: "support", Name: "Support", Assignment: assignment})
	f.mustApply(fsm.PutPreferences{Agent: "ben", Notifications: fsm.NoticePreferences{Waiting: &fsm.ChannelPreferences{Email: true}}})
	f.receiveMessage("c1", "Kim", nil)
	f.receiveMessage("c2", "Lou", nil)
	f.receiveMessage("c3", "Moe", nil)
	f.runAfter(0)
	if _, body := server.takeOnlyMessage(t); strings.Contains(body, store.AddressProofParameter) {
		t.Errorf("the links to a proved address carry a proof: %q", body)
	}

	until := time.Now().Add(72 * time.Hour).Format(time.RFC3339)
	f.mustApply(fsm.PutPresence{Agent: "ana", Status: "away", Until: until, Deputy: "ben"})
	f.mustApply(fsm.PutContact{ID: "tick", Name: "The next entry fires the timers"})
	f.runAfter(0)
	if early := server.takeMessages(); len(early) > 0 {
		t.Fatalf("%d emails were sent before the summary was complete", len(early))
	}
	f.mustApply(fsm.PutAgent{ID: "cho", Name: "Cho"}, fsm.AssignConversation{Conversation: "c3", Agent: "cho"})
	f.runAfter(store.SummaryGatherMs*time.Millisecond + time.Second)
	header, body := server.takeOnlyMessage(t)
	if got := header.Get("To"); got != "<ben@example.com>" {
		t.Errorf("the summary went to %s, want the deputy", got)
	}
	if strings.Contains(body, "Moe") {
		t.Errorf("the summary lists a request that has been reassigned: %q", body)
	}
	for _, want := range []string{
		"Ana is on time off, and may not have answered: Kim", "answered: Lou", "> Email: c1@customer.example",
		"https://rondo.example.com/?address_proof=" + f.addressProofOf("ben") + "#/story/c1",
	} {
		if !strings.Contains(body, want) {
			t.Errorf("the summary lacks %q: %q", want, body)
		}
	}
}

func TestSummaryGivesArrivalTimesAndFollowsOwnWork(t *testing.T) {
	t.Parallel()
	f, server := newDetailsFixture(t, DetailsOn)
	assignment := fsm.InboxAssignment{Mode: "rotation", Team: "help", UnansweredWaits: "ignore"}
	f.mustApply(fsm.PutInbox{ID: "support", Name: "Support", Assignment: assignment})
	email := &fsm.ChannelPreferences{Email: true}
	f.mustApply(fsm.PutPreferences{Agent: "ben", Notifications: fsm.NoticePreferences{Waiting: email, Assigned: email}})
	f.receiveMessage("c1", "Kim", nil)
	f.receiveMessage("c2", "Lou", nil)
	f.runAfter(0)
	server.takeOnlyMessage(t)

	f.mustApply(fsm.AssignConversation{Conversation: "c2", Agent: "ben"})
	f.mustApply(fsm.PutPresence{Agent: "ana", Status: "away", Until: time.Now().Add(72 * time.Hour).Format(time.RFC3339), Deputy: "ben"})
	f.mustApply(fsm.PutContact{ID: "tick", Name: "The next entry fires the timers"})
	f.runAfter(store.SummaryGatherMs*time.Millisecond + time.Second)
	header, body := server.takeOnlyMessage(t)
	if subject := decodeSubject(t, header); !strings.Contains(subject, "Lou") {
		t.Errorf("got the subject %q, want Ben's own customer", subject)
	}
	kim, _ := f.Latest().Conversations.ByID("c1")
	want := "Kim (Support), received " + time.UnixMilli(kim.OpenedMs).UTC().Format("Mon, 2 Jan, 15:04 MST")
	if !strings.Contains(body, want) {
		t.Errorf("the summary lacks %q: %q", want, body)
	}
}

func TestAgentIsEmailedOfAMoveUnlessTheCustomerIsBack(t *testing.T) {
	t.Parallel()
	for isBack, want := range map[bool]int{false: 1, true: 0} {
		f, server := newDetailsFixture(t, DetailsOn)
		assignment := fsm.InboxAssignment{Mode: "rotation", Team: "help", UnansweredWaits: "ignore"}
		f.mustApply(fsm.PutInbox{ID: "support", Name: "Support", Assignment: assignment})
		f.receiveMessage("c1", "Kim", nil)
		f.runAfter(0)
		server.takeOnlyMessage(t)

		f.mustApply(fsm.PutAgent{ID: "cho", Name: "Cho"}, fsm.PutPresence{Agent: "cho", Status: "available"})
		f.mustApply(fsm.PutTeam{ID: "help", Name: "Help", Members: []fsm.TeamMember{{Agent: "ana"}, {Agent: "cho"}}})
		f.mustApply(fsm.ReleaseAgent{Agent: "ana", To: "requeue"})
		f.mustApply(fsm.PutContact{ID: "tick", Name: "The next entry runs the job"})
		if isBack {
			f.mustApply(fsm.AssignConversation{Conversation: "c1", Agent: "ana"})
		}
		f.runAfter(2 * time.Minute)
		got := 0
		for _, message := range server.takeMessages() {
			got += strings.Count(decodeSubject(t, message.Header), translations["en"].kinds["reassigned"])
		}
		if got != want {
			t.Errorf("back with Ana: %t; got %d emails about the move, want %d", isBack, got, want)
		}
	}
}

func decodeSubject(t *testing.T, header mail.Header) string {
	t.Helper()
	subject, err := new(mime.WordDecoder).DecodeHeader(header.Get("Subject"))
	if err != nil {
		t.Fatal(err)
	}
	return subject
}

func TestSummaryIsDroppedWhenTheTimeOffIsCancelled(t *testing.T) {
	t.Parallel()
	f, server := newDetailsFixture(t, DetailsOn)
	assignment := fsm.InboxAssignment{Mode: "rotation", Team: "help", UnansweredWaits: "ignore"}
	f.mustApply(fsm.PutInbox{ID: "support", Name: "Support", Assignment: assignment})
	f.mustApply(fsm.PutPreferences{Agent: "ben", Notifications: fsm.NoticePreferences{Waiting: &fsm.ChannelPreferences{Email: true}}})
	f.receiveMessage("c1", "Kim", nil)
	f.runAfter(0)
	server.takeOnlyMessage(t)
	takeTimeOff := func() {
		until := time.Now().Add(72 * time.Hour).Format(time.RFC3339)
		f.mustApply(fsm.PutPresence{Agent: "ana", Status: "away", Until: until, Deputy: "ben"})
		f.mustApply(fsm.PutContact{ID: "tick", Name: "The next entry fires the timers"})
		f.runAfter(0)
	}

	takeTimeOff()
	f.mustApply(fsm.PutPresence{Agent: "ana", Status: "available"})
	f.runAfter(store.SummaryGatherMs*time.Millisecond + time.Second)
	if sent := server.takeMessages(); len(sent) > 0 {
		t.Fatalf("%d emails were sent after the time off was cancelled", len(sent))
	}

	// A summary in the millisecond in which time off begins counts as that time off's.
	for cancelledMs := f.Latest().NowMs; f.Latest().NowMs == cancelledMs; {
		f.mustApply(fsm.PutContact{ID: "tick", Name: "The next entry moves the cluster time"})
	}
	takeTimeOff()
	if early := server.takeMessages(); len(early) > 0 {
		t.Fatalf("%d emails were sent before the next summary was complete", len(early))
	}
	f.runAfter(store.SummaryGatherMs*time.Millisecond + time.Second)
	if _, body := server.takeOnlyMessage(t); !strings.Contains(body, "may not have answered: Kim") {
		t.Errorf("the next time off has no summary: %q", body)
	}
}
