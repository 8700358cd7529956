package main

import (
	_ "embed"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

//go:embed faults.txt
var faultsText string

// A fault is a deliberate bug, with the test that must catch it.
type fault struct {
	name, breaks string
	guarantees   []string // the guarantees of httpapi/manual/guarantees.md that the fault breaks, if any
	test         []string // package, pattern, arguments
	reports      string   // text that the failure must contain, if one particular check must catch the fault
	inMergeCheck bool     // the test must catch the fault in the tier CI
	file         string   // relative to the repository root
	search       string   // whole lines that occur exactly once in file
	replace      string
}

// parseFaults reads faults.txt.
func parseFaults(text string) (faults []fault, err error) {
	for _, part := range strings.Split("\n"+text, "\n== ")[1:] {
		name, rest, _ := strings.Cut(part, "\n")
		f := fault{name: name}
		head, texts, ok := strings.Cut(rest, "<<<<\n")
		search, texts, ok2 := strings.Cut(texts, "====\n")
		replace, _, ok3 := strings.Cut(texts, ">>>>")
		if !ok || !ok2 || !ok3 {
			return nil, fmt.Errorf("fault %q: the original and replacement lines must be between <<<<, ==== and >>>>", name)
		}
		f.search, f.replace = search, replace
		for _, line := range strings.Split(strings.TrimSpace(head), "\n") {
			key, value, _ := strings.Cut(line, ": ")
			switch key {
			case "breaks":
				f.breaks = value
			case "guarantee":
				f.guarantees = append(f.guarantees, value)
			case "test":
				f.test = strings.Fields(value)
			case "reports":
				f.reports = value
			case "tier":
				if value != "ci" {
					return nil, fmt.Errorf("fault %q: the tier is %q: write ci, or leave the line out", name, value)
				}
				f.inMergeCheck = true
			case "file":
				f.file = value
			default:
				return nil, fmt.Errorf("fault %q: unknown key %q: use breaks, guarantee, test, tier, reports or file", name, key)
			}
		}
		if f.breaks == "" || f.file == "" || len(f.test) < 2 {
			return nil, fmt.Errorf("fault %q: breaks, file and test (package and pattern) are required", name)
		}
		faults = append(faults, f)
	}
	return faults, nil
}

// originalSource returns the source of the fault's file, after checking that the fault fits it.
func (f fault) originalSource(root string) (string, error) {
	source, err := os.ReadFile(filepath.Join(root, f.file))
	if err != nil {
		return "", fmt.Errorf("fault %q: %w", f.name, err)
	}
	if n := strings.Count(string(source), f.search); n != 1 || f.search == "" {
		return "", fmt.Errorf("fault %q: its original lines occur %d times in %s, want once: update scripts/faults/faults.txt", f.name, n, f.file)
	}
	return string(source), nil
}
