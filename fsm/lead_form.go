package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// SubmitForm records a form submission in an inbox. The contact with the sender's address is
// updated, or a new one is created. Omitted values, and whether the contact is known, are
// unchanged. Rules determine what happens next, and never change the contact's conversations. The
// contact gets a lead even if no rule assigns it. That lead closes immediately, unless a published
// rule for the form has an `assign` step with `keep_open`.
type SubmitForm struct {
	// The id of the inbox.
	Inbox store.InboxID `json:"inbox" cbor:"1,keyasint"`
	// Your own id for the submission, at most 128 bytes. It serves as the idempotency key: sending
	// it again changes nothing and returns the original decision. If omitted, every request counts
	// as a new submission, including a retry.
	ID string `json:"id" cbor:"2,keyasint"`
	// The name of the form, in the same format as an id. Rules can match on it.
	Form string `json:"form" cbor:"3,keyasint"`
	// The person who submitted the form.
	From store.Sender `json:"from" cbor:"4,keyasint"`
	// Custom fields to set on the contact, at most 32. An empty value removes the field. A number or
	// a boolean is stored as text.
	Fields map[string]string `json:"fields" cbor:"5,keyasint,omitempty"`
	// The contact's language. If omitted, it is unchanged.
	Language string `json:"language" cbor:"6,keyasint,omitempty"`
	// The contact's region. If omitted, it is unchanged.
	Region string `json:"region" cbor:"7,keyasint,omitempty"`
	// Tags to add to the contact, which can have at most 32.
	Tags []string `json:"tags" cbor:"8,keyasint,omitempty"`

	MintedContact store.ContactID `json:"-" cbor:"20,keyasint"`
}

// Validate implements Command.
func (c SubmitForm) Validate() error {
	var check store.Validator
	check.CheckID("/inbox", string(c.Inbox))
	check.CheckIDUpTo("/id", c.ID, store.MaxLongIDBytes)
	check.CheckID("/form", c.Form)
	check.CheckAddress("/from/address", c.From.Address)
	check.CheckText("/from/name", c.From.Name, store.MaxNameRunes)
	checkFields(&check, "/fields", c.Fields)
	if c.Language != "" {
		check.CheckID("/language", c.Language)
	}
	if c.Region != "" {
		check.CheckID("/region", c.Region)
	}
	store.CheckTags(&check, "/tags", c.Tags)
	check.CheckID("/from", string(c.MintedContact))
	return check.Err()
}

func (c SubmitForm) withoutGenerated() Command {
	c.MintedContact, c.From.Normalized = "", ""
	return c
}

func (c SubmitForm) apply(tx *Tx) (store.Result, error) {
	inbox, ok := tx.Inboxes.ByID(c.Inbox)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no inbox %q", c.Inbox)
	}
	if contact, blocked := blockedSender(tx.State, c.From); blocked {
		return tx.blockedContactResult(contact, inbox), nil
	}
	old, known := tx.Contacts.BySender(c.From)
	if known && !canOverwriteContact(tx.State, tx.caller(), old) {
		c = c.withoutExistingValues(old)
	}
	row := old
	row.Fields = mergedFields(old.Fields, store.SortedAttributes(c.Fields))
	row.Tags = store.SortedTags(append(slices.Clone(old.Tags), c.Tags...))
	switch {
	case len(row.Fields) > store.MaxAttributes:
		return store.Result{}, store.Reject(store.ListFull, "the contact has %d fields, and the form would take it over the maximum of %d", len(old.Fields), store.MaxAttributes)
	case len(row.Tags) > store.MaxTags:
		return store.Result{}, store.Reject(store.TooManyTags, "the contact has %d tags, and the form would take it over the maximum of %d", len(old.Tags), store.MaxTags)
	}

	if !known {
		old = tx.findOrCreateContact(c.From, c.MintedContact)
		row.Handle, row.ID, row.CreatedMs, row.Revision = old.Handle, old.ID, old.CreatedMs, old.Revision
		row.Addresses, row.NormalizedAddresses = old.Addresses, old.NormalizedAddresses
	}
	if c.From.Name != "" {
		row.Name = c.From.Name
	}
	if c.Language != "" {
		row.Language = c.Language
	}
	if c.Region != "" {
		row.Region = c.Region
	}
	tx.emit(store.Record{Event: store.FormSubmitted, Contact: row.Handle, Inbox: inbox.Handle}, nil)
	result := tx.putContact(row, old)
	result.Created = !known
	c.fireTriggers(tx, row, inbox)
	return result, nil
}

// fireTriggers fires form_submitted after the triggers for the form's tags, fields and qualification.
func (c SubmitForm) fireTriggers(tx *Tx, contact store.Contact, inbox store.Inbox) {
	f := firingForContact(tx.State, contact, store.FormSubmitted)
	f.triggerName, f.value, f.form, f.inbox = store.OnFormSubmitted, c.Form, c.Form, inbox.Handle
	if tx.queueFiring(f); tx.Has(feature.FormsRouteOnlyLeads) {
		for i := range tx.rules.firings {
			tx.rules.firings[i].restrictToLead(tx.State)
		}
		if tx.Has(feature.LeadForEveryForm) || tx.Rules.HasTrigger(store.OnFormSubmitted) {
			tx.rules.forms = append(tx.rules.forms, formSubmission{contact.Handle, c.Form, inbox.Handle, tx.Seq})
		}
	}
}

// canOverwriteContact reports whether a caller's form may overwrite a contact. Anybody can type any
// address into a form, so a scoped token may only overwrite a contact that nobody has saved and
// that has written to no inbox outside the scope.
func canOverwriteContact(s *store.State, by Caller, contact store.Contact) bool {
	return !by.token.IsScoped() || !contact.Known && seesInboxesOf(s, by, contact.Handle)
}

// withoutExistingValues returns the form without the values that the contact already has.
func (c SubmitForm) withoutExistingValues(to store.Contact) SubmitForm {
	if to.Name != "" {
		c.From.Name = ""
	}
	if to.Language != "" {
		c.Language = ""
	}
	if to.Region != "" {
		c.Region = ""
	}
	added := map[string]string{}
	for _, field := range store.SortedAttributes(c.Fields) {
		if !slices.ContainsFunc(to.Fields, func(has store.Attribute) bool { return has.Name == field.Name }) {
			added[field.Name] = field.Value
		}
	}
	c.Fields = added
	return c
}

// mergedFields returns have overlaid with more. An empty value in more removes the field.
func mergedFields(have, more []store.Attribute) (list []store.Attribute) {
	for _, field := range have {
		if !slices.ContainsFunc(more, func(other store.Attribute) bool { return other.Name == field.Name }) {
			list = append(list, field)
		}
	}
	for _, field := range more {
		if field.Value != "" {
			list = append(list, field)
		}
	}
	store.SortAttributes(list)
	return list
}

// A submission gets a lead even if no rule assigns one, for example because it is outside every
// territory. The lead stays open if the form is a lead form: one for which a published rule has an
// assign step with keep_open. The lead of any other form, such as a newsletter sign-up, only records
// the submission.
//
// Invariant: such a record closes at once, changes no owner and triggers no rule, so a cluster that
// does not use keep_open routes as if it did not exist.

// A formSubmission is a form whose rules are running.
type formSubmission struct {
	contact store.ContactHandle
	form    string
	inbox   store.InboxHandle
	seq     uint64 // when its rules began
}

// requireLeadForForm makes runRules check that r's form has a lead. Call it when r stops waiting.
func (tx *Tx) requireLeadForForm(r store.RuleRun) {
	if r.MayStillOpenLead() {
		tx.rules.forms = append(tx.rules.forms, formSubmission{r.Contact, r.Form, r.FormInbox, r.StartedSeq})
	}
}

// openMissingLeads opens a lead for each submission whose rules have ended without one. That of a
// lead form goes to the owner of the contact or account, or else waits to be claimed.
func (tx *Tx) openMissingLeads() {
	forms := tx.rules.forms
	tx.rules.forms = nil
	for _, form := range forms {
		row, ok := tx.Contacts.Get(form.contact)
		contact := tx.State.SurvivingContact(row)
		if !ok || contact.ErasedMs != 0 || contact.Blocked || form.hasLead(tx.State, contact.Handle) {
			continue
		}
		team, keepOpen := form.leadTeam(tx.State)
		if !keepOpen && !tx.Has(feature.LeadForEveryForm) {
			continue
		}
		tx.resetCommandState()
		lead := tx.newLead(generateLeadID(tx.State), contact, team, keepOpen)
		lead.FromForm, tx.subject, tx.triggerOverride = keepOpen, lead.Handle, store.FormSubmitted
		if !keepOpen {
			tx.recordFormAsClosedLead(&lead)
		} else if !tx.tryOwnersForLead(&lead, team, form.inbox, store.ConversationOpened) {
			tx.leaveUnassigned(&lead, team, store.CauseNoRule, store.ConversationOpened)
		}
	}
}

// recordFormAsClosedLead opens and closes a lead that nobody is to work.
func (tx *Tx) recordFormAsClosedLead(lead *store.Conversation) {
	lead.Response = store.ResponseWait{}
	tx.leaveUnassigned(lead, 0, store.CauseNoRule, store.ConversationOpened)
	lead.Assignment = store.Assignment{Cause: store.CauseNoRule, SinceMs: tx.NowMs}
	tx.closeLead(lead)
}

// isSubmissionRecord reports whether c is a lead from recordFormAsClosedLead.
func isSubmissionRecord(c *store.Conversation) bool {
	return c.ClosesOnAssignment() && c.Assignment.Cause == store.CauseNoRule
}

// LeadChangedSince returns the contact's open lead, or else their newest one if the command seq or a later
// one changed it.
func LeadChangedSince(s *store.State, contact store.ContactHandle, seq uint64) (store.Conversation, bool) {
	lead, had := s.Conversations.LatestInInbox(contact, 0)
	return lead, had && (lead.Status != store.StatusClosed || lead.Revision >= seq)
}

// hasLead reports whether the contact has a lead for the submission, or a waiting run may open one.
func (f formSubmission) hasLead(s *store.State, contact store.ContactHandle) bool {
	for run := range s.Runs.OfSubject(0, contact) {
		if run.MayStillOpenLead() {
			return true
		}
	}
	_, has := LeadChangedSince(s, contact, f.seq)
	return has
}

// leadTeam reports whether the form is a lead form. team is the first team to which one of its
// rules assigns with keep_open, or 0.
func (f formSubmission) leadTeam(s *store.State) (team store.TeamHandle, wanted bool) {
	trigger := triggerFiring{triggerName: store.OnFormSubmitted, value: f.form, firingCause: firingCause{inbox: f.inbox}}
	for rule := range s.Rules.PublishedFor(store.OnFormSubmitted) {
		if !triggerMatches(rule.Live.On, s, trigger, nil) {
			continue
		}
		for _, in := range store.NewRuleProgram(rule.Live.Steps) {
			if a := in.Step.Assign; a != nil && a.KeepOpen {
				if row, ok := s.Teams.ByID(a.Team); ok {
					return row.Handle, true
				}
				wanted = true
			}
		}
	}
	return 0, wanted
}
