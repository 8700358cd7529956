package cluster

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/clusterhealth"
)

const twoNodes = `{"items":[
{"id":"n1","http":"127.0.0.1:1","cluster":"c1","role":"voter","leader":true,"applied_index":70,"pid":1,"version":"v1","reachable":true,"healthy":true,"reason":"","lag_entries":0,"last_contact_ms":0,"clock_skew_ms":-12,"zone":"","region":""},
{"id":"n2","http":"","cluster":"c2","role":"nonvoter","leader":false,"applied_index":0,"pid":0,"version":"","reachable":false,"healthy":false,"reason":"it does not answer","lag_entries":70,"last_contact_ms":0,"clock_skew_ms":0,"zone":"","region":""}
],"next_page_token":null}`

// runCommand runs `rondo cluster` against a server that records write requests.
func runCommand(t *testing.T, status int, response string, args ...string) (out string, requests []string, err error) {
	t.Helper()
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var body bytes.Buffer
		_, _ = body.ReadFrom(r.Body)
		if r.Method != http.MethodGet {
			requests = append(requests, r.Method+" "+r.URL.Path+" "+body.String())
		}
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(status)
		if r.URL.Path == "/v1/cluster/health" {
			_, _ = w.Write(addHealthOfNodes(response))
			return
		}
		_, _ = w.Write([]byte(response))
	}))
	defer s.Close()
	cmd := Command()
	var stdout bytes.Buffer
	cmd.SetOut(&stdout)
	cmd.SetErr(&stdout)
	cmd.SilenceUsage, cmd.SilenceErrors = true, true
	cmd.SetArgs(append(args, "--server", s.URL))
	err = cmd.ExecuteContext(t.Context())
	return stdout.String(), requests, err
}

// addHealthOfNodes lets a list of nodes also serve as the health that a node would report for them.
func addHealthOfNodes(response string) []byte {
	var list struct{ Items []nodeStatus }
	var fields map[string]any
	if json.Unmarshal([]byte(response), &list) != nil || json.Unmarshal([]byte(response), &fields) != nil || fields["state"] != nil {
		return []byte(response)
	}
	known := toHealthNodes(list.Items)
	health := clusterhealth.AssessClusterHealth(known)
	fields["state"], fields["says"], fields["may_fail"] = health.State, health.Summary(known), health.FailureTolerance
	encoded, _ := json.Marshal(fields)
	return encoded
}

// TestUpgradeHint checks that the hint says what an upgrade is waiting for. There is no hint for a finished
// upgrade, or from a node that reports none.
func TestUpgradeHint(t *testing.T) {
	for text, want := range map[string]string{
		`{}`: "", `{"upgrade":{"finished":true,"waits_for":null,"way_back_closes":null}}`: "",
		`{"upgrade":{"finished":false,"waits_for":"n2 runs v1: upgrade it","way_back_closes":null}}`: "n2 runs v1",
		`{"upgrade":{"finished":false,"waits_for":null,"way_back_closes":"2026-12-19T10:00:00Z"}}`:   "closes at 2026-12-19T10:00:00Z",
		`{"upgrade":{"finished":false,"waits_for":null,"way_back_closes":null}}`:                     "until you close the downgrade window",
	} {
		var known struct{ Upgrade *upgradeStatus }
		if err := json.Unmarshal([]byte(text), &known); err != nil {
			t.Fatal(err)
		}
		if got := known.Upgrade.upgradeHint(); want == "" && got != "" || !strings.Contains(got, want) {
			t.Errorf("%s says %q, want %q", text, got, want)
		}
	}
}

func TestStatus(t *testing.T) {
	out, _, err := runCommand(t, 200, twoNodes, "status")
	want := []string{
		"NODE  ROLE      APPLIED  LAG  CONTACT  CLOCK  ADDRESS      VERSION  HEALTH",
		"n1    leader    70       0    0s       -12ms  127.0.0.1:1  v1       healthy",
		"n2    nonvoter  -        -    -        -      -            -        it does not answer",
		"", "The cluster is degraded but accepts writes. No node failure can be tolerated. Start n2 again; if its machine is lost, remove it and add another node.",
	}
	if err != nil || out != strings.Join(want, "\n")+"\n" {
		t.Errorf("%v\n%s", err, out)
	}
	if out, _, err := runCommand(t, 200, twoNodes, "status", "-o", "json"); err != nil || out != twoNodes {
		t.Errorf("json: %v\n%s", err, out)
	}
	if _, _, err := runCommand(t, 200, twoNodes, "status", "--check"); !errors.Is(err, ErrUnhealthy) || !strings.Contains(err.Error(), "n2: it does not answer") {
		t.Errorf("--check: %v", err)
	}
	healthy := strings.ReplaceAll(twoNodes, `"healthy":false`, `"healthy":true`)
	if _, _, err := runCommand(t, 200, healthy, "status", "--check"); err != nil {
		t.Errorf("--check: %v", err)
	}
	if _, _, err := runCommand(t, 200, strings.Replace(healthy, `"leader":true`, `"leader":false`, 1), "status", "--check"); !errors.Is(err, ErrUnhealthy) {
		t.Errorf("--check without a leader: %v", err)
	}
	if out, _, err := runCommand(t, 200, twoNodes, "status", "-o", "yaml"); err != nil || !strings.HasPrefix(out, "items:\n  - id: n1\n") {
		t.Errorf("yaml: %v\n%s", err, out)
	}
	var usage *cli.UsageError
	if _, _, err := runCommand(t, 200, twoNodes, "status", "-o", "xml"); !errors.As(err, &usage) {
		t.Errorf("an unknown form: %v", err)
	}
}

// TestStatusShowsTheNodesThatWereChecked checks that the table and --check use the nodes of the health check.
func TestStatusShowsTheNodesThatWereChecked(t *testing.T) {
	const node = `[{"id":"n1","role":"voter","healthy":true,"reachable":true,"leader":%t}]`
	for _, leads := range []bool{true, false} {
		state := map[bool]string{true: "well", false: "leaderless"}[leads]
		response := fmt.Sprintf(`{"items":`+node+`,"state":%q,"says":"%s.","nodes":`+node+`}`, !leads, state, state, leads)
		out, _, err := runCommand(t, 200, response, "status", "--check")
		if (err == nil) != leads || strings.Contains(out, "leader  ") != leads || !strings.Contains(out, state) {
			t.Errorf("%s: %v\n%s", state, err, out)
		}
		if out, _, _ := runCommand(t, 200, response, "status", "--check", "-o", "json"); !strings.Contains(out, fmt.Sprintf(`"leader":%t`, leads)) {
			t.Errorf("%s: %s", state, out)
		}
	}
}

func TestColoursOnlyWhenRequested(t *testing.T) {
	var out bytes.Buffer
	if err := printNodeTable(&out, []nodeStatus{{ID: "n1"}}, true); err != nil || !strings.Contains(out.String(), red) {
		t.Errorf("%v %q", err, out.String())
	}
	if isTerminal(&out) {
		t.Error("a buffer is a terminal")
	}
}

func TestMembershipCommands(t *testing.T) {
	for _, c := range []struct {
		args              []string
		answer, asks, out string
	}{
		{[]string{"add", "h:1", "--id", "n4"}, `{"id":"n4"}`, `POST /v1/cluster/nodes {"address":"h:1","id":"n4"}`, "n4 has joined"},
		{[]string{"remove", "n4"}, `{"id":"n4"}`, "DELETE /v1/cluster/nodes/n4 ", "n4 was removed"},
		{[]string{"leave"}, `{"id":"n4"}`, "POST /v1/cluster/leave ", "n4 has left"},
		{[]string{"transfer", "--to", "n2"}, `{"leader":"n2"}`, `POST /v1/cluster/transfer {"to":"n2"}`, "n2 is the leader"},
		{[]string{"transfer", "-o", "json"}, `{"leader":"n2"}`, `POST /v1/cluster/transfer {"to":""}`, `{"leader":"n2"}`},
	} {
		out, requests, err := runCommand(t, 200, c.answer, c.args...)
		if err != nil || len(requests) != 1 || requests[0] != c.asks || !strings.HasPrefix(out, c.out) {
			t.Errorf("%v: %v %q %q", c.args, err, requests, out)
		}
	}
	rejected := `{"type":"/errors/no_quorum","status":409,"code":"no_quorum","title":"T","detail":"without n2 only 1 of 2"}`
	if _, requests, err := runCommand(t, 409, rejected, "remove", "n2"); err == nil || len(requests) != 1 || !strings.Contains(err.Error(), "without n2 only 1 of 2") {
		t.Errorf("a refusal: %v %q", err, requests)
	}
	if _, requests, err := runCommand(t, 200, `{}`, "leave", "--server", "http://127.0.0.1:1"); err == nil || len(requests) != 0 {
		t.Errorf("leave of two nodes: %v %q", err, requests)
	}
}

// TestOpenAccessWarning checks that a cluster that is exposed without access control gets a warning.
func TestOpenAccessWarning(t *testing.T) {
	yes, no := new(bool), new(bool)
	*yes = true
	for _, test := range []struct {
		http       string
		controlled *bool
		warns      bool
	}{
		{"127.0.0.1:4600", no, false}, {"[::1]:4600", nil, false}, {"", no, false},
		{"10.0.0.1:4600", no, true}, {"n1.example:4600", nil, true}, {"10.0.0.1:4600", yes, false},
	} {
		got := clusterInfo{Controlled: test.controlled}.openAccessWarning([]nodeStatus{{HTTP: "127.0.0.1:4600"}, {HTTP: test.http}})
		if (got != "") != test.warns {
			t.Errorf("%s, controlled %v: %q", test.http, test.controlled, got)
		}
	}
}

// TestOpenGossipWarning checks that the warning names the node and does not fail --check.
func TestOpenGossipWarning(t *testing.T) {
	nodes := strings.Replace(twoNodes, `"healthy":false`, `"healthy":true,"open_gossip":true`, 1)
	out, _, err := runCommand(t, 200, nodes, "status", "--check")
	if err != nil || !strings.Contains(out, "WARNING: gossip without a key is accepted from other machines by n2.") {
		t.Errorf("%v\n%s", err, out)
	}
}

// TestUncheckedHostWarning checks that the warning names the node and setting, and does not fail --check.
func TestUncheckedHostWarning(t *testing.T) {
	nodes := strings.Replace(twoNodes, `"healthy":false`, `"healthy":true,"any_host":true`, 1)
	out, _, err := runCommand(t, 200, nodes, "status", "--check")
	if err != nil || !strings.Contains(out, "without access control by n2.") || !strings.Contains(out, "http.allowed_hosts") {
		t.Errorf("%v\n%s", err, out)
	}
}

func TestSecurityWarningsNeedNoLeader(t *testing.T) {
	nodes := strings.NewReplacer(`"leader":true`, `"leader":false`, `"healthy":false`, `"healthy":true,"open_gossip":true,"any_host":true`).Replace(twoNodes)
	if out, _, _ := runCommand(t, 200, nodes, "status"); !strings.Contains(out, "gossip without a key") || !strings.Contains(out, "http.allowed_hosts") {
		t.Error(out)
	}
}

func TestCheckFailsOnProblemsAndUnmetTolerance(t *testing.T) {
	healthy := strings.ReplaceAll(twoNodes, `"healthy":false`, `"healthy":true`)
	with := func(fields string) string {
		return strings.Replace(healthy, `"leader":true`, `"leader":true,`+fields, 1)
	}
	for _, c := range []struct{ answer, mayFail, want string }{
		{healthy, "1", "it tolerates 0 node failures, and --may-fail requires 1"},
		{with(`"disk_full":true`), "0", "n1: the disk is nearly full"},
		{with(`"failing":[{"name":"keys","detail":"no keys are left"}]`), "0", "no keys are left"},
		{with(`"failing":[{"name":"voters","detail":"waiting for n2"}]`), "0", "waiting for n2"},
	} {
		if _, _, err := runCommand(t, 200, c.answer, "status", "--check", "--may-fail", c.mayFail); !errors.Is(err, ErrUnhealthy) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("got %v, want %s", err, c.want)
		}
	}
	var usage *cli.UsageError
	if _, _, err := runCommand(t, 200, healthy, "status", "--may-fail", "1"); !errors.As(err, &usage) {
		t.Errorf("--may-fail without --check: %v", err)
	}
}

func TestLocalOnlyNodeIsNotCalledExposed(t *testing.T) {
	if got := (clusterInfo{Controlled: new(bool), LocalOnly: true}).openAccessWarning([]nodeStatus{{HTTP: "10.0.0.1:4600"}}); strings.Contains(got, "WARNING") || !strings.Contains(got, "rondo access start") {
		t.Error(got)
	}
}

func TestStatusGivesRecoveryInstructionsOnce(t *testing.T) {
	const waiting = `{"items":[{"id":"n4","role":"voter","leader":true,"reachable":true,"failing":[{"name":"membership"}],
		"reason_code":"` + clusterhealth.ReasonRecoveryNeedsOperator + `",
		"reason":"this node serves no requests, because it waits. Run rondo recover --abandon"}]}`
	out, _, err := runCommand(t, 200, waiting, "status", "--check")
	if !errors.Is(err, ErrUnhealthy) || strings.Count(out+err.Error(), "--abandon") != 1 {
		t.Errorf("%s%v", out, err)
	}
}

func TestOnlyPublicURLFlagChecksTheURL(t *testing.T) {
	node := `{"id":"n1","role":"voter","leader":true,"reachable":true,"healthy":true,"problems":[%s]}`
	for _, c := range []struct{ tolerance, problem, want string }{
		{`"url_may_fail":1,`, "", ""},
		{"", "", ""},
		{`"url_may_fail":0,`, "", "known to survive 0 node failures"},
		{`"url_may_fail":1,`, `{"code":"floating_address_failing","detail":"Open the port."}`, "Open the port."},
		{"", `{"code":"url_on_one_node","detail":"Only n1."}`, "Only n1."},
	} {
		health := `{"state":"well","may_fail":1,` + c.tolerance + `"nodes":[` + strings.Replace(node, "%s", c.problem, 1) + `]}`
		if _, _, err := runCommand(t, 200, health, "status", "--check", "--may-fail", "1"); err != nil {
			t.Errorf("%s: without the flag, got %v", health, err)
		}
		_, _, err := runCommand(t, 200, health, "status", "--check", "--may-fail", "1", "--public-url")
		if (err != nil) != (c.want != "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", health, err, c.want)
		}
	}
}

func TestCheckCanRequireThatAnyRegionMayFail(t *testing.T) {
	check := func(regions string, flags ...string) error {
		var nodes []string
		for i, region := range strings.Fields(regions) {
			const node = `{"id":"n%d","role":"voter","leader":%t,"reachable":true,"healthy":true,"region":%q}`
			nodes = append(nodes, fmt.Sprintf(node, i, i == 0, region))
		}
		_, _, err := runCommand(t, 200, `{"items":[`+strings.Join(nodes, ",")+`]}`, append([]string{"status"}, flags...)...)
		return err
	}
	if err := errors.Join(check("eu us ap", "--check", "--region-may-fail"), check("eu eu us", "--check")); err != nil {
		t.Error(err)
	}
	if err := check("eu eu us", "--check", "--region-may-fail"); !errors.Is(err, ErrUnhealthy) || !strings.Contains(err.Error(), "region eu") {
		t.Errorf("with a quorum in one region: %v", err)
	}
	if usage := new(cli.UsageError); !errors.As(check("eu us ap", "--region-may-fail"), &usage) {
		t.Error("--region-may-fail is accepted without --check")
	}
}
