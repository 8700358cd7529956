package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/input/address"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
	"github.com/rondohq/rondo/scripts/behaviour/table"
	"github.com/rondohq/rondo/scripts/tier"
)

// emailAddresses has the address of each party of the table.
var emailAddresses = map[string]string{
	"outsider":  "kim@buyer.example",
	"other":     "lou@client.example",
	"service":   "noreply@portal.example",
	"relay":     "lead-17@reply.portal.example",
	"mailbox":   "sales@acme.example",
	"own":       "website@acme.example",
	"alias":     "info@acme.example",
	"agent":     "ada@acme.example",
	"colleague": "bo@acme.example",
	"group":     "buyers@groups.example",
}

const groupMarks = "Precedence: list\nList-Id: <buyers.groups.example>\nList-Post: <mailto:buyers@groups.example>\n" +
	"List-Unsubscribe: <https://groups.example/leave>\n"

// emailMarks has the header fields of each mark of automation. FROM stands for the author's address.
var emailMarks = map[string]string{
	"none":         "",
	"auto_reply":   "Auto-Submitted: auto-replied\n",
	"absence_rule": "Auto-Submitted: auto-generated\nX-Auto-Response-Suppress: All\nX-MS-Exchange-Inbox-Rules-Loop: FROM\n",
	"redirected":   "Auto-Submitted: auto-generated\nX-MS-Exchange-Inbox-Rules-Loop: info@acme.example\n",
	"generated":    "Auto-Submitted: auto-generated\n",
	"bulk":         "Precedence: bulk\nList-Unsubscribe: <https://mailer.example/leave>\n",
	"company_list": "Precedence: list\nList-Id: Enquiries <enquiries.acme.example>\n",
	"foreign_list": "Precedence: bulk\nList-Id: <news.mailer.example>\nList-Unsubscribe: <https://mailer.example/leave>\n",
	"group":        groupMarks,
	"discussion":   groupMarks + "Reply-To: buyers@groups.example\n",
	"calendar":     "Auto-Submitted: auto-generated\nSender: Google Calendar <calendar-notification@google.com>\n",
	"rondo":        "Auto-Submitted: auto-generated\n" + connectors.OwnMailHeader + ": yes\n",
}

var emailTable = table.Table{
	Name: "email",
	About: "One email reaches a polled mailbox. The setting own lists the website's address, but not the alias in the same domain. " +
		"The agent and the colleague take turns. The other customer has an open, answered conversation.",
	Dimensions: []table.Dimension{
		{
			Name:   "outsider",
			Values: strings.Fields("stranger closed waiting just_submitted agents_lead colleagues_lead accepted refused blocked"),
			Meaning: "What Rondo knows of the outsider. just_submitted: the website sent their request five seconds ago. " +
				"accepted, refused and blocked: their conversation is closed. Accepting and refusing also cover the service.",
		},
		{
			Name:   "relation",
			Values: strings.Fields("none served owner colleague_owns no_member"),
			Meaning: "The agent's relation to the outsider, played only for the agent's unmarked email to them with the mailbox in Cc. " +
				"none: the colleague had any conversation. served: the agent had it. no_member: the agent is not in the inbox's team.",
		},
		{Name: "thread", Values: strings.Fields("new unknown outsider other"), Meaning: "Whose email In-Reply-To and References name."},
		{Name: "from", Values: strings.Fields("outsider service alias agent own mailbox"), Meaning: "The service is a second outsider."},
		{Name: "folder", Values: strings.Fields("inbox sent both"), Meaning: "both: the sent copy is read first."},
		{Name: "to", Values: strings.Fields("mailbox outsider mailbox+outsider alias colleague")},
		{Name: "cc", Values: strings.Fields("none mailbox outsider")},
		{Name: "reply_to", Values: strings.Fields("none outsider relay"), Meaning: "The relay is in a subdomain of the service."},
		{
			Name: "marks",
			Values: strings.Fields(
				"none auto_reply absence_rule redirected generated bulk company_list foreign_list group discussion calendar rondo"),
			Meaning: "Marks of automation. absence_rule and redirected: an Exchange rule of the author, or of the alias. " +
				"bulk: without List-Id. foreign_list: a newsletter. group: a foreign list that takes posts. " +
				"discussion: such a list, with itself in Reply-To. calendar: a calendar service's notice. rondo: Rondo's own email.",
		},
	},
	Impossible: []string{
		"outsider=stranger,agents_lead,colleagues_lead thread=outsider",
		"from=outsider,service,alias folder=sent,both",
		"from=outsider to=outsider,mailbox+outsider",
		"from=outsider cc=outsider",
		"from=outsider,alias,agent,own,mailbox reply_to=relay",
		"to=mailbox,mailbox+outsider cc=mailbox",
		"to=outsider,mailbox+outsider cc=outsider",
		"folder=sent,both marks=absence_rule,redirected,company_list,foreign_list,group,discussion,calendar",
		"from=alias marks=redirected", // the same as absence_rule
		"marks=discussion reply_to=outsider,relay",
		"marks=group,discussion cc=mailbox,outsider",
		"relation=served outsider=stranger",
		related + "outsider=just_submitted,agents_lead,colleagues_lead,accepted,refused,blocked",
		related + "from=outsider,service,alias,own,mailbox",
		related + "to=mailbox,mailbox+outsider,alias,colleague",
		related + "cc=none,outsider",
		related + "reply_to=outsider,relay",
		related + "marks=auto_reply,absence_rule,redirected,generated,bulk,company_list,foreign_list,group,discussion,calendar,rondo",
	},
	Columns: []table.Column{{
		Name: "outcome", SplitBy: []string{"from"},
		Meaning: "What the email became, and for which customer. outbound: it opened a conversation that waits for nobody. " +
			"counted: it is in no list, and starts and ends no wait.",
	}, {
		Name:    "answer",
		Meaning: "Who gets the outsider's answer to the agent's unmarked email with the mailbox in Cc, and who then owns the outsider.",
	}},
	Assertions: []table.Assertion{
		assertEmail("Unmarked email with only the mailbox in To is a request or a reply, unless the outsider is blocked.", 0,
			"marks=none to=mailbox folder=inbox,both "+notBlocked, "request", "reply"),
		assertEmail("An outsider's unmarked or redirected email is their request, unless they are blocked.", 0,
			"from=outsider marks=none,redirected "+notBlocked, "request of outsider"),
		assertEmail("An agent's email to the mailbox alone, in a customer's thread, makes that customer wait.", 0,
			"from=agent to=mailbox cc=none reply_to=none marks=none thread=other folder=inbox,both", "request of other"),
		assertEmail("An agent's note to a colleague, in a customer's thread, is listed.", 0,
			"from=agent to=colleague,alias cc=mailbox reply_to=none marks=none folder=inbox thread=outsider,other", "listed"),
		assertEmail("An agent's email to an outsider, with the mailbox in Cc, is a reply if the outsider waits.", 0,
			agentCopiesMailbox+"outsider=waiting", "reply to outsider"),
		assertEmail("If it starts a thread, it makes nobody wait.", 0, agentCopiesMailbox+"thread=new", "reply", "outbound"),
		assertAnswer("The answer to it then goes to the author, if they are a member and the outsider is a stranger or theirs.",
			"thread=new outsider=stranger relation=none,owner", "agent"),
		assertAnswer("The answer to it goes to a colleague who owns the outsider.", "relation=colleague_owns", "colleague, owned by colleague"),
		assertEmail(
			"In another thread, it is the request of an outsider who has neither a conversation nor that agent's lead.", 0,
			agentCopiesMailbox+"outsider=stranger,closed,colleagues_lead thread=unknown,other", "request of outsider"),
		assertEmail("It then opens nothing if the agent holds the outsider's lead.", 0,
			agentCopiesMailbox+"outsider=agents_lead thread=unknown,other", "listed", "counted", "reply"),
		assertEmail("An outsider's post to a group is their request, unless they are refused or blocked.", 0,
			"from=outsider marks=group outsider=stranger,closed,waiting,agents_lead,accepted", "request of outsider"),
		assertEmail("Where answers go to the group, that holds for a contact.", 0,
			"from=outsider marks=discussion outsider=closed,waiting,agents_lead,accepted", "request of outsider"),
		assertEmail(
			"A new thread from own in the inbox is the request of the outsider in Reply-To, unless it is an automatic response.", 0,
			"from=own,mailbox thread=new folder=inbox,both reply_to=outsider marks=none,redirected,generated,bulk "+notBlocked,
			"request of outsider"),
		assertEmail("The confirmation of a website's request is no reply.", 0,
			"outsider=just_submitted thread=new from=own,mailbox folder=sent to=outsider", "counted"),
		assertEmail("An outsider's newsletter or calendar notice is listed, unless the sender is accepted.", 0,
			"from=outsider,service marks=foreign_list,calendar outsider=stranger,closed,waiting,agents_lead,refused,blocked", "listed"),
		assertEmail("An accepted sender's generated email is a request, also as a follow-up.", 0,
			"from=outsider,service outsider=accepted marks=generated,bulk,company_list,foreign_list,calendar", "request"),
		assertEmail("A contact's other generated email is a request if it starts a thread.", 0,
			"from=outsider outsider=closed,waiting thread=new marks=generated,bulk,company_list", "request of outsider"),
		assertEmail("An auto-reply and Rondo's own email are neither a request nor a reply.", 0,
			"marks=auto_reply,absence_rule,rondo", "listed", "counted"),
		{
			Text:      "A blocked contact has no request.",
			AppliesTo: func(r table.Row) bool { return r.Is("outsider=blocked") },
			Holds:     func(r table.Row) bool { return !strings.Contains(r.Outcomes["outcome"], "request of outsider") },
		},
	},
}

const (
	related            = "relation=served,owner,colleague_owns,no_member "
	notBlocked         = "outsider=stranger,closed,waiting,just_submitted,agents_lead,colleagues_lead,accepted,refused"
	agentCopiesMailbox = "from=agent to=outsider cc=mailbox reply_to=none marks=none folder=inbox "
)

// assertEmail asserts that the outcome of each combination that matches a pattern begins with one of the prefixes.
func assertEmail(text string, marked int, pattern string, prefixes ...string) table.Assertion {
	return table.Assertion{
		Text: text, Marked: marked,
		AppliesTo: func(r table.Row) bool { return r.Is(pattern) },
		Holds: func(r table.Row) bool {
			return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(r.Outcomes["outcome"], prefix) })
		},
	}
}

func assertAnswer(text, pattern, prefix string) table.Assertion {
	return table.Assertion{
		Text:      text,
		AppliesTo: func(r table.Row) bool { return r.Is(agentCopiesMailbox + pattern) },
		Holds:     func(r table.Row) bool { return strings.HasPrefix(r.Outcomes["answer"], prefix) },
	}
}

func TestBehaviourEmail(t *testing.T) {
	tier.Require(t, tier.CI)
	setups := map[string]*mailroom{}
	table.Check(t, options, tablesDir, emailTable, func(c table.Combination) table.Outcomes {
		key := c.Get("outsider") + " " + c.Get("relation")
		if setups[key] == nil {
			setups[key] = newMailroom(t, c.Get("outsider"), c.Get("relation"))
		}
		room := *setups[key]
		room.state = room.state.Clone()
		header := formatEmailHeader(c)
		if c.Is("folder=sent,both") {
			room.deliver(header, true)
		}
		if c.Is("folder=inbox,both") {
			room.deliver(header, false)
		}
		outcomes := table.Outcomes{"outcome": room.describeChangesSince(setups[key].state), "answer": "-"}
		if c.Is("from=agent to=outsider cc=mailbox reply_to=none marks=none") {
			outcomes["answer"] = room.playAnswer(c.Get("thread"))
		}
		return outcomes
	})
}

func formatEmailHeader(c table.Combination) string {
	var header strings.Builder
	header.WriteString("Message-ID: <played@mail.example>\nSubject: Chairs\n")
	for _, field := range [][2]string{{"From", "from"}, {"To", "to"}, {"Cc", "cc"}, {"Reply-To", "reply_to"}} {
		for party := range strings.SplitSeq(c.Get(field[1]), "+") {
			if party != "none" {
				header.WriteString(field[0] + ": " + emailAddresses[party] + "\n")
			}
		}
	}
	if thread := c.Get("thread"); thread != "new" {
		fmt.Fprintf(&header, "In-Reply-To: <%s>\nReferences: <%[1]s>\n", thread)
	}
	return header.String() + strings.ReplaceAll(emailMarks[c.Get("marks")], "FROM", emailAddresses[c.Get("from")])
}

// A mailroom is a state machine with one mailbox, in virtual time. It implements ingest.Cluster.
type mailroom struct {
	t     *testing.T
	state *store.State
	now   time.Time
}

// newMailroom returns the setup for the values of the dimensions outsider and relation.
func newMailroom(t *testing.T, outsider, relation string) *mailroom {
	m := &mailroom{t: t, state: store.NewState(), now: time.Date(2026, time.March, 3, 9, 0, 0, 0, time.UTC)}
	m.state.FeatureLevel = cmp.Or(uint32(options.Level), store.MaxFeatureLevel)
	settings := map[string]string{"username": emailAddresses["mailbox"], ingest.OwnSetting: emailAddresses["own"]}
	m.apply(
		fsm.PutAgent{ID: "agent", Name: "Ada", Email: emailAddresses["agent"]},
		fsm.PutAgent{ID: "colleague", Name: "Bo", Email: emailAddresses["colleague"]},
		fsm.PutPresence{Agent: "agent", Status: "available"},
		fsm.PutPresence{Agent: "colleague", Status: "available"},
		fsm.PutTeam{ID: "sales", Name: "Sales", Members: []fsm.TeamMember{{Agent: "agent"}, {Agent: "colleague"}}},
		fsm.PutInbox{ID: "sales", Name: "Sales", Assignment: fsm.InboxAssignment{Mode: "rotation", Team: "sales", ReplyGoesTo: "writer"}},
		fsm.PutConnector{ID: "mail", Name: "Mail", Kind: fsm.IMAPKind, Inbox: "sales", Settings: settings},
	)
	m.ask("other")
	m.answer("other")
	m.relate(relation)
	switch outsider {
	case "stranger":
	case "waiting":
		m.ask("outsider")
	case "just_submitted":
		m.deliver(fmt.Sprintf("Message-ID: <outsider>\nFrom: %s\nTo: %[1]s\nReply-To: %s\n",
			emailAddresses["mailbox"], emailAddresses["outsider"]), false)
		m.now = m.now.Add(5 * time.Second)
		return m
	case "agents_lead", "colleagues_lead":
		m.openLead(store.AgentID(strings.TrimSuffix(outsider, "s_lead")))
	default:
		m.ask("outsider")
		m.answer("outsider")
		m.closeAndDecide(outsider)
	}
	m.now = m.now.Add(2 * time.Hour)
	return m
}

// relate prepares the agent's relation to the outsider, who has not written yet.
func (m *mailroom) relate(relation string) {
	kim := fsm.PutContact{ID: "kim", Name: "Kim", Addresses: []string{emailAddresses["outsider"]}}
	switch relation {
	case "served":
		m.ask("service") // uses the colleague's turn
	case "owner":
		kim.Owner = "agent"
		m.apply(kim)
	case "colleague_owns":
		kim.Owner = "colleague"
		m.apply(kim)
	case "no_member":
		m.apply(fsm.PutTeam{ID: "sales", Name: "Sales", Members: []fsm.TeamMember{{Agent: "colleague"}}})
	}
}

// playAnswer lets the outsider answer the played email, and says who has them.
func (m *mailroom) playAnswer(thread string) string {
	m.now = m.now.Add(time.Minute)
	references := "<played@mail.example>"
	if thread != "new" {
		references = "<" + thread + "> " + references
	}
	const header = "Message-ID: <again>\nIn-Reply-To: <played@mail.example>\nReferences: %s\nFrom: %s\nTo: %s\nCc: %s\n"
	m.deliver(fmt.Sprintf(header, references, emailAddresses["outsider"], emailAddresses["agent"], emailAddresses["mailbox"]), false)
	connector, _ := m.state.Connectors.ByID("mail")
	contact := m.findOutsider()
	row, _ := m.state.Conversations.NewestUnclosed(contact.Handle, connector.Inbox)
	assignee, owner := m.state.Agents.IDOf(row.CurrentAssignee()), m.state.Agents.IDOf(contact.Owner)
	return fmt.Sprintf("%s, owned by %s", cmp.Or(assignee, "nobody"), cmp.Or(owner, "nobody"))
}

func (m *mailroom) findOutsider() store.Contact {
	contact, _ := m.state.Contacts.BySender(store.Sender{Address: emailAddresses["outsider"], Normalized: emailAddresses["outsider"]})
	return contact
}

func (m *mailroom) ask(party string) {
	m.deliver(fmt.Sprintf("Message-ID: <%s>\nFrom: %s\nTo: %s\n", party, emailAddresses[party], emailAddresses["mailbox"]), false)
	m.now = m.now.Add(time.Minute)
}

func (m *mailroom) answer(party string) {
	const header = "Message-ID: <answer-%s>\nIn-Reply-To: <%[1]s>\nFrom: %s\nTo: %s\n"
	m.deliver(fmt.Sprintf(header, party, emailAddresses["mailbox"], emailAddresses[party]), true)
}

func (m *mailroom) openLead(holder store.AgentID) {
	m.apply(
		fsm.PutTeam{ID: "leads", Name: "Leads", Members: []fsm.TeamMember{{Agent: holder}}},
		fsm.PutContact{ID: "kim", Name: "Kim", Addresses: []string{emailAddresses["outsider"]}},
		fsm.AssignContact{Contact: "kim", Team: "leads", KeepOpen: true, MintedID: "lead"},
	)
}

// closeAndDecide closes the outsider's conversation, and then accepts, refuses or blocks them.
func (m *mailroom) closeAndDecide(decision string) {
	contact := m.findOutsider()
	for _, row := range slices.Collect(m.state.Conversations.OfContact(contact.Handle)) {
		m.apply(fsm.CloseConversation{Conversation: row.ID})
	}
	switch {
	case decision == "blocked":
		m.apply(fsm.PutContact{ID: contact.ID, Name: "Kim", Addresses: contact.Addresses, Blocked: true})
	case decision != "closed" && m.state.Has(feature.SetAsideItems):
		for _, party := range []string{"outsider", "service"} {
			m.apply(fsm.DecideOnSender{Connector: "mail", Address: emailAddresses[party], Accepted: decision == "accepted"})
		}
	}
}

// View implements ingest.Cluster.
func (m *mailroom) View(uint64) *store.State { return m.state }

// Propose implements ingest.Cluster.
func (m *mailroom) Propose(_ context.Context, it fsm.Item) (store.Outcome, uint64, error) {
	it.NotAfterMs = m.now.Add(time.Minute).UnixMilli()
	outcomes, err := fsm.Apply(m.state, m.state.Index+1, fsm.NewEntry(m.state.FeatureLevel, m.now.UnixMilli(), []fsm.Item{it}))
	if err != nil {
		m.t.Fatal(err)
	}
	return outcomes[0], m.state.Index, nil
}

func normalizeEmailAddresses(_ *store.State, c fsm.Command) fsm.Command {
	return fsm.WithNormalizedAddresses(c, func(_ store.InboxID, written string) string { return address.Normalizer{}.Normalize(written) })
}

func (m *mailroom) apply(commands ...fsm.Command) {
	for _, command := range commands {
		key := store.IdempotencyKey{Source: store.KeyGenerated, Text: strconv.FormatUint(m.state.Index, 10)}
		out, _, _ := m.Propose(m.t.Context(), fsm.NewItem(normalizeEmailAddresses(nil, command), "system:test", "", key))
		if out.Rejection != nil {
			m.t.Fatalf("%+v: %v", command, out.Rejection)
		}
	}
}

// deliver ingests an email as the poller does.
func (m *mailroom) deliver(header string, isSent bool) {
	connector, _ := m.state.Connectors.ByID("mail")
	mail := connectors.Mail{Header: []byte("Date: " + m.now.Format(time.RFC1123Z) + "\n" + header), Received: m.now, Sent: isSent}
	ingester := ingest.Ingester{Cluster: m, Normalize: normalizeEmailAddresses}
	if err := ingester.Ingest(m.t.Context(), connector, []connectors.Event{ingest.MailboxOf(connector.Setting).Event(mail)}); err != nil {
		m.t.Fatalf("%s: %v", header, err)
	}
}

// describeChangesSince reads the outcome from the conversations and the set-aside list.
func (m *mailroom) describeChangesSince(before *store.State) string {
	var changes []string
	for row := range m.state.Conversations.All() {
		old, existed := before.Conversations.Get(row.Handle)
		customer := partyOfAddress(m.state.ContactOf(row).Addresses[0])
		if row.Messages.InboundMs != old.Messages.InboundMs {
			changes = append(changes, "request of "+customer)
		}
		switch {
		case row.Messages.OutboundMs == old.Messages.OutboundMs:
		case existed:
			changes = append(changes, "reply to "+customer)
		default:
			changes = append(changes, "outbound to "+customer)
		}
	}
	connector, _ := m.state.Connectors.ByID("mail")
	for _, item := range m.state.SetAside.OfConnector(connector.Handle).Items {
		changes = append(changes, fmt.Sprintf("listed as %s for %s", item.Reason, partyOfAddress(item.Customer[0].Address)))
	}
	return cmp.Or(strings.Join(slices.Compact(changes), ", and "), "counted")
}

func partyOfAddress(wanted string) string {
	for party, known := range emailAddresses {
		if known == wanted {
			return party
		}
	}
	return wanted
}
