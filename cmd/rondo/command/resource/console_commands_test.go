package resource

import (
	"bytes"
	"encoding/json"
	"flag"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

var update = flag.Bool("update", false, "write the commands that the console offers")

const consoleCommands = "../../../../httpapi/console/src/data/commands.json"

// A consoleCommand describes the CLI command for an API request. The web console uses it to show a user's
// action as a command.
type consoleCommand struct {
	Call  string               `json:"call"`            // with {} for each path parameter
	Words string               `json:"words,omitempty"` // "agent away"; "" if there is no command
	Args  []string             `json:"args,omitempty"`  // a path parameter's number, or a body pointer
	Says  cli.Doc              `json:"says,omitempty"`  // values that the body must have, by pointer
	Flags map[string][2]string `json:"flags,omitempty"` // flag and kind, by pointer or ?parameter
	Rest  string               `json:"rest,omitempty"`  // "--yes"; "edit": any field by its pointer
}

// handwrittenCommands lists the commands that the tables lack, and the requests that have no command.
var handwrittenCommands = []consoleCommand{
	{Call: "DELETE /v1/agents/{}", Words: "agent delete", Args: []string{"0"}, Flags: map[string][2]string{"?conversations": {"conversations", "text"}}, Rest: "--yes"},
	{Call: "POST /v1/conversations/{}/worked", Words: "lead worked", Args: []string{"0"}},
	{Call: "DELETE /v1/cluster/nodes/{}", Words: "cluster remove", Args: []string{"0"}, Rest: "--yes"},
	{Call: "DELETE /v1/connectors/{}", Words: "connector delete", Args: []string{"0"}},
	{Call: "POST /v1/connectors/{}/import", Words: "connector import", Args: []string{"0"}, Flags: map[string][2]string{"/dry_run": {"dry-run", "bool"}}},
	{Call: "DELETE /v1/tokens/{}", Words: "token delete", Args: []string{"0"}},
	{Call: "GET /v1/cluster/snapshot", Words: "snapshot save backup.snapshot"},
	{Call: "POST /v1/agents/{}/notifications/read", Words: "notification read", Args: []string{"0"}, Flags: map[string][2]string{"/up_to": {"up-to", "text"}}},
	{Call: "PUT /v1/cluster/retention", Words: "cluster retention", Says: cli.Doc{"/closed_days": nil}, Rest: "--closed forever"},
	{Call: "PUT /v1/cluster/retention", Words: "cluster retention",
		Flags: map[string][2]string{"/closed_days": {"closed", "number"}, "/archive": {"archive", "text"}}},
	{Call: "PUT /v1/cluster/history-retention", Words: "cluster retention", Says: cli.Doc{"/days": nil}, Rest: "--history forever"},
	{Call: "PUT /v1/cluster/history-retention", Words: "cluster retention", Flags: map[string][2]string{"/days": {"history", "number"}}},
	{Call: "PUT /v1/cluster/inactive-retention", Words: "cluster retention",
		Rest: "--inactive-conversations forever --inactive-contacts forever",
		Says: cli.Doc{"/conversation_days": nil, "/contact_days": nil}},
	{Call: "PUT /v1/cluster/inactive-retention", Words: "cluster retention", Rest: "--inactive-contacts forever",
		Says: cli.Doc{"/contact_days": nil}, Flags: map[string][2]string{"/conversation_days": {"inactive-conversations", "number"}}},
	{Call: "PUT /v1/cluster/inactive-retention", Words: "cluster retention", Rest: "--inactive-conversations forever",
		Says: cli.Doc{"/conversation_days": nil}, Flags: map[string][2]string{"/contact_days": {"inactive-contacts", "number"}}},
	{Call: "PUT /v1/cluster/inactive-retention", Words: "cluster retention",
		Flags: map[string][2]string{"/conversation_days": {"inactive-conversations", "number"},
			"/contact_days": {"inactive-contacts", "number"}}},
	{Call: "PUT /v1/cluster/limits", Words: "cluster limits", Flags: map[string][2]string{"/idempotency_keys": {"idempotency-keys", "number"}, "/history_mib": {"history-mib", "number"}}},
	{Call: "POST /v1/conversations/{}/notes", Words: "conversation note", Args: []string{"0"}, Flags: flagsByPointer(noteAction.fields)},
	{Call: "POST /v1/conversations/{}/messages", Words: "conversation send", Args: []string{"0"}, Flags: flagsByPointer(sendAction.fields)},
	{Call: "PUT /v1/reports/settings", Words: "report settings", Flags: map[string][2]string{"/per_agent": {"per-agent", "bool"}}},
	{Call: "PUT /v1/cluster/url", Words: "cluster url", Args: []string{"/url"}},
	{Call: "PUT /v1/access/settings", Words: "access set", Flags: map[string][2]string{"/password_reset": {"password-reset", "bool"}}},
	{Call: "POST /v1/cluster/accept-time", Words: "cluster accept-time"},
	{Call: "POST /v1/cluster/finish-upgrade", Words: "cluster finish-upgrade"},
	{Call: "POST /v1/cluster/pause", Words: "pause"},
	{Call: "POST /v1/cluster/resume", Words: "resume", Flags: map[string][2]string{"/drop_restored": {"drop-restored", "bool"}}, Rest: "--yes"},
	{Call: "POST /v1/cluster/nodes", Words: "cluster add", Args: []string{"/address"}, Flags: map[string][2]string{"/id": {"id", "text"}}},
	{Call: "POST /v1/cluster/transfer", Words: "cluster transfer", Flags: map[string][2]string{"/to": {"to", "text"}}},
	{Call: "POST /v1/agents/{}/invite", Words: "agent invite", Args: []string{"0"}},
	{Call: "POST /v1/tokens/{}/exchange", Words: "token rotate", Args: []string{"0"}},
	{Call: "PATCH /v1/connectors/{}", Words: "connector set", Args: []string{"0"}, Flags: map[string][2]string{"/name": {"name", "text"}, "/inbox": {"inbox", "text"}, "/opens": {"opens", "bool"}}},
	{Call: "PATCH /v1/connectors/{}", Words: "connector edit", Args: []string{"0"}, Rest: "edit"},
	{Call: "PUT /v1/rules/order", Words: "rule order", Args: []string{"/rules"}},

	{Call: "DELETE /v1/agents/{}/sessions"},
	{Call: "PATCH /v1/tokens/{}"},
	{Call: "PUT /v1/agents/{}/preferences"}, // the command takes only the changes
	{Call: "PUT /v1/cluster/hosts"},         // likewise
	{Call: "PUT /v1/agents/{}/calendar"},    // the command asks for the URL
	{Call: "PUT /v1/teams/{}/calendar"},     // likewise
	{Call: "PUT /v1/connectors/{}"},         // the command asks for secrets
	{Call: "PUT /v1/criteria"},              // the command takes a file
	{Call: "PUT /v1/rules/{}"},              // likewise
	{Call: "POST /v1/changes"},              // a command makes one change; rondo preset apply works out its own
}

var placeholder = regexp.MustCompile(`\{(\d)\}`)

// kinds lists the kinds whose flags the console can write. A field of another kind is edited by its
// pointer.
var kinds = map[catalog.Kind]string{
	catalog.Text: "text", catalog.Choice: "text", catalog.Number: "text", catalog.Time: "text", catalog.Bool: "bool",
	catalog.PastTime: "text", catalog.List: "list", catalog.Agents: "people", catalog.Members: "people",
}

func flagsByPointer(fields []catalog.Field) map[string][2]string {
	flags := map[string][2]string{}
	for _, f := range fields {
		if kind := kinds[f.Kind]; kind != "" && f.Flag != "" && f.Pointer != confirmedMarker {
			flags[f.Pointer] = [2]string{f.Flag, kind}
		}
	}
	return flags
}

// toConsoleCommand returns the command for an action, or false if the console cannot express it.
func (a action) toConsoleCommand(of string) (consoleCommand, bool) {
	words := []string{of, strings.Fields(a.use)[0]}
	if a.parent != "" {
		words = []string{of, a.parent, words[1]}
	}
	c := consoleCommand{Call: placeholder.ReplaceAllString(a.route, "{}"), Words: strings.Join(words, " "), Flags: flagsByPointer(a.fields), Says: cli.Doc{}}
	placeholders := placeholder.FindAllStringSubmatch(a.route, -1)
	for i := range a.args {
		at := slices.IndexFunc(placeholders, func(p []string) bool { return p[1] == strconv.Itoa(i) })
		arg := strconv.Itoa(at)
		if at < 0 {
			field := slices.IndexFunc(a.fields, func(f catalog.Field) bool { return strings.HasPrefix(f.Pointer, "{"+strconv.Itoa(i)+"}") })
			if field < 0 {
				return c, false
			}
			arg = a.fields[field].Pointer[len("{0}"):]
		}
		c.Args = append(c.Args, arg)
	}
	for name, value := range a.body {
		c.Says["/"+name] = value
	}
	for _, f := range a.fields {
		if f.Pointer == confirmedMarker {
			c.Rest = "--" + f.Flag
		}
	}
	return c, a.isWrite() && a.completeBody == nil
}

// commandsForConsole lists the commands for each request, the most specific first.
func commandsForConsole() []consoleCommand {
	list := slices.Clone(handwrittenCommands)
	list = append(list, consoleCommand{Call: "PUT /v1/tokens/{}", Words: "token create", Args: []string{"0"}, Flags: flagsByPointer(tokenFields[1:])})
	hooks := flagsByPointer(catalog.Webhook.Fields)
	list = append(list, consoleCommand{Call: "PUT /v1/webhooks/{}", Words: "webhook create", Args: []string{"0"}, Flags: hooks},
		consoleCommand{Call: "PATCH /v1/webhooks/{}", Words: "webhook set", Args: []string{"0"}, Flags: hooks})
	for _, a := range webhookActions {
		if c, ok := a.toConsoleCommand("webhook"); ok {
			list = append(list, c)
		}
	}
	for _, a := range setAsideActions {
		if c, ok := a.toConsoleCommand("connector"); ok {
			list = append(list, c)
		}
	}
	for _, g := range groups {
		for _, a := range g.actions {
			if c, ok := a.toConsoleCommand(g.kind.Name); ok {
				list = append(list, c)
			}
		}
		if g.kind.IsWritable() {
			patch := consoleCommand{Call: "PATCH " + g.kind.Path() + "/{}", Words: g.kind.Name + " set", Args: []string{"0"}, Flags: flagsByPointer(g.kind.Fields)}
			edit := consoleCommand{Call: patch.Call, Words: g.kind.Name + " edit", Args: []string{"0"}, Rest: "edit"}
			create := patch // the console replaces nothing by PUT
			create.Call = "PUT " + g.kind.Path() + "/{}"
			create.Words = g.kind.Name + " create"
			list = append(list, patch, edit, create)
		}
	}
	slices.SortStableFunc(list, func(a, b consoleCommand) int { return strings.Compare(a.Call, b.Call) })
	return list
}

// TestConsoleCommands compares the commands that the console offers with those of the CLI.
func TestConsoleCommands(t *testing.T) {
	var text bytes.Buffer
	text.WriteString("[\n")
	for i, c := range commandsForConsole() {
		line, err := json.Marshal(c)
		if err != nil {
			t.Fatal(err)
		}
		if i > 0 {
			text.WriteString(",\n")
		}
		text.Write(line)
	}
	text.WriteString("\n]\n")
	if *update {
		if err := os.WriteFile(consoleCommands, text.Bytes(), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if kept, err := os.ReadFile(consoleCommands); err != nil || !bytes.Equal(kept, text.Bytes()) {
		t.Errorf("%s is stale (%v); run scripts/generate", consoleCommands, err)
	}
}
