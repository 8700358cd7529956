package httpapi

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/teams"
)

// A holidayImportResult holds the response fields that the tests read.
type holidayImportResult struct {
	Schedule struct{ Exceptions []teams.ExceptionView }
	Imported uint64
	Kept     uint64
	Closed   []teams.ClosedDateView
	Opened   []teams.ClosedDateView
	Skipped  []teams.SkippedEventView
}

// importHolidayFile imports a calendar file and returns the result for each date.
func importHolidayFile(t *testing.T, m *fakeCluster, body map[string]any) (result holidayImportResult, detail string) {
	t.Helper()
	data, err := json.Marshal(body)
	if err != nil {
		t.Fatal(err)
	}
	r := doRequest(newHandler(t, m), "POST", "/v1/schedules/office/holidays", string(data))
	if err := json.Unmarshal([]byte(r.body), &result); err != nil || r.status != 200 {
		t.Fatalf("%v, %d %.300s", err, r.status, r.body)
	}
	var list []string
	for _, e := range result.Schedule.Exceptions {
		list = append(list, strings.TrimSpace(e.Date[5:]+" "+e.ToCommand().Name))
	}
	return result, strings.Join(list, ", ")
}

func eventText(uid, date, name string) string {
	return fmt.Sprintf("BEGIN:VEVENT\nUID:%s\nDTSTART;VALUE=DATE:%s\nSUMMARY:%s\nEND:VEVENT\n", uid, date, name)
}

// TestHolidayReimport checks that a reimport replaces the closures from the same file, and keeps manual
// exceptions and those from other files.
func TestHolidayReimport(t *testing.T) {
	m := newFakeCluster(t)
	m.state.FeatureLevel = store.MaxFeatureLevel
	if r := doRequest(newHandler(t, m), "PUT", "/v1/schedules/office", `{"name":"Office","zone":"UTC","exceptions":[{"date":"2027-01-02","closed":true,"name":"ours"},{"date":"2027-05-01","from":"09:00","to":"12:00"}]}`); r.status != 201 {
		t.Fatal(r.body)
	}
	long := strings.Repeat("x", 2*store.MaxUIDBytes)
	file := func(events ...string) string {
		return "BEGIN:VCALENDAR\n" + strings.Join(events, "") + "END:VCALENDAR\n"
	}
	first := map[string]any{"ics": file(eventText("eid", "20270309", "Eid"), eventText(long, "20270310", "Long"), eventText("may", "20270501", "May"), eventText("new", "20270102", "New"))}
	for range 2 { // importing twice is allowed
		result, detail := importHolidayFile(t, m, first)
		if detail != "01-02 New, 05-01, 03-09 Eid, 03-10 Long" || result.Imported != 3 || result.Kept != 1 || len(result.Closed) != 3 || len(result.Opened) != 0 {
			t.Fatalf("%s: %+v", detail, result)
		}
	}
	if _, detail := importHolidayFile(t, m, map[string]any{"ics": file(eventText("other", "20270401", "Other"))}); detail != "01-02 New, 05-01, 03-09 Eid, 03-10 Long, 04-01 Other" {
		t.Fatal(detail)
	}
	moved := map[string]any{"ics": file(eventText("eid", "20270310", "Eid"), eventText(long, "20270311", "Long"), eventText("new", "20270103", "New")), "except": []string{"LONG"}}
	moved["dry_run"] = true
	result, detail := importHolidayFile(t, m, moved)
	if detail != "01-02 New, 05-01, 03-09 Eid, 03-10 Long, 04-01 Other" || len(result.Opened) != 1 || result.Opened[0].Date != "2027-03-09" || len(result.Closed) != 2 {
		t.Fatalf("a dry run: %s, %+v", detail, result)
	}
	delete(moved, "dry_run")
	result, detail = importHolidayFile(t, m, moved)
	if detail != "01-02 New, 05-01, 04-01 Other, 01-03 New, 03-10 Eid" || len(result.Skipped) != 1 || *result.Skipped[0].Date != "2027-03-11" || *result.Skipped[0].Name != "Long" {
		t.Fatalf("%s, %+v", detail, result)
	}
}

// TestLargeCalendar checks that a 2 MiB calendar is accepted, and that no other body may be that large.
func TestLargeCalendar(t *testing.T) {
	m := newFakeCluster(t)
	doRequest(newHandler(t, m), "PUT", "/v1/schedules/office", `{"name":"Office","zone":"UTC"}`)
	meeting := "BEGIN:VEVENT\r\nUID:%05d\r\nDTSTART:20270309T090000Z\r\nRRULE:FREQ=WEEKLY\r\nDESCRIPTION:" + strings.Repeat("agenda ", 30) + "\r\nEND:VEVENT\r\n"
	var b strings.Builder
	b.WriteString("BEGIN:VCALENDAR\r\n" + eventText("a", "20270309", "Eid"))
	for i := 0; b.Len() < 2<<20-400; i++ {
		fmt.Fprintf(&b, meeting, i)
	}
	result, detail := importHolidayFile(t, m, map[string]any{"ics": b.String() + "END:VCALENDAR\r\n"})
	if detail != "03-09 Eid" || len(result.Skipped) < 6000 {
		t.Errorf("%s, %d skipped", detail, len(result.Skipped))
	}
	if r := doRequest(newHandler(t, m), "POST", "/v1/schedules/office/holidays", `{"ics":"`+strings.Repeat("x", teams.MaxCalendarBytes)+`"}`); r.status != 413 {
		t.Errorf("a larger one: %d %.200s", r.status, r.body)
	}
}
