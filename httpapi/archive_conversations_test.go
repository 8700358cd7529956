package httpapi

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// An attic keeps copies in memory.
type attic struct {
	files  []string
	during func() // happens when a copy has been written, before anything is forgotten
	fail   error
}

func (a *attic) keep(_ context.Context, _ *store.State, write func(io.Writer) error) error {
	var b bytes.Buffer
	if err := write(&b); err != nil || a.fail != nil {
		return errors.Join(err, a.fail)
	}
	a.files = append(a.files, b.String())
	if a.during != nil {
		a.during()
	}
	return nil
}

// ids returns the conversations in the newest file.
func (a *attic) ids(t *testing.T) (ids string) {
	t.Helper()
	for line := range strings.Lines(a.files[len(a.files)-1]) {
		var row struct{ ID string }
		if err := json.Unmarshal([]byte(line), &row); err != nil || !strings.HasPrefix(line, `{"id":"`+row.ID+`",`) {
			t.Errorf("a line that begins with no id, %v: %s", err, line)
		}
		ids += row.ID
	}
	return ids
}

// closedLongAgo returns a cluster with conversations a, b and c, which were closed over a week ago
// and may go once there is a copy.
func closedLongAgo(t *testing.T) (*machine, http.Handler) {
	t.Helper()
	m := newMachine(t)
	h := newHandler(t, m)
	do(h, "PUT", "/v1/inboxes/sms", `{"name":"SMS"}`)
	for _, id := range []string{"a", "b", "c"} {
		do(h, "POST", "/v1/conversations", `{"id":"`+id+`","inbox":"sms","from":{"address":"+15550111"}}`)
		do(h, "POST", "/v1/conversations/"+id+"/close", "")
	}
	if r := do(h, "PUT", "/v1/cluster/retention", `{"closed_days":7}`); r.status != 201 {
		t.Fatalf("%d %s", r.status, r.body)
	}
	m.pass(8*24*time.Hour + time.Hour)
	m.apply()
	return m, h
}

// left returns which of the conversations there still are.
func left(m *machine) (ids string) {
	for row := range m.View(0).Conversations.All() {
		ids += string(row.ID)
	}
	return ids
}

// TestArchiveConversations: each is copied and then forgotten; what changes in between stays, and
// is copied again as it is then.
func TestArchiveConversations(t *testing.T) {
	m, h := closedLongAgo(t)
	to := &attic{during: func() { do(h, "PUT", "/v1/conversations/b/tags/late", "") }}
	a := newArchivist(Options{Cluster: m}, to.keep)
	if rest := a.look(t.Context()); rest != 0 || to.ids(t) != "abc" || left(m) != "b" {
		t.Fatalf("copied %q, left %q, rests for %v", to.ids(t), left(m), rest)
	}
	if r := do(h, "GET", "/v1/cluster/retention", ""); !strings.Contains(r.body, `"forgotten":2,"due":1,"problem":null`) {
		t.Errorf("how far it is: %s", r.body)
	}
	to.during = nil
	if a.look(t.Context()); to.ids(t) != "b" || !strings.Contains(to.files[1], `"late"`) || left(m) != "" {
		t.Errorf("copied %q again, left %q", to.ids(t), left(m))
	}
	if rest := a.look(t.Context()); rest < archiveRest || len(to.files) != 2 {
		t.Errorf("with nothing to do it rests for %v, and there are %d files", rest, len(to.files))
	}
}

// TestArchiveWaits: a file is made when it is full, or when the first conversation has waited for
// a day; and none where no copy is wanted.
func TestArchiveWaits(t *testing.T) {
	m, h := closedLongAgo(t)
	do(h, "PUT", "/v1/cluster/retention", `{"closed_days":8}`)
	if list := leaversOf(m.View(0)); len(list) != 0 {
		t.Errorf("%d are copied before the day is over", len(list))
	}
	do(h, "PUT", "/v1/cluster/retention", `{"closed_days":7}`)
	if list := leaversOf(m.View(0)); len(list) != 3 {
		t.Errorf("%d are copied when it is", len(list))
	}
	do(h, "PUT", "/v1/cluster/retention", `{"closed_days":null}`)
	if list := leaversOf(m.View(0)); len(list) != 0 {
		t.Errorf("%d are copied that stay for ever", len(list))
	}
}

// TestArchiveFails: without a copy nothing is forgotten.
func TestArchiveFails(t *testing.T) {
	m, h := closedLongAgo(t)
	a := newArchivist(Options{Cluster: m}, (&attic{fail: errors.New("the place is full")}).keep)
	if rest := a.look(t.Context()); rest != archiveRetry || left(m) != "abc" {
		t.Errorf("left %q, and it rests for %v", left(m), rest)
	}
	m.nodes = []NodeStatus{{ID: "n1", Leader: true, NodeCondition: NodeCondition{NodeProcess: NodeProcess{}.WithBackups(0, 0, "", "the place is full")}}}
	if r := do(h, "GET", "/v1/cluster/retention", ""); !strings.Contains(r.body, `"due":3,"problem":"the place is full"`) {
		t.Errorf("it says %s", r.body)
	}
}

// TestArchiveUnderTwoLeaders: where the first is lost between copying and forgetting, the next
// copies again, and what the first still believes does no harm.
func TestArchiveUnderTwoLeaders(t *testing.T) {
	m, h := closedLongAgo(t)
	to := &attic{during: func() { m.fail = trouble{"no_leader", "rejected", 0} }}
	first := newArchivist(Options{Cluster: m}, to.keep)
	if rest := first.look(t.Context()); rest != archiveRest || left(m) != "abc" || len(first.copied) != 3 {
		t.Fatalf("left %q, and it rests for %v", left(m), rest)
	}
	do(h, "POST", "/v1/conversations/c/reopen", "")
	to.during = nil
	next := newArchivist(Options{Cluster: m}, to.keep)
	if next.look(t.Context()); to.ids(t) != "ab" || left(m) != "c" {
		t.Errorf("the next one copied %q, and left %q", to.ids(t), left(m))
	}
	if first.look(t.Context()); len(to.files) != 2 || left(m) != "c" {
		t.Errorf("the first one made %d files in all, and left %q", len(to.files), left(m))
	}
}

// TestArchivedPerson: a copy tells no more of its contact than is left when she is erased.
func TestArchivedPerson(t *testing.T) {
	const person = "Zyxwvut"
	m := newMachine(t)
	h := newHandler(t, m)
	for _, step := range [][3]string{
		{"PUT", "/v1/agents/ben", `{"name":"Ben"}`},
		{"PUT", "/v1/agents/eve", `{"name":"Eve"}`},
		{"PUT", "/v1/agents/ben/presence", `{"status":"available"}`},
		{"PUT", "/v1/teams/t", `{"name":"T","members":[{"agent":"ben"}]}`},
		{"PUT", "/v1/inboxes/i", `{"name":"I","assignment":{"mode":"rotation","team":"t"}}`},
		{"PUT", "/v1/contacts/p", `{"name":"` + person + `","addresses":["` + person + `@example.com"],"tags":["` + person + `"],"fields":{"f":"` + person + `"},"language":"es","owner":"ben"}`},
		{"PUT", "/v1/contacts/p/followers/eve", ``},
		{"POST", "/v1/conversations", `{"id":"c","inbox":"i","contact":"p","attributes":{"name":"` + person + `"},"tags":["vip"]}`},
		{"PUT", "/v1/conversations/c/assignee", `{"agent":"eve","reason":"` + person + ` asked for her"}`},
		{"POST", "/v1/conversations/c/close", ``},
	} {
		if r := do(h, step[0], step[1], step[2]); r.status > 201 {
			t.Fatalf("%v: %s", step, r.body)
		}
	}
	told := func() map[string]any {
		t.Helper()
		v := m.View(0)
		row, _ := v.Conversations.ByID("c")
		line, err := json.Marshal(viewArchived(v, row))
		if err != nil || strings.Contains(string(line), person) {
			t.Fatalf("%s, %v", line, err)
		}
		var fields map[string]any
		if err := json.Unmarshal(line, &fields); err != nil {
			t.Fatal(err)
		}
		delete(fields, "revision")
		return fields
	}
	before := told()
	if shown := do(h, "GET", "/v1/conversations/c", ""); !strings.Contains(shown.body, person) || !strings.Contains(shown.body, `"followers":["eve"]`) {
		t.Fatalf("nothing could be left out of %s", shown.body)
	}
	if decisions, _ := before["decisions"].([]any); len(decisions) == 0 || before["contact"] != "p" || before["assignee"] != "eve" {
		t.Errorf("it has lost what matters: %v", before)
	}
	if r := do(h, "POST", "/v1/contacts/p/erase", ""); r.status != 200 {
		t.Fatal(r.body)
	}
	after := told()
	for field, value := range before {
		a, errA := json.Marshal(value)
		b, errB := json.Marshal(after[field])
		if errors.Join(errA, errB) != nil || !slices.Equal(a, b) {
			t.Errorf("%s was %s, and is %s once she is erased: leave it out of copies", field, a, b)
		}
	}
}
