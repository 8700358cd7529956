package fsm

import (
	"crypto/sha256"
	"fmt"
	"os"
	"slices"
	"testing"

	"github.com/fxamacker/cbor/v2"
	"github.com/klauspost/compress/zstd"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/released"
	"github.com/rondohq/rondo/scripts/tier"
)

// A recording is the file of one feature level in testdata/released. A log that is valid at one
// level is valid at every later level, so a release replays the logs of earlier levels too.
type recording struct {
	Release string        // the commit whose state machine computed the digests
	Logs    []recordedLog // drawn at this level
	Digests []logDigest   // of the logs of levels 1 to this one, in order
	Values  []string      // the names of this level's variants that the release accepts
}

// A recordedLog omits what entriesAt can derive, so that it compresses well: TimeMs is the time since the
// previous entry, and items have no deadline and no generated idempotency key.
type recordedLog struct {
	Name    string
	Level   uint32
	Upgrade bool // at a later level, the cluster starts at Level and is upgraded on the way
	Entries []Entry
}

// A logDigest is a running hash of a log's results. Steps has its first byte after each entry,
// which locates a difference.
type logDigest struct {
	Steps []byte
	Sum   [8]byte
}

// An entryResult is a state machine's result for one entry.
type entryResult struct {
	Outcomes []store.Outcome
	Chain    [32]byte
	Snapshot []byte // its SHA-256, after every snapshotInterval entries and after the last
}

const snapshotInterval = 32

// TestReleasedLogs replays recorded logs at each released feature level, and expects the outcomes,
// events and snapshots that the release itself produced. Only the wording of errors may differ.
// The merge check replays only the logs of the first and the newest level.
func TestReleasedLogs(t *testing.T) {
	tier.Require(t, tier.CI)
	var logs []recordedLog
	for level := uint32(store.FirstFeatureLevel); level <= uint32(released.Newest().FeatureLevel); level++ {
		r := readRecording(t, level)
		logs = append(logs, r.Logs...)
		if len(r.Logs) == 0 || len(r.Digests) != len(logs) {
			t.Fatalf("level %d has %d digests for %d logs, of which %d are its own", level, len(r.Digests), len(logs), len(r.Logs))
		}
		isFirstOrNewest := level == store.FirstFeatureLevel || int(level) == released.Newest().FeatureLevel
		if !isFirstOrNewest && tier.Current() < tier.All {
			continue
		}
		for i, log := range logs {
			if log.Level != level && tier.Current() < tier.All {
				continue
			}
			entries := log.entriesAt(level)
			at, differs := digestOf(replayEntries(t, entries)).firstDifference(r.Digests[i])
			if !differs {
				continue
			}
			t.Errorf("at feature level %d, log %q differs from release %.7s in entry %d, or in a row that changed in the %d entries before it. "+
				"Apply may behave differently only from level %d on. The entry:%s",
				level, log.Name, r.Release, at+1, snapshotInterval, released.Newest().FeatureLevel+1, describeItems(entries[at].Items))
		}
	}
}

func recordingPath(level uint32) string { return fmt.Sprintf("testdata/released/%d.cbor.zst", level) }

func readRecording(t *testing.T, level uint32) (r recording) {
	t.Helper()
	if err := readCompressedCBOR(recordingPath(level), &r); err != nil {
		t.Fatalf(`%v; see "Make a release" in scripts/README.md`, err)
	}
	return r
}

func readCompressedCBOR(path string, value any) error {
	packed, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	reader := store.Must(zstd.NewReader(nil))
	defer reader.Close()
	data, err := reader.DecodeAll(packed, nil)
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return cbor.Unmarshal(data, value)
}

// entriesAt returns the log as written by a cluster that ends at the given level. The level is raised within
// existing entries, because items refer to decisions by log index. Invariant: the result never changes for a
// recorded log.
func (l recordedLog) entriesAt(level uint32) []Entry {
	raises := map[int]RaiseSemantics{0: {To: level, Founding: true}}
	if l.Upgrade && level > l.Level {
		raises[0], raises[len(l.Entries)/3] = RaiseSemantics{To: l.Level, Founding: true}, RaiseSemantics{To: level}
	}
	entries := slices.Clone(l.Entries)
	nowMs := int64(0)
	for i := range entries {
		e := &entries[i]
		nowMs += e.TimeMs
		e.TimeMs, e.Items = nowMs, slices.Clone(e.Items)
		if raise := raises[i]; raise.To > store.FirstFeatureLevel {
			e.Items = append(e.Items, Item{Kind: kindOf(raise), Principal: "system:node", Body: store.Encode(raise)})
		}
		for j := range e.Items {
			it := &e.Items[j]
			it.NotAfterMs = nowMs + 60_000
			if len(it.Key) == 0 {
				it.Key = store.IdempotencyKey{Source: store.KeyGenerated, Text: fmt.Sprint(i, ".", j)}.Bytes()
			}
		}
	}
	return entries
}

func replayEntries(t *testing.T, entries []Entry) []entryResult {
	t.Helper()
	results, err := applyToNewState(entries)
	if err != nil {
		t.Fatal(err)
	}
	return results
}

// applyToNewState does with this state machine what testdata/released/replay.go.txt does with a release's.
func applyToNewState(entries []Entry) ([]entryResult, error) {
	s := store.NewState()
	results := make([]entryResult, len(entries))
	for i, e := range entries {
		outcomes, err := Apply(s, uint64(i+1), e)
		if err != nil {
			return nil, err
		}
		results[i] = entryResult{Outcomes: outcomes, Chain: s.Chain}
		if (i+1)%snapshotInterval == 0 || i+1 == len(entries) {
			sum := sha256.New()
			if err := s.WriteSnapshot(sum); err != nil {
				return nil, err
			}
			results[i].Snapshot = sum.Sum(nil)
		}
	}
	return results, nil
}

// firstDifference returns the position of the first entry at which two digests of one log are seen to differ.
func (d logDigest) firstDifference(other logDigest) (at int, differs bool) {
	for at < len(d.Steps)-1 && d.Steps[at] == other.Steps[at] {
		at++
	}
	return at, d.Sum != other.Sum
}

func digestOf(results []entryResult) (d logDigest) {
	h := sha256.New()
	for _, r := range results {
		for _, o := range r.Outcomes {
			if o.Rejection != nil {
				o.Rejection = o.Rejection.WithoutMessages()
			}
			h.Write(store.Encode(o))
		}
		h.Write(r.Chain[:])
		h.Write(r.Snapshot)
		copy(d.Sum[:], h.Sum(nil))
		d.Steps = append(d.Steps, d.Sum[0])
	}
	return d
}

func describeItems(items []Item) (text string) {
	for _, it := range items {
		text += fmt.Sprintf("\n\t@%s %s %+v", it.Principal, it.Kind.Name(), store.Must(DecodeItem(it)))
	}
	return text
}
