package recovery

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/rondohq/rondo/cluster/storage"
)

// A NewerCopy is a backup or a peer with committed entries that its cluster lacks. It proves that the
// cluster's machines were reverted to an earlier state.
type NewerCopy struct {
	Peer     string `json:"peer,omitempty"` // a node id; "" for a backup
	Backup   string `json:"backup,omitempty"`
	Location string `json:"location,omitempty"` // of the backup

	Index  uint64 `json:"index"`
	TimeMs int64  `json:"time_ms"`

	IsAccepted bool `json:"is_accepted,omitempty"` // an operator has accepted the loss
}

func (c NewerCopy) compare(other NewerCopy) int {
	return cmp.Or(cmp.Compare(c.TimeMs, other.TimeMs), cmp.Compare(c.Index, other.Index))
}

// Describe says what the cluster has lost.
func (c NewerCopy) Describe() string {
	source := "node " + c.Peer
	if c.Peer == "" {
		source = "the newer backup " + c.Backup
	}
	return fmt.Sprintf("%s has changes up to %s UTC that this cluster lacks", source, time.UnixMilli(c.TimeMs).UTC().Format(time.DateTime))
}

// NewerCopies has the newest NewerCopy of each peer, and the newest among the backups. It is copy on write.
//
// Invariant: With is monotonic, so members that exchange their lists in any order agree, and an accepted
// loss is never reported again. Like the Lineage, the list is in no backup, so a restore ends it.
type NewerCopies []NewerCopy

// ParseNewerCopies is the inverse of NewerCopies.Encode.
func ParseNewerCopies(text string) (copies NewerCopies, err error) {
	if text == "" {
		return nil, nil
	}
	if err := json.Unmarshal([]byte(text), &copies); err != nil {
		return nil, fmt.Errorf("%w: groups/0/newer-copies: %w; delete the file", storage.ErrCorrupt, err)
	}
	return copies, nil
}

// ReadNewerCopies returns the list of a data directory, which may be open.
func ReadNewerCopies(dir string) (NewerCopies, error) {
	text, err := storage.NewerCopiesOf(dir)
	if err != nil {
		return nil, err
	}
	return ParseNewerCopies(text)
}

// Encode returns the stored form.
func (l NewerCopies) Encode() string {
	text, _ := json.Marshal(l) // strings and numbers cannot fail
	return string(text)
}

// With returns the list after more copies were found.
func (l NewerCopies) With(found ...NewerCopy) NewerCopies {
	l = slices.Clone(l)
	for _, c := range found {
		at := slices.IndexFunc(l, func(known NewerCopy) bool { return known.Peer == c.Peer })
		switch {
		case at < 0:
			l = append(l, c)
		case c.compare(l[at]) > 0, c.compare(l[at]) == 0 && c.IsAccepted && !l[at].IsAccepted:
			l[at] = c
		}
	}
	slices.SortFunc(l, func(a, b NewerCopy) int { return cmp.Or(b.compare(a), cmp.Compare(a.Peer, b.Peer)) })
	return l
}

// WithAllAccepted returns the list after the decision AcceptLoss.
func (l NewerCopies) WithAllAccepted() NewerCopies {
	l = slices.Clone(l)
	for i := range l {
		l[i].IsAccepted = true
	}
	return l
}

// FindUnaccepted returns the newest copy whose loss waits for an operator, or nil.
func (l NewerCopies) FindUnaccepted() *NewerCopy {
	for _, c := range l {
		if !c.IsAccepted {
			return &c
		}
	}
	return nil
}

func acceptLoss(dir string) error {
	copies, err := ReadNewerCopies(dir)
	if err != nil {
		return err
	}
	return storage.SetNewerCopiesOf(dir, copies.WithAllAccepted().Encode())
}
