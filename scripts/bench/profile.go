package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"
)

// benchProfile saves one CPU profile of three nodes under the load of the throughput benchmark.
func benchProfile(ctx context.Context, arguments []string) error {
	const connections = 128
	flags := flag.NewFlagSet("profile", flag.ExitOnError)
	out := flags.String("out", "writes.pgo", "the file to write")
	seconds := flags.Int("seconds", 30, "duration of the profile, at most 30")
	base := flags.Int("port-base", 14600, "first of 100 ports")
	if err := flags.Parse(arguments); err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "rondo-bench-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	c, err := startCluster(ctx, dir, *base, agents)
	if err != nil {
		return err
	}
	defer c.stop()
	// Naming the binary keeps its directory out of the profile.
	merge := exec.CommandContext(ctx, "go", "tool", "pprof", "-proto", "-symbolize=none", "rondo")
	merge.Dir, merge.Stderr = dir, os.Stderr
	saved := make(chan error, len(c.servers))
	for _, server := range c.servers {
		merge.Args = append(merge.Args, "./"+server)
		go func() {
			response, err := getWithIndex(ctx, server, fmt.Sprint("/v1/node/profiles/cpu?seconds=", *seconds))
			saved <- errors.Join(err, os.WriteFile(filepath.Join(dir, server), response.body, 0o600))
		}()
	}
	load := namedProduct{product: &rondoProduct{devCluster: c, through: "leader"}}
	round, err := measureRound(ctx, load, connections, roundDurations{round: time.Duration(*seconds) * time.Second})
	for range c.servers {
		err = errors.Join(err, <-saved)
	}
	if err != nil {
		return err
	}
	profile, err := merge.Output()
	if err != nil {
		return fmt.Errorf("merge the profiles: %w", err)
	}
	fmt.Printf("%s has the profile of %d writes\n", *out, round.assigned)
	return os.WriteFile(*out, profile, 0o644)
}
