package store

import (
	"math"
	"slices"
)

// wideUnion is the number of posting lists above which a union is too slow to intersect, because
// each seek touches every list. A wide union is used only if there is no narrower one; otherwise
// its filter is applied row by row.
const wideUnion = 32

// MaxThrough limits the contacts (owned or followed) whose posting lists a query merges. It
// covers the most that one agent can follow. With more contacts, the filter is applied row by
// row. MaxInboxesThrough is the same limit for inboxes.
const (
	MaxThrough        = MaxFollowing
	MaxInboxesThrough = 256
)

// A Selection iterates over the conversations that match a filter, in ascending or descending
// opening order. It is single-use and not safe for concurrent use.
type Selection struct {
	state   *State
	where   Where
	unions  []*union // narrowest first; every match is in all of them
	falling bool
	at      ConversationHandle // all matches up to this handle have been returned
	end     ConversationHandle // last handle that can match; 0: no bound
	most    int
	steps   int
	done    bool
	rows    unpacker
}

// maxThreads limits the posting lists used for a contact filter.
const maxThreads = 2 * MaxThrough

// Select returns the conversations that match w, starting after the given handle. To start at
// the beginning, pass 0, or math.MaxUint64 if falling. After planning, the selection makes about
// most index lookups and row reads, but always enough to make progress.
func Select(s *State, w Where, after ConversationHandle, falling bool, most int) *Selection {
	x := &Selection{state: s, where: w, falling: falling, at: after}
	x.bound()
	x.unions = x.plan()
	ahead := 1 // minimum steps needed to make progress
	for _, w := range x.unions {
		ahead += len(w.lists) + 1
	}
	x.most = x.steps + max(most, ahead)
	return x
}

// Next returns the next match, or false at the end or when the step budget is spent.
func (x *Selection) Next() (Conversation, bool) {
	for !x.done {
		at, found, ended := intersect(x.unions, x.at, x.falling, &x.steps, x.most)
		x.at = at
		if ended || x.end != 0 && behind(at, x.end, x.falling) {
			x.done = true
			break
		}
		if !found {
			break
		}
		x.steps++
		if row := x.rows.find(x.state.Conversations, at); row != nil && x.where.Keeps(x.state, row) {
			return *row, true
		}
	}
	return Conversation{}, false
}

// Cut reports whether the step budget ran out. If so, there may be more matches after At.
func (x *Selection) Cut() bool { return !x.done && x.steps >= x.most }

// At returns the handle after which to continue.
func (x *Selection) At() ConversationHandle { return x.at }

// Steps returns the number of index lookups and row reads so far.
func (x *Selection) Steps() int { return x.steps }

// bound converts the opening time filters to a range of handles. Handles increase with opening
// time, so a binary search replaces an index.
func (x *Selection) bound() {
	w := x.where.WhereMarked
	low, high := ConversationHandle(0), ConversationHandle(0)
	if w.OpenedFromMs > 0 {
		low = x.openedFrom(w.OpenedFromMs)
	}
	if w.OpenedBeforeMs > 0 {
		high = x.openedFrom(w.OpenedBeforeMs) - 1
		x.done = high == 0
	}
	if x.falling {
		low, high = high, low
		if low > 0 && low < math.MaxUint64 {
			x.at = min(x.at, low+1)
		}
	} else if low > 0 {
		x.at = max(x.at, low-1)
	}
	x.end = high
}

// openedFrom returns a handle, at least 1, that separates the conversations opened before ms
// from those opened at or after it.
func (x *Selection) openedFrom(ms int64) ConversationHandle {
	low, high := ConversationHandle(1), ConversationHandle(x.state.LastHandle)+1
	for low < high {
		x.steps++
		middle := low + (high-low)/2
		row, ok := First(x.state.Conversations.From(middle))
		if !ok || row.Handle >= high || row.OpenedMs >= ms {
			high = middle
		} else {
			low = row.Handle + 1
		}
	}
	return low
}

// plan chooses the unions to intersect. Every candidate is also checked against the whole
// filter, so leaving out a union affects only the cost.
func (x *Selection) plan() []*union {
	t, w := x.state.Conversations, &x.where
	var unions []*union
	add := func(lists []postingList) { unions = append(unions, unionOf(lists...)) }
	for _, tags := range w.Tags {
		add(labelPostings(t, tags))
	}
	phased := len(unions) // index of the first union that filters by phase
	if agents := w.Assignee; agents != nil && (!agents.Has(0) || len(agents) > 1) {
		add(x.assignees(agents))
	}
	if lists, few := x.throughContacts(); few {
		if len(lists) > wideUnion && len(unions) == 0 {
			return []*union{unionOf(lists...)} // wide, but limited to these contacts' conversations
		}
		unions = slices.Insert(unions, phased, unionOf(lists...))
		phased++
	}
	if w.Team != nil && !w.Team.Has(0) {
		add(shelvesOf(x, t.ByTeam, w.Team, w.accepts))
	}
	if w.Inbox != nil && len(w.Inbox) <= MaxInboxesThrough {
		add(shelvesOf(x, t.ByInbox, w.Inbox, w.accepts))
	}
	if len(unions) == phased && w.asksPhase() {
		add(shelvesOf(x, t.Marks, []uint32{MarkPhase}, w.accepts))
	}
	if w.asksTraits() {
		add(shelvesOf(x, t.Marks, []uint32{markTraits}, func(p phase) bool { return w.hasTraits(traits(p)) }))
	}
	slices.SortStableFunc(unions, func(a, b *union) int { return len(a.lists) - len(b.lists) })
	if len(unions) == 0 {
		return []*union{unionOf(allPostings(t))}
	}
	narrow := slices.IndexFunc(unions, func(w *union) bool { return len(w.lists) > wideUnion })
	if narrow < 0 {
		return unions
	}
	return unions[:max(narrow, 1)]
}

// narrow reports whether any filter can avoid a full scan.
func (x *Selection) narrow() bool {
	w := &x.where
	return w.Team != nil || w.Inbox != nil || w.Contact != nil || w.Owner != nil || w.Tags != nil ||
		w.asksPhase() || w.asksTraits() || w.OpenedFromMs+w.OpenedBeforeMs != 0
}

// assignees returns the posting lists of the agents' conversations. Agent 0 means unassigned.
func (x *Selection) assignees(agents AnyOf[AgentHandle]) []postingList {
	var lists []postingList
	if agents.Has(0) {
		agents = agents[1:]
		lists = shelvesOf(x, x.state.Conversations.Marks, []uint32{MarkPhase}, func(p phase) bool { return !p.assigned() && x.where.accepts(p) })
	}
	return append(lists, shelvesOf(x, x.state.Conversations.ByAssignee, agents, x.where.accepts)...)
}

// shelvesOf returns one posting list for each owner and each accepted phase that has
// conversations.
func shelvesOf[H ~uint32](x *Selection, index Index[PhaseKey, Conversation], owners []H, accepts func(phase) bool) []postingList {
	var lists []postingList
	for _, owner := range owners {
		for from := (PhaseKey{Owner: uint32(owner)}); ; {
			x.steps++
			key, ok := index.Next(from)
			if !ok || key.Owner != uint32(owner) {
				break
			}
			if accepts(key.Phase) {
				lists = append(lists, shelfPostings(index, key.Owner, key.Phase))
			}
			if key.Phase == math.MaxUint8 {
				break
			}
			from.Phase = key.Phase + 1
		}
	}
	return lists
}

func labelPostings(t Conversations, tags []string) (lists []postingList) {
	for _, tag := range tags {
		lists = append(lists, postingsOf(t.labels, func(h ConversationHandle) label { return label{tag, h} },
			func(k label) ConversationHandle { return k.handle }))
	}
	return lists
}

// throughContacts returns the posting lists for the contact or owner filter. few is false if
// there is no such filter or it needs too many lists.
func (x *Selection) throughContacts() (lists []postingList, few bool) {
	contacts, few := x.contacts()
	if few {
		lists = x.threads(contacts)
		few = len(lists) <= maxThreads
	}
	return lists, few
}

// contacts returns the contacts that the filter names, or those of the owners that it names. few
// is false if there is no such filter or there are more than MaxThrough.
func (x *Selection) contacts() (list AnyOf[ContactHandle], few bool) {
	w := &x.where
	list = w.Contact
	if w.Owner != nil && !w.Owner.Has(0) && (list == nil || len(list) > MaxThrough) {
		list = AnyOf[ContactHandle]{}
		for _, owner := range w.Owner {
			for key := range x.state.Contacts.Owners.From(OwnerKey{Owner: owner}) {
				if key.Owner != owner || len(list) > MaxThrough {
					break
				}
				x.steps++
				list = append(list, key.Contact)
			}
		}
	}
	return list, list != nil && len(list) <= MaxThrough
}

// threads returns one posting list for each contact and each inbox that the contact has written
// to.
func (x *Selection) threads(contacts []ContactHandle) (lists []postingList) {
	index := x.state.Conversations.ByContact
	if w := &x.where; w.Status != nil && !w.Status.Has(StatusClosed) {
		index = x.state.Conversations.Live
	}
	for _, contact := range contacts {
		for inbox := InboxHandle(0); len(lists) <= maxThreads; {
			x.steps++
			key, ok := index.Next(ContactInboxKey{Contact: contact, Inbox: inbox})
			if !ok || key.Contact != contact {
				break
			}
			lists = append(lists, postingsOf(index, func(h ConversationHandle) ContactInboxKey { return ContactInboxKey{contact, key.Inbox, h} },
				func(k ContactInboxKey) ConversationHandle { return k.Handle }))
			inbox = key.Inbox + 1
		}
	}
	return lists
}
