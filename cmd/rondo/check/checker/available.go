package checker

import (
	"fmt"
	"maps"
	"slices"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// minProbeRounds is the number of rounds below which a fault's probes prove nothing.
const minProbeRounds = 4

// checkAvailability checks that, once the cluster has had time to recover from a fault that leaves a healthy
// quorum, every node either serves writes or fails its readiness check, and at least one is ready and serves.
// It tolerates a third of the probes, because a flapping link or a busy machine can start an election at any time.
func checkAvailability(run *history.Run) *Check {
	check := &Check{Name: "available"}
	faults, probes := 0, 0
	for _, f := range run.Faults {
		rounds := probeRoundsAfterRecovery(run, f)
		if len(rounds) == 0 {
			continue
		}
		faults++
		outages := 0
		failedWhileReady := map[string][]history.Probe{}
		for _, round := range rounds {
			probes += len(round)
			if !slices.ContainsFunc(round, isReadyAndServed) {
				outages++
			}
			for _, p := range round {
				if isReadyButFailed(p) {
					failedWhileReady[p.Node] = append(failedWhileReady[p.Node], p)
				}
			}
		}
		during := fmt.Sprintf("%s on %v, from %.1f s", f.Description, f.Nodes, float64(f.RecoverByUs)/1e6)
		if outages > len(rounds)/3 {
			check.addViolation("%s: no node was ready and served a write in %d of %d rounds", during, outages, len(rounds))
		}
		for _, node := range slices.Sorted(maps.Keys(failedWhileReady)) {
			if failed := failedWhileReady[node]; len(failed) > len(rounds)/3 {
				check.addViolation("%s: %s was ready but failed %d of %d writes: %.300s", during, node, len(failed), len(rounds), failed[0].Error)
			}
		}
	}
	if faults == 0 {
		check.Off = "no gray failure was probed"
		return check
	}
	check.Examined = fmt.Sprintf("%d probes during %d gray failures", probes, faults)
	return check
}

func isReadyAndServed(p history.Probe) bool { return p.Ready && p.Served() }
func isReadyButFailed(p history.Probe) bool { return p.Ready && !p.Served() }

// IsAvailable reports whether, in one round of probes, a node was ready and every ready node served its write.
func IsAvailable(round []history.Probe) bool {
	return slices.ContainsFunc(round, isReadyAndServed) && !slices.ContainsFunc(round, isReadyButFailed)
}

// ProbeRounds returns the rounds that began between fromUs and toUs, in order.
func ProbeRounds(probes []history.Probe, fromUs, toUs int64) (rounds [][]history.Probe) {
	byBegin := map[int64][]history.Probe{}
	for _, p := range probes {
		if fromUs <= p.BeginUs && p.BeginUs <= toUs {
			byBegin[p.BeginUs] = append(byBegin[p.BeginUs], p)
		}
	}
	for _, beginUs := range slices.Sorted(maps.Keys(byBegin)) {
		rounds = append(rounds, byBegin[beginUs])
	}
	return rounds
}

// probeRoundsAfterRecovery returns the rounds by which to judge a fault, or nil if it cannot be judged.
// Later rounds do not count, because healing the fault lets their writes succeed.
func probeRoundsAfterRecovery(run *history.Run, f history.Fault) [][]history.Probe {
	// A damaged node may exit at any time, and with it the quorum. The check "servers" judges the exit.
	anotherNodeExited := slices.ContainsFunc(run.Exits, func(e history.Exit) bool {
		return f.BeginUs <= e.AtUs && e.AtUs <= f.EndUs && !slices.Contains(f.Nodes, e.Node)
	})
	if f.RecoverByUs == 0 || anotherNodeExited {
		return nil
	}
	rounds := ProbeRounds(run.Probes, f.RecoverByUs, f.EndUs-history.ProbeTimeout.Microseconds())
	if len(rounds) < minProbeRounds {
		return nil
	}
	return rounds
}

// lacksProbes reports whether the run has faults under which it must stay available, but none that can be judged.
func lacksProbes(run *history.Run) bool {
	return slices.ContainsFunc(run.Faults, func(f history.Fault) bool { return f.RecoverByUs > 0 }) && checkAvailability(run).Off != ""
}
