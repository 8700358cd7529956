package month

import (
	"encoding/csv"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

const (
	arrivalsPerMonth = 500
	lastArrival      = monthLength - 6*time.Hour

	// After calmFrom, all customers are new and nobody reassigns, so that a strategy can catch up.
	calmFrom = 26 * day
)

// An arrival is a customer's request.
type arrival struct {
	at       time.Duration
	customer int
}

// drawArrivals returns arrivals around the clock. A fifth of them are of customers who come back.
func drawArrivals(random *rand.Rand) (arrivals []arrival) {
	var times []time.Duration
	for range arrivalsPerMonth {
		times = append(times, time.Duration(random.Int64N(int64(lastArrival))))
	}
	slices.Sort(times)
	for i, at := range times {
		customer := i
		if i > 0 && at < calmFrom && random.IntN(5) == 0 {
			customer = arrivals[random.IntN(i)].customer
		}
		arrivals = append(arrivals, arrival{at, customer})
	}
	return arrivals
}

// readHelpDeskArrivals folds half a year of real tickets into four weeks. Each keeps its customer, weekday and time of day.
func readHelpDeskArrivals(t *testing.T) (arrivals []arrival) {
	const ticketColumn, timeColumn, customerColumn = 0, 3, 8
	file := store.Must(os.Open(tier.HelpDeskLog(t)))
	defer file.Close()
	monday := time.Date(2012, time.January, 2, 0, 0, 0, 0, time.UTC)
	seen := map[string]bool{}
	for _, row := range store.Must(csv.NewReader(file).ReadAll())[1:] {
		at := store.Must(time.Parse("2006/01/02 15:04:05", row[timeColumn])).Sub(monday)
		if !seen[row[ticketColumn]] && (period{0, 6 * 28 * day}).contains(at) {
			customer := store.Must(strconv.Atoi(strings.TrimPrefix(row[customerColumn], "Value ")))
			arrivals = append(arrivals, arrival{at % (28 * day), customer})
		}
		seen[row[ticketColumn]] = true
	}
	return arrivals
}

func (c *company) newID() string {
	c.lastID++
	return fmt.Sprint("n", c.lastID)
}

func (c *company) arrive(a arrival) {
	address := fmt.Sprintf("+1202555%04d", a.customer)
	from := store.Sender{Address: address, Normalized: address}
	id := c.newID()
	var request fsm.Command = fsm.ReceiveMessage{
		Inbox: c.inbox, ID: id, From: from, MintedContact: store.ContactID(id), MintedID: store.ConversationID(id),
	}
	if c.setup.form != "" {
		request = fsm.SubmitForm{
			Inbox: c.inbox, ID: id, Form: c.setup.form, From: from, MintedContact: store.ContactID(id),
			Region: []string{"DE", "FR", "DE", "AT", "DE", "FR", "PE"}[a.customer%7],
			Fields: map[string]string{"employees": []string{"20", "80", "1200"}[a.customer%3]},
		}
	}
	send := func() { c.clock.MustApply("connector:web", request) }
	if _, isKnown := c.clock.State.Contacts.BySender(from); isKnown {
		send()
	} else {
		c.checkForecast(send)
	}
}

// scheduleWithin plans a step for a random time, up to limit from now.
func (c *company) scheduleWithin(limit time.Duration, action func()) {
	c.schedule(c.now()+time.Second+time.Duration(c.random.Int64N(int64(limit))), action)
}

// scheduleWork plans a step for when the recipient is at work, if they still have the conversation then.
func (c *company) scheduleWork(r *receipt, limit time.Duration, action func()) {
	c.scheduleWithin(limit, func() {
		switch p := c.findPerson(r.to); {
		case c.open[r.conversation] != r:
		case p != nil && !p.isAtWork(c.now()):
			c.scheduleWork(r, 8*time.Hour, action)
		default:
			action()
		}
	})
}

// handle does what people do with a conversation that they have received. Everyone works in the same way.
func (c *company) handle(r *receipt) {
	actor, id := "agent:"+string(r.to), r.conversation
	closeConversation := func() { c.clock.MustApply(actor, fsm.CloseConversation{Conversation: id}) }
	colleague := c.drawColleague(r.team, r.to)
	isCalm := c.now() >= calmFrom
	switch chance := c.random.IntN(100); {
	case chance < 3 && colleague != nil && !isCalm:
		c.assignByHand(supervisor, id, colleague)
	case chance < 6 && colleague != nil && !isCalm:
		c.assignByHand(actor, id, colleague)
	case chance < 12 && c.setup.refundsJunk && r.way == byTurn && !isCalm:
		c.clock.MustApply(supervisor, fsm.RefundDecision{Decision: r.decision.String(), Reason: "spam"})
		r.refunded = true
		closeConversation()
	default:
		message := c.newID()
		c.clock.MustApply(actor, fsm.AddMessage{Conversation: id, ID: message, Direction: "outbound", MintedID: store.ConversationID(message)})
		c.scheduleWork(r, 40*time.Minute, closeConversation)
	}
}

// drawColleague returns a member of the team who is at work, or nil.
func (c *company) drawColleague(team string, except store.AgentID) *person {
	colleagues := slices.DeleteFunc(slices.Clone(c.staff), func(p *person) bool {
		return p.team != team || p.id == except || !p.isAtWork(c.now())
	})
	if len(colleagues) == 0 {
		return nil
	}
	return colleagues[c.random.IntN(len(colleagues))]
}

func (c *company) assignByHand(actor string, id store.ConversationID, to *person) {
	row, _ := c.clock.State.Conversations.ByID(id)
	c.movedByHand = id
	c.clock.MustApply(actor, fsm.AssignConversation{Conversation: id, Agent: to.id, IfDecision: c.clock.State.LastDecision(row).String()})
	c.movedByHand = ""
}

// clearTeamInbox lets the supervisor hand out a conversation that was left to be claimed.
func (c *company) clearTeamInbox(id store.ConversationID) {
	c.scheduleWithin(6*time.Hour, func() {
		row, _ := c.clock.State.Conversations.ByID(id)
		if row.Status != store.StatusOpen || !isLeftToClaim(&row) {
			return
		}
		if p := c.drawColleague(c.staff[0].team, ""); p != nil {
			c.assignByHand(supervisor, id, p)
		} else {
			c.clearTeamInbox(id)
		}
	})
}

func isLeftToClaim(row *store.Conversation) bool {
	return row.Assignment.Cause == store.CauseFallback || row.Assignment.Cause == store.CauseMode
}

// respondToOffer accepts most offers, declines some and misses some. The offer may have been withdrawn by then.
func (c *company) respondToOffer(agent store.AgentID, offer store.OfferHandle) {
	c.scheduleWithin(20*time.Second, func() {
		switch chance := c.random.IntN(10); {
		case chance < 8:
			c.clock.Apply("agent:"+string(agent), fsm.AcceptOffer{Offer: offer})
		case chance < 9:
			c.clock.Apply("agent:"+string(agent), fsm.DeclineOffer{Offer: offer})
		}
	})
}
