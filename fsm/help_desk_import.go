package fsm

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// A DeskImport is the running or latest import of a help desk's open conversations. The leader
// reads them page by page, and a new leader resumes at Page.
type DeskImport struct {
	Run      uint64 `cbor:"1,keyasint"`           // Seq of the command that started it
	Preview  bool   `cbor:"2,keyasint,omitempty"` // a dry run that only counts
	ShareOut bool   `cbor:"3,keyasint,omitempty"` // route conversations that are unassigned at the help desk
	BeganMs  int64  `cbor:"4,keyasint"`
	EndedMs  int64  `cbor:"5,keyasint,omitempty"` // 0: still running
	Stopped  bool   `cbor:"6,keyasint,omitempty"` // stopped early
	Page     string `cbor:"7,keyasint,omitempty"` // the help desk's page token; "": the first page

	Counts ImportCounts `cbor:"8,keyasint,omitzero"`
	Shares []DeskShare  `cbor:"9,keyasint,omitempty"`  // sorted by agent; copy on write
	Detail string       `cbor:"10,keyasint,omitempty"` // why the last conversation was rejected, or why the import stopped

	NewAgents []string `cbor:"155,keyasint,omitempty" since:"8"` // see ImportDesk
}

// ImportCounts counts conversations by ImportFate.
type ImportCounts struct {
	// Conversations that were new to the cluster.
	Opened uint32 `json:"opened" cbor:"1,keyasint,omitempty"`
	// Existing conversations that went to their help desk assignee.
	Given uint32 `json:"given" cbor:"2,keyasint,omitempty"`
	// Existing conversations that were left unchanged.
	Kept uint32 `json:"kept" cbor:"3,keyasint,omitempty"`
	// Unassigned conversations that were skipped until the customer writes.
	Left uint32 `json:"left" cbor:"4,keyasint,omitempty"`
	// Conversations that were rejected, for example because the customer is blocked.
	Refused uint32 `json:"refused" cbor:"5,keyasint,omitempty"`
}

// Count adds one conversation with the given outcome.
func (c *ImportCounts) Count(fate ImportFate) {
	switch fate {
	case ImportOpens:
		c.Opened++
	case ImportGives:
		c.Given++
	case ImportKeeps:
		c.Kept++
	case ImportLeaves:
		c.Left++
	case ImportRefuses:
		c.Refused++
	}
}

func (c ImportCounts) plus(more ImportCounts) ImportCounts {
	return ImportCounts{c.Opened + more.Opened, c.Given + more.Given, c.Kept + more.Kept, c.Left + more.Left, c.Refused + more.Refused}
}

// A DeskShare is how many conversations an agent has at a help desk.
type DeskShare struct {
	Agent string `json:"agent" cbor:"1,keyasint"` // id at the help desk; "": unassigned
	// The number of the agent's conversations.
	Conversations uint32 `json:"conversations" cbor:"2,keyasint"`
}

// Importing reports whether an import is running.
func (d HelpDesk) Importing() bool { return d.Import != nil && d.Import.EndedMs == 0 }

// ImportDesk starts importing a help desk's open conversations and their assignees.
// Conversations that were imported earlier are unchanged. If an import with the same options is
// running, it continues.
type ImportDesk struct {
	// The id of the connector.
	Connector ConnectorID `json:"connector" cbor:"1,keyasint"`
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
	var check checker
	check.id("/connector", string(c.Connector))
	if len(c.NewAgents) > maxNewAgents || len(c.NewAgents) > 0 && !c.DryRun {
		check.add("/new_agents", "unexpected", "only a dry run takes new agents, at most 5,000; create the agents first")
	}
	for _, id := range c.NewAgents {
		check.text("/new_agents", id, maxDeskIDRunes)
	}
	return check.err()
}

func (ImportDesk) allowed(*Tx, Agent) bool { return false }

func (c ImportDesk) apply(tx *Tx) (Result, error) {
	connector, ok := tx.Connectors.ByID(c.Connector)
	switch {
	case !ok:
		return Result{}, reject(NotFound, "there is no connector %q", c.Connector)
	case !slices.Contains(helpDeskKinds, connector.Kind):
		return Result{}, reject(NotFound, "connector %q is a %s connector, which cannot list open conversations; use rondo import conversations", c.Connector, connector.Kind)
	case tx.Settings.Outgoing.Paused():
		return Result{}, reject(CallsPaused, "outgoing requests are paused; resume them first")
	}
	row, _ := tx.HelpDesks.Get(connector.Handle)
	row.Connector = connector.Handle
	if !row.Importing() || row.Import.Preview != c.DryRun || row.Import.ShareOut != c.ShareOut || !slices.Equal(row.Import.NewAgents, c.NewAgents) {
		row.Import = &DeskImport{Run: tx.Seq, Preview: c.DryRun, ShareOut: c.ShareOut, BeganMs: tx.NowMs, NewAgents: c.NewAgents}
		tx.HelpDesks.Put(row)
	}
	return Result{Subject: Subject{NounConnector, uint64(connector.Handle)}}, nil
}

// helpDeskKinds are the connector kinds that can list conversations.
var helpDeskKinds = []string{"chatwoot", "intercom", "zendesk"}

// StopImport stops a running import. Conversations that were already imported are kept.
type StopImport struct {
	// The id of the connector.
	Connector ConnectorID `json:"connector" cbor:"1,keyasint"`
	Detail    string      `json:"-" cbor:"2,keyasint,omitempty"` // the reason, if the cluster stopped it
}

// Check implements Command.
func (c StopImport) Check() error {
	var check checker
	check.id("/connector", string(c.Connector))
	check.text("/detail", c.Detail, MaxAttributeRunes)
	return check.err()
}

func (StopImport) allowed(*Tx, Agent) bool { return false }

func (c StopImport) apply(tx *Tx) (Result, error) {
	connector, ok := tx.Connectors.ByID(c.Connector)
	if !ok {
		return Result{}, reject(NotFound, "there is no connector %q", c.Connector)
	}
	if row, _ := tx.HelpDesks.Get(connector.Handle); row.Importing() {
		next := *row.Import
		next.EndedMs, next.Stopped, next.Detail = tx.NowMs, true, cmp.Or(c.Detail, next.Detail)
		row.Import = &next
		tx.HelpDesks.Put(row)
	}
	return Result{Subject: Subject{NounConnector, uint64(connector.Handle)}}, nil
}

// NoteImport reports the result of one page of an import, and the next page.
type NoteImport struct {
	// The id of the connector.
	Connector ConnectorID `json:"connector" cbor:"1,keyasint"`
	Run       uint64      `json:"run" cbor:"2,keyasint"`            // DeskImport.Run
	Page      string      `json:"page" cbor:"3,keyasint,omitempty"` // the page that was processed
	Next      string      `json:"next" cbor:"4,keyasint,omitempty"` // "": this was the last page
	// The outcomes of this page's conversations.
	Counts ImportCounts `json:"counts" cbor:"5,keyasint,omitzero"`
	// This page's conversations per help desk agent.
	Shares []DeskShare `json:"shares" cbor:"6,keyasint,omitempty"`
	// Why the last rejected conversation was rejected.
	Detail string `json:"detail" cbor:"7,keyasint,omitempty"`
}

const (
	maxPageRunes  = 4000 // some help desks use long page tokens
	maxPageShares = 1000
)

// Check implements Command.
func (c NoteImport) Check() error {
	var check checker
	check.id("/connector", string(c.Connector))
	check.text("/page", c.Page, maxPageRunes)
	check.text("/next", c.Next, maxPageRunes)
	check.text("/detail", c.Detail, MaxAttributeRunes)
	if len(c.Shares) > maxPageShares {
		check.add("/shares", "too_many", "%d items, but at most %d are allowed", len(c.Shares), maxPageShares)
		return check.err()
	}
	for i, s := range c.Shares {
		check.text(fmt.Sprintf("/shares/%d/agent", i), s.Agent, maxDeskIDRunes)
	}
	return check.err()
}

func (c NoteImport) apply(tx *Tx) (Result, error) {
	connector, _ := tx.Connectors.ByID(c.Connector)
	row, _ := tx.HelpDesks.Get(connector.Handle)
	if !row.Importing() || row.Import.Run != c.Run || row.Import.Page != c.Page {
		return Result{}, reject(Superseded, "another import is running for connector %q, or this page was already reported", c.Connector)
	}
	next := *row.Import
	next.Page, next.Counts, next.Shares = c.Next, next.Counts.plus(c.Counts), addShares(next.Shares, c.Shares)
	if c.Detail != "" {
		next.Detail = c.Detail
	}
	if c.Next == "" {
		next.EndedMs = tx.NowMs
	}
	row.Import = &next
	tx.HelpDesks.Put(row)
	return Result{}, nil
}

func addShares(old, more []DeskShare) []DeskShare {
	list := slices.Clone(old)
	for _, s := range more {
		at, found := slices.BinarySearchFunc(list, s.Agent, func(one DeskShare, agent string) int { return strings.Compare(one.Agent, agent) })
		switch {
		case found:
			list[at].Conversations += s.Conversations
		case len(list) < MaxDeskAgents:
			list = slices.Insert(list, at, s)
		}
	}
	return list
}
