package connectors

import (
	"net/mail"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// Email is the channel for raw emails (message/rfc822) posted by a mail server.
type Email struct {
	noHandshake
	OwnAddresses []string // the company's addresses; mail from them is a reply, and their lists are not newsletters
}

var emailToken = SecretSetting{urlTokenName, "a long random token, which the mail server must send as Authorization: Bearer TOKEN"}

// Secrets implements Channel.
func (Email) Secrets() []SecretSetting { return []SecretSetting{emailToken} }

// Verify implements Channel. It authenticates the mail server, not the author.
func (Email) Verify(d Delivery, secrets Secrets) error { return verifyToken(d, secrets, emailToken) }

// ParseEvents implements Channel.
func (c Email) ParseEvents(d Delivery) ([]Event, error) {
	head, body := parseMailHeader(d.Body)
	if head.first("From") == "" && head.first("Message-Id") == "" {
		return nil, reject(Unreadable, "the body is not an email: post the raw message with its headers, not wrapped in a form or JSON")
	}
	e := c.toEvent(head, mailID(head, body), c.isOutgoing(head))
	e.Content = MailContent(d.Body)
	return []Event{e}, nil
}

// toEvent converts an email's header. sent is true if the company is known to have sent it.
func (c Email) toEvent(head mailHeader, id string, sent bool) Event {
	// Delivered-To cannot name the customer: it is the address that receives Rondo's copy.
	from, to := head.people("From"), append(head.people("To"), head.people("Cc")...)
	e := Event{ID: id, At: parseMailTime(head.first("Date")), Location: Location{Channel: "email", Conversation: Conversation{ID: head.threadID()}}}
	if head.first(OwnMailHeader) != "" {
		return e.SetAside(store.AsideOwnMail)
	}
	e.Mail = c.envelopeOf(head)
	for _, p := range slices.Concat(from, head.people("Reply-To"), to) {
		if !c.isOwnAddress(p) && isValidAddress(p.Email) && len(e.Parties) < maxParties {
			e.Parties = append(e.Parties, p.Email)
		}
	}
	if writer, found := c.externalAuthor(head); found && !sent {
		e.Kind, e.Customer, e.Inbox = Message, writer, c.recipient(head)
		e.Automatic = head.isAutoResponse() || (head.isGenerated(c.OwnAddresses) || head.isNewsletter(c.OwnAddresses)) && !c.isContactForm(head)
		if e.Automatic {
			e.Reason = e.Mail.Automation
		}
		return e
	}
	e.Kind, e.Automatic = AgentReply, head.isAutoResponse() || head.isGenerated(c.OwnAddresses)
	if len(from) == 0 && !sent && !e.Automatic {
		e.Kind = Message // it lacks a sender, and must not pass for an agent's reply
		return e
	}
	if len(from) > 0 {
		e.Agent, e.Inbox = from[0], from[0].Email
	}
	if at := slices.IndexFunc(to, func(p Person) bool { return !c.isOwnAddress(p) }); at >= 0 {
		e.Customer = to[at]
	}
	return e
}

// maxParties limits the addresses that are compared with a thread's customer.
const maxParties = 100

// isContactForm reports whether one of the company's own programs, such as a contact form, wrote an
// incoming email on a customer's behalf. A mailing list that rewrites From does not count.
func (c Email) isContactForm(head mailHeader) bool {
	return slices.ContainsFunc(head.people("From"), c.isOwnAddress) && head.first("List-Id") == "" && head.first("X-Original-Sender") == ""
}

// externalAuthor returns the author, unless it is the company itself.
func (c Email) externalAuthor(head mailHeader) (Person, bool) {
	authors := c.externalAuthors(head)
	if len(authors) == 0 {
		return Person{}, false
	}
	return authors[0], true
}

// externalAuthors returns the possible authors, apart from the company itself. Mailing lists and web forms name
// the real author in Reply-To, or in X-Original-Sender for Google Groups.
func (c Email) externalAuthors(head mailHeader) []Person {
	var writers []Person
	for _, name := range []string{"Reply-To", "From", "X-Original-Sender"} {
		writers = append(writers, head.people(name)...)
	}
	writers = slices.DeleteFunc(writers, c.isOwnAddress)
	group := head.groupAddress()
	if people := slices.DeleteFunc(slices.Clone(writers), func(p Person) bool { return p.Email == group }); len(people) > 0 {
		writers = people // a group can name itself in Reply-To or From
	}
	writers = writers[:min(len(writers), maxParties)]
	for i := range writers {
		for _, same := range writers {
			if writers[i].Name == "" && same.Email == writers[i].Email {
				writers[i].Name = same.Name
			}
		}
	}
	return writers
}

// isOutgoing reports whether the company sent the email to external recipients only. It ignores
// Reply-To, which some help desks set to a per-conversation address.
func (c Email) isOutgoing(head mailHeader) bool {
	to := append(head.people("To"), head.people("Cc")...)
	return slices.ContainsFunc(head.people("From"), c.isOwnAddress) && len(to) > 0 && !slices.ContainsFunc(to, c.isOwnAddress)
}

func (c Email) isOwnAddress(p Person) bool {
	return slices.ContainsFunc(c.OwnAddresses, func(own string) bool { return strings.EqualFold(strings.TrimSpace(own), p.Email) })
}

// recipient returns the company's address that received the email, or else one of its subaddresses,
// such as support+billing@. If the header names neither, it returns the first recipient.
func (c Email) recipient(head mailHeader) string {
	var list []Person
	for _, name := range []string{"Delivered-To", "X-Original-To", "To", "Cc"} {
		list = append(list, head.people(name)...)
	}
	if slices.ContainsFunc(list, c.isOwnAddress) {
		return firstEmail(list, c.isOwnAddress)
	}
	return firstEmail(list, func(p Person) bool { return c.isOwnAddress(Person{Email: subaddress.ReplaceAllString(p.Email, "@")}) })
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
func mailID(head mailHeader, body []byte) string {
	id := firstMailID(head.first("Message-Id"))
	return id + "+" + hashParts(id, head.first("From"), head.first("Date"), string(body))[:8]
}

func parseMailTime(written string) time.Time {
	at, err := mail.ParseDate(written)
	if err != nil {
		return time.Time{}
	}
	return zeroIfImplausible(at)
}
