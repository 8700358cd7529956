package workload

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"sync"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// ManualInbox is the inbox without a rotation: its conversations are claimed.
const ManualInbox = "manual"

// A sharedState is the state that clients share: conversations to contend for, and agents. Invariant:
// only one client at a time changes an agent's status or membership.
type sharedState struct {
	mu       sync.Mutex
	agents   []*agent
	desk     string   // team id; see team_operations.go
	members  []*agent // members of the desk; their status is history.In or history.Out
	inboxes  []string
	open     pool // acknowledged conversations of any inbox
	unowned  pool // conversations of the manual inbox
	contacts pool // sender addresses, with their inbox
	reserved pool // see closeLater

	rotationInboxes []string // those of the teams without offers
}

type agent struct {
	mu     sync.Mutex
	id     string
	status string
	lost   bool // a change had an unknown outcome, so no further changes are sent
}

// A pool holds up to poolSize items. When it is full, a new item replaces a random one.
type pool struct{ items []poolItem }

type poolItem struct{ id, inbox string }

const poolSize = 512

func (p *pool) put(item poolItem, random *rand.Rand) {
	if len(p.items) < poolSize {
		p.items = append(p.items, item)
		return
	}
	p.items[random.IntN(poolSize)] = item
}

func (p *pool) pick(random *rand.Rand, take bool) (item poolItem, ok bool) {
	if len(p.items) == 0 {
		return item, false
	}
	at := random.IntN(len(p.items))
	item = p.items[at]
	if take {
		p.items[at] = p.items[len(p.items)-1]
		p.items = p.items[:len(p.items)-1]
	}
	return item, true
}

func newSharedState(c history.Config) *sharedState {
	w := &sharedState{}
	known := map[string]bool{}
	for _, t := range c.Teams {
		w.inboxes = append(w.inboxes, t.Inboxes...)
		if t.Changes {
			w.desk = t.ID
			for _, id := range t.Members {
				w.members = append(w.members, &agent{id: id, status: history.In})
			}
			continue
		}
		w.rotationInboxes = append(w.rotationInboxes, t.Inboxes...)
		for _, id := range t.Members {
			if !known[id] {
				known[id] = true
				w.agents = append(w.agents, &agent{id: id, status: "available"})
			}
		}
	}
	if c.Prefix == "" {
		w.inboxes = append(w.inboxes, ManualInbox)
	}
	return w
}

type writeShare struct {
	until int
	act   func(*client)
}

// writeMix is the distribution of write operations, in cumulative per cent.
var writeMix = []writeShare{
	{2, sendBatch},
	{4, snoozeConversation},
	{6, submitForm},
	{34, openConversation},
	{49, receiveMessage},
	{72, closeConversation},
	{79, claimConversation},
	{83, assignConversation},
	{87, requeueConversation},
	{91, changePresence},
	{96, respondToOffer},
	{98, toggleTeamMembership},
	{99, toggleRulePause},
	{100, changeEscalations},
}

// performRandomWrite performs a random write.
func performRandomWrite(c *client) {
	roll := c.random.IntN(100)
	mix := writeMix
	if c.load.o.Config.Prefix != "" {
		mix = drillWriteMix
	}
	for _, m := range mix {
		if roll < m.until {
			m.act(c)
			return
		}
	}
}

// maybeResend resends one successful request in 20, to test idempotency.
func (c *client) maybeResend(first *history.Op, r request) {
	if first.Outcome != history.OK || c.random.IntN(20) != 0 {
		return
	}
	op := *first
	op.BeginUs, op.Outcome, op.Response, op.Attempts = c.load.o.Clock(), "", history.Response{}, history.Attempts{ResendOf: first.N}
	c.perform(&op, r)
}

func (c *client) pick(p *pool, take bool) (poolItem, bool) {
	c.load.state.mu.Lock()
	defer c.load.state.mu.Unlock()
	return p.pick(c.random, take)
}

func (c *client) put(p *pool, item poolItem) {
	c.load.state.mu.Lock()
	defer c.load.state.mu.Unlock()
	p.put(item, c.random)
}

func (c *client) trackOpened(op *history.Op) {
	if op.Outcome != history.OK || op.Response.Conversation == "" {
		return
	}
	item := poolItem{op.Response.Conversation, op.Subject.Inbox}
	c.put(&c.load.state.open, item)
	if item.inbox == ManualInbox {
		c.put(&c.load.state.unowned, item)
	}
}

func openConversation(c *client) {
	op, r := c.beginOpen()
	c.perform(op, r)
	c.trackOpened(op)
	c.maybeResend(op, r)
}

// beginOpen invokes an operation that opens a conversation.
func (c *client) beginOpen() (*history.Op, request) {
	inboxes := c.load.state.inboxes
	return c.beginOpenIn(inboxes[c.random.IntN(len(inboxes))])
}

func (c *client) beginOpenIn(inbox string) (*history.Op, request) {
	s := history.OpArguments{Inbox: inbox}
	op := c.load.beginOp(c.number, history.Open, s)
	op.Subject.Conversation = fmt.Sprintf("%sc%d", c.load.o.Config.Prefix, op.N)
	op.Subject.Contact = senderAddress(c.load.o.Config.Prefix, openingSenders, op.N)
	r := request{method: http.MethodPost, path: "/v1/conversations", body: map[string]any{
		"id": op.Subject.Conversation, "inbox": s.Inbox, "direction": "inbound", "from": map[string]string{"address": op.Subject.Contact}}}
	return op, r
}

func receiveMessage(c *client) {
	inboxes := c.load.state.inboxes
	s := history.OpArguments{Inbox: inboxes[c.random.IntN(len(inboxes))]}
	if c.random.IntN(4) == 0 {
		if known, ok := c.pick(&c.load.state.contacts, false); ok {
			s.Contact, s.Inbox = known.id, known.inbox
		}
	}
	op := c.load.beginOp(c.number, history.Message, s)
	op.Subject.Message = fmt.Sprintf("m%d", op.N)
	if s.Contact == "" {
		op.Subject.Contact = senderAddress(c.load.o.Config.Prefix, messageSenders, op.N)
	}
	r := request{method: http.MethodPost, path: "/v1/inboxes/" + s.Inbox + "/messages", keyless: true, body: map[string]any{
		"id": op.Subject.Message, "direction": "inbound", "from": map[string]string{"address": op.Subject.Contact}}}
	c.perform(op, r)
	c.trackOpened(op)
	if s.Contact == "" {
		c.put(&c.load.state.contacts, poolItem{op.Subject.Contact, s.Inbox})
	}
	c.maybeResend(op, r)
}

// actOnPooledConversation performs an operation on a conversation from p, or opens one if p is empty.
func (c *client) actOnPooledConversation(p *pool, take bool, kind, agent string) {
	item, ok := c.pick(p, take)
	if !ok {
		openConversation(c)
		return
	}
	op := c.load.beginOp(c.number, kind, history.OpArguments{Conversation: item.id, Inbox: item.inbox, Agent: agent})
	r := request{method: http.MethodPost, path: "/v1/conversations/" + url.PathEscape(item.id) + "/" + kind}
	switch kind {
	case history.Assign:
		r.method, r.path = http.MethodPut, "/v1/conversations/"+url.PathEscape(item.id)+"/assignee"
		r.body = map[string]string{"agent": agent}
	case history.Claim:
		r.body = map[string]string{"agent": agent}
	default:
		r.body = map[string]string{}
	}
	c.perform(op, r)
	c.maybeResend(op, r)
}

func (c *client) randomAgent() string {
	agents := c.load.state.agents
	return agents[c.random.IntN(len(agents))].id
}

func closeConversation(c *client) {
	c.actOnPooledConversation(&c.load.state.open, true, history.Close, "")
}
func assignConversation(c *client) {
	c.actOnPooledConversation(&c.load.state.open, false, history.Assign, c.randomAgent())
}
func requeueConversation(c *client) {
	c.actOnPooledConversation(&c.load.state.open, false, history.Requeue, "")
}

// claimConversation leaves the conversation in the pool half the time, so that claims contend.
func claimConversation(c *client) {
	c.actOnPooledConversation(&c.load.state.unowned, c.random.IntN(2) == 0, history.Claim, c.randomAgent())
}

// statuses is the distribution of presence changes.
var statuses = []string{"available", "available", "available", "available", "away", "away", "in_break", "unavailable"}

func changePresence(c *client) {
	a := c.load.state.agents[c.random.IntN(len(c.load.state.agents))]
	if !a.mu.TryLock() {
		return
	}
	defer a.mu.Unlock()
	status := statuses[c.random.IntN(len(statuses))]
	if a.lost || status == a.status {
		return
	}
	op := c.load.beginOp(c.number, history.Presence, history.OpArguments{Agent: a.id, Status: status})
	c.perform(op, request{method: http.MethodPut, path: "/v1/agents/" + a.id + "/presence", body: map[string]string{"status": status}})
	switch op.Outcome {
	case history.OK:
		a.status = status
	case history.Unknown:
		a.lost = true
	}
}

// readConversation reads a conversation from one node, without retries.
func readConversation(c *client) {
	item, ok := c.pick(&c.load.state.open, false)
	if !ok {
		return
	}
	if c.load.o.Config.Prefix != "" && c.random.IntN(2) == 0 {
		item.id = cmp.Or(c.load.awaitWrite(), item.id)
	}
	kind, path := history.Read, "/v1/conversations/"+url.PathEscape(item.id)
	if c.random.IntN(3) == 0 {
		kind, path = history.Stale, path+"?consistency=stale"
	}
	op := c.load.beginOp(c.number, kind, history.OpArguments{Conversation: item.id})
	ctx, cancel := context.WithTimeout(c.timeout, attemptTimeout)
	defer cancel()
	op.Outcome = c.sendOnce(ctx, op, c.pickFirstNode(), request{method: http.MethodGet, path: path}, nil)
	c.load.endOp(op)
}
