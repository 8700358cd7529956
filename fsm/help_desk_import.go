package fsm

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// ImportDesk starts importing a help desk's open conversations and their assignees.
// Conversations that were imported earlier are unchanged. If an import with the same options is
// running, it continues.
type ImportDesk struct {
	// The id of the connector.
	Connector store.ConnectorID `json:"connector" cbor:"1,keyasint"`
	// Whether to only count the conversations, without importing them. The default is false.
	DryRun bool `json:"dry_run" cbor:"2,keyasint,omitempty"`
	// Whether conversations that are unassigned at the help desk are assigned by rotation. If
	// false (the default), each is picked up when its customer writes again.
	ShareOut bool `json:"share_out" cbor:"3,keyasint,omitempty"`
	// For a dry run, the help desk's ids of users who are counted as if they were agents already.
	// At most 5,000.
	NewAgents []string `json:"new_agents" cbor:"155,keyasint,omitempty" since:"8"`
}

const maxNewAgents = 5000

// Check implements Command.
func (c ImportDesk) Check() error {
	var check store.Checker
	check.ID("/connector", string(c.Connector))
	if len(c.NewAgents) > maxNewAgents || len(c.NewAgents) > 0 && !c.DryRun {
		check.Add("/new_agents", "unexpected", "only a dry run takes new agents, at most 5,000; create the agents first")
	}
	for _, id := range c.NewAgents {
		check.Text("/new_agents", id, maxDeskIDRunes)
	}
	return check.Err()
}

func (ImportDesk) isAllowed(*Tx, store.Agent) bool { return false }

func (c ImportDesk) apply(tx *Tx) (store.Result, error) {
	connector, ok := tx.Connectors.ByID(c.Connector)
	switch {
	case !ok:
		return store.Result{}, store.Reject(store.NotFound, "there is no connector %q", c.Connector)
	case !slices.Contains(helpDeskKinds, connector.Kind):
		return store.Result{}, store.Reject(store.NotFound, "connector %q is a %s connector, which cannot list open conversations; use rondo import conversations", c.Connector, connector.Kind)
	case tx.Settings.Outgoing.Paused():
		return store.Result{}, store.Reject(store.CallsPaused, "outgoing requests are paused; resume them first")
	}
	row, _ := tx.HelpDesks.Get(connector.Handle)
	row.Connector = connector.Handle
	if !row.Importing() || row.Import.Preview != c.DryRun || row.Import.ShareOut != c.ShareOut || !slices.Equal(row.Import.NewAgents, c.NewAgents) {
		row.Import = &store.DeskImport{Run: tx.Seq, Preview: c.DryRun, ShareOut: c.ShareOut, BeganMs: tx.NowMs, NewAgents: c.NewAgents}
		tx.HelpDesks.Put(row)
	}
	return store.Result{Subject: store.Subject{Noun: store.NounConnector, Handle: uint64(connector.Handle)}}, nil
}

// helpDeskKinds are the connector kinds that can list conversations.
var helpDeskKinds = []string{"chatwoot", "intercom", "zendesk"}

// StopImport stops a running import. Conversations that were already imported are kept.
type StopImport struct {
	// The id of the connector.
	Connector store.ConnectorID `json:"connector" cbor:"1,keyasint"`
	Detail    string            `json:"-" cbor:"2,keyasint,omitempty"` // the reason, if the cluster stopped it
}

// Check implements Command.
func (c StopImport) Check() error {
	var check store.Checker
	check.ID("/connector", string(c.Connector))
	check.Text("/detail", c.Detail, store.MaxAttributeRunes)
	return check.Err()
}

func (StopImport) isAllowed(*Tx, store.Agent) bool { return false }

func (c StopImport) apply(tx *Tx) (store.Result, error) {
	connector, ok := tx.Connectors.ByID(c.Connector)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no connector %q", c.Connector)
	}
	if row, _ := tx.HelpDesks.Get(connector.Handle); row.Importing() {
		next := *row.Import
		next.EndedMs, next.Stopped, next.Detail = tx.NowMs, true, cmp.Or(c.Detail, next.Detail)
		row.Import = &next
		tx.HelpDesks.Put(row)
	}
	return store.Result{Subject: store.Subject{Noun: store.NounConnector, Handle: uint64(connector.Handle)}}, nil
}

// NoteImport reports the result of one page of an import, and the next page.
type NoteImport struct {
	// The id of the connector.
	Connector store.ConnectorID `json:"connector" cbor:"1,keyasint"`
	Run       uint64            `json:"run" cbor:"2,keyasint"`            // DeskImport.Run
	Page      string            `json:"page" cbor:"3,keyasint,omitempty"` // the page that was processed
	Next      string            `json:"next" cbor:"4,keyasint,omitempty"` // "": this was the last page
	// The outcomes of this page's conversations.
	Counts store.ImportCounts `json:"counts" cbor:"5,keyasint,omitzero"`
	// This page's conversations per help desk agent.
	Shares []store.DeskShare `json:"shares" cbor:"6,keyasint,omitempty"`
	// Why the last rejected conversation was rejected.
	Detail string `json:"detail" cbor:"7,keyasint,omitempty"`
}

const (
	maxPageRunes  = 4000 // some help desks use long page tokens
	maxPageShares = 1000
)

// Check implements Command.
func (c NoteImport) Check() error {
	var check store.Checker
	check.ID("/connector", string(c.Connector))
	check.Text("/page", c.Page, maxPageRunes)
	check.Text("/next", c.Next, maxPageRunes)
	check.Text("/detail", c.Detail, store.MaxAttributeRunes)
	if len(c.Shares) > maxPageShares {
		check.Add("/shares", "too_many", "%d items, but at most %d are allowed", len(c.Shares), maxPageShares)
		return check.Err()
	}
	for i, s := range c.Shares {
		check.Text(fmt.Sprintf("/shares/%d/agent", i), s.Agent, maxDeskIDRunes)
	}
	return check.Err()
}

func (c NoteImport) apply(tx *Tx) (store.Result, error) {
	connector, _ := tx.Connectors.ByID(c.Connector)
	row, _ := tx.HelpDesks.Get(connector.Handle)
	if !row.Importing() || row.Import.Run != c.Run || row.Import.Page != c.Page {
		return store.Result{}, store.Reject(store.Superseded, "another import is running for connector %q, or this page was already reported", c.Connector)
	}
	next := *row.Import
	next.Page, next.Counts, next.Shares = c.Next, next.Counts.Plus(c.Counts), mergeDeskShares(next.Shares, c.Shares)
	if c.Detail != "" {
		next.Detail = c.Detail
	}
	if c.Next == "" {
		next.EndedMs = tx.NowMs
	}
	row.Import = &next
	tx.HelpDesks.Put(row)
	return store.Result{}, nil
}

func mergeDeskShares(old, more []store.DeskShare) []store.DeskShare {
	list := slices.Clone(old)
	for _, s := range more {
		at, found := slices.BinarySearchFunc(list, s.Agent, func(one store.DeskShare, agent string) int { return strings.Compare(one.Agent, agent) })
		switch {
		case found:
			list[at].Conversations += s.Conversations
		case len(list) < MaxDeskAgents:
			list = slices.Insert(list, at, s)
		}
	}
	return list
}
