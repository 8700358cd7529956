package fsm

import (
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/feature"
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

// Validate implements Command.
func (c PutTag) Validate() error { return checkTag(c.Conversation, c.Tag) }

func checkTag(conversation store.ConversationID, tag string) error {
	var check store.Validator
	check.CheckIDUpTo("/conversation", string(conversation), store.MaxLongIDBytes)
	check.CheckID("/tag", tag)
	return check.Err()
}

func (c PutTag) apply(tx *Tx) (store.Result, error) {
	row, ok := tx.Conversations.ByID(c.Conversation)
	if !ok {
		return store.Result{}, ConversationNotFound(tx.State, c.Conversation)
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
	tx.emit(store.Record{Event: store.ConversationTagged, EventDetails: store.EventDetails{Tags: added}}, c)
	tx.Conversations.Put(*c)
	team, _ := tx.Teams.Get(c.Assignment.Team)
	if c.Assignment.IsQueued() && team.Rotation.ExcludesByTag(*c) {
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

// Validate implements Command.
func (c DeleteTag) Validate() error { return checkTag(c.Conversation, c.Tag) }

func (c DeleteTag) apply(tx *Tx) (store.Result, error) {
	row, ok := tx.Conversations.ByID(c.Conversation)
	if !ok {
		return store.Result{}, ConversationNotFound(tx.State, c.Conversation)
	}
	at := slices.Index(row.Tags, c.Tag)
	if at < 0 {
		if !tx.Has(feature.ErasableText) {
			return store.Result{}, c.legacyMissingTagRejection(row.ID)
		}
		// The tag is not named, because an idempotency key would keep it beyond an erasure.
		return store.Result{}, store.Reject(store.NotFound, "conversation %q has no such tag", row.ID)
	}
	tx.subject = row.Handle
	tx.lastDecision = tx.LastDecision(row)
	row.Tags = slices.Delete(slices.Clone(row.Tags), at, at+1)
	if len(row.Tags) == 0 {
		row.Tags = nil
	}
	row.Revision = tx.Seq
	tx.emit(store.Record{Event: store.ConversationUntagged, EventDetails: store.EventDetails{Tags: []string{c.Tag}}}, &row)
	tx.Conversations.Put(row)
	team, _ := tx.Teams.Get(row.Assignment.Team)
	switch was := row.Assignment; {
	case row.Status != store.StatusOpen, was.Cause != store.CauseExcluded || team.Rotation.ExcludesByTag(row) && !team.Removed:
	case team.Removed:
		tx.requeue(&row, store.ConversationUntagged)
	default:
		tx.routeToTeamAt(&row, store.Assignment{SinceMs: was.SinceMs, Team: was.Team, QueueSeq: was.QueueSeq,
			FallbackProgress: store.FallbackProgress{Chain: was.Team, StepMs: tx.NowMs}}, store.ConversationUntagged)
	}
	return tx.conversationResult(false), nil
}

// excludeFromRotation leaves c to be claimed, and preserves its waiting time. c must not be queued.
func (tx *Tx) excludeFromRotation(c *store.Conversation, trigger, event store.EventType, step *uint8) {
	at := c.Assignment
	tx.setAssignment(c, store.Assignment{State: store.StateManual, Cause: store.CauseExcluded, SinceMs: at.SinceMs, Team: at.Team, QueueSeq: at.QueueSeq},
		store.Decision{Kind: store.DecidedWaiting, Trigger: trigger, PreviousAssignee: at.Assignee, Cause: store.CauseExcluded, FallbackStep: step}, event)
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

// PutPriority sets a conversation's priority. A queued conversation moves to the position that
// its new priority and its age determine.
type PutPriority struct {
	// The id of the conversation.
	Conversation store.ConversationID `json:"conversation" cbor:"1,keyasint"`
	// From 0 (normal) to 9. Higher priorities are served first. Required.
	Priority *uint8 `json:"priority" cbor:"2,keyasint"`
}

// Validate implements Command.
func (c PutPriority) Validate() error {
	var check store.Validator
	check.CheckIDUpTo("/conversation", string(c.Conversation), store.MaxLongIDBytes)
	if c.Priority == nil {
		check.Add("/priority", "required", "a priority is required, from 0 (normal) to %d", store.MaxPriority)
	} else {
		checkPriority(&check, *c.Priority)
	}
	return check.Err()
}

func checkPriority(check *store.Validator, priority uint8) {
	if priority > store.MaxPriority {
		check.Add("/priority", "out_of_range", "%d is out of range; it must be from 0 (normal) to %d", priority, store.MaxPriority)
	}
}

func (c PutPriority) target(s *store.State) Target { return conversationTarget(s, c.Conversation) }

func (c PutPriority) apply(tx *Tx) (store.Result, error) {
	row, err := tx.findUnclosedConversation(c.Conversation)
	if err != nil {
		return store.Result{}, err
	}
	tx.subject = row.Handle
	tx.lastDecision = tx.LastDecision(row)
	if row.Priority == *c.Priority {
		return tx.conversationResult(false), nil
	}
	row.Priority, row.Revision = *c.Priority, tx.Seq
	tx.emit(store.Record{Event: store.ConversationPrioritized, EventDetails: store.EventDetails{Priority: row.Priority}}, &row)
	tx.Conversations.Put(row)
	return tx.conversationResult(false), nil
}

// MaxNoteRunes limits the text of a note.
const MaxNoteRunes = 2000

// NoteConversation adds an internal note to a conversation in any status. The text is optional, for
// systems that store it themselves.
type NoteConversation struct {
	// The id of the conversation.
	Conversation store.ConversationID `json:"conversation" cbor:"1,keyasint"`
	// The id of the note, at most 128 bytes.
	Note string `json:"id" cbor:"2,keyasint"`
	// The text, at most 2,000 characters. It can have several lines. It appears in the timeline but
	// not in events, and is deleted when the contact is erased or the event expires.
	Text string `json:"text" cbor:"50,keyasint,omitempty" since:"7"`
}

// Validate implements Command.
func (c NoteConversation) Validate() error {
	var check store.Validator
	check.CheckIDUpTo("/conversation", string(c.Conversation), store.MaxLongIDBytes)
	check.CheckIDUpTo("/id", c.Note, store.MaxLongIDBytes)
	check.CheckText("/text", strings.ReplaceAll(c.Text, "\n", " "), MaxNoteRunes)
	return check.Err()
}

func (c NoteConversation) apply(tx *Tx) (store.Result, error) {
	row, ok := tx.Conversations.ByID(c.Conversation)
	if !ok {
		return store.Result{}, ConversationNotFound(tx.State, c.Conversation)
	}
	tx.subject = row.Handle
	tx.lastDecision = tx.LastDecision(row)
	tx.emit(store.Record{Event: store.ConversationNoted, EventDetails: store.EventDetails{Reason: c.Text, RuleDetails: store.RuleDetails{Note: c.Note}}}, &row)
	tx.Conversations.Put(row)
	return tx.conversationResult(false), nil
}

func (c NoteConversation) target(s *store.State) Target { return conversationTarget(s, c.Conversation) }

// ReadConversation marks the customer's messages in a conversation as read.
type ReadConversation struct {
	// The id of the conversation.
	Conversation store.ConversationID `json:"conversation" cbor:"1,keyasint"`
}

// Validate implements Command.
func (c ReadConversation) Validate() error { return checkConversation(c.Conversation) }

func (c ReadConversation) target(s *store.State) Target { return conversationTarget(s, c.Conversation) }

func (c ReadConversation) apply(tx *Tx) (store.Result, error) {
	row, ok := tx.Conversations.ByID(c.Conversation)
	if !ok {
		return store.Result{}, ConversationNotFound(tx.State, c.Conversation)
	}
	tx.subject = row.Handle
	tx.lastDecision = tx.LastDecision(row)
	if row.Messages.Unread == 0 && !isUnseenByAssignee(tx.State, &row, tx.actor) {
		return tx.conversationResult(false), nil
	}
	row.Messages.Unread, row.Revision = 0, tx.Seq
	tx.emit(store.Record{Event: store.ConversationRead}, &row)
	tx.Conversations.Put(row)
	return tx.conversationResult(false), nil
}
