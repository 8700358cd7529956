package fsm

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/fxamacker/cbor/v2"
	"github.com/klauspost/compress/zstd"
	"pgregory.net/rapid"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/released"
	"github.com/rondohq/rondo/scripts/tier"
)

// The random logs that each feature level adds.
const (
	stormLogs, stormEntries     = 3, 60
	routingLogs, routingEntries = 6, 120
	intakeLogs                  = 12 // as long as routing logs
)

// TestRecordLogs writes the recording of each released feature level that has none.
func TestRecordLogs(t *testing.T) {
	tier.RequireByName(t)
	newest := newestReleaseByLevel()
	var logs []recordedLog
	for level := uint32(store.FirstFeatureLevel); level <= uint32(len(newest)); level++ {
		if _, err := os.Stat(recordingPath(level)); err == nil {
			logs = append(logs, readRecording(t, level).Logs...)
			continue
		}
		r := recording{Release: newest[level].Commit, Logs: append(transcriptLogs(t, level, logs), sampleLog(level))}
		for i := range stormLogs + routingLogs + intakeLogs {
			r.Logs = append(r.Logs, randomLog(level, i))
		}
		logs = append(logs, r.Logs...)
		var names []string
		var items []Item
		eachCommandVariant(t, logs, func(v variant) {
			if it := v.item(); max(v.level, it.RequiredFeatureLevel()) == level {
				names, items = append(names, v.name()), append(items, it)
			}
		})
		var entries [][]Entry
		for _, log := range logs {
			entries = append(entries, log.entriesAt(level))
		}
		output := runInRelease(t, newest[level], entries, items)
		for _, results := range output.Results {
			r.Digests = append(r.Digests, digestOf(results))
		}
		for i, valid := range output.Valid {
			if valid {
				r.Values = append(r.Values, names[i])
			}
		}
		writeCompressedCBOR(t, recordingPath(level), r)
	}
}

func newestReleaseByLevel() map[uint32]released.Release {
	newest := map[uint32]released.Release{}
	for _, r := range released.Releases {
		newest[uint32(r.FeatureLevel)] = r
	}
	return newest
}

func writeCompressedCBOR(t *testing.T, path string, value any) {
	writer := store.Must(zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedBestCompression)))
	if err := os.WriteFile(path, writer.EncodeAll(store.Must(cbor.Marshal(value)), nil), 0o644); err != nil {
		t.Fatal(err)
	}
}

// transcriptLogs returns the transcripts that are valid at a level and not yet recorded. They contain
// the commands that the random logs lack.
func transcriptLogs(t *testing.T, level uint32, recorded []recordedLog) (logs []recordedLog) {
	for _, path := range store.Must(filepath.Glob("testdata/*.txt")) {
		name := filepath.Base(path)
		if slices.ContainsFunc(recorded, func(h recordedLog) bool { return h.Name == name }) {
			continue
		}
		s := newTranscriptRunner(t)
		s.replay(string(store.Must(os.ReadFile(path))))
		if !slices.ContainsFunc(s.log, func(e Entry) bool { return NewEntry(level, 0, e.Items).MinFeatureLevel > level }) {
			logs = append(logs, compactLog(recordedLog{Name: name, Level: level}, s.log))
		}
	}
	return logs
}

// sampleLog returns the samples of the wire format that need exactly this level, and a comparison
// of each such condition field. They let eachCommandVariant reach every field.
func sampleLog(level uint32) recordedLog {
	commands := slices.Clone(samples)
	for _, name := range slices.Sorted(maps.Keys(laterSamples)) {
		commands = append(commands, laterSamples[name])
	}
	for _, f := range store.ConditionFields {
		commands = append(commands, PutCriteria{&store.Condition{Field: f.Name, Op: store.OperatorsByType[f.Type][0], Value: "1"}})
	}
	entries := []Entry{{}}
	for _, c := range commands {
		it := NewItem(c, "system:crm", "", store.IdempotencyKey{Source: store.KeyGenerated})
		if it.RequiredFeatureLevel() == level {
			entries = append(entries, Entry{Format: EntryFormat, MinFeatureLevel: 1, TimeMs: 1_800_000_000_000, Items: []Item{it}})
		}
	}
	return compactLog(recordedLog{Name: fmt.Sprint("samples ", level), Level: level}, entries)
}

// randomLog draws a level's nth log. Stress logs come first, then those that concentrate on routing and on intake.
func randomLog(level uint32, n int) recordedLog {
	return rapid.Custom(func(t *rapid.T) recordedLog {
		w := &stressRun{state: store.NewState(), nowMs: 1_800_000_000_000}
		w.state.FeatureLevel = level
		var entries []Entry
		add := func(items []Item) {
			entries = append(entries, Entry{Format: EntryFormat, MinFeatureLevel: 1, TimeMs: w.nowMs, Items: items})
			store.Must(Apply(w.state, uint64(len(entries)), entries[len(entries)-1]))
		}
		add([]Item{w.item("system:node", BeginTerm{Node: "n1", Term: 1, ClusterID: "test"})})
		name, setup, next, length := "storm", w.drawSetup, w.drawEntry, stormEntries
		switch d := newRoutingGenerator(w, uint64(n)); {
		case n >= stormLogs+routingLogs:
			intake := intakeGenerator{routingGenerator: d, accessControl: n%2 == 0}
			name, setup, next, length = "intake", intake.drawSetup, intake.drawEntry, routingEntries
		case n >= stormLogs:
			name, setup, next, length = "routing", d.drawSetup, d.drawEntry, routingEntries
		}
		add(setup(t))
		for range length {
			add(next(t))
		}
		return compactLog(recordedLog{Name: fmt.Sprintf("%s %d.%d", name, level, n), Level: level, Upgrade: n%3 == 2}, entries)
	}).Example(int(level)*1_000_000 + n)
}

// compactLog is the inverse of entriesAt. It drops invalid commands, which no node proposes.
func compactLog(log recordedLog, entries []Entry) recordedLog {
	lastMs := int64(0)
	for _, e := range entries {
		e.TimeMs, lastMs = e.TimeMs-lastMs, e.TimeMs
		e.Items = slices.DeleteFunc(slices.Clone(e.Items), func(it Item) bool { return store.Must(DecodeItem(it)).Validate() != nil })
		for i := range e.Items {
			if e.Items[i].NotAfterMs = 0; store.KeySource(e.Items[i].Key[0]) == store.KeyGenerated {
				e.Items[i].Key = nil
			}
		}
		log.Entries = append(log.Entries, e)
	}
	return log
}

// A releaseOutput is what testdata/released/replay.go.txt writes.
type releaseOutput struct {
	Results [][]entryResult // by log
	Valid   []bool          // by item
}

// runInRelease applies the logs and validates the items with the release's own package fsm.
func runInRelease(t *testing.T, r released.Release, logs [][]Entry, items []Item) (result releaseOutput) {
	source := t.TempDir()
	if err := released.CheckOut(".", r, source); err != nil {
		t.Fatal(err)
	}
	adapter := `import "github.com/rondohq/rondo/fsm/store"; var newState, apply = store.NewState, fsm.Apply`
	if _, err := os.Stat(filepath.Join(source, "fsm", "store")); err != nil {
		adapter = "var newState, apply = fsm.NewState, (*fsm.State).Apply"
	}
	if err := errors.Join(
		os.WriteFile(filepath.Join(source, "adapter.go"), []byte(`package main; import "github.com/rondohq/rondo/fsm"; `+adapter), 0o600),
		os.WriteFile(filepath.Join(source, "replay.go"), store.Must(os.ReadFile("testdata/released/replay.go.txt")), 0o600),
	); err != nil {
		t.Fatal(err)
	}
	encoded := make([][][]byte, len(logs))
	for i, log := range logs {
		for _, e := range log {
			encoded[i] = append(encoded[i], EncodeEntry(e))
		}
	}
	cmd := exec.CommandContext(t.Context(), "go", "run", "-trimpath", "adapter.go", "replay.go")
	cmd.Dir, cmd.Stderr = source, os.Stderr
	cmd.Stdin = bytes.NewReader(store.Must(cbor.Marshal(map[string]any{"Logs": encoded, "Items": items, "SnapshotInterval": snapshotInterval})))
	output, err := cmd.Output()
	if err == nil {
		err = store.Must(cbor.DecOptions{MaxArrayElements: 1 << 30}.DecMode()).Unmarshal(output, &result)
	}
	if err != nil {
		t.Fatalf("release %s: %v", r.Name(), err)
	}
	return result
}
