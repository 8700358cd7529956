//go:build gates

package fsm

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

const (
	exemptGatesPath      = "testdata/released/exempt-gates.txt"
	unprotectedGatesPath = "testdata/released/unprotected-gates.txt"

	// unprotectedGateCount is the length of that list. Invariant: it never rises.
	unprotectedGateCount = 104
)

// A featureGate is one use of a feature, as scripts/gates reports it.
type featureGate struct {
	Name     string
	Position string
	Level    uint32
	CodeHash string
}

// A releasedReplay is a log with the digest that a release computed for it.
type releasedReplay struct {
	name    string
	level   uint32 // from which a forced gate is on
	entries []Entry
	want    logDigest
	reaches map[string]bool // by gate name
}

// TestGates forces each gate on in turn, and expects a directed log, or a log of the level before its own, to differ.
func TestGates(t *testing.T) {
	var gates []featureGate
	if err := json.Unmarshal([]byte(os.Getenv("RONDO_TEST_GATES")), &gates); err != nil {
		t.Fatalf("the list of gates is missing (%v); run go run ./scripts/gates", err)
	}
	withoutInvariantChecks(t) // only a difference that a real replica would have counts
	exempt := readGateList(t, exemptGatesPath, gates)
	unprotected := readGateList(t, unprotectedGatesPath, gates)
	if len(unprotected) != unprotectedGateCount {
		t.Errorf("fsm/%s lists %d gates, want %d: lower unprotectedGateCount when you remove a line, and never add one",
			unprotectedGatesPath, len(unprotected), unprotectedGateCount)
	}
	directed := directedReplays(t)
	byLevel := map[uint32][]releasedReplay{}
	var selected, protected, exempted, withoutLog int
	for _, gate := range gates {
		t.Run(gate.Name, func(t *testing.T) {
			selected++
			if byLevel[gate.Level] == nil {
				byLevel[gate.Level] = slices.Concat(directed, replaysAtLevel(t, gate.Level-1))
			}
			replays := byLevel[gate.Level]
			at := slices.IndexFunc(replays, func(r releasedReplay) bool { return r.reaches[gate.Name] && r.differsWithGateOn(gate.Name) })
			switch {
			case at >= 0 && exempt[gate.Name] != "":
				t.Errorf("%s: log %q protects the gate: remove it from fsm/%s", gate.Position, replays[at].name, exemptGatesPath)
			case at >= 0 && unprotected[gate.Name] != "":
				t.Errorf("%s: log %q protects the gate: remove it from fsm/%s", gate.Position, replays[at].name, unprotectedGatesPath)
			case at >= 0:
				protected++
				t.Logf("%s: protected by log %q", gate.Position, replays[at].name)
			case exempt[gate.Name] != "":
				exempted++
			case unprotected[gate.Name] == gate.CodeHash:
				withoutLog++
			case unprotected[gate.Name] != "":
				t.Errorf(`%s: the gate's code has changed, and no log protects it: add a directed log at level %d; see scripts/README.md`,
					gate.Position, gate.Level-1)
			default:
				t.Errorf(`%s: no log differs when the gate is forced on: add a directed log at level %d; see "Feature levels" in scripts/README.md`,
					gate.Position, gate.Level-1)
			}
		})
	}
	if selected == 0 {
		t.Fatal("no gate matches the pattern; go run ./scripts/gates -v lists their names")
	}
	fmt.Printf("%d gates: %d protected by a log, %d exempt, %d still without a log\n", selected, protected, exempted, withoutLog)
}

// readGateList returns the rest of each line, by the name of the gate with which the line starts.
func readGateList(t *testing.T, path string, gates []featureGate) map[string]string {
	list := map[string]string{}
	for line := range strings.Lines(string(store.Must(os.ReadFile(path)))) {
		name, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		if name == "" || name[0] == '#' {
			continue
		}
		if rest == "" {
			t.Errorf("fsm/%s: nothing follows %s: see the comment at the top of the file", path, name)
		}
		if !slices.ContainsFunc(gates, func(gate featureGate) bool { return gate.Name == name }) {
			t.Errorf("fsm/%s: there is no gate %s: correct or remove its line", path, name)
		}
		list[name] = rest
	}
	return list
}

func directedReplays(t *testing.T) (replays []releasedReplay) {
	for _, r := range readDirectedRecordings(t) {
		replays = append(replays, newReleasedReplay(t, r.Log, r.Log.Level, r.Digest))
	}
	return replays
}

// replaysAtLevel returns the logs that the release of a level replayed, newest first.
func replaysAtLevel(t *testing.T, level uint32) (replays []releasedReplay) {
	var logs []recordedLog
	for earlier := uint32(store.FirstFeatureLevel); earlier <= level; earlier++ {
		logs = append(logs, readRecording(t, earlier).Logs...)
	}
	for i, want := range slices.Backward(readRecording(t, level).Digests) {
		replays = append(replays, newReleasedReplay(t, logs[i], level, want))
	}
	return replays
}

// newReleasedReplay replays a log with no gate forced, to learn which gates it reaches.
func newReleasedReplay(t *testing.T, log recordedLog, level uint32, want logDigest) releasedReplay {
	r := releasedReplay{name: log.Name, level: level, entries: log.entriesAt(level), want: want, reaches: map[string]bool{}}
	feature.AtGate = func(name string, f feature.Feature) feature.Feature {
		r.reaches[name] = true
		return f
	}
	if at, differs := digestOf(replayEntries(t, r.entries)).firstDifference(want); differs {
		t.Fatalf("at feature level %d, log %q differs by entry %d although no gate is forced, so a change in Apply lacks its gate:%s",
			level, log.Name, at+1, describeItems(r.entries[at].Items))
	}
	return r
}

func (r releasedReplay) differsWithGateOn(gate string) (differs bool) {
	feature.AtGate = func(name string, f feature.Feature) feature.Feature {
		if name == gate {
			return min(f, feature.Feature(r.level))
		}
		return f
	}
	defer func() {
		if recover() != nil { // the release did not panic
			differs = true
		}
	}()
	results, err := applyToNewState(r.entries)
	return err != nil || digestOf(results).Sum != r.want.Sum
}
