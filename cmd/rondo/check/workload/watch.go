package workload

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"maps"
	"net/http"
	"net/url"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// WatchEvents follows the event stream of a node from the oldest event until ctx is done, and calls
// onEvent for each event. After a disconnect it resumes from the last event.
func WatchEvents(ctx context.Context, api *http.Client, server string, onEvent func(history.Event, []byte)) {
	FollowEvents(ctx, api, []string{server}, url.Values{"after": {"0"}}, onEvent)
}

// FollowEvents is WatchEvents for the events that query selects. It resumes on each of servers in turn.
func FollowEvents(ctx context.Context, api *http.Client, servers []string, query url.Values, onEvent func(history.Event, []byte)) {
	FollowEventsAt(ctx, api, func(attempt int) string { return servers[attempt%len(servers)] }, query, onEvent)
}

// FollowEventsAt is FollowEvents for servers that change. It calls pickServer before each connection.
func FollowEventsAt(ctx context.Context, api *http.Client, pickServer func(attempt int) string, query url.Values,
	onEvent func(history.Event, []byte)) {
	query = maps.Clone(query)
	received := false
	for attempt := 0; ctx.Err() == nil; attempt++ {
		resuming := received
		_ = readEventStream(ctx, api, pickServer(attempt), query, streamIdleTimeout, func(e history.Event, data []byte) bool {
			e.Resumed = resuming
			resuming = false
			received = true
			query.Set("after", e.ID)
			onEvent(e, data)
			return true
		})
		sleep.For(ctx, 200*time.Millisecond)
	}
}

// streamIdleTimeout is how long a stream may send nothing, not even a heartbeat, before it is closed.
const streamIdleTimeout = 20 * time.Second

var errStreamIdle = errors.New("the event stream stalled; if it passes through a proxy, turn off response buffering for /v1/events")

// readEventStream reads one event stream connection. It skips messages that carry only a position.
func readEventStream(ctx context.Context, api *http.Client, server string, q url.Values, idleTimeout time.Duration,
	onEvent func(history.Event, []byte) bool) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, server+"/v1/events?"+q.Encode(), nil)
	if err != nil {
		return err
	}
	req.Header.Set("Accept", "text/event-stream")
	watchdog := time.AfterFunc(idleTimeout, func() { cancel(errStreamIdle) }) // the request fails with this cause
	defer watchdog.Stop()
	resp, err := api.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", server, resp.Status)
	}
	in := bufio.NewReaderSize(resp.Body, 64<<10)
	var id, kind string
	var data []byte
	for {
		line, err := in.ReadBytes('\n')
		if err != nil {
			return err
		}
		watchdog.Reset(idleTimeout)
		name, value, _ := bytes.Cut(bytes.TrimRight(line, "\r\n"), []byte(":"))
		value = bytes.TrimPrefix(value, []byte(" "))
		switch string(name) {
		case "id":
			id = string(value)
		case "event":
			kind = string(value)
		case "data":
			data = append(data, value...)
		case "":
			if len(line) <= 2 && len(data) > 0 {
				kind = cmp.Or(kind, "message") // the default of server-sent events
				if !onEvent(history.Event{ID: id, Name: kind, Sum: checksum(data), Reset: kind == "reset"}, data) {
					return io.EOF
				}
			}
			if len(line) <= 2 {
				kind, data = "", nil
			}
		}
	}
}

func checksum(data []byte) uint64 {
	h := fnv.New64a()
	_, _ = h.Write(data)
	return h.Sum64()
}
