package importer

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func TestOldListOnlyAddsAndInvitesNewcomers(t *testing.T) {
	n := startNode(t)
	n.mustRun("agents: {leaver: {name: Lea Ver}}", "apply", "-f", "-")
	n.mustRun("agents: {ada: {name: Ada Lind}, sue: {name: Sue Park, suspended: true}}", "apply", "-f", "-", "--prune")
	const file = "id,name,role,team\nleaver,Lea Ver,,sales\nada,Ada Lind,supervisor,sales\nsue,Sue Park,,\nbad,Bad,king,\nbo,Bo Chen,,sales\n"
	out, err := n.run(file, "import", "agents", "-", "--invite", "--add-only")
	if !errors.Is(err, errRejected) || !strings.Contains(err.Error(), "1 of 5 rows") {
		t.Fatalf("got %v, want one rejected row:\n%s", err, out)
	}
	for id, want := range map[string]bool{"leaver": false, "ada": true, "sue": false, "bad": false, "bo": true} {
		if got := strings.Contains(n.notes.String(), "link to "+id); got != want {
			t.Errorf("%s is invited: got %t, want %t (%v)", id, got, want, err)
		}
	}
	v := n.Copy()
	ada, _ := v.Agents.ByID("ada")
	if _, hasTeam := store.First(v.Members.TeamsOf(ada.Handle)); hasTeam || ada.Role == store.RoleSupervisor {
		t.Errorf("the list has changed an existing agent:\n%s", out)
	}
	if _, exists := v.Agents.ByID("leaver"); exists {
		t.Error("the list has restored a deleted agent")
	}
}

func TestSwitchboardNumberCostsNoRow(t *testing.T) {
	n := startNode(t)
	const file = "name,email,phone,mobile\nKim Berg,kim@acme.example,+14155550100,\nLou Diaz,lou@acme.example,+1 415 555 0100,\n" +
		"Kim Berg,kim2@acme.example,+14155550100,\nMax Roe,,+14155550100,+14155550177\n"
	want := []string{
		"Kim Berg[+14155550100 kim@acme.example]", "Kim Berg[kim2@acme.example]", "Lou Diaz[lou@acme.example]", "Max Roe[+14155550177]",
	}
	for _, summary := range []string{"4 created", "4 unchanged"} {
		n.notes.Reset()
		n.mustRun(file, "import", "contacts", "-")
		if notes := n.notes.String(); !strings.Contains(notes, summary) || !strings.Contains(notes, "shared_number") {
			t.Errorf("got %q, want %q and a warning", notes, summary)
		}
		var got []string
		for contact := range n.Copy().Contacts.AscendByID("") {
			got = append(got, fmt.Sprint(contact.Name, contact.Addresses))
		}
		slices.Sort(got)
		if !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestNamesakeWithAnotherAddressIsAddedWithAWarning(t *testing.T) {
	for row, want := range map[string]bool{",Ada Lind": true, "ada2,Ada Lind": false, ",Ada Berg": false} {
		n := startNode(t)
		n.mustRun("agents: {ada: {name: Ada Lind, email: ada@example.com}}", "apply", "-f", "-")
		n.mustRun("id,name,email,role\n"+row+",ada2@example.com,admin\n", "import", "agents", "-", "--add-only")
		notes := n.notes.String()
		if !strings.Contains(notes, "1 created") || strings.Contains(notes, "ada2 has the same name as ada,") != want {
			t.Errorf("%s: got %q, want a new agent, and a warning: %t", row, notes, want)
		}
	}
}

func TestAddOnlyAddsAMissingAddressAndNothingElse(t *testing.T) {
	n := startNode(t)
	n.mustRun("id,name\nada,Ada Lind\n", "import", "agents", "-")
	n.mustRun("name,email,role\nAda Lind,ada@example.com,admin\n", "import", "agents", "-", "--add-only")
	out := n.mustRun("id,name,email,role\nada,Ada Lind,ada@example.com,agent\n", "import", "agents", "-")
	if !strings.Contains(out, "ada unchanged") {
		t.Errorf("got %q, want ada unchanged: she has the address and her old role", out)
	}
}
