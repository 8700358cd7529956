package fsm

import (
	"fmt"
	"math"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// An intGenerator draws numbers below n.
type intGenerator func(n int) int

// seededGenerator draws the same numbers in every run, for states too large to draw with rapid.
func seededGenerator(seed uint64) intGenerator {
	return func(n int) int {
		seed = seed*6364136223846793005 + 1442695040888963407
		return int(seed >> 33 % uint64(n))
	}
}

// fillConversations writes random conversations and owned contacts directly, bypassing commands.
func fillConversations(s *store.State, n int, draw intGenerator) {
	for range 6 {
		h := store.ContactHandle(s.NewHandle())
		s.Contacts.Put(store.Contact{Handle: h, ID: store.ContactID(fmt.Sprint("p", h)), Owner: store.AgentHandle(draw(3))})
	}
	for i := range n {
		h := store.ConversationHandle(s.NewHandle())
		s.Conversations.Put(randomConversation(s, h, int64(1000+i/3*10), draw))
		if i%4 == 0 { // overwrite the row, so that the indexes are updated
			s.Conversations.Put(randomConversation(s, h, int64(1000+i/3*10), draw))
		}
	}
}

func randomConversation(s *store.State, h store.ConversationHandle, openedMs int64, draw intGenerator) store.Conversation {
	c := store.Conversation{
		Handle: h, ID: store.ConversationID(fmt.Sprint("c", h)), Inbox: store.InboxHandle(draw(4)), Contact: store.ContactHandle(1 + draw(6)),
		Direction: store.Direction(draw(5) / 4), Status: store.ConversationStatus(draw(4)), OpenedMs: openedMs, Lead: draw(9) == 0,
	}
	if c.Assignment = (store.Assignment{State: store.AssignmentState(draw(6)), SinceMs: openedMs + int64(draw(50)), Team: store.TeamHandle(draw(4))}); c.Assignment.State == store.StateAssigned {
		c.Assignment.Assignee = store.AgentHandle(1 + draw(4))
	}
	if draw(3) == 0 {
		c.Priority = uint8(draw(4))
	}
	c.Messages = store.MessageStats{Unread: uint32(draw(3) / 2), InboundMs: openedMs + int64(draw(500))}
	for _, tag := range []string{"red", "green", "blue"} {
		if draw(4) == 0 {
			c.Tags = append(c.Tags, tag)
		}
	}
	slices.Sort(c.Tags)
	return c
}

// filters each set one field of a ConversationFilter.
var filters = map[string]func(w *store.ConversationFilter, draw intGenerator){
	"assignee": func(w *store.ConversationFilter, draw intGenerator) {
		w.Assignee = drawSubset[store.AgentHandle](draw, 0, 5)
	},
	"nobody": func(w *store.ConversationFilter, _ intGenerator) {
		w.Assignee = store.NewValueSetFilter[store.AgentHandle](0)
	},
	"team": func(w *store.ConversationFilter, draw intGenerator) {
		w.Team = drawSubset[store.TeamHandle](draw, 1, 4)
	},
	"inbox": func(w *store.ConversationFilter, draw intGenerator) {
		w.Inbox = drawSubset[store.InboxHandle](draw, 0, 4)
	},
	"contact": func(w *store.ConversationFilter, draw intGenerator) {
		w.Contact = drawSubset[store.ContactHandle](draw, 1, 7)
	},
	"owner": func(w *store.ConversationFilter, draw intGenerator) {
		w.Owner = drawSubset[store.AgentHandle](draw, 0, 3)
	},
	"status": func(w *store.ConversationFilter, draw intGenerator) {
		w.Status = drawSubset[store.ConversationStatus](draw, 0, 4)
	},
	"state": func(w *store.ConversationFilter, draw intGenerator) {
		w.State = drawSubset[store.AssignmentState](draw, 0, 6)
	},
	"tag": func(w *store.ConversationFilter, draw intGenerator) {
		w.Tags = append(w.Tags, store.NewValueSetFilter([]string{"red", "green", "blue"}[draw(3):]...))
	},
	"priority": func(w *store.ConversationFilter, draw intGenerator) { w.Priority = drawSubset[uint8](draw, 0, 4) },
	"unread": func(w *store.ConversationFilter, draw intGenerator) {
		w.Unread = store.NewValueSetFilter(uint8(draw(2)))
	},
	"outbound": func(w *store.ConversationFilter, draw intGenerator) {
		w.Outbound = store.NewValueSetFilter(uint8(draw(2)))
	},
	"lead":   func(w *store.ConversationFilter, draw intGenerator) { w.Lead = store.NewValueSetFilter(uint8(draw(2))) },
	"from":   func(w *store.ConversationFilter, draw intGenerator) { w.OpenedFromMs = int64(900 + draw(800)) },
	"before": func(w *store.ConversationFilter, draw intGenerator) { w.OpenedBeforeMs = int64(900 + draw(800)) },
}

func drawSubset[T ~uint8 | ~uint32 | ~uint64](draw intGenerator, minimum, beyond int) store.ValueSetFilter[T] {
	var list []T
	for range 1 + draw(3) {
		list = append(list, T(minimum+draw(beyond-minimum)))
	}
	return store.NewValueSetFilter(list...)
}

// filterNaively returns the matching rows by scanning every conversation, without using any index.
func filterNaively(s *store.State, w store.ConversationFilter) (list []store.Conversation) {
	has := func(asked bool, found bool) bool { return !asked || found }
	for c := range s.Conversations.All() {
		owner, _ := s.Contacts.Get(c.Contact)
		ok := has(w.Assignee != nil, slices.Contains(w.Assignee, c.Assignment.Assignee)) && has(w.Team != nil, slices.Contains(w.Team, c.Assignment.Team)) &&
			has(w.Inbox != nil, slices.Contains(w.Inbox, c.Inbox)) && has(w.Contact != nil, slices.Contains(w.Contact, c.Contact)) &&
			has(w.Owner != nil, slices.Contains(w.Owner, owner.Owner)) && has(w.Status != nil, slices.Contains(w.Status, c.Status)) &&
			has(w.State != nil, slices.Contains(w.State, c.Assignment.State)) && has(w.Priority != nil, slices.Contains(w.Priority, c.Priority)) &&
			has(w.Unread != nil, w.Unread != nil && (w.Unread[0] == 1) == (c.Messages.Unread > 0)) &&
			has(w.Outbound != nil, w.Outbound != nil && (w.Outbound[0] == 1) == (c.Direction == store.Outbound)) &&
			has(w.Lead != nil, w.Lead != nil && (w.Lead[0] == 1) == c.Lead) &&
			c.OpenedMs >= w.OpenedFromMs && has(w.OpenedBeforeMs != 0, c.OpenedMs < w.OpenedBeforeMs)
		for _, tags := range w.Tags {
			ok = ok && slices.ContainsFunc(c.Tags, func(tag string) bool { return slices.Contains(tags, tag) })
		}
		if ok {
			list = append(list, c)
		}
	}
	return list
}

// A rowReader is the interface that all selections share.
type rowReader interface {
	Next() (store.Conversation, bool)
	HitStepLimit() bool
	Steps() int
}

// readAllPages reads a selection page by page, each continuing from the previous one, until a page reaches
// the end.
func readAllPages(t interface{ Fatalf(string, ...any) }, limit int, begin func(last rowReader) rowReader) (ids []store.ConversationID) {
	var x rowReader
	for page := 0; ; page++ {
		if page > 20_000 {
			t.Fatalf("the pages do not end")
		}
		x = begin(x)
		for n := 0; ; n++ {
			if n == limit {
				break
			}
			row, ok := x.Next()
			if !ok && x.HitStepLimit() {
				break
			}
			if !ok {
				return ids
			}
			ids = append(ids, row.ID)
		}
	}
}

func idsOf(rows []store.Conversation, descending bool) (ids []store.ConversationID) {
	for _, c := range rows {
		ids = append(ids, c.ID)
	}
	if descending {
		slices.Reverse(ids)
	}
	return ids
}

func readerByOpened(s *store.State, w store.ConversationFilter, descending bool, steps int) func(rowReader) rowReader {
	return func(last rowReader) rowReader {
		at := store.ConversationHandle(0)
		if descending {
			at = math.MaxUint64
		}
		if last != nil {
			at = last.(*store.ConversationIterator).Position()
		}
		return s.SelectConversations(w, at, descending, steps)
	}
}

func readerByActivity(s *store.State, w store.ConversationFilter, descending bool, steps int) func(rowReader) rowReader {
	return func(last rowReader) rowReader {
		at := store.FirstActivityPosition
		if descending {
			at = store.LastActivityPosition
		}
		if last != nil {
			at = last.(*store.ActivityIterator).Position()
		}
		return s.SelectByActivity(w, at, descending, steps)
	}
}

func readerByUrgency(s *store.State, w store.ConversationFilter, steps int) func(rowReader) rowReader {
	return func(last rowReader) rowReader {
		priority, at := uint8(math.MaxUint8), store.ConversationHandle(0)
		if last != nil {
			priority, at = last.(*store.PriorityIterator).Position()
		}
		return s.SelectByPriority(w, priority, at, steps)
	}
}

// TestSelectionsMatchNaiveFilter checks that a selection agrees with a full scan for any filter, sort order,
// page size and step limit.
func TestSelectionsMatchNaiveFilter(t *testing.T) {
	tier.Require(t, tier.CI)
	names := sortedNames()
	rapid.Check(t, func(r *rapid.T) {
		s := store.NewState()
		draw := func(n int) int { return rapid.IntRange(0, n-1).Draw(r, "n") }
		fillConversations(s, 30+draw(60), seededGenerator(uint64(rapid.Uint32().Draw(r, "seed"))))
		for range 12 {
			var w store.ConversationFilter
			for range draw(4) {
				filters[rapid.SampledFrom(names).Draw(r, "filter")](&w, draw)
			}
			descending := draw(2) == 0
			steps, limit := 1+draw(60), 1+draw(20)
			want := filterNaively(s, w)
			if got := readAllPages(r, limit, readerByOpened(s, w, descending, steps)); !slices.Equal(got, idsOf(want, descending)) {
				r.Fatalf("%+v falling %v\ngot  %v\nwant %v", w, descending, got, idsOf(want, descending))
			}
			slices.SortFunc(want, func(a, b store.Conversation) int { return a.ActivityPosition().Compare(b.ActivityPosition()) })
			if got := readAllPages(r, limit, readerByActivity(s, w, descending, steps)); !slices.Equal(got, idsOf(want, descending)) {
				r.Fatalf("%+v by activity, falling %v\ngot  %v\nwant %v", w, descending, got, idsOf(want, descending))
			}
			slices.SortFunc(want, func(a, b store.Conversation) int {
				if a.Priority != b.Priority {
					return int(b.Priority) - int(a.Priority)
				}
				return int(a.Handle) - int(b.Handle)
			})
			if got := readAllPages(r, limit, readerByUrgency(s, w, steps)); !slices.Equal(got, idsOf(want, false)) {
				r.Fatalf("%+v by priority\ngot  %v\nwant %v", w, got, idsOf(want, false))
			}
		}
		requireSameIndexes(r, s)
	})
}

// requireSameIndexes compares the conversation indexes with those of a fresh state in which each row was
// written once.
func requireSameIndexes(r *rapid.T, s *store.State) {
	fresh := store.NewState()
	for c := range s.Conversations.All() {
		fresh.Conversations.Put(c)
	}
	formatIndexes := func(t store.Conversations) string {
		only := store.NewState()
		only.Conversations.ListIndexes, only.Conversations.ByTeam, only.Conversations.ByAssignee = t.ListIndexes, t.ByTeam, t.ByAssignee
		return dumpDerivedState(only)
	}
	if got, want := formatIndexes(s.Conversations), formatIndexes(fresh.Conversations); got != want {
		r.Fatalf("the indexes have drifted:\nkept %s\nmade %s", got, want)
	}
}

func sortedNames() (names []string) {
	for name := range filters {
		names = append(names, name)
	}
	slices.Sort(names)
	return names
}

// TestPagesScanFewRows uses 100,000 conversations. A page with any two filters fills within a few hundred
// steps if enough rows match, and no page exceeds the step limit in any sort order.
func TestPagesScanFewRows(t *testing.T) {
	tier.Require(t, tier.All)
	s := store.NewState()
	fillConversations(s, 100_000, seededGenerator(7))
	const limit, maximum, slack = 50, 10_000, 2_000 // slack is for choosing the indexes
	names := sortedNames()
	for i, one := range names {
		for _, other := range names[i:] {
			var w store.ConversationFilter
			filters[one](&w, seededGenerator(uint64(i)))
			filters[other](&w, seededGenerator(uint64(i)+99))
			for order, begin := range map[string]func(rowReader) rowReader{"-opened_at": readerByOpened(s, w, true, maximum), "-activity": readerByActivity(s, w, true, maximum), "-priority": readerByUrgency(s, w, maximum)} {
				x, n := begin(nil), 0
				for n < limit {
					if _, ok := x.Next(); !ok {
						break
					}
					n++
				}
				bound := limit * 60
				if order == "-activity" {
					bound = 3 * maximum // it may sort a few thousand
				}
				if order == "-priority" || n < limit && !x.HitStepLimit() {
					bound = maximum
				}
				if x.Steps() > bound+slack || n < limit && x.HitStepLimit() {
					t.Errorf("%s and %s by %s: %d rows after %d steps, cut %v", one, other, order, n, x.Steps(), x.HitStepLimit())
				}
			}
		}
	}
}

// TestPagesOfDisjointFilters covers the worst case: two filters that match alternating rows. Each page stops
// at the step limit, and the next one continues.
func TestPagesOfDisjointFilters(t *testing.T) {
	s := store.NewState()
	const n, limit = 20_000, 1000
	for i := range n {
		c := store.Conversation{Handle: store.ConversationHandle(s.NewHandle()), Tags: []string{[]string{"even", "odd"}[i%2]}}
		c.ID = store.ConversationID(fmt.Sprint("c", c.Handle))
		s.Conversations.Put(c)
	}
	w := store.ConversationFilter{Tags: []store.ValueSetFilter[string]{store.NewValueSetFilter("even"), store.NewValueSetFilter("odd")}}
	looked, count := 0, 0
	begin := readerByOpened(s, w, false, limit)
	if got := readAllPages(t, 10, func(last rowReader) rowReader {
		x := begin(last)
		if last != nil {
			looked = max(looked, last.Steps())
			count++
		}
		return x
	}); len(got) > 0 || looked > limit+10 || count < n/limit-2 {
		t.Errorf("%d rows in %d pages of up to %d steps", len(got), count, looked)
	}
}

// stateWithRareRows fills a state with n conversations of two kinds: the first few are rare, all
// others common. Each has a contact of its own.
func stateWithRareRows(n, few int, rare, common func(*store.Conversation)) *store.State {
	s := store.NewState()
	for i := range n {
		c := store.Conversation{Handle: store.ConversationHandle(s.NewHandle()), Inbox: 1, OpenedMs: int64(1000 + i)}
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

// rareRowCases are filters that match only a few conversations, which are also the oldest.
var rareRowCases = map[string]struct {
	rare, common func(*store.Conversation)
	where        store.ConversationFilter
}{
	"open":       {makeCurrent, makeClosed, store.ConversationFilter{Status: store.NewValueSetFilter(store.StatusOpen)}},
	"closed":     {makeClosed, makeCurrent, store.ConversationFilter{Status: store.NewValueSetFilter(store.StatusClosed)}},
	"not open":   {makeClosed, makeCurrent, store.ConversationFilter{Status: store.NewValueSetFilter(store.StatusClosed, store.StatusPending, store.StatusSnoozed)}},
	"snoozed":    {func(c *store.Conversation) { c.Status = store.StatusSnoozed }, makeCurrent, store.ConversationFilter{Status: store.NewValueSetFilter(store.StatusSnoozed)}},
	"waiting":    {makeQueued, makeClosed, store.ConversationFilter{State: store.NewValueSetFilter(store.StateWaiting)}},
	"assigned":   {makeCurrent, makeQueued, store.ConversationFilter{State: store.NewValueSetFilter(store.StateAssigned)}},
	"nobody's":   {makeQueued, makeClosed, store.ConversationFilter{Assignee: store.NewValueSetFilter[store.AgentHandle](0)}},
	"somebody's": {func(c *store.Conversation) { makeClosed(c); c.Assignment.Assignee = 2 }, makeClosed, store.ConversationFilter{Assignee: store.NewValueSetFilter[store.AgentHandle](2)}},
	"team":       {func(c *store.Conversation) { makeClosed(c); c.Assignment.Team = 2 }, makeClosed, store.ConversationFilter{Team: store.NewValueSetFilter[store.TeamHandle](2)}},
	"inbox":      {func(c *store.Conversation) { c.Inbox = 2 }, makeClosed, store.ConversationFilter{Inbox: store.NewValueSetFilter[store.InboxHandle](2)}},
	"contact":    {makeClosed, makeClosed, store.ConversationFilter{Contact: store.NewValueSetFilter[store.ContactHandle](1, 2, 3, 4, 5, 6)}},
	"owner":      {makeClosed, makeClosed, store.ConversationFilter{Owner: store.NewValueSetFilter[store.AgentHandle](9)}},
	"tag":        {func(c *store.Conversation) { c.Tags = []string{"vip"} }, makeClosed, store.ConversationFilter{Tags: []store.ValueSetFilter[string]{store.NewValueSetFilter("vip")}}},
	"urgent":     {func(c *store.Conversation) { c.Priority = 9 }, makeClosed, store.ConversationFilter{Priority: store.NewValueSetFilter[uint8](9)}},
	"not urgent": {func(c *store.Conversation) { c.Priority = 0 }, func(c *store.Conversation) { makeClosed(c); c.Priority = 9 }, store.ConversationFilter{Priority: store.NewValueSetFilter[uint8](0)}},
	"unread":     {func(c *store.Conversation) { c.Messages.Unread = 1 }, makeClosed, store.ConversationFilter{FlagFilter: store.FlagFilter{Unread: store.NewValueSetFilter[uint8](1)}}},
	"read":       {func(c *store.Conversation) { c.Messages.Unread = 0 }, func(c *store.Conversation) { c.Messages.Unread = 2 }, store.ConversationFilter{FlagFilter: store.FlagFilter{Unread: store.NewValueSetFilter[uint8](0)}}},
	"outbound":   {func(c *store.Conversation) { c.Direction = store.Outbound }, makeClosed, store.ConversationFilter{FlagFilter: store.FlagFilter{Outbound: store.NewValueSetFilter[uint8](1)}}},
	"inbound":    {func(c *store.Conversation) { c.Direction = store.Inbound }, func(c *store.Conversation) { c.Direction = store.Outbound }, store.ConversationFilter{FlagFilter: store.FlagFilter{Outbound: store.NewValueSetFilter[uint8](0)}}},
	"leads":      {func(c *store.Conversation) { c.Lead = true }, makeClosed, store.ConversationFilter{FlagFilter: store.FlagFilter{Lead: store.NewValueSetFilter[uint8](1)}}},
	"no leads":   {func(c *store.Conversation) { c.Lead = false }, func(c *store.Conversation) { c.Lead = true }, store.ConversationFilter{FlagFilter: store.FlagFilter{Lead: store.NewValueSetFilter[uint8](0)}}},
	"old":        {makeClosed, makeClosed, store.ConversationFilter{FlagFilter: store.FlagFilter{OpenedBeforeMs: 1006}}},

	// The built-in views that combine several filters.
	"unassigned": {makeQueued, makeClosed, store.ConversationFilter{Assignee: store.NewValueSetFilter[store.AgentHandle](0), Status: store.NewValueSetFilter(store.StatusOpen), State: store.NewValueSetFilter(store.StateWaiting, store.StateHeld, store.StateManual)}},
	"replies": {func(c *store.Conversation) { c.Direction, c.Assignment.State = store.Outbound, store.StateOutbound }, makeClosed,
		store.ConversationFilter{Status: store.NewValueSetFilter(store.StatusOpen), State: store.NewValueSetFilter(store.StateOutbound)}},
	"held": {func(c *store.Conversation) { makeQueued(c); c.Assignment.State = store.StateHeld }, makeClosed, store.ConversationFilter{Status: store.NewValueSetFilter(store.StatusOpen), State: store.NewValueSetFilter(store.StateHeld)}},
	"following": {makeCurrent, makeCurrent, store.ConversationFilter{Contact: store.NewValueSetFilter[store.ContactHandle](1, 2, 3, 4, 5, 6, 7, 8, 9),
		Status: store.NewValueSetFilter(store.StatusOpen, store.StatusPending, store.StatusSnoozed)}},
	"following much": {makeCurrent, makeCurrent, store.ConversationFilter{Contact: contactsUpTo(300), Status: store.NewValueSetFilter(store.StatusOpen), FlagFilter: store.FlagFilter{OpenedBeforeMs: 1006}}},
}

func contactsUpTo(n store.ContactHandle) store.ValueSetFilter[store.ContactHandle] {
	list := store.ValueSetFilter[store.ContactHandle]{}
	for h := range n {
		list = append(list, h+1)
	}
	return list
}

// TestRareRowsAreFoundByIndex checks that for any single filter or built-in view, the first page holds every
// match after a few steps in every sort order. This includes values that are rare here but common in other
// deployments.
func TestRareRowsAreFoundByIndex(t *testing.T) {
	tier.Require(t, tier.All)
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
			if n != len(want) || x.HitStepLimit() || x.Steps() > looks {
				t.Errorf("%s by %s: %d of %d after %d steps, cut %v", name, order, n, len(want), x.Steps(), x.HitStepLimit())
			}
		}
	}
}

// TestLargeSelectionsUseActivityIndex has too many unassigned conversations to sort, yet they are a small
// share of all rows. A page sorted by activity must still fill.
func TestLargeSelectionsUseActivityIndex(t *testing.T) {
	s := stateWithRareRows(30_000, store.MaxCollected+500, makeQueued, makeClosed)
	r := rareRowCases["unassigned"]
	for _, w := range []store.ConversationFilter{r.where, {State: r.where.State, Status: r.where.Status}} {
		x, n := s.SelectByActivity(w, store.LastActivityPosition, true, 10_000), 0
		for n < 200 {
			if _, ok := x.Next(); !ok {
				break
			}
			n++
		}
		if n < 200 || x.Collected != nil {
			t.Errorf("%d rows after %d steps, cut %v", n, x.Steps(), x.HitStepLimit())
		}
	}
}
