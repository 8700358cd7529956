package cluster

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/fsm/store"
)

// missingVoterWarnAfter delays the warning about unreachable voters, because some are always late when
// a whole cluster starts.
const missingVoterWarnAfter = 10 * time.Second

// An missingVoters tracks the voters that a leaderless node cannot find. If all addresses have changed
// and the join list is stale too, only an operator can help, so the node logs instructions. One
// goroutine writes it.
type missingVoters struct {
	text   atomic.Pointer[string] // nil if no voter is missing
	since  time.Time
	warned bool
}

// hint returns a suffix for a "no leader" message, or "".
func (a *missingVoters) hint() string {
	if text := a.text.Load(); text != nil {
		return "; " + *text
	}
	return ""
}

func (a *missingVoters) clear() {
	a.text.Store(nil)
	a.since, a.warned = time.Time{}, false
}

// recordMissing records which servers have not responded.
func (a *missingVoters) recordMissing(servers []raft.Server, responses []Stats, self store.NodeID, logger hclog.Logger) {
	var missed []string
	for _, s := range servers {
		answered := slices.ContainsFunc(responses, func(stats Stats) bool { return stats.NodeID == string(s.ID) })
		if s.Suffrage == raft.Voter && string(s.ID) != string(self) && !answered {
			missed = append(missed, fmt.Sprintf("%s (last at %s)", s.ID, s.Address))
		}
	}
	if len(missed) == 0 {
		a.clear()
		return
	}
	text := fmt.Sprintf("not found: %s. Start them. If their addresses have changed, put the new address of one of them in this node's "+
		"gossip.join (gossip port) or cluster.initial_voters (cluster port), and restart this node", strings.Join(missed, ", "))
	a.text.Store(&text)
	if a.since.IsZero() {
		a.since = time.Now()
	}
	if !a.warned && time.Since(a.since) >= missingVoterWarnAfter {
		a.warned = true
		logger.Warn("no leader, and some voters are unreachable", "detail", text)
	}
}
