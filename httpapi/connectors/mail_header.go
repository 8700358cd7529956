package connectors

import (
	"bytes"
	"cmp"
	"io"
	"mime"
	"net/mail"
	"net/textproto"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/ianaindex"

	"github.com/rondohq/rondo/fsm/domains"
	"github.com/rondohq/rondo/fsm/store"
)

// A mailHeader holds an email's header fields by canonical name.
type mailHeader map[string][]string

// maxFieldBytes is the length at which a header field is truncated.
const maxFieldBytes = 64 << 10

// parseMailHeader splits an email into header and body. Unlike net/mail, it skips malformed header
// lines, which real emails contain.
func parseMailHeader(raw []byte) (head mailHeader, body []byte) {
	head = mailHeader{}
	name, value := "", []byte(nil)
	keep := func() {
		if name != "" {
			head[name] = append(head[name], string(bytes.TrimSpace(value)))
		}
	}
	for len(raw) > 0 {
		var line []byte
		line, raw, _ = bytes.Cut(raw, []byte("\n"))
		line = bytes.TrimRight(line, "\r")
		if len(line) == 0 {
			break
		}
		if line[0] != ' ' && line[0] != '\t' { // not a continuation line
			keep()
			field, rest, found := bytes.Cut(line, []byte(":"))
			if name = ""; found && !bytes.ContainsAny(field, " \t") {
				name = textproto.CanonicalMIMEHeaderKey(string(field))
			}
			line, value = rest, nil
		}
		value = append(value, line[:min(len(line), maxFieldBytes-len(value))]...)
	}
	keep()
	return head, raw
}

func (h mailHeader) first(name string) string {
	if len(h[name]) == 0 {
		return ""
	}
	return h[name][0]
}

// wordDecoder decodes encoded display names in any named character set.
var wordDecoder = &mime.WordDecoder{CharsetReader: func(charset string, input io.Reader) (io.Reader, error) {
	encoding, err := ianaindex.MIME.Encoding(charset)
	if err != nil || encoding == nil {
		encoding, err = htmlindex.Get(charset) // it knows more labels, such as gb2312
	}
	if err != nil {
		return input, nil // a garbled name is better than no sender
	}
	return encoding.NewDecoder().Reader(input), nil
}}

// looseAddress finds addresses in malformed fields.
var looseAddress = regexp.MustCompile(`[^\s<>,;:"()\[\]]+@[^\s<>,;:"()\[\]]+`)

// people returns the people in a header field, with lower-case addresses.
func (h mailHeader) people(name string) (list []Person) {
	parser := mail.AddressParser{WordDecoder: wordDecoder}
	for _, value := range h[name] {
		addresses, err := parser.ParseList(value)
		if err != nil {
			for _, found := range looseAddress.FindAllString(value, -1) {
				addresses = append(addresses, &mail.Address{Address: found})
			}
		}
		for _, a := range addresses {
			list = append(list, Person{Name: displayName(a.Name), Email: strings.ToLower(a.Address)})
		}
	}
	return list
}

// displayName decodes the encoded words that net/mail leaves alone. RFC 2047 forbids them inside
// quotation marks, but many programs put them there.
func displayName(name string) string {
	if decoded, err := wordDecoder.DecodeHeader(name); err == nil {
		return decoded
	}
	return name
}

// keyword returns the first word of a field in lower case, without parameters or comments.
func (h mailHeader) keyword(name string) string {
	value := strings.ToLower(h.first(name))
	if end := strings.IndexAny(value, " \t;("); end >= 0 {
		return value[:end]
	}
	return value
}

// mailSystem matches the senders of bounces, with or without a domain, and the null sender. The
// long name is the same in every Exchange organisation.
var mailSystem = regexp.MustCompile(`(?i)(^|<)\s*(mailer[-_]?daemon|post_?master|MicrosoftExchange329e71ec88ae4615bbc36ab6ce41109e)\s*(@|>|\(|$)|<\s*>`)

// isAutoResponse reports whether the email is an auto-reply, a bounce or a receipt.
func (h mailHeader) isAutoResponse() bool {
	return h.declaresResponse() || mailSystem.MatchString(h.first("Return-Path")) || mailSystem.MatchString(h.first("From"))
}

// declaresResponse is isAutoResponse without the guess from the sender, who may be a person at postmaster@.
func (h mailHeader) declaresResponse() bool {
	return h.keyword("Auto-Submitted") == "auto-replied" || h.keyword("Precedence") == "auto_reply" ||
		h.keyword("X-Autoreply") == "yes" || h.first("X-Autorespond") != "" ||
		h.first("X-Failed-Recipients") != "" || h.keyword("Content-Type") == "multipart/report"
}

// autoReplySubject matches what mail programs put before the subject of an auto-reply, and the usual words of an absence notice.
var autoReplySubject = regexp.MustCompile(`(?i)^\W*(auto(matic|mated)?[- ]?(reply|response)|auto:|autosvar|automatische antwort|` +
	`automatisch antwoord|réponse automatique|respuesta automática|resposta automática|risposta automatica)|` +
	`out[- ]of[- ](the[- ])?office|abwesenheitsnotiz|^\W*abwesen(d|heit)\b`)

// resemblesAutoReply guesses whether generated email is an auto-reply that does not declare itself.
func (h mailHeader) resemblesAutoReply() bool {
	subject := displayName(cmp.Or(h.first("Subject"), h.first("Thread-Topic")))
	return h.isAbsenceRule() || autoReplySubject.MatchString(subject)
}

// isAbsenceRule reports whether an Exchange rule of the author responds with the email. Neither field suffices alone:
// portals also suppress responses, and a rule that forwards a customer's email also guards against loops.
func (h mailHeader) isAbsenceRule() bool {
	rulesOwners := h.rulesOwners()
	isFromOwnRule := slices.ContainsFunc(h.people("From"), func(p Person) bool { return slices.Contains(rulesOwners, p.Email) })
	return isFromOwnRule && h.keyword("X-Auto-Response-Suppress") == "all"
}

// rulesOwners returns the addresses whose Exchange rules have sent or redirected the email.
func (h mailHeader) rulesOwners() []string {
	owners := addressesIn(h.people("X-Ms-Exchange-Inbox-Rules-Loop"))
	return owners[:min(len(owners), maxParties)]
}

// isGenerated reports whether a program wrote the email or sent it in bulk.
func (h mailHeader) isGenerated(own []string) bool {
	return h.isAutoSubmitted() || h.hasBulkPrecedence() && !h.isFromMailingList(own)
}

func (h mailHeader) isAutoSubmitted() bool {
	submitted := h.keyword("Auto-Submitted")
	return submitted != "" && submitted != "no"
}

func (h mailHeader) hasBulkPrecedence() bool {
	return slices.Contains([]string{"bulk", "junk", "list"}, h.keyword("Precedence"))
}

// calendarService matches the senders of Google Calendar's notices, which have the guest in From.
var calendarService = regexp.MustCompile(`^calendar-notification@google\.com$|@calendar-server\.bounces\.google\.com$`)

// isCalendarNotice reports whether a calendar service sent the email. An invitation from a person's mail program does not count.
func (h mailHeader) isCalendarNotice() bool {
	senders := addressesIn(slices.Concat(h.people("Sender"), h.people("From"), h.people("Return-Path")))
	return slices.ContainsFunc(senders, calendarService.MatchString) || h.isAutoSubmitted() && h.keyword("Content-Type") == "text/calendar"
}

// isNewsletter recognises mailings that have no Precedence field. Some services add
// List-Unsubscribe to everything they send, so replies, and forms that name a person at another
// registered domain in Reply-To, do not count.
func (h mailHeader) isNewsletter(own []string) bool {
	domain := func(name string) string {
		_, after, _ := strings.Cut(firstEmail(h.people(name), func(Person) bool { return true }), "@")
		return cmp.Or(domains.CompanyDomain(after, store.MaxFeatureLevel), after)
	}
	return h.first("List-Unsubscribe") != "" && h.first("In-Reply-To") == "" && !h.isFromMailingList(own) &&
		(domain("Reply-To") == "" || strings.HasSuffix("."+domain("From"), "."+domain("Reply-To")))
}

// isFromMailingList reports whether the email came through a mailing list at one of addresses. A
// company's support address is often such a list.
func (h mailHeader) isFromMailingList(addresses []string) bool {
	list := strings.ToLower(h.first("List-Id") + " " + h.first("List-Post"))
	return slices.ContainsFunc(addresses, func(address string) bool {
		address = strings.ToLower(strings.TrimSpace(address))
		return address != "" && (strings.Contains(list, "mailto:"+address) || strings.Contains(list, "<"+strings.ReplaceAll(address, "@", ".")+">"))
	})
}

var mailtoAddress = regexp.MustCompile(`mailto:\s*([^\s<>?,]+@[^\s<>?,]+)`)

// groupAddress returns the address at which the email's mailing list takes posts, or "".
func (h mailHeader) groupAddress() string {
	if found := mailtoAddress.FindStringSubmatch(strings.ToLower(h.first("List-Post"))); found != nil {
		return found[1]
	}
	return ""
}

var (
	// forwardMark matches the marks that hasForwardPrefix lacks. VS is a forward in Danish and a reply in Finnish.
	forwardMark = regexp.MustCompile(`(?i)\bfwd\b|\b(fw|vs|doorst|továbbítás):`)

	// abbreviation matches the shape that most languages give the prefix of a forward or a reply.
	abbreviation = regexp.MustCompile(`^\pL{1,4}$|\P{Latin}`)
)

func (h mailHeader) startsThread() bool {
	subject := displayName(h.first("Subject"))
	return h.first("In-Reply-To") == "" && h.first("References") == "" && !hasForwardPrefix(subject) && !forwardMark.MatchString(subject)
}

// mailIDs finds message ids, even in fields that contain other text.
var mailIDs = regexp.MustCompile(`<([^<>\s]+)>`)

func firstMailID(field string) string {
	if found := mailIDs.FindStringSubmatch(field); found != nil {
		return found[1]
	}
	return strings.TrimSpace(field)
}

// threadID returns the id of the thread's first email: the first of References, else In-Reply-To,
// else the email's own id.
func (h mailHeader) threadID() string {
	if found := mailIDs.FindStringSubmatch(h.first("References")); found != nil {
		return found[1]
	}
	return cmp.Or(firstMailID(h.first("In-Reply-To")), firstMailID(h.first("Message-Id")))
}
