package atomicfile

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func wantContent(t *testing.T, path, want string, filesInDirectory int) {
	t.Helper()
	got, err := os.ReadFile(path)
	entries, _ := os.ReadDir(filepath.Dir(path))
	if err != nil || string(got) != want || len(entries) != filesInDirectory {
		t.Fatalf("got %q among %v (%v), want %q among %d files", got, entries, err, want, filesInDirectory)
	}
}

func TestReplacementIsWholeOrAbsent(t *testing.T) {
	path := filepath.Join(t.TempDir(), "key")
	if err := WriteFile(path, []byte("old"), 0o644); err != nil {
		t.Fatal(err)
	}
	errFull := errors.New("the disk is full")
	err := ReplaceFile(path, 0o600, func(f *os.File) error {
		_, err := f.WriteString("ne")
		wantContent(t, path, "old", 2)
		return errors.Join(err, errFull)
	})
	if !errors.Is(err, errFull) {
		t.Fatalf("got %v, want the writer's error", err)
	}
	wantContent(t, path, "old", 1)

	if err := WriteFile(path, []byte("new"), 0o600); err != nil {
		t.Fatal(err)
	}
	wantContent(t, path, "new", 1)
	if info, err := os.Stat(path); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("got %v (%v), want the mode of the new file", info, err)
	}
}

func TestRemoveLeftoversSparesOtherFiles(t *testing.T) {
	path := filepath.Join(t.TempDir(), "day")
	var leftovers []string
	for _, target := range []string{path, path + ".gz"} {
		err := ReplaceFile(target, 0o600, func(f *os.File) error {
			leftovers = append(leftovers, f.Name())
			return nil
		})
		if err := errors.Join(err, os.WriteFile(leftovers[len(leftovers)-1], []byte("half"), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	if err := RemoveLeftovers(path); err != nil {
		t.Fatal(err)
	}
	wantContent(t, leftovers[1], "half", 3)
}
