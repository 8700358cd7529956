package access

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// computeAccessVersion returns a digest of what decides which data the caller sees. It covers only what the caller
// can read anyway, and is the same on every node.
func computeAccessVersion(v *store.State, by fsm.Caller, rights []string) string {
	visible := by.RestrictQuery(v, store.ConversationFilter{})
	text := fmt.Appendln(nil, rights, by.Agent.Role, by.IsIsolated(), visible.Inbox == nil)
	for _, inbox := range visible.Inbox {
		text = fmt.Appendln(text, "inbox", v.Inboxes.IDOf(inbox))
	}
	for _, team := range store.IntersectValues(visible.Team, by.VisibleTeams(v)) {
		text = fmt.Appendln(text, "team", v.Teams.IDOf(team))
	}
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:8])
}
