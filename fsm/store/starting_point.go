package store

import (
	"bytes"
	"fmt"
	"iter"
	"math"
	"slices"

	"github.com/fxamacker/cbor/v2"
)

// A StartingPoint is a copy of the rows that routing works with, from which a simulation replays the
// event history. Rows are copied whole, so a new field needs no code here.
//
// Contacts and accounts are left out, because their revisions describe them. So are closed
// conversations: see ReplayDetails.Closed.
//
// Invariant: a starting point holds nothing that describes a customer, so an erasure can leave it
// alone. It is deleted with the records of its entry.
type StartingPoint struct {
	Index  uint64 `cbor:"1,keyasint" since:"10"` // it is the state after this entry
	Seq    uint64 `cbor:"2,keyasint" since:"10"`
	TimeMs int64  `cbor:"3,keyasint" since:"10"`
	Events uint64 `cbor:"4,keyasint" since:"10"` // as in Meta

	// End is the position after the newest record.
	End RecordPosition `cbor:"5,keyasint" since:"10"`
	// Rows are in the format of a snapshot. They are empty if there were more than MaxStartingPointRows.
	Rows []byte `cbor:"6,keyasint,omitempty" since:"10"`
}

// MaxStartingPointRows limits a starting point, which one entry must write.
const MaxStartingPointRows = 30_000

// ReplayDetails holds what a simulation needs to know about a record besides its event.
type ReplayDetails struct {
	// Options is the command without its subject and free text, unless the records tell all of it.
	Options cbor.RawMessage `cbor:"1,keyasint,omitempty" since:"10"`
	// Subject is the command's conversation, unless that is the record's.
	Subject ConversationHandle `cbor:"2,keyasint,omitempty" since:"10"`
	// Closed is the conversation's row before the record, if it has been closed since before the newest
	// starting point. See RoutingRow.
	Closed cbor.RawMessage `cbor:"3,keyasint,omitempty" since:"10"`
	// DefersServing is set if the command left the queues to a later change of its change set.
	DefersServing bool `cbor:"4,keyasint,omitempty" since:"13"`
}

// RoutingRow returns c without the fields that an erasure or retention must be able to delete.
func (c Conversation) RoutingRow() Conversation {
	c.ID, c.Tags, c.Attributes, c.Assignment.Company = "", nil, nil, nil
	return c
}

// NewStartingPoint returns the starting point for the present state.
func (s *State) NewStartingPoint() StartingPoint {
	p := StartingPoint{Index: s.Index, Seq: s.Seq, TimeMs: s.NowMs, Events: s.Events, End: s.Records.end()}
	room := MaxStartingPointRows - s.Agents.Len() - s.Groups.Len() - s.Teams.Len() - s.Inboxes.Len() - s.Schedules.Len() - s.Rules.Len() -
		s.Members.Len() - s.FormerMembers.Len() - s.Cursors.Len() - s.Credits.Len() - s.Runs.Len() - s.Jobs.Len()
	timers := collectRows(&room, s.Timers.All(), func(t *Timer) bool { return t.Kind.affectsRouting() })
	conversations := collectRows(&room, s.unclosedConversations(), func(c *Conversation) bool { *c = c.RoutingRow(); return true })
	if room < 0 {
		return p
	}
	var offers []Offer
	for _, c := range conversations {
		if offer, open := s.Offers.OpenOfferOfConversation(c.Handle); open {
			offers = append(offers, offer)
		}
	}
	agents := slices.Collect(s.Agents.All())
	for i := range agents {
		agents[i].Email, agents[i].Calendar, agents[i].Leave = "", nil, nil
	}
	teams := slices.Collect(s.Teams.All())
	for i := range teams {
		teams[i].Calendar = nil
	}

	var rows bytes.Buffer
	out := NewSnapshotWriter(&rows)
	out.WriteValue(Meta{FeatureLevel: s.FeatureLevel, LeaseGraceMs: s.LeaseGraceMs, Settings: s.Settings})
	WriteRows(&out, "agents", len(agents), slices.Values(agents))
	WriteRows(&out, "groups", s.Groups.Len(), s.Groups.All())
	WriteRows(&out, "teams", len(teams), slices.Values(teams))
	WriteRows(&out, "members", s.Members.Len(), s.Members.All())
	WriteRows(&out, "former_members", s.FormerMembers.Len(), s.FormerMembers.All())
	WriteRows(&out, "cursors", s.Cursors.Len(), s.Cursors.All())
	WriteRows(&out, "credits", s.Credits.Len(), s.Credits.All())
	WriteRows(&out, "inboxes", s.Inboxes.Len(), s.Inboxes.All())
	WriteRows(&out, "queues", s.Queues.Len(), s.Queues.All())
	WriteRows(&out, "timers", len(timers), slices.Values(timers))
	WriteRows(&out, "chores", s.Jobs.Len(), s.Jobs.All())
	WriteRows(&out, "schedules", s.Schedules.Len(), s.Schedules.All())
	WriteRows(&out, "rules", s.Rules.Len(), s.Rules.All())
	WriteRows(&out, "editions", s.RuleVersions.Len(), s.RuleVersions.All())
	WriteRows(&out, "runs", s.Runs.Len(), s.Runs.All())
	WriteRows(&out, "offers", len(offers), slices.Values(offers))
	if s.WaitClocks.Len() > 0 {
		WriteRows(&out, "wait_clocks", s.WaitClocks.Len(), s.WaitClocks.All())
	}
	out.WriteValue(SnapshotTable{"conversations", uint64(len(conversations))})
	for i := range conversations {
		out.WriteValue(&conversations[i])
	}
	p.Rows = bytes.Clone(Must(rows.Bytes(), out.Err))
	return p
}

// collectRows returns the rows that keep accepts, and may have changed. Each takes one from room, and it
// stops when room is negative.
func collectRows[V any](room *int, rows iter.Seq[V], keep func(*V) bool) (list []V) {
	for row := range rows {
		if *room < 0 {
			break
		}
		if keep(&row) {
			list, *room = append(list, row), *room-1
		}
	}
	return list
}

func (s *State) unclosedConversations() iter.Seq[Conversation] {
	return func(yield func(Conversation) bool) {
		selection := s.SelectConversations(ConversationFilter{Status: NewValueSetFilter(StatusOpen, StatusPending, StatusSnoozed)}, 0, false, math.MaxInt32)
		for c, ok := selection.Next(); ok && yield(c); c, ok = selection.Next() {
		}
	}
}

// affectsRouting reports whether a timer belongs in a starting point.
func (k TimerKind) affectsRouting() bool {
	return !slices.Contains([]TimerKind{TimerNotices, TimerUnfollow, TimerToken, TimerSession, TimerSignInFailures, TimerConnector, TimerUnlink, TimerAwaited,
		TimerLeave, // a replay reads its effect from the history
		TimerWebhookSecret, TimerWebhookMissed, TimerErasureSent, TimerPreview, TimerAutomaticMessage, TimerSummary, TimerRemind,
		TimerNightSummary}, k)
}

// StateAt returns a state with the rows of p, and with the event history and the counters of s, so that
// the rows' references to records hold and new handles are unused. The unclosed conversations are returned
// separately, because the caller must complete them; see RoutingRow. Like Clone, it modifies s.
func (s *State) StateAt(p StartingPoint) (then *State, unclosed []Conversation, err error) {
	then = NewState()
	then.Meta, then.Records, then.Texts, then.LastAssignees = s.Meta, s.Records.clone(), s.Texts.clone(), s.LastAssignees.clone()
	in := newSnapshotReader(bytes.NewReader(p.Rows))
	in.runAsync = func(build func()) { build() }
	var meta Meta
	in.decodeNext(&meta)
	then.NowMs, then.FeatureLevel, then.LeaseGraceMs, then.Settings = p.TimeMs, meta.FeatureLevel, meta.LeaseGraceMs, meta.Settings
	readRows(in, "agents", then.Agents.Put)
	readRows(in, "groups", then.Groups.Put)
	readRows(in, "teams", then.Teams.Put)
	readRows(in, "members", then.Members.Put)
	readRows(in, "former_members", then.FormerMembers.Put)
	readRows(in, "cursors", then.Cursors.Put)
	readRows(in, "credits", then.Credits.Put)
	readRows(in, "inboxes", then.Inboxes.Put)
	readRows(in, "queues", then.Queues.Put)
	readRows(in, "timers", then.Timers.Put)
	readRows(in, "chores", then.Jobs.Put)
	readRows(in, "schedules", then.Schedules.Put)
	readRows(in, "rules", then.Rules.Put)
	readRows(in, "editions", then.RuleVersions.Put)
	readRows(in, "runs", then.Runs.Put)
	readRows(in, "offers", then.Offers.Put)
	readRows(in, "wait_clocks", then.WaitClocks.Put)
	readRows(in, "conversations", func(c Conversation) { unclosed = append(unclosed, c) })
	if in.err != nil {
		return nil, nil, fmt.Errorf("read the %s of the starting point at entry %d: %w", in.table, p.Index, in.err)
	}
	return then.linkRecords(), unclosed, nil
}

func writeStartingPoints(out *snapshotWriter, points []StartingPoint) {
	if len(points) > 0 {
		WriteRows(out, "starting_points", len(points), slices.Values(points))
	}
}
