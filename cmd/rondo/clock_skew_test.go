package main

import (
	"os"
	"testing"
	"time"
)

// clockSkewEnv is the variable that has this binary of the tests run as a node whose clock is
// fast by so much. It does not begin with RONDO_, which are settings of a node.
const clockSkewEnv = "TEST_CLOCK_FAST_BY"

// runAsNodeIfRequested runs the command line, and returns true when that has ended, if a test has started
// this binary as a node.
func runAsNodeIfRequested() bool {
	by := os.Getenv(clockSkewEnv)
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

// skewClockWithoutLeapLimit has a host run as the same program, with a clock that is fast, and that
// cluster time follows however far.
func (s *testServer) skewClockWithoutLeapLimit(t *testing.T, by time.Duration) {
	t.Helper()
	s.skewClock(t, by)
	s.env = append(s.env, "RONDO_CLUSTER_MAX_LEAP_DAYS=0")
}

// skewClock is skewClockWithoutLeapLimit with the default limit on leaps.
func (s *testServer) skewClock(t *testing.T, by time.Duration) {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	s.binary = self
	s.env = append(s.env, clockSkewEnv+"="+by.String())
}
