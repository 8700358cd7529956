package table

import (
	"cmp"
	"flag"
	"maps"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

// maxLines is the longest file that a person can still be expected to read.
const maxLines = 1100

// sampleStep is a prime. A step that shared a factor with a dimension's size would never reach some of its values.
const sampleStep = 23

// A Table declares what to vary, what to record and what must always hold.
type Table struct {
	Name       string // of its directory
	About      string // the setup that all combinations share
	Dimensions []Dimension
	Impossible []string // patterns of the combinations that cannot happen, which are not played
	Columns    []Column
	Assertions []Assertion
}

// A Column is one outcome of each combination.
type Column struct {
	Name    string
	Meaning string
	SplitBy []string // dimensions whose values each get a file, if one file is too long
}

// An Assertion must hold for every combination, except for a known number, which the table marks.
type Assertion struct {
	Text      string
	AppliesTo func(Row) bool
	Holds     func(Row) bool
	Marked    int
}

// Outcomes are the results of one combination, by column. Each is one line, and not empty.
type Outcomes map[string]string

// A Row is a combination that has been played. Its outcomes may have further entries, which only assertions read.
type Row struct {
	Combination
	Outcomes Outcomes
}

var marksColumn = Column{Name: "marks", Meaning: "The assertions that a combination breaks."}

// Options are the flags of a test binary that has tables.
type Options struct {
	Update bool
	Level  uint   // the feature level to play at, or 0 for the newest
	Only   string // a pattern of the combinations to play
	Out    string // a directory to write to, instead of checking anything
}

// DefineFlags defines the flags -update, -level, -only and -out.
func DefineFlags() *Options {
	options := &Options{}
	flag.BoolVar(&options.Update, "update", false, "rewrite the behaviour tables")
	flag.UintVar(&options.Level, "level", 0, "play the behaviour tables at an older feature level; needs -out")
	flag.StringVar(&options.Only, "only", "", `play only the combinations that match a pattern, such as "replies=unseen"; needs -out`)
	flag.StringVar(&options.Out, "out", "", "write the behaviour tables to this directory, and check nothing")
	return options
}

// Check plays every possible combination in order, checks the assertions, and compares the result with the table's
// directory below dir. Below the tier All, it plays only a sample, unless it writes the table.
func Check(t *testing.T, options *Options, dir string, table Table, play func(Combination) Outcomes) {
	t.Helper()
	if (options.Level != 0 || options.Only != "") && options.Out == "" {
		t.Fatal("-level and -only need -out DIR, because the stored tables describe every combination at the newest level")
	}
	table.Impossible = append(listOtherCombinations(t, table.Dimensions, options.Only), table.Impossible...)
	defer debug.SetGCPercent(debug.SetGCPercent(800)) // a combination leaves only garbage
	isWriting := options.Update || options.Out != ""
	if !isWriting && tier.Current() < tier.All {
		checkSample(t, filepath.Join(dir, table.Name), table, play)
		return
	}
	played, results := playEvery(t, 1, table, play)
	files, err := formatFiles(table, played)
	if err != nil {
		t.Fatal(err)
	}
	dir = filepath.Join(cmp.Or(options.Out, dir), table.Name)
	if isWriting {
		if err := writeFiles(dir, files); err != nil {
			t.Fatal(err)
		}
	}
	if options.Out != "" {
		return
	}
	for i, assertion := range table.Assertions {
		if results[i].applied == 0 {
			t.Errorf("%q applies to no combination", assertion.Text)
		}
		if results[i].broken != assertion.Marked {
			t.Errorf("%d combinations break %q, and %d are marked. The first is: %s",
				results[i].broken, assertion.Text, assertion.Marked, results[i].firstBroken)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if lines := strings.Count(files[name], "\n"); lines > maxLines {
			t.Errorf("%s has %d lines, and the limit is %d: give its column a SplitBy", name, lines, maxLines)
		}
	}
	checkStoredFiles(t, dir, files, played)
}

// listOtherCombinations returns patterns for the combinations that a pattern does not match.
func listOtherCombinations(t *testing.T, dimensions []Dimension, text string) (others []string) {
	t.Helper()
	s, err := newSpace(dimensions, nil)
	if err != nil {
		t.Fatal(err)
	}
	p, err := s.parsePattern(text)
	if err != nil {
		t.Fatal(err)
	}
	for d, dimension := range dimensions {
		for index, value := range dimension.Values {
			if p[d]&(1<<index) == 0 {
				others = append(others, dimension.Name+"="+value)
			}
		}
	}
	return others
}

type assertionResult struct {
	applied, broken int
	firstBroken     string
}

// playEvery plays every step-th possible combination. The recording marks the others as impossible.
func playEvery(t *testing.T, step int, table Table, play func(Combination) Outcomes) (recording, []assertionResult) {
	t.Helper()
	s, err := newSpace(table.Dimensions, table.Impossible)
	if err != nil {
		t.Fatal(err)
	}
	played := recording{space: s, outcomes: map[string][]string{marksColumn.Name: make([]string, len(s.isPossible))}}
	for _, column := range table.Columns {
		played.outcomes[column.Name] = make([]string, len(s.isPossible))
	}
	results := make([]assertionResult, len(table.Assertions))
	count := 0
	for number, isPossible := range s.isPossible {
		if !isPossible {
			continue
		}
		count++
		if count%step != 0 {
			s.isPossible[number] = false
			continue
		}
		row := Row{Combination: Combination{space: s, number: number}}
		row.Outcomes = play(row.Combination)
		for _, column := range table.Columns {
			outcome := row.Outcomes[column.Name]
			if outcome == "" || strings.Contains(outcome, "\n") {
				t.Fatalf("%s: the column %s is %q, and must be one line", row, column.Name, outcome)
			}
			played.outcomes[column.Name][number] = outcome
		}
		played.outcomes[marksColumn.Name][number] = checkAssertions(table.Assertions, row, results)
	}
	t.Logf("played %d combinations", count/step)
	return played, results
}

// checkAssertions adds a row to the results, and returns its marks.
func checkAssertions(assertions []Assertion, row Row, results []assertionResult) string {
	var marks []string
	for i, assertion := range assertions {
		if !assertion.AppliesTo(row) {
			continue
		}
		results[i].applied++
		if assertion.Holds(row) {
			continue
		}
		if results[i].broken == 0 {
			results[i].firstBroken = row.String()
		}
		results[i].broken++
		marks = append(marks, "BREAKS: "+assertion.Text)
	}
	return cmp.Or(strings.Join(marks, " "), "none")
}

// checkSample compares some combinations with the stored table. Its column of marks covers the assertions.
func checkSample(t *testing.T, dir string, table Table, play func(Combination) Outcomes) {
	t.Helper()
	_, stored := readStoredTable(t, dir)
	played, _ := playEvery(t, sampleStep, table, play)
	difference := compareRecordings(stored, played)
	difference.Removed = 0 // they were not played
	hasOtherShape := difference.Compared == 0 || difference.Added > 0 || len(difference.Uncompared) > 0
	if hasOtherShape || len(difference.Changes) > 0 {
		t.Errorf("%s is out of date. If these changes in a sample are intended, run this test with -update:\n%s", dir, difference)
	}
}

func checkStoredFiles(t *testing.T, dir string, files map[string]string, played recording) {
	t.Helper()
	storedFiles, stored := readStoredTable(t, dir)
	difference := compareRecordings(stored, played)
	if !maps.Equal(storedFiles, files) || len(difference.Changes) > 0 {
		t.Errorf("%s is out of date. If these changes are intended, run this test with -update:\n%s", dir, difference)
	}
}

func readStoredTable(t *testing.T, dir string) (files map[string]string, stored recording) {
	t.Helper()
	files, err := readFiles(dir)
	if err == nil {
		stored, err = parseFiles(files)
	}
	if err != nil {
		t.Fatalf("%v: run this test with -update", err)
	}
	return files, stored
}
