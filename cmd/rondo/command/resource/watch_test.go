package resource

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// A streamingNode serves the requests of a watch, and sends an event for each string on its channel.
type streamingNode struct {
	mu     sync.Mutex
	open   int
	offer  string // the offer made to ann
	gone   bool
	events chan string // sent on the agent's event stream
}

func (n *streamingNode) set(change func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	change()
}

func (n *streamingNode) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	n.mu.Lock()
	open, gone, offer := n.open, n.gone, n.offer
	n.mu.Unlock()
	writef := func(format string, args ...any) { _, _ = fmt.Fprintf(w, format, args...) }
	switch path := r.URL.Path; {
	case path == "/v1/events":
		n.stream(w, r)
	case gone:
		w.WriteHeader(http.StatusNotFound)
		writef(`{"code":"not_found","title":"Not found"}`)
	case path == "/v1/agents/ann":
		writef(`{"id":"ann","presence":{"status":"available"},"teams":["sales","support"]}`)
	case path == "/v1/agents/ann/notifications":
		writef(`{"items":[{"id":"%d.0","kind":"assigned","conversation":"c%d","read":false}],"unread":%d}`, open, open, open)
	case path == "/v1/conversations/count" && r.URL.Query().Get("unread") != "":
		writef(`{"count":1,"exact":true}`)
	case path == "/v1/conversations/count" && r.URL.Query().Get("assignee") == "ann":
		writef(`{"count":%d,"exact":true}`, open)
	case path == "/v1/conversations/count" && r.URL.Query().Get("team") == "sales,support":
		writef(`{"count":10000,"exact":false}`)
	case path == "/v1/offers" && r.URL.Query().Get("agent") == "ann":
		writef(`{"items":[%s],"next_page_token":null}`, offer)
	case path == "/v1/conversations/c9":
		writef(`{"id":"c9","contact":"p1","inbox":"sms"}`)
	case path == "/v1/contacts/p1":
		writef(`{"id":"p1","name":"Pia","addresses":["+1555"]}`)
	case path == "/v1/conversations":
		writef(`{"items":[{"id":"c1","contact":"p1","inbox":"sms","unread":2}],"next_page_token":null}`)
	default:
		w.WriteHeader(http.StatusBadRequest)
		writef(`{"code":"invalid","title":"Not asked for: %s"}`, r.URL.Query().Encode())
	}
}

func (n *streamingNode) stream(w http.ResponseWriter, r *http.Request) {
	w.WriteHeader(http.StatusOK)
	_ = http.NewResponseController(w).Flush()
	if r.URL.Query().Get("agent") == "" {
		<-r.Context().Done()
		return
	}
	for {
		select {
		case <-r.Context().Done():
			return
		case text := <-n.events:
			if text == "" { // simulates a node that dies
				return
			}
			_, _ = fmt.Fprintf(w, "id: 7.0\nevent: %s\ndata: {}\n\n", text)
			_ = http.NewResponseController(w).Flush()
		}
	}
}

// An outputBuffer is what a command has written so far. Any goroutine may use it.
type outputBuffer struct {
	mu   sync.Mutex
	text bytes.Buffer
	more chan struct{}
}

func (b *outputBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	select {
	case b.more <- struct{}{}:
	default:
	}
	return b.text.Write(p)
}

func (b *outputBuffer) await(t *testing.T, what string) {
	t.Helper()
	late := time.After(time.Minute)
	for {
		b.mu.Lock()
		text := b.text.String()
		b.mu.Unlock()
		if strings.Contains(text, what) {
			return
		}
		select {
		case <-b.more:
		case <-late:
			t.Fatalf("no %q in\n%s", what, text)
		}
	}
}

// startWatch runs `rondo inbox watch ann` until stop is called. end returns the command's error.
func startWatch(t *testing.T, n *streamingNode, args ...string) (out *outputBuffer, stop func(), end func() error) {
	t.Helper()
	t.Setenv(cli.ServersEnv, "")
	node := httptest.NewServer(n)
	t.Cleanup(node.Close)
	out = &outputBuffer{more: make(chan struct{}, 1)}
	root := &cobra.Command{Use: "rondo", SilenceUsage: true, SilenceErrors: true}
	root.AddCommand(Commands([]string{node.URL})...)
	root.SetOut(out)
	root.SetErr(out)
	root.SetArgs(append([]string{"inbox", "watch", "ann"}, args...))
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- root.ExecuteContext(ctx) }()
	t.Cleanup(cancel)
	return out, cancel, func() error {
		select {
		case err := <-ended:
			return err
		case <-time.After(time.Minute):
			return errors.New("it does not end")
		}
	}
}

// TestWatchPrintsLinePerChange checks that without a terminal each change prints a line, an event is shown
// at once, a dead node is reported, and Ctrl-C is not an error.
func TestWatchPrintsLinePerChange(t *testing.T) {
	n := &streamingNode{open: 3, events: make(chan string)}
	out, stop, end := startWatch(t, n)
	out.await(t, "ann is available: 3 open, 1 of them unread; 10000 or more waiting; unread notifications: 3\n")
	n.set(func() { n.open = 4 })
	n.events <- "conversation.assigned"
	out.await(t, "ann is available: 4 open, ")
	out.await(t, "ann: assigned c4\n")
	n.events <- ""
	out.await(t, " ended: EOF; reconnecting to the next node\n")
	n.set(func() { n.open = 5 })
	n.events <- "conversation.assigned" // on the reconnected stream
	out.await(t, "ann: assigned c5\n")
	stop()
	if err := end(); err != nil {
		t.Errorf("Ctrl-C ends it with %v", err)
	}
	if strings.Contains(out.text.String(), "\x1b") || strings.Contains(out.text.String(), "assigned c3") {
		t.Errorf("shows\n%q", out.text.String())
	}
}

func TestWatchAsJSON(t *testing.T) {
	n := &streamingNode{open: 3, events: make(chan string)}
	out, stop, end := startWatch(t, n, "-o", "json")
	out.await(t, `{"agent":"ann","presence":"available","teams":["sales","support"],"open":"3",`)
	out.await(t, `"customer":"Pia"`)
	stop()
	if err := end(); err != nil || strings.Count(out.text.String(), "\n") != 1 {
		t.Errorf("%v\n%s", err, out.text.String())
	}
}

// TestWatchOfMissingAgent checks that deleting the agent ends a watch, and an unknown agent starts none.
func TestWatchOfMissingAgent(t *testing.T) {
	n := &streamingNode{open: 3, events: make(chan string)}
	out, _, end := startWatch(t, n)
	out.await(t, "3 open")
	n.set(func() { n.gone = true })
	n.events <- "agent.removed"
	if code, _ := cli.ExitCode(end()); code != cli.ExitNotFound {
		t.Errorf("ends with code %d", code)
	}
	_, _, end = startWatch(t, n)
	if code, _ := cli.ExitCode(end()); code != cli.ExitNotFound {
		t.Errorf("begins with code %d", code)
	}
	_, requests, err := runWithHandler(t, n.ServeHTTP, "inbox", "watch", "ann", "-o", "yaml")
	if code, _ := cli.ExitCode(err); code != cli.ExitUsage || len(requests) != 0 {
		t.Errorf("as YAML: %v, asked %v", err, requests)
	}
}

// TestScreenDoesNotFlicker checks that the screen is redrawn only on a change, in one go, and then restored.
func TestScreenDoesNotFlicker(t *testing.T) {
	var out bytes.Buffer
	s := newFullScreenDisplay(&cli.Printer{Out: &out, Columns: 60})
	d := agentWorkSnapshot{Agent: "ann", Presence: "available", Open: "1", Unread: "1", Waiting: "0", UnreadNotifications: "0", Teams: []string{"sales"},
		Conversations: []cli.Doc{{"id": "c1", "customer": strings.Repeat("p", 90), "inbox": "sms\x1b[31m", "unread": "2"}}}
	if err := s.showSnapshot(d); err != nil {
		t.Fatal(err)
	}
	first := out.String()
	if !strings.HasPrefix(first, enterScreen+cursorHome) || !strings.HasSuffix(first, eraseLine+eraseBelow) || strings.Contains(first, "\x1b[31m") {
		t.Errorf("the first picture is %q", first)
	}
	for _, line := range strings.Split(first, "\r\n") {
		for _, order := range []string{enterScreen, cursorHome, eraseLine, eraseBelow} {
			line = strings.ReplaceAll(line, order, "")
		}
		if n := len([]rune(line)); n >= 60 {
			t.Errorf("a line has %d columns: %q", n, line)
		}
	}
	for _, again := range []func() error{s.redraw, func() error { return s.showSnapshot(d) }} {
		if err := again(); err != nil || out.String() != first {
			t.Errorf("the same is painted again: %v %q", err, out.String()[len(first):])
		}
	}
	out.Reset()
	s.showError("n1 has gone")
	if text := out.String(); !strings.HasPrefix(text, cursorHome) || !strings.Contains(text, "n1 has gone") {
		t.Errorf("trouble is painted as %q", text)
	}
	out.Reset()
	if s.showError(""); out.Len() != 0 {
		t.Error("it is taken away before it can be read")
	}
	if s.close(); out.String() != leaveScreen {
		t.Errorf("it is left with %q", out.String())
	}
}

// TestScreenFitsTerminal checks that the display is never taller than the terminal.
func TestScreenFitsTerminal(t *testing.T) {
	d := agentWorkSnapshot{Agent: "ann", Teams: []string{"sales"}}
	for i := range maxWatchedItems {
		doc := cli.Doc{"id": fmt.Sprint("c", i)}
		d.Conversations, d.Queue, d.Notifications = append(d.Conversations, doc), append(d.Queue, doc), append(d.Notifications, doc)
	}
	for _, rows := range []int{minRows, 24, 50, 200} {
		rendered := renderSnapshot(d, "", 80, rows, false)
		if n := strings.Count(rendered, "\n"); n > rows {
			t.Errorf("%d lines on a terminal of %d", n, rows)
		}
		if !strings.Contains(rendered, "c0 ") || rows >= 24 && strings.Count(rendered, "... and ") != 3 && rows < 200 {
			t.Errorf("on %d rows\n%s", rows, rendered)
		}
	}
}
