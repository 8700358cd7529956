package httpapi

import "testing"

func TestUnansweredFollowsRepliesWhereTheyAreSeen(t *testing.T) {
	p := newFixtureWithPreviews(t)
	const unanswered, answered = `"unanswered":true`, `!"unanswered"`
	for _, step := range []struct{ name, path, body, want string }{
		{"first message", "/v1/conversations", `{"id":"c1","inbox":"support","from":{"address":"a@example.com"}}`, unanswered},
		{"read", "/v1/conversations/c1/read", `{}`, unanswered},
		{"automatic reply", "/v1/conversations/c1/messages", `{"id":"1","direction":"outbound","automatic":true}`, unanswered},
		{"reply", "/v1/conversations/c1/messages", `{"id":"2","direction":"outbound"}`, answered},
		{"second message", "/v1/conversations/c1/messages", `{"id":"3"}`, unanswered},
		{"closed", "/v1/conversations/c1/close", `{}`, answered},
		{"reopened", "/v1/conversations/c1/messages", `{"id":"4"}`, unanswered},
	} {
		t.Run(step.name, func(t *testing.T) {
			wantTexts(t, doRequest(p, "POST", step.path, step.body).body, `"c1"`, `!"/errors/`)
			wantTexts(t, doRequest(p, "GET", "/v1/conversations", "").body, `"c1"`, step.want)
		})
	}

	p.mustPut(t, "/v1/inboxes/support", `{"name":"Support","assignment":{"unanswered_waits":"ignore"}}`)
	wantTexts(t, doRequest(p, "GET", "/v1/conversations/c1", "").body, `"c1"`, answered)
}
