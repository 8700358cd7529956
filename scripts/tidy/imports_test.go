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

// atomicFilePackage knows nothing of Rondo, so sharing it couples no layers.
const atomicFilePackage = "cluster/atomicfile"

// shellWordPackage likewise knows nothing of Rondo. Every layer that suggests commands may use it.
const shellWordPackage = "fsm/shellword"

// quorumPackage likewise knows nothing of Rondo. The status and voter placement must count failures alike.
const quorumPackage = "cluster/quorum"

// sleepPackage likewise knows nothing of Rondo. Every layer that may read a clock can use it.
const sleepPackage = "cluster/sleep"

// unicodePackage likewise knows nothing of Rondo. It replaces standard functions in the pure packages.
const unicodePackage = "fsm/unicode17"

// importTable defines the layers: rotation <- fsm <- cluster and httpapi <- cmd. The row of the
// longest matching directory applies.
var importTable = map[string]importRow{
	"rotation":          {},
	"fsm":               {code: []string{"rotation", "fsm/store", "fsm/btree", "fsm/casefold", "fsm/domains", "fsm/fold", "fsm/peek", "fsm/sentence"}, tests: []string{"fsm/...", "scripts/released"}},
	"fsm/store":         {code: []string{"rotation", "fsm/btree", "fsm/casefold", "fsm/domains", "fsm/feature", "fsm/fold", "fsm/peek", "fsm/sentence"}},
	"fsm/btree":         {},
	"fsm/casefold":      {},
	"fsm/domains":       {code: []string{"fsm/feature"}},
	"fsm/feature":       {},
	"fsm/collation":     {},
	"fsm/fold":          {},
	"fsm/peek":          {},
	"fsm/sentence":      {},
	shellWordPackage:    {},
	unicodePackage:      {},
	"fsm/input":         {code: []string{"fsm/store"}, tests: []string{"fsm/..."}},
	"fsm/input/horizon": {code: []string{"fsm/store", "fsm/input/hours"}},
	"fsm/query":         {code: []string{"fsm", "fsm/store", "fsm/casefold", "fsm/query/mention"}, tests: []string{"fsm/...", "rotation"}},
	"fsm/query/report":  {code: []string{"fsm/store", "fsm/casefold", "fsm/input/horizon", "fsm/input/hours", "rotation"}, tests: []string{"fsm/..."}},

	"fsm/input/customertext": {code: []string{"fsm/store", "fsm/fold"}, tests: []string{"fsm"}},
	"fsm/input/ruletemplate": {code: []string{"fsm/store", "fsm/casefold"}, tests: []string{"fsm/..."}},

	"cluster": {code: []string{"fsm", "fsm/store", "fsm/collation", "cluster/archive", "cluster/storage",
		"cluster/wire", "cluster/gossip", "cluster/recovery", "cluster/stopwatch"},
		tests: []string{"cluster/...", "rotation", "scripts/released"}},
	"cluster/archive": {code: []string{"fsm/store"}, tests: []string{"fsm"}},
	"cluster/backup":  {code: []string{"fsm/store", "cluster/archive"}, tests: []string{"fsm/..."}},
	"cluster/recovery": {code: []string{"fsm", "fsm/store", "cluster/archive", "cluster/storage", "cluster/wire"},
		tests: []string{"cluster/...", "fsm/..."}},
	"cluster/storage":         {code: []string{"cluster/stopwatch"}, tests: []string{"cluster/storage/memdisk"}},
	"cluster/storage/memdisk": {},
	"cluster/wire":            {tests: []string{"cluster/sim"}},
	atomicFilePackage:         {},
	quorumPackage:             {},
	sleepPackage:              {},
	"cluster/gossip":          {},
	"cluster/stopwatch":       {},
	"cluster/sim":             {tests: []string{"cluster/...", "fsm/...", "rotation"}},

	// Tests of httpapi may use a local state machine, but never package cluster.
	"httpapi":            {code: []string{"fsm", "fsm/store", "fsm/collation", "fsm/fold", "fsm/input/...", "fsm/query/...", "fsm/simulate", "httpapi/..."}, tests: []string{"fsm/...", "rotation"}},
	"httpapi/connectors": {code: []string{"fsm", "fsm/store", "fsm/collation", "fsm/domains", "fsm/input/...", "httpapi/connectors/...", "httpapi/egress", "httpapi/leaderloop"}, tests: []string{"httpapi/..."}}, //nolint:lll // one row per package
	"fsm/simulate":       {code: []string{"fsm", "fsm/store", "fsm/collation", "fsm/input/...", "rotation", "fsm/simulate/..."}, tests: []string{"httpapi/..."}},
	"httpapi/listener":   {code: []string{"httpapi", "httpapi/limit/fairqueue"}},
	"httpapi/egress":     {tests: []string{"scripts/squid"}},
	"httpapi/console":    {},
	"httpapi/manual":     {},
	"httpapi/reference":  {},
	"httpapi/proof":      {},
	"httpapi/omitted":    {code: []string{"fsm", "fsm/store"}},
	"httpapi/connectors/helpdesk": {
		code:  []string{"fsm", "fsm/store", "fsm/input/...", "httpapi/connectors/...", "httpapi/egress", "httpapi/webhook/templates"},
		tests: []string{"httpapi/..."},
	},
	// Users compile the client into their own programs, together with everything it imports.
	"httpapi/client":          {tests: []string{"httpapi/pipehttp"}},
	"httpapi/client/nodetest": {tests: []string{"..."}},

	"cmd":                    {code: []string{"cmd/...", "cluster/...", "fsm/...", "httpapi/...", "rotation"}, tests: []string{"scripts/..."}},
	"cmd/rondo/check/replay": {code: []string{"cmd/rondo/...", "httpapi/client"}, tests: []string{"..."}},

	"cmd/rondo/check/verify":      {code: []string{"cmd/rondo/internal/cli", "httpapi/client"}, tests: []string{"..."}},
	"cmd/rondo/check/conformance": {code: []string{"cmd/rondo/internal/cli", "cmd/rondo/internal/credentials", "httpapi/client"}},
	"cmd/rondo/check/history":     {},
	"cmd/rondo/check/workload":    {code: []string{"cmd/rondo/check/history"}},
	"cmd/rondo/check/runreport":   {code: []string{"cmd/rondo/check/history", "cmd/rondo/check/checker"}},
	"cmd/rondo/check/drill":       {code: []string{"cmd/rondo/check/...", "cmd/rondo/internal/...", "httpapi/client"}},
	"cmd/rondo/check/checker":     {code: []string{"cmd/rondo/check/history", "cmd/rondo/check/verify"}, tests: []string{"..."}},

	"scripts/domains": {code: []string{"fsm/casefold", "fsm/domains"}},
	"scripts/chaos":   {code: []string{"scripts/...", "cmd/rondo/check/..."}, tests: []string{"..."}},

	"scripts": {code: []string{"scripts/..."}, tests: []string{"..."}},
}

// apiLayers lists the packages of httpapi/internal, lowest first. Each may import only those before it.
var apiLayers = []string{
	"strictjson", "intake", "render", "rest", "visitor", "captcha",
	"conversations", "contacts", "teams", "events", "operator", "access", "batch", "integrations", "rules",
	"adminnotify", "reports", "openapi",
}

func init() {
	row := importTable["httpapi"]
	row.code = []string{"fsm", "fsm/store", "fsm/collation", "fsm/fold", "fsm/input/...", "fsm/query/...", "fsm/simulate", "httpapi/auth/...",
		"httpapi/clusterhealth", "httpapi/connectors/...", "httpapi/egress", "httpapi/leaderloop/...", "httpapi/limit/...", "httpapi/omitted",
		"httpapi/proof", "httpapi/webhook/..."}
	row.code = append(row.code, "fsm/sentence")
	for _, name := range apiLayers {
		importTable["httpapi/internal/"+name] = row
		row.code = append(slices.Clone(row.code), "httpapi/internal/"+name)
	}
	importTable["httpapi/internal"] = importTable["httpapi/internal/strictjson"] // a package that is not in apiLayers
	row.code = []string{"fsm", "fsm/store", "fsm/input/...", "httpapi/leaderloop", "httpapi/internal/render", "httpapi/internal/rest"}
	row.tests = append(slices.Clone(row.tests), "httpapi/internal/contacts")
	importTable["httpapi/jobs"] = row
}

// checkImports reports imports that importTable does not allow.
func checkImports(t *sourceTree) []finding {
	var found []finding
	for _, f := range t.goFiles(func(*sourceFile) bool { return true }) {
		row, allowed := allowedImports(f)
		for _, spec := range f.ast.Imports {
			if spec.Name != nil && spec.Name.Name == "." {
				found = append(found, t.findingAt(f, spec.Pos(), "a dot import hides where a name comes from, both from readers and from these checks: import %s by name", spec.Path.Value))
			}
			dir, ours := moduleDirOf(importOf(spec))
			if !ours || dir == f.dir || f.ast.Name.Name == "main" && f.topLevelDir() == "scripts" {
				continue
			}
			if !slices.ContainsFunc(allowed, func(pattern string) bool { return matchesDirPattern(pattern, dir) }) {
				found = append(found, t.findingAt(f, spec.Pos(), "%s may not import %s (allowed: %s): declare a small interface and have cmd pass in the implementation, or move the code",
					row, dir, joinOrNothing(allowed)))
			}
		}
	}
	return found
}

func allowedImports(f *sourceFile) (name string, allowed []string) {
	name = f.dir
	for importTable[name].code == nil && importTable[name].tests == nil {
		if _, listed := importTable[name]; listed || !strings.Contains(name, "/") {
			break
		}
		name = name[:strings.LastIndex(name, "/")]
	}
	row := importTable[name]
	allowed = slices.Clone(row.code)
	if slices.Contains(allowed, "fsm/store") {
		allowed = append(allowed, "fsm/feature") // the argument of State.Has
	}
	if slices.Contains([]string{"cluster/backup", "cluster/recovery", "cluster/storage", "httpapi"}, name) {
		allowed = append(allowed, atomicFilePackage)
	}
	if name == "cluster" || f.dir == "httpapi/clusterhealth" {
		allowed = append(allowed, quorumPackage)
	}
	if len(row.code) > 0 {
		allowed = append(allowed, shellWordPackage)
	}
	if isPure(f.dir) && f.topLevelDir() == "fsm" {
		allowed = append(allowed, unicodePackage)
	}
	if len(row.code) > 0 && f.topLevelDir() != "fsm" {
		allowed = append(allowed, sleepPackage)
	}
	// Like tests, the OpenAPI generator is not linked into the binary.
	if f.test || bytes.HasPrefix(f.source, []byte("//go:build openapi\n")) {
		allowed = append(allowed, row.tests...)
		allowed = append(allowed, "scripts/tier", "scripts/tier/rapidseed", "scripts/ports", "scripts/behaviour/table")
	}
	return name, allowed
}

func matchesDirPattern(pattern, dir string) bool {
	below, all := strings.CutSuffix(pattern, "...")
	return dir == pattern || all && strings.HasPrefix(dir+"/", below)
}

func joinOrNothing(list []string) string {
	if len(list) == 0 {
		return "no package of this module"
	}
	return strings.Join(list, ", ")
}

// checkCheckerIndependence reports direct and transitive imports of server code by the checkers and the
// client. A checker that shares code with the server would share its bugs.
func checkCheckerIndependence(t *sourceTree) []finding {
	var found []finding
	roots := []string{"httpapi/client"}
	for _, f := range t.goFiles(func(f *sourceFile) bool { return strings.HasPrefix(f.dir, "cmd/rondo/check/") }) {
		if !slices.Contains(roots, f.dir) {
			roots = append(roots, f.dir)
		}
	}
	for _, start := range roots {
		seen := map[string]bool{start: true}
		for queue := []string{start}; len(queue) > 0; queue = queue[1:] {
			for _, f := range t.goFiles(func(f *sourceFile) bool { return f.dir == queue[0] && f.isProduction() }) {
				for _, spec := range f.ast.Imports {
					dir, ours := moduleDirOf(importOf(spec))
					room, _, _ := strings.Cut(dir, "/")
					switch {
					case !ours || seen[dir] || dir == "httpapi/client": // checked as its own root
					case dir == atomicFilePackage: // the CLI saves its token with it; no verdict depends on it
					case dir == shellWordPackage: // it only words advice
					case dir == sleepPackage: // it only waits
					case slices.Contains([]string{"fsm", "cluster", "httpapi", "rotation"}, room):
						found = append(found, t.findingAt(f, spec.Pos(), "%s reaches %s through this import: a checker must not share code with the server, so use the HTTP API and recompute the result", start, dir))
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

func sourceImporting(pkg, name string) string {
	return "package " + pkg + "\n\nimport _ \"" + name + "\"\n"
}

func TestCheckImports(t *testing.T) {
	own := func(dir string) string { return modulePath + "/" + dir }
	wantFindings(t, checkImports, []ruleCase{
		{"rotation to fsm", singleFile("rotation/a.go", sourceImporting("rotation", own("fsm"))), "rotation/a.go:3: rotation may not import fsm"},
		{"fsm to cluster", singleFile("fsm/a.go", sourceImporting("fsm", own("cluster"))), "fsm may not import cluster"},
		{"fsm to collation", singleFile("fsm/a.go", sourceImporting("fsm", own("fsm/collation"))), "fsm may not import fsm/collation"},
		{"cluster to httpapi", singleFile("cluster/a.go", sourceImporting("cluster", own("httpapi"))), "cluster may not import httpapi"},
		{"httpapi to cluster in a test", singleFile("httpapi/a_test.go", sourceImporting("httpapi", own("cluster"))), "httpapi may not import cluster"},
		{"storage to fsm", singleFile("cluster/storage/a.go", sourceImporting("storage", own("fsm"))), "cluster/storage may not import fsm"},
		{"storage to wire in a test", singleFile("cluster/storage/a_test.go", sourceImporting("storage", own("cluster/wire"))), "cluster/storage may not import cluster/wire"},
		{"folder without a row", singleFile("cluster/wire/deep/a.go", sourceImporting("deep", own("fsm"))), "cluster/wire may not import fsm"},
		{"replay to fsm", singleFile("cmd/rondo/check/replay/a.go", sourceImporting("replay", own("fsm"))), "cmd/rondo/check/replay may not import fsm"},
		{"scripts library", singleFile("scripts/bench/load/a.go", sourceImporting("load", own("cluster"))), "scripts may not import cluster"},
		{"a dot import", singleFile("fsm/a.go", "package fsm\n\nimport . \"fmt\"\n"), "dot import"},
		{"a name that only begins like a room", singleFile("rotation/a.go", sourceImporting("rotation", own("fsmx"))), "may not import fsmx"},

		{"down the picture", singleFile("fsm/a.go", sourceImporting("fsm", own("rotation"))), ""},
		{"collation at the edge", singleFile("httpapi/a.go", sourceImporting("httpapi", own("fsm/collation"))), ""},
		{"sim's tests", singleFile("cluster/sim/a_test.go", sourceImporting("sim", own("cluster"))), ""},
		{"cmd", singleFile("cmd/rondo/a.go", sourceImporting("main", own("cluster/wire"))), ""},
		{"a script's main", singleFile("scripts/chaos/main.go", sourceImporting("main", own("cluster"))), ""},
		{"external tests of itself", singleFile("cluster/wire/a_test.go", sourceImporting("wire_test", own("cluster/wire"))), ""},
	})
}

func TestCheckCheckerIndependence(t *testing.T) {
	wantFindings(t, checkCheckerIndependence, []ruleCase{
		{"by a detour", map[string]string{
			"cmd/rondo/check/replay/a.go": sourceImporting("replay", modulePath+"/cmd/rondo/command/dev"),
			"cmd/rondo/command/dev/a.go":  sourceImporting("dev", modulePath+"/cluster"),
		}, "cmd/rondo/command/dev/a.go:3: cmd/rondo/check/replay reaches cluster"},
		{"any checker", singleFile("cmd/rondo/check/new/a.go", sourceImporting("a", modulePath+"/fsm")), "cmd/rondo/check/new reaches fsm"},
		{"client only", singleFile("cmd/rondo/check/replay/a.go", sourceImporting("replay", modulePath+"/httpapi/client")), ""},
	})
}
