package tidy

import (
	"bytes"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// modulePath is the path of this module. In-memory trees use it too.
const modulePath = "github.com/rondohq/rondo"

// fileBytesMax is the size limit for a file in the repository.
const fileBytesMax = 8 << 20

// A finding is one violation of a rule.
type finding struct {
	path string
	line int // 0 for a whole file or directory
	text string
}

func (f finding) String() string {
	if f.line == 0 {
		return f.path + ": " + f.text
	}
	return f.path + ":" + strconv.Itoa(f.line) + ": " + f.text
}

// A sourceFile is one file of the tree. ast is nil unless it is Go.
type sourceFile struct {
	path       string // slash-separated, from the root
	dir        string
	source     []byte
	ast        *ast.File
	test       bool
	directives map[int]*directive // by line
}

// A directive is a "//tidy:kind reason" comment at the end of a line.
type directive struct {
	kind, reason string
	used         bool
}

// A sourceTree is the repository as the rules see it.
type sourceTree struct {
	fset  *token.FileSet
	files []*sourceFile // sorted by path
	types typeCache
}

// readTree reads the files under root that git tracks or does not ignore. Outside a checkout it
// reads every file.
func readTree(root string) (*sourceTree, error) {
	tracked, err := gitFiles(root)
	if err != nil {
		return nil, err
	}
	sources := map[string][]byte{}
	err = filepath.WalkDir(root, func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			// Ignore temporary files that another process has just deleted.
			if errors.Is(err, fs.ErrNotExist) {
				return nil
			}
			return err
		}
		rel, err := filepath.Rel(root, name)
		if err != nil {
			return err
		}
		rel = filepath.ToSlash(rel)
		switch {
		case d.IsDir() && d.Name() == ".git":
			return fs.SkipDir
		case !d.Type().IsRegular() || tracked != nil && !tracked[rel]:
			return nil
		}
		text, err := readText(name)
		if err == nil {
			sources[rel] = text
		}
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("read the tree: %w", err)
	}
	return parseTree(root, sources)
}

func readText(name string) ([]byte, error) {
	info, err := os.Stat(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	if info.Size() > fileBytesMax {
		return nil, fmt.Errorf("%s has %d bytes, more than the limit of %d: do not commit it", name, info.Size(), fileBytesMax)
	}
	return os.ReadFile(name)
}

// gitFiles returns the tracked and unignored files, or nil outside a checkout.
func gitFiles(root string) (map[string]bool, error) {
	if _, err := os.Stat(filepath.Join(root, ".git")); err != nil {
		return nil, nil
	}
	// The tree may belong to another user, as in a container.
	cmd := exec.Command("git", "-c", "safe.directory=*", "ls-files", "-z", "--cached", "--others", "--exclude-standard")
	cmd.Dir = root
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("git ls-files (is git installed?): %w %s", err, stderr.String())
	}
	tracked := map[string]bool{}
	for name := range strings.SplitSeq(string(out), "\x00") {
		tracked[name] = true
	}
	return tracked, nil
}

func gitInit(dir string) error {
	cmd := exec.Command("git", "init", "--quiet")
	cmd.Dir = dir
	return cmd.Run()
}

// newMemoryTree builds an in-memory tree from a map of paths to contents.
func newMemoryTree(sources map[string]string) (*sourceTree, error) {
	bytes := map[string][]byte{}
	for name, text := range sources {
		bytes[name] = []byte(text)
	}
	return parseTree("", bytes)
}

func parseTree(root string, sources map[string][]byte) (*sourceTree, error) {
	t := &sourceTree{fset: token.NewFileSet(), types: newTypeCache(root)}
	for name, source := range sources {
		f := &sourceFile{path: name, dir: path.Dir(name), source: source, test: strings.HasSuffix(name, "_test.go")}
		if isGoFile(name) {
			parsed, err := parser.ParseFile(t.fset, name, source, parser.ParseComments|parser.SkipObjectResolution)
			if err != nil {
				return nil, fmt.Errorf("parse: %w", err)
			}
			f.ast = parsed
			f.directives = parseDirectives(t.fset, parsed)
		}
		t.files = append(t.files, f)
	}
	slices.SortFunc(t.files, func(a, b *sourceFile) int { return strings.Compare(a.path, b.path) })
	return t, nil
}

// isGoFile reports whether name is a Go file that the go command would build. It excludes testdata,
// vendor and names that start with "_" or ".".
func isGoFile(name string) bool {
	for part := range strings.SplitSeq(name, "/") {
		if part == "testdata" || part == "vendor" || strings.HasPrefix(part, "_") || strings.HasPrefix(part, ".") {
			return false
		}
	}
	return strings.HasSuffix(name, ".go")
}

func parseDirectives(fset *token.FileSet, f *ast.File) map[int]*directive {
	directives := map[int]*directive{}
	for _, group := range f.Comments {
		for _, c := range group.List {
			if text, ok := strings.CutPrefix(c.Text, "//tidy:"); ok {
				kind, reason, _ := strings.Cut(text, " ")
				directives[fset.Position(c.Pos()).Line] = &directive{kind: kind, reason: strings.TrimSpace(reason)}
			}
		}
	}
	return directives
}

// goFiles returns the Go files for which keep returns true.
func (t *sourceTree) goFiles(keep func(*sourceFile) bool) []*sourceFile {
	var files []*sourceFile
	for _, f := range t.files {
		if f.ast != nil && keep(f) {
			files = append(files, f)
		}
	}
	return files
}

// packages returns the Go files by folder.
func (t *sourceTree) packages() map[string][]*sourceFile {
	byDir := map[string][]*sourceFile{}
	for _, f := range t.goFiles(func(*sourceFile) bool { return true }) {
		byDir[f.dir] = append(byDir[f.dir], f)
	}
	return byDir
}

func (t *sourceTree) line(pos token.Pos) int { return t.fset.Position(pos).Line }

func (t *sourceTree) findingAt(f *sourceFile, pos token.Pos, format string, args ...any) finding {
	return finding{path: f.path, line: t.line(pos), text: fmt.Sprintf(format, args...)}
}

// useDirective reports whether the line at pos has a directive of this kind with a reason, and marks
// the directive as used.
func (t *sourceTree) useDirective(f *sourceFile, pos token.Pos, kind string) bool {
	e := f.directives[t.line(pos)]
	if e == nil || e.kind != kind || e.reason == "" {
		return false
	}
	e.used = true
	return true
}

// topLevelDir returns the top-level directory of f, such as fsm or cluster.
func (f *sourceFile) topLevelDir() string {
	room, _, _ := strings.Cut(f.dir, "/")
	return room
}

func (f *sourceFile) isProduction() bool { return !f.test }

// resolveSelector resolves a selector to an import path and a name, such as "time" and "Now", even if
// the import is renamed.
func (f *sourceFile) resolveSelector(n *ast.SelectorExpr) (pkg, name string) {
	x, ok := n.X.(*ast.Ident)
	if !ok {
		return "", ""
	}
	for _, spec := range f.ast.Imports {
		importPath := importOf(spec)
		local := guessPackageName(importPath)
		if spec.Name != nil {
			local = spec.Name.Name
		}
		if local == x.Name {
			return importPath, n.Sel.Name
		}
	}
	return "", ""
}

func importOf(spec *ast.ImportSpec) string {
	name, err := strconv.Unquote(spec.Path.Value)
	if err != nil {
		return spec.Path.Value // malformed; no rule will match it
	}
	return name
}

// guessPackageName guesses a package's name from its import path, ignoring a version suffix such as
// /v2.
func guessPackageName(importPath string) string {
	base := path.Base(importPath)
	if len(base) > 1 && base[0] == 'v' && strings.Trim(base[1:], "0123456789") == "" {
		base = path.Base(path.Dir(importPath))
	}
	return base
}

// checkDirectives reports directives that are unknown, unused or lack a reason.
func checkDirectives(t *sourceTree) []finding {
	var found []finding
	for _, f := range t.files {
		for line, e := range f.directives {
			switch {
			case !slices.Contains([]string{"ordered", "fixed", "ascii"}, e.kind):
				found = append(found, finding{f.path, line, "unknown directive //tidy:" + e.kind + ": use ordered, fixed, ascii or nolint"})
			case e.reason == "":
				found = append(found, finding{f.path, line, "//tidy:" + e.kind + " needs a reason on the same line"})
			case !e.used:
				found = append(found, finding{f.path, line, "//tidy:" + e.kind + " is unused: remove it"})
			}
		}
	}
	return found
}
