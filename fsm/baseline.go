package fsm

import (
	"cmp"

	"github.com/rondohq/rondo/fsm/store"
)

// A baseline copies the state of routing into the event history, so that `rondo verify` can check
// later decisions without the events before it. One is written when a cluster reaches feature level
// 7, and again often enough that retention leaves several.
//
// A baseline is written in parts of bounded size, and commands run in between. Each part is true at
// its own place in the history, and a reader follows later changes through the ordinary events.
//
// Invariant: a baseline holds handles and routing inputs, and no contact, name or free text. The
// configuration is that of the revisions in force, which are kept as long as the record.

// baselinesRetained is the number of baselines per retention period or size limit. Decisions are
// checkable from the oldest retained one.
const baselinesRetained = 8

var baselineJob = store.Chore{Kind: store.ChoreBaseline}

// startBaseline starts a baseline.
func (tx *Tx) startBaseline() {
	tx.Baseline = store.BaselineProgress{}
	tx.startJob(baselineJob)
}

// startBaselineIfDue starts a baseline if one is due, and writes its first part ahead of the entry's
// commands. Only entries with commands call it, so that an idle cluster's history can expire.
func (tx *Tx) startBaselineIfDue() {
	if tx.Semantics >= 7 && isBaselineDue(tx.State) && tx.Chores.Find(baselineJob.Key()) == nil {
		tx.startBaseline()
		tx.stepBaselineJob(baselineJob)
	}
}

// isBaselineDue reports whether the history has aged or grown by its share since the newest baseline,
// or since the cluster was created.
func isBaselineDue(s *store.State) bool {
	last, lifeMs := s.Baseline, int64(s.Settings.History.Days)*store.DayMs
	if last.EndedMs == 0 && !s.Forgotten.Any() {
		last.EndedMs = s.Records.Kept(0).FirstMs
	}
	segments := cmp.Or(s.Settings.RecordBytes, store.DefaultRecordBytes) / store.SegmentBytes / baselinesRetained
	return lifeMs != 0 && s.NowMs-last.EndedMs >= lifeMs/baselinesRetained || newestSegment(s)-last.Segment > segments
}

func newestSegment(s *store.State) uint64 { return s.Forgotten.Segments + uint64(len(s.Records.Full)) }
