package e2e

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"testing"

	"github.com/fxamacker/cbor/v2"
	"github.com/google/go-cmp/cmp"

	"github.com/rondohq/rondo/cluster/archive"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/released"
	"github.com/rondohq/rondo/scripts/tier"
)

// recordedPorts are the first ports of the clusters in the recorded data directories.
var recordedPorts = []int{
	12000, 12090, 12180, 12270, 12360, 12450, 14430, 15240, 19020, 20460, 21450, 22080, 22350, 22890, 23070, 24150, 25140, 26310, 26490,
	29280, 30990, 31080,
}

func init() {
	for _, base := range recordedPorts {
		retirePortRange(base)
	}
}

// wantReservedPorts checks that the address in a recorded data directory is in recordedPorts.
func wantReservedPorts(t *testing.T, data string) {
	t.Helper()
	log, err := os.ReadFile(filepath.Join(data, "groups", "0", "raft.db"))
	if err != nil {
		t.Fatal(err)
	}
	if !slices.ContainsFunc(recordedPorts, func(base int) bool { return bytes.Contains(log, []byte(portAt(base, 0, 1))) }) {
		t.Errorf("the recorded cluster address is %s: add the port before it to recordedPorts", regexp.MustCompile(`127\.0\.0\.1:\d{5}`).Find(log))
	}
}

// unpackReleasedData extracts a release's recorded data directory to dir/data.
func unpackReleasedData(t *testing.T, r released.Release, dir string) {
	t.Helper()
	if out, err := exec.Command("tar", "-xzf", releasedFile(r, ".tar.gz"), "-C", dir).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
}

// releasedState returns the state that a release has saved.
func releasedState(t *testing.T, r released.Release) *store.State {
	t.Helper()
	f, err := os.Open(releasedFile(r, ".snapshot"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	s, err := archive.Read(f)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// TestReplaysLogOfRelease checks that replaying a release's log gives the release's state, with the same
// chain of records. Error messages may be reworded.
func TestReplaysLogOfRelease(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	for _, r := range releasesOfTier() {
		t.Run(r.Name(), func(t *testing.T) {
			t.Parallel()
			dir, want := t.TempDir(), releasedState(t, r)
			unpackReleasedData(t, r, dir)
			wantReservedPorts(t, filepath.Join(dir, "data"))
			got := store.NewState()
			for _, l := range readRaftLog(t, filepath.Join(dir, "data")) {
				if l.index > want.Index {
					break
				}
				if _, err := fsm.Apply(got, l.index, l.entry); err != nil {
					t.Fatal(err)
				}
			}
			if got.Chain != want.Chain {
				t.Errorf("the chain of records is %x, was %x", got.Chain, want.Chain)
			}
			wantSameTables(t, got, want)
		})
	}
}

// wantSameTables compares all rows in their encoded form, except for prose.
func wantSameTables(t *testing.T, got, want *store.State) {
	t.Helper()
	if diff := cmp.Diff(roundTripRow(t, want.Meta), roundTripRow(t, got.Meta)); diff != "" {
		t.Errorf("what the state knows of itself differs (- was, + is):\n%s", diff)
	}
	for i := range reflect.TypeFor[store.State]().NumField() {
		name := reflect.TypeFor[store.State]().Field(i).Name
		all := reflect.ValueOf(got).Elem().Field(i).MethodByName("All")
		if !all.IsValid() || name == "Records" {
			continue // records are in the chain
		}
		if diff := cmp.Diff(tableRows(t, want, i), tableRows(t, got, i)); diff != "" {
			t.Errorf("%s differ (- was, + is):\n%s", name, diff)
		}
	}
}

func tableRows(t *testing.T, s *store.State, field int) (list []any) {
	t.Helper()
	for row := range reflect.ValueOf(s).Elem().Field(field).MethodByName("All").Call(nil)[0].Seq() {
		value := row.Interface()
		if key, ok := value.(store.IdempotencyRow); ok {
			value = withoutMessageTexts(key)
		}
		list = append(list, roundTripRow(t, value))
	}
	return list
}

// roundTripRow encodes and decodes a row, to get what another version would read.
func roundTripRow(t *testing.T, row any) (found any) {
	t.Helper()
	data, err := cbor.Marshal(row)
	if err == nil {
		err = cbor.Unmarshal(data, &found)
	}
	if err != nil {
		t.Fatal(err)
	}
	return found
}

func withoutMessageTexts(row store.IdempotencyRow) store.IdempotencyRow {
	if row.Rejection != nil {
		r := *row.Rejection
		r.Detail, r.Fields = "", nil
		for _, f := range row.Rejection.Fields {
			r.Fields = append(r.Fields, store.FieldError{Pointer: f.Pointer, Code: f.Code})
		}
		row.Rejection = &r
	}
	return row
}
