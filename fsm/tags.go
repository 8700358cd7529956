package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// PutTag adds a tag to a conversation. If the team's rotation excludes the tag, a queued
// conversation leaves the queue and must be claimed.
type PutTag struct {
	// The id of the conversation.
	Conversation store.ConversationID `json:"conversation" cbor:"1,keyasint"`
	// The tag to add. Tags have the same format as ids, and a conversation can have at most 32.
	Tag string `json:"tag" cbor:"2,keyasint"`
}

// Check implements Command.
func (c PutTag) Check() error { return checkTag(c.Conversation, c.Tag) }

func checkTag(conversation store.ConversationID, tag string) error {
	var check store.Checker
	check.IDUpTo("/conversation", string(conversation), store.MaxLongIDBytes)
	check.ID("/tag", tag)
	return check.Err()
}

func (c PutTag) apply(tx *Tx) (store.Result, error) {
	row, ok := tx.Conversations.ByID(c.Conversation)
	if !ok {
		return store.Result{}, NoConversation(tx.State, c.Conversation)
	}
	tx.subject = row.Handle
	tx.lastDecision = tx.LastDecision(row)
	if slices.Contains(row.Tags, c.Tag) {
		return tx.conversationResult(false), nil
	}
	if len(row.Tags) >= store.MaxTags {
		return store.Result{}, store.Reject(store.TooManyTags, "conversation %q already has %d tags, which is the limit; remove one first", row.ID, len(row.Tags))
	}
	tx.addTags(&row, []string{c.Tag})
	return tx.conversationResult(true), nil
}

// addTags adds tags to a stored conversation.
func (tx *Tx) addTags(c *store.Conversation, tags []string) {
	added := slices.DeleteFunc(store.SortedTags(tags), func(tag string) bool { return slices.Contains(c.Tags, tag) })
	c.Tags = store.SortedTags(append(slices.Clone(c.Tags), tags...))
	c.Revision = tx.Seq
	tx.emit(store.Record{Event: store.ConversationTagged, Telling: store.Telling{Tags: added}}, c)
	tx.Conversations.Put(*c)
	team, _ := tx.Teams.Get(c.Assignment.Team)
	if c.Assignment.Queued() && team.Rotation.Excludes(*c) {
		tx.removeFromQueue(c, team)
		tx.excludeFromRotation(c, store.ConversationTagged, store.ConversationTagged, nil)
	}
}

// DeleteTag removes a tag from a conversation. If no other tag excludes the conversation from
// the rotation, it returns to the queue with its original waiting time.
type DeleteTag struct {
	// The id of the conversation.
	Conversation store.ConversationID `json:"conversation" cbor:"1,keyasint"`
	// The tag to remove.
	Tag string `json:"tag" cbor:"2,keyasint"`
}

// Check implements Command.
func (c DeleteTag) Check() error { return checkTag(c.Conversation, c.Tag) }

func (c DeleteTag) apply(tx *Tx) (store.Result, error) {
	row, ok := tx.Conversations.ByID(c.Conversation)
	if !ok {
		return store.Result{}, NoConversation(tx.State, c.Conversation)
	}
	at := slices.Index(row.Tags, c.Tag)
	if at < 0 && tx.Semantics >= textsSince { // an idempotency key would keep the tag beyond an erasure
		return store.Result{}, store.Reject(store.NotFound, "conversation %q has no such tag", row.ID)
	}
	if at < 0 {
		return store.Result{}, store.Reject(store.NotFound, "conversation %q has no tag %q", row.ID, c.Tag)
	}
	tx.subject = row.Handle
	tx.lastDecision = tx.LastDecision(row)
	row.Tags = slices.Delete(slices.Clone(row.Tags), at, at+1)
	if len(row.Tags) == 0 {
		row.Tags = nil
	}
	row.Revision = tx.Seq
	tx.emit(store.Record{Event: store.ConversationUntagged, Telling: store.Telling{Tags: []string{c.Tag}}}, &row)
	tx.Conversations.Put(row)
	team, _ := tx.Teams.Get(row.Assignment.Team)
	switch was := row.Assignment; {
	case row.Status != store.StatusOpen, was.Cause != store.CauseExcluded || team.Rotation.Excludes(row) && !team.Removed:
	case team.Removed:
		tx.requeue(&row, store.ConversationUntagged)
	default:
		tx.routeToTeamAt(&row, store.Assignment{SinceMs: was.SinceMs, Team: was.Team, QueueSeq: was.QueueSeq,
			Progress: store.Progress{Chain: was.Team, StepMs: tx.NowMs}}, store.ConversationUntagged)
	}
	return tx.conversationResult(false), nil
}

// excludeFromRotation leaves c to be claimed, and preserves its waiting time. c must not be queued.
func (tx *Tx) excludeFromRotation(c *store.Conversation, trigger, event store.Event, step *uint8) {
	at := c.Assignment
	tx.setAssignment(c, store.Assignment{State: store.StateManual, Cause: store.CauseExcluded, SinceMs: at.SinceMs, Team: at.Team, QueueSeq: at.QueueSeq},
		store.Decision{Kind: store.DecidedWaiting, Trigger: trigger, Before: at.Assignee, Cause: store.CauseExcluded, FallbackStep: step}, event)
}

// withTags returns the tags of c plus the given ones, up to MaxTags. Extra tags are dropped, so
// that a message is never rejected for its tags.
func withTags(c store.Conversation, tags []string) []string {
	list := c.Tags
	for _, tag := range store.SortedTags(tags) {
		if len(list) < store.MaxTags {
			list = store.SortedTags(append(slices.Clone(list), tag))
		}
	}
	return list
}

func (c PutTag) target(s *store.State) Target    { return conversationTarget(s, c.Conversation) }
func (c DeleteTag) target(s *store.State) Target { return conversationTarget(s, c.Conversation) }
