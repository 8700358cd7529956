package checker

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

var (
	// Both messages count: a node can win one term and then start leading in another. Earlier
	// releases log "leads".
	leaderLine = regexp.MustCompile(`\] +(\S+?)(?:\.raft: election won|: leads|: became leader): term=(\d+)`)

	restoredLine = regexp.MustCompile(`: snapshot restored: index=(\d+)`)

	// A panic of the process, or one that the HTTP API recovered from. Earlier releases log "a call".
	panicLine = regexp.MustCompile(`^panic: |^fatal error: |(a call|handler) panicked`)

	// The documented repair of a damaged node is to join an empty node under a new id.
	repairAdvice = regexp.MustCompile(`new (node[_ ])?id`)
)

// leadersByTerm returns, by term, the nodes that logged that they were the leader.
func leadersByTerm(run *history.Run) map[uint64][]string {
	leaders := map[uint64][]string{}
	for _, machine := range slices.Sorted(maps.Keys(run.Logs)) {
		for _, line := range run.Logs[machine] {
			match := leaderLine.FindStringSubmatch(line)
			if match == nil {
				continue
			}
			if term, err := strconv.ParseUint(match[2], 10, 64); err == nil && !slices.Contains(leaders[term], match[1]) {
				leaders[term] = append(leaders[term], match[1])
			}
		}
	}
	return leaders
}

// checkOneLeaderPerTerm checks election safety: no term has two leaders.
func checkOneLeaderPerTerm(run *history.Run) *Check {
	leaders := leadersByTerm(run)
	check := &Check{Name: "leaders", Examined: fmt.Sprintf("%d terms in %d logs", len(leaders), len(run.Logs))}
	for _, term := range slices.Sorted(maps.Keys(leaders)) {
		if len(leaders[term]) > 1 {
			check.addViolation("term %d has several leaders: %s", term, strings.Join(leaders[term], ", "))
		}
	}
	return check
}

// checkSnapshotInstallOrder checks that a running node installs only snapshots newer than the last one it
// installed. Any other would roll its state back. The check reads the server logs, because the
// node replays its Raft log so quickly that clients rarely observe the rollback.
func checkSnapshotInstallOrder(run *history.Run) *Check {
	check := &Check{Name: "snapshots"}
	installed := 0
	for _, machine := range slices.Sorted(maps.Keys(run.Logs)) {
		var restored, last uint64
		for at, line := range run.Logs[machine] {
			switch match := restoredLine.FindStringSubmatch(line); {
			case match != nil:
				restored, _ = strconv.ParseUint(match[1], 10, 64) // the pattern matches only digits
			case strings.Contains(line, ".raft: initial configuration"): // the process restarted
				last = 0
			case strings.Contains(line, ".raft: Installed remote snapshot"):
				if last > 0 && restored <= last {
					check.addViolation("%s installed a snapshot of index %d after one of index %d (line %d of its log)", machine, restored, last, at+1)
				}
				installed, last = installed+1, restored
			}
		}
	}
	check.Examined = fmt.Sprintf("%d snapshots installed", installed)
	return check
}

// diskFaultGraceUs is how long after a disk fault a node may still exit, because its watchdog fires or a
// restart fails.
const diskFaultGraceUs = 15e6

// checkNoPanicsAndRecovery checks that no server panicked and that the cluster recovered after the last
// fault. A server may exit only if its disk was failing, or if its files were damaged and its
// error names the repair.
func checkNoPanicsAndRecovery(run *history.Run) *Check {
	check := &Check{Name: "servers", Examined: fmt.Sprintf("%d unexpected exits", len(run.Exits))}
	for _, machine := range slices.Sorted(maps.Keys(run.Logs)) {
		if at := slices.IndexFunc(run.Logs[machine], panicLine.MatchString); at >= 0 {
			check.addViolation("%s panicked: %.200s (line %d of its log)", machine, run.Logs[machine][at], at+1)
		}
	}
	for _, exit := range run.Exits {
		var failing, damaged bool
		for _, f := range run.Faults {
			if f.BeginUs <= exit.AtUs {
				onDisk := f.Kind == "disk" || f.SlowDisk
				failing = failing || onDisk && slices.Contains(f.Nodes, exit.Node) && exit.AtUs <= f.EndUs+diskFaultGraceUs
				damaged = damaged || f.Damaged == exit.Node // the node may detect the damage much later
			}
		}
		switch {
		case failing:
		case !damaged:
			check.addViolation("%s exited unexpectedly at %.1f s: %s; see its log", exit.Node, float64(exit.AtUs)/1e6, exit.How)
		case !repairAdvice.MatchString(exit.Output):
			check.addViolation("%s was damaged and exited at %.1f s without naming the repair: %s: %s", exit.Node, float64(exit.AtUs)/1e6, exit.How,
				exit.Output[max(0, len(exit.Output)-300):])
		}
	}
	for _, problem := range run.End.Problems {
		check.addViolation("%s", problem)
	}
	return check
}
