package fsm

import "github.com/rondohq/rondo/fsm/store"

// ExtendSchedule replaces a schedule's horizon with one that reaches further or uses a newer
// time zone database. The leader proposes it. It has no effect if it adds almost nothing, so two
// nodes that both believe they lead do not apply it twice.
type ExtendSchedule struct {
	// The id of the schedule.
	ID store.ScheduleID `json:"id" cbor:"1,keyasint"`
	// The revision of the schedule that the horizon was computed from.
	Revision uint64 `json:"revision" cbor:"2,keyasint"`
	// The new horizon.
	Ahead store.Horizon `json:"ahead" cbor:"3,keyasint"`
}

// minTopUpMs is the minimum gain for which a horizon is extended.
const minTopUpMs = 3600 * 1000

// Check implements Command.
func (c ExtendSchedule) Check() error {
	var check store.Checker
	check.ID("/id", string(c.ID))
	c.Ahead.Check(&check, store.MaxShifts)
	return check.Err()
}

func (c ExtendSchedule) target(s *store.State) Target { return scheduleTarget(s, c.ID, false) }

// The cluster extends schedules itself; no agent other than an admin can.
func (ExtendSchedule) isAllowed(*Tx, store.Agent) bool { return false }

func (c ExtendSchedule) apply(tx *Tx) (store.Result, error) {
	row, ok := tx.Schedules.ByID(c.ID)
	switch {
	case !ok:
		return store.Result{}, store.Reject(store.NotFound, "there is no schedule %q", c.ID)
	case row.Revision != c.Revision:
		r := store.Reject(store.RevisionMismatch, "schedule %q has changed and is now at revision %d", c.ID, row.Revision)
		r.Revision = row.Revision
		return store.Result{}, r
	}
	var check store.Checker
	if c.Ahead.Check(&check, len(row.Hours.Shifts)); len(check.Fields) > 0 {
		return store.Result{}, check.Err()
	}
	if c.Ahead.UntilMs > row.Ahead.UntilMs+minTopUpMs || c.Ahead.Zones != row.Ahead.Zones {
		tx.storeScheduleHorizon(row, row, c.Ahead)
	}
	return store.Result{Subject: store.Subject{Noun: store.NounSchedule, Handle: uint64(row.Handle)}}, nil
}
