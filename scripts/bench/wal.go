package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"
)

// benchWAL compares the write-ahead log with plain bolt. Two clusters of three nodes run side by side
// and take turns, so both meet the same disk and the same noise.
func benchWAL(ctx context.Context, arguments []string) error {
	flags := flag.NewFlagSet("wal", flag.ExitOnError)
	length := flags.Duration("round", 3*time.Second, "duration of each round")
	rounds := flags.Int("rounds", 7, "number of rounds; the median is reported")
	base := flags.Int("port-base", 14600, "first of 100 ports")
	if err := flags.Parse(arguments); err != nil {
		return err
	}
	if err := validateRounds(*rounds, *length); err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "rondo-bench-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	var all []namedProduct
	for i, name := range []string{"write-ahead log", "plain bolt"} {
		c, err := startWALVariant(ctx, filepath.Join(dir, fmt.Sprint(i)), *base+50*i, i == 0)
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		defer c.stop()
		all = append(all, namedProduct{&rondoProduct{devCluster: c, through: "leader"}, name, majority})
	}
	syncs, err := syncsPerSecond(dir, time.Second)
	if err != nil {
		return err
	}
	fmt.Printf("%s; the disk appends and syncs 512 bytes %.0f times a second; load average: %s\n", describeMachine(), syncs, loadAverage())
	fmt.Printf("medians of %d alternating rounds of %s; Rondo / this is the throughput with the write-ahead log divided by that of the line\n\n", *rounds, *length)
	found, err := alternateRounds(ctx, compareOptions{roundDurations: roundDurations{*length / 6, *length}, connections: []int{1, 64}, rounds: *rounds}, all)
	if err != nil {
		return err
	}
	return printResults(os.Stdout, found)
}

// startWALVariant builds and starts a cluster with or without the write-ahead log, and checks on
// disk that it got what it asked for.
func startWALVariant(ctx context.Context, dir string, base int, withLog bool) (*devCluster, error) {
	if err := os.Mkdir(dir, 0o700); err != nil {
		return nil, err
	}
	var flags []string
	if !withLog {
		overlay, err := writeOverlayWithoutWAL(ctx, dir)
		if err != nil {
			return nil, err
		}
		flags = []string{"-overlay", overlay}
	}
	if err := buildRondo(ctx, dir, flags...); err != nil {
		return nil, err
	}
	c, err := startBuiltCluster(ctx, dir, base, agents)
	if err != nil {
		return nil, err
	}
	logs, err := filepath.Glob(filepath.Join(dir, "data", "*", "data", "groups", "0", "journal"))
	if err == nil && (len(logs) > 0) != withLog {
		err = fmt.Errorf("this run is void: %d nodes have a write-ahead log", len(logs))
	}
	if err != nil {
		c.stop()
		return nil, err
	}
	return c, nil
}

var newWALHeader = regexp.MustCompile(`(?m)^func newWAL\(.*\) \(\*WAL, error\) \{$`)

// writeOverlayWithoutWAL writes a file for go build -overlay and returns its path. In that build
// storage.newWAL returns no log, so a node writes straight to bolt, as it does on a disk
// without room for one. The product needs no setting for this.
func writeOverlayWithoutWAL(ctx context.Context, dir string) (string, error) {
	out, err := exec.CommandContext(ctx, "go", "list", "-f", "{{.Dir}}", "github.com/rondohq/rondo/cluster/storage").Output()
	if err != nil {
		return "", fmt.Errorf("find the sources of cluster/storage: %w", err)
	}
	original, patched := filepath.Join(strings.TrimSpace(string(out)), "wal.go"), filepath.Join(dir, "wal.go")
	source, err := os.ReadFile(original)
	if err != nil {
		return "", err
	}
	if !newWALHeader.Match(source) {
		return "", fmt.Errorf("cannot build without the write-ahead log: %s no longer has newWAL; update scripts/bench/wal.go", original)
	}
	overlay, err := json.Marshal(map[string]any{"Replace": map[string]string{original: patched}})
	if err != nil {
		return "", err
	}
	path := filepath.Join(dir, "overlay.json")
	return path, errors.Join(os.WriteFile(patched, newWALHeader.ReplaceAll(source, []byte("$0 return nil, nil")), 0o600), os.WriteFile(path, overlay, 0o600))
}
