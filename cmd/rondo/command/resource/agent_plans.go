package resource

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

func hasStartTime(body cli.Doc) bool { return body["from"] != nil }

// warnOfReplacedPlan names a planned status that a new plan with another start has cancelled.
func warnOfReplacedPlan(_ context.Context, _ *cli.Options, p *cli.Printer, change resourceChange) {
	replaced, _ := cli.Get(change.previous, "/presence/planned")
	plan, wasPlanned := replaced.(cli.Doc)
	hasSameStart := func(other any) bool {
		start, _ := cli.Get(other, "/from")
		return start == plan["from"]
	}
	if !wasPlanned || slices.ContainsFunc(listAt(change.current, "/presence/plans"), hasSameStart) {
		return
	}
	verb := strings.TrimPrefix(cli.FormatValue(plan["status"]), "in_")
	command := fmt.Sprintf("rondo agent %s %s --keep-plans", verb, resourceID(change.current))
	for _, flag := range []string{"from", "until", "deputy"} {
		if plan[flag] != nil {
			command += fmt.Sprintf(" --%s %s", flag, cli.FormatValue(plan[flag]))
		}
	}
	p.Warning("this cancelled the status that was planned next; to have both, plan it again ("+command+")", "plan_replaced")
}
