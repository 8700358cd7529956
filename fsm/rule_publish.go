package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// PublishRule atomically publishes a rule's draft, which applies to all later events. Publishing
// a paused rule also resumes it.
type PublishRule struct {
	// The id of the rule.
	ID store.RuleID `json:"id" cbor:"1,keyasint"`
}

// PauseRule pauses a rule. It starts no new runs, but existing runs finish.
type PauseRule struct {
	// The id of the rule.
	ID store.RuleID `json:"id" cbor:"1,keyasint"`
}

// ResumeRule resumes a paused rule with its last published version, ignoring later changes to
// the draft.
type ResumeRule struct {
	// The id of the rule.
	ID store.RuleID `json:"id" cbor:"1,keyasint"`
}

// RollBackRule atomically restores the draft from an earlier revision and publishes it. The
// rule's `name` and `place` are unchanged.
type RollBackRule struct {
	// The id of the rule.
	ID store.RuleID `json:"id" cbor:"1,keyasint"`
	// The revision to restore. The newest 50 revisions of a rule are kept.
	Revision uint64 `json:"revision" cbor:"2,keyasint"`
}

func checkRuleID(id store.RuleID) error {
	var check store.Checker
	check.ID("/id", string(id))
	return check.Err()
}

// Check implements Command.
func (c PublishRule) Check() error { return checkRuleID(c.ID) }

// Check implements Command.
func (c PauseRule) Check() error { return checkRuleID(c.ID) }

// Check implements Command.
func (c ResumeRule) Check() error { return checkRuleID(c.ID) }

// Check implements Command.
func (c RollBackRule) Check() error {
	var check store.Checker
	check.ID("/id", string(c.ID))
	if c.Revision == 0 {
		check.Add("/revision", "required", "a revision is required; list them with GET /v1/rules/%s/revisions", store.ClipText(string(c.ID)))
	}
	return check.Err()
}

func (c PublishRule) target(s *store.State) Target  { return ruleTarget(s, c.ID, false) }
func (c PauseRule) target(s *store.State) Target    { return ruleTarget(s, c.ID, false) }
func (c ResumeRule) target(s *store.State) Target   { return ruleTarget(s, c.ID, false) }
func (c RollBackRule) target(s *store.State) Target { return ruleTarget(s, c.ID, false) }

func (PublishRule) isAllowed(_ *Tx, by store.Agent) bool  { return by.Role == store.RoleSupervisor }
func (PauseRule) isAllowed(_ *Tx, by store.Agent) bool    { return by.Role == store.RoleSupervisor }
func (ResumeRule) isAllowed(_ *Tx, by store.Agent) bool   { return by.Role == store.RoleSupervisor }
func (RollBackRule) isAllowed(_ *Tx, by store.Agent) bool { return by.Role == store.RoleSupervisor }

func (c PublishRule) apply(tx *Tx) (store.Result, error) {
	row, ok := tx.Rules.ByID(c.ID)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no rule %q", c.ID)
	}
	if err := tx.publishRule(row, row.Draft); err != nil {
		return store.Result{}, err
	}
	tx.setRulePublisher(row.Handle)
	return store.Result{Subject: store.Subject{Noun: store.NounRule, Handle: uint64(row.Handle)}}, nil
}

func (c PauseRule) apply(tx *Tx) (store.Result, error) {
	row, err := tx.findPublishedRule(c.ID)
	if err != nil {
		return store.Result{}, err
	}
	if row.State == store.RulePublished {
		row.State = store.RulePaused
		tx.storeRule(row, store.RuleIsPaused)
	}
	return store.Result{Subject: store.Subject{Noun: store.NounRule, Handle: uint64(row.Handle)}}, nil
}

func (c ResumeRule) apply(tx *Tx) (store.Result, error) {
	row, err := tx.findPublishedRule(c.ID)
	if err != nil {
		return store.Result{}, err
	}
	if err := tx.publishRule(row, *row.Live); err != nil {
		return store.Result{}, err
	}
	return store.Result{Subject: store.Subject{Noun: store.NounRule, Handle: uint64(row.Handle)}}, nil
}

func (c RollBackRule) apply(tx *Tx) (store.Result, error) {
	row, ok := tx.Rules.ByID(c.ID)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no rule %q", c.ID)
	}
	kept := slices.Collect(tx.Revisions.Of(store.Subject{Noun: store.NounRule, Handle: uint64(row.Handle)}))
	at := slices.IndexFunc(kept, func(r store.Revision) bool { return r.Revision == c.Revision })
	if at < 0 {
		return store.Result{}, store.Reject(store.UnknownRevision, "rule %q has no revision %d; %d revisions are retained, from %d to %d",
			c.ID, c.Revision, len(kept), kept[0].Revision, kept[len(kept)-1].Revision)
	}
	then, err := store.RowOf[store.Rule](kept[at])
	if err != nil {
		return store.Result{}, err
	}
	row.Draft = then.Draft
	if err := tx.publishRule(row, then.Draft); err != nil {
		return store.Result{}, err
	}
	return store.Result{Subject: store.Subject{Noun: store.NounRule, Handle: uint64(row.Handle)}}, nil
}

// findPublishedRule returns a rule, or a rejection if it has never been published.
func (tx *Tx) findPublishedRule(id store.RuleID) (store.Rule, error) {
	row, ok := tx.Rules.ByID(id)
	if !ok {
		return row, store.Reject(store.NotFound, "there is no rule %q", id)
	}
	if row.Live == nil {
		return row, store.Reject(store.NotPublished, "rule %q is a draft that has never been published; publish it first", id)
	}
	return row, nil
}

// publishRule publishes body. An unchanged body keeps its version number. A body with unknown
// references is rejected.
func (tx *Tx) publishRule(row store.Rule, body store.RuleBody) error {
	if err := body.RefuseUnknown(tx.State); err != nil {
		return err
	}
	before := row.Edition
	if row.Live == nil || !store.SameRow(*row.Live, body) {
		row.Live, row.Edition = &body, tx.Seq
		tx.Editions.Put(store.Edition{Rule: row.Handle, Edition: row.Edition, Body: body, Publisher: tx.publisherScope()})
	}
	row.State = store.RulePublished
	if old, _ := tx.Rules.Get(row.Handle); store.SameRow(row, old) {
		return nil
	}
	tx.storeRule(row, store.RuleIsPublished)
	tx.deleteVersionIfUnused(row.Handle, before)
	return nil
}
