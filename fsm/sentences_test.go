package fsm

import (
	"fmt"
	"go/ast"
	"go/format"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/sentence"
)

const sentencesFile = "sentence/list.go"

// TestSentences checks that the sentence catalog holds exactly the rejection messages in the source.
func TestSentences(t *testing.T) {
	source := sentencesInSource(t)
	list := slices.Clone(sentence.Catalog())
	seen := map[string]bool{}
	for number, s := range list {
		_, inSource := source[s.Text]
		switch {
		case number == 0:
		case !s.Unsaid && seen[s.Text]:
			t.Errorf("%d says the same as a sentence before it: mark it as unsaid", number)
		case !s.Unsaid && !inSource && *update:
			list[number].Unsaid = true
		case !s.Unsaid && !inSource:
			t.Errorf("message %d is no longer used: %q\nIf you reworded it, change it in %s too, keeping its number. If you removed it or changed its arguments, run scripts/generate.",
				number, s.Text, sentencesFile)
		}
		seen[s.Text] = seen[s.Text] || !s.Unsaid
	}
	for _, text := range slices.Sorted(maps.Keys(source)) {
		switch {
		case seen[text]:
		case *update:
			list = append(list, sentence.CatalogEntry{Text: text})
		default:
			t.Errorf("%s: this message has no number: %q\nIf you reworded it, change it in %s too, keeping its number. If it is new, run scripts/generate.", source[text], text, sentencesFile)
		}
	}
	if *update && !slices.Equal(list, sentence.Catalog()) {
		writeSentences(t, list)
	}
}

// writeSentences rewrites the catalog entries in sentencesFile.
func writeSentences(t *testing.T, list []sentence.CatalogEntry) {
	t.Helper()
	data, err := os.ReadFile(sentencesFile)
	if err != nil {
		t.Fatal(err)
	}
	head, _, found := strings.Cut(string(data), "\t0:")
	if !found {
		t.Fatalf("the list in %s does not begin with 0", sentencesFile)
	}
	var out strings.Builder
	out.WriteString(head + "\t0: {},\n")
	for number, s := range list[1:] {
		literal := strconv.Quote(s.Text)
		if strings.Contains(s.Text, `"`) && strconv.CanBackquote(s.Text) {
			literal = "`" + s.Text + "`"
		}
		if s.Unsaid {
			literal = "Text: " + literal + ", Unsaid: true"
		} else {
			literal = "Text: " + literal
		}
		fmt.Fprintf(&out, "\t%d: {%s},\n", number+1, literal)
	}
	out.WriteString("}\n")
	data, err = format.Source([]byte(out.String()))
	if err == nil {
		err = os.WriteFile(sentencesFile, data, 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// sentencesInSource returns the strings that are passed to a parameter named format, with their source
// positions.
func sentencesInSource(t *testing.T) map[string]string {
	t.Helper()
	files := token.NewFileSet()
	var parsed []*ast.File
	paths, _ := filepath.Glob("*.go")
	stored, _ := filepath.Glob("store/*.go")
	for _, path := range append(paths, stored...) {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		f, err := parser.ParseFile(files, path, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		parsed = append(parsed, f)
	}
	formatOf := map[string]int{} // index of the format parameter, by function
	for _, f := range parsed {
		for _, d := range f.Decls {
			if f, ok := d.(*ast.FuncDecl); ok {
				name := f.Name.Name
				if f.Recv != nil {
					name = "." + name
				}
				if at := formatParameter(f.Type); at >= 0 {
					formatOf[name] = at
				}
			}
		}
	}
	if formatOf["Reject"] != 1 || formatOf[".Add"] != 2 {
		t.Fatalf("what takes a format is not found: %v", formatOf)
	}
	found := map[string]string{}
	for _, f := range parsed {
		ast.Inspect(f, func(n ast.Node) bool {
			call, ok := n.(*ast.CallExpr)
			if !ok {
				return true
			}
			at, takes := formatOf[calledName(call)]
			if !takes || len(call.Args) <= at {
				return true // notices and records also have an add method
			}
			where := files.Position(call.Args[at].Pos()).String()
			if name, ok := call.Args[at].(*ast.Ident); ok && name.Name == "format" {
				return true // a forwarded format parameter
			}
			text, ok := literalText(call.Args[at])
			if !ok {
				t.Errorf("%s: write the sentence here, as a literal, and what varies as its arguments", where)
			}
			found[text] = where
			return true
		})
	}
	return found
}

// formatParameter returns the index of the parameter named format, or -1.
func formatParameter(f *ast.FuncType) int {
	at := 0
	for _, field := range f.Params.List {
		for _, name := range field.Names {
			if name.Name == "format" {
				return at
			}
			at++
		}
	}
	return -1
}

// calledName returns the name of the called function, with a dot if it is a method.
func calledName(call *ast.CallExpr) string {
	switch f := call.Fun.(type) {
	case *ast.Ident:
		return f.Name
	case *ast.SelectorExpr:
		if pkg, ok := f.X.(*ast.Ident); ok && pkg.Name == "store" {
			return f.Sel.Name
		}
		return "." + f.Sel.Name
	default:
		return ""
	}
}

func literalText(e ast.Expr) (string, bool) {
	switch e := e.(type) {
	case *ast.BasicLit:
		text, err := strconv.Unquote(e.Value)
		return text, err == nil
	case *ast.BinaryExpr:
		left, ok := literalText(e.X)
		right, okToo := literalText(e.Y)
		return left + right, ok && okToo && e.Op == token.ADD
	default:
		return "", false
	}
}
