package client

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"net/http"
	"net/url"
	"strings"
	"time"
)

// Timeouts of an event stream.
const (
	// defaultIdleTimeout is the idle timeout. By default a node sends a heartbeat every 15 s.
	defaultIdleTimeout = 45 * time.Second

	headerTimeout    = 15 * time.Second
	minStreamBackoff = 50 * time.Millisecond
	maxStreamBackoff = 2 * time.Second
)

// An Event is a cluster event, or a notice of a gap in the stream.
type Event struct {
	ID      string    // pass it to Events to resume after this event
	Type    string    // such as assignment.changed; reset for a gap
	Time    time.Time // by the cluster's clock
	Source  string    // the cluster, as /clusters/ID
	Subject string    // the resource, as a path under /v1, such as conversations/c1
	Data    EventData

	Gap  *Gap            // non-nil if earlier events are permanently missing
	JSON json.RawMessage // the complete CloudEvent, or the gap
}

// An EventData holds the commonly used fields of an event; Event.JSON has the rest. Fields that
// do not apply are empty.
type EventData struct {
	Actor        string    `json:"actor"` // who caused the event
	Conversation string    `json:"conversation"`
	Contact      string    `json:"contact"`
	Inbox        string    `json:"inbox"`
	Team         string    `json:"team"`
	Agent        string    `json:"agent"`
	Decision     *Decision `json:"decision"`

	// Assignment is the change of assignee, in a stream whose types include assignment.changed.
	Assignment *AssignmentChange `json:"assignment"`

	// Ownership is the change of the contact's owner, in a stream whose types include owner.changed.
	Ownership *OwnerChange `json:"ownership"`

	// AssignmentMessage is the text for the customer, in assignment.message_due.
	AssignmentMessage string `json:"assignment_message"`
}

// An AssignmentChange is the payload of assignment.changed. The names and addresses are set only if
// the stream's filter has include_details=true.
type AssignmentChange struct {
	Assignee         string `json:"assignee"` // "": nobody
	PreviousAssignee string `json:"previous_assignee"`
	Reason           string `json:"reason"`

	AssigneeName   string `json:"assignee_name"`
	AssigneeEmail  string `json:"assignee_email"`
	ContactName    string `json:"contact_name"`
	ContactAddress string `json:"contact_address"`
	BotNote        string `json:"bot_note"` // the newest note of a bot, such as its summary

	ContactOwner
}

// An OwnerChange is the payload of owner.changed.
type OwnerChange struct {
	Contact     string `json:"contact"`
	ContactName string `json:"contact_name"`
	ChangedFrom string `json:"changed_from"`
	ChangedTo   string `json:"changed_to"`

	ContactOwner
}

// A ContactOwner is a contact's owner at the time of sending. All fields but Owner need include_details=true.
type ContactOwner struct {
	Owner        string `json:"owner"` // "": nobody
	OwnerName    string `json:"owner_name"`
	OwnerEmail   string `json:"owner_email"`
	ContactEmail string `json:"contact_email"`
	ContactPhone string `json:"contact_phone"`
}

// A Gap reports that events are permanently missing. Reload any state derived from them. The
// stream continues after the gap.
type Gap struct {
	Reason string `json:"reason"` // too_old: no longer retained; unknown: the position is ahead of the cluster
	After  string `json:"after"`  // the requested position
	Oldest string `json:"oldest"` // the oldest retained event
	Detail string `json:"detail"`
}

// An EventOption configures an event stream.
type EventOption func(*eventStream)

// Only filters the stream by team, inbox, conversation, agent or comma-separated types, using
// the query parameters of GET /v1/events.
func Only(filter url.Values) EventOption { return func(s *eventStream) { s.filter = filter } }

// Trouble sets a function that is called with the cause of each failover.
func Trouble(onError func(error)) EventOption { return func(s *eventStream) { s.onError = onError } }

// Silence sets how long a ready node may be silent before the stream fails over. The default is 45 s.
func Silence(timeout time.Duration) EventOption {
	return func(s *eventStream) { s.idleTimeout = timeout }
}

// Events yields the cluster's events in order until ctx ends. If a node fails, stops or goes
// silent, it resumes on another without repeating or skipping an event. It starts after the
// event whose id is after: "0" means the oldest retained event, and "" means now.
//
// An error ends the sequence: the error of ctx, or a *Problem that retrying cannot fix.
func (c *Client) Events(ctx context.Context, after string, options ...EventOption) iter.Seq2[Event, error] {
	return func(yield func(Event, error) bool) {
		s := eventStream{client: c, lastEventID: after, idleTimeout: defaultIdleTimeout, onError: func(error) {}, yield: yield}
		for _, option := range options {
			option(&s)
		}
		if err := s.readWithFailover(ctx); !errors.Is(err, errIterationStopped) {
			yield(Event{}, err)
		}
	}
}

// errIterationStopped ends a stream whose consumer has stopped.
var errIterationStopped = errors.New("the consumer stopped reading events")

// An eventStream is the state of one iteration over Events.
type eventStream struct {
	client      *Client
	filter      url.Values
	idleTimeout time.Duration
	onError     func(error)
	yield       func(Event, error) bool
	lastEventID string // id to resume after
}

// readWithFailover reads from each node in turn.
func (s *eventStream) readWithFailover(ctx context.Context) error {
	servers := s.client.servers
	pause, untrustedNodes := minStreamBackoff, 0
	for at := int(s.client.current.Load()); ; {
		received, err := s.readFromNode(ctx, at)
		var rejection *Problem
		tlsErr := asUntrustedError(err)
		if untrustedNodes++; tlsErr == nil {
			untrustedNodes = 0
		}
		switch {
		case errors.Is(err, errIterationStopped):
			return err
		case ctx.Err() != nil:
			return ctx.Err()
		case errors.As(err, &rejection) && rejection.Status < http.StatusInternalServerError && !isTransientStatus(rejection.Status):
			return err
		case untrustedNodes == len(servers):
			return tlsErr
		case received:
			pause = minStreamBackoff
		}
		s.onError(err)
		at = s.client.nextNode(at, err)
		_ = sleep(ctx, pause) // listen also reports the end of ctx
		if !received {
			pause = min(2*pause, maxStreamBackoff)
		}
	}
}

// readFromNode reads one node's stream until it ends. It reports whether anything was received, and
// why the stream ended.
func (s *eventStream) readFromNode(ctx context.Context, at int) (received bool, err error) {
	server := s.client.servers[at]
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	address := server + "/v1/events"
	if query := s.filter.Encode(); query != "" {
		address += "?" + query
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return false, fmt.Errorf("build the request: %w", err)
	}
	s.client.setCallerHeaders(r, server)
	if s.lastEventID != "" {
		r.Header.Set("Last-Event-ID", s.lastEventID)
	}
	watchdog := time.AfterFunc(min(headerTimeout, s.idleTimeout), func() {
		cancel(fmt.Errorf("%s sent nothing for %s", server, s.idleTimeout))
	})
	defer watchdog.Stop()
	watch := s.client.watchNode(ctx, at, cancel)
	response, err := s.client.http.Do(r)
	if err != nil {
		return false, cmp.Or(context.Cause(ctx), err)
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		body, _ := io.ReadAll(io.LimitReader(response.Body, maxResponseBytes)) // a truncated error body is still usable
		return false, parseProblem(&Meta{Status: response.StatusCode, Server: server}, body)
	}
	received, err = s.readEvents(response.Body, watchdog, watch)
	if cause := context.Cause(ctx); cause != nil && !errors.Is(err, errIterationStopped) {
		err = cause
	}
	return received, fmt.Errorf("the stream from %s ended: %w", server, err)
}

// maxEventBytes limits one line of a stream.
const maxEventBytes = 4 << 20

// readEvents parses server-sent events until the stream ends. An event counts only once its
// terminating blank line arrives, so a partial one is read again from the next node. The
// watchdog is paused while the caller handles an event.
func (s *eventStream) readEvents(body io.Reader, watchdog *time.Timer, watch *nodeWatch) (received bool, err error) {
	lines := bufio.NewScanner(body)
	lines.Buffer(nil, maxEventBytes)
	var id, kind string
	var data []byte
	for lines.Scan() {
		watchdog.Reset(s.idleTimeout)
		watch.noteActivity(streamCheckInterval)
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
