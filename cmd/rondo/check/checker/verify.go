package checker

import (
	"bytes"
	"context"
	"slices"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
	"github.com/rondohq/rondo/cmd/rondo/check/verify"
)

// checkWithVerifier runs the verifier of `rondo verify` over the events of the first node. It fails if no
// decision was checkable, unless the run is of an earlier release and stayed below feature level 6.
func checkWithVerifier(run *history.Run) *Check {
	check := &Check{Name: "verify"}
	if len(run.Nodes) == 0 {
		check.Off = "no node could be read"
		return check
	}
	v := verify.New()
	events := bytes.Join(run.Nodes[slices.Min(sortedKeys(run.Nodes))].Events, []byte("\n"))
	if err := verify.Read(context.Background(), bytes.NewReader(events), v.Add); err != nil {
		check.addViolation("the events cannot be read: %v", err)
		return check
	}
	report := v.Report(true)
	check.Examined = "decisions: " + report.Summary()
	for _, c := range report.Checks {
		for _, found := range c.First {
			check.addViolation("%s: %s", c.Name, found)
		}
		check.Violations += c.Violations - len(c.First)
	}
	if report.Checked > 0 {
		return check
	}
	otherReason := slices.ContainsFunc(report.Because, func(r verify.Reason) bool { return r.Code != "feature_level" })
	if run.Config.Current || otherReason {
		check.addViolation("no decision was checked: %s", report.Summary())
	} else if check.Violations == 0 {
		check.Off = "(the run used an earlier release)"
	}
	return check
}
