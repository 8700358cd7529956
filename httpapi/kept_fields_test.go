package httpapi

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
	"github.com/rondohq/rondo/httpapi/omitted"
)

// newerFieldSamples has, by route and field, a PUT body in which that field does not have its default. It can refer to
// the resources of newClientsFixture. An empty body marks a field that no client writes back.
var newerFieldSamples = map[string]string{
	"/v1/inboxes/{id} assignment.form_owners":      `{"name":"X","assignment":{"form_owners":"ignore"}}`,
	"/v1/inboxes/{id} assignment.unclaimed_waits":  `{"name":"X","assignment":{"unclaimed_waits":"ignore"}}`,
	"/v1/inboxes/{id} assignment.excluded_waits":   `{"name":"X","assignment":{"excluded_waits":"ignore"}}`,
	"/v1/inboxes/{id} assignment.unanswered_waits": `{"name":"X","assignment":{"unanswered_waits":"ignore"}}`,

	"/v1/inboxes/{id} assignment.close_inactive_days": `{"name":"X","assignment":{"close_inactive_days":7}}`,

	"/v1/rules/{id} office_hours": `{"name":"X","on":{"on":"conversation_opened"},"steps":[{"close":{}}],"office_hours":"ignore"}`,

	"/v1/inboxes/{id} assignment.mode":          `{"name":"X","assignment":{"mode":"manual","team":"shared"}}`,
	"/v1/inboxes/{id} assignment.forms":         `{"name":"X","assignment":{"forms":"rules"}}`,
	"/v1/inboxes/{id} assignment.outside_hours": `{"name":"X","assignment":{"outside_hours":"wait"}}`,
	"/v1/inboxes/{id} assignment.reply_goes_to": `{"name":"X","assignment":{"reply_goes_to":"inbox"}}`,

	"/v1/inboxes/{id} assignment.allow_unassigned_forms": `{"name":"X","assignment":{"allow_unassigned_forms":true}}`,
	"/v1/inboxes/{id} assignment.hand_off_unanswered":    `{"name":"X","assignment":{"hand_off_unanswered":false}}`,

	"/v1/webhooks/{id} content_type": `{"name":"X","url":"https://crm.example.com/","content_type":"application/json"}`,

	"/v1/agents/{id}/presence indefinite": "", // the state machine keeps it
	"/v1/tokens/{id} permissions":         "", // clients use PATCH, and a PUT without it must name a role instead

	"/v1/agents/{id} standing_deputy": `{"name":"X","standing_deputy":"shared"}`,
	"/v1/agents/{id} restore":         "", // an option of one request

	"/v1/agents/{id}/calendar keep_url":    "", // an option of one request
	"/v1/agents/{id}/calendar corrections": "", // the state machine keeps it

	"/v1/conversations/{id}/team requires":   "", // the state machine keeps it
	"/v1/conversations/{id}/team attributes": "", // likewise

	"/v1/access/settings password_reset": `{"restrict_agents":false,"password_reset":true}`,

	"/v1/contacts/{id}/owner if_unknown":  "", // an option of one request
	"/v1/contacts/{id}/owner if_no_agent": "", // likewise
	"/v1/contacts/{id}/owner crm_id":      "", // the state machine keeps it
}

// firstKeptLevel is the feature level from which every field is kept. Released programs omit earlier fields to reset them.
const firstKeptLevel = 13

// listNewerFields returns the paths of the fields that a PUT must keep, or that the node keeps by itself. A list or a tree is always
// written back whole.
func listNewerFields(object reflect.Type, parents ...reflect.Type) (paths []string) {
	if object.Kind() == reflect.Pointer {
		object = object.Elem()
	}
	isTree := slices.Contains(parents, object) || object == reflect.TypeFor[store.Condition]()
	if object.Kind() != reflect.Struct || isTree {
		return nil
	}
	for _, field := range reflect.VisibleFields(object) {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		since, _ := strconv.Atoi(field.Tag.Get("since"))
		switch {
		case name == "", name == "-":
		case since >= firstKeptLevel, field.Tag.Get("keep") == "always":
			paths = append(paths, name)
		default:
			for _, inner := range listNewerFields(field.Type, append(parents, object)...) {
				paths = append(paths, name+"."+inner)
			}
		}
	}
	return paths
}

// cutField returns a JSON object without a field, and that field's value.
func cutField(text, path string) (remainder string, value any) {
	root := store.Must(strictjson.DecodeObject([]byte(text)))
	object, names := root, strings.Split(path, ".")
	for _, name := range names[:len(names)-1] {
		object, _ = object[name].(map[string]any)
	}
	value = object[names[len(names)-1]]
	delete(object, names[len(names)-1])
	return string(store.Must(json.Marshal(root))), value
}

func TestPutKeepsEveryNewerField(t *testing.T) {
	c := newClientsFixture(t, "rules", false)
	unused := maps.Clone(newerFieldSamples)
	for _, rt := range routes {
		if rt.Method != http.MethodPut || rt.BodyType == nil {
			continue
		}
		for _, field := range listNewerFields(rt.BodyType) {
			sample, hasSample := newerFieldSamples[rt.Path+" "+field]
			delete(unused, rt.Path+" "+field)
			if !hasSample {
				t.Errorf("add %q to newerFieldSamples", rt.Path+" "+field)
			} else if sample != "" {
				c.wantFieldKept(strings.Replace(rt.Path, "{id}", field, 1), field, sample)
			}
		}
	}
	if len(unused) > 0 {
		t.Errorf("no route has the fields of %v", unused)
	}
}

func (c *accessFixture) wantFieldKept(path, field, sample string) {
	put := func(body string) any {
		_, value := cutField(c.mustSend("admin", "PUT "+path+" "+body).body, field)
		return value
	}
	older, _ := cutField(sample, field)
	initial, want := put(older), put(sample)
	if reflect.DeepEqual(initial, want) {
		c.t.Errorf("PUT %s: the sample leaves %s at its default, %v", path, field, initial)
	}
	if got := put(older); !reflect.DeepEqual(got, want) {
		c.t.Errorf("PUT %s without %s: got %v, want %v", path, field, got, want)
	}
}

const ignoreFormOwners = `PATCH /v1/inboxes/new {"assignment":{"form_owners":"ignore"}}`

func TestNullResetsANewerField(t *testing.T) {
	c := newClientsFixture(t, "rules", false)
	for _, method := range []string{"PUT", "PATCH"} {
		c.mustSend("admin", `PUT /v1/inboxes/new {"name":"X"}`, ignoreFormOwners)
		c.expect("admin", method+` /v1/inboxes/new {"name":"X","assignment":{"form_owners":null}}`, http.StatusOK, `"form_owners":"use"`)
	}
}

func TestChangeSetKeepsANewerField(t *testing.T) {
	c := newClientsFixture(t, "rules", false)
	c.mustSend("admin", `PUT /v1/inboxes/new {"name":"X"}`, ignoreFormOwners, `POST /v1/changes {"changes":[
		{"method":"PUT","path":"/v1/inboxes/new/access/shared"},{"method":"PUT","path":"/v1/inboxes/new","body":{"name":"Y"}}]}`)
	c.expect("admin", `GET /v1/inboxes/new`, http.StatusOK, `"name":"Y"`, `"form_owners":"ignore"`)
}

func TestRetriedPutIsReplayedAfterANewerFieldChanged(t *testing.T) {
	c := newClientsFixture(t, "rules", false)
	for _, value := range []string{"ignore", "use"} {
		put := func(name string) testResponse {
			return c.send("admin", `PUT /v1/inboxes/new {"name":"`+name+`"}`, "Idempotency-Key", value)
		}
		put("First")
		c.mustSend("admin", `PATCH /v1/inboxes/new {"name":"Later","assignment":{"form_owners":"`+value+`"}}`)
		wantTexts(t, put("First").body, `"name":"Later"`)
		wantTexts(t, put("Other").body, string(store.KeyReused))
	}
}

func TestWebhookKeepsItsTemplateUnlessAPutNamesAPart(t *testing.T) {
	c := newClientsFixture(t, "rules", false)
	const put = `PUT /v1/webhooks/crm {"name":"CRM","url":"https://crm.example.com/"`
	const template = `,"method":"PUT","body":"{}","skip_actor":"system:admin","secret_header_values":{"X-Key":"key"}}`
	for _, empty := range []string{`"body":""`, `"body":null`, `"secret_headers":[]`, `"method":"POST"`} {
		c.mustSend("admin", put+template)
		c.expect("admin", put+`,"off":true}`, http.StatusOK, `"method":"PUT"`, `"body":"{}"`, `"skip_actor":"system:admin"`, `["X-Key"]`)
		c.expect("admin", strings.Replace(put, "crm.example", "other.example", 1)+"}", http.StatusBadRequest, "X-Key needs a value")
		c.expect("admin", put+","+empty+"}", http.StatusOK, `"body":null`, `"skip_actor":null`, "!X-Key")
	}
}

func TestInboxWithADeletedLastEntryCanBeChanged(t *testing.T) {
	c := newClientsFixture(t, "rules", false)
	c.mustSend("admin", `PUT /v1/agents/gone {"name":"G"}`, `PUT /v1/inboxes/new {"name":"X","access":[{"agent":"gone"}]}`,
		`DELETE /v1/agents/gone`)
	c.expect("admin", `PATCH /v1/inboxes/new {"name":"Y"}`, http.StatusOK, `"access":[{"agent":"gone"`)
	c.mustSend("admin", `PUT /v1/inboxes/new/access/shared`)
	c.expect("admin", `PATCH /v1/inboxes/new {"name":"Z"}`, http.StatusOK, `"access":[{"agent":"shared"`, "!gone")
	c.expect("admin", `PATCH /v1/inboxes/new {"access":[{"agent":"gone"}]}`, http.StatusUnprocessableEntity, "unknown_agent")
}

// TestKeptFieldsTable checks the table in api.md.
func TestKeptFieldsTable(t *testing.T) {
	const path, header = "manual/api.md", "`rondo apply --exact` |\n|---|---|---|\n"
	var rows []string
	for _, rt := range routes {
		if rt.Method != http.MethodPut || rt.BodyType == nil {
			continue
		}
		cells := map[bool][]string{}
		for _, field := range omitted.KeptFieldsOf(rt.BodyType) {
			cells[field.IsAlways] = append(cells[field.IsAlways], "`"+strings.Join(field.Path, ".")+"`")
		}
		if len(cells) > 0 {
			rows = append(rows, fmt.Sprintf("| `%s` | %s | %s |\n", rt.Path, strings.Join(cells[true], ", "), strings.Join(cells[false], ", ")))
		}
	}
	slices.Sort(rows)
	page := string(store.Must(os.ReadFile(path)))
	table := regexp.MustCompile(regexp.QuoteMeta(header) + `(\|.*\n)*`)
	want := table.ReplaceAllLiteralString(page, header+strings.Join(rows, ""))
	switch {
	case !table.MatchString(page):
		t.Errorf("%s has no table of kept fields", path)
	case *update:
		if err := os.WriteFile(path, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	case page != want:
		t.Errorf("%s is stale; run scripts/generate", path)
	}
}
