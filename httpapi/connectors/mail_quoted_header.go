package connectors

import (
	"regexp"
	"slices"
	"strings"
)

// The details of an order or a journey have the shape of a quoted email's header. A block therefore counts as a header
// only with evidence. When in doubt, the text is kept.

var (
	fromLabel = regexp.MustCompile(`^\*?(?i:from|von|de|van|da|od|från|fra|lähettäjä|kimden|` +
		`от|发件人|寄件者|差出人|보낸 사람) ?[:：]`)
	sentLabel    = regexp.MustCompile(`^\*?(?i:sent|gesendet|envoyé|enviad[oa]( e[lm])?|verzonden|inviato|wysłano|skickat|sendt) ?:`)
	subjectLabel = regexp.MustCompile(`^\*?(?i:subject|betreff|objet|asunto|assunto|onderwerp|oggetto|temat|ämne|emne|主题|件名) ?[:：]`)

	wordForMessage = regexp.MustCompile(`(?i)mess|mensa|mail|nachricht|bericht|wiadomo|meddel|melding|viesti|сообщение|邮件`)
)

// replyFacts are what a reply's own header says about the email that it answers. Each is in lower case, and can be empty.
type replyFacts struct {
	subject    string // without prefixes
	sender     string
	recipients []string
}

func newReplyFacts(subject string, head mailHeader) replyFacts {
	facts := replyFacts{subject: normalizeSubject(subject)}
	for _, p := range head.people("From") {
		facts.sender = strings.ToLower(p.Email)
	}
	for _, p := range append(head.people("To"), head.people("Cc")...) {
		facts.recipients = append(facts.recipients, strings.ToLower(p.Email))
	}
	return facts
}

// normalizeSubject also removes the label from a labelled line, because that has the form of a prefix.
func normalizeSubject(subject string) string {
	for subjectPrefix.MatchString(subject) {
		subject = subject[len(subjectPrefix.FindString(subject)):]
	}
	return strings.ToLower(strings.Join(strings.Fields(subject), " "))
}

// isQuotedHeader takes at least two labelled lines. isAnnounced means that a mail program's separator precedes them.
func (r replyFacts) isQuotedHeader(fields []string, isAnnounced bool) bool {
	repeatsSubject := slices.ContainsFunc(fields[2:], func(field string) bool {
		return r.subject != "" && normalizeSubject(field) == r.subject
	})
	fromAt := slices.IndexFunc(fields, fromLabel.MatchString)
	if fromAt < 0 { // another language needs two signs
		namesRecipient := slices.ContainsFunc(r.recipients, func(address string) bool { return containsAddress(fields[0], address) })
		isSetApart := isAnnounced || namedAddress.MatchString(fields[0])
		return namesRecipient && (isSetApart || repeatsSubject) || isSetApart && repeatsSubject
	}
	isFromOther := addressInText.MatchString(fields[fromAt]) && !containsAddress(fields[fromAt], r.sender)
	return isAnnounced || isFromOther || repeatsSubject ||
		fromAt == 0 && sentLabel.MatchString(fields[1]) || slices.ContainsFunc(fields, subjectLabel.MatchString)
}

func containsAddress(field, address string) bool {
	return address != "" && strings.Contains(strings.ToLower(field), address)
}
