package simulate

import (
	"cmp"
	"math"
	"slices"

	"github.com/rondohq/rondo/fsm"
)

// quietStart returns where to begin a replay that is measured from fromMs: the entry in the day before
// with the least work in flight, because queues, offers and timers cannot be rebuilt exactly.
func quietStart(s *fsm.State, fromMs int64, pace Pace) (fsm.RecordID, error) {
	var scan fsm.RecordID
	n := 0
	for rec := range s.Records.Back(fsm.RecordID{}) {
		if n++; n%recordsPerPace == 0 {
			if err := pace(float64(s.NowMs-rec.TimeMs) / float64(s.NowMs-fromMs+2*dayMs)); err != nil {
				return scan, err
			}
		}
		if scan = rec.ID; rec.TimeMs < fromMs-2*dayMs {
			break
		}
	}
	busy, least := inFlight{}, math.MaxInt
	best, index := fsm.RecordID{Index: s.Index + 1}, uint64(0)
	for rec := range s.Records.From(scan) {
		if rec.ID.Index != index && rec.TimeMs >= fromMs-dayMs && len(busy) <= least {
			best, least = rec.ID, len(busy)
		}
		if index = rec.ID.Index; rec.TimeMs >= fromMs {
			break
		}
		if n++; n%recordsPerPace == 0 {
			if err := pace(1); err != nil {
				return scan, err
			}
		}
		busy.note(&rec)
	}
	return best, nil
}

// inFlight is the set of conversations and runs that wait for something.
type inFlight map[flight]bool

type flight struct {
	what   fsm.Event
	handle uint64
}

func (f inFlight) note(rec *fsm.Record) {
	set := func(what fsm.Event, handle uint64, on bool) {
		if on {
			f[flight{what, handle}] = true
		} else {
			delete(f, flight{what, handle})
		}
	}
	c := uint64(rec.Conversation)
	if rec.HasRouting() {
		set(fsm.QueueWaiting, c, rec.Routing.State == fsm.StateWaiting || rec.Routing.State == fsm.StateOffered)
	}
	switch rec.Event {
	case fsm.ConversationOpened, fsm.MessageReceived, fsm.ConversationReopened:
		set(fsm.MessageSent, c, true)
	case fsm.MessageSent, fsm.ConversationIsClosed:
		set(fsm.MessageSent, c, false)
	case fsm.RuleWaits, fsm.RuleRan:
		set(fsm.RuleRan, uint64(rec.Run), rec.Event == fsm.RuleWaits)
	case fsm.TurnRefunded:
		set(fsm.TurnRefunded, uint64(rec.Agent), true)
	default:
	}
	if d := rec.Decision; d != nil && slices.Contains(d.Notes, fsm.WentFirstRefunded) {
		set(fsm.TurnRefunded, uint64(cmp.Or(d.Assignee, rec.Agent)), false)
	}
}
