package fsm

import (
	"errors"
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// A step that has an equivalent command applies that command as the rule, so tagging, closing
// and following each have one implementation. A step that has nothing to change succeeds.

// perform applies a command. Rejections with a reason in already mean that there was nothing to
// change, and are ignored.
func perform(tx *Tx, c Command, already ...store.Reason) error {
	_, err := c.apply(tx)
	var r *store.Rejection
	if errors.As(err, &r) && slices.Contains(already, r.Reason) {
		return nil
	}
	return err
}

// subject returns the run's conversation, or a rejection if it has none.
func (co *execution) subject(tx *Tx) (store.Conversation, error) {
	c, ok := co.conversation(tx)
	if !ok {
		return c, store.Reject(store.NotFound, "this step needs a conversation, but the run has only a contact")
	}
	return c, nil
}

// customer returns the run's contact, or a rejection if it was erased.
func (co *execution) customer(tx *Tx) (store.Contact, error) {
	contact, ok := co.contact(tx)
	if !ok {
		return contact, store.Reject(store.NotFound, "the contact no longer exists")
	}
	return contact, nil
}

// tagsContact reports whether the step tags the contact: either explicitly, or by default because
// the run has no conversation.
func tagsContact(s *store.TagStep, co *execution) bool {
	return s.Of == store.OfTheContact || s.Of == "" && co.run.Conversation == 0
}

func runAddTagStep(tx *Tx, co *execution, in store.Instruction) error {
	s := in.Step.AddTag
	if tagsContact(s, co) {
		contact, err := co.customer(tx)
		if err != nil {
			return err
		}
		return perform(tx, PutContactTag{contact.ID, s.Tag})
	}
	c, err := co.subject(tx)
	if err != nil {
		return err
	}
	return perform(tx, PutTag{c.ID, s.Tag})
}

func runRemoveTagStep(tx *Tx, co *execution, in store.Instruction) error {
	s := in.Step.RemoveTag
	if tagsContact(s, co) {
		contact, err := co.customer(tx)
		if err != nil {
			return err
		}
		return perform(tx, DeleteContactTag{contact.ID, s.Tag}, store.NotFound)
	}
	c, err := co.subject(tx)
	if err != nil {
		return err
	}
	return perform(tx, DeleteTag{c.ID, s.Tag}, store.NotFound)
}

func runSetFieldStep(tx *Tx, co *execution, in store.Instruction) error {
	s := in.Step.SetField
	contact, err := co.customer(tx)
	if err != nil {
		return err
	}
	return setFields(tx, contact, []store.Attribute{{Name: s.Field, Value: s.Value}})
}

// setFields sets fields of a contact. An empty value removes the field.
func setFields(tx *Tx, contact store.Contact, fields []store.Attribute) error {
	row := contact
	row.Fields = slices.Clone(contact.Fields)
	for _, field := range fields {
		at := slices.IndexFunc(row.Fields, func(have store.Attribute) bool { return have.Name == field.Name })
		switch {
		case at >= 0 && field.Value == "":
			row.Fields = slices.Delete(row.Fields, at, at+1)
		case at >= 0:
			row.Fields[at].Value = field.Value
		case field.Value != "":
			row.Fields = append(row.Fields, field)
		}
	}
	if len(row.Fields) > store.MaxAttributes {
		return store.Reject(store.ListFull, "contact %q has %d fields, and the limit is %d; remove some first", row.ID, len(contact.Fields), store.MaxAttributes)
	}
	row.Fields = store.OrNil(row.Fields)
	store.SortAttributes(row.Fields)
	putContact(tx, row, contact)
	return nil
}

func runSetPriorityStep(tx *Tx, co *execution, in store.Instruction) error {
	s := in.Step.SetPriority
	c, err := co.subject(tx)
	if err != nil {
		return err
	}
	if c.RankedSeq > co.run.BegunSeq && c.Priority != s.Priority {
		return store.Reject(store.DecidedByPerson, "a person changed the priority after the run started")
	}
	return perform(tx, PutPriority{c.ID, &s.Priority})
}

func runFollowStep(tx *Tx, co *execution, in store.Instruction) error {
	s := in.Step.Follow
	contact, err := co.customer(tx)
	if err != nil {
		return err
	}
	return perform(tx, FollowContact{contact.ID, s.Agent})
}

func runCloseStep(tx *Tx, co *execution, _ store.Instruction) error {
	c, err := co.subject(tx)
	if err != nil {
		return err
	}
	return perform(tx, CloseConversation{c.ID}, store.AlreadyClosed)
}

func runReopenStep(tx *Tx, co *execution, _ store.Instruction) error {
	c, err := co.subject(tx)
	if err != nil {
		return err
	}
	return perform(tx, ReopenConversation{c.ID}, store.AlreadyOpen)
}

func runRequeueStep(tx *Tx, co *execution, _ store.Instruction) error {
	c, err := co.subject(tx)
	if err != nil {
		return err
	}
	adoptLead(tx, co, &c)
	return perform(tx, RequeueConversation{Conversation: c.ID}, store.AlreadyWaiting)
}

func runSnoozeStep(tx *Tx, co *execution, in store.Instruction) error {
	s := in.Step.Snooze
	c, err := co.subject(tx)
	if err != nil {
		return err
	}
	if c.Rounds >= MaxRounds {
		co.outcome = OutcomeTooManyRounds
		return nil
	}
	until := time.UnixMilli(tx.NowMs + int64(s.Seconds)*1000).UTC().Format("2006-01-02T15:04:05.000Z07:00")
	return perform(tx, SnoozeConversation{c.ID, until, s.WakeOnMessage})
}

func runAddCommentStep(tx *Tx, co *execution, in store.Instruction) error {
	s := in.Step.AddComment
	c, err := co.subject(tx)
	if err != nil {
		return err
	}
	return perform(tx, NoteConversation{Conversation: c.ID, Note: s.Note})
}
