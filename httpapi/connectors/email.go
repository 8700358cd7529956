package connectors

import (
	"net/mail"
	"regexp"
	"slices"
	"strings"
	"time"
)

// Email is the channel for raw emails (message/rfc822) posted by a mail server.
type Email struct {
	silent
	Own []string // the company's addresses; mail from them is a reply, and their lists are not newsletters
}

var emailToken = Setting{urlTokenName, "a long random token, which the mail server must send as Authorization: Bearer TOKEN"}

// Secrets implements Channel.
func (Email) Secrets() []Setting { return []Setting{emailToken} }

// Verify implements Channel. It authenticates the mail server, not the author.
func (Email) Verify(d Delivery, secrets Secrets) error { return proveToken(d, secrets, emailToken) }

// Read implements Channel. The email's body is only hashed.
func (c Email) Read(d Delivery) ([]Event, error) {
	head, body := readMailHead(d.Body)
	if head.first("From") == "" && head.first("Message-Id") == "" {
		return nil, refuse(Unreadable, "the body is not an email: post the raw message with its headers, not wrapped in a form or JSON")
	}
	return []Event{c.event(head, mailID(head, body), c.sentOut(head))}, nil
}

// event converts an email's header. sent is true if the company is known to have sent it.
func (c Email) event(head mailHead, id string, sent bool) Event {
	// Delivered-To cannot name the customer: it is the address that receives Rondo's copy.
	from, to := head.people("From"), append(head.people("To"), head.people("Cc")...)
	e := Event{ID: id, At: mailTime(head.first("Date")), Place: Place{Channel: "email", Conversation: Conversation{ID: head.thread()}}}
	for _, p := range slices.Concat(from, head.people("Reply-To"), to) {
		if !c.own(p) && fits(p.Email) && len(e.Parties) < maxParties {
			e.Parties = append(e.Parties, p.Email)
		}
	}
	if writer, found := c.stranger(head); found && !sent {
		e.Kind, e.Customer, e.Inbox = Message, writer, c.recipient(head)
		e.Automatic = head.isResponse() || (head.isGenerated(c.Own) || head.isNewsletter(c.Own)) && !c.isForm(head)
		return e
	}
	e.Kind, e.Automatic = Answer, head.isResponse() || head.isGenerated(c.Own)
	if len(from) > 0 {
		e.Colleague, e.Inbox = from[0], from[0].Email
	}
	if at := slices.IndexFunc(to, func(p Person) bool { return !c.own(p) }); at >= 0 {
		e.Customer = to[at]
	}
	return e
}

// maxParties limits the addresses that are compared with a thread's customer.
const maxParties = 100

// isForm reports whether one of the company's own programs, such as a contact form, wrote an
// incoming email on a customer's behalf. A mailing list that rewrites From does not count.
func (c Email) isForm(head mailHead) bool {
	return slices.ContainsFunc(head.people("From"), c.own) && head.first("List-Id") == "" && head.first("X-Original-Sender") == ""
}

// stranger returns the author, unless it is the company itself. Mailing lists and web forms name
// the real author in Reply-To, or in X-Original-Sender for Google Groups.
func (c Email) stranger(head mailHead) (Person, bool) {
	var writers []Person
	for _, name := range []string{"Reply-To", "From", "X-Original-Sender"} {
		writers = append(writers, head.people(name)...)
	}
	at := slices.IndexFunc(writers, func(p Person) bool { return !c.own(p) })
	if at < 0 {
		return Person{}, false
	}
	writer := writers[at]
	for _, same := range writers {
		if writer.Name == "" && same.Email == writer.Email {
			writer.Name = same.Name
		}
	}
	return writer, true
}

// sentOut reports whether the company sent the email to external recipients only. It ignores
// Reply-To, which some help desks set to a per-conversation address.
func (c Email) sentOut(head mailHead) bool {
	to := append(head.people("To"), head.people("Cc")...)
	return slices.ContainsFunc(head.people("From"), c.own) && len(to) > 0 && !slices.ContainsFunc(to, c.own)
}

func (c Email) own(p Person) bool {
	return slices.ContainsFunc(c.Own, func(own string) bool { return strings.EqualFold(strings.TrimSpace(own), p.Email) })
}

// recipient returns the company's address that received the email, or else one of its subaddresses,
// such as support+billing@. If the header names neither, it returns the first recipient.
func (c Email) recipient(head mailHead) string {
	var list []Person
	for _, name := range []string{"Delivered-To", "X-Original-To", "To", "Cc"} {
		list = append(list, head.people(name)...)
	}
	if slices.ContainsFunc(list, c.own) {
		return firstEmail(list, c.own)
	}
	return firstEmail(list, func(p Person) bool { return c.own(Person{Email: subaddress.ReplaceAllString(p.Email, "@")}) })
}

var subaddress = regexp.MustCompile(`\+[^@]*@`)

// firstEmail returns the first wanted address, or else the first address.
func firstEmail(people []Person, wanted func(Person) bool) string {
	if len(people) == 0 {
		return ""
	}
	return people[max(0, slices.IndexFunc(people, wanted))].Email
}

// mailID combines the Message-ID with a short hash, because some senders reuse the id or omit
// it.
func mailID(head mailHead, body []byte) string {
	id := firstMailID(head.first("Message-Id"))
	return id + "+" + digest(id, head.first("From"), head.first("Date"), string(body))[:8]
}

func mailTime(written string) time.Time {
	at, err := mail.ParseDate(written)
	if err != nil {
		return time.Time{}
	}
	return plausible(at)
}
