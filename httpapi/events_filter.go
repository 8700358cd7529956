package httpapi

import (
	"cmp"
	"fmt"
	"iter"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// eventParameters are the query parameters of GET /v1/events.
var eventParameters = []string{"after", "types", "team", "inbox", "conversation", "agent", "notify", "include_details"}

// An eventFilter selects the events a client wants. Zero fields match everything.
type eventFilter struct {
	store.WantedEvents
	details      bool // assignments include names and addresses
	conversation store.ConversationHandle
	agent        store.AgentHandle
	notify       store.AgentHandle // only this agent's stream notifications
}

// newFilter parses the filters. It rejects unknown ids, because an empty stream would hide the
// mistake, and resources that p may not see.
func newFilter(v *store.State, p Principal, q query) (f eventFilter, err error) {
	if err := f.readTypes(q); err != nil {
		return f, err
	}
	if f.details, err = detailsOf(v, p, q, f.Assignments); err != nil {
		return f, err
	}
	if id, given := q["team"]; given {
		row, ok := v.Teams.ByID(store.TeamID(id))
		if f.Team = row.Handle; !ok {
			return f, unknownFilter(v, "team", "team", id)
		}
	}
	if id, given := q["inbox"]; given {
		row, ok := v.Inboxes.ByID(store.InboxID(id))
		if f.Inbox = row.Handle; !ok {
			return f, unknownFilter(v, "inbox", "inbox", id)
		}
	}
	if id, given := q["conversation"]; given {
		row, ok := fsm.EverConversationByID(v, store.ConversationID(id))
		if f.conversation = row.Handle; !ok || p.token != nil && !p.caller(v).SeesConversation(v, row) {
			return f, unknownFilter(v, "conversation", "conversation", id)
		}
	}
	if id, given := q["agent"]; given {
		row, ok := v.Agents.ByID(store.AgentID(id))
		if f.agent = row.Handle; !ok {
			return f, unknownFilter(v, "agent", "agent", id)
		}
	}
	if id, given := q["notify"]; given {
		row, ok := v.Agents.ByID(store.AgentID(id))
		if f.notify = row.Handle; !ok {
			return f, unknownFilter(v, "notify", "agent", id)
		}
		return f, mayLookAt(v, p, row)
	}
	return f, nil
}

// readTypes parses a comma-separated list of event types.
func (f *eventFilter) readTypes(q query) error {
	text, given := q["types"]
	if !given {
		return nil
	}
	for name := range strings.SplitSeq(text, ",") {
		if !f.AddType(name) {
			return invalid(inQuery("types", "unknown_value", unknownType(name)))
		}
	}
	return nil
}

// unknownType describes a name that is no event type. There are too many types to list them.
func unknownType(name string) string {
	says := fmt.Sprintf("unknown event type %q; ", clip(name))
	if near := nearestOf(name, append(store.EventNames(), store.AssignmentChanged)); near != "" {
		return says + "did you mean " + near + "? See /manual/event-types"
	}
	return says + "see /manual/event-types"
}

// detailsOf parses include_details, and checks that p may read contacts.
func detailsOf(v *store.State, p Principal, q query, assignments bool) (bool, error) {
	switch text, given := q["include_details"]; {
	case !given || text == "false":
		return false, nil
	case text != "true":
		return false, invalid(inQuery("include_details", "unknown_value", "must be true or false"))
	case !assignments:
		return false, invalid(inQuery("include_details", "ambiguous", "details are sent only with assignment.changed; add that to types, or omit include_details"))
	}
	if r := p.caller(v).Lacks("contacts.read"); r != nil {
		return false, refused(r, store.IdempotencyKey{})
	}
	return true, nil
}

// wants reports whether a record matches. The agent filter matches records about the agent, and
// decisions that assign to or from the agent.
func (f *eventFilter) wants(rec store.Record) bool {
	return f.Matches(&rec) &&
		(f.conversation == 0 || rec.Conversation == f.conversation) &&
		(f.notify == 0 || slices.ContainsFunc(rec.Notices, func(n store.Notice) bool {
			return n.Agent == f.notify && n.Channels&store.ChannelStream != 0
		})) &&
		(f.agent == 0 || rec.Agent == f.agent ||
			rec.Decision != nil && (rec.Decision.Assignee == f.agent || rec.Decision.Before == f.agent))
}

// follows returns the agent that every matching record names, or 0.
func (f *eventFilter) follows() store.AgentHandle { return cmp.Or(f.agent, f.notify) }

// agentsNamed yields the agents whose filters may match rec, possibly with duplicates.
func agentsNamed(rec store.Record) iter.Seq[store.AgentHandle] {
	return func(yield func(store.AgentHandle) bool) {
		if !yield(rec.Agent) {
			return
		}
		if rec.Decision != nil && (!yield(rec.Decision.Assignee) || !yield(rec.Decision.Before)) {
			return
		}
		for _, n := range rec.Notices {
			if !yield(n.Agent) {
				return
			}
		}
	}
}

// behind returns the first id that can follow a position.
func behind(position store.RecordID) store.RecordID {
	if position.N == math.MaxUint32 {
		return store.RecordID{Index: position.Index + 1}
	}
	position.N++
	return position
}

// showPosition is the inverse of parsePosition. The start of the history is "0.0".
func showPosition(id store.RecordID) string {
	switch {
	case id.IsZero():
		return "0.0"
	case id.N == math.MaxUint32:
		return strconv.FormatUint(id.Index, 10)
	default:
		return id.String()
	}
}

// parsePosition parses "1042.0", or "1042" for the end of entry 1042. The short form lets a
// client resume from the index of a list response.
func parsePosition(text string) (store.RecordID, error) {
	if strings.Contains(text, ".") {
		id, err := store.ParseRecordID(text)
		if err == nil && id.Index == math.MaxUint64 {
			err = store.ErrRecordID
		}
		return id, err
	}
	index, err := strconv.ParseUint(text, 10, 64)
	if err != nil || index == math.MaxUint64 {
		return store.RecordID{}, store.ErrRecordID
	}
	if index == 0 {
		return store.RecordID{}, nil
	}
	return store.RecordID{Index: index, N: math.MaxUint32}, nil
}

// A reset tells a client that it has permanently missed events, and where the stream continues.
type reset struct {
	position store.RecordID
	view     resetView
}

// resetView is a notice that events were permanently missed. Reload your data.
type resetView struct {
	// `too_old`: the events are no longer retained. `unknown`: the cluster has never reached the
	// requested position.
	Reason string  `json:"reason"`
	After  string  `json:"after"`  // The requested position.
	Oldest *string `json:"oldest"` // The id of the oldest retained event.
	Detail string  `json:"detail"`
}

const resetAdvice = "reload your data (GET /v1/conversations, /v1/agents, ...); this stream continues "

// resetTooOld returns nil if all events after position are retained.
func resetTooOld(v *store.State, position store.RecordID) *reset {
	if position.IsZero() || !v.Forgotten.Misses(position) {
		return nil
	}
	oldest := v.Records.Oldest()
	gone := "events before " + oldest.String() + " are no longer retained: " + resetAdvice + "with that event"
	if oldest.IsZero() {
		gone = "all events so far have expired: " + resetAdvice + "with new events"
	}
	return &reset{v.Forgotten.Last, resetView{"too_old", showPosition(position), orNull(oldest.String()), gone}}
}

// resetUnknown returns the reset for an id that this cluster cannot have issued.
func resetUnknown(v *store.State, asked store.RecordID) *reset {
	return &reset{v.Records.Newest(), resetView{"unknown", showPosition(asked), orNull(v.Records.Oldest().String()),
		"this cluster has never reached " + showPosition(asked) + " (is it another cluster, or was it restored from a snapshot?): " + resetAdvice + "with new events"}}
}
