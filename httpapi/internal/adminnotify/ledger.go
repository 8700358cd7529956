package adminnotify

import (
	"bytes"
	"context"
	"encoding/json"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// A ledger records what the admins have been told, and how long problems have lasted.
// It is not in the Raft log, which may accept no writes. Instead,
// followers copy the leader's, and every node saves its own if it can. A restart or a new leader therefore neither repeats
// a message nor omits the end of a problem. A lost ledger costs no more than that.
//
// A ledger is immutable once it is set.
type ledger struct {
	Reports map[string][]notifiedProblem `json:"reports,omitempty"` // by notifier and admin
	Outage  *Outage                      `json:"outage,omitempty"`

	// Unreached holds the admins whom no notifier reaches, although others are reached.
	Unreached map[store.AgentID]Outage `json:"unreached,omitempty"`

	Ages []problemAge `json:"ages,omitempty"`
}

// decodeLedger returns an empty ledger for missing or damaged data.
func decodeLedger(data []byte) *ledger {
	var l ledger
	if json.Unmarshal(data, &l) != nil {
		return &ledger{}
	}
	return &l
}

func (l *ledger) encode() []byte {
	data, _ := json.Marshal(l) // texts and times always encode
	return data
}

// swapLedger reports whether l differs from the previous ledger.
func (n *Notifier) swapLedger(l *ledger) (isChanged bool) {
	return n.noteLedgerChange(n.ledger.Swap(l), l)
}

func (n *Notifier) noteLedgerChange(before, after *ledger) (isChanged bool) {
	isChanged = !bytes.Equal(before.encode(), after.encode())
	if isChanged {
		n.ledgerChangedAt.Store(new(time.Now()))
	}
	return isChanged
}

func (n *Notifier) saveLedger() {
	data := n.ledger.Load().encode()
	if n.Save == nil || bytes.Equal(data, decodeLedger(n.Saved).encode()) {
		return
	}
	if err := n.Save(data); err != nil {
		n.api.Log.Debug("failed to save the record of the admins' notifications; will retry", "error", err)
		return
	}
	n.Saved = data
}

func (n *Notifier) copyLeadersLedger(ctx context.Context, v *store.State) {
	if v.Leader == "" || v.Leader == n.api.Self() || !HasNotifier(v) {
		return
	}
	n.copyLedger(func() ([]byte, error) { return n.api.FetchAdminLedger(ctx, v.Leader) })
}

// copyLedger keeps a ledger that the leader sends during the fetch, because the response can be older.
func (n *Notifier) copyLedger(fetch func() ([]byte, error)) {
	before := n.ledger.Load()
	data, err := fetch()
	if err != nil {
		return
	}
	if copied := decodeLedger(data); n.ledger.CompareAndSwap(before, copied) {
		n.noteLedgerChange(before, copied)
	}
	n.saveLedger()
}

// publishLedger sets the leader's ledger. It sends a change to the followers at once, because one may be about to take over.
func (n *Notifier) publishLedger(ctx context.Context, l *ledger) {
	if n.swapLedger(l) {
		n.api.SendAdminLedger(ctx, l.encode())
	}
	n.saveLedger()
}

// exchangeLedger responds to another node. Run saves a new ledger later.
func (n *Notifier) exchangeLedger(newer []byte) []byte {
	if len(newer) > 0 {
		n.swapLedger(decodeLedger(newer))
	}
	return n.ledger.Load().encode()
}
