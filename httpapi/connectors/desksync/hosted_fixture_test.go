package desksync

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk/deskmock"
)

var (
	hostedKinds = []string{"chatwoot", "intercom", "zendesk"}
	hostedIDs   = map[string]string{"ana": "7", "ben": "8", "cho": "9", deskmock.Developer: "10", "eva": "11"}
)

// The teams or groups of a hostedFixture. Its Chatwoot has one inbox, and lists only ownTeam.
const (
	ownTeam, otherTeam, unmappedTeam = 2, 3, 4

	chatwootInbox = 5
)

// A hostedFixture has the cluster of a redmineFixture, and a mock help desk whose webhooks arrive in order.
type hostedFixture struct {
	*redmineFixture
	desk *simulatedDesk

	losesWebhooks bool // the desk's lock guards it
}

func runHosted(t *testing.T, kind string, test func(*hostedFixture)) {
	runRedmine(t, func(base *redmineFixture) {
		f := &hostedFixture{redmineFixture: base, desk: newSimulatedDesk(kind, 0)}
		base.desk, f.desk.Agents = f.desk, nil
		for _, login := range []string{"ana", "ben", "cho", deskmock.Developer, "eva"} {
			f.desk.Agents = append(f.desk.Agents, deskmock.Agent{ID: hostedIDs[login], Name: login, Email: login + "@example.com"})
		}
		webhooks, receiver := make(chan []byte, 1000), &simulation{testCluster: f.testCluster, connector: "support"}
		f.desk.OnWebhook = func(body []byte) {
			if !f.losesWebhooks {
				webhooks <- body
			}
		}
		ctx, cancel := context.WithCancel(context.Background())
		defer cancel()
		go func() {
			for {
				select {
				case body := <-webhooks:
					receiver.receiveWebhook(body)
				case <-ctx.Done():
					return
				}
			}
		}()
		test(f)
	})
}

func forEachHostedKind(t *testing.T, test func(*hostedFixture)) {
	for _, kind := range hostedKinds {
		t.Run(kind, func(t *testing.T) { runHosted(t, kind, test) })
	}
}

func (f *hostedFixture) connect() { f.connectInMode(store.AssignmentsWrite) }

func (f *hostedFixture) connectInMode(mode string) {
	connector := simulatedConnector(f.desk.Kind, mode)
	connector.ID, connector.Inbox, connector.MappedInboxes = "support", "support", []store.InboxID{"support"}
	connector.Settings[store.MessageSetting] = store.MessageOff
	connector.Settings[connectors.InboxMapSetting] = "2, 3"
	if f.desk.Kind == "chatwoot" {
		connector.Settings[connectors.InboxMapSetting] = "team:2, team:3"
	}
	f.mustApply(connector)
	f.LoseLeader()
	f.wait(time.Minute)
}

// addEvaWithoutAccess adds a member who is no collaborator in Chatwoot, a light agent in Zendesk and unknown to Intercom.
func (f *hostedFixture) addEvaWithoutAccess(capacity uint32) {
	f.mustApply(redmineAgent("eva"), fsm.PutPresence{Agent: "eva", Status: "available"}, fsm.PutTeam{
		ID: "help", Name: "Help", Members: []fsm.TeamMember{{Agent: "ana"}, {Agent: "ben"}, {Agent: "cho"}, {Agent: "eva"}},
		Capacity: &fsm.CapacitySettings{Open: &capacity},
	})
	if f.desk.Kind == "chatwoot" {
		f.setInboxMembers("ana", "ben", "cho")
	} else {
		f.revokeAccess("eva")
	}
}

func (f *hostedFixture) setInboxMembers(logins ...string) {
	ids := []string{}
	for _, login := range logins {
		ids = append(ids, hostedIDs[login])
	}
	f.desk.WithLock(func() { f.desk.InboxMembers = map[int][]string{chatwootInbox: ids} })
}

func (f *hostedFixture) editAgent(login string, change func(*deskmock.Agent)) {
	f.desk.WithLock(func() {
		change(&f.desk.Agents[slices.IndexFunc(f.desk.Agents, func(a deskmock.Agent) bool { return a.Name == login })])
	})
}

func (f *hostedFixture) revokeAccess(login string) {
	if f.desk.Kind == "zendesk" {
		f.editAgent(login, func(a *deskmock.Agent) { a.IsLight = true })
	} else {
		f.desk.WithLock(func() { f.desk.RemoveAgent(hostedIDs[login]) })
	}
}

func (f *hostedFixture) create(count int) {
	for range count {
		f.desk.WithLock(func() {
			ticket := deskmock.Ticket{Customer: 100 + len(f.desk.Tickets), Source: ownTeam}
			if f.desk.Kind == "chatwoot" {
				ticket.Source, ticket.Team = chatwootInbox, ownTeam
			}
			f.desk.CreateTicket(ticket)
		})
		advanceTime(3 * time.Second)
	}
}

func (f *hostedFixture) edit(ticket int, change func(*deskmock.Ticket)) {
	f.desk.WithLock(func() { change(f.desk.Ticket(ticket)) })
}

func (f *hostedFixture) assign(ticket int, login string) {
	f.edit(ticket, func(t *deskmock.Ticket) { f.desk.Assign(t, hostedIDs[login]) })
}

// setStatus takes a status in Rondo's terms.
func (f *hostedFixture) setStatus(ticket int, status string) {
	terms := map[string]string{"chatwoot closed": "resolved", "zendesk closed": "solved", "zendesk snoozed": "pending"}
	f.edit(ticket, func(t *deskmock.Ticket) { f.desk.SetStatus(t, cmp.Or(terms[f.desk.Kind+" "+status], status)) })
}

func (f *hostedFixture) assigneeOf(ticket int) (login string) {
	f.edit(ticket, func(t *deskmock.Ticket) {
		for name, id := range hostedIDs {
			if id == t.Assignee {
				login = name
			}
		}
	})
	return login
}

func (f *hostedFixture) setPresence(agent store.AgentID, status string) {
	f.mustApply(fsm.PutPresence{Agent: agent, Status: status})
}

// want lets the syncs finish, and then is redmineFixture.want.
func (f *hostedFixture) want(want ...string) {
	f.t.Helper()
	f.wait(time.Minute)
	var got []string
	for i := range want {
		got = append(got, describeTicket(f.Latest(), f.conversationIn("support", i+1), f.assigneeOf(i+1)))
	}
	if !slices.Equal(got, want) {
		f.t.Fatalf("got %q, want %q", got, want)
	}
}

// describeTicket returns a text such as "ana", if she has the ticket in both systems, or else "dev/external" and "/closed".
func describeTicket(view *store.State, row store.Conversation, there string) string {
	here := cmp.Or(string(view.Agents.IDOf(row.Assignment.Assignee)), row.Assignment.State.String(), "none")
	if row.Handle != 0 && row.Status != store.StatusOpen {
		here = row.Status.String()
	}
	return strings.TrimSuffix(fmt.Sprint(there, "/", here), "/"+there)
}
