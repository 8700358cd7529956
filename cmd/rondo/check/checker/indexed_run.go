package checker

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// Event types that the checkers look for, as the API names them.
const (
	typeOpened   = "conversation.opened"
	typeReopened = "conversation.reopened"
	typeClosed   = "conversation.closed"
	typeSnoozed  = "conversation.snoozed"
	typeAssigned = "conversation.assigned"
	typeRequeued = "conversation.requeued"
	typeReceived = "message.received"
	typePresence = "agent.presence_changed"

	typeTeam       = "team.changed"
	typeMemberGone = "team.member_removed"

	typeOffered   = "offer.made"
	typeAccepted  = "offer.accepted"
	typeDeclined  = "offer.declined"
	typeTimedOut  = "offer.timed_out"
	typeWithdrawn = "offer.withdrawn"
	typeEscalated = "conversation.escalated"
	typeRuleRan   = "rule.ran"
)

// Statuses of a conversation and error codes, as the API names them.
const (
	statusOpen    = "open"
	statusClosed  = "closed"
	statusSnoozed = "snoozed"

	codeNotFound         = "not_found"
	codeUnknownReference = "unknown_reference"
)

// eventTypesByOp maps an operation kind to the event types it can produce; each operation produces one
// such event. Operations of other kinds produce one event about their conversation.
var eventTypesByOp = map[string][]string{
	history.Open:       {typeOpened},
	history.Message:    {typeOpened, typeReceived, typeReopened},
	history.Form:       {typeOpened, typeReceived, typeReopened},
	history.Presence:   {typePresence},
	history.Offer:      {typeAccepted, typeDeclined},
	history.Member:     {typeTeam, typeMemberGone},
	history.Rule:       {"rule.paused", "rule.published", "rule.changed"},
	history.Escalation: {typeTeam},
}

// sideEffectTypes lists the event types that offers, escalations and the rule add to an operation as
// side effects.
var sideEffectTypes = []string{typeOffered, typeAccepted, typeDeclined, typeTimedOut, typeWithdrawn, typeEscalated, typeRuleRan, "conversation.tagged"}

// An indexedRun is a run with the indexes that the checkers need.
type indexedRun struct {
	*history.Run
	records        []history.Record // in log order
	ops            map[string]*history.Op
	recordsByActor map[string][]*history.Record // by actor
	rows           map[string]history.Conversation
	agents         map[string]string // final status, by agent

	versions map[string][]conversationVersion // by conversation, in log order
	commits  commitTimeline

	// Only in a drill.
	stripped  strippedHeaders
	unsettled []Outage // periods whose responses may show writes that a Recovery discarded
}

// An eventID is a parsed event id: INDEX.N.
type eventID struct{ index, n uint64 }

func (p eventID) before(other eventID) bool {
	return cmp.Or(cmp.Compare(p.index, other.index), cmp.Compare(p.n, other.n)) < 0
}

func parseEventID(id string) (p eventID, ok bool) {
	index, n, found := strings.Cut(id, ".")
	var err1, err2 error
	p.index, err1 = strconv.ParseUint(index, 10, 64)
	p.n, err2 = strconv.ParseUint(n, 10, 64)
	return p, found && err1 == nil && err2 == nil
}

// indexRun parses the dump of the first node. checkNodesConverged compares the other nodes with it.
func indexRun(run *history.Run) (*indexedRun, *Check) {
	check := &Check{Name: "readable"}
	e := &indexedRun{Run: run, ops: map[string]*history.Op{}, recordsByActor: map[string][]*history.Record{},
		rows: map[string]history.Conversation{}, agents: map[string]string{}}
	for i := range run.Ops {
		if op := &run.Ops[i]; op.Attempts.ResendOf == 0 {
			e.ops[op.Actor] = op
		}
	}
	if len(run.Nodes) == 0 {
		check.addViolation("no node could be read at the end: %v", run.End.Problems)
		return e, check
	}
	d := run.Nodes[slices.Min(sortedKeys(run.Nodes))]
	for _, line := range d.Events {
		r, err := parseEvent(line)
		if err != nil {
			check.addViolation("an event cannot be parsed: %v: %.200s", err, line)
			continue
		}
		e.records = append(e.records, r)
	}
	for i := range e.records {
		e.recordsByActor[e.records[i].Actor] = append(e.recordsByActor[e.records[i].Actor], &e.records[i])
	}
	e.versions = indexVersions(e.records)
	e.commits = newCommitTimeline(run)
	for _, line := range d.Conversations {
		var row history.Conversation
		if err := json.Unmarshal(line, &row); err != nil {
			check.addViolation("a conversation cannot be parsed: %v: %.200s", err, line)
		}
		if _, twice := e.rows[row.ID]; twice {
			check.addViolation("conversation %s is listed twice", row.ID)
		}
		e.rows[row.ID] = row
	}
	for _, line := range d.Agents {
		var row struct {
			ID       string
			Presence struct{ Status string }
		}
		if err := json.Unmarshal(line, &row); err != nil {
			check.addViolation("an agent cannot be parsed: %v: %.200s", err, line)
		}
		e.agents[row.ID] = row.Presence.Status
	}
	check.Examined = fmt.Sprintf("%d operations, %d events, %d conversations", len(run.Ops), len(e.records), len(e.rows))
	return e, check
}

func sortedKeys[V any](m map[string]V) []string {
	var keys []string
	for key := range m {
		keys = append(keys, key)
	}
	return keys
}

func parseEvent(line []byte) (history.Record, error) {
	var output struct {
		ID, Type string
		Time     time.Time
		Data     history.Record
	}
	if err := json.Unmarshal(line, &output); err != nil {
		return output.Data, err
	}
	output.Data.ID, output.Data.Type, output.Data.AtMs = output.ID, output.Type, output.Time.UnixMilli()
	return output.Data, validateEventID(output.ID)
}

func validateEventID(id string) error {
	if _, ok := parseEventID(id); !ok {
		return fmt.Errorf("%q is not an event id such as 1042.0", id)
	}
	return nil
}

// eventsCausedBy returns the events that op caused on its own subject. It omits side effects, such as the
// assignment of a waiting conversation.
func (e *indexedRun) eventsCausedBy(op *history.Op) []*history.Record {
	var list []*history.Record
	for _, r := range e.recordsByActor[op.Actor] {
		if slices.Contains(sideEffectTypes, r.Type) && op.Kind != history.Offer {
			continue
		}
		own := r.Conversation != "" && r.Conversation == cmp.Or(op.Response.Conversation, op.Subject.Conversation)
		if types, ok := eventTypesByOp[op.Kind]; ok {
			own = slices.Contains(types, r.Type)
		}
		if own {
			list = append(list, r)
		}
	}
	return list
}
