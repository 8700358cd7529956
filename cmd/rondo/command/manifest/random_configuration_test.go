package manifest

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm/store"
)

// A random configuration is what the cluster accepts of a series of random requests. In the JSON below, $team and the
// like stand for a random id, and $n for a random digit.

const resourcesPerKind = 4

// firstBodies has the required fields of a new resource.
var firstBodies = map[*catalog.Resource][]string{
	catalog.Schedule: {`,"zone":"UTC"`},
	catalog.Rule:     {`,"on":{"on":"rule"},"steps":[{"close":{}}]`},
	catalog.Webhook:  {`,"url":"https://crm.example.com/"`},
	catalog.Connector: {
		`,"kind":"form","inbox":"$inbox"`, `,"kind":"slack"`, `,"kind":"smtp"`, `,"kind":"chatwoot","inbox":"$inbox"`,
	},
}

var valuesByKind = map[catalog.Kind][]string{
	catalog.Text:        {`"text $n"`, `"word$n"`, `"no"`, `"007"`},
	catalog.Bool:        {`true`, `false`},
	catalog.Number:      {`0`, `$n`, `9$n`, `90$n`},
	catalog.List:        {`["b$n.example","a$n.example"]`},
	catalog.Mapping:     {`{"team":"v$n"}`, `{"a":"1","b":"true"}`},
	catalog.Counts:      {`{"$agent":$n}`},
	catalog.Agents:      {`[{"agent":"$agent"}]`, `[{"agent":"$agent"},{"agent":"$agent"}]`},
	catalog.Members:     {`[{"agent":"$agent"}]`, `[{"group":"$group"}]`, `[{"agent":"$agent","weight":3},{"group":"$group","weight":2}]`},
	catalog.Filter:      {`"assignee=$agent&status=open"`},
	catalog.Targets:     {`[{"priority":5,"within_seconds":60,"next_within_seconds":30}]`},
	catalog.WeeklyHours: {`[{"days":["mon","tue"],"from":"09:00","to":"17:30"}]`},
	catalog.DatedHours:  {`[{"date":"2090-01-02","closed":true,"name":"Off","uid":"h1"},{"date":"2090-01-03","from":"10:00","to":"12:00"}]`},
	catalog.Shifts:      {`[{"name":"early","days":["mon"],"from":"06:00","to":"14:00","agents":[{"agent":"$agent"},{"group":"$group"}]}]`},
	catalog.FallbackChain: {
		`{"to":"team","team":"$team"}`, `{"to":"team","team":"$team","after_seconds":60,"then":{"to":"agent","agent":"$agent"}}`,
		`{"to":"agent","agent":"$agent"}`,
	},
	catalog.Escalations: {
		`[{"when":"waiting","after_seconds":90,"do":"team","team":"$team","hours":"$schedule"}]`,
		`[{"when":"waiting","after_seconds":90,"do":"team","team":"$team"},{"when":"no_reply","after_seconds":99,"do":"agent","agent":"$agent"}]`,
	},
}

// patchesByKind sets the fields that accept none of valuesByKind, or only together with another field.
var patchesByKind = map[*catalog.Resource][]string{
	catalog.Agent:    {`{"email":"$agent@example.com"}`, `{"skills":["tax"],"skill_levels":{"tax":4}}`},
	catalog.Schedule: {`{"zone":"Europe/Berlin"}`},
	catalog.Team: {
		`{"time_zone":"Asia/Tokyo"}`, `{"rate":{"limit":5,"window_seconds":60}}`, `{"rate":{"period":"day","agents":{"$agent":2}}}`,
		`{"service_level":{"within_seconds":90,"hours":"$schedule"}}`,
	},
	catalog.Inbox: {
		`{"phone_region":"DE"}`, `{"reply_url":"https://crm.example.com/{phone}"}`, `{"service_level":{"within_seconds":90,"hours":"$schedule"}}`,
		`{"assignment":{"mode":"default_assignee","agent":"$agent"}}`, `{"assignment":{"mode":"rotation","team":"$team"}}`,
	},
	catalog.View: {`{"sort":"-activity"}`},
	catalog.Rule: {
		`{"on":{"on":"conversation_opened","inbox":"$inbox"},"steps":[{"assign":{"agent":"$agent"}}]}`,
		`{"steps":[{"assign":{"team":"$team"}}]}`, `{"steps":[{"wait":{"schedule":"$schedule"}},{"trigger_rule":{"rule":"$rule"}}]}`,
		`{"steps":[{"wait":{"seconds":60}},{"trigger_rule":{"rule":"$rule"}}]}`, `{"when":{"field":"contact.tags","op":"has","value":"vip"}}`,
	},
	catalog.Connector: {`{"settings":{"only_inboxes":"1=$inbox"}}`, `{"settings":{"answer_keys":"original"}}`},
	catalog.Webhook: {
		`{"types":["assignment.changed","conversation.closed"]}`, `{"types":["owner.changed"]}`, `{"skip_actor":"system:crm"}`,
		`{"url":"https://crm.example.com/{{secret}}","url_secret":"key"}`, `{"header_name":"X-Key","header_value":"key"}`,
		`{"body":"{\"text\":\"new\"}","secret_header_values":{"Authorization":"key"}}`,
	},
	catalog.Hosts:     {`{"allowed":["crm.example.com"]}`},
	catalog.Numbering: {`{"phone_region":"DE"}`},
	catalog.Criteria:  {`{"qualified":{"field":"contact.tags","op":"has","value":"lead"}}`},
	catalog.Retention: {`{"closed_days":90,"archive":"none"}`},
	catalog.Limits:    {`{"idempotency_keys":2000000,"history_mib":512}`},
}

// laterRequests change what no PUT of a whole resource does, and leave references to deleted resources.
var laterRequests = []string{
	`PUT /v1/agents/$agent/preferences {"notifications":{"assigned":{"list":false,"email":true,"slack":false}}}`,
	`POST /v1/rules/$rule/publish`, `POST /v1/rules/$rule/publish`, `POST /v1/rules/$rule/publish`, `POST /v1/rules/$rule/pause`,
	`PATCH /v1/rules/$rule {"steps":[{"set_priority":{"priority":$n}}]}`,
	`DELETE /v1/inboxes/$inbox`, `DELETE /v1/teams/$team`, `DELETE /v1/schedules/$schedule`, `DELETE /v1/rules/$rule`,
	`DELETE /v1/agents/$agent`, `DELETE /v1/agents/$agent`, `PUT /v1/inboxes/$inbox/access/$agent`,
	`PUT /v1/teams/$team/calendar {"url":"$feed","zone":"UTC","corrections":{"include":["kur $n"],"exclude":["fair $n"]}}`,
	`PUT /v1/teams/$team/calendar {"url":"$feed","zone":"Etc/GMT+$n","corrections":{"spellings":[{"agent":"$agent","name":"N$n"}]}}`,
}

type configurationDraw struct {
	*rand.Rand
	node *testNode
	ids  int // per kind
}

func configureRandomly(node *testNode, seed uint64) {
	configurationDraw{rand.New(rand.NewPCG(seed, 0)), node, resourcesPerKind}.configure()
}

// editRandomly replaces, changes and deletes the resources of a random configuration, and adds others.
func editRandomly(node *testNode, seed uint64) {
	configurationDraw{rand.New(rand.NewPCG(seed, 1)), node, resourcesPerKind + 1}.configure()
}

func (d configurationDraw) configure() {
	node := d.node
	for _, n := range catalog.ManifestResources {
		for _, i := range d.Perm(d.ids) {
			if n.SingletonField == "" && d.mayPut(n, i) {
				_ = node.send(d.fill(fmt.Sprintf(`PUT %s/%s%d {"name":"Name"%s}`, n.Path(), n.Name, i, d.pick(firstBodies[n]))))
			}
		}
	}
	for _, n := range catalog.ManifestResources {
		for range resourcesPerKind {
			d.changeFields(n)
		}
	}
	for _, request := range laterRequests {
		_ = node.send(d.fill(request))
	}
}

// mayPut excludes the edits that no export can undo: an added contact is never pruned, and so keeps any address that it takes, and
// two notifiers cannot swap their kinds.
func (d configurationDraw) mayPut(n *catalog.Resource, i int) bool {
	isEdit, isAdded := d.ids > resourcesPerKind, i >= resourcesPerKind
	if n == catalog.Calendar || n == catalog.Connector && isEdit && !isAdded { // laterRequests has the calendars
		return false
	}
	return n != catalog.Contact || !isAdded
}

func (d configurationDraw) changeFields(n *catalog.Resource) {
	if n == catalog.Calendar {
		return
	}
	request := d.fill("PATCH " + n.Path() + "/$" + n.Name)
	if n.SingletonField != "" {
		request = "PUT " + n.Path()
	}
	sometimes := func(patch string) {
		if d.IntN(2) == 0 {
			_ = d.node.send(request + " " + d.fill(patch))
		}
	}
	for _, patch := range patchesByKind[n] {
		sometimes(patch)
	}
	for _, f := range n.Fields {
		if value := d.drawValue(f); value != "" && !f.SeparateRequest {
			sometimes(string(store.Must(json.Marshal(catalog.Merge(cli.Doc{f.Pointer: json.RawMessage(d.fill(value))})))))
		}
	}
}

func (d configurationDraw) drawValue(f catalog.Field) string {
	if named, isReference := catalog.FindResource(f.CompletesFrom); isReference && f.Kind == catalog.Text {
		return `"$` + named.Name + `"`
	}
	if f.Choices != nil {
		return strconv.Quote(d.pick(f.Choices))
	}
	return d.pick(valuesByKind[f.Kind])
}

func (d configurationDraw) pick(choices []string) string {
	if len(choices) == 0 {
		return ""
	}
	return choices[d.IntN(len(choices))]
}

var randomValuePattern = regexp.MustCompile(`\$[a-z]+`)

func (d configurationDraw) fill(text string) string {
	return randomValuePattern.ReplaceAllStringFunc(text, func(name string) string {
		if name == "$feed" {
			return d.node.feedURL()
		}
		if name == "$n" {
			return strconv.Itoa(1 + d.IntN(9))
		}
		return strings.TrimPrefix(name, "$") + strconv.Itoa(d.IntN(d.ids))
	})
}
