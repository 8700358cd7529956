package httpapi

import (
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

const (
	// besideOthers limits the commands that a batch proposes at once while other clients are
	// active, because their requests wait until all of these are applied.
	besideOthers = 16

	// restBesideOthers is the pause after each such proposal. Without it, every other request
	// would arrive while a batch entry is in flight.
	restBesideOthers = 4 * time.Millisecond

	// companyKept is how long other clients count as active after a request.
	companyKept = 100 * time.Millisecond
)

// A company detects other active clients for a batch. It sees local clients directly, and infers
// remote ones from gaps in the sequence numbers of the batch's commands. Timers that fire count
// as clients too.
type company struct {
	seen    time.Time
	lastSeq uint64 // sequence number of the batch's last command; 0: unknown
}

// present reports whether other clients were active recently.
func (c *company) present(a *api) bool {
	if a.lanes.usual.Within() > 1 {
		c.seen = time.Now()
	}
	return time.Since(c.seen) < companyKept
}

// note must be called with the outcome of each batch command, in order.
func (c *company) note(out store.Outcome) {
	if out.Replayed { // a replay carries the original sequence number
		c.loseTrack()
		return
	}
	if c.lastSeq != 0 && out.Seq > c.lastSeq+1 {
		c.seen = time.Now()
	}
	c.lastSeq = out.Seq
}

// loseTrack must be called when a batch command is applied with an unknown sequence number.
func (c *company) loseTrack() { c.lastSeq = 0 }
