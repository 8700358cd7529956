package server

import (
	"os"
	"runtime"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// The timer slack of a thread is how much later than it has asked the kernel may wake it. While a
// node has work, a thread of Go's runtime looks at the others after each 20 µs and the slack, and
// takes a processor from one of them for it: with the usual slack 14,000 times a second. Nothing
// that a node waits for by the clock needs to be more exact than a millisecond.
const (
	usualTimerSlack = 50 * time.Microsecond
	nodeTimerSlack  = time.Millisecond
)

// fewProcessors is the most with which the slack is raised. The slack also prolongs a short sleep of
// a thread that looks for work. Go wakes no other thread meanwhile, so more processors might stand idle.
const fewProcessors = 2

// RaiseTimerSlack begins this process anew with the slack of a node, if it has the usual one and
// few processors. A thread inherits its slack and may set only its own, and those of the runtime
// are there before main. The process keeps its number and its files. Where the kernel refuses, it
// returns, and the node is only slower.
func RaiseTimerSlack() {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	program, err := os.Executable()
	var files syscall.Rlimit
	if err != nil || runtime.GOMAXPROCS(0) > fewProcessors || timerSlack() != usualTimerSlack || syscall.Getrlimit(syscall.RLIMIT_NOFILE, &files) != nil {
		return
	}
	// A kernel that only pretends would have the process begin anew for ever.
	if unix.Prctl(unix.PR_SET_TIMERSLACK, uintptr(nodeTimerSlack), 0, 0, 0) == nil && timerSlack() == nodeTimerSlack {
		_ = syscall.Exec(program, os.Args, os.Environ())
		_ = syscall.Setrlimit(syscall.RLIMIT_NOFILE, &files) // Exec has lowered it before it failed
	}
}

// timerSlack returns that of this thread, or 0 if the kernel does not say.
func timerSlack() time.Duration {
	ns, _ := unix.PrctlRetInt(unix.PR_GET_TIMERSLACK, 0, 0, 0, 0)
	return time.Duration(ns)
}
