package fsm

import (
	"errors"
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// A step that has an equivalent command applies that command as the rule, so tagging, closing
// and following each have one implementation. A step that has nothing to change succeeds.

// applyStepCommand applies a command. Rejections with a reason in already mean that there was nothing to
// change, and are ignored.
func (tx *Tx) applyStepCommand(c Command, already ...store.Reason) error {
	_, err := c.apply(tx)
	var r *store.Rejection
	if errors.As(err, &r) && slices.Contains(already, r.Reason) {
		return nil
	}
	return err
}

// requireConversation returns the run's conversation, or a rejection if it has none.
func (exec *ruleExecution) requireConversation(tx *Tx) (store.Conversation, error) {
	c, ok := exec.conversation(tx)
	if !ok {
		return c, store.Reject(store.NotFound, "this step needs a conversation, but the run has only a contact")
	}
	return c, nil
}

// requireContact returns the run's contact, or a rejection if it was erased.
func (exec *ruleExecution) requireContact(tx *Tx) (store.Contact, error) {
	contact, ok := exec.contact(tx)
	if !ok {
		return contact, store.Reject(store.NotFound, "the contact no longer exists")
	}
	return contact, nil
}

// tagsContact reports whether the step tags the contact: either explicitly, or by default because
// the run has no conversation.
func tagsContact(s *store.TagStep, exec *ruleExecution) bool {
	return s.Of == store.OfTheContact || s.Of == "" && exec.run.Conversation == 0
}

func runAddTagStep(tx *Tx, exec *ruleExecution, in store.Instruction) error {
	s := in.Step.AddTag
	if tagsContact(s, exec) {
		contact, err := exec.requireContact(tx)
		if err != nil {
			return err
		}
		return tx.applyStepCommand(PutContactTag{contact.ID, s.Tag})
	}
	c, err := exec.requireConversation(tx)
	if err != nil {
		return err
	}
	return tx.applyStepCommand(PutTag{c.ID, s.Tag})
}

func runRemoveTagStep(tx *Tx, exec *ruleExecution, in store.Instruction) error {
	s := in.Step.RemoveTag
	if tagsContact(s, exec) {
		contact, err := exec.requireContact(tx)
		if err != nil {
			return err
		}
		return tx.applyStepCommand(DeleteContactTag{contact.ID, s.Tag}, store.NotFound)
	}
	c, err := exec.requireConversation(tx)
	if err != nil {
		return err
	}
	return tx.applyStepCommand(DeleteTag{c.ID, s.Tag}, store.NotFound)
}

func runSetFieldStep(tx *Tx, exec *ruleExecution, in store.Instruction) error {
	s := in.Step.SetField
	contact, err := exec.requireContact(tx)
	if err != nil {
		return err
	}
	return tx.setContactFields(contact, []store.Attribute{{Name: s.Field, Value: s.Value}})
}

// setContactFields sets fields of a contact. An empty value removes the field.
func (tx *Tx) setContactFields(contact store.Contact, fields []store.Attribute) error {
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
	tx.putContact(row, contact)
	return nil
}

func runSetPriorityStep(tx *Tx, exec *ruleExecution, in store.Instruction) error {
	s := in.Step.SetPriority
	c, err := exec.requireConversation(tx)
	if err != nil {
		return err
	}
	if c.RankedSeq > exec.run.BegunSeq && c.Priority != s.Priority {
		return store.Reject(store.DecidedByPerson, "a person changed the priority after the run started")
	}
	return tx.applyStepCommand(PutPriority{c.ID, &s.Priority})
}

func runFollowStep(tx *Tx, exec *ruleExecution, in store.Instruction) error {
	s := in.Step.Follow
	contact, err := exec.requireContact(tx)
	if err != nil {
		return err
	}
	return tx.applyStepCommand(FollowContact{contact.ID, s.Agent})
}

func runCloseStep(tx *Tx, exec *ruleExecution, _ store.Instruction) error {
	c, err := exec.requireConversation(tx)
	if err != nil {
		return err
	}
	return tx.applyStepCommand(CloseConversation{c.ID}, store.AlreadyClosed)
}

func runReopenStep(tx *Tx, exec *ruleExecution, _ store.Instruction) error {
	c, err := exec.requireConversation(tx)
	if err != nil {
		return err
	}
	return tx.applyStepCommand(ReopenConversation{c.ID}, store.AlreadyOpen)
}

func runRequeueStep(tx *Tx, exec *ruleExecution, _ store.Instruction) error {
	c, err := exec.requireConversation(tx)
	if err != nil {
		return err
	}
	tx.adoptLead(exec, &c)
	return tx.applyStepCommand(RequeueConversation{Conversation: c.ID}, store.AlreadyWaiting)
}

func runSnoozeStep(tx *Tx, exec *ruleExecution, in store.Instruction) error {
	s := in.Step.Snooze
	c, err := exec.requireConversation(tx)
	if err != nil {
		return err
	}
	if c.Rounds >= MaxRounds {
		exec.outcome = OutcomeTooManyRounds
		return nil
	}
	until := time.UnixMilli(tx.NowMs + int64(s.Seconds)*1000).UTC().Format("2006-01-02T15:04:05.000Z07:00")
	return tx.applyStepCommand(SnoozeConversation{c.ID, until, s.WakeOnMessage})
}

func runAddCommentStep(tx *Tx, exec *ruleExecution, in store.Instruction) error {
	s := in.Step.AddComment
	c, err := exec.requireConversation(tx)
	if err != nil {
		return err
	}
	return tx.applyStepCommand(NoteConversation{Conversation: c.ID, Note: s.Note})
}
