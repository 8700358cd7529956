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
)

// pass advances the virtual clock.
func pass(d time.Duration) time.Time {
	time.Sleep(d) //tidy:sleep virtual time
	synctest.Wait()
	return time.Now()
}

func TestGraphReadsNewMailAndReplies(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, g := newGraphFixture(t)
		g.add("inbox", "old", time.Now().Add(-time.Minute))
		g.add("inbox", "kim", pass(time.Second))
		f.poll()
		f.want("kim")

		g.add("sentitems", "kim", pass(time.Minute))
		g.add("inbox", "kim", pass(time.Minute), object{"name": "Auto-Submitted", "value": "auto-replied"})
		g.add("inbox", "news", pass(time.Minute), object{"name": "precedence", "value": "bulk"})
		g.add("inbox", "lou", pass(time.Minute))
		g.token = "revoked"
		f.poll()
		f.want("kim", "to kim", "(kim)", "lou")
		f.wantIdle()

		v := f.Latest()
		kim := slices.Collect(v.Conversations.All())[0]
		if ana, _ := v.Agents.ByID("ana"); kim.Assignment.Assignee != ana.Handle || !strings.Contains(fmt.Sprint(kim.Attributes), "outlook.office365.com") {
			t.Errorf("the conversation should belong to the agent who replied and link to Outlook: %+v", kim)
		}

		g.add("AQMkBilling", "backlog", pass(time.Minute))
		pass(time.Minute)
		f.set("folders", "Inbox, inbox/billing")
		g.add("AQMkBilling", "max", pass(time.Second))
		f.poll()
		f.want("kim", "to kim", "(kim)", "lou", "max")
	})
}

// TestGraphRecordsEachMailOnce crashes leaders, expires delta links and waits out the idempotency
// keys at random.
func TestGraphRecordsEachMailOnce(t *testing.T) {
	seeds := uint64(8)
	if testing.Short() {
		seeds = 1
	}
	for seed := range seeds {
		synctest.Test(t, func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 1))
			f, g := newGraphFixture(t)
			f.poll()
			var want []string
			for range 120 {
				switch name := fmt.Sprint("c", random.IntN(6)); random.IntN(8) {
				case 0, 1, 2:
					g.add("inbox", name, pass(time.Second))
					want = append(want, name)
				case 3:
					if slices.Contains(want, name) {
						g.add("sentitems", name, pass(time.Second))
						want = append(want, "to "+name)
					}
				case 4:
					f.pollAndCrash(random.IntN(6))
				case 5:
					clear(g.states)
				case 6:
					pass([]time.Duration{time.Minute, 2 * time.Hour, 50 * time.Hour}[random.IntN(3)])
				case 7:
					f.poll()
				}
			}
			f.poll()
			f.want(want...)
			f.wantIdle()
		})
	}
}

func TestScanDoesNotRestoreAnErasedContact(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, g := newGraphFixture(t)
		g.add("inbox", "kim", pass(time.Second))
		f.poll()
		v := f.Latest()
		row := slices.Collect(v.Conversations.All())[0]
		kim, _ := v.Contacts.Get(row.Contact)
		f.do(fsm.CloseConversation{Conversation: row.ID}, fsm.EraseContact{Contact: kim.ID})
		pass(72 * time.Hour)
		clear(g.states)
		f.poll()
		if v = f.Latest(); v.Conversations.Len() != 1 || strings.Contains(v.PollCursors.At(f.connector().Handle, stream).Position, "kim") {
			t.Errorf("%d conversations, or the cursor names the contact", v.Conversations.Len())
		}
	})
}

func TestGraphBacklogBeyondTheDeltaLimit(t *testing.T) {
	if testing.Short() {
		t.Skip("long test: run scripts/test --all")
	}
	synctest.Test(t, func(t *testing.T) {
		f, g := newGraphFixture(t)
		f.poll()
		var want []string
		for i := range maxDeltaResults + 10 {
			want = append(want, fmt.Sprint("c", i))
			g.add("inbox", want[i], pass(time.Second))
		}
		f.poll()
		f.want(want...)
		f.wantIdle()
		f.want(want...)
	})
}

func TestGraphFailuresSayWhatToDo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, g := newGraphFixture(t)
		f.secrets["client_secret"] = ""
		f.wantFailure(notSetUp, "client_secret is missing")
		f.secrets["client_secret"] = "wrong"
		f.wantFailure(unauthorized, "enter a new client_secret")
		before := f.Latest().Index
		pass(time.Minute)
		f.wantFailure(unauthorized, "AADSTS7000215")
		if f.Latest().Index != before {
			t.Error("a repeated failure wrote an entry")
		}

		g.add("inbox", "backlog", pass(time.Minute))
		g.add("inbox", "kim", pass(24*time.Hour))
		f.secrets["client_secret"], g.status = "hush", http.StatusForbidden
		f.set()
		f.wantFailure(forbidden, "Mail.ReadBasic.All")
		g.status = 0
		f.poll()
		f.want("kim")

		f.do(fsm.CloseConversation{Conversation: slices.Collect(f.Latest().Conversations.All())[0].ID}, fsm.DeleteInbox{Inbox: "mail"})
		g.add("inbox", "lou", pass(time.Minute))
		f.poller.poll(t.Context())
		f.wantFailure(notCommitted, "recreate it")
		f.do(fsm.PutInbox{ID: "mail", Name: "Mail"})
		f.poll()
		f.want("kim", "lou")

		f.set("folders", "Inbox/Nowhere")
		f.wantFailure(notFound, `no folder "Inbox/Nowhere"`)
		f.set("folders", "", "mailbox", "nobody@acme.example")
		f.wantFailure(notFound, "user principal name")
	})
}

func TestKeeperBoundsItsRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, g := newGraphFixture(t)
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		go f.keeper.Run(ctx)
		pass(5 * time.Second)
		during := func(what string, d time.Duration, least, most int, entries uint64) {
			t.Helper()
			g.mu.Lock()
			g.requests = 0
			g.mu.Unlock()
			before := f.Latest().Index
			pass(d)
			g.mu.Lock()
			defer g.mu.Unlock()
			if wrote := f.Latest().Index - before; g.requests < least || g.requests > most || wrote != entries {
				t.Errorf("%s: %d requests and %d entries, want %d to %d and %d", what, g.requests, wrote, least, most, entries)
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
		f.do(fsm.PauseOutgoing{})
		pass(2 * time.Second)
		during("paused", 2*time.Minute, 0, 0, 0)
		f.do(fsm.ResumeOutgoing{})
		during("resumed", 10*time.Second, 3, 3, 0)
		f.do(fsm.DeleteConnector{ID: "mail"})
		pass(2 * time.Second)
		during("deleted", 2*time.Minute, 0, 0, 0)
	})
}
