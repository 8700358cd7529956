package tidy

import (
	"bytes"
	"fmt"
	"go/ast"
	"path"
	"strings"
	"testing"
)

// The kinds of size limit. They cap the maximum rather than the average.
const (
	fileLines         = "file lines"
	functionLines     = "function lines"
	testFileLines     = "test file lines"
	testFunctionLines = "test function lines"
)

var sizeLimits = map[string]int{
	fileLines: 400, functionLines: 60,
	testFileLines: 600, testFunctionLines: 120,
}

var sizeLimitAdvice = map[string]string{
	fileLines:         "move one topic into its own file",
	functionLines:     "extract named helpers, such as validate, decide, update and emit",
	testFileLines:     "split the file by the feature under test",
	testFunctionLines: "extract set-up and assertions into helpers, or use a table-driven test",
}

// A sizeException raises one limit to max for one file or function. An exception that
// is no longer needed fails the test, so the table stays current.
type sizeException struct {
	what   string // the kind of limit
	where  string // a file, or folder.Function or folder.Type.Method
	max    int
	reason string
}

var sizeExceptions = []sizeException{
	{fileLines, "fsm/sentence/list.go", 800, "one line for each numbered message template, including retired ones"},
}

// A codeSize is the size of one file or function.
type codeSize struct {
	what, where string
	size        int
	at          finding // position only; text is empty
}

// checkSizeLimits reports exceeded size limits and unused exceptions.
func checkSizeLimits(t *sourceTree) []finding {
	return sizeFindings(measureSizes(t), sizeExceptions, t.packages()["fsm"] != nil)
}

func sizeFindings(measures []codeSize, exceptions []sizeException, complete bool) []finding {
	var found []finding
	used := map[int]bool{}
	for _, m := range measures {
		limit := sizeLimits[m.what]
		for i, e := range exceptions {
			if e.what == m.what && e.where == m.where && m.size > limit {
				used[i] = true
				limit = e.max
			}
		}
		if m.size > limit {
			m.at.text = fmt.Sprintf("%s: %s: %d, more than %d: %s (or add {%q, %q} to sizeExceptions with a reason)",
				m.where, m.what, m.size, limit, sizeLimitAdvice[m.what], m.what, m.where)
			found = append(found, m.at)
		}
	}
	for i, e := range exceptions {
		switch {
		case e.reason == "" || sizeLimits[e.what] == 0 || e.max <= sizeLimits[e.what]:
			found = append(found, finding{"scripts/tidy/size_limits_test.go", 0, fmt.Sprintf("the exception for %q %s needs a known ceiling, a maximum above that ceiling and a reason", e.what, e.where)})
		case complete && !used[i]:
			found = append(found, finding{"scripts/tidy/size_limits_test.go", 0, fmt.Sprintf("the exception for %q %s is not needed any more: remove it", e.what, e.where)})
		}
	}
	return found
}

func measureSizes(t *sourceTree) []codeSize {
	var measures []codeSize
	for _, f := range t.goFiles(func(f *sourceFile) bool { return !ast.IsGenerated(f.ast) }) {
		what, function := fileLines, functionLines
		if f.test {
			what, function = testFileLines, testFunctionLines
		}
		measures = append(measures, codeSize{what, f.path, bytes.Count(f.source, []byte("\n")), finding{path: f.path}})
		for _, decl := range f.ast.Decls {
			switch d := decl.(type) {
			case *ast.FuncDecl:
				measures = append(measures, codeSize{function, functionName(f, d), countLines(t, d), t.findingAt(f, d.Pos(), "")})
			case *ast.GenDecl:
				measures = append(measures, measureFuncLiterals(t, f, d, function)...)
			}
		}
	}
	return measures
}

// measureFuncLiterals measures the function literals assigned to the variables of d.
func measureFuncLiterals(t *sourceTree, f *sourceFile, d *ast.GenDecl, function string) []codeSize {
	var measures []codeSize
	for _, spec := range d.Specs {
		if spec, ok := spec.(*ast.ValueSpec); ok {
			ast.Inspect(spec, func(n ast.Node) bool {
				if literal, ok := n.(*ast.FuncLit); ok {
					measures = append(measures, codeSize{function, f.dir + "." + spec.Names[0].Name, countLines(t, literal), t.findingAt(f, literal.Pos(), "")})
				}
				return true
			})
		}
	}
	return measures
}

func countLines(t *sourceTree, n ast.Node) int { return t.line(n.End()) - t.line(n.Pos()) + 1 }

func functionName(f *sourceFile, d *ast.FuncDecl) string {
	if d.Recv == nil {
		return f.dir + "." + d.Name.Name
	}
	return f.dir + "." + receiverName(d) + "." + d.Name.Name
}

func receiverName(d *ast.FuncDecl) string {
	typ := d.Recv.List[0].Type
	for {
		switch x := typ.(type) {
		case *ast.StarExpr:
			typ = x.X
		case *ast.ParenExpr:
			typ = x.X
		case *ast.IndexExpr:
			typ = x.X
		case *ast.IndexListExpr:
			typ = x.X
		case *ast.Ident:
			return x.Name
		default:
			return "?"
		}
	}
}

func TestCheckSizeLimits(t *testing.T) {
	function := func(name string, lines int) map[string]string {
		return singleFile(name, "package a\n\nfunc f() {\n"+strings.Repeat("\tf()\n", lines-2)+"}\n")
	}
	long := func(name string, lines int) map[string]string {
		return singleFile(name, "package a\n"+strings.Repeat("//\n", lines-1))
	}
	wantFindings(t, checkSizeLimits, []ruleCase{
		{"file", long("rotation/a.go", 401), "rotation/a.go: rotation/a.go: file lines: 401, more than 400"},
		{"file at the limit", long("rotation/a.go", 400), ""},
		{"test file", long("rotation/a_test.go", 601), "test file lines: 601, more than 600"},
		{"test file at the limit", long("rotation/a_test.go", 600), ""},
		{"function", function("rotation/a.go", 61), "rotation/a.go:3: rotation.f: function lines: 61, more than 60"},
		{"function at the limit", function("rotation/a.go", 60), ""},
		{"test function", function("rotation/a_test.go", 121), "test function lines: 121, more than 120"},
		{"function value", singleFile("rotation/a.go", "package a\n\nvar f = func() {\n"+strings.Repeat("\tf()\n", 59)+"}\n"), "rotation.f: function lines: 61"},
		{"generated", singleFile("rotation/a.go", "// Code generated by hand. DO NOT EDIT.\n"+long("a", 500)["a"]), ""},
	})
}

func TestSizeExceptions(t *testing.T) {
	lines := func(n int) []codeSize {
		return []codeSize{{functionLines, "fsm.f", n, finding{path: path.Join("fsm", "t.go")}}}
	}
	exception := []sizeException{{functionLines, "fsm.f", 70, "one case per table"}}
	for _, c := range []struct {
		name       string
		measures   []codeSize
		exceptions []sizeException
		want       string
	}{
		{"needed", lines(70), exception, ""},
		{"too large even so", lines(71), exception, "71, more than 70"},
		{"stale", lines(60), exception, "not needed any more"},
		{"of nothing", nil, exception, "not needed any more"},
		{"without a reason", nil, []sizeException{{functionLines, "fsm.f", 70, ""}}, "and a reason"},
		{"of no known ceiling", nil, []sizeException{{"words", "fsm.f", 70, "why"}}, "known ceiling"},
	} {
		got := ""
		for _, f := range sizeFindings(c.measures, c.exceptions, true) {
			got += f.String()
		}
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s: found %q, want %q", c.name, got, c.want)
		}
	}
}
