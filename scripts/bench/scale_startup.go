package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/rondohq/rondo/httpapi/client"
)

// startTimeout is the timeout for the server to become ready.
const startTimeout = 30 * time.Minute

// measureStartupTime restores the snapshot into a single-node cluster, as an operator would, and
// measures the time from starting the server to its first assignment.
func measureStartupTime(ctx context.Context, out io.Writer, dir, snapshot string, base, n int) error {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	binary := filepath.Join(dir, "rondo")
	if output, err := exec.CommandContext(ctx, "go", "build", "-o", binary, "github.com/rondohq/rondo/cmd/rondo").CombinedOutput(); err != nil {
		return fmt.Errorf("build rondo: %w\n%s", err, output)
	}
	api := fmt.Sprintf("127.0.0.1:%d", base)
	where := []string{"--node-id", "scale", "--data-dir", filepath.Join(dir, "data"), "--http-listen", api, "--cluster-listen", fmt.Sprintf("127.0.0.1:%d", base+1)}
	began := time.Now()
	if output, err := exec.CommandContext(ctx, binary, append([]string{"restore", snapshot}, where...)...).CombinedOutput(); err != nil {
		return fmt.Errorf("rondo restore: %w\n%s", err, output)
	}
	fmt.Fprintf(out, "rondo restore\t%s\tread, verified, written and synced\n", formatSeconds(time.Since(began)))

	log, err := os.Create(filepath.Join(dir, "log"))
	if err != nil {
		return err
	}
	defer log.Close()
	server := exec.Command(binary, append([]string{"server"}, where...)...)
	server.Stderr = log
	began = time.Now()
	if err := server.Start(); err != nil {
		return fmt.Errorf("start the server: %w", err)
	}
	ended := make(chan struct{})
	go func() { _ = server.Wait(); close(ended) }()
	alive, ready, err := awaitServing(ctx, api, ended, began)
	if err == nil {
		err = assignOne(ctx, api, n)
	}
	first := time.Since(began)
	if err == nil {
		fmt.Fprintf(out, "rondo server, from start to /livez\t%s\t\n", formatSeconds(alive))
		fmt.Fprintf(out, "rondo server, from start to ready\t%s\tfirst assignment acknowledged after %s\n", formatSeconds(ready), formatSeconds(first))
		awaitIdle(server.Process.Pid) // the reads will still coincide with the loading of the history for reports
		err = measureLinearizableReads(ctx, out, api)
		fmt.Fprintf(out, "rondo server, memory\t%s\tat most %s\n", procStatusField(server.Process.Pid, "VmRSS"), procStatusField(server.Process.Pid, "VmHWM"))
	}
	_ = server.Process.Signal(os.Interrupt) // it may already have exited
	<-ended
	if err != nil {
		output, _ := os.ReadFile(log.Name())
		return fmt.Errorf("%w\n%s", err, output[max(0, len(output)-4096):])
	}
	return nil
}

// awaitServing returns the times from began until the liveness and readiness probes first pass.
func awaitServing(ctx context.Context, api string, ended <-chan struct{}, began time.Time) (alive, ready time.Duration, _ error) {
	for {
		if alive == 0 && respondsOK(ctx, "http://"+api+"/livez") {
			alive = time.Since(began)
		}
		if alive > 0 && respondsOK(ctx, "http://"+api+"/readyz") {
			return alive, time.Since(began), nil
		}
		select {
		case <-time.After(20 * time.Millisecond):
		case <-ended:
			return 0, 0, errors.New("the server exited")
		case <-ctx.Done():
			return 0, 0, fmt.Errorf("wait until the server is ready: %w", ctx.Err())
		}
	}
}

func respondsOK(ctx context.Context, url string) bool {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return false
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return false
	}
	defer response.Body.Close()
	return response.StatusCode == http.StatusOK
}

func assignOne(ctx context.Context, api string, n int) error {
	c, err := client.New(client.Options{Servers: []string{"http://" + api}})
	if err != nil {
		return err
	}
	defer c.Close()
	body := map[string]any{"id": fmt.Sprint("after-", n), "inbox": "bench", "from": map[string]any{"address": "scale"}}
	var decided struct {
		Decision struct {
			Turn bool `json:"consumed_turn"`
		} `json:"decision"`
	}
	if _, err := c.Do(ctx, "POST", "/v1/conversations", body, &decided); err != nil {
		return fmt.Errorf("assign after the start: %w", err)
	}
	if !decided.Decision.Turn {
		return errors.New("assign after the start: no turn was consumed")
	}
	return nil
}

// procStatusField returns a line of /proc/PID/status, where there is one.
func procStatusField(pid int, name string) string {
	data, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	for _, line := range strings.Split(string(data), "\n") {
		if value, ok := strings.CutPrefix(line, name+":"); ok {
			var kib int64
			if _, err := fmt.Sscan(value, &kib); err == nil {
				return formatMiB(kib << 10)
			}
		}
	}
	return "not known on this system"
}
