package adminnotify

import (
	"testing"
	"time"
)

func TestEpisodesOfAProblemAddUp(t *testing.T) {
	for name, test := range map[string]struct {
		present, absent time.Duration
		wantMessages    int
	}{
		"a crash loop":        {present: 2 * time.Minute, absent: 20 * time.Second, wantMessages: 1},
		"occasional restarts": {present: 2 * time.Minute, absent: 10 * time.Minute, wantMessages: 0},
	} {
		start := time.Unix(1_800_000_000, 0)
		s := newSchedule(start)
		var reports []notifiedProblem
		messages := 0
		for at := time.Duration(0); at < 3*time.Hour; at += surveyInterval {
			var problems []Problem
			if at%(test.present+test.absent) < test.present {
				problems = []Problem{{Key: Key{Incident: "n2", Code: "node_down"}}}
			}
			s.observe(problems, 5*time.Minute, start.Add(at))
			m, after := s.plan(reports)
			reports = after
			if !m.isEmpty() {
				messages++
			}
		}
		if messages != test.wantMessages {
			t.Errorf("%s: got %d messages, want %d", name, messages, test.wantMessages)
		}
	}
}
