package importer

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const seedConfig = `
agents: {ana: {name: Ana Ruiz, role: admin}, jorg: {name: "Jo\u0308rg", email: jm@example.org}}
inboxes: {in: {}}
contacts: {sara: {name: Sara Meier, addresses: ["+12025550100", sara@example.com]}, tom: {name: Tom, addresses: [tom@example.com]}}`

func TestExportsOfOtherProducts(t *testing.T) {
	n := startNode(t)
	n.mustRun("agents: {ana: {name: Ana Ruiz}}\ninboxes: {in: {}}", "apply", "-f", "-")
	for _, file := range []string{"hubspot_contacts", "google_contacts", "google_contacts_old", "outlook_contacts"} {
		n.mustRun("", "import", "contacts", "testdata/"+file+".csv")
		if again := n.mustRun("", "import", "contacts", "testdata/"+file+".csv"); strings.Count(again, "unchanged") != strings.Count(again, "\n") {
			t.Errorf("%s again:\n%s", file, again)
		}
	}
	var got []string
	for c := range n.Copy().Contacts.AscendByID("") {
		got = append(got, fmt.Sprintln(c.Name, c.Addresses, c.Tags, c.Owner != 0))
	}
	slices.Sort(got)
	if want := `Gil Moor [+1 202 555 0130 +1 202 555 0131 +1 202 555 0132 gil@example.com] [Suppliers] false
Gina Marie Roth [+1 202 555 0120 gina@example.com gr@example.com roth@example.net] [Key-Cafe] false
Gus [+1 202 555 0121] [] false
Hana Berg [+1 202 555 0110 +12025550111 h.berg@example.net hana@example.com hb@example.net] [] true
Hugo Lind [hugo@example.com] [] false
Olga Nord [+12025550140 +12025550141 olga@example.com] [Red-Category VIP] false
Otto Nord [+12025550142] [] false
`; strings.Join(got, "") != want {
		t.Errorf("got:\n%swant:\n%s", strings.Join(got, ""), want)
	}
	out := n.mustRun("", "import", "conversations", "testdata/zendesk_tickets.csv", "--inbox", "in")
	ticket, _ := n.Copy().Conversations.ByID("11")
	if want := "line 2: 11 created: assigned to ana\nline 3: 12 created: unassigned\nline 4: 13 skipped: status is deleted\n"; out != want ||
		ticket.Priority != 9 || !slices.Equal(ticket.Tags, []string{"billing", "vip"}) {
		t.Errorf("%spriority %d, tags %v", out, ticket.Priority, ticket.Tags)
	}
}

func TestHubSpotTickets(t *testing.T) {
	n := startNode(t)
	n.mustRun("agents: {ana: {name: Ana Ruiz}}\ninboxes: {in: {}}", "apply", "-f", "-")
	out, _ := n.run("", "import", "conversations", "testdata/hubspot_tickets.csv", "--inbox", "in")
	const want = `line 2: 21 created: assigned to ana
line 3: 22 created: unassigned
line 4: 23 created: unassigned
line 5: 24 skipped: status is closed
line 6: 25 rejected: the row has no customer address`
	if ticket, _ := n.Copy().Conversations.ByID("21"); !strings.HasPrefix(out, want) || ticket.Priority != 5 {
		t.Errorf("%spriority %d", out, ticket.Priority)
	}
	var got []string
	for c := range n.Copy().Contacts.AscendByID("") {
		got = append(got, fmt.Sprint(c.Name, c.Addresses))
	}
	if slices.Sort(got); !slices.Equal(got, []string{"Hana Berg[hana@example.com]", "Ida (Sales) Falk[ida@example.com]", "[joe@example.com]"}) {
		t.Errorf("contacts: %q", got)
	}
}

func TestOnlyAnExplicitIDRestoresADeletedAgent(t *testing.T) {
	n := startNode(t)
	n.mustRun("agents: {alex: {name: Alex Meier}}", "apply", "-f", "-")
	n.mustRun("agents: {}", "apply", "-f", "-", "--prune")
	const file = "id,name,email\n,Alex Ford,alex@example.com\nalex,Alex Meier,\n"
	predicted, _ := n.dryRun(file, "import", "agents", "-", "--restore-access")
	out, _ := n.run(file, "import", "agents", "-", "--restore-access")
	if rewordAsRealRun(predicted) != out || !strings.HasPrefix(out, "line 2: alex rejected: the row would restore") ||
		!strings.HasSuffix(out, "line 3: alex created: Alex Meier; restores a deleted agent\n") {
		t.Errorf("dry run:\n%sreal run:\n%s", predicted, out)
	}
}

var outcomeOfRow = regexp.MustCompile(`(?m)^line \d+: (?:[^:\n]+ )?(created|changed|unchanged|skipped|rejected)`)

func TestRowsOfOtherPeopleAreRejected(t *testing.T) {
	for _, c := range []struct{ name, command, file, want string }{
		{"switchboard in the file", "contacts", "name,phone\nPia,+12025550101\nPaul,+1 (202) 555-0101\nPia Lund,+12025550101", "created rejected changed"},
		{"switchboard in the cluster", "contacts",
			"name,email,phone\nSimon Meier,,+12025550100\n,simon@example.com,+12025550100", "rejected created"},
		{"relatives", "contacts", "name,phone\nJohn Roe,+12025550101\nJohn Roe Jr.,+12025550101\nMary John Roe,+12025550101\nSara Meier III,+12025550100", "created rejected rejected rejected"},
		{"same first name", "contacts", "name,email,phone\nAnn,a@example.com,+12025550101\nAnn,b@example.com,+12025550101", "created created"},
		{"same full name", "contacts",
			"name,email,phone\nLi Wei,a@example.com,+12025550101\nLi Wei,b@example.com,+12025550101", "created created"},
		{"ignored role", "agents --map role=", "name,email,work email,role\nMax,max@example.com,m@example.org,boss", "created"},
		{"shared mailbox", "contacts", "name,email\nAnn Lee,info@example.com\nAnn Poe,INFO@example.com\nBo,sara@example.com", "created rejected rejected"},
		{"placeholders", "contacts", "id,name,email,phone\n-,A,a@example.com,N/A\n-,B,none,+12025550102\nn/a,C,c@example.com,000-000\n-,D,d@example.com,N/A\n-,E,-,-", "created created created created rejected"},
		{"two contacts in a row", "contacts", "addresses\ntom@example.com;sara@example.com", "rejected"},
		{"a colleague's number", "contacts", "email,phone\ntom@example.com,+12025550100", "unchanged"},
		{"namesakes", "contacts", "Record ID,name,phone\n1,Li Wei,+12025550103\n2,Li Wei,+12025550103", "created rejected"},
		{"reused id", "contacts", "id,name,email\ntom,Bea,bea@example.com\n7,Cy,\n7,Di,", "rejected created rejected"},
		{"record id of another product", "contacts", "Record ID,name,phone\nsara,Ben,+12025550100\ntom,Bea,", "rejected rejected"},
		{"id as a float", "contacts", "id,name\n7,Cy\n7.0,Cy", "created unchanged"},
		{"rounded id", "contacts", "Record ID,name\n1.23457E+11,Cy", "rejected"},
		{"same person", "contacts", "id,name,email\n,Sara Lind,sara@example.com\ntom,Thomas,", "changed changed"},
		{"one contact by two addresses", "contacts", "addresses,tags\nsara@example.com,a\n+12025550100,b\nsara@example.com,b", "changed changed unchanged"},
		{"mapped columns", "contacts --map name=Kunde --map email=Post --map phone=", "Kunde,Post,Phone\nSimon,simon@example.com,+12025550100", "created"},
		{"same local part", "agents", "name,email,role\nAlex Meier,alex@de.example.com,admin\nAlex Meier,alex@us.example.com,", "created rejected"},
		{"an admin's id", "agents", "id,name,email\n,Ana,ana@example.com\n,,ana@example.com\n,Ana Ruiz,ana@example.com", "rejected rejected changed"},
		{"known email", "agents", "name,email,skills\nJörg,JM@example.org,go\nEve,jm@example.org,", "changed rejected"},
		{"reused login", "agents", "id,name,email\njorg,Eve,eve@example.org\nx,Max,\nx,Mia,", "rejected created rejected"},
		{"customers on a switchboard", "conversations --inbox in", "name,phone\nSimon,+12025550100\nSara,+12025550100\nAl,+12025550104\nBo,+12025550104", "rejected created created rejected"},
		{"statuses", "conversations --inbox in --status Fertig=closed --status Dran=open", "email,status\na@example.com,Odd\na@example.com,Fertig\na@example.com,dran\na@example.com,Spam", "rejected skipped created skipped"},
		{"status as a symbol", "conversations --inbox in --status ✓=closed", "email,status\na@example.com,✓\na@example.com,✗", "skipped rejected"},
		{"agents with one name", "agents", "name,role\nJosé Núñez,admin\nJosé Núñez,admin\nJose Nunez,agent\nJosé Núñez,agent", "created unchanged rejected rejected"},
		{"marks that make a name", "contacts", "name,phone\nかとう,+12025550101\nがとう,+12025550101\nसुमन,+12025550102\nसमन,+12025550102", "created rejected created rejected"},
		{"placeholder email", "contacts", "email,phone\nnoemail@example.com,+12025550101\nNoEmail@example.com,+12025550102", "created created"},
		{"Unicode forms", "conversations --inbox in", "email,assignee\na@example.com,JÖRG\nb@example.com,Jo\u0308rg", "created created"},
	} {
		t.Run(c.name, func(t *testing.T) {
			n := startNode(t)
			n.mustRun(seedConfig, "apply", "-f", "-")
			out, err := n.run(c.file, append([]string{"import"}, append(strings.Fields(c.command), "-")...)...)
			var got []string
			for _, found := range outcomeOfRow.FindAllStringSubmatch(out, -1) {
				got = append(got, found[1])
			}
			if strings.Join(got, " ") != c.want {
				t.Errorf("want %s; got %v\n%s", c.want, err, out)
			}
		})
	}
}
