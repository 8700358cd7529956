package fsm

import (
	"cmp"
	"fmt"

	"github.com/rondohq/rondo/fsm/store"
)

// MaxDeskAgents limits the agents stored per help desk.
const MaxDeskAgents = 5000

// NoteHelpDesk reports what the leader has learned from a help desk. The agent list and CaughtMs
// are kept if omitted.
type NoteHelpDesk struct {
	// The id of the connector.
	Connector store.ConnectorID `json:"connector" cbor:"1,keyasint"`
	Listed    bool              `json:"listed" cbor:"2,keyasint,omitempty"` // Agents is the complete list
	// The help desk's agents, at most 5000.
	Agents []store.DeskAgent `json:"agents" cbor:"3,keyasint,omitempty"`
	// The time up to which missed messages have been fetched.
	CaughtMs int64  `json:"caught_ms" cbor:"4,keyasint,omitempty"`
	Reason   string `json:"reason" cbor:"5,keyasint,omitempty"` // error code if the API cannot be called, or ""
	// The error message.
	Detail string `json:"detail" cbor:"6,keyasint,omitempty"`
}

// Check implements Command.
func (c NoteHelpDesk) Check() error {
	var check store.Checker
	check.ID("/connector", string(c.Connector))
	check.Text("/reason", c.Reason, store.MaxIDBytes)
	check.Text("/detail", c.Detail, store.MaxAttributeRunes)
	if len(c.Agents) > MaxDeskAgents {
		check.Add("/agents", "too_many", "%d items, but at most %d are allowed", len(c.Agents), MaxDeskAgents)
		return check.Err()
	}
	for i, a := range c.Agents {
		at := fmt.Sprintf("/agents/%d", i)
		check.Text(at+"/id", a.ID, maxDeskIDRunes)
		check.Text(at+"/name", a.Name, store.MaxNameRunes)
		check.Text(at+"/email", a.Email, store.MaxAddressBytes)
	}
	return check.Err()
}

// failingSince returns when calls to another system began to fail, or 0 if reason, the current
// error code, is empty. before is the previous result.
func failingSince(before int64, reason string, nowMs int64) int64 {
	if reason == "" {
		return 0
	}
	return cmp.Or(before, nowMs)
}

func (c NoteHelpDesk) apply(tx *Tx) (store.Result, error) {
	connector, ok := tx.Connectors.ByID(c.Connector)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no connector %q", c.Connector)
	}
	row, _ := tx.HelpDesks.Get(connector.Handle)
	row.Connector = connector.Handle
	if c.Listed {
		row.Agents, row.HeardMs = c.Agents, tx.NowMs
	}
	row.CaughtMs = max(row.CaughtMs, c.CaughtMs)
	row.Reason, row.Detail, row.FailedMs = c.Reason, c.Detail, failingSince(row.FailedMs, c.Reason, tx.NowMs)
	tx.HelpDesks.Put(row)
	return store.Result{}, nil
}
