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

// RaiseTimerSlack begins this process anew with the slack of a node, unless somebody has chosen
// one. A thread inherits its slack and may set only its own, and those of the runtime are there
// before main. The process keeps its number and its files. Where the kernel refuses, it returns:
// the node is slower then, and as right.
func RaiseTimerSlack() {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	program, err := os.Executable()
	if err != nil || timerSlack() != usualTimerSlack {
		return
	}
	// A kernel that only pretends would have the process begin anew for ever.
	if unix.Prctl(unix.PR_SET_TIMERSLACK, uintptr(nodeTimerSlack), 0, 0, 0) == nil && timerSlack() == nodeTimerSlack {
		_ = syscall.Exec(program, os.Args, os.Environ())
	}
}

// timerSlack returns that of this thread, or a negative one if the kernel does not say.
func timerSlack() time.Duration {
	ns, _ := unix.PrctlRetInt(unix.PR_GET_TIMERSLACK, 0, 0, 0, 0)
	return time.Duration(ns)
}
