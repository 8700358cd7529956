package top

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

// timeout limits one sample, so that an unreachable node does not block the view.
const timeout = 2 * time.Second

// A looker samples a cluster repeatedly. It is not safe for concurrent use.
type looker struct {
	options *cli.Options
	api     *client.Client
	visitor cli.Visitor
	last    *look // nil before the first sample
}

func newLooker(ctx context.Context, o *cli.Options) (*looker, error) {
	l := &looker{options: o}
	// Use the full --timeout for the first request, so that a wrong address is reported as an
	// error.
	err := o.Call(ctx, func(ctx context.Context, api *client.Client) error {
		_, err := api.Do(ctx, http.MethodGet, "/v1/cluster", nil, nil)
		return err
	})
	if err != nil {
		return nil, err
	}
	if l.visitor, err = cli.NewVisitor(o.Addresses()); err != nil {
		return nil, err
	}
	l.api, err = o.Client()
	return l, err
}

func (l *looker) close() { l.api.Close() }

// A look is one sample of all nodes.
type look struct {
	at      time.Time
	nodes   []node
	metrics map[string]metrics // by node id; unreachable nodes are absent
}

// A node is a row of GET /v1/cluster/nodes.
type node struct {
	ID, HTTP, Role, Reason string
	Leader, Healthy        bool
	LagEntries             uint64 `json:"lag_entries"`
	LastContactMs          int64  `json:"last_contact_ms"`
	ClockSkewMs            int64  `json:"clock_skew_ms"`
	DiskFree               uint64 `json:"disk_free_bytes"`
	DiskSyncUs             int64  `json:"disk_sync_us"`
}

// look samples all nodes concurrently.
func (l *looker) look(ctx context.Context) (*look, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var list struct{ Items []node }
	meta, err := l.api.Do(ctx, http.MethodGet, "/v1/cluster/nodes", nil, &list)
	if err != nil {
		return nil, err
	}
	scheme, _, _ := strings.Cut(meta.Server, "://")
	now := &look{time.Now(), list.Items, map[string]metrics{}}
	var mu sync.Mutex
	var asking sync.WaitGroup
	refused := 0
	for _, n := range now.nodes {
		asking.Go(func() {
			status, text, err := l.visitor.Get(ctx, scheme+"://"+n.HTTP+"/metrics")
			mu.Lock()
			defer mu.Unlock()
			if err == nil && status == http.StatusOK {
				now.metrics[n.ID] = readMetrics(text)
			} else if status == http.StatusUnauthorized || status == http.StatusForbidden {
				refused++
			}
		})
	}
	asking.Wait()
	if refused > 0 && len(now.metrics) == 0 {
		return nil, errors.New("no node allows this token to read metrics: it needs the metrics.read permission (rondo login)")
	}
	return now, nil
}

// frame waits until a second after the last sample, takes a new one, and returns the difference.
func (l *looker) frame(ctx context.Context) (frame, error) {
	if l.last == nil {
		first, err := l.look(ctx)
		if err != nil {
			return frame{}, fmt.Errorf("query the cluster: %w", err)
		}
		l.last = first
	}
	timer := time.NewTimer(time.Until(l.last.at.Add(every)))
	defer timer.Stop()
	select {
	case <-ctx.Done():
		return frame{}, ctx.Err()
	case <-timer.C:
	}
	now, err := l.look(ctx)
	if err != nil {
		return frame{}, fmt.Errorf("query the cluster: %w", err)
	}
	f := compare(l.last, now)
	l.last = now
	return f, nil
}

// pause waits before retrying an unreachable cluster.
func (l *looker) pause(ctx context.Context) {
	timer := time.NewTimer(every)
	defer timer.Stop()
	select {
	case <-ctx.Done():
	case <-timer.C:
	}
}
