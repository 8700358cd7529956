package tidy

import (
	"go/ast"
	"regexp"
	"slices"
	"testing"
)

var unicodeTextFunctions = []string{
	"EqualFold", "Fields", "FieldsSeq", "Title", "ToLower", "ToLowerSpecial", "ToTitle", "ToTitleSpecial", "ToUpper", "ToUpperSpecial",
	"TrimSpace",
}

// unicodeFunctions lists, for each of pureImports, the functions whose result depends on Go's Unicode tables.
var unicodeFunctions = map[string][]string{
	"bufio":   {"ScanWords"},
	"bytes":   unicodeTextFunctions,
	"fmt":     {"Fscan", "Fscanf", "Fscanln", "Sscan", "Sscanf", "Sscanln"},
	"strings": unicodeTextFunctions,
	"strconv": {
		"AppendQuote", "AppendQuoteRune", "AppendQuoteRuneToGraphic", "AppendQuoteToGraphic", "IsGraphic", "IsPrint",
		"Quote", "QuoteRune", "QuoteRuneToGraphic", "QuoteToGraphic",
	},
}

// quotingVerb matches the verbs of package fmt that escape the characters that Go does not know.
var quotingVerb = regexp.MustCompile(`%[-#\d.\[\]]*q|%#[Uv]`)

// searchIndexFile keeps the index of the contact search. Apply maintains that index with package fold, whose results
// depend on the toolchain. Invariant: the index is in no snapshot or hash, and Apply never searches it.
const searchIndexFile = "fsm/store/contact_list.go"

// checkPureUnicode reports uses of Unicode tables that can change with the toolchain.
func checkPureUnicode(t *sourceTree) []finding {
	var found []finding
	for _, f := range pureFiles(t) {
		for node := range ast.Preorder(f.ast) {
			if use := describeUnicodeUse(f, node); use != "" && !t.useDirective(f, node.Pos(), "ascii") {
				found = append(found, t.findingAt(f, node.Pos(), "%s depends on the Unicode tables of the toolchain: use %s", use, unicodePackage))
			}
		}
	}
	return found
}

// describeUnicodeUse returns "" if node uses no Unicode table.
func describeUnicodeUse(f *sourceFile, node ast.Node) string {
	switch node := node.(type) {
	case *ast.SelectorExpr:
		pkg, name := f.resolveSelector(node)
		if slices.Contains(unicodeFunctions[pkg], name) {
			return pkg + "." + name
		}
		isSearch := pkg == importPathOf("fsm/fold") || node.Sel.Name == "SearchByPrefix"
		if isSearch && f.path != searchIndexFile {
			return "the contact search"
		}
	case *ast.CallExpr:
		if verb := findQuotingVerb(f, node); verb != "" {
			return "the verb " + verb
		}
	}
	return ""
}

// findQuotingVerb ignores fmt.Errorf, because such an error stops the node and is never stored.
func findQuotingVerb(f *sourceFile, call *ast.CallExpr) string {
	function, ok := call.Fun.(*ast.SelectorExpr)
	if !ok {
		return ""
	}
	if pkg, name := f.resolveSelector(function); pkg != "fmt" || name == "Errorf" {
		return ""
	}
	for node := range ast.Preorder(call) {
		if literal, ok := node.(*ast.BasicLit); ok && quotingVerb.MatchString(literal.Value) {
			return quotingVerb.FindString(literal.Value)
		}
	}
	return ""
}

func TestCheckPureUnicode(t *testing.T) {
	source := func(file, imported, expression string) map[string]string {
		return singleFile(file, "package a\n\nimport x \""+imported+"\"\n\nvar v = "+expression+"\n")
	}
	fold := importPathOf("fsm/fold")
	wantFindings(t, checkPureUnicode, []ruleCase{
		{"a call", source("fsm/store/a.go", "strings", `x.ToLower("A")`), "fsm/store/a.go:5: strings.ToLower depends on the Unicode tables"},
		{"a function value", source("rotation/a.go", "bytes", "x.EqualFold"), "bytes.EqualFold"},
		{"white space", source("fsm/a.go", "strings", `x.Fields("a")`), "strings.Fields"},
		{"quoting", source("fsm/a.go", "strconv", `x.Quote("a")`), "strconv.Quote"},
		{"a verb", source("fsm/a.go", "fmt", `x.Sprintf("is "+"%q", "a")`), "the verb %q"},
		{"folding", source("fsm/a.go", fold, `x.Text("a")`), "the contact search"},
		{"searching", source("fsm/a.go", "strings", `s.Contacts.SearchByPrefix("a", nil)`), "the contact search"},

		{"the search index", source(searchIndexFile, fold, `x.Text("a")`), ""},
		{"ASCII quoting", source("fsm/a.go", "fmt", `x.Sprintf("%+q", "a")`), ""},
		{"an error", source("fsm/a.go", "fmt", `x.Errorf("%q", "a")`), ""},
		{"an excuse", source("fsm/a.go", "strings", `x.ToLower(id) //tidy:ascii an id is ASCII`), ""},
		{"no table", source("fsm/a.go", "strings", `x.Split("a", ",")`), ""},
		{"outside Apply", source("fsm/input/a.go", "strings", `x.ToLower("A")`), ""},
	})
}
