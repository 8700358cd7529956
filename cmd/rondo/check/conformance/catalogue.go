package conformance

import (
	"embed"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

//go:embed cases
var caseFiles embed.FS

// Verdict states whether and how Rondo supports a case.
type Verdict string

const (
	VerdictAsIs           Verdict = "as is"      // passes as written
	VerdictWithOption     Verdict = "an option"  // passes with a setting that the case enables
	VerdictDiffers        Verdict = "differs"    // Rondo behaves differently, and the case shows how
	VerdictImpossible     Verdict = "cannot be"  // impossible by design; not run
	VerdictUnsupported    Verdict = "not now"    // not supported; not run
	VerdictPlanned        Verdict = "later"      // depends on a feature that is not built yet; not run
	VerdictTranscriptOnly Verdict = "transcript" // cannot run on a live cluster; covered by a test
)

var notRunVerdicts = []Verdict{VerdictImpossible, VerdictUnsupported, VerdictPlanned, VerdictTranscriptOnly}

var verdicts = []Verdict{VerdictAsIs, VerdictWithOption, VerdictDiffers, VerdictImpossible, VerdictUnsupported, VerdictPlanned, VerdictTranscriptOnly}

// A Case is an entry of the catalogue (K1, K2, ...), or covers a requirement that no entry does
// and takes its id (S1.10). It is immutable once loaded.
type Case struct {
	ID      string // K7, S1.10
	Title   string
	Verdict Verdict
	Reason  string // explains every verdict except VerdictAsIs and VerdictWithOption
	Text    string // the file as written; empty for cases without a file of their own
	steps   []step
}

// IsRunnable reports whether the case has steps to run.
func (c *Case) IsRunnable() bool { return len(c.steps) > 0 }

// A step is one parsed line of a case.
type step struct {
	line       int
	text       string // as written, with its first word
	definition *stepDefinition
	args       []string
}

// firstLine matches a case's id and title. A verdict line has the form "verdict differs:
// reason".
var firstLine = regexp.MustCompile(`^(K\d+|S\d\.\d+) {2}(\S.*)$`)

// Catalogue returns all cases in numeric order, K cases first. An error names the file and line.
func Catalogue() ([]*Case, error) {
	names, err := fs.Glob(caseFiles, "cases/*.txt")
	if err != nil {
		return nil, fmt.Errorf("list the cases: %w", err)
	}
	var list []*Case
	for _, name := range names {
		text, err := caseFiles.ReadFile(name)
		if err != nil {
			return nil, fmt.Errorf("read the case %s: %w", name, err)
		}
		if name == notRunFile {
			idle, err := parseNotRun(name, string(text))
			if err != nil {
				return nil, err
			}
			list = append(list, idle...)
			continue
		}
		c, err := parseCase(name, string(text))
		if err != nil {
			return nil, err
		}
		list = append(list, c)
	}
	slices.SortFunc(list, func(a, b *Case) int { return a.sortKey() - b.sortKey() })
	for i := range list[1:] {
		if list[i].ID == list[i+1].ID {
			return nil, fmt.Errorf("%s appears twice in the catalogue", list[i].ID)
		}
	}
	return list, nil
}

// sortKey returns the sort key of a case.
func (c *Case) sortKey() int {
	const sources = 1_000_000 // greater than any K number
	part := func(digits string) int {
		n, err := strconv.Atoi(digits)
		if err != nil {
			return 0 // firstLine admits digits only; what overflows sorts first
		}
		return n
	}
	if number, found := strings.CutPrefix(c.ID, "K"); found {
		return part(number)
	}
	source, row, _ := strings.Cut(c.ID[1:], ".")
	return sources*part(source) + part(row)
}

// parseCase reads one file. Its steps begin with given, when, then or and.
func parseCase(file, text string) (*Case, error) {
	c := &Case{Verdict: VerdictAsIs, Text: text}
	bad := func(line int, format string, args ...any) error {
		return fmt.Errorf("%s:%d: %s", file, line, fmt.Sprintf(format, args...))
	}
	before := ""
	for i, line := range strings.Split(strings.TrimRight(text, "\n"), "\n") {
		word, rest, _ := strings.Cut(line, " ")
		switch {
		case i == 0:
			head := firstLine.FindStringSubmatch(line)
			if head == nil {
				return nil, bad(1, `the first line must be like "K7  title", with two spaces after the id`)
			}
			c.ID, c.Title = head[1], head[2]
			if file != "cases/"+c.ID+".txt" {
				return nil, bad(1, "the file of %s must be called cases/%s.txt", c.ID, c.ID)
			}
		case strings.TrimSpace(line) == "" || strings.HasPrefix(line, "#"):
		case word == "verdict":
			if before != "" {
				return nil, bad(i+1, "the verdict must come before the steps")
			}
			if err := c.parseVerdict(rest); err != nil {
				return nil, bad(i+1, "%v", err)
			}
		case word == "given" || word == "when" || word == "then" || word == "and" && before != "":
			found, args, err := matchStep(rest)
			if err != nil {
				return nil, bad(i+1, "%v", err)
			}
			if word == "and" {
				word = before
			}
			if found.isAssertion != (word == "then") {
				return nil, bad(i+1, "%q does not go with %q: use given or when for an action, and then for an assertion", rest, word)
			}
			before = word
			c.steps = append(c.steps, step{i + 1, line, found, args})
		default:
			return nil, bad(i+1, "a step begins with given, when, then or and (not in the first step), not with %q", word)
		}
	}
	if len(c.steps) == 0 || before != "then" {
		return nil, bad(1, "a case must have steps and end with an assertion")
	}
	return c, nil
}

func (c *Case) parseVerdict(text string) error {
	name, reason, _ := strings.Cut(text, ": ")
	if !slices.Contains(verdicts, Verdict(name)) {
		return fmt.Errorf("unknown verdict %q: use one of %q", name, verdicts)
	}
	c.Verdict, c.Reason = Verdict(name), reason
	if c.Reason == "" && c.Verdict != VerdictAsIs && c.Verdict != VerdictWithOption {
		return fmt.Errorf("the verdict %q needs a reason after a colon", name)
	}
	return nil
}

// notRunFile lists the cases with nothing to run: "K24  cannot be: why".
const notRunFile = "cases/not_run.txt"

func parseNotRun(file, text string) ([]*Case, error) {
	var list []*Case
	for i, line := range strings.Split(strings.TrimRight(text, "\n"), "\n") {
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		head := firstLine.FindStringSubmatch(line)
		if head == nil {
			return nil, fmt.Errorf(`%s:%d: a line must be like "K24  title | cannot be: reason", with two spaces after the id`, file, i+1)
		}
		c := &Case{ID: head[1]}
		title, verdict, found := strings.Cut(head[2], " | ")
		if !found {
			return nil, fmt.Errorf(`%s:%d: write the title, " | ", the verdict and its reason`, file, i+1)
		}
		c.Title = title
		if err := c.parseVerdict(verdict); err != nil {
			return nil, fmt.Errorf("%s:%d: %w", file, i+1, err)
		}
		if !slices.Contains(notRunVerdicts, c.Verdict) {
			return nil, fmt.Errorf("%s:%d: a case that is %q has steps: give it a file", file, i+1, c.Verdict)
		}
		list = append(list, c)
	}
	return list, nil
}

// SelectCases returns the named cases ("K7") in order, or all cases if names is empty.
func SelectCases(list []*Case, names []string) ([]*Case, error) {
	if len(names) == 0 {
		return list, nil
	}
	var picked []*Case
	for _, name := range names {
		at := slices.IndexFunc(list, func(c *Case) bool { return strings.EqualFold(c.ID, name) })
		if at < 0 {
			return nil, fmt.Errorf("there is no case %q; list the cases with rondo conformance --list", name)
		}
		if !slices.Contains(picked, list[at]) {
			picked = append(picked, list[at])
		}
	}
	return picked, nil
}
