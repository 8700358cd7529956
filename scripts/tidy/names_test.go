package tidy

import (
	"bytes"
	"go/ast"
	"go/format"
	"go/token"
	"path"
	"slices"
	"strings"
	"testing"
)

// bannedNames are too generic to describe a package or file.
var bannedNames = []string{"utils", "common", "helpers", "types", "models", "manager", "service"}

const packageCommentLines = 3

// checkBannedNames reports packages, directories and Go files whose name contains a banned word, as in
// http_utils.go.
func checkBannedNames(t *sourceTree) []finding {
	var found []finding
	advice := func(name string) string { return "the name " + name + " is too generic: name it after its contents" }
	banned := func(name string) string {
		for word := range strings.FieldsFuncSeq(name, func(r rune) bool { return r == '_' || r == '-' || r == '.' }) {
			if slices.Contains(bannedNames, word) {
				return word
			}
		}
		return ""
	}
	folders := map[string]bool{}
	for _, f := range t.goFiles(func(*sourceFile) bool { return true }) {
		if word := banned(strings.TrimSuffix(path.Base(f.path), ".go")); word != "" {
			found = append(found, finding{f.path, 0, advice(word)})
		}
		if folders[f.dir] {
			continue
		}
		folders[f.dir] = true
		if word := banned(path.Base(f.dir)); word != "" {
			found = append(found, finding{f.dir, 0, advice(word)})
		} else if word := banned(f.ast.Name.Name); word != "" {
			found = append(found, t.findingAt(f, f.ast.Name.Pos(), "%s", advice(word)))
		}
	}
	return found
}

// checkPackageComments reports package comments shorter than three lines. A package comment
// should give the purpose, what is out of scope, and a reading order.
func checkPackageComments(t *sourceTree) []finding {
	var found []finding
	for dir, files := range t.packages() {
		maxCount := 0
		for _, f := range files {
			if f.ast.Doc != nil && (f.isProduction() || areAllTestFiles(files)) {
				maxCount = max(maxCount, t.line(f.ast.Doc.End())-t.line(f.ast.Doc.Pos())+1)
			}
		}
		if maxCount < packageCommentLines {
			found = append(found, finding{dir, 0, "the package comment has fewer than three lines: describe the package's purpose, what is out of scope, and the order in which to read its files"})
		}
	}
	return found
}

func areAllTestFiles(files []*sourceFile) bool {
	return !slices.ContainsFunc(files, func(f *sourceFile) bool { return f.isProduction() })
}

// documentedByInterface lists methods that need no comment because a well-known interface defines
// their contract.
var documentedByInterface = []string{
	"Error", "Unwrap", "Is", "As", "String", "Len", "Less", "Swap",
	"MarshalText", "UnmarshalText", "MarshalJSON", "UnmarshalJSON", "MarshalCBOR", "UnmarshalCBOR",
}

// checkDocComments reports exported names without a doc comment.
func checkDocComments(t *sourceTree) []finding {
	var found []finding
	library := func(f *sourceFile) bool {
		return f.isProduction() && f.ast.Name.Name != "main" && !ast.IsGenerated(f.ast)
	}
	isDocumented := documentedTypes(t)
	for _, f := range t.goFiles(library) {
		undocumented := func(name *ast.Ident) {
			found = append(found, t.findingAt(f, name.Pos(), "%s has no comment: document its contract (callers, concurrency, units, limits, errors)", name.Name))
		}
		for _, decl := range f.ast.Decls {
			switch d := decl.(type) {
			case *ast.FuncDecl:
				public := d.Recv == nil || ast.IsExported(receiverName(d)) && !slices.Contains(documentedByInterface, d.Name.Name)
				if d.Doc == nil && d.Name.IsExported() && public {
					undocumented(d.Name)
				}
			case *ast.GenDecl:
				for _, name := range undocumentedIn(d, func(typ string) bool { return isDocumented[f.dir+"."+typ] }) {
					undocumented(name)
				}
			}
		}
	}
	return found
}

// documentedTypes returns the types with a comment, as folder.Type.
func documentedTypes(t *sourceTree) map[string]bool {
	isDocumented := map[string]bool{}
	for _, f := range t.goFiles((*sourceFile).isProduction) {
		for _, decl := range f.ast.Decls {
			if d, ok := decl.(*ast.GenDecl); ok && d.Tok == token.TYPE {
				for _, spec := range d.Specs {
					spec := spec.(*ast.TypeSpec)
					isDocumented[f.dir+"."+spec.Name.Name] = d.Doc != nil || spec.Doc != nil || spec.Comment != nil
				}
			}
		}
	}
	return isDocumented
}

// undocumentedIn returns the exported names in d that lack a comment. A comment on a group
// covers all its members, and a comment on a type covers its constants.
func undocumentedIn(d *ast.GenDecl, isDocumented func(typ string) bool) []*ast.Ident {
	if d.Doc != nil {
		return nil
	}
	var names []*ast.Ident
	valuesDocumented := false
	for _, spec := range d.Specs {
		switch spec := spec.(type) {
		case *ast.TypeSpec:
			if spec.Name.IsExported() && spec.Doc == nil && spec.Comment == nil {
				names = append(names, spec.Name)
			}
		case *ast.ValueSpec:
			if typ, ok := spec.Type.(*ast.Ident); ok {
				valuesDocumented = d.Tok == token.CONST && isDocumented(typ.Name)
			} else if len(spec.Values) > 0 {
				valuesDocumented = false // a new value, not an implicit repetition
			}
			if valuesDocumented || spec.Doc != nil || spec.Comment != nil {
				continue
			}
			for _, name := range spec.Names {
				if name.IsExported() {
					names = append(names, name)
				}
			}
		}
	}
	return names
}

// checkFormat reports files that gofmt would change.
func checkFormat(t *sourceTree) []finding {
	var found []finding
	for _, f := range t.goFiles(func(*sourceFile) bool { return true }) {
		formatted, err := format.Source(f.source)
		switch {
		case err != nil:
			found = append(found, finding{f.path, 0, "gofmt: " + err.Error()})
		case !bytes.Equal(formatted, f.source):
			found = append(found, finding{f.path, firstDifference(f.source, formatted), "not formatted: run gofmt -w " + f.path})
		}
	}
	return found
}

func firstDifference(a, b []byte) int {
	for i := range min(len(a), len(b)) {
		if a[i] != b[i] {
			return 1 + bytes.Count(a[:i], []byte("\n"))
		}
	}
	return 1 + bytes.Count(a[:min(len(a), len(b))], []byte("\n"))
}

func TestCheckBannedNames(t *testing.T) {
	cases := []ruleCase{
		{"part of a file's name", singleFile("httpapi/http_utils.go", "package httpapi\n"), "httpapi/http_utils.go: the name utils is too generic"},
		{"a test file", singleFile("httpapi/helpers_test.go", "package httpapi\n"), "the name helpers"},
		{"a package in another folder", singleFile("httpapi/a.go", "package models\n"), "httpapi/a.go:1: the name models"},
		{"a word with one inside", singleFile("fsm/conversation_typeset.go", "package fsm\n"), ""},
	}
	for _, name := range bannedNames {
		cases = append(cases,
			ruleCase{"file " + name, singleFile("fsm/"+name+".go", "package fsm\n"), "the name " + name},
			ruleCase{"folder " + name, singleFile("fsm/"+name+"/a.go", "package "+name+"\n"), "fsm/" + name + ": the name " + name})
	}
	wantFindings(t, checkBannedNames, cases)
}

func TestCheckPackageComments(t *testing.T) {
	wantFindings(t, checkPackageComments, []ruleCase{
		{"none", singleFile("fsm/a.go", "package fsm\n"), "fsm: the package comment has fewer than three lines"},
		{"two lines", singleFile("fsm/a.go", "// Package fsm is\n// short.\npackage fsm\n"), "fewer than three lines"},
		{"in a test", map[string]string{"fsm/a.go": "package fsm\n", "fsm/a_test.go": "// 1\n// 2\n// 3\npackage fsm\n"}, "fewer than three lines"},
		{"three lines", map[string]string{"fsm/a.go": "package fsm\n", "fsm/doc.go": "// 1\n// 2\n// 3\npackage fsm\n"}, ""},
		{"only tests", singleFile("scripts/e2e/a_test.go", "// 1\n// 2\n// 3\npackage e2e\n"), ""},
	})
}

func TestCheckDocComments(t *testing.T) {
	source := func(text string) map[string]string { return singleFile("fsm/a.go", "package fsm\n\n"+text+"\n") }
	wantFindings(t, checkDocComments, []ruleCase{
		{"function", source("func F() {}"), "fsm/a.go:3: F has no comment"},
		{"method", source("// T is.\ntype T int\n\nfunc (t T) M() {}"), "fsm/a.go:6: M has no comment"},
		{"type", source("type T int"), "T has no comment"},
		{"type in a group", source("type (\n\tT int\n\t// U is.\n\tU int\n)"), "T has no comment"},
		{"constant of a bare type", source("type t int\n\nconst C t = 1"), "C has no comment"},
		{"untyped after typed", source("// T is.\ntype T int\n\nconst (\n\tA T = iota\n\tB\n\tC = 5\n)"), "C has no comment"},
		{"constant", source("const C = 1"), "C has no comment"},
		{"one of two", source("var (\n\t// A is.\n\tA int\n\tB int\n)"), "B has no comment"},

		{"all told", source("// F does.\nfunc F() {}\n\n// Limits.\nconst (\n\tA = 1\n\tB = 2\n)\n\nvar V int // is\n\ntype t int\n\nfunc (t) Size() int { return 0 }\n\n// T is.\ntype T int\n\nfunc (T) String() string { return `` }\n\nconst (\n\tC T = iota\n\tD\n)"), ""},
		{"a command", singleFile("cmd/rondo/a.go", "package main\n\nfunc F() {}\n"), ""},
		{"a test", singleFile("fsm/a_test.go", "package fsm\n\nfunc F() {}\n"), ""},
	})
}

func TestCheckFormat(t *testing.T) {
	wantFindings(t, checkFormat, []ruleCase{
		{"spaces", singleFile("fsm/a.go", "package fsm\n\nvar a  int\n"), "fsm/a.go:3: not formatted: run gofmt -w fsm/a.go"},
		{"no last newline", singleFile("fsm/a.go", "package fsm"), "fsm/a.go:1: not formatted"},
		{"right", singleFile("fsm/a.go", "package fsm\n\nvar a int\n"), ""},
	})
}
