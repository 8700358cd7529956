package client

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"time"
)

// maxEventBytes limits one line of a stream.
const maxEventBytes = 4 << 20

// readEvents parses server-sent events until the stream ends. An event counts only once its
// terminating blank line arrives, so a partial one is read again from the next node. The
// watchdog is paused while the caller handles an event.
func (s *eventStream) readEvents(body io.Reader, watchdog *time.Timer) (received bool, err error) {
	lines := bufio.NewScanner(body)
	lines.Buffer(nil, maxEventBytes)
	var id, kind string
	var data []byte
	for lines.Scan() {
		watchdog.Reset(s.idleTimeout)
		received = true
		name, value, _ := strings.Cut(lines.Text(), ":")
		value = strings.TrimPrefix(value, " ")
		switch {
		case lines.Text() == "":
			if id == "" {
				id = s.lastEventID
			}
			if kind != "" {
				event, err := parseEvent(id, kind, data)
				if err != nil {
					return received, err
				}
				watchdog.Stop()
				if !s.yield(event, nil) {
					return received, errIterationStopped
				}
				watchdog.Reset(s.idleTimeout)
			}
			s.lastEventID, id, kind, data = id, "", "", nil
		case name == "id":
			id = value
		case name == "event":
			kind = value
		case name == "data":
			data = append(data, value...)
		}
	}
	if err = lines.Err(); err == nil {
		err = io.EOF
	}
	return received, err
}

func parseEvent(id, kind string, data []byte) (Event, error) {
	e := Event{ID: id, Type: kind, JSON: data}
	var err error
	if kind == "reset" {
		err = json.Unmarshal(data, &e.Gap)
	} else {
		var view struct {
			Time    time.Time
			Source  string
			Subject string
			Data    EventData
		}
		err = json.Unmarshal(data, &view)
		e.Time, e.Source, e.Subject, e.Data = view.Time, view.Source, view.Subject, view.Data
	}
	if err != nil {
		return e, fmt.Errorf("event %s cannot be decoded by this version: %w", id, err)
	}
	return e, nil
}
