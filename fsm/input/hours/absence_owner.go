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

// remarkStart matches the start of a remark after a title, as in "OOO - dentist".
var remarkStart = regexp.MustCompile(` [-–—] |[:(,]`)

// namesOnlyColleague reports whether words have a colleague's name or first name, and not the owner's.
// A first name that they share stands for the owner, unless the rest of the colleague's name follows.
func (o CalendarOwner) namesOnlyColleague(words []string) bool {
	own := splitWords(o.Name)
	if len(own) > 0 && containsAll(words, own) {
		return false
	}
	named := len(own) > 0 && slices.Contains(words, own[0])
	return slices.ContainsFunc(o.Colleagues, func(colleague string) bool {
		name := splitWords(colleague)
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
