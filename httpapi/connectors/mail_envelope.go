package connectors

import (
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// OwnMailHeader marks the email that Rondo sends, which can come back through a connected mailbox.
const OwnMailHeader = "X-Rondo-Notification"

// An Envelope is what an email's header says about its parties. A parser knows only the connector's own addresses.
// Package ingest also knows the agents, the contacts and the thread, and decides from the envelope what the email is.
type Envelope struct {
	From    Person
	Origin  Person   // From, unless a mailing list has rewritten it
	ReplyTo Person   // the first address in that field
	Authors []Person // the possible authors who are not in own, the likeliest first
	To      []Person
	Others  []Person // those in To who are not the mailbox
	Copies  []Person // those in Cc who are the mailbox
	Mailbox string   // the address that received the email

	MessageID, InReplyTo string

	IsCopiedToMailbox  bool // Cc names the mailbox
	IsInSentFolder     bool
	IsInInboxFolder    bool // of a polled mailbox, so it was received, even if the sender is in own
	IsFollowUp         bool // it has In-Reply-To
	StartsThread       bool // it refers to no other email, and is no forward
	ResemblesForward   bool // a guess from the subject, which may as well begin with "NDA:"
	ResemblesAutoReply bool // a guess, which counts only for generated email

	Automation store.SetAsideReason // why no person seems to have written it, or ""
	Marks      Marks
}

// Marks are the reasons why an email can seem generated. Their weight depends on the company's addresses.
type Marks struct {
	IsAutoSubmitted  bool
	IsBulk           bool // it has a bulk Precedence or looks like a newsletter, and is not from a list in own
	IsMassMail       bool // its Precedence is bulk or junk, whereas a list gives a person's post "list"
	IsAbsenceRule    bool // an Exchange rule of the author responds with it
	IsCalendarNotice bool
	IsFromOwnList    bool     // it came through a mailing list in own
	ListID           string   // in lower case
	Group            string   // the address of a list that takes posts, unlike a newsletter
	RulesOwners      []string // the addresses whose Exchange rules have sent or redirected it
}

func (h mailHeader) marks(own []string) Marks {
	isFromOwnList, listID := h.isFromMailingList(own), strings.ToLower(firstMailID(h.first("List-Id")))
	isMailing := listID != "" && h.first("List-Unsubscribe") != "" && h.first("In-Reply-To") == ""
	return Marks{
		IsAutoSubmitted:  h.isAutoSubmitted(),
		IsBulk:           !isFromOwnList && (h.hasBulkPrecedence() || isMailing || h.isNewsletter(own)),
		IsMassMail:       h.hasBulkPrecedence() && h.keyword("Precedence") != "list",
		IsAbsenceRule:    h.isAutoSubmitted() && h.isAbsenceRule(),
		IsCalendarNotice: h.isCalendarNotice(),
		IsFromOwnList:    isFromOwnList,
		ListID:           listID,
		Group:            h.groupAddress(),
		RulesOwners:      h.rulesOwners(),
	}
}

// IsToMailbox reports whether To names the mailbox.
func (e Envelope) IsToMailbox() bool { return len(e.Others) < len(e.To) }

func (c Email) envelopeOf(head mailHeader) *Envelope {
	first := func(lists ...[]Person) Person { return append(slices.Concat(lists...), Person{})[0] }
	deliveredTo := addressesIn(append(head.people("Delivered-To"), head.people("X-Original-To")...))
	isMailbox := func(p Person) bool {
		return c.isOwnAddress(p) || c.isOwnAddress(Person{Email: subaddress.ReplaceAllString(p.Email, "@")})
	}
	from, to := head.people("From"), head.people("To")
	to = to[:min(len(to), maxParties)]
	e := &Envelope{
		From: first(from), Origin: first(from), ReplyTo: first(head.people("Reply-To")), To: to, Mailbox: c.recipient(head),
		Copies:             slices.DeleteFunc(head.people("Cc"), func(p Person) bool { return !isMailbox(p) }),
		IsFollowUp:         head.first("In-Reply-To") != "",
		StartsThread:       head.startsThread(),
		ResemblesForward:   abbreviation.MatchString(prefixOfSubject(displayName(head.first("Subject")))),
		InReplyTo:          firstMailID(head.first("In-Reply-To")),
		ResemblesAutoReply: head.resemblesAutoReply(),
		MessageID:          firstMailID(head.first("Message-Id")),
		Automation:         head.automation(c.OwnAddresses),
		Marks:              head.marks(c.OwnAddresses),
	}
	e.IsCopiedToMailbox = len(e.Copies) > 0
	if c.isOwnAddress(e.From) {
		e.Origin = first(head.people("X-Original-Sender"), from)
	}
	e.Others = slices.DeleteFunc(slices.Clone(to), func(p Person) bool { return isMailbox(p) || slices.Contains(deliveredTo, p.Email) })
	e.Authors = c.externalAuthors(head)
	for _, person := range []*Person{&e.From, &e.Origin, &e.ReplyTo} {
		person.sanitize()
	}
	e.To, e.Others, e.Authors = sanitizePeople(e.To), sanitizePeople(e.Others), sanitizePeople(e.Authors)
	return e
}

// sanitizePeople returns the people who have a valid address. It modifies list.
func sanitizePeople(list []Person) []Person {
	for i := range list {
		list[i].sanitize()
	}
	return slices.DeleteFunc(list, func(p Person) bool { return p.Email == "" })
}

// automation returns why no person seems to have written the email, or "".
func (h mailHeader) automation(own []string) store.SetAsideReason {
	switch {
	case h.declaresResponse():
		return store.AsideAutoResponse
	case h.isAutoResponse():
		return store.AsideMailSystem
	case h.isGenerated(own) || h.isNewsletter(own):
		return store.AsideGeneratedMail
	default:
		return ""
	}
}
