package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"syscall"
	"text/tabwriter"
	"time"

	"github.com/rondohq/rondo/scripts/released"
)

const (
	restartRounds      = 3
	restartConnections = 64

	// crashImages is the number of evenly spaced moments at which a loaded node's data is copied, as
	// kill -9 would leave it. One moment would only show where in its cycle of snapshots the node was.
	crashImages = 5
)

// A restartVariant is one binary, as a single node, and its measurements.
type restartVariant struct {
	name, dir string
	port      int

	loads, restores     []time.Duration // of the snapshot alone, and until the node is ready
	peakMemory          string
	afterCrash          time.Duration // mean
	afterLastCrash      time.Duration // with the same log as the graceful stop
	stop, afterStop     time.Duration
	throughputUnderLoad float64
}

// benchRestart compares the restart times of the working tree and the newest release, on the same data.
func benchRestart(ctx context.Context, arguments []string) error {
	flags := flag.NewFlagSet("restart", flag.ExitOnError)
	n := flags.Int("conversations", 1_000_000, "conversations in the snapshot")
	snapshot := flags.String("snapshot", "", "keep the snapshot in this file, and reuse it if it exists")
	load := flags.Duration("load", time.Minute, "duration of the load, at half of the release's peak throughput")
	port := flags.Int("port-base", 14600, "first of two ports")
	if err := flags.Parse(arguments); err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "rondo-restart-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	if *snapshot == "" {
		*snapshot = filepath.Join(dir, "snapshot")
	}
	if err := ensureSnapshot(ctx, *snapshot, *n); err != nil {
		return err
	}
	old := &restartVariant{name: released.Newest().Name(), dir: dir, port: *port}
	now := &restartVariant{name: "now", dir: filepath.Join(dir, "now"), port: *port}
	if err := errors.Join(clusterVariant{isRelease: true}.install(ctx, old.dir, ""), buildRondo(ctx, now.dir)); err != nil {
		return err
	}
	original := filepath.Join(dir, "original")
	if output, err := old.command(ctx, original, "restore", *snapshot).CombinedOutput(); err != nil {
		return fmt.Errorf("rondo restore: %w\n%s", err, output)
	}
	fmt.Printf("%s; load average: %s\n", describeMachine(), loadAverage())
	for range restartRounds {
		if err := errors.Join(old.measureRestore(ctx, original), now.measureRestore(ctx, original)); err != nil {
			return err
		}
	}
	peak, err := old.measurePeak(ctx, original)
	if err != nil {
		return err
	}
	for _, v := range []*restartVariant{old, now} {
		if err := v.measureUnderLoad(ctx, original, peak/2, *load); err != nil {
			return fmt.Errorf("%s: %w", v.name, err)
		}
	}
	return printRestarts(old, now)
}

func ensureSnapshot(ctx context.Context, path string, conversations int) error {
	if _, err := os.Stat(path); err == nil {
		return nil
	}
	defer debug.FreeOSMemory()
	builder, err := newStateWithConversations(ctx, conversations, 10_000)
	if err != nil {
		return err
	}
	return writeSnapshot(path, builder.state)
}

func (v *restartVariant) api() string { return fmt.Sprintf("127.0.0.1:%d", v.port) }

func (v *restartVariant) command(ctx context.Context, data string, arguments ...string) *exec.Cmd {
	arguments = append(arguments, "--node-id", "scale", "--data-dir", data)
	arguments = append(arguments, "--http-listen", v.api(), "--cluster-listen", fmt.Sprintf("127.0.0.1:%d", v.port+1))
	return exec.CommandContext(ctx, filepath.Join(v.dir, "rondo"), arguments...)
}

// copyData copies a data directory, and syncs it so that the node does not pay for the copy.
func (v *restartVariant) copyData(from, name string) (string, error) {
	to := filepath.Join(v.dir, name)
	if err := os.RemoveAll(to); err != nil {
		return "", err
	}
	defer syscall.Sync()
	return to, os.CopyFS(to, os.DirFS(from))
}

// start returns a ready node, and how long it took to become ready.
func (v *restartVariant) start(ctx context.Context, data string) (*server, time.Duration, error) {
	began := time.Now()
	node, err := startServer(v.dir, "rondo", v.command(ctx, data, "server"))
	if err != nil {
		return nil, 0, err
	}
	waiting, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	_, took, err := awaitServing(waiting, v.api(), nil, began)
	if err != nil {
		node.kill()
		return nil, 0, fmt.Errorf("%w\n%s", err, node.logTail())
	}
	return node, took, nil
}

func (v *restartVariant) startOnCopy(ctx context.Context, original string) (*server, time.Duration, error) {
	data, err := v.copyData(original, "data")
	if err != nil {
		return nil, 0, err
	}
	return v.start(ctx, data)
}

func (v *restartVariant) measureRestore(ctx context.Context, original string) error {
	node, took, err := v.startOnCopy(ctx, original)
	if err != nil {
		return err
	}
	defer node.kill()
	v.restores, v.peakMemory = append(v.restores, took), procStatusField(node.cmd.Process.Pid, "VmHWM")
	load, err := readSnapshotLoadTime(node)
	v.loads = append(v.loads, load)
	return err
}

var snapshotLoadedLine = regexp.MustCompile(`snapshot transfer finished: .* took=(\S+)`)

// readSnapshotLoadTime returns 0 for a snapshot that loaded too fast to be logged.
func readSnapshotLoadTime(node *server) (time.Duration, error) {
	log, err := os.ReadFile(node.log)
	match := snapshotLoadedLine.FindSubmatch(log)
	if match == nil {
		return 0, err
	}
	return time.ParseDuration(string(match[1]))
}

func (v *restartVariant) measurePeak(ctx context.Context, original string) (perSecond float64, err error) {
	node, _, err := v.startOnCopy(ctx, original)
	if err != nil {
		return 0, err
	}
	defer node.kill()
	awaitIdle(node.cmd.Process.Pid)
	return v.runLoad(ctx, "peak", 0, 5*time.Second)
}

func (v *restartVariant) measureUnderLoad(ctx context.Context, original string, perSecond float64, length time.Duration) error {
	node, _, err := v.startOnCopy(ctx, original)
	if err != nil {
		return err
	}
	defer node.kill()
	awaitIdle(node.cmd.Process.Pid)
	data := filepath.Join(v.dir, "data")
	var images []string
	for i := range crashImages {
		name := fmt.Sprint("crash", i)
		reached, err := v.runLoad(ctx, name, time.Duration(restartConnections*float64(time.Second)/perSecond), length/crashImages)
		stopErr := node.cmd.Process.Signal(syscall.SIGSTOP)
		image, copyErr := v.copyData(data, name)
		if err := errors.Join(err, stopErr, copyErr, node.cmd.Process.Signal(syscall.SIGCONT)); err != nil {
			return err
		}
		images = append(images, image)
		v.throughputUnderLoad += reached / crashImages
	}
	began := time.Now()
	if err := errors.Join(node.cmd.Process.Signal(syscall.SIGTERM), node.cmd.Wait()); err != nil {
		return fmt.Errorf("stop the node: %w\n%s", err, node.logTail())
	}
	v.stop = time.Since(began)
	for _, image := range append(images, data) {
		restarted, took, err := v.start(ctx, image)
		if err != nil {
			return err
		}
		restarted.kill()
		if image == data {
			v.afterStop = took
		} else {
			v.afterCrash += took / crashImages
			v.afterLastCrash = took
		}
	}
	return nil
}

// runLoad has each connection assign one conversation per interval, and returns the throughput.
func (v *restartVariant) runLoad(ctx context.Context, prefix string, interval, length time.Duration) (float64, error) {
	var clients []loadClient
	defer func() { closeAll(clients) }()
	for i := range restartConnections {
		c, err := dial(v.api(), fmt.Sprintf("%sc%d", prefix, i))
		if err != nil {
			return 0, err
		}
		clients = append(clients, &pacedClient{c, interval, time.Now()})
	}
	r, err := runClients(ctx, clients, roundDurations{round: length})
	if err == nil && r.errors > 0 {
		err = fmt.Errorf("%w: %d requests were rejected", errVoidRun, r.errors)
	}
	return r.perSecond, err
}

// A pacedClient keeps to a schedule, and catches up after a slow response.
type pacedClient struct {
	loadClient
	interval time.Duration
	next     time.Time
}

func (c *pacedClient) assignNext(ctx context.Context) error {
	<-time.After(time.Until(c.next))
	c.next = c.next.Add(c.interval)
	return c.loadClient.assignNext(ctx)
}

func printRestarts(old, now *restartVariant) error {
	out := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', 0)
	row := func(name string, before, after time.Duration) {
		fmt.Fprintf(out, "%s\t%s\t%s\t%.2f\n", name, formatSeconds(before), formatSeconds(after), before.Seconds()/after.Seconds())
	}
	fmt.Fprintf(out, "\t%s\t%s\tspeed-up\n", old.name, now.name)
	if load := medianOf(now.loads); load > 0 {
		row("restoring the snapshot", medianOf(old.loads), load)
	}
	row("ready from the snapshot", medianOf(old.restores), medianOf(now.restores))
	row("ready after kill -9", old.afterCrash, now.afterCrash)
	row("ready after kill -9 in place of the graceful stop", old.afterLastCrash, now.afterLastCrash)
	row("graceful stop", old.stop, now.stop)
	row("ready after a graceful stop", old.afterStop, now.afterStop)
	fmt.Fprintf(out, "peak memory of the restore\t%s\t%s\t\n", old.peakMemory, now.peakMemory)
	fmt.Fprintf(out, "load, a second\t%.0f\t%.0f\t\n", old.throughputUnderLoad, now.throughputUnderLoad)
	return out.Flush()
}
