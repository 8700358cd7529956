package reports

import (
	"strings"
	"testing"
)

func TestFairnessCSVKeepsItsReleasedColumns(t *testing.T) {
	const released = "agent,name,turns,fair_share,difference,taken_over,lost_away,lost_in_break,lost_unavailable,lost_at_capacity," +
		"lost_rate_limited,lost_no_access,lost_not_onboarded,lost_declined,lost_off_shift,lost_drain_allowance,lost_excluded," +
		"lost_settling,lost_requirement,lost_busier,lost_offered,lost_skipping,lost_wrap_up,lost_ahead,lost_suspended,lost_no_account," +
		"as_account_owner,text,by_turn,as_owner,by_hand,by_other_routes,passed_on,kept,share,"
	if got := strings.Join(TurnsReport{}.table().Columns, ","); !strings.HasPrefix(got, released) {
		t.Errorf("got the columns %s, want them to start with %s", got, released)
	}
}
