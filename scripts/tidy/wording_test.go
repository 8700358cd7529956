package tidy

import (
	"go/ast"
	"go/token"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// phraseWords is the number of consecutive words from which a text counts as a quotation.
const phraseWords = 5

// checkWording reports long tests that quote the product. scripts/test skips long tests, so a
// reworded message would pass there and fail in CI.
func checkWording(t *sourceTree) []finding {
	product := map[string]finding{} // where each phrase first occurs
	for _, f := range t.goFiles(func(f *sourceFile) bool { return f.isProduction() && f.topLevelDir() != "scripts" }) {
		eachPhrase(f.ast, func(pos token.Pos, phrase string) bool {
			if _, ok := product[phrase]; !ok {
				product[phrase] = finding{path: f.path, line: t.line(pos)}
			}
			return true
		})
	}
	var found []finding
	for _, files := range t.packages() {
		for _, code := range longOnlyCode(files) {
			eachPhrase(code.node, func(pos token.Pos, phrase string) bool {
				source, quoted := product[phrase]
				if quoted && !isFailureMessage(code.node, pos) && !t.useDirective(code.file, pos, "wording") {
					found = append(found, t.findingAt(code.file, pos, "a long test quotes %q from %s:%d: assert an error code, check name or field here, and the wording in a short test beside that file",
						phrase, source.path, source.line))
				}
				return !quoted
			})
		}
	}
	return found
}

// isFailureMessage reports whether the literal at pos is the test's own text, as in t.Errorf.
func isFailureMessage(root ast.Node, pos token.Pos) (found bool) {
	ast.Inspect(root, func(n ast.Node) bool {
		if call, ok := n.(*ast.CallExpr); ok && len(call.Args) > 0 && call.Args[0].Pos() == pos {
			method, ok := call.Fun.(*ast.SelectorExpr)
			found = ok && slices.Contains([]string{"Error", "Fatal", "Log", "Skip"}, strings.TrimSuffix(method.Sel.Name, "f"))
		}
		return !found
	})
	return found
}

// testCode is a declaration or a subtest in a test file.
type testCode struct {
	file *sourceFile
	node ast.Node
}

// declarations holds the top-level declarations of a package's test files by name. Methods of
// different types may share a name.
type declarations map[string][]testCode

func testDeclarations(files []*sourceFile) declarations {
	byName := declarations{}
	for _, f := range files {
		if !f.test {
			continue
		}
		ast.Inspect(f.ast, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.FuncDecl:
				byName[n.Name.Name] = append(byName[n.Name.Name], testCode{f, n})
				return false
			case *ast.ValueSpec:
				for _, name := range n.Names {
					byName[name.Name] = append(byName[name.Name], testCode{f, n})
				}
				return false
			}
			return true
		})
	}
	return byName
}

// longOnlyCode returns the long tests and subtests of a package, and the helpers and tables that
// no short test uses.
func longOnlyCode(files []*sourceFile) (list []testCode) {
	declared := testDeclarations(files)
	short := map[ast.Node]bool{}
	var visit func(testCode)
	visit = func(code testCode) {
		if function, ok := code.node.(*ast.FuncDecl); short[code.node] || ok && declared.skipsIfShort(function.Body, 0) {
			return
		}
		short[code.node] = true
		ast.Inspect(code.node, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.FuncLit:
				if declared.skipsIfShort(n.Body, 0) {
					list = append(list, testCode{code.file, n})
					return false
				}
			case *ast.Ident:
				for _, used := range declared[n.Name] {
					visit(used)
				}
			}
			return true
		})
	}
	for name, codes := range declared {
		if entryPoint.MatchString(name) {
			for _, code := range codes {
				visit(code)
			}
		}
	}
	for _, codes := range declared {
		for _, code := range codes {
			if !short[code.node] && !slices.Contains(list, code) {
				list = append(list, code)
			}
		}
	}
	return list
}

var entryPoint = regexp.MustCompile(`^(Test|Fuzz|Example|Benchmark|init$|_$)`)

// skipsIfShort reports whether body always skips under -short, itself or through a helper.
func (d declarations) skipsIfShort(body *ast.BlockStmt, depth int) bool {
	const depthMax = 3 // also ends recursion among helpers
	if body == nil || depth > depthMax {
		return false
	}
	return slices.ContainsFunc(body.List, func(statement ast.Stmt) bool {
		switch s := statement.(type) {
		case *ast.IfStmt:
			return hasCall(s.Cond, func(name string) bool { return name == "Short" }) &&
				hasCall(s.Body, func(name string) bool { return strings.HasPrefix(strings.ToLower(name), "skip") })
		case *ast.ExprStmt, *ast.AssignStmt:
			return hasCall(s, func(name string) bool {
				return slices.ContainsFunc(d[name], func(code testCode) bool {
					helper, ok := code.node.(*ast.FuncDecl)
					return ok && helper.Recv == nil && d.skipsIfShort(helper.Body, depth+1)
				})
			})
		}
		return false
	})
}

// hasCall reports whether root, outside function literals, calls a function whose name matches.
func hasCall(root ast.Node, matches func(name string) bool) (found bool) {
	ast.Inspect(root, func(n ast.Node) bool {
		if call, ok := n.(*ast.CallExpr); ok {
			switch function := call.Fun.(type) {
			case *ast.Ident:
				found = found || matches(function.Name)
			case *ast.SelectorExpr:
				found = found || matches(function.Sel.Name)
			}
		}
		_, literal := n.(*ast.FuncLit)
		return !found && !literal
	})
	return found
}

// eachPhrase calls yield for each run of phraseWords words in the string literals below root. If
// yield returns false, the rest of that literal is skipped.
func eachPhrase(root ast.Node, yield func(pos token.Pos, phrase string) bool) {
	ast.Inspect(root, func(n ast.Node) bool {
		literal, ok := n.(*ast.BasicLit)
		if !ok || literal.Kind != token.STRING || strings.Count(literal.Value, " ") < phraseWords-1 {
			return true
		}
		text, _ := strconv.Unquote(literal.Value) // the parser has accepted the literal
		var run []string
		for _, word := range wordOrBreak.FindAllString(text, -1) {
			if !plainWord.MatchString(word) {
				run = run[:0]
				continue
			}
			run = append(run, strings.ToLower(word))
			if len(run) >= phraseWords && !yield(literal.Pos(), strings.Join(run[len(run)-phraseWords:], " ")) {
				break
			}
		}
		return true
	})
}

// Punctuation between words is ignored, so a regular expression quotes as plain text does. Format
// verbs, flags, paths, identifiers and JSON are not prose, and end a run of words.
var (
	wordOrBreak = regexp.MustCompile(`\\\pL|[\pL\d%/_='-]+(\.[\pL\d_]+)*|["{}|]`)
	plainWord   = regexp.MustCompile(`^\pL[\pL'-]*$`)
)

func TestCheckWording(t *testing.T) {
	const guard = "if testing.Short() { t.Skip() }"
	const quote = `want("disk is full: free some space")`
	source := func(tests string) map[string]string {
		return map[string]string{
			"cluster/a.go":        "package a\n\nconst full = \"the disk is full: free some space on %s, or run rondo backup list --all --json\"\n",
			"cmd/rondo/a_test.go": "package main\n\n" + tests + "\n\nfunc isLong(t *testing.T) { " + guard + " }\n",
		}
	}
	wantFindings(t, checkWording, []ruleCase{
		{"a long test", source("func TestA(t *testing.T) { " + guard + "; " + quote + " }"),
			`cmd/rondo/a_test.go:3: a long test quotes "disk is full free some" from cluster/a.go:3: assert an error code`},
		{"skipped by a helper", source("func TestA(t *testing.T) { c := start(t); " + quote + " }\nfunc start(t *testing.T) int { isLong(t) }"), "a long test quotes"},
		{"a long subtest", source("func TestA(t *testing.T) { t.Run(``, func(t *testing.T) { isLong(t); " + quote + " }) }"), "a long test quotes"},
		{"a helper of a long test", source("func TestA(t *testing.T) { isLong(t); check() }\nfunc check() { " + quote + " }"), "a_test.go:4: a long test quotes"},
		{"a table of a long test", source("func TestA(t *testing.T) { isLong(t); use(table) }\nvar table = " + quote), "a_test.go:4: a long test quotes"},
		{"a regular expression", source("func TestA(t *testing.T) { isLong(t); want(`^The disk is full: free\\b.*`) }"), "a long test quotes"},
		{"a short test", source("func TestA(t *testing.T) { " + quote + " }"), ""},
		{"a test that does less under -short", source("func TestA(t *testing.T) { if testing.Short() { n = 1 }; " + quote + " }"), ""},
		{"a helper that a short test shares", source("func TestA(t *testing.T) { isLong(t); check() }\nfunc TestB(t *testing.T) { check() }\nfunc check() { " + quote + " }"), ""},
		{"the test's own message", source("func TestA(t *testing.T) { isLong(t); t.Errorf(`the disk is full: free %d`, n) }"), ""},
		{"an excuse", source("func TestA(t *testing.T) { isLong(t); " + quote + " } //tidy:wording an old release prints it"), ""},
		{"four words", source("func TestA(t *testing.T) { isLong(t); want(`the disk is full again`) }"), ""},
		{"a command", source("func TestA(t *testing.T) { isLong(t); want(`rondo backup list --all --json`) }"), ""},
	})
}
