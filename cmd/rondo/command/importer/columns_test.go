package importer

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/internal/sheet"
)

func TestImportFreshdeskAndIntercomExports(t *testing.T) {
	n := startNode(t)
	n.mustRun("agents: {ana: {name: Ana Ruiz}}\ninboxes: {in: {}}", "apply", "-f", "-")
	n.mustRun("", "import", "contacts", "testdata/freshdesk_contacts.csv")
	out := n.mustRun("", "import", "conversations", "testdata/freshdesk_tickets.csv", "--inbox", "in") +
		n.mustRun("", "import", "conversations", "testdata/intercom_conversations.csv", "--inbox", "in")
	const want = `line 2: 31 created: assigned to ana
line 3: 32 created: unassigned
line 4: 33 created: unassigned
line 2: 41 created: assigned to ana
line 3: 42 skipped: status is closed
`
	if ticket, _ := n.Copy().Conversations.ByID("41"); out != want || ticket.Priority != 5 || !slices.Equal(ticket.Tags, []string{"billing"}) {
		t.Errorf("%spriority %d, tags %v", out, ticket.Priority, ticket.Tags)
	}
	var got []string
	for c := range n.Copy().Contacts.AscendByID("") {
		if got = append(got, fmt.Sprint(c.Name, c.Addresses, len(c.Fields))); slices.Contains(c.Addresses, string(c.ID)) {
			t.Errorf("the address %s is an id", c.ID)
		}
	}
	slices.Sort(got)
	if want := []string{"Fay Dorn[fay@example.com] 1", "Finn Ost[2025550150] 0", "Flo Berg[flo@example.com] 0", "Fred Uhl[+12025550151] 0", "Ivo Lang[ivo@example.com] 0"}; !slices.Equal(got, want) {
		t.Errorf("contacts: %q", got)
	}
}

func TestCustomFieldsAreMerged(t *testing.T) {
	n := startNode(t)
	n.mustRun("contacts: {kim: {name: Kim, fields: {plan: gold, size: '5'}}}", "apply", "-f", "-")
	const file = "id,Company Name,Associated Company,Employees,Plan\nkim,,Acme,1200,\n"
	for _, want := range []string{"line 2: kim changed: fields\n", "line 2: kim unchanged\n"} {
		if out := n.mustRun(file, "import", "contacts", "-", "--map", "field.size=Employees", "--map", "field.plan=Plan"); out != want {
			t.Errorf("got %q, want %q", out, want)
		}
	}
	if kim, _ := n.Copy().Contacts.ByID("kim"); !strings.Contains(strings.ReplaceAll(fmt.Sprint(kim.Fields), "{} ", ""), "{company Acme} {plan gold} {size 1200}") {
		t.Errorf("fields: %v", kim.Fields)
	}
	for _, args := range [][]string{{"contacts", "-", "--map", "field.a b=Plan"}, {"contacts", "-", "--map", "field.a=Other"}, {"conversations", "-", "--map", "field.a=Plan"}} {
		if out, err := n.run(file, append([]string{"import"}, args...)...); err == nil || out != "" {
			t.Errorf("%v: %v\n%s", args, err, out)
		}
	}
}

// firstRow returns a file's column mapping and its first row.
func firstRow(columns []sheet.Column, file string) (string, row, error) {
	l, _ := newColumnLayout(columns, nil)
	table, err := sheet.Options{}.Open(strings.NewReader(file), l.columns)
	if err != nil {
		return "", row{}, err
	}
	read, err := l.locateColumns(table)
	if err != nil {
		return "", row{}, err
	}
	first, err := table.Next()
	return read, l.extractRow(first), err
}

func TestEveryPartOfANameIsRead(t *testing.T) {
	for _, file := range []string{"Name,Surname\nAna,Ruiz", "Name,First name\nRuiz,Ana", "Name,Surname\nAna Ruiz,ruiz", "Name,Surname\nAna Ruiz,", "Name,First name,Last name\nAna Ruiz,Anna,R."} {
		if _, r, err := firstRow(agentColumns, file); err != nil || r.name() != "Ana Ruiz" {
			t.Errorf("%q: %q, %v", file, r.name(), err)
		}
	}
}

func TestEveryKnownHeaderOfAListIsRead(t *testing.T) {
	read, r, err := firstRow(contactColumns, "Mobile,Cell,Tags,Labels,Notes\n+12025550100,+12025550101,a,b,c")
	addresses, _ := parseAddresses(r)
	if err != nil || len(addresses) != 2 || len(splitList(r.cells["tags"])) != 2 || read != `"Mobile" as mobile, "Tags" as tags, "Cell" as mobile, "Labels" as tags; ignored: "Notes"` {
		t.Errorf("%s: %v, %v", read, r.cells, err)
	}
}

func TestDataRowIsNotTheHeader(t *testing.T) {
	for _, file := range []string{"Person,Rights\nAna,User\nBen,Admin\nCho,User", "ana@example.com,User\nben@example.com,Admin", "Who;Post;Type\nAna;ana@example.com;User\nBen;;Admin"} {
		if read, _, err := firstRow(agentColumns, file); err == nil || !strings.Contains(err.Error(), "column names") {
			t.Errorf("%q: read %s, %v", file, read, err)
		}
	}
	if _, r, err := firstRow(agentColumns, "Exported by,Eve\nName,Role\nAna,User"); err != nil || r.name() != "Ana" {
		t.Errorf("below a title: %v, %v", r.cells, err)
	}
}

func TestPhoneNumberIsNotUsedAsID(t *testing.T) {
	for id, kept := range map[string]bool{
		"555-050-0022": false, "(555) 050-0023": false, "+15550600001": false, "2025550111": false, "5550400002": true, "2026-000123": true, "A-555-050-0022": true,
	} {
		file := "id,email,phone\n" + id + ",t@example.com,+12025550111"
		if _, r, err := firstRow(contactColumns, file); err != nil || (r.cells["id"] == id) != kept {
			t.Errorf("contact %s: %v, %v", id, r.cells, err)
		}
		if _, r, err := firstRow(conversationColumns, file); err != nil || (conversationID(r) == id) != kept {
			t.Errorf("conversation %s has the id %q: %v", id, conversationID(r), err)
		}
	}
}

func TestTicketNumberWithHyphenIsKept(t *testing.T) {
	for id, kept := range map[string]bool{
		"2-245599": true, "1-1234567890": true, "261203-000045": true, "202-5550111": false, "555-0111": false, "0170-1234567": false, "+49-1701234567": false,
	} {
		if _, r, err := firstRow(conversationColumns, "id,email,phone\n"+id+",t@example.com,+12025550111"); err != nil || (conversationID(r) == id) != kept {
			t.Errorf("conversation %s has the id %q: %v", id, conversationID(r), err)
		}
	}
}
