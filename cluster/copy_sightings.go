package cluster

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/cluster/wire"
)

const (
	// copySilence is how long after its last sign of life a copy is still reported.
	copySilence = 5 * time.Second

	// maxCopies limits the copies that a node remembers.
	maxCopies = 64
)

// sightings is what a node has found out about processes outside their seats; see copyWatch. It is
// safe for concurrent use.
type sightings struct {
	log hclog.Logger

	mu      sync.Mutex
	seen    map[wire.Claim]time.Time // other nodes' copies, and their last sign of life
	cleared map[string]clearance     // by node id
}

// A clearance caches that nobody else responded at the seat of a process that has moved. Without
// it, every connection would wait for the old address to time out.
type clearance struct {
	life  uint64
	until time.Time
}

func (s *sightings) isCleared(c wire.Claim) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	last := s.cleared[c.NodeID]
	return last.life == c.Life && time.Now().Before(last.until)
}

func (s *sightings) markCleared(c wire.Claim) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.cleared) >= maxCopies {
		clear(s.cleared)
	}
	s.cleared[c.NodeID] = clearance{c.Life, time.Now().Add(copySilence)}
}

// remember records a sign of life of a copy.
func (s *sightings) remember(c wire.Claim) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, known := s.seen[c]; !known {
		s.log.Warn("two running nodes have the same id; the copy is kept out", "id", c.NodeID, "copy", c.Address,
			"detail", "acknowledged writes may be lost if the two ever took turns as the member; stop the copy, and "+storage.CopyAdvice)
		if len(s.seen) >= maxCopies {
			delete(s.seen, slices.MinFunc(slices.Collect(maps.Keys(s.seen)), func(a, b wire.Claim) int { return s.seen[a].Compare(s.seen[b]) }))
		}
	}
	s.seen[c] = time.Now()
}

// knows reports whether the process with the given Life was found to be a copy.
func (s *sightings) knows(life uint64) bool { return slices.Contains(s.lives(), life) }

func (s *sightings) lives() (lives []uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for c := range s.seen {
		lives = append(lives, c.Life)
	}
	return lives
}

// check fails while a copy of any node is running.
func (s *sightings) check() Check {
	s.mu.Lock()
	defer s.mu.Unlock()
	var running []string
	for c, at := range s.seen {
		if time.Since(at) < copySilence {
			running = append(running, c.NodeID+" at "+c.Address)
		}
	}
	if len(running) == 0 {
		return Check{identityCheck, true, "no copy of a node is running"}
	}
	slices.Sort(running)
	return Check{identityCheck, false, fmt.Sprintf("a second node is running with the id of a member (%s), and is kept out: "+
		"stop it, and %s", strings.Join(slices.Compact(running), ", "), storage.CopyAdvice)}
}
