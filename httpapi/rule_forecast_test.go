package httpapi

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm"
)

func largeCompanyRule(form string, employees int) string {
	return fmt.Sprintf(`{"name":"Large","on":{"on":"form_submitted","form":%q},"steps":[{"assign":{"team":"large"}}],
		"when":{"field":"contact.field.employees","op":"at_least","value":"%d","read_as":"number"}}`, form, employees)
}

func newCompanySizeAPI(t *testing.T) (g securedAPI, submit func(employees string) (lead string)) {
	g = newSecuredAPIWithIntegrationTokens(t)
	g.mustRequest(t, "admin", "PUT", "/v1/teams/large", `{"name":"Large","members":[{"agent":"ben"}]}`)
	g.mustRequest(t, "admin", "PATCH", "/v1/inboxes/sms", `{"assignment":{"forms":"assign"}}`)
	count := 0
	return g, func(employees string) string {
		count++
		body := fmt.Sprintf(`{"form":"demo","from":{"address":"a@firm%d.example"},"fields":{"employees":%q}}`, count, employees)
		return leadPathOf(t, g.request("admin", "POST", "/v1/inboxes/sms/forms", body))
	}
}

func TestRuleTestShowsTheDifference(t *testing.T) {
	g, submit := newCompanySizeAPI(t)
	for _, employees := range []string{"1,000", "500+", "80", "80", "many"} {
		submit(employees)
	}
	g.mustRequest(t, "admin", "POST", "/v1/inboxes/sms/messages", `{"id":"m","from":{"address":"kim@example.com"}}`)
	try := func(rule string) string { return g.request("admin", "POST", "/v1/rules/large/try", rule).body }
	wantTexts(t, try(largeCompanyRule("demo", 500)),
		`"moves":[{"inbox":"sms","from":{"kind":"team","id":"sales"},"to":{"kind":"team","id":"large"},"count":2}],"unchanged":3`,
		`"value":"80","count":2`, `"value":"many","unreadable_as":"number","count":1`)
	wantTexts(t, try(largeCompanyRule("Demo", 500)), `"moves":[]`, `!"answers":true`, `{"field":"form","value":"demo","count":5}`)
	wantTexts(t, try(`{"name":"R","on":{"on":"conversation_closed"},"steps":[]}`), `"difference":null`)

	g.mustRequest(t, "admin", "PUT", "/v1/rules/first", `{"name":"First","on":{"on":"form_submitted"},"steps":[]}`)
	g.mustRequest(t, "admin", "POST", "/v1/rules/first/publish", "")
	wantTexts(t, try(largeCompanyRule("demo", 500)), `"moves":[]`, `"hidden":[{"rule":"first","count":2}]`)
}

func TestTimelineShowsAMissUntilTheContactIsErased(t *testing.T) {
	g, submit := newCompanySizeAPI(t)
	publish := func(employees int) {
		g.mustRequest(t, "admin", "PUT", "/v1/rules/large", largeCompanyRule("demo", employees))
		g.mustRequest(t, "admin", "POST", "/v1/rules/large/publish", "")
	}
	read := func(path string) string { return g.request("admin", "GET", path, "").body }
	publish(500)
	lead := submit("dozens")
	publish(700)
	wantTexts(t, read(lead+"/story"), "Not matched: rule Large", "as a number at least 500", "cannot be read as a number",
		`"values":[{"field":"contact.field.employees","value":"dozens","unreadable_as":"number"}]`)
	wantTexts(t, read("/v1/decisions?explain=text"), `"rules_missed":[{"rule":"large"`, "!dozens")

	_, contact, _ := strings.Cut(read(lead), `"contact":"`)
	contact, _, _ = strings.Cut(contact, `"`)
	g.mustRequest(t, "admin", "POST", "/v1/contacts/"+contact+"/erase", "")
	wantTexts(t, read(lead+"/story"), "at least 500", "!dozens")
	wantTexts(t, read("/v1/form-questions"), `"items":[]`)
	wantTexts(t, g.request("admin", "POST", "/v1/rules/large/try", largeCompanyRule("demo", 500)).body, "!dozens")
}

func TestMissedValuesNeedAccessToTheAnswers(t *testing.T) {
	g := newSecuredAPIWithIntegrationTokens(t)
	g.mustRequest(t, "admin", "PUT", "/v1/teams/large", `{"name":"Large","members":[{"agent":"ben"}]}`)
	g.mustRequest(t, "admin", "PUT", "/v1/inboxes/web", `{"name":"Web","assignment":{"forms":"rules"}}`)
	g.mustRequest(t, "admin", "PATCH", "/v1/inboxes/sms", leaveFormsToRules)
	rule := strings.Replace(largeCompanyRule("demo", 500), `"team":"large"`, `"team":"large","keep_open":true`, 1)
	g.mustRequest(t, "admin", "PUT", "/v1/rules/large", rule)
	g.mustRequest(t, "admin", "POST", "/v1/rules/large/publish", "")
	const form = `{"form":"demo","from":{"address":"a@firm.example"},"fields":{"employees":%q}}`
	lead := leadPathOf(t, g.request("admin", "POST", "/v1/inboxes/web/forms", fmt.Sprintf(form, "dozens")))
	g.mustRequest(t, "admin", "POST", "/v1/inboxes/sms/forms", fmt.Sprintf(form, "few"))
	wantTexts(t, g.request("admin", "GET", lead+"/story", "").body, "dozens")
	wantTexts(t, g.request("scoped", "GET", lead+"/story", "").body, "Not matched: rule Large", "!dozens")
	wantTexts(t, g.request("scoped", "GET", "/v1/form-questions", "").body, "few", "!dozens", "!web")
	wantTexts(t, g.request("scoped", "POST", "/v1/rules/large/try", rule).body, `"cannot_tell":"text"`, "!dozens")
}

func TestComparedValuesNeedPermission(t *testing.T) {
	g, submit := newCompanySizeAPI(t)
	rule := largeCompanyRule("demo", 500)
	g.mustRequest(t, "admin", "PUT", "/v1/rules/large", rule)
	g.mustRequest(t, "admin", "POST", "/v1/rules/large/publish", "")
	lead := submit("dozens")
	trial := fmt.Sprintf(`{"conversation":%q}`, strings.TrimPrefix(lead, "/v1/conversations/"))
	onOpening := strings.Replace(rule, `"on":"form_submitted","form":"demo"`, `"on":"conversation_opened"`, 1)
	onClosing := strings.Replace(onOpening, "conversation_opened", "conversation_closed", 1)
	var others []string
	for _, info := range fsm.Permissions() {
		name := string(info.Permission)
		if strings.HasSuffix(name, ".read") && name != "conversations.read" && name != "contacts.read" {
			others = append(others, name)
		}
	}
	const conversations, contacts = `,"conversations.read"`, `,"contacts.read"`
	for i, added := range []string{"", conversations, contacts, conversations + contacts} {
		token := fmt.Sprintf(`{"name":"Reader","permissions":["%s"%s]}`, strings.Join(others, `","`), added)
		g.secrets["reader"] = g.secretOf(t, g.mustRequest(t, "admin", "PUT", fmt.Sprint("/v1/tokens/reader", i), token))
		readsAnswers, readsContacts := strings.Contains(added, conversations), strings.Contains(added, contacts)
		for _, c := range []struct {
			method, path, body string
			want               bool
		}{
			{"GET", lead + "/story", "", readsAnswers},
			{"GET", lead + "/story?text", "", readsAnswers},
			{"GET", "/v1/form-questions", "", readsAnswers},
			{"POST", "/v1/rules/large/try", rule, readsAnswers && readsContacts},
			{"POST", "/v1/rules/large/try", onOpening, readsAnswers && readsContacts},
			{"POST", "/v1/rules/large/try", onClosing, readsContacts}, // the answer is also a field of the contact
			{"POST", "/v1/rules/large/test", trial, readsContacts},
			{"GET", "/v1/rules/large/lint", "", false},
			{"GET", "/v1/decisions?explain=text", "", false},
		} {
			body := g.mustRequest(t, "reader", c.method, c.path, c.body).body
			if got := strings.Contains(body, "dozens"); got != c.want {
				t.Errorf("%s %s with%s: shows the answer %t, want %t: %s", c.method, c.path, added, got, c.want, body)
			}
		}
	}
}

func TestOtherFormsAreNoMissedValues(t *testing.T) {
	g, submit := newCompanySizeAPI(t)
	submit("80")
	g.mustRequest(t, "admin", "POST", "/v1/inboxes/sms/forms", `{"form":"newsletter","from":{"address":"a@other.example"}}`)
	byCondition := `{"name":"R","on":{"on":"form_submitted"},"steps":[],"when":{"field":"form","op":"is","value":"demo"}}`
	try := func(rule string) string { return g.mustRequest(t, "admin", "POST", "/v1/rules/large/try", rule).body }
	wantTexts(t, try(largeCompanyRule("demo", 500)), `"value":"80"`, `!"value":"newsletter","count"`)
	wantTexts(t, try(byCondition), `!"value":"newsletter","count"`)
	wantTexts(t, try(strings.Replace(byCondition, "demo", "dmeo", 1)), `{"field":"form","value":"demo","count":1}`)
}

func TestTakeoverIsReportedOnce(t *testing.T) {
	g, _ := newCompanySizeAPI(t)
	g.mustRequest(t, "admin", "PUT", "/v1/inboxes/web", `{"name":"Web","assignment":{"mode":"rotation","team":"large"}}`)
	g.mustRequest(t, "admin", "PUT", "/v1/rules/all", `{"name":"All","on":{"on":"conversation_opened"},"steps":[{"assign":{"team":"large"}}]}`)
	wantTexts(t, g.mustRequest(t, "admin", "POST", "/v1/rules/all/publish", "").body, "takes_over_inbox", "!pause the rule")
	wantTexts(t, g.mustRequest(t, "admin", "GET", "/v1/ineffective-settings", "").body, "overridden_by_rule")
	g.mustRequest(t, "admin", "PATCH", "/v1/rules/all", `{"on":{"inbox":"sms"}}`)
	wantTexts(t, g.mustRequest(t, "admin", "POST", "/v1/rules/all/publish", "").body, "!takes_over_inbox", "pause the rule")
}

func TestOnlySeparateValuesFormAList(t *testing.T) {
	p := newFormFixture(t, "")
	p.mustPut(t, "/v1/rules/forms", `{"name":"Forms","on":{"on":"form_submitted"},"steps":[{"assign":{"team":"sales"}}],
		"when":{"field":"contact.field.topics","op":"is","value":"Demo","read_as":"list"}}`)
	doRequest(p, "POST", "/v1/rules/forms/publish", "")
	wantMatch := func(topics string, want bool) {
		t.Helper()
		newest := doRequest(p, "GET", "/v1/conversations?sort=-opened_at&limit=1", "").body
		if got := strings.Contains(newest, `"assignee":"chris"`); got != want {
			t.Errorf("%s: matched %t, want %t", topics, got, want)
		}
	}
	for i, c := range []struct {
		form, json string
		want       bool
	}{
		{"topics=Pricing&topics=Demo", `["Pricing","Demo"]`, true},
		{"topics=Pricing,+Demo", `"Pricing, Demo"`, false},
		{"topics=Sales,+EMEA&topics=Demo", `["Sales, EMEA","Demo"]`, true},
		{"topics=Demo,+online&topics=Pricing", `["Demo, online","Pricing"]`, false},
	} {
		p.sendForm("POST", fmt.Sprintf("email=a@form%d.example&%s", i, c.form))
		wantMatch(c.form, c.want)
		body := fmt.Sprintf(`{"form":"f","from":{"address":"a@api%d.example"},"fields":{"topics":%s}}`, i, c.json)
		doRequest(p, "POST", "/v1/inboxes/support/forms", body)
		wantMatch(c.json, c.want)
	}
}

func TestReadingsWaitForTheUpgrade(t *testing.T) {
	m := newFakeCluster(t)
	m.state.FeatureLevel = 14
	h := newHandler(t, m)
	setUpTeamAndInbox(t, h)
	wantTexts(t, doRequest(h, "GET", "/v1/rules/fields", "").body, "!readings")
	wantTexts(t, doRequest(h, "GET", "/v1/rules/templates/language-teams?languages=de%3Dt", "").body, "starts_with", "!read_as")
	form := `{"form":"f","from":{"address":"a@firm.example"},"fields":{"topics":"Pricing, Demo"}}`
	if r := doRequest(h, "POST", "/v1/inboxes/i/forms", form); r.status >= http.StatusMultipleChoices {
		t.Errorf("a form with a comma: %d %s", r.status, r.body)
	}
}

func TestReplacedConditionInheritsNoReading(t *testing.T) {
	g, _ := newCompanySizeAPI(t)
	g.mustRequest(t, "admin", "PUT", "/v1/rules/large", largeCompanyRule("demo", 500))
	rule := `{"name":"R","on":{"on":"form_submitted"},"when":{"field":"contact.field.plan","op":"is","value":"5"},"steps":[]}`
	wantTexts(t, g.request("admin", "PUT", "/v1/rules/large", rule).body, "contact.field.plan", "!read_as")
}

func TestPutWarnsOfADroppedReading(t *testing.T) {
	g, _ := newCompanySizeAPI(t)
	const typed = `{"field":"contact.field.size","op":"is","value":"5"}`
	const read = `{"field":"contact.field.size","op":"is","value":"5","read_as":"number"}`
	const otherField = `{"field":"contact.field.plan","op":"is","value":"5"}`
	for _, test := range []struct{ before, after, want string }{
		{read, typed, "reading_removed"},
		{read, read, "!reading_removed"},
		{typed, typed, "!reading_removed"},
		{typed, read, "!reading_removed"},
		{read, otherField, "!reading_removed"},
		{strings.Replace(read, `"is"`, `"at_least"`, 1), strings.Replace(typed, `"is"`, `"at_least"`, 1), "!reading_removed"},
	} {
		for _, format := range []string{
			`{"name":"R","on":{"on":"form_submitted"},"when":%s,"steps":[]}`,
			`{"name":"R","on":{"on":"form_submitted"},"steps":[{"branch":{"if":%s,"then":[{"close":{}}]}}]}`,
		} {
			g.mustRequest(t, "admin", "PUT", "/v1/rules/r", fmt.Sprintf(format, test.before))
			wantTexts(t, g.request("admin", "PUT", "/v1/rules/r", fmt.Sprintf(format, test.after)).body, `"revision"`, test.want)
		}
	}
}

func TestFormQuestionsAreThoseThatRulesCanTest(t *testing.T) {
	p := newFormFixture(t, "")
	p.sendForm("POST", "email=a@one.example&message=Hello&Firma=Acme&Company+size=1,000&Land=Deutschland&topics=Demo&topics=Sales,+EMEA")
	p.sendForm("POST", "email=a@two.example&Company+size=80&topics=Demo&blank=&%E4%BA%BA=5")
	wantTexts(t, doRequest(p, "GET", "/v1/form-questions", "").body,
		`{"field":"contact.field.Company-size","label":"Company size","read_as":"number"`,
		`"label":"Land","read_as":"country"`, `"field":"contact.field.company","label":"Firma"`,
		`[{"value":"Demo","count":2},{"value":"Sales, EMEA","count":1}]`, "!example", "!Hello", "!blank", "!人")

	for i := range 25 {
		p.sendForm("POST", fmt.Sprintf("email=a@firm%d.example&seats=%[1]d&a%[1]d=x&b%[1]d=x&c%[1]d=x&d%[1]d=x", i))
	}
	body := doRequest(p, "GET", "/v1/form-questions", "").body
	wantTexts(t, body, `"items":[{"field":"contact.field.seats"`, `{"value":"5","count":1}]`, `!"value":"4"`)
	if got := strings.Count(body, `"field"`); got != 100 {
		t.Errorf("got %d questions, want 100", got)
	}
}

func TestConditionalRuleThatIgnoresSharesIsReported(t *testing.T) {
	g, _ := newCompanySizeAPI(t)
	g.mustRequest(t, "admin", "PUT", "/v1/teams/large",
		`{"name":"Large","members":[{"agent":"ben","weight":2},{"agent":"ana"}],"rotation":{"strategy":"weighted"}}`)
	for _, c := range []struct{ step, want string }{
		{`"team":"large","strategy":"round_robin"`, "overridden_by_rule"},
		{`"team":"large"`, "!overridden_by_rule"},
	} {
		g.mustRequest(t, "admin", "PUT", "/v1/rules/large", strings.Replace(largeCompanyRule("demo", 500), `"team":"large"`, c.step, 1))
		g.mustRequest(t, "admin", "POST", "/v1/rules/large/publish", "")
		wantTexts(t, g.mustRequest(t, "admin", "GET", "/v1/ineffective-settings", "").body, c.want)
	}
}
