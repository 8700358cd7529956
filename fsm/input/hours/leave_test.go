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
		"Sam OOO" + wholeWeek:                                                          "ambiguous sam1 sam2",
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

// wantTitles compares the verdict and the members of each week-long event. A question mark stands for FitsSeveral.
func wantTitles(t *testing.T, rule *LeaveRule, titles map[string]string) {
	t.Helper()
	for title, want := range titles {
		events, _ := feedOf(t, title+wholeWeek).ReadTeam(rule, inMarch)
		got := strings.Join(append([]string{string(events[0].Verdict)}, events[0].People...), " ")
		if events[0].FitsSeveral {
			got += "?"
		}
		if got != want {
			t.Errorf("%q: got %q, want %q", title, got, want)
		}
	}
}

func listTeam(names ...string) (people []Person) {
	for _, name := range names {
		people = append(people, Person{ID: strings.ToLower(name[:3]), Name: name, IsMember: true})
	}
	return people
}

func TestSubstituteIsNotAbsent(t *testing.T) {
	rule := NewLeaveRule(listTeam("Mia Falk", "Rob Tan", "Liz Home", "Eva Ask"), nil, nil)
	titles := map[string]string{
		"Paula Nowak, Vertretung: Rob Tan": "no_member",
		"Paula Nowak (backup Rob Tan)":     "no_member",
		"Vacation - Rob Tan covers":        "no_member",
		"Rob Tan covers Paula Nowak":       "no_member",
		"Paula Vertretung Rob Tan":         "no_member",
		"Paula (backup: Rob Tan) vacation": "no_member",
		"Vacation, backup: Rob Tan":        "no_member",
		"Covered by Rob Tan":               "no_member",
		"Backup: Rob Tan, Paula OOO":       "no_member",
		"Backup: Rob Tan, Urlaub: Paula":   "no_member",
		"Eva Ask - Vacation":               "counted eva",
		"Ask, Eva":                         "counted eva",
	}
	for title := range strings.Lines(`[Abwesenheit] Mia Falk, Vertretung: Rob Tan
		Urlaub Mia Falk, Vertretung Rob Tan
		Mia Falk Vertretung: Tan, Rob / Liz Home
		Mia Falk - Vertretung - Rob Tan
		Mia Falk, Vertretung: Rob Tan; Vertretung 2: Liz Home
		Mia Falk, Vertretung: Rob Tan, Vertretung: Liz Home
		Mia Falk, es vertritt Rob Tan
		Mia Falk vertreten durch Rob Tan
		Mia Falk is covered by Rob Tan
		Mia Falk vacation - Rob Tan covers
		Mia Falk vacation - Rob Tan and Liz Home are covering
		Mia Falk vacation Rob Tan covers
		Mia Falk vacation - covering Rob Tan
		Mia Falk OOO, backup contact: Rob Tan
		Mia OOO, please ask Rob Tan
		Mia Urlaub, Rob Tan als Vertretung
		Vertretung: Rob Tan, Mia Falk im Urlaub
		[Vertretung: Rob Tan] Mia Falk
		Rob Tan covers Mia Falk
		Rob Tan: Vertretung für Mia Falk
		Rob Tan (covering for Mia Falk)
		Cover for Mia Falk: Rob Tan
		Mia Falk, Vertretung:
		Mia Falk, Vertretung: Eva Ask
		Mia Falk ohne Vertretung
		Mia Falk - cover needed
		Mia Falk vacation (Vertretung)
		Mia Falk, Deputy Manager - vacation
		Contact Center: Mia Falk`) {
		titles[strings.TrimSpace(title)] = "counted mia"
	}
	wantTitles(t, rule, titles)
}

func TestLoneMemberWithARoleIsAbsent(t *testing.T) {
	titles := map[string]string{"Deputy Mia Falk on leave (requested)": "tentative mia"}
	for title := range strings.Lines(`Mia Falk (Backup) - Vacation
		Mia (Backup) - Vacation - Lisbon
		Customer Contact: Mia Falk vacation
		First Contact / Mia Falk / Urlaub
		Deputy Mia Falk on leave until Friday
		Backup: Mia Falk sick
		Mia Falk (Stellvertreterin) Urlaub
		Mia Falk (Stellvertreterin)
		Urlaubsvertretung Mia Falk`) {
		titles[strings.TrimSpace(title)] = "counted mia"
	}
	wantTitles(t, NewLeaveRule(listTeam("Mia Falk", "Rob Tan"), nil, nil), titles)
}

func TestNameAfterParenthesesNeedsAWordForLeave(t *testing.T) {
	wantTitles(t, NewLeaveRule(listTeam("Mia Falk", "Rob Tan", "Uwe Lang"), nil, nil), map[string]string{
		"Mia Falk (Vertretung: Rob Tan), Uwe Lang Urlaub": "counted mia uwe?",
		"Mia Falk (Sales), Uwe Lang Urlaub":               "counted mia uwe?",
		"Mia Falk (Urlaub), Uwe Lang übernimmt":           "counted mia",
		"Mia Falk (Uwe Lang is off later, sorry)":         "counted mia",
		"Mia (Sales) Urlaub Mallorca":                     "counted mia",
	})
}

func TestTitleCanSayThatNobodyIsAbsent(t *testing.T) {
	wantTitles(t, NewLeaveRule(listTeam("Mia Falk", "Rob Tan"), nil, nil), map[string]string{
		"Canceled: Mia Falk vacation":                               "cancelled mia",
		"Mia Falk vacation (declined)":                              "cancelled mia",
		"Mia Falk, Vertretung: Rob Tan (beantragt)":                 "tentative mia",
		"Mia Falk (requested), Vertretung: Rob Tan":                 "tentative mia",
		"Mia Falk " + strings.Repeat("vacation ", 9) + "(declined)": "cancelled mia",
		"Mia Falk back from vacation":                               "at_work mia",
		"Mia Falk Rufbereitschaft":                                  "at_work mia",
		"Mia Falk vacation (as requested)":                          "counted mia",
		"Mia Falk away, flight cancelled":                           "counted mia",
		"Mia Falk, Vertretung: pending":                             "counted mia",
		"Mia Falk OOO, back from vacation on Monday":                "counted mia",
		"Urlaub Mia Falk (Rufbereitschaft macht Rob Tan)":           "counted mia",
	})
}

func TestTitleThatFitsSeveralIsMarkedUntilSettled(t *testing.T) {
	people := append(listTeam("Mia Falk", "Rob Tan", "Uwe Lang", "Sam Cole"), Person{ID: "rob2", Name: "Rob Lee"},
		Person{ID: "mia2", Name: "Mia Roth", IsMember: true}, Person{ID: "sam2", Name: "Sam Cole", IsMember: true})
	wantTitles(t, NewLeaveRule(people, nil, []string{"Mia Kur"}), map[string]string{
		"Mia Urlaub":             "ambiguous mia mia2?",
		"Mia Kur":                "excluded",
		"Sam Cole":               "counted sam sam2?",
		"Rob OOO":                "counted rob?",
		"Mia + Uwe Urlaub":       "counted uwe?",
		"Rob, Paula & Uwe OOO":   "counted rob uwe?",
		"Uwe OOO - Lisbon":       "counted uwe",
		"Uwe OOO - Tim and Rob":  "counted uwe",
		"Schmidt, Uwe Urlaub":    "no_member",
		"Workshop Paula and Uwe": "no_member",
	})
	for at, spelling := range map[int]string{0: "Mia", 3: "Sam Cole", 4: "Rob"} {
		people[at].Spellings = []string{spelling}
	}
	wantTitles(t, NewLeaveRule(people, nil, nil), map[string]string{
		"Mia Urlaub":       "counted mia",
		"Mia Roth Urlaub":  "counted mia2",
		"Sam Cole":         "counted sam",
		"Rob OOO":          "no_member",
		"Rob Tan OOO":      "counted rob",
		"Mia + Uwe Urlaub": "counted mia uwe?",
	})
}

func TestPersonalCalendarKnowsWordsForLeave(t *testing.T) {
	owner := CalendarOwner{"Ines Prado", "ines@example.com", []string{"Rob Tan", "Ines Vogel"}}
	people := []Person{{ID: "ines", Name: owner.Name, IsMember: true}, {ID: "rob", Name: "Rob Tan"}, {ID: "vogel", Name: "Ines Vogel"}}
	rule := NewLeaveRule(people, []string{"Kur"}, nil)
	const invitation = "\nORGANIZER;CN=Rob Tan:mailto:rob@example.com"
	for event, want := range map[string]bool{
		"Vacation" + wholeWeek + markFree:                             true,
		"Congés" + wholeWeek:                                          true,
		"Sick - flu" + oneHour:                                        true,
		"Ines Prado on Time Off : 3 days" + wholeWeek:                 true,
		"Ines Prado abwesend" + oneHour + markFree:                    true,
		"See you soon\nX-NEXTCLOUD-OUT-OF-OFFICE:3" + wholeWeek:       true,
		"Busy" + wholeWeek:                                            true,
		"Kur in Bad Ems" + wholeWeek:                                  true,
		"Porto with Rob Tan" + wholeWeek + markedOOF:                  true,
		"Vacation - Rob covers" + wholeWeek + markedOOF:               true,
		"Vacation - Rob Tan covers" + wholeWeek + markedOOF:           true,
		"Vacation - Rob Tan covers" + wholeWeek:                       true,
		"Ines - Vacation" + wholeWeek + markedOOF:                     true,
		"Rob Tan - Vacation" + wholeWeek + markedOOF:                  false,
		"Urlaub Rob" + wholeWeek + markedOOF:                          false,
		"Ines Vogel OOO" + wholeWeek + markedOOF:                      false,
		"Paula Nowak OOO - Ines Prado covers" + wholeWeek + markedOOF: false,
		"Vacation - Ines Vogel covers" + wholeWeek:                    true,
		"Canceled: Vacation" + wholeWeek + markedOOF:                  false,
		"Vacation: Rob" + wholeWeek:                                   false,
		"OOO - Rob in Spain" + wholeWeek:                              false,
		"Rob Tan Kur" + wholeWeek:                                     false,
		"Vacation" + wholeWeek + invitation:                           false,
		"Rob Tan: Skiing" + wholeWeek + markedOOF:                     false,
		"Out of office\nSTATUS:TENTATIVE" + wholeWeek:                 false,
		"Busy" + oneHour:                                              false,
		"Holiday party" + oneHour:                                     false,
		"Vacation" + oneHour + markFree:                               false,
		"[Home office] Ines Prado" + wholeWeek:                        false,
		"Review with Ines Prado about parental leave" + oneHour:       false,
	} {
		events, _ := feedOf(t, event).ReadOwn(owner, rule, inMarch)
		got := slices.ContainsFunc(events, func(e ReadEvent) bool { return e.Verdict == Counted && len(e.Periods) > 0 })
		if got != want {
			t.Errorf("%q counts: got %t, want %t", event, got, want)
		}
	}
}
