package drill

import (
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
	"github.com/rondohq/rondo/cmd/rondo/check/runreport"
)

func TestInvalidArguments(t *testing.T) {
	for args, want := range map[string]string{
		"--for 0s":             "--for is 0s",
		"--for 8h1s":           "use 1s to 8h",
		"--for 10s --rate 501": "use 1 to 500",
		"--for 1h --rate 28":   "use 1 to 27",
		"--receiver :4690":     "HOST:PORT",
		"--for 39s --rate 1":   "to reach 40 operations",
		"clean sales":          "the id of a drill",
		"label":                "1 to 200 characters",
		"--max-outage 0s":      "omit the flag for no limit",
		"--workload bank":      "one or more of register, append, forms",
		"check missing":        "the directory of a drill that has finished",

		"label unplugged --timeout 1ms":                 "found 0 running drills",
		"label " + strings.Repeat("x", maxLabelChars+1): "1 to 200 characters",
	} {
		cmd := Command(nil)
		cmd.SetArgs(strings.Fields(args))
		if err := cmd.Execute(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", args, err, want)
		}
	}
}

func TestChooseEndpoints(t *testing.T) {
	members := []member{{"n1", "a:1"}, {"n2", "b:1"}, {"n3", ""}}
	for _, c := range []struct {
		given, want string
		areDefaults bool
	}{
		{"https://b:1", "n1 n2", false},
		{"https://balancer", "balancer", false},
		{"https://spare:1 https://a:1 https://b:1", "n1 n2 spare:1", false},
		{"http://a:1 http://unused:1", "n1 n2", true},
	} {
		chosen := chooseEndpoints(strings.Fields(c.given), c.areDefaults, members)
		if got := strings.Join(endpointNames(chosen), " "); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func TestRoomForTheDrill(t *testing.T) {
	for used, want := range map[limitValues]bool{{80_000, 11}: true, {80_001, 0}: false, {0, 12}: false} {
		if err := (clusterLimits{limitValues{100_000, 16}, used}).checkRoomFor(10_000); (err == nil) != want {
			t.Errorf("with %+v in use: %v", used, err)
		}
	}
}

func TestNodesThatAreBehindChangeNothing(t *testing.T) {
	var r recorder
	for at, s := range []clusterStatus{
		{"old", "n1", 5, 0}, {"old", "n2", 6, 0}, {"old", "n1", 5, 0}, {"old", "", 7, 0}, {"new", "n3", 2, 0}, {"old", "n2", 8, 0},
	} {
		r.observeCluster(s, int64(at))
	}
	want := []history.Replacement{{ClusterID: "new", AtUs: 4, PreviousSeenUs: 2}}
	if len(r.run.Terms) != 3 || !slices.Equal(r.run.Replacements, want) {
		t.Errorf("terms %+v, replacements %+v", r.run.Terms, r.run.Replacements)
	}
}

func TestLabels(t *testing.T) {
	dir, began := t.TempDir(), time.Now()
	file, err := openLabels(dir)
	if err != nil {
		t.Fatal(err)
	}
	labels := []label{{Text: cleanLabelText("cut\nn1")}, {Text: "kill"}, {Text: "slow"}, {Text: "cut n1", End: true}, {End: true}}
	for second, l := range labels {
		l.At = began.Add(time.Duration(second) * time.Second)
		if err := addLabel(dir, l); err != nil {
			t.Fatal(err)
		}
	}
	if addLabel(dir, label{Text: "slow", End: true}) == nil {
		t.Error("a label ended twice")
	}
	if err := file.Close(); err != nil || addLabel(dir, label{Text: "x"}) == nil {
		t.Errorf("a killed drill accepts a label (%v)", err)
	}
	faults, err := closeLabels(dir, began)
	var seconds []int64
	for _, f := range faults {
		seconds = append(seconds, f.BeginUs/1e6, f.EndUs/1e6)
	}
	if err != nil || !slices.Equal(seconds, []int64{0, 3, 1, 1, 2, 4}) {
		t.Errorf("got %+v, %v", faults, err)
	}
}

func TestProgressNamesOnlyAServingLeader(t *testing.T) {
	var r recorder
	r.observeCluster(clusterStatus{ID: "c", Leader: "n1"}, 0)
	r.appendProbe(history.Probe{EndUs: 4.5e6})
	r.appendProbe(history.Probe{EndUs: 9.5e6, Error: "503 no_leader"})
	for nowUs, want := range map[int64]string{5e6: "leader n1", 10e6: "no leader is serving"} {
		if got := r.takeProgress(nowUs); got != want {
			t.Errorf("at %d: got %q, want %q", nowUs, got, want)
		}
	}
}

func TestTokenIsLostOnlyIfNodesDenyEveryWrite(t *testing.T) {
	for name, c := range map[string]struct {
		cause string
		probe history.Probe
		want  bool
	}{
		"a proxy's error page":       {"403", history.Probe{}, false},
		"a later probe is served":    {"403 forbidden", history.Probe{BeginUs: 3}, false},
		"an earlier probe is served": {"403 forbidden", history.Probe{BeginUs: 1}, true},
		"probes are denied too":      {"403 forbidden", history.Probe{BeginUs: 3, Error: errProbeDenied.Error()}, true},
	} {
		var r recorder
		r.appendSample(history.Sample{Write: true, EndUs: 2, Status: 403, Error: c.cause})
		r.appendProbe(c.probe)
		if _, denied := r.currentDenial(); denied != c.want {
			t.Errorf("%s: denied is %t", name, denied)
		}
	}
}

func TestQuestionCoversTheWorkloads(t *testing.T) {
	newRule := func(on, form string) (r ruleTrigger) {
		r.State = "published"
		r.Live.On.On = on
		r.Live.On.Form = form
		return r
	}
	for name, c := range map[string]struct {
		seesDrill         func(history.Config) bool
		always, withForms bool
	}{
		"a webhook for contacts": {webhookFilter{Types: []string{"contact.changed"}}.seesDrill, true, true},
		"a webhook for forms":    {webhookFilter{Types: []string{"form.submitted"}}.seesDrill, false, true},
		"a webhook for an inbox": {webhookFilter{Inbox: "sales"}.seesDrill, false, false},
		"a rule for fields":      {newRule("field_changed", "").seesDrill, true, true},
		"a rule for all forms":   {newRule("form_submitted", "").seesDrill, false, true},
		"a rule for one form":    {newRule("form_submitted", "demo").seesDrill, false, false},
	} {
		without, with := c.seesDrill(history.Config{}), c.seesDrill(history.Config{Forms: true})
		if without != c.always || with != c.withForms {
			t.Errorf("%s sees the drill: %t without forms, and %t with them", name, without, with)
		}
	}
}

func TestCleanSparesRealContacts(t *testing.T) {
	for _, c := range []struct {
		id, addresses string
		want          bool
	}{
		{"drill-k3x7q2ma-register-0", "", true},
		{"generated", "drill-k3x7q2ma-visitor-7", true},
		{"generated", "drill-k3x7q2ma-visitor-7 kim@example.com", false},
		{"drill-k3x7q2ma-patched", "kim@example.com", false},
		{"kim", "", false},
	} {
		contact := listedContact{ID: c.id, Addresses: strings.Fields(c.addresses)}
		if got := contact.belongsToDrill("drill-k3x7q2ma-"); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}

func TestCheckTellsOlderReleaseFromIncompleteCopy(t *testing.T) {
	for want, files := range map[string][]string{
		"an older release (0.19.0 or earlier)": {runreport.JSONFile},
		"end.json is missing":                  {runreport.JSONFile, "ops.ndjson"},
		"a drill that has finished":            {labelsFile},
	} {
		dir := t.TempDir()
		for _, name := range files {
			if err := os.WriteFile(filepath.Join(dir, name), nil, 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if err := checkDirectory(io.Discard, dir); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("with %v: got %v, want %q", files, err, want)
		}
	}
}
