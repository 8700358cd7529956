package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/rondohq/rondo/scripts/tier"
)

const modulePath = "github.com/rondohq/rondo"

// leftOutReason reports whether package tier left a test out, and why.
func leftOutReason(t *testResult) (reason string, ok bool) {
	_, reason, ok = strings.Cut(skipReason(t.output), tier.LeftOut)
	return reason, ok && t.result == resultSkipped
}

// printLeftOut prints one line on the tests that no suite ran.
func (r *report) printLeftOut(out io.Writer) {
	counts := map[string]int{}
	for _, reason := range r.seen {
		if reason != "" {
			counts[reason]++
		}
	}
	var parts []string
	for _, reason := range slices.Sorted(maps.Keys(counts)) {
		parts = append(parts, fmt.Sprint(counts[reason], " ", reason))
	}
	if len(parts) > 0 {
		fmt.Fprintf(out, "\nTests left out: %s.", strings.Join(parts, ", "))
	}
}

// failUnreportedTests fails each test in sources that neither ran nor named a higher tier. A build
// tag, or a pattern in scripts/test, can hide a test from every suite.
func (r *report) failUnreportedTests(sources fs.FS, out io.Writer) error {
	return fs.WalkDir(sources, ".", func(file string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains([]string{".git", "node_modules", "testdata"}, entry.Name()):
			return fs.SkipDir
		case !strings.HasSuffix(file, "_test.go"):
			return nil
		}
		tests, err := declaredTests(sources, file)
		for _, test := range tests {
			if _, ok := r.seen[path.Join(modulePath, path.Dir(file))+" "+test]; !ok {
				fmt.Fprintf(out, "FAIL %s: %s belongs to no tier, or its package ended early\n", file, test)
				r.counts[resultFailed]++
			}
		}
		return err
	})
}

var testName = regexp.MustCompile(`^(Test|Fuzz)([^a-z]|$)`)

func declaredTests(sources fs.FS, file string) (names []string, err error) {
	source, err := fs.ReadFile(sources, file)
	if err != nil {
		return nil, err
	}
	if strings.HasPrefix(string(source), "//go:build gates\n") { // scripts/gates runs it, as one step
		return nil, nil
	}
	parsed, err := parser.ParseFile(token.NewFileSet(), file, source, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	for _, declaration := range parsed.Decls {
		function, ok := declaration.(*ast.FuncDecl)
		if ok && function.Recv == nil && testName.MatchString(function.Name.Name) && function.Name.Name != "TestMain" {
			names = append(names, function.Name.Name)
		}
	}
	return names, nil
}
