package main

import (
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// faultVariable is the environment variable that names the fault to switch on. Process tests
// would not pass it to their nodes if it began with RONDO_.
const faultVariable = "PLANTED_FAULT"

var packageClause = regexp.MustCompile(`(?m)^package \w+`)

// enclosingFunction returns the function of source whose body contains the fault.
func (f fault) enclosingFunction(source string) (*ast.FuncDecl, error) {
	// A new file set numbers positions from 1.
	file, err := parser.ParseFile(token.NewFileSet(), f.file, source, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	start := token.Pos(strings.Index(source, f.search) + 1)
	for _, declaration := range file.Decls {
		function, ok := declaration.(*ast.FuncDecl)
		if ok && function.Body != nil && function.Body.Lbrace < start && start+token.Pos(len(f.search)) <= function.Body.Rbrace {
			return function, nil
		}
	}
	return nil, fmt.Errorf("fault %q cannot be switched, because it is outside a function: plant it where the value is used", f.name)
}

// switchableSources returns the files' sources with the faults planted, each switched off unless
// faultVariable names it, so that one build serves them all. A function with a fault begins with a
// mutated copy of its body.
func switchableSources(root string, faults []fault) (map[string]string, error) {
	sources := map[string]string{}
	type insertion struct {
		offset int
		text   string
	}
	insertions := map[string][]insertion{}
	declarations := map[string]string{}
	for i, f := range faults {
		source, err := f.originalSource(root)
		if err != nil {
			return nil, err
		}
		function, err := f.enclosingFunction(source)
		if err != nil {
			return nil, err
		}
		text := func(node ast.Node) string { return source[node.Pos()-1 : node.End()-1] }
		body := strings.Replace(text(function.Body), f.search, f.replace, 1)
		call := "func() " + body + "(); return"
		if results := function.Type.Results; results != nil {
			call = "return func() " + text(results) + " " + body + "()"
		}
		sources[f.file] = source
		insertions[f.file] = append(insertions[f.file], insertion{int(function.Body.Lbrace), fmt.Sprintf("\nif plantedFault%d { %s };", i, call)})
		declarations[f.file] += fmt.Sprintf("\nvar plantedFault%d = faultos.Getenv(%q) == %q\n", i, faultVariable, f.name)
	}
	for file, source := range sources {
		for _, in := range slices.SortedFunc(slices.Values(insertions[file]), func(a, b insertion) int { return b.offset - a.offset }) {
			source = source[:in.offset] + in.text + source[in.offset:]
		}
		imports := packageClause.FindStringIndex(source)[1]
		sources[file] = source[:imports] + `; import faultos "os"` + source[imports:] + declarations[file]
	}
	return sources, nil
}

// writeOverlay writes sources, by path relative to root, to a new directory in parent, and returns
// the file to pass to go test -overlay.
func writeOverlay(root, parent string, sources map[string]string) (string, error) {
	dir, err := os.MkdirTemp(parent, "overlay")
	if err != nil {
		return "", err
	}
	replacements := map[string]string{}
	for file, source := range sources {
		planted := filepath.Join(dir, strings.ReplaceAll(file, "/", "-"))
		replacements[filepath.Join(root, file)] = planted
		if err := os.WriteFile(planted, []byte(source), 0o600); err != nil {
			return "", err
		}
	}
	index, err := json.Marshal(map[string]any{"Replace": replacements})
	if err != nil {
		return "", err
	}
	overlay := filepath.Join(dir, "overlay.json")
	return overlay, os.WriteFile(overlay, index, 0o600)
}
