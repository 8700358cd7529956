package backup

import (
	"slices"
	"sync"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// maxRetainedRuns is the number of recent runs kept for status queries.
const maxRetainedRuns = 20

// A statusBoard holds a Keeper's status of destinations and runs.
type statusBoard struct {
	sync.Mutex
	statuses    map[string]*DestinationStatus // by place
	runs        []*Run                        // the newest last
	lastArchive archiveResult
}

// statusOf returns the status of a destination. The caller holds the lock.
func (b *statusBoard) statusOf(p *Place) *DestinationStatus {
	s := b.statuses[p.String()]
	if s == nil {
		s = &DestinationStatus{}
		b.statuses[p.String()] = s
	}
	s.Place = p
	return s
}

func (b *statusBoard) recordSuccess(p *Place, e Entry) {
	b.Lock()
	defer b.Unlock()
	s := b.statusOf(p)
	s.Newest, s.Looked, s.Problem = e, time.Now(), ""
}

// isRefreshDue reports whether p should be checked, because its removal list may be stale or the last
// check is old.
func (b *statusBoard) isRefreshDue(p *Place, c Cluster) bool {
	b.Lock()
	at := *b.statusOf(p)
	b.Unlock()
	now := time.Now()
	return !now.Before(at.next) || !now.Before(at.rested) && store.HappenedSince(c.Latest(), at.noted, removalEvents...)
}

func (b *statusBoard) addRun(r *Run) *Run {
	b.Lock()
	defer b.Unlock()
	b.runs = append(b.runs[max(0, len(b.runs)+1-maxRetainedRuns):], r)
	return r
}

// latestRun returns the newest run of a backup.
func (b *statusBoard) latestRun(name string) (Run, bool) {
	b.Lock()
	defer b.Unlock()
	for _, r := range slices.Backward(b.runs) {
		if r.Name == name {
			return r.clone(), true
		}
	}
	return Run{}, false
}

func (b *statusBoard) cloneRun(r *Run) Run {
	b.Lock()
	defer b.Unlock()
	return r.clone()
}

func (r *Run) clone() Run {
	told := *r
	told.Parts, told.pending = slices.Clone(r.Parts), PendingBackup{}
	return told
}
