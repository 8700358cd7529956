package fsm

import (
	"fmt"
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// Limits on one rule. Each has a test.
const (
	MaxRulePlace = 1_000_000
	MaxRuleBytes = 32 << 10 // encoded size of the body
)

// PutRule creates a rule as a draft, or replaces its draft. The published version is unchanged
// until you publish again, but `name` and `place` take effect immediately.
type PutRule struct {
	// The id of the rule.
	ID store.RuleID `json:"id" cbor:"1,keyasint"`
	// The display name, at most 200 characters.
	Name string `json:"name" cbor:"2,keyasint"`
	// The rule's position in the evaluation order, from 1 to 1000000, lowest first. By default, a new rule goes last.
	Place *uint32 `json:"place" cbor:"3,keyasint,omitempty" keep:"always,command"`

	store.RuleBody `cbor:"4,keyasint"`
}

// Validate implements Command.
func (c PutRule) Validate() error {
	var check store.Validator
	check.CheckID("/id", string(c.ID))
	check.CheckName("/name", c.Name)
	if c.Place != nil && (*c.Place < 1 || *c.Place > MaxRulePlace) {
		check.Add("/place", "out_of_range", "%d is out of range; use 1 to %d (rules with a lower place are evaluated first)", *c.Place, MaxRulePlace)
	}
	c.RuleBody.Check(&check, "")
	if n := len(store.Encode(c.RuleBody)); n > MaxRuleBytes {
		check.Add("/steps", "too_large", "the rule is %d bytes, and the limit is %d; move some steps to another rule and call it with trigger_rule", n, MaxRuleBytes)
	}
	return check.Err()
}

func (c PutRule) target(s *store.State) Target { return ruleTarget(s, c.ID, true) }

func ruleTarget(s *store.State, id store.RuleID, creates bool) Target {
	row, ok := s.Rules.ByID(id)
	return Target{store.ResourceRule.String(), string(id), ok, row.Revision, creates}
}

// Supervisors manage rules, because they are responsible for routing.
func (PutRule) isAllowed(_ *Tx, by store.Agent) bool    { return by.Role == store.RoleSupervisor }
func (DeleteRule) isAllowed(_ *Tx, by store.Agent) bool { return by.Role == store.RoleSupervisor }

func (c PutRule) apply(tx *Tx) (store.Result, error) {
	old, known := tx.Rules.ByID(c.ID)
	if !known && tx.Rules.Count() >= MaxRules {
		return store.Result{}, store.Reject(store.TooManyRules, "the limit of %d rules has been reached; delete one first", MaxRules)
	}
	row := old
	if !known {
		gone, _ := tx.Rules.ByIDIncludingRemoved(c.ID)
		row = store.Rule{Handle: gone.Handle, ID: c.ID, Position: nextRulePosition(tx.State)}
		row.ReadsThousands = tx.Has(feature.ImpliedReadings)
	}
	if row.Handle == 0 {
		row.Handle = store.RuleHandle(tx.NewSmallHandle())
	}
	row.Name, row.Draft = c.Name, c.RuleBody
	if c.Place != nil {
		row.Position = *c.Place
	}
	if !known || !store.IsSameRow(row, old) {
		tx.storeRule(row, store.RuleChanged)
	}
	return store.Result{Created: !known, Subject: store.ResourceRef{Kind: store.ResourceRule, Handle: uint64(row.Handle)}}, nil
}

// nextRulePosition returns the place after the last rule.
func nextRulePosition(s *store.State) uint32 {
	for row := range s.Rules.Order.Descend(store.RuleOrderKey{Position: MaxRulePlace, Handle: ^store.RuleHandle(0)}) {
		return min(row.Position+1, MaxRulePlace)
	}
	return 1
}

// storeRule stores a changed rule and emits event.
func (tx *Tx) storeRule(row store.Rule, event store.EventType) {
	row.Revision = tx.Seq
	old, _ := tx.Rules.Get(row.Handle)
	tx.Rules.Put(row)
	tx.startReplyTimersJob(row, old)
	tx.emit(store.Record{Event: event, EventDetails: store.EventDetails{RuleDetails: store.RuleDetails{Rule: row.Handle, Version: row.Version}}}, nil)
}

// DeleteRule deletes a rule, published or not. Its runs end without executing further steps.
// Other rules skip and report a `trigger_rule` step that names it.
//
// If there are many runs, ending them takes several entries.
type DeleteRule struct {
	// The id of the rule.
	ID store.RuleID `json:"id" cbor:"1,keyasint"`
}

// Validate implements Command.
func (c DeleteRule) Validate() error {
	var check store.Validator
	check.CheckID("/id", string(c.ID))
	return check.Err()
}

func (c DeleteRule) target(s *store.State) Target { return ruleTarget(s, c.ID, false) }

func (c DeleteRule) apply(tx *Tx) (store.Result, error) {
	row, ok := tx.Rules.ByID(c.ID)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no rule %q", c.ID)
	}
	row.Removed = true
	tx.storeRule(row, store.RuleRemoved)
	tx.deleteRuleVersions(row)
	return store.Result{Subject: store.ResourceRef{Kind: store.ResourceRule, Handle: uint64(row.Handle)}}, nil
}

// Limits on rules. Each has a test.
const (
	MaxRules = 500 // not counting removed rules
)

// RuleStateNames returns the names of all states of a rule.
func RuleStateNames() []string { return slices.Clone(store.RuleStateNames) }

// Triggers returns the names of all triggers.
func Triggers() []string { return slices.Clone(ruleTriggers) }

var ruleTriggers = []string{store.OnOpened, store.OnFirstInbound, store.OnReply, store.OnClosed, store.OnReopened, store.OnTagApplied, store.OnTagRemoved, store.OnFieldChanged,
	store.OnContactQualified, store.OnFormSubmitted, store.OnNoReply, store.OnCustomerSilent, store.OnRule, store.OnPresence, store.OnScheduleOpened, store.OnScheduleClosed, store.OnShiftEnded}

// OrderRules moves the listed rules to the start of the evaluation order. The other rules follow
// in their existing order. The change takes effect immediately.
type OrderRules struct {
	// The ids of the rules to evaluate first, in order.
	Rules []store.RuleID `json:"rules" cbor:"1,keyasint"`
	// The ids of all rules in the order that you expect them to have now. If the order differs,
	// nothing changes. If omitted, any order matches.
	IfOrder []store.RuleID `json:"if_order" cbor:"2,keyasint,omitempty" since:"10"`
}

// Validate implements Command.
func (c OrderRules) Validate() error {
	var check store.Validator
	switch {
	case len(c.Rules) == 0:
		check.Add("/rules", "required", "at least one rule is required; list the rules in evaluation order")
	case len(c.Rules) > MaxRules:
		check.Add("/rules", "too_many", "%d rules, but at most %d are allowed", len(c.Rules), MaxRules)
		return check.Err()
	}
	if len(c.IfOrder) > MaxRules {
		check.Add("/if_order", "too_many", "%d rules, but at most %d are allowed", len(c.IfOrder), MaxRules)
		return check.Err()
	}
	for i, id := range c.IfOrder {
		check.CheckID(fmt.Sprintf("/if_order/%d", i), string(id))
	}
	seen := map[store.RuleID]int{}
	for i, id := range c.Rules {
		at := fmt.Sprintf("/rules/%d", i)
		check.CheckID(at, string(id))
		if before, twice := seen[id]; twice {
			check.Add(at, "duplicate", "%q is already listed at index %d", store.TruncateText(string(id)), before)
		}
		seen[id] = i
	}
	return check.Err()
}

func (OrderRules) isAllowed(_ *Tx, by store.Agent) bool { return by.Role == store.RoleSupervisor }

// RuleOrder returns the ids of all rules in evaluation order.
func RuleOrder(s *store.State) []store.RuleID {
	ids := []store.RuleID{}
	for row := range s.Rules.InOrder() {
		ids = append(ids, row.ID)
	}
	return ids
}

func (c OrderRules) apply(tx *Tx) (store.Result, error) {
	if len(c.IfOrder) > 0 && !slices.Equal(c.IfOrder, RuleOrder(tx.State)) {
		return store.Result{}, store.Reject(store.RevisionMismatch, "the rules are not in the order given in if_order; list them again before you retry")
	}
	var check store.Validator
	var order []store.Rule
	named := map[store.RuleHandle]bool{}
	for i, id := range c.Rules {
		row, ok := tx.Rules.ByID(id)
		if !ok {
			check.Add(fmt.Sprintf("/rules/%d", i), "unknown_rule", "there is no rule %q", id)
		}
		named[row.Handle] = true
		order = append(order, row)
	}
	if err := check.ErrWithReason(store.UnknownReference); err != nil {
		return store.Result{}, err
	}
	for row := range tx.Rules.InOrder() {
		if !named[row.Handle] {
			order = append(order, row)
		}
	}
	moved := false
	for i, row := range order {
		if position := uint32(i + 1); row.Position != position {
			row.Position, row.Revision, moved = position, tx.Seq, true
			tx.Rules.Put(row)
			tx.saveRevision(store.ResourceRef{Kind: store.ResourceRule, Handle: uint64(row.Handle)}, store.RecordID{})
		}
	}
	if moved {
		tx.emit(store.Record{Event: store.RulesOrdered}, nil)
	}
	return store.Result{}, nil
}

// RulesReferringTo returns the published rules that refer to a team, agent, inbox or schedule, in
// evaluation order. It is safe for concurrent use on a state that is not being modified.
func RulesReferringTo(s *store.State, resourceKind store.ResourceKind, id string) (list []store.RuleID) {
	for row := range s.Rules.InOrder() {
		if row.State != store.RulePublished || row.Live == nil {
			continue
		}
		names := false
		row.Live.VisitReferences(store.ReferenceVisitor{State: s, Compared: true, Found: func(name store.Reference) {
			names = names || name.Kind == resourceKind.String() && name.ID == id
		}})
		if names {
			list = append(list, row.ID)
		}
	}
	return list
}

// ruleReferenceWarnings warns if published rules still refer to a deleted resource.
func ruleReferenceWarnings(s *store.State, resourceKind store.ResourceKind, id string) store.Warnings {
	if len(RulesReferringTo(s, resourceKind, id)) > 0 {
		return store.WarnNamedByRules
	}
	return 0
}

// comparisonLevel returns the feature level that a node's operator needs with its field.
func comparisonLevel(c *store.Condition) uint32 {
	field, _ := store.LookupConditionField(c.Field)
	if field == nil || slices.Contains(store.OperatorsByType[field.Type], c.Op) {
		return store.FirstFeatureLevel
	}
	return feature.Accounts.Level()
}

// ConditionFields returns a copy of the list of all condition fields, in display order.
func ConditionFields() []store.ConditionField { return slices.Clone(store.ConditionFields) }

// ConditionMatchesText reports whether a comparison of a text field is true at a time if the field has the
// single value text.
func ConditionMatchesText(c store.Condition, text string, nowMs int64) bool {
	field, _ := store.LookupConditionField(c.Field)
	return field != nil && c.MatchesValue(field, &store.FieldValue{Text: text}, nowMs)
}
