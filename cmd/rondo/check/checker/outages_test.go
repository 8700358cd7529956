package checker

import (
	"math"
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// intakeRun has a served probe every second, and then a new conversation: "." accepted, "x" rejected, " " none.
func intakeRun(seconds string, status int, cause string) *history.Run {
	run := &history.Run{}
	for second, state := range seconds {
		us := int64(second) * 1e6
		run.Probes = append(run.Probes, history.Probe{BeginUs: us, EndUs: us, Ready: true})
		op := history.Op{Kind: history.Open, BeginUs: us, EndUs: us, Outcome: history.OK}
		sample := history.Sample{Kind: op.Kind, BeginUs: us, Status: 201}
		if state == 'x' {
			op.Outcome = history.Rejected
			sample.Status, sample.Error = status, cause
		}
		if state != ' ' {
			run.Ops = append(run.Ops, op)
			run.Samples = append(run.Samples, sample)
		}
	}
	return run
}

func TestOnlyAcceptedIntakeEndsAnOutage(t *testing.T) {
	for seconds, want := range map[string]Outage{
		"..xxxx..": {1e6, 6e6, false},
		"..x   ..": {1e6, 6e6, false},
		".   xx..": {3e6, 6e6, false},
		"..xxxxxx": {1e6, 7e6, true},
		".      .": {0, 1e6, false},
	} {
		if got := longestOutage(intakeRun(seconds, 429, "")); got != want {
			t.Errorf("%q: got %+v, want %+v", seconds, got, want)
		}
	}
}

func TestRejectedTokenIsNoOutage(t *testing.T) {
	run := intakeRun("..xxxxxxxx", 401, "401 invalid_token")
	run.End.DeniedUs = 3e6
	if got := longestOutage(run); got != (Outage{1e6, 3e6, false}) || findLastingRejections(run) != nil {
		t.Errorf("got the outage %+v and the rejections %+v", got, findLastingRejections(run))
	}
}

func TestLastingRejections(t *testing.T) {
	long := strings.Repeat("x", 12)
	for _, c := range []struct {
		seconds     string
		status      int
		cause, want string
		named       int
	}{
		{".xx.", 500, "500 internal", "pass", 0},
		{".xxxxx.", 500, "500 internal", "pass", 1},
		{"." + long + ".", 500, "500 internal", "violation: rejections", 1},
		{"." + long + ".", 409, "409 conflict", "violation: rejections", 1},
		{"." + long + ".", 403, "403", "violation: rejections", 1},
		{"." + long + ".", 403, "403 forbidden", "violation: rejections", 1},
		{"." + long + ".", 429, "429 too_many_keys", "pass", 1},
		{"." + long, 503, "503 memory_full", "void", 1},
	} {
		var v Verdict
		run := intakeRun(c.seconds, c.status, c.cause)
		check := v.checkRejections(run)
		v.Checks = []*Check{check}
		if v.String() != c.want || len(v.Rejections) != c.named {
			t.Errorf("%+v: got %s with %+v", c, v, v.Rejections)
		}
		for at := range run.Probes {
			run.Probes[at].Ready = false
		}
		if got := findLastingRejections(run); got != nil {
			t.Errorf("%+v: a node that is not ready has %+v", c, got)
		}
	}
}

func longestOutage(run *history.Run) Outage {
	return LongestOutageBetween(Outages(run), 0, math.MaxInt64)
}
