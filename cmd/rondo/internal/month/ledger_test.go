package month

import (
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// A way is how an agent came by a conversation.
type way string

const (
	byTurn   way = "turn"
	asOwner  way = "owner" // of the contact or the account
	byHand   way = "hand"
	byReturn way = "return" // the customer came back to the agent who had them last
	byName   way = "name"   // a fallback, a rule or an escalation named the agent
)

// A receipt says that an agent got a conversation.
type receipt struct {
	at           time.Duration
	conversation store.ConversationID
	decision     store.RecordID
	team         string
	ring         string // the requirement of a turn
	from, to     store.AgentID
	way          way
	actor        string
	refunded     bool
	hadBefore    bool // the agent had it earlier, and has lost it since the customer last came back
	passedOn     bool // it left the agent before it was closed
}

// A teamOffer says that a team made an offer, which skips absent members even if nobody accepts it.
type teamOffer struct {
	at   time.Duration
	team string
}

// A ledger is the test's own record of the month. It notes each change of hands, and reads none of Rondo's
// counters, skip reasons or reports.
type ledger struct {
	receipts      []*receipt
	offers        []teamOffer
	open          map[store.ConversationID]*receipt // the conversations that are not closed; nil: nobody has it
	formerHolders map[store.ConversationID][]store.AgentHandle
	movedByHand   store.ConversationID // during assignByHand
}

// observe enters an event in the ledger, and lets people react to it.
func (c *company) observe(rec *store.Record) {
	state := c.clock.State
	c.observeWaits(rec)
	row := state.Conversations.Find(rec.Conversation)
	if row == nil {
		return
	}
	if rec.Event == store.OfferMade {
		c.offers = append(c.offers, teamOffer{c.now(), string(state.Teams.IDOf(rec.Team))})
		c.respondToOffer(state.Agents.IDOf(rec.Agent), rec.Offer)
	}
	if rec.Decision != nil {
		c.enterDecision(rec, row)
	}
	if row.Status == store.StatusClosed {
		delete(c.open, row.ID)
		delete(c.formerHolders, row.ID)
	}
}

func (c *company) enterDecision(rec *store.Record, row *store.Conversation) {
	state, d := c.clock.State, rec.Decision
	if held := c.open[row.ID]; held != nil && row.Status != store.StatusClosed {
		held.passedOn = d.Assignee != d.PreviousAssignee
	}
	c.open[row.ID] = nil
	if d.PreviousAssignee != d.Assignee {
		c.formerHolders[row.ID] = append(c.formerHolders[row.ID], d.PreviousAssignee)
	}
	if d.Assignee == 0 {
		if isLeftToClaim(row) {
			c.clearTeamInbox(row.ID)
		}
		return
	}
	r := &receipt{
		at: c.now(), conversation: row.ID, decision: rec.ID, team: string(state.Teams.IDOf(rec.Team)), ring: d.Restriction,
		from: state.Agents.IDOf(d.PreviousAssignee), to: state.Agents.IDOf(d.Assignee), way: c.wayOf(row.ID, d), actor: rec.Actor,
		hadBefore: slices.Contains(c.formerHolders[row.ID], d.Assignee),
	}
	c.receipts = append(c.receipts, r)
	c.open[row.ID] = r
	c.scheduleWork(r, 70*time.Second, func() { c.handle(r) })
}

func (c *company) wayOf(id store.ConversationID, d *store.Decision) way {
	switch {
	case id == c.movedByHand:
		return byHand
	case d.Turn:
		return byTurn
	case d.Kind == store.DecidedOwner, d.Kind == store.DecidedAccountOwner:
		return asOwner
	case d.Kind == store.DecidedLastAssignee:
		return byReturn
	default:
		return byName
	}
}

// countReceipts returns how many receipts of each agent match.
func (l *ledger) countReceipts(matches func(*receipt) bool) map[store.AgentID]int {
	counts := map[store.AgentID]int{}
	for _, r := range l.receipts {
		if matches(r) {
			counts[r.to]++
		}
	}
	return counts
}

func (r *receipt) isTurn() bool { return r.way == byTurn && !r.refunded }

// checkLedgerMatchesAssignees makes sure that no conversation changes hands without the ledger.
func checkLedgerMatchesAssignees(c *company) {
	for id, r := range c.open {
		var want store.AgentID
		if r != nil {
			want = r.to
		}
		row, _ := c.clock.State.Conversations.ByID(id)
		if got := c.clock.State.Agents.IDOf(row.Assignment.Assignee); got != want {
			c.t.Fatalf("%s: %s is with %q, want %q", timestamp(c.now()), id, got, want)
		}
	}
}
