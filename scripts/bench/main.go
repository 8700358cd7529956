package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, os.Args[1:])
	stop()
	if err != nil {
		fmt.Fprintf(os.Stderr, "bench: %v\n", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, arguments []string) error {
	if len(arguments) == 0 || strings.HasPrefix(arguments[0], "-") {
		return benchCompare(ctx, arguments)
	}
	commands := map[string]func(context.Context, []string) error{
		"batch": benchBatch, "failover": benchFailover, "scale": benchScale, "reports": benchReports, "flood": benchFlood, "flooder": runFloodProcess,
		"overload": benchOverload, "offer": runOpenLoopProcess, "watchers": benchEventStreamCost, "screens": runStreamReaderProcess, "followers": benchFollowerLatency, "wal": benchWAL,
		"sustained": benchSustained, "signing": benchSigning, "release": benchRelease, "restart": benchRestart, "day": benchDay,
		"closing": benchClosing,
	}
	command, known := commands[arguments[0]]
	if !known {
		return fmt.Errorf("unknown command %q: use batch, closing, day, failover, flood, followers, overload, release, reports, restart, scale, "+
			"signing, sustained, wal or watchers, or no command to compare with other products", arguments[0])
	}
	return command(ctx, arguments[1:])
}
