package fsm

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// A directedRecording is the log of a transcript that was written to reach one gate, which the random logs miss.
// It stores the entries, because a later parser or timer could turn the same transcript into other entries.
type directedRecording struct {
	Release    string   // the commit whose state machine computed the digest
	Transcript [32]byte // its SHA-256
	Log        recordedLog
	Digest     logDigest
}

func TestDirectedLogs(t *testing.T) {
	for _, r := range readDirectedRecordings(t) {
		entries := r.Log.entriesAt(r.Log.Level)
		if at, differs := digestOf(replayEntries(t, entries)).firstDifference(r.Digest); differs {
			t.Errorf("log %q differs from release %.7s in entry %d, or in a row that changed before it. The entry:%s",
				r.Log.Name, r.Release, at+1, describeItems(entries[at].Items))
		}
	}
}

func directedTranscriptPaths() []string {
	return store.Must(filepath.Glob("testdata/released/directed/*.txt"))
}

func directedRecordingPath(transcriptPath string) string {
	return strings.TrimSuffix(transcriptPath, ".txt") + ".cbor.zst"
}

func readDirectedRecordings(t *testing.T) (recordings []directedRecording) {
	t.Helper()
	for _, path := range directedTranscriptPaths() {
		r, err := readDirectedRecording(path)
		if err != nil {
			t.Fatalf("%v; run go run ./scripts/gates -record", err)
		}
		recordings = append(recordings, r)
	}
	if len(recordings) == 0 {
		t.Fatal("there are no directed logs")
	}
	return recordings
}

func readDirectedRecording(transcriptPath string) (r directedRecording, err error) {
	if err := readCompressedCBOR(directedRecordingPath(transcriptPath), &r); err != nil {
		return r, err
	}
	if r.Transcript != sha256.Sum256(store.Must(os.ReadFile(transcriptPath))) {
		return r, fmt.Errorf("%s has changed since it was recorded", transcriptPath)
	}
	return r, nil
}
