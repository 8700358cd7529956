package backup

import (
	"slices"
	"sync"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// keptRuns is the number of recent runs kept for status queries.
const keptRuns = 20

// A board holds a Keeper's status of destinations and runs.
type board struct {
	sync.Mutex
	standings map[string]*Standing // by place
	runs      []*Run               // the newest last
	unkept    unkept
}

// standing returns the status of a destination. The caller holds the lock.
func (b *board) standing(p *Place) *Standing {
	s := b.standings[p.String()]
	if s == nil {
		s = &Standing{}
		b.standings[p.String()] = s
	}
	s.Place = p
	return s
}

func (b *board) succeeded(p *Place, e Entry) {
	b.Lock()
	defer b.Unlock()
	s := b.standing(p)
	s.Newest, s.Looked, s.Problem = e, time.Now(), ""
}

// isDue reports whether p should be checked, because its removal list may be stale or the last
// check is old.
func (b *board) isDue(p *Place, c Cluster) bool {
	b.Lock()
	at := *b.standing(p)
	b.Unlock()
	now := time.Now()
	return !now.Before(at.next) || !now.Before(at.rested) && store.HappenedSince(c.Latest(), at.noted, removalEvents...)
}

func (b *board) remember(r *Run) *Run {
	b.Lock()
	defer b.Unlock()
	b.runs = append(b.runs[max(0, len(b.runs)+1-keptRuns):], r)
	return r
}

// runOf returns the newest run of a backup.
func (b *board) runOf(name string) (Run, bool) {
	b.Lock()
	defer b.Unlock()
	for _, r := range slices.Backward(b.runs) {
		if r.Name == name {
			return r.copy(), true
		}
	}
	return Run{}, false
}

func (b *board) copyOf(r *Run) Run {
	b.Lock()
	defer b.Unlock()
	return r.copy()
}

func (r *Run) copy() Run {
	told := *r
	told.Parts, told.draft = slices.Clone(r.Parts), Draft{}
	return told
}
