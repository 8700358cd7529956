package fsm

import "github.com/rondohq/rondo/fsm/store"

// DeleteSchedule deletes a schedule. It is rejected while an inbox, an escalation or a service
// level uses the schedule.
type DeleteSchedule struct {
	// The id of the schedule.
	ID store.ScheduleID `json:"id" cbor:"1,keyasint"`
}

// usesOfSchedule lists the functions that find uses of a schedule. Add one for each new kind of
// use.
var usesOfSchedule = []func(s *store.State, schedule store.ScheduleHandle) store.SentenceList{
	inboxesUsingSchedule,
	escalationsUsingSchedule,
	serviceLevelsUsingSchedule,
}

// Check implements Command.
func (c DeleteSchedule) Check() error {
	var check store.Checker
	check.ID("/id", string(c.ID))
	return check.Err()
}

func (c DeleteSchedule) target(s *store.State) Target { return scheduleTarget(s, c.ID, false) }

func (DeleteSchedule) isAllowed(_ *Tx, by store.Agent) bool { return by.Role == store.RoleSupervisor }

func (c DeleteSchedule) apply(tx *Tx) (store.Result, error) {
	was, ok := tx.Schedules.ByID(c.ID)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no schedule %q", c.ID)
	}
	if err := rejectIfInUse(tx.State, "schedule", string(c.ID), was.Handle, usesOfSchedule); err != nil {
		return store.Result{}, err
	}
	tx.resetWorkingHoursTimers(store.ScheduleRemoved, func(clock store.ScheduleHandle) bool { return clock == was.Handle })
	tx.Timers.Delete(was.Timer())
	row := was
	row.Removed, row.Revision, row.Hours, row.Ahead, row.Lived = true, tx.Seq, store.ScheduleHours{}, store.Horizon{}, nil
	tx.Schedules.Put(row)
	tx.emitScheduleTransition(was, row, 0)
	tx.resumeRunsOfDeletedSchedule(row.Handle)
	tx.emit(store.Record{Event: store.ScheduleRemoved, Telling: store.Telling{OfSchedule: store.OfSchedule{Schedule: row.Handle}}}, nil)
	return store.Result{Subject: store.Subject{Noun: store.NounSchedule, Handle: uint64(row.Handle)}, Warnings: ruleReferenceWarnings(tx.State, store.NounSchedule, string(row.ID))}, nil
}
