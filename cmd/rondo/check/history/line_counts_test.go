package history

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// saveSampleRun returns a directory with every kind of file.
func saveSampleRun(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "n1.log"), []byte("started\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := Save(dir, sampleRun()); err != nil {
		t.Fatal(err)
	}
	return dir
}

func replaceInFile(t *testing.T, path, old, replacement string) {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil || !strings.Contains(string(data), old) {
		t.Fatalf("%s lacks %q: %v", path, old, err)
	}
	if err := os.WriteFile(path, []byte(strings.Replace(string(data), old, replacement, 1)), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestLoadNamesIncompleteFile(t *testing.T) {
	sizes := map[string]int64{}
	err := fs.WalkDir(os.DirFS(saveSampleRun(t)), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		info, err := entry.Info()
		if err == nil {
			sizes[name] = info.Size()
		}
		return err
	})
	if err != nil || len(sizes) < len(evidencePatterns) {
		t.Fatalf("found %d files: %v", len(sizes), err)
	}
	for name, size := range sizes {
		damages := map[string]func(path string) error{"deleted": os.Remove}
		if size > 0 {
			damages["emptied"] = func(path string) error { return os.Truncate(path, 0) }
			damages["halved"] = func(path string) error { return os.Truncate(path, size/2) }
		}
		for how, damage := range damages {
			dir := saveSampleRun(t)
			if err := damage(filepath.Join(dir, name)); err != nil {
				t.Fatal(err)
			}
			if _, err := Load(dir); err == nil || !strings.Contains(err.Error(), name) {
				t.Errorf("%s was %s: got %v, want an error that names it", name, how, err)
			}
		}
	}
}

func TestLoadRejectsDamagedContent(t *testing.T) {
	for _, c := range []struct{ file, old, replacement, want string }{
		{keysFile, "{", "}{", keysFile},
		{endFile, `"lines"`, `"other"`, "an older release"},
	} {
		dir := saveSampleRun(t)
		replaceInFile(t, filepath.Join(dir, c.file), c.old, c.replacement)
		if _, err := Load(dir); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s with %s: got %v, want %q", c.file, c.replacement, err, c.want)
		}
	}
}

func TestLoadAcceptsDeliberateEdits(t *testing.T) {
	dir := saveSampleRun(t)
	replaceInFile(t, filepath.Join(dir, keysFile), `"value":2`, `"value":345`)
	replaceInFile(t, filepath.Join(dir, termsFile), "\n", "\n{}\n")
	if err := os.Truncate(filepath.Join(dir, opsFile), 0); err != nil {
		t.Fatal(err)
	}
	replaceInFile(t, filepath.Join(dir, endFile), `"ops.ndjson": 1`, `"ops.ndjson": 0`)
	run, err := Load(dir)
	if err != nil {
		t.Fatal(err)
	}
	got := [3]int{run.KeyOps[0].Value, len(run.Terms), len(run.Ops)}
	if want := [3]int{345, 2, 0}; got != want {
		t.Errorf("the edited value, terms and operations are %v, want %v", got, want)
	}
}
