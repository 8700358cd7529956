package desksync

import (
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk/deskmock"
)

func (f *trackerFixture) wantBacklog(want int) {
	f.t.Helper()
	connector, _ := f.Latest().Connectors.ByID("support")
	if got := CountBacklog(f.Latest(), connector.Handle); got != want {
		f.t.Errorf("got a backlog of %d, want %d", got, want)
	}
}

func TestTouchedBacklogIsLeftToTheImport(t *testing.T) {
	forEachTracker(t, func(f *trackerFixture) {
		f.createIssues(make([]deskmock.Issue, 3)...)
		f.connectTracker(store.AssignmentsWrite)
		f.tracker.Edit(1, func(*deskmock.Issue) {})
		f.tracker.Edit(2, func(issue *deskmock.Issue) { issue.Assignees = []string{"cho"} })
		f.settle()
		f.createIssues(deskmock.Issue{})
		f.wait(reconcileInterval)
		f.wantStatus(2, store.StatusOpen)
		if f.isJira() || f.tracker.Kind == "zammad" { // where a change is usually the customer's
			f.wantAssignees("ana", "cho", "", "ben")
			f.wantBacklog(0)
			return
		}
		f.wantAssignees("", "cho", "", "ana")
		f.wantBacklog(2)
		f.mustApply(fsm.ImportDesk{Connector: "support", Distribute: true})
		f.settle()
		f.wantAssignees("cho", "cho", "ben", "ana")
		f.wantBacklog(0)
	})
}

func TestBacklogThatIsTouchedBeforeTheFirstPoll(t *testing.T) {
	runPolled(t, func(f *polledFixture) {
		old := f.createOne()
		f.isDown = true
		f.connect(polledConnector())
		recent := f.createOne()
		f.desk.WithLock(func() {
			f.desk.AddCustomerMessage(old)
			f.isDown = false
		})
		advanceTime(reconcileInterval)
		f.wantAssignee(old, "")
		f.wantAssignee(recent, "7")
	})
}

func TestRequiredFieldCountsAgainstNoAgent(t *testing.T) {
	runTracker(t, "zammad", func(f *trackerFixture) {
		f.connectTracker(store.AssignmentsWrite)
		emailed := deskmock.Issue{LacksField: true}
		f.createIssues(deskmock.Issue{}, emailed, emailed, deskmock.Issue{}, emailed, emailed)
		f.wait(agentListInterval)
		f.createIssues(make([]deskmock.Issue, 3)...)
		f.wantAssignees("ana", "", "", "ana", "", "", "ana", "ben", "cho")
		item, _ := store.First(f.Latest().FailedItems.All())
		if !strings.HasSuffix(item.Detail, "Missing required value for field 'category'!") {
			f.t.Errorf("got %q, want Zammad's message and no advice", item.Detail)
		}
		f.tracker.Edit(2, func(issue *deskmock.Issue) { issue.LacksField = false })
		f.wait(2 * agentListInterval)
		f.wantAssignees("ana", "ben")
	})
}

func TestZammadStatesAreJudgedByType(t *testing.T) {
	runTracker(t, "zammad", func(f *trackerFixture) {
		f.connectTracker(store.AssignmentsWrite)
		f.createIssues(deskmock.Issue{State: "closed as spam"}, deskmock.Issue{}, deskmock.Issue{}, deskmock.Issue{})
		f.wantAssignees("", "ana", "ben", "cho")
		for i, state := range []string{"closed as spam", "waiting for manufacturer", "removed by the vendor"} {
			f.tracker.Edit(i+2, func(issue *deskmock.Issue) { issue.State = state })
		}
		f.wait(assignmentDeadline)
		f.wantStatus(2, store.StatusClosed)
		f.wantStatus(3, store.StatusSnoozed)
		f.wantStatus(4, store.StatusOpen)

		f.connect("support", map[string]string{"provider": "zammad", "project": "3", "snoozed_statuses": "removed by the vendor"})
		f.wantStatus(3, store.StatusOpen)
		f.wantStatus(4, store.StatusSnoozed)
	})
}

func TestAssignmentTimeoutRoutesTheTicketAgain(t *testing.T) {
	runTracker(t, "zammad", func(f *trackerFixture) {
		f.connectTracker(store.AssignmentsWrite)
		f.createIssues(deskmock.Issue{})
		for _, next := range []string{"ben", "cho"} {
			f.tracker.TimeOut(1)
			f.settle()
			f.wantAssignees(next)
		}
		f.tracker.Edit(1, func(issue *deskmock.Issue) { issue.Assignees = nil })
		f.settle()
		f.wantAssignees("")
	})
}

func TestEmptyListOfJiraUsersIsNoBadToken(t *testing.T) {
	runTracker(t, "jira_cloud", func(f *trackerFixture) {
		f.tracker.HidesUsers = true
		f.connectTracker(store.AssignmentsWrite)
		f.createIssues(deskmock.Issue{})
		f.wantAssignees("ana")
		f.expireToken(func() {})
	})
}

func TestScopedJiraTokenUsesTheGateway(t *testing.T) {
	runTracker(t, "jira_cloud", func(f *trackerFixture) {
		f.tracker.NeedsScopes = true
		f.connectTracker(store.AssignmentsWrite)
		if desk, _ := store.First(f.Latest().HelpDesks.All()); !strings.Contains(desk.Detail, "set api to") {
			f.t.Errorf("got %q, want advice about the setting api", desk.Detail)
		}
		gateway := "https://gateway.example" + deskmock.GatewayPath
		f.connect("support", map[string]string{"provider": "jira_cloud", "project": "SUP", "agent_field": "account", "api": gateway})
		f.createIssues(deskmock.Issue{})
		f.wantAssignees("ana")
		const want = "https://desk.example/browse/SUP-1"
		if got := store.AttributeValue(f.conversationOf(1).Attributes, "url"); got != want {
			f.t.Errorf("got the link %q, want %q", got, want)
		}
	})
}

func TestIssueSharedWithCopilotIsReassigned(t *testing.T) {
	runTracker(t, "github", func(f *trackerFixture) {
		f.connectTracker(store.AssignmentsWrite)
		f.createIssues(deskmock.Issue{Assignees: []string{"ana", "Copilot", deskmock.Developer}})
		f.reassign(1, "ben")
		f.settle()
		f.wantAssignees("ben," + deskmock.Developer)
		f.wantFailedItems()
	})
}

func TestGitHubSecondaryLimitIsAwaited(t *testing.T) {
	runTracker(t, "github", func(f *trackerFixture) {
		f.connectTracker(store.AssignmentsWrite)
		f.createIssues(deskmock.Issue{})
		f.tracker.WithLock(func() { f.tracker.PausedUntil = time.Now().Add(time.Minute) })
		f.reassign(1, "cho")
		advanceTime(time.Second)
		if got := f.countRequests(func() { advanceTime(58 * time.Second) }); got > 0 {
			f.t.Errorf("got %d requests during the pause", got)
		}
		f.settle()
		f.wantAssignees("cho")
		f.wantFailedItems()
	})
}
