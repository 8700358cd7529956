package ingest

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
)

func newMailCompany(t *testing.T) *company {
	return newCompany(t, fsm.IMAPKind, map[string]string{"username": "help@acme.example", OwnSetting: "web@acme.example"})
}

// mail delivers an email twice. Its fields are separated by semicolons, and an @ at the end of an address stands for the
// company's domain. The field Sent puts it in the sent folder. Emails are numbered from 1, and Re names the one that it answers.
func (c *company) mail(fields string) {
	c.t.Helper()
	e := c.nextMail(fields)
	c.ingest(e, e)
}

// nextMail returns such an email. A test of links delivers it once, because the repetition would add a missing link.
func (c *company) nextMail(fields string) connectors.Event {
	c.sent++
	header := fmt.Sprintf("Message-ID: <%d>\n", c.sent)
	for field := range strings.SplitSeq(fields, "; ") {
		if thread, isReply := strings.CutPrefix(field, "Re: "); isReply {
			field = "In-Reply-To: <" + thread + ">"
		}
		header += field + "\n"
	}
	header = strings.NewReplacer("@\n", "@acme.example\n", "@,", "@acme.example,").Replace(header)
	return MailboxOf(c.connector().Setting).Event(connectors.Mail{Header: []byte(header), Sent: strings.Contains(fields, "Sent:")})
}

const (
	kimAsks   = "From: kim@kim.example; To: help@"
	adaAsks   = "From: ada@; To: help@"
	generated = "; Auto-Submitted: auto-generated"

	throughGroup = "; Precedence: list; List-Id: <all.groups.example>; List-Post: <mailto:All@groups.example?subject=Hello>"
	toGroup      = "; Reply-To: all@groups.example"

	boWritesToKim = "From: bo@; To: kim@kim.example; Cc: help@"
	boSendsToKim  = "From: bo@; To: kim@kim.example; Sent: 1"
	kimIsAnswered = "From: help@; To: kim@kim.example; Re: 1; Sent: 1"
)

func TestMailIsInterpreted(t *testing.T) {
	type list = []string
	for name, c := range map[string]struct{ mails, conversations, listed list }{
		"an agent answers with the mailbox in Cc, and claims nothing": {
			list{kimAsks, "From: bo@; To: kim@kim.example; Cc: help@; Re: 1"}, list{"kim@kim.example answered"}, nil},
		"an answer in the sent folder claims": {
			list{kimAsks, "From: bo@; To: kim@kim.example; Re: 1; Sent: 1"}, list{"kim@kim.example answered by bo"}, nil},
		"an agent hands a stranger over in Cc, and then answers them": {
			list{"From: bo@; To: lou@lou.example; Cc: help@; Re: a", "From: bo@; To: boss@, kim@kim.example; Cc: help@; Re: b",
				"From: bo@; To: lou@lou.example; Cc: help@"},
			list{"lou@lou.example answered", "kim@kim.example waits"}, nil},
		"an agent starts a thread with the mailbox in Cc": {
			list{"From: bo@; To: boss@, kim@kim.example; Cc: help@"}, list{"kim@kim.example answered"}, nil},
		"an agent forwards with the mailbox in Cc": {
			list{"From: bo@; To: lou@lou.example; Cc: help@; References: <a>", "From: bo@; To: kim@kim.example; Cc: help@; Subject: WG: Order"},
			list{"lou@lou.example waits", "kim@kim.example waits"}, nil},
		"an agent forwards the private answer to their own email": {
			list{boWritesToKim, "From: bo@; To: help@; Re: unseen; References: <1> <unseen>"}, list{"kim@kim.example waits"}, nil},
		"an agent answers that private answer": {
			list{boWritesToKim, boWritesToKim + "; Re: unseen; References: <1> <unseen>"}, list{"kim@kim.example waits"}, nil},
		"an agent answers an unseen email in another thread": {
			list{boWritesToKim, boWritesToKim + "; Re: unseen"}, list{"kim@kim.example waits"}, nil},
		"an agent's reminders and second thread hand nobody over": {
			list{boWritesToKim, boWritesToKim + "; Re: 1", boWritesToKim + "; Re: 2; References: <1> <2>", boWritesToKim},
			list{"kim@kim.example answered"}, nil},
		"another recipient answers an agent's email": {
			list{boWritesToKim, "From: lou@lou.example; To: help@; Re: 1"}, list{"kim@kim.example answered", "lou@lou.example waits"}, nil},
		"an agent's email to a stranger, with the mailbox in Bcc, opens nothing": {
			list{"From: bo@; To: lou@lou.example"}, nil, list{"agent_mail bo@acme.example"}},
		"an agent's email to an alias is no reply to it": {
			list{"From: help@; To: info@; Sent: 1", "From: bo@; To: info@; Cc: help@"},
			list{"info@acme.example answered"}, list{"agent_mail bo@acme.example"}},
		"an agent forwards a customer's answer": {list{kimAsks, kimIsAnswered, adaAsks + "; Re: 1"}, list{"kim@kim.example waits"}, nil},
		"a help desk's email with its own Reply-To is a reply": {
			list{kimAsks, "From: help@; Reply-To: ticket-1@desk.example; To: kim@kim.example; Sent: 1"}, list{"kim@kim.example answered"}, nil},
		"a mailing in Bcc has a colleague in Reply-To": {
			list{"From: help@; Reply-To: boss@; To: kim@kim.example"}, list{"kim@kim.example answered"}, nil},
		"a customer's absence notice passes the company's redirect": {
			list{kimAsks + generated + "; X-MS-Exchange-Inbox-Rules-Loop: kim@kim.example; X-MS-Exchange-Inbox-Rules-Loop: info@"},
			nil, list{"generated_mail kim@kim.example"}},
		"a newsletter passes the company's redirect": {
			list{kimAsks + generated + "; Precedence: bulk; X-MS-Exchange-Inbox-Rules-Loop: info@"}, nil, list{"generated_mail kim@kim.example"}},
		"a newsletter without Precedence has its mailer in Reply-To": {
			list{kimAsks + "; Reply-To: 7@mailer.example; List-Id: <7.mailer.example>; List-Unsubscribe: <mailto:u@mailer.example>"},
			nil, list{"generated_mail kim@kim.example"}},
		"the mailbox's email to a stranger opens an outbound conversation": {
			list{"From: help@; To: lou@lou.example; Sent: 1"}, list{"lou@lou.example answered"}, nil},
		"a note in the customer's thread is no reply": {
			list{kimAsks, "From: web@; To: help@; Cc: kim@kim.example; Re: 1"},
			list{"kim@kim.example waits"}, nil},
		"agents' notes are not the customer's messages": {
			list{kimAsks, kimIsAnswered, "From: ada@; To: bo@; Cc: help@; Re: 1", adaAsks + ", bo@; Re: 1", adaAsks + ", boss@; Re: 1"},
			list{"kim@kim.example answered"}, slices.Repeat(list{"agent_mail ada@acme.example"}, 3)},
		"a colleague's note is not an internal customer's message": {
			list{adaAsks, "From: help@; To: ada@; Re: 1; Sent: 1", "From: bo@; To: help@, boss@; Re: 1"},
			list{"ada@acme.example answered"}, list{"agent_mail bo@acme.example"}},
		"an agent in From answers nobody without a thread": {
			list{kimAsks, "From: bo@; To: kim@kim.example"}, list{"kim@kim.example waits"}, list{"agent_mail bo@acme.example"}},
		"an agent answers with a private Reply-To": {
			list{kimAsks, "From: bo@; Reply-To: bo@home.example; To: kim@kim.example; Cc: help@; Re: 1"}, list{"kim@kim.example answered"}, nil},
		"an agent answers one of a mailing's recipients": {
			list{"From: help@; To: kim@kim.example; Sent: 1", "From: lou@lou.example; To: help@; Re: 1", "From: bo@; To: lou@lou.example; Re: 1"},
			list{"kim@kim.example answered", "lou@lou.example answered"}, nil},
		"a form writes as an agent to an alias that has a conversation": {
			list{"From: help@; To: info@; Sent: 1", "From: ada@; Reply-To: kim@kim.example; To: info@"},
			list{"info@acme.example answered", "kim@kim.example waits"}, nil},
		"a forward also goes to a colleague who waits": {
			list{"From: boss@; To: help@", "From: ada@; To: help@, boss@"}, list{"boss@acme.example waits", "ada@acme.example waits"}, nil},
		"a callback form also goes to a colleague who waits": {
			list{"From: boss@; To: help@", "From: web@; To: help@, boss@"}, list{"boss@acme.example waits", "web@acme.example waits"}, nil},
		"a note to the mailbox does not answer its callback form": {
			list{"From: help@; To: help@", adaAsks + "; Re: 1"}, list{"help@acme.example waits"}, nil},
		"an internal customer refers only to the answer": {
			list{adaAsks, "From: bo@; To: ada@; Cc: help@; Re: 1", "From: ada@; To: bo@; Cc: help@; Re: 2"}, list{"ada@acme.example waits"}, nil},
		"and so does the next answer": {
			list{adaAsks, "From: help@; To: ada@; Re: 1; Sent: 1", adaAsks + "; Re: 2", "From: help@; To: ada@; Re: 3; Sent: 1"},
			list{"ada@acme.example answered"}, nil},
		"a forward that refers to an unknown email is a new request": {
			list{adaAsks, adaAsks + "; Re: elsewhere"}, list{"ada@acme.example waits", "ada@acme.example waits"}, nil},
		"each forward has its conversation": {
			list{adaAsks, adaAsks, "From: ada@; To: help@; Re: 1"}, list{"ada@acme.example waits", "ada@acme.example waits"}, nil},
		"an answer to the forwarded customer answers the forward, and they return on their own": {
			list{adaAsks, "From: help@; To: lou@lou.example; Re: 1; Sent: 1", "From: lou@lou.example; To: help@; Cc: ada@; Re: 1"},
			list{"ada@acme.example answered", "lou@lou.example waits"}, nil},
		"a callback form and its sent copy": {
			list{"From: help@; To: help@; Sent: 1", "From: help@; To: help@"}, list{"help@acme.example waits"}, nil},
		"a callback form that also writes to the visitor": {
			list{"From: web@; To: help@, lou@lou.example"}, list{"web@acme.example waits"}, nil},
		"an internal help desk answers one of two requests": {
			list{adaAsks, adaAsks, "From: bo@; To: ada@; Cc: help@; Re: 1"}, list{"ada@acme.example answered", "ada@acme.example waits"}, nil},
		"an internal customer writes back": {
			list{adaAsks, "From: help@; To: ada@; Re: 1; Sent: 1", "From: ada@; To: bo@; Cc: help@; Re: 1"}, list{"ada@acme.example waits"}, nil},
		"an internal customer does not answer by writing to a supplier": {
			list{adaAsks, "From: ada@; To: lou@lou.example; Cc: help@; Re: 1", "From: ada@; To: lou@lou.example; Re: 1; Sent: 1"},
			list{"ada@acme.example waits"}, nil},
		"an agent's auto-reply": {list{adaAsks + "; Auto-Submitted: auto-replied"}, nil, nil},
		"Rondo's own mail":      {list{"From: help@; Reply-To: kim@kim.example; To: help@; " + connectors.OwnMailHeader + ": yes"}, nil, nil},

		"a lead portal": {
			list{"From: leads@portal.example; Reply-To: kim@kim.example; To: help@; Precedence: bulk"}, list{"kim@kim.example waits"}, nil},
		"a Reply-To at the sender's own company": {
			list{"From: a@news.shop.example; Reply-To: b@help.shop.example; To: help@" + generated},
			nil, list{"generated_mail a@news.shop.example"}},
		"a newsletter with a subdomain in Reply-To": {
			list{"From: news@shop.example; Reply-To: hello@mail.shop.example; To: help@; List-Unsubscribe: <mailto:u@shop.example>"},
			nil, list{"generated_mail news@shop.example"}},
		"a form service that adds List-Unsubscribe": {
			list{"From: forms@shop.co.uk; Reply-To: kim@kim.co.uk; To: help@; List-Unsubscribe: <mailto:u@shop.co.uk>"},
			list{"kim@kim.co.uk waits"}, nil},
		"a discussion list that the mailbox has joined": {
			list{"From: kim@kim.example; Reply-To: users@lists.example; To: users@lists.example; Precedence: list"},
			nil, list{"generated_mail kim@kim.example"}},
		"a stranger writes through a group, and follows up": {
			list{kimAsks + throughGroup, kimIsAnswered, kimAsks + "; Re: 1" + throughGroup}, list{"kim@kim.example waits"}, nil},
		"a group rewrites the sender": {
			list{"From: all@groups.example; X-Original-Sender: kim@kim.example; To: all@groups.example" + throughGroup},
			list{"kim@kim.example waits"}, nil},
		"a group that wants the answers admits only a contact": {
			list{kimAsks, kimIsAnswered, kimAsks + toGroup + throughGroup, "From: lou@lou.example; To: help@" + toGroup + throughGroup},
			list{"kim@kim.example waits"}, list{"generated_mail lou@lou.example"}},
		"bulk email that takes posts admits only a contact": {
			list{kimAsks, kimIsAnswered, kimAsks + "; Precedence: bulk" + throughGroup,
				"From: lou@lou.example; To: help@; Precedence: bulk" + throughGroup},
			list{"kim@kim.example waits"}, list{"generated_mail lou@lou.example"}},
		"a list and an address that takes no answers are no customers": {
			list{"From: all@groups.example" + throughGroup, "From: all-request@groups.example" + throughGroup,
				"From: no-reply@shop.example" + throughGroup, "From: all-stars@groups.example" + throughGroup},
			list{"all-stars@groups.example waits"},
			list{"generated_mail all@groups.example", "generated_mail all-request@groups.example", "generated_mail no-reply@shop.example"}},
		"a stranger's program posts to a group": {list{kimAsks + throughGroup + generated}, nil, list{"generated_mail kim@kim.example"}},
		"a newsletter takes posts only on the web": {
			list{kimAsks + "; Precedence: list; List-Id: <news.kim.example>; List-Post: <https://kim.example/post>"},
			nil, list{"generated_mail kim@kim.example"}},
		"a stranger's ticket system": {list{kimAsks + generated}, nil, list{"generated_mail kim@kim.example"}},
		"a contact's ticket system": {
			list{kimAsks, "From: help@; To: kim@kim.example; Sent: 1", kimAsks + generated}, list{"kim@kim.example waits"}, nil},
		"its acknowledgement": {
			list{kimAsks, "From: help@; To: kim@kim.example; Sent: 1", kimAsks + "; Re: 2" + generated},
			list{"kim@kim.example answered"}, list{"generated_mail kim@kim.example"}},
		"a person at postmaster": {list{"From: postmaster@kim.example; To: help@"}, nil, list{"mail_system postmaster@kim.example"}},
		"the company's monitoring": {
			list{"From: web@; To: help@", "From: web@; To: help@" + generated},
			list{"web@acme.example waits"}, list{"generated_mail web@acme.example"}},
	} {
		t.Run(name, func(t *testing.T) {
			company := newMailCompany(t)
			for _, fields := range c.mails {
				company.mail(fields)
			}
			company.wantConversations(c.conversations...)
			company.wantListed(c.listed...)
		})
	}
}

func TestPublicProviderIsNotTheCompany(t *testing.T) {
	c := newCompany(t, fsm.IMAPKind, map[string]string{"username": "acme@gmail.com", OwnSetting: "help@acme.onmicrosoft.com"})
	for _, to := range []string{"kim@gmail.com", "lou@buyer.onmicrosoft.com", "boss@acme.onmicrosoft.com", "boss@berlin.acme.example"} {
		c.mail("From: bo@; Cc: acme@gmail.com; To: " + to)
	}
	c.wantConversations("kim@gmail.com answered", "lou@buyer.onmicrosoft.com answered")
	c.wantListed("agent_mail bo@acme.example", "agent_mail bo@acme.example")
}

func TestAgentsInOwnWriteNotesAndHandOver(t *testing.T) {
	c := newCompany(t, fsm.IMAPKind, map[string]string{"username": "help@acme.example", OwnSetting: "ada@acme.example,bo@acme.example"})
	c.mail(kimAsks)
	c.mail(kimIsAnswered)
	c.mail("From: ada@; To: bo@; Re: 1")
	c.mail("From: ada@; To: lou@lou.example; Cc: help@; Re: unseen")
	c.wantConversations("kim@kim.example answered", "lou@lou.example waits")
}

func TestAnswerToAgentsOwnEmailKeepsTheOwner(t *testing.T) {
	for _, k := range []struct{ author, owner, want store.AgentID }{
		{"bo", "", "bo"}, {"bo", "bo", "bo"}, {"ada", "bo", "bo"}, {"cy", "", "ada"},
	} {
		c := newMailCompany(t)
		c.apply(
			fsm.PutAgent{ID: "cy", Name: "Cy", Email: "cy@acme.example"},
			fsm.PutTeam{ID: "team", Name: "Team", Members: []fsm.TeamMember{{Agent: "ada"}, {Agent: "bo"}}},
			fsm.PutInbox{ID: "support", Name: "Support", Assignment: fsm.InboxAssignment{
				Mode: "rotation", Team: "team", ReplyGoesTo: "writer", SetOwner: "first_assignee"}},
			fsm.PutContact{ID: "kim", Name: "Kim", Addresses: []string{"kim@kim.example"}, Owner: k.owner},
		)
		for _, agent := range []store.AgentID{"ada", "bo", "cy"} {
			c.apply(fsm.PutPresence{Agent: agent, Status: "available"})
		}
		c.mail("From: " + string(k.author) + "@; To: kim@kim.example; Cc: help@")
		c.wantConversations("kim@kim.example answered")
		c.mail(kimAsks + "; Re: 1")
		c.wantConversations("kim@kim.example waits by " + string(k.want))
		v := c.cluster.Latest()
		if kim, _ := v.Contacts.ByID("kim"); v.Agents.IDOf(kim.Owner) != k.want {
			t.Errorf("%+v: the owner is %q", k, v.Agents.IDOf(kim.Owner))
		}
	}
}

func TestOnlyAnUnseenEmailMakesAFollowUpAHandOver(t *testing.T) {
	const toKim = "From: help@; To: kim@kim.example"
	for name, first := range map[string]string{
		"sent":            toKim + "; Sent: 1",
		"sent by agent":   boSendsToKim,
		"server's copy":   toKim,
		"mailbox in Cc":   boWritesToKim,
		"two recipients":  toKim + ", lou@lou.example; Sent: 1",
		"sent as answer":  toKim + "; Sent: 1; Re: earlier",
		"sent as forward": toKim + "; Sent: 1; References: <earlier>",
	} {
		t.Run(name, func(t *testing.T) {
			for _, isClosed := range []bool{false, true} {
				c := newMailCompany(t)
				c.ingest(c.nextMail(first))
				if isClosed {
					c.closeAll()
				}
				c.ingest(c.nextMail(boWritesToKim + "; Re: 1"))
				c.wantWaiting(false)
				c.mail(boWritesToKim + "; Re: unseen; References: <1> <2> <unseen>")
				c.wantWaiting(true)
			}
		})
	}
}

func TestAnswerToSentEmailFindsItsCustomer(t *testing.T) {
	for _, k := range []struct {
		sent, answer string
		want         []string
	}{
		{boSendsToKim, "From: bo@; To: help@; Re: unseen; References: <1> <unseen>", []string{"kim@kim.example waits"}},
		{"From: help@; To: kim@kim.example, lou@lou.example; Sent: 1", "From: lou@lou.example; To: help@, kim@kim.example; Re: 1",
			[]string{"kim@kim.example answered", "lou@lou.example waits"}},
		{"From: help@; To: info@; Sent: 1", kimAsks + ", info@; Re: 1", []string{"info@acme.example answered", "kim@kim.example waits"}},
	} {
		c := newMailCompany(t)
		c.ingest(c.nextMail(k.sent), c.nextMail(k.answer))
		c.wantConversations(k.want...)
	}
}

func (c *company) wantWaiting(want bool) {
	c.t.Helper()
	got := false
	for row := range c.cluster.Latest().Conversations.All() {
		got = got || row.IsOwedResponse()
	}
	if got != want {
		c.t.Errorf("after email %d, a customer waits: %t, want %t", c.sent, got, want)
	}
}

func TestRemindersBeyondTheLinkLimitHandNobodyOver(t *testing.T) {
	for _, last := range []string{boWritesToKim, "From: bo@; To: help@"} {
		c := newMailCompany(t)
		c.mail(boWritesToKim)
		for range 2 * fsm.MaxLinksOfConversation {
			c.ingest(c.nextMail(fmt.Sprintf("%s; Re: %d; References: <1> <%[2]d>", boWritesToKim, c.sent)))
			c.wantWaiting(false)
			if _, isLinked := c.cluster.Latest().Links.ByRemoteID(c.connector().Handle, "1"); !isLinked {
				t.Fatalf("email %d has displaced the thread's link", c.sent)
			}
		}
		c.mail(last + "; Re: unseen; References: <1> <unseen>")
		c.wantConversations("kim@kim.example waits")
	}
}

func TestRemindersKeepAnotherConnectorsLink(t *testing.T) {
	c := newMailCompany(t)
	c.mail(boWritesToKim)
	row, _ := store.First(c.cluster.Latest().Conversations.All())
	c.apply(
		fsm.PutConnector{ID: "other", Name: "Other", Kind: "email", Inbox: "support"},
		fsm.LinkConversation{Connector: "other", Remote: "7", Conversation: row.ID},
	)
	for range 2 * fsm.MaxLinksOfConversation {
		c.mail(boWritesToKim + "; Re: 1")
	}
	other, _ := c.cluster.Latest().Connectors.ByID("other")
	if _, isLinked := c.cluster.Latest().Links.ByRemoteID(other.Handle, "7"); !isLinked {
		t.Error("the reminders have displaced the link")
	}
}

func TestSubjectTellsAForwardWithoutReferences(t *testing.T) {
	for subject, want := range map[string][2]string{ // without and with an owner
		"Doorst: Klacht": {"waits", "waits"},
		"VS: Problem":    {"waits", "waits"},
		"Problem (fwd)":  {"waits", "waits"},
		"[Fwd: Problem]": {"waits", "waits"},
		"Trs: Masalah":   {"waits", "answered"},
		"Пересл: Заказ":  {"waits", "answered"},
		"Quote: chairs":  {"answered", "answered"},
		"Oak vs pine":    {"answered", "answered"},
	} {
		t.Run(subject, func(t *testing.T) {
			for at, owner := range []store.AgentID{"", "bo"} {
				c := newMailCompany(t)
				c.apply(fsm.PutContact{ID: "kim", Name: "Kim", Addresses: []string{"kim@kim.example"}, Owner: owner})
				c.mail(boWritesToKim + "; Subject: " + subject)
				c.wantConversations("kim@kim.example " + want[at])
			}
		})
	}
}

func TestRefusedGroupIsListed(t *testing.T) {
	c := newMailCompany(t)
	c.apply(fsm.DecideOnSender{Connector: "in", Address: "all@groups.example"})
	c.mail(kimAsks + throughGroup)
	c.wantConversations()
	c.wantListed("generated_mail kim@kim.example")
}

func TestWebsiteConfirmationEndsAfterTenSeconds(t *testing.T) {
	const at = "; Date: Tue, 3 Mar 2026 09:00:"
	c := newMailCompany(t)
	c.mail("From: web@; Reply-To: kim@kim.example; To: info@" + at + "05 +0000")
	c.mail("From: help@; To: kim@kim.example; Sent: 1" + at + "04 +0000")
	c.mail("From: help@; To: kim@kim.example; Sent: 1" + at + "15 +0000")
	c.wantConversations("kim@kim.example waits")
	c.mail("From: help@; To: kim@kim.example; Sent: 1" + at + "16 +0000")
	c.wantConversations("kim@kim.example answered")
}

// TestPortalInOwnGetsOneConversationPerLead follows the manual.
func TestPortalInOwnGetsOneConversationPerLead(t *testing.T) {
	const lead = "From: leads@portal.example; To: help@; List-Unsubscribe: <mailto:u@portal.example>"
	c := newCompany(t, fsm.IMAPKind, map[string]string{"username": "help@acme.example", OwnSetting: "leads@portal.example"})
	c.apply(fsm.DecideOnSender{Connector: "in", Address: "leads@portal.example", Accepted: true})
	c.mail(lead)
	c.mail(lead)
	c.mail(lead + "; Reply-To: 7@reply.portal.example; List-Id: <leads.mailer.example>")
	c.wantConversations("leads@portal.example waits", "leads@portal.example waits", "7@reply.portal.example waits")
}

func TestUndeclaredAutoReplyReopensNothing(t *testing.T) {
	const suppresses, rulesLoop = "; X-Auto-Response-Suppress: All", "; X-MS-Exchange-Inbox-Rules-Loop: Kim@kim.example"
	for fields, isAutoReply := range map[string]bool{
		"; Subject: Automatic reply: Quote" + generated:                        true,
		"; Subject: Vastaus: Quote" + generated + suppresses + rulesLoop:       true,
		"; Subject: Out of office; Precedence: bulk":                           true,
		"; Subject: =?utf-8?q?R=C3=A9ponse_automatique=3A_Devis?=" + generated: true,
		"; Thread-Topic: Abwesenheitsnotiz" + generated:                        true,
		"; Subject: Out of office, so call my mobile":                          false,
		"; Subject: Your automatic reply is broken" + generated:                false,
		"; Subject: New ticket" + generated + suppresses:                       false,
		"; Subject: FW: Order" + generated + rulesLoop:                         false,
	} {
		t.Run(fields, func(t *testing.T) {
			c := newMailCompany(t)
			c.mail(kimAsks)
			c.mail(kimIsAnswered)
			c.closeAll()
			c.mail(kimAsks + fields)
			if !isAutoReply {
				c.wantConversations("kim@kim.example waits")
				c.wantListed()
				return
			}
			c.wantListed("generated_mail kim@kim.example")
			for row := range c.cluster.Latest().Conversations.All() {
				if row.Status != store.StatusClosed {
					t.Error("the auto-reply has opened or reopened a conversation")
				}
			}
		})
	}
}

func TestLongInternalThreadKeepsItsConversation(t *testing.T) {
	c := newMailCompany(t)
	c.mail(adaAsks)
	for range fsm.MaxLinksOfConversation + 2 {
		c.mail(adaAsks + "; Re: 1")
	}
	c.wantConversations("ada@acme.example waits")
}

func TestAcceptedSender(t *testing.T) {
	c := newMailCompany(t)
	relayed := func(buyer string) string {
		return "From: noreply@market.example; Reply-To: " + buyer + "@market.example; To: help@; Precedence: bulk"
	}
	c.apply(fsm.PutContact{ID: "blocked", Name: "Blocked", Addresses: []string{"spammer@market.example"}, Blocked: true})
	c.mail(relayed("one"))
	c.apply(fsm.RecoverSetAside{Connector: "in", Item: c.list().Items[0].ID, MintedContact: "one", MintedID: "one"})
	c.mail(relayed("two"))
	c.mail(relayed("away") + "; Auto-Submitted: auto-replied")
	c.mail(relayed("own") + "; " + connectors.OwnMailHeader + ": yes")
	c.mail(relayed("spammer"))
	c.wantConversations("one@market.example waits", "two@market.example waits")
	c.wantListed("contact_blocked noreply@market.example")

	c.closeAll()
	c.apply(fsm.DecideOnSender{Connector: "in", Address: "NoReply@market.example"})
	c.mail(relayed("one"))
	c.wantListed("contact_blocked noreply@market.example", "generated_mail noreply@market.example")
	if row, _ := c.cluster.Latest().Conversations.ByID("one"); row.Status != store.StatusClosed {
		t.Error("after the acceptance was undone, the sender reopened a conversation")
	}
}

func TestGeneratedRequestGetsNoAssignmentMessage(t *testing.T) {
	c := newMailCompany(t)
	c.apply(
		fsm.PutTeam{ID: "team", Name: "Team", Members: []fsm.TeamMember{{Agent: "ada"}}, Greeting: "Hello"},
		fsm.PutInbox{ID: "support", Name: "Support", Assignment: fsm.InboxAssignment{Mode: "rotation", Team: "team"}},
		fsm.PutPresence{Agent: "ada", Status: "available"},
	)
	c.mail("From: leads@portal.example; Reply-To: lou@lou.example; To: help@" + generated)
	c.mail(kimAsks)
	c.wantConversations("lou@lou.example waits by ada", "kim@kim.example waits by ada")
	v := c.cluster.Latest()
	var greeted []string
	for rec := range v.Records.From(store.RecordID{}) {
		if contact, _ := v.Contacts.Get(rec.Contact); rec.Event == store.AssignmentMessageDue {
			greeted = append(greeted, contact.Addresses...)
		}
	}
	if got := strings.Join(greeted, " "); got != "kim@kim.example" {
		t.Errorf("assignment messages are due for %q, want only kim", got)
	}
}
