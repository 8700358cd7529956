package fsm

// A Chore is a background job: work that one command causes for more conversations than one
// entry can process. Each conversation takes one step, and later entries continue where the last
// one stopped. Every step has the original command's actor.
type Chore struct {
	Kind    ChoreKind          `cbor:"1,keyasint"`
	Agent   AgentHandle        `cbor:"2,keyasint,omitempty"` // for ChoreRequeue
	Team    TeamHandle         `cbor:"3,keyasint,omitempty"` // for ChoreRequeue: only this team; 0: all
	Because Event              `cbor:"4,keyasint"`           // the trigger of its decisions
	Actor   string             `cbor:"5,keyasint"`
	Via     string             `cbor:"6,keyasint,omitempty"`
	BegunMs int64              `cbor:"7,keyasint"`           // later assignments are left alone
	Resume  ConversationHandle `cbor:"8,keyasint,omitempty"` // first conversation not yet processed

	OfContact // 9 and 10; see contact_chore.go
	OfRule    // 20 to 25; see rule_chore.go

	WithinLimits bool `cbor:"30,keyasint,omitempty" since:"6"` // for ChoreOwner: no request chose the owner, so capacity applies

	Succession Succession `cbor:"90,keyasint,omitzero" since:"8"` // for ChoreRedistribute
}

// A ChoreKind identifies what a chore does. The numbers are stored in snapshots.
type ChoreKind uint8

// Chores run in the order of their kinds, so a contact's conversations are merged before they go
// to its owner. A new kind needs an unused number and a row in chores.
const (
	ChoreRequeue     ChoreKind = 1  // requeue an agent's conversations
	ChoreRehome      ChoreKind = 2  // reroute conversations queued in a removed team or by its fallback
	ChoreReseat      ChoreKind = 9  // update a team's members from its groups
	ChoreMerge       ChoreKind = 10 // move a merged contact's conversations to the surviving contact
	ChoreOwner       ChoreKind = 11 // assign a contact's conversations to its owner
	ChoreErase       ChoreKind = 12 // remove personal data from a contact's conversations
	ChoreLeads       ChoreKind = 13 // close the leads of a contact that has an owner
	ChoreBlocked     ChoreKind = 14 // close the conversations of a blocked contact that wait for an agent
	ChoreRule        ChoreKind = 20 // run rules for all affected subjects, or resume runs that waited for a schedule
	ChoreReplyTimers ChoreKind = 21 // set timers for customers who were waiting when a no-reply rule was published
	ChoreDisowned    ChoreKind = 22 // end the runs of a removed rule
	ChoreCalls       ChoreKind = 30 // resume or drop paused outgoing requests
	ChoreEscalate    ChoreKind = 45 // set timers for a team's changed escalations
	ChoreDeadlines   ChoreKind = 70 // move the deadlines of waiting customers after a target or its schedule has changed

	ChoreRedistribute ChoreKind = 71 // pass an agent's contacts and conversations on to colleagues

	ChoreEraseTexts ChoreKind = 48 // the free text about an erased contact is deleted
	ChoreReerase    ChoreKind = 49 // erasures of earlier feature levels are repeated

	ChoreBaseline ChoreKind = 60 // copy the state of routing into the event history
)

// chores maps each kind to its step function, which reports whether the entry may continue with
// more chores. A duplicate number does not compile.
var chores = [...]func(*Tx, Chore) (more bool){
	ChoreRequeue:     requeueOne,
	ChoreRehome:      rehomeOne,
	ChoreReseat:      reseatOne,
	ChoreMerge:       doContactChore,
	ChoreOwner:       doContactChore,
	ChoreErase:       doContactChore,
	ChoreLeads:       doContactChore,
	ChoreBlocked:     doContactChore,
	ChoreRule:        func(tx *Tx, c Chore) bool { c.ofRule(tx); return tx.steps > 0 },
	ChoreReplyTimers: func(tx *Tx, c Chore) bool { armReplyTimers(tx, c); return tx.steps > 0 },
	ChoreDisowned:    func(tx *Tx, c Chore) bool { endDisowned(tx, c); return tx.steps > 0 },
	ChoreCalls:       func(tx *Tx, c Chore) bool { resumeCalls(tx, c); return tx.steps > 0 },
	ChoreEscalate:    func(tx *Tx, c Chore) bool { ofEscalation(tx, c); return tx.steps > 0 },
	ChoreDeadlines:   moveDeadline,

	ChoreRedistribute: redistributeOne,

	ChoreEraseTexts: eraseTexts,
	ChoreReerase:    reerase,

	ChoreBaseline: continueBaseline,
}

// Chores is the table of chores. There is at most one per kind, agent, team and contact;
// starting the same chore again restarts it.
type Chores struct{ Table[choreKey, Chore] }

type choreKey struct {
	kind  ChoreKind
	agent AgentHandle
	team  TeamHandle

	contact ContactHandle
	inbox   InboxHandle // for ChoreRule and ChoreRequeue, which have no contact
	rule    OfRule
}

func (c Chore) key() choreKey {
	k := choreKey{kind: c.Kind, agent: c.Agent, team: c.Team, contact: c.Contact, rule: c.OfRule}
	if c.Kind == ChoreRule || c.Kind == ChoreRequeue {
		k.inbox = c.Inbox
	}
	return k
}

func newChores() Chores { return Chores{newTable[Chore](choreKeys)} }

func (t Chores) clone() Chores { return Chores{cloneTable(t.Table)} }

// Put stores row under its kind, agent, team and contact.
func (t Chores) Put(row Chore) { t.set(row.key(), &row) }

// Delete ends a chore.
func (t Chores) Delete(row Chore) { t.remove(row.key()) }

// begin stores the chore with the current command's actor. It starts after the entry's commands.
func (c Chore) begin(tx *Tx) {
	c.Actor, c.Via, c.BegunMs = tx.actor, tx.via, tx.NowMs
	tx.Chores.Put(c)
}

// doChores runs chores until the entry has no steps left. NextDue requests another entry while
// any remain.
func doChores(tx *Tx) {
	for tx.Chores.Len() > 0 { // iterating allocates, even over an empty table
		chore, _ := first(tx.Chores.All())
		if !chores[chore.Kind](tx, chore) {
			return
		}
	}
}

// requeueOne requeues the agent's next conversation.
func requeueOne(tx *Tx, chore Chore) (more bool) {
	c, found := nextOfAgent(tx.Conversations, chore.Agent, chore.Resume)
	more = chore.goOn(tx, c, found)
	if found && more && c.Assignment.SinceMs <= chore.BegunMs && (chore.Team == 0 || c.Assignment.Team == chore.Team) &&
		(chore.Inbox == 0 || c.Inbox == chore.Inbox) {
		chore.giveUp(tx, c)
	}
	return more
}

// rehomeOne reroutes the next conversation that is queued in a removed team or by that team's
// fallback.
func rehomeOne(tx *Tx, chore Chore) (more bool) {
	c, found := nextToRehome(tx, chore)
	more = chore.goOn(tx, c, found)
	switch {
	case !found || !more:
	case c.Assignment.Team == chore.Team:
		chore.giveUp(tx, c)
	default:
		beginChain(tx, &c)
		tx.rearm()
		runRules(tx)
	}
	return more
}

// goOn spends a step on next and advances the chore past it. If found is false, it deletes the
// chore.
func (c Chore) goOn(tx *Tx, next Conversation, found bool) (more bool) {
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
func actFor(tx *Tx, c Chore) {
	tx.asTimer()
	tx.actor, tx.via, tx.because = c.Actor, c.Via, c.Because
}

// giveUp takes row from its assignee on behalf of the chore's actor.
func (c Chore) giveUp(tx *Tx, row Conversation) {
	actFor(tx, c)
	giveUp(tx, &row)
	tx.rearm()
	runRules(tx)
}

// nextToRehome returns the next conversation for ChoreRehome.
func nextToRehome(tx *Tx, c Chore) (Conversation, bool) {
	if team, _ := tx.Teams.Get(c.Team); !team.Removed {
		return Conversation{}, false // the team was restored and serves its own queue
	}
	if row, ok := first(tx.Conversations.Queue(c.Team)); ok && row.Assignment.SinceMs <= c.BegunMs {
		return row, true // the time check prevents an endless loop if it is queued here again
	}
	return inChain(tx.State, c.Team)
}

// Request values for what happens to open conversations.
const (
	toRequeue = "requeue"
	toKeep    = "keep"
)
