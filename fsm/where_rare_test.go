package fsm

import (
	"fmt"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// stateWithRareRows fills a state with n conversations of two kinds: the first few are rare, all
// others common. Each has a contact of its own.
func stateWithRareRows(n, few int, rare, common func(*store.Conversation)) *store.State {
	s := store.NewState()
	for i := range n {
		c := store.Conversation{Handle: store.ConversationHandle(s.Mint()), Inbox: 1, OpenedMs: int64(1000 + i)}
		c.Contact = store.ContactHandle(c.Handle)
		c.ID = store.ConversationID(fmt.Sprint("c", c.Handle))
		p := store.Contact{Handle: c.Contact, ID: store.ContactID(fmt.Sprint("p", c.Handle)), Owner: 8}
		if i < few {
			p.Owner = 9
			rare(&c)
		} else {
			common(&c)
		}
		s.Contacts.Put(p)
		s.Conversations.Put(c)
	}
	return s
}

func makeClosed(c *store.Conversation) {
	c.Status, c.ClosedMs, c.Assignment = store.StatusClosed, c.OpenedMs+5, store.Assignment{State: store.StateAssigned, Assignee: 1, Team: 1, SinceMs: c.OpenedMs}
}

func makeCurrent(c *store.Conversation) {
	c.Assignment = store.Assignment{State: store.StateAssigned, Assignee: 1, Team: 1, SinceMs: c.OpenedMs}
}

func makeQueued(c *store.Conversation) {
	c.Status, c.ClosedMs, c.Assignment = store.StatusOpen, 0, store.Assignment{State: store.StateWaiting, Team: 1, SinceMs: c.OpenedMs, QueueSeq: 1}
}

// rareRowCases are filters, each alone, of which few conversations are asked for, and all
// those the oldest.
var rareRowCases = map[string]struct {
	rare, common func(*store.Conversation)
	where        store.Where
}{
	"open":       {makeCurrent, makeClosed, store.Where{Status: store.OneOf(store.StatusOpen)}},
	"closed":     {makeClosed, makeCurrent, store.Where{Status: store.OneOf(store.StatusClosed)}},
	"not open":   {makeClosed, makeCurrent, store.Where{Status: store.OneOf(store.StatusClosed, store.StatusPending, store.StatusSnoozed)}},
	"snoozed":    {func(c *store.Conversation) { c.Status = store.StatusSnoozed }, makeCurrent, store.Where{Status: store.OneOf(store.StatusSnoozed)}},
	"waiting":    {makeQueued, makeClosed, store.Where{State: store.OneOf(store.StateWaiting)}},
	"assigned":   {makeCurrent, makeQueued, store.Where{State: store.OneOf(store.StateAssigned)}},
	"nobody's":   {makeQueued, makeClosed, store.Where{Assignee: store.OneOf[store.AgentHandle](0)}},
	"somebody's": {func(c *store.Conversation) { makeClosed(c); c.Assignment.Assignee = 2 }, makeClosed, store.Where{Assignee: store.OneOf[store.AgentHandle](2)}},
	"team":       {func(c *store.Conversation) { makeClosed(c); c.Assignment.Team = 2 }, makeClosed, store.Where{Team: store.OneOf[store.TeamHandle](2)}},
	"inbox":      {func(c *store.Conversation) { c.Inbox = 2 }, makeClosed, store.Where{Inbox: store.OneOf[store.InboxHandle](2)}},
	"contact":    {makeClosed, makeClosed, store.Where{Contact: store.OneOf[store.ContactHandle](1, 2, 3, 4, 5, 6)}},
	"owner":      {makeClosed, makeClosed, store.Where{Owner: store.OneOf[store.AgentHandle](9)}},
	"tag":        {func(c *store.Conversation) { c.Tags = []string{"vip"} }, makeClosed, store.Where{Tags: []store.AnyOf[string]{store.OneOf("vip")}}},
	"urgent":     {func(c *store.Conversation) { c.Priority = 9 }, makeClosed, store.Where{Priority: store.OneOf[uint8](9)}},
	"not urgent": {func(c *store.Conversation) { c.Priority = 0 }, func(c *store.Conversation) { makeClosed(c); c.Priority = 9 }, store.Where{Priority: store.OneOf[uint8](0)}},
	"unread":     {func(c *store.Conversation) { c.Talk.Unread = 1 }, makeClosed, store.Where{WhereMarked: store.WhereMarked{Unread: store.OneOf[uint8](1)}}},
	"read":       {func(c *store.Conversation) { c.Talk.Unread = 0 }, func(c *store.Conversation) { c.Talk.Unread = 2 }, store.Where{WhereMarked: store.WhereMarked{Unread: store.OneOf[uint8](0)}}},
	"outbound":   {func(c *store.Conversation) { c.Direction = store.Outbound }, makeClosed, store.Where{WhereMarked: store.WhereMarked{Outbound: store.OneOf[uint8](1)}}},
	"inbound":    {func(c *store.Conversation) { c.Direction = store.Inbound }, func(c *store.Conversation) { c.Direction = store.Outbound }, store.Where{WhereMarked: store.WhereMarked{Outbound: store.OneOf[uint8](0)}}},
	"leads":      {func(c *store.Conversation) { c.Lead = true }, makeClosed, store.Where{WhereMarked: store.WhereMarked{Lead: store.OneOf[uint8](1)}}},
	"no leads":   {func(c *store.Conversation) { c.Lead = false }, func(c *store.Conversation) { c.Lead = true }, store.Where{WhereMarked: store.WhereMarked{Lead: store.OneOf[uint8](0)}}},
	"old":        {makeClosed, makeClosed, store.Where{WhereMarked: store.WhereMarked{OpenedBeforeMs: 1006}}},

	// Those of the built-in views that have more than one.
	"unassigned": {makeQueued, makeClosed, store.Where{Assignee: store.OneOf[store.AgentHandle](0), Status: store.OneOf(store.StatusOpen), State: store.OneOf(store.StateWaiting, store.StateHeld, store.StateManual)}},
	"replies": {func(c *store.Conversation) { c.Direction, c.Assignment.State = store.Outbound, store.StateOutbound }, makeClosed,
		store.Where{Status: store.OneOf(store.StatusOpen), State: store.OneOf(store.StateOutbound)}},
	"held": {func(c *store.Conversation) { makeQueued(c); c.Assignment.State = store.StateHeld }, makeClosed, store.Where{Status: store.OneOf(store.StatusOpen), State: store.OneOf(store.StateHeld)}},
	"following": {makeCurrent, makeCurrent, store.Where{Contact: store.OneOf[store.ContactHandle](1, 2, 3, 4, 5, 6, 7, 8, 9),
		Status: store.OneOf(store.StatusOpen, store.StatusPending, store.StatusSnoozed)}},
	"following much": {makeCurrent, makeCurrent, store.Where{Contact: contactsUpTo(300), Status: store.OneOf(store.StatusOpen), WhereMarked: store.WhereMarked{OpenedBeforeMs: 1006}}},
}

func contactsUpTo(n store.ContactHandle) store.AnyOf[store.ContactHandle] {
	list := store.AnyOf[store.ContactHandle]{}
	for h := range n {
		list = append(list, h+1)
	}
	return list
}

// TestRareRowsAreFoundByIndex: whatever one asks for by one filter or one of the
// built-in views, the first page has it all after a few looks, in every order, also
// where it is what nearly all others are in other companies.
func TestRareRowsAreFoundByIndex(t *testing.T) {
	const rows, few, limit, enough = 15_000, 6, 10_000, 400
	for name, r := range rareRowCases {
		s := stateWithRareRows(rows, few, r.rare, r.common)
		want := filterNaively(s, r.where)
		if len(want) < few || len(want) > 10 {
			t.Fatalf("%s: there are %d", name, len(want))
		}
		for order, x := range map[string]rowReader{"opened_at": readerByOpened(s, r.where, false, limit)(nil), "-opened_at": readerByOpened(s, r.where, true, limit)(nil),
			"-activity": readerByActivity(s, r.where, true, limit)(nil), "-priority": readerByUrgency(s, r.where, limit)(nil)} {
			n := 0
			for _, ok := x.Next(); ok; _, ok = x.Next() {
				n++
			}
			looks := enough
			if len(r.where.Contact) > 100 {
				looks = 5 * len(r.where.Contact)
			}
			if n != len(want) || x.Cut() || x.Steps() > looks {
				t.Errorf("%s by %s: %d of %d after %d steps, cut %v", name, order, n, len(want), x.Steps(), x.Cut())
			}
		}
	}
}

// TestLargeSelectionsUseActivityIndex: what nobody has is too much to be sorted, and
// next to nothing of all there is. By activity a page of it is full all the same.
func TestLargeSelectionsUseActivityIndex(t *testing.T) {
	s := stateWithRareRows(30_000, store.MaxCollected+500, makeQueued, makeClosed)
	r := rareRowCases["unassigned"]
	for _, w := range []store.Where{r.where, {State: r.where.State, Status: r.where.Status}} {
		x, n := store.SelectRecent(s, w, store.LastMoment, true, 10_000), 0
		for n < 200 {
			if _, ok := x.Next(); !ok {
				break
			}
			n++
		}
		if n < 200 || x.Collected != nil {
			t.Errorf("%d rows after %d steps, cut %v", n, x.Steps(), x.Cut())
		}
	}
}
