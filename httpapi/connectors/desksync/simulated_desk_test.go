package desksync

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

type object = map[string]any

// A simulatedTicket is a ticket of a simulatedDesk. Its status is in the provider's terms.
type simulatedTicket struct {
	id, customer, source int
	assignee, status     string
	created, updated     time.Time
	version              int
}

func (t simulatedTicket) String() string {
	return fmt.Sprintf("#%d (source %d, %s, assignee %q)", t.id, t.source, t.status, t.assignee)
}

// A simulatedDesk is an in-memory Zendesk, Chatwoot or Intercom with the agents 7, 8 and 9. Its requests
// take virtual time, and while it is flaky some fail or lose their response.
type simulatedDesk struct {
	kind string

	mu       sync.Mutex
	random   *rand.Rand
	flaky    bool
	private  int // the ticket that the token may not read
	tickets  []*simulatedTicket
	webhooks [][]byte // not delivered yet
	serial   int
	requests int
	written  func(*simulatedTicket) // called before each assignment through the API
}

func (d *simulatedDesk) locked(do func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	do()
}

// RoundTrip implements http.RoundTripper. Only Zendesk has a conditional update. Elsewhere no client
// can protect a change made between its read and its write, so writes take no time.
func (d *simulatedDesk) RoundTrip(r *http.Request) (*http.Response, error) {
	var latency time.Duration
	var fault int
	d.locked(func() { latency, fault = time.Duration(d.random.IntN(400))*time.Millisecond, d.random.IntN(20) })
	if d.kind == "zendesk" || r.Method == http.MethodGet {
		time.Sleep(latency) //tidy:sleep virtual time
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.requests++
	w := httptest.NewRecorder()
	if err := r.Context().Err(); err != nil {
		return nil, err
	}
	if d.flaky && fault == 0 {
		w.WriteHeader(http.StatusBadGateway)
		return w.Result(), nil
	}
	status, body := d.serve(r)
	if d.flaky && fault == 1 {
		return nil, errors.New("the response was lost")
	}
	w.WriteHeader(status)
	err := json.NewEncoder(w).Encode(body)
	return w.Result(), err
}

func (d *simulatedDesk) serve(r *http.Request) (status int, body any) {
	if d.kind == "intercom" {
		return d.serveIntercom(r)
	}
	agents := []object{{"id": 7, "email": "chris@example.com"}, {"id": 8, "email": "dana@example.com"}, {"id": 9, "email": "eve@example.com"}}
	path := strings.Split(strings.TrimSuffix(strings.TrimPrefix(strings.TrimPrefix(r.URL.Path, "/api/v2/"), "/api/v1/accounts/3/"), ".json"), "/")
	switch {
	case path[0] == "users":
		return http.StatusOK, object{"users": agents}
	case path[0] == "agents":
		return http.StatusOK, agents
	case path[0] == "search":
		since, _ := time.Parse(time.RFC3339, strings.TrimPrefix(r.URL.Query().Get("query"), "updated>"))
		return http.StatusOK, object{"results": d.list(since)}
	case path[0] == "conversations" && len(path) == 1 && r.URL.Query().Get("page") == "1":
		return http.StatusOK, object{"data": object{"payload": d.list(time.Time{})}}
	case path[0] == "conversations" && len(path) == 1:
		return http.StatusOK, object{"data": object{"payload": []object{}}}
	case len(path) == 1:
		return http.StatusOK, object{}
	}
	n, _ := strconv.Atoi(path[1])
	t := d.tickets[n-1]
	switch {
	case n == d.private:
		return http.StatusForbidden, object{"error": "Forbidden"}
	case t.status == "deleted":
		return http.StatusNotFound, object{"error": "RecordNotFound"}
	case r.Method != http.MethodGet:
		return d.update(t, r)
	case d.kind == "zendesk":
		return http.StatusOK, object{"ticket": d.view(t)}
	default:
		return http.StatusOK, d.view(t)
	}
}

func (d *simulatedDesk) update(t *simulatedTicket, r *http.Request) (status int, body any) {
	var change struct {
		Assignee json.Number `json:"assignee_id"`
		Ticket   struct {
			Assignee json.Number `json:"assignee_id"`
			Stamp    string      `json:"updated_stamp"`
		} `json:"ticket"`
	}
	if err := json.NewDecoder(r.Body).Decode(&change); err != nil {
		return http.StatusBadRequest, nil
	}
	if d.kind == "zendesk" && change.Ticket.Stamp != d.view(t)["updated_at"] {
		return http.StatusConflict, object{"error": "UpdateConflict"}
	}
	d.written(t)
	d.assign(t, strings.TrimPrefix(string(cmp.Or(change.Assignee, change.Ticket.Assignee)), "0"))
	if d.kind == "zendesk" {
		return http.StatusOK, object{"ticket": d.view(t)}
	}
	return http.StatusOK, t.user()
}

// assigneeID returns the assignee's id as a JSON number, or nil.
func (t simulatedTicket) assigneeID() any {
	if t.assignee == "" {
		return nil
	}
	return json.Number(t.assignee)
}

// user returns the assignee as Chatwoot shows them, or nil.
func (t simulatedTicket) user() object {
	if t.assignee == "" {
		return nil
	}
	return object{"id": t.assigneeID()}
}

func (d *simulatedDesk) list(since time.Time) []object {
	list := []object{}
	for _, t := range slices.SortedStableFunc(slices.Values(d.tickets), func(a, b *simulatedTicket) int { return b.updated.Compare(a.updated) }) {
		if t.status != "deleted" && t.updated.After(since) {
			list = append(list, d.view(t))
		}
	}
	return list
}

func (d *simulatedDesk) view(t *simulatedTicket) object {
	switch d.kind {
	case "intercom":
		return intercomView(t)
	case "zendesk":
		return object{
			"id": t.id, "status": t.status, "assignee_id": t.assigneeID(), "requester_id": t.customer, "submitter_id": t.customer, "group_id": t.source,
			"created_at": t.created.Format(time.RFC3339), "updated_at": t.updated.Add(time.Duration(t.version)).Format(time.RFC3339Nano),
		}
	}
	meta := object{"sender": object{"id": t.customer}}
	if t.assignee != "" {
		meta["assignee"] = t.user()
	}
	if t.status == "pending" && t.assignee == "" {
		meta["assignee"], meta["assignee_type"] = object{"id": 7}, "AgentBot" // bots are numbered separately
	}
	return object{"id": t.id, "inbox_id": t.source, "status": t.status, "meta": meta, "created_at": t.created.Unix(), "last_activity_at": t.updated.Unix()}
}

// changed queues the webhook for a change. event and field are its Zendesk and Chatwoot names;
// an empty field means a customer's message.
func (d *simulatedDesk) changed(t *simulatedTicket, event, field string, detail object) {
	d.serial++
	t.version, t.updated = t.version+1, time.Now()
	now := t.updated.Format(time.RFC3339)
	body := object{"type": "zen:event-type:ticket." + event, "id": fmt.Sprint(d.serial), "account_id": 1, "time": now, "detail": d.view(t), "event": detail}
	switch {
	case d.kind == "zendesk":
	case d.kind == "intercom":
		body = d.intercomWebhook(t, event)
	case t.status == "deleted":
		return // Chatwoot has no webhook for it
	case field == "":
		body = object{"event": "message_created", "id": d.serial, "message_type": "incoming", "created_at": now, "account": object{"id": 3}, "conversation": d.view(t)}
	default:
		body = d.view(t)
		body["event"], body["updated_at"], body["account"], body["changed_attributes"] = "conversation_updated", now, object{"id": 3}, []object{{field: d.serial}}
	}
	raw, _ := json.Marshal(body)
	d.webhooks = append(d.webhooks, raw)
}

func (d *simulatedDesk) create(customer, source int, status, assignee string) *simulatedTicket {
	t := &simulatedTicket{id: len(d.tickets) + 1, customer: customer, source: source, status: status, assignee: assignee, created: time.Now()}
	d.tickets = append(d.tickets, t)
	d.changed(t, "created", "", nil)
	return t
}

func (d *simulatedDesk) assign(t *simulatedTicket, agent string) {
	if d.kind == "chatwoot" && t.status == "pending" && t.assignee == "" && agent != "" {
		t.status = "open"
	}
	t.assignee = agent
	d.changed(t, "agent_assignment_changed", "assignee_id", object{"current": agent})
}

func (d *simulatedDesk) setStatus(t *simulatedTicket, status string) {
	event := "status_changed"
	if t.status = status; status == "deleted" {
		event = "marked_as_spam"
	}
	d.changed(t, event, "status", object{"current": status})
}

func (d *simulatedDesk) write(t *simulatedTicket) {
	if t.status != "open" && (d.kind == "zendesk" || t.status != "pending") {
		d.setStatus(t, "open")
	}
	d.changed(t, "comment_added", "", object{"comment": object{"id": d.serial, "is_public": true, "author": object{"id": t.customer, "is_staff": false}}})
}
