package httpapi

import (
	"fmt"
	"testing"
)

func TestEarlyStartWarnsUntilARemedyIsSet(t *testing.T) {
	const shifts = `PUT schedules/s {"name":"S","zone":"UTC","presence":true,"shifts":[
		{"name":"early","days":["mon"],"from":"08:30","to":"16:30","agents":[{"agent":"a"}]},
		{"name":"late","days":["mon"],"from":%q,"to":"22:00","agents":[{"agent":"b"}]}]}`
	const hold = `PUT schedules/o {"name":"O","zone":"UTC","weekly":[{"days":["mon"],"from":%q,"to":"17:00"}]};
		DELETE inboxes/j; inbox assignment.hours "o"; inbox assignment.outside_hours "wait";`
	for name, c := range map[string]struct{ steps, from, want string }{
		"apart":            {"", "09:00", "early_starters"},
		"together":         {"", "08:30", "!early_starters"},
		"late shift":       {"", "14:00", "!early_starters"},
		"held":             {fmt.Sprintf(hold, "09:00"), "09:00", "!early_starters"},
		"held too briefly": {fmt.Sprintf(hold, "08:45"), "09:00", "when everyone has arrived (rondo schedule set o --weekly HOURS)"},
		"by recency":       {`team rotation.order "least_recently_assigned";`, "09:00", "!early_starters"},
	} {
		t.Run(name, func(t *testing.T) {
			run := startWaitRun(t, c.steps+"GET reports/problems")
			wantTexts(t, run.runSteps(fmt.Sprintf(shifts, c.from)), c.want)
			wantTexts(t, run.runSteps("GET reports/problems"), c.want)
		})
	}
	run := startWaitRun(t, stepsAllAway+fmt.Sprintf(shifts, "09:00")+"; message 1 2 3; wait 47h40m")
	wantTexts(t, run.runSteps("GET reports/turns?from=7d"), "starts before colleagues", "colleagues start earlier",
		"rondo inbox set i --hours SCHEDULE --outside-hours wait", "rondo team set t --order least_recently_assigned")
}
