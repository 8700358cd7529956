package desksync

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk/deskmock"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
	"github.com/rondohq/rondo/httpapi/leaderloop/onenode"
	"github.com/rondohq/rondo/scripts/tier"
)

var seeds = flag.Int("seeds", 6, "number of seeds for TestConvergence")

// A simulation is a cluster connected to a simulatedDesk, whose sources 1 and 2 are mapped to inboxes.
type simulation struct {
	*testCluster
	desk   *simulatedDesk
	random *rand.Rand
	stop   func()
	trace  []string
	round  map[int]*roundChoices // by ticket

	connector store.ConnectorID // that receives the webhooks; "": desk
}

// roundChoices records what people chose for a ticket in one round.
type roundChoices struct {
	allowed                   []string // the assignees that overrule no one; nil if routing may choose
	actedInRondo, actedAtDesk bool     // a person acted on that side
}

var (
	accounts = map[store.AgentID]string{"chris": "7", "dana": "8"}
	inboxes  = map[int]store.InboxID{1: "site", 2: "sales"}
)

// View implements ingest.Cluster.
func (s *simulation) View(uint64) *store.State { return s.Latest() }

// A killableNode is a node that can propose nothing once it has been killed.
type killableNode struct{ *onenode.Cluster }

func (m killableNode) Propose(ctx context.Context, it fsm.Item) (store.Outcome, uint64, error) {
	if err := ctx.Err(); err != nil {
		return store.Outcome{}, 0, err
	}
	return m.Cluster.Propose(ctx, it)
}

func simulatedConnector(kind, mode string) fsm.PutConnector {
	return fsm.PutConnector{ID: "desk", Name: "Desk", Kind: kind, Inbox: "site", MappedInboxes: []store.InboxID{"sales", "site"}, Settings: map[string]string{
		"site": "https://desk.example", "api": "https://desk.example", "account": "3", "assignments": mode, connectors.InboxMapSetting: "1, 2=sales",
	}}
}

func newSimulation(t *testing.T, kind string, seed uint64) *simulation {
	s := &simulation{testCluster: &testCluster{onenode.New(), t}, random: rand.New(rand.NewPCG(seed, 1)), round: map[int]*roundChoices{}}
	s.desk = newSimulatedDesk(kind, seed)
	s.desk.OnAssign = func(ticket *deskmock.Ticket) {
		s.tracef("Rondo writes to %+v", *ticket)
		if inboxes[ticket.Source] == "" || ticket.Status == "solved" || ticket.Status == "resolved" || ticket.Status == "closed" {
			t.Errorf("Rondo wrote to ticket %+v", *ticket)
		}
	}
	rotation := fsm.InboxAssignment{Mode: "rotation", Team: "sales"}
	s.mustApply(fsm.BeginTerm{Node: "n1", Term: 1, ClusterID: "test"},
		fsm.PutAgent{ID: "chris", Name: "Chris", Email: "chris@example.com"}, fsm.PutAgent{ID: "dana", Name: "Dana", Email: "dana@example.com"},
		fsm.PutPresence{Agent: "chris", Status: "available"}, fsm.PutPresence{Agent: "dana", Status: "available"},
		fsm.PutTeam{ID: "sales", Name: "Sales", Members: []fsm.TeamMember{{Agent: "chris"}, {Agent: "dana"}}},
		fsm.PutInbox{ID: "site", Name: "Site", Assignment: rotation}, fsm.PutInbox{ID: "sales", Name: "Sales", Assignment: rotation},
		simulatedConnector(kind, store.AssignmentsWrite))
	s.replaceLeader()
	t.Cleanup(func() {
		if s.stop(); t.Failed() {
			t.Log(strings.Join(s.trace, "\n"))
		}
	})
	time.Sleep(time.Minute + time.Microsecond) //nolint:forbidigo // virtual time; the microsecond keeps people's steps apart from the leader's
	return s
}

// replaceLeader kills the leader, if there is one, and starts another.
func (s *simulation) replaceLeader() {
	if s.stop != nil {
		s.stop()
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	syncer := New(Options{Cluster: killableNode{s.Cluster}, Transport: s.desk, DecryptSecret: func(store.Connector, string) (string, error) { return "tok", nil }})
	go func() { syncer.Run(ctx); close(done) }()
	s.stop = func() { cancel(); <-done }
}

// tracef adds to the trace. The caller holds the desk's lock.
func (s *simulation) tracef(format string, args ...any) {
	s.trace = append(s.trace, time.Now().Format("15:04:05.000 ")+fmt.Sprintf(format, args...))
}

func pickRandom[T any](s *simulation, of ...T) T { return of[s.random.IntN(len(of))] }

func (s *simulation) conversation(ticket *deskmock.Ticket) (row store.Conversation, account string, own bool) {
	view := s.Latest()
	connector, _ := view.Connectors.ByID("desk")
	_, row, own = fsm.FindTicket(view, connector.Handle, fmt.Sprint(ticket.ID))
	if agent, _ := view.Agents.Get(row.Assignment.Assignee); row.Assignment.State == store.StateAssigned {
		account = accounts[agent.ID]
	}
	return row, account, own
}

// deliverRandomWebhook hands a random pending webhook to the cluster. It may be dropped or kept for
// a repeat.
func (s *simulation) deliverRandomWebhook() {
	var body []byte
	s.desk.WithLock(func() {
		if len(s.desk.webhooks) == 0 {
			return
		}
		at, outcome := s.random.IntN(len(s.desk.webhooks)), s.random.IntN(8)
		if outcome > 1 {
			body = s.desk.webhooks[at]
			s.tracef("deliver %s", body)
		}
		if outcome < 7 {
			s.desk.webhooks = slices.Delete(s.desk.webhooks, at, at+1)
		}
	})
	if body != nil {
		s.receiveWebhook(body)
	}
}

func (s *simulation) receiveWebhook(body []byte) {
	connector, _ := s.Latest().Connectors.ByID(cmp.Or(s.connector, "desk"))
	channel, _ := ingest.ChannelOf(connector)
	events, err := connectors.ParseFetchedDelivery(channel, body, time.Now())
	if err == nil {
		err = ingest.Ingester{Cluster: s, Normalize: func(_ *store.State, c fsm.Command) fsm.Command { return c }}.Ingest(context.Background(), connector, events)
	}
	if err != nil || len(events) == 0 || events[0].Kind == connectors.Unknown {
		s.t.Errorf("%s: %+v, %v", body, events, err)
	}
}

// performRandomAction lets a customer or a person on either side do something. The caller holds the
// desk's lock.
func (s *simulation) performRandomAction() {
	d, zendesk := s.desk, s.desk.Kind == "zendesk"
	if len(d.Tickets) == 0 || s.random.IntN(7) == 0 {
		ticket := d.create(pickRandom(s, 70, 71), pickRandom(s, 1, 1, 2, 3), pickRandom(s, "", "", "", "8", "9"))
		s.round[ticket.ID] = &roundChoices{allowed: listUnlessEmpty(ticket.Assignee)}
		s.tracef("create %+v", *ticket)
		return
	}
	ticket := pickRandom(s, d.Tickets[max(0, len(d.Tickets)-5):]...)
	c, action := s.round[ticket.ID], s.random.IntN(12)
	switch {
	case ticket.Status == "deleted":
		return
	case action < 2:
		s.assignInRondo(ticket, c)
		return
	case action < 5:
		agent := pickRandom(s, "7", "8", "9", "")
		_, _, known := s.conversation(ticket)
		switch {
		case agent == "" && (!known || c.actedInRondo || c.actedAtDesk || c.allowed == nil || !zendesk && ticket.Status == "pending"):
			c.allowed = nil // Rondo may never have seen the ticket assigned
		case !c.actedInRondo:
			c.allowed = []string{agent}
		case c.allowed != nil:
			c.allowed = append(c.allowed, agent)
		}
		d.Assign(ticket, agent)
	case action < 7:
		d.AddCustomerMessage(ticket)
	case action < 11 && zendesk:
		d.SetStatus(ticket, pickRandom(s, "open", "open", "pending", "hold", "solved", "solved", "deleted"))
	case action < 11 && d.Kind == "intercom":
		d.SetStatus(ticket, pickRandom(s, "open", "open", "snoozed", "snoozed", "closed", "closed", "deleted"))
	case action < 11:
		d.SetStatus(ticket, pickRandom(s, "open", "open", "pending", "snoozed", "resolved", "resolved", "deleted"))
	case d.Kind != "chatwoot":
		ticket.Assignee, c.allowed = "", nil
		d.Move(ticket, pickRandom(s, 1, 2, 3))
	default: // to the bot
		ticket.Assignee, c.allowed = "", nil
		d.SetStatus(ticket, "pending")
	}
	if c.actedAtDesk = true; ticket.Assignee == "" && (action >= 5 || ticket.Status != "open") {
		c.allowed = nil // an unassigned ticket is routed when it opens again
	}
	s.tracef("there (%d) %+v", action, *ticket)
}

func (s *simulation) assignInRondo(ticket *deskmock.Ticket, c *roundChoices) {
	row, _, own := s.conversation(ticket)
	if !own || row.Status != store.StatusOpen {
		return
	}
	agent := pickRandom[store.AgentID](s, "chris", "dana")
	if s.Apply("agent:boss", fsm.AssignConversation{Conversation: row.ID, Agent: agent}) != nil {
		return // the leader has just closed it
	}
	if c.allowed != nil && !c.actedInRondo && !c.actedAtDesk {
		c.allowed = c.allowed[:0]
	}
	if c.actedInRondo = true; c.allowed != nil {
		c.allowed = append(c.allowed, accounts[agent])
	}
	s.tracef("here: #%d to %s", ticket.ID, agent)
}

func listUnlessEmpty(assignee string) []string {
	if assignee == "" {
		return nil
	}
	return []string{assignee}
}

// wantConverged compares both sides, and starts the next round. The caller holds the desk's lock.
func (s *simulation) wantConverged() {
	statuses := map[string]store.ConversationStatus{"open": store.StatusOpen, "pending": store.StatusSnoozed, "hold": store.StatusSnoozed, "snoozed": store.StatusSnoozed}
	view, unresolved := s.Latest(), 0
	for _, ticket := range s.desk.Tickets {
		row, account, own := s.conversation(ticket)
		inbox, _ := view.Inboxes.Get(row.Inbox)
		want, live := statuses[ticket.Status]
		c := s.round[ticket.ID]
		if ticket.Assignee == "" && want == store.StatusSnoozed && (row.Status == store.StatusPending || s.desk.Kind == "chatwoot" && ticket.Status == "pending") {
			want = store.StatusPending
		}
		reopenedForBot := s.desk.Kind == "chatwoot" && ticket.Status == "pending" && row.Status == store.StatusPending && s.wasClosed(row)
		if reopenedForBot {
			want = store.StatusPending // Chatwoot still shows its former assignee
			account = strings.TrimPrefix(ticket.Assignee, "9")
		}
		switch live = live && inboxes[ticket.Source] != ""; {
		case !live && own && row.Status != store.StatusClosed:
			s.t.Errorf("ticket %+v is %s in Rondo", *ticket, row.Status)
		case live && (!own || row.Status != want || inbox.ID != inboxes[ticket.Source] || account != strings.TrimPrefix(ticket.Assignee, "9")):
			s.t.Errorf("ticket %+v: own %v, %s in %q with %q", *ticket, own, row.Status, inbox.ID, account)
		case live && c.allowed != nil && !slices.Contains(c.allowed, ticket.Assignee):
			s.t.Errorf("ticket %+v overrules a person, who chose one of %q", *ticket, c.allowed)
		}
		s.round[ticket.ID] = &roundChoices{allowed: listUnlessEmpty(ticket.Assignee)}
		if reopenedForBot {
			s.round[ticket.ID] = &roundChoices{} // nobody has chosen that assignee
		}
		if live {
			unresolved++
		} else {
			s.round[ticket.ID] = &roundChoices{actedAtDesk: true, actedInRondo: c.actedInRondo} // a change here may not have been written
		}
	}
	for row := range view.Conversations.All() {
		if row.Status != store.StatusClosed {
			unresolved--
		}
	}
	if contacts := view.Contacts.Len(); contacts > 2 {
		s.t.Errorf("two customers have %d contacts", contacts)
	}
	if unresolved != 0 {
		s.t.Errorf("the help desk has %d more unresolved tickets than Rondo has conversations", unresolved)
	}
}

// TestConvergence changes tickets on both sides while webhooks are dropped, repeated and
// reordered, requests fail and leaders die. Afterwards each ticket has one conversation with its
// status and assignee, no person has been overruled, and the idle cluster writes nothing.
func TestConvergence(t *testing.T) {
	tier.Require(t, tier.CI)
	for _, kind := range []string{"zendesk", "chatwoot", "intercom"} {
		for _, seed := range tier.Seeds(*seeds) {
			t.Run(fmt.Sprint(kind, seed), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) { newSimulation(t, kind, seed).run() })
			})
		}
	}
}

func (s *simulation) run() {
	for round := 0; round < 5 && !s.t.Failed(); round++ {
		s.desk.WithLock(func() { s.desk.flaky = true })
		for range 50 {
			switch step := s.random.IntN(25); {
			case step == 0:
				s.replaceLeader()
			case step < 10:
				s.desk.WithLock(s.performRandomAction)
			default:
				s.deliverRandomWebhook()
			}
			time.Sleep(pickRandom[time.Duration](s, 10, 100, 100, 700, 3000) * time.Millisecond) //nolint:forbidigo // virtual time
		}
		s.desk.WithLock(func() { s.desk.flaky = false })
		for range 40 {
			s.deliverRandomWebhook()
		}
		time.Sleep(3 * reconcileInterval) //nolint:forbidigo // virtual time
		s.desk.WithLock(s.wantConverged)
	}
	index, requests := s.Latest().Index, 0
	s.desk.WithLock(func() { s.desk.Requests = 0 })
	time.Sleep(2 * reconcileInterval) //nolint:forbidigo // virtual time
	s.desk.WithLock(func() { requests = s.desk.Requests })
	if entries := s.Latest().Index - index; entries != 0 || requests > 2*(MaxAudited+4) {
		s.t.Errorf("while idle: %d log entries and %d requests", entries, requests)
	}
}
