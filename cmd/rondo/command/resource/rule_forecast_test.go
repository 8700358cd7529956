package resource

import "testing"

func TestRuleTestCommandShowsTheDifference(t *testing.T) {
	out, requests, err := runRuleCommand(t, map[string]string{
		"GET /v1/rules/vip": `{"id":"vip","name":"VIP","on":{"on":"conversation_opened"},"when":null,"steps":[],"live":null,"revision":4}`,
		"POST /v1/rules/vip/try": `{"items":[{"answers":true},{"answers":false}],"difference":{"unchanged":1,
			"moves":[{"inbox":"chat","from":{"kind":"team","id":"support"},"to":{"kind":"agent","id":"ana"},"count":11}],
			"cannot_tell":[{"reason":"time","count":2}],"hidden":[{"rule":"first","count":3}],
			"values":[{"field":"contact.language","value":"Klingon","unreadable_as":"language","count":4}]}}`,
	}, "test", "vip")
	const want = `The draft matches 1 of 2 recent conversations.
Would go elsewhere:
  11 from chat: support → agent ana
Unchanged: 1
Cannot tell: 2, because a condition depends on the time
Rule first comes first, and takes 3 of the matches.
Values that missed:
  4 × contact.language: "Klingon" (cannot be read as language)
`
	if err != nil || out != want {
		t.Fatalf("got %s (%v), want %s", out, err, want)
	}
	const wantRequest = `POST /v1/rules/vip/try  {"name":"VIP","on":{"on":"conversation_opened"},"steps":[]}`
	if requests[1] != wantRequest {
		t.Errorf("got %s, want %s", requests[1], wantRequest)
	}
}
