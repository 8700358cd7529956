package fsm

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func fieldErrorsOf(t testing.TB, body string) string {
	t.Helper()
	var b store.RuleBody
	if err := json.Unmarshal([]byte(body), &b); err != nil {
		t.Fatalf("%s: %v", body, err)
	}
	var check store.Checker
	b.Check(&check, "")
	var fieldErrors []string
	for _, f := range check.Fields {
		fieldErrors = append(fieldErrors, f.Pointer+" "+f.Code)
	}
	return strings.Join(fieldErrors, " ")
}

// TestTriggerValidationErrors: what does not belong to a trigger is refused.
func TestTriggerValidationErrors(t *testing.T) {
	for on, want := range map[string]string{
		`{}`:                                                         "/on/on required",
		`{"on":"conversation_open"}`:                                 "/on/on unknown_value",
		`{"on":"rule","inbox":"sms"}`:                                "/on/inbox unexpected",
		`{"on":"tag_applied","tag":"a"}`:                             "",
		`{"on":"tag_applied","form":"a"}`:                            "/on/form unexpected",
		`{"on":"no_reply"}`:                                          "/on/for_seconds required",
		`{"on":"no_reply","for_seconds":2592001}`:                    "/on/for_seconds out_of_range",
		`{"on":"no_reply","for_seconds":60,"inbox":"a b"}`:           "/on/inbox characters",
		`{"on":"presence_changed","status":"gone"}`:                  "/on/status unknown_value",
		`{"on":"schedule_opened","team":"t"}`:                        "/on/schedule required",
		`{"on":"schedule_opened","schedule":"h"}`:                    "/on required",
		`{"on":"shift_ended","schedule":"h","shift":"early"}`:        "",
		`{"on":"conversation_opened","for_seconds":5,"status":"up"}`: "/on/status unexpected /on/for_seconds unexpected /on/status unknown_value",
	} {
		if got := fieldErrorsOf(t, `{"on":`+on+`}`); got != want {
			t.Errorf("%s: %q, want %q", on, got, want)
		}
	}
}

// TestStepValidationErrors: each fault of a step stands at its node.
func TestStepValidationErrors(t *testing.T) {
	for step, want := range map[string]string{
		`{}`:                                  " required",
		`{"close":{},"jump":{"to":"a"}}`:      "/jump ambiguous",
		`{"label":"a b","close":{}}`:          "/label characters",
		`{"assign":{}}`:                       "/assign required",
		`{"assign":{"agent":"a","team":"t"}}`: "/assign/team ambiguous",
		`{"assign":{"agent":"a","strategy":"least_open"}}`:                "/assign/strategy unexpected",
		`{"assign":{"team":"t","strategy":"random"}}`:                     "/assign/strategy unknown_value",
		`{"assign":{"nobody":true,"only_available":true}}`:                "/assign/only_available unexpected",
		`{"assign":{"owner":true,"within_seconds":5}}`:                    "/assign/within_seconds unexpected",
		`{"assign":{"nobody":true,"otherwise":[{"close":{}}]}}`:           "/assign/otherwise unexpected",
		`{"assign":{"team":"t","requires":{"skill":"a b"}}}`:              "/assign/requires/skill characters",
		`{"assign":{"team":"t","match":["language","shoe","language"]}}`:  "/assign/match too_many",
		`{"assign":{"team":"t","match":["language","language"]}}`:         "/assign/match/1 duplicate",
		`{"assign":{"team":"t","fewer_than":10001}}`:                      "/assign/fewer_than out_of_range",
		`{"assign":{"team":"t","within_seconds":5,"otherwise":[{}]}}`:     "/assign/otherwise/0 required",
		`{"add_tag":{"tag":"","of":"team"}}`:                              "/add_tag/tag required /add_tag/of unknown_value",
		`{"set_field":{"field":"a b"}}`:                                   "/set_field/field characters",
		`{"set_priority":{"priority":10}}`:                                "/set_priority/priority out_of_range",
		`{"move":{"inbox":"a","team":"b"}}`:                               "/move/team ambiguous",
		`{"send_assignment_message":{"template":"{{contact.phone}}"}}`:    "/send_assignment_message/template unknown_field",
		`{"add_comment":{}}`:                                              "/add_comment/note required",
		`{"notify":{}}`:                                                   "/notify required",
		`{"follow":{}}`:                                                   "/follow/agent required",
		`{"snooze":{}}`:                                                   "/snooze/seconds required",
		`{"branch":{}}`:                                                   "/branch/if required /branch required",
		`{"branch":{"if":{"all":[{"field":"x"}]},"else":[{"close":{}}]}}`: "/branch/if/all/0/field unknown_field",
		`{"wait":{}}`: "/wait required",
		`{"wait":{"seconds":5,"until":"opened"}}`:                          "/wait/until unexpected",
		`{"wait":{"schedule":"h","until":"noon"}}`:                         "/wait/until unknown_value",
		`{"jump":{"to":"nowhere"}}`:                                        "/jump/to unknown_label",
		`{"label":"here","jump":{"to":"here"}}`:                            "",
		`{"trigger_rule":{}}`:                                              "/trigger_rule/rule required",
		`{"webhook":{"url":"https://example.com:8443/a?b=c","retries":5}}`: "",
		`{"webhook":{"url":"ftp://example.com"}}`:                          "/webhook/url url",
		`{"webhook":{"url":"https://u:p@example.com"}}`:                    "/webhook/url url",
		`{"webhook":{"url":"https://example.com:0/"}}`:                     "/webhook/url url",
		`{"webhook":{"url":"https:///x"}}`:                                 "/webhook/url url",
		`{"webhook":{"url":"https://a/ b"}}`:                               "/webhook/url characters",
		`{"webhook":{"url":"https://a","timeout_seconds":61,"retries":6}}`: "/webhook/timeout_seconds out_of_range /webhook/retries out_of_range",
		`{"webhook":{"url":"https://a","save":{"plan":""}}}`:               "/webhook/save/plan required",
	} {
		want = strings.TrimSpace(strings.ReplaceAll(" "+want, " /", " /steps/0/"))
		if want == "required" {
			want = "/steps/0 required"
		}
		if got := fieldErrorsOf(t, `{"on":{"on":"rule"},"steps":[`+step+`]}`); got != want {
			t.Errorf("%s: %q, want %q", step, got, want)
		}
	}
	if got := fieldErrorsOf(t, `{"on":{"on":"rule"},"steps":[{"label":"a","close":{}},{"label":"a","close":{}}]}`); got != "/steps/1/label duplicate" {
		t.Error(got)
	}
}

func TestRuleLimits(t *testing.T) {
	nested := func(n int) string {
		step := `{"close":{}}`
		for range n - 1 {
			step = `{"branch":{"if":{"field":"form","op":"set"},"then":[` + step + `]}}`
		}
		return step
	}
	for n, want := range map[int]string{store.MaxStepDepth: "", store.MaxStepDepth + 1: "/steps/0" + strings.Repeat("/branch/then/0", store.MaxStepDepth-1) + "/branch/then too_deep"} {
		if got := fieldErrorsOf(t, `{"on":{"on":"rule"},"steps":[`+nested(n)+`]}`); got != want {
			t.Errorf("%d deep: %q", n, got)
		}
	}
	for n, want := range map[int]string{store.MaxSteps: "", store.MaxSteps + 1: "/steps too_many"} {
		steps := strings.Repeat(`{"close":{}},`, n-1) + `{"close":{}}`
		if got := fieldErrorsOf(t, `{"on":{"on":"rule"},"steps":[`+steps+`]}`); got != want {
			t.Errorf("%d steps: %q", n, got)
		}
	}
}

// TestRuleReferencesMustExist: a rule is not put in force with a reference to nothing.
// With what a condition compares is no such reference.
func TestRuleReferencesMustExist(t *testing.T) {
	l := newConditionHarness(t)
	body := `{"on":{"on":"no_reply","for_seconds":5,"inbox":"%[1]s","team":"%[2]s"},
		"when":{"any":[{"field":"team.eligible","of":"%[2]s","op":"is","value":"true"},{"field":"conversation.assignee","op":"in","values":["ana","%[3]s"]}]},
		"steps":[{"assign":{"team":"%[2]s","otherwise":[{"follow":{"agent":"%[3]s"}}]}},{"branch":{"if":{"field":"conversation.inbox","op":"is","value":"%[1]s"},"else":[{"move":{"inbox":"%[1]s"}}]}}%[4]s]}`
	for arguments, want := range map[[4]string]string{
		{"sms", "sales", "ben", ""}: "",
		{"x", "y", "z", `,{"trigger_rule":{"rule":"other"}}`}: "/on/inbox unknown_inbox /on/team unknown_team /when/any/0/of unknown_team " +
			"/steps/0/assign/team unknown_team /steps/0/assign/otherwise/0/follow/agent unknown_agent " +
			"/steps/1/branch/else/0/move/inbox unknown_inbox /steps/2/trigger_rule/rule unknown_rule",
	} {
		var b store.RuleBody
		if err := json.Unmarshal(fmt.Appendf(nil, body, arguments[0], arguments[1], arguments[2], arguments[3]), &b); err != nil {
			t.Fatal(err)
		}
		id := store.RuleID("r" + arguments[0])
		l.mustApply(PutRule{ID: id, Name: "R", RuleBody: b})
		check := struct{ fields []store.FieldError }{}
		if want != "" {
			check.fields = l.mustReject(PublishRule{id}).Fields
		} else {
			l.mustApply(PublishRule{id})
		}
		var fieldErrors []string
		for _, f := range check.fields {
			fieldErrors = append(fieldErrors, f.Pointer+" "+f.Code)
		}
		if got := strings.Join(fieldErrors, " "); got != want {
			t.Errorf("%v: %q, want %q", arguments, got, want)
		}
	}
}

// TestRuleDryRun: the answer names what failed, with what was found there.
func TestRuleDryRun(t *testing.T) {
	l := newConditionHarness(t)
	c, _ := l.state.Conversations.ByID("c2")
	p2, _ := l.state.Contacts.ByID("p2")
	late, _ := l.state.Inboxes.ByID("late")
	for _, test := range []struct {
		body, pointer, says string
		q                   RuleTrial
	}{
		{`{"on":{"on":"conversation_opened","inbox":"sms"},"when":{"field":"contact.vip","op":"is","value":"true"}}`, "", "", RuleTrial{Conversation: c.Handle}},
		{`{"on":{"on":"conversation_opened","inbox":"late"}}`, "/on/inbox", "the rule applies only to inbox late; conversation.inbox is sms", RuleTrial{Conversation: c.Handle}},
		{`{"on":{"on":"conversation_opened"},"when":{"all":[{"field":"contact.vip","op":"is","value":"true"},{"all":[{"field":"contact.tags","op":"has_any","values":["a","b"]}]}]}}`,
			"/when/all/1/all/0", "contact.tags is gold, vip (condition: has any a, b)", RuleTrial{Conversation: c.Handle}},
		{`{"on":{"on":"conversation_opened","inbox":"late"},"when":{"any":[{"field":"contact.vip","op":"is","value":"true"},{"field":"team.queue_length","op":"less_than","value":"2"}]}}`,
			"/when", "none of the conditions is met: contact.vip is false (condition: is true); team.queue_length is 2 (condition: less than 2)", RuleTrial{Contact: p2.Handle, Inbox: late.Handle}},
		{`{"on":{"on":"conversation_opened"},"when":{"not":{"field":"contact.returning","op":"is","value":"true"}}}`,
			"/when", "the negated condition is met: contact.returning is true", RuleTrial{Contact: p2.Handle, Inbox: late.Handle}},
	} {
		var b store.RuleBody
		if err := json.Unmarshal([]byte(test.body), &b); err != nil {
			t.Fatal(err)
		}
		if got := TryRule(b, l.state, test.q); got != (store.RuleTrialResult{Answers: test.pointer == "", Pointer: test.pointer, Says: test.says}) {
			t.Errorf("%s: %+v", test.body, got)
		}
	}
}
