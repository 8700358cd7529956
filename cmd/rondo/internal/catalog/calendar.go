package catalog

import "github.com/rondohq/rondo/cmd/rondo/internal/cli"

// CalendarURL is the field of a manifest that gives the source of a calendar's secret URL.
const CalendarURL = "/url_from"

// Calendar is a team's leave calendar. Its id is the team's.
var Calendar = &Resource{
	Name: "calendar", Plural: "calendars", SubPath: "teams", PathAfterID: "/calendar",
	Fields: []Field{
		{Pointer: CalendarURL, Kind: Text, SeparateRequest: true, Help: "source of the feed's URL: env:VARIABLE or a file path"},
		{Pointer: "/zone", Kind: Text, Help: "time zone of all-day events"},
		{Pointer: "/corrections/include", Kind: List, Help: "phrases that mean leave"},
		{Pointer: "/corrections/exclude", Kind: List, Help: "phrases that keep an event from counting"},
		{Pointer: "/corrections/spellings", Kind: Spellings, Help: "other names by which the calendar knows agents"},
	},
}

func isSpelling(item any) bool {
	entry, _ := item.(cli.Doc)
	_, hasAgent := entry["agent"].(string)
	_, hasName := entry["name"].(string)
	return hasAgent && hasName && len(entry) == 2
}
