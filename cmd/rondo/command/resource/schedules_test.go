package resource

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm/input/hours"
)

const officeSchedule = `{"id":"office","name":"Office","zone":"Europe/Berlin","weekly":[{"days":["mon","tue","wed","thu","fri"],"from":"09:00","to":"17:30"}],
	"exceptions":[{"date":"2026-10-26","closed":true,"from":null,"to":null,"name":"Fair"}],
	"shifts":[{"name":"early","days":["mon","tue","wed"],"from":"09:00","to":"14:00","agents":[{"agent":"ann","group":null},{"agent":null,"group":"day"}]},
		{"name":"night","days":["sat"],"from":"22:00","to":"06:00","agents":[]}],
	"presence":true,"revision":7,"open":false,"on_shift":["night"],"known_until":"2026-11-28T00:00:00.000Z","zones":"2025c"}`

// TestScheduleActionRequests checks that each action on schedules sends exactly the request in its row.
func TestScheduleActionRequests(t *testing.T) {
	for _, c := range []struct{ args, line, body, answer string }{
		{"schedule list", "GET /v1/schedules?limit=50", "", `{"items":[` + officeSchedule + `],"next_page_token":null}`},
		{"schedule show office -o json", "GET /v1/schedules/office", "", officeSchedule},
		{"schedule delete office", "DELETE /v1/schedules/office", "", officeSchedule},
		{"schedule state office --at 2026-12-24T08:00:00Z", "GET /v1/schedules/office/state?at=2026-12-24T08%3A00%3A00Z", "", `{"schedule":"office","open":true}`},
		{"schedule revisions office", "GET /v1/schedules/office/revisions", "", `{"items":[],"next_page_token":null}`},
		{"schedule diff office 7", "GET /v1/schedules/office/revisions/7/diff", "", `{"changes":[]}`},
		{"schedule create office --zone UTC --weekly mon,wed-fri,09:00-12:00,sun-mon,22:00-06:00", "PUT /v1/schedules/office",
			`{"name":"office","weekly":[{"days":["mon","wed","thu","fri"],"from":"09:00","to":"12:00"},{"days":["sun","mon"],"from":"22:00","to":"06:00"}],"zone":"UTC"}`, officeSchedule},
	} {
		out, requests, err := runCommand(t, 200, c.answer, strings.Fields(c.args)...)
		if err != nil || len(requests) != 1 || requests[0].line != c.line || requests[0].body != c.body {
			t.Errorf("%s: %v, asked %v\n%s\nwant %q with %q", c.args, err, requests, out, c.line, c.body)
		}
	}
	for _, fieldErr := range []string{"mon", "09:00-12:00", "mon-fry 09:00-12:00", "mon 09:00"} {
		_, requests, err := runCommand(t, 200, officeSchedule, "schedule", "set", "office", "--weekly", fieldErr)
		if err == nil || len(requests) != 0 || !strings.Contains(err.Error(), "use days and hours") {
			t.Errorf("%q: asked %v, %v", fieldErr, requests, err)
		}
	}
}

// scheduleHandler serves the schedule "office", pageSize items at a time.
func scheduleHandler(t *testing.T, now time.Time, pageSize int) http.HandlerFunc {
	zone, err := hours.LoadZone("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	const workdays, monToWed, saturday = 0x1f, 0x07, 0x20
	plan := hours.Plan{Weekly: []hours.Window{{Days: workdays, From: 9 * 60, To: 17*60 + 30}},
		Exceptions: []hours.Exception{{Date: hours.DateOf(zone, time.Date(2026, 10, 26, 12, 0, 0, 0, zone).UnixMilli()), Closed: true}},
		Shifts:     []hours.Window{{Days: monToWed, From: 9 * 60, To: 14 * 60}, {Days: saturday, From: 22 * 60, To: 6 * 60}}}
	people := func(on uint32, ms int64) []cli.Doc {
		early := []string{"ann", "bob"}
		if time.UnixMilli(ms).In(zone).Weekday() == time.Wednesday {
			early = []string{"cem"} // a cover
		}
		list := []cli.Doc{}
		for i, shift := range []cli.Doc{{"name": "early", "agents": early}, {"name": "night", "agents": []string{}}} {
			if on>>(1+i)&1 == 1 {
				list = append(list, shift)
			}
		}
		return list
	}
	return func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasSuffix(r.URL.Path, "/state") {
			_, _ = w.Write([]byte(officeSchedule))
			return
		}
		at := now
		if text := r.URL.Query().Get("at"); text != "" {
			if at, err = time.Parse(time.RFC3339, text); err != nil {
				t.Errorf("asked for %q", text)
			}
		}
		on, turns := plan.Expand(zone, at.UnixMilli(), at.UnixMilli()+400*24*3600_000)
		shifts := people(on, at.UnixMilli())
		transitions := []cli.Doc{}
		for _, turn := range turns[:pageSize] {
			transitions = append(transitions, cli.Doc{"at": time.UnixMilli(turn.AtMs).UTC().Format(time.RFC3339Nano), "open": turn.On&1 == 1, "people": people(turn.On, turn.AtMs)})
		}
		_ = json.NewEncoder(w).Encode(cli.Doc{"schedule": "office", "at": at.UTC().Format(time.RFC3339Nano), "open": on&1 == 1, "shifts": shifts, "transitions": transitions})
	}
}

const drawnWeek = `office: Office (Europe/Berlin, revision 7)
closed now, on shift: night; agents' presence follows their shifts
exceptions:
  2026-10-26 closed (Fair)
           00    03    06    09    12    15    18    21    24
Sat Oct 24 ................................................  closed
           ............................................####  night 22:00-24:00: nobody
Sun Oct 25 ................................................  closed
           ############....................................  night 00:00-06:00: nobody
Mon Oct 26 ................................................  closed
Tue Oct 27 ..................#################.............  open 09:00-17:30
           ..................##########....................  early 09:00-14:00: ann, bob
Wed Oct 28 ..................#################.............  open 09:00-17:30
           ..................##########....................  early 09:00-14:00: cem
Thu Oct 29 ..................#################.............  open 09:00-17:30
Fri Oct 30 ..................#################.............  open 09:00-17:30
`

// TestScheduleIsDrawn checks that the week is drawn in the schedule's time zone, also across a clock
// change, and with any page size.
func TestScheduleIsDrawn(t *testing.T) {
	t.Setenv("TZ", "America/New_York")
	now := time.Date(2026, 10, 24, 20, 30, 0, 0, time.UTC) // half an hour into the shift
	for _, pageSize := range []int{1, 3, 10, 40} {
		out, requests, err := runWithHandler(t, scheduleHandler(t, now, pageSize), "schedule", "show", "office")
		if err != nil || out != drawnWeek {
			t.Errorf("%d at a time: %v, asked %d times\n%s\nwant\n%s", pageSize, err, len(requests), out, drawnWeek)
		}
	}
}

func TestScheduleWithTooManyTransitions(t *testing.T) {
	at := time.Date(2026, 10, 24, 20, 30, 0, 0, time.UTC)
	out, requests, err := runWithHandler(t, func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasSuffix(r.URL.Path, "/state") {
			_, _ = w.Write([]byte(officeSchedule))
			return
		}
		next := at.Add(time.Minute)
		_ = json.NewEncoder(w).Encode(cli.Doc{"at": at.Format(time.RFC3339Nano), "open": true, "transitions": []cli.Doc{{"at": next.Format(time.RFC3339Nano), "open": false}}})
		at = next
	}, "schedule", "show", "office")
	if err != nil || len(requests) != maxStateRequests+2 || !strings.Contains(out, "too many transitions") {
		t.Errorf("%v, asked %d times\n%s", err, len(requests), out)
	}
}

func TestScheduleHolidays(t *testing.T) {
	file := filepath.Join(t.TempDir(), "bavaria.ics")
	if err := os.WriteFile(file, []byte("BEGIN:VCALENDAR\nEND:VCALENDAR\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	response := `{"schedule":` + officeSchedule + `,"imported":12,"kept":1,"closed":[{"date":"2027-01-06","name":"Drei Könige"}],"opened":[{"date":"2027-01-07","name":null}],"skipped":[{"line":30,"date":"2027-01-08","name":"Party","reason":"it is no whole day"},{"line":31,"reason":"none"}]}`
	out, requests, err := runCommand(t, 200, response, "schedule", "holidays", "office", file)
	if err != nil || len(requests) != 1 || requests[0].line != "POST /v1/schedules/office/holidays" || requests[0].body != `{"ics":"BEGIN:VCALENDAR\nEND:VCALENDAR\n"}` {
		t.Fatalf("%v, asked %v", err, requests)
	}
	want := "office is closed on 12 holidays from the file; dates that keep their custom hours: 1\n  Wed 2027-01-06 Drei Könige\nreopened Thu 2027-01-07\n" +
		"skipped line 30, Fri 2027-01-08 Party: it is no whole day\nskipped line 31: none\n"
	if out != want {
		t.Errorf("%s\nwant\n%s", out, want)
	}

	// One file has a legacy encoding, and the other folds a line inside a UTF-8 sequence.
	for _, name := range []string{"K\xf6nige", "K\xc3\r\n \xb6nige"} {
		if err := os.WriteFile(file, []byte("SUMMARY:"+name+"\r\nEND:VCALENDAR\r\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		out, requests, err := runCommand(t, 200, response, "schedule", "holidays", "office", file, "--only", "a", "--except", "b", "--dry-run")
		if err != nil || !strings.HasPrefix(out, "office would be closed on 12") || !strings.Contains(strings.ReplaceAll(requests[0].body, `\r\n `, ""), "SUMMARY:Könige") ||
			!strings.Contains(requests[0].body, `"dry_run":true`) || !strings.Contains(requests[0].body, `"except":["b"]`) || !strings.Contains(requests[0].body, `"only":["a"]`) {
			t.Errorf("%v, asked %v\n%s", err, requests, out)
		}
	}
	if _, requests, err := runCommand(t, 200, response, "schedule", "holidays", "office", file+".gone"); err == nil || len(requests) != 0 {
		t.Errorf("no file: %v, asked %v", err, requests)
	}
}

func TestScheduleIDsAreCompleted(t *testing.T) {
	for _, args := range [][]string{{"schedule", "show", "of"}, {"schedule", "holidays", "of"}, {"inbox", "set", "sms", "--hours", "of"}} {
		out, requests, err := runCommand(t, 200, `{"items":[`+officeSchedule+`],"next_page_token":null}`, append([]string{"__complete"}, args...)...)
		if err != nil || len(requests) != 1 || !strings.HasPrefix(requests[0].line, "GET /v1/schedules?") || !strings.HasPrefix(out, "office\tOffice\n") {
			t.Errorf("%q: %v, asked %v\n%s", args, err, requests, out)
		}
	}
}

func TestReadCalendarKeepsLineNumbers(t *testing.T) {
	for saved, want := range map[string]string{
		"A:K\xc3\r\n \xb6ni\r\n\tge\r\nB:\r\n": "A:Könige\n\n\r\nB:\r\n",
		"A:K\xf6\r\n nige\r\n":                 "A:Kö\r\n nige\r\n",
		"\xff\xfeA\x00:\x00\n\t":               "A:\u090a", // in UTF-16, these bytes are a letter and no fold
	} {
		if got, err := readCalendar(strings.NewReader(saved), "-", ""); err != nil || got != want {
			t.Errorf("%q: got %q, %v; want %q", saved, got, err, want)
		}
	}
}
