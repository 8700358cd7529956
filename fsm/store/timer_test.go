package store

import "testing"

func TestOnlyAttendJobsWaitForTheNextTick(t *testing.T) {
	const nowMs = 1000
	for name, test := range map[string]struct {
		addWork func(*State)
		wantMs  int64
	}{
		"nothing else":      {func(*State) {}, nowMs + attendPauseMs},
		"a later timer":     {func(s *State) { s.Timers.Put(Timer{Kind: TimerSession, DueMs: 2 * nowMs}) }, nowMs + attendPauseMs},
		"a due timer":       {func(s *State) { s.Timers.Put(Timer{Kind: TimerSession, DueMs: nowMs}) }, nowMs},
		"another job":       {func(s *State) { s.Jobs.Put(Job{Kind: JobRedistribute, Agent: 2}) }, 0},
		"an unserved queue": {func(s *State) { s.Queues.Put(Queue{Team: 1, Unserved: true}) }, 0},
	} {
		s := NewState()
		s.NowMs = nowMs
		s.Jobs.Put(Job{Kind: JobAttend, Agent: 1})
		test.addWork(s)
		if gotMs, ok := s.NextTickTime(); !ok || gotMs != test.wantMs {
			t.Errorf("with %s, the next tick is at %d (%t), want %d", name, gotMs, ok, test.wantMs)
		}
	}
}
