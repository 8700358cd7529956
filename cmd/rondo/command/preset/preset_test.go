package preset

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/command/manifest"
	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

var presetNames = []string{"chatwoot", "crm", "intercom", "respond-io", "saleshiker", "salesmsg"}

var (
	caseID   = regexp.MustCompile(`^(K[1-9][0-9]{0,2}|S[1-5]\.[1-9][0-9]?)$`)
	sourceID = regexp.MustCompile(`^S[1-5]\.[1-9][0-9]?$`)
)

// TestPresetsAreValid checks that every preset has valid settings once its names are filled in, has a
// description, and cites requirements and cases.
func TestPresetsAreValid(t *testing.T) {
	all, err := All()
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, p := range all {
		names = append(names, p.Name)
		files, err := p.Instantiate(Arguments{Team: "t", Inboxes: []string{"i", "j"}, Members: "a, group:g", Admin: "boss", Set: sampleParameters[p.Name]})
		resources := slices.DeleteFunc(files.Resources, func(resource manifest.Resource) bool { return resource.UpdateOnly })
		if err != nil || len(resources) != 3+countRules(p, 2) {
			t.Fatalf("%s: %v, %d things", p.Name, err, len(resources))
		}
		for _, resource := range resources {
			for _, fieldErr := range resource.Kind.Check(resource.Doc) {
				t.Errorf("%s: %s %s: %v", p.Name, resource.Kind.Name, resource.ID, fieldErr)
			}
			raw, _ := json.Marshal(resource.Doc)
			for _, word := range []string{teamPlaceholder, inboxPlaceholder, membersPlaceholder, adminPlaceholder} {
				if strings.Contains(string(raw), `"`+word+`"`) || strings.Contains(string(raw), "$") {
					t.Errorf("%s: %s is left in %s", p.Name, word, raw)
				}
			}
		}
		for _, parameter := range p.Parameters {
			if parameter.About == "" || !strings.Contains(p.text, "$"+parameter.Name) {
				t.Errorf("%s: parameter %+v is not told, or not used", p.Name, parameter)
			}
		}
		if p.Title == "" || p.Description == "" || len(p.Sources) == 0 || len(p.Cases) == 0 {
			t.Errorf("%s does not say what it is: %+v", p.Name, p)
		}
		for _, id := range p.Sources {
			if !sourceID.MatchString(id) {
				t.Errorf("%s: %q is no requirement", p.Name, id)
			}
		}
		for id, message := range p.Cases {
			if !caseID.MatchString(id) || message == "" {
				t.Errorf("%s: %q is no case, or is not told", p.Name, id)
			}
			if _, err := os.Stat("../../check/conformance/cases/" + id + ".txt"); err != nil {
				t.Errorf("%s names case %s: %v", p.Name, id, err)
			}
		}
	}
	if !slices.Equal(names, presetNames) {
		t.Errorf("there are %v", names)
	}
}

// sampleParameters holds values for the parameters that have no default.
var sampleParameters = map[string]map[string]string{
	"chatwoot":   {"max_open": "5"},
	"intercom":   {"max_open": "20", "strategy": "least_open"},
	"respond-io": {"transfer_seconds": "600", "fewer_than": "5", "message": "{{agent.name}} is with you", "schedule": "office"},
	"crm": {"field": "manager", "agent": "ann", "sources": "ads=t", "regions": "US-TX=t,US-NY=t", "schedule": "office",
		"tag": "hot", "form": "landing"},
}

// countRules returns how many rules a preset has for the given number of inboxes.
func countRules(p Preset, inboxes int) (n int) {
	for _, spec := range p.Rules {
		if n++; strings.HasPrefix(spec.ID, inboxPlaceholder) {
			n += inboxes - 1
		}
	}
	return n
}

// TestPresetsSetTheSameFields checks that all presets set the same fields, so that applying one over
// another leaves nothing of the first behind.
func TestPresetsSetTheSameFields(t *testing.T) {
	all, err := All()
	if err != nil {
		t.Fatal(err)
	}
	var want []string
	for _, p := range all {
		files, err := p.Instantiate(Arguments{Team: "t", Inboxes: []string{"i"}, Members: "a", Admin: "boss"})
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, resource := range files.Resources {
			if resource.Kind == catalog.Rule {
				continue // others are paused
			}
			for field, value := range resource.Doc {
				got = append(got, resource.Kind.Name+" "+field)
				if settings, ok := value.(cli.Doc); ok {
					for setting := range settings {
						got = append(got, resource.Kind.Name+" "+field+"."+setting)
					}
				}
			}
		}
		slices.Sort(got)
		if want == nil {
			want = got
		}
		if diff := cmp.Diff(want, got); diff != "" || len(got) < 10 {
			t.Errorf("%s speaks of other settings than %s: %s", p.Name, all[0].Name, diff)
		}
	}
}

// TestMembersAreOmittedWithoutFlag checks that a team keeps its members unless --members is given.
func TestMembersAreOmittedWithoutFlag(t *testing.T) {
	p, err := ByName("saleshiker")
	if err != nil {
		t.Fatal(err)
	}
	files, err := p.Instantiate(Arguments{Team: "t", Admin: "boss"})
	if err != nil {
		t.Fatal(err)
	}
	want := cli.Doc{"when_away": "keep", "unassign_on_close": false, "assignment_message": nil, "escalations": []any{}, "capacity": cli.Doc{"open": nil}, "rate": cli.Doc{"limit": nil, "window_seconds": nil, "period": nil, "agents": nil},
		"rotation": cli.Doc{"strategy": "round_robin", "least_open_by": "overall", "order": "list", "per": "inbox", "assign_to": "available",
			"on_return": "wait_turn", "offer_seconds": json.Number("0"), "offer_pause_seconds": json.Number("60"), "fallback": cli.Doc{"to": "agent", "agent": "boss"}}}
	if diff := cmp.Diff(want, files.Resources[0].Doc); diff != "" || files.Resources[1].Kind != catalog.Rule {
		t.Errorf("%+v, %s", files.Resources, diff)
	}
}

// runCommand runs `rondo preset` against an empty fake cluster that records PUT requests.
func runCommand(t *testing.T, args ...string) (string, []string, error) {
	t.Helper()
	t.Setenv(cli.ServersEnv, "")
	var puts []string
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet {
			w.WriteHeader(http.StatusNotFound)
			_, _ = io.WriteString(w, `{"code":"not_found"}`)
			return
		}
		body, _ := io.ReadAll(r.Body)
		puts = append(puts, r.Method+" "+r.URL.Path+" "+string(body))
		_, _ = io.WriteString(w, `{}`)
	}))
	defer s.Close()
	root := &cobra.Command{Use: "rondo", SilenceUsage: true, SilenceErrors: true}
	root.AddCommand(Command([]string{s.URL}))
	var out bytes.Buffer
	root.SetOut(&out)
	root.SetErr(&out)
	root.SetArgs(append([]string{"preset"}, args...))
	err := root.ExecuteContext(t.Context())
	return out.String(), puts, err
}

func TestApplySendsTheSettings(t *testing.T) {
	out, puts, err := runCommand(t, "apply", "saleshiker", "--team", "sales", "--inbox", "wa1", "--inbox", "wa2", "--members", "ana,group:night", "--admin", "boss")
	inbox := `{"assignment":{"mode":"rotation","reply_goes_to":"inbox","team":"sales","when_owner_absent":"keep"},"name":"wa`
	want := []string{
		`PUT /v1/teams/sales {"members":[{"agent":"ana"},{"group":"night"}],"name":"sales","rotation":{"fallback":{"agent":"boss","to":"agent"},"order":"list","per":"inbox"}}`,
		"PUT /v1/inboxes/wa1 " + inbox + `1"}`, "PUT /v1/inboxes/wa2 " + inbox + `2"}`,
	}
	if err != nil || !slices.Equal(puts, want) {
		t.Errorf("%v\n%s\nwant\n%s\n%s", err, strings.Join(puts, "\n"), strings.Join(want, "\n"), out)
	}
}

func TestPresetWithAFormMakesTheInboxAssignForms(t *testing.T) {
	for set, want := range map[string]bool{"form=demo": true, "tag=hot": false} {
		out, puts, err := runCommand(t, "apply", "crm", "--team", "sales", "--inbox", "web", "--set", set)
		if sent := strings.Join(puts, "\n"); err != nil || strings.Contains(sent, `"forms":"assign"`) != want {
			t.Errorf("with %s: %v\n%s\n%s", set, err, sent, out)
		}
	}
}

func TestApplyRejectsMissingArguments(t *testing.T) {
	for args, message := range map[string]string{
		"apply nobody --team t":        `unknown preset "nobody"; available presets: chatwoot, crm`,
		"apply crm":                    "--team is required",
		"apply saleshiker --team t":    "specify one with --admin",
		"apply crm --team t --admin a": "remove --admin",
		"apply saleshiker --team t --admin a --set max_open=3":                                `preset saleshiker has no parameter "max_open"; valid parameters: assign_to`,
		"apply salesmsg --team t --set max_open=3":                                            "preset salesmsg has no parameters",
		"apply chatwoot --team t --set max_open=few --inbox i":                                `--set max_open is "few": use a non-negative integer`,
		"apply chatwoot --team t --set strategy=fast":                                         "rotation.strategy of the team: is fast: use round_robin",
		"apply crm --team t --set tag":                                                        "use NAME=VALUE, such as max_open=5",
		"apply crm --team t --set tag=a --set tag=b":                                          `specifies "tag" twice`,
		"apply crm --team t --inbox i --set sources=ads":                                      "--set sources, for the template by-source: ",
		"apply respond-io --team t --set transfer_seconds=soon":                               `--set transfer_seconds is "soon": use a duration`,
		"apply respond-io --team t --set transfer_seconds=300 --set hours=a,b":                `--set hours is "a,b": use a single word`,
		"apply respond-io --team t --set assignment=vip2":                                     "unknown template",
		"apply respond-io --team t --inbox i --set assignment=round-robin --set fewer_than=3": "template round-robin has no such parameter",
		"apply intercom --team " + strings.Repeat("t", 60):                                    "use shorter team and inbox ids",
		"show crmm":                           "unknown preset",
		"list -o xml":                         "--output is",
		"apply crm --team t --dry-run --bare": "unknown flag: --bare",
	} {
		_, puts, err := runCommand(t, strings.Fields(args)...)
		if code, _ := cli.ExitCode(err); err == nil || code != cli.ExitUsage || len(puts) != 0 || !strings.Contains(err.Error(), message) {
			t.Errorf("%s: code %d, %v, want %q", args, code, err, message)
		}
	}
}

func TestShowAndList(t *testing.T) {
	out, _, err := runCommand(t, "show", "saleshiker")
	if err != nil || !strings.Contains(out, "        fallback: {to: agent, agent: ADMIN}\n") ||
		!strings.Contains(out, "  * with no agent Available the Admin is assigned") ||
		!strings.Contains(out, "rondo conformance --preset saleshiker)") {
		t.Errorf("%v\n%s", err, out)
	}
	out, _, err = runCommand(t, "show", "crm", "-o", "json")
	var decoded struct {
		Name  string
		Cases map[string]string
		Teams map[string]any
	}
	if err != nil || json.Unmarshal([]byte(out), &decoded) != nil || decoded.Name != "crm" || decoded.Cases["K18"] == "" || decoded.Teams["TEAM"] == nil {
		t.Errorf("%v\n%s", err, out)
	}
	if out, _, err := runCommand(t, "list", "-o", "name"); err != nil || out != strings.Join(presetNames, "\n")+"\n" {
		t.Errorf("%v %q", err, out)
	}
}
