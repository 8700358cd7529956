package history

import (
	"os"
	"path/filepath"
	"reflect"
	"testing"
	"time"
)

func sampleRun() *Run {
	return &Run{
		Config:       Config{Prefix: "drill-", StartedAt: time.Unix(1790000000, 0).UTC()},
		Ops:          []Op{{N: 1}},
		KeyOps:       []KeyOp{{Value: 2}},
		Faults:       []Fault{{BeginUs: 3}},
		Exits:        []Exit{{AtUs: 4}},
		Terms:        []Term{{Term: 5}},
		Watches:      map[string][]Event{"balancer:443/rondo": {{Sum: 1<<64 - 1}}, "silent": nil},
		Nodes:        map[string]Dump{"drill": {Events: [][]byte{[]byte("{}"), []byte("[]")}}},
		Logs:         map[string][]string{},
		End:          RunSummary{Digests: map[string]string{"n1": "6"}},
		Probes:       []Probe{{BeginUs: 7}},
		Deliveries:   []Delivery{{StampedUs: -8, Body: []byte("{}")}},
		Samples:      []Sample{{BeginUs: 9}},
		Replacements: []Replacement{{"new", 11, 10}},
	}
}

func TestLoadReturnsWhatWasSaved(t *testing.T) {
	run := sampleRun()
	for field, value := range reflect.ValueOf(*run).Fields() {
		if value.IsZero() {
			t.Errorf("add a sample of Run.%s", field.Name)
		}
	}
	dir := filepath.Join(t.TempDir(), "drill [1]")
	if err := os.Mkdir(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	if err := Save(dir, run); err != nil {
		t.Fatal(err)
	}
	if got, err := Load(dir); err != nil || !reflect.DeepEqual(got, run) {
		t.Errorf("got %+v and %v, want %+v", got, err, run)
	}
}

func TestPartlySavedRunCannotBeLoaded(t *testing.T) {
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, opsFile), 0o755); err != nil {
		t.Fatal(err)
	}
	if Save(dir, &Run{Ops: []Op{{N: 1}}}) == nil {
		t.Fatal("the operations were saved over a directory")
	}
	if err := os.Remove(filepath.Join(dir, opsFile)); err != nil {
		t.Fatal(err)
	}
	if _, err := Load(dir); err == nil {
		t.Error("a run without its operations was loaded")
	}
}
