package outbound

import (
	"cmp"
	"net/mail"
	"slices"
	"strings"
	"unicode"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A notifier's setting that adds customer details to its notifications, and its values.
const (
	DetailsSetting = "include_details"
	DetailsOn      = "on"
	DetailsOff     = "off" // the default
)

// Limits of one customer's details.
const (
	maxDetailRunes       = 2000 // per value
	maxCustomerBytes     = 12_000
	maxDetailSubmissions = 3 // the newest
)

// customerDetails is what an agent needs to call or answer a customer without opening the console.
//
// Invariant: details are read from the state for each attempt, with the recipient's access, and are never stored.
type customerDetails struct {
	answers []store.Answer
	email   string // "" unless the recipient is the assignee, and the customer has a plain address
}

// readDetails returns what the recipient of n may see of its customer.
func (w translation) readDetails(view *store.State, n notification) (details customerDetails) {
	conversation, exists := view.Conversations.Get(view.NoticeSubject(n.rec))
	if !exists || n.Kind == store.NoticeReassigned || n.Kind == store.NoticeUnassigned {
		return details
	}
	session := store.Token{TokenScope: store.TokenScope{Agent: n.Agent}}
	recipient := fsm.NewCaller(view, "agent:"+string(view.Agents.IDOf(n.Agent)), &session)
	contact := view.ContactOf(conversation)
	if contact.ErasedMs != 0 || !recipient.SeesConversation(view, conversation) {
		return details
	}
	submissions := slices.DeleteFunc(view.SubmissionsOfLead(conversation), func(row store.Submission) bool {
		return !recipient.SeesSubmissions(view, conversation, row.Inbox)
	})
	slices.Reverse(submissions)
	submissions = submissions[:min(len(submissions), maxDetailSubmissions)]
	if recipient.SeesContact(view, contact.Handle) {
		details.addContact(w, contact, view.Settings.Accounts.CompanyField())
		if conversation.Assignment.Assignee == n.Agent {
			details.email = findReplyAddress(contact, submissions)
		}
	}
	details.addAnswers(contact.Name, submissions)
	preview := view.PreviewOf(&conversation)
	details.addIfNew(w.subject, preview.Subject)
	details.addIfNew(w.message, cmp.Or(preview.Latest, preview.First))
	details.addIfNew(w.botNote, view.BotNoteOf(conversation))
	return details
}

func (d *customerDetails) addContact(w translation, contact store.Contact, companyField string) {
	for _, address := range contact.Addresses {
		switch {
		case strings.Contains(address, "@"):
			d.addIfNew(w.email, address)
		case !strings.ContainsFunc(address, unicode.IsLetter): // any other address is a provider's id
			d.addIfNew(w.phone, address)
		}
	}
	d.addIfNew(w.company, store.AttributeValue(contact.Fields, companyField))
}

// addAnswers leaves out the answers that repeat the contact's details or a newer submission.
func (d *customerDetails) addAnswers(name string, submissions []store.Submission) {
	ofContact := *d
	for _, row := range submissions {
		for _, answer := range row.Answers {
			if answer.Value != "" && answer.Value != name && !ofContact.hasValue(answer.Value) && !slices.Contains(d.answers, answer) {
				d.answers = append(d.answers, answer)
			}
		}
	}
}

func (d *customerDetails) addIfNew(label, value string) {
	if value != "" && !d.hasValue(value) {
		d.answers = append(d.answers, store.Answer{Label: label, Value: value})
	}
}

func (d *customerDetails) hasValue(value string) bool {
	return slices.ContainsFunc(d.answers, func(answer store.Answer) bool { return answer.Value == value })
}

// findReplyAddress prefers the address that the customer gave last.
func findReplyAddress(contact store.Contact, newestFirst []store.Submission) string {
	first := ""
	for _, address := range contact.Addresses {
		if !isPlainEmail(address) {
			continue
		}
		if len(newestFirst) > 0 && newestFirst[0].Details != nil && store.IsSameEmail(newestFirst[0].Details.Address, address) {
			return address
		}
		first = cmp.Or(first, address)
	}
	return first
}

// isPlainEmail reports whether text is exactly one address, which every mail server and client reads alike in a header.
func isPlainEmail(text string) bool {
	parsed, err := mail.ParseAddress(text)
	isASCII := !strings.ContainsFunc(text, func(r rune) bool { return r <= ' ' || r > '~' })
	return err == nil && parsed.Address == text && isASCII && !strings.Contains(text, "=?")
}

// format returns about maxBytes of text at most. Each line is quoted, so that a customer's text cannot pass for Rondo's.
func (d *customerDetails) format(maxBytes int) string {
	var lines []string
	for _, answer := range d.answers {
		value := strings.ReplaceAll(answer.Value, "\r\n", "\n")
		if runes := []rune(value); len(runes) > maxDetailRunes {
			value = string(runes[:maxDetailRunes]) + "…"
		}
		prefix := "> " + sanitizeName(answer.Label) + ": "
		for line := range strings.SplitSeq(value, "\n") {
			line = prefix + sanitizeName(line)
			if len(line) > maxBytes {
				return strings.Join(append(lines, strings.ToValidUTF8(line[:max(maxBytes, len("> "))], "")+"…"), "\n")
			}
			lines = append(lines, line)
			maxBytes -= len(line) + 1
			prefix = ">   "
		}
	}
	return strings.Join(lines, "\n")
}

// addDetails adds each customer's details below the first line about them. listed are the notifications of d's lines.
// The customers share maxBytes, so that a long answer cannot displace another customer's number.
func (d *digest) addDetails(view *store.State, w translation, listed []notification, maxBytes int) {
	d.details = map[int]string{}
	isDetailed := map[store.ConversationHandle]bool{}
	for i, n := range listed {
		subject := view.NoticeSubject(n.rec)
		if isDetailed[subject] {
			continue
		}
		details := w.readDetails(view, n)
		isDetailed[subject] = len(details.answers) > 0
		if isDetailed[subject] {
			d.details[i] = details.format(min(maxCustomerBytes, maxBytes/len(listed)))
			d.replyTo = details.email
		}
	}
	if len(isDetailed) > 1 { // a reply would quote the other customers
		d.replyTo = ""
	}
}
