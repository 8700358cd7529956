package main

import (
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

// TestEveryFaultStillApplies: each fault can still be planted, in a file that is then
// still Go. Checking that each is caught takes minutes: go run ./scripts/faults.
func TestEveryFaultStillApplies(t *testing.T) {
	root := filepath.Join("..", "..")
	faults, err := parseFaults(faultsText)
	if err != nil {
		t.Fatal(err)
	}
	if len(faults) < 12 {
		t.Errorf("%d faults, want at least twelve", len(faults))
	}
	sources, err := switchableSources(root, faults)
	if err != nil {
		t.Fatal(err)
	}
	for file, source := range sources {
		if _, err := parser.ParseFile(token.NewFileSet(), file, source, 0); err != nil {
			t.Error(err)
		}
	}
}

func TestSelectFaults(t *testing.T) {
	all := []fault{
		{name: "lost write", test: []string{"./cluster"}, inMergeCheck: true},
		{name: "lost turn", test: []string{"./fsm"}},
		{name: "stale read", test: []string{"./cluster/wire"}},
	}
	for _, c := range []struct {
		wanted faultFilter
		want   string
	}{
		{faultFilter{}, "lost write, lost turn, stale read"},
		{faultFilter{words: []string{"lost"}}, "lost write, lost turn"},
		{faultFilter{packages: []string{"./cluster", "./httpapi"}}, "lost write"},
		{faultFilter{onlyInMergeCheck: true}, "lost write"},
	} {
		var names []string
		for _, f := range selectFaults(all, c.wanted) {
			names = append(names, f.name)
		}
		if got := strings.Join(names, ", "); got != c.want {
			t.Errorf("%+v: got %q, want %q", c.wanted, got, c.want)
		}
	}
}

// TestOnlyTheNamedFaultIsOn guards against a runner that reports every fault as caught.
func TestOnlyTheNamedFaultIsOn(t *testing.T) {
	tier.Require(t, tier.CI)
	root := t.TempDir()
	const program = "package main\n\nfunc sum(a int) (n int) {\n\tn = a\n\tn += 2\n\treturn\n}\n\nfunc main() {\n\tprint(sum(1))\n}\n"
	if err := os.WriteFile(filepath.Join(root, "main.go"), []byte(program), 0o600); err != nil {
		t.Fatal(err)
	}
	sources, err := switchableSources(root, []fault{
		{name: "first", file: "main.go", search: "\tn = a\n", replace: "\tn = -a\n"},
		{name: "second", file: "main.go", search: "\tn += 2\n", replace: "\tn += 3\n"},
		{name: "no result", file: "main.go", search: "\tprint(sum(1))\n", replace: "\tprint(sum(7))\n"},
	})
	if err != nil {
		t.Fatal(err)
	}
	overlay, err := writeOverlay(root, root, sources)
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"": "3", "first": "1", "second": "4", "no result": "9"} {
		run := exec.Command("go", "run", "-overlay", overlay, "main.go")
		run.Dir, run.Env = root, append(os.Environ(), faultVariable+"="+name)
		if out, err := run.CombinedOutput(); string(out) != want {
			t.Errorf("fault %q: got %q (%v), want %q", name, out, err, want)
		}
	}
}

// TestEveryGuaranteeHasAFault compares the faults with the first list of guarantees.md.
func TestEveryGuaranteeHasAFault(t *testing.T) {
	document, err := os.ReadFile(filepath.Join("..", "..", "httpapi", "manual", "guarantees.md"))
	if err != nil {
		t.Fatal(err)
	}
	faults, err := parseFaults(faultsText)
	if err != nil {
		t.Fatal(err)
	}
	introduction, _, _ := strings.Cut(string(document), "\n## ")
	link := regexp.MustCompile(`\[(.*?)\]\(.*?\)`)
	covered := map[string]bool{}
	for _, bullet := range strings.Split(introduction, "\n* ")[1:] {
		parts := strings.SplitN(strings.Join(strings.Fields(bullet), " "), "**", 3)
		if len(parts) < 3 || parts[0] != "" {
			t.Fatalf("a guarantee must begin with its name in bold: %s", bullet)
		}
		covered[strings.TrimSuffix(link.ReplaceAllString(parts[1], "$1"), ".")] = false
	}
	if len(covered) == 0 {
		t.Fatal("httpapi/manual/guarantees.md has no list of guarantees before its first section")
	}
	for _, f := range faults {
		for _, name := range f.guarantees {
			if _, known := covered[name]; !known {
				t.Errorf("fault %q names the guarantee %q, which is not in httpapi/manual/guarantees.md", f.name, name)
				continue
			}
			covered[name] = covered[name] || f.inMergeCheck
		}
		if f.inMergeCheck && len(f.test) > 2 {
			t.Errorf("fault %q has the tier ci, but the merge check does not pass %q to its test", f.name, f.test[2:])
		}
	}
	for name, has := range covered {
		if !has {
			t.Errorf(`the merge check catches no fault that breaks %q: add one with "tier: ci" to scripts/faults/faults.txt`, name)
		}
	}
}

func TestParseFaults(t *testing.T) {
	for _, text := range []string{"== a\nbreaks: b\n", "== a\nfile: f\ntest: p r\n<<<<\nx\n====\ny\n>>>>\n", "== a\nbad: b\n<<<<\nx\n====\ny\n>>>>\n"} {
		if faults, err := parseFaults(text); err == nil {
			t.Errorf("%q was taken: %+v", text, faults)
		}
	}
}

func TestClassifyTestResult(t *testing.T) {
	failed := os.ErrInvalid // any
	for out, caught := range map[string]bool{
		"ok  \tpackage": false,
		"--- FAIL: TestX (1s)\n    x_test.go:1: lost: c1":                                                  true,
		"--- FAIL: TestX (1s)\n    x_test.go:1: 3 leader changes, 4\n    x_test.go:2: void: too few calls": false,
		"./x.go:1: syntax\nFAIL\tp [build failed]":                                                         false,
		"panic: deadlock: all goroutines are blocked\n":                                                    true,
		"--- FAIL: TestA (0.00s)\npanic: assertion failed [recovered]\n":                                   true,
		"fatal error: stack overflow\n":                                                                    true,
		"go: no such package":                                                                              false,
		"panic: test timed out after 10m0s":                                                                false,
	} {
		err := failed
		if strings.HasPrefix(out, "ok") {
			err = nil
		}
		if verdict, err := classifyTestResult(out, err); (err == nil) != caught {
			t.Errorf("%q: %q, %v", out, verdict, err)
		}
	}
}
