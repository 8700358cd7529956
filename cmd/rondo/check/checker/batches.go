package checker

import (
	"fmt"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// checkBatches checks that the lines of a batch take effect once each and in order, however
// often the batch was sent. A batch with an unknown outcome may stop after any line.
func checkBatches(e *indexedRun) *Check {
	check := &Check{Name: "batches"}
	if !e.Config.Batches {
		check.Off = "there were no batches"
		return check
	}
	batches, lines, retried := 0, 0, 0
	for i := range e.Ops {
		op := &e.Ops[i]
		if op.Kind != history.Batch || op.Attempts.ResendOf != 0 {
			continue
		}
		batches++
		lines += len(op.Subject.Agents) + 2
		if op.Attempts.Unknown > 0 {
			retried++
		}
		if violation := batchViolation(op, e.eventsCausedBy(op)); violation != "" {
			check.addViolation("batch %s %s", op.Actor, violation)
		}
	}
	check.Examined = fmt.Sprintf("%d batches with %d lines, %d retried", batches, lines, retried)
	return check
}

// batchViolation describes the violation in the events of a batch, or returns "" if there is none.
func batchViolation(op *history.Op, records []*history.Record) string {
	if op.Outcome == history.Rejected {
		return fmt.Sprintf("was rejected (%d, %s), although each line is valid after the one before it", op.Response.Status, op.Response.Code)
	}
	want := []string{typeOpened}
	for _, agent := range op.Subject.Agents {
		want = append(want, "assign "+agent)
	}
	want = append(want, typeClosed)
	for at, r := range records[:min(len(records), len(want))] {
		got := r.Type
		if r.Type == typeAssigned && r.Decision != nil {
			got = "assign " + r.Decision.Assignee
		}
		if got != want[at] {
			return fmt.Sprintf("is out of order: line %d is %s, but event %s is %s", at+1, want[at], r.ID, got)
		}
	}
	if len(records) > len(want) || op.Outcome == history.OK && len(records) < len(want) {
		return fmt.Sprintf("has %d lines but produced %d events", len(want), len(records))
	}
	return ""
}
