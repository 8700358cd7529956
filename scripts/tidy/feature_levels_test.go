package tidy

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"slices"
	"strings"
	"testing"
)

// featureFiles give the feature levels their names.
var featureFiles = []string{"fsm/feature/feature.go", "cmd/rondo/check/verify/features.go"}

// levelNames are the names, in lower case, of the fields and variables that hold a feature level.
var levelNames = []string{"featurelevel", "foundedat", "semantics", "minsemantics"}

// upgradeProtocol lists the functions that may compare a level with the first, the previous release's or the highest one.
var upgradeProtocol = []string{
	"fsm.NewEntry", "fsm.RaiseSemantics.Validate",
	"cluster.isNewCluster", "cluster.leaderTerm.initFeatureLevel",
	"cluster.Stats.isOlderRelease", "cluster.Node.StopUnderOlderLeader",
}

// checkFeatureLevels reports comparisons of a feature level with a constant. Zero means that there
// is no level, and is allowed.
func checkFeatureLevels(t *sourceTree) []finding {
	var found []finding
	for dir := range t.packages() {
		if strings.HasPrefix(dir, "scripts") {
			continue
		}
		p := t.typeCheck(dir)
		levels := findLevelVariables(p)
		for _, f := range p.files {
			for _, decl := range f.ast.Decls {
				if slices.Contains(featureFiles, f.path) || slices.Contains(upgradeProtocol, dir+"."+declaredFuncName(decl)) {
					continue
				}
				ast.Inspect(decl, func(n ast.Node) bool {
					if levels.isGate(n) {
						found = append(found, t.findingAt(f, n.Pos(), "a feature level is compared with a constant: name the behaviour in %s, and ask Has(feature.Name)", featureFiles[0]))
					}
					return true
				})
			}
		}
	}
	return found
}

// declaredFuncName returns "Type.method" or "function", or "" for another declaration.
func declaredFuncName(decl ast.Decl) string {
	function, ok := decl.(*ast.FuncDecl)
	if !ok {
		return ""
	}
	if function.Recv == nil {
		return function.Name.Name
	}
	return strings.TrimPrefix(types.ExprString(function.Recv.List[0].Type), "*") + "." + function.Name.Name
}

// levelVariables are the variables and parameters of a package that are given a feature level.
type levelVariables struct {
	info    *types.Info
	objects map[types.Object]bool
}

func findLevelVariables(p *typedPackage) levelVariables {
	l := levelVariables{p.info, map[types.Object]bool{}}
	for known := -1; known < len(l.objects); {
		known = len(l.objects)
		for _, f := range p.files {
			ast.Inspect(f.ast, l.addReceivers)
		}
	}
	return l
}

// addReceivers adds the variables or parameters to which n passes a level.
func (l levelVariables) addReceivers(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.AssignStmt:
		for i, value := range n.Rhs {
			if name, ok := n.Lhs[i].(*ast.Ident); ok && name.Name != "_" && l.isLevel(value) {
				l.objects[l.info.ObjectOf(name)] = true
			}
		}
	case *ast.CallExpr:
		if signature, ok := l.info.TypeOf(n.Fun).(*types.Signature); ok {
			for i, value := range n.Args[:min(len(n.Args), signature.Params().Len())] {
				if l.isLevel(value) {
					l.objects[signature.Params().At(i)] = true
				}
			}
		}
	}
	return true
}

func (l levelVariables) isLevel(e ast.Expr) bool {
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident:
		variable, ok := l.info.ObjectOf(e).(*types.Var)
		return ok && (l.objects[variable] || slices.Contains(levelNames, strings.ToLower(e.Name)))
	case *ast.SelectorExpr:
		return l.isLevel(e.Sel)
	case *ast.CallExpr: // an atomic load, a conversion, min or max
		if method, ok := e.Fun.(*ast.SelectorExpr); ok && method.Sel.Name == "Load" {
			return l.isLevel(method.X)
		}
		function := l.info.Types[e.Fun]
		return (function.IsType() || function.IsBuiltin()) && slices.ContainsFunc(e.Args, l.isLevel)
	}
	return false
}

// isFixed reports whether e is a constant other than zero, or the Level of one.
func (l levelVariables) isFixed(e ast.Expr) bool {
	if call, ok := e.(*ast.CallExpr); ok {
		if method, ok := call.Fun.(*ast.SelectorExpr); ok && method.Sel.Name == "Level" {
			e = method.X
		}
	}
	value := l.info.Types[e].Value
	return value != nil && value.Kind() == constant.Int && constant.Sign(value) != 0
}

// isGate reports whether n compares a level with a constant, or switches on a level.
func (l levelVariables) isGate(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.BinaryExpr:
		compares := n.Op.Precedence() == token.EQL.Precedence()
		return compares && (l.isLevel(n.X) && l.isFixed(n.Y) || l.isFixed(n.X) && l.isLevel(n.Y))
	case *ast.SwitchStmt:
		return l.isLevel(n.Tag)
	}
	return false
}

func TestCheckFeatureLevels(t *testing.T) {
	source := func(path, body string) map[string]string {
		return singleFile(path, "package a\n\ntype S struct{ FeatureLevel, Level uint32 }\ntype F uint32\n\nconst since, named = 6, F(6)\n\n"+
			"func (f F) Level() uint32 { return uint32(f) }\nfunc isOld(n uint32) bool { return n < 3 }\nfunc f(s, other S) { "+body+" }\n")
	}
	const want = "fsm/a.go:10: a feature level is compared with a constant"
	wantFindings(t, checkFeatureLevels, []ruleCase{
		{"a number", source("fsm/a.go", "_ = s.FeatureLevel >= 6"), want},
		{"a constant on the left", source("fsm/a.go", "_ = since > s.FeatureLevel"), want},
		{"a feature's level", source("fsm/a.go", "_ = s.FeatureLevel < named.Level()"), want},
		{"a conversion", source("fsm/a.go", "_ = F(s.FeatureLevel) == named"), want},
		{"a copy", source("fsm/a.go", "n := s.FeatureLevel; _ = n > 5"), want},
		{"a parameter", source("fsm/a.go", "isOld(s.FeatureLevel)"), "fsm/a.go:9: a feature level"},
		{"a switch", source("fsm/a.go", "switch s.FeatureLevel {}"), want},

		{"two levels", source("fsm/a.go", "_ = s.FeatureLevel < other.FeatureLevel"), ""},
		{"zero", source("fsm/a.go", "_ = s.FeatureLevel != 0"), ""},
		{"another kind of level", source("fsm/a.go", "_ = s.Level > 1"), ""},
		{"the list", source(featureFiles[0], "_ = s.FeatureLevel >= 6"), ""},
		{"a test", source("fsm/a_test.go", "_ = s.FeatureLevel >= 6"), ""},
	})
}
