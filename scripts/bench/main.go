package main

import (
	"context"
	"fmt"
	"maps"
	"os"
	"os/signal"
	"slices"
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

// commands are the subcommands that a person runs. TestSubcommands runs each of them briefly.
var commands = map[string]func(context.Context, []string) error{
	"day":       benchDay,
	"failover":  benchFailover,
	"flood":     benchFlood,
	"growth":    benchGrowth,
	"overload":  benchOverload,
	"release":   benchRelease,
	"restart":   benchRestart,
	"scale":     benchScale,
	"signing":   benchSigning,
	"sustained": benchSustained,
	"watchers":  benchEventStreamCost,
}

// childCommands are the subcommands that the others start as separate processes.
var childCommands = map[string]func(context.Context, []string) error{
	"flooder": runFloodProcess,
	"offer":   runOpenLoopProcess,
	"screens": runStreamReaderProcess,
}

func run(ctx context.Context, arguments []string) error {
	if len(arguments) == 0 || strings.HasPrefix(arguments[0], "-") {
		return benchCompare(ctx, arguments)
	}
	if command, known := childCommands[arguments[0]]; known {
		return command(ctx, arguments[1:])
	}
	command, known := commands[arguments[0]]
	if !known {
		names := strings.Join(slices.Sorted(maps.Keys(commands)), ", ")
		return fmt.Errorf("unknown command %q: use one of %s, or no command to compare with other products", arguments[0], names)
	}
	return command(ctx, arguments[1:])
}
