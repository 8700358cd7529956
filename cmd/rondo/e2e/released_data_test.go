package e2e

import (
	"bufio"
	"compress/gzip"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/cluster/recovery"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/released"
	"github.com/rondohq/rondo/scripts/tier"
)

// A releaseRecording is what a release's binary responded, saved by TestRecord so that tests need not
// build the release.
type releaseRecording struct {
	Data     recordedResponses `json:"data"`     // after it opened the recorded data directory
	Snapshot recordedResponses `json:"snapshot"` // after it restored the recorded snapshot
}

// recordedResponses are those of one node, once its overdue timers have fired and its periodic tasks have run.
type recordedResponses struct {
	Started time.Time      `json:"started"`
	Events  []any          `json:"events"` // up to the recorded snapshot
	ByPath  map[string]any `json:"by_path"`
}

const recordingSuffix = ".responses.json.gz"

func readRecording(t *testing.T, r released.Release) (saved releaseRecording) {
	t.Helper()
	f, err := os.Open(releasedFile(r, recordingSuffix))
	if err != nil {
		t.Fatalf("%v: record the release as scripts/README.md describes", err)
	}
	defer f.Close()
	plain, err := gzip.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	d := json.NewDecoder(plain)
	d.UseNumber()
	if err := d.Decode(&saved); err != nil {
		t.Fatal(err)
	}
	return saved
}

// releasesOfTier returns the releases whose data this run opens: below the tier All, only the first and the newest.
func releasesOfTier() []released.Release {
	if tier.Current() < tier.All {
		return []released.Release{released.Releases[0], released.Newest()}
	}
	return released.Releases
}

// setClockTo sets a server's clock to the time of a recording. The same timers are then due as for the
// release, on whatever date the test runs.
func (s *testServer) setClockTo(t *testing.T, recorded time.Time) {
	t.Helper()
	s.skewClock(t, time.Until(recorded))
}

// TestOpensDataDirectoryOfRelease checks that a node opens a release's data directory and two empty nodes
// join it. Each must respond to every request as the release did.
func TestOpensDataDirectoryOfRelease(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	acquireClusterSlot(t)
	runWaitingCases(releasesOfTier(), 3, func(r released.Release) {
		t.Run(r.Name(), func(t *testing.T) {
			want, all := readRecording(t, r).Data, newTestServers(t, 3)
			unpackReleasedData(t, r, all[0].dir)
			for _, s := range all {
				s.setClockTo(t, want.Started)
			}
			for _, s := range all {
				startJoiningNode(t, s)
			}
			for _, s := range all {
				s.awaitReady(t)
			}
			wantSameResponses(t, releasedState(t, r), want, clientsOf(all))
			stopAll(t, all)
		})
	})
}

// TestRestoresSnapshotOfRelease checks that restoring a release's snapshot gives the same cluster with
// today's binary as with the release.
func TestRestoresSnapshotOfRelease(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	acquireClusterSlot(t)
	runWaitingCases(releasesOfTier(), 4, func(r released.Release) {
		t.Run(r.Name(), func(t *testing.T) {
			want, s := readRecording(t, r).Snapshot, newSingleNodeServer(t, "m1")
			restoreReleasedSnapshot(t, r, s)
			restored := keepFeatureLevel(t, releasedState(t, r), s)
			want.ByPath = renumberLaterOffers(t, want.ByPath, releasedState(t, r).LastHandle, restored.LastHandle)
			s.setClockTo(t, want.Started)
			s.start(t)
			s.awaitReady(t)
			if restored.Settings.Outgoing.IsPaused() {
				mustRunRondo(t, "resume", "--server", s.url)
			}
			wantSameResponses(t, releasedState(t, r), want, []nodeClient{s.nodeClient})
			s.stop(t)
		})
	})
}

// keepFeatureLevel returns the restored state. A restore raises a very old level, at which the overdue timers then fire
// differently than for the release. Such a cluster is created again as a recovery does it, which keeps the level.
func keepFeatureLevel(t *testing.T, saved *store.State, s *testServer) *store.State {
	t.Helper()
	restored, err := recovery.Read(s.dataDir())
	must(t, err)
	if restored.State.FeatureLevel == saved.FeatureLevel {
		return restored.State
	}
	if got, want := restored.State.Conversations.Len(), saved.Conversations.Len(); got != want {
		t.Errorf("%d conversations are restored, want %d", got, want)
	}
	next := recovery.Successor{DataDir: s.dataDir()}
	next.Founder = store.Node{ID: store.NodeID(s.id), Cluster: s.clusterAddress}
	_, err = next.Create(saved)
	must(t, err)
	return saved
}

var offerReference = regexp.MustCompile(`("/v1/offers/|"offer":"|"id":")(\d+)"`)

// renumberLaterOffers gives the offers that the release made after its restore the ids that they get
// today, when a restore advances their counter from saved to restored.
func renumberLaterOffers(t *testing.T, byPath map[string]any, saved, restored uint64) map[string]any {
	t.Helper()
	text, err := json.Marshal(byPath)
	if err != nil {
		t.Fatal(err)
	}
	renumbered, err := decodeJSON(offerReference.ReplaceAllFunc(text, func(reference []byte) []byte {
		parts := offerReference.FindSubmatch(reference)
		id, _ := strconv.ParseUint(string(parts[2]), 10, 64) // the pattern matches only digits
		if id <= saved {
			return reference
		}
		return fmt.Appendf(nil, `%s%d"`, parts[1], id-saved+restored)
	}))
	if err != nil {
		t.Fatal(err)
	}
	return renumbered.(map[string]any)
}

func restoreReleasedSnapshot(t *testing.T, r released.Release, s *testServer) {
	t.Helper()
	p := startProcess(t, "rondo restore", nil, s.binaryPath(), "restore", releasedFile(r, ".snapshot"), "--config", s.configPath())
	if code := p.wait(t, timeout); code != 0 {
		t.Fatalf("%d\n%s", code, p.stderr)
	}
}

// addLaterEvent writes an event after all the compared ones, at which eventsUpTo stops reading.
func addLaterEvent(t *testing.T, n nodeClient) {
	t.Helper()
	n.requestWithRetry(t, http.MethodPut, "/v1/agents/later", `{"name":"Later"}`)
}

// wantSameResponses compares the responses of nodes with those of the release. saved is the state in
// which both began. Timers may still be firing, so a node is asked again.
func wantSameResponses(t *testing.T, saved *store.State, want recordedResponses, nodes []nodeClient) {
	t.Helper()
	if len(want.ByPath) < 100 || len(want.Events) == 0 {
		t.Fatalf("only %d responses and %d events are compared", len(want.ByPath), len(want.Events))
	}
	since := newReleaseResponseBaseline(saved, want.Started)
	addLaterEvent(t, nodes[0])
	for _, n := range nodes {
		if problems := since.diffResponse("/v1/events", want.Events, eventsUpTo(t, n, saved.Index)); len(problems) > 0 {
			t.Errorf("the events of %s differ:\n  %s", n.id, strings.Join(problems, "\n  "))
		}
		eventually(t, n.id+" responds as the release did", func() error { return since.compareResponses(t, want.ByPath, n) })
	}
}

// compareResponses returns the first of a node's responses that differs from want.
func (b baseline) compareResponses(t *testing.T, want map[string]any, n nodeClient) error {
	t.Helper()
	for _, path := range slices.Sorted(maps.Keys(want)) {
		if found := b.diffResponse(path, want[path], getJSON(t, n, path)); len(found) > 0 {
			return errorText(strings.Join(found, "\n  "))
		}
	}
	return nil
}

func getJSON(t *testing.T, n nodeClient, path string) any {
	t.Helper()
	return n.requestWithRetry(t, http.MethodGet, path, "").decode(t)
}

// eventsUpTo returns the events up to an index. A later event must exist.
func eventsUpTo(t *testing.T, n nodeClient, index uint64) (events []any) {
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
		id, _ := lookupJSONPath(event, "id")
		if at, ok := recordIndex(formatJSONValue(id)); ok && at > index {
			return events
		} else if ok {
			events = append(events, event)
		}
	}
	t.Fatalf("%s: the stream of events ends before %d: %v", n.id, index, lines.Err())
	return nil
}

// recordIndex returns the index of a record's id, INDEX.N.
func recordIndex(id string) (uint64, bool) {
	index, _, ok := strings.Cut(id, ".")
	at, err := strconv.ParseUint(index, 10, 64)
	return at, ok && err == nil
}

// A baseline is the point at which two clusters had the same state. Anything later has different numbers
// and timestamps in each.
type baseline struct {
	index uint64
	seq   uint64 // the revision counter
	at    time.Time

	started time.Time // when the nodes started from that state, by their clocks
}

func newReleaseResponseBaseline(saved *store.State, started time.Time) baseline {
	return baseline{saved.Index, saved.Seq, time.UnixMilli(saved.NowMs), started}
}

// volatileFields lists the fields that are not compared: prose, which may be reworded; time zone data, which is
// updated; how far ahead a schedule is known, which grows daily; an offer's remaining seconds, which pass
// during the test; and an event's cluster, because a restore creates a new one.
var volatileFields = []string{"explanation", "detail", "sentence", "text", "title", "warnings", "zones", "known_until", "seconds_left", "source"}

// diffResponse describes what the old response has that the new one lacks.
func (b baseline) diffResponse(at string, was, is any) (problems []string) {
	switch w := was.(type) {
	case map[string]any:
		fields, _ := is.(map[string]any)
		for name, value := range w {
			now, exists := fields[name]
			switch {
			case !exists:
				problems = append(problems, fmt.Sprintf("%s.%s is missing, was %v", at, name, value))
			case !slices.Contains(volatileFields, name):
				problems = append(problems, b.diffResponse(at+"."+name, value, now)...)
			}
		}
		slices.Sort(problems)
	case []any:
		items, _ := is.([]any)
		if len(items) != len(w) {
			return []string{fmt.Sprintf("%s has %d items, had %d", at, len(items), len(w))}
		}
		for i := range w {
			problems = append(problems, b.diffResponse(fmt.Sprintf("%s[%d]", at, i), w[i], items[i])...)
		}
	default:
		if was != is && !(b.isAfterBaseline(was) && b.isAfterBaseline(is)) {
			problems = append(problems, fmt.Sprintf("%s is %v, was %v", at, is, was))
		}
	}
	return problems
}

// isAfterBaseline reports whether a value is a number or a timestamp from after the baseline.
func (b baseline) isAfterBaseline(v any) bool {
	number := fmt.Sprint(v)
	if at, ok := recordIndex(number); ok {
		return at > b.index
	}
	if n, err := strconv.ParseUint(number, 10, 64); err == nil {
		return n > b.seq
	}
	timestamp, err := time.Parse(time.RFC3339, number)
	return err == nil && timestamp.After(b.at) && timestamp.Sub(b.started).Abs() < 2*time.Hour
}
