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
)

// screens are streams of events. A process of their own reads them, so that they do not hold up
// the writers' clocks.
type screens struct {
	n, agents  int // screen i follows agent i % agents
	servers    []string
	processors string // for their reader, as taskset names them; "": any
}

// eventsOf returns how many events all screens get of the first so many turns.
func (s screens) eventsOf(turns int) int {
	laps, rest := turns/s.agents, turns%s.agents
	return laps*s.n + rest*(s.n/s.agents) + min(rest, s.n%s.agents)
}

// during has the screens open during some work, which says how many events they are owed. It
// returns how long after the work they had all of them.
func (s screens) during(ctx context.Context, work func() (events int, err error)) (late time.Duration, err error) {
	self, err := os.Executable()
	if err != nil {
		return 0, err
	}
	cmd := commandOn(ctx, s.processors, self, append([]string{"screens", strconv.Itoa(s.n), strconv.Itoa(s.agents)}, s.servers...)...)
	cmd.Stderr = os.Stderr
	in, err1 := cmd.StdinPipe()
	out, err2 := cmd.StdoutPipe()
	if err := errors.Join(err1, err2, cmd.Start()); err != nil {
		return 0, fmt.Errorf("start the screens: %w", err)
	}
	defer func() { err = errors.Join(err, in.Close(), cmd.Wait()) }()
	said := bufio.NewScanner(out)
	if !said.Scan() {
		return 0, errors.New("the screens did not open")
	}
	events, err := work()
	if err != nil {
		return 0, err
	}
	ended := time.Now()
	if fmt.Fprintln(in, events); !said.Scan() {
		return 0, errors.New("the screens did not see what happened, so the run is void")
	}
	return time.Since(ended), nil
}

// readScreens is the process of the screens. It says when all are open, is told how many events
// they are owed, and says when they have them.
func readScreens(ctx context.Context, arguments []string) error {
	var s screens
	if _, err := fmt.Sscan(strings.Join(arguments, " "), &s.n, &s.agents); err != nil || len(arguments) < 3 {
		return errors.New("screens is started by watchers")
	}
	s.servers = arguments[2:]
	for _, server := range s.servers {
		// After a read the node has all that came before, and its streams begin behind that.
		if _, err := read(ctx, server, "/v1/inboxes/bench"); err != nil {
			return err
		}
	}
	var seen atomic.Int64
	for i := range s.n {
		in, err := openScreen(ctx, s.servers[i%len(s.servers)], i%s.agents)
		if err != nil {
			return fmt.Errorf("screen %d: %w", i, err)
		}
		go countOpenings(in, &seen)
	}
	fmt.Println("open")
	var owed int64
	if _, err := fmt.Scanln(&owed); err != nil {
		return fmt.Errorf("read how many events are owed: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	for err := ctx.Err(); err == nil && seen.Load() < owed; {
		err = pause(ctx, 10*time.Millisecond)
	}
	if got := seen.Load(); got != owed || got == 0 {
		return fmt.Errorf("the screens saw %d events of %d", got, owed)
	}
	fmt.Println("seen")
	return nil
}

// openScreen returns the stream of an agent. It ends with the process.
func openScreen(ctx context.Context, server string, agent int) (io.Reader, error) {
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
		return nil, fmt.Errorf("the node answered %q", response.Status)
	}
	return response.Body, nil
}

func countOpenings(stream io.Reader, seen *atomic.Int64) {
	for lines := bufio.NewScanner(stream); lines.Scan(); {
		if bytes.Equal(lines.Bytes(), []byte("event: conversation.opened")) {
			seen.Add(1)
		}
	}
}
