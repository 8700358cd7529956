package recovery

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestOnlySavedRequestsCauseANotice(t *testing.T) {
	dir := t.TempDir()
	old := filepath.Join(dir, "old-1")
	for content, want := range map[string]int{"": 0, "{}\n": 1} {
		if err := errors.Join(os.MkdirAll(old, 0o700), os.WriteFile(filepath.Join(old, LostRequestsFile), []byte(content), 0o600)); err != nil {
			t.Fatal(err)
		}
		if got := ListLostRequestNotices(dir, "a1"); len(got) != want {
			t.Errorf("with %q: %q", content, got)
		}
	}
}
