package month

import (
	"fmt"
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/input/horizon"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// unpunctuality is how early or late people sign in and off.
const unpunctuality = 15 * time.Minute

// plan schedules a step without the checks of the careful month.
func (o *office) plan(at time.Duration, action func()) {
	o.clock.ScheduleAt(monthStart.Add(at).UnixMilli(), 0, action)
}

func (o *office) drawTime(in period) time.Duration {
	return in.from + time.Duration(o.random.Int64N(int64(in.until-in.from)))
}

func (o *office) isAnyoneAtWork(at time.Duration) bool {
	return slices.ContainsFunc(o.members, func(w *worker) bool { return w.isAtWork(at) })
}

// planCustomers draws 40 leads or 95 chats for each weekday, most of them in working hours. A fifth of the customers have
// been there on an earlier day, and some of those use a new address.
// Call it before planTimeOff, because customers know nothing of absences.
func (o *office) planCustomers() {
	perDay, customers := 40, 0
	if o.isSupport {
		perDay = 95
	}
	for date := time.Duration(0); date < o.length; date += day {
		known := customers
		for i := range perDay {
			keepsHours := i >= perDay*2/5
			if keepsHours && date/day%7 >= 5 {
				break
			}
			at := o.drawTime(period{date, date + day})
			for keepsHours && !o.isAnyoneAtWork(at) {
				at = o.drawTime(period{date, date + day})
			}
			customer, isDuplicate := customers, false
			if known > 0 && o.random.IntN(5) == 0 {
				customer, isDuplicate = o.random.IntN(known), !o.isSupport && o.random.IntN(10) == 0
			} else {
				customers++
			}
			o.plan(at, func() { o.request(customer, isDuplicate) })
		}
	}
}

func (o *office) request(customer int, isDuplicate bool) {
	address := fmt.Sprintf("+1202555%04d", customer)
	id, contact := o.newID(), store.ContactID(fmt.Sprint("customer-", customer))
	if isDuplicate {
		o.planMerge(contact, store.ContactID(id))
		address, contact = id+"@example.org", store.ContactID(id)
	}
	from := store.Sender{Address: address, Normalized: address}
	if _, isPending := o.unnoticed[customer]; !isPending {
		o.unnoticed[customer] = 0
	}
	o.customerOf[contact] = customer
	o.requests[customer] = append(o.requests[customer], &customerRequest{at: o.now()})
	var request fsm.Command = fsm.SubmitForm{Inbox: "web", ID: id, Form: "demo", From: from, MintedContact: contact}
	if o.isSupport {
		request = fsm.ReceiveMessage{Inbox: "web", ID: id, From: from, MintedContact: contact, MintedID: store.ConversationID(id)}
	}
	o.clock.MustApply("connector:web", request)
	o.checkOwnerGetsRequest(contact)
}

func (o *office) checkOwnerGetsRequest(id store.ContactID) {
	state := o.clock.State
	contact, _ := state.Contacts.ByID(id)
	inbox, _ := state.Inboxes.ByID("web")
	lead, _ := state.Conversations.LatestInInbox(contact.Handle, inbox.Handle)
	owner, _ := state.Agents.Get(contact.Owner)
	if assignee := lead.CurrentAssignee(); owner.Presence.Status == rotation.StatusAvailable && assignee != 0 && assignee != owner.Handle {
		o.misdirectedReturns++
	}
}

// planWork lets the assignee of an open conversation act, once they are at work.
func (o *office) planWork(id store.ConversationID, within time.Duration, act func(actor string, isAnswered bool)) {
	o.plan(o.now()+o.drawTime(period{time.Second, within}), func() {
		row, _ := o.clock.State.Conversations.ByID(id)
		switch w := o.workers[o.clock.State.Agents.IDOf(row.Assignment.Assignee)]; {
		case w == nil || row.Status != store.StatusOpen:
		case w.isAtWork(o.now()):
			act("agent:"+string(w.id), row.Messages.SinceMs == 0)
		default:
			o.planWork(id, time.Hour, act)
		}
	})
}

// planSupport replies, and usually closes the conversation hours later.
func (o *office) planSupport(id store.ConversationID) {
	o.planWork(id, 10*time.Minute, func(actor string, isAnswered bool) {
		if !isAnswered {
			message := o.newID()
			o.clock.MustApply(actor, fsm.AddMessage{Conversation: id, ID: message, Direction: "outbound", MintedID: store.ConversationID(message)})
		}
	})
	if o.random.IntN(5) == 0 {
		return
	}
	o.planWork(id, 2*time.Hour, func(actor string, isAnswered bool) {
		if isAnswered {
			o.clock.MustApply(actor, fsm.CloseConversation{Conversation: id})
		}
	})
}

func (o *office) planStatuses() {
	for i, w := range o.members {
		set := func(at time.Duration, status, until string) {
			o.plan(at, func() {
				o.clock.MustApply("agent:"+string(w.id), fsm.PutPresence{Agent: w.id, Status: status, Until: until})
			})
		}
		if o.statuses == setOnce {
			set(0, "available", "")
		}
		for date := time.Duration(0); date < o.length; date += day {
			lunch := date + w.hours.from + time.Duration(3+i%2)*time.Hour
			switch roughly := (period{-unpunctuality, unpunctuality}); {
			case !w.isAtWork(lunch):
			case o.statuses == setByHand:
				set(date+w.hours.from+o.drawTime(roughly), "available", "")
				set(date+w.hours.until+o.drawTime(roughly), "unavailable", "")
			case o.isSupport:
				set(lunch, "in_break", timestamp(lunch+45*time.Minute))
			}
		}
	}
}

func (o *office) planTimeOff() {
	enter := func(w *worker, absence period, deputy store.AgentID) {
		w.timeOff = append(w.timeOff, absence)
		plan := fsm.PutPresence{Agent: w.id, Status: "away", From: timestamp(absence.from), Until: timestamp(absence.until), Deputy: deputy}
		plan.KeepPlans = new(true) // older feature levels replace a plan by default
		o.clock.MustApply(supervisor, plan)
	}
	if o.hasVacation && !o.hasStaffVacations {
		enter(o.members[1], vacation, o.members[2].id)
	}
	if o.hasVacation || o.hasStaffVacations {
		enter(o.supervisors[0], o.lastWeek(), o.members[3].id)
	}
	if o.hasStaffVacations {
		o.planVacations(enter)
	}
	if o.hasShutdown {
		for _, w := range o.members {
			enter(w, shutdown, "")
		}
	}
	if o.hasClosure {
		o.planClosure(enter)
	}
	sick, thursday := o.members[0], o.lastWeek().from+3*day
	sickDay := period{thursday + 7*time.Hour, thursday + day + 9*time.Hour}
	sick.timeOff = append(sick.timeOff, period{sickDay.from, sickDay.until - unpunctuality})
	o.plan(sickDay.from, func() { o.reportSick("/v1/agents/" + string(sick.id)) })
	o.plan(sickDay.until, func() { o.clock.MustApply(supervisor, fsm.PutPresence{Agent: sick.id, Status: "available"}) })
}

// planClosure lets nobody work during the closure. Every second member begins a vacation in its middle, and returns three days
// after the others. Some have a deputy, who may be on vacation too.
func (o *office) planClosure(enter func(w *worker, absence period, deputy store.AgentID)) {
	for _, w := range o.workers {
		w.closure = closure
	}
	for i := 1; i < len(o.members); i += 2 {
		var deputy store.AgentID
		if i > len(o.members)/2 {
			deputy = o.members[i/2].id
		}
		// A second absence with the same start would replace the first in Rondo, but not in the member's own calendar.
		leavesAnyway := slices.ContainsFunc(o.members[i].timeOff, func(off period) bool { return off.from == week })
		if !leavesAnyway {
			enter(o.members[i], period{week, 2*week + 3*day}, deputy)
		}
	}
}

// planVacations lets a member leave for up to two weeks on each Monday, every second one with a deputy. In a long run, the
// manager takes another week. The last week stays as it is.
func (o *office) planVacations(enter func(w *worker, absence period, deputy store.AgentID)) {
	first := week
	if o.hasShutdown || o.isUpgraded {
		first = 3 * week
	}
	order := o.random.Perm(len(o.members))
	for i, start := 0, first; start < o.lastWeek().from; i, start = i+1, start+week {
		var deputy store.AgentID
		if i%2 == 1 {
			deputy = o.members[order[(i+3)%len(order)]].id
		}
		enter(o.members[order[i]], period{start, min(start+2*week, o.lastWeek().from)}, deputy)
	}
	if o.length > 8*week {
		enter(o.supervisors[0], period{5 * week, 6 * week}, o.members[order[len(order)-1]].id)
	}
}

// extendSchedules does the leader's job.
func (o *office) extendSchedules() {
	for _, row := range slices.Collect(o.clock.State.Schedules.All()) {
		ahead := horizon.ExpandForState(o.clock.State, store.Must(time.LoadLocation(row.Zone)), row.Hours, o.clock.NowMs)
		o.clock.MustApply(system, fsm.ExtendSchedule{ID: row.ID, Revision: row.Revision, Ahead: ahead})
	}
}

func (o *office) upgrade() {
	o.clock.MustApply(system, fsm.RaiseSemantics{To: store.MaxFeatureLevel})
	o.putInbox(true)
	clear(o.unnoticed)
	clear(o.requests)
	o.missedRequests, o.misdirectedReturns = 0, 0
}
