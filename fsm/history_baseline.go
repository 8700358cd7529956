package fsm

import (
	"cmp"
	"math"
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// A baseline copies the state of routing into the event history, so that `rondo verify` can check
// later decisions without the events before it. One is written when a cluster reaches feature level
// 7, and again often enough that retention leaves several.
//
// A baseline is written in parts of bounded size, and commands run in between. Each part is true at
// its own place in the history, and a reader follows later changes through the ordinary events.
//
// Invariant: a baseline holds handles and routing inputs, and no contact, name or free text. The
// configuration is that of the revisions in force, which are kept as long as the record.

// baselinesRetained is the number of baselines per retention period or size limit. Decisions are
// checkable from the oldest retained one.
const baselinesRetained = 8

var baselineJob = store.Job{Kind: store.JobBaseline}

// startEventBaseline starts a baseline.
func (tx *Tx) startEventBaseline() {
	tx.Baseline = store.BaselineProgress{}
	tx.startJob(baselineJob)
}

// startBaselineIfDue starts a baseline if one is due, and writes its first part ahead of the entry's
// commands. Only entries with commands call it, so that an idle cluster's history can expire.
func (tx *Tx) startBaselineIfDue() {
	if tx.Has(feature.RoutingBaselines) && isBaselineDue(tx.State) && tx.Jobs.Find(baselineJob.Key()) == nil {
		tx.startEventBaseline()
		tx.stepBaselineJob(baselineJob)
	}
}

// isBaselineDue reports whether the history has aged or grown by its share since the newest baseline,
// or since the cluster was created.
func isBaselineDue(s *store.State) bool {
	last, lifeMs := s.Baseline, int64(s.Settings.History.Days)*store.DayMs
	if last.EndedMs == 0 && !s.Deleted.HasAny() {
		last.EndedMs = s.Records.RetainedSegment(0).FirstMs
	}
	segments := cmp.Or(s.Settings.RecordBytes, store.DefaultRecordBytes) / store.SegmentBytes / baselinesRetained
	return lifeMs != 0 && s.NowMs-last.EndedMs >= lifeMs/baselinesRetained || newestSegment(s)-last.Segment > segments
}

func newestSegment(s *store.State) uint64 { return s.Deleted.Segments + uint64(len(s.Records.Full)) }

// A part of a baseline ends once it has partBytes. Its last item can be a team of maxTeamBytes, and
// the sum must fit into a segment.
const (
	partBytes    = 32 << 10
	maxTeamBytes = 160 << 10

	// What a configuration and each entry of its lists count towards a part. They are not stored in
	// the record, but are part of its event.
	configurationBytes = 128
	listedBytes        = 8
)

// baselineStages each add the first item from a handle on, and may add more while they have used less
// than room bytes. They return the handle at which to continue, or 0 at the end, and the size of what
// they added.
var baselineStages = [...]func(tx *Tx, b *store.Baseline, from uint64, room int) (next uint64, size int){
	addGroupToBaseline, addInboxToBaseline, addAgentToBaseline, addConversationsToBaseline, addTeamToBaseline,
}

// stepBaselineJob writes one part of the baseline, and leaves the next to a later entry.
func (tx *Tx) stepBaselineJob(job store.Job) (more bool) {
	if !tx.spendBudgetStep() {
		return false
	}
	at := &tx.Baseline
	part := &store.Baseline{First: at.Stage == 0 && at.Next == 0}
	for total := 0; total < partBytes && !part.Last; {
		next, size := baselineStages[at.Stage](tx, part, at.Next, partBytes-total)
		if at.Next, total = next, total+size; next == 0 {
			at.Stage++
		}
		part.Last = int(at.Stage) == len(baselineStages)
	}
	tx.beginTimerWork()
	tx.emit(store.Record{Event: store.RoutingBaseline, Baseline: part}, nil)
	if part.Last {
		*at = store.BaselineProgress{EndedMs: tx.NowMs, Segment: newestSegment(tx.State)}
		tx.Jobs.Delete(job)
	}
	return part.Last
}

func addGroupToBaseline(tx *Tx, b *store.Baseline, from uint64, _ int) (next uint64, size int) {
	row, ok := store.First(tx.Groups.From(store.GroupHandle(from)))
	if !ok {
		return 0, 0
	}
	tx.saveInitialRevision(store.ResourceRef{Kind: store.ResourceGroup, Handle: uint64(row.Handle)}, row.Revision)
	b.Groups = append(b.Groups, row.Handle)
	return uint64(row.Handle) + 1, configurationBytes + listedBytes*len(row.Members)
}

func addInboxToBaseline(tx *Tx, b *store.Baseline, from uint64, _ int) (next uint64, size int) {
	row, ok := store.First(tx.Inboxes.From(store.InboxHandle(from)))
	if !ok {
		return 0, 0
	}
	tx.saveInitialRevision(store.ResourceRef{Kind: store.ResourceInbox, Handle: uint64(row.Handle)}, row.Revision)
	b.Inboxes = append(b.Inboxes, row.Handle)
	listed := len(row.People.Access) + len(row.People.Members) + len(row.People.Excluded) + len(row.Capacity.Agents)
	return uint64(row.Handle) + 1, configurationBytes + listedBytes*listed
}

func addAgentToBaseline(tx *Tx, b *store.Baseline, from uint64, _ int) (next uint64, size int) {
	row, ok := store.First(tx.Agents.From(store.AgentHandle(from)))
	if !ok {
		return 0, 0
	}
	tx.saveInitialRevision(store.ResourceRef{Kind: store.ResourceAgent, Handle: uint64(row.Handle)}, row.Revision)
	b.Agents = append(b.Agents, store.BaselineAgent{Agent: row.Handle, Status: row.Presence.Status, SinceMs: row.Presence.SinceMs})
	if row.WrapUpMs != 0 {
		b.WrappingUp = append(b.WrappingUp, row.Handle)
	}
	return uint64(row.Handle) + 1, configurationBytes + listedBytes*(len(row.Languages)+len(row.Regions)+len(row.Skills)+len(row.SkillLevels))
}

// addConversationsToBaseline fills the part with one query, because a baseline can list millions of
// conversations.
func addConversationsToBaseline(tx *Tx, b *store.Baseline, from uint64, room int) (next uint64, size int) {
	const leastItemBytes = 20
	unclosed := store.ConversationFilter{Status: store.NewValueSetFilter(store.StatusOpen, store.StatusPending, store.StatusSnoozed)}
	selection := tx.State.SelectConversations(unclosed, store.ConversationHandle(max(from, 1)-1), false, math.MaxInt32)
	b.Conversations = slices.Grow(b.Conversations, min(room/leastItemBytes, tx.Conversations.Len()))
	var w store.CodeWriter
	for size < room {
		c, ok := selection.Next()
		if !ok {
			return 0, size
		}
		b.Conversations = append(b.Conversations, baselineOf(&c))
		next, size = uint64(c.Handle)+1, size+b.Conversations[len(b.Conversations)-1].EncodedSize(&w)
	}
	return next, size
}

func baselineOf(c *store.Conversation) store.BaselineConversation {
	at := c.Assignment
	item := store.BaselineConversation{Conversation: c.Handle, Inbox: c.Inbox, Team: at.Team, Routing: c.RoutingInputs(),
		Assignee: at.Assignee, Offered: at.Offered, GaveUp: c.TakenFrom, Asked: c.OfferedTo, AgainMs: at.NextLapMs}
	if c.Escalation != nil {
		item.Tried = c.Escalation.TriedAgents
	}
	return item
}

func addTeamToBaseline(tx *Tx, b *store.Baseline, from uint64, _ int) (next uint64, size int) {
	team, ok := store.First(tx.Teams.From(store.TeamHandle(from)))
	if !ok {
		return 0, 0
	}
	tx.saveInitialRevision(store.ResourceRef{Kind: store.ResourceTeam, Handle: uint64(team.Handle)}, team.Revision)
	item := store.BaselineTeam{Team: team.Handle, Restricted: tx.Cursors.Find(store.CursorKey{Team: team.Handle, Restriction: store.SharedRingRestriction}) != nil}
	var members []store.Member
	for seat := range tx.Members.Ring(team.Handle).After(rotation.Key{}) {
		m, _ := tx.Members.Lookup(team.Handle, store.AgentHandle(seat.Agent))
		members = append(members, m)
		item.Ring = append(item.Ring, store.BaselineMember{Agent: m.Agent, Weight: m.Weight, Skips: m.Skips, CouldBefore: m.WasEligible,
			Draining: m.Draining, Allowance: m.Allowance, AllowanceMs: m.AllowanceMs, LastTurn: m.LastTurn})
	}
	size = len(store.Encode(item))
	totals := baselineTotalsOf(tx.State, members)
	for _, total := range totals {
		size += len(store.Encode(total))
	}
	absences := baselineAbsencesOf(tx.State, team, members)
	for _, absence := range absences {
		size += len(store.Encode(absence))
	}
	whole := item
	whole.Ring = slices.Clone(item.Ring)
	if size += addRingStateToBaseline(tx.State, &whole, team, members, maxTeamBytes-size); size > maxTeamBytes || len(b.Absences)+len(absences) > store.MaxDecodedElements {
		item.Partial = true
	} else {
		item, b.Totals, b.Absences = whole, append(b.Totals, totals...), append(b.Absences, absences...)
	}
	b.Teams = append(b.Teams, item)
	return uint64(team.Handle) + 1, configurationBytes + size
}

func baselineTotalsOf(s *store.State, members []store.Member) (totals []store.BaselineTotal) {
	for _, m := range members {
		total := store.BaselineTotal{Team: m.Team, Agent: m.Agent, FromMs: m.Total.FromMs, Level: m.Total.Level, MoreSkips: m.MoreSkips}
		if CreditedTurns(s, m) > 0 {
			for credit := range s.Credits.UnspentOfTeam(m.Team) {
				if credit.Agent == m.Agent {
					total.Granted = append(total.Granted, credit.Granted)
				}
			}
		}
		if total.Level > 0 || total.MoreSkips > 0 || total.Granted != nil {
			totals = append(totals, total)
		}
	}
	return totals
}

func baselineAbsencesOf(s *store.State, team store.Team, members []store.Member) (absences []store.BaselineAbsence) {
	for _, m := range members {
		if m.MissedTurn {
			absences = append(absences, store.BaselineAbsence{Team: team.Handle, Member: store.BaselineMember{Agent: m.Agent}})
		}
	}
	for former := range s.FormerMembers.OfTeam(team.Handle) {
		m := former.Member
		absences = append(absences, store.BaselineAbsence{Team: team.Handle, LeftMs: former.LeftMs, Total: m.Total, Skips: m.PendingSkips(),
			Member: store.BaselineMember{Agent: m.Agent, Draining: m.Draining, Allowance: m.Allowance, AllowanceMs: m.AllowanceMs, GivenMs: rateLimitChargeTimes(m)}})
	}
	return absences
}

func rateLimitChargeTimes(m store.Member) (times []int64) {
	for n := range len(m.AssignmentTimes) / store.AssignmentTimeBytes {
		times = append(times, store.AssignmentTimeAt(m.AssignmentTimes, n))
	}
	return times
}

// addRingStateToBaseline adds a team's rate windows, cursors and credits, and returns their size. It stops once
// that exceeds room.
func addRingStateToBaseline(s *store.State, item *store.BaselineTeam, team store.Team, members []store.Member, room int) (size int) {
	for i, m := range members {
		if size += len(m.AssignmentTimes) / store.AssignmentTimeBytes * (store.AssignmentTimeBytes + 1); size > room {
			return size
		}
		item.Ring[i].GivenMs = rateLimitChargeTimes(m)
	}
	for row := range s.Cursors.From(store.CursorKey{Team: team.Handle}) {
		if row.Team != team.Handle || size > room {
			break
		}
		cursor := baselineCursorOf(team, row, members)
		item.Cursors, size = append(item.Cursors, cursor), size+len(store.Encode(cursor))
	}
	for row := range s.Credits.UnspentOfTeam(team.Handle) {
		if size > room {
			break
		}
		offer, open := s.Offers.OpenOfferOfAgent(row.Agent)
		credit := store.BaselineCredit{Agent: row.Agent, Seq: row.Seq, ExpiresMs: row.ExpiresMs, Refund: !row.Decision.IsZero(),
			Offered: open && offer.Team == row.Team && offer.Credit == row.Seq, Inbox: row.Inbox, Restriction: row.Restriction}
		item.Credits, size = append(item.Credits, credit), size+len(store.Encode(credit))
	}
	return size
}

// baselineCursorOf locates a cursor among the members, because readers cannot compare ranks.
func baselineCursorOf(team store.Team, row store.Cursor, members []store.Member) store.BaselineCursor {
	cursor := store.BaselineCursor{Inbox: row.Inbox, Restriction: row.Restriction, Agent: row.Agent, Slot: row.Slot.N, Slots: row.Slot.Of, Balances: row.Balances}
	for _, m := range members {
		order := m.Key().Compare(row.Key())
		if team.Rotation.Order == store.OrderLeastRecent && !store.TurnMovesMember(team, row) {
			order = cmp.Compare(m.Agent, row.Agent) // such a ring is in the order of handles
		}
		if cursor.Seated = cursor.Seated || order == 0; order < 0 {
			cursor.Before++
		}
	}
	return cursor
}
