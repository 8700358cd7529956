package mailbox

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/scripts/tier"
)

// advanceClock advances the virtual clock and waits until all goroutines are idle.
func advanceClock(d time.Duration) time.Time {
	time.Sleep(d) //nolint:forbidigo // virtual time
	synctest.Wait()
	return time.Now()
}

func TestGraphReadsNewMailAndReplies(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, g := newGraphFixture(t)
		g.addMail("inbox", "old", time.Now().Add(-time.Minute))
		g.addMail("inbox", "kim", advanceClock(time.Second))
		f.poll()
		f.wantMessages("kim")

		g.addMail("sentitems", "kim", advanceClock(time.Minute))
		g.addMail("inbox", "kim", advanceClock(time.Minute), object{"name": "Auto-Submitted", "value": "auto-replied"})
		g.addMail("inbox", "news", advanceClock(time.Minute), object{"name": "precedence", "value": "bulk"})
		g.addMail("inbox", "kim", advanceClock(time.Minute),
			object{"name": "Precedence", "value": "bulk"}, object{"name": "Subject", "value": "Out of office"})
		g.addMail("inbox", "rondo", advanceClock(time.Minute), object{"name": "X-Rondo-Notification", "value": "yes"})
		g.addMail("inbox", "lou", advanceClock(time.Minute))
		g.token = "revoked"
		f.poll()
		f.wantMessages("kim", "to kim", "(kim)", "(kim)", "lou")
		f.wantIdle()

		v := f.Latest()
		kim := slices.Collect(v.Conversations.All())[0]
		if ana, _ := v.Agents.ByID("ana"); kim.Assignment.Assignee != ana.Handle || !strings.Contains(fmt.Sprint(kim.Attributes), "outlook.office365.com") {
			t.Errorf("the conversation should belong to the agent who replied and link to Outlook: %+v", kim)
		}

		g.addMail("AQMkBilling", "backlog", advanceClock(time.Minute))
		advanceClock(time.Minute)
		f.changeSettings("folders", "Inbox, inbox/billing")
		g.addMail("AQMkBilling", "max", advanceClock(time.Second))
		f.poll()
		f.wantMessages("kim", "to kim", "(kim)", "(kim)", "lou", "max")
	})
}

// TestGraphRecordsEachMailOnce crashes leaders, expires delta links and waits out the idempotency
// keys at random.
func TestGraphRecordsEachMailOnce(t *testing.T) {
	seeds := uint64(8)
	if tier.Current() == tier.Short {
		seeds = 1
	}
	for seed := range seeds {
		synctest.Test(t, func(t *testing.T) {
			random := rand.New(rand.NewPCG(tier.Seed()+seed, 1))
			f, g := newGraphFixture(t)
			f.poll()
			var want []string
			for range 120 {
				switch name := fmt.Sprint("c", random.IntN(6)); random.IntN(8) {
				case 0, 1, 2:
					g.addMail("inbox", name, advanceClock(time.Second))
					want = append(want, name)
				case 3:
					if slices.Contains(want, name) {
						g.addMail("sentitems", name, advanceClock(time.Second))
						want = append(want, "to "+name)
					}
				case 4:
					f.pollAndCrash(random.IntN(6))
				case 5:
					clear(g.states)
				case 6:
					advanceClock([]time.Duration{time.Minute, 2 * time.Hour, 50 * time.Hour}[random.IntN(3)])
				case 7:
					f.poll()
				}
			}
			f.poll()
			f.wantMessages(want...)
			f.wantIdle()
		})
	}
}

func TestScanDoesNotRestoreAnErasedContact(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, g := newGraphFixture(t)
		g.addMail("inbox", "kim", advanceClock(time.Second))
		f.poll()
		v := f.Latest()
		row := slices.Collect(v.Conversations.All())[0]
		kim, _ := v.Contacts.Get(row.Contact)
		f.mustApply(fsm.CloseConversation{Conversation: row.ID}, fsm.EraseContact{Contact: kim.ID})
		advanceClock(72 * time.Hour)
		clear(g.states)
		f.poll()
		if v = f.Latest(); v.Conversations.Len() != 1 || strings.Contains(v.PollCursors.ByStream(f.connector().Handle, cursorStream).Position, "kim") {
			t.Errorf("%d conversations, or the cursor names the contact", v.Conversations.Len())
		}
	})
}

func TestGraphBacklogBeyondTheDeltaLimit(t *testing.T) {
	tier.Require(t, tier.All)
	synctest.Test(t, func(t *testing.T) {
		f, g := newGraphFixture(t)
		f.poll()
		var want []string
		for i := range maxDeltaResults + 10 {
			want = append(want, fmt.Sprint("c", i))
			g.addMail("inbox", want[i], advanceClock(time.Second))
		}
		f.poll()
		f.wantMessages(want...)
		f.wantIdle()
		f.wantMessages(want...)
	})
}

func TestGraphFailuresSayWhatToDo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, g := newGraphFixture(t)
		f.secrets["client_secret"] = ""
		f.wantFailure(reasonNotConfigured, "client_secret is missing")
		f.secrets["client_secret"] = "wrong"
		f.wantFailure(reasonUnauthorized, "enter a new client_secret")
		before := f.Latest().Index
		advanceClock(time.Minute)
		f.wantFailure(reasonUnauthorized, "AADSTS7000215")
		if f.Latest().Index != before {
			t.Error("a repeated failure wrote an entry")
		}

		g.addMail("inbox", "backlog", advanceClock(time.Minute))
		g.addMail("inbox", "kim", advanceClock(24*time.Hour))
		f.secrets["client_secret"], g.status = "hush", http.StatusForbidden
		f.changeSettings()
		f.wantFailure(reasonForbidden, "Mail.ReadBasic.All")
		g.status = 0
		f.poll()
		f.wantMessages("kim")

		f.mustApply(fsm.CloseConversation{Conversation: slices.Collect(f.Latest().Conversations.All())[0].ID})
		state := f.Latest().Clone()
		inbox, _ := state.Inboxes.ByID("mail")
		inbox.Removed = true // earlier releases allowed deleting a connector's inbox
		state.Inboxes.Put(inbox)
		f.mu.Lock()
		f.state = state
		f.mu.Unlock()
		g.addMail("inbox", "lou", advanceClock(time.Minute))
		f.poller.poll(t.Context())
		f.wantFailure(reasonNotCommitted, "recreate it")
		f.mustApply(fsm.PutInbox{ID: "mail", Name: "Mail"})
		f.poll()
		f.wantMessages("kim", "lou")

		f.changeSettings("folders", "Inbox/Nowhere")
		f.wantFailure(reasonNotFound, `no folder "Inbox/Nowhere"`)
		f.changeSettings("folders", "", "mailbox", "nobody@acme.example")
		f.wantFailure(reasonNotFound, "user principal name")
	})
}

func TestSupervisorLimitsItsRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, g := newGraphFixture(t)
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		go f.supervisor.Run(ctx)
		advanceClock(5 * time.Second)
		during := func(what string, d time.Duration, minimum, limit int, entries uint64) {
			t.Helper()
			g.mu.Lock()
			g.requests = 0
			g.mu.Unlock()
			before := f.Latest().Index
			advanceClock(d)
			g.mu.Lock()
			defer g.mu.Unlock()
			if wrote := f.Latest().Index - before; g.requests < minimum || g.requests > limit || wrote != entries {
				t.Errorf("%s: %d requests and %d entries, want %d to %d and %d", what, g.requests, wrote, minimum, limit, entries)
			}
		}
		respond := func(status int) {
			g.mu.Lock()
			defer g.mu.Unlock()
			g.status = status
		}
		during("idle", 10*time.Minute, 40, 40, 0)
		respond(http.StatusTooManyRequests)
		during("throttled for ten minutes", 10*time.Minute, 1, 1, 0)
		respond(http.StatusServiceUnavailable)
		during("unavailable", 20*time.Minute, 5, 10, 1)
		respond(0)
		during("recovered", 6*time.Minute, 2, 24, 1)
		f.mustApply(fsm.PauseOutgoing{})
		advanceClock(2 * time.Second)
		during("paused", 2*time.Minute, 0, 0, 0)
		f.mustApply(fsm.ResumeOutgoing{})
		during("resumed", 10*time.Second, 3, 3, 0)
		f.mustApply(fsm.DeleteConnector{ID: "mail"})
		advanceClock(2 * time.Second)
		during("deleted", 2*time.Minute, 0, 0, 0)
	})
}
