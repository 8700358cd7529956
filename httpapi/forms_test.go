package httpapi

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/feature"
)

const leaveFormsToRules = `{"assignment":{"forms":"rules"}}`

func TestFormResponseNamesItsLead(t *testing.T) {
	h := newHandler(t, newClusterAtLatestLevel(t))
	setUpTeamAndInbox(t, h)
	doRequest(h, "PATCH", "/v1/inboxes/i", leaveFormsToRules)
	r := doRequest(h, "POST", "/v1/inboxes/i/forms", `{"id":"n1","form":"newsletter","from":{"address":"reader@example.com"}}`)
	id := regexp.MustCompile(`"decision":null,"blocked":false,"lead":"([^"]+)"`).FindStringSubmatch(r.body)
	if r.status != http.StatusCreated || id == nil {
		t.Fatalf("%d %s", r.status, r.body)
	}
	lead := doRequest(h, "GET", "/v1/conversations/"+id[1], "").body
	for _, want := range []string{`"kind":"lead"`, `"status":"closed"`, `"reason":"no_rule"`, `"assignee":null`} {
		if !strings.Contains(lead, want) {
			t.Errorf("%s lacks %s", lead, want)
		}
	}
}

func TestFormValuesAndIDs(t *testing.T) {
	h := newHandler(t, newClusterAtLatestLevel(t))
	setUpTeamAndInbox(t, h)
	submit := func(members string) testResponse {
		return doRequest(h, "POST", "/v1/inboxes/i/forms", `{"form":"demo","from":{"address":"kim@example.com"}`+members+`}`)
	}
	if r := submit(`,"id":7,"fields":{"seats":25,"price":-1.50,"trial":true,"plan":"pro","z":null}`); !strings.Contains(r.body, `{"plan":"pro","price":"-1.50","seats":"25","trial":"true"}`) {
		t.Errorf("numbers and booleans: %d %s", r.status, r.body)
	}
	if r := submit(`,"fields":{"plan": null}`); !strings.Contains(r.body, `"plan":"pro"`) {
		t.Errorf("a null field is not absent: %d %s", r.status, r.body)
	}
	if r := submit(`,"fields":{"list":[1,"b"],"plan":""}`); !strings.Contains(r.body, `{"list":"1, b","price"`) {
		t.Errorf("a list and an empty value: %d %s", r.status, r.body)
	}
	for i, replayed := range []bool{false, false, false, true} {
		r := submit([]string{"", "", `,"id":8`, `,"id":"8"`}[i])
		if r.status >= 300 || (r.header.Get("Idempotency-Replayed") != "") != replayed {
			t.Errorf("submission %d: %d %v", i, r.status, r.header)
		}
	}
}

func leadPathOf(t *testing.T, r testResponse) string {
	t.Helper()
	id := regexp.MustCompile(`"lead":"([^"]+)"`).FindStringSubmatch(r.body)
	if id == nil {
		t.Fatalf("no lead: %d %s", r.status, r.body)
	}
	return "/v1/conversations/" + id[1]
}

func TestCustomerTextIsCleaned(t *testing.T) {
	h := newHandler(t, newClusterAtLatestLevel(t))
	setUpTeamAndInbox(t, h)
	message := strings.Repeat("é", 4000)
	r := doRequest(h, "POST", "/v1/inboxes/i/forms", `{"id":"s1","form":"Contact us","region":"United States","tags":["Trade fair"],
"from":{"address":"kim@example.com\n","name":"Kim\nPark"},"fields":{"Your message":"Hi,\r\n`+message+`","会社":"Acme","blank":""}}`)
	wantTexts(t, r.body, `"name":"Kim Park"`, `["kim@example.com"]`, `"region":"United-States"`, `["Trade-fair"]`, `"Your-message":"Hi, é`,
		"text_shortened", "name_respelled", "value_omitted")
	wantTexts(t, doRequest(h, "GET", leadPathOf(t, r), "").body, `{"id":"s1","form":"Contact-us","inbox":"i"`,
		`"answers":{"Your message":"Hi,\n`+message+`","会社":"Acme"}`, "!shortened")

	for _, address := range []string{"n/a", "n/a", "", " - ", strings.Repeat("a", 300)} {
		r := doRequest(h, "POST", "/v1/inboxes/i/forms", `{"form":"f","from":{"address":"`+address+`"}}`)
		wantTexts(t, fmt.Sprint(r.status, " ", r.body), "201 ", `"addresses":[]`, "value_omitted")
	}
	from := `"from":{"address":"+15550111","name":"Lou\n` + message + `"}`
	wantTexts(t, doRequest(h, "POST", "/v1/inboxes/i/messages", `{"id":"m1",`+from+`}`).body, `"opened":true`, "text_shortened")
	wantTexts(t, doRequest(h, "POST", "/v1/conversations", `{"inbox":"i","attributes":{"subject":"a\nb"},`+from+`}`).body, `"subject":"a b"`)
	wantTexts(t, doRequest(h, "PUT", "/v1/teams/t", `{"name":"a\nb"}`).body, "control characters are not allowed")
}

func TestSubmissionIDsAcrossFormsAndTheUpgrade(t *testing.T) {
	m := newClusterAtLatestLevel(t)
	m.state.FeatureLevel = feature.SubmissionIDsPerForm.Level() - 1
	h := newHandler(t, m)
	setUpTeamAndInbox(t, h)
	submit := func(id, form, address, want string) {
		t.Helper()
		body := fmt.Sprintf(`{"id":%q,"form":%q,"from":{"address":%q},"fields":{"A b":"c\nd"}}`, id, form, address)
		r := doRequest(h, "POST", "/v1/inboxes/i/forms", body)
		if got := fmt.Sprint(r.status, r.header["Idempotency-Replayed"]); got != want {
			t.Errorf("%s: got %s, want %s: %s", body, got, want, r.body)
		}
		if r.status == http.StatusUnprocessableEntity {
			wantTexts(t, r.body, "give each submission a unique id")
		}
	}
	submit("1", "demo", "a@example.com", "201 []")
	submit("2", "demo", "n/a", "201 []")
	m.state.FeatureLevel++
	submit("1", "quote", "b@example.com", "201 []")
	submit("1", "demo", "a@example.com", "201 [true]")
	submit("2", "demo", "n/a", "201 [true]")
	submit("1", "quote", "b@example.com", "201 [true]")
	submit("1", "quote", "c@example.com", "422 []")
	submit("3", "demo", "d@example.com", "201 []")
	submit("3", "demo", "e@example.com", "422 []")
	submit("3", "quote", "e@example.com", "201 []")
	wantTexts(t, doRequest(h, "GET", "/v1/operations/3?form_inbox=i", "").body, `"committed"`)
	wantTexts(t, doRequest(h, "GET", "/v1/operations/3?form_inbox=i&form=quote", "").body, `"committed"`, `"key":"3"`)
	wantTexts(t, doRequest(h, "GET", "/v1/operations/3?form_inbox=i&form=other", "").body, `"operation_unknown"`)
}

// newLeadFromTwoInboxes returns the path of a lead of ana's with a submission to the inbox web, whose access list
// names only ana, and a later one to sms.
func newLeadFromTwoInboxes(t *testing.T) (securedAPI, string) {
	t.Helper()
	g := newSecuredAPIWithIntegrationTokens(t)
	g.mustRequest(t, "admin", "PUT", "/v1/inboxes/web", `{"name":"Web","access":[{"agent":"ana"}],"assignment":{"forms":"rules"}}`)
	g.mustRequest(t, "admin", "PATCH", "/v1/inboxes/sms", leaveFormsToRules)
	g.mustRequest(t, "admin", "PUT", "/v1/rules/forms", assignFormsRule)
	g.mustRequest(t, "admin", "POST", "/v1/rules/forms/publish", "")
	for id, token := range map[string]string{"web": `"role":"integration","inboxes":["web"]`, "ben": `"agent":"ben"`} {
		g.secrets[id] = g.secretOf(t, g.mustRequest(t, "admin", "PUT", "/v1/tokens/"+id, `{"name":"X",`+token+`}`))
	}
	const form = `{"id":"%s-id","form":"f","from":{"address":"kim@example.com"},"fields":{"message":"%[1]s-answer"}}`
	lead := leadPathOf(t, g.request("web", "POST", "/v1/inboxes/web/forms", fmt.Sprintf(form, "web")))
	wantTexts(t, g.request("scoped", "GET", lead, "").body, `"not_found"`)
	wantTexts(t, g.request("scoped", "GET", "/v1/conversations", "").body, `"items":[]`)
	g.mustRequest(t, "admin", "PATCH", "/v1/inboxes/web", `{"access":[]}`) // a submission joins only while the lists are the same
	g.mustRequest(t, "scoped", "POST", "/v1/inboxes/sms/forms", fmt.Sprintf(form, "sms"))
	g.mustRequest(t, "admin", "PATCH", "/v1/inboxes/web", `{"access":[{"agent":"ana"}]}`)
	return g, lead
}

func TestSubmissionsFollowAccessRights(t *testing.T) {
	g, lead := newLeadFromTwoInboxes(t)
	for token, texts := range map[string][]string{
		"admin":  {"web-answer", "sms-answer", `"form_inboxes":["web","sms"]`},
		"web":    {"web-answer", "!sms"},
		"scoped": {"sms-answer", "!web"},
	} {
		wantTexts(t, g.request(token, "GET", lead, "").body, texts...)
		wantTexts(t, g.request(token, "GET", "/v1/conversations", "").body, `"kind":"lead"`, `!"answers"`, texts[1])
	}
	wantTexts(t, g.request("ben", "GET", lead, "").body, `"not_found"`) // the lead belongs to its first inbox
	wantTexts(t, g.request("ben", "GET", "/v1/conversations?inbox=sms", "").body, `"items":[]`)
	wantTexts(t, g.request("admin", "GET", "/v1/conversations?inbox=sms&sort=-activity", "").body, `"kind":"lead"`)
	wantTexts(t, g.request("admin", "GET", "/v1/conversations/count?inbox=sms,web", "").body, `"count":1`)
	wantTexts(t, g.request("scoped", "PUT", lead+"/assignee", `{"agent":"ben"}`).body, "outside its scope")
	g.mustRequest(t, "web", "PUT", lead+"/assignee", `{"agent":"ben"}`)
	wantTexts(t, g.request("ben", "GET", lead, "").body, "sms-answer", "!web-answer")
}
