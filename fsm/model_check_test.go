package fsm

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"reflect"
	"slices"

	"pgregory.net/rapid"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// An invariantChecker follows one state through its entries, and checks the invariants that hold for any
// sequence of commands.
type invariantChecker struct {
	clone   *store.State // taken before the entry
	bytes   []byte       // the clone's snapshot, or nil if clones are not checked for this entry
	indexes string

	lastRecord            store.RecordID
	lines                 map[store.TeamHandle][]store.ConversationHandle // the queues, according to the records
	queuedByAge           map[store.ConversationHandle]bool               // queued by age rather than at the end
	recordsByConversation map[store.ConversationHandle][]store.RecordID   // each conversation's records, oldest first
	fairness              map[string]map[[2]*modelMember]*turnCountDrift  // by ring
	links                 map[uint64][32]byte                             // the chain after each entry
}

// A turnCountDrift is the difference between two members' turn counts since both became eligible, with its
// minimum and maximum so far.
type turnCountDrift struct{ now, least, most int }

func newInvariantChecker() *invariantChecker {
	return &invariantChecker{
		lines: map[store.TeamHandle][]store.ConversationHandle{}, queuedByAge: map[store.ConversationHandle]bool{}, recordsByConversation: map[store.ConversationHandle][]store.RecordID{},
		fairness: map[string]map[[2]*modelMember]*turnCountDrift{}, links: map[uint64][32]byte{},
	}
}

func (w *invariantChecker) beforeEntry(t *rapid.T, s *store.State) {
	w.clone = s.Clone()
	w.bytes, w.indexes = nil, ""
	if few := 40; s.Conversations.Len() < few || s.Index%4 == 0 { // snapshots of a large state are slow
		w.bytes, w.indexes = rapidSnapshotBytes(t, w.clone), dumpDerivedState(w.clone)
	}
}

// checkAfterEntry runs all checks after the entry e at index was applied to s. d is the model after the same
// entry.
func (w *invariantChecker) checkAfterEntry(t *rapid.T, s *store.State, index uint64, e Entry, d *model) {
	if w.bytes != nil {
		w.checkClonesAndRestores(t, s, index, e)
		checkAssignmentEvents(t, w.clone, s)
	}
	w.checkRecords(t, s, index)
	if index%8 == 0 {
		w.checkHashChain(t, s)
	}
	checkQueues(t, s)
	checkTimers(t, s)
	checkHoldAlerts(t, s)
	w.checkRevisions(t, s)
	w.checkFairness(t, d)
}

func rapidSnapshotBytes(t *rapid.T, s *store.State) []byte {
	var b bytes.Buffer
	if err := s.WriteSnapshot(&b); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// checkClonesAndRestores checks that the clone taken before the entry is unchanged, and that a state restored
// from its snapshot applies the entry with a byte-identical result.
func (w *invariantChecker) checkClonesAndRestores(t *rapid.T, s *store.State, index uint64, e Entry) {
	if !bytes.Equal(rapidSnapshotBytes(t, w.clone), w.bytes) || dumpDerivedState(w.clone) != w.indexes {
		t.Fatalf("entry %d changed a clone that was made before it", index)
	}
	twin, err := store.ReadSnapshot(bytes.NewReader(w.bytes))
	if err != nil {
		t.Fatal(err)
	}
	if index%8 == 1 && !bytes.Equal(rapidSnapshotBytes(t, twin), w.bytes) {
		t.Fatalf("a snapshot changed on its way through a state, before entry %d", index)
	}
	if _, err := Apply(twin, index, e); err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(rapidSnapshotBytes(t, twin), rapidSnapshotBytes(t, s)) {
		t.Fatalf("a restored state went another way in entry %d", index)
	}
	if kept, made := dumpDerivedState(s), dumpDerivedState(twin); kept != made {
		t.Fatalf("the indexes have drifted in entry %d:\nkept  %s\nmade  %s", index, kept, made)
	}
}

// checkRecords checks that record ids strictly increase, that queue order is respected, and that each
// conversation's records link back to its opening.
func (w *invariantChecker) checkRecords(t *rapid.T, s *store.State, index uint64) {
	touched := map[store.ConversationHandle]bool{}
	n := uint32(0)
	for rec := range s.Records.From(store.RecordID{Index: index, N: 0}) {
		if rec.ID.Compare(w.lastRecord) <= 0 || rec.ID != (store.RecordID{Index: index, N: n}) || rec.TimeMs != s.NowMs || rec.Seq > s.Seq {
			t.Fatalf("record %s comes after %s: %+v", rec.ID, w.lastRecord, rec)
		}
		w.lastRecord = rec.ID
		n++
		if rec.Conversation == 0 {
			continue
		}
		touched[rec.Conversation] = true
		w.recordsByConversation[rec.Conversation] = append(w.recordsByConversation[rec.Conversation], rec.ID)
		w.checkQueueOrder(t, s, rec)
	}
	for handle := range touched {
		c, _ := s.ConversationIncludingDeleted(handle) // a turn can be refunded after retention has deleted the conversation
		var ids []store.RecordID
		for at := c.Latest; at != 0; {
			rec, ok := s.Records.At(at)
			if !ok || rec.Conversation != handle {
				t.Fatalf("position %d of %s holds %+v", at, c.ID, rec)
			}
			ids = append(ids, rec.ID)
			if _, deleted := s.Tombstones.Get(handle); !deleted && rec.Previous == 0 && at != c.Opening {
				t.Fatalf("%s was opened at %d and its records go back to %d", c.ID, c.Opening, at)
			}
			at = rec.Previous
		}
		slices.Reverse(ids)
		if !slices.Equal(ids, w.recordsByConversation[handle]) {
			t.Fatalf("the records of %s are %v, want %v", c.ID, ids, w.recordsByConversation[handle])
		}
	}
}

// checkQueueOrder rebuilds the queues from the records alone. Invariant: among conversations that the same
// agents can take, the rotation assigns the longest-waiting one, and a new arrival only if none is queued.
// People and fallbacks may remove any conversation from a queue.
func (w *invariantChecker) checkQueueOrder(t *rapid.T, s *store.State, rec store.Record) {
	if rec.Decision == nil && rec.Event != store.ConversationIsClosed {
		return
	}
	c, _ := s.Conversations.Get(rec.Conversation)
	for team, queue := range w.lines {
		w.lines[team] = slices.DeleteFunc(slices.Clone(queue), func(h store.ConversationHandle) bool { return h == rec.Conversation })
		at := slices.Index(queue, rec.Conversation)
		took := rec.Decision != nil && rec.Decision.Turn && rec.Team == team
		if !took || at < 0 && w.queuedByAge[rec.Conversation] {
			continue
		}
		if at < 0 {
			at = len(queue)
		}
		for _, earlier := range queue[:at] {
			other, _ := s.Conversations.Get(earlier)
			if rec.Decision.FallbackStep == nil && other.Inbox == c.Inbox && store.IsSameRow(other.Requires, c.Requires) && rec.Event != store.ConversationUntagged {
				t.Fatalf("record %s overtakes %s: %+v", rec.ID, other.ID, rec)
			}
		}
	}
	delete(w.queuedByAge, rec.Conversation)
	if d := rec.Decision; d == nil || d.Kind != store.DecidedWaiting || !slices.Contains(queueCauses, d.Cause) {
		return
	}
	if rec.Decision.FallbackStep != nil || rec.Event == store.ConversationUntagged {
		w.queuedByAge[rec.Conversation] = true // its position depends on its age
		return
	}
	w.lines[rec.Team] = append(w.lines[rec.Team], rec.Conversation)
}

// checkHashChain recomputes the hash chain from the packed records alone.
func (w *invariantChecker) checkHashChain(t *rapid.T, s *store.State) {
	var link [32]byte
	sum := sha256.New()
	open := uint64(0)
	seal := func() {
		if open != 0 {
			sum.Sum(link[:0])
			if known, ok := w.links[open]; ok && known != link {
				t.Fatalf("the chain after entry %d has changed", open)
			}
			w.links[open] = link
		}
	}
	for segment := range s.Records.AllSegments() {
		for data := segment.Data; len(data) > 0; {
			length, n := binary.Uvarint(data)
			framed := data[:n+int(length)]
			rec, _, err := store.UnpackRecord(framed)
			if err != nil {
				t.Fatal(err)
			}
			if rec.ID.Index != open {
				seal()
				open = rec.ID.Index
				sum.Reset()
				sum.Write(link[:])
			}
			sum.Write(framed)
			data = data[len(framed):]
		}
	}
	if seal(); link != s.Chain {
		t.Fatalf("the chain is %x, its records give %x", s.Chain, link)
	}
}

// checkQueues checks that a conversation waits only if no member is eligible or the entry ran out of steps,
// and that the queue counts are right.
func checkQueues(t *rapid.T, s *store.State) {
	waiting := map[store.TeamHandle]uint32{}
	for c := range s.Conversations.All() {
		if c.Assignment.State == store.StateWaiting {
			waiting[c.Assignment.Team]++
			if c.Status == store.StatusClosed || c.Assignment.Assignee != 0 || c.Assignment.Cause == store.CauseNone {
				t.Fatalf("%s waits: %+v", c.ID, c)
			}
		}
		if (c.Assignment.State == store.StateAssigned) != (c.Assignment.Assignee != 0) {
			t.Fatalf("%s has state %s and assignee %d", c.ID, c.Assignment.State, c.Assignment.Assignee)
		}
	}
	for q := range s.Queues.All() {
		indexed := uint32(0)
		for range s.Conversations.Queue(q.Team) {
			indexed++
		}
		if q.Waiting == 0 || q.Waiting != waiting[q.Team] || q.Waiting != indexed {
			t.Fatalf("team %d counts %d who wait, there are %d, %d in the index", q.Team, q.Waiting, waiting[q.Team], indexed)
		}
		delete(waiting, q.Team)
		due, ok := s.NextDueTime()
		if q.Unserved {
			if !ok || due != 0 {
				t.Fatalf("team %d is unserved and the next entry is due at %d, %v", q.Team, due, ok)
			}
			continue
		}
		team, _ := s.Teams.Get(q.Team)
		for c := range s.Conversations.Queue(q.Team) {
			if ch := pickNext(s, team, &c); ch.Found {
				t.Fatalf("%s waits in team %s while agent %d may be picked", c.ID, team.ID, ch.Next.Agent)
			}
		}
	}
	if len(waiting) > 0 {
		t.Fatalf("there is no queue for %v", waiting)
	}
}

// checkTimers checks that there is a timer for each pending drain allowance and each pending queue alert, and
// no other.
func checkTimers(t *rapid.T, s *store.State) {
	want := map[store.Timer]bool{}
	for m := range s.Members.All() {
		_, waits := s.Queues.Get(m.Team)
		switch {
		case m.Draining && !waits, !m.Draining && (m.Allowance != 0 || m.AllowanceMs != 0), m.Allowance > 0 && m.AllowanceMs > 0:
			t.Fatalf("a portion that cannot be: %+v", m)
		case m.AllowanceMs != 0:
			want[store.Timer{DueMs: m.AllowanceMs, Kind: store.TimerAllowance, Team: m.Team, Agent: m.Agent}] = true
		case m.Draining && m.Allowance == 0:
			t.Fatalf("nothing will ever give a portion to %+v", m)
		}
	}
	for q := range s.Queues.All() {
		if q.AlertMs != 0 {
			want[store.Timer{DueMs: q.AlertMs, Kind: store.TimerAlert, Team: q.Team}] = true
		}
	}
	for a := range s.Agents.All() {
		if a.Plan.FromMs != 0 {
			want[a.PlannedPresenceTimer()] = true
		}
		if a.Presence.UntilMs != 0 {
			want[store.Timer{DueMs: a.Presence.UntilMs, Kind: store.TimerPresenceEnd, Agent: a.Handle}] = true
		}
		if a.Presence.LeaseExpiresMs(s) != 0 {
			want[store.Timer{DueMs: a.Presence.Lease.TimerMs, Kind: store.TimerLease, Agent: a.Handle}] = true
		}
	}
	for clock := range s.WaitClocks.All() {
		if clock.DueMs != 0 {
			want[clock.Timer()] = true
		}
	}
	for c := range s.Credits.All() {
		want[c.Timer()] = true
	}
	for former := range s.FormerMembers.All() {
		want[former.Timer()] = true
	}
	for team := range s.Teams.All() {
		if _, ms, ok := nextDueFallback(s, team.Handle); ok {
			want[store.Timer{DueMs: ms, Kind: store.TimerFallback, Team: team.Handle}] = true
		}
	}
	for m := range s.Members.All() {
		if (m.SettledMs != 0) != (m.Verdict == rotation.Settling) {
			t.Fatalf("a dwell that cannot be: %+v", m)
		}
		if m.SettledMs != 0 {
			want[m.DwellTimer()] = true
		}
	}
	got := map[store.Timer]bool{}
	for timer := range s.Timers.All() {
		switch timer.Kind {
		case store.TimerRequeue, store.TimerHeld, store.TimerNotices: // see checkHoldAlerts
			continue // it expires by itself
		}
		got[timer] = true
	}
	if !reflect.DeepEqual(got, want) {
		t.Fatalf("timers:\ngot  %v\nwant %v", got, want)
	}
	first, ok := s.NextDueTime()
	for timer := range want {
		if !ok || first > timer.DueMs {
			t.Fatalf("the next entry is due at %d, %v, and a timer at %d", first, ok, timer.DueMs)
		}
	}
}

// checkRevisions checks that a changed row has the sequence number of the change as its revision, and that no
// revision decreases.
func (w *invariantChecker) checkRevisions(t *rapid.T, s *store.State) {
	judge := func(what any, before, after uint64, same bool) {
		if after < before || after > s.Seq || !same && (after == before || after <= w.clone.Seq) {
			t.Fatalf("%v went from revision %d to %d while Seq went from %d to %d (unchanged: %v)", what, before, after, w.clone.Seq, s.Seq, same)
		}
	}
	for row := range s.Conversations.All() {
		old, _ := w.clone.Conversations.Get(row.Handle)
		revision := row.Revision
		was := old.Revision
		old.Revision, row.Revision, old.Latest, row.Latest = 0, 0, 0, 0 // an appended message is not a change
		old.QueuedOwner = row.QueuedOwner                               // a copy of the contact's owner, which no response shows
		judge(row.ID, was, revision, reflect.DeepEqual(old, row))
	}
	for row := range s.Agents.All() {
		old, _ := w.clone.Agents.Get(row.Handle)
		was, revision := old.Revision, row.Revision
		for _, a := range []*store.Agent{&old, &row} { // neither a heartbeat nor a lost conversation is a change
			a.Revision, a.LatestLoss, a.Presence.Lease.ExpiresMs, a.Presence.Lease.TimerMs = 0, 0, 0, 0
		}
		judge(row.ID, was, revision, reflect.DeepEqual(row, old))
	}
	for row := range s.Teams.All() {
		old, _ := w.clone.Teams.Get(row.Handle)
		old.Unattended, row.Unattended = false, false // derived, not set by a command
		old.RetriesPaidMs, row.RetriesPaidMs = 0, 0
		judge(row.ID, old.Revision, row.Revision, reflect.DeepEqual(row, old))
	}
	for row := range s.Inboxes.All() {
		old, _ := w.clone.Inboxes.Get(row.Handle)
		judge(row.ID, old.Revision, row.Revision, reflect.DeepEqual(row, old))
	}
	for row := range s.Contacts.All() {
		old, _ := w.clone.Contacts.Get(row.Handle)
		judge(row.ID, old.Revision, row.Revision, reflect.DeepEqual(row, old))
	}
	if s.Seq < w.clone.Seq || s.NowMs < w.clone.NowMs || s.LastHandle < w.clone.LastHandle {
		t.Fatalf("something went back: %+v to %+v", w.clone.Meta, s.Meta)
	}
}

// checkFairness checks that while two members of a ring are both eligible at every turn, their turn counts
// over any interval differ by at most one.
func (w *invariantChecker) checkFairness(t *rapid.T, d *model) {
	for _, turn := range d.turns {
		if !turn.even {
			continue
		}
		pairs := map[[2]*modelMember]*turnCountDrift{}
		for _, a := range turn.eligible {
			for _, b := range turn.eligible {
				if a.agent.creationOrder >= b.agent.creationOrder {
					continue
				}
				distance := w.fairness[turn.ring][[2]*modelMember{a, b}]
				if distance == nil {
					distance = &turnCountDrift{}
				}
				switch turn.picked {
				case a:
					distance.now++
				case b:
					distance.now--
				}
				distance.least, distance.most = min(distance.least, distance.now), max(distance.most, distance.now)
				if distance.most-distance.least > 1 {
					t.Fatalf("in ring %s %s and %s have drifted apart: %+v", turn.ring, a.agent.id, b.agent.id, *distance)
				}
				pairs[[2]*modelMember{a, b}] = distance
			}
		}
		w.fairness[turn.ring] = pairs // the counts of ineligible members restart
	}
}

// notificationTimersDue returns the time of each step that expires notifications up to nowMs. The model does
// not track notifications, but their expiry uses the step budget.
func notificationTimersDue(s *store.State, nowMs int64) (dueMs []int64) {
	for timer := range s.Timers.All() {
		if timer.Kind != store.TimerNotices || timer.DueMs > nowMs {
			continue
		}
		old := 0
		for row := range s.Notifications.OfAgent(timer.Agent) {
			if row.TimeMs+NotificationLifeMs <= nowMs {
				old++
			}
		}
		dueMs = append(dueMs, timer.DueMs)
		for range old / notificationsDeletedPerStep {
			dueMs = append(dueMs, nowMs)
		}
	}
	slices.Sort(dueMs)
	return dueMs
}

// queueCauses lists the causes for which a conversation waits in a team's queue.
var queueCauses = []store.AssignmentCause{store.NoOneAvailable, store.NoMembers, store.QueueAhead, store.CauseNoAccess, store.CauseNoLanguage, store.CauseNoRegion, store.CauseNoSkill}
