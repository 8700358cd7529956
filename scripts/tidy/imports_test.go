package tidy

import (
	"bytes"
	"slices"
	"strings"
	"testing"
)

// An importRow lists the packages of this module that a directory may import: code for all
// files, and tests for test files only. "name/..." matches name and its subdirectories.
type importRow struct {
	code, tests []string
}

// importTable defines the layers: rotation <- fsm <- cluster and httpapi <- cmd. The row of the
// longest matching directory applies.
var importTable = map[string]importRow{
	"rotation":          {},
	"fsm":               {code: []string{"rotation", "fsm/store", "fsm/btree", "fsm/casefold", "fsm/domains", "fsm/fold", "fsm/peek", "fsm/sentence"}, tests: []string{"fsm/...", "scripts/released"}},
	"fsm/store":         {code: []string{"rotation", "fsm/btree", "fsm/casefold", "fsm/domains", "fsm/fold", "fsm/peek", "fsm/sentence"}},
	"fsm/btree":         {},
	"fsm/casefold":      {},
	"fsm/domains":       {},
	"fsm/collation":     {},
	"fsm/fold":          {},
	"fsm/peek":          {},
	"fsm/sentence":      {},
	"fsm/input":         {code: []string{"fsm", "fsm/store"}, tests: []string{"fsm/..."}},
	"fsm/input/horizon": {code: []string{"fsm", "fsm/store", "fsm/input/hours"}},
	"fsm/query":         {code: []string{"fsm", "fsm/store", "fsm/casefold"}, tests: []string{"fsm/...", "rotation"}},
	"fsm/query/report":  {code: []string{"fsm", "fsm/store", "fsm/casefold", "fsm/input/horizon", "fsm/input/hours", "rotation"}, tests: []string{"fsm/..."}},

	"cluster":           {code: []string{"fsm", "fsm/store", "fsm/collation", "cluster/archive", "cluster/storage", "cluster/wire", "cluster/gossip", "cluster/stopwatch"}, tests: []string{"cluster/...", "rotation"}},
	"cluster/archive":   {code: []string{"fsm", "fsm/store"}},
	"cluster/backup":    {code: []string{"fsm", "fsm/store", "cluster/archive"}, tests: []string{"fsm/..."}},
	"cluster/recovery":  {code: []string{"fsm", "fsm/store", "cluster/archive", "cluster/storage"}, tests: []string{"cluster/...", "fsm/..."}},
	"cluster/storage":   {code: []string{"cluster/stopwatch"}},
	"cluster/wire":      {tests: []string{"cluster/sim"}},
	"cluster/gossip":    {},
	"cluster/stopwatch": {},
	"cluster/sim":       {tests: []string{"cluster/...", "fsm/...", "rotation"}},

	// Tests of httpapi may use a local state machine, but never package cluster.
	"httpapi":            {code: []string{"fsm", "fsm/store", "fsm/collation", "fsm/fold", "fsm/input/...", "fsm/query/...", "httpapi/..."}, tests: []string{"fsm/...", "rotation"}},
	"httpapi/connectors": {code: []string{"fsm", "fsm/store", "fsm/collation", "fsm/input/...", "httpapi/connectors/...", "httpapi/egress", "httpapi/leaderloop"}, tests: []string{"httpapi/..."}},
	"fsm/simulate":       {code: []string{"fsm", "fsm/store", "fsm/collation", "fsm/input/...", "rotation", "fsm/simulate/..."}, tests: []string{"httpapi/..."}},
	"httpapi/egress":     {},
	"httpapi/console":    {},
	"httpapi/manual":     {},
	// Users compile the client into their own programs, together with everything it imports.
	"httpapi/client": {tests: []string{"..."}},

	"cmd":                    {code: []string{"cmd/...", "cluster/...", "fsm/...", "httpapi/...", "rotation"}, tests: []string{"scripts/..."}},
	"cmd/rondo/check/replay": {code: []string{"cmd/rondo/...", "httpapi/client"}, tests: []string{"..."}},

	"cmd/rondo/check/verify":      {code: []string{"cmd/rondo/internal/cli", "httpapi/client"}, tests: []string{"..."}},
	"cmd/rondo/check/conformance": {code: []string{"cmd/rondo/internal/cli", "cmd/rondo/internal/credentials", "httpapi/client"}},

	"scripts/domains":     {code: []string{"fsm/casefold", "fsm/domains"}},
	"scripts/chaos/check": {code: []string{"scripts/...", "cmd/rondo/check/verify"}, tests: []string{"..."}},

	"scripts": {code: []string{"scripts/..."}, tests: []string{"..."}},
}

// checkImports reports imports that importTable does not allow.
func checkImports(t *tree) []finding {
	var found []finding
	for _, f := range t.goFiles(func(*file) bool { return true }) {
		row, allowed := rowOf(f)
		for _, spec := range f.ast.Imports {
			if spec.Name != nil && spec.Name.Name == "." {
				found = append(found, t.at(f, spec.Pos(), "a dot import hides where a name comes from, both from readers and from these checks: import %s by name", spec.Path.Value))
			}
			dir, ours := ownDir(importOf(spec))
			if !ours || dir == f.dir || f.ast.Name.Name == "main" && f.room() == "scripts" {
				continue
			}
			if !slices.ContainsFunc(allowed, func(pattern string) bool { return matches(pattern, dir) }) {
				found = append(found, t.at(f, spec.Pos(), "%s may not import %s (allowed: %s): declare a small interface and have cmd pass in the implementation, or move the code",
					row, dir, orNothing(allowed)))
			}
		}
	}
	return found
}

func rowOf(f *file) (name string, allowed []string) {
	name = f.dir
	for importTable[name].code == nil && importTable[name].tests == nil {
		if _, listed := importTable[name]; listed || !strings.Contains(name, "/") {
			break
		}
		name = name[:strings.LastIndex(name, "/")]
	}
	row := importTable[name]
	allowed = slices.Clone(row.code)
	// Like tests, the OpenAPI generator is not linked into the binary.
	if f.test || bytes.HasPrefix(f.source, []byte("//go:build openapi\n")) {
		allowed = append(allowed, row.tests...)
	}
	return name, allowed
}

func matches(pattern, dir string) bool {
	below, all := strings.CutSuffix(pattern, "...")
	return dir == pattern || all && strings.HasPrefix(dir+"/", below)
}

func orNothing(list []string) string {
	if len(list) == 0 {
		return "no package of this module"
	}
	return strings.Join(list, ", ")
}

// checkIndependent reports direct and transitive imports of server code by the checkers and the
// client. A checker that shares code with the server would share its bugs.
func checkIndependent(t *tree) []finding {
	var found []finding
	for _, start := range []string{"cmd/rondo/check/verify", "cmd/rondo/check/replay", "httpapi/client", "cmd/rondo/check/conformance", "scripts/chaos/check", "scripts/chaos/workload"} {
		seen := map[string]bool{start: true}
		for queue := []string{start}; len(queue) > 0; queue = queue[1:] {
			for _, f := range t.goFiles(func(f *file) bool { return f.dir == queue[0] && f.production() }) {
				for _, spec := range f.ast.Imports {
					dir, ours := ownDir(importOf(spec))
					room, _, _ := strings.Cut(dir, "/")
					switch {
					case !ours || seen[dir] || dir == "httpapi/client": // checked as its own root
					case slices.Contains([]string{"fsm", "cluster", "httpapi", "rotation"}, room):
						found = append(found, t.at(f, spec.Pos(), "%s reaches %s through this import: a checker must not share code with the server, so use the HTTP API and recompute the result", start, dir))
					default:
						seen[dir] = true
						queue = append(queue, dir)
					}
				}
			}
		}
	}
	return found
}

// checkMetricsImports reports direct imports of either go-metrics package. Raft and memberlist
// write through compat, which selects one of the two by build tag. A direct import may pick the
// other one, whose sink stays empty.
func checkMetricsImports(t *tree) []finding {
	var found []finding
	for _, f := range t.goFiles(func(*file) bool { return true }) {
		for _, spec := range f.ast.Imports {
			name := importOf(spec)
			for _, metrics := range []string{"github.com/armon/go-metrics", "github.com/hashicorp/go-metrics"} {
				rest, ok := strings.CutPrefix(name, metrics)
				if ok && (rest == "" || rest[0] == '/') && rest != "/compat" && rest != "/compat/prometheus" {
					found = append(found, t.at(f, spec.Pos(), "import github.com/hashicorp/go-metrics/compat (or compat/prometheus) instead of %s: raft and memberlist report their metrics there", name))
				}
			}
		}
	}
	return found
}

func importing(pkg, name string) string {
	return "package " + pkg + "\n\nimport _ \"" + name + "\"\n"
}

func TestImportsBreaks(t *testing.T) {
	own := func(dir string) string { return modulePath + "/" + dir }
	breaks(t, checkImports, []sample{
		{"rotation to fsm", one("rotation/a.go", importing("rotation", own("fsm"))), "rotation/a.go:3: rotation may not import fsm"},
		{"fsm to cluster", one("fsm/a.go", importing("fsm", own("cluster"))), "fsm may not import cluster"},
		{"fsm to collation", one("fsm/a.go", importing("fsm", own("fsm/collation"))), "fsm may not import fsm/collation"},
		{"cluster to httpapi", one("cluster/a.go", importing("cluster", own("httpapi"))), "cluster may not import httpapi"},
		{"httpapi to cluster in a test", one("httpapi/a_test.go", importing("httpapi", own("cluster"))), "httpapi may not import cluster"},
		{"storage to fsm", one("cluster/storage/a.go", importing("storage", own("fsm"))), "cluster/storage may not import fsm"},
		{"storage to wire in a test", one("cluster/storage/a_test.go", importing("storage", own("cluster/wire"))), "cluster/storage may not import cluster/wire"},
		{"folder without a row", one("cluster/wire/deep/a.go", importing("deep", own("fsm"))), "cluster/wire may not import fsm"},
		{"replay to fsm", one("cmd/rondo/check/replay/a.go", importing("replay", own("fsm"))), "cmd/rondo/check/replay may not import fsm"},
		{"scripts library", one("scripts/chaos/load/a.go", importing("load", own("cluster"))), "scripts may not import cluster"},
		{"a dot import", one("fsm/a.go", "package fsm\n\nimport . \"fmt\"\n"), "dot import"},
		{"a name that only begins like a room", one("rotation/a.go", importing("rotation", own("fsmx"))), "may not import fsmx"},

		{"down the picture", one("fsm/a.go", importing("fsm", own("rotation"))), ""},
		{"collation at the edge", one("httpapi/a.go", importing("httpapi", own("fsm/collation"))), ""},
		{"sim's tests", one("cluster/sim/a_test.go", importing("sim", own("cluster"))), ""},
		{"cmd", one("cmd/rondo/a.go", importing("main", own("cluster/wire"))), ""},
		{"a script's main", one("scripts/chaos/main.go", importing("main", own("cluster"))), ""},
		{"external tests of itself", one("cluster/wire/a_test.go", importing("wire_test", own("cluster/wire"))), ""},
	})
}

func TestIndependentBreaks(t *testing.T) {
	breaks(t, checkIndependent, []sample{
		{"by a detour", map[string]string{
			"cmd/rondo/check/replay/a.go": importing("replay", modulePath+"/cmd/rondo/command/dev"),
			"cmd/rondo/command/dev/a.go":  importing("dev", modulePath+"/cluster"),
		}, "cmd/rondo/command/dev/a.go:3: cmd/rondo/check/replay reaches cluster"},
		{"client only", one("cmd/rondo/check/replay/a.go", importing("replay", modulePath+"/httpapi/client")), ""},
	})
}

func TestMetricsImportsBreaks(t *testing.T) {
	breaks(t, checkMetricsImports, []sample{
		{"armon", one("cluster/a.go", importing("cluster", "github.com/armon/go-metrics")), "go-metrics/compat"},
		{"hashicorp", one("cmd/rondo/a_test.go", importing("main", "github.com/hashicorp/go-metrics/prometheus")), "go-metrics/compat"},
		{"compat", one("cluster/a.go", importing("cluster", "github.com/hashicorp/go-metrics/compat")), ""},
	})
}
