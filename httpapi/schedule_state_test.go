package httpapi

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/rondohq/rondo/httpapi/internal/teams"
)

// TestAgentsOnShift checks who is on duty at a given time, including times beyond those stored in the log
// and across daylight saving changes.
func TestAgentsOnShift(t *testing.T) {
	h := newHandler(t, newClusterAtLatestLevel(t))
	for _, id := range []string{"ana", "ben", "cho"} {
		doRequest(h, "PUT", "/v1/agents/"+id, `{"name":"`+id+`"}`)
	}
	put := func(body string) {
		t.Helper()
		if r := doRequest(h, "PUT", "/v1/schedules/s", body); r.status > 201 {
			t.Fatal(r.body)
		}
	}
	onDuty := func(at string) string {
		t.Helper()
		var state struct {
			Shifts      []teams.OnShiftView
			Transitions []struct{ People []teams.OnShiftView }
		}
		r := doRequest(h, "GET", "/v1/schedules/s/state?at="+at, "")
		if err := json.Unmarshal([]byte(r.body), &state); err != nil || r.status != 200 {
			t.Fatalf("%v: %s", err, r.body)
		}
		var list []string
		for _, shift := range state.Shifts {
			for _, agent := range shift.Agents {
				list = append(list, string(agent))
			}
		}
		return strings.Join(list, " ")
	}
	check := func(want map[string]string) {
		t.Helper()
		for at, who := range want {
			if got := onDuty(at); got != who {
				t.Errorf("on duty at %s: %q, not %q", at, got, who)
			}
		}
	}
	const roster = `"agents":[{"agent":"ana"},{"agent":"ben"},{"agent":"cho"}]`

	// Each agent takes one weekend, both within the period stored in the log and beyond it.
	put(`{"name":"S","zone":"UTC","shifts":[{"name":"duty","days":["sat","sun"],"from":"00:00","to":"24:00","rotate":"weekly","rotate_from":"2026-11-23",` + roster + `}]}`)
	check(map[string]string{"2026-11-28T10:00:00Z": "ana", "2026-11-29T10:00:00Z": "ana", "2026-12-05T10:00:00Z": "ben", "2026-12-12T10:00:00Z": "cho",
		"2027-01-02T10:00:00Z": "cho", "2027-01-09T10:00:00Z": "ana", "2027-01-05T10:00:00Z": ""})

	// Each agent takes a whole week, starting on Wednesday. In Berlin, the week in which the clocks change
	// is an hour shorter.
	put(`{"name":"S","zone":"Europe/Berlin","shifts":[{"name":"duty","days":["mon","tue","wed","thu","fri","sat","sun"],"from":"00:00","to":"24:00","rotate":"weekly","rotate_from":"2027-03-24",` + roster + `}]}`)
	check(map[string]string{"2027-03-23T22:59:59Z": "cho", "2027-03-23T23:00:00Z": "ana", "2027-03-30T21:59:59Z": "ana", "2027-03-30T22:00:00Z": "ben"})

	// One date is covered in its usual hours, another in custom hours, and two agents swap their dates.
	put(`{"name":"S","zone":"UTC","shifts":[{"name":"duty","days":["mon","tue"],"from":"09:00","to":"17:00","rotate":"daily","rotate_from":"2026-11-23","agents":[{"agent":"ana"},{"agent":"ben"}]}],
		"exceptions":[{"date":"2026-11-30","agents":[{"agent":"cho"}]},{"date":"2026-12-07","from":"09:00","to":"12:00","agents":[{"agent":"cho"}]},
			{"date":"2026-12-14","agents":[{"agent":"ben"}],"shift":"duty"},{"date":"2026-12-15","agents":[{"agent":"ana"}],"shift":"duty"}]}`)
	check(map[string]string{"2026-11-23T10:00:00Z": "ana", "2026-11-24T10:00:00Z": "ben", "2026-11-30T10:00:00Z": "cho", "2026-11-30T16:00:00Z": "cho", "2026-12-01T10:00:00Z": "ben",
		"2026-12-07T10:00:00Z": "cho", "2026-12-07T13:00:00Z": "ana", "2026-12-14T10:00:00Z": "ben", "2026-12-15T10:00:00Z": "ana", "2026-12-21T10:00:00Z": "ana"})
}
