package recovery

import (
	"bytes"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"

	"github.com/rondohq/rondo/cluster/archive"
	"github.com/rondohq/rondo/cluster/recovery"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// rowsByTable returns the rows of each table of a state.
func rowsByTable(s *store.State) map[string][]any {
	tables, state := map[string][]any{}, reflect.ValueOf(s).Elem()
	for i := range state.NumField() {
		all := state.Field(i).MethodByName("All")
		if !all.IsValid() {
			continue
		}
		rows := []any{}
		for row := range all.Call(nil)[0].Seq() {
			rows = append(rows, row.Interface())
		}
		tables[state.Type().Field(i).Name] = rows
	}
	return tables
}

// dropSummaryOfWaits removes the rows that a restore adds when it starts the alerts for waiting customers.
func dropSummaryOfWaits(saved *store.State, tables map[string][]any) {
	if saved.Has(feature.WaitAlerts) {
		return
	}
	tables["WaitClocks"] = []any{}
	tables["Notifications"] = slices.DeleteFunc(tables["Notifications"], func(row any) bool {
		n, _ := row.(store.Notification)
		return n.Kind == store.NoticeWaiting && n.Record.Index > saved.Index
	})
	tables["Activity"] = slices.DeleteFunc(tables["Activity"], func(row any) bool {
		activity, _ := row.(store.ContactActivity)
		return activity.Contact == 0 && saved.Activity.Find(0) == nil // the time of the upgrade
	})
}

// TestRestoreKeepsEveryRow restores snapshots that releases saved after every kind of command. Only the
// rows that a new cluster replaces may differ: its nodes, and the record of the restore.
func TestRestoreKeepsEveryRow(t *testing.T) {
	tier.Require(t, tier.All)
	files, err := filepath.Glob("../../e2e/testdata/released/*.snapshot")
	if err != nil || len(files) == 0 {
		t.Fatal("there are no released snapshots", err)
	}
	filled := map[string]int{}
	for _, file := range files {
		f, err := os.Open(file)
		if err != nil {
			t.Fatal(err)
		}
		saved, err := archive.Read(f)
		if f.Close(); err != nil {
			t.Fatal(err)
		}
		dir := filepath.Join(t.TempDir(), "data")
		cmd := RestoreCommand()
		cmd.SetArgs([]string{file, "--node-id", "n1", "--data-dir", dir, "--cluster-initial-voters", "n1=127.0.0.1:5101"})
		var out bytes.Buffer
		cmd.SetOut(&out)
		cmd.SetErr(&out)
		if err := cmd.ExecuteContext(t.Context()); err != nil {
			t.Fatalf("%v\n%s", err, &out)
		}
		s, err := recovery.Read(dir)
		if err != nil {
			t.Fatal(err)
		}
		before, after := rowsByTable(saved), rowsByTable(s.State)
		dropSummaryOfWaits(saved, after)
		for name, rows := range before {
			filled[name] += len(rows)
			if name == "Nodes" || name == "Keys" {
				continue
			}
			if name == "Sessions" {
				rows = []any{} // a restore signs everyone out
			}
			if !reflect.DeepEqual(rows, after[name]) {
				t.Errorf("%s: %s had %d rows and has %d, or they differ", filepath.Base(file), name, len(rows), len(after[name]))
			}
		}
		if s.State.Records.Bytes() < saved.Records.Bytes() || len(after["Keys"]) < len(before["Keys"]) {
			t.Errorf("%s: records or keys are lost", filepath.Base(file))
		}
	}
	for name, rows := range filled {
		if rows == 0 {
			t.Logf("no release has saved any %s", name)
		}
	}
}
