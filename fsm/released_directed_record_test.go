package fsm

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/released"
	"github.com/rondohq/rondo/scripts/tier"
)

// TestRecordDirectedLogs records each new or changed directed transcript with the release of the level at which it ends.
// Recording one again cannot hide a bug, because the digest never comes from this checkout.
func TestRecordDirectedLogs(t *testing.T) {
	tier.RequireByName(t)
	pending := map[released.Release][]string{}
	logs := map[string]recordedLog{}
	for _, path := range directedTranscriptPaths() {
		if _, err := readDirectedRecording(path); err == nil {
			continue
		}
		t.Run(filepath.Base(path), func(t *testing.T) {
			log, lastLevel := runDirectedTranscript(t, path)
			release, isReleased := newestReleaseByLevel()[lastLevel]
			if !isReleased {
				t.Fatalf("feature level %d is not released: use the level before the gate's", lastLevel)
			}
			logs[path] = log
			pending[release] = append(pending[release], path)
		})
	}
	for release, paths := range pending {
		var entries [][]Entry
		for _, path := range paths {
			entries = append(entries, logs[path].entriesAt(logs[path].Level))
		}
		output := runInRelease(t, release, entries, nil)
		for i, path := range paths {
			writeCompressedCBOR(t, directedRecordingPath(path), directedRecording{
				Release:    release.Commit,
				Transcript: sha256.Sum256(store.Must(os.ReadFile(path))),
				Log:        logs[path],
				Digest:     digestOf(output.Results[i]),
			})
			fmt.Printf("recorded %s with release %s\n", filepath.Base(path), release.Name())
		}
	}
}

// runDirectedTranscript writes the results into a transcript, and returns its log and the level at its end.
func runDirectedTranscript(t *testing.T, path string) (log recordedLog, lastLevel uint32) {
	text := string(store.Must(os.ReadFile(path)))
	log.Name = "directed/" + filepath.Base(path)
	if _, err := fmt.Sscanf(text, "# Feature level %d.", &log.Level); err != nil {
		t.Fatalf(`the transcript names no level: start it with a line such as "# Feature level %d."`, released.Newest().FeatureLevel)
	}
	if strings.Contains(text, "\n! ") {
		t.Fatal("a line that starts with ! bypasses the log: use the commands rule.put and rule.publish")
	}
	s := newTranscriptRunnerFor(t, log)
	if err := os.WriteFile(path, []byte(s.replay(text)), 0o644); err != nil {
		t.Fatal(err)
	}
	for _, e := range s.log {
		if need := NewEntry(log.Level, 0, e.Items).MinFeatureLevel; need > s.state.FeatureLevel {
			t.Fatalf("an entry needs feature level %d, so no older cluster could write it:%s", need, describeItems(e.Items))
		}
	}
	return compactLog(log, s.log), s.state.FeatureLevel
}

// newTranscriptRunnerFor starts from the state in which a replay of log starts. That replay raises the level with a
// command, which shifts every later revision.
func newTranscriptRunnerFor(t *testing.T, log recordedLog) *transcriptRunner {
	s := newTranscriptRunner(t)
	first := compactLog(log, s.log).entriesAt(log.Level)[0]
	s.state = store.NewState()
	s.replica = store.NewState()
	store.Must(Apply(s.state, 1, first))
	store.Must(Apply(s.replica, 1, first))
	return s
}
