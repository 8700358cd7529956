package tidy

import (
	"bytes"
	"path"
	"regexp"
	"strings"
	"testing"
)

// citedPage matches the name of a Markdown page, which must exist in the repository.
var citedPage = regexp.MustCompile(`[\w-]+\.md\b`)

// citedNumber matches references that readers cannot look up: numbers of issues, design
// decisions, requirements and conformance cases.
var citedNumber = regexp.MustCompile(`\b(K\d{1,3}|P\d|S\d\.\d+)\b|\b[Dd]ecisions? \d+(\.\d)?|\b[\w-]+#\d+\b|\b[Ii]ssues? #?\d+\b`)

// conformanceDir defines the conformance cases, so its files may cite case numbers.
const conformanceDir = "cmd/rondo/check/conformance/"

// checkCitations reports comments and pages that cite something a reader cannot look up.
func checkCitations(t *sourceTree) []finding {
	pages := map[string]bool{}
	for _, f := range t.files {
		pages[path.Base(f.path)] = true
	}
	var found []finding
	for _, f := range t.files {
		if strings.HasPrefix(f.path, conformanceDir) {
			continue
		}
		for line, text := range proseLines(t, f) {
			for _, page := range citedPage.FindAllString(text, -1) {
				if !pages[page] {
					found = append(found, finding{f.path, line, "cites " + page + ", which is not in this repository: state the fact instead"})
				}
			}
			for _, cited := range citedNumber.FindAllStringSubmatch(text, -1) {
				if cited[2] == "" { // "decision 4.0" is an event id
					found = append(found, finding{f.path, line, "cites " + cited[0] + ", which readers cannot look up: state the fact instead"})
				}
			}
		}
	}
	return found
}

// codeSpan matches inline code in Markdown.
var codeSpan = regexp.MustCompile("`[^`]*`")

// proseLines returns the prose of f by line number: the comments of a source file, or the text of a
// page without its code.
func proseLines(t *sourceTree, f *sourceFile) map[int]string {
	lines := map[int]string{}
	switch {
	case f.ast != nil:
		for _, group := range f.ast.Comments {
			for _, c := range group.List {
				for i, text := range strings.Split(c.Text, "\n") {
					lines[t.line(c.Pos())+i] += text
				}
			}
		}
		return lines
	case bytes.IndexByte(f.source[:min(len(f.source), 8000)], 0) >= 0:
		return nil // binary file
	}
	number, code := 0, false
	for text := range strings.Lines(string(f.source)) {
		number++
		switch start := strings.TrimSpace(text); {
		case !strings.HasSuffix(f.path, ".md"):
			if strings.HasPrefix(start, "#") {
				lines[number] = start
			} else if _, comment, ok := strings.Cut(text, " # "); ok {
				lines[number] = comment
			}
		case strings.HasPrefix(start, "```"):
			code = !code
		case !code:
			lines[number] = codeSpan.ReplaceAllString(text, "")
		}
	}
	return lines
}

func TestCheckCitations(t *testing.T) {
	comment := func(text string) map[string]string {
		return singleFile("fsm/a.go", "package fsm\n\n// "+text+"\nvar a int\n")
	}
	wantFindings(t, checkCitations, []ruleCase{
		{"a page", comment("It goes back in time (raft.md 1.4)."), "fsm/a.go:3: cites raft.md"},
		{"a decision", comment("The desk comes first (decision 7)."), "cites decision 7"},
		{"a decision at the end", comment("The desk comes first: decision 7."), "cites decision 7"},
		{"a case", comment("Nothing is overtaken (K105)."), "cites K105"},
		{"a requirement", comment("It is published (S3.29)."), "cites S3.29"},
		{"a property", comment("It is P7."), "cites P7"},
		{"an issue of another project", comment("The vote is torn (hashicorp/raft#661)."), "cites raft#661"},
		{"an issue", comment("See issue 12."), "cites issue 12"},
		{"at the end of a line", singleFile("fsm/a.go", "package fsm\n\nvar a int // K105\n"), "fsm/a.go:3: cites K105"},
		{"a transcript", singleFile("fsm/testdata/a.txt", "# K105: the oldest first.\n> x\n"), "a.txt:1: cites K105"},
		{"a setting", singleFile("deploy/a.yaml", "a: 1 # K105\n"), "a.yaml:1: cites K105"},
		{"a page's text", singleFile("cluster/A.md", "Once (K105).\n"), "A.md:1: cites K105"},

		{"a page that is there", map[string]string{"cluster/RAFT.md": "", "cluster/a.go": "package cluster\n\n// See RAFT.md.\nvar a int\n"}, ""},
		{"the id of a record", comment("It undoes decision 4.0."), ""},
		{"a string", singleFile("fsm/a.go", "package fsm\n\nvar a = `K105, decision 7`\n"), ""},
		{"a page's code", singleFile("README.md", "Run `rondo conformance --show K7`:\n```\nK7\n```\n"), ""},
		{"the cases", singleFile("cmd/rondo/check/conformance/cases/K7.txt", "# K7\n"), ""},
	})
}
