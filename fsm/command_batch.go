package fsm

import (
	"slices"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// MaxChanges limits the number of changes in one MakeChanges.
const MaxChanges = 100

// MakeChanges applies several configuration changes in order and atomically: if one is rejected,
// none is applied. No other request is processed between them.
type MakeChanges struct {
	Changes []Change `cbor:"1,keyasint"`
}

// A Change is one command of a MakeChanges, with its precondition.
type Change struct {
	Kind   Kind            `cbor:"1,keyasint"`
	Body   cbor.RawMessage `cbor:"2,keyasint"`
	If     Precondition    `cbor:"3,keyasint,omitzero"`
	Amends *Amendment      `cbor:"4,keyasint,omitempty"`
}

// NewChange converts an item to a Change.
func NewChange(it Item) Change { return Change{it.Kind, it.Body, it.If, it.Amends} }

func (c Change) item() Item { return Item{Kind: c.Kind, Body: c.Body} }

// batchablePermissions lists the permissions of the commands that MakeChanges accepts. Commands about
// conversations are always applied individually.
var batchablePermissions = []Permission{"agents.presence", "agents.write", "groups.write", "inboxes.write", "rules.write", "schedules.write", "teams.write", "views.write"}

// IsBatchablePermission reports whether a command with this permission can be part of a MakeChanges.
func IsBatchablePermission(right Permission) bool {
	return slices.Contains(batchablePermissions, right)
}

// Validate implements Command.
func (c MakeChanges) Validate() error {
	var check store.Validator
	if len(c.Changes) == 0 || len(c.Changes) > MaxChanges {
		check.Add("/changes", "length", "%d changes, but a request must have 1 to %d", len(c.Changes), MaxChanges)
	}
	return check.Err()
}

// isOutdated reports whether any change was built on a stale revision.
func (c MakeChanges) isOutdated(s *store.State) bool {
	return slices.ContainsFunc(c.Changes, func(one Change) bool {
		command, err := DecodeItem(one.item())
		return err == nil && one.Amends.isOutdated(s, command)
	})
}

func (c MakeChanges) requiredLevel() (need uint32) {
	for _, one := range c.Changes {
		need = max(need, one.item().RequiredFeatureLevel())
	}
	return need
}

// apply runs the changes on a clone first, so that a rejection leaves the state untouched.
func (c MakeChanges) apply(tx *Tx) (store.Result, error) {
	scratch := &Tx{State: tx.Clone(), actor: tx.actor, via: tx.via, steps: tx.steps, records: tx.records, seatBudget: tx.seatBudget}
	scratch.visits = tx.visits
	scratch.startLoggingChanges()
	if _, err := c.applyChanges(scratch); err != nil {
		return store.Result{}, err
	}
	return c.applyChanges(tx)
}

// applyChanges applies the changes. Each gets its own Seq, as if sent alone, because revisions are
// named by Seq.
func (c MakeChanges) applyChanges(tx *Tx) (store.Result, error) {
	var done store.Result
	spent := tx.seatBudget.spent
	lastStaffing := lastStaffingChange(tx.State, c.Changes)
	for i, one := range c.Changes {
		tx.defersServing = i < lastStaffing
		tx.resetCommandState()
		tx.Seq++
		command, err := DecodeItem(one.item())
		if err != nil {
			return store.Result{}, err
		}
		if !IsBatchablePermission(PermissionOf(command)) {
			return store.Result{}, withChangeNumber(i, store.Reject(store.Invalid, "%s cannot be combined with other changes; send it as a separate request", one.Kind.Name()))
		}
		result, err := tx.executeCommand(one.Kind, command, one.If)
		if err != nil {
			return store.Result{}, withChangeNumber(i, err)
		}
		if tx.Has(feature.SeatBudget) && tx.seatBudget.spent-spent > store.MaxSeatsOfChanges {
			return store.Result{}, withChangeNumber(i, store.Reject(store.LimitReached, "these changes rewrite more than %d team memberships; send them in several requests", store.MaxSeatsOfChanges))
		}
		done.Each = append(done.Each, result)
	}
	tx.resetCommandState()
	return done, nil
}

// withChangeNumber tags a rejection with the number of the change that caused it.
func withChangeNumber(i int, err error) error {
	r, bug := store.AsRejection(err)
	if bug != nil {
		return err
	}
	of := *r
	of.Change = uint8(i + 1)
	return &of
}
