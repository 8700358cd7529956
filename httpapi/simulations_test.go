package httpapi

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/fsm/simulate"
	"github.com/rondohq/rondo/fsm/store"
)

func TestSimulationCoversWhatTheCallerSees(t *testing.T) {
	m := newFakeCluster(t)
	m.state.Semantics = store.Semantics
	h := newHandler(t, m)
	setUpTeamAndInbox(t, h)
	doRequest(h, "PUT", "/v1/inboxes/private", `{"name":"Private","access":[{"agent":"a"}],"assignment":{"mode":"rotation","team":"t"}}`)
	sendCustomerMessages(t, h, "i", 0, 10)
	sendCustomerMessages(t, h, "private", 10, 15)
	ask := func(actor, body string) (got simulationView, r testResponse) {
		for !got.Done {
			if r = doRequest(h, "POST", "/v1/simulations", body, actorHeader, actor); r.status != http.StatusOK || json.Unmarshal([]byte(r.body), &got) != nil {
				break
			}
		}
		return got, r
	}
	before := doRequest(h, "GET", "/v1/teams/t", "").body
	const draft = `{"changes":[{"method":"PATCH","path":"/v1/teams/t","body":{"capacity":{"open":1}}}]}`
	if got, r := ask("system:boss", draft); !got.Done || got.Result.Columns.Draft.Conversations != 15 || got.Result.Verdict != simulate.VerdictWorse {
		t.Errorf("without limits: %d %s", r.status, r.body)
	}
	if got, r := ask("agent:b", `{}`); !got.Done || got.Result.Columns.Actual.Conversations != 10 || got.Result.Fidelity.Decisions != 10 {
		t.Errorf("without access to an inbox: %d %s", r.status, r.body)
	}
	if _, r := ask("agent:b", draft); r.status != http.StatusForbidden {
		t.Errorf("a change that the caller may not make: %d %s", r.status, r.body)
	}
	if after := doRequest(h, "GET", "/v1/teams/t", "").body; after != before {
		t.Errorf("the team changed: %s", after)
	}
}

func TestOneBoundedJobAtATime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, started, worked := &api{stopping: t.Context()}, 0, time.Duration(0)
		poll := func(caller, body string) (jobProgress, error) {
			c := &request{ctx: t.Context(), route: &simulationRoutes[0], principal: Principal{Name: caller}, body: []byte(body)}
			progress, _, err := reportsStateOf(a).jobs.poll(a, c, func() (jobFunc, error) {
				started++
				return func(_ context.Context, pace simulate.Pace) (any, error) {
					for worked = 0; ; worked += jobPoll {
						time.Sleep(jobPoll) //tidy:sleep virtual time
						if err := pace(0.5); err != nil {
							return nil, err
						}
					}
				}, nil
			})
			return progress, err
		}
		expect := func(caller, body string, status, jobs int) {
			t.Helper()
			_, err := poll(caller, body)
			got, p := http.StatusOK, new(problem)
			if errors.As(err, &p) {
				got = p.body.Status
			}
			if got != status || started != jobs {
				t.Errorf("%s, %s: status %d after %d jobs, want %d after %d", caller, body, got, started, status, jobs)
			}
		}
		expect("ana", "first", http.StatusOK, 1)
		expect("ana", "first", http.StatusOK, 1)
		expect("ben", "first", http.StatusTooManyRequests, 1)
		expect("ana", "second", http.StatusOK, 2)
		time.Sleep(2 * jobIdleTimeout) //tidy:sleep virtual time
		began := time.Now()
		expect("ben", "first", http.StatusOK, 3)
		var err error
		for err == nil {
			_, err = poll("ben", "first")
		}
		if took := time.Since(began); !strings.Contains(fmt.Sprint(err), "longer than 10 minutes") || took > maxJobTime+jobIdleTimeout || 2*worked > took {
			t.Errorf("%v after %s, with %s of work", err, took, worked)
		}
	})
}
