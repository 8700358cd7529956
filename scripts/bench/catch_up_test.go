package main

import (
	"context"
	"encoding/base64"
	"fmt"
	"io"
	"net"
	"net/http"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/scripts/ports"
	"github.com/rondohq/rondo/scripts/released"
)

const (
	catchUpEntries   = 20_000
	catchUpRoundTrip = 300 * time.Millisecond
)

// A catchUpProduct says how to run and use a product. Node k serves clients at address(k, 0) and other nodes at address(k, 1),
// which they reach through a proxy at address(k, 2).
type catchUpProduct struct {
	command   func(dir string, k int, address func(k, offset int) string) *exec.Cmd
	write     func(address string, n int) bool
	isCurrent func(address string) bool // a linearizable read succeeds
}

// BenchmarkCatchUp measures how fast a node gets the small writes that it has missed, at a round trip of 300 ms and without
// a bandwidth limit. The time is from the start of its process until it serves a linearizable read.
func BenchmarkCatchUp(b *testing.B) {
	dir := b.TempDir()
	if err := buildRondo(b.Context(), dir); err != nil {
		b.Fatal(err)
	}
	b.Run("Rondo", func(b *testing.B) { measureCatchUp(b, rondoCatchUp(filepath.Join(dir, "rondo"))) })
	b.Run(released.Newest().Name(), func(b *testing.B) {
		binary, err := released.Build(".", released.Newest())
		if err != nil {
			b.Fatal(err)
		}
		measureCatchUp(b, rondoCatchUp(binary))
	})
	if isInstalled("etcd", "etcd-server") {
		b.Run("etcd", func(b *testing.B) { measureCatchUp(b, etcdCatchUp) })
	}
}

func rondoCatchUp(binary string) catchUpProduct {
	return catchUpProduct{
		command: func(dir string, k int, address func(int, int) string) *exec.Cmd {
			return exec.Command(binary, "server", "--node-id", fmt.Sprint("n", k), "--data-dir", dir, "--disk-reserve-mib", "0",
				"--http-listen", address(k, 0), "--cluster-listen", address(k, 1), "--cluster-advertise", address(k, 2),
				"--cluster-initial-voters", fmt.Sprintf("n0=%s,n1=%s,n2=%s", address(0, 2), address(1, 2), address(2, 2)))
		},
		write: func(address string, n int) bool {
			return succeeds("PUT", fmt.Sprintf("http://%s/v1/contacts/c%d", address, n%50), fmt.Sprintf(`{"name":"%d"}`, n))
		},
		isCurrent: func(address string) bool { return succeeds("GET", "http://"+address+"/v1/contacts?limit=1", "") },
	}
}

var etcdCatchUp = catchUpProduct{
	command: func(dir string, k int, address func(int, int) string) *exec.Cmd {
		url := func(k, offset int) string { return "http://" + address(k, offset) }
		return exec.Command("etcd", "--name", fmt.Sprint("n", k), "--data-dir", dir, "--snapshot-count", "100000", "--log-level", "error",
			"--listen-client-urls", url(k, 0), "--advertise-client-urls", url(k, 0),
			"--listen-peer-urls", url(k, 1), "--initial-advertise-peer-urls", url(k, 2),
			"--initial-cluster", fmt.Sprintf("n0=%s,n1=%s,n2=%s", url(0, 2), url(1, 2), url(2, 2)))
	},
	write: func(address string, n int) bool {
		key, value := fmt.Appendf(nil, "c%d", n%50), fmt.Appendf(nil, "%0100d", n)
		encode := base64.StdEncoding.EncodeToString
		return succeeds("POST", "http://"+address+"/v3/kv/put", fmt.Sprintf(`{"key":%q,"value":%q}`, encode(key), encode(value)))
	},
	isCurrent: func(address string) bool { return succeeds("POST", "http://"+address+"/v3/kv/range", `{"key":"YzA="}`) },
}

func succeeds(method, url, body string) bool {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	if err != nil {
		return false
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return false
	}
	defer response.Body.Close()
	_, err = io.Copy(io.Discard, response.Body)
	return err == nil && response.StatusCode < http.StatusMultipleChoices
}

func measureCatchUp(b *testing.B, product catchUpProduct) {
	reserved, err := ports.ReserveRange()
	if err != nil {
		b.Fatal(err)
	}
	defer reserved.Close()
	address := func(k, offset int) string { return fmt.Sprint("127.0.0.1:", reserved.First+10*k+offset) }
	dir := b.TempDir()
	start := func(k int) *server {
		node, err := startServer(dir, fmt.Sprint(k), product.command(filepath.Join(dir, fmt.Sprint(k)), k, address))
		if err != nil {
			b.Fatal(err)
		}
		b.Cleanup(node.kill)
		return node
	}
	await := func(node *server, isDone func() bool) {
		for end := time.Now().Add(3 * time.Minute); !isDone(); {
			if time.Now().After(end) || sleep.For(b.Context(), 20*time.Millisecond) != nil {
				b.Fatalf("the node does not serve:\n%s", node.logTail())
			}
		}
	}
	var delay atomic.Int64 // of all links, one way
	for k := range 3 {
		startDelayingProxy(b, address(k, 2), address(k, 1), &delay)
	}
	first, _, far := start(0), start(1), start(2)
	var took time.Duration
	for b.Loop() {
		delay.Store(0)
		await(far, func() bool { return product.isCurrent(address(2, 0)) })
		far.kill()
		for n := range catchUpEntries { // one at a time, so that each is an entry
			await(first, func() bool { return product.write(address(0, 0), n) })
		}
		delay.Store(int64(catchUpRoundTrip / 2))
		for n := range 10 { // the nodes adapt to the distance
			await(first, func() bool { return product.write(address(0, 0), n) })
		}
		began := time.Now()
		far = start(2)
		await(far, func() bool { return product.isCurrent(address(2, 0)) })
		took += time.Since(began)
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(float64(b.N*catchUpEntries)/took.Seconds(), "entries/s")
}

func startDelayingProxy(b *testing.B, from, to string, delay *atomic.Int64) {
	listener, err := net.Listen("tcp", from)
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { _ = listener.Close() })
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			server, err := net.Dial("tcp", to)
			if err != nil {
				_ = client.Close()
				continue
			}
			go copyDelayed(server, client, delay)
			go copyDelayed(client, server, delay)
		}
	}()
}

func copyDelayed(to, from net.Conn, delay *atomic.Int64) {
	type segment struct {
		data []byte
		due  time.Time
	}
	inFlight := make(chan segment, 4096)
	defer close(inFlight)
	go func() {
		defer to.Close()
		for s := range inFlight {
			if wait := time.Until(s.due); wait > 0 {
				<-time.After(wait)
			}
			_, _ = to.Write(s.data) // the other direction notices a failure
		}
	}()
	for buffer := make([]byte, 256<<10); ; {
		n, err := from.Read(buffer)
		if err != nil {
			return
		}
		inFlight <- segment{append([]byte(nil), buffer[:n]...), time.Now().Add(time.Duration(delay.Load()))}
	}
}
