package tidy

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"
	"testing"
)

// Invariant: the pure packages compute the same bytes on every node and on every replay. They
// therefore use no clock, randomness, goroutines, floating point, map iteration order or Unicode tables of Go.

// impure lists the subdirectories of pure packages whose code does not run during log replay.
var impure = map[string]string{
	"fsm/collation": "called at the API boundary; its results are stored in commands",
	"fsm/fold":      "its results are used only by searches",
}

// pureImports lists the external packages that a pure package may import.
var pureImports = []string{
	"bufio", "bytes", "cmp", "crypto/sha256", "encoding/binary", "encoding/hex", "errors", "fmt", "hash", "hash/crc32", "io", "iter",
	"math", "math/bits", "slices", "sort", "strconv", "strings", "time", "unicode/utf8",
	"github.com/fxamacker/cbor/v2",
	"github.com/klauspost/compress/s2", // its output may depend on the CPU, but only the decompressed bytes are used
}

// The only pure files that may use reflection. registryFile creates an empty command of a
// registered kind, featureLevelFile reads the feature level of each field, and settingsFile visits
// the fields of the plain team settings in their declared order.
const (
	registryFile     = "fsm/command.go"
	featureLevelFile = "fsm/semantics.go"
	settingsFile     = "fsm/store/team_settings.go"
)

// impureTime lists the names in package time that depend on the clock or the local time zone.
var impureTime = []string{
	"Now", "Since", "Until", "After", "AfterFunc", "Tick", "NewTimer", "NewTicker", "Sleep",
	"LoadLocation", "Local",
}

func pureFiles(t *sourceTree) []*sourceFile {
	return t.goFiles(func(f *sourceFile) bool { return f.isProduction() && isPure(f.dir) })
}

func isPure(dir string) bool {
	room, _, _ := strings.Cut(dir, "/")
	return (room == "rotation" || room == "fsm") && impure[dir] == "" && !isOutsideApply(dir)
}

// typeCheckPurePackages type-checks the pure packages. It reports those that fail, because the typed rules
// would silently skip them.
func typeCheckPurePackages(t *sourceTree) (checked []*typedPackage, found []finding) {
	dirs := map[string]bool{}
	for _, f := range pureFiles(t) {
		if dirs[f.dir] {
			continue
		}
		dirs[f.dir] = true
		p := t.typeCheck(f.dir)
		if p.err != nil {
			found = append(found, finding{f.dir, 0, "does not type-check, so determinism cannot be verified: " + p.err.Error()})
			continue
		}
		checked = append(checked, p)
	}
	return checked, found
}

// checkPureImports reports imports that are not in pureImports.
func checkPureImports(t *sourceTree) []finding {
	var found []finding
	for _, f := range pureFiles(t) {
		for _, spec := range f.ast.Imports {
			name := importOf(spec)
			_, ours := moduleDirOf(name)
			switch {
			case ours || slices.Contains(pureImports, name):
			case name == "reflect" && (f.path == registryFile || f.path == featureLevelFile || f.path == settingsFile):
			case name == "reflect":
				found = append(found, t.findingAt(f, spec.Pos(), "reflect is for the registry (%s) only: use concrete types or a type parameter", registryFile))
			case name == "maps" && t.useDirective(f, spec.Pos(), "ordered"):
			case name == "maps":
				found = append(found, t.findingAt(f, spec.Pos(), "map iteration order differs between nodes: use a sorted slice or a Table, or end the line with //tidy:ordered reason"))
			case name == "unicode":
				found = append(found, t.findingAt(f, spec.Pos(), "the tables of package unicode change with Go: use %s", unicodePackage))
			case name == "sync" || name == "sync/atomic" || name == "context":
				found = append(found, t.findingAt(f, spec.Pos(), "%s is pure and runs on one goroutine: keep %s in cluster", f.topLevelDir(), name))
			default:
				found = append(found, t.findingAt(f, spec.Pos(), "%s is pure and may not import %s: compute the value in cluster or httpapi and send it in the command", f.topLevelDir(), name))
			}
		}
	}
	return found
}

// checkPureCalls reports uses of the clock or the local time zone.
func checkPureCalls(t *sourceTree) []finding {
	var found []finding
	for _, f := range pureFiles(t) {
		utc := map[ast.Expr]bool{} // calls whose result is converted with UTC()
		ast.Inspect(f.ast, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.SelectorExpr:
				pkg, name := f.resolveSelector(n)
				switch {
				case pkg == "time" && slices.Contains(impureTime, name):
					found = append(found, t.findingAt(f, n.Pos(), "%s is pure and may not use time.%s: use the state's current time (milliseconds), which comes from the leader's timestamp on each entry", f.topLevelDir(), name))
				case pkg == "" && n.Sel.Name == "Local":
					found = append(found, t.findingAt(f, n.Pos(), "%s is pure and may not use the machine's time zone: use UTC()", f.topLevelDir()))
				}
				if n.Sel.Name == "UTC" {
					utc[n.X] = true
				}
			case *ast.CallExpr:
				selector, ok := n.Fun.(*ast.SelectorExpr)
				if !ok {
					return true
				}
				pkg, name := f.resolveSelector(selector)
				if pkg == "time" && strings.HasPrefix(name, "Unix") && !utc[n] {
					found = append(found, t.findingAt(f, n.Pos(), "time.%s is in the machine's time zone: write time.%s(...).UTC()", name, name))
				}
			}
			return true
		})
	}
	return found
}

// checkPureConcurrency reports goroutines, select statements and channels.
func checkPureConcurrency(t *sourceTree) []finding {
	var found []finding
	for _, f := range pureFiles(t) {
		ast.Inspect(f.ast, func(n ast.Node) bool {
			what := ""
			switch n := n.(type) {
			case *ast.GoStmt:
				what = "start goroutines"
			case *ast.SelectStmt:
				what = "select"
			case *ast.ChanType, *ast.SendStmt:
				what = "use channels"
			case *ast.UnaryExpr:
				if n.Op == token.ARROW {
					what = "use channels"
				}
			}
			if what != "" {
				found = append(found, t.findingAt(f, n.Pos(), "%s is pure and may not %s: return a value, and handle concurrency in package cluster", f.topLevelDir(), what))
			}
			return what == ""
		})
	}
	return found
}

// checkPureFloats reports float and complex types, literals and conversions, which may round
// differently on another architecture.
func checkPureFloats(t *sourceTree) []finding {
	checked, found := typeCheckPurePackages(t)
	for _, p := range checked {
		for _, f := range p.files {
			last := 0
			ast.Inspect(f.ast, func(n ast.Node) bool {
				e, ok := n.(ast.Expr)
				if !ok || !isFloat(p.info, e) || t.line(e.Pos()) == last {
					return true
				}
				last = t.line(e.Pos())
				found = append(found, t.findingAt(f, e.Pos(), "%s is pure and may not use floats, whose rounding varies by architecture: use int64 with the unit in the name (ms, permille)", f.topLevelDir()))
				return true
			})
		}
	}
	return found
}

func isFloat(info *types.Info, e ast.Expr) bool {
	if literal, ok := e.(*ast.BasicLit); ok && (literal.Kind == token.FLOAT || literal.Kind == token.IMAG) {
		return true
	}
	typ := info.TypeOf(e)
	if typ == nil {
		return false
	}
	basic, ok := typ.Underlying().(*types.Basic)
	return ok && basic.Info()&(types.IsFloat|types.IsComplex) != 0
}

// checkPureMapIteration reports iteration over a map, including through reflection.
func checkPureMapIteration(t *sourceTree) []finding {
	checked, found := typeCheckPurePackages(t)
	for _, p := range checked {
		for _, f := range p.files {
			ast.Inspect(f.ast, func(n ast.Node) bool {
				switch n := n.(type) {
				case *ast.RangeStmt:
					if mayBeMap(p.info.TypeOf(n.X)) && !t.useDirective(f, n.Pos(), "ordered") {
						found = append(found, t.findingAt(f, n.Pos(), "range over a map has a different order on each node: use a sorted slice or a Table, or end the line with //tidy:ordered reason"))
					}
				case *ast.SelectorExpr:
					if s := p.info.Selections[n]; s != nil && s.Obj().Pkg() != nil && s.Obj().Pkg().Path() == "reflect" && (n.Sel.Name == "MapRange" || n.Sel.Name == "MapKeys") {
						found = append(found, t.findingAt(f, n.Pos(), "%s has a different order on each node: use a sorted slice or a Table", n.Sel.Name))
					}
				}
				return true
			})
		}
	}
	return found
}

// mayBeMap reports whether typ is a map, or a type parameter that can be one.
func mayBeMap(typ types.Type) bool {
	if typ == nil {
		return false
	}
	if param, ok := types.Unalias(typ).(*types.TypeParam); ok {
		constraint, ok := param.Constraint().Underlying().(*types.Interface)
		return ok && termsMayBeMap(constraint)
	}
	_, ok := typ.Underlying().(*types.Map)
	return ok
}

func termsMayBeMap(constraint *types.Interface) bool {
	for embedded := range constraint.EmbeddedTypes() {
		switch e := types.Unalias(embedded).(type) {
		case *types.Union:
			for term := range e.Terms() {
				if mayBeMap(term.Type()) {
					return true
				}
			}
		default:
			if inner, ok := e.Underlying().(*types.Interface); ok && termsMayBeMap(inner) || mayBeMap(e) {
				return true
			}
		}
	}
	return false
}

func TestCheckPureImports(t *testing.T) {
	wantFindings(t, checkPureImports, []ruleCase{
		{"os", singleFile("fsm/a.go", sourceImporting("fsm", "os")), "fsm/a.go:3: fsm is pure and may not import os"},
		{"math/rand", singleFile("rotation/a.go", sourceImporting("rotation", "math/rand")), "may not import math/rand"},
		{"unsafe", singleFile("rotation/a.go", sourceImporting("rotation", "unsafe")), "may not import unsafe"},
		{"hash/maphash", singleFile("fsm/a.go", sourceImporting("fsm", "hash/maphash")), "may not import hash/maphash"},
		{"runtime", singleFile("fsm/a.go", sourceImporting("fsm", "runtime")), "may not import runtime"},
		{"unicode", singleFile("fsm/a.go", sourceImporting("fsm", "unicode")), "use fsm/unicode17"},
		{"x/text", singleFile("fsm/a.go", sourceImporting("fsm", "golang.org/x/text/cases")), "may not import golang.org/x/text/cases"},
		{"regexp", singleFile("fsm/a.go", sourceImporting("fsm", "regexp")), "may not import regexp"},
		{"sync", singleFile("fsm/a.go", sourceImporting("fsm", "sync")), "keep sync in cluster"},
		{"maps", singleFile("fsm/a.go", sourceImporting("fsm", "maps")), "//tidy:ordered"},
		{"reflect", singleFile("fsm/other.go", sourceImporting("fsm", "reflect")), "registry"},
		{"below fsm", singleFile("fsm/deep/a.go", sourceImporting("deep", "log/slog")), "may not import log/slog"},
		{"an excuse without a reason", singleFile("fsm/a.go", "package fsm\n\nimport _ \"maps\" //tidy:ordered\n"), "//tidy:ordered"},

		{"an excuse", singleFile("fsm/a.go", "package fsm\n\nimport _ \"maps\" //tidy:ordered keys are sorted at once\n"), ""},
		{"the registry", singleFile(registryFile, sourceImporting("fsm", "reflect")), ""},
		{"collation", singleFile("fsm/collation/a.go", sourceImporting("collation", "sync")), ""},
		{"a test", singleFile("fsm/a_test.go", sourceImporting("fsm", "os")), ""},
		{"elsewhere", singleFile("cluster/a.go", sourceImporting("cluster", "os")), ""},
	})
}

func TestCheckPureCalls(t *testing.T) {
	source := func(expression string) map[string]string {
		return singleFile("fsm/a.go", "package fsm\n\nimport clock \"time\"\n\nvar v = "+expression+"\n")
	}
	cases := []ruleCase{
		{"a method", source("(clock.Time{}).Local()"), "use UTC()"},
		{"unix", source("clock.UnixMilli(1)"), "time.UnixMilli(...).UTC()"},
		{"unix in UTC", source("clock.UnixMilli(1).UTC().Format(clock.RFC3339)"), ""},
		{"a constant", source("clock.Second"), ""},
	}
	for _, name := range impureTime {
		cases = append(cases, ruleCase{name, source("clock." + name), "fsm/a.go:5: fsm is pure and may not use time." + name + ":"})
	}
	wantFindings(t, checkPureCalls, cases)
}

func TestCheckPureConcurrency(t *testing.T) {
	body := func(statement string) map[string]string {
		return singleFile("rotation/a.go", "package rotation\n\nfunc f() {\n\t"+statement+"\n}\n")
	}
	wantFindings(t, checkPureConcurrency, []ruleCase{
		{"go", body("go f()"), "rotation/a.go:4: rotation is pure and may not start goroutines"},
		{"select", body("select {}"), "may not select"},
		{"make", body("_ = make(chan int)"), "may not use channels"},
		{"send", body("c <- 1"), "may not use channels"},
		{"receive", body("<-c"), "may not use channels"},
		{"none of it", body("f()"), ""},
	})
}

func TestCheckPureFloats(t *testing.T) {
	source := func(decls string) map[string]string { return singleFile("fsm/a.go", "package fsm\n\n"+decls+"\n") }
	wantFindings(t, checkPureFloats, []ruleCase{
		{"type", source("var x float64"), "fsm/a.go:3: fsm is pure and may not use floats"},
		{"field", source("type T struct{ rate float32 }"), "floats"},
		{"literal", source("const second = 1e3"), "floats"},
		{"conversion", source("func f(n int) int { return int(float64(n)) }"), "floats"},
		{"inferred", source("import \"math\"\n\nvar x = math.Sqrt(4)"), "floats"},
		{"broken source", source("var x = nothing"), "does not type-check"},
		{"integers", source("import \"math\"\n\nvar x uint64 = math.MaxUint64 / 2"), ""},
	})
}

func TestCheckPureMapIteration(t *testing.T) {
	source := func(over, directive string) map[string]string {
		return map[string]string{
			"fsm/a.go": "package fsm\n\ntype set map[string]bool\n\nfunc f[M interface{ ~map[string]int }](m M, s set, l []int) {\n\tfor range " + over + " {" + directive + "\n\t}\n}\n",
		}
	}
	wantFindings(t, checkPureMapIteration, []ruleCase{
		{"a named map", source("s", ""), "fsm/a.go:6: range over a map"},
		{"a type parameter", source("m", ""), "range over a map"},
		{"an excuse without a reason", source("s", " //tidy:ordered"), "range over a map"},
		{"an excuse", source("s", " //tidy:ordered only counts"), ""},
		{"a slice", source("l", ""), ""},
		{"reflection", singleFile(registryFile, "package fsm\n\nimport \"reflect\"\n\nfunc f(v reflect.Value) { v.MapKeys() }\n"), "MapKeys"},
	})
}

// isOutsideApply reports whether dir is a part of fsm that Apply never calls. importTable enforces
// this.
func isOutsideApply(dir string) bool {
	return matchesDirPattern("fsm/input/...", dir) || matchesDirPattern("fsm/query/...", dir) || matchesDirPattern("fsm/simulate/...", dir)
}
