package fsm

import (
	"strconv"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// ViaSession returns the Via of requests made in a session.
func ViaSession(secret store.SecretHash) string {
	digits := strconv.FormatUint(uint64(store.MarkOf(secret)), 16)
	return store.ViaSession + strings.Repeat("0", store.MarkHexadecimal-len(digits)) + digits
}

// startSession creates a session, and ends the agent's oldest one if that exceeds MaxSessions.
func (tx *Tx) startSession(agent store.AgentHandle, secret store.SecretHash) {
	row := store.Session{Hash: secret, Agent: agent, SinceMs: tx.NowMs, UsedMs: tx.NowMs}
	tx.Sessions.Put(row)
	tx.setSessionTimer(row)
	tx.emit(store.Record{Event: store.SignedIn, Agent: agent}, nil)
	var oldest store.Session
	n := 0
	for s := range tx.Sessions.Of(agent) {
		if n++; s.Hash != secret && (oldest.SinceMs == 0 || s.SinceMs < oldest.SinceMs) {
			oldest = s
		}
	}
	if n > store.MaxSessions {
		tx.Sessions.Delete(store.MarkOf(oldest.Hash))
	}
}

func (tx *Tx) setSessionTimer(row store.Session) {
	tx.Timers.Put(store.Timer{DueMs: row.EndMs(), Kind: store.TimerSession, Ref: uint64(store.MarkOf(row.Hash))})
}

// expireSession ends an expired session, or resets the timer if the session has been used since.
func (tx *Tx) expireSession(mark store.SessionMark) {
	row, ok := tx.Sessions.Get(mark)
	switch {
	case !ok:
	case row.EndMs() > tx.NowMs:
		tx.setSessionTimer(row)
	default:
		tx.Sessions.Delete(mark)
		tx.emit(store.Record{Event: store.SignedOut, Agent: row.Agent}, nil)
	}
}

// endSessions ends all of an agent's sessions, and reports whether there were any.
func (tx *Tx) endSessions(agent store.AgentHandle) (were bool) {
	var marks []store.SessionMark
	for s := range tx.Sessions.Of(agent) {
		marks = append(marks, store.MarkOf(s.Hash))
	}
	for _, mark := range marks {
		tx.Sessions.Delete(mark)
	}
	return len(marks) > 0
}

// deleteAgentCredentials deletes the sessions and credentials of a removed agent.
func (tx *Tx) deleteAgentCredentials(agent store.Agent) {
	tx.endSessions(agent.Handle)
	tx.Credentials.Delete(agent.Handle)
}
