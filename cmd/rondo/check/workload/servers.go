package workload

import (
	"slices"
	"sync"
)

// A Server is an address that receives a share of the load.
type Server struct{ Name, URL string }

// A serverList holds the servers of a run. It is safe for concurrent use.
//
// Invariant: a server keeps its index, also after it has left, because requests in flight refer to it.
type serverList struct {
	mu      sync.Mutex
	known   []Server
	current []int // indexes into known; replaced, never modified
}

// SetServers replaces the servers of a workload without Locations, also while it runs. servers must not be empty.
func (l *Workload) SetServers(servers []Server) {
	list := &l.servers
	list.mu.Lock()
	defer list.mu.Unlock()
	list.current = nil
	for _, server := range servers {
		if !slices.Contains(list.known, server) {
			list.known = append(list.known, server)
		}
		list.current = append(list.current, slices.Index(list.known, server))
	}
}

func (s *serverList) at(index int) Server {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.known[index]
}

func (s *serverList) currentIndexes() []int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.current
}

// nextAfter returns the current server that follows one, or the first if that one has left.
func (s *serverList) nextAfter(index int) int {
	current := s.currentIndexes()
	return current[(slices.Index(current, index)+1)%len(current)]
}
