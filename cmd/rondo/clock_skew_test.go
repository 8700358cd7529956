package main

import (
	"os"
	"testing"
	"time"
)

// clockSkewEnv makes this test binary run as a node whose clock is ahead by the given duration. It does not
// start with RONDO_, because those variables are node settings.
const clockSkewEnv = "TEST_CLOCK_FAST_BY"

// runAsNodeIfRequested runs the command line if a test started this binary as a node, and then returns
// true.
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

// skewClockWithoutLeapLimit makes a server run this test binary with a clock that is ahead. Cluster time
// follows that clock however far it leaps.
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
