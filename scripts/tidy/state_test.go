package tidy

import (
	"go/ast"
	"go/token"
	"go/types"
	"testing"
)

const (
	statePackage = modulePath + "/fsm/store"
	stateName    = "State"
	cloneName    = "Clone"
	cloneInstead = "shares the trees, so a write to one copy changes the other: use *store.State, and Clone to copy it"
)

// checkStateCopies reports by-value copies of store.State, or of a type that contains one, outside
// State.Clone. Tests are checked too, because a fixture that shares its trees proves nothing.
func checkStateCopies(t *sourceTree) []finding {
	var found []finding
	for dir, files := range t.packages() {
		if !mayReferToState(dir, files) {
			continue
		}
		if p := t.typeCheck(dir); p.err != nil {
			found = append(found, finding{dir, 0, "does not type-check, so copies of the state cannot be detected: " + p.err.Error()})
			continue
		}
		for _, p := range t.typeCheckWithTests(dir) {
			for _, f := range p.files {
				found = append(found, stateCopiesIn(t, p.info, f)...)
			}
		}
	}
	return found
}

// mayReferToState reports whether a package can refer to store.State. Skipping the others saves time.
func mayReferToState(dir string, files []*sourceFile) bool {
	if dir == "fsm/store" {
		return true
	}
	for _, f := range files {
		for _, spec := range f.ast.Imports {
			if _, ours := moduleDirOf(importOf(spec)); ours {
				return true
			}
		}
	}
	return false
}

func stateCopiesIn(t *sourceTree, info *types.Info, f *sourceFile) []finding {
	var found []finding
	add := func(n ast.Node, what string) {
		found = append(found, t.findingAt(f, n.Pos(), "%s %s", what, cloneInstead))
	}
	var parents []ast.Node
	ast.Inspect(f.ast, func(n ast.Node) bool {
		if n == nil {
			parents = parents[:len(parents)-1]
			return true
		}
		if isClone(info, n) {
			return false
		}
		parents = append(parents, n)
		switch n := n.(type) {
		case *ast.FuncDecl:
			if n.Recv != nil && containsState(info.TypeOf(n.Recv.List[0].Type)) {
				add(n, "a method on the state's value")
			}
		case *ast.FuncType:
			for _, list := range []*ast.FieldList{n.Params, n.Results} {
				for _, field := range fieldsOf(list) {
					if containsState(info.TypeOf(field.Type)) {
						add(field, "passing the state by value")
					}
				}
			}
		case *ast.ArrayType, *ast.MapType, *ast.ChanType:
			if isStateCollection(info.TypeOf(n.(ast.Expr))) {
				add(n, "a collection of states by value")
			}
		case *ast.RangeStmt:
			if n.Value != nil && containsState(info.TypeOf(n.Value)) {
				add(n, "ranging over states by value")
			}
		case ast.Expr:
			if value, ok := info.Types[n]; ok && value.IsValue() && containsState(value.Type) && isCopied(n, parents) {
				add(n, "copying the state by value")
			}
		}
		return true
	})
	return found
}

// isClone reports whether n declares State.Clone, the only method that may copy the state.
func isClone(info *types.Info, n ast.Node) bool {
	decl, ok := n.(*ast.FuncDecl)
	if !ok || decl.Recv == nil || decl.Name.Name != cloneName {
		return false
	}
	typ := info.TypeOf(decl.Recv.List[0].Type)
	if pointer, ok := typ.(*types.Pointer); ok {
		typ = pointer.Elem()
	}
	return isState(typ)
}

// isCopied reports whether the value of e is copied. parents is the path from the file to e,
// inclusive. A composite literal, a field access and the target of an assignment are not copies.
func isCopied(e ast.Expr, parents []ast.Node) bool {
	for {
		inner, ok := e.(*ast.ParenExpr)
		if !ok {
			break
		}
		e = inner.X
	}
	if _, fresh := e.(*ast.CompositeLit); fresh {
		return false
	}
	switch parent := parents[len(parents)-2].(type) {
	case *ast.ParenExpr, *ast.SelectorExpr: // the enclosing expression is checked instead
		return false
	case *ast.UnaryExpr:
		return parent.Op != token.AND
	case *ast.AssignStmt:
		for _, right := range parent.Rhs {
			if right == parents[len(parents)-1] {
				return !allBlank(parent.Lhs)
			}
		}
		return false
	case *ast.IndexExpr, *ast.SliceExpr: // indexing an array of states does not copy the array
		return false
	case *ast.ValueSpec:
		for _, value := range parent.Values {
			if value == parents[len(parents)-1] {
				return true
			}
		}
		return false
	case *ast.RangeStmt: // reported by the range rule
		return false
	}
	return true
}

func allBlank(list []ast.Expr) bool {
	for _, e := range list {
		if name, ok := e.(*ast.Ident); !ok || name.Name != "_" {
			return false
		}
	}
	return true
}

func fieldsOf(list *ast.FieldList) []*ast.Field {
	if list == nil {
		return nil
	}
	return list.List
}

func isState(typ types.Type) bool {
	named, ok := types.Unalias(typ).(*types.Named)
	return ok && named.Obj().Name() == stateName && named.Obj().Pkg() != nil && named.Obj().Pkg().Path() == statePackage
}

// containsState reports whether copying typ would copy a state.
func containsState(typ types.Type) bool { return containsStateWithin(typ, nestingMax) }

// nestingMax bounds the recursion for a type that contains itself, which invalid source can
// declare.
const nestingMax = 32

func containsStateWithin(typ types.Type, depth int) bool {
	if typ == nil || depth == 0 {
		return false
	}
	if isState(typ) {
		return true
	}
	if _, param := types.Unalias(typ).(*types.TypeParam); param {
		return false
	}
	switch under := typ.Underlying().(type) {
	case *types.Struct:
		for field := range under.Fields() {
			if containsStateWithin(field.Type(), depth-1) {
				return true
			}
		}
	case *types.Array:
		return containsStateWithin(under.Elem(), depth-1)
	}
	return false
}

func isStateCollection(typ types.Type) bool {
	if typ == nil {
		return false
	}
	switch under := typ.Underlying().(type) {
	case *types.Slice:
		return containsState(under.Elem())
	case *types.Map:
		return containsState(under.Elem())
	case *types.Chan:
		return containsState(under.Elem())
	}
	return false
}

func TestCheckStateCopies(t *testing.T) {
	state := "package store\n\ntype State struct{ N int }\n\nfunc (s *State) Clone() *State {\n\tc := *s\n\treturn &c\n}\n"
	source := func(statements string) map[string]string {
		return map[string]string{
			"fsm/store/state.go": state,
			"cluster/a.go":       "package cluster\n\nimport \"" + statePackage + "\"\n\ntype box struct{ state store.State }\n\nfunc take(...any) {}\n\nfunc use(s *store.State, b *box) {\n\t" + statements + "\n}\n",
		}
	}
	wantFindings(t, checkStateCopies, []ruleCase{
		{"assignment", source("c := *s\n\ttake(&c)"), "cluster/a.go:10: copying the state by value shares the trees"},
		{"declaration", source("var c store.State = *s\n\ttake(&c)"), "copying the state by value"},
		{"argument", source("take((*s))"), "copying the state by value"},
		{"overwriting with another", source("*s = b.state"), "copying the state by value"},
		{"composite", source("take(&box{state: *s})"), "copying the state by value"},
		{"holder", source("c := *b\n\ttake(&c)"), "copying the state by value"},
		{"conversion", source("type other store.State\n\tc := other(*s)\n\ttake(&c)"), "copying the state by value"},
		{"parameter", source("take(func(store.State) {})"), "passing the state by value"},
		{"collection", source("take(map[string]store.State{})"), "a collection of states"},
		{"broken source", source("nothing()"), "does not type-check"},
		{"in a test", map[string]string{"fsm/store/state.go": state, "fsm/store/a_test.go": "package store\n\nfunc f(s *State) any { return *s }\n"}, "fsm/store/a_test.go:3: copying"},
		{"in an external test", map[string]string{"fsm/store/state.go": state,
			"fsm/store/a_test.go": "package store_test\n\nimport \"" + statePackage + "\"\n\nfunc f(s *store.State) any { return *s }\n"}, "fsm/store/a_test.go:5: copying"},
		{"value receiver", singleFile("fsm/store/state.go", state+"\nfunc (s State) Size() int { return s.N }\n"), "a method on the state's value"},
		{"another Clone", singleFile("fsm/store/state.go", state+"\ntype T struct{ s *State }\n\nfunc (t *T) Clone() { c := *t.s; _ = &c }\n"), "copying the state by value"},

		{"the right ways", source("c := s.Clone()\n\tc.N = (*s).N + b.state.N\n\t*s = store.State{}\n\ttake(c, &b.state, &box{}, []*store.State{s})"), ""},
		{"no fsm yet", singleFile("cluster/a.go", "package cluster\n"), ""},
	})
}
