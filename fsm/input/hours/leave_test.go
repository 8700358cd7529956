package hours

import (
	"slices"
	"strings"
	"testing"
	"time"
)

const (
	wholeWeek = "\nDTSTART;VALUE=DATE:20270308\nDTEND;VALUE=DATE:20270313"
	oneHour   = "\nDTSTART:20270308T090000Z\nDTEND:20270308T100000Z"
	markedOOF = "\nX-MICROSOFT-CDO-BUSYSTATUS:OOF"
	markFree  = "\nTRANSP:TRANSPARENT"
)

var inMarch = ReadOptions{time.Date(2027, 3, 1, 0, 0, 0, 0, time.UTC), time.Date(2027, 4, 1, 0, 0, 0, 0, time.UTC), true}

func feedOf(t *testing.T, event string) Feed {
	t.Helper()
	feed, err := ParseFeed("BEGIN:VCALENDAR\nBEGIN:VEVENT\nSUMMARY:"+event+"\nEND:VEVENT\nEND:VCALENDAR\n", time.UTC)
	if err != nil {
		t.Fatal(err)
	}
	return feed
}

func TestTeamCalendarMatchesEventsToMembers(t *testing.T) {
	people := []Person{
		{ID: "ines", Name: "Inês Prado"}, {ID: "joerg", Name: "Jörg Weiß"}, {ID: "liz", Name: "Liz Home", Email: "Liz@example.com"},
		{ID: "sam1", Name: "Sam Cole", Email: "sam1@example.com"}, {ID: "sam2", Name: "Sam Cole"}, {ID: "mia", Name: "Mia Falk"},
		{ID: "olu", Name: "Olu"}, {ID: "rob", Name: "Rob Tan", Spellings: []string{"RT", "陈明"}},
	}
	for i := range people {
		people[i].IsMember = true
	}
	people = append(people, Person{ID: "outsider", Name: "Mia Rose Falk"}, Person{ID: "sam3", Name: "Sam Cole", Email: "sam3@example.com"})
	rule := NewLeaveRule(people, []string{"Gleittag", "birthday leave"}, []string{"trade fair"})
	for event, want := range map[string]string{
		"[Sabbatical] Ines Prado" + wholeWeek:                                          "counted ines",
		`Weiss\, Joerg` + wholeWeek:                                                    "counted joerg",
		"Inês Prado Costa (Mia Falk covers)" + wholeWeek:                               "counted ines",
		"Vacation (Mia Falk)" + wholeWeek:                                              "counted mia",
		"Mia Rose Falk - Vacation" + wholeWeek + markedOOF:                             "no_member",
		"Vacation" + wholeWeek + markedOOF:                                             "no_member",
		"Liz Home" + wholeWeek:                                                         "counted liz",
		"Beth Home away\nATTENDEE;CN=Beth Home:mailto:liz@example.com" + wholeWeek:     "counted liz",
		"Sam Cole away" + wholeWeek:                                                    "counted sam1 sam2",
		"Sam Cole away\nATTENDEE:mailto:sam1@example.com" + wholeWeek:                  "counted sam1",
		"Sam Cole away\nATTENDEE;CN=Sam Cole:mailto:sam3@example.com" + wholeWeek:      "no_member",
		"Team week\nATTENDEE;CN=Sam Cole:mailto:sam1@example.com" + wholeWeek:          "no_member",
		"Sam OOO" + wholeWeek:                                                          "no_member",
		"Olu is off 8.-12." + wholeWeek:                                                "counted olu",
		"Olu Adeyemi vacation" + wholeWeek:                                             "no_member",
		"RT off" + wholeWeek:                                                           "counted rob",
		"陈明休假" + wholeWeek:                                                             "counted rob",
		"Interview with Mia Falk" + oneHour:                                            "too_short mia",
		"Kick-off with Mia Falk" + oneHour:                                             "too_short mia",
		"Mia Falk sick" + oneHour:                                                      "counted mia",
		"Mia Falk" + oneHour + markedOOF:                                               "counted mia",
		"Mia Falk\nCATEGORIES:leave" + oneHour:                                         "counted mia",
		"Mia Falk\nDTSTART:20270308T000100Z\nDTEND:20270308T235900Z":                   "counted mia",
		"Mia Gleittag" + oneHour:                                                       "counted mia",
		"Mia Falk - working from home" + wholeWeek:                                     "at_work mia",
		"Mia Falk - Birthday Leave" + wholeWeek:                                        "counted mia",
		"Mia Falk\nRRULE:FREQ=YEARLY" + wholeWeek:                                      "yearly mia",
		"Mia Falk - Vacation\nSTATUS:TENTATIVE" + wholeWeek:                            "tentative mia",
		"Mia Falk: Trade-Fair, then Gleittag" + wholeWeek + markedOOF:                  "excluded mia",
		"Mia Falk\nX-MICROSOFT-CDO-BUSYSTATUS:WORKINGELSEWHERE" + wholeWeek + markFree: "at_work mia",
		"Mia Falk\nDTSTART:soon":                                                       "unreadable mia",
	} {
		events, err := feedOf(t, event).ReadTeam(rule, inMarch)
		got := strings.Join(append([]string{string(events[0].Verdict)}, events[0].People...), " ")
		if got != want || (err != nil) != (events[0].Verdict == Uncomputable) {
			t.Errorf("%q: got %q, %v; want %q", event, got, err, want)
		}
	}
}

func TestPersonalCalendarKnowsWordsForLeave(t *testing.T) {
	owner := CalendarOwner{"Ines Prado", "ines@example.com", []string{"Rob Tan", "Ines Vogel"}}
	people := []Person{{ID: "ines", Name: owner.Name, IsMember: true}, {ID: "rob", Name: "Rob Tan"}, {ID: "vogel", Name: "Ines Vogel"}}
	rule := NewLeaveRule(people, []string{"Kur"}, nil)
	const invitation = "\nORGANIZER;CN=Rob Tan:mailto:rob@example.com"
	for event, want := range map[string]bool{
		"Vacation" + wholeWeek + markFree:                       true,
		"Congés" + wholeWeek:                                    true,
		"Sick - flu" + oneHour:                                  true,
		"Ines Prado on Time Off : 3 days" + wholeWeek:           true,
		"Ines Prado abwesend" + oneHour + markFree:              true,
		"See you soon\nX-NEXTCLOUD-OUT-OF-OFFICE:3" + wholeWeek: true,
		"Busy" + wholeWeek:                                      true,
		"Kur in Bad Ems" + wholeWeek:                            true,
		"Porto with Rob Tan" + wholeWeek + markedOOF:            true,
		"Vacation - Rob covers" + wholeWeek + markedOOF:         true,
		"Vacation - Rob Tan covers" + wholeWeek + markedOOF:     true,
		"Vacation - Rob Tan covers" + wholeWeek:                 true,
		"Ines - Vacation" + wholeWeek + markedOOF:               true,
		"Rob Tan - Vacation" + wholeWeek + markedOOF:            false,
		"Urlaub Rob" + wholeWeek + markedOOF:                    false,
		"Ines Vogel OOO" + wholeWeek + markedOOF:                false,
		"Vacation: Rob" + wholeWeek:                             false,
		"OOO - Rob in Spain" + wholeWeek:                        false,
		"Rob Tan Kur" + wholeWeek:                               false,
		"Vacation" + wholeWeek + invitation:                     false,
		"Rob Tan: Skiing" + wholeWeek + markedOOF:               false,
		"Out of office\nSTATUS:TENTATIVE" + wholeWeek:           false,
		"Busy" + oneHour:                                        false,
		"Holiday party" + oneHour:                               false,
		"Vacation" + oneHour + markFree:                         false,
		"[Home office] Ines Prado" + wholeWeek:                  false,
		"Review with Ines Prado about parental leave" + oneHour: false,
	} {
		events, _ := feedOf(t, event).ReadOwn(owner, rule, inMarch)
		got := slices.ContainsFunc(events, func(e ReadEvent) bool { return e.Verdict == Counted && len(e.Periods) > 0 })
		if got != want {
			t.Errorf("%q counts: got %t, want %t", event, got, want)
		}
	}
}
