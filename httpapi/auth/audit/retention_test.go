package audit

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
)

// TestRetentionArchivesAndDeletesOldFiles checks that files past the retention period are deleted, after
// being archived if there is an archive. A file that cannot be archived is kept.
func TestRetentionArchivesAndDeletesOldFiles(t *testing.T) {
	now := time.Date(2026, 12, 22, 1, 0, 0, 0, time.UTC)
	names := []string{"2026-12-18.ndjson", "2026-12-19.2.ndjson", "2026-12-20.ndjson", "2026-12-22.ndjson", "notes.txt"}
	retained := names[2:]
	for _, test := range []struct {
		name     string
		days     int
		archive  bool
		before   map[string]string // in the archive
		left     []string
		archived string
		says     string
	}{
		{"for ever", 0, true, nil, names, "", ""},
		{"two days", 2, false, nil, retained, "", ""},
		{"two days, archived", 2, true, nil, retained, "n1-2026-12-18.ndjson n1-2026-12-19.2.ndjson", ""},
		{"archived before the machine failed", 2, true, map[string]string{"n1-2026-12-18.ndjson": "2026-12-18.ndjson",
			".n1-2026-12-19.2.ndjson~A.partial": "half"}, retained, "n1-2026-12-18.ndjson n1-2026-12-19.2.ndjson", ""},
		{"never over another file", 2, true, map[string]string{"n1-2026-12-18.ndjson": "else"}, append([]string{names[0]}, retained...), "n1-2026-12-18.ndjson n1-2026-12-19.2.ndjson", "a different file exists"},
		{"no archive there", 2, true, map[string]string{"": ""}, names, "", "check that audit.archive_dir exists"},
	} {
		dir, archive := t.TempDir(), t.TempDir()
		for _, name := range names {
			writeFile(t, filepath.Join(dir, name), name)
		}
		rule := RetentionPolicy{Days: test.days}
		if test.archive {
			rule.ArchiveDir = archive
		}
		for name, text := range test.before {
			if name == "" {
				rule.ArchiveDir = filepath.Join(archive, "none")
				continue
			}
			writeFile(t, filepath.Join(archive, name), text)
		}
		err := retentionJob{Options{Dir: dir, Node: "n1", Retention: func() RetentionPolicy { return rule }, Logger: hclog.NewNullLogger()}, nil}.deleteExpired(now)
		if test.says == "" && err != nil || test.says != "" && (err == nil || !strings.Contains(err.Error(), test.says)) {
			t.Errorf("%s: %v, want %q", test.name, err, test.says)
		}
		if got := fileNamesIn(t, dir); !slices.Equal(got, test.left) {
			t.Errorf("%s: left are %v, want %v", test.name, got, test.left)
		}
		if got := strings.Join(fileNamesIn(t, archive), " "); got != test.archived {
			t.Errorf("%s: archived are %v, want %v", test.name, got, test.archived)
		}
	}
}

func writeFile(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func fileNamesIn(t *testing.T, dir string) (names []string) {
	t.Helper()
	list, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range list {
		names = append(names, e.Name())
	}
	return names
}
