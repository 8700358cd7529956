package replay

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding/unicode"
)

// formatLogEvents returns a log's events on one line.
func formatLogEvents(t *testing.T, text string, f Format) string {
	t.Helper()
	log, err := ReadLog(strings.NewReader(text), f)
	if err != nil {
		t.Fatal(err)
	}
	var b strings.Builder
	for _, e := range log.Events {
		fmt.Fprintf(&b, "%s %s %s %s; ", e.Case, e.Activity, e.Resource, e.At.UTC().Format("02 15:04"))
	}
	return b.String()
}

// TestReadLogFileFormats reads one log in the formats that programs and people save it in.
func TestReadLogFileFormats(t *testing.T) {
	const want = "1 Take in charge ticket Zoë 14 09:20; 1 Closed Zoë 14 09:50; "
	clean := "Case ID,Activity,Resource,Complete Timestamp\n1,Take in charge ticket,Zoë,2024/03/14 09:20:00.000\n1,Closed,Zoë,2024/03/14 09:50:00.000\n"
	wide, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(strings.ReplaceAll(clean, ",", "\t"))
	if err != nil {
		t.Fatal(err)
	}
	changed := func(pairs ...string) string { return strings.NewReplacer(pairs...).Replace(clean) }
	for name, text := range map[string]string{
		"clean":             clean,
		"unicode text":      wide,
		"semicolons":        changed(",", ";"),
		"code page":         changed("ë", "\xeb"),
		"empty last row":    clean + ",,,\n",
		"letter case":       changed("Case ID", "CASE ID", "Activity", "activity", "Closed", "CLOSED"),
		"event log of XES":  changed("Case ID", "case:concept:name", "Activity", "concept:name", "Resource", "org:resource", "Complete Timestamp", "time:timestamp", "/", "-", ".000", "+00:00"),
		"odd blanks":        changed("Take in", "Take\u00a0in", "Closed", "\"Closed\n\""),
		"underscores":       changed("Take in charge ticket", "take_in_charge_ticket"),
		"title":             "Tickets of March\n\n" + clean,
		"ISO":               changed("2024/03/14 ", "2024-03-14T", ".000", "Z"),
		"no milliseconds":   changed(".000", ""),
		"American":          changed("2024/03/14 09:20:00.000", "3/14/2024 9:20 AM", "2024/03/14 09:50:00.000", "3/14/2024 9:50 AM"),
		"seconds since '70": changed("2024/03/14 09:20:00.000", "1710408000", "2024/03/14 09:50:00.000", "1710409800.5"),
	} {
		t.Run(name, func(t *testing.T) {
			if got := formatLogEvents(t, text, Format{}); got != want {
				t.Errorf("%s\nwant %s", got, want)
			}
		})
	}
}

// TestDayFirstDatesDetectedLate checks that a log is reread once its dates turn out to be day-first.
func TestDayFirstDatesDetectedLate(t *testing.T) {
	const text = "case;activity;agent;time\n1;Open;Ann;03/04/2024 09:00\n1;Closed;Ann;13/04/2024 09:00\n"
	if got := formatLogEvents(t, text, Format{}); got != "1 Open Ann 03 09:00; 1 Closed Ann 13 09:00; " {
		t.Error(got)
	}
	log, err := ReadLog(strings.NewReader(text), Format{})
	if err != nil || log.Events[0].At.Month() != time.April || !strings.Contains(log.Description, "semicolons") || !strings.Contains(log.Description, "the day first") {
		t.Errorf("%+v, %v", log, err)
	}
}

// TestDaysFollowTheTimeZone checks that days are those of the requested zone. An agent who works nine to
// five in Los Angeles must not appear to work overnight in UTC.
func TestDaysFollowTheTimeZone(t *testing.T) {
	text := "Case ID,Activity,Resource,Complete Timestamp\n"
	for day := range 4 {
		for hour := 17; hour <= 25; hour += 8 {
			at := time.Date(2024, 3, 4+day, hour, 0, 0, 0, time.UTC)
			text += fmt.Sprintf("%d,Take in charge ticket,Ana,%s\n", day*100+hour, at.Format("2006/01/02 15:04:05"))
		}
	}
	zone, err := time.LoadLocation("America/Los_Angeles")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		zone *time.Location
		want time.Duration
	}{{zone, 4 * 8 * time.Hour}, {nil, 3 * 16 * time.Hour}} {
		log, err := ReadLog(strings.NewReader(text), Format{Zone: c.zone})
		if err != nil {
			t.Fatal(err)
		}
		plan, err := NewPlan(log, "r1")
		if err != nil || plan.Agents[0].Eligible != c.want {
			t.Errorf("%v: eligible %v, want %v; %v", c.zone, plan.Agents[0].Eligible, c.want, err)
		}
	}
}

// TestMissingActivitiesAreRejected checks that a log with no closing activity is an error, not all-open.
func TestMissingActivitiesAreRejected(t *testing.T) {
	const text = "Case ID,Activity,Resource,Complete Timestamp\n1,Accepted,Bo,2024/03/04 09:20\n1,Completed,Bo,2024/03/04 09:50\n2,Accepted,Bo,2024/03/04 09:55\n"
	for _, c := range []struct{ closed, taken, says, wrong string }{
		{"", "", "", `no case is closed by "Closed": set --closed-activity to the activity that closes a case (or none); the log has: "Accepted" (2), "Completed" (1)`},
		{"Completed", "Seized", "", `no case is taken by "Seized"`},
		{"completed", "ACCEPTED", `closed by "completed" (1), taken by "ACCEPTED" (2)`, ""},
		{"Completed", "", `closed by "Completed" (1); no case is taken by "Take in charge ticket"`, ""},
		{"none", "none", "no closing activity, no taking activity", ""},
	} {
		f := Format{Closed: c.closed, Taken: c.taken}
		log, err := ReadLog(strings.NewReader(text), f)
		if err != nil {
			t.Fatal(err)
		}
		message, err := log.CheckActivities(f)
		if !strings.HasPrefix(message, c.says) || (err == nil) != (c.wrong == "") || err != nil && !strings.Contains(err.Error(), c.wrong) {
			t.Errorf("%q, %q: %q, %v", c.closed, c.taken, message, err)
		}
	}
}

// TestSampleLogParses checks that the bundled sample log is valid.
func TestSampleLogParses(t *testing.T) {
	log, plan, err := loadLogAndPlan(Options{Path: SamplePath, Prefix: "s"})
	if err != nil {
		t.Fatal(err)
	}
	if len(plan.Tickets) != 56 || len(plan.Agents) != 4 || plan.Taken != 56 || !strings.Contains(log.Description, `closed by "Closed" (`) {
		t.Errorf("%d tickets, %d agents, %d taken: %s", len(plan.Tickets), len(plan.Agents), plan.Taken, log.Description)
	}
}
