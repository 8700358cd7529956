package hours

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// A CalendarOwner is the agent whose calendar is read.
type CalendarOwner struct {
	Name, Email string
	Colleagues  []string // the names of the other agents
}

// A parsedOwner has the names of the colleagues in the forms that every event is compared with.
type parsedOwner struct {
	CalendarOwner
	colleagues []colleagueName
}

type colleagueName struct {
	words       []string
	full, first phrase
}

func parseOwner(owner CalendarOwner) parsedOwner {
	parsed := parsedOwner{CalendarOwner: owner}
	for _, name := range owner.Colleagues {
		parsed.colleagues = append(parsed.colleagues, colleagueName{splitWords(name), parsePhrase(name), firstName(name)})
	}
	return parsed
}

// remarkStart matches the start of a remark after a title, as in "OOO - dentist".
var remarkStart = regexp.MustCompile(` [-–—] |[:(,]`)

// namesOnlyColleague reports whether words have a colleague's name or first name, and not the owner's.
// A first name that they share stands for the owner, unless the rest of the colleague's name follows.
func (o parsedOwner) namesOnlyColleague(words []string) bool {
	own := splitWords(o.Name)
	if len(own) > 0 && containsAll(words, own) {
		return false
	}
	named := len(own) > 0 && slices.Contains(words, own[0])
	return slices.ContainsFunc(o.colleagues, func(colleague colleagueName) bool {
		name := colleague.words
		if len(name) == 0 || containsAll(own, name) || !slices.Contains(words, name[0]) {
			return false
		}
		return !named || name[0] == own[0] && containsAll(words, name)
	})
}

// otherOrganizer returns the words of the organizer's name, if the organizer is known not to be owner.
func (e *calendarEvent) otherOrganizer(owner CalendarOwner) (organizer []string, invited bool) {
	address := strings.TrimPrefix(strings.ToLower(strings.TrimSpace(e.organizer.value)), "mailto:")
	organizer = splitWords(e.organizer.param("CN"))
	if address == "" || strings.EqualFold(address, owner.Email) {
		return nil, false
	}
	if len(organizer) == 0 {
		return nil, owner.Email != ""
	}
	return organizer, !containsAll(organizer, splitWords(owner.Name))
}

func splitWords(text string) []string {
	return strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return !unicode.IsLetter(r) })
}

func containsAll(list, words []string) bool {
	return !slices.ContainsFunc(words, func(word string) bool { return !slices.Contains(list, word) })
}
