package month

import (
	"fmt"
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/input/horizon"
	"github.com/rondohq/rondo/fsm/store"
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
// been there on an earlier day. Call it before planTimeOff, because customers know nothing of absences.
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
			customer := customers
			if known > 0 && o.random.IntN(5) == 0 {
				customer = o.random.IntN(known)
			} else {
				customers++
			}
			o.plan(at, func() { o.request(customer) })
		}
	}
}

func (o *office) request(customer int) {
	address := fmt.Sprintf("+1202555%04d", customer)
	from := store.Sender{Address: address, Normalized: address}
	id, contact := o.newID(), store.ContactID(fmt.Sprint("customer-", customer))
	if _, isPending := o.unnoticed[contact]; !isPending {
		o.unnoticed[contact] = 0
	}
	var request fsm.Command = fsm.SubmitForm{Inbox: "web", ID: id, Form: "demo", From: from, MintedContact: contact}
	if o.isSupport {
		request = fsm.ReceiveMessage{Inbox: "web", ID: id, From: from, MintedContact: contact, MintedID: store.ConversationID(id)}
	}
	o.clock.MustApply("connector:web", request)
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
		o.clock.MustApply(supervisor, plan)
	}
	if o.hasVacation {
		enter(o.members[1], vacation, o.members[2].id)
		enter(o.supervisors[0], o.lastWeek(), o.members[3].id)
	}
	if o.hasShutdown {
		for _, w := range o.members {
			enter(w, shutdown, "")
		}
	}
	sick, thursday := o.members[0], o.lastWeek().from+3*day
	sickDay := period{thursday + 7*time.Hour, thursday + day + 9*time.Hour}
	sick.timeOff = append(sick.timeOff, period{sickDay.from, sickDay.until - unpunctuality})
	o.plan(sickDay.from, func() { o.reportSick("/v1/agents/" + string(sick.id)) })
	o.plan(sickDay.until, func() { o.clock.MustApply(supervisor, fsm.PutPresence{Agent: sick.id, Status: "available"}) })
}

// extendSchedules does the leader's job.
func (o *office) extendSchedules() {
	for _, row := range slices.Collect(o.clock.State.Schedules.All()) {
		ahead := horizon.Expand(store.Must(time.LoadLocation(row.Zone)), row.Hours, o.clock.NowMs)
		o.clock.MustApply(system, fsm.ExtendSchedule{ID: row.ID, Revision: row.Revision, Ahead: ahead})
	}
}

func (o *office) upgrade() {
	o.clock.MustApply(system, fsm.RaiseSemantics{To: store.MaxFeatureLevel})
	o.putInbox(true)
	clear(o.unnoticed)
	o.missedRequests = 0
}
