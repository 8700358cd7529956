package resource

import (
	"io"
	"net/http"
	"strings"
	"testing"
)

func TestFailedItemCommands(t *testing.T) {
	const listed = `{"connector":"wa","items":[{"id":"message:1","reason":"limited","detail":"slow down"},{"id":"message:2","reason":"message_unsure","final":true}]}`
	for _, c := range []struct{ args, request, says string }{
		{"failed wa", "GET /v1/connectors/wa/failed-items", "slow down"},
		{"retry wa", "POST /v1/connectors/wa/retry", "not retried: 1\nA message_unsure item is never resent, because"},
		{"dismiss wa", "POST /v1/connectors/wa/dismiss", "Items dismissed: 2\nno failed items"},
		{"dismiss wa --item message:1", `POST /v1/connectors/wa/dismiss{"item":"message:1"}`, "Items dismissed: 1\n"},
	} {
		out, requests, err := runWithHandler(t, func(w http.ResponseWriter, r *http.Request) {
			body := listed
			if strings.HasSuffix(r.URL.Path, "/dismiss") {
				body = `{"connector":"wa","items":[]}`
			}
			_, _ = io.WriteString(w, body)
		}, strings.Fields("connector "+c.args)...)
		if err != nil {
			t.Fatalf("%s: %v", c.args, err)
		}
		if last := requests[len(requests)-1]; last.line+strings.TrimSpace(last.body) != c.request || !strings.Contains(out, c.says) {
			t.Errorf("%s requested %+v and printed:\n%s", c.args, last, out)
		}
	}
}
