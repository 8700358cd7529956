package httpapi

import (
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// newUndoFixture has the unanswered conversation c1, with a reply target of one minute. If it is not queued, A has it.
func newUndoFixture(t *testing.T, isQueued bool) queueFixture {
	d := newQueueFixture(t)
	d.send("PUT", "/v1/teams/t", `{"name":"T","members":[{"agent":"a"},{"agent":"b"}],"service_level":{"within_seconds":60}}`)
	if isQueued {
		d.send("PUT", "/v1/agents/a/presence", `{"status":"away"}`)
		d.send("PUT", "/v1/agents/b/presence", `{"status":"away"}`)
	}
	d.send("POST", "/v1/conversations", `{"id":"c1","inbox":"i","contact":"p"}`)
	return d
}

func (d queueFixture) wantInTimeline(phrases ...string) {
	d.t.Helper()
	got := doRequest(d.h, "GET", "/v1/conversations/c1/story?text", "").body
	for _, want := range phrases {
		if !strings.Contains(got, want) {
			d.t.Errorf("the timeline lacks %q:\n%s", want, got)
		}
	}
}

func TestUndoingJunkRestoresTheWait(t *testing.T) {
	type replyTarget struct {
		Deadline string
		Breached bool
		EndedAt  string `json:"ended_at"`
	}
	for _, c := range []struct {
		name          string
		isQueued      bool
		waited        time.Duration
		method, path  string
		keepsDeadline bool
		wantReply     int
	}{
		{"assigned", false, 15 * time.Second, "DELETE", "junk", true, 20},
		{"queued", true, 15 * time.Second, "DELETE", "junk", true, 20},
		{"overdue", false, 70 * time.Second, "DELETE", "junk", true, 75},
		{"reopened without an undo", false, 15 * time.Second, "POST", "reopen", false, 2},
	} {
		t.Run(c.name, func(t *testing.T) {
			d := newUndoFixture(t, c.isQueued)
			readTarget := func() replyTarget {
				return getReport[struct {
					Target replyTarget `json:"service_level"`
				}](t, d.h, "/v1/conversations/c1").Target
			}
			d.advanceTime(c.waited)
			d.send("PUT", "/v1/contacts/other", `{"name":"Other"}`) // runs the timers
			before := readTarget()
			d.send("PUT", "/v1/conversations/c1/junk", `{}`)
			d.advanceTime(3 * time.Second)
			d.send(c.method, "/v1/conversations/c1/"+c.path, "")
			if after := readTarget(); before.Deadline == "" || (after == before) != c.keepsDeadline {
				t.Errorf("the reply target was %+v, and is %+v", before, after)
			}
			d.advanceTime(2 * time.Second)
			d.send("POST", "/v1/conversations/c1/messages", `{"id":"R","direction":"outbound"}`, rest.ActorHeader, "agent:a")
			if got := *getReport[waitingReportJSON](t, d.h, "/v1/reports/waiting").All.FirstReply.Longest; got != c.wantReply {
				t.Errorf("the first response time is %d s, want %d s", got, c.wantReply)
			}
		})
	}
}

func TestTimelineNamesJunkAndItsUndo(t *testing.T) {
	d := newQueueFixture(t)
	d.send("POST", "/v1/contacts/p/assign", `{"team":"t","keep_open":true}`)
	path := "/v1/conversations/" + getReport[struct{ Items []struct{ ID string } }](t, d.h, "/v1/conversations").Items[0].ID
	d.send("PUT", path+"/junk", `{"block":true}`)
	d.send("DELETE", path+"/junk", "")
	d.send("POST", path+"/close", "")
	got := doRequest(d.h, "GET", path+"/story?text", "").body
	for _, want := range []string{
		"Marked as junk. A was removed as the contact's owner. The contact was blocked.",
		"Marked as junk", "Marked as not junk", "Returned to A.",
	} {
		if strings.Count(got, want) != 1 {
			t.Errorf("the timeline must have %q once:\n%s", want, got)
		}
	}
}

func TestFairnessOmitsUndoneActions(t *testing.T) {
	for _, c := range []struct {
		name, method, path, body string
		isQueued                 bool
	}{
		{"claim", "POST", "claim", `{"agent":"a"}`, true},
		{"assignment", "PUT", "assignee", `{"agent":"b"}`, false},
		{"transfer", "PUT", "team", `{"team":"empty","reassign":true}`, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			d := newUndoFixture(t, c.isQueued)
			count := func() (n int) {
				type agentFigures struct {
					Work struct {
						ByHand   int `json:"by_hand"`
						PassedOn int `json:"passed_on"`
					}
					Actions []struct{ Times int }
				}
				for _, agent := range getReport[struct{ Agents []agentFigures }](t, d.h, "/v1/reports/turns").Agents {
					n += agent.Work.ByHand + agent.Work.PassedOn
					for _, action := range agent.Actions {
						n += action.Times
					}
				}
				return n
			}
			d.send(c.method, "/v1/conversations/c1/"+c.path, c.body, rest.ActorHeader, "agent:a")
			if got := count(); got < 2 {
				t.Errorf("the report counts %v, want the move and the action", got)
			}
			moments := getReport[struct{ Moments []struct{ ID string } }](t, d.h, "/v1/conversations/c1/story").Moments
			d.send("POST", "/v1/decisions/"+moments[len(moments)-1].ID+"/undo", `{}`, rest.ActorHeader, "agent:a")
			if got := count(); got != 0 {
				t.Errorf("after the undo, the report counts %v, want 0", got)
			}
			d.wantInTimeline("Last decision undone by A.")
		})
	}
}
