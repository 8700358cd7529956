package tidy

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"go/ast"
	"go/build"
	"go/importer"
	"go/types"
	"io"
	"os"
	"os/exec"
	"path"
	"runtime"
	"slices"
	"strings"
)

// This module's packages are type-checked from source, so that an error in one does not affect
// the others. Dependencies are loaded from export data in the build cache, which takes about a
// second.

// A typedPackage is a package type-checked for the current GOOS and GOARCH.
type typedPackage struct {
	pkg   *types.Package
	files []*sourceFile
	info  *types.Info
	err   error // the first error; pkg and info hold partial results
}

type typeCache struct {
	root     string // "" for a tree in memory
	plain    map[string]*typedPackage
	external types.Importer
	exports  map[string]string // import path to file of export data
}

func newTypeCache(root string) typeCache {
	return typeCache{root: root, plain: map[string]*typedPackage{}}
}

// typeCheck returns the package in dir without its tests.
func (t *sourceTree) typeCheck(dir string) *typedPackage {
	if done, ok := t.types.plain[dir]; ok {
		return done
	}
	t.types.plain[dir] = &typedPackage{err: fmt.Errorf("import cycle through %s", dir)}
	files := t.filesFor(dir, func(f *sourceFile) bool { return !f.test })
	done := t.typeCheckFiles(importPathOf(dir), files, t.importPackage)
	t.types.plain[dir] = done
	return done
}

// typeCheckWithTests type-checks dir with its internal tests, and its external test package if there
// is one. Callers ignore errors, because "go vet" reports them.
func (t *sourceTree) typeCheckWithTests(dir string) []*typedPackage {
	external := func(f *sourceFile) bool { return f.test && strings.HasSuffix(f.ast.Name.Name, "_test") }
	inside := t.typeCheckFiles(importPathOf(dir), t.filesFor(dir, func(f *sourceFile) bool { return !external(f) }), t.importPackage)
	outer := t.filesFor(dir, external)
	if len(outer) == 0 {
		return []*typedPackage{inside}
	}
	outside := t.typeCheckFiles(importPathOf(dir)+"_test", outer, func(name string) (*types.Package, error) {
		if name == importPathOf(dir) {
			return inside.pkg, nil
		}
		return t.importPackage(name)
	})
	return []*typedPackage{inside, outside}
}

func (t *sourceTree) typeCheckFiles(importPath string, files []*sourceFile, imports importerFunc) *typedPackage {
	done := &typedPackage{files: files, info: &types.Info{
		Types: map[ast.Expr]types.TypeAndValue{}, Defs: map[*ast.Ident]types.Object{},
		Uses: map[*ast.Ident]types.Object{}, Selections: map[*ast.SelectorExpr]*types.Selection{},
	}}
	config := types.Config{
		Importer: imports, Sizes: types.SizesFor("gc", runtime.GOARCH),
		Error: func(err error) {
			if done.err == nil {
				done.err = err
			}
		},
	}
	var parsed []*ast.File
	for _, f := range files {
		parsed = append(parsed, f.ast)
	}
	done.pkg, _ = config.Check(importPath, t.fset, parsed, done.info) // the error is in done.err
	return done
}

type importerFunc func(string) (*types.Package, error)

func (f importerFunc) Import(name string) (*types.Package, error) { return f(name) }

func (t *sourceTree) importPackage(name string) (*types.Package, error) {
	if name == "unsafe" {
		return types.Unsafe, nil
	}
	if dir, ours := moduleDirOf(name); ours {
		if done := t.typeCheck(dir); done.pkg != nil && len(done.files) > 0 {
			return done.pkg, nil
		}
		return nil, fmt.Errorf("package %s has no Go files or cannot be checked", name)
	}
	if t.types.external == nil {
		exports, err := t.listExports()
		if err != nil {
			return nil, err
		}
		t.types.exports = exports
		t.types.external = importer.ForCompiler(t.fset, "gc", func(name string) (io.ReadCloser, error) {
			if export := t.types.exports[name]; export != "" {
				return os.Open(export)
			}
			return nil, fmt.Errorf("no export data for %s: does it build?", name)
		})
	}
	return t.types.external.Import(name)
}

// listExports returns the export data file of each external dependency, by import path.
func (t *sourceTree) listExports() (map[string]string, error) {
	names := map[string]bool{}
	for _, f := range t.goFiles(func(f *sourceFile) bool { return t.matchesBuildConstraints(f) }) {
		for _, spec := range f.ast.Imports {
			if name := importOf(spec); name != "C" && name != "unsafe" {
				if _, ours := moduleDirOf(name); !ours {
					names[name] = true
				}
			}
		}
	}
	args := []string{"list", "-e", "-export", "-deps", "-json=ImportPath,Export", "--"}
	for name := range names {
		args = append(args, name)
	}
	slices.Sort(args[6:])
	cmd := exec.Command("go", args...)
	cmd.Dir = t.types.root
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w %s", err, stderr.String())
	}
	exports := map[string]string{}
	for decoder := json.NewDecoder(bytes.NewReader(out)); ; {
		var p struct{ ImportPath, Export string }
		if err := decoder.Decode(&p); errors.Is(err, io.EOF) {
			return exports, nil
		} else if err != nil {
			return nil, fmt.Errorf("parse the output of go list: %w", err)
		}
		exports[p.ImportPath] = p.Export
	}
}

// filesFor returns the files of dir that are built on this machine.
func (t *sourceTree) filesFor(dir string, keep func(*sourceFile) bool) []*sourceFile {
	return t.goFiles(func(f *sourceFile) bool { return f.dir == dir && keep(f) && t.matchesBuildConstraints(f) })
}

// matchesBuildConstraints reports whether f satisfies the build constraints of this machine.
func (t *sourceTree) matchesBuildConstraints(f *sourceFile) bool {
	context := build.Default
	context.OpenFile = func(string) (io.ReadCloser, error) {
		return io.NopCloser(bytes.NewReader(f.source)), nil
	}
	ok, err := context.MatchFile(".", path.Base(f.path))
	return ok && err == nil
}

// moduleDirOf returns the directory for importPath, and whether the package belongs to this module.
func moduleDirOf(importPath string) (dir string, ours bool) {
	if importPath == modulePath {
		return ".", true
	}
	return strings.CutPrefix(importPath, modulePath+"/")
}

func importPathOf(dir string) string { return path.Join(modulePath, dir) }
