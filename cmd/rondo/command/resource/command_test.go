package resource

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// A recordedRequest is a request that the test server received.
type recordedRequest struct{ line, body, ifMatch, ifNoneMatch, key string }

// runCommand runs a command line against a server that gives every request the same response.
func runCommand(t *testing.T, status int, response string, args ...string) (out string, requests []recordedRequest, err error) {
	t.Helper()
	return runWithHandler(t, func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		_, _ = io.WriteString(w, response)
	}, args...)
}

func runWithHandler(t *testing.T, serve http.HandlerFunc, args ...string) (out string, requests []recordedRequest, err error) {
	t.Helper()
	t.Setenv(cli.ServersEnv, "")
	var mu sync.Mutex // a command may look up several names at once
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		body, _ := io.ReadAll(r.Body)
		isAddressLookup := r.URL.Path == "/v1/contacts" && len(r.URL.Query()) == 1 && r.URL.Query().Has("address")
		if !isAddressLookup { // it precedes every command that names a contact
			requests = append(requests, recordedRequest{r.Method + " " + r.URL.RequestURI(), string(body),
				r.Header.Get("If-Match"), r.Header.Get("If-None-Match"), r.Header.Get("Idempotency-Key")})
		}
		w.Header().Set("Content-Type", "application/json")
		serve(w, r)
	}))
	defer s.Close()
	root := &cobra.Command{Use: "rondo", SilenceUsage: true, SilenceErrors: true}
	root.AddCommand(Commands([]string{s.URL})...)
	var stdout, stderr bytes.Buffer
	root.SetOut(&stdout)
	root.SetErr(&stderr)
	root.SetArgs(args)
	err = root.ExecuteContext(t.Context())
	return stdout.String() + stderr.String(), requests, err
}

// TestActionRequests checks that each action sends exactly the request in its row.
func TestActionRequests(t *testing.T) {
	for _, c := range []struct{ args, line, body string }{
		{"agent away a --from 2027-08-02 --until 2027-10-04 --zone Australia/Sydney", "PUT /v1/agents/a/presence",
			`{"from":"2027-08-01T14:00:00Z","status":"away","until":"2027-10-03T13:00:00Z"}`},
		{"agent away mallory --reason lunch", "PUT /v1/agents/mallory/presence", `{"reason":"lunch","status":"away"}`},
		{"agent available mallory", "PUT /v1/agents/mallory/presence", `{"status":"available"}`},
		{"agent release mallory --reason sick", "POST /v1/agents/mallory/release", `{"reason":"sick","to":"requeue"}`},
		{"agent delete mallory --conversations requeue", "DELETE /v1/agents/mallory?conversations=requeue", ""},
		{"agent summary mallory", "GET /v1/agents/mallory/inbox-summary", ""},
		{"agent skipped mallory --since 2026-03-01T00:00:00Z", "GET /v1/agents/mallory/passed-over?since=2026-03-01T00%3A00%3A00Z", ""},
		{"agent history mallory --limit 5", "GET /v1/agents/mallory/presence/history?limit=5", ""},
		{"agent revisions mallory", "GET /v1/agents/mallory/revisions", ""},
		{"agent revisions mallory 17", "GET /v1/agents/mallory/revisions/17", ""},
		{"agent diff mallory 17 12", "GET /v1/agents/mallory/revisions/17/diff?against=12", ""},
		{"agent break a --lease 60", "PUT /v1/agents/a/presence", `{"lease_seconds":60,"status":"in_break"}`},
		{"agent heartbeat a", "POST /v1/agents/a/heartbeat", ""},
		{"token set gateway --role operator --inboxes sms,chat", "PATCH /v1/tokens/gateway", `{"inboxes":["sms","chat"],"role":"operator"}`},
		{"group members add night a", "PUT /v1/groups/night/members/a", ""},
		{"group delete night", "DELETE /v1/groups/night", ""},
		{"team members remove sales a --conversations keep", "DELETE /v1/teams/sales/members/a?conversations=keep", ""},
		{"team resort sales", "POST /v1/teams/sales/rotation/resort", ""},
		{"team edit sales --set /rotation/order=list --unset /rotation/fallback", "PATCH /v1/teams/sales", `{"rotation":{"fallback":null,"order":"list"}}`},
		{"inbox access add sms a", "PUT /v1/inboxes/sms/access/a", ""},
		{"inbox members remove sms a", "DELETE /v1/inboxes/sms/members/a", ""},
		{"inbox test sms --from +1 --requires language=es --requires skill=vip", "POST /v1/inboxes/sms/preview",
			`{"from":{"address":"+1"},"requires":{"language":"es","skill":"vip"}}`},
		{"contact owner set p1 a", "PUT /v1/contacts/p1/owner", `{"agent":"a"}`},
		{"contact owner clear p1", "DELETE /v1/contacts/p1/owner", ""},
		{"conversation create --inbox sms --contact p1 --tags a,b --replies-to-team sales", "POST /v1/conversations",
			`{"contact":"p1","inbox":"sms","replies_to":{"team":"sales"},"tags":["a","b"]}`},
		{"conversation message sms --id SM1 --from +1 --name Ann", "POST /v1/inboxes/sms/messages", `{"direction":"inbound","from":{"address":"+1","name":"Ann"},"id":"SM1"}`},
		{"conversation claim c1 a", "POST /v1/conversations/c1/claim", `{"agent":"a"}`},
		{"conversation assign c1 a --if-assignee b", "PUT /v1/conversations/c1/assignee", `{"agent":"a","if_assignee":"b"}`},
		{"conversation unassign c1", "DELETE /v1/conversations/c1/assignee", ""},
		{"conversation tag c1 vip/gold", "PUT /v1/conversations/c1/tags/vip%2Fgold", ""},
		{"explain c1", "GET /v1/conversations/c1/story", ""},
		{"decision refund 1042.0 --reason spam", "POST /v1/decisions/1042.0/refund", `{"reason":"spam"}`},
		{"conversation list --state waiting --sort queue --limit 7", "GET /v1/conversations?limit=7&sort=queue&state=waiting", ""},
	} {
		_, requests, err := runCommand(t, 200, `{"items":[],"next_page_token":null}`, strings.Fields(c.args)...)
		if strings.HasSuffix(c.line, "/presence") && len(requests) == 2 {
			requests = requests[1:] // the first request reads the absence that the second may replace
		}
		if err != nil || len(requests) != 1 || requests[0].line != c.line || strings.TrimSpace(requests[0].body) != c.body {
			t.Errorf("rondo %s: %v\nasked %+v\nwant  %s %s", c.args, err, requests, c.line, c.body)
		}
	}
}

// TestMessageGeneratesID checks that a message without --id gets a new id each time.
func TestMessageGeneratesID(t *testing.T) {
	ids := map[string]bool{}
	for range 2 {
		_, requests, err := runCommand(t, 200, `{}`, "conversation", "message", "sms", "--from", "+1")
		var body struct{ ID string }
		if err != nil || json.Unmarshal([]byte(requests[0].body), &body) != nil || body.ID == "" || requests[0].key != "" {
			t.Fatalf("%v %+v", err, requests)
		}
		ids[body.ID] = true
	}
	if len(ids) != 2 {
		t.Errorf("ids are not their own: %v", ids)
	}
}

const sampleTeam = `{"id":"sales","name":"Sales","members":[{"agent":"a"},{"group":"g"}],"seats":["a","b"],
"rotation":{"strategy":"round_robin","fallback":{"to":"agent","agent":"boss","team":null,"then":null}},"revision":17}`

// TestSetKeepsOtherFields checks that set changes only the given fields, and only the revision it read.
func TestSetKeepsOtherFields(t *testing.T) {
	tries := 0
	serve := func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPatch {
			if tries++; tries == 1 {
				w.WriteHeader(http.StatusPreconditionFailed)
				_, _ = io.WriteString(w, `{"code":"revision_mismatch"}`)
				return
			}
		}
		_, _ = io.WriteString(w, sampleTeam)
	}
	out, requests, err := runWithHandler(t, serve, "team", "set", "sales", "--order", "list", "--self-join")
	want := `{"rotation":{"order":"list"},"self_join":true}`
	if err != nil || len(requests) != 4 || requests[3].body != want || requests[3].ifMatch != `"17"` {
		t.Errorf("%v\n%+v\nwant %s", err, requests, want)
	}
	if !strings.Contains(out, "team sales: a, group:g\n    self-join ") {
		t.Errorf("shows\n%s", out)
	}
}

func TestSetCreatesNothingAndNamesCreateAndASimilarID(t *testing.T) {
	file := filepath.Join(t.TempDir(), "resource.yaml")
	if err := os.WriteFile(file, []byte("name: Anna"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, kind := range []string{"agent", "group", "team", "inbox", "contact", "account", "view", "schedule", "rule", "webhook"} {
		serve := func(w http.ResponseWriter, r *http.Request) {
			if strings.HasSuffix(r.URL.Path, "/anna") {
				w.WriteHeader(http.StatusNotFound)
				_, _ = io.WriteString(w, `{"status":404,"code":"not_found","resource":{"kind":"`+kind+`","id":"anna"}}`)
				return
			}
			if r.URL.Query().Has("address") {
				_, _ = io.WriteString(w, `{"items":[]}`)
				return
			}
			_, _ = io.WriteString(w, `{"items":[{"id":"ana"}]}`)
		}
		for _, flags := range [][]string{{"--name", "Anna"}, {"-f", file}} {
			_, requests, err := runWithHandler(t, serve, append([]string{kind, "set", "anna"}, flags...)...)
			want := "Did you mean ana? To create the " + kind + ", run: rondo " + kind + " create anna"
			if err == nil || !strings.Contains(cli.ErrorWithHint(err), want) {
				t.Errorf("%s set %s: got %v, want %q", kind, flags[0], err, want)
			}
			for _, request := range requests {
				if !strings.HasPrefix(request.line, http.MethodGet) {
					t.Errorf("%s set %s has sent %s", kind, flags[0], request.line)
				}
			}
		}
	}
}

func TestFieldFlagChangesOnlyTheNamedKeys(t *testing.T) {
	const agent = `{"id":"a","revision":3,"fields":{"crm":"7","desk":"4"}}`
	for flags, want := range map[string]string{
		"--field gitea=ana":            `{"fields":{"gitea":"ana"}}`,
		"--field desk=5 --field crm=":  `{"fields":{"crm":null,"desk":"5"}}`,
		"--field=":                     `{"fields":{"crm":null,"desk":null}}`,
		"--field unknown= --field a=b": `{"fields":{"a":"b"}}`,
	} {
		_, requests, err := runCommand(t, http.StatusOK, agent, strings.Fields("agent set a "+flags)...)
		if err != nil || requests[len(requests)-1].body != want {
			t.Errorf("%s: got %+v (%v), want %s", flags, requests, err, want)
		}
	}
}

func TestUsageErrorsSendNothing(t *testing.T) {
	for args, message := range map[string]string{
		"agent show":                       "wrong number of arguments (0 given)",
		"agent lst":                        `unknown command "lst" for "rondo agent": did you mean list or set?`,
		"agent list --limit 0":             "--limit is 0",
		"agent list -o xml":                "--output is \"xml\"",
		"agent list --color pink":          "--color is \"pink\"",
		"agent list --timeout -1s":         "--timeout is -1s",
		"agent list --server ftp://x":      "use the form",
		"agent list --bogus":               "unknown flag: --bogus",
		"agent set a":                      "nothing to set",
		"agent set a --role king":          "use agent, supervisor, admin",
		"agent set a --onboarded=perhaps":  "use true or false",
		"agent set a --field seat":         "use NAME=VALUE",
		"agent away a --zone Mars":         "use agent, or a name",
		"agent away a --until tomorrow":    "a time of day (17:30)",
		"team set t --fallback nobody":     "use wait, team_inbox, agent:ID or team:ID",
		"team set t --fallback agent":      "use wait, team_inbox, agent:ID or team:ID",
		"team set t --fallback team:x@now": "after the @, use a duration",
		"team set t --dwell -1":            "or a number of seconds",
		"team edit t":                      "nothing to edit",
		"token set t":                      "nothing to set",
		"team edit t --set order=list":     "use /pointer=value",
		"agent delete a --conversations x": "use keep, requeue",
		"team set t -f /nowhere/x.yaml":    "no such file",
	} {
		_, requests, err := runCommand(t, 200, `{}`, strings.Fields(args)...)
		code, _ := cli.ExitCode(err)
		if err == nil || code != cli.ExitUsage || len(requests) != 0 || !strings.Contains(err.Error(), message) {
			t.Errorf("rondo %s: code %d, %v, asked %v; want %q", args, code, err, requests, message)
		}
	}
}

// TestEmptyArguments checks that an argument that a script left empty does not select another route.
func TestEmptyArguments(t *testing.T) {
	for _, args := range [][]string{{"team", "create", ""}, {"agent", "away", ""}, {"conversation", "assign", "c1", ""}} {
		_, requests, err := runCommand(t, 200, `{}`, args...)
		code, _ := cli.ExitCode(err)
		if want := fmt.Sprintf("argument %d is empty", len(args)-2); code != cli.ExitUsage || len(requests) != 0 || !strings.Contains(err.Error(), want) {
			t.Errorf("rondo %q: code %d, %v, asked %v; want %q", args, code, err, requests, want)
		}
	}
}

// TestCreateRejectsExistingResource checks that create changes nothing and suggests what to do.
func TestCreateRejectsExistingResource(t *testing.T) {
	for args, hint := range map[string]string{
		"agent create ana":                 "To change it, run: rondo agent set ana",
		"token create ana --role operator": "To change its permissions, run: rondo token set TOKEN",
	} {
		out, requests, err := runCommand(t, http.StatusPreconditionFailed, `{"code":"revision_mismatch","title":"It is not what you have seen","detail":"it exists already"}`, strings.Fields(args)...)
		if len(requests) != 1 || requests[0].ifNoneMatch != "*" || out != "" {
			t.Errorf("rondo %s: asked %+v, shows %q", args, requests, out)
		}
		if message := cli.ErrorWithHint(err); !strings.HasPrefix(message, "Not created: it exists already") || !strings.Contains(message, hint) {
			t.Errorf("rondo %s: %s", args, message)
		}
	}
}

func TestListFetchesAllPages(t *testing.T) {
	page := 0
	serve := func(w http.ResponseWriter, _ *http.Request) {
		if page++; page == 1 {
			_, _ = io.WriteString(w, `{"items":[{"id":"a"},{"id":"b"}],"next_page_token":"T"}`)
			return
		}
		_, _ = io.WriteString(w, `{"items":[{"id":"c"}],"next_page_token":null}`)
	}
	out, requests, err := runWithHandler(t, serve, "agent", "list", "--all", "-o", "name")
	if err != nil || out != "a\nb\nc\n" || len(requests) != 2 || !strings.Contains(requests[1].line, "page_token=T") {
		t.Errorf("%v %q %+v", err, out, requests)
	}
	out, requests, err = runCommand(t, 200, `{"items":[{"id":"a"}],"next_page_token":"T"}`, "agent", "list", "--limit", "1", "-o", "name")
	if err != nil || len(requests) != 1 || !strings.Contains(out, "There are more") && out != "a\n" {
		t.Errorf("%v %q %+v", err, out, requests)
	}
}

const sampleRing = `{"team":"sales","strategy":"round_robin","order":"name","per":"team","order_stale":true,
"cursors":[{"inbox":null,"restriction":null,"agent":"ana"},{"inbox":null,"restriction":"language=es","agent":"cleo"}],
"members":[{"agent":"ana","eligible":true,"reason":null,"draining":false},{"agent":"ben","eligible":false,"reason":"away","draining":false},
{"agent":"cleo","eligible":true,"reason":null,"draining":true,"allowance":2}],
"next":["cleo","ana","cleo"],"waiting":{"count":3,"oldest_since":null,"alerted":false}}`

func TestRotationCommandOutput(t *testing.T) {
	out, _, err := runCommand(t, 200, sampleRing, "team", "rotation", "sales")
	want := `sales: strategy round_robin, order name, one rotation for all inboxes.
The order is out of date because a member was renamed: rondo team resort sales
   AGENT  TURN  SKIP REASON  NOTES
   ana    2                  took the last turn
   ben    -     away
>  cleo   next               can take 2 from the queue
3 waiting, oldest since -
last turn for language=es: cleo
`
	if err != nil || out != want {
		t.Errorf("%v\n%s\nwant\n%s", err, out, want)
	}
	perInbox := strings.Replace(sampleRing, `"per":"team"`, `"per":"inbox"`, 1)
	if out, _, err := runCommand(t, 200, perInbox, "team", "rotation", "sales"); err != nil || !strings.Contains(out, "order name, one rotation per inbox.\n") {
		t.Errorf("%v %q", err, out)
	}
	if out, _, err := runCommand(t, 200, sampleRing, "team", "rotation", "sales", "-o", "name"); err != nil || out != "cleo\nana\n" {
		t.Errorf("%v %q", err, out)
	}
}

// TestTerminalEscapesInNamesAreSanitised checks that an untrusted name cannot control the terminal.
func TestTerminalEscapesInNamesAreSanitised(t *testing.T) {
	out, _, err := runCommand(t, 200, `{"items":[{"id":"a","name":"\u001b[31mRed\nNext"}]}`, "agent", "list")
	if err != nil || strings.Contains(out, "\x1b") || strings.Count(out, "\n") != 2 {
		t.Errorf("%v %q", err, out)
	}
}

func TestCompletion(t *testing.T) {
	response := `{"items":[{"id":"mallory","name":"Mallory Quinn"},{"id":"ben","name":"Ben"}]}`
	for args, want := range map[string]string{
		"agent show m":                 "mallory\tMallory Quinn\n:4\n",
		"team create x --members ben,": "ben,mallory\tMallory Quinn\nben,ben\tBen\n:4\n",
		"agent list --output y":        "table\njson\nyaml\nname\n:4\n",
		"conversation tag c1 v":        ":4\n",
	} {
		out, requests, err := runCommand(t, 200, response, append([]string{"__complete"}, strings.Fields(args)...)...)
		out, _, _ = strings.Cut(out, "Completion ended")
		if err != nil || out != want || len(requests) > 1 {
			t.Errorf("%s: %v %q want %q, asked %v", args, err, out, want, requests)
		}
	}
	// Completion stays silent when the server returns an error.
	if out, _, err := runCommand(t, 500, `oops`, "__complete", "agent", "show", ""); err != nil || !strings.HasPrefix(out, ":4\n") {
		t.Errorf("%v %q", err, out)
	}
}

const sampleSummary = `{"agent":"ana","since":"2026-03-01T08:00:00.000Z","now":"2026-03-01T09:00:00.000Z",
"yours":{"count":60,"items":["c1","c2"],"cut":true},
"taken":{"count":1,"items":[{"conversation":"c3","at":"2026-03-01T08:10:00.000Z","by":"agent:ben","event":"conversation.claimed","assignee":"ben"}],"cut":false},
"wrote":{"count":1,"items":[{"conversation":"c1","contact":"p1","at":"2026-03-01T08:20:00.000Z","messages":2}],"cut":false},
"rings":{"items":[{"team":"sales","inbox":null,"reason":null,"ahead":2,"eligible":4},{"team":"vip","inbox":"sms","reason":"away","ahead":null,"eligible":1}],"cut":false}}`

func TestSummary(t *testing.T) {
	t.Setenv("TZ", "UTC")
	out, _, err := runCommand(t, 200, sampleSummary, "agent", "summary", "ana")
	for _, want := range []string{
		"still assigned to you: 60\n    c1, c2, ...\n", "no longer assigned to you: 1\n    c3  assigned to ben  conversation.claimed by agent:ben",
		"new messages: 1\n    c1  from p1  messages: 2", "sales  turns before yours: 2 (4 eligible)\n", "vip  in sms  not eligible: away\n",
	} {
		if !strings.Contains(out, want) {
			t.Errorf("%v: without %q:\n%s", err, want, out)
		}
	}
}

func TestDeletionIsConfirmed(t *testing.T) {
	for response, want := range map[string]string{`{"id":"sms","name":"SMS"}`: "sms deleted\n", "": "deleted\n"} {
		if out, _, err := runCommand(t, 200, response, "inbox", "delete", "sms"); err != nil || out != want {
			t.Errorf("%q: %v %q", response, err, out)
		}
	}
}

func TestPresenceNamesASuspension(t *testing.T) {
	var out strings.Builder
	err := showPresence(&cli.Printer{Out: &out}, []byte(`{"id":"ana","suspended":true,"presence":{"status":"available"}}`))
	if err != nil || !strings.Contains(out.String(), "rondo agent set ana --suspended=false") {
		t.Errorf("%q, %v", out.String(), err)
	}
}
