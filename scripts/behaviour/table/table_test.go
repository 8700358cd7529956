package table

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

func exampleTable() Table {
	return Table{
		Dimensions: []Dimension{
			{Name: "absence", Values: []string{"none", "break", "vacation"}},
			{Name: "deputy", Values: []string{"no", "yes"}},
			{Name: "request", Values: []string{"form", "message"}},
			{Name: "day", Values: []string{"mon", "fri", "sat", "sun"}},
		},
		Impossible: []string{"absence=none deputy=yes"},
		Columns:    []Column{{Name: "assignee"}},
	}
}

func playExample(c Combination) Outcomes {
	switch {
	case c.Is("absence=vacation deputy=yes"):
		return Outcomes{"assignee": "dan"}
	case c.Is("absence=vacation"), c.Is("absence=break day=sat,sun"):
		return Outcomes{"assignee": "ben"}
	}
	return Outcomes{"assignee": "ana"}
}

func TestRowsNameOnlyTheDimensionsThatMatter(t *testing.T) {
	played, _ := playEvery(t, 1, exampleTable(), playExample)
	files, err := formatFiles(exampleTable(), played)
	if err != nil {
		t.Fatal(err)
	}
	want := "column assignee\n\n=> ben\n\tabsence=break day=sat,sun\n\tabsence=vacation deputy=no\n" +
		"\n=> dan\n\tabsence=vacation deputy=yes\n\n=> ana\n\totherwise\n"
	if got := files["assignee.txt"]; got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}

func TestFilesDetermineEveryOutcome(t *testing.T) {
	for _, seed := range tier.Seeds(50) {
		random := rand.New(rand.NewPCG(seed, 0))
		table := exampleTable()
		table.Columns[0].SplitBy = []string{"deputy", "absence"}[:seed%3]
		played, _ := playEvery(t, 1, table, func(c Combination) Outcomes {
			if random.IntN(4) == 0 {
				return Outcomes{"assignee": fmt.Sprint("agent ", random.IntN(3))}
			}
			return playExample(c)
		})
		files, err := formatFiles(table, played)
		if err != nil {
			t.Fatal(err)
		}
		parsed, err := parseFiles(files)
		if err != nil {
			t.Fatal(err)
		}
		if got, want := parsed.outcomes["assignee"], played.outcomes["assignee"]; !slices.Equal(got, want) {
			t.Fatalf("seed %d: got %q, want %q", seed, got, want)
		}
	}
}

func TestComparisonGroupsChangesAndCountsNewCombinations(t *testing.T) {
	older, _ := playEvery(t, 1, exampleTable(), playExample)
	table := exampleTable()
	table.Dimensions = slices.Insert(table.Dimensions, 0, Dimension{Name: "bot", Values: []string{"no", "yes"}})
	newer, _ := playEvery(t, 1, table, func(c Combination) Outcomes {
		if c.Is("absence=break request=message") {
			return Outcomes{"assignee": "ana"}
		}
		return playExample(c)
	})
	want := "4 of 40 combinations differ, in 1 kinds.\nNot compared: 40 added and 0 removed combinations.\n\n" +
		"assignee: ben -> ana (4)\n\tall have: bot=no absence=break request=message day=sat,sun\n" +
		"\texample:  bot=no absence=break deputy=no request=message day=sat\n"
	if got := compareRecordings(older, newer).String(); got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}

func TestBrokenAssertionMarksItsRows(t *testing.T) {
	table := exampleTable()
	table.Assertions = []Assertion{{
		Text:      "A break moves nothing.",
		AppliesTo: func(r Row) bool { return r.Is("absence=break") },
		Holds:     func(r Row) bool { return r.Outcomes["assignee"] == "ana" },
	}}
	played, results := playEvery(t, 1, table, playExample)
	if results[0].broken != 8 {
		t.Errorf("%d combinations break the assertion, want 8", results[0].broken)
	}
	files, err := formatFiles(table, played)
	if err != nil {
		t.Fatal(err)
	}
	if want := "=> BREAKS: A break moves nothing.\n\tabsence=break day=sat,sun\n"; !strings.Contains(files["marks.txt"], want) {
		t.Errorf("got:\n%s\nwant it to contain:\n%s", files["marks.txt"], want)
	}
}
