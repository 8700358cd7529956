package replay

import (
	"fmt"
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/check/verify"
	"github.com/rondohq/rondo/httpapi/client"
)

// TestMissingEventsAreNotCheckable: without complete events the replay passes, says what it could not check, and
// reports the same figures.
func TestMissingEventsAreNotCheckable(t *testing.T) {
	want := CheckHistory(sampleHistory().history())
	each := func(change func(*verify.Data)) func(*History) {
		return func(h *History) {
			for _, e := range h.Events {
				change(&e.Data)
			}
		}
	}
	for reason, hide := range map[string]func(*History){
		"below feature level 6":  each(func(d *verify.Data) { d.Number, d.Routing, d.Configuration = 0, nil, nil }),
		"cannot see every event": each(func(d *verify.Data) { d.Number = 0 }),
		"may not read events": func(h *History) {
			h.Events, h.NoEvents = nil, eventsUnavailableReason(fmt.Errorf("read events: %w", &client.Problem{Status: 403}))
		},
	} {
		h := sampleHistory().history()
		hide(&h)
		f := CheckHistory(h)
		if !f.OK() || fmt.Sprint(f.Assigned, f.FairShare) != fmt.Sprint(want.Assigned, want.FairShare) {
			t.Errorf("%s: turns %v, fair shares %v\n%s", reason, f.Assigned, f.FairShare, formatFindings(f))
		}
		for _, c := range f.Checks {
			if strings.Contains(c.NotCheckable, reason) != (c.Name == RingOrder || c.Name == WindowFairness) {
				t.Errorf("%s: check %s has not_checkable %q", reason, c.Name, c.NotCheckable)
			}
		}
		h.Tickets[0].Final = nil
		if CheckHistory(h).OK() {
			t.Errorf("%s: a lost ticket passes", reason)
		}
	}
}
