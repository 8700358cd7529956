package importer

import (
	"strings"
	"testing"
)

func TestImportWarnsOfDefaultsThatTheUserHasNotChosen(t *testing.T) {
	const agent = "name,team\nBo,sales\n"
	const tagsAdvice = "removes vip: import with --add-tags, or afterwards run rondo contact set kim --tags new,vip"
	for _, c := range []struct{ arguments, file, want string }{
		{"agents", agent, "rondo agent available bo (agent_unavailable)"},
		{"agents --available", agent, ""},
		{"agents --available=false", agent, ""},
		{"agents --team sales", agent, ""},
		{"agents", "name\nBo\n", ""},
		{"agents", "name,team\nAda,sales\n", ""},
		{"contacts", "id,tags\nkim,new\n", tagsAdvice},
		{"contacts --dry-run", "id,tags\nkim,new\n", tagsAdvice},
		{"contacts --add-tags", "id,tags\nkim,new\n", ""},
		{"contacts --add-tags=false", "id,tags\nkim,new\n", ""},
		{"contacts", "id,tags\nkim,new;vip\n", ""},
		{"contacts", "id,name,tags\nkim,Kim,\n", ""},
	} {
		n := startNode(t)
		n.mustRun("agents: {ada: {name: Ada}}\nteams: {sales: {name: Sales}}", "apply", "-f", "-")
		n.mustRun("id,email,tags\nkim,kim@example.com,vip\n", "import", "contacts", "-")
		n.notes.Reset()
		n.mustRun(c.file, strings.Fields("import "+c.arguments+" -")...)
		notes := n.notes.String()
		wantCount := min(len(c.want), 1)
		if strings.Count(notes, "warning:") != wantCount || !strings.Contains(notes, c.want) {
			t.Errorf("import %s of %q: got %q, want %d warnings, with %q", c.arguments, c.file, notes, wantCount, c.want)
		}
	}
}
