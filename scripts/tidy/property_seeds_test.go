package tidy

import (
	"go/ast"
	"go/types"
	"slices"
	"testing"
)

const (
	rapidPackage     = "pgregory.net/rapid"
	rapidSeedPackage = "github.com/rondohq/rondo/scripts/tier/rapidseed"
)

// checkPropertySeeds reports property tests that would run on a random seed.
func checkPropertySeeds(t *sourceTree) (found []finding) {
	tests := t.goFiles(func(f *sourceFile) bool { return f.test })
	isSeeded := map[string]bool{}
	for _, f := range tests {
		isSeeded[f.dir] = isSeeded[f.dir] || hasImport(f, rapidSeedPackage)
	}
	for _, f := range tests {
		if hasImport(f, rapidPackage) && !isSeeded[f.dir] {
			found = append(found, t.findingAt(f, f.ast.Package, "these property tests use a random seed: import _ %q", rapidSeedPackage))
		}
	}
	return found
}

// checkFixedSeeds reports generators in tests whose seed is a literal, and which a run on new seeds therefore misses.
func checkFixedSeeds(t *sourceTree) (found []finding) {
	for _, f := range t.goFiles(func(f *sourceFile) bool { return f.test }) {
		for node := range ast.Preorder(f.ast) {
			call, ok := node.(*ast.CallExpr)
			if !ok || types.ExprString(call.Fun) != "rand.NewPCG" {
				continue
			}
			if _, isLiteral := call.Args[0].(*ast.BasicLit); isLiteral && !t.useDirective(f, call.Pos(), "fixed") {
				found = append(found, t.findingAt(f, call.Pos(), "this generator never gets a new seed: add tier.Seed() to its first argument"))
			}
		}
	}
	return found
}

func hasImport(f *sourceFile, path string) bool {
	return slices.ContainsFunc(f.ast.Imports, func(spec *ast.ImportSpec) bool { return importOf(spec) == path })
}

func TestPropertySeeds(t *testing.T) {
	const property = `package fsm; import "` + rapidPackage + `"`
	const seed = `package fsm; import _ "` + rapidSeedPackage + `"`
	wantFindings(t, checkPropertySeeds, []ruleCase{
		{"unseeded", singleFile("fsm/a_test.go", property), "random seed"},
		{"seeded in another file", map[string]string{"fsm/a_test.go": property, "fsm/b_test.go": seed}, ""},
	})
}

func TestFixedSeeds(t *testing.T) {
	source := func(call string) map[string]string { return singleFile("fsm/a_test.go", "package fsm\nvar r = "+call) }
	wantFindings(t, checkFixedSeeds, []ruleCase{
		{"literal", source("rand.NewPCG(1, 2)"), "never gets a new seed"},
		{"from the tier", source("rand.NewPCG(tier.Seed()+1, 2)"), ""},
		{"with a reason", source("rand.NewPCG(1, 2) //tidy:fixed a benchmark"), ""},
	})
}
