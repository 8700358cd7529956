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

// absentWarnAfter delays the warning about unreachable voters, because some are always late when
// a whole cluster starts.
const absentWarnAfter = 10 * time.Second

// An absent tracks the voters that a leaderless node cannot find. If all addresses have changed
// and the join list is stale too, only an operator can help, so the node logs instructions. One
// goroutine writes it.
type absent struct {
	text   atomic.Pointer[string] // nil if no voter is missing
	since  time.Time
	warned bool
}

// hint returns a suffix for a "no leader" message, or "".
func (a *absent) hint() string {
	if text := a.text.Load(); text != nil {
		return "; " + *text
	}
	return ""
}

func (a *absent) none() {
	a.text.Store(nil)
	a.since, a.warned = time.Time{}, false
}

// note records which servers have not responded.
func (a *absent) note(servers []raft.Server, answers []Stats, self store.NodeID, logger hclog.Logger) {
	var missed []string
	for _, s := range servers {
		answered := slices.ContainsFunc(answers, func(stats Stats) bool { return stats.NodeID == string(s.ID) })
		if s.Suffrage == raft.Voter && string(s.ID) != string(self) && !answered {
			missed = append(missed, fmt.Sprintf("%s (last at %s)", s.ID, s.Address))
		}
	}
	if len(missed) == 0 {
		a.none()
		return
	}
	text := fmt.Sprintf("not found: %s. Start them. If their addresses have changed, put the new address of one of them in this node's "+
		"gossip.join (gossip port) or cluster.initial_voters (cluster port), and restart this node", strings.Join(missed, ", "))
	a.text.Store(&text)
	if a.since.IsZero() {
		a.since = time.Now()
	}
	if !a.warned && time.Since(a.since) >= absentWarnAfter {
		a.warned = true
		logger.Warn("no leader, and some voters are unreachable", "detail", text)
	}
}
