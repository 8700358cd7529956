package conformance

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"

	"github.com/mattn/go-isatty"
)

// formatLine formats a result as one line, followed by details if the case failed.
func (r Result) formatLine() string {
	var b strings.Builder
	if r.Outcome == NotRun {
		why := r.Case.verdictWithReason()
		if r.Case.IsRunnable() {
			why = "interrupted"
		}
		fmt.Fprintf(&b, "%-5s -           - %s (%s)\n", r.Case.ID, r.Case.Title, why)
	} else {
		fmt.Fprintf(&b, "%-5s %s %8.2fs %s\n", r.Case.ID, r.Outcome, r.Duration.Seconds(), r.Case.Title)
	}
	if f := r.Failure; f != nil && r.Outcome == Failed {
		fmt.Fprintf(&b, "      %s: %s\n", f.At, f.Step)
		if f.Expected != "" {
			fmt.Fprintf(&b, "        expected  %s\n", f.Expected)
		}
		fmt.Fprintf(&b, "        got       %s\n", indent(f.Got))
		for _, d := range f.Decisions {
			fmt.Fprintf(&b, "        %s\n", d)
		}
		fmt.Fprintf(&b, "        its ids begin with %s\n", r.Prefix)
	}
	for _, left := range r.Leftovers {
		fmt.Fprintf(&b, "      left behind: %s\n", indent(left))
	}
	return b.String()
}

func indent(text string) string { return strings.ReplaceAll(text, "\n", "\n                  ") }

// verdictWithReason returns the case's verdict and its reason.
func (c *Case) verdictWithReason() string {
	if c.Reason == "" {
		return string(c.Verdict)
	}
	return string(c.Verdict) + ": " + c.Reason
}

// summaryLine returns the summary line.
func summaryLine(results []Result) string {
	counts := countOutcomes(results)
	return fmt.Sprintf("%d passed, %d failed, %d not run\n", counts[Passed], counts[Failed], counts[NotRun])
}

func countOutcomes(results []Result) map[Outcome]int {
	counts := map[Outcome]int{}
	for _, r := range results {
		counts[r.Outcome]++
	}
	return counts
}

// A resultView is the JSON form of a Result.
type resultView struct {
	ID        string   `json:"id"`
	Title     string   `json:"title"`
	Verdict   Verdict  `json:"verdict"`
	Reason    *string  `json:"reason"`
	Outcome   Outcome  `json:"outcome"`
	Seconds   float64  `json:"seconds"`
	Prefix    *string  `json:"prefix"`
	Failure   *Failure `json:"failure"`
	Leftovers []string `json:"left_behind"`
}

func writeJSON(out io.Writer, results []Result) error {
	report := struct {
		Passed int          `json:"passed"`
		Failed int          `json:"failed"`
		NotRun int          `json:"not_run"`
		Cases  []resultView `json:"cases"`
	}{Cases: []resultView{}}
	counts := countOutcomes(results)
	report.Passed, report.Failed, report.NotRun = counts[Passed], counts[Failed], counts[NotRun]
	for _, r := range results {
		report.Cases = append(report.Cases, resultView{
			ID: r.Case.ID, Title: r.Case.Title, Verdict: r.Case.Verdict, Reason: orNull(r.Case.Reason), Outcome: r.Outcome,
			Seconds: r.Duration.Seconds(), Prefix: orNull(r.Prefix), Failure: r.Failure, Leftovers: append([]string{}, r.Leftovers...),
		})
	}
	encoder := json.NewEncoder(out)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	return encoder.Encode(report)
}

func orNull(s string) *string {
	if s == "" {
		return nil
	}
	return &s
}

// A progressDisplay shows the running case on a terminal. Elsewhere it prints nothing.
type progressDisplay struct {
	mu      sync.Mutex
	out     io.Writer // nil: no terminal
	total   int
	started int
}

func newProgressDisplay(w io.Writer, total int) *progressDisplay {
	p := &progressDisplay{total: total}
	if file, ok := w.(*os.File); ok && isatty.IsTerminal(file.Fd()) {
		p.out = w
	}
	return p
}

// clearLine erases the current terminal line.
const clearLine = "\r\x1b[K"

func (p *progressDisplay) show(c *Case) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.started++
	if p.out != nil {
		fmt.Fprintf(p.out, "%s%d of %d: %s %s", clearLine, p.started, p.total, c.ID, c.Title)
	}
}

func (p *progressDisplay) hide() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.out != nil {
		fmt.Fprint(p.out, clearLine)
	}
}
