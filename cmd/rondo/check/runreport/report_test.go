package runreport

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/check/checker"
	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

func TestVerdictAndSummary(t *testing.T) {
	restore := []checker.Recovery{{RTO: checker.Outage{EndUs: 30e6}, RPO: &checker.Loss{WritesLost: 7, LengthUs: 2e6}}}
	stale := []*checker.Check{{Name: "stale", Violations: 1}}
	for want, v := range map[string]checker.Verdict{
		"Passed. No acknowledged write was lost, repeated or reordered.\nNothing failed": {},

		"data loss. Restore or site failover: RPO 2.0 s (writes lost: 7), RTO 30.0 s.": {WritesLost: 7, Recoveries: restore},

		"Inconclusive. No state.\nRestore":      {WritesLost: 7, Recoveries: restore, Void: []string{"no state"}},
		"Failed. Found stale reads.\nNo state.": {Checks: stale, Void: []string{"no state"}},
	} {
		if got := New("drill", time.Time{}, &history.Run{}, v).Text(); !strings.Contains(got, want) {
			t.Errorf("want %q in\n%s", want, got)
		}
	}
	failover := &history.Run{Terms: []history.Term{{Term: 1}, {Term: 2}}}
	if got := New("drill", time.Time{}, failover, checker.Verdict{}).Text(); strings.Contains(got, "Nothing failed") {
		t.Errorf("after a leader change:\n%s", got)
	}
}

func TestPageIsSmallSelfContainedAndEscaped(t *testing.T) {
	const markup = `"><script>alert(1)</script>`
	run := &history.Run{Faults: []history.Fault{{Description: markup, EndUs: 60e6}}, Terms: []history.Term{{Leader: markup}}}
	for i := range int64(100_000) {
		run.Samples = append(run.Samples, history.Sample{Node: markup, BeginUs: i * 1e5, EndUs: i*1e5 + 2000 + i%7*1000, Write: true})
	}
	run.Samples[50_000].Error = markup
	v := checker.Verdict{Checks: []*checker.Check{{Name: "lost", Violations: 1, First: []string{markup}}}}
	dir := t.TempDir()
	if err := New("drill", time.Time{}, run, v).WriteFiles(dir); err != nil {
		t.Fatal(err)
	}
	page, err := os.ReadFile(filepath.Join(dir, PageFile))
	if err != nil || len(page) > 200<<10 {
		t.Fatalf("%d bytes: %v", len(page), err)
	}
	for text, want := range map[string]bool{
		"&lt;script&gt;": true, `class="error" d="M500 61h.01"`: true,
		"<script": false, "src=": false, "href=": false, "ZgotmplZ": false,
	} {
		if strings.Contains(string(page), text) != want {
			t.Errorf("the page contains %q: %t", text, !want)
		}
	}
}

// probedReport has two probes a second: "." served, "F" ready but failed, "T" ready but timed out, "-" not ready.
func probedReport(probes string, ops ...history.Op) *Report {
	return New("drill", time.Time{}, probedRun(probes, ops...), checker.Verdict{})
}

func probedRun(probes string, ops ...history.Op) *history.Run {
	run := &history.Run{Terms: []history.Term{{Leader: "n1"}}, Ops: ops}
	for i, state := range probes {
		atUs := int64(i) * 5e5
		p := history.Probe{Node: "n1", BeginUs: atUs, EndUs: atUs, Ready: state != '-'}
		if state != '.' {
			p.Error = "failed"
		}
		if state == 'T' {
			p.EndUs += history.ProbeTimeout.Microseconds()
		}
		run.Probes = append(run.Probes, p)
	}
	return run
}

func TestLeaderBarShowsOutages(t *testing.T) {
	for probes, want := range map[string]string{
		"...........": "n1 0+100;",
		"...--------": "n1 0+20;none serving 20+80;",
		"...----....": "n1 0+20;n1 70+30;none serving 20+50;",
	} {
		var got strings.Builder
		for _, b := range probedReport(probes).newPage().LeaderBars {
			fmt.Fprintf(&got, "%s %g+%g;", b.Text, b.Left, b.Width)
		}
		if got.String() != want {
			t.Errorf("%s: got %s, want %s", probes, &got, want)
		}
	}
}

func TestOutageUntilTheEnd(t *testing.T) {
	r := probedReport("...----", history.Op{Kind: history.Open, Outcome: history.Unknown, BeginUs: 1e6, EndUs: 3.4e6})
	if r.LengthUs != r.LongestOutage.EndUs || !strings.Contains(fmt.Sprint(r.timeline()), "not ready, until the end") {
		t.Errorf("length %d, outage %+v, timeline %v", r.LengthUs, r.LongestOutage, r.timeline())
	}
}

func TestWriteInFlightWhenANodeGoesDown(t *testing.T) {
	for probes, want := range map[string]int{".T--": 0, ".F--": 1, ".T..": 1, ".TTT-": 2} {
		r := probedReport(probes)
		if got := r.Nodes[0].ReadyButFailed; got != want || r.newPage().ReadyButFailed != (want > 0) {
			t.Errorf("%s: ready but failed %d times, want %d", probes, got, want)
		}
	}
}

func TestEachFaultHasItsOwnOutage(t *testing.T) {
	run := probedRun("...--.....------....----..")
	run.Faults = []history.Fault{
		{Description: "kill", BeginUs: 1.1e6, EndUs: 1.1e6},
		{Description: "stop", BeginUs: 4.6e6, EndUs: 6e6},
		{Description: "drop", BeginUs: 9e6, EndUs: 9e6},
	}
	text := New("drill", time.Time{}, run, checker.Verdict{}).Text()
	for _, want := range []string{"kill  outage: 1.5 s", "stop  outage: 3.5 s", "drop  outage: 2.5 s"} {
		if !strings.Contains(text, want) {
			t.Errorf("want %q in\n%s", want, text)
		}
	}
}

func TestSummaryNamesLastingRejections(t *testing.T) {
	var v checker.Verdict
	for node, kind := range map[string]string{"n1": history.Open, "n2": history.Message} {
		period := checker.Outage{BeginUs: 4e6, EndUs: 24e6}
		v.Rejections = append(v.Rejections, checker.LastingRejection{Outage: period, Node: node, Kind: kind, Error: "429 too_many_keys"})
	}
	const want = "From 0:04, n1 and n2 rejected messages and new conversations for 20.0 s: 429 too_many_keys."
	if got := New("drill", time.Time{}, &history.Run{}, v).Summary; got[1] != want {
		t.Errorf("got %q", got)
	}
}

func TestReelectionIsNoLeaderChange(t *testing.T) {
	run := &history.Run{Terms: []history.Term{{Leader: "n1"}, {Leader: "n1"}, {Leader: "n2"}}}
	if got := New("drill", time.Time{}, run, checker.Verdict{}).LeaderChanges; got != 1 {
		t.Errorf("%d leader changes", got)
	}
}

func TestFrozenNodeIsReadyFromItsResponse(t *testing.T) {
	run := probedRun("..----......")
	for at := 6; at < 10; at++ {
		run.Probes[at].ReadyUs = 4.8e6
	}
	r := New("drill", time.Time{}, run, checker.Verdict{})
	if got := r.healthPeriods(&r.Nodes[0]); len(got) != 3 || got[1] != (period{1e6, 4.8e6, stateUnready}) {
		t.Errorf("got %+v", got)
	}
}

func TestShortGapIsAnOutageOnlyIfWritesWereDisturbed(t *testing.T) {
	for _, c := range []struct {
		failed            history.Sample
		terms             []history.Term
		longest, labelled int64
	}{
		{failed: history.Sample{BeginUs: 2.1e6, EndUs: 2.2e6, Error: "500"}},
		{failed: history.Sample{BeginUs: 2.1e6, EndUs: 2.2e6, Error: "500", Write: true}, longest: 5e5, labelled: 5e5},
		{failed: history.Sample{BeginUs: 0.1e6, EndUs: 0.2e6, Error: "500", Write: true}, longest: 5e5},
		{terms: []history.Term{{Leader: "n2", AtUs: 2.4e6}}, longest: 5e5, labelled: 5e5},
	} {
		run := probedRun("........")
		run.Samples = []history.Sample{c.failed}
		run.Terms = append(run.Terms, c.terms...)
		run.Faults = []history.Fault{{BeginUs: 2e6, EndUs: 2e6}}
		r := New("drill", time.Time{}, run, checker.Verdict{})
		if r.LongestOutage.LengthUs() != c.longest || r.Faults[0].Outage.LengthUs() != c.labelled {
			t.Errorf("%+v: got %+v, and %+v for the label", c, r.LongestOutage, r.Faults[0].Outage)
		}
	}
}

func TestFaultThatHasEndedIsNotBlamed(t *testing.T) {
	served := func(seconds int) string { return strings.Repeat("..", seconds) }
	for name, c := range map[string]struct {
		probes string
		faults []history.Fault
		wantUs int64
	}{
		"an outage long after a moment": {served(17) + "------.", []history.Fault{{BeginUs: 1e6, EndUs: 1e6}}, 0},
		"a second outage":               {"...--" + served(2) + "------.", []history.Fault{{BeginUs: 1.1e6, EndUs: 1.1e6}}, 1.5e6},
		"the next fault's outage": {served(5) + "------.",
			[]history.Fault{{BeginUs: 1e6, EndUs: 4.6e6}, {BeginUs: 4.7e6, EndUs: 7e6}}, 0},
		"an overlapping fault's outage": {served(5) + "------.",
			[]history.Fault{{BeginUs: 1e6, EndUs: 6e6}, {BeginUs: 4.7e6, EndUs: 7e6}}, 3.5e6},
	} {
		run := probedRun(c.probes)
		run.Faults = c.faults
		if got := New("drill", time.Time{}, run, checker.Verdict{}).Faults[0].Outage.LengthUs(); got != c.wantUs {
			t.Errorf("%s: blamed for %d µs, want %d", name, got, c.wantUs)
		}
	}
}
