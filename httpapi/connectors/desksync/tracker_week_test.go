package desksync

import (
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk/deskmock"
	"github.com/rondohq/rondo/scripts/tier"
)

var trackerKinds = []string{"zammad", "jira", "jira_cloud", "gitlab", "github"}

// A trackerFixture is a cluster with a mock of Zammad, Jira, GitLab or GitHub, where Ana, Ben and Cho take turns.
type trackerFixture struct {
	*weekCluster
	tracker *deskmock.Tracker
}

func runTracker(t *testing.T, kind string, test func(*trackerFixture)) {
	runRedmine(t, func(base *redmineFixture) {
		f := &trackerFixture{&weekCluster{redmineFixture: base, showsReplies: kind == "zammad"}, deskmock.NewTracker(kind)}
		f.desk = f
		for _, login := range []string{"ana", "ben", "cho"} {
			isMatchedByAddress := kind == "zammad" || kind == "jira" && login != "ben" // Jira's list ends before Ben
			if !isMatchedByAddress {
				f.setAccount(login, f.tracker.UserID(login))
			}
		}
		test(f)
		f.stop()
		if len(f.tracker.Misuses) > 0 {
			f.t.Errorf("wrong requests: %q", f.tracker.Misuses)
		}
	})
}

// RoundTrip implements http.RoundTripper.
func (f *trackerFixture) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	f.tracker.ServeHTTP(w, r)
	return w.Result(), nil
}

func (f *trackerFixture) setAccount(login, id string) {
	agent := redmineAgent(store.AgentID(login))
	agent.Fields = map[string]string{}
	if id != "" {
		agent.Fields["account"] = id
	}
	f.mustApply(agent)
}

func (f *trackerFixture) connectTracker(mode string) {
	settings := map[string]string{"provider": f.tracker.Kind, "project": f.tracker.Project(), "assignments": mode, "team_group": ""}
	if f.tracker.Kind != "zammad" {
		settings["agent_field"] = "account"
	}
	f.connect("support", settings)
}

func (f *trackerFixture) isJira() bool { return strings.HasPrefix(f.tracker.Kind, "jira") }

func (f *trackerFixture) conversationOf(issue int) store.Conversation {
	remote := fmt.Sprint(issue)
	if f.isJira() {
		remote = "SUP-" + remote
	}
	connector, _ := f.Latest().Connectors.ByID("support")
	_, row, _ := fsm.FindTicket(f.Latest(), connector.Handle, remote)
	return row
}

// settle waits until Rondo has seen every change. One that Jira's index shows late waits for the next listing.
func (f *trackerFixture) settle() {
	if f.isJira() {
		f.wait(deskmock.MaxIndexLag + reconcileInterval)
	}
	f.wait(time.Minute)
}

func (f *trackerFixture) deskFailure() string {
	connector, _ := f.Latest().Connectors.ByID("support")
	desk, _ := f.Latest().HelpDesks.Get(connector.Handle)
	return desk.Reason
}

// expireToken checks that half an hour with a bad token is reported, and closes or hides no conversation.
func (f *trackerFixture) expireToken(meanwhile func()) {
	f.t.Helper()
	listRouted := func() map[store.ConversationID]bool {
		routed := map[store.ConversationID]bool{}
		for link := range f.Latest().Links.All() {
			if row := f.Latest().Conversations.Find(link.Conversation); row.Status != store.StatusClosed && !row.Messages.IsTicketMissing {
				routed[row.ID] = true
			}
		}
		return routed
	}
	advanceTime(time.Millisecond)
	before := listRouted()
	f.tracker.WithLock(func() { f.tracker.TokenExpired = true })
	meanwhile()
	f.wait(30 * time.Minute)
	if got := listRouted(); !maps.Equal(got, before) {
		f.t.Fatalf("got the conversations %v, want %v", got, before)
	}
	if got := f.deskFailure(); got != "unauthorized" {
		f.t.Fatalf("got the failure %q, want unauthorized", got)
	}
	f.tracker.WithLock(func() { f.tracker.TokenExpired = false })
}

func TestWeekInATracker(t *testing.T) {
	tier.Require(t, tier.All)
	for _, kind := range trackerKinds {
		for _, seed := range tier.Seeds(20) {
			t.Run(fmt.Sprint(kind, "/", seed), func(t *testing.T) {
				runTracker(t, kind, func(f *trackerFixture) {
					if f.showsReplies {
						f.putTeam(deskmock.WeekCapacity)
					} else {
						f.putTeam(deskmock.WeekCapacity, escalateUnanswered)
					}
					f.connectTracker(store.AssignmentsWrite)
					week := deskmock.Week{System: f.actions(), Cluster: f, Logf: f.t.Logf}
					week.HandBack = func(ticket int, agent string) {
						f.mustApply(fsm.PutPresence{Agent: store.AgentID(agent), Status: "away"})
						week.System.Assign(ticket, "")
						f.settle()
						f.mustApply(fsm.PutPresence{Agent: store.AgentID(agent), Status: "available"})
					}
					week.Live(seed, 2+int(seed%3))
				})
			})
		}
	}
}

func (f *trackerFixture) actions() deskmock.TicketActions {
	actions := f.tracker.Actions()
	create, lockCho := actions.Create, actions.LockCho
	actions.Create = func() {
		create()
		advanceTime(3 * time.Second)
	}
	if f.tracker.Kind == "jira_cloud" { // Rondo trusts the field; TestTrustedAccountThatJiraRejects leaves it set
		actions.LockCho = func() {
			lockCho()
			f.setAccount("cho", "")
		}
	}
	return actions
}

func (f *trackerFixture) Requeue(ticket int) {
	f.mustApply(fsm.RequeueConversation{Conversation: f.conversationOf(f.tracker.IssueOfTicket(ticket)).ID})
	advanceTime(time.Second)
}

func (f *trackerFixture) SuspendCho() {
	cho, _ := f.Latest().Agents.ByID("cho")
	command := redmineAgent("cho")
	command.Fields, command.Suspended = map[string]string{}, new(true)
	for _, field := range cho.Fields {
		command.Fields[field.Name] = field.Value
	}
	f.mustApply(command)
}

// BackUp is also when the token expires, with that day's changes still unseen.
func (f *trackerFixture) BackUp() {
	f.weekCluster.BackUp()
	f.expireToken(func() {})
}

func (f *trackerFixture) EndDay(check func() error) {
	f.settle()
	f.weekCluster.EndDay(check)
}

// Observe translates the issues' numbers. It fails for the conversation of a pull request, or of a ticket's former number.
func (f *trackerFixture) Observe() (map[int]deskmock.TicketInRondo, map[string]int, error) {
	issues, slots, err := f.weekCluster.Observe()
	tickets := map[int]deskmock.TicketInRondo{}
	for ticket := 1; f.tracker.IssueOfTicket(ticket) != 0; ticket++ {
		if conversation, exists := issues[f.tracker.IssueOfTicket(ticket)]; exists {
			tickets[ticket] = conversation
		}
	}
	if len(tickets) != len(issues) {
		return nil, nil, fmt.Errorf("got conversations for the issues %v, but only for the tickets %v", issues, tickets)
	}
	return tickets, slots, err
}
