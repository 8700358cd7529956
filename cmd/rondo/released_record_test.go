//go:build record

package main

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/released"
)

// TestRecord is a tool, not a test: it writes the files that a release lacks in testdata/released,
// with the release's own binary. It never replaces a recording. See scripts/README.md.
func TestRecord(t *testing.T) {
	for _, r := range released.Releases {
		lacks := func(suffix string) bool {
			_, err := os.Stat(releasedFile(r, suffix))
			return errors.Is(err, fs.ErrNotExist)
		}
		if !lacks(recordingSuffix) {
			continue
		}
		t.Run(r.Name(), func(t *testing.T) {
			t.Parallel()
			binary, err := released.BuildForRecording(".", r)
			if err != nil {
				t.Fatal(err)
			}
			if lacks(".tar.gz") {
				recordData(t, r, binary)
			}
			recordResponses(t, r, binary)
		})
	}
}

// backgroundWork is how long a node takes to run its periodic tasks, such as polling calendars, once.
const backgroundWork = 12 * time.Second

// recordResponses saves what a release responds after it starts from its data directory, and from
// its snapshot.
func recordResponses(t *testing.T, r released.Release, binary string) {
	var saved recording
	if r.Semantics < journalSemantics {
		saved.Rejected = rollBackAroundJournal(t, binary)
	}
	state, opened, restored := releasedState(t, r), alone(t, "n1"), alone(t, "m1")
	opened.run(binary)
	restored.run(binary)
	unpackReleased(t, r, opened.dir)
	restoreReleased(t, r, restored)
	saved.Data, saved.Snapshot = settledResponses(t, state, opened), settledResponses(t, state, restored)

	// A slow test reads later than the recorder did, and must still find the same responses.
	time.Sleep(timeout) //tidy:sleep real processes must have no timer due for this long
	for s, want := range map[*host]responses{opened: saved.Data, restored: saved.Snapshot} {
		if err := beginningOf(state, want.Started).compare(t, want.ByPath, s.node); err != nil {
			t.Errorf("a timer fired during the recording; run the recorder again later: %v", err)
		}
		s.stop(t)
	}
	if t.Failed() {
		return
	}
	var file bytes.Buffer
	packed, err := gzip.NewWriterLevel(&file, gzip.BestCompression)
	if err == nil {
		err = errors.Join(json.NewEncoder(packed).Encode(saved), packed.Close())
	}
	if err == nil {
		err = os.WriteFile(releasedFile(r, recordingSuffix), file.Bytes(), 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// settledResponses starts a node, and returns its responses once the overdue timers have fired.
func settledResponses(t *testing.T, state *store.State, s *host) responses {
	got := responses{Started: time.Now().UTC()}
	s.start(t)
	s.awaitReady(t)
	addLaterEvent(t, s.node)
	got.Events = past(t, s.node, state.Index)
	time.Sleep(backgroundWork) //tidy:sleep a real process runs its periodic tasks
	eventually(t, "the responses stop changing", func() error {
		got.ByPath = allAnswers(t, s.node)
		time.Sleep(3 * time.Second) //tidy:sleep a real process fires its overdue timers
		return beginningOf(state, got.Started).compare(t, got.ByPath, s.node)
	})
	return got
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

// recordData plays a release's script against its own binary. It writes the response below each
// request, and saves the data directory and a snapshot.
func recordData(t *testing.T, r released.Release, binary string) {
	steps := readProgram(t, releasedFile(r, ".txt"))
	hook := answersWebhooks(t)
	s := alone(t, "n1")
	s.run(binary)
	s.start(t, hookFlag(hook))
	s.awaitReady(t)
	p := newPlayer(t, []node{s.node}, 0, hook)
	for lap := range 2 {
		if err := p.lap(t.Context(), steps, lap, func(i int, got reply) { steps[i].learn(t, lap, got) }); err != nil {
			t.Fatal(err)
		}
	}
	proposeAsNode(t, []*host{s}, commandsOfNodes(t, s.node, ".lap1")...)
	sendKnownNews(t, s, r)
	eventually(t, "the node has reported to the checkpoint", func() error {
		got, err := s.ask("/readyz?verbose")
		if err == nil && !strings.Contains(string(got.raw), "checkpoint ok 1 of 1 voters had the hash") {
			err = errorText(got.raw)
		}
		return err
	})
	snapshot := releasedFile(r, ".snapshot")
	save := start(t, "rondo snapshot save", nil, s.command(), "snapshot", "save", snapshot, "--force", "--server", s.url)
	if code := save.wait(t, timeout); code != 0 {
		t.Fatalf("%d\n%s", code, save.stderr)
	}
	s.stop(t)
	writeAnswers(t, releasedFile(r, ".txt"), steps)
	wantAllKinds(t, readLog(t, s.data()), r.Semantics)
	tar := exec.Command("tar", "-czf", releasedFile(r, ".tar.gz"), "--exclude=lock", "--owner=0", "--group=0", "-C", filepath.Dir(s.data()), "data")
	if out, err := tar.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
}

// sendKnownNews sends what a release knows.
func sendKnownNews(t *testing.T, s *host, r released.Release) {
	t.Helper()
	putNews(t, s)
	for _, one := range novelties {
		if one.since <= r.Semantics {
			one.send(t, []*host{s}, http.StatusOK)
		}
	}
}

// learn keeps the answer of a release: its status, and what each lap's had.
func (s *step) learn(t *testing.T, lap int, got reply) {
	now := shape("", got.body)
	if lap > 0 {
		now = both(now, s.shape)
	}
	s.status, s.shape = got.status, now
}

var answerLine = regexp.MustCompile(`^\t[0-9]`)

// writeAnswers puts the answers below their calls, and takes the old ones away.
func writeAnswers(t *testing.T, file string, steps program) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	lines := slices.DeleteFunc(strings.Split(string(text), "\n"), answerLine.MatchString)
	var out []string
	for i, line := range lines {
		out = append(out, line)
		below := strings.HasPrefix(line, "\t") || isCall(line)
		if !below || strings.HasPrefix(lines[i+1], "\t") {
			continue
		}
		answer, err := json.Marshal(steps[0].shape)
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, fmt.Sprintf("\t%d %s", steps[0].status, answer))
		steps = steps[1:]
	}
	if err := os.WriteFile(file, []byte(strings.Join(out, "\n")), 0o644); err != nil {
		t.Fatal(err)
	}
}
