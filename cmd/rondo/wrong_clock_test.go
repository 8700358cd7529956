package main

import (
	"os"
	"testing"
	"time"
)

// wrongClock is the variable that has this binary of the tests run as a node whose clock is
// fast by so much. It does not begin with RONDO_, which are settings of a node.
const wrongClock = "TEST_CLOCK_FAST_BY"

// asNode runs the command line, and returns true when that has ended, if a test has started
// this binary as a node.
func asNode() bool {
	by := os.Getenv(wrongClock)
	if by == "" {
		return false
	}
	fast, err := time.ParseDuration(by)
	if err != nil {
		panic(err)
	}
	wallClock = func() time.Time { return time.Now().Add(fast) }
	main()
	return true
}

// withWrongClock has a host run as the same program, with a clock that is fast, and that
// cluster time follows however far.
func (s *host) withWrongClock(t *testing.T, by time.Duration) {
	t.Helper()
	s.withFastClock(t, by)
	s.env = append(s.env, "RONDO_CLUSTER_MAX_LEAP_DAYS=0")
}

// withFastClock is withWrongClock with the default limit on leaps.
func (s *host) withFastClock(t *testing.T, by time.Duration) {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	s.binary = self
	s.env = append(s.env, wrongClock+"="+by.String())
}
