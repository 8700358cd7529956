package main

import (
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/printer"
	"go/token"
	"go/types"
	"hash/crc32"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

// A gate is one use of a feature.
type gate struct {
	Name     string // such as fsm.Tx.setAssignment:Settling; it survives edits to other functions
	Position string // file and line
	Level    int
	CodeHash string // of the statement that contains the gate, such as an if with its branches
}

var featureConstant = regexp.MustCompile(`(?m)^(?:const)?\s+(\w+)\s+Feature = (\d+)`)

// parseFeatureLevels returns the level of each feature that source declares.
func parseFeatureLevels(source string) map[string]int {
	levels := map[string]int{}
	for _, match := range featureConstant.FindAllStringSubmatch(source, -1) {
		levels[match[1]], _ = strconv.Atoi(match[2])
	}
	return levels
}

// writeOverlay writes the sources with switchable gates to dir, and returns the file to pass to go test -overlay.
func writeOverlay(dir string) (overlay string, gates []gate, err error) {
	features, err := os.ReadFile("fsm/feature/feature.go")
	if err != nil {
		return "", nil, fmt.Errorf("%w: run this command in the root of the checkout", err)
	}
	levels := parseFeatureLevels(string(features))
	paths, err := listStateMachineFiles()
	if err != nil {
		return "", nil, err
	}
	replacements := map[string]string{}
	for i, path := range paths {
		source, err := os.ReadFile(path)
		if err != nil {
			return "", nil, err
		}
		wrapped, found, err := wrapGates(path, string(source), levels)
		if err != nil {
			return "", nil, err
		}
		if len(found) == 0 {
			continue
		}
		gates = append(gates, found...)
		replacements[path] = filepath.Join(dir, fmt.Sprint(i, ".go"))
		if err := os.WriteFile(replacements[path], []byte(wrapped), 0o600); err != nil {
			return "", nil, err
		}
	}
	index, err := json.Marshal(map[string]any{"Replace": replacements})
	if err != nil {
		return "", nil, err
	}
	overlay = filepath.Join(dir, "overlay.json")
	return overlay, gates, os.WriteFile(overlay, index, 0o600)
}

// listStateMachineFiles returns the source files of package fsm and of its dependencies in this module.
func listStateMachineFiles() ([]string, error) {
	const format = `{{if and .Module .Module.Main}}{{range .GoFiles}}{{$.Dir}}/{{println .}}{{end}}{{end}}`
	list := exec.Command("go", "list", "-deps", "-f", format, "./fsm")
	list.Stderr = os.Stderr
	output, err := list.Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}
	return strings.Split(strings.TrimSpace(string(output)), "\n"), nil
}

// wrapGates returns source with each gate wrapped in a call to feature.AtGate. Line numbers do not change.
func wrapGates(path, source string, levels map[string]int) (string, []gate, error) {
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, path, source, parser.SkipObjectResolution)
	if err != nil {
		return "", nil, err
	}
	var gates []gate
	var wrapped strings.Builder
	copied := 0
	uses := map[string]int{}
	for _, declaration := range file.Decls {
		if general, ok := declaration.(*ast.GenDecl); ok && general.Tok == token.CONST { // a constant cannot call AtGate
			continue
		}
		for node := range ast.Preorder(declaration) {
			use, ok := node.(*ast.SelectorExpr)
			if !ok || levels[use.Sel.Name] == 0 || types.ExprString(use.X) != "feature" {
				continue
			}
			name := fmt.Sprintf("%s.%s:%s", file.Name, declarationName(declaration, path), use.Sel)
			uses[name]++
			if uses[name] > 1 {
				name += fmt.Sprint(":", uses[name])
			}
			start := files.Position(use.Pos())
			gates = append(gates, gate{
				Name:     name,
				Position: fmt.Sprint(filepath.Base(path), ":", start.Line),
				Level:    levels[use.Sel.Name],
				CodeHash: hashCode(innermostStatement(declaration, use)),
			})
			wrapped.WriteString(source[copied:start.Offset])
			fmt.Fprintf(&wrapped, "feature.AtGate(%q, feature.%s)", name, use.Sel)
			copied = files.Position(use.End()).Offset
		}
	}
	wrapped.WriteString(source[copied:])
	return wrapped.String(), gates, nil
}

// innermostStatement returns the smallest statement of declaration that contains use, or else declaration.
func innermostStatement(declaration ast.Decl, use ast.Node) ast.Node {
	var innermost ast.Node = declaration
	for node := range ast.Preorder(declaration) {
		if _, ok := node.(ast.Stmt); ok && node.Pos() <= use.Pos() && use.End() <= node.End() {
			innermost = node
		}
	}
	return innermost
}

// hashCode returns a short hash that ignores comments and line breaks.
func hashCode(node ast.Node) string {
	hash := crc32.NewIEEE()
	_ = printer.Fprint(hash, token.NewFileSet(), node) // a hash accepts every write, and the printer every statement
	return fmt.Sprintf("%08x", hash.Sum32())
}

// declarationName returns "Type.method" or "function", or the file's name for another declaration.
func declarationName(declaration ast.Decl, path string) string {
	function, ok := declaration.(*ast.FuncDecl)
	if !ok {
		return filepath.Base(path)
	}
	if function.Recv == nil {
		return function.Name.Name
	}
	return strings.TrimPrefix(types.ExprString(function.Recv.List[0].Type), "*") + "." + function.Name.Name
}
