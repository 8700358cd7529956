package main

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/check/checker"
	"github.com/rondohq/rondo/cmd/rondo/check/history"
	"github.com/rondohq/rondo/cmd/rondo/check/runreport"
	"github.com/rondohq/rondo/scripts/chaos/nemesis"
)

const microseconds = 1e6

// writeReport writes the same page and JSON as rondo drill.
func writeReport(dir string, run *history.Run, v checker.Verdict, began time.Time) error {
	return runreport.New(fmt.Sprintf("chaos test, seed %d", run.Config.Seed), began, run, v).WriteFiles(dir)
}

// printSummary prints the operation outcomes and the faults of a run.
func printSummary(run *history.Run) {
	outcomes := []string{history.OK, history.Rejected, history.Unknown, history.Unsent}
	counts := map[string]map[string]int{}
	sent, retried, replayed := 0, 0, 0
	for _, op := range run.Ops {
		if counts[op.Kind] == nil {
			counts[op.Kind] = map[string]int{}
		}
		counts[op.Kind][op.Outcome]++
		sent += op.Attempts.Sent
		if op.Attempts.Unknown > 0 && op.IsWrite() {
			retried++
		}
		if op.Attempts.Replayed {
			replayed++
		}
	}
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintf(w, "\noperation\t%s\t\n", strings.Join(outcomes, "\t"))
	for _, kind := range history.Kinds {
		fmt.Fprintf(w, "%s\t", kind)
		for _, outcome := range outcomes {
			fmt.Fprintf(w, "%d\t", counts[kind][outcome])
		}
		fmt.Fprintln(w)
	}
	_ = w.Flush() // standard output
	fmt.Printf("%d requests; %d writes had an attempt with an unknown outcome; %d responses were replays\n", sent, retried, replayed)
	for _, kind := range nemesis.Kinds {
		byDescription := map[string]int{}
		for _, f := range run.Faults {
			if f.Kind == kind {
				byDescription[strings.TrimSuffix(f.Description+" ("+f.Outcome+")", " ()")]++
			}
		}
		var list []string
		for what, n := range byDescription {
			list = append(list, fmt.Sprintf("%d %s", n, what))
		}
		if len(list) > 0 {
			slices.Sort(list)
			fmt.Printf("%-10s %s\n", kind, strings.Join(list, "; "))
		}
	}
	fmt.Printf("%d faults overlapped; %d leader changes, %d unexpected exits; longest interval without an acknowledged write %.1f s, recovered in %.1f s\n",
		checker.CountOverlappingFaults(run), checker.LeaderChanges(run), len(run.Exits),
		float64(run.End.GapUs)/microseconds, float64(run.End.RecoveredUs)/microseconds)
}

func printFindings(run *history.Run, v checker.Verdict) {
	for _, c := range v.Checks {
		mark := "ok"
		switch {
		case c.Off != "":
			mark = "OFF"
		case c.Violations > 0:
			mark = fmt.Sprintf("%d VIOLATIONS", c.Violations)
		}
		fmt.Printf("%-10s %-14s %s %s\n", c.Name, mark, c.Examined, c.Off)
		for _, detail := range c.First {
			fmt.Printf("    %s\n", detail)
		}
	}
	for _, why := range v.Void {
		fmt.Printf("void: %s\n", why)
	}
	if len(v.Void) > 0 {
		fmt.Print(describeLastExits(run.Exits))
	}
}

// printVerdict prints the last line of a run.
func printVerdict(run *history.Run, v checker.Verdict, dir string) {
	fmt.Printf("verdict: %s (seed %d, %.0f op/s, %d faults, %d leader changes)",
		v, run.Config.Seed, checker.OpsPerSecond(run), len(run.Faults), checker.LeaderChanges(run))
	if dir != "" {
		fmt.Printf(" %s", dir)
	}
	fmt.Println()
}

const tableHeader = `| seed | kinds | verdict | op/s | operations | unknown attempts | faults | overlapping | leader changes | longest gap, s | recovered, s |
|---|---|---|---|---|---|---|---|---|---|---|`

func tableRow(run *history.Run, v checker.Verdict) string {
	unknown := 0
	for _, op := range run.Ops {
		unknown += op.Attempts.Unknown
	}
	return fmt.Sprintf("| %d | %s | %s | %.0f | %d | %d | %d | %d | %d | %.1f | %.1f |", run.Config.Seed, strings.Join(run.Config.Nemeses, ", "),
		v, checker.OpsPerSecond(run), len(run.Ops), unknown,
		len(run.Faults), checker.CountOverlappingFaults(run), checker.LeaderChanges(run),
		float64(run.End.GapUs)/microseconds, float64(run.End.RecoveredUs)/microseconds)
}
