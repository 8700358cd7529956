package fsm

import "slices"

// Outgoing records whether calls to other systems are paused. A cluster restored from a backup
// starts paused, because the original cluster may already have made the pending calls.
type Outgoing struct {
	PausedMs   int64  `cbor:"1,keyasint,omitempty" since:"4"` // when the pause began; 0: not paused
	RestoredMs int64  `cbor:"2,keyasint,omitempty" since:"4"` // time of the restored backup; 0: not restored
	Restored   uint64 `cbor:"3,keyasint,omitempty" since:"4"` // Seq of the restored backup
}

// HeldBackupsSince is the feature level from which RestoredMs may be set without a pause. It then
// holds only the backups, until ResumeOutgoing.
const HeldBackupsSince = 8

// Paused reports whether outgoing requests are paused. Check it before calling another system.
func (o Outgoing) Paused() bool { return o.PausedMs != 0 }

// PauseOutgoing pauses all calls to other systems. Rules keep running, but a run that reaches a
// webhook step waits there.
type PauseOutgoing struct{}

// Check implements Command.
func (PauseOutgoing) Check() error { return nil }

func (PauseOutgoing) allowed(*Tx, Agent) bool { return false }

func (PauseOutgoing) apply(tx *Tx) (Result, error) {
	stopResuming(tx)
	if tx.Settings.Outgoing.Paused() {
		return Result{}, nil
	}
	tx.Settings.Outgoing.PausedMs = tx.NowMs
	tx.emit(Record{Event: OutgoingPaused}, nil)
	return Result{}, nil
}

// ResumeOutgoing resumes calls to other systems, including the calls that are waiting.
type ResumeOutgoing struct {
	// Whether to drop the calls that were already waiting when the restored backup was taken.
	// Their rules continue as if the call had failed, and webhooks do not receive the earlier
	// events. By default, all calls are made.
	DropRestored bool `json:"drop_restored" cbor:"1,keyasint,omitempty"`
}

// Check implements Command.
func (ResumeOutgoing) Check() error { return nil }

func (ResumeOutgoing) allowed(*Tx, Agent) bool { return false }

// apply starts a chore that ends the pause only after it has processed every call, so that no
// call is made that should be dropped.
func (c ResumeOutgoing) apply(tx *Tx) (Result, error) {
	if held := tx.Settings.Outgoing; !held.Paused() && held.RestoredMs == 0 {
		return Result{}, nil
	}
	stopResuming(tx)
	chore := Chore{Kind: ChoreCalls, Because: OutgoingResumed}
	if c.DropRestored {
		chore.Seq = tx.Settings.Outgoing.Restored
	}
	chore.begin(tx)
	return Result{}, nil
}

// stopResuming cancels an unfinished ChoreCalls from an earlier command.
func stopResuming(tx *Tx) {
	for _, c := range slices.Collect(tx.Chores.All()) {
		if c.Kind == ChoreCalls {
			tx.Chores.Delete(c)
		}
	}
}

// resumeCalls runs one step of ChoreCalls: it releases or drops the webhook call of the next
// waiting run.
func resumeCalls(tx *Tx, c Chore) {
	key, found := tx.Runs.pending.next(runPending{waits: PendingWebhook, run: RunHandle(c.Resume)})
	if !found || key.waits != PendingWebhook {
		tx.asTimer()
		tx.actor, tx.via = c.Actor, c.Via
		tx.Chores.Delete(c)
		dropRestoredDeliveries(tx, c.Seq)
		tx.Settings.Outgoing = Outgoing{}
		tx.emit(Record{Event: OutgoingResumed}, nil)
		runRules(tx)
		return
	}
	if !tx.step() {
		return
	}
	c.Resume = ConversationHandle(key.run) + 1
	tx.Chores.Put(c)
	tx.asTimer()
	tx.actor, tx.via = c.Actor, c.Via
	run, _ := tx.Runs.Get(key.run)
	step, known := run.webhook(tx.State)
	switch {
	case !known: // its rule was removed, and ChoreDisowned ends the run
	case run.Pending.Call <= c.Seq:
		webhookFailed(tx, run, step, WebhookDropped, 0)
	case run.Pending.Held:
		run.Pending.Held, run.Pending.DueMs = false, tx.NowMs+step.timeoutMs()+WebhookGraceMs
		tx.Runs.Put(run)
		tx.Timers.Put(run.timer())
	}
	tx.rearm()
	runRules(tx)
}

// hold suspends a run at its webhook step until calls resume. The pending attempt is made then,
// or the next attempt if that one had failed.
func (r Run) hold(tx *Tx) {
	if r.Pending.Paused {
		r.Pending.Paused = false
		r.Pending.Tries++
	}
	r.Pending.Held, r.Pending.DueMs = true, 0
	tx.Runs.Put(r)
}

// HeldCalls counts the calls that are waiting during a pause.
type HeldCalls struct {
	All      int  // rule webhook calls and webhook events
	Restored int  // of All, those already waiting when the backup was taken
	Events   int  // of All, the webhook events
	Exact    bool // if false, the counts are lower bounds
}

// heldMost limits the records examined per webhook when counting its backlog.
const heldMost = 10_000

// CallsHeld counts the waiting calls. It only reads view.
func CallsHeld(view *State) (held HeldCalls) {
	held.Exact = true
	if !view.Settings.Outgoing.Paused() {
		return held
	}
	for key := range view.Runs.pending.From(runPending{waits: PendingWebhook}) {
		if key.waits != PendingWebhook {
			break
		}
		run, _ := view.Runs.Get(key.run)
		held.All++
		if run.Pending.Call <= view.Settings.Outgoing.Restored {
			held.Restored++
		}
	}
	on := slices.DeleteFunc(view.Webhooks.live(), func(w Webhook) bool { return w.Off != WebhookIsOn })
	for _, b := range BacklogsOf(view, on, heldMost) {
		held.All += b.Waiting
		held.Events += b.Waiting
		held.Restored += b.Restored
		held.Exact = held.Exact && b.Exact
	}
	return held
}
