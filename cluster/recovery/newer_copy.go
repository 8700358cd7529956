package recovery

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/cluster/storage"
)

// A NewerCopy is a peer, a backup or a removal list with committed changes that its cluster lacks. A peer proves that
// the cluster's machines were reverted to an earlier state. The other two can also come from a clone.
type NewerCopy struct {
	Peer     string `json:"peer,omitempty"` // a node id; "" for a backup or a list
	Backup   string `json:"backup,omitempty"`
	Removals string `json:"removals,omitempty"` // names what a list has removed
	Location string `json:"location,omitempty"` // of the backup or the list

	Index  uint64 `json:"index"`
	TimeMs int64  `json:"time_ms"`

	IsAccepted bool `json:"is_accepted,omitempty"` // an operator has accepted the loss
}

func (c NewerCopy) compare(other NewerCopy) int {
	return cmp.Or(cmp.Compare(c.TimeMs, other.TimeMs), cmp.Compare(c.Index, other.Index))
}

// supersedes prefers the longer description among equals, because a node may have read only some of the lists.
func (c NewerCopy) supersedes(known NewerCopy) bool {
	if order := c.compare(known); order != 0 {
		return order > 0
	}
	if c.IsAccepted != known.IsAccepted {
		return c.IsAccepted
	}
	return cmp.Or(cmp.Compare(len(c.Removals), len(known.Removals)), cmp.Compare(c.Removals, known.Removals)) > 0
}

// Describe says what the cluster lacks.
func (c NewerCopy) Describe() string {
	if c.Removals != "" {
		return fmt.Sprintf("%s lists removals that this cluster lacks (%s)", c.Location, c.Removals)
	}
	source := "node " + c.Peer
	if c.Peer == "" {
		source = "the newer backup " + c.Backup
	}
	return fmt.Sprintf("%s has changes up to %s UTC that this cluster lacks", source, time.UnixMilli(c.TimeMs).UTC().Format(time.DateTime))
}

// NewerCopies has the newest NewerCopy of each peer, among the backups, and among the lists. It is copy on write.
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
		at := slices.IndexFunc(l, func(known NewerCopy) bool { return known.Peer == c.Peer && (known.Backup == "") == (c.Backup == "") })
		switch {
		case c.Peer+c.Backup+c.Removals == "": // a list, as a node of 0.19.0 passes it on
		case at < 0:
			l = append(l, c)
		case c.supersedes(l[at]):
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

// DescribeUnaccepted says what has happened, and what the cluster lacks.
func (l NewerCopies) DescribeUnaccepted() string {
	cause := "this machine was reverted, or a copy writes here: "
	var findings []string
	for _, c := range l {
		if c.IsAccepted {
			continue
		}
		if c.Peer != "" {
			cause = "the cluster was reverted to an earlier state: "
		}
		findings = append(findings, c.Describe())
	}
	return cause + strings.Join(findings, ", and ")
}

func acceptLoss(dir string) error {
	copies, err := ReadNewerCopies(dir)
	if err != nil {
		return err
	}
	return storage.SetNewerCopiesOf(dir, copies.WithAllAccepted().Encode())
}
