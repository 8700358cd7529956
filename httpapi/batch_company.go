package httpapi

import (
	"time"

	"github.com/rondohq/rondo/fsm"
)

const (
	// besideOthers is how many commands a batch proposes at once while others call, too: what
	// they send meanwhile waits until all of them have been applied.
	besideOthers = 16

	// restBesideOthers is how long it leaves the log to them after that. Without a rest each of
	// their calls would come while an entry of the batch is under way.
	restBesideOthers = 4 * time.Millisecond

	// companyKept is how long others count as present after a call.
	companyKept = 100 * time.Millisecond
)

// A company is what a batch knows of others who call: it sees those of its own node, and those of
// other nodes by what was applied between two of its own commands. Timers that fire there count as
// callers, too.
type company struct {
	seen    time.Time
	lastSeq uint64 // of its last command; 0: not known
}

// present says whether others have called lately.
func (c *company) present(a *api) bool {
	if a.lanes.usual.Within() > 1 {
		c.seen = time.Now()
	}
	return time.Since(c.seen) < companyKept
}

// note is told what came of each command of the batch, in their order.
func (c *company) note(out fsm.Outcome) {
	if out.Replayed { // it has the number of the first time
		c.loseTrack()
		return
	}
	if c.lastSeq != 0 && out.Seq > c.lastSeq+1 {
		c.seen = time.Now()
	}
	c.lastSeq = out.Seq
}

// loseTrack is called where a command of the batch is applied whose number is not told.
func (c *company) loseTrack() { c.lastSeq = 0 }
