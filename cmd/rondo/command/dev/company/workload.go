package company

import (
	"fmt"
	"math"
	"strconv"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A topic is a tag, and what its customers write. The subject has a verb for a number.
type topic struct {
	tag, subject string
	texts        []string
}

var topics = []topic{
	{"invoice", "Invoice %d", []string{"Our VAT number is missing. Could you send a corrected copy?", "We were charged twice this month."}},
	{"refund", "Refund for order %d", []string{"I sent the chair back two weeks ago. When will I get my money?", "The lamp arrived broken."}},
	{"delivery", "Where is order %d?", []string{"The tracking page has not changed since Monday.", "It says delivered, but nothing came."}},
	{"login", "Locked out of account %d", []string{"The reset link has always expired.", "I have a new phone and get no sign-in code."}},
	{"bug", "Cannot pay for order %d", []string{"The page goes blank after I enter my card.", "The basket empties itself at the checkout."}},
	{"contract", "Renewal of contract %d", []string{"Can we add ten desks from next month?", "Please send us the terms for two years."}},
}

var followUps = []string{"Thanks. How long will that take?", "Could you confirm that in writing?", "Is there any news on this?"}

const (
	vipShare      = 0.04
	followUpShare = 0.3 // of replies, after which the customer writes again
	contactShare  = 0.8 // distinct customers per conversation; the rest are returning customers
)

// arrivalRate is the relative arrival rate at t, at most 1.
func arrivalRate(t time.Time) float64 {
	rate := 0.3
	if isDay(t) {
		rate = 0.6 + 0.4*math.Sin(math.Pi*float64(t.Hour()-dayStart)/(dayEnd-dayStart))
	}
	if day := t.Weekday(); day == time.Saturday || day == time.Sunday {
		rate /= 2
	}
	return rate
}

// scheduleArrivals schedules enough conversations that up to open of them can remain at the end.
// At most about half do; see sendReply.
func (c *company) scheduleArrivals(open int) {
	for left := open * 21 / 10; left > 0; {
		delay := time.Duration(c.random.Int64N(int64(historyLength)))
		if c.random.Float64() < arrivalRate(c.now().Add(delay)) {
			t := c.teams[left%len(c.teams)]
			c.scheduleAfter(delay, func() { c.openConversation(t) })
			left--
		}
	}
}

func (c *company) openConversation(t *team) {
	c.opened++
	customer := c.opened
	if c.random.Float64() > contactShare {
		customer = 1 + c.random.IntN(c.opened)
	}
	name := personName(customer * 7)
	address := fmt.Sprintf("%s%d@example.org", idFromName(name), customer)
	about := topics[c.random.IntN(len(topics))]
	open := fsm.OpenConversation{
		ID: store.ConversationID("t" + strconv.Itoa(c.opened)), Inbox: store.InboxID(t.put.ID), Tags: []string{about.tag},
		Excerpt: store.Excerpt{Subject: fmt.Sprintf(about.subject, 40_000+c.opened), Text: about.texts[c.opened%len(about.texts)]},
		From:    &store.Sender{Address: address, Normalized: address, Name: name}, MintedContact: store.ContactID("c" + strconv.Itoa(customer)),
	}
	if c.random.Float64() < vipShare {
		open.Priority, open.Tags = 8, append(open.Tags, "vip")
	}
	c.MustApply(system, open)
	c.addMessage(system, open.ID, "inbound", "")
	c.awaitAssignee(t, open.ID)
}

// awaitAssignee schedules the first reply once the conversation is assigned.
func (c *company) awaitAssignee(t *team, id store.ConversationID) {
	conversation, _ := c.State.Conversations.ByID(id)
	if assignee, ok := c.State.Agents.Get(conversation.Assignment.Assignee); ok {
		c.scheduleAfter(c.randomDuration(t.replyTime), func() { c.sendReply(t, id, assignee.ID) })
	} else {
		c.scheduleAfter(time.Minute, func() { c.awaitAssignee(t, id) })
	}
}

// sendReply sends the agent's reply and schedules what follows. The more recent a conversation is,
// the more likely it is left open, waiting for the customer.
func (c *company) sendReply(t *team, id store.ConversationID, assignee store.AgentID) {
	c.addMessage(agentActor(assignee), id, "outbound", "")
	switch {
	case c.random.Float64() < followUpShare:
		c.scheduleAfter(c.randomDuration(20*time.Minute), func() {
			c.addMessage(system, id, "inbound", followUps[c.opened%len(followUps)])
			c.scheduleAfter(c.randomDuration(3*t.replyTime), func() { c.sendReply(t, id, assignee) })
		})
	case c.random.Float64() < float64(c.end.Sub(c.now()))/float64(historyLength/OpenPerAgent*time.Duration(c.open)):
		c.scheduleAfter(c.randomDuration(2*time.Hour), func() { c.MustApply(agentActor(assignee), fsm.CloseConversation{Conversation: id}) })
	}
}

func (c *company) addMessage(actor string, id store.ConversationID, direction, text string) {
	message := "m" + strconv.FormatUint(c.State.Index, 10)
	c.MustApply(actor, fsm.AddMessage{
		Conversation: id, ID: message, Direction: direction, MintedID: store.ConversationID(message), Excerpt: store.Excerpt{Text: text},
	})
}

// randomDuration returns a log-normally distributed duration with the given median.
func (c *company) randomDuration(median time.Duration) time.Duration {
	return time.Duration(float64(median) * math.Exp(c.random.NormFloat64()))
}
