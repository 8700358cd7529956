package month

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// The verdict of this file goes by what people do, and not by Rondo's statuses or marks. A customer is buried unless someone who
// can answer their request has read of it, or a supervisor has read an alert that lists it, within two of the assignee's usual
// working days. Time off does not extend that.

const (
	readWithinDays = 2
	readingStep    = 5 * time.Minute
	adminHintDelay = time.Hour
)

type customerRequest struct {
	at       time.Duration
	assignee *worker // the first; nil while there is none
	readAt   time.Duration
	isRead   bool
}

// A postOffice delivers the emails of an office to people who read them only at work.
type postOffice struct {
	customerOf map[store.ContactID]int
	requests   map[int][]*customerRequest // by customer
	summaries  map[store.AgentID][]time.Duration
	hinted     map[string]bool // the addresses of which the admins were told
}

func newPostOffice() postOffice {
	return postOffice{
		customerOf: map[store.ContactID]int{},
		requests:   map[int][]*customerRequest{},
		summaries:  map[store.AgentID][]time.Duration{},
		hinted:     map[string]bool{},
	}
}

func (o *office) requestsIn(c *store.Conversation) []*customerRequest {
	if customer, isKnown := o.customerOf[o.clock.State.Contacts.IDOf(c.Contact)]; isKnown {
		return o.requests[customer]
	}
	return nil
}

// whenRead runs read once the worker is at work, unless the message bounces.
func (o *office) whenRead(w *worker, read func()) {
	agent, _ := o.clock.State.Agents.ByID(w.id)
	if agent.Email != w.address() {
		return
	}
	var check func()
	check = func() {
		if w.isAtWork(o.now()) {
			read()
			return
		}
		o.plan(o.now().Truncate(readingStep)+readingStep, check)
	}
	o.plan(o.now(), check)
}

// deliver sends a notice as the notifier would. Support agents also watch the console.
func (o *office) deliver(rec *store.Record, notice store.Notice) {
	state := o.clock.State
	w := o.workers[state.Agents.IDOf(notice.Agent)]
	isEmail := notice.Channels&store.ChannelEmail != 0 && state.IsNoticeCurrent(*rec, notice, store.ChannelEmail, o.clock.NowMs)
	isLoss := notice.Kind == store.NoticeReassigned || notice.Kind == store.NoticeUnassigned
	if w == nil || isLoss || !isEmail && (!o.isSupport || rec.Conversation == 0) {
		return
	}
	listed := o.listRequestsOf(rec)
	o.whenRead(w, func() {
		for _, request := range listed {
			if !request.isRead {
				request.isRead, request.readAt = true, o.now()
			}
		}
		o.openLink(w)
	})
}

// listRequestsOf returns the requests of the customers whom a notice names, or of those in the list to which an alert links.
func (o *office) listRequestsOf(rec *store.Record) (listed []*customerRequest) {
	state := o.clock.State
	if c := state.Conversations.Find(rec.Conversation); c != nil {
		return o.requestsIn(c)
	}
	for _, c := range o.listWaiting() {
		listed = append(listed, o.requestsIn(&c)...)
	}
	return listed
}

func (o *office) listWaiting() (list []store.Conversation) {
	rows := o.clock.State.SelectConversations(store.FilterOfWaiting(), 0, false, 1_000_000)
	for c, found := rows.Next(); found; c, found = rows.Next() {
		list = append(list, c)
	}
	return list
}

func (o *office) openLink(w *worker) {
	state := o.clock.State
	agent, _ := state.Agents.ByID(w.id)
	if !w.opensLinks || !state.HasUnprovedAddress(&agent) {
		return
	}
	link := "http://localhost/?" + store.AddressProofParameter + "=" + state.AddressProofOf(&agent)
	o.cluster.publish()
	o.api.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, link, nil))
	if o.clock.State.HasUnprovedAddress(&agent) {
		o.t.Errorf("%s has opened a link, and the address is still unproved", w.id)
	}
}

// emailAdmin does the leader's job for a list of unproved addresses. The admin then corrects the wrong ones.
func (o *office) emailAdmin(agents []store.AgentID) {
	for _, id := range agents {
		agent, _ := o.clock.State.Agents.ByID(id)
		if o.hinted[agent.Email] {
			continue
		}
		o.hinted[agent.Email] = true
		correct := func() { o.send("PATCH", "/v1/agents/"+string(id), object{"email": o.workers[id].address()}) }
		o.plan(o.now()+adminHintDelay, func() { o.whenRead(o.admin, correct) })
	}
}

// noteAssignee gives the customer's requests that have had nobody the calendar of c's assignee.
func (o *office) noteAssignee(c *store.Conversation) {
	for _, request := range o.requestsIn(c) {
		if request.assignee == nil {
			request.assignee = o.workers[o.clock.State.Agents.IDOf(c.Assignment.Assignee)]
		}
	}
}

// noteSummary counts the reminders that arrive together as one message, and allows one a day.
func (o *office) noteSummary(to store.AgentID) {
	times := o.summaries[to]
	if len(times) > 0 {
		switch age := o.now() - times[len(times)-1]; {
		case age <= store.SummaryGatherMs*time.Millisecond:
			return
		case age < day:
			o.t.Errorf("%s: %s got a second summary within a day", timestamp(o.now()), to)
		}
	}
	o.summaries[to] = append(times, o.now())
}

// planMerge lets a supervisor merge a duplicate within half a day, which may be before the office opens.
func (o *office) planMerge(into, duplicate store.ContactID) {
	o.plan(o.now()+o.drawTime(period{time.Minute, day / 2}), func() {
		before, _ := o.clock.State.Contacts.ByID(into)
		o.clock.MustApply(supervisor, fsm.MergeContacts{Contact: into, From: duplicate})
		switch after, _ := o.clock.State.Contacts.ByID(into); {
		case before.Owner == 0:
			o.ownedSince[after.Handle] = o.now()
		case after.Owner != before.Owner:
			o.movedOwners++
		}
	})
}

// deadlineOf returns when two of the usual working days have passed.
func (o *office) deadlineOf(request *customerRequest) time.Duration {
	usual := *o.members[0]
	if request.assignee != nil {
		usual = *request.assignee
	}
	usual.timeOff = nil
	at := request.at
	for left := readWithinDays * (usual.hours.until - usual.hours.from); left > 0; at += readingStep {
		if usual.isAtWork(at) {
			left -= readingStep
		}
	}
	return at
}

func (o *office) checkNobodyIsBuried() {
	var buried []time.Duration
	total := 0
	for _, requests := range o.requests {
		for _, request := range requests {
			total++
			if deadline := o.deadlineOf(request); deadline < o.length && (!request.isRead || request.readAt > deadline) {
				buried = append(buried, request.at)
			}
		}
	}
	o.t.Logf("%d requests: %d buried, %d misdirected returns, %d owners moved; %d alert emails, %d summaries", total, len(buried),
		o.misdirectedReturns, o.movedOwners, countMessages(o.alertTimes), countMessages(o.summaries))
	if len(buried) > 0 {
		o.t.Errorf("%d customers were buried, the first on %s", len(buried), timestamp(slices.Min(buried)))
	}
}

func countMessages(byRecipient map[store.AgentID][]time.Duration) (n int) {
	for _, times := range byRecipient {
		n += len(times)
	}
	return n
}
