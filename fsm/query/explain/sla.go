package explain

import (
	"fmt"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// describeServiceLevel describes a target that was met or breached. If the target has several times, it
// names the one that applied.
func describeServiceLevel(s explainer) string {
	phrase, _ := s.rec.Event.Sentence()
	if s.rec.LaterReply {
		phrase = strings.TrimSuffix(phrase, ".") + " for later replies."
	}
	phrase = s.expandTemplate(phrase)
	if times := s.recordedServiceLevel().TargetFor(s.rec.Priority); times.Priority != 0 {
		phrase += fmt.Sprintf(" From priority %d, the target is %s.", times.Priority, formatDuration(times.AllowedMs(s.rec.LaterReply)))
	}
	return phrase
}

// recordedServiceLevel returns the target of the record's inbox or team, as it was at the time.
func (s explainer) recordedServiceLevel() store.ServiceLevel {
	inbox, _ := s.state.Inboxes.Get(s.rec.Inbox)
	if kept, ok := s.state.Revisions.CurrentAt(store.ResourceRef{Kind: store.ResourceInbox, Handle: uint64(s.rec.Inbox)}, s.rec.Seq); ok {
		if then, err := store.DecodeRevisionRow[store.Inbox](kept); err == nil {
			inbox = then
		}
	}
	if inbox.ServiceLevel.WithinMs != 0 {
		return inbox.ServiceLevel
	}
	return s.team.ServiceLevel
}
