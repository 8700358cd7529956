package mailbox

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/rondohq/rondo/httpapi/egress"
)

func TestUnlistedHostSaysWhatToDo(t *testing.T) {
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	response, err := egress.NewClient(func() egress.Allowlist { return egress.Allowlist{} }, nil).Get(server.URL)
	if err == nil {
		_ = response.Body.Close()
		t.Fatal("an unlisted host was called")
	}
	const want = "mail.example.com is not an allowed host; add it to webhook_hosts on every node"
	if got := unreachableError("mail.example.com", err); got.reason != reasonNotAllowed || !strings.Contains(got.Error(), want) {
		t.Errorf("got %s, %q; want %q", got.reason, got, want)
	}
}
