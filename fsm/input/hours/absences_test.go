package hours

import (
	"slices"
	"strings"
	"testing"
	"time"
)

var ana = CalendarOwner{"Ana Ruiz", "ana@example.com", []string{"Ben Roth", "Ana Roth", "Ana", ""}}

// readAbsences returns the periods of the events that count in the owner's calendar.
func readAbsences(file string, owner CalendarOwner, zone *time.Location, after, before time.Time) (list []Absence, err error) {
	feed, err := ParseFeed(file, zone)
	if err != nil {
		return nil, err
	}
	people := []Person{{ID: "owner", Name: owner.Name, Email: owner.Email, IsMember: true}}
	for _, name := range owner.Colleagues {
		people = append(people, Person{ID: name, Name: name})
	}
	events, err := feed.ReadOwn(owner, NewLeaveRule(people, nil, nil), ReadOptions{After: after, Before: before})
	for _, e := range events {
		list = append(list, e.Periods...)
	}
	return MergeAbsences(list), err
}

// TestReadAbsences reads absences as calendar programs write them, in the agent's time zone.
func TestReadAbsences(t *testing.T) {
	berlin, err := LoadZone("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct{ event, want string }{
		"Outlook":              {"SUMMARY:Skiing\nX-MICROSOFT-CDO-BUSYSTATUS:OOF\nDTSTART;VALUE=DATE:20270308\nDTEND;VALUE=DATE:20270310", "03-08 00:00 to 03-10 00:00"},
		"a name":               {"SUMMARY:Out of office\nDTSTART:20270308T070000Z\nDTEND:20270308T100000Z", "03-08 08:00 to 03-08 11:00"},
		"a zone of Windows":    {"SUMMARY:OOO - dentist\nDTSTART;TZID=W. Europe Standard Time:20270308T080000\nDURATION:PT1H", "03-08 08:00 to 03-08 09:00"},
		"each week":            {"SUMMARY:Abwesend\nDTSTART;TZID=Europe/Berlin:20270305T140000\nDTEND;TZID=Europe/Berlin:20270305T180000\nRRULE:FREQ=WEEKLY;UNTIL=20270402T120000Z\nEXDATE;TZID=Europe/Berlin:20270312T140000", "03-05 14:00 to 03-05 18:00, 03-19 14:00 to 03-19 18:00, 03-26 14:00 to 03-26 18:00"},
		"moved":                {"UID:a\nSUMMARY:Out of office\nDTSTART:20270308T080000\nDTEND:20270308T090000\nRRULE:FREQ=DAILY;COUNT=2\nEND:VEVENT\nBEGIN:VEVENT\nUID:a\nSUMMARY:Out of office\nRECURRENCE-ID:20270309T080000\nDTSTART:20270309T100000\nDTEND:20270309T110000", "03-08 08:00 to 03-08 09:00, 03-09 10:00 to 03-09 11:00"},
		"cancelled":            {"SUMMARY:Out of office\nSTATUS:CANCELLED\nDTSTART:20270308T070000Z\nDTEND:20270308T100000Z", ""},
		"only a meeting":       {"SUMMARY:Office hours\nX-MICROSOFT-CDO-BUSYSTATUS:BUSY\nDTSTART:20270308T070000Z\nDTEND:20270308T100000Z", ""},
		"zoo, no abbreviation": {"SUMMARY:Zooomorphic art\nDTSTART:20270308T070000Z\nDTEND:20270308T100000Z", ""},
		"two that meet":        {"SUMMARY:ooo\nDTSTART;VALUE=DATE:20270308\nEND:VEVENT\nBEGIN:VEVENT\nSUMMARY:ooo\nDTSTART;VALUE=DATE:20270309", "03-08 00:00 to 03-10 00:00"},
		"long ago":             {"SUMMARY:ooo\nDTSTART;VALUE=DATE:20260308", ""},
	} {
		file := "BEGIN:VCALENDAR\nBEGIN:VEVENT\n" + c.event + "\nEND:VEVENT\nEND:VCALENDAR\n"
		list, err := readAbsences(file, ana, berlin, time.Date(2027, 3, 1, 0, 0, 0, 0, berlin), time.Date(2027, 4, 1, 0, 0, 0, 0, berlin))
		var got []string
		for _, a := range list {
			got = append(got, a.From.In(berlin).Format("01-02 15:04")+" to "+a.To.In(berlin).Format("01-02 15:04"))
		}
		if text := strings.Join(got, ", "); err != nil || text != c.want {
			t.Errorf("%s: %q, %v; want %q", name, text, err, c.want)
		}
	}
	for _, bad := range []string{"", "<html>", "BEGIN:VCALENDAR\nBEGIN:VEVENT\nSUMMARY:ooo\nDTSTART:soon\nEND:VEVENT\nEND:VCALENDAR"} {
		if list, err := readAbsences(bad, ana, berlin, time.Now(), time.Now().Add(time.Hour)); err == nil || len(list) > 0 {
			t.Errorf("%q is %v", bad, list)
		}
	}
}

func absencesIn(zones, event string) ([]Absence, error) {
	file := "BEGIN:VCALENDAR\n" + zones + "BEGIN:VEVENT\n" + event + "\nEND:VEVENT\nEND:VCALENDAR\n"
	return readAbsences(file, ana, time.UTC, time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC), time.Date(2028, 1, 1, 0, 0, 0, 0, time.UTC))
}

func TestOnlyOwnAbsencesCount(t *testing.T) {
	const byBen, oof = "\nORGANIZER;CN=Ben Roth:mailto:ben@example.com", "\nX-MICROSOFT-CDO-BUSYSTATUS:OOF"
	for event, own := range map[string]bool{
		"Out-of-office": true, "Ana OOO": true, "OOO (dentist)": true, "Ruiz, Ana: abwesend\nTRANSP:TRANSPARENT" + byBen: true,
		"OOO\nORGANIZER:MAILTO:Ana@example.com": true, "OOO\nORGANIZER;CN=\"Ruiz, Ana\":mailto:ruiz@example.org": true, "Offsite" + byBen + oof: true,
		"Ben OOO": false, "Ana Roth abwesend": false, "Plan OOO cover": false,
		"OOO\nTRANSP:TRANSPARENT": true, "OOO\nX-MICROSOFT-CDO-BUSYSTATUS:FREE": true, // the default of all-day events
		"OOO - Ben Roth": false, "OOO: Ben": false, "OOO (Ana Roth)": false, "OOO: Ana": true, "OOO - Ana and Ben": true, "OOO - Benelux": true, "OOO - ask Ben" + oof: true,
		"OOO" + byBen: false, "OOO" + byBen + oof: false, "Ben skiing" + byBen + oof: false,
	} {
		if list, err := absencesIn("", "DTSTART;VALUE=DATE:20270308\nSUMMARY:"+event); err != nil || (len(list) == 1) != own {
			t.Errorf("%q: %v, %v", event, list, err)
		}
	}
}

func TestZonesOfCalendars(t *testing.T) {
	observance := func(kind, start, from, to, rule string) string {
		return "BEGIN:" + kind + "\nDTSTART:" + start + "\nTZOFFSETFROM:" + from + "\nTZOFFSETTO:" + to + "\nRRULE:" + rule + "\nEND:" + kind + "\n"
	}
	zone := func(name, observances string) string {
		return "BEGIN:VTIMEZONE\nTZID:" + name + "\n" + observances + "END:VTIMEZONE\n"
	}
	winter := observance("STANDARD", "16010101T020000", "-0400", "-0500", "FREQ=YEARLY;INTERVAL=1;BYDAY=1SU;BYMONTH=11")
	zones := zone("Custom", winter+observance("DAYLIGHT", "16010101T020000", "-0500", "-0400", "FREQ=YEARLY;BYDAY=2SU;BYMONTH=3")) +
		zone(`(UTC+01:00) Bern\, Rom`, observance("STANDARD", "19961027T030000", "+0200", "+0100", "FREQ=YEARLY;BYDAY=-1SU;BYMONTH=10")+
			observance("STANDARD", "19810927T030000", "+0200", "+0100", "FREQ=YEARLY;BYDAY=-1SU;BYMONTH=9;UNTIL=19950924T010000Z")+
			observance("DAYLIGHT", "19810329T020000", "+0100", "+0200", "FREQ=YEARLY;BYDAY=SU;BYMONTHDAY=25,26,27,28,29,30,31;BYMONTH=3")) +
		zone("Odd", observance("STANDARD", "20000101T000000", "+0100", "+0100", "FREQ=DAILY")) +
		zone("Full", strings.Repeat(winter, maxObservances)) + zone("Overfull", strings.Repeat(winter, maxObservances+1))
	for name, iana := range map[string]string{"Custom": "America/New_York", `"(UTC+01:00) Bern, Rom"`: "Europe/Berlin", "India Standard Time": "Asia/Kolkata", "Full": "Etc/GMT+5"} {
		const daily = ":20270101T120000\nDURATION:PT1H\nRRULE:FREQ=DAILY"
		got, err := absencesIn(zones, "SUMMARY:OOO\nDTSTART;TZID="+name+daily)
		want, _ := absencesIn("", "SUMMARY:OOO\nDTSTART;TZID="+iana+daily)
		if err != nil || len(want) != 365 || !slices.EqualFunc(got, want, func(a, b Absence) bool { return a.From.Equal(b.From) }) {
			t.Errorf("%s differs from %s: %d and %d absences, %v", name, iana, len(got), len(want), err)
		}
	}
	for _, name := range []string{"Mars Standard Time", "Odd", "Overfull"} {
		if list, err := absencesIn(zones, "SUMMARY:OOO\nDURATION:PT1H\nDTSTART;TZID="+name+":20270308T080000"); len(list) > 0 || err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("%s: %v, %v", name, list, err)
		}
	}
	for name, iana := range windowsZones {
		if _, err := LoadZone(iana); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}
