package importer

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/httpapi"
	"github.com/rondohq/rondo/httpapi/client"
	"github.com/rondohq/rondo/scripts/tier"
)

func (n *testNode) connect() *client.Client {
	n.t.Helper()
	c, err := client.New(client.Options{Servers: []string{n.url}, Timeout: time.Minute})
	if err != nil {
		n.t.Fatal(err)
	}
	n.t.Cleanup(c.Close)
	return c
}

// preview uploads a file as the console does, and checks that nothing changes.
func (n *testNode) preview(kind, file string, options httpapi.ImportOptions) (preview httpapi.ImportPreview, err error) {
	n.t.Helper()
	body := struct {
		File []byte `json:"file"`
		httpapi.ImportOptions
	}{[]byte(file), options}
	before := n.Applied()
	_, err = n.connect().Do(n.t.Context(), http.MethodPost, "/v1/imports/"+kind+"/preview", body, &preview, client.Once())
	if n.Applied() != before {
		n.t.Fatal("the preview changed the state")
	}
	return preview, err
}

func (n *testNode) importLikeConsole(kind, file string, options httpapi.ImportOptions) []httpapi.ImportRow {
	n.t.Helper()
	preview, err := n.preview(kind, file, options)
	if err != nil {
		n.t.Fatal(err)
	}
	c := n.connect()
	for _, r := range preview.Rows {
		if r.Request == nil {
			continue
		}
		if _, err := sendWrite(n.t.Context(), c, *r.Request); err != nil {
			n.t.Fatalf("line %d: %v\n%s", r.Line, err, file)
		}
	}
	return preview.Rows
}

// describePeople leaves out the ids of contacts, which may be generated.
func (n *testNode) describePeople() string {
	var lines []string
	state := n.Copy()
	for a := range state.Agents.AscendByID("") {
		lines = append(lines, fmt.Sprintln(a.ID, a.Name, a.Email, a.Role, a.Skills))
	}
	for c := range state.Contacts.AscendByID("") {
		lines = append(lines, fmt.Sprintln(c.Name, c.Addresses, c.Tags, state.Agents.IDOf(c.Owner)))
	}
	slices.Sort(lines)
	return strings.Join(lines, "")
}

func TestConsoleAndCommandImportAlike(t *testing.T) {
	combined := 0
	for _, seed := range importSeeds(t) {
		command, console := startNode(t), startNode(t)
		random := randomInput{rand.New(rand.NewPCG(seed, 3))}
		for _, kind := range []string{"agents", "contacts", "agents", "contacts", "contacts"} {
			file := random.file(kind)
			out, _ := command.run(file, "import", kind, "-") // rows may be rejected
			var got, want []string
			for _, found := range outcomeOfRow.FindAllStringSubmatch(out, -1) {
				want = append(want, found[1])
			}
			for _, r := range console.importLikeConsole(kind, file, httpapi.ImportOptions{}) {
				got = append(got, r.Outcome)
				combined += min(r.WrittenWith, 1)
			}
			if !slices.Equal(got, want) {
				t.Fatalf("seed %d: got %v, want %v\n%s", seed, got, want, file)
			}
			if got, want := console.describePeople(), command.describePeople(); got != want {
				t.Fatalf("seed %d: got\n%swant\n%safter\n%s", seed, got, want, file)
			}
		}
	}
	if combined == 0 {
		t.Error("no file changed one person twice")
	}
}

// summarize lists a row's outcome, new values and codes.
func summarize(r httpapi.ImportRow) string {
	words := []string{r.Outcome}
	for _, change := range r.Changes {
		words = append(words, change.Field+"="+change.After)
	}
	for _, warning := range r.Warnings {
		words = append(words, warning.Code)
	}
	if r.Reason != nil {
		words = append(words, r.Reason.Code)
	}
	return strings.Join(words, " ")
}

func TestResultOfARow(t *testing.T) {
	const config = `
agents: {a1: {name: José Roth, languages: [en, Dutch]}, a2: {name: Eva Boss, role: admin}}
teams: {sales: {name: Vertrieb}, emea: {name: "Sales, EMEA"}}
contacts: {john: {name: John Smith, addresses: ["+12025550100", john@example.com], tags: [old]}}`
	type options = httpapi.ImportOptions
	for _, c := range []struct {
		kind, file string
		options    options
		want       string
	}{
		{"contacts", "Name,Email,Phone\nJohn Smith Jr,jr@example.com,+12025550100", options{},
			"created addresses=jr@example.com shared_number"},
		{"contacts", "Name,Phone\nJohn Smith Jr,+12025550100", options{}, "rejected shared_address"},
		{"contacts", "id,Firma\njohn,Acme", options{}, "changed fields.company=Acme"},
		{"contacts", "id,tags\njohn,new", options{AddTags: new(false)}, "changed tags=new"},
		{"contacts", "id,tags,tags\njohn,new,vip", options{}, "changed tags=new, old, vip"},
		{"contacts", "id;Betreuer\njohn;Roth, Jose", options{}, "changed owner=a1"},
		{"contacts", "Wer,Name\njohn,a1", options{Columns: []string{"id", "owner"}}, "changed owner=a1"},
		{"contacts", "id,phone\nlou,(202) 555-0102", options{}, "created addresses=(202) 555-0102 no_country"},
		{"contacts", "id,phone\nlou,+1 202 555 0102 x12", options{}, "created addresses=+1 202 555 0102 x12 invalid_phone"},
		{"contacts", "id,language\njohn,Français", options{}, "changed language=fr language_converted unmatched_language"},
		{"contacts", "id,language\njohn,Dutch", options{}, "changed language=Dutch language_not_a_code"},
		{"agents", "id,languages\na2,German", options{}, "changed languages=de language_converted"},
		{"agents", "id,languages\na2,German", options{KeepLanguages: true}, "changed languages=German"},
		{"agents", "id;Rolle;Team\nbo;Teamleitung;vertrieb", options{}, "created role=supervisor teams=sales team_unavailable"},
		{"agents", "id;team\nbo;Sales, EMEA", options{Available: true}, "created teams=emea"},
		{"agents", "id,team\nbo,nowhere", options{RequireTeams: new(false)}, "created unknown_team"},
		{"agents", "id,team\nbo,nowhere", options{}, "rejected unknown_team"},
		{"agents", "name,email\nJosé Roth,jr@example.com", options{}, "changed email=jr@example.com"},
		{"agents", "name,email\nEva Boss,eva@example.com", options{}, "rejected namesakes"},
		{"agents", "name\n李伟", options{}, "created"},
		{"agents", "name\tskills\nRobert \"Bob\" Lee\ttax", options{}, "created skills=tax"},
	} {
		n := startNode(t)
		n.mustRun(config, "apply", "-f", "-")
		result := n.importLikeConsole(c.kind, c.file, c.options)[0]
		result.Changes = slices.DeleteFunc(result.Changes, func(c httpapi.ImportChange) bool { return c.Field == "name" && c.Before == "" })
		if got := summarize(result); got != c.want {
			t.Errorf("%q: got %q, want %q", c.file, got, c.want)
		}
		if again := n.importLikeConsole(c.kind, c.file, c.options)[0]; again.Request != nil {
			t.Errorf("%q: a second import sends %+v, want nothing", c.file, again.Request)
		}
	}
}

func TestWarningsThatDependOnEarlierRows(t *testing.T) {
	for file, want := range map[string]string{
		"id,skills,languages\nal,tax,en\nbo,ta":       "created skills=ta cut_off",
		"id,skills,languages\nal,tax,en\nbo,tax\n":    "created skills=tax",
		"id,skills,languages\nal,tax\nbo,tax":         "created skills=tax",
		"id,skills,languages\nal,tax,en\nal,law,en\n": "changed skills=law repeated_agent",
		"id,skills,languages\nal,tax,\nal,,en\n":      "changed languages=en",
	} {
		if got := summarize(startNode(t).importLikeConsole("agents", file, httpapi.ImportOptions{})[1]); got != want {
			t.Errorf("%q: got %q, want %q", file, got, want)
		}
	}
}

func TestCommandWarnsOnceOfNumbersWithoutACountry(t *testing.T) {
	for config, want := range map[string]int{"inboxes: {in: {}}": 2, "inboxes: {in: {}}\nnumbering: {phone_region: US}": 0} {
		n := startNode(t)
		n.mustRun(config, "apply", "-f", "-")
		const file = "phone\n(202) 555-0102\n202 555 0103"
		n.mustRun(file, "import", "contacts", "-")
		n.mustRun(file, "import", "conversations", "-", "--inbox", "in")
		if got := strings.Count(n.notes.String(), "(no_country)"); got != want {
			t.Errorf("got %d warnings, want %d:\n%s", got, want, &n.notes)
		}
	}
}

func TestDamagedFileChangesNothing(t *testing.T) {
	n := startNode(t)
	path := t.TempDir() + "/people.csv"
	if err := os.WriteFile(path, []byte("id,name\nana,Ana\nben,\"Ben\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := n.run("", "import", "agents", path); err == nil {
		t.Error("the import succeeded, want an error")
	}
	if got := n.describePeople(); got != "" {
		t.Errorf("imported %q, want nobody", got)
	}
}

// zipClaiming returns a ZIP file of 1 MiB whose table claims to unpack to size bytes.
func zipClaiming(t *testing.T, size uint64) string {
	t.Helper()
	var file bytes.Buffer
	archive := zip.NewWriter(&file)
	part, err := archive.CreateRaw(&zip.FileHeader{Name: "a.csv", CompressedSize64: 1 << 20, UncompressedSize64: size})
	if err == nil {
		_, err = part.Write(bytes.Repeat([]byte("\n"), 1<<20))
	}
	if err := errors.Join(err, archive.Close()); err != nil {
		t.Fatal(err)
	}
	return file.String()
}

func TestUploadIsRejectedWithACode(t *testing.T) {
	tier.Require(t, tier.CI)
	n := startNode(t)
	for name, c := range map[string]struct{ file, want string }{
		"bytes":           {strings.Repeat("x", 20<<20+1), "body_too_large"},
		"rows":            {"name\n" + strings.Repeat("x\n", maxPreviewRows+1), "too_large"},
		"columns":         {"name" + strings.Repeat(",x", maxPreviewColumns) + "\nx", "too_large"},
		"unpacked":        {zipClaiming(t, maxPreviewBytes+1), "too_large"},
		"no rows":         {"name,email\n", "required"},
		"unclosed quote":  {"name,email\n\"Ann,a@example.com\nBo,", "unclosed_quote"},
		"space and quote": {"id,name,tags\n1, \"Lee, Ann\"", "unclosed_quote"},
		"extra cells":     {"name,email\nLee, Ann,a@example.com", "extra_cells"},
		"xls":             {"\xd0\xcf\x11\xe0", "unreadable"},
	} {
		_, err := n.preview("agents", c.file, httpapi.ImportOptions{})
		got := client.CodeOf(err)
		if problem, isProblem := errors.AsType[*client.Problem](err); isProblem && len(problem.Errors) == 1 {
			got = problem.Errors[0].Code
		}
		if got != c.want {
			t.Errorf("%s: got %v, want %s", name, err, c.want)
		}
	}
}
