package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"text/tabwriter"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/httpapi/client"
)

const (
	// politeFrom and floodFrom are the source addresses of the two clients.
	politeFrom = "127.0.0.1"
	floodFrom  = "127.0.0.2"

	// politeDeadline is the deadline for a write by the polite client.
	politeDeadline = 2 * time.Second
)

// benchFlood measures the latency of a polite client, with five writes a second, while another client
// saturates thousands of connections.
func benchFlood(ctx context.Context, arguments []string) error {
	flags := flag.NewFlagSet("flood", flag.ExitOnError)
	connections := flags.Int("connections", 6000, "connections of the flooding client, 1 to 9000")
	writes := flags.Int("writes", 100, "writes by the polite client, at five a second")
	through := flags.String("through", "leader", "nodes to flood: leader or all; the polite client always uses all nodes")
	portBase := flags.Int("port-base", 14600, "first port of the cluster")
	if err := flags.Parse(arguments); err != nil {
		return err
	}
	switch {
	case *connections < 1 || *connections > 9000:
		return fmt.Errorf("--connections: %d is not from 1 to 9000", *connections)
	case *writes < 1 || *writes > 1000:
		return fmt.Errorf("--writes: %d is not from 1 to 1000", *writes)
	case *through != "leader" && *through != "all":
		return fmt.Errorf("--through: %q is neither leader nor all", *through)
	}
	dir, err := os.MkdirTemp("", "rondo-bench-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	nodes, err := startCluster(ctx, dir, *portBase, agents)
	if err != nil {
		return err
	}
	defer nodes.stop()
	servers := nodes.servers
	leader, err := awaitHealthyCluster(ctx, servers)
	if err != nil {
		return err
	}
	flooded := servers
	if *through == "leader" {
		flooded = []string{leader.HTTP}
	}
	return measureDuringFlood(ctx, servers, flooded, *connections, *writes)
}

// measureDuringFlood floods the nodes in flooded and prints the polite client's results across all
// servers.
func measureDuringFlood(ctx context.Context, servers, flooded []string, connections, writes int) error {
	fmt.Printf("three nodes and both clients on one machine: %d CPUs, %s, %s/%s; load average: %s\n\n",
		runtime.NumCPU(), runtime.Version(), runtime.GOOS, runtime.GOARCH, loadAverage())
	before, err := highestRaftTerm(ctx, servers)
	if err != nil {
		return err
	}
	stop, err := startFlood(ctx, connections, flooded)
	if err != nil {
		return err
	}
	r := runLowRateClient(ctx, servers, writes)
	report := stop()
	after, err := highestRaftTerm(ctx, servers)
	if err != nil {
		return err
	}
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', tabwriter.AlignRight)
	fmt.Fprintln(w, "connections\tpolite writes\twithin 2 s\tp50 ms\tmax ms\tleader changes\t")
	fmt.Fprintf(w, "%d\t%d\t%d\t%.0f\t%.0f\t%d\t\n", connections, writes, len(r.latencies), milliseconds(r.quantile(0.5)), milliseconds(r.quantile(1)), after-before)
	if err := w.Flush(); err != nil {
		return err
	}
	fmt.Printf("\nresponses to the flooding client: %s\n", report)
	return ctx.Err()
}

// loadAverage returns the system's load average, if available.
func loadAverage() string {
	data, err := os.ReadFile("/proc/loadavg")
	if err != nil {
		return "not known on this system"
	}
	return strings.Join(strings.Fields(string(data))[:3], " ")
}

// highestRaftTerm returns the highest Raft term on any node. Each new leader starts a new term.
func highestRaftTerm(ctx context.Context, servers []string) (newest int, err error) {
	if _, err := awaitHealthyCluster(ctx, servers); err != nil {
		return 0, err
	}
	for _, server := range servers {
		c, err := client.New(client.Options{Servers: []string{"http://" + server}})
		if err != nil {
			return 0, err
		}
		var seen struct {
			Term int `json:"term"`
		}
		_, err = c.Do(ctx, "GET", "/v1/cluster", nil, &seen)
		c.Close()
		if err != nil {
			return 0, err
		}
		newest = max(newest, seen.Term)
	}
	return newest, nil
}

// runLowRateClient sends five writes a second, rotating through the nodes, without waiting for earlier
// writes. Failed and late writes are counted in errors.
func runLowRateClient(ctx context.Context, servers []string, writes int) (r roundResult) {
	transport := &http.Transport{DialContext: (&net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(politeFrom)}}).DialContext}
	defer transport.CloseIdleConnections()
	c := &http.Client{Transport: transport, Timeout: politeDeadline}
	var mu sync.Mutex
	var writing sync.WaitGroup
	pace := time.NewTicker(time.Second / 5)
	defer pace.Stop()
	for i := range writes {
		writing.Go(func() {
			began := time.Now()
			err := postConversation(ctx, c, servers[i%len(servers)], fmt.Sprint("polite-", i))
			took := time.Since(began)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				fmt.Fprintf(os.Stderr, "bench: polite write %d: %v\n", i, err)
				r.errors++
				return
			}
			r.latencies = append(r.latencies, took)
		})
		select {
		case <-pace.C:
		case <-ctx.Done():
		}
	}
	writing.Wait()
	slices.Sort(r.latencies)
	return r
}

func postConversation(ctx context.Context, c *http.Client, server, id string) error {
	body := fmt.Sprintf(`{"id":"%s","inbox":"bench","from":{"address":"%s"},"direction":"inbound"}`, id, id)
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+server+"/v1/conversations", strings.NewReader(body))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := c.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	output, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode != http.StatusCreated {
		err = fmt.Errorf("%s: %s", response.Status, bytes.TrimSpace(output))
	}
	return err
}

// startFlood runs the flood in a separate process, so that it cannot distort the polite client's
// timings. It returns once every connection has been attempted. stop ends the flood and returns
// a summary of its responses.
func startFlood(ctx context.Context, connections int, servers []string) (stop func() string, err error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	cmd := exec.CommandContext(ctx, self, "flooder", strconv.Itoa(connections), strings.Join(servers, ","))
	cmd.Stderr = os.Stderr
	in, err1 := cmd.StdinPipe()
	out, err2 := cmd.StdoutPipe()
	if err := errors.Join(err1, err2, cmd.Start()); err != nil {
		return nil, fmt.Errorf("start the flood: %w", err)
	}
	lines := bufio.NewReader(out)
	stop = func() string {
		_ = in.Close() // the process exits at the end of its input
		report, _ := lines.ReadString('\n')
		_ = cmd.Wait()
		return strings.TrimSpace(report)
	}
	if line, err := lines.ReadString('\n'); err != nil || line != "all\n" {
		return nil, fmt.Errorf("the flood did not start: %q, %w, %s", line, err, stop())
	}
	return stop, nil
}

// runFloodProcess is the flooding process. It runs until its input ends.
func runFloodProcess(ctx context.Context, arguments []string) error {
	if len(arguments) != 2 {
		return errors.New("flooder is started by flood")
	}
	n, err := strconv.Atoi(arguments[0])
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	servers := strings.Split(arguments[1], ",")
	var t statusCounts
	var tried, running sync.WaitGroup
	for i := range n {
		tried.Add(1)
		running.Go(func() {
			f := floodConn{rondoConn: rondoConn{server: servers[i%len(servers)], prefix: fmt.Sprint("f", i)}, tally: &t}
			f.run(ctx, sync.OnceFunc(tried.Done))
		})
	}
	tried.Wait()
	fmt.Println("all")
	_, _ = io.Copy(io.Discard, os.Stdin)
	cancel()
	running.Wait()
	fmt.Println(t.String())
	return nil
}

// A statusCounts counts responses by status, and connections closed without a response.
type statusCounts struct {
	done, busy, full, other, cut atomic.Int64
}

func (t *statusCounts) count(status int) {
	switch status {
	case http.StatusCreated:
		t.done.Add(1)
	case http.StatusTooManyRequests:
		t.busy.Add(1)
	case http.StatusServiceUnavailable:
		t.full.Add(1)
	default:
		t.other.Add(1)
	}
}

func (t *statusCounts) String() string {
	return fmt.Sprintf("%d times 201, %d times 429, %d times 503, %d others; %d connections were closed without a response",
		t.done.Load(), t.busy.Load(), t.full.Load(), t.other.Load(), t.cut.Load())
}

// A floodConn sends requests back to back, ignoring rejections and reconnecting as needed.
type floodConn struct {
	rondoConn
	tally *statusCounts
}

func (f *floodConn) run(ctx context.Context, tried func()) {
	defer tried()
	d := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(floodFrom)}}
	for ctx.Err() == nil {
		conn, err := d.DialContext(ctx, "tcp", f.server)
		tried()
		if err != nil {
			_ = sleep.For(ctx, 100*time.Millisecond) // out of local ports
			continue
		}
		hangUp := context.AfterFunc(ctx, func() { _ = conn.Close() })
		if f.send(conn) != nil && ctx.Err() == nil {
			f.tally.cut.Add(1)
		}
		hangUp()
		_ = conn.Close()
	}
}

// send returns nil if the node closed the connection cleanly.
func (f *floodConn) send(conn net.Conn) error {
	in := bufio.NewReaderSize(conn, 1<<10)
	for {
		if _, err := conn.Write(f.nextRequest()); err != nil {
			return err
		}
		response, err := http.ReadResponse(in, nil)
		if err != nil {
			return err
		}
		_, err = io.Copy(io.Discard, response.Body)
		if err := errors.Join(err, response.Body.Close()); err != nil {
			return err
		}
		f.tally.count(response.StatusCode)
		if response.Close {
			return nil
		}
	}
}
