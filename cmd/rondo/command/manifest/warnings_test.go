package manifest

import (
	"bytes"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// TestWarningsAreDeduplicated checks that a warning about several resources is printed once and names them.
func TestWarningsAreDeduplicated(t *testing.T) {
	response := func(code, detail string) cli.Doc {
		return cli.Doc{"warnings": []any{cli.Doc{"code": code, "detail": detail}}}
	}
	var w warnings
	w.add(Step{resource: Resource{Kind: catalog.Team, ID: "sales"}}, response("team_empty", "it has no members"))
	w.add(Step{resource: Resource{Kind: catalog.Team, ID: "care"}}, response("team_empty", "it has no members"))
	w.add(Step{resource: Resource{Kind: catalog.Team, ID: "care"}}, response("team_empty", "it has no members"))
	w.add(Step{resource: Resource{Kind: catalog.Inbox, ID: "sms"}}, response("owner_absent", "she is away"))
	w.add(Step{resource: Resource{Kind: catalog.Inbox, ID: "web"}}, cli.Doc{})
	var output bytes.Buffer
	w.print(&cli.Printer{Err: &output})
	const want = "warning: team sales, team care: it has no members (team_empty)\nwarning: inbox sms: she is away (owner_absent)\n"
	if output.String() != want {
		t.Errorf("it says\n%s\nwant\n%s", output.String(), want)
	}
}
