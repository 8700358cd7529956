package desksync

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk/deskmock"
	"github.com/rondohq/rondo/httpapi/leaderloop/onenode"
	"github.com/rondohq/rondo/scripts/tier"
)

// assignmentDeadline is how long the manual says that a new ticket may stay unassigned.
const assignmentDeadline = 15 * time.Second

// A polledFixture is a cluster with a mock ticket system, where Chris (7) and Dana (8) take turns.
type polledFixture struct {
	*testCluster
	desk *deskmock.Desk
	stop func()

	// The desk's lock guards these.
	hidesSkew     bool // a proxy with a correct clock dates the responses
	isDown        bool
	pollLatency   time.Duration
	beforeRequest func(*http.Request)
}

func runPolled(t *testing.T, test func(*polledFixture)) {
	synctest.Test(t, func(t *testing.T) {
		f := &polledFixture{testCluster: &testCluster{onenode.New(), t}, desk: deskmock.New(store.TicketSystemKind), stop: func() {}}
		rotation := fsm.InboxAssignment{Mode: "rotation", Team: "help"}
		f.mustApply(fsm.BeginTerm{Node: "n1", Term: 1, ClusterID: "test"},
			fsm.PutAgent{ID: "chris", Name: "Chris", Email: "chris@example.com"}, fsm.PutPresence{Agent: "chris", Status: "available"},
			fsm.PutAgent{ID: "dana", Name: "Dana", Email: "dana@example.com"}, fsm.PutPresence{Agent: "dana", Status: "available"},
			fsm.PutTeam{ID: "help", Name: "Help", Members: []fsm.TeamMember{{Agent: "chris"}, {Agent: "dana"}}, Greeting: "Hello"},
			fsm.PutInbox{ID: "support", Name: "Support", Assignment: rotation, Previews: true},
			fsm.PutInbox{ID: "private", Name: "Private", Assignment: rotation})
		defer func() { f.stop() }()
		test(f)
	})
}

func polledConnector() fsm.PutConnector {
	return fsm.PutConnector{
		ID: "desk", Name: "Desk", Kind: store.TicketSystemKind, Inbox: "support",
		Settings: map[string]string{"provider": "gitea", "site": "https://desk.example", "project": "acme/support"},
		Sealed:   []fsm.NamedEncryptedSecret{{Name: "api_token", Sealed: store.EncryptedSecret{1}}},
	}
}

func advanceTime(d time.Duration) {
	time.Sleep(d) //nolint:forbidigo // virtual time
	synctest.Wait()
}

func (f *polledFixture) connect(connector fsm.PutConnector) {
	advanceTime(5 * time.Second)
	f.mustApply(connector)
	f.replaceLeader()
	advanceTime(time.Minute)
}

func (f *polledFixture) replaceLeader() {
	f.stop()
	f.stop = startSyncer(f.Cluster, f)
}

func startSyncer(cluster *onenode.Cluster, transport http.RoundTripper) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	decrypt := func(c store.Connector, _ string) (string, error) {
		return deskmock.TrackerToken(c.Setting("provider")), nil
	}
	go func() {
		defer close(done)
		New(Options{Cluster: killableNode{cluster}, Transport: transport, DecryptSecret: decrypt}).Run(ctx)
	}()
	return func() {
		cancel()
		<-done
	}
}

// RoundTrip implements http.RoundTripper.
func (f *polledFixture) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	isDown := false
	var latency time.Duration
	f.desk.WithLock(func() {
		isDown = f.isDown
		if r.URL.Query().Has("since") {
			latency = f.pollLatency
		}
		date := time.Now().UTC()
		if !f.hidesSkew {
			date = date.Add(f.desk.ClockSkew)
		}
		w.Header().Set("Date", date.Format(http.TimeFormat))
		if f.beforeRequest != nil {
			f.beforeRequest(r)
		}
	})
	time.Sleep(latency) //nolint:forbidigo // virtual time
	if isDown {
		w.WriteHeader(http.StatusBadGateway)
	} else {
		f.desk.ServeHTTP(w, r)
	}
	return w.Result(), nil
}

func (f *polledFixture) setSkew(skew time.Duration) {
	f.desk.WithLock(func() { f.desk.ClockSkew = skew })
}

func (f *polledFixture) create(count int, template deskmock.Ticket) (tickets []*deskmock.Ticket) {
	f.desk.WithLock(func() {
		for range count {
			template.Customer = len(f.desk.Tickets) + 100
			tickets = append(tickets, f.desk.CreateTicket(template))
		}
	})
	return tickets
}

func (f *polledFixture) createOne() *deskmock.Ticket { return f.create(1, deskmock.Ticket{})[0] }

func (f *polledFixture) conversationOf(ticket *deskmock.Ticket) store.Conversation {
	connector, _ := f.Latest().Connectors.ByID("desk")
	_, row, _ := fsm.FindTicket(f.Latest(), connector.Handle, fmt.Sprint(ticket.ID))
	return row
}

func (f *polledFixture) wantAssignee(ticket *deskmock.Ticket, want string) {
	f.t.Helper()
	var got string
	f.desk.WithLock(func() { got = ticket.Assignee })
	if got != want {
		f.t.Errorf("assignee of ticket %d: got %q, want %q", ticket.ID, got, want)
	}
}

func (f *polledFixture) wantStatus(ticket *deskmock.Ticket, want fmt.Stringer) {
	f.t.Helper()
	if got := f.conversationOf(ticket).Status; got != want {
		f.t.Errorf("conversation of ticket %d: got %v, want %v", ticket.ID, got, want)
	}
}

func (f *polledFixture) wantPreview(ticket *deskmock.Ticket, want string) {
	f.t.Helper()
	if got, _ := f.Latest().Previews.Get(f.conversationOf(ticket).Handle); got.Subject != want {
		f.t.Errorf("preview of ticket %d: got %q, want %q", ticket.ID, got.Subject, want)
	}
}

func TestTicketsOfOneSecondTakeTurnsInOrder(t *testing.T) {
	runPolled(t, func(f *polledFixture) {
		f.connect(polledConnector())
		tickets := f.create(120, deskmock.Ticket{})
		advanceTime(assignmentDeadline)
		for i, ticket := range tickets {
			f.wantAssignee(ticket, []string{"7", "8"}[i%2])
		}
		if got := f.Latest().FailedItems.Len(); got != 0 {
			f.t.Errorf("got %d failed items, want none", got)
		}
	})
}

func TestNextPollFindsTicketsThatSlipBetweenPages(t *testing.T) {
	runPolled(t, func(f *polledFixture) {
		f.connect(polledConnector())
		tickets := f.create(60, deskmock.Ticket{Assignee: "7"}) // Rondo's own writes would make them appear again
		f.desk.WithLock(func() {
			f.beforeRequest = func(r *http.Request) {
				if r.URL.Query().Get("page") == "2" {
					tickets[59].Status = deskmock.Deleted
				}
			}
		})
		advanceTime(2 * assignmentDeadline)
		if got := f.Latest().Conversations.Len(); got != 59 {
			f.t.Errorf("got %d conversations, want 59", got)
		}
	})
}

// TestIdlePollIsOneRequestAndNoLogEntry runs alone, because it turns off the routing invariants, which read every
// conversation after each entry.
func TestIdlePollIsOneRequestAndNoLogEntry(t *testing.T) {
	fsm.SetInvariantChecks(false)
	defer fsm.SetInvariantChecks(!tier.IsBenchmarking())
	runPolled(t, func(f *polledFixture) {
		open := tier.Pick(120, 120, 10_000)
		f.connect(polledConnector())
		f.create(open, deskmock.Ticket{Assignee: "7"})
		advanceTime(reconcileInterval)
		if got := f.Latest().Conversations.Len(); got != open {
			f.t.Fatalf("got %d conversations, want %d", got, open)
		}
		index := f.Latest().Index
		f.desk.WithLock(func() { f.desk.Requests = 0 })
		advanceTime(10 * DefaultPollSeconds * time.Second)
		f.desk.WithLock(func() {
			if got := f.desk.Requests; got < 9 || got > 10 {
				f.t.Errorf("got %d requests in ten intervals, want 9 or 10", got)
			}
		})
		advanceTime(reconcileInterval)
		if got := f.Latest().Index - index; got != 0 {
			f.t.Errorf("got %d log entries during polls and a sweep, want none", got)
		}
	})
}

func TestPollsFollowAWrongClock(t *testing.T) {
	const day = 24 * time.Hour
	for name, c := range map[string]struct {
		first, later time.Duration
		behindProxy  bool
	}{
		"slow":                {first: -400 * day, later: -400 * day},
		"fast":                {first: 400 * day, later: 400 * day},
		"set back":            {first: day},
		"set forward":         {later: day},
		"slow behind a proxy": {first: -day, later: -day, behindProxy: true},
	} {
		t.Run(name, func(t *testing.T) {
			runPolled(t, func(f *polledFixture) {
				f.hidesSkew = c.behindProxy
				f.setSkew(c.first)
				old := f.createOne()
				f.connect(polledConnector())
				first := f.createOne()
				advanceTime(assignmentDeadline)
				f.wantAssignee(first, "7")
				advanceTime(time.Minute)

				f.setSkew(c.later)
				second := f.createOne()
				advanceTime(2 * assignmentDeadline)
				f.wantAssignee(second, "8")
				f.wantAssignee(old, "")
			})
		})
	}
}

func TestTicketsOfAnOutageAreAssigned(t *testing.T) {
	runPolled(t, func(f *polledFixture) {
		f.isDown = true // even before the first poll
		f.connect(polledConnector())
		for _, want := range []string{"7", "8"} {
			f.desk.WithLock(func() { f.isDown = true })
			ticket := f.createOne()
			advanceTime(time.Hour)
			f.replaceLeader()
			advanceTime(time.Hour)
			f.desk.WithLock(func() { f.isDown = false })
			advanceTime(maxPolledBackoff + assignmentDeadline)
			f.wantAssignee(ticket, want)
		}
	})
}

func TestSweepFindsDeletedAndBackdatedTickets(t *testing.T) {
	runPolled(t, func(f *polledFixture) {
		f.connect(polledConnector())
		tickets := f.create(2, deskmock.Ticket{})
		advanceTime(time.Minute)
		backdated := f.createOne()
		f.desk.WithLock(func() {
			tickets[0].Status = deskmock.Deleted
			backdated.Updated = backdated.Updated.Add(-time.Hour)
		})
		advanceTime(reconcileInterval)
		f.wantStatus(tickets[0], store.StatusClosed)
		f.wantStatus(tickets[1], store.StatusOpen)
		f.wantAssignee(backdated, "7")
	})
}

func TestOlderIssuesWaitForTheImport(t *testing.T) {
	runPolled(t, func(f *polledFixture) {
		old := f.create(60, deskmock.Ticket{})
		f.connect(polledConnector())
		f.desk.WithLock(func() { f.desk.AddCustomerMessage(old[5]) })
		advanceTime(reconcileInterval)
		f.wantAssignee(old[5], "")
		f.wantAssignee(old[0], "")

		f.mustApply(fsm.ImportDesk{Connector: "desk", Distribute: true})
		advanceTime(time.Minute)
		f.wantPreview(old[0], "Issue 1")
		f.desk.WithLock(func() {
			if got := len(f.desk.Assigned); got != len(old) {
				f.t.Errorf("got %d assignments, want %d", got, len(old))
			}
		})
	})
}

func TestImportFindsTicketsThatSlipBetweenPages(t *testing.T) {
	for _, deleted := range []int{0, 1, 55} {
		runPolled(t, func(f *polledFixture) {
			old := f.create(110, deskmock.Ticket{Assignee: "7"})
			f.connect(polledConnector())
			f.desk.WithLock(func() {
				f.beforeRequest = func(r *http.Request) {
					if query := r.URL.Query(); query.Get("page") != "3" || query.Has("since") {
						return
					}
					for _, ticket := range old[len(old)-deleted:] { // the list starts with the newest
						ticket.Status = deskmock.Deleted
					}
				}
			})
			f.mustApply(fsm.ImportDesk{Connector: "desk"})
			advanceTime(time.Minute)
			if got := f.Latest().Conversations.Len(); got != len(old) {
				f.t.Errorf("with %d deleted: got %d conversations, want %d", deleted, got, len(old))
			}
		})
	}
}

func TestGroupsSelectTheInbox(t *testing.T) {
	runPolled(t, func(f *polledFixture) {
		connector := polledConnector()
		connector.Settings["only_inboxes"] = "Area 1, Area 2=private"
		connector.MappedInboxes = []store.InboxID{"private", "support"}
		f.connect(connector)
		public := f.create(1, deskmock.Ticket{Source: 1})[0]
		private := f.create(1, deskmock.Ticket{Source: 2})[0]
		other := f.createOne()
		advanceTime(assignmentDeadline)
		f.wantPreview(public, "Issue 1")
		f.wantPreview(private, "")
		f.wantAssignee(private, "8")
		f.wantAssignee(other, "")
	})
}

func TestCompareModeWritesNoTicket(t *testing.T) {
	runPolled(t, func(f *polledFixture) {
		connector := polledConnector()
		connector.Settings[store.AssignmentsSetting] = store.AssignmentsCompare
		f.connect(connector)
		ticket := f.createOne()
		advanceTime(time.Minute)
		f.wantPreview(ticket, "Issue 1")
		f.wantAssignee(ticket, "")
		f.connect(polledConnector())
		f.wantAssignee(ticket, "7")
	})
}

func TestRecreatedConnectorFollowsItsTickets(t *testing.T) {
	runPolled(t, func(f *polledFixture) {
		f.connect(polledConnector())
		ticket := f.createOne()
		advanceTime(time.Minute)
		f.mustApply(fsm.DeleteConnector{ID: "desk"})
		f.connect(polledConnector())
		f.mustApply(fsm.AssignConversation{Conversation: f.conversationOf(ticket).ID, Agent: "dana"})
		advanceTime(time.Minute)
		f.wantAssignee(ticket, "8")
	})
}

func TestChoiceThereEndsAFailingAssignment(t *testing.T) {
	runPolled(t, func(f *polledFixture) {
		f.desk.Faults = []deskmock.Fault{{Method: http.MethodPatch, Status: http.StatusUnprocessableEntity, Persistent: true}}
		f.connect(polledConnector())
		ticket := f.createOne()
		advanceTime(3 * time.Minute)
		if got := f.Latest().FailedItems.Len(); got != 1 {
			f.t.Fatalf("got %d failed items, want 1", got)
		}
		f.desk.WithLock(func() { f.desk.Assign(ticket, "8") })
		advanceTime(assignmentDeadline)
		if got, _ := f.Latest().Agents.Get(f.conversationOf(ticket).Assignment.Assignee); got.ID != "dana" {
			f.t.Errorf("got assignee %q, want dana", got.ID)
		}
	})
}

func TestSlowSystemIsPolledLessOften(t *testing.T) {
	runPolled(t, func(f *polledFixture) {
		f.pollLatency = 15 * time.Second
		f.connect(polledConnector())
		f.desk.WithLock(func() { f.desk.Requests = 0 })
		advanceTime(3 * time.Minute)
		f.desk.WithLock(func() {
			if got := f.desk.Requests; got < 3 || got > 4 {
				f.t.Errorf("got %d polls in three minutes, want 3 or 4", got)
			}
		})
	})
}

func TestUnlistedAgentIsSkippedAndFailsIfChosen(t *testing.T) {
	runPolled(t, func(f *polledFixture) {
		everyone := f.desk.Agents
		f.desk.Agents = everyone[1:]
		f.connect(polledConnector())
		ticket := f.createOne()
		advanceTime(assignmentDeadline)
		f.wantAssignee(ticket, "8")
		f.mustApply(fsm.AssignConversation{Conversation: f.conversationOf(ticket).ID, Agent: "chris"})
		advanceTime(assignmentDeadline)
		if got := f.Latest().FailedItems.Len(); got != 1 {
			f.t.Errorf("got %d failed items, want 1", got)
		}
		f.desk.WithLock(func() { f.desk.Agents = everyone })
		advanceTime(agentListInterval)
		f.wantAssignee(ticket, "7")
	})
}
