package fsm

import "math"

// A queued conversation's required skills are relaxed by a timer, one step at a time. Each step is
// an event, after which the conversation is in the line and ring of its new requirement and keeps
// its priority and age. Queue order and fairness therefore hold as for any fixed requirement.

// A Relaxation is how far a conversation's skills have been relaxed. It lasts until the
// conversation closes or starts a new wait.
type Relaxation struct {
	Seconds uint32 `cbor:"1,keyasint,omitempty"` // the steps up to this wait apply
	DueMs   int64  `cbor:"2,keyasint,omitempty"` // of the timer; 0: none is set
}

func (r *Relaxation) value() Relaxation {
	if r == nil {
		return Relaxation{}
	}
	return *r
}

// after returns the requirement that applies after waiting for a time, without its steps.
func (r Requirement) after(seconds uint32) Requirement {
	stated := r.Skills
	r.Skills = nil
	for _, need := range stated {
		level := max(need.Level, 1)
		for _, step := range need.Relax {
			if step.AfterSeconds <= seconds {
				level = step.Level
			}
		}
		if level > 0 {
			r.Skills = append(r.Skills, SkillNeed{Skill: need.Skill, Level: level})
		}
	}
	return r
}

// Loosest returns the requirement that applies after all steps.
func (r Requirement) Loosest() Requirement { return r.after(math.MaxUint32) }

// nextRelaxStep returns the wait after which c's next step is due, or 0 if none is left.
func nextRelaxStep(c *Conversation) (seconds uint32) {
	for _, need := range statedRequirement(c).Skills {
		for _, step := range need.Relax {
			if step.AfterSeconds > c.Relaxed.value().Seconds && (seconds == 0 || step.AfterSeconds < seconds) {
				seconds = step.AfterSeconds
			}
		}
	}
	return seconds
}

// setRelaxed sets the wait up to which c's steps apply. The caller stores c.
func setRelaxed(c *Conversation, seconds uint32) {
	if c.Relaxed != nil {
		c.Relaxed = &Relaxation{seconds, c.Relaxed.DueMs}
	}
}

// watchRelax sets or stops c's timer. The timer does not run during an offer; a step that became
// due meanwhile applies as soon as c waits again. consequences calls it for each record, before the
// caller stores c.
func watchRelax(tx *Tx, c *Conversation) {
	if c.Relaxed == nil && c.Assignment.State != StateWaiting {
		return
	}
	was := c.Relaxed.value()
	next := Relaxation{Seconds: was.Seconds}
	if c.Status == StatusClosed {
		next.Seconds = 0
	} else if seconds := nextRelaxStep(c); seconds != 0 && c.Assignment.State == StateWaiting {
		next.DueMs = c.Assignment.SinceMs + int64(seconds)*1000
	}
	if was.DueMs != 0 && was.DueMs != next.DueMs {
		tx.Timers.Delete(Timer{DueMs: was.DueMs, Kind: TimerRelax, Ref: uint64(c.Handle)})
	}
	if c.Relaxed = nil; next != (Relaxation{}) {
		c.Relaxed = new(next)
	}
	if next.DueMs != 0 {
		tx.Timers.Put(Timer{DueMs: next.DueMs, Kind: TimerRelax, Ref: uint64(c.Handle)})
	}
}

// relaxDue applies a conversation's next step and serves its queue.
func relaxDue(tx *Tx, t Timer) {
	c, _ := tx.Conversations.Get(ConversationHandle(t.Ref))
	if c.Assignment.State != StateWaiting || c.Relaxed.value().DueMs != t.DueMs {
		return
	}
	setRelaxed(&c, nextRelaxStep(&c))
	c.Revision = tx.Seq
	tx.emit(Record{Event: RequirementRelaxed}, &c)
	tx.Conversations.Put(c)
	// Steps that are due together all apply before any is served, so that priority decides.
	if next, ok := tx.Timers.earliest(); ok && next.Kind == TimerRelax && next.DueMs == t.DueMs {
		serveLater(tx, c.Assignment.Team)
		return
	}
	team, _ := tx.Teams.Get(c.Assignment.Team)
	serve(tx, team, RequirementRelaxed)
}
