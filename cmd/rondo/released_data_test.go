package main

import (
	"bufio"
	"context"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/scripts/released"
)

// TestReleasedData: the data directory of a release opens whole. The release itself
// opens a copy at the same time, so both are as old, and the same timers have fired:
// every node of today's answers every question as the release does.
func TestReleasedData(t *testing.T) {
	isLong(t)
	t.Parallel()
	for _, r := range released.Releases {
		t.Run(r.Name(), func(t *testing.T) {
			old := alone(t, "n1")
			old.run(releasedBinary(t, r))
			unpackReleased(t, r, old.dir)
			old.start(t)
			old.awaitReady(t)

			dir := t.TempDir()
			if err := os.Mkdir(filepath.Join(dir, "n1"), 0o700); err != nil {
				t.Fatal(err)
			}
			unpackReleased(t, r, filepath.Join(dir, "n1"))
			wantSameAnswers(t, releasedState(t, r), old.node, startDev(t, "--data", dir).nodes)
			old.stop(t)
		})
	}
}

// TestReleasedSnapshot: a snapshot that a release has saved founds the same cluster
// with today's binary as with the release.
func TestReleasedSnapshot(t *testing.T) {
	isLong(t)
	t.Parallel()
	for _, r := range released.Releases {
		t.Run(r.Name(), func(t *testing.T) {
			takeSlot(t)
			old, now := alone(t, "m1"), alone(t, "m1")
			old.run(releasedBinary(t, r))
			for _, s := range []*host{old, now} {
				p := start(t, "rondo snapshot restore", nil, s.command(), "snapshot", "restore", releasedFile(r, ".snapshot"), "--config", s.config())
				if code := p.wait(t, timeout); code != 0 {
					t.Fatalf("%d\n%s", code, p.stderr)
				}
				s.start(t)
				s.awaitReady(t)
			}
			wantSameAnswers(t, releasedState(t, r), old.node, []node{now.node})
			old.stop(t)
			now.stop(t)
		})
	}
}

// wantSameAnswers compares what nodes answer with what the release does. saved is where
// both began; timers may fire at one of them first, so they are asked again.
func wantSameAnswers(t *testing.T, saved *fsm.State, old node, nodes []node) {
	t.Helper()
	since := beginning{saved.Index, saved.Seq, time.UnixMilli(saved.NowMs)}
	for _, n := range []node{old, nodes[0]} { // an event behind all that are compared
		n.do(t, http.MethodPut, "/v1/agents/later", `{"name":"Later"}`)
	}
	for _, n := range nodes {
		wrong := since.differences("/v1/events", past(t, old, saved.Index), past(t, n, saved.Index))
		if len(wrong) > 0 {
			t.Errorf("%s tells the past otherwise:\n  %s", n.id, strings.Join(wrong, "\n  "))
		}
		eventually(t, n.id+" answers as the release does", func() error {
			was := allAnswers(t, old)
			if len(was) < 100 {
				t.Fatalf("only %d answers are compared", len(was))
			}
			for _, path := range slices.Sorted(maps.Keys(was)) {
				if found := since.differences(path, was[path], decoded(t, n, path)); len(found) > 0 {
					return errorText(strings.Join(found, "\n  "))
				}
			}
			return nil
		})
	}
}

// allAnswers returns the answers to all questions there are about what is there, by
// path. What a release does not know is not asked.
func allAnswers(t *testing.T, n node) map[string]any {
	t.Helper()
	answers := map[string]any{}
	ask := func(path string) any {
		got := decoded(t, n, path)
		if code, _ := follow(got, "code"); code != "no_route" {
			answers[path] = got
		}
		return got
	}
	ask("/v1/decisions?limit=200")
	ask("/v1/criteria")
	ask("/v1/cluster/regions")
	ask("/v1/cluster/retention")
	for noun, parts := range map[string][]string{
		"agents":        {"revisions", "notifications", "preferences", "presence/history", "inbox-summary", "calendar", "identity"},
		"groups":        {"revisions"},
		"teams":         {"revisions", "rotation"},
		"inboxes":       {"revisions"},
		"schedules":     {"revisions"},
		"contacts":      {"revisions", "followers"},
		"conversations": {"decisions", "story"},
		"offers":        {},
		"rules":         {"revisions", "runs", "diff", "lint"},
		"views":         {"revisions", "count", "conversations"},
		"connectors":    {"revisions", "agents", "comparison", "import"},
		"webhooks":      {"deliveries"},
	} {
		list, _ := follow(ask("/v1/"+noun+"?limit=200"), "items")
		items, _ := list.([]any)
		for _, id := range column(items, "id") {
			ask("/v1/" + noun + "/" + id)
			for _, part := range parts {
				ask("/v1/" + noun + "/" + id + "/" + part)
			}
		}
	}
	return answers
}

func decoded(t *testing.T, n node, path string) any {
	t.Helper()
	return n.do(t, http.MethodGet, path, "").decode(t)
}

// past returns the events up to an index, and needs one behind it.
func past(t *testing.T, n node, index uint64) (events []any) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, n.url+"/v1/events?after=0", nil)
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set("Accept", "application/x-ndjson")
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	lines := bufio.NewScanner(response.Body)
	lines.Buffer(nil, 1<<20)
	for lines.Scan() {
		event, err := decodeJSON(lines.Bytes())
		if err != nil {
			t.Fatalf("%v: %s", err, lines.Bytes())
		}
		id, _ := follow(event, "id")
		if at, ok := indexOf(text(id)); ok && at > index {
			return events
		} else if ok {
			events = append(events, event)
		}
	}
	t.Fatalf("%s: the stream of events ends before %d: %v", n.id, index, lines.Err())
	return nil
}

// indexOf returns the index of a record's id, INDEX.N.
func indexOf(id string) (uint64, bool) {
	index, _, ok := strings.Cut(id, ".")
	at, err := strconv.ParseUint(index, 10, 64)
	return at, ok && err == nil
}

// A beginning is where two clusters had the same state. What has happened since has
// other numbers and moments in each.
type beginning struct {
	index uint64
	seq   uint64 // of revisions
	at    time.Time
}

// mayDiffer are sentences, which may be said in better words; zones, which become
// newer; how far ahead a schedule is known, which grows from day to day; the seconds that an
// offer has left, which pass while one asks; and the cluster that an event names, since a
// snapshot founds another one.
var mayDiffer = []string{"explanation", "detail", "sentence", "text", "title", "warnings", "zones", "known_until", "seconds_left", "source"}

// differences says what of an answer of then is not in that of now.
func (b beginning) differences(at string, was, is any) (wrong []string) {
	switch w := was.(type) {
	case map[string]any:
		fields, _ := is.(map[string]any)
		for name, value := range w {
			now, there := fields[name]
			switch {
			case !there:
				wrong = append(wrong, fmt.Sprintf("%s.%s is missing, was %v", at, name, value))
			case !slices.Contains(mayDiffer, name):
				wrong = append(wrong, b.differences(at+"."+name, value, now)...)
			}
		}
		slices.Sort(wrong)
	case []any:
		items, _ := is.([]any)
		if len(items) != len(w) {
			return []string{fmt.Sprintf("%s has %d items, had %d", at, len(items), len(w))}
		}
		for i := range w {
			wrong = append(wrong, b.differences(fmt.Sprintf("%s[%d]", at, i), w[i], items[i])...)
		}
	default:
		if was != is && !(b.later(was) && b.later(is)) {
			wrong = append(wrong, fmt.Sprintf("%s is %v, was %v", at, is, was))
		}
	}
	return wrong
}

// later says whether a value is a number or a moment of what happened since.
func (b beginning) later(v any) bool {
	number := fmt.Sprint(v)
	if at, ok := indexOf(number); ok {
		return at > b.index
	}
	if n, err := strconv.ParseUint(number, 10, 64); err == nil {
		return n > b.seq
	}
	moment, err := time.Parse(time.RFC3339, number)
	return err == nil && moment.After(b.at) && time.Since(moment).Abs() < 2*time.Hour
}
