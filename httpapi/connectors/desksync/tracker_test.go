package desksync

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk/deskmock"
	"github.com/rondohq/rondo/scripts/tier"
)

func forEachTracker(t *testing.T, test func(*trackerFixture)) {
	for _, kind := range trackerKinds {
		t.Run(kind, func(t *testing.T) { runTracker(t, kind, test) })
	}
}

// createIssues lets Rondo see each issue before the next, so that they take turns in order.
func (f *trackerFixture) createIssues(issues ...deskmock.Issue) {
	for _, issue := range issues {
		f.tracker.Create(issue)
		f.settle()
	}
}

func (f *trackerFixture) wantAssignees(want ...string) {
	f.t.Helper()
	var got []string
	for i := range want {
		got = append(got, strings.Join(f.tracker.Assignees(i+1), ","))
	}
	if !slices.Equal(got, want) {
		f.t.Fatalf("got the assignees %q, want %q", got, want)
	}
}

func (f *trackerFixture) wantStatus(issue int, want store.ConversationStatus) {
	f.t.Helper()
	if got := f.conversationOf(issue).Status; got != want {
		f.t.Fatalf("issue %d: got the status %v, want %v", issue, got, want)
	}
}

func (f *trackerFixture) reassign(issue int, agent store.AgentID) {
	f.mustApply(fsm.AssignConversation{Conversation: f.conversationOf(issue).ID, Agent: agent})
}

func TestTrackerIsOnlyReadInCompareMode(t *testing.T) {
	forEachTracker(t, func(f *trackerFixture) {
		f.connectTracker(store.AssignmentsCompare)
		f.createIssues(deskmock.Issue{}, deskmock.Issue{})
		f.wantStatus(2, store.StatusOpen)
		f.wantAssignees("", "")
		f.connectTracker(store.AssignmentsWrite)
		f.settle()
		f.wantAssignees("ana", "ben")
	})
}

func TestTrackerWithSeveralPagesOfTickets(t *testing.T) {
	tier.Require(t, tier.All)
	forEachTracker(t, func(f *trackerFixture) {
		const count = 105
		f.connectTracker(store.AssignmentsWrite)
		for range count {
			f.tracker.Create(deskmock.Issue{})
		}
		f.settle()
		f.wait(reconcileInterval)
		shares := map[string]int{}
		for issue := 1; issue <= count; issue++ {
			shares[strings.Join(f.tracker.Assignees(issue), ",")]++
			f.wantStatus(issue, store.StatusOpen)
		}
		if shares["ana"] != count/3 || shares["ben"] != count/3 || shares["cho"] != count/3 {
			f.t.Errorf("got the shares %v, want equal ones", shares)
		}
		f.wantFailedItems()
	})
}

// TestRejectedReassignmentKeepsTheAssignee covers Zammad, which responds with 200 and leaves nobody, and GitLab, which changes nothing.
func TestRejectedReassignmentKeepsTheAssignee(t *testing.T) {
	forEachTracker(t, func(f *trackerFixture) {
		f.tracker.Unassignable = "cho"
		f.connectTracker(store.AssignmentsWrite)
		f.createIssues(deskmock.Issue{})
		f.reassign(1, "cho")
		f.settle()
		f.wantAssignees("ana")
		if item, _ := store.First(f.Latest().FailedItems.All()); item.Reason != "refused" {
			f.t.Fatalf("got the failed item %+v, want a rejection", item)
		}
		f.tracker.WithLock(func() { f.tracker.Unassignable = "" })
		f.wait(11 * time.Minute)
		f.wantAssignees("cho")
		f.wantFailedItems()
	})
}

// TestExpiredTokenClosesNothing has too few tickets for the rule about many that vanish together.
func TestExpiredTokenClosesNothing(t *testing.T) {
	tier.Require(t, tier.All)
	test := func(f *trackerFixture) {
		f.connectTracker(store.AssignmentsWrite)
		f.createIssues(deskmock.Issue{IsPrivate: true}, deskmock.Issue{})
		f.expireToken(func() {
			f.reassign(1, "ben")
			f.tracker.Create(deskmock.Issue{IsPrivate: true})
		})
		f.settle()
		f.wantAssignees("ben", "ben", "cho")
		f.wantFailedItems()
		if got := f.deskFailure(); got != "" {
			f.t.Errorf("got the failure %q with a valid token", got)
		}
	}
	forEachTracker(t, test)
	t.Run("public project", func(t *testing.T) {
		runTracker(t, "jira_cloud", func(f *trackerFixture) {
			f.tracker.IsPublic = true
			test(f)
		})
	})
}

func TestTrustedAccountThatJiraRejects(t *testing.T) {
	runTracker(t, "jira_cloud", func(f *trackerFixture) {
		f.tracker.Locked = []string{"cho"}
		f.connectTracker(store.AssignmentsWrite)
		f.createIssues(make([]deskmock.Issue, 9)...)
		f.wantAssignees("ana", "ben", "", "ana", "ben", "", "ana", "ben", "ana")
		f.wantFailedItems(ticketItem("SUP-3"), ticketItem("SUP-6"))
		if item, _ := store.First(f.Latest().FailedItems.All()); !strings.Contains(item.Detail, "cannot be assigned issues") {
			f.t.Errorf("got %q, want Jira's message", item.Detail)
		}
		f.setAccount("cho", "")
		f.settle()
		takers := slices.Concat(f.tracker.Assignees(3), f.tracker.Assignees(6))
		slices.Sort(takers) // the two tickets are synced concurrently
		if !slices.Equal(takers, []string{"ana", "ben"}) {
			f.t.Errorf("got the assignees %q for Cho's tickets, want ana and ben", takers)
		}
		f.wantFailedItems()
	})
}

func TestCustomersAndPreviewsInGitLab(t *testing.T) {
	runTracker(t, "gitlab", func(f *trackerFixture) {
		f.connectTracker(store.AssignmentsWrite)
		emailFrom := func(sender string) deskmock.Issue {
			return deskmock.Issue{Author: "support-bot", ReplyTo: sender, IsPrivate: true}
		}
		f.createIssues(emailFrom("kim@customer.example"), emailFrom("lee@customer.example"), emailFrom("kim@customer.example"),
			emailFrom(""), emailFrom("a@c.example, b@c.example"), deskmock.Issue{Author: "dev"}, deskmock.Issue{Author: "dev"})
		var contacts []store.ContactHandle
		for i, want := range []int{0, 1, 0, 3, 4, 5, 5} { // the first issue with the same contact
			row := f.conversationOf(i + 1)
			contacts = append(contacts, row.Contact)
			if got := slices.Index(contacts, row.Contact); got != want || row.Contact == 0 {
				f.t.Errorf("issue %d: got the contact of issue %d, want that of issue %d", i+1, got+1, want+1)
			}
			if _, got := f.Latest().Previews.Get(row.Handle); got != (i >= 5) {
				f.t.Errorf("issue %d has a preview: %t", i+1, got)
			}
		}
	})
}

func TestTransferredIssueClosesWithoutAFailure(t *testing.T) {
	runTracker(t, "github", func(f *trackerFixture) {
		f.connectTracker(store.AssignmentsWrite)
		f.createIssues(deskmock.Issue{}, deskmock.Issue{})
		f.tracker.Move(1)
		f.reassign(1, "cho")
		f.wait(5 * time.Second)
		f.wantStatus(1, store.StatusClosed)
		f.wantFailedItems()
	})
}

func TestRenamedRepositoryClosesNothing(t *testing.T) {
	runTracker(t, "github", func(f *trackerFixture) {
		f.connectTracker(store.AssignmentsWrite)
		f.createIssues(deskmock.Issue{})
		f.tracker.WithLock(func() { f.tracker.IsRenamed = true })
		f.reassign(1, "cho")
		f.wait(30 * time.Minute)
		f.wantStatus(1, store.StatusOpen)
		connector, _ := f.Latest().Connectors.ByID("support")
		if got := LastPoll(f.Latest(), connector.Handle).Detail; !strings.Contains(got, "renamed") {
			f.t.Errorf("got the failure %q, want advice about a rename", got)
		}
	})
}

func (f *trackerFixture) countRequests(during func()) (count int) {
	f.tracker.WithLock(func() { f.tracker.Requests = 0 })
	during()
	f.tracker.WithLock(func() { count = f.tracker.Requests })
	return count
}

func TestGitHubRateLimitIsAwaited(t *testing.T) {
	runTracker(t, "github", func(f *trackerFixture) {
		f.connectTracker(store.AssignmentsWrite)
		f.createIssues(deskmock.Issue{})
		wantReason := func(want string) {
			f.t.Helper()
			if got, _ := store.First(f.Latest().HelpDesks.All()); got.Reason != want {
				f.t.Errorf("the connector fails with %q, want %q", got.Reason, want)
			}
		}
		f.tracker.WithLock(func() { f.tracker.LimitedUntil = time.Now().Add(40 * time.Minute) })
		f.reassign(1, "cho")
		wantReason("")
		f.tracker.Create(deskmock.Issue{})
		if got := f.countRequests(func() { f.wait(39 * time.Minute) }); got > 3*MaxRequestsPerDesk {
			f.t.Errorf("got %d requests while none remained, want a few every 15 minutes", got)
		}
		f.wantFailedItems()
		wantReason("refused")
		f.wait(2 * time.Minute)
		f.wantAssignees("cho", "ben")
		wantReason("")
	})
}

// TestGitHubRequestsPerHour checks the figures in the manual.
func TestGitHubRequestsPerHour(t *testing.T) {
	tier.Require(t, tier.All)
	runTracker(t, "github", func(f *trackerFixture) {
		const quietHour, perHundredUsers, perTicket, tickets = 420, 12, 12, 20
		f.connectTracker(store.AssignmentsWrite)
		f.createIssues(deskmock.Issue{})
		quiet := f.countRequests(func() { f.wait(time.Hour) })
		if want := quietHour + 19*perHundredUsers; quiet > want {
			f.t.Errorf("got %d requests in a quiet hour, want at most %d", quiet, want)
		}
		busy := f.countRequests(func() {
			for range tickets {
				f.tracker.Create(deskmock.Issue{})
				advanceTime(time.Hour / tickets)
			}
		})
		if got := (busy - quiet) / tickets; got > perTicket {
			f.t.Errorf("got %d requests for each ticket, want at most %d", got, perTicket)
		}
	})
}
