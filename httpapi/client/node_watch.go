package client

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync"
	"sync/atomic"
	"time"
)

// A timeout cannot tell a bad node from a slow request. So while a node is silent, the client checks its
// /readyz, and leaves it as soon as it is not ready and another node is. A slow request to a ready node
// is never interrupted, and neither is one that has nowhere better to go.

const (
	requestCheckInterval = 500 * time.Millisecond
	streamCheckInterval  = 5 * time.Second // of an open event stream, which is often idle
	minCheckInterval     = 20 * time.Millisecond
	probeTimeout         = 2 * time.Second
)

// An unreadyNodeError ends an attempt that should be repeated on another node.
type unreadyNodeError struct {
	server    string
	readyNode int
}

func (e *unreadyNodeError) Error() string {
	return fmt.Sprintf("%s is silent and fails its readiness check", e.server)
}

// nextNode returns the node to try after the node at has failed with err.
func (c *Client) nextNode(at int, err error) int {
	if unready, ok := errors.AsType[*unreadyNodeError](err); ok {
		return unready.readyNode
	}
	return (at + 1) % len(c.servers)
}

// A nodeWatch checks the node of one attempt whenever that node has been silent for an interval.
type nodeWatch struct {
	interval atomic.Int64 // a time.Duration
	timer    *time.Timer
}

// watchNode calls leave with an *unreadyNodeError if the node at turns out to be bad before ctx ends.
func (c *Client) watchNode(ctx context.Context, at int, leave func(error)) *nodeWatch {
	interval := requestCheckInterval
	if deadline, ok := ctx.Deadline(); ok { // detection takes two intervals, which leaves half the time for another node
		interval = max(minCheckInterval, min(interval, time.Until(deadline)/4))
	}
	w := &nodeWatch{timer: time.NewTimer(interval)}
	w.interval.Store(int64(interval))
	if len(c.servers) == 1 {
		return w
	}
	go func() {
		for {
			select {
			case <-ctx.Done():
				return
			case <-w.timer.C:
			}
			if readyNode := c.chooseReadyNode(ctx, at, interval); readyNode != at {
				leave(&unreadyNodeError{c.servers[at], readyNode})
				return
			}
			w.timer.Reset(time.Duration(w.interval.Load()))
		}
	}()
	return w
}

// noteActivity postpones the next check until the node has been silent for interval.
func (w *nodeWatch) noteActivity(interval time.Duration) {
	w.interval.Store(int64(interval))
	w.timer.Reset(interval)
}

// chooseReadyNode returns the first node to report that it is ready, or else at. The other nodes are asked
// only once at has failed its check, or has not responded for headStart.
func (c *Client) chooseReadyNode(ctx context.Context, at int, headStart time.Duration) int {
	own := c.probeReadiness(at, headStart)
	select {
	case <-ctx.Done():
		return at
	case <-own.done:
		if own.ready {
			return at
		}
	case <-time.After(headStart):
	}
	finished := make(chan *readinessProbe, len(c.servers))
	for node := range c.servers {
		probe := c.probeReadiness(node, headStart)
		go func() {
			<-probe.done
			finished <- probe
		}()
	}
	for range c.servers {
		if probe := <-finished; probe.ready {
			return probe.node
		}
	}
	return at
}

// A readinessProbe is one GET /readyz.
type readinessProbe struct {
	node  int
	done  chan struct{}
	ready bool      // valid once done is closed
	ended time.Time // likewise
}

func (p *readinessProbe) isOlderThan(age time.Duration) bool {
	select {
	case <-p.done:
		return time.Since(p.ended) >= age
	default:
		return false
	}
}

// latestProbes lets all requests share their probes, which would otherwise add to an overload.
type latestProbes struct {
	mu     sync.Mutex
	byNode [ServersMax]*readinessProbe
}

// probeReadiness returns a probe of a node that is running, or that ended less than maxAge ago.
func (c *Client) probeReadiness(node int, maxAge time.Duration) *readinessProbe {
	c.probes.mu.Lock()
	defer c.probes.mu.Unlock()
	if probe := c.probes.byNode[node]; probe != nil && !probe.isOlderThan(maxAge) {
		return probe
	}
	probe := &readinessProbe{node: node, done: make(chan struct{})}
	c.probes.byNode[node] = probe
	go func() {
		defer close(probe.done)
		probe.ready = c.isReady(c.servers[node])
		probe.ended = time.Now()
	}()
	return probe
}

// isReady counts a 4xx as ready, because a proxy may not pass /readyz on.
func (c *Client) isReady(server string) bool {
	ctx, cancel := context.WithTimeout(context.Background(), probeTimeout)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, server+"/readyz", nil)
	if err != nil {
		return false
	}
	r.Header.Set("User-Agent", UserAgent)
	response, err := c.http.Do(r)
	if err != nil {
		return false
	}
	defer response.Body.Close()
	_, _ = io.Copy(io.Discard, response.Body) // so that the connection is reused
	return response.StatusCode < http.StatusInternalServerError
}
