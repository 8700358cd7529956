package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
)

// eventStreams are event streams. A separate process reads them, so that they cannot distort the
// writers' timings.
type eventStreams struct {
	n, agents int // screen i follows agent i % agents
	servers   []string
	cpus      string // the reader's CPU list for taskset; empty for any
}

// expectedEvents returns the total number of events that the streams receive for the first turns
// assignments.
func (s eventStreams) expectedEvents(turns int) int {
	laps, rest := turns/s.agents, turns%s.agents
	return laps*s.n + rest*(s.n/s.agents) + min(rest, s.n%s.agents)
}

// keepOpenDuring keeps the streams open while work runs. work returns the number of events to expect.
// late is the time from the end of work until the last event arrived.
func (s eventStreams) keepOpenDuring(ctx context.Context, work func() (events int, err error)) (late time.Duration, err error) {
	self, err := os.Executable()
	if err != nil {
		return 0, err
	}
	cmd := pinnedCommand(ctx, s.cpus, self, append([]string{"screens", strconv.Itoa(s.n), strconv.Itoa(s.agents)}, s.servers...)...)
	cmd.Stderr = os.Stderr
	in, err1 := cmd.StdinPipe()
	out, err2 := cmd.StdoutPipe()
	if err := errors.Join(err1, err2, cmd.Start()); err != nil {
		return 0, fmt.Errorf("start the stream reader: %w", err)
	}
	defer func() { err = errors.Join(err, in.Close(), cmd.Wait()) }()
	output := bufio.NewScanner(out)
	if !output.Scan() {
		return 0, errors.New("the event streams did not open")
	}
	events, err := work()
	if err != nil {
		return 0, err
	}
	ended := time.Now()
	if fmt.Fprintln(in, events); !output.Scan() {
		return 0, errors.New("the event streams missed events, so the run is void")
	}
	return time.Since(ended), nil
}

// runStreamReaderProcess is the stream reader process. It reports when all streams are open, reads the
// expected number of events from its input, and reports when they have arrived.
func runStreamReaderProcess(ctx context.Context, arguments []string) error {
	var s eventStreams
	if _, err := fmt.Sscan(strings.Join(arguments, " "), &s.n, &s.agents); err != nil || len(arguments) < 3 {
		return errors.New("screens is started by watchers")
	}
	s.servers = arguments[2:]
	for _, server := range s.servers {
		// A linearizable read makes the node catch up, so its streams start after all earlier
		// events.
		if _, err := getWithIndex(ctx, server, "/v1/inboxes/bench"); err != nil {
			return err
		}
	}
	var seen atomic.Int64
	for i := range s.n {
		in, err := openAgentStream(ctx, s.servers[i%len(s.servers)], i%s.agents)
		if err != nil {
			return fmt.Errorf("stream %d: %w", i, err)
		}
		go countOpenedEvents(in, &seen)
	}
	fmt.Println("open")
	var owed int64
	if _, err := fmt.Scanln(&owed); err != nil {
		return fmt.Errorf("read the expected number of events: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	for err := ctx.Err(); err == nil && seen.Load() < owed; {
		err = sleep.For(ctx, 10*time.Millisecond)
	}
	if got := seen.Load(); got != owed || got == 0 {
		return fmt.Errorf("the streams received %d of %d events", got, owed)
	}
	fmt.Println("seen")
	return nil
}

// openAgentStream opens an agent's event stream, which stays open until the process exits.
func openAgentStream(ctx context.Context, server string, agent int) (io.Reader, error) {
	conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", server)
	if err != nil {
		return nil, err
	}
	fmt.Fprintf(conn, "GET /v1/events?agent=bench-%02d HTTP/1.1\r\nHost: %s\r\n\r\n", agent, server)
	response, err := http.ReadResponse(bufio.NewReaderSize(conn, 8<<10), nil) //nolint:bodyclose // with the process
	if err != nil {
		return nil, err
	}
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("the node responded %q", response.Status)
	}
	return response.Body, nil
}

func countOpenedEvents(stream io.Reader, seen *atomic.Int64) {
	for lines := bufio.NewScanner(stream); lines.Scan(); {
		if bytes.Equal(lines.Bytes(), []byte("event: conversation.opened")) {
			seen.Add(1)
		}
	}
}
