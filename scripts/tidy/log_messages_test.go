package tidy

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/token"
	"regexp"
	"slices"
	"strings"
)

// A logMessage is a log message, with "…" for the parts that vary.
type logMessage struct {
	text string
}

// logMessages returns the product's warning and error log messages, and the log calls whose
// message cannot be determined.
func logMessages(t *sourceTree) (list []logMessage, unclear []finding) {
	for _, dir := range t.productionDirs() {
		p := t.typeCheck(dir)
		if p.info == nil {
			continue
		}
		for _, f := range p.files {
			for _, decl := range f.ast.Decls {
				function, ok := decl.(*ast.FuncDecl)
				if !ok || function.Body == nil {
					continue
				}
				r := logMessageCollector{t: t, p: p, f: f}
				ast.Inspect(function.Body, r.collectLogCalls)
				list, unclear = append(list, r.list...), append(unclear, r.unclear...)
			}
		}
	}
	return list, unclear
}

// productionDirs returns the directories with production code.
func (t *sourceTree) productionDirs() (list []string) {
	for _, f := range t.goFiles(func(f *sourceFile) bool { return f.isProduction() && f.topLevelDir() != "scripts" }) {
		if !slices.Contains(list, f.dir) {
			list = append(list, f.dir)
		}
	}
	return list
}

// A logMessageCollector extracts the log messages of one function.
type logMessageCollector struct {
	t       *sourceTree
	p       *typedPackage
	f       *sourceFile
	list    []logMessage
	unclear []finding
}

// collectLogCalls collects the message of each Warn or Error call on an hclog.Logger.
func (r *logMessageCollector) collectLogCalls(n ast.Node) bool {
	call, ok := n.(*ast.CallExpr)
	if !ok || len(call.Args) == 0 {
		return true
	}
	method, ok := call.Fun.(*ast.SelectorExpr)
	if !ok || method.Sel.Name != "Warn" && method.Sel.Name != "Error" {
		return true
	}
	selection := r.p.info.Selections[method]
	if selection == nil || !strings.HasSuffix(selection.Recv().String(), "hclog.Logger") {
		return true
	}
	if text := r.stringValue(call.Args[0]); strings.Trim(text, "…") != "" {
		r.add(text)
	} else if !r.collectFromCallee(call.Args[0]) {
		r.unclear = append(r.unclear, r.t.findingAt(r.f, call.Pos(), "log a constant message and put variable data in fields, so that operators can search for it"))
	}
	return true
}

// collectFromCallee collects the messages of the method that made calls, if it is in this package.
func (r *logMessageCollector) collectFromCallee(made ast.Expr) bool {
	call, ok := made.(*ast.CallExpr)
	if !ok {
		return false
	}
	name, ok := call.Fun.(*ast.SelectorExpr)
	if !ok {
		return false
	}
	for _, f := range r.p.files {
		for _, decl := range f.ast.Decls {
			if function, ok := decl.(*ast.FuncDecl); ok && r.p.info.Defs[function.Name] == r.p.info.Uses[name.Sel] {
				ast.Inspect(function.Body, r.collectAllTexts)
				return true
			}
		}
	}
	return false
}

// collectAllTexts collects each text of more than one word. It does not descend into a collected
// text, so a concatenation counts as one message.
func (r *logMessageCollector) collectAllTexts(n ast.Node) bool {
	e, ok := n.(ast.Expr)
	if !ok {
		return true
	}
	text := r.stringValue(e)
	if !words.MatchString(text) {
		return true
	}
	r.add(text)
	return false
}

func (r *logMessageCollector) add(text string) {
	r.list = append(r.list, logMessage{text})
}

// words matches a text of at least two words.
var words = regexp.MustCompile(`\pL.* .*\pL|^[…;, ]+\pL`)

var verb = regexp.MustCompile(`%[-+#0]*[\d.]*[a-zA-Z]`)

// stringValue returns the value of a string expression, with "…" for the parts known only at run time.
// It returns "" for other expressions.
func (r *logMessageCollector) stringValue(e ast.Expr) string {
	if known := r.p.info.Types[e]; known.Value != nil && known.Value.Kind() == constant.String {
		return verb.ReplaceAllString(constant.StringVal(known.Value), "…")
	}
	switch e := e.(type) {
	case *ast.ParenExpr:
		return r.stringValue(e.X)
	case *ast.BinaryExpr:
		if e.Op == token.ADD && fmt.Sprint(r.p.info.TypeOf(e)) == "string" {
			return orEllipsis(r.stringValue(e.X)) + orEllipsis(r.stringValue(e.Y))
		}
	case *ast.CallExpr:
		if name, ok := e.Fun.(*ast.SelectorExpr); ok && name.Sel.Name == "Sprintf" {
			return r.stringValue(e.Args[0])
		}
	}
	return ""
}

func orEllipsis(text string) string {
	if text == "" {
		return "…"
	}
	return text
}
