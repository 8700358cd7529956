package fsm

import (
	"fmt"
	"maps"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	ticket := Ticket{
		Connector: "cw", Remote: "51", URL: "https://chat.example.com/51", Inbox: "support", Attributes: map[string]string{"provider_inbox": "5"},
		Customer: []store.Sender{{Address: "+15550111", Name: "Kim"}}, Status: TicketOpen, There: "7", Agent: "ann", AtMs: 5, FirstID: "t51", MintedContact: "p1", MintedID: "c1",
	}
	samples = append(samples, FollowTicket{ticket, true, true}, ReceiveTicketMessage{ticket, "m1", true, true})
	maps.Copy(laterSamples, map[string]Command{
		"later entry of connector.put, mapped":       PutConnector{ID: "cw", Name: "Chatwoot", Kind: "chatwoot", Inbox: "support", Mapped: []store.InboxID{"sales"}},
		"later entry of message.receive, attributes": ReceiveMessage{Inbox: "wa", ID: "m", From: store.Sender{Address: "+1"}, Attributes: ticket.Attributes},
		"later entry of conversation.import, mapped": ImportConversation{Connector: "cw", Remote: "51", Inbox: "sales", Attributes: ticket.Attributes},
	})
}

// A ticketHarness has the connector cw, whose inbox rotates between ann and bob.
type ticketHarness struct {
	*harness
	reports int
}

func newTicketHarness(t *testing.T) *ticketHarness {
	l := &ticketHarness{harness: newHarness(t)}
	l.mustApply(PutAgent{ID: "ann", Name: "Ann"}, PutAgent{ID: "bob", Name: "Bob"},
		PutPresence{Agent: "ann", Status: "available"}, PutPresence{Agent: "bob", Status: "available"},
		PutTeam{ID: "desk", Name: "Desk", Members: []TeamMember{{Agent: "ann"}, {Agent: "bob"}}},
		PutInbox{ID: "support", Name: "Support", Assignment: InboxAssignment{Mode: "rotation", Team: "desk"}}, PutInbox{ID: "sales", Name: "Sales"},
		PutConnector{ID: "cw", Name: "Chatwoot", Kind: "chatwoot", Inbox: "support", Settings: map[string]string{store.AssignmentsSetting: store.AssignmentsWrite}, Mapped: []store.InboxID{"support", "sales"}})
	return l
}

// ticket returns a report about one of Kim's tickets, a minute after the previous report.
func (l *ticketHarness) ticket(remote, status string) Ticket {
	l.reports++
	return Ticket{
		Connector: "cw", Remote: remote, Inbox: "support", Customer: []store.Sender{{Address: "+15550111"}}, Status: status, AtMs: int64(l.reports) * 60_000,
		FirstID: store.ConversationID("t" + remote), MintedContact: store.ContactID(fmt.Sprint("p", l.reports)), MintedID: store.ConversationID(fmt.Sprint("c", l.reports)),
	}
}

func (l *ticketHarness) receiveMessage(t Ticket) {
	l.mustApply(ReceiveTicketMessage{Ticket: t, ID: string(t.MintedID)})
}

func (l *ticketHarness) followTicket(t Ticket) { l.mustApply(FollowTicket{Ticket: t}) }

func (l *ticketHarness) wantConversation(remote string, status store.ConversationStatus, agent store.AgentID) store.Conversation {
	l.t.Helper()
	connector, _ := l.state.Connectors.ByID("cw")
	_, row, own := TicketAt(l.state, connector.Handle, remote)
	if assignee, _ := l.state.Agents.Get(row.Holder()); !own || row.Status != status || assignee.ID != agent {
		l.t.Errorf("ticket %s: own %v, %s with %q; want %s with %q", remote, own, row.Status, assignee.ID, status, agent)
	}
	return row
}

func TestTicketStatusesAreFollowed(t *testing.T) {
	l := newTicketHarness(t)
	l.receiveMessage(l.ticket("1", TicketPending))
	l.wantConversation("1", store.StatusPending, "")
	l.receiveMessage(l.ticket("2", TicketOpen))
	l.wantConversation("2", store.StatusOpen, "ann") // the bot's ticket used no turn
	late := l.ticket("1", TicketOpen)
	for _, step := range []struct {
		ticket string
		status store.ConversationStatus
		agent  store.AgentID
	}{
		{TicketOpen, store.StatusOpen, "bob"}, {TicketSnoozed, store.StatusSnoozed, "bob"}, {TicketClosed, store.StatusClosed, "bob"}, {TicketSnoozed, store.StatusSnoozed, "bob"},
		{TicketOpen, store.StatusOpen, "bob"}, {TicketPending, store.StatusPending, ""}, {TicketOpen, store.StatusOpen, "ann"}, {TicketDeleted, store.StatusClosed, "ann"},
	} {
		l.followTicket(l.ticket("1", step.ticket))
		l.wantConversation("1", step.status, step.agent)
		l.wantConversation("2", store.StatusOpen, "ann")
	}
	l.followTicket(late)
	l.receiveMessage(late)
	l.wantConversation("1", store.StatusClosed, "ann")
	l.nowMs += 2 * DefaultReopenMs
	l.receiveMessage(l.ticket("1", ""))
	if row := l.wantConversation("1", store.StatusOpen, "ann"); row.ID != "t1" {
		t.Errorf("the ticket continues in conversation %s, want t1", row.ID)
	}
}

func TestTicketKeepsItsAssignee(t *testing.T) {
	l := newTicketHarness(t)
	for remote, agent := range map[string]store.AgentID{"1": "bob", "2": ""} {
		ticket := l.ticket(remote, TicketOpen)
		ticket.There, ticket.Agent = "8", agent
		l.receiveMessage(ticket)
		if row := l.wantConversation(remote, store.StatusOpen, agent); row.WilledSeq <= l.state.Seq {
			t.Errorf("ticket %s is not protected from the rules that its opening triggers", remote)
		}
	}
	l.mustApply(PutPresence{Agent: "bob", Status: "away"})
	l.followTicket(l.ticket("1", TicketClosed))
	l.followTicket(l.ticket("1", TicketOpen))
	l.receiveMessage(l.ticket("1", TicketOpen))
	l.wantConversation("1", store.StatusOpen, "bob") // a person reopened it a minute before the message

	l.followTicket(l.ticket("1", TicketClosed))
	reopened := l.ticket("1", TicketOpen)
	l.followTicket(reopened)
	l.receiveMessage(reopened)
	l.wantConversation("1", store.StatusOpen, "ann") // the message reopened it
}

func TestTicketStartedByAnAgentHasNoDeadline(t *testing.T) {
	l := newTicketHarness(t)
	l.mustApply(PutTeam{ID: "desk", Name: "Desk", Members: []TeamMember{{Agent: "ann"}}, ServiceLevel: &ServiceLevelSettings{WithinSeconds: 60}})
	ticket := l.ticket("1", TicketOpen)
	ticket.There, ticket.Agent = "7", "ann"
	l.mustApply(ReceiveTicketMessage{Ticket: ticket, ID: "m1", Outbound: true})
	if got := l.wantConversation("1", store.StatusOpen, "ann").Response; got != (store.Response{}) {
		t.Errorf("no customer has written, but the response is %+v", got)
	}
}

func TestReturningCustomerHasADeadlineInEitherOrder(t *testing.T) {
	for _, c := range []struct {
		name              string
		statusFirst, away bool
		laterMs           int64 // from the reopening to the message
	}{{name: "message first"}, {name: "status first", statusFirst: true}, {name: "assignee away", statusFirst: true, away: true}, {name: "reopened by a person", statusFirst: true, laterMs: 2 * sameActionMs}} {
		l := newTicketHarness(t)
		l.mustApply(PutTeam{ID: "desk", Name: "Desk", Members: []TeamMember{{Agent: "ann"}, {Agent: "bob"}}, ServiceLevel: &ServiceLevelSettings{WithinSeconds: 60}})
		l.receiveMessage(l.ticket("1", TicketOpen))
		l.mustApply(ReceiveTicketMessage{Ticket: l.ticket("1", TicketOpen), ID: "reply", Outbound: true})
		l.followTicket(l.ticket("1", TicketClosed))
		if c.away {
			l.mustApply(PutPresence{Agent: "ann", Status: "away"})
		}
		reopened := l.ticket("1", TicketOpen)
		if c.statusFirst {
			l.followTicket(reopened)
		}
		reopened.AtMs += c.laterMs
		l.receiveMessage(reopened)
		l.followTicket(reopened)
		row, _ := l.state.Conversations.ByID("t1")
		marked := false
		for rec := range store.Sketches(&l.state.Records, store.RecordID{}) {
			marked = marked || rec.Returned
		}
		if marked != (c.statusFirst && c.laterMs == 0) {
			t.Errorf("%s: a record is marked for reports: %v", c.name, marked)
		}
		if want := c.laterMs == 0; row.Response.Running() != want || (row.Talk.ReturnedMs != 0) != want {
			t.Errorf("%s: the response is %+v, and the customer returned at %d", c.name, row.Response, row.Talk.ReturnedMs)
		}
	}
}

func TestTicketMovesToAnotherInbox(t *testing.T) {
	l := newTicketHarness(t)
	l.receiveMessage(l.ticket("1", TicketOpen))
	moved := l.ticket("1", TicketOpen)
	moved.Inbox, moved.Attributes = "sales", map[string]string{"provider_group": "9"}
	l.followTicket(moved)
	row := l.wantConversation("1", store.StatusOpen, "")
	if inbox, _ := l.state.Inboxes.Get(row.Inbox); inbox.ID != "sales" || store.AttributeNamed(row.Attributes, "provider_group") != "9" || l.conversation("t1").Status != store.StatusClosed {
		t.Errorf("after the move: %+v, and before it: %+v", row, l.conversation("t1"))
	}
}

func TestSharedConversationOfEarlierReleaseIsSplit(t *testing.T) {
	l := newTicketHarness(t)
	l.mustApply(OpenConversation{ID: "old", Inbox: "support", From: &store.Sender{Address: "+15550111"}, MintedContact: "kim"},
		LinkConversation{Connector: "cw", Remote: "1", Conversation: "old"}, LinkConversation{Connector: "cw", Remote: "2", Conversation: "old"},
		LinkConversation{Connector: "cw", Remote: "3", Conversation: "old"})
	l.followTicket(l.ticket("1", TicketClosed))
	older := l.ticket("2", TicketOpen)
	older.There, older.Agent, older.Customer = "8", "bob", nil
	l.followTicket(older)
	newest, split := l.wantConversation("3", store.StatusOpen, "ann"), l.wantConversation("2", store.StatusOpen, "bob")
	if newest.ID != "old" || split.Contact != newest.Contact || l.state.Conversations.Len() != 2 {
		t.Errorf("%d conversations: %+v and %+v", l.state.Conversations.Len(), newest, split)
	}
}

func TestTicketOfErasedContact(t *testing.T) {
	l := newTicketHarness(t)
	l.receiveMessage(l.ticket("1", TicketOpen))
	l.mustApply(EraseContact{"p1"}, LinkConversation{Connector: "cw", Remote: "1", Conversation: "t1"})
	l.followTicket(l.ticket("1", TicketOpen))
	l.followTicket(l.ticket("1", TicketClosed))
	if l.state.Links.Len() != 0 || l.state.Contacts.Len() != 1 || l.conversation("t1").Status != store.StatusClosed {
		t.Errorf("%d links, %d contacts, and the conversation is %s", l.state.Links.Len(), l.state.Contacts.Len(), l.conversation("t1").Status)
	}
	l.receiveMessage(l.ticket("1", TicketOpen))
	if row := l.wantConversation("1", store.StatusOpen, "bob"); store.CustomerOf(l.state, row).ErasedMs != 0 {
		t.Error("the new message belongs to the erased contact")
	}
}
