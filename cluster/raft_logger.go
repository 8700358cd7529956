package cluster

import (
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// A raftLogFilter filters Raft's log output. Raft warns about routine events, such as a first start or
// a leader change, and repeats errors about a down node several times per second. raftLogFilter lowers
// the former and limits the latter to once a minute. At debug level nothing is suppressed.
type raftLogFilter struct {
	hclog.Logger

	mu     sync.Mutex
	recent map[string]*repeatedMessage
}

// A repeatedMessage tracks a repeated message about one node.
type repeatedMessage struct {
	at         time.Time // when it was last logged
	suppressed int       // occurrences suppressed since
}

func newRaftLogFilter(l hclog.Logger) *raftLogFilter {
	return &raftLogFilter{Logger: l.Named("raft"), recent: map[string]*repeatedMessage{}}
}

const (
	repeatLogInterval   = time.Minute
	maxRepeatedMessages = 1000 // the table is reset at this size
)

// routineMessages maps the messages that Raft logs in a healthy cluster to a lower level.
var routineMessages = map[string]hclog.Level{
	"peer has newer term, stopping replication":           hclog.Info,  // after a leadership transfer, or on a slow leader
	"no known peers, aborting election":                   hclog.Debug, // an empty node; bootstrap logs what it waits for
	"appendEntries rejected, sending older logs":          hclog.Debug, // normal for a new follower
	"failed to get previous log":                          hclog.Debug, // the follower's side of the same event
	"heartbeat timeout reached, starting election":        hclog.Info,
	"Election timeout reached, restarting election":       hclog.Info,
	"rejecting vote request since we have a leader":       hclog.Info,
	"rejecting pre-vote request since we have a leader":   hclog.Info,
	"not part of stable configuration, aborting election": hclog.Info, // a removed node logs its own error
	"heartbeat timeout reached, not part of a stable configuration or a non-voter, not triggering a leader election": hclog.Info,

	// Another node is restarting. If it stays down, the cluster's health says so.
	"failed to heartbeat to":                  hclog.Warn,
	"failed to appendEntries to":              hclog.Warn,
	"failed to pipeline appendEntries":        hclog.Warn,
	"failed to start pipeline replication to": hclog.Warn,
	"failed to make requestVote RPC":          hclog.Warn,
	"failed to flush response":                hclog.Warn,
}

// rateLimitedMessages lists the messages that recur while a node is down or isolated.
var rateLimitedMessages = map[string]bool{
	"heartbeat timeout reached, starting election":                  true,
	"Election timeout reached, restarting election":                 true,
	"entering candidate state":                                      true,
	"pre-vote campaign failed, waiting for election timeout":        true,
	"rejecting vote request since we have a leader":                 true,
	"rejecting pre-vote request since we have a leader":             true,
	"rejecting vote request since node is not in configuration":     true,
	"rejecting pre-vote request since node is not in configuration": true,
	"failed to make requestVote RPC":                                true,
	"failed to heartbeat to":                                        true,
	"failed to appendEntries to":                                    true,
	"failed to contact":                                             true,
	"failed to decode incoming command":                             true, // once per connection after a network outage
}

// Info implements hclog.Logger.
func (l *raftLogFilter) Info(message string, args ...any) { l.logFiltered(hclog.Info, message, args) }

// Warn implements hclog.Logger.
func (l *raftLogFilter) Warn(message string, args ...any) { l.logFiltered(hclog.Warn, message, args) }

// Error implements hclog.Logger.
func (l *raftLogFilter) Error(message string, args ...any) { l.logFiltered(hclog.Error, message, args) }

func (l *raftLogFilter) logFiltered(level hclog.Level, message string, args []any) {
	if now, ok := routineMessages[message]; ok {
		level = now
	}
	if slices.ContainsFunc(args, isMembershipUnknownError) {
		level = min(level, hclog.Info)
	}
	if isLocalCloseError(message, args) {
		level = hclog.Debug
	}
	if level > hclog.Debug && rateLimitedMessages[message] {
		more, again := l.isRepeat(message, args)
		switch {
		case again:
			level = hclog.Debug
		case more > 0:
			args = append(args[:len(args):len(args)], "repeated", more)
		}
	}
	l.Log(level, message, args...)
}

// isRepeat reports whether a message about a node was logged recently. If not, more is the number
// suppressed since.
func (l *raftLogFilter) isRepeat(message string, args []any) (more int, again bool) {
	messageKey := message
	if len(args) > 1 {
		if _, isError := args[1].(error); !isError { // errors contain ephemeral ports, so they differ each time
			messageKey += fmt.Sprint(args[1])
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.recent) > maxRepeatedMessages {
		clear(l.recent)
	}
	t := l.recent[messageKey]
	if t == nil {
		t = &repeatedMessage{}
		l.recent[messageKey] = t
	}
	if !t.at.IsZero() && time.Since(t.at) < repeatLogInterval {
		t.suppressed++
		return 0, true
	}
	more, t.suppressed, t.at = t.suppressed, 0, time.Now()
	return more, false
}

// isMembershipUnknownError detects errMembershipUnknown: a new leader rejects empty nodes for the few milliseconds until it
// is ready, and Raft retries.
func isMembershipUnknownError(arg any) bool {
	err, ok := arg.(error)
	return ok && errors.Is(err, errMembershipUnknown)
}

// isLocalCloseError detects errors caused by this node closing its connections at shutdown.
func isLocalCloseError(message string, args []any) bool {
	if message != "failed to decode incoming command" || len(args) < 2 {
		return false
	}
	err, ok := args[1].(error)
	return ok && (errors.Is(err, raft.ErrTransportShutdown) || strings.Contains(err.Error(), net.ErrClosed.Error()))
}
