package cluster

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// TestReplaySavedSimulation judges again what a failed simulation has saved (-replay DIR): the log
// goes through package fsm, which is exact, and the clients' history is held
// against it. If the log itself is at fault, the fewest entries that show it are
// written next to it. Without -replay it proves on a short story that what is
// saved is enough for that.
func TestReplaySavedSimulation(t *testing.T) {
	skipIfShort(t)
	if *replayDir == "" {
		checkReplayDetectsTampering(t)
		return
	}
	e, err := readSimulationRecord(*replayDir)
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%s: %d entries, %d calls, %d faults", e.Story, len(e.Entries), len(e.Ops), len(e.Faults))
	for _, violations := range e.verify().violations {
		t.Error(violations)
	}
	if !violatesRotation(e.Entries) {
		return
	}
	small := shrinkLog(e.Entries, violatesRotation)
	_, violations := checkRotationInLog(small)
	dir := filepath.Join(*replayDir, "small")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := (&simulationRecord{Story: e.Story, Entries: small}).write(dir); err != nil {
		t.Fatal(err)
	}
	t.Errorf("%d of the entries are enough (%s): %v", len(small), dir, violations)
}

func checkRotationInLog(entries []appliedEntry) (ringModelCounts, []string) {
	state, violations := replayEntries(entries)
	if len(violations) > 0 {
		return ringModelCounts{}, nil // a log that cannot be applied shows nothing
	}
	return checkRotation(state)
}

func violatesRotation(entries []appliedEntry) bool {
	_, violations := checkRotationInLog(entries)
	return len(violations) > 0
}

// shrinkLog leaves out entries, in ever smaller runs, as long as what is left is bad.
func shrinkLog(entries []appliedEntry, bad func([]appliedEntry) bool) []appliedEntry {
	for run := len(entries) / 2; run > 0; run /= 2 {
		for at := 0; at < len(entries); {
			less := slices.Concat(entries[:at], entries[min(at+run, len(entries)):])
			if bad(less) {
				entries = less
			} else {
				at += run
			}
		}
	}
	return entries
}

func TestShrinkFailingLog(t *testing.T) {
	var entries []appliedEntry
	for i := range 200 {
		entries = append(entries, appliedEntry{Index: uint64(i)})
	}
	small := shrinkLog(entries, func(list []appliedEntry) bool {
		has := func(index uint64) bool {
			return slices.ContainsFunc(list, func(e appliedEntry) bool { return e.Index == index })
		}
		return has(17) && has(120) && has(199)
	})
	if len(small) != 3 {
		t.Errorf("%d entries are left, want 3", len(small))
	}
}

// checkReplayDetectsTampering falsifies what a right story has left behind, in one thing each,
// saves it, and expects the same verdict of what was read back.
func checkReplayDetectsTampering(t *testing.T) {
	e := &simulationRecord{Story: scenario{Seed: 77, Nodes: 3, Changes: 6}}
	e.Story.runInVirtualTime(t, e)
	last := func(kind string) *clientOp {
		for _, o := range slices.Backward(e.Ops) {
			if o.Kind == kind && o.End == endDone && o.Refused == "" {
				return o
			}
		}
		t.Fatalf("void: no %s in the story", kind)
		return nil
	}
	for _, test := range []struct {
		name    string
		falsify func(e *simulationRecord)
		want    string
	}{
		{"nothing", func(*simulationRecord) {}, ""},
		{"an acknowledged call is not in the log", func(e *simulationRecord) {
			ghost := *last(opOpen)
			ghost.Label += 1000
			e.Ops = append(slices.Clone(e.Ops), &ghost)
		}, "lost"},
		{"a turn went to another one", func(e *simulationRecord) {
			o := last(opOpen)
			violations := *o
			violations.Assignee = (o.Assignee + 2) % simAgents
			e.Ops = slices.Clone(e.Ops)
			e.Ops[slices.Index(e.Ops, o)] = &violations
		}, "no order of its"},
		{"a rejected call was done", func(e *simulationRecord) {
			violations := *last(opOpen)
			violations.End = endNever
			e.Ops = append(slices.Clone(e.Ops), &violations)
		}, "answered as rejected"},
		{"a batch was applied out of order", func(e *simulationRecord) {
			violations := sentBatch{slices.Clone(e.Batches[0].Keys), slices.Clone(e.Batches[0].Seqs)}
			slices.Reverse(violations.Keys)
			slices.Reverse(violations.Seqs)
			e.Batches = []sentBatch{violations}
		}, "out of order"},
		{"a watcher saw a record twice", func(e *simulationRecord) {
			seen := e.Watched[0]
			e.Watched = map[int][]watchedRecord{0: append(slices.Clone(seen[:3]), seen[2:]...)}
		}, "watcher 0"},
		{"the nodes' state is not the log's", func(e *simulationRecord) {
			final, _ := e.finalIndex() // ticks may have come behind it
			e.Entries = slices.DeleteFunc(slices.Clone(e.Entries), func(l appliedEntry) bool { return l.Index == final })
		}, "does not lead to"},
		{"an entry is damaged", func(e *simulationRecord) {
			e.Entries = slices.Clone(e.Entries)
			e.Entries[5].Data = append(slices.Clone(e.Entries[5].Data), 0)
		}, store.ErrCorrupt.Error()},
	} {
		copied := *e
		test.falsify(&copied)
		dir := t.TempDir()
		if err := copied.write(dir); err != nil {
			t.Fatal(err)
		}
		read, err := readSimulationRecord(dir)
		if err != nil {
			t.Fatal(err)
		}
		fresh, saved := strings.Join(copied.verify().violations, "\n"), strings.Join(read.verify().violations, "\n")
		if fresh != saved {
			t.Errorf("%s: saved it is judged %q, fresh %q", test.name, saved, fresh)
		}
		if (test.want == "") != (fresh == "") || !strings.Contains(fresh, test.want) {
			t.Errorf("%s: judged %q, want %q", test.name, fresh, test.want)
		}
	}
}
