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

// A sentence is a log message, with "…" for the parts that vary.
type sentence struct {
	text string
}

// sentences returns the product's warning and error log messages, and the log calls whose
// message cannot be determined.
func sentences(t *tree) (list []sentence, unclear []finding) {
	for _, dir := range t.dirs() {
		p := t.check(dir)
		if p.info == nil {
			continue
		}
		for _, f := range p.files {
			for _, decl := range f.ast.Decls {
				function, ok := decl.(*ast.FuncDecl)
				if !ok || function.Body == nil {
					continue
				}
				r := reader{t: t, p: p, f: f}
				ast.Inspect(function.Body, r.logged)
				list, unclear = append(list, r.list...), append(unclear, r.unclear...)
			}
		}
	}
	return list, unclear
}

// dirs returns the directories with production code.
func (t *tree) dirs() (list []string) {
	for _, f := range t.goFiles(func(f *file) bool { return f.production() && f.room() != "scripts" }) {
		if !slices.Contains(list, f.dir) {
			list = append(list, f.dir)
		}
	}
	return list
}

// A reader extracts the log messages of one function.
type reader struct {
	t       *tree
	p       *typed
	f       *file
	list    []sentence
	unclear []finding
}

// logged collects the message of each Warn or Error call on an hclog.Logger.
func (r *reader) logged(n ast.Node) bool {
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
	if text := r.text(call.Args[0]); strings.Trim(text, "…") != "" {
		r.add(text)
	} else if !r.follows(call.Args[0]) {
		r.unclear = append(r.unclear, r.t.at(r.f, call.Pos(), "log a constant message and put variable data in fields, so that operators can search for it"))
	}
	return true
}

// follows collects the messages of the method that made calls, if it is in this package.
func (r *reader) follows(made ast.Expr) bool {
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
				ast.Inspect(function.Body, r.everything)
				return true
			}
		}
	}
	return false
}

// everything collects each text of more than one word. It does not descend into a collected
// text, so a concatenation counts as one message.
func (r *reader) everything(n ast.Node) bool {
	e, ok := n.(ast.Expr)
	if !ok {
		return true
	}
	text := r.text(e)
	if !words.MatchString(text) {
		return true
	}
	r.add(text)
	return false
}

func (r *reader) add(text string) {
	r.list = append(r.list, sentence{text})
}

// words matches a text of at least two words.
var words = regexp.MustCompile(`\pL.* .*\pL|^[…;, ]+\pL`)

var verb = regexp.MustCompile(`%[-+#0]*[\d.]*[a-zA-Z]`)

// text returns the value of a string expression, with "…" for the parts known only at run time.
// It returns "" for other expressions.
func (r *reader) text(e ast.Expr) string {
	if known := r.p.info.Types[e]; known.Value != nil && known.Value.Kind() == constant.String {
		return verb.ReplaceAllString(constant.StringVal(known.Value), "…")
	}
	switch e := e.(type) {
	case *ast.ParenExpr:
		return r.text(e.X)
	case *ast.BinaryExpr:
		if e.Op == token.ADD && fmt.Sprint(r.p.info.TypeOf(e)) == "string" {
			return orVaries(r.text(e.X)) + orVaries(r.text(e.Y))
		}
	case *ast.CallExpr:
		if name, ok := e.Fun.(*ast.SelectorExpr); ok && name.Sel.Name == "Sprintf" {
			return r.text(e.Args[0])
		}
	}
	return ""
}

func orVaries(text string) string {
	if text == "" {
		return "…"
	}
	return text
}
