package fsm

import "github.com/rondohq/rondo/fsm/store"

// PutReportSettings sets what reports show, for every caller.
type PutReportSettings struct {
	// Whether reports include figures for individual agents. The default is true.
	PerAgent *bool `json:"per_agent" cbor:"1,keyasint,omitempty"`
}

// Check implements Command.
func (PutReportSettings) Check() error { return nil }

func (PutReportSettings) isAllowed(*Tx, store.Agent) bool { return false }

func (PutReportSettings) target(s *store.State) Target {
	return Target{"report settings", "per_agent", s.Settings.Reports.Revision > 0, s.Settings.Reports.Revision, true}
}

func (c PutReportSettings) apply(tx *Tx) (store.Result, error) {
	old := tx.Settings.Reports
	if hide := c.PerAgent != nil && !*c.PerAgent; hide != old.HideAgents {
		tx.Settings.Reports = store.ReportSettings{HideAgents: hide, Revision: tx.Seq}
	}
	return store.Result{Created: old.Revision == 0 && tx.Settings.Reports.Revision != 0}, nil
}
