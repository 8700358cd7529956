package fsm

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// QualifyContact marks a contact as qualified regardless of the criteria, for example after a
// bot has asked its questions. Repeating it has no effect.
type QualifyContact struct {
	// The id of the contact.
	Contact store.ContactID `json:"contact" cbor:"1,keyasint"`
}

// Validate implements Command.
func (c QualifyContact) Validate() error {
	var check store.Validator
	check.CheckID("/contact", string(c.Contact))
	return check.Err()
}

func (c QualifyContact) apply(tx *Tx) (store.Result, error) {
	contact, err := findContact(tx.State, c.Contact)
	if err != nil {
		return store.Result{}, err
	}
	if contact.QualifiedMs == 0 {
		tx.markQualified(contact)
	}
	return store.Result{Subject: store.ResourceRef{Kind: store.ResourceContact, Handle: uint64(contact.Handle)}}, nil
}

func (c QualifyContact) target(s *store.State) Target { return contactTarget(s, c.Contact) }

// qualifyIfCriteriaMet marks the stored contact row as qualified if it meets the criteria for the
// first time.
func (tx *Tx) qualifyIfCriteriaMet(row store.Contact, answers, listItems []store.Attribute) {
	criteria := tx.Settings.Criteria.Qualified
	if criteria == nil || row.QualifiedMs != 0 || row.ContactEnd != (store.ContactEnd{}) {
		return
	}
	if met, _ := criteria.Evaluate(store.ConditionContext{State: tx.State, Contact: row, Answers: answers, ListItems: listItems}); met {
		tx.markQualified(row)
	}
}

func (tx *Tx) markQualified(row store.Contact) {
	tx.saveInitialRevision(store.ResourceRef{Kind: store.ResourceContact, Handle: uint64(row.Handle)}, row.Revision)
	row.QualifiedMs, row.Revision = tx.NowMs, tx.Seq
	tx.Contacts.Put(row)
	tx.emit(store.Record{Event: store.ContactQualified, Contact: row.Handle}, nil)
	f := firingForContact(tx.State, row, store.ContactQualified)
	f.triggerName, f.conversation = store.OnContactQualified, subjectOfQualification(tx.State, row.Handle)
	tx.queueFiring(f)
}

// subjectOfQualification returns what the rules on a contact's qualification act on: the newest lead that stays open, or else the
// newest unclosed conversation, or 0. A lead that ignores owners is no sales lead, and does not count.
func subjectOfQualification(s *store.State, contact store.ContactHandle) store.ConversationHandle {
	if !s.Has(feature.LeadHandovers) {
		return newestUnclosedOf(s, contact)
	}
	var lead, other store.ConversationHandle
	for key := range s.Conversations.Live.From(store.ContactInboxKey{Contact: contact}) {
		if key.Contact != contact {
			break
		}
		switch c := s.Conversations.Find(key.Handle); {
		case ignoresOwners(s, c):
		case c.KeepOpen:
			lead = max(lead, c.Handle)
		default:
			other = max(other, c.Handle)
		}
	}
	return cmp.Or(lead, other)
}

// handsOverQualifiedLead reports whether an assign step takes the lead c from where it was before its contact was qualified.
// Like a repeated form, a qualification uses no turn for a lead that is already in the right place.
func handsOverQualifiedLead(s *store.State, exec *ruleExecution, step *store.AssignStep, c *store.Conversation) bool {
	at := c.Assignment
	if exec.run.Trigger != store.ContactQualified || step.Nobody || !c.KeepOpen {
		return false
	}
	isRouted := at.Assignee != 0 || at.ReservedFor != 0 || at.IsQueued()
	if !isRouted || c.Status == store.StatusClosed || c.Status == store.StatusPending {
		return false
	}
	if rec, _ := s.NewestDecision(*c); exec.run.FromForm && exec.arrival != arrivalKept && rec.Seq >= exec.run.StartedSeq {
		return false // the form that qualified the contact has just routed it
	}
	team, toTeam := s.Teams.ByID(step.Team)
	_, isMember := s.Members.Lookup(team.Handle, at.Assignee)
	staysWithOwner := isMember && !c.MadeOwner && at.Assignee == ownerFor(s, c) && !overridesOwner(s, exec)
	staysInTeam := toTeam && team.Handle == at.Team && (isMember || at.Assignee == 0 || !overridesOwner(s, exec))
	return !staysWithOwner && !staysInTeam && s.Has(feature.LeadHandovers)
}

// leavesBotOnQualifying reports whether an assign step takes c from its bot, whose questions have served their purpose.
func leavesBotOnQualifying(s *store.State, exec *ruleExecution, step *store.AssignStep, c *store.Conversation) bool {
	isHandover := exec.run.Trigger == store.ContactQualified && !step.Nobody
	return isHandover && c.Status == store.StatusPending && s.Has(feature.QualifyingEndsBotChats)
}

// staysOnQualifying reports whether c is about something else than the qualification: it is no lead, and a person or a queue
// has it in a team that the assign step does not assign to.
func staysOnQualifying(s *store.State, exec *ruleExecution, step *store.AssignStep, c *store.Conversation) bool {
	if exec.run.Trigger != store.ContactQualified || step.Nobody || c.Lead {
		return false
	}
	if c.Status == store.StatusClosed || c.Status == store.StatusPending {
		return false
	}
	at := c.Assignment
	agent, _ := s.Agents.Get(cmp.Or(c.CurrentAssignee(), at.Offered, at.ReservedFor))
	isWithPerson := agent.Handle != 0 && agent.Kind != store.Bot
	isAwaitingTeam := at.IsQueued() || at.Cause == store.CauseOutsideHours
	if !isWithPerson && !isAwaitingTeam {
		return false
	}
	return !assignsWithinTeam(s, exec, step, c, agent.Handle) && s.Has(feature.QualifyingSparesTeams)
}

// assignsWithinTeam reports whether an assign step leaves c in its team or, if it has none, in a team of its agent.
func assignsWithinTeam(s *store.State, exec *ruleExecution, step *store.AssignStep, c *store.Conversation, agent store.AgentHandle) bool {
	if step.Team == "" {
		target, _ := step.Target(s, *c, s.Submissions.RuleFieldsOf(exec.run.Submission)...)
		_, isMember := s.Members.Lookup(c.Assignment.Team, target.Handle)
		return isMember || target.Handle == agent
	}
	team, _ := s.Teams.ByID(step.Team)
	if c.Assignment.Team != 0 {
		return c.Assignment.Team == team.Handle
	}
	_, isMember := s.Members.Lookup(team.Handle, agent)
	return isMember
}

// openLeadBesideConversation runs an assign step for the contact of c, which stays where it is. The run continues with the lead.
// The lead stays open, because one that closes on assignment would make c follow the new owner.
func (tx *Tx) openLeadBesideConversation(step *store.AssignStep, exec *ruleExecution, in store.Instruction, c *store.Conversation) error {
	exec.run.Conversation, exec.run.Contact = 0, tx.State.ContactOf(*c).Handle
	exec.sparesConversation = true
	tx.subject = 0
	forLead := *step
	forLead.KeepOpen = true
	return tx.runAssignStepForContact(&forLead, exec, in)
}

// PutCriteria sets the condition under which a contact is qualified automatically. Contacts that
// already meet it are qualified at their next change.
type PutCriteria struct {
	// The condition that a contact must meet. It can only use `contact.` fields. With null,
	// contacts are only qualified manually.
	Qualified *store.Condition `json:"qualified" cbor:"1,keyasint,omitempty"`
}

// Validate implements Command.
func (c PutCriteria) Validate() error {
	var check store.Validator
	if c.Qualified != nil {
		c.Qualified.Check(&check, "/qualified")
		checkContactFieldsOnly(c.Qualified, &check, "/qualified")
	}
	if n := len(store.Encode(c.Qualified)); n > MaxRuleBytes {
		check.Add("/qualified", "too_large", "the condition is %d bytes, but at most %d are allowed", n, MaxRuleBytes)
	}
	return check.Err()
}

// checkContactFieldsOnly rejects fields other than contact fields, because the criteria are evaluated
// without a conversation.
func checkContactFieldsOnly(c *store.Condition, check *store.Validator, pointer string) {
	if c == nil {
		return
	}
	for i := range c.All {
		checkContactFieldsOnly(&c.All[i], check, fmt.Sprintf("%s/all/%d", pointer, i))
	}
	for i := range c.Any {
		checkContactFieldsOnly(&c.Any[i], check, fmt.Sprintf("%s/any/%d", pointer, i))
	}
	checkContactFieldsOnly(c.Not, check, pointer+"/not")
	if c.Field != "" && !strings.HasPrefix(c.Field, "contact.") {
		check.Add(pointer+"/field", "not_here", "%q is not a contact field; qualification criteria can only use contact fields", store.TruncateText(c.Field))
	}
}

func (PutCriteria) isAllowed(_ *Tx, by store.Agent) bool { return by.Role == store.RoleSupervisor }

func (c PutCriteria) target(s *store.State) Target {
	return Target{"criteria", "qualified", s.Settings.Criteria.Revision > 0, s.Settings.Criteria.Revision, true}
}

func (c PutCriteria) apply(tx *Tx) (store.Result, error) {
	old := tx.Settings.Criteria
	if !store.IsSameRow(old.Qualified, c.Qualified) {
		tx.Settings.Criteria = store.QualificationCriteria{Qualified: c.Qualified, Revision: tx.Seq}
		tx.emit(store.Record{Event: store.CriteriaChanged}, nil)
	}
	return store.Result{Created: old.Revision == 0 && tx.Settings.Criteria.Revision != 0}, nil
}
