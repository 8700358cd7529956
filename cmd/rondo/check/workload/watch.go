package workload

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"hash/fnv"
	"io"
	"net/http"
	"net/url"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// WatchEvents follows the event stream of a node from the oldest event until ctx is done, and calls
// onEvent for each event. After a disconnect it resumes from the last event.
func WatchEvents(ctx context.Context, api *http.Client, server string, onEvent func(history.Event, []byte)) {
	after := "0"
	for ctx.Err() == nil {
		_ = readEventStream(ctx, api, server, url.Values{"after": {after}}, func(e history.Event, data []byte) bool {
			after = e.ID
			onEvent(e, data)
			return true
		})
		select {
		case <-ctx.Done():
		case <-time.After(200 * time.Millisecond):
		}
	}
}

// streamIdleTimeout is how long a stream may send nothing, not even a heartbeat, before it is closed.
const streamIdleTimeout = 20 * time.Second

// readEventStream reads one event stream connection. It skips messages that carry only a position.
func readEventStream(ctx context.Context, api *http.Client, server string, q url.Values, onEvent func(history.Event, []byte) bool) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, server+"/v1/events?"+q.Encode(), nil)
	if err != nil {
		return err
	}
	req.Header.Set("Accept", "text/event-stream")
	watchdog := time.AfterFunc(streamIdleTimeout, cancel)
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
		watchdog.Reset(streamIdleTimeout)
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
				if !onEvent(history.Event{ID: id, Sum: checksum(data), Reset: kind == "reset"}, data) {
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
