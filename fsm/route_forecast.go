package fsm

import (
	"strconv"

	"github.com/rondohq/rondo/fsm/store"
)

// An Arrival says where new customers arrive. Exactly one of Inbox and Team is set.
type Arrival struct {
	Inbox store.InboxHandle
	Form  string // that they submit to the inbox; "": they write a message
	Team  store.TeamHandle
}

// A Forecast says who would get the next conversations of new customers, if nothing else happened.
type Forecast struct {
	Team   store.TeamHandle // that gets the first conversation
	Agents []store.AgentHandle
	Cause  store.AssignmentCause // why there are no Agents
}

// ForecastArrivals routes up to n new customers. It stops at the first who would wait, or go to a fallback or another team.
// It modifies scratch, which must be the caller's private clone.
func ForecastArrivals(scratch *store.State, arrival Arrival, n int) (forecast Forecast) {
	scratch.Index++
	tx := &Tx{State: scratch, steps: StepsPerEntry}
	tx.startLoggingChanges()
	defer tx.stopLoggingChanges()
	for i := range n {
		c := tx.routePlainArrival(arrival)
		rec, _ := tx.Records.At(c.LastDecision)
		agent, cause := responsibleAgent(&c), c.Assignment.Cause
		if rec.Decision != nil && rec.Decision.FallbackStep != nil {
			agent, cause = 0, store.CauseFallback
		}
		if i == 0 {
			forecast.Team, forecast.Cause = c.Assignment.Team, cause
		}
		if agent == 0 || c.Assignment.Team != forecast.Team {
			break
		}
		forecast.Agents = append(forecast.Agents, agent)
		forecast.Cause = store.CauseNone
	}
	return forecast
}

// routePlainArrival routes a customer about whom nothing is known, as after the handoff if the inbox has a bot.
func (tx *Tx) routePlainArrival(arrival Arrival) store.Conversation {
	tx.beginTimerWork()
	id := "forecast " + strconv.FormatUint(tx.Seq, 10) // no real id has a space
	from := store.Sender{Address: id, Normalized: id}
	inbox, _ := tx.Inboxes.Get(arrival.Inbox)
	switch {
	case arrival.Form != "":
		form := SubmitForm{Inbox: inbox.ID, ID: id, Form: arrival.Form, From: from, MintedContact: store.ContactID(id)}
		_, _ = form.apply(tx) // a rejected form has no lead, so nobody is next
	case arrival.Inbox != 0:
		c := tx.newConversation(store.ConversationID(id), inbox, tx.createContact(from, store.ContactID(id)))
		tx.isFirstInbound = true
		tx.route(&c, inbox, store.ConversationOpened)
	default:
		team, _ := tx.Teams.Get(arrival.Team)
		lead := tx.newLead(store.ConversationID(id), tx.createContact(from, store.ContactID(id)), team.Handle, true)
		tx.routeToTeam(&lead, team, store.ConversationOpened)
	}
	tx.finishUnitOfWork()
	tx.runRules()
	contact, _ := tx.Contacts.BySender(from)
	key, found := tx.Conversations.ByContact.Next(store.ContactInboxKey{Contact: contact.Handle}) // a rule may have moved it
	if !found || key.Contact != contact.Handle {
		return store.Conversation{}
	}
	return *tx.Conversations.Find(key.Handle)
}
