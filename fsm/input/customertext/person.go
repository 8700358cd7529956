package customertext

import (
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"

	"github.com/rondohq/rondo/fsm/fold"
	"github.com/rondohq/rondo/fsm/store"
)

// A Meaning is what an answer or a column says about a person. Its value is its most usual label.
type Meaning string

// The meanings.
const (
	Name       Meaning = "name"
	FirstName  Meaning = "first name"
	MiddleName Meaning = "middle name"
	LastName   Meaning = "last name"
	Email      Meaning = "email"
	Phone      Meaning = "phone"
	Mobile     Meaning = "mobile"
	Company    Meaning = "company"
	Message    Meaning = "message"
	Subject    Meaning = "subject"
	Region     Meaning = "region"
	Language   Meaning = "language"
)

// aliases holds the labels that other products use, in files and in forms.
var aliases = map[Meaning][]string{
	Name:       {"full name", "display name", "agent name", "contact name", "customer name"},
	FirstName:  {"given name"},
	MiddleName: {"additional name"},
	LastName:   {"family name", "surname"},
	Email:      {"e-mail", "e-mail address", "email address", "mail", "e-mail 1 - value"},
	Phone:      {"phone number", "telephone", "phone 1 - value", "work phone", "business phone", "home phone"},
	Mobile:     {"mobile phone", "mobile phone number", "cell phone", "cell"},
	Company:    {"company name", "associated company", "organization", "organisation", "organization name", "organization 1 - name"},
}

// formAliases holds the further labels that only forms use.
var formAliases = map[Meaning][]string{
	Name:      {"first and last name", "vor- und nachname"},
	FirstName: {"fname", "vorname"},
	LastName:  {"lname", "nachname"},
	Email:     {"work email", "work email address", "business email", "company email", "contact email", "reply to", "e-mail-adresse"},
	Phone:     {"tel", "telephone number", "contact number", "telefon", "telefonnummer"},
	Mobile:    {"mobile number", "whatsapp", "whatsapp number", "handy", "handynummer", "mobilnummer"},
	Company:   {"business name", "firma", "firmenname", "unternehmen"},
	Message:   {"comment", "comments", "question", "inquiry", "enquiry", "nachricht", "anfrage"},
}

// detailAliases holds labels that give a detail, while rules can still test their answers. The list is not meant to be
// complete: a connector's settings name any other label.
var detailAliases = map[Meaning][]string{
	Name:      {"nom", "nombre", "nome"},
	FirstName: {"prénom"},
	LastName:  {"apellido", "apellidos", "sobrenome"},
	Phone:     {"teléfono", "telefone"},
	Company:   {"société", "entreprise", "empresa"},
	Subject:   {"betreff"},
	Region:    nil,
	Language:  {"locale", "preferred language", "sprache"},
}

// Aliases returns the other headers under which files have a column.
func (m Meaning) Aliases() []string { return slices.Clone(aliases[m]) }

var (
	meaningsByLabel = sync.OnceValue(func() map[string]Meaning { return indexMeanings(aliases, formAliases) })
	detailsByLabel  = sync.OnceValue(func() map[string]Meaning { return indexMeanings(aliases, formAliases, detailAliases) })
)

func indexMeanings(tables ...map[Meaning][]string) map[string]Meaning {
	index := map[string]Meaning{}
	for _, table := range tables {
		for meaning, labels := range table {
			for _, label := range append([]string{string(meaning)}, labels...) {
				index[labelKey(label)] = meaning
			}
		}
	}
	return index
}

var (
	// nestedLabel matches the labels of form builders, such as contact[email].
	nestedLabel = regexp.MustCompile(`^(?:contact|customer|user|lead|form|fields|form_fields|data)\[([^\]]+)\]$`)
	// labelFiller matches the words around a label in a question, such as "What is your name? (optional)".
	labelFiller = regexp.MustCompile(`^((what is|what.?s|please enter|enter) )?your|^(ihre?|deine?) |\((optional|required)\)`)
)

// labelKey reduces a label to its letters, in lower case.
func labelKey(label string) string {
	label = fold.Text(nestedLabel.ReplaceAllString(label, "$1"))
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) {
			return r
		}
		return -1
	}, labelFiller.ReplaceAllString(label, ""))
}

// MeaningOfLabel returns what a form's label asks for, or "".
func MeaningOfLabel(label string) Meaning { return meaningsByLabel()[labelKey(label)] }

// DetailOfLabel is like MeaningOfLabel, but also knows the labels whose answers remain available to rules.
func DetailOfLabel(label string) Meaning { return detailsByLabel()[labelKey(label)] }

// A Person is who submitted a form. Unknown values are empty.
type Person struct{ Name, Email, Phone, Company string }

var emailAddress = regexp.MustCompile(`^[^\s@,;:/<>]+@[^\s@,;:/<>]+\.[^\s@,;:/<>]+$`)

// minPhoneDigits keeps an answer such as 123 from making two people one.
const minPhoneDigits = 6

// unmaskedAddress also matches an address on a local host, and one with a name: Ann <ann@localhost>.
var unmaskedAddress = regexp.MustCompile(`(^|<)\s*([^\s@*•\[\]<>]+|"[^"]+")@[\pL\pN][\pL\pM\pN._-]*>?\s*$`)

// IsEmailAddress reports whether text can be someone's email address, unlike [REDACTED], n/a or k***@example.com.
func IsEmailAddress(text string) bool { return unmaskedAddress.MatchString(text) }

// firstEmailAddress returns the first address in a text such as "Bob <bob@example.com>, kim@example.com", or "".
// It does not split at spaces: the end of "bob smith@example.com" is somebody else's address.
func firstEmailAddress(text string) string {
	for part := range strings.FieldsFuncSeq(text, func(r rune) bool { return strings.ContainsRune("<>,;", r) }) {
		if address := strings.TrimPrefix(strings.TrimSpace(part), "mailto:"); isUsable(Email, address) {
			return address
		}
		if !strings.Contains(text, "<") { // the comma in "bob,smith@example.com" is a typing error
			break
		}
	}
	return ""
}

func isUsable(meaning Meaning, value string) bool {
	switch meaning {
	case Email:
		return len(value) <= store.MaxAddressBytes && emailAddress.MatchString(value) && !IsPlaceholderAddress(value)
	case Phone, Mobile:
		return len(value) <= store.MaxAddressBytes && isPlausiblePhone(value)
	default:
		return !IsPlaceholder(value)
	}
}

// isPlausiblePhone rejects what people type to get past a required field, such as 1111111 or 123456789.
func isPlausiblePhone(text string) bool {
	digits := slices.DeleteFunc([]rune(text), func(r rune) bool { return !unicode.IsDigit(r) })
	return len(digits) >= minPhoneDigits && !strings.Contains("01234567890", string(digits)) && len(slices.Compact(digits)) > 1
}
