package fsm

import (
	"fmt"

	"github.com/rondohq/rondo/fsm/store"
)

// OrderRules moves the listed rules to the start of the evaluation order. The other rules follow
// in their existing order. The change takes effect immediately.
type OrderRules struct {
	// The ids of the rules to evaluate first, in order.
	Rules []store.RuleID `json:"rules" cbor:"1,keyasint"`
}

// Check implements Command.
func (c OrderRules) Check() error {
	var check store.Checker
	switch {
	case len(c.Rules) == 0:
		check.Add("/rules", "required", "at least one rule is required; list the rules in evaluation order")
	case len(c.Rules) > MaxRules:
		check.Add("/rules", "too_many", "%d rules, but at most %d are allowed", len(c.Rules), MaxRules)
		return check.Err()
	}
	seen := map[store.RuleID]int{}
	for i, id := range c.Rules {
		at := fmt.Sprintf("/rules/%d", i)
		check.ID(at, string(id))
		if before, twice := seen[id]; twice {
			check.Add(at, "duplicate", "%q is already listed at index %d", store.ClipText(string(id)), before)
		}
		seen[id] = i
	}
	return check.Err()
}

func (OrderRules) isAllowed(_ *Tx, by store.Agent) bool { return by.Role == store.RoleSupervisor }

func (c OrderRules) apply(tx *Tx) (store.Result, error) {
	var check store.Checker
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
	if err := check.As(store.UnknownReference); err != nil {
		return store.Result{}, err
	}
	for row := range tx.Rules.InOrder() {
		if !named[row.Handle] {
			order = append(order, row)
		}
	}
	moved := false
	for i, row := range order {
		if place := uint32(i + 1); row.Place != place {
			row.Place, row.Revision, moved = place, tx.Seq, true
			tx.Rules.Put(row)
			tx.saveRevision(store.Subject{Noun: store.NounRule, Handle: uint64(row.Handle)}, store.RecordID{})
		}
	}
	if moved {
		tx.emit(store.Record{Event: store.RulesOrdered}, nil)
	}
	return store.Result{}, nil
}
