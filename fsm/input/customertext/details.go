package customertext

import (
	"cmp"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// A Detail is a fact about a submission, and the labels of the answers that it comes from.
type Detail struct {
	Value  string
	Labels []string
}

// Details holds what a submission says about its sender and their request. An unknown detail is the zero value.
type Details map[Meaning]Detail

// ChoosableDetails lists the details for which an operator can choose the answer.
var ChoosableDetails = []Meaning{Name, Email, Phone, Company, Region, Language, Message}

// NoAnswer is the choice that leaves a detail empty.
const NoAnswer = "none"

// FindDetails finds the details among a form's fields. choices holds, for some details, the labels of their answers,
// separated by commas. Each other detail is the first usable answer that is, in this order:
//
//  1. labelled as that detail;
//  2. of that type, according to the form tool;
//  3. the only email address in a form that does not ask for one, or nested beside the sender's address;
//  4. hidden, because links are forwarded.
//
// Invariant: a chosen detail is never guessed, and an answer that names a recipient gives no detail unless it is chosen.
func FindDetails(fields []Field, choices map[Meaning]string) Details {
	chosen := Details{}
	for meaning, choice := range choices {
		chosen[meaning] = readChoice(fields, meaning, choice)
	}
	typed, hidden := listCandidates(fields, chosen)
	found := Details{}
	found.addStated(typed)
	found.addInferred(typed)
	found.combineParts()
	found.addHidden(hidden)
	for meaning, detail := range chosen {
		found[meaning] = detail
	}
	if choices[Message] == "" && found[Message].Value == "" {
		found[Message] = found.findRequest(typed)
	}
	return found
}

// Person returns who submitted the form.
func (d Details) Person() Person {
	return Person{Name: d[Name].Value, Email: d[Email].Value, Phone: d[Phone].Value, Company: d[Company].Value}
}

func (d Details) firstKnown(first, second Meaning) Detail {
	if d[first].Value != "" {
		return d[first]
	}
	return d[second]
}

func (d Details) usesLabel(label string) bool {
	for _, detail := range d {
		if slices.Contains(detail.Labels, label) {
			return true
		}
	}
	return false
}

// readChoice joins the chosen answers of a name, and takes the first usable one for any other detail.
func readChoice(fields []Field, meaning Meaning, choice string) (detail Detail) {
	if choice == NoAnswer {
		return detail
	}
	for _, label := range slices.Compact(append([]string{choice}, strings.Split(choice, ",")...)) { // a question can contain commas
		at := slices.IndexFunc(fields, func(f Field) bool { return f.hasLabel(label) && usableValue(meaning, f.Value) != "" })
		if at < 0 {
			continue
		}
		value := usableValue(meaning, fields[at].Value)
		if meaning != Name {
			return Detail{value, []string{fields[at].Label}}
		}
		detail = joinNameParts(detail, Detail{value, []string{fields[at].Label}})
	}
	return detail
}

// A candidateField is a field from which a detail can be guessed.
type candidateField struct {
	Field
	labelled Meaning // what its label asks for
	group    string  // see parsePath
}

func listCandidates(fields []Field, chosen Details) (typed, hidden []candidateField) {
	for _, field := range fields {
		if field.namesRecipient() || chosen.usesLabel(field.Label) {
			continue
		}
		c := candidateField{Field: field}
		c.labelled, c.group = field.parsePath()
		if field.Hidden {
			hidden = append(hidden, c)
		} else {
			typed = append(typed, c)
		}
	}
	return typed, hidden
}

// keepFirstUsable also records, with an empty value, that the form asks for the meaning.
func (d Details) keepFirstUsable(meaning Meaning, c candidateField) {
	if meaning == "" || d[meaning].Value != "" {
		return
	}
	d[meaning] = Detail{}
	if value := usableValue(meaning, c.Value); value != "" {
		d[meaning] = Detail{value, []string{c.Label}}
	}
}

// addStated adds the details that labels and types state.
func (d Details) addStated(candidates []candidateField) {
	for _, c := range candidates {
		if c.group == "" {
			d.keepFirstUsable(c.labelled, c)
		}
	}
	for _, c := range candidates { // after the labels, because a form can also ask for a colleague's address
		if c.labelled == "" || c.Meaning == Email || c.Meaning == Phone {
			d.keepFirstUsable(c.Meaning, c)
		}
	}
}

// addInferred adds an address that can only be the sender's, and the details that are nested beside it.
func (d Details) addInferred(candidates []candidateField) {
	var sender candidateField
	if _, asked := d[Email]; !asked {
		sender = findSoleAddress(candidates, Email, Email)
		if sender.Value == "" {
			sender = findSoleAddress(candidates, Email, "")
		}
		if sender.Value != "" {
			d.keepFirstUsable(Email, sender)
		} else if d.firstKnown(Phone, Mobile).Value == "" {
			sender = findSoleAddress(candidates, Phone, Phone, Mobile)
		}
	}
	for _, c := range candidates {
		if c.group == sender.group || slices.Contains([]Meaning{Message, Subject, Region, Language}, c.labelled) {
			d.keepFirstUsable(c.labelled, c)
		}
	}
}

// combineParts makes one name of its parts, and takes a mobile number if there is no other.
func (d Details) combineParts() {
	d[Name], d[Phone] = d.joinName(), d.firstKnown(Phone, Mobile)
}

// addHidden fills in the details that no typed answer gives.
func (d Details) addHidden(candidates []candidateField) {
	hidden := Details{}
	hidden.addStated(candidates)
	if _, asked := d[Email]; !asked && d[Phone].Value == "" { // an unlabelled hidden address is often a salesperson's
		hidden.addInferred(candidates)
	}
	hidden.combineParts()
	for meaning, detail := range hidden {
		if d[meaning].Value == "" {
			d[meaning] = detail
		}
	}
}

// findSoleAddress returns the candidate with the only address of a kind under the given labels, or the zero value.
func findSoleAddress(candidates []candidateField, kind Meaning, labels ...Meaning) (sole candidateField) {
	for _, c := range candidates {
		c.Value = strings.TrimSpace(c.Value)
		switch {
		case !slices.Contains(labels, c.labelled) || !isUsable(kind, c.Value):
		case sole.Value == "":
			sole = c
		case !strings.EqualFold(sole.Value, c.Value):
			return candidateField{}
		}
	}
	return sole
}

// joinName returns the whole name. Beside only a first or only a last name, "name" is the other part.
func (d Details) joinName() Detail {
	name, first, last := d[Name], d[FirstName], d[LastName]
	switch {
	case name.Value == "":
	case first.Value != "" && last.Value == "" && !strings.Contains(name.Value, first.Value):
		last = name
	case last.Value != "" && first.Value == "" && !strings.Contains(name.Value, last.Value):
		first = name
	default:
		return joinNameParts(name)
	}
	return joinNameParts(first, d[MiddleName], last)
}

func joinNameParts(parts ...Detail) (name Detail) {
	for _, part := range parts {
		name.Value, _ = Clean(name.Value+" "+part.Value, SingleLine, store.MaxNameRunes)
		name.Labels = append(name.Labels, part.Labels...)
	}
	return name
}

// findRequest applies FindRequest to the answers that are no other detail. A subject can be the whole request.
func (d Details) findRequest(candidates []candidateField) Detail {
	var inputs []Input
	for _, c := range candidates {
		if !d.usesLabel(c.Label) || cmp.Or(c.labelled, c.Meaning) == Subject {
			inputs = append(inputs, c.Input)
		}
	}
	answers, _ := new(Cleaner).Answers("", inputs)
	request := FindRequest(answers)
	if at := slices.IndexFunc(answers, func(answer store.Answer) bool { return answer.Value == request }); at >= 0 {
		return Detail{request, []string{answers[at].Label}}
	}
	return Detail{}
}

// usableValue returns an answer as the value of a detail, or "".
func usableValue(meaning Meaning, answer string) string {
	value, _ := Clean(answer, SingleLine, store.MaxAttributeRunes)
	if meaning == Email {
		value = firstEmailAddress(value)
	}
	switch {
	case !isUsable(meaning, value):
		return ""
	case meaning == Region || meaning == Language:
		return spellAsID(value, store.MaxIDBytes)
	case meaning == Message:
		return answer
	default:
		return value
	}
}
