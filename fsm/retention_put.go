package fsm

import "github.com/rondohq/rondo/fsm/store"

// Bounds of the retention period of closed conversations, in days. The minimum covers the week
// in which a message reopens a conversation by default, and the day in which a request can
// be retried by idempotency key.
const (
	MinClosedDays = DefaultReopenMs / store.DayMs
	MaxClosedDays = 36500
)

// Where closed conversations are archived before deletion.
const (
	ArchiveBackups = "backups" // at the backup destinations; the default
	ArchiveNone    = "none"    // not archived
)

// PutRetention sets how long closed conversations are kept. Older ones are deleted.
//
// See conversation_retention.go.
type PutRetention struct {
	// How many days a closed conversation is kept after its last activity, from 7 to 36500. If
	// null, closed conversations are kept forever.
	ClosedDays uint32 `json:"closed_days" cbor:"1,keyasint,omitempty"`
	// With `backups` (the default), a conversation is deleted only after a copy is stored at every
	// destination in `backup.to`. With `none`, no copy is kept.
	Archive string `json:"archive" cbor:"2,keyasint,omitempty"`
}

// Check implements Command.
func (c PutRetention) Check() error {
	var check store.Checker
	if days := c.ClosedDays; days != 0 && (days < MinClosedDays || days > MaxClosedDays) {
		check.Add("/closed_days", "out_of_range", "%d is out of range; it must be from %d to %d days, or null for no time limit", days, MinClosedDays, MaxClosedDays)
	}
	check.OneOf("/archive", c.Archive, ArchiveBackups, ArchiveNone)
	return check.Err()
}

// Archives reports whether conversations are archived before deletion.
func (c PutRetention) Archives() bool { return c.ClosedDays != 0 && c.Archive != ArchiveNone }

func (PutRetention) isAllowed(*Tx, store.Agent) bool { return false }

func (c PutRetention) target(s *store.State) Target {
	return Target{"retention", "closed_days", s.Settings.Retention.Revision > 0, s.Settings.Retention.Revision, true}
}

func (c PutRetention) apply(tx *Tx) (store.Result, error) {
	old := tx.Settings.Retention
	if old.ClosedDays != c.ClosedDays || old.Archived != c.Archives() {
		tx.Settings.Retention = store.Retention{ClosedDays: c.ClosedDays, Revision: tx.Seq, Archived: c.Archives()}
		tx.Leaving = store.Leaving{Left: tx.Leaving.Left} // start the next sweep immediately
	}
	return store.Result{Created: old.Revision == 0 && tx.Settings.Retention.Revision != 0}, nil
}
