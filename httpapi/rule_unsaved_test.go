package httpapi

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/rondohq/rondo/httpapi/internal/rules"
)

// TestUnsavedRuleLintAndTest checks that an unsaved rule is linted and tested as if it were saved, and that
// nothing is stored.
func TestUnsavedRuleLintAndTest(t *testing.T) {
	h := newHandler(t, newFakeCluster(t))
	for _, put := range [][2]string{
		{"/v1/inboxes/i", `{"name":"I"}`}, {"/v1/inboxes/j", `{"name":"J"}`}, {"/v1/agents/ana", `{"name":"Ana"}`},
		{"/v1/contacts/vip", `{"name":"V","tags":["vip"]}`}, {"/v1/contacts/ben", `{"name":"Ben"}`},
	} {
		if r := doRequest(h, "PUT", put[0], put[1]); r.status != 201 {
			t.Fatalf("%s: %d %s", put[0], r.status, r.body)
		}
	}
	for n := range rules.MaxTestedConversations + 1 { // one more than the limit, so the first is left out
		contact := []string{"ben", "vip"}[n%2]
		if r := doRequest(h, "POST", "/v1/conversations", fmt.Sprintf(`{"id":"c%d","inbox":"i","contact":%q}`, n, contact)); r.status != 201 {
			t.Fatalf("conversation %d: %d %s", n, r.status, r.body)
		}
	}
	const rule = `{"name":"R","on":{"on":"conversation_opened"},"when":{"field":"contact.vip","op":"is","value":"true"},"steps":[
		{"branch":{"if":{"field":"conversation.inbox","op":"is","value":"j"},"then":[{"close":{}}],"else":[{"assign":{"agent":"%s"}}]}},
		{"wait":{"seconds":5}},{"close":{}}]}`
	var tried rules.UnsavedRuleTestView
	r := doRequest(h, "POST", "/v1/rules/r/try", fmt.Sprintf(rule, "ana"))
	if err := json.Unmarshal([]byte(r.body), &tried); err != nil || r.status != 200 || len(tried.Items) != rules.MaxTestedConversations {
		t.Fatalf("tried on %d (%v): %d %.300s", len(tried.Items), err, r.status, r.body)
	}
	if got := tried.Items[0]; got.Conversation != "c100" || got.Answers || got.Pointer == nil || *got.Pointer != "/when" || len(got.Steps) != 0 {
		t.Errorf("the newest, whose customer is no VIP: %+v", got)
	}
	if got := tried.Items[1]; !got.Answers || strings.Join(got.Steps, " ") != "/steps/0/branch/else/0 /steps/1" {
		t.Errorf("the one before, whose customer is: %+v", got)
	}
	r = doRequest(h, "POST", "/v1/rules/r/lint", fmt.Sprintf(rule, "nobody"))
	if r.status != 200 || !strings.Contains(r.body, `"publishable":false`) || !strings.Contains(r.body, `"pointer":"/steps/0/branch/else/0/assign/agent"`) {
		t.Errorf("a rule that names nobody: %d %s", r.status, r.body)
	}
	if r = doRequest(h, "POST", "/v1/rules/r/lint", `{"name":"R","on":{"on":"no_reply"}}`); r.status != 400 || !strings.Contains(r.body, `"pointer":"/on/for_seconds"`) {
		t.Errorf("a rule whose form is wrong: %d %s", r.status, r.body)
	}
	if r = doRequest(h, "GET", "/v1/rules", ""); !strings.Contains(r.body, `"items":[]`) {
		t.Errorf("something was kept: %s", r.body)
	}
}

// TestRuleActivity checks that each run is counted once, however often the activity is requested.
func TestRuleActivity(t *testing.T) {
	h := newHandler(t, newFakeCluster(t))
	for _, req := range [][3]string{
		{"PUT", "/v1/inboxes/i", `{"name":"I"}`}, {"PUT", "/v1/contacts/ben", `{"name":"Ben"}`},
		{"PUT", "/v1/rules/r", `{"name":"R","on":{"on":"conversation_opened"},"steps":[{"set_priority":{"priority":3}}]}`},
		{"POST", "/v1/rules/r/publish", ""},
	} {
		if r := doRequest(h, req[0], req[1], req[2]); r.status >= 300 {
			t.Fatalf("%s: %d %s", req[1], r.status, r.body)
		}
	}
	if r := doRequest(h, "GET", "/v1/rule-activity", ""); !strings.Contains(r.body, `"items":[]`) {
		t.Errorf("before anything happened: %s", r.body)
	}
	for n := 1; n <= 3; n++ {
		doRequest(h, "POST", "/v1/conversations", fmt.Sprintf(`{"id":"c%d","inbox":"i","contact":"ben"}`, n))
		if r := doRequest(h, "GET", "/v1/rule-activity", ""); !strings.Contains(r.body, fmt.Sprintf(`"rule":"r","ran":%d,`, n)) {
			t.Errorf("after %d: %s", n, r.body)
		}
	}
}
