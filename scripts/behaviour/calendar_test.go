package main

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/input/hours"
	"github.com/rondohq/rondo/scripts/behaviour/table"
	"github.com/rondohq/rondo/scripts/tier"
)

// titleParts has the text of each value of the dimensions that form a title. TITLE stands for the parts before it.
var titleParts = map[string]map[string]string{
	"name": {
		"full": "Anna Berger", "inverted": `Berger\, Anna`, "first": "Anna", "stranger": "Paula Nowak", "two_first": "Anna + Uwe",
		"shared_first": "Tina", "shared_full": "Sam Cole", "other_teams_first": "Uwe",
	},
	"wording": {
		"none": "TITLE", "leave_after": "TITLE vacation", "leave_before": "Urlaub TITLE", "bracket": "[Abwesenheit] TITLE",
		"place": "TITLE OOO - Lisbon", "home": "TITLE home office", "on_call": "TITLE Rufbereitschaft", "back": "TITLE back from vacation",
	},
	"substitute": {
		"none": "TITLE", "label": `TITLE\, Vertretung: Bernd Köhler`, "noun": "TITLE Vertretung Bernd Köhler",
		"parentheses": "TITLE (backup: Bernd Köhler)", "verb": "TITLE - Bernd Köhler covers", "first_name": `TITLE\, ask Bernd`,
		"leading": "Bernd Köhler covers for TITLE", "empty": `TITLE\, Vertretung:`,
	},
	"status": {"none": "TITLE", "canceled": "Canceled: TITLE", "declined": "TITLE (declined)", "requested": "TITLE (requested)"},
}

var calendarTable = table.Table{
	Name: "calendar",
	About: "A leave calendar has one event. The team has Anna Berger, Bernd Köhler, Uwe Lang, two Tinas and two Sam Coles. " +
		"Another team has a second Uwe. Paula Nowak is no agent.",
	Dimensions: []table.Dimension{
		{Name: "calendar", Values: strings.Fields("team annas bernds"), Meaning: "The team's calendar, or a personal one."},
		{Name: "spelling", Values: strings.Fields("none added"), Meaning: "added: Tina, Sam Cole and Uwe are spellings of tina, sam and uwe."},
		{
			Name:    "name",
			Values:  strings.Fields("full inverted first stranger two_first shared_first shared_full other_teams_first"),
			Meaning: "Who is absent: Anna in three forms, Paula Nowak, Anna + Uwe, Tina, Sam Cole, or Uwe.",
		},
		{
			Name:    "wording",
			Values:  strings.Fields("none leave_after leave_before bracket place home on_call back"),
			Meaning: "place: OOO - Lisbon. on_call: Rufbereitschaft. back: back from vacation.",
		},
		{
			Name:   "substitute",
			Values: strings.Fields("none label noun parentheses verb first_name leading empty"),
			Meaning: "How the title names Bernd. label: after Vertretung and a colon. noun: without punctuation. verb: Bernd Köhler covers. " +
				"leading: Bernd Köhler covers for. empty: the label without a name.",
		},
		{Name: "status", Values: strings.Fields("none canceled declined requested"), Meaning: "A status that only the title has."},
		{Name: "event", Values: strings.Fields("week hour marked"), Meaning: "marked: a week with Outlook's mark for leave."},
	},
	Impossible: []string{
		"calendar=annas,bernds name=shared_first,shared_full,other_teams_first",
		"spelling=added name=full,inverted,first,stranger,two_first",
	},
	Columns: []table.Column{
		{Name: "absent", Meaning: "Who is away.", SplitBy: []string{"calendar"}},
		{Name: "preview", Meaning: "The verdict in a team's preview, and whether the title is marked as fitting several."},
	},
	Assertions: []table.Assertion{
		assertAbsent("Named in full as the substitute, Bernd is not away by his own calendar.",
			"calendar=bernds substitute=label,noun,parentheses,verb,leading", "-"),
		assertAbsent("A cancelled, declined or requested absence sends nobody away.", "status=canceled,declined,requested", "-"),
		assertAbsent("A stranger's absence sends no member away.", "calendar=team name=stranger", "-"),
		assertAbsent("Anna's leave sends only Anna away, whoever stands in.", isLeave+"name=full,inverted,first", "anna"),
		assertAbsent("A spelling settles a shared first name.", isLeave+"name=shared_first spelling=added", "tina"),
		assertAbsent("A spelling settles a shared full name.", isLeave+"name=shared_full spelling=added", "sam"),
		{
			Text: "Until then, a shared name is marked.",
			AppliesTo: func(r table.Row) bool {
				return r.Is(isLeave + "name=shared_first,shared_full,other_teams_first spelling=none")
			},
			Holds: func(r table.Row) bool { return strings.HasSuffix(r.Outcomes["preview"], "fits several") },
		},
	},
}

const isLeave = "calendar=team status=none wording=leave_after,leave_before,bracket,place "

func assertAbsent(text, pattern, want string) table.Assertion {
	return table.Assertion{
		Text:      text,
		AppliesTo: func(r table.Row) bool { return r.Is(pattern) },
		Holds:     func(r table.Row) bool { return r.Outcomes["absent"] == want },
	}
}

var calendarEvents = map[string]string{
	"week":   "DTSTART;VALUE=DATE:20270308\nDTEND;VALUE=DATE:20270313",
	"hour":   "DTSTART:20270308T090000Z\nDTEND:20270308T100000Z",
	"marked": "DTSTART;VALUE=DATE:20270308\nDTEND;VALUE=DATE:20270313\nX-MICROSOFT-CDO-BUSYSTATUS:OOF",
}

func TestBehaviourCalendar(t *testing.T) {
	tier.Require(t, tier.CI)
	march := time.Date(2027, time.March, 1, 0, 0, 0, 0, time.UTC)
	within := hours.ReadOptions{After: march, Before: march.AddDate(0, 1, 0), WithUncounted: true}
	table.Check(t, options, tablesDir, calendarTable, func(c table.Combination) table.Outcomes {
		title := "TITLE"
		for _, dimension := range []string{"name", "wording", "substitute", "status"} {
			title = strings.Replace(titleParts[dimension][c.Get(dimension)], "TITLE", title, 1)
		}
		file := "BEGIN:VCALENDAR\nBEGIN:VEVENT\nSUMMARY:" + title + "\n" + calendarEvents[c.Get("event")] + "\nEND:VEVENT\nEND:VCALENDAR\n"
		feed, err := hours.ParseFeed(file, time.UTC)
		if err != nil {
			t.Fatal(err)
		}
		people := listCalendarPeople(c)
		rule := hours.NewLeaveRule(people, nil, nil)
		if c.Is("calendar=team") {
			events, _ := feed.ReadTeam(rule, within)
			return table.Outcomes{"absent": describeAbsent(events[0], events[0].People...), "preview": describePreview(events[0])}
		}
		events, _ := feed.ReadOwn(describeCalendarOwner(people), rule, within)
		return table.Outcomes{"absent": describeAbsent(events[0], strings.TrimSuffix(c.Get("calendar"), "s")), "preview": "-"}
	})
}

func listCalendarPeople(c table.Combination) []hours.Person {
	people := []hours.Person{
		{ID: "anna", Name: "Anna Berger"}, {ID: "bernd", Name: "Bernd Köhler"}, {ID: "uwe", Name: "Uwe Lang"}, {ID: "uwe2", Name: "Uwe Roth"},
		{ID: "tina", Name: "Tina Vogel"}, {ID: "tina2", Name: "Tina Wolf"}, {ID: "sam", Name: "Sam Cole"}, {ID: "sam2", Name: "Sam Cole"},
	}
	spellings := map[string][]string{"tina": {"Tina"}, "sam": {"Sam Cole"}, "uwe": {"Uwe"}}
	for i := range people {
		person := &people[i]
		isInTeam := c.Is("calendar=team") && person.ID != "uwe2"
		person.IsMember = isInTeam || c.Get("calendar") == person.ID+"s"
		if c.Is("spelling=added") {
			person.Spellings = spellings[person.ID]
		}
	}
	return people
}

func describeCalendarOwner(people []hours.Person) (owner hours.CalendarOwner) {
	for _, person := range people {
		if person.IsMember {
			owner.Name = person.Name
		} else {
			owner.Colleagues = append(owner.Colleagues, person.Name)
		}
	}
	return owner
}

func describeAbsent(e hours.ReadEvent, ids ...string) string {
	if e.Verdict != hours.Counted {
		return "-"
	}
	return formatSet(slices.Clone(ids))
}

func describePreview(e hours.ReadEvent) string {
	if e.FitsSeveral {
		return string(e.Verdict) + ", fits several"
	}
	return string(e.Verdict)
}
