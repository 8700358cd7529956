package replay

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"time"
	"unicode/utf8"
)

func TestTextReport(t *testing.T) {
	failed := newCheck(StrictOrder, "strictly increasing order")
	failed.Examined = "12 decisions"
	for i := range 13 {
		failed.addViolation(fmt.Sprintf("%d.0", i), "c1", "bad")
	}
	passing := newCheck(DecidedOnce, "every ticket decided exactly once")
	passing.Examined = "1 ticket"
	start := time.Date(2012, 1, 2, 0, 0, 0, 0, time.UTC)
	r := &Report{Prefix: "r1", Log: LogReport{Tickets: 4580, First: start, Last: start.AddDate(1, 0, 0)},
		Run: RunReport{Seconds: 12.345, StepsPerSecond: 1234.5, TicketsPerSecond: 370, Retries: 1},
		Agents: []AgentReport{
			{Name: "Value 1", ReallyTaken: new(1234), Assigned: 2, FairShare: 2.04, EligibleSeconds: 3 * 86400},
			{Name: "A name that is far too long for any table", Assigned: 3, FairShare: 2.96, EligibleSeconds: 5 * 3600},
		},
		Totals: TotalReport{1234, 5, 3*86400 + 5*3600, 5}, Checks: []*Check{passing, failed},
		Waiting: []string{"c9"}, ClosedWaiting: make([]string, 12)}
	var b bytes.Buffer
	if err := r.write(&b, FormatText); err != nil {
		t.Fatal(err)
	}
	want := `
Replay r1: 4,580 tickets of 2012-01-02 to 2013-01-02, played in 12.3s (370 tickets/s, 1,235 steps/s)
1 request was retried after a missing response; 0 had already been applied

  agent                         took in the log  Rondo assigned  fair share  eligible
  Value 1                                 1,234               2         2.0   3d 00h
  A name that is far too long…                -               3         3.0   5h 00m
  total                                   1,234               5         5.0   3d 05h

✓ every ticket decided exactly once    1 ticket
✗ strictly increasing order            12 decisions
    0.0, c1: bad
`
	squeeze := func(s string) string { return strings.Join(strings.Fields(s), " ") }
	if !strings.HasPrefix(squeeze(b.String()), squeeze(want)) {
		t.Errorf("got\n%s\nwant\n%s", b.String(), want)
	}
	for _, message := range []string{"9.0, c1: bad", "and 3 more violations", "still waiting: c9", "and 2 more"} {
		if !strings.Contains(b.String(), message) {
			t.Errorf("the report does not say %q:\n%s", message, b.String())
		}
	}
	for line := range strings.Lines(b.String()) {
		if utf8.RuneCountInString(line) > 101 {
			t.Errorf("a line of more than 100 columns: %q", line)
		}
	}
	if err := r.write(&b, "xml"); err == nil {
		t.Error("xml was written")
	}
}

func TestProgress(t *testing.T) {
	start := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	steps := make([]Step, 1000)
	for i := range steps {
		steps[i].At = start.Add(time.Duration(i) * time.Hour)
	}
	c := newProgressCounters(steps, 0)
	m := rateMeter{started: start}
	if got := m.sample(c, start.Add(time.Second)).formatLine(); got != "0/1,000 steps  0%  0/s  time left unknown" {
		t.Error(got)
	}
	for range 500 {
		c.recordStep(steps[0])
	}
	if got := m.sample(c, start.Add(6*time.Second)).formatBar(); got != "[===============               ] 500/1,000 steps  50%  100/s  5s left" {
		t.Error(got)
	}
	if got := m.sample(c, start.Add(7*time.Second)); got.perSecond >= 100 || got.perSecond <= 0 {
		t.Errorf("a second without a step leaves the rate at %v", got.perSecond)
	}
	for range 500 {
		c.recordStep(steps[0])
	}
	if got := m.sample(c, start.Add(8*time.Second)).formatLine(); !strings.Contains(got, "1,000/1,000 steps  100%") || !strings.HasSuffix(got, "done in 8s") {
		t.Error(got)
	}

	paced := newProgressCounters(steps, 3600)
	paced.recordStep(steps[99])
	if got := (&rateMeter{started: start}).sample(paced, start.Add(time.Second)); got.remaining != 900*time.Second {
		t.Errorf("left %v by the clock", got.remaining)
	}

	var b bytes.Buffer
	startProgress(&b, c).stop()
	if got := b.String(); strings.Contains(got, "\r") || !strings.HasPrefix(got, "replay: 1,000/1,000 steps") || strings.Count(got, "\n") != 1 {
		t.Errorf("%q", got)
	}
	b.Reset()
	writeProgress(&b, progressSample{total: 10}, true)
	if !strings.HasPrefix(b.String(), "\r[") || strings.Contains(b.String(), "\n") {
		t.Errorf("%q", b.String())
	}
}

func TestNumberFormatting(t *testing.T) {
	for seconds, want := range map[int64]string{0: "0", 59: "0m", 3599: "59m", 3600: "1h 00m", 86400*2 + 3*3600: "2d 03h"} {
		if got := formatHours(seconds); got != want {
			t.Errorf("%d: %q", seconds, got)
		}
	}
}

func TestPromiseWording(t *testing.T) {
	want := map[string]string{
		DecidedOnce: "every ticket decided exactly once", StrictOrder: "strictly increasing order",
		RingOrder: "ring order obeyed at every step", WindowFairness: "windowed fairness",
	}
	for _, check := range CheckHistory(History{}).Checks {
		if strings.HasPrefix(check.Promise, want[check.Name]) {
			delete(want, check.Name)
		}
	}
	if len(want) > 0 {
		t.Errorf("no check promises %q", want)
	}
}
