package httpapi

import (
	"strings"
	"testing"
)

func TestOpenedConversationTakesAChannelsID(t *testing.T) {
	p := newConnectorFixture(t)
	for id, want := range map[string]string{
		`"!room/7:matrix.example"`: `"id":"room-7:matrix.example.5920528ad32091f7"`,
		`4915123456789`:            `"id":"4915123456789"`,
	} {
		body := `{"id":` + id + `,"inbox":"support","from":{"address":"+15550100"}}`
		for _, status := range []int{201, 200} {
			r := doRequest(p, "POST", "/v1/conversations", body)
			if r.status != status || !strings.Contains(r.body, want) || strings.Contains(r.body, "conversation_closed") {
				t.Errorf("%s: %d %s; want %d and %s", id, r.status, r.body, status, want)
			}
		}
	}
	doRequest(p, "POST", "/v1/conversations/4915123456789/close", "")
	r := doRequest(p, "POST", "/v1/conversations", `{"id":"4915123456789","inbox":"support","from":{"address":"+15550100"}}`)
	if !strings.Contains(r.body, `"code":"conversation_closed"`) {
		t.Errorf("a closed conversation gives no warning: %d %s", r.status, r.body)
	}
}
