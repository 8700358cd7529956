package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// Limits of polling cursors.
const (
	MaxPollStreams       = 32 // per connector
	MaxPollPositionRunes = 32000
)

func (tx *Tx) deletePollCursors(connector store.ConnectorHandle) {
	for _, row := range slices.Collect(tx.PollCursors.OfConnector(connector)) {
		tx.PollCursors.Remove(store.RemoteKey{Connector: connector, Remote: row.Stream})
	}
}

// PutPollCursor stores the result of polling one stream. It is a compare-and-swap, so a deposed
// leader can neither rewind the cursor nor store a position that it read with old settings.
type PutPollCursor struct {
	// The id of the connector.
	Connector store.ConnectorID `json:"connector" cbor:"1,keyasint"`
	// The revision of the connector that the poll used.
	Revision uint64 `json:"revision" cbor:"2,keyasint"`
	// The name of the stream, in the format of an id.
	Stream string `json:"stream" cbor:"3,keyasint"`
	// The version of the cursor that the poll started from, or 0 if there was none.
	Version uint64 `json:"version" cbor:"4,keyasint,omitempty"`
	// The new position, at most 32000 characters.
	Position string `json:"position" cbor:"5,keyasint,omitempty"`
	// The error code if the stream cannot be read.
	Reason string `json:"reason" cbor:"6,keyasint,omitempty"`
	// The error message.
	Detail string `json:"detail" cbor:"7,keyasint,omitempty"`
}

// Validate implements Command.
func (c PutPollCursor) Validate() error {
	var check store.Validator
	check.CheckID("/connector", string(c.Connector))
	check.CheckID("/stream", c.Stream)
	check.CheckText("/position", c.Position, MaxPollPositionRunes)
	check.CheckText("/reason", c.Reason, store.MaxIDBytes)
	check.CheckText("/detail", c.Detail, store.MaxAttributeRunes)
	return check.Err()
}

func (c PutPollCursor) apply(tx *Tx) (store.Result, error) {
	connector, ok := tx.Connectors.ByID(c.Connector)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no connector %q", c.Connector)
	}
	row := tx.PollCursors.ByStream(connector.Handle, c.Stream)
	switch {
	case connector.Revision != c.Revision || row.Version != c.Version:
		return store.Result{}, store.Reject(store.Superseded, "connector %q or its cursor changed during the poll; poll again", c.Connector)
	case row.Version == 0 && len(slices.Collect(tx.PollCursors.OfConnector(connector.Handle))) >= MaxPollStreams:
		return store.Result{}, store.Reject(store.ListFull, "a connector can poll at most %d streams", MaxPollStreams)
	}
	if row.Position != c.Position {
		row.Position, row.MovedMs = c.Position, tx.NowMs
	}
	row.Reason, row.Detail, row.FailedMs = c.Reason, c.Detail, failingSince(row.FailedMs, c.Reason, tx.NowMs)
	row.Version = tx.Seq
	tx.PollCursors.Put(row)
	return store.Result{}, nil
}
