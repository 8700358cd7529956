package checker

import (
	"cmp"
	"slices"

	"github.com/dustin/go-humanize/english"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// A rotationModel is the sequential specification of the rotation, replayed from the events. It tracks
// presence, cursors, queues and assignees. The verifier cannot replace it: that needs every event of the cluster, and a drill
// reads only its own.
type rotationModel struct {
	teams         map[string]*teamModel
	statuses      map[string]string
	conversations map[string]*conversationModel
}

// A teamModel is the model of one team.
type teamModel struct {
	history.Team
	last  map[string]string // the agent who took the last turn, by ring
	queue []string          // waiting conversations, oldest first
}

// A conversationModel is the model of one conversation.
type conversationModel struct {
	assignee       string // the current assignee, or the last one if it is closed
	excluded       string // the agent from whom it was requeued, until it is assigned or closed
	open           bool
	begun          bool // at least one decision was made
	closeUncertain bool // the model cannot tell whether or when it was closed

	isSnoozed   bool
	openedSeq   uint64 // when it was opened, or last reopened after a close
	queuedAtSeq uint64
	putBackSeq  uint64 // when a requeue kept its place; 0 if none has
}

const available = "available"

// checkRotationAgainstModel replays all decisions on the model and reports each difference: the wrong agent's
// turn, wrong skipped agents or skip reasons, a conversation that overtook the queue, or a claim
// of an assigned conversation.
func checkRotationAgainstModel(e *indexedRun) *Check {
	check := &Check{Name: "ring"}
	m := newRotationModel(e)
	decisions := 0
	for i := range e.records {
		r := &e.records[i]
		if r.Decision == nil {
			m.applyEvent(r)
			continue
		}
		if slices.ContainsFunc(e.Config.Teams, func(t history.Team) bool { return t.Changes && t.ID == r.Team }) {
			m.conversation(r.Conversation).closeUncertain = true // checkOffers covers this team
			continue
		}
		decisions++
		m.excludeRequeuedAssignee(r, e.ops[r.Actor])
		for _, text := range m.compareDecision(r) {
			check.addViolation("%s (%s, %s): %s", r.ID, r.Conversation, r.Decision.Kind, text)
		}
		m.applyDecision(r)
	}
	for id, d := range m.conversations {
		if row := e.rows[id]; !d.closeUncertain && row.Assignee != d.assignee {
			check.addViolation("the final assignee of %s is %s, but the decisions assigned it to %s", id, agentOrNobody(row.Assignee), agentOrNobody(d.assignee))
		}
	}
	check.Examined = english.Plural(decisions, "decision", "") + " replayed on a model"
	return check
}

func newRotationModel(e *indexedRun) *rotationModel {
	m := &rotationModel{teams: map[string]*teamModel{}, statuses: map[string]string{}, conversations: map[string]*conversationModel{}}
	for _, t := range e.Config.Teams {
		if t.Changes {
			continue
		}
		m.teams[t.ID] = &teamModel{Team: t, last: map[string]string{}}
		for _, id := range t.Members {
			m.statuses[id] = "unavailable"
		}
	}
	return m
}

func (m *rotationModel) conversation(id string) *conversationModel {
	if m.conversations[id] == nil {
		m.conversations[id] = &conversationModel{}
	}
	return m.conversations[id]
}

// applyEvent applies an event that is not a decision.
func (m *rotationModel) applyEvent(r *history.Record) {
	switch r.Type {
	case typePresence:
		m.statuses[r.Agent] = r.Status
	case typeClosed, typeSnoozed: // either leaves the queue, and is routed again when it reopens
		d := m.conversation(r.Conversation)
		d.open, d.excluded = false, ""
		d.isSnoozed = r.Type == typeSnoozed
		m.dequeue(r.Conversation)
	}
}

func (m *rotationModel) dequeue(id string) {
	for _, t := range m.teams {
		t.queue = slices.DeleteFunc(t.queue, func(waiting string) bool { return waiting == id })
	}
}

// excludeRequeuedAssignee remembers the assignee of a conversation that op requeues. From feature level 6, the
// rotation skips that agent for the conversation.
func (m *rotationModel) excludeRequeuedAssignee(r *history.Record, op *history.Op) {
	if r.Number == 0 || op == nil || op.Kind != history.Requeue || op.Subject.Conversation != r.Conversation {
		return
	}
	d := m.conversation(r.Conversation)
	d.excluded = cmp.Or(d.assignee, d.excluded)
}

// applyDecision applies a decision to the model even if it is wrong, so that one mistake is reported only
// once.
func (m *rotationModel) applyDecision(r *history.Record) {
	d := m.conversation(r.Conversation)
	m.dequeue(r.Conversation)
	if !d.open && !d.isSnoozed {
		d.openedSeq = r.Seq
	}
	d.queuedAtSeq, d.putBackSeq = r.Seq, 0
	if d.keepsPlace(r) {
		d.queuedAtSeq = r.Routing.QueuedAtSeq
		if r.Type == typeRequeued {
			d.putBackSeq = r.Seq
		}
	}
	d.isSnoozed = false
	d.assignee, d.open, d.begun = r.Decision.Assignee, true, true
	if d.assignee != "" {
		d.excluded = ""
	}
	t := m.teams[r.Team]
	if t == nil {
		return
	}
	if r.Decision.Kind == kindWaiting && slices.Contains(queueReasons, r.Decision.Reason) {
		at := len(t.queue)
		for at > 0 && m.conversations[t.queue[at-1]].queuedAtSeq > d.queuedAtSeq {
			at--
		}
		t.queue = slices.Insert(t.queue, at, r.Conversation)
	}
	if r.Decision.Turn {
		t.last[t.ringKey(r.Inbox)] = r.Decision.Assignee
	}
}

// keepsPlace reports whether r may queue the conversation at the position of its oldest unanswered message. A snoozed
// conversation does that when it wakes, and from feature level 17 a requeued one, because the workload acts as a supervisor.
// Any other joins at the back, whatever position r states.
func (d *conversationModel) keepsPlace(r *history.Record) bool {
	position := r.Routing.QueuedAtSeq
	isWakeUp := d.isSnoozed && r.Type == typeReopened
	isRequeue := d.open && r.Type == typeRequeued
	isSinceOpening := position != 0 && position >= d.openedSeq && position < r.Seq
	return (isWakeUp || isRequeue) && isSinceOpening
}

// isPassedOverBy reports whether the agent lost the conversation by a requeue that kept its place.
func (d *conversationModel) isPassedOverBy(agent string) bool {
	return d.putBackSeq != 0 && d.excluded == agent
}

// ringKey returns the key of the ring that serves inbox.
func (t *teamModel) ringKey(inbox string) string {
	if t.PerInbox {
		return inbox
	}
	return ""
}

// nextAgent returns the agent whose turn it is for the conversation of r, and the agents who are skipped
// with their reasons. An excluded agent gets the turn only if no other member is available.
func (m *rotationModel) nextAgent(t *teamModel, r *history.Record) (string, []history.SkippedAgent) {
	if d := m.conversations[r.Conversation]; d != nil && d.excluded != "" {
		if id, skipped := m.nextAgentExcluding(t, r.Inbox, d.excluded); id != "" {
			return id, skipped
		}
	}
	return m.nextAgentExcluding(t, r.Inbox, "")
}

func (m *rotationModel) nextAgentExcluding(t *teamModel, inbox, excluded string) (string, []history.SkippedAgent) {
	start := slices.Index(t.Members, t.last[t.ringKey(inbox)]) + 1
	var skipped []history.SkippedAgent
	for i := range t.Members {
		id := t.Members[(start+i)%len(t.Members)]
		reason := m.statuses[id]
		if reason == available {
			if id != excluded {
				return id, skipped
			}
			reason = "excluded"
		}
		skipped = append(skipped, history.SkippedAgent{Agent: id, Reason: reason})
	}
	return "", skipped
}

func agentOrNobody(agent string) string { return cmp.Or(agent, "nobody") }
