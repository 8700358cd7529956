package importer

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/scripts/tier"
)

// generatedID matches the id of a new contact, which a dry run does not show.
var generatedID = regexp.MustCompile(`[0-9a-f]{8}-[0-9a-f-]{27} `)

// rewordAsRealRun rewords the output of a dry run as that of a real one.
func rewordAsRealRun(out string) string {
	return generatedID.ReplaceAllString(strings.NewReplacer("would be ", "", "Would fail", "Failed").Replace(out), "")
}

// A randomInput picks from small sets, so that rows often collide.
type randomInput struct{ *rand.Rand }

func (r randomInput) pick(choices ...string) string { return choices[r.IntN(len(choices))] }

func (r randomInput) table(header string, row func() []string) string {
	for range 1 + r.IntN(12) {
		header += "\n" + strings.Join(row(), ",")
	}
	return header + "\n"
}

func (r randomInput) name() string { return r.pick("Ana", "Ben", "Cleo", "Dan", "Eva", "Finn") }

func (r randomInput) phone() string {
	return r.pick("-", "N/A", "", fmt.Sprintf(r.pick("+1202555010%d", "+1 (202) 555-010%d", "202 555 010%d"), r.IntN(5)))
}

func (r randomInput) agent() string { return r.pick("", "-", "ana", "Ben", "cleo", "stranger") }

// file returns a file for a kind of import. Every email address starts with its person's name.
func (r randomInput) file(kind string) string {
	email := func(name string) string { return r.pick("-", name+"@a.example", strings.ToLower(name)+"@b.example") }
	switch kind {
	case "agents":
		return r.table("id,name,email,role,skills", func() []string {
			name := r.name()
			return []string{r.pick("", "", "", "ana", "bad id"), name, r.pick(email(name), "ana@c.example"), r.pick("", "admin", "boss"), r.pick("", "go", "a b")}
		})
	case "contacts":
		return r.table("Record ID,name,email,phone,owner,tags", func() []string {
			name := r.name()
			return []string{r.pick("", "", "1", "2", "3"), name, email(name), r.phone(), r.agent(), r.pick("", "vip", "new", strings.Repeat("x", 200))}
		})
	}
	return r.table("id,name,phone,email,assignee,status,priority", func() []string {
		name := r.name()
		return []string{r.pick("", fmt.Sprint(r.IntN(20))), name, r.phone(), email(name), r.agent(), r.pick("", "Open", "Open", "Spam", "Odd"), r.pick("", "High", "-", "77")}
	})
}

func importSeeds(t *testing.T) []uint64 {
	t.Helper()
	tier.Require(t, tier.CI)
	return tier.CoveringSeeds(tier.Pick(0, 4, 10))
}

func TestImportDryRunPredictsTheRealRun(t *testing.T) {
	all := ""
	for _, seed := range importSeeds(t) {
		n, d := startNode(t), randomInput{rand.New(rand.NewPCG(seed, 1))}
		n.mustRun("agents: {ana: {name: Ana}}\nteams: {t: {members: [{agent: ana}], rotation: {assign_to: anyone}}}\n"+
			"inboxes: {in: {assignment: {mode: rotation, team: t}}}\nnumbering: {phone_region: US}", "apply", "-f", "-")
		for step := range 9 {
			args := []string{"import", []string{"agents", "contacts", "conversations"}[step%3], "-"}
			file := d.file(args[1])
			if args[1] == "conversations" {
				args = append(args, "--inbox", "in")
			}
			predicted, errDry := n.dryRun(file, args...)
			got, err := n.run(file, args...)
			if rewordAsRealRun(predicted) != rewordAsRealRun(got) || fmt.Sprint(errDry) != fmt.Sprint(err) || err != nil && !errors.Is(err, errRejected) {
				t.Fatalf("seed %d, step %d:\n%s\ndry run: %v\n%s\nreal run: %v\n%s", seed, step, file, errDry, predicted, err, got)
			}
			if generatedID.MatchString(predicted) && step == 1 { // the first contacts, so no generated id exists yet
				t.Fatalf("seed %d: the dry run shows an id that no contact will have:\n%s", seed, predicted)
			}
			all += got
			if args[1] == "contacts" {
				requireNobodyMerged(t, n)
			}
		}
	}
	for _, outcome := range []string{" created", " unchanged", " skipped", "would overwrite"} {
		if !strings.Contains(all, outcome) {
			t.Errorf("no row had the result %q", outcome)
		}
	}
}

func requireNobodyMerged(t *testing.T, n *testNode) {
	t.Helper()
	for contact := range n.Copy().Contacts.AscendByID("") {
		for _, address := range contact.Addresses {
			if local, _, isEmail := strings.Cut(address, "@"); isEmail && !strings.EqualFold(local, contact.Name) {
				t.Fatalf("%s has the address %s", contact.Name, address)
			}
		}
	}
}

func (r randomInput) manifest() string {
	agent := func() string { return r.pick("a", "b", "c") }
	var file []string
	for _, section := range []string{
		fmt.Sprintf("agents: {%s: {name: %s}, d: {email: %s}}", agent(), r.name(), r.pick("d@a.example", "d@b.example", "d@c.example", "d")),
		fmt.Sprintf("groups: {g: {members: [{agent: %s}]}}", agent()),
		fmt.Sprintf("teams: {%s: {members: [%s]}}", r.pick("t", "u"), r.pick("{group: g}", "{agent: "+agent()+"}", "")),
		fmt.Sprintf("inboxes: {in: {assignment: {mode: rotation, team: %s}}}", r.pick("t", "u")),
		fmt.Sprintf("contacts: {%s: {addresses: [%s@a.example]}}", r.pick("x", "y"), r.pick("x", "y")),
		fmt.Sprintf("rules: {r: {on: {on: conversation_opened}, steps: [{assign: {agent: %s}}], state: %s}}", agent(), r.pick("published", "paused", "draft")),
	} {
		if len(file) == 0 || r.IntN(2) == 0 {
			file = append(file, section)
		}
	}
	return strings.Join(file, "\n")
}

func TestApplyDryRunPredictsTheRealRun(t *testing.T) {
	applied, stopped := 0, 0
	for _, seed := range importSeeds(t) {
		n, d := startNode(t), randomInput{rand.New(rand.NewPCG(seed, 2))}
		for step := range 12 {
			file, args := d.manifest(), []string{"apply", "-f", "-", d.pick("--prune", "--prune=false", "--prune=false")}
			predicted, errDry := n.dryRun(file, args...)
			got, err := n.run(file, args...)
			if errors.Is(errDry, cli.ErrChanges) {
				errDry = nil
				applied++
			} else if errDry != nil && predicted != "" {
				stopped++
			}
			if rewordAsRealRun(predicted) != got || rewordAsRealRun(fmt.Sprint(errDry)) != fmt.Sprint(err) {
				t.Fatalf("seed %d, step %d:\n%s\ndry run: %v\n%s\nreal run: %v\n%s", seed, step, file, errDry, predicted, err, got)
			}
		}
	}
	if applied == 0 || stopped == 0 {
		t.Errorf("%d runs succeeded and %d stopped halfway, want some of each", applied, stopped)
	}
}

func TestDryRunGeneratesNoEncryptionKey(t *testing.T) {
	n := startNode(t)
	if _, err := n.dryRun(`webhooks: {crm: {url: "https://crm.example.com/rondo"}}`, "apply", "-f", "-"); !errors.Is(err, cli.ErrChanges) || len(n.keys.IDs()) > 0 {
		t.Errorf("error %v, keys %v", err, n.keys.IDs())
	}
}
