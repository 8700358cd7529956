package leaderloop

import (
	"context"
	"errors"

	"github.com/google/uuid"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// Errors of a Cursor's writes.
var (
	// ErrCursorMoved means that another leader moved the cursor, or that the connector was
	// changed or removed. Abandon the poll and start again from the state.
	ErrCursorMoved = errors.New("the connector or its cursor changed during the poll")

	// ErrNoCursors means that the cluster runs below feature.PollCursors.
	ErrNoCursors = errors.New("polling cursors are unavailable until the upgrade is finished")
)

// A Cursor is one poll's handle on the replicated position of a connector's stream. It writes a
// log entry only when something changed, so an idle stream costs none. It is not safe for
// concurrent use.
//
// Invariant: callers commit what they have read before they call Advance. A crash in between
// repeats items and never skips one.
type Cursor struct {
	store.PollCursor
	cluster   Cluster
	connector store.Connector
}

// OpenCursor returns the cursor of a stream. Its Position is "" if the stream was never polled.
func OpenCursor(cluster Cluster, connector store.Connector, stream string) *Cursor {
	return &Cursor{cluster.Latest().PollCursors.ByStream(connector.Handle, stream), cluster, connector}
}

// Advance stores position and clears any recorded failure.
func (c *Cursor) Advance(ctx context.Context, position string) error {
	return c.Put(ctx, position, "", "")
}

// RecordFailure records why the stream cannot be read, and keeps the position.
func (c *Cursor) RecordFailure(ctx context.Context, reason, detail string) error {
	return c.Put(ctx, c.Position, reason, detail)
}

// Put stores a position together with a failure. An empty reason means success.
func (c *Cursor) Put(ctx context.Context, position, reason, detail string) error {
	detail = store.SanitizeText(detail, store.MaxAttributeRunes)
	if position == c.Position && reason == c.Reason && detail == c.Detail {
		return nil
	}
	if !c.cluster.Latest().Has(feature.PollCursors) {
		return ErrNoCursors
	}
	command := fsm.PutPollCursor{
		Connector: c.connector.ID, Revision: c.connector.Revision, Stream: c.Stream, Version: c.Version,
		Position: position, Reason: reason, Detail: detail,
	}
	rejection, err := Commit(ctx, c.cluster, fsm.NewItem(command, "system:poll", "", store.IdempotencyKey{Source: store.KeyGenerated, Text: uuid.NewString()}))
	switch {
	case err != nil:
		return err
	case rejection == nil:
	case rejection.Reason == store.Superseded || rejection.Reason == store.NotFound:
		return ErrCursorMoved
	default:
		return errors.New(rejection.Detail)
	}
	// A deposed leader's proposal is forwarded, so its own state may lag or be further ahead.
	stored := c.cluster.Latest().PollCursors.ByStream(c.connector.Handle, c.Stream)
	if stored.Position != position || stored.Reason != reason || stored.Detail != detail {
		return ErrCursorMoved
	}
	c.PollCursor = stored
	return nil
}
