package released

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

// skipWithoutGitHistory skips a test if the clone has no history, unless RONDO_TEST_STRICT is 1.
func skipWithoutGitHistory(t *testing.T, err error) {
	t.Helper()
	switch {
	case errors.Is(err, ErrNoHistory) && os.Getenv("RONDO_TEST_STRICT") != "1":
		t.Skip(err)
	case err != nil:
		t.Fatal(err)
	}
}

// TestConcurrentBuildsShareOneBinary checks that several callers get the binary that one of them builds. A
// build takes minutes, so the test uses the releases that the upgrade tests need anyway.
func TestConcurrentBuildsShareOneBinary(t *testing.T) {
	tier.Require(t, tier.All)
	for _, r := range RunnableReleases() {
		t.Run(r.Name(), func(t *testing.T) {
			const callers = 3
			var (
				calls sync.WaitGroup
				files [callers]os.FileInfo
				errs  [callers]error
			)
			for i := range callers {
				calls.Go(func() {
					binary, err := Build(".", r)
					if err == nil {
						files[i], err = os.Stat(binary)
					}
					errs[i] = err
				})
			}
			calls.Wait()
			skipWithoutGitHistory(t, errors.Join(errs[:]...))
			for _, f := range files[1:] {
				if !os.SameFile(f, files[0]) {
					t.Error("it was built more than once")
				}
			}
			binary, err := Build(t.TempDir(), r) // a cached build needs no clone
			if err != nil {
				t.Fatal(err)
			}
			if output, err := commandOutput(".", binary, "version"); err != nil || !strings.HasPrefix(output, "rondo ") {
				t.Errorf("it says %q (%v)", output, err)
			}
			if left, _ := filepath.Glob(filepath.Join(filepath.Dir(binary), "*")); len(left) != 2 {
				t.Errorf("left behind: %v, want the binary and its lock", left)
			}
		})
	}
}

func TestOnlyFourReleasesAreBuilt(t *testing.T) {
	runnable := RunnableReleases()
	if len(runnable) != 4 || runnable[0] != Releases[0] || runnable[3] != Newest() {
		t.Fatalf("the runnable releases are %v, want the first, one between and the newest two", runnable)
	}
	for _, r := range Releases {
		if slices.Contains(runnable, r) {
			continue
		}
		if binary, err := Build(".", r); !errors.Is(err, ErrNotRunnable) {
			t.Errorf("%s: got %q and %v, want ErrNotRunnable", r.Name(), binary, err)
		}
	}
}

// TestReleasesMatchTheirSources compares Releases with the source of each release.
func TestReleasesMatchTheirSources(t *testing.T) {
	tier.Require(t, tier.All)
	for _, r := range Releases {
		date, err := git(".", "log", "-1", "--format=%cs", r.Commit)
		if err != nil {
			skipWithoutGitHistory(t, checkOut(".", r, t.TempDir())) // checkOut reports the cause
			t.Fatal(err)
		}
		if date != r.Date {
			t.Errorf("%s is of %s, not %s", r.Name(), date, r.Date)
		}
		levelConstant := "MaxLevel"
		if r.Date < "2026-12-29" {
			levelConstant = "Semantics"
		}
		for _, c := range []struct {
			dir, name string
			value     int
		}{
			{"fsm", "EntryFormat", r.Entry},
			{"fsm", "SnapshotFormat", r.State},
			{"cluster/archive", "Format", r.Archive},
			{"fsm", levelConstant, r.FeatureLevel},
		} {
			found, err := git(".", "grep", "-hE", `^(const|	) *`+c.name+` += [0-9]+$`, r.Commit, "--", ":/"+c.dir)
			if want := fmt.Sprintf("%s = %d", c.name, c.value); err != nil || !strings.HasSuffix(found, want) {
				t.Errorf("%s, %s: the sources say %q (%v), want %q", r.Name(), c.dir, found, err, want)
			}
		}
	}
}

// TestMissingGitHistoryIsReported checks that the error says what to do.
func TestMissingGitHistoryIsReported(t *testing.T) {
	full, shallow := t.TempDir(), t.TempDir()
	must := func(dir string, args ...string) string {
		t.Helper()
		out, err := git(dir, args...)
		if err != nil {
			t.Fatal(err)
		}
		return out
	}
	must(full, "init", "--quiet")
	for range 2 {
		must(full, "-c", "user.name=A", "-c", "user.email=a@example.com", "commit", "--quiet", "--allow-empty", "--message=a commit")
	}
	must(shallow, "clone", "--quiet", "--depth=1", "file://"+full, ".")
	for _, c := range []struct{ name, clone, commit, want string }{
		{"not a clone", t.TempDir(), Releases[0].Commit, "git clone"},
		{"shallow", shallow, must(full, "rev-parse", "HEAD^"), "git fetch --unshallow"},
		{"behind", full, Releases[0].Commit, "git fetch origin main"},
	} {
		_, err := buildIn(t.TempDir(), c.clone, Release{Commit: c.commit})
		if !errors.Is(err, ErrNoHistory) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", c.name, err, c.want)
		}
	}
}

// TestVersionsPage checks that the manual's table of versions numbers the releases in order.
func TestVersionsPage(t *testing.T) {
	page, err := os.ReadFile("../../httpapi/manual/versions.md")
	if err != nil {
		t.Fatal(err)
	}
	for i, r := range Releases {
		row := fmt.Sprintf(`(?m)^\| 0\.%d\.0 \| .%s. \| %d \|`, i+1, r.Name(), r.FeatureLevel)
		if format := fmt.Sprintf("Every version has format %d ", r.State); !strings.Contains(string(page), format) {
			t.Errorf("versions.md does not say %q, which is the format of %s", format, r.Name())
		}
		if !regexp.MustCompile(row).Match(page) {
			t.Errorf("versions.md has no row that matches %s", row)
		}
	}
}
