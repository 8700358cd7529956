package connector

import (
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

func TestOnlyABlockedMailServerGetsAdviceOnAllowingIt(t *testing.T) {
	for detail, want := range map[string]bool{
		"not_allowed: add the host to webhook_hosts on every node": true,
		"connection: the TCP connection failed":                    false,
	} {
		var out strings.Builder
		response := cli.Doc{"warnings": []any{cli.Doc{"code": "mail_check_failed", "detail": detail}}}
		if err := new(addConnectorOperation).printNotifierSteps(&cli.Printer{Out: &out}, response); err != nil {
			t.Fatal(err)
		}
		if got := strings.Contains(out.String(), "To allow"); got != want {
			t.Errorf("%s: got %q, want advice: %t", detail, &out, want)
		}
	}
}
