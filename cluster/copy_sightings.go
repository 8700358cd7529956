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
	// cloneReportTTL is how long after its last sign of life a copy is still reported.
	cloneReportTTL = 5 * time.Second

	// maxClones limits the copies that a node remembers.
	maxClones = 64
)

// knownClones is what a node has found out about processes outside their seats; see cloneDetector. It is
// safe for concurrent use.
type knownClones struct {
	log hclog.Logger

	mu      sync.Mutex
	seen    map[wire.NodeClaim]time.Time // other nodes' copies, and their last sign of life
	cleared map[string]verifiedMove      // by node id
}

// A verifiedMove caches that nobody else responded at the seat of a process that has moved. Without
// it, every connection would wait for the old address to time out.
type verifiedMove struct {
	life  uint64
	until time.Time
}

func (s *knownClones) isCleared(c wire.NodeClaim) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	last := s.cleared[c.NodeID]
	return last.life == c.Incarnation && time.Now().Before(last.until)
}

func (s *knownClones) markCleared(c wire.NodeClaim) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.cleared) >= maxClones {
		clear(s.cleared)
	}
	s.cleared[c.NodeID] = verifiedMove{c.Incarnation, time.Now().Add(cloneReportTTL)}
}

// recordClone records a sign of life of a copy.
func (s *knownClones) recordClone(c wire.NodeClaim) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, known := s.seen[c]; !known {
		s.log.Warn("two running nodes have the same id; the copy is kept out", "id", c.NodeID, "copy", c.Address,
			"detail", "acknowledged writes may be lost if the two ever took turns as the member; stop the copy, and "+storage.CopyAdvice)
		if len(s.seen) >= maxClones {
			delete(s.seen, slices.MinFunc(slices.Collect(maps.Keys(s.seen)), func(a, b wire.NodeClaim) int { return s.seen[a].Compare(s.seen[b]) }))
		}
	}
	s.seen[c] = time.Now()
}

// isKnownClone reports whether the process with the given Incarnation was found to be a copy.
func (s *knownClones) isKnownClone(incarnation uint64) bool {
	return slices.Contains(s.incarnations(), incarnation)
}

func (s *knownClones) incarnations() (incarnations []uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for c := range s.seen {
		incarnations = append(incarnations, c.Incarnation)
	}
	return incarnations
}

// healthCheck fails while a copy of any node is running.
func (s *knownClones) healthCheck() Check {
	s.mu.Lock()
	defer s.mu.Unlock()
	var running []string
	for c, at := range s.seen {
		if time.Since(at) < cloneReportTTL {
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
