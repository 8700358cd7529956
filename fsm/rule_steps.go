package fsm

import (
	"errors"
	"slices"
	"time"
)

// A step that has an equivalent command applies that command as the rule, so tagging, closing
// and following each have one implementation. A step that has nothing to change succeeds.

// perform applies a command. Rejections with a reason in already mean that there was nothing to
// change, and are ignored.
func perform(tx *Tx, c Command, already ...Reason) error {
	_, err := c.apply(tx)
	var r *Rejection
	if errors.As(err, &r) && slices.Contains(already, r.Reason) {
		return nil
	}
	return err
}

// subject returns the run's conversation, or a rejection if it has none.
func (co *execution) subject(tx *Tx) (Conversation, error) {
	c, ok := co.conversation(tx)
	if !ok {
		return c, reject(NotFound, "this step needs a conversation, but the run has only a contact")
	}
	return c, nil
}

// customer returns the run's contact, or a rejection if it was erased.
func (co *execution) customer(tx *Tx) (Contact, error) {
	contact, ok := co.contact(tx)
	if !ok {
		return contact, reject(NotFound, "the contact no longer exists")
	}
	return contact, nil
}

// ofContact reports whether the step tags the contact: either explicitly, or by default because
// the run has no conversation.
func (s *TagStep) ofContact(co *execution) bool {
	return s.Of == ofTheContact || s.Of == "" && co.run.Conversation == 0
}

func runAddTagStep(tx *Tx, co *execution, in instruction) error {
	s := in.step.AddTag
	if s.ofContact(co) {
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

func runRemoveTagStep(tx *Tx, co *execution, in instruction) error {
	s := in.step.RemoveTag
	if s.ofContact(co) {
		contact, err := co.customer(tx)
		if err != nil {
			return err
		}
		return perform(tx, DeleteContactTag{contact.ID, s.Tag}, NotFound)
	}
	c, err := co.subject(tx)
	if err != nil {
		return err
	}
	return perform(tx, DeleteTag{c.ID, s.Tag}, NotFound)
}

func runSetFieldStep(tx *Tx, co *execution, in instruction) error {
	s := in.step.SetField
	contact, err := co.customer(tx)
	if err != nil {
		return err
	}
	return setFields(tx, contact, []Attribute{{s.Field, s.Value}})
}

// setFields sets fields of a contact. An empty value removes the field.
func setFields(tx *Tx, contact Contact, fields []Attribute) error {
	row := contact
	row.Fields = slices.Clone(contact.Fields)
	for _, field := range fields {
		at := slices.IndexFunc(row.Fields, func(have Attribute) bool { return have.Name == field.Name })
		switch {
		case at >= 0 && field.Value == "":
			row.Fields = slices.Delete(row.Fields, at, at+1)
		case at >= 0:
			row.Fields[at].Value = field.Value
		case field.Value != "":
			row.Fields = append(row.Fields, field)
		}
	}
	if len(row.Fields) > MaxAttributes {
		return reject(ListFull, "contact %q has %d fields, and the limit is %d; remove some first", row.ID, len(contact.Fields), MaxAttributes)
	}
	row.Fields = orNil(row.Fields)
	sortAttributes(row.Fields)
	putContact(tx, row, contact)
	return nil
}

func runSetPriorityStep(tx *Tx, co *execution, in instruction) error {
	s := in.step.SetPriority
	c, err := co.subject(tx)
	if err != nil {
		return err
	}
	if c.RankedSeq > co.run.BegunSeq && c.Priority != s.Priority {
		return reject(DecidedByPerson, "a person changed the priority after the run started")
	}
	return perform(tx, PutPriority{c.ID, &s.Priority})
}

func runFollowStep(tx *Tx, co *execution, in instruction) error {
	s := in.step.Follow
	contact, err := co.customer(tx)
	if err != nil {
		return err
	}
	return perform(tx, FollowContact{contact.ID, s.Agent})
}

func runCloseStep(tx *Tx, co *execution, _ instruction) error {
	c, err := co.subject(tx)
	if err != nil {
		return err
	}
	return perform(tx, CloseConversation{c.ID}, AlreadyClosed)
}

func runReopenStep(tx *Tx, co *execution, _ instruction) error {
	c, err := co.subject(tx)
	if err != nil {
		return err
	}
	return perform(tx, ReopenConversation{c.ID}, AlreadyOpen)
}

func runRequeueStep(tx *Tx, co *execution, _ instruction) error {
	c, err := co.subject(tx)
	if err != nil {
		return err
	}
	adoptLead(tx, co, &c)
	return perform(tx, RequeueConversation{Conversation: c.ID}, AlreadyWaiting)
}

func runSnoozeStep(tx *Tx, co *execution, in instruction) error {
	s := in.step.Snooze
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

func runAddCommentStep(tx *Tx, co *execution, in instruction) error {
	s := in.step.AddComment
	c, err := co.subject(tx)
	if err != nil {
		return err
	}
	return perform(tx, NoteConversation{Conversation: c.ID, Note: s.Note})
}
