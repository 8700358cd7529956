package e2e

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
	"github.com/rondohq/rondo/scripts/tier"
)

// TestRecord is a tool, not a test: it writes the files that a release lacks in testdata/released,
// with the release's own binary. It never replaces a recording. See scripts/README.md.
func TestRecord(t *testing.T) {
	tier.RequireByName(t)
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
				recordDataDirectory(t, r, binary)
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
	var saved releaseRecording
	state, opened, restored := releasedState(t, r), newSingleNodeServer(t, "n1"), newSingleNodeServer(t, "m1")
	opened.useBinary(binary)
	restored.useBinary(binary)
	unpackReleasedData(t, r, opened.dir)
	restoreReleasedSnapshot(t, r, restored)
	saved.Data, saved.Snapshot = settledResponses(t, state, opened), settledResponses(t, state, restored)

	// A slow test reads later than the recorder did, and must still find the same responses.
	time.Sleep(timeout) //nolint:forbidigo // real processes must have no timer due for this long
	for s, want := range map[*testServer]recordedResponses{opened: saved.Data, restored: saved.Snapshot} {
		if err := newReleaseResponseBaseline(state, want.Started).compareResponses(t, want.ByPath, s.nodeClient); err != nil {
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
func settledResponses(t *testing.T, state *store.State, s *testServer) recordedResponses {
	got := recordedResponses{Started: time.Now().UTC()}
	s.start(t)
	s.awaitReady(t)
	mustRunRondo(t, "resume", "--server", s.url)
	addLaterEvent(t, s.nodeClient)
	got.Events = eventsUpTo(t, s.nodeClient, state.Index)
	time.Sleep(backgroundWork) //nolint:forbidigo // a real process runs its periodic tasks
	eventually(t, "the responses stop changing", func() error {
		got.ByPath = fetchAllResponses(t, s.nodeClient)
		time.Sleep(3 * time.Second) //nolint:forbidigo // a real process fires its overdue timers
		return newReleaseResponseBaseline(state, got.Started).compareResponses(t, got.ByPath, s.nodeClient)
	})
	return got
}

// fetchAllResponses returns the response to every read of the existing resources, by path. It skips routes
// that the release does not have.
func fetchAllResponses(t *testing.T, n nodeClient) map[string]any {
	t.Helper()
	responses := map[string]any{}
	get := func(path string) any {
		got := getJSON(t, n, path)
		if code, _ := lookupJSONPath(got, "code"); code != "no_route" {
			responses[path] = got
		}
		return got
	}
	get("/v1/decisions?limit=200")
	get("/v1/criteria")
	get("/v1/cluster/regions")
	get("/v1/cluster/retention")
	for resourceKind, parts := range map[string][]string{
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
		list, _ := lookupJSONPath(get("/v1/"+resourceKind+"?limit=200"), "items")
		items, _ := list.([]any)
		for _, id := range fieldOfEach(items, "id") {
			get("/v1/" + resourceKind + "/" + id)
			for _, part := range parts {
				get("/v1/" + resourceKind + "/" + id + "/" + part)
			}
		}
	}
	return responses
}

// recordDataDirectory plays a release's script against its own binary. It writes the response below each
// request, and saves the data directory and a snapshot.
func recordDataDirectory(t *testing.T, r released.Release, binary string) {
	steps := readRequestScript(t, releasedFile(r, ".txt"))
	hook := startWebhookSink(t)
	s := newSingleNodeServer(t, "n1")
	s.useBinary(binary)
	s.start(t, webhookHostsFlag(hook))
	s.awaitReady(t)
	p := newScriptRunner(t, []nodeClient{s.nodeClient}, 0, hook)
	for round := range 2 {
		if err := p.runScript(t.Context(), steps, round, func(i int, got stepResponse) { steps[i].recordResponse(t, round, got) }); err != nil {
			t.Fatal(err)
		}
	}
	proposeAsNode(t, []*testServer{s}, nodeOnlyCommands(t, s.nodeClient, ".lap1")...)
	exerciseKnownFeatures(t, s, r)
	time.Sleep(backgroundWork) //nolint:forbidigo // the log must also have the commands of periodic tasks
	eventually(t, "the node has reported to the checkpoint", func() error {
		got, err := s.getOnce("/readyz?verbose")
		if err == nil && !strings.Contains(string(got.raw), "checkpoint ok 1 of 1 voters had the hash") {
			err = errorText(got.raw)
		}
		return err
	})
	snapshot := releasedFile(r, ".snapshot")
	save := startProcess(t, "rondo snapshot save", nil, s.binaryPath(), "snapshot", "save", snapshot, "--force", "--server", s.url)
	if code := save.wait(t, timeout); code != 0 {
		t.Fatalf("%d\n%s", code, save.stderr)
	}
	s.stop(t)
	writeResponses(t, releasedFile(r, ".txt"), steps)
	wantAllCommandKinds(t, readRaftLog(t, s.dataDir()), r.FeatureLevel)
	tar := exec.Command("tar", "-czf", releasedFile(r, ".tar.gz"), "--exclude=lock", "--owner=0", "--group=0", "-C", filepath.Dir(s.dataDir()), "data")
	if out, err := tar.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
}

// exerciseKnownFeatures exercises the gated features that a release supports.
func exerciseKnownFeatures(t *testing.T, s *testServer, r released.Release) {
	t.Helper()
	createFeatureFixtures(t, s)
	for _, one := range gatedFeatures {
		if one.featureLevel <= r.FeatureLevel {
			one.exercise(t, []*testServer{s}, http.StatusOK)
		}
	}
}

// recordResponse stores a release's response: its status, and the shape common to all rounds.
func (s *scriptStep) recordResponse(t *testing.T, round int, got stepResponse) {
	now := jsonShape("", got.body)
	if round > 0 {
		now = intersectShapes(now, s.shape)
	}
	s.status, s.shape = got.status, now
}

var responseLine = regexp.MustCompile(`^\t[0-9]`)

// writeResponses writes each response below its request, replacing the old one.
func writeResponses(t *testing.T, file string, steps requestScript) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	lines := slices.DeleteFunc(strings.Split(string(text), "\n"), responseLine.MatchString)
	var out []string
	for i, line := range lines {
		out = append(out, line)
		below := strings.HasPrefix(line, "\t") || isRequestLine(line)
		if !below || strings.HasPrefix(lines[i+1], "\t") {
			continue
		}
		response, err := json.Marshal(steps[0].shape)
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, fmt.Sprintf("\t%d %s", steps[0].status, response))
		steps = steps[1:]
	}
	if err := os.WriteFile(file, []byte(strings.Join(out, "\n")), 0o644); err != nil {
		t.Fatal(err)
	}
}
