package server

import (
	"os"
	"runtime"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// Timer slack is how late the kernel may wake a sleeping thread. While the node is busy, Go's
// sysmon thread wakes every 20 µs plus the slack and preempts another thread: 14,000 times per
// second with the default slack. No timer in a node needs better than millisecond precision.
const (
	defaultTimerSlack = 50 * time.Microsecond
	nodeTimerSlack    = time.Millisecond
)

// fewProcessors is the largest CPU count at which the slack is raised. Slack also lengthens the
// short sleep of a spinning thread, during which Go wakes no other thread, so more CPUs could
// sit idle.
const fewProcessors = 2

// RaiseTimerSlack re-executes the process with a larger timer slack if it has the default slack
// and few CPUs. Re-executing is necessary because a thread can set only its own slack, and the
// runtime's threads start before main. The process keeps its PID and open files. If the kernel
// rejects the change, RaiseTimerSlack returns and the node is merely slower.
func RaiseTimerSlack() {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	program, err := os.Executable()
	var files syscall.Rlimit
	if err != nil || runtime.GOMAXPROCS(0) > fewProcessors || timerSlack() != defaultTimerSlack || syscall.Getrlimit(syscall.RLIMIT_NOFILE, &files) != nil {
		return
	}
	// Verify the new value: a kernel that ignores the call would cause an endless exec loop.
	if unix.Prctl(unix.PR_SET_TIMERSLACK, uintptr(nodeTimerSlack), 0, 0, 0) == nil && timerSlack() == nodeTimerSlack {
		_ = syscall.Exec(program, os.Args, os.Environ())
		_ = syscall.Setrlimit(syscall.RLIMIT_NOFILE, &files) // the failed Exec lowered the limit
	}
}

// timerSlack returns the current thread's timer slack, or 0 if it is unknown.
func timerSlack() time.Duration {
	ns, _ := unix.PrctlRetInt(unix.PR_GET_TIMERSLACK, 0, 0, 0, 0)
	return time.Duration(ns)
}
