package checker

import (
	"fmt"
	"sort"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// checkPatches checks that each read of the patched contact has every client's latest patch.
// Invariant: a client sends one patch at a time, with increasing values, so ops lists its patches in the order of both.
func checkPatches(check *Check, _ int, ops []history.KeyOp) {
	patches := map[int]history.KeyOp{}        // by value
	acknowledged := map[int][]history.KeyOp{} // by client
	for _, op := range ops {
		if !op.IsWrite() {
			continue
		}
		patches[op.Value] = op
		if op.Outcome == history.OK {
			acknowledged[op.Client] = append(acknowledged[op.Client], op)
		}
	}
	for _, read := range ops {
		for client, value := range read.Read {
			latest := latestValueBefore(acknowledged[client], read.BeginUs)
			if violation := fieldViolation(read, client, patches[value], latest); violation != "" {
				check.addViolation("the read on %s at %.3f s returned %d for the field of client %d: %s",
					read.Node, float64(read.BeginUs)/1e6, value, client, violation)
			}
		}
	}
}

// latestValueBefore returns the value of the last patch that had ended before a time, or 0.
func latestValueBefore(patches []history.KeyOp, us int64) int {
	next := sort.Search(len(patches), func(at int) bool { return patches[at].EndUs >= us })
	if next == 0 {
		return 0
	}
	return patches[next-1].Value
}

// fieldViolation says why read must not return patch for a client's field, or returns "". patch is zero if none has that value.
func fieldViolation(read history.KeyOp, client int, patch history.KeyOp, latest int) string {
	wasSent := patch.Value > 0 && patch.Client == client && patch.BeginUs <= read.EndUs
	switch value := read.Read[client]; {
	case value != 0 && !wasSent:
		return "the client had sent no such patch"
	case patch.Outcome == history.Unknown: // it may take effect after later ones
		return ""
	case value != 0 && patch.Outcome != history.OK:
		return fmt.Sprintf("that patch failed (%s)", patch.Code)
	case value < latest:
		return fmt.Sprintf("the acknowledged patch to %d is missing", latest)
	}
	return ""
}
