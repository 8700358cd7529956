package tidy

import (
	"go/ast"
	"path"
	"slices"
	"strings"
	"testing"
)

// mainFile is the only product file that may exit the process.
const mainFile = "cmd/rondo/main.go"

// checkPanics reports panics in packages that handle network input.
func checkPanics(t *sourceTree) []finding {
	var found []finding
	shell := func(f *sourceFile) bool {
		return f.isProduction() && (isOutsideApply(f.dir) || slices.Contains([]string{"httpapi", "cluster", "cmd"}, f.topLevelDir()))
	}
	for _, f := range t.goFiles(shell) {
		ast.Inspect(f.ast, func(n ast.Node) bool {
			call, ok := n.(*ast.CallExpr)
			if !ok {
				return true
			}
			name, ok := call.Fun.(*ast.Ident)
			if ok && name.Name == "panic" && !t.useDirective(f, n.Pos(), "panic") {
				found = append(found, t.findingAt(f, n.Pos(), "%s may not panic: return an error (a node that must stop reports it on Fatal), or end the line with //tidy:panic reason", f.topLevelDir()))
			}
			return true
		})
	}
	return found
}

// checkExits reports calls that exit the process without running deferred clean-up. Scripts may
// exit in func main, and tests in TestMain.
func checkExits(t *sourceTree) []finding {
	var found []finding
	for _, f := range t.goFiles(func(f *sourceFile) bool { return f.path != mainFile }) {
		for _, decl := range f.ast.Decls {
			if function, ok := decl.(*ast.FuncDecl); ok && mayExit(f, function) {
				continue
			}
			ast.Inspect(decl, func(n ast.Node) bool {
				selector, ok := n.(*ast.SelectorExpr)
				if !ok {
					return true
				}
				pkg, name := f.resolveSelector(selector)
				if pkg == "os" && name == "Exit" || pkg == "log" && strings.HasPrefix(name, "Fatal") {
					found = append(found, t.findingAt(f, n.Pos(), "%s.%s is for %s only: return an error, which main turns into an exit code", pkg, name, mainFile))
				}
				return true
			})
		}
	}
	return found
}

func mayExit(f *sourceFile, function *ast.FuncDecl) bool {
	if function.Recv != nil {
		return false
	}
	if f.test {
		return function.Name.Name == "TestMain"
	}
	return f.topLevelDir() == "scripts" && f.ast.Name.Name == "main" && path.Base(f.path) == "main.go" && function.Name.Name == "main"
}

// checkSleeps reports time.Sleep, which makes tests slow on a fast machine and flaky on a slow
// one. Only non-test code in cmd may sleep.
func checkSleeps(t *sourceTree) []finding {
	var found []finding
	for _, f := range t.goFiles(func(f *sourceFile) bool { return f.test || f.topLevelDir() != "cmd" }) {
		ast.Inspect(f.ast, func(n ast.Node) bool {
			selector, ok := n.(*ast.SelectorExpr)
			if !ok {
				return true
			}
			pkg, name := f.resolveSelector(selector)
			if pkg == "time" && name == "Sleep" && !t.useDirective(f, n.Pos(), "sleep") {
				found = append(found, t.findingAt(f, n.Pos(), "time.Sleep is not allowed here: wait for an index, event or channel with a deadline, or end the line with //tidy:sleep reason"))
			}
			return true
		})
	}
	return found
}

func TestCheckPanics(t *testing.T) {
	source := func(dir, directive string) map[string]string {
		return singleFile(dir+"/a.go", "package a\n\nfunc f() {\n\tpanic(1)"+directive+"\n}\n")
	}
	wantFindings(t, checkPanics, []ruleCase{
		{"httpapi", source("httpapi", ""), "httpapi/a.go:4: httpapi may not panic"},
		{"cluster", source("cluster/wire", ""), "cluster may not panic"},
		{"cmd", source("cmd/rondo", ""), "cmd may not panic"},
		{"an excuse without a reason", source("cmd/rondo", " //tidy:panic"), "cmd may not panic"},
		{"an excuse", source("cmd/rondo", " //tidy:panic the table is a constant"), ""},
		{"a test", singleFile("httpapi/a_test.go", "package httpapi\n\nfunc f() { panic(1) }\n"), ""},
	})
}

func TestCheckExits(t *testing.T) {
	source := func(name, call string) map[string]string {
		return singleFile(name, "package main\n\nimport (\n\t\"log\"\n\t\"os\"\n)\n\nfunc main() { "+call+" }\n")
	}
	wantFindings(t, checkExits, []ruleCase{
		{"os.Exit", source("cmd/rondo/server.go", "os.Exit(1)"), "cmd/rondo/server.go:8: os.Exit is for cmd/rondo/main.go only"},
		{"log.Fatalf", source("cluster/node.go", "log.Fatalf(``)"), "log.Fatalf is for"},
		{"a test", source("cluster/node_test.go", "os.Exit(1)"), "os.Exit is for"},
		{"another function of a script", singleFile("scripts/bench/main.go", "package main\n\nimport \"os\"\n\nfunc f() { os.Exit(1) }\n"), "os.Exit is for"},
		{"main", source(mainFile, "os.Exit(1)"), ""},
		{"a script's main", source("scripts/bench/main.go", "os.Exit(1)"), ""},
		{"TestMain", singleFile("cmd/rondo/a_test.go", "package main\n\nimport \"os\"\n\nfunc TestMain() { os.Exit(1) }\n"), ""},
	})
}

func TestCheckSleeps(t *testing.T) {
	source := func(name, directive string) map[string]string {
		return singleFile(name, "package a\n\nimport \"time\"\n\nfunc f() {\n\ttime.Sleep(1)"+directive+"\n}\n")
	}
	wantFindings(t, checkSleeps, []ruleCase{
		{"code", source("cluster/a.go", ""), "cluster/a.go:6: time.Sleep"},
		{"a test", source("httpapi/a_test.go", ""), "time.Sleep"},
		{"a test in cmd", source("cmd/rondo/a_test.go", ""), "time.Sleep"},
		{"an excuse without a reason", source("cluster/a_test.go", " //tidy:sleep"), "time.Sleep"},
		{"an excuse", source("cluster/a_test.go", " //tidy:sleep virtual time"), ""},
		{"cmd", source("cmd/rondo/a.go", ""), ""},
	})
}

func TestCheckDirectives(t *testing.T) {
	source := func(directive string) map[string]string {
		return singleFile("fsm/a.go", "package fsm\n\nvar a int "+directive+"\n")
	}
	wantFindings(t, checkDirectives, []ruleCase{
		{"stale", source("//tidy:panic not any more"), "fsm/a.go:3: //tidy:panic is unused"},
		{"unknown", source("//tidy:please let me"), "unknown directive //tidy:please"},
		{"no reason", source("//tidy:sleep"), "needs a reason"},
		{"none", source("// tidy is a word"), ""},
	})
}
