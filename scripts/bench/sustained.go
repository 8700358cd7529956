package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/client"
)

// messagesEach is the number of consecutive messages in each conversation.
const messagesEach = 10

// A sustainedOptions holds the options of the sustained command.
type sustainedOptions struct {
	messages, step, keyLimit, portBase int
	restart                            bool
}

// benchSustained sends a day's messages to one node as fast as it accepts them, and reports
// throughput and memory as the state grows.
func benchSustained(ctx context.Context, arguments []string) error {
	o, err := parseSustainedOptions(arguments)
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "rondo-bench-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	if err := errors.Join(requireFreePorts(o.portBase, o.portBase+1), buildRondo(ctx, dir)); err != nil {
		return err
	}
	node := &singleNode{dir: dir, port: o.portBase}
	if _, err := node.start(ctx); err != nil {
		return err
	}
	defer node.kill()
	if err := o.prepare(ctx, node.apiURL()); err != nil {
		return err
	}
	fmt.Printf("%s; load average: %s\none node, one batch, %d messages per conversation\n\n", describeMachine(), loadAverage(), messagesEach)
	if err := o.send(ctx, node); err != nil || !o.restart {
		return err
	}
	node.kill()
	took, err := node.start(ctx)
	if err == nil {
		fmt.Printf("ready %s after kill -9, with at most %s resident\n", formatSeconds(took), procStatusField(node.pid(), "VmHWM"))
	}
	return err
}

func parseSustainedOptions(arguments []string) (o sustainedOptions, err error) {
	flags := flag.NewFlagSet("sustained", flag.ContinueOnError)
	flags.IntVar(&o.messages, "messages", 10_000_000, "number of messages; every tenth opens a conversation")
	flags.IntVar(&o.step, "step", 1_000_000, "messages per line of output")
	flags.IntVar(&o.keyLimit, "key-limit", 0, "idempotency key limit (default: the cluster's, or just enough for --messages)")
	flags.BoolVar(&o.restart, "restart", true, "finally kill the node and measure its restart")
	flags.IntVar(&o.portBase, "port-base", 14600, "first of the node's two ports")
	err = flags.Parse(arguments)
	switch {
	case err != nil:
	case o.step < 1 || o.messages < o.step || o.messages%o.step != 0:
		err = fmt.Errorf("--messages: %d is not a positive multiple of --step (%d)", o.messages, o.step)
	case o.keyLimit == 0: // setting up takes a few keys too
		o.keyLimit = max(o.messages+fsm.MinKeyLimit, store.DefaultMaxKeys)
	}
	return o, err
}

func (o sustainedOptions) prepare(ctx context.Context, api string) error {
	c, err := client.New(client.Options{Servers: []string{"http://" + api}})
	if err != nil {
		return err
	}
	defer c.Close()
	if _, err := c.Do(ctx, "PUT", "/v1/cluster/limits", map[string]int{"idempotency_keys": o.keyLimit}, nil); err != nil {
		return fmt.Errorf("--key-limit: %w", err)
	}
	return setUpTeam(ctx, []string{api}, agents)
}

// send streams the messages in one batch, checks every response, and prints a line per step.
func (o sustainedOptions) send(ctx context.Context, node *singleNode) error {
	body, lines := io.Pipe()
	defer body.Close()
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+node.apiURL()+"/v1/batch", body)
	if err != nil {
		return err
	}
	r.Header.Set("Content-Type", "application/x-ndjson")
	go func() { _ = lines.CloseWithError(writeMessages(lines, o.messages)) }() // the response reports any error
	meter := newThroughputMeter(node, o.step)
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	rows := bufio.NewReaderSize(response.Body, 64<<10)
	for n := range o.messages {
		row, err := rows.ReadSlice('\n')
		if err != nil {
			return fmt.Errorf("read the response to message %d: %w\n%s", n+1, err, node.logTail())
		}
		want := `"status":200`
		if n%messagesEach == 0 {
			want = `"status":201`
		}
		if !bytes.Contains(row[:min(len(row), 200)], []byte(want)) {
			return fmt.Errorf("%w: message %d got %s", errVoidRun, n+1, row)
		}
		if (n+1)%o.step == 0 {
			if err := meter.print(ctx, n+1); err != nil {
				return err
			}
		}
	}
	return nil
}

func writeMessages(to io.Writer, n int) error {
	out := bufio.NewWriterSize(to, 32<<10)
	for i := range n {
		const line = `{"method":"POST","path":"/v1/inboxes/bench/messages","body":{"id":"m-%d","from":{"address":"+4917%08d"}}}` + "\n"
		if _, err := fmt.Fprintf(out, line, i, i/messagesEach); err != nil {
			return err
		}
	}
	return out.Flush()
}

// A throughputMeter prints a node's throughput and memory since its last line.
type throughputMeter struct {
	node      *singleNode
	step      int
	first     float64 // messages a second in the first step
	began, at time.Time
	cpu       time.Duration
}

const meterLine = "%10v  %9v  %9v  %12v  %11v  %11v  %11v  %13v\n"

func newThroughputMeter(node *singleNode, step int) *throughputMeter {
	fmt.Printf(meterLine, "messages", "a second", "of first", "CPU us each", "resident", "at most", "live heap", "in snapshots")
	return &throughputMeter{node: node, step: step, began: time.Now(), at: time.Now(), cpu: cpuTimeOf(node.pid())}
}

func (m *throughputMeter) print(ctx context.Context, sent int) error {
	now, pid := time.Now(), m.node.pid()
	rate, cpu := float64(m.step)/now.Sub(m.at).Seconds(), cpuTimeOf(pid)
	if m.first == 0 {
		m.first = rate
	}
	page, err := getWithIndex(ctx, m.node.apiURL(), "/metrics")
	if err != nil {
		return err
	}
	snapshots := metricValue(page.body, "rondo_snapshot_duration_seconds_sum") / now.Sub(m.began).Seconds()
	fmt.Printf(meterLine, sent, int(rate), fmt.Sprintf("%.0f %%", 100*rate/m.first), ((cpu - m.cpu) / time.Duration(m.step)).Microseconds(),
		procStatusField(pid, "VmRSS"), procStatusField(pid, "VmHWM"), formatMiB(int64(metricValue(page.body, "rondo_heap_live_bytes"))), fmt.Sprintf("%.1f %%", 100*snapshots))
	m.at, m.cpu = now, cpu
	return nil
}

// metricValue returns the value of a series without labels, or 0 if the page has none.
func metricValue(page []byte, name string) (value float64) {
	_, rest, _ := bytes.Cut(page, []byte("\n"+name+" "))
	_, _ = fmt.Fscan(bytes.NewReader(rest), &value) // value stays 0
	return value
}

// A singleNode is a one-node cluster.
type singleNode struct {
	dir   string
	port  int
	cmd   *exec.Cmd
	ended chan struct{}
}

func (s *singleNode) apiURL() string { return fmt.Sprintf("127.0.0.1:%d", s.port) }
func (s *singleNode) pid() int       { return s.cmd.Process.Pid }
func (s *singleNode) logTail() string {
	return (&server{log: filepath.Join(s.dir, "node.log")}).logTail()
}

// start starts the node and returns the time until it is ready.
func (s *singleNode) start(ctx context.Context) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	cmd := exec.Command(filepath.Join(s.dir, "rondo"), "server", "--node-id", "single", "--cluster-bootstrap-expect", "1",
		"--data-dir", filepath.Join(s.dir, "data"),
		"--http-listen", s.apiURL(), "--cluster-listen", fmt.Sprintf("127.0.0.1:%d", s.port+1))
	began, ended := time.Now(), make(chan struct{})
	if _, err := startServer(s.dir, "node", cmd); err != nil {
		return 0, err
	}
	s.cmd, s.ended = cmd, ended
	go func() { _ = cmd.Wait(); close(ended) }()
	_, ready, err := awaitServing(ctx, s.apiURL(), ended, began)
	if err != nil {
		s.kill()
		return 0, fmt.Errorf("%w\n%s", err, s.logTail())
	}
	return ready, nil
}

func (s *singleNode) kill() {
	_ = s.cmd.Process.Kill() // it may already have exited
	<-s.ended
}
