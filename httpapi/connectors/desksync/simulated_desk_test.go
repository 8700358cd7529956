package desksync

import (
	"errors"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"strings"
	"time"

	"github.com/rondohq/rondo/httpapi/connectors/helpdesk/deskmock"
)

// A simulatedDesk is a mock help desk on a simulated network. Its requests take virtual time, and while it
// is flaky some fail or lose their response. Desk.WithLock also guards its own fields.
type simulatedDesk struct {
	*deskmock.Desk

	random       *rand.Rand
	flaky        bool
	statusesFail int      // the status of Zendesk's Agent Availability API, if set
	membersFail  int      // likewise, for the members of Chatwoot's inboxes
	hidesAgents  bool     // Chatwoot's list of agents is empty
	webhooks     [][]byte // not delivered yet
}

func newSimulatedDesk(kind string, seed uint64) *simulatedDesk {
	d := &simulatedDesk{Desk: deskmock.New(kind), random: rand.New(rand.NewPCG(seed, 2))}
	d.OnWebhook = func(body []byte) { d.webhooks = append(d.webhooks, body) }
	return d
}

func (d *simulatedDesk) create(customer, source int, assignee string) *deskmock.Ticket {
	return d.CreateTicket(deskmock.Ticket{Customer: customer, Source: source, Assignee: assignee})
}

// RoundTrip implements http.RoundTripper. Only Zendesk has a conditional update. Elsewhere no client
// can protect a change made between its read and its write, so writes take no time.
func (d *simulatedDesk) RoundTrip(r *http.Request) (*http.Response, error) {
	var latency time.Duration
	var status int
	var lost, isEmpty bool
	d.WithLock(func() {
		latency = time.Duration(d.random.IntN(400)) * time.Millisecond
		fault := d.random.IntN(20)
		if lost = d.flaky && fault == 1; d.flaky && fault == 0 {
			status = http.StatusBadGateway
		} else if strings.HasSuffix(r.URL.Path, "agent_availabilities") {
			status = d.statusesFail
		} else if strings.HasSuffix(r.URL.Path, "/assignable_agents") {
			status = d.membersFail
		}
		isEmpty = d.hidesAgents && strings.HasSuffix(r.URL.Path, "/agents")
	})
	if d.Kind == "zendesk" || r.Method == http.MethodGet {
		time.Sleep(latency) //nolint:forbidigo // virtual time
	}
	w := httptest.NewRecorder()
	if err := r.Context().Err(); err != nil {
		return nil, err
	}
	if isEmpty {
		_, _ = w.WriteString("[]")
		return w.Result(), nil
	}
	if status != 0 {
		w.WriteHeader(status)
		return w.Result(), nil
	}
	if d.ServeHTTP(w, r); lost {
		return nil, errors.New("the response was lost")
	}
	return w.Result(), nil
}
