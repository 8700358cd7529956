package fsm

import "github.com/rondohq/rondo/fsm/store"

// EndRun ends a waiting run without executing its remaining steps. A conversation that was
// waiting for the run to assign it is routed normally.
type EndRun struct {
	// The number of the run.
	Run store.RunHandle `json:"run" cbor:"1,keyasint"`
}

// Check implements Command.
func (c EndRun) Check() error {
	var check store.Checker
	if c.Run == 0 {
		check.Add("/run", "required", "a run is required; list them with GET /v1/rules/{id}/runs")
	}
	return check.Err()
}

func (c EndRun) apply(tx *Tx) (store.Result, error) {
	run, ok := tx.Runs.Get(c.Run)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "run %d is not waiting; it has ended or never existed", c.Run)
	}
	tx.endRun(run, OutcomeEnded)
	return store.Result{Subject: store.Subject{Noun: store.NounRun, Handle: uint64(c.Run)}}, nil
}

func (EndRun) isAllowed(_ *Tx, by store.Agent) bool { return by.Role == store.RoleSupervisor }
