// Package eventcopy copies a cluster's events to PostgreSQL or to files, for reporting and
// archiving.
//
// Invariant: the position is stored in the copy and updated atomically with it. After any crash,
// the copier resumes after the last stored event, so no event is lost or duplicated. It never
// deletes copied events.
//
// Start with copier.go (the loop), then postgres.go and files.go (the targets).
package eventcopy

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/client"
)

const (
	// maxBatchSize is the maximum batch size. A batch holds the events that arrived while the
	// previous one was being written.
	maxBatchSize = 1000

	minRetryDelay = time.Second
	maxRetryDelay = 15 * time.Second
)

// A Target stores events.
type Target interface {
	// Open opens the target, creating it if necessary. It returns the id of the last stored
	// event, or "0".
	Open(ctx context.Context) (last string, err error)

	// Source returns the source of the last event of an open target, or "".
	Source() string

	// WriteBatch appends a batch. After an error, reopen the target to find the last stored event.
	WriteBatch(ctx context.Context, batch []client.Event) error

	// Close releases the target. It can be opened again.
	Close()

	// String describes the target, without secrets.
	String() string
}

// A permanentError is an error that retrying cannot fix.
type permanentError struct{ error }

func (e permanentError) Unwrap() error { return e.error }

// permanentErrorf returns an error that ends the copier.
func permanentErrorf(format string, args ...any) error {
	return permanentError{fmt.Errorf(format, args...)}
}

// A Copier copies the events of a cluster.
type Copier struct {
	Client *client.Client
	Target Target
	Types  string    // comma-separated event types; "": all
	Log    io.Writer // receives progress and error messages

	Signed bool   // request signed events, unless the cluster rejects that
	Until  string // the id of the event after which to stop; "": never

	OnError client.EventOption // reports why the client switches to another node
}

// Run copies events until ctx is cancelled, which is not an error, or a permanent error occurs.
// It retries while the target is unavailable.
func (c *Copier) Run(ctx context.Context) error {
	pause := minRetryDelay
	for {
		stored, err := c.copyUntilError(ctx)
		var fatal permanentError
		switch {
		case ctx.Err() != nil, errors.Is(err, errReachedEnd):
			return nil
		case c.Signed && isSigningRejected(err):
			fmt.Fprintf(c.Log, "copying events without signatures: %v\n", err)
			c.Signed = false
			continue
		case errors.As(err, &fatal), errors.Is(err, fs.ErrPermission):
			return err
		case stored:
			pause = minRetryDelay
		}
		fmt.Fprintf(c.Log, "%v; retrying in %s\n", err, pause)
		sleep.For(ctx, pause)
		pause = min(2*pause, maxRetryDelay)
	}
}

// errReachedEnd ends a copy that has the event Copier.Until.
var errReachedEnd = errors.New("the copy is complete")

// isSigningRejected reports whether err may be from an unfinished upgrade or a
// token that cannot see every event. Each of those still allows an unsigned copy.
func isSigningRejected(err error) bool {
	problem := (*client.Problem)(nil)
	return errors.As(err, &problem) && problem.Status != http.StatusUnauthorized
}

// hasReachedEnd reports whether the event with the given id is Until or a later one.
func (c *Copier) hasReachedEnd(id string) bool {
	end, err := store.ParseRecordID(c.Until)
	at, _ := store.ParseRecordID(id)
	return err == nil && at.Compare(end) >= 0
}

// copyUntilError resumes from the target's position and runs until an error occurs. kept reports whether
// it stored any events.
func (c *Copier) copyUntilError(ctx context.Context) (stored bool, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer c.Target.Close()
	last, err := c.Target.Open(ctx)
	if err != nil {
		return false, err
	}
	fmt.Fprintf(c.Log, "copying events after %s to %s\n", last, c.Target)
	events, ended := make(chan client.Event, maxBatchSize), make(chan error, 1)
	go func() {
		defer close(events)
		ended <- c.streamEvents(ctx, last, events)
	}()
	progress := newProgressReporter(c.Log)
	for {
		batch := nextBatch(events)
		if len(batch) == 0 {
			return stored, <-ended
		}
		if err := c.checkSources(ctx, batch); err != nil {
			return stored, err
		}
		if err := c.Target.WriteBatch(ctx, batch); err != nil {
			return stored, err
		}
		stored = true
		progress.report(batch)
	}
}

// streamEvents streams events into come. A gap takes its time and source from the following event.
func (c *Copier) streamEvents(ctx context.Context, last string, events chan<- client.Event) error {
	var gap *client.Event
	filter := url.Values{}
	if c.Types != "" {
		filter.Set("types", c.Types)
	}
	if c.Signed {
		filter.Set("signed", "true")
	}
	if c.hasReachedEnd(last) {
		return errReachedEnd
	}
	for event, err := range c.Client.Events(ctx, last, client.Only(filter), c.OnError) {
		if err != nil {
			return permanentError{err}
		}
		if event.Gap != nil {
			if event.Gap.Reason != "too_old" && entryOf(event.ID) <= entryOf(last) {
				return permanentErrorf("the copy is at event %s, which this cluster has not reached: this is a different or restored cluster; start a new copy in another location", last)
			}
			fmt.Fprintf(c.Log, "events after %s are permanently missing: %s\n", event.Gap.After, event.Gap.Detail)
			gap = &event
			continue
		}
		var passed []client.Event
		if gap != nil {
			gap.Time, gap.Source = event.Time, event.Source
			passed, gap = append(passed, *gap), nil
		}
		for _, one := range append(passed, event) {
			select {
			case events <- one:
			case <-ctx.Done():
				return ctx.Err()
			}
		}
		last = event.ID
		if c.hasReachedEnd(event.ID) {
			return errReachedEnd
		}
	}
	return ctx.Err()
}

// nextBatch waits for an event and returns it with any others that are ready. It returns nil once
// come is closed and empty.
func nextBatch(events <-chan client.Event) (batch []client.Event) {
	event, open := <-events
	for open {
		if batch = append(batch, event); len(batch) == maxBatchSize {
			return batch
		}
		select {
		case event, open = <-events:
		default:
			return batch
		}
	}
	return batch
}

// eventJSON returns an event's JSON. A gap is encoded as an event, so that readers of the copy
// notice it.
func eventJSON(e client.Event) []byte {
	if e.Gap == nil {
		return e.JSON
	}
	return fmt.Appendf(nil, `{"specversion":"1.0","id":%q,"source":%q,"type":%q,"time":%q,"data":%s}`,
		e.ID, e.Source, e.Type, e.Time.UTC().Format("2006-01-02T15:04:05.000Z"), e.JSON)
}

// entryOf returns the log index in an event's id or a stream's position.
func entryOf(id string) uint64 {
	entry, _, _ := strings.Cut(id, ".")
	index, _ := strconv.ParseUint(entry, 10, 64) // an invalid id sorts first
	return index
}

// checkSources fails unless every event is from the cluster of the event before it, or from a successor.
func (c *Copier) checkSources(ctx context.Context, batch []client.Event) error {
	source := c.Target.Source()
	for _, event := range batch {
		if source != "" && event.Source != source {
			if err := c.checkIsPredecessor(ctx, source, event.Source); err != nil {
				return err
			}
		}
		source = event.Source
	}
	return nil
}

func (c *Copier) checkIsPredecessor(ctx context.Context, before, now string) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	var predecessors struct {
		Items []struct {
			ClusterID string `json:"cluster_id"`
		}
	}
	_, err := c.Client.Do(ctx, http.MethodGet, "/v1/cluster/predecessors", nil, &predecessors)
	problem, isProblem := errors.AsType[*client.Problem](err)
	isOlderRelease := isProblem && problem.Status == http.StatusNotFound
	if err != nil && !isOlderRelease {
		return fmt.Errorf("ask whether %s continues %s: %w", now, before, err)
	}
	for _, predecessor := range predecessors.Items {
		if before == "/clusters/"+url.PathEscape(predecessor.ClusterID) {
			fmt.Fprintf(c.Log, "continuing with %s, which has replaced %s\n", now, before)
			return nil
		}
	}
	return clusterMismatchError(c.Target, before, now)
}

func clusterMismatchError(where Target, before, now string) error {
	return permanentErrorf("%s contains events from %s, but the new events are from %s: this is a different or restored cluster; start a new copy in another location", where, before, now)
}
