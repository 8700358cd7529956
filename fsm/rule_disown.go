package fsm

import "github.com/rondohq/rondo/fsm/store"

// deleteRuleVersions deletes all published versions of a rule, which disables its runs immediately, and
// starts the job that ends them.
func (tx *Tx) deleteRuleVersions(rule store.Rule) {
	for {
		edition, ok := store.First(tx.Editions.From(store.EditionKey{Rule: rule.Handle}))
		if !ok || edition.Rule != rule.Handle {
			break
		}
		tx.Editions.Delete(edition.Rule, edition.Edition)
	}
	if _, waits := nextOrphanedRun(tx.State, rule.Handle); waits {
		tx.startJob(store.Chore{Kind: store.ChoreDisowned, Because: store.RuleRemoved, OfRule: store.OfRule{Rule: rule.Handle}})
	}
}

// nextOrphanedRun returns a run of the rule whose published version was deleted. Runs of a
// recreated rule have a later version and sort after it.
func nextOrphanedRun(s *store.State, rule store.RuleHandle) (store.Run, bool) {
	run, ok := store.First(s.Runs.OfRule(rule, 0, 0))
	return run, ok && !s.Editions.Has(rule, run.Edition)
}

// stepOrphanedRunsJob performs one step of ChoreDisowned. A conversation that was left to the run is
// routed normally.
func (tx *Tx) stepOrphanedRunsJob(c store.Chore) {
	run, found := nextOrphanedRun(tx.State, c.Rule)
	if !found {
		tx.Chores.Delete(c)
		return
	}
	if !tx.takeStep() {
		return
	}
	tx.beginTimerWork()
	tx.actor, tx.via = c.Actor, c.Via
	tx.endRun(run, OutcomeRemoved)
	tx.finishUnitOfWork()
	tx.runRules()
}
