package tidy

import (
	"bytes"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/mod/modfile"
)

// reviewedVersions are the versions whose internals Rondo relies on. See "Upgrade the libraries" in cluster/README.md.
var reviewedVersions = map[string]string{
	"github.com/hashicorp/raft":           "v1.8.0",
	"github.com/hashicorp/raft-boltdb/v2": "v2.4.2",
	"github.com/hashicorp/memberlist":     "v0.7.0",
	"go.etcd.io/bbolt":                    "v1.5.1",
}

// checkModules reports replaced modules, and reviewed ones that are missing or at another version.
func checkModules(t *sourceTree) []finding {
	i := slices.IndexFunc(t.files, func(f *sourceFile) bool { return f.path == "go.mod" })
	if i < 0 {
		return []finding{{"go.mod", 0, "the file is missing"}}
	}
	mod, err := modfile.Parse("go.mod", t.files[i].source, nil)
	if err != nil {
		return []finding{{"go.mod", 0, err.Error()}}
	}
	var found []finding
	seen := map[string]bool{}
	for _, require := range mod.Require {
		path, version := require.Mod.Path, require.Mod.Version
		seen[path] = true
		if reviewed, ok := reviewedVersions[path]; ok && version != reviewed {
			advice := `check the assumptions under "Upgrade the libraries" in cluster/README.md, and then update reviewedVersions`
			message := fmt.Sprintf("%s is at %s, but %s was reviewed: %s", path, version, reviewed, advice)
			found = append(found, finding{"go.mod", require.Syntax.Start.Line, message})
		}
	}
	for _, path := range slices.Sorted(maps.Keys(reviewedVersions)) {
		if !seen[path] {
			found = append(found, finding{"go.mod", 0, fmt.Sprintf("%s is not required: run go get %[1]s@%s", path, reviewedVersions[path])})
		}
	}
	for _, replace := range mod.Replace {
		found = append(found, finding{"go.mod", replace.Syntax.Start.Line, "replace directives do not work with go install: require the version directly"})
	}
	return found
}

// topLevel lists the allowed top-level entries. Dot files are also allowed.
var topLevel = []string{"cmd", "fsm", "cluster", "httpapi", "rotation", "deploy", "scripts", "go.mod", "go.sum", "README.md"}

// checkTopLevelEntries reports top-level entries that are not in topLevel.
func checkTopLevelEntries(t *sourceTree) []finding {
	var found []finding
	seen := map[string]bool{}
	for _, f := range t.files {
		top, _, _ := strings.Cut(f.path, "/")
		if !seen[top] && !strings.HasPrefix(top, ".") && !slices.Contains(topLevel, top) {
			found = append(found, finding{top, 0, "the top level is fixed (" + strings.Join(topLevel, ", ") + "): move this into one of those directories"})
		}
		seen[top] = true
	}
	return found
}

// checkMachinePaths reports the path of this checkout.
func checkMachinePaths(t *sourceTree) []finding {
	checkout, err := filepath.Abs("../..")
	if err != nil {
		return []finding{{"scripts/tidy", 0, err.Error()}}
	}
	return findDirectory(t, filepath.ToSlash(checkout))
}

// findDirectory ignores a directory such as /src, which a container's files can name for their own reasons.
func findDirectory(t *sourceTree, dir string) []finding {
	if strings.Count(dir, "/") < 2 {
		return nil
	}
	pattern := regexp.MustCompile(`(^|[^\w.-])` + regexp.QuoteMeta(dir) + `\b`)
	var found []finding
	for _, f := range t.files {
		if bytes.IndexByte(f.source[:min(len(f.source), 8000)], 0) >= 0 {
			continue // binary file
		}
		number := 0
		for line := range bytes.Lines(f.source) {
			number++
			if pattern.Match(line) {
				found = append(found, finding{f.path, number, "the path " + dir + " is specific to one machine: make it relative to the checkout"})
			}
		}
	}
	return found
}

func TestCheckModules(t *testing.T) {
	source := func(old, new string) map[string]string {
		var b strings.Builder
		b.WriteString("module " + modulePath + "\n\nrequire (\n")
		for _, path := range slices.Sorted(maps.Keys(reviewedVersions)) {
			b.WriteString("\t" + path + " " + reviewedVersions[path] + "\n")
		}
		b.WriteString(")\n")
		return singleFile("go.mod", strings.Replace(b.String(), old, new, 1))
	}
	wantFindings(t, checkModules, []ruleCase{
		{"newer raft", source("raft v1.8.0", "raft v1.8.1"), "hashicorp/raft is at v1.8.1, but v1.8.0 was reviewed"},
		{"older bbolt", source("bbolt v1.5.1", "bbolt v1.4.0"), "bbolt is at v1.4.0, but v1.5.1 was reviewed"},
		{"no memberlist", source("\tgithub.com/hashicorp/memberlist v0.7.0\n", ""), "memberlist is not required"},
		{"replace", source("\n)\n", "\n)\n\nreplace github.com/hashicorp/raft => ../raft\n"), "go.mod:10: replace"},
		{"no go.mod", singleFile("README.md", ""), "the file is missing"},
		{"as reviewed", source("", ""), ""},
	})
}

func TestCheckTopLevel(t *testing.T) {
	wantFindings(t, checkTopLevelEntries, []ruleCase{
		{"folder", singleFile("internal/a.go", "package internal\n"), "internal: the top level is fixed"},
		{"file", singleFile("Makefile", ""), "Makefile: the top level is fixed"},
		{"as it is", map[string]string{"fsm/a.go": "package fsm\n", "go.mod": "", ".gitignore": "", ".ci/run": ""}, ""},
	})
}

func TestCheckMachinePaths(t *testing.T) {
	const checkout = "/example/clone"
	wantFindings(t, func(tree *sourceTree) []finding { return findDirectory(tree, checkout) }, []ruleCase{
		{"in a comment", singleFile("fsm/a.go", "package fsm\n\n// See "+checkout+"/fsm.\n"), "fsm/a.go:3: the path"},
		{"at the start of a line", singleFile("README.md", checkout+"\n"), "README.md:1: the path"},
		{"part of another path", singleFile("README.md", "net"+checkout+"/item and "+checkout+"s\n"), ""},
		{"not a text", singleFile("deploy/a.bin", "\x00 "+checkout), ""},
	})
}
