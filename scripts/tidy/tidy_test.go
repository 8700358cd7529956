package tidy

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

// rules lists every check. Each one examines the whole tree and returns its findings.
var rules = []struct {
	name  string
	check func(*sourceTree) []finding
}{
	{"imports", checkImports},
	{"independent_checker", checkCheckerIndependence},
	{"pure_imports", checkPureImports},
	{"pure_calls", checkPureCalls},
	{"pure_concurrency", checkPureConcurrency},
	{"pure_floats", checkPureFloats},
	{"pure_order", checkPureMapIteration},
	{"pure_unicode", checkPureUnicode},
	{"state_copies", checkStateCopies},
	{"feature_levels", checkFeatureLevels},
	{"names", checkBannedNames},
	{"package_comments", checkPackageComments},
	{"modules", checkModules},
	{"property_seeds", checkPropertySeeds},
	{"fixed_seeds", checkFixedSeeds},
	{"top_level", checkTopLevelEntries},
	{"machine_paths", checkMachinePaths},
	{"citations", checkCitations},
	{"manual_history", checkManualHistory},
	{"runbook", checkRunbook},
	{"excuses", checkDirectives}, // must be last: it reports directives that no other rule used
}

func TestTidy(t *testing.T) {
	tier.Require(t, tier.CI)
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	tree, err := readTree(root)
	if err != nil {
		t.Fatal(err)
	}
	if len(tree.files) == 0 {
		t.Fatalf("no files found below %s", root)
	}
	// Run every rule regardless of -run, because checkDirectives depends on the others.
	found := map[string][]finding{}
	for _, rule := range rules {
		found[rule.name] = rule.check(tree)
	}
	for _, rule := range rules {
		t.Run(rule.name, func(t *testing.T) {
			slices.SortFunc(found[rule.name], func(a, b finding) int {
				return cmp.Or(strings.Compare(a.path, b.path), a.line-b.line)
			})
			for _, f := range found[rule.name] {
				t.Error(f)
			}
		})
	}
}

// wantFindings runs rule on each sample. It expects exactly one finding that contains the sample's
// want, or none if want is empty.
func wantFindings(t *testing.T, rule func(*sourceTree) []finding, cases []ruleCase) {
	t.Helper()
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			tree, err := newMemoryTree(c.files)
			if err != nil {
				t.Fatal(err)
			}
			found := rule(tree)
			if c.want == "" {
				for _, f := range found {
					t.Errorf("unexpected finding in a valid sample: %v", f)
				}
				return
			}
			if len(found) != 1 || !strings.Contains(found[0].String(), c.want) {
				t.Errorf("found %v, want one with %q", found, c.want)
			}
		})
	}
}

// A ruleCase is a small tree and the expected finding. An empty want means no finding.
type ruleCase struct {
	name  string
	files map[string]string
	want  string
}

// singleFile returns a tree with a single file.
func singleFile(path, source string) map[string]string {
	return map[string]string{path: source}
}

func TestReadTreeSeesThisFile(t *testing.T) {
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	tree, err := readTree(root)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range tree.files {
		if f.path == "scripts/tidy/tidy_test.go" && f.ast != nil && f.test {
			return
		}
	}
	t.Error("the tree has no scripts/tidy/tidy_test.go")
}

func TestReadTreeLeavesOutWhatGitIgnores(t *testing.T) {
	tier.Require(t, tier.CI)
	dir := t.TempDir()
	for name, text := range map[string]string{
		".gitignore": "/built\n", "built": "x", "kept.go": "package kept\n",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if err := gitInit(dir); err != nil {
		t.Fatal(err)
	}
	tree, err := readTree(dir)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, f := range tree.files {
		got = append(got, f.path)
	}
	if want := ".gitignore kept.go"; strings.Join(got, " ") != want {
		t.Errorf("files %v, want %s", got, want)
	}
}

func TestCheckDirectives(t *testing.T) {
	source := func(directive string) map[string]string {
		return singleFile("fsm/a.go", "package fsm\n\nvar a int "+directive+"\n")
	}
	wantFindings(t, checkDirectives, []ruleCase{
		{"stale", source("//tidy:ordered not any more"), "fsm/a.go:3: //tidy:ordered is unused"},
		{"unknown", source("//tidy:please let me"), "unknown directive //tidy:please"},
		{"no reason", source("//tidy:ordered"), "needs a reason"},
		{"none", source("// tidy is a word"), ""},
	})
}
