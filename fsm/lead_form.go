package fsm

import (
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// SubmitForm records a form submission in an inbox. The contact with the sender's address is
// updated, or a new one is created. Omitted values, and whether the contact is known, are
// unchanged. The contact gets a lead, and their conversations never change. If the inbox's
// `assignment.forms` is `assign`, the lead is in the inbox and is routed like a message. Otherwise only rules
// assign it, and it closes immediately unless a published rule for the form has an `assign` step with `keep_open`.
type SubmitForm struct {
	// The id of the inbox.
	Inbox store.InboxID `json:"inbox" cbor:"1,keyasint"`
	// Your own id for the submission, unique within the form. It serves as the idempotency key: sending
	// it again changes nothing and returns the original decision. If omitted, every request counts
	// as a new submission, including a retry.
	ID string `json:"id" cbor:"2,keyasint"`
	// The name of the form. Rules can match on it. Like the language, the region, the tags and the
	// names of fields, it is stored in the format of an id: `Contact us` becomes `Contact-us`.
	Form string `json:"form" cbor:"3,keyasint"`
	// The person who submitted the form. With a blank address or a placeholder such as `n/a`, a new
	// contact without an address is created.
	From store.Sender `json:"from" cbor:"4,keyasint"`
	// The answers, by label. The lead keeps 200 of up to 10,000 characters. The first 32 also become
	// custom fields of the contact, as one line of up to 500 characters, and an empty value removes such
	// a field. Numbers, booleans and lists are stored as text. What exceeds a limit causes a warning.
	// If the inbox has an access list, or with `isolate_inboxes`, the contact keeps no answers. An inbox with an access list
	// still copies the company, if its `same_company` reads that field.
	Fields map[string]string `json:"fields" cbor:"5,keyasint,omitempty"`
	// The contact's language. If omitted, it is unchanged.
	Language string `json:"language" cbor:"6,keyasint,omitempty"`
	// The contact's region. If omitted, it is unchanged.
	Region string `json:"region" cbor:"7,keyasint,omitempty"`
	// Tags to add to the contact, which can have at most 32.
	Tags []string `json:"tags" cbor:"8,keyasint,omitempty"`
	// Set by `rondo recover` on a lost submission, so that resending it has the original effect.
	Original *OriginalSubmission `json:"original" cbor:"-"`

	MintedContact store.ContactID `json:"-" cbor:"20,keyasint"`

	// Answers are what the lead keeps, and Shortened says that they exceeded a limit.
	Answers   []store.Answer `json:"-" cbor:"21,keyasint,omitempty" since:"11"`
	Shortened bool           `json:"-" cbor:"22,keyasint,omitempty" since:"11"`
	// Anonymous says that From.Address is a placeholder, which is neither matched nor stored.
	Anonymous bool `json:"-" cbor:"23,keyasint,omitempty" since:"11"`
	// Public says that anybody can have sent the form, so it only fills in what an existing contact lacks.
	Public bool `json:"-" cbor:"24,keyasint,omitempty" since:"11"`
	// Phone is the sender's phone number, if From is their email address.
	Phone store.Sender `json:"-" cbor:"25,keyasint,omitzero" since:"11"`
	// RuleFields are answers that the submission's rules read as fields of the contact, who does not keep them.
	RuleFields []store.Attribute `json:"-" cbor:"26,keyasint,omitempty" since:"11"`
	// Excerpt is the subject and message among the answers, for rules.
	Excerpt store.Excerpt `json:"-" cbor:"27,keyasint,omitzero" since:"12"`
	// ListItems is described at store.Submission.
	ListItems []store.Attribute `json:"-" cbor:"127,keyasint,omitempty" since:"15"`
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
	if c.Phone.Address != "" {
		check.CheckAddress("/from/address", c.Phone.Address)
	}
	if count := max(len(c.RuleFields), len(c.ListItems)); count > store.MaxAttributes {
		check.Add("/fields", "too_many", "%d items, but at most %d are allowed", count, store.MaxAttributes)
	}
	c.Excerpt.Check(&check)
	size := 0
	for _, answer := range c.Answers {
		size += len(answer.Label) + len(answer.Value)
	}
	if size > store.MaxSubmissionBytes {
		check.Add("/fields", "too_long", "%d bytes, but at most %d are allowed", size, store.MaxSubmissionBytes)
	}
	return check.Err()
}

// withoutGenerated also clears what the node derives from the request, which depends on the feature level.
func (c SubmitForm) withoutGenerated() Command {
	c.MintedContact, c.From.Normalized = "", ""
	c.Answers, c.Shortened, c.Anonymous, c.Phone = nil, false, false, store.Sender{}
	c.RuleFields, c.ListItems, c.Excerpt = nil, nil, store.Excerpt{}
	return c
}

func (c SubmitForm) apply(tx *Tx) (store.Result, error) {
	result, err := c.submit(tx)
	if err == nil {
		tx.deleteFailedAttemptsOf(c)
	}
	return result, err
}

func (c SubmitForm) submit(tx *Tx) (store.Result, error) {
	inbox, ok := tx.Inboxes.ByID(c.Inbox)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no inbox %q", c.Inbox)
	}
	sender := c.identifyingSender(tx.State)
	if contact, blocked := blockedSender(tx.State, sender); blocked {
		return tx.blockedContactResult(contact, inbox), nil
	}
	if tx.Settings.IsolateInboxes {
		c = c.withFieldsOnlyForRules()
	} else if len(inbox.People.Access) > 0 && tx.Has(feature.RestrictedAnswersStay) {
		c = c.withOnlyRoutingFields(tx.State, inbox)
	}
	old, known := tx.Contacts.BySender(sender)
	if known && (c.Public || !canOverwriteContact(tx.State, tx.caller(), old)) {
		c = c.withoutExistingValues(old)
	}
	row := old
	row.Fields = mergedFields(old.Fields, store.SortedAttributes(c.Fields))
	row.Tags = store.SortedTags(append(slices.Clone(old.Tags), c.Tags...))
	overfull := len(row.Fields) > store.MaxAttributes || len(row.Tags) > store.MaxTags
	switch {
	case tx.Has(feature.LeadsKeepSubmissions):
		row.Fields = withoutExcess(row.Fields, store.MaxAttributes, func(field store.Attribute) bool {
			return !slices.ContainsFunc(old.Fields, func(has store.Attribute) bool { return has.Name == field.Name })
		})
		row.Tags = withoutExcess(row.Tags, store.MaxTags, func(tag string) bool { return !slices.Contains(old.Tags, tag) })
	case len(row.Fields) > store.MaxAttributes:
		return store.Result{}, store.Reject(store.ListFull, "the contact has %d fields, and the form would take it over the maximum of %d", len(old.Fields), store.MaxAttributes)
	case len(row.Tags) > store.MaxTags:
		return store.Result{}, store.Reject(store.TooManyTags, "the contact has %d tags, and the form would take it over the maximum of %d", len(old.Tags), store.MaxTags)
	}

	if !known {
		old = c.createContact(tx)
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
	result := c.processSubmission(tx, row, old, inbox)
	if overfull {
		result.Warnings |= store.WarnContactFull
	}
	result.Created = !known
	return result, nil
}

// processSubmission records the form, stores the changed contact, and gets the submission to its lead.
func (c SubmitForm) processSubmission(tx *Tx, contact, old store.Contact, inbox store.Inbox) store.Result {
	if usesInboxLead(tx.State, contact.Handle, inbox) {
		submission, lead := tx.recordInboxSubmission(c, contact, inbox)
		result := c.updateContact(tx, contact, old)
		c.fireTriggers(tx, contact, inbox, submission)
		tx.deliverSubmission(submission, lead, inbox)
		result.Decision = tx.lastDecision
		return result
	}
	submission := tx.recordSubmission(c, contact.Handle, inbox)
	result := c.updateContact(tx, contact, old)
	c.fireTriggers(tx, contact, inbox, submission)
	lead, open := openLeadForForm(tx.State, contact.Handle, inbox.Handle)
	if open && tx.tryRouteNewRequest(&lead, store.ConversationReopened) {
		result.Decision = tx.lastDecision
	}
	if tx.Has(feature.FormsRouteOnlyLeads) && (tx.Has(feature.LeadForEveryForm) || tx.Rules.HasTrigger(store.OnFormSubmitted)) {
		tx.rules.forms = append(tx.rules.forms, formSubmission{contact: contact.Handle, form: c.Form, inbox: inbox.Handle, seq: tx.Seq})
	}
	return result
}

func (c SubmitForm) updateContact(tx *Tx, row, old store.Contact) store.Result {
	result := tx.putContact(row, old)
	if len(c.RuleFields) > 0 {
		stored, _ := tx.Contacts.Get(row.Handle)
		tx.qualifyIfCriteriaMet(stored, c.RuleFields, c.ListItems)
	}
	return result
}

// identifyingSender returns the address by which the form finds its contact. Colleagues can share a phone,
// so beside a new email address, a phone number finds only a contact who has none.
func (c SubmitForm) identifyingSender(s *store.State) store.Sender {
	if c.Anonymous {
		return store.Sender{}
	}
	if _, known := s.Contacts.BySender(c.From); known || c.Phone.Address == "" {
		return c.From
	}
	contact, known := s.Contacts.BySender(c.Phone)
	if known && !slices.ContainsFunc(contact.Addresses, func(address string) bool { return strings.Contains(address, "@") }) {
		return c.Phone
	}
	return c.From
}

// createContact creates the sender's contact, with those of the form's addresses that no contact has.
func (c SubmitForm) createContact(tx *Tx) store.Contact {
	if c.Anonymous {
		handle := store.ContactHandle(tx.NewHandle())
		contact := store.Contact{Handle: handle, ID: c.MintedContact, Name: c.From.Name, CreatedMs: tx.NowMs, Revision: tx.Seq}
		tx.Contacts.Put(contact)
		return contact
	}
	if _, taken := tx.Contacts.BySender(c.Phone); taken || c.Phone.Address == "" {
		return tx.createContact(c.From, c.MintedContact)
	}
	return tx.findOrCreateContactByAny(c.From, []store.Sender{c.Phone}, c.MintedContact)
}

// withoutExcess removes the last new items of a list until it has at most limit.
func withoutExcess[T any](list []T, limit int, isNew func(T) bool) []T {
	for i := len(list) - 1; i >= 0 && len(list) > limit; i-- {
		if isNew(list[i]) {
			list = slices.Delete(list, i, i+1)
		}
	}
	return list
}

// fireTriggers fires form_submitted after the triggers for the form's tags, fields and qualification.
func (c SubmitForm) fireTriggers(tx *Tx, contact store.Contact, inbox store.Inbox, submission uint64) {
	f := firingForContact(tx.State, contact, store.FormSubmitted)
	f.triggerName, f.value, f.form, f.inbox = store.OnFormSubmitted, c.Form, c.Form, inbox.Handle
	if tx.queueFiring(f); tx.Has(feature.FormsRouteOnlyLeads) {
		for i := range tx.rules.firings {
			tx.rules.firings[i].restrictToLead(tx.State)
			if tx.rules.firings[i].contact == contact.Handle {
				tx.rules.firings[i].submission = submission
			}
		}
	}
}

// canOverwriteContact reports whether a caller's form may overwrite a contact. Anybody can type any
// address into a form, so a scoped token may only overwrite a contact that nobody has saved and
// that has written to no inbox outside the scope.
func canOverwriteContact(s *store.State, by Caller, contact store.Contact) bool {
	return !by.token.IsScoped() || !contact.Known && seesInboxesOf(s, by, contact.Handle)
}

// withFieldsOnlyForRules returns the form with its answers kept off the contact, whom other inboxes share.
func (c SubmitForm) withFieldsOnlyForRules() SubmitForm {
	c.RuleFields = mergedFields(c.RuleFields, store.SortedAttributes(c.Fields))
	c.Fields = nil
	return c
}

// withOnlyRoutingFields is withFieldsOnlyForRules, except that the contact keeps the company by which the inbox finds colleagues.
func (c SubmitForm) withOnlyRoutingFields(s *store.State, inbox store.Inbox) SubmitForm {
	field := s.Settings.Accounts.CompanyField()
	company := c.Fields[field]
	c = c.withFieldsOnlyForRules()
	if company != "" && inbox.SameCompany != nil && inbox.SameCompany.By != store.ByDomain {
		c.Fields = map[string]string{field: company}
	}
	return c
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

// In an inbox that leaves its forms to rules, a submission gets a standalone lead
// even if no rule assigns one, for example because it is outside every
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

	ruleLacksAccess bool // a rule would have handled it, but its publisher cannot see the inbox

	missed []store.UnmatchedRule
}

// requireLeadForForm makes runRules check that r's form has a lead. Call it when r stops waiting.
func (tx *Tx) requireLeadForForm(r store.RuleRun) {
	if r.MayStillOpenLead() {
		tx.rules.forms = append(tx.rules.forms, formSubmission{contact: r.Contact, form: r.Form, inbox: r.FormInbox, seq: r.StartedSeq})
		cause := firingCause{form: r.Form, inbox: r.FormInbox, submission: r.Submission, causedByForm: true}
		f := triggerFiring{triggerName: store.OnFormSubmitted, contact: r.Contact, value: r.Form, firingCause: cause}
		tx.keepLeadIfRuleLacksAccess(f)
	}
	if lead := tx.Conversations.Find(r.Conversation); lead != nil && lead.AwaitsFormRules {
		tx.rules.formLeads = append(tx.rules.formLeads, lead.Handle)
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
			tx.settleAwaitingSubmissions(contact, form.inbox)
			continue
		}
		team, keepOpen := form.leadTeam(tx.State)
		if !keepOpen && !tx.Has(feature.LeadForEveryForm) {
			continue
		}
		tx.resetCommandState()
		lead := tx.newLead(generateLeadID(tx.State), contact, team, keepOpen)
		lead.FromForm, tx.subject, tx.triggerOverride = keepOpen, lead.Handle, store.FormSubmitted
		tx.setFormInbox(&lead, form.inbox)
		tx.evaluatedRules.unmatched = form.missed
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

// tryDiscardSubmission carries out the close step of a form's run if there is no lead to close, and reports
// whether it did. Anybody can type any address, so junk never closes an inbox lead that it has only joined.
func (tx *Tx) tryDiscardSubmission(exec *ruleExecution) bool {
	if !tx.Has(feature.InboxLeads) || exec.run.Trigger != store.FormSubmitted {
		return false
	}
	row, kept := tx.Submissions.OfEvent(exec.run.Submission)
	contact, exists := exec.contact(tx)
	if exec.run.Conversation != 0 || !kept || row.Lead != 0 || !exists {
		return row.Joined
	}
	lead := tx.newLead(generateLeadID(tx.State), contact, 0, false)
	tx.subject, tx.triggerOverride = lead.Handle, store.FormSubmitted
	tx.setFormInbox(&lead, row.Inbox)
	tx.recordFormAsClosedLead(&lead)
	setRunSubject(exec, lead)
	return true
}

// findLead returns the contact's open lead that the submission may join, or else their newest one if the command
// f.seq or a later one changed it.
func (f formSubmission) findLead(s *store.State, contact store.ContactHandle) (store.Conversation, bool) {
	lead, had := latestLeadForForm(s, contact, f.inbox)
	return lead, had && (lead.Status != store.StatusClosed || lead.Revision >= f.seq)
}

// hasLead reports whether the contact has a lead for the submission, or a waiting run may open one.
func (f formSubmission) hasLead(s *store.State, contact store.ContactHandle) bool {
	_, has := f.findLead(s, contact)
	return has || mayRunOpenLead(s, contact, f.inbox)
}

// mayRunOpenLead reports whether a waiting run may still open a lead that the contact's forms in an inbox can join.
func mayRunOpenLead(s *store.State, contact store.ContactHandle, form store.InboxHandle) bool {
	for run := range s.Runs.OfSubject(0, contact) {
		if run.MayStillOpenLead() && mayShareLead(s, run.FormInbox, form) {
			return true
		}
	}
	return false
}

// leadTeam reports whether the form is a lead form. team is the first team to which one of its
// rules assigns with keep_open, or 0. A rule whose publisher has no access cannot choose the team, so the inbox's is used.
func (f formSubmission) leadTeam(s *store.State) (team store.TeamHandle, wanted bool) {
	trigger := triggerFiring{triggerName: store.OnFormSubmitted, value: f.form, firingCause: firingCause{inbox: f.inbox}}
	for rule := range trigger.candidateRules(s, nil) {
		if !triggerMatches(rule.Live.On, s, trigger, nil) {
			continue
		}
		for _, in := range store.NewRuleProgram(rule.Live.Steps) {
			if a := in.Step.Assign; a != nil && a.KeepOpen {
				if !publisherSeesForm(s, rule, f.inbox) {
					f.ruleLacksAccess = true
					break
				}
				if row, ok := s.Teams.ByID(a.Team); ok {
					return row.Handle, true
				}
				wanted = true
			}
		}
	}
	if f.ruleLacksAccess {
		inbox, _ := s.Inboxes.Get(f.inbox)
		return inbox.Team, true
	}
	return 0, wanted
}
