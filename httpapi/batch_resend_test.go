package httpapi

import (
	"fmt"
	"testing"

	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// The lines share one message id, which a rejection must not use up.
func TestBatchChecksOutcomeBeforeProposing(t *testing.T) {
	g := newSecuredAPIWithIntegrationTokens(t)
	const line = `{"method":"POST","path":%q,"body":{"id":"m1","from":{"address":"kim@example.com"}},"outcome":{"since":%q}}`
	const path, since = "/v1/inboxes/new/messages", "2026-01-01T00:00:00Z"
	for _, step := range []struct {
		role, line string
		want       int
	}{
		{"admin", `{"method":"PUT","path":"/v1/inboxes/new","body":{"name":"N"}}`, 201},
		{"admin", fmt.Sprintf(line, path, "yesterday"), 400},
		{"admin", fmt.Sprintf(line, "/v1/conversations/c/messages", since), 400},
		{"integration", fmt.Sprintf(line, path, since), 403},
		{"admin", fmt.Sprintf(line, path, since), 201},
	} {
		if got := sendBatch(t, g.handler, step.line, rest.SecretHeader, "Bearer "+g.secrets[step.role])[0]; got.Status != step.want {
			t.Errorf("%s as %s: got %+v, want the status %d", step.line, step.role, got, step.want)
		}
	}
}
