package fsm

import "github.com/rondohq/rondo/fsm/store"

// chores maps each kind to its step function, which reports whether the entry may continue with
// more chores. A duplicate number does not compile.
var chores = [...]func(*Tx, store.Chore) (more bool){
	store.ChoreRequeue:     requeueOne,
	store.ChoreRehome:      rehomeOne,
	store.ChoreReseat:      reseatOne,
	store.ChoreMerge:       doContactChore,
	store.ChoreOwner:       doContactChore,
	store.ChoreErase:       doContactChore,
	store.ChoreLeads:       doContactChore,
	store.ChoreBlocked:     doContactChore,
	store.ChoreRule:        func(tx *Tx, c store.Chore) bool { stepRuleChore(tx, c); return tx.steps > 0 },
	store.ChoreReplyTimers: func(tx *Tx, c store.Chore) bool { armReplyTimers(tx, c); return tx.steps > 0 },
	store.ChoreDisowned:    func(tx *Tx, c store.Chore) bool { endDisowned(tx, c); return tx.steps > 0 },
	store.ChoreCalls:       func(tx *Tx, c store.Chore) bool { resumeCalls(tx, c); return tx.steps > 0 },
	store.ChoreEscalate:    func(tx *Tx, c store.Chore) bool { ofEscalation(tx, c); return tx.steps > 0 },
	store.ChoreDeadlines:   moveDeadline,

	store.ChoreRedistribute: redistributeOne,

	store.ChoreEraseTexts: eraseTexts,
	store.ChoreReerase:    reerase,

	store.ChoreBaseline: continueBaseline,
}

// beginChore stores the chore with the current command's actor. It starts after the entry's commands.
func beginChore(tx *Tx, c store.Chore) {
	c.Actor, c.Via, c.BegunMs = tx.actor, tx.via, tx.NowMs
	tx.Chores.Put(c)
}

// doChores runs chores until the entry has no steps left. NextDue requests another entry while
// any remain.
func doChores(tx *Tx) {
	for tx.Chores.Len() > 0 { // iterating allocates, even over an empty table
		chore, _ := store.First(tx.Chores.All())
		if !chores[chore.Kind](tx, chore) {
			return
		}
	}
}

// requeueOne requeues the agent's next conversation.
func requeueOne(tx *Tx, chore store.Chore) (more bool) {
	c, found := nextOfAgent(tx.Conversations, chore.Agent, chore.Resume)
	more = advanceChore(tx, chore, c, found)
	if found && more && c.Assignment.SinceMs <= chore.BegunMs && (chore.Team == 0 || c.Assignment.Team == chore.Team) &&
		(chore.Inbox == 0 || c.Inbox == chore.Inbox) {
		unassignForChore(tx, chore, c)
	}
	return more
}

// rehomeOne reroutes the next conversation that is queued in a removed team or by that team's
// fallback.
func rehomeOne(tx *Tx, chore store.Chore) (more bool) {
	c, found := nextToRehome(tx, chore)
	more = advanceChore(tx, chore, c, found)
	switch {
	case !found || !more:
	case c.Assignment.Team == chore.Team:
		unassignForChore(tx, chore, c)
	default:
		beginChain(tx, &c)
		tx.rearm()
		runRules(tx)
	}
	return more
}

// advanceChore spends a step on next and advances the chore past it. If found is false, it deletes the
// chore.
func advanceChore(tx *Tx, c store.Chore, next store.Conversation, found bool) (more bool) {
	if !found {
		tx.Chores.Delete(c)
		return true
	}
	if !tx.step() {
		return false
	}
	c.Resume = next.Handle + 1
	tx.Chores.Put(c)
	return true
}

// actFor starts a unit of work on behalf of the chore's actor.
func actFor(tx *Tx, c store.Chore) {
	tx.asTimer()
	tx.actor, tx.via, tx.because = c.Actor, c.Via, c.Because
}

// unassignForChore takes row from its assignee on behalf of the chore's actor.
func unassignForChore(tx *Tx, c store.Chore, row store.Conversation) {
	actFor(tx, c)
	giveUp(tx, &row)
	tx.rearm()
	runRules(tx)
}

// nextToRehome returns the next conversation for ChoreRehome.
func nextToRehome(tx *Tx, c store.Chore) (store.Conversation, bool) {
	if team, _ := tx.Teams.Get(c.Team); !team.Removed {
		return store.Conversation{}, false // the team was restored and serves its own queue
	}
	if row, ok := store.First(tx.Conversations.Queue(c.Team)); ok && row.Assignment.SinceMs <= c.BegunMs {
		return row, true // the time check prevents an endless loop if it is queued here again
	}
	return inChain(tx.State, c.Team)
}

// Request values for what happens to open conversations.
const (
	toRequeue = "requeue"
	toKeep    = "keep"
)
