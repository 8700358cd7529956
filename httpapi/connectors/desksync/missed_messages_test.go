package desksync

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk/deskmock"
	"github.com/rondohq/rondo/httpapi/connectors/retry"
	"github.com/rondohq/rondo/httpapi/egress"
	"github.com/rondohq/rondo/httpapi/leaderloop/onenode"
	"github.com/rondohq/rondo/httpapi/pipehttp"
)

func TestTwilioResumesFromItsCursor(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var received atomic.Int32
		var twilio deskmock.Twilio
		for range 2 * deskmock.TwilioPageSize {
			twilio.Add(deskmock.SMS{Customer: "+15550111", At: time.Now().Add(-2 * fetchOverlap)})
		}
		server := pipehttp.NewServer(&twilio)
		t.Cleanup(server.Close)
		hosts, err := egress.ParseAllowlist([]string{strings.TrimPrefix(server.URL, "http://")})
		c := onenode.New()
		if err == nil {
			err = c.Apply("agent:boss", fsm.BeginTerm{Node: "n1", Term: 1, ClusterID: "test"}, fsm.PutInbox{ID: "sms", Name: "SMS"},
				fsm.PutConnector{ID: "sms", Name: "SMS", Kind: "twilio", Inbox: "sms", Settings: map[string]string{"api": server.URL, "account": deskmock.TwilioAccount, "numbers": deskmock.TwilioNumber}})
		}
		if err != nil {
			t.Fatal(err)
		}
		connector, _ := c.Latest().Connectors.ByID("sms")
		pollAsNewLeader := func(wantRequests, wantReceived int32, wantEntries uint64) {
			t.Helper()
			s := New(Options{
				Cluster: c, Hosts: hosts, Transport: server.Client().Transport, DecryptSecret: func(store.Connector, string) (string, error) { return "tok", nil },
				Receive: func(context.Context, store.Connector, []byte) error { received.Add(1); return nil },
			})
			before := c.Latest().Index
			s.fetchMissedMessages(t.Context(), s.accountFor(connector))
			if made, got, entries := twilio.Requests.Swap(0), received.Swap(0), c.Latest().Index-before; made != wantRequests || got != wantReceived || entries != wantEntries {
				t.Errorf("%d requests, %d messages and %d log entries; want %d, %d and %d", made, got, entries, wantRequests, wantReceived, wantEntries)
			}
		}
		pollAsNewLeader(0, 0, 1)
		if c.Latest().PollCursors.ByStream(connector.Handle, missedStream).Position == "" {
			t.Fatal("the first poll stored no cursor")
		}
		pollAsNewLeader(1, 0, 0)
		twilio.Add(deskmock.SMS{Customer: "+15550111", At: time.Now()})
		time.Sleep(time.Millisecond) //nolint:forbidigo // virtual time; the position has a resolution of a millisecond
		pollAsNewLeader(1, 1, 1)
	})
}

func TestTwilioFetchesForTheNumbersThatItHasLearned(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var twilio deskmock.Twilio
		server := pipehttp.NewServer(&twilio)
		t.Cleanup(server.Close)
		c := onenode.New()
		put := fsm.PutConnector{ID: "sms", Name: "SMS", Kind: "twilio", Inbox: "sms", Settings: map[string]string{"api": server.URL}}
		begin := fsm.BeginTerm{Node: "n1", Term: 1, ClusterID: "test"}
		if err := c.Apply("agent:boss", begin, fsm.PutInbox{ID: "sms", Name: "SMS"}, put); err != nil {
			t.Fatal(err)
		}
		received := 0
		s := New(Options{
			Cluster: c, Transport: server.Client().Transport,
			Hosts:         store.Must(egress.ParseAllowlist([]string{strings.TrimPrefix(server.URL, "http://")})),
			DecryptSecret: func(store.Connector, string) (string, error) { return deskmock.Token, nil },
			Receive:       func(context.Context, store.Connector, []byte) error { received++; return nil },
		})
		account := func() *account {
			connector, _ := c.Latest().Connectors.ByID("sms")
			return s.accountFor(connector)
		}
		if account().isFetchDue() {
			t.Fatal("a fetch is due before the first message")
		}
		note := fsm.ConnectorNote{ID: "sms", Event: true, Account: deskmock.TwilioAccount, Number: deskmock.TwilioNumber}
		if err := c.Apply("system:node", fsm.NoteConnectors{Notes: []fsm.ConnectorNote{note}}); err != nil {
			t.Fatal(err)
		}
		twilio.Add(deskmock.SMS{Customer: "+15550111", At: time.Now()})
		if !account().isFetchDue() {
			t.Fatal("no fetch is due after the first message")
		}
		s.fetchMissedMessages(t.Context(), account())
		if received != 1 {
			t.Errorf("got %d messages, want 1", received)
		}
	})
}

func TestSkippedTicketKeepsItsMissedMessages(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, desk := newClusterWithLinkedTicket(t, store.AssignmentsWrite)
		advanceClock(time.Hour)
		connector, _ := c.Latest().Connectors.ByID("cw")
		c.mustApply(fsm.NoteHelpDesk{Connector: "cw", CaughtUpMs: time.Now().UnixMilli()})
		desk.WithLock(func() {
			desk.AddCustomerMessage(desk.ticket)
			desk.ticket.Forbidden = true
		})
		messages := 0
		s := New(Options{
			Cluster: c, Transport: handlerTransport{desk}, DecryptSecret: func(store.Connector, string) (string, error) { return deskmock.Token, nil },
			Receive: func(_ context.Context, _ store.Connector, body []byte) error {
				messages += strings.Count(string(body), "message_created")
				return nil
			},
		})
		fetch := func() {
			advanceClock(fetchInterval)
			s.fetchMissedMessages(t.Context(), s.accountFor(connector))
		}
		for range retry.ShowAfterAttempts + 1 {
			fetch()
		}
		if got := c.failedItems(); len(got) != 1 || MissedMessagesFetchedUntilMs(c.Latest(), connector.Handle) != time.Now().UnixMilli() || messages != 0 {
			t.Fatalf("the position must move on past one stored ticket; the failed items are %q after %d messages", got, messages)
		}
		desk.WithLock(func() { desk.ticket.Forbidden = false })
		if fetch(); len(c.failedItems()) != 0 || messages != 1 {
			t.Errorf("after the fix, %d messages were fetched, and the failed items are %q", messages, c.failedItems())
		}
	})
}

// handlerTransport serves requests without a network.
type handlerTransport struct{ http.Handler }

func (d handlerTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	response := httptest.NewRecorder()
	d.ServeHTTP(response, r)
	return response.Result(), nil
}
