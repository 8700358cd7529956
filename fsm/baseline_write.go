package fsm

import (
	"cmp"
	"math"
	"slices"

	"github.com/rondohq/rondo/rotation"
)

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
var baselineStages = [...]func(tx *Tx, b *Baseline, from uint64, room int) (next uint64, size int){
	listGroup, listInbox, listAgent, listConversations, listTeam,
}

// continueBaseline writes one part of the baseline, and leaves the next to a later entry.
func continueBaseline(tx *Tx, chore Chore) (more bool) {
	if !tx.step() {
		return false
	}
	at := &tx.Baseline
	part := &Baseline{First: at.Stage == 0 && at.Next == 0}
	for total := 0; total < partBytes && !part.Last; {
		next, size := baselineStages[at.Stage](tx, part, at.Next, partBytes-total)
		if at.Next, total = next, total+size; next == 0 {
			at.Stage++
		}
		part.Last = int(at.Stage) == len(baselineStages)
	}
	tx.asTimer()
	tx.emit(Record{Event: RoutingBaseline, Baseline: part}, nil)
	if part.Last {
		*at = BaselineProgress{EndedMs: tx.NowMs, Segment: newestSegment(tx.State)}
		tx.Chores.Delete(chore)
	}
	return part.Last
}

func listGroup(tx *Tx, b *Baseline, from uint64, _ int) (next uint64, size int) {
	row, ok := first(tx.Groups.From(GroupHandle(from)))
	if !ok {
		return 0, 0
	}
	keepFirst(tx, Subject{NounGroup, uint64(row.Handle)}, row.Revision)
	b.Groups = append(b.Groups, row.Handle)
	return uint64(row.Handle) + 1, configurationBytes + listedBytes*len(row.Members)
}

func listInbox(tx *Tx, b *Baseline, from uint64, _ int) (next uint64, size int) {
	row, ok := first(tx.Inboxes.From(InboxHandle(from)))
	if !ok {
		return 0, 0
	}
	keepFirst(tx, Subject{NounInbox, uint64(row.Handle)}, row.Revision)
	b.Inboxes = append(b.Inboxes, row.Handle)
	return uint64(row.Handle) + 1, configurationBytes + listedBytes*(len(row.People.Access)+len(row.People.Members)+len(row.Capacity.Agents))
}

func listAgent(tx *Tx, b *Baseline, from uint64, _ int) (next uint64, size int) {
	row, ok := first(tx.Agents.From(AgentHandle(from)))
	if !ok {
		return 0, 0
	}
	keepFirst(tx, Subject{NounAgent, uint64(row.Handle)}, row.Revision)
	b.Agents = append(b.Agents, BaselineAgent{Agent: row.Handle, Status: row.Presence.Status, SinceMs: row.Presence.SinceMs})
	if row.WrapUpMs != 0 {
		b.WrappingUp = append(b.WrappingUp, row.Handle)
	}
	return uint64(row.Handle) + 1, configurationBytes + listedBytes*(len(row.Languages)+len(row.Regions)+len(row.Skills)+len(row.SkillLevels))
}

// listConversations fills the part with one query, because a baseline can list millions of conversations.
func listConversations(tx *Tx, b *Baseline, from uint64, room int) (next uint64, size int) {
	const leastItemBytes = 20
	unclosed := Where{Status: OneOf(StatusOpen, StatusPending, StatusSnoozed)}
	selection := Select(tx.State, unclosed, ConversationHandle(max(from, 1)-1), false, math.MaxInt32)
	b.Conversations = slices.Grow(b.Conversations, min(room/leastItemBytes, tx.Conversations.Len()))
	var w codeWriter
	for size < room {
		c, ok := selection.Next()
		if !ok {
			return 0, size
		}
		b.Conversations = append(b.Conversations, baselineOf(&c))
		next, size = uint64(c.Handle)+1, size+encodedSize(&w, &b.Conversations[len(b.Conversations)-1])
	}
	return next, size
}

// encodedSize returns len(encode(item)), reusing the buffer of w.
func encodedSize(w *codeWriter, item *BaselineConversation) int {
	*w = codeWriter{text: w.text[:0]}
	if writeBaselineConversation(w, item); w.left {
		return len(encode(item))
	}
	return len(w.text)
}

func baselineOf(c *Conversation) BaselineConversation {
	at := c.Assignment
	item := BaselineConversation{Conversation: c.Handle, Inbox: c.Inbox, Team: at.Team, Routing: routingOf(c),
		Assignee: at.Assignee, Offered: at.Offered, GaveUp: c.GaveUp, Asked: c.Asked, AgainMs: at.AgainMs}
	if c.Escalated != nil {
		item.Tried = c.Escalated.Tried
	}
	return item
}

func listTeam(tx *Tx, b *Baseline, from uint64, _ int) (next uint64, size int) {
	team, ok := first(tx.Teams.From(TeamHandle(from)))
	if !ok {
		return 0, 0
	}
	keepFirst(tx, Subject{NounTeam, uint64(team.Handle)}, team.Revision)
	item := BaselineTeam{Team: team.Handle, Restricted: tx.Cursors.find(cursorKey{team: team.Handle, restriction: sharedRing}) != nil}
	var members []Member
	for seat := range tx.Members.Ring(team.Handle).After(rotation.Key{}) {
		m, _ := tx.Members.Of(team.Handle, AgentHandle(seat.Agent))
		members = append(members, m)
		item.Ring = append(item.Ring, BaselineMember{Agent: m.Agent, Weight: m.Weight, Skips: m.Skips, CouldBefore: m.CouldBefore,
			Draining: m.Draining, Allowance: m.Allowance, AllowanceMs: m.AllowanceMs, LastTurn: m.LastTurn})
	}
	size = len(encode(item))
	totals := totalsOf(tx.State, members)
	for _, total := range totals {
		size += len(encode(total))
	}
	whole := item
	whole.Ring = slices.Clone(item.Ring)
	if size += addRingState(tx.State, &whole, team, members, maxTeamBytes-size); size > maxTeamBytes {
		item.Partial = true
	} else {
		item, b.Totals = whole, append(b.Totals, totals...)
	}
	b.Teams = append(b.Teams, item)
	return uint64(team.Handle) + 1, configurationBytes + size
}

func totalsOf(s *State, members []Member) (totals []BaselineTotal) {
	for _, m := range members {
		total := BaselineTotal{Team: m.Team, Agent: m.Agent, FromMs: m.Total.FromMs, Level: m.Total.Level, MoreSkips: m.MoreSkips}
		if CreditedTurns(s, m) > 0 {
			for credit := range s.Credits.Of(m.Team) {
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

// addRingState adds a team's rate windows, cursors and credits, and returns their size. It stops once
// that exceeds room.
func addRingState(s *State, item *BaselineTeam, team Team, members []Member, room int) (size int) {
	for i, m := range members {
		if size += len(m.Given) / givenBytes * (givenBytes + 1); size > room {
			return size
		}
		for n := range len(m.Given) / givenBytes {
			item.Ring[i].GivenMs = append(item.Ring[i].GivenMs, givenAt(m.Given, n))
		}
	}
	for row := range s.Cursors.From(cursorKey{team: team.Handle}) {
		if row.Team != team.Handle || size > room {
			break
		}
		cursor := placeCursor(team, row, members)
		item.Cursors, size = append(item.Cursors, cursor), size+len(encode(cursor))
	}
	for row := range s.Credits.Of(team.Handle) {
		if size > room {
			break
		}
		offer, open := s.Offers.OfAgent(row.Agent)
		credit := BaselineCredit{Agent: row.Agent, Seq: row.Seq, ExpiresMs: row.ExpiresMs, Refund: !row.Decision.IsZero(),
			Offered: open && offer.Team == row.Team && offer.Credit == row.Seq, Inbox: row.Inbox, Restriction: row.Restriction}
		item.Credits, size = append(item.Credits, credit), size+len(encode(credit))
	}
	return size
}

// placeCursor locates a cursor among the members, because readers cannot compare ranks.
func placeCursor(team Team, row Cursor, members []Member) BaselineCursor {
	cursor := BaselineCursor{Inbox: row.Inbox, Restriction: row.Restriction, Agent: row.Agent, Slot: row.Slot.N, Slots: row.Slot.Of, Balances: row.Balances}
	for _, m := range members {
		order := m.key().Compare(row.key())
		if team.Rotation.Order == OrderLeastRecent && !moves(team, row) {
			order = cmp.Compare(m.Agent, row.Agent) // see circle
		}
		if cursor.Seated = cursor.Seated || order == 0; order < 0 {
			cursor.Before++
		}
	}
	return cursor
}
