package backup

import (
	"fmt"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// A backup's name does not show whose it is if a clone has had less to do than its original. So a second file names the
// backup's last event, which only the backup's own history has. The event is in the file's name, because listing reads no files.

const (
	lastEventInfix  = ".last-event-"
	lastEventFormat = "%d-%d"
	lastEventText   = "The name of this file identifies the backup's history.\n"
)

// A lastEvent is the newest log entry with events. It is zero for the backups of releases up to 0.19.0.
type lastEvent struct {
	index  uint64
	timeMs int64
}

// findEventFrom returns the first entry with events at or after index.
func findEventFrom(s *store.State, index uint64) lastEvent {
	rec, _ := store.First(s.Records.From(store.RecordID{Index: index}))
	return lastEvent{rec.ID.Index, rec.TimeMs}
}

// isMissingFrom is false once s has deleted the events of that time.
func (e lastEvent) isMissingFrom(s *store.State) bool {
	isRetained := !s.Deleted.HasAny() || s.Records.OldestRecordID().Index < e.index
	return e.index != 0 && isRetained && findEventFrom(s, e.index) != e
}

func (e lastEvent) fileName(backup string) string {
	return backup + lastEventInfix + fmt.Sprintf(lastEventFormat, e.index, e.timeMs)
}

// parseLastEvents returns the last events by the names of their backups.
func parseLastEvents(files []objectInfo) map[string]lastEvent {
	events := map[string]lastEvent{}
	for _, f := range files {
		var e lastEvent
		backup, rest, _ := strings.Cut(f.name, lastEventInfix)
		if _, err := fmt.Sscanf(rest, lastEventFormat, &e.index, &e.timeMs); err == nil {
			events[backup] = e
		}
	}
	return events
}
