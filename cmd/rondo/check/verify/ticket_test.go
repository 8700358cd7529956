package verify

import (
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

func ticketReport(id string, isMissing bool) fsm.FollowTicket {
	return fsm.FollowTicket{FromAPI: true, Polled: fsm.PolledTicket{Replies: store.RepliesUnseen, IsMissing: isMissing}, Ticket: fsm.Ticket{
		Connector: "desk", Remote: id, Inbox: "help", Status: store.TicketOpen, Customer: []store.Sender{{Address: "desk:1:" + id}},
		Attributes: map[string]string{store.ConnectorAttribute: "desk"},
		FirstID:    store.ConversationID(id), MintedID: "minted", MintedContact: store.ContactID(id),
	}}
}

func (c *testCluster) noteWithoutAccount(ids ...store.AgentID) fsm.NoteHelpDesk {
	note := fsm.NoteHelpDesk{Connector: "desk", Listed: true, Replies: store.RepliesUnseen}
	for _, id := range ids {
		agent, _ := c.state.Agents.ByID(id)
		note.WithoutAccount = append(note.WithoutAccount, agent.Handle)
	}
	return note
}

// clusterWithTickets gives t1 to Ana and t2 to Cho, and queues t3. Ben has no account.
func clusterWithTickets(t *testing.T) *testCluster {
	c := newTestCluster(t, store.MaxFeatureLevel)
	c.createStaffedTeam(fsm.PutTeam{ID: "help", Capacity: &fsm.CapacitySettings{Open: new(uint32(1))}}, "ana", "ben", "cho")
	c.mustApply(fsm.PutConnector{ID: "desk", Name: "Desk", Kind: store.TicketSystemKind, Inbox: "help"}, c.noteWithoutAccount("ben"))
	c.mustApply(ticketReport("t1", false), ticketReport("t2", false), ticketReport("t3", false))
	return c
}

// outlastIdleSlots adds events until an idle slot is a violation.
func (c *testCluster) outlastIdleSlots() {
	for _, id := range []store.AgentID{"w", "x", "y", "z"} {
		c.nowMs += 2 * timerSlackMs
		c.mustApply(putAgent(id))
	}
}

func TestSkipForNoAccountNeedsProof(t *testing.T) {
	c := clusterWithTickets(t)
	c.outlastIdleSlots()
	if r := verifyEvents(c.events()); !r.OK || r.NotCheckable > 0 {
		t.Fatal(r)
	}
	for _, fault := range []struct{ ticket, paused, want string }{
		{"t1", "ana", "it went to ana (no_account)"},
		{"t2", "", "it was the turn of ben"},
		{"t3", "", "although ben could take it"},
	} {
		h := history(c.events())
		h.openedEvent(fault.ticket).Data.Routing.Paused = strings.Fields(fault.paused)
		if r := verifyEvents(h); r.OK || !strings.Contains(r.First.Detail, fault.want) {
			t.Errorf("got %+v, want %q", r.First, fault.want)
		}
	}
}

func TestIdleSlotBesideATicketNeedsAReportedChange(t *testing.T) {
	for _, isMissing := range []bool{false, true} {
		c := clusterWithTickets(t)
		if isMissing {
			c.mustApply(ticketReport("t3", true))
		} else {
			c.mustApply(c.noteWithoutAccount("ana", "ben"))
		}
		c.mustApply(fsm.CloseConversation{Conversation: "t1"})
		c.outlastIdleSlots()
		c.mustApply(ticketReport("t3", false), c.noteWithoutAccount("ben"))
		events := c.events()
		if r := verifyEvents(events); !r.OK || r.NotCheckable != 1 || r.Because[0].Code != string(ticketAccounts) {
			t.Errorf("want one decision that is not checkable: %s", r)
		}
		for _, e := range events {
			e.Data.Outcome = ""
		}
		if r := verifyEvents(events); r.OK || !strings.Contains(r.First.Detail, "t3 kept waiting although ana") {
			t.Errorf("got %+v, want an idle slot", r.First)
		}
	}
}

func TestNewMemberWithoutAnAccountIsNotIdle(t *testing.T) {
	c := clusterWithTickets(t)
	c.mustApply(fsm.CloseConversation{Conversation: "t3"})
	team := fsm.PutTeam{ID: "help", Capacity: &fsm.CapacitySettings{Open: new(uint32(1))}}
	c.createStaffedTeam(team, "ana", "cho")
	c.mustApply(ticketReport("t4", false))
	c.createStaffedTeam(team, "ana", "ben", "cho")
	c.outlastIdleSlots()
	if r := verifyEvents(c.events()); !r.OK {
		t.Error(r)
	}
}

func TestHandedBackTicketsOfAHelpDeskVerify(t *testing.T) {
	c := newTestCluster(t, store.MaxFeatureLevel)
	c.createStaffedTeam(fsm.PutTeam{ID: "help", Capacity: &fsm.CapacitySettings{Open: new(uint32(2))}}, "ana", "ben", "cho")
	writes := map[string]string{store.AssignmentsSetting: store.AssignmentsWrite}
	c.mustApply(fsm.PutConnector{ID: "desk", Name: "Desk", Kind: "zendesk", Inbox: "help", Settings: writes})
	note := c.noteWithoutAccount("ben")
	note.Replies, note.ChecksAccounts = 0, true
	c.mustApply(note)
	follow := func(id, status string, isHandedBack bool) {
		report := ticketReport(id, false)
		report.Polled, report.Attributes, report.Status, report.IsHandedBack = fsm.PolledTicket{}, nil, status, isHandedBack
		c.mustApply(report)
	}
	for _, id := range []string{"t1", "t2", "t3", "t4", "t5"} {
		follow(id, store.TicketOpen, false)
	}
	follow("t1", store.TicketClosed, true)
	follow("t2", store.TicketSnoozed, true)
	follow("t3", store.TicketOpen, true)
	follow("t1", store.TicketOpen, false)
	follow("t2", store.TicketOpen, false)
	c.outlastIdleSlots()
	h := history(c.events())
	if r := verifyEvents(h); !r.OK || r.NotCheckable != 0 {
		t.Fatal(r)
	}
	forged := history(c.events())
	for i := range forged {
		if d := &forged[i].Data; d.Decision != nil && d.Routing.Status == "closed" {
			d.Decision.PreviousAssignee = "ben"
		}
	}
	if r := verifyEvents(forged); r.OK || !strings.Contains(r.First.Detail, "previous_assignee is ben, but the assignee was ana") {
		t.Errorf("got %+v, want the wrong assignee of a closed ticket", r.First)
	}
	h.openedEvent("t2").Data.Routing.Paused = nil
	if r := verifyEvents(h); r.OK || !strings.Contains(r.First.Detail, "although ben could take it") {
		t.Errorf("got %+v, want an idle slot", r.First)
	}
}
