package checker

import (
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// wantFindings checks that the violations of checks contain want, or that there are none if want is empty.
func wantFindings(t *testing.T, name string, checks []*Check, want string) {
	t.Helper()
	var found []string
	for _, c := range checks {
		found = append(found, c.First...)
	}
	if got := strings.Join(found, "\n"); !strings.Contains(got, want) || (got == "") != (want == "") {
		t.Errorf("%s: got %q, want %q", name, got, want)
	}
}

func TestPatches(t *testing.T) {
	type ops = []history.KeyOp
	patch, read := keyOp(history.FieldPatch), keyOp(history.FieldsRead)
	for _, c := range []struct {
		name, want string
		ops        ops
	}{
		{"sequential", "", ops{read(1, 2, acked, 0, 0), patch(3, 4, acked, 1), read(5, 6, acked, 1, 0)}},
		{"concurrent", "", ops{patch(1, 2, acked, 1), patch(3, 8, acked, 2), read(4, 5, acked, 1), read(6, 7, acked, 2)}},
		{"indeterminate patch applied late", "", ops{patch(1, 2, unknown, 1), patch(3, 4, acked, 2), read(5, 6, acked, 1)}},
		{"field removed", "patch to 1 is missing", ops{patch(1, 2, acked, 1), read(3, 4, acked, 0)}},
		{"field reset", "patch to 2 is missing", ops{patch(1, 2, acked, 1), patch(3, 4, acked, 2), read(5, 6, acked, 1)}},
		{"failed patch applied", "that patch failed", ops{patch(1, 2, failed, 1), read(3, 4, acked, 1)}},
		{"another client's field", "no such patch", ops{patch(1, 2, acked, 1), read(3, 4, acked, 1, 1)}},
		{"from the future", "no such patch", ops{read(1, 2, acked, 1), patch(3, 4, acked, 1)}},
	} {
		wantFindings(t, c.name, checkKeyWorkloads(&history.Run{Config: history.Config{Patches: true}, KeyOps: c.ops}), c.want)
	}
}

func TestDrillJudgesKeysUntilARestore(t *testing.T) {
	patch, read := keyOp(history.FieldPatch), keyOp(history.FieldsRead)
	for readUs, want := range map[int64]string{10e6: "patch to 1 is missing", 90e6: ""} {
		s := newDrillBuilder()
		s.restore(0)
		s.open(1)
		s.Config.Patches = true
		s.KeyOps = []history.KeyOp{patch(1e6, 2e6, acked, 1), read(readUs, readUs+1, acked, 0)}
		wantFindings(t, "a read without the patch", CheckDrill(s.buildRun(), nil).Checks, want)
	}
}
