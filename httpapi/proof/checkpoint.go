package proof

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"math/bits"
	"slices"
	"strings"
	"time"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"
)

// A Tree is an RFC 6962 Merkle tree over the leaves of consecutive events. It holds only the hashes
// that appending needs, so it takes no memory per event.
type Tree struct {
	First    uint64      // the number of the first event
	Size     uint64      // how many events there are
	Subtrees []tlog.Hash // the roots of the complete subtrees, largest first: one for each bit set in Size
}

// Last returns the number of the last event.
func (t *Tree) Last() uint64 { return t.First + t.Size - 1 }

// Append adds the next event, given the tlog.RecordHash of its leaf.
func (t *Tree) Append(hash tlog.Hash) {
	for size := t.Size; size&1 == 1; size >>= 1 {
		last := len(t.Subtrees) - 1
		hash, t.Subtrees = tlog.NodeHash(t.Subtrees[last], hash), t.Subtrees[:last]
	}
	t.Size, t.Subtrees = t.Size+1, append(t.Subtrees, hash)
}

// Root returns the tree's hash.
func (t *Tree) Root() tlog.Hash {
	if len(t.Subtrees) == 0 {
		return sha256.Sum256(nil)
	}
	root := t.Subtrees[len(t.Subtrees)-1]
	for _, left := range slices.Backward(t.Subtrees[:len(t.Subtrees)-1]) {
		root = tlog.NodeHash(left, root)
	}
	return root
}

// A Checkpoint is a cluster's statement of its history. Its text is a C2SP tlog-checkpoint with four
// extension lines.
type Checkpoint struct {
	Tree
	Origin string    // the name of the signing key
	Source string    // the cluster, as in its events; a restore changes it
	Time   time.Time // by the cluster's clock
}

const (
	checkpointHead = "%s\n%d\n%s\nfirst %d\nsource %s\ntime %s\n"
	timeLayout     = "2006-01-02T15:04:05.000Z"
)

func (c *Checkpoint) text() string {
	subtrees := []string{"subtrees"}
	for _, hash := range c.Subtrees {
		subtrees = append(subtrees, hash.String())
	}
	return fmt.Sprintf(checkpointHead, c.Origin, c.Size, c.Root(), c.First, c.Source, c.Time.UTC().Format(timeLayout)) + strings.Join(subtrees, " ") + "\n"
}

// Sign returns the checkpoint as a signed note.
func (c *Checkpoint) Sign(signer note.Signer) (string, error) {
	signed, err := note.Sign(&note.Note{Text: c.text()}, signer)
	return string(signed), err
}

var errNotCheckpoint = errors.New("it is not a checkpoint")

// ParseCheckpoint reads a signed note without checking its signature.
func ParseCheckpoint(signed string) (c Checkpoint, err error) {
	text, _, _ := strings.Cut(signed, "\n\n")
	head, subtrees, _ := strings.Cut(text, "\nsubtrees")
	var root, at string
	if _, err := fmt.Sscanf(head+"\n", checkpointHead, &c.Origin, &c.Size, &root, &c.First, &c.Source, &at); err != nil {
		return c, errNotCheckpoint
	}
	c.Time, _ = time.Parse(timeLayout, at) // any malformed part fails the comparison below
	for written := range strings.FieldsSeq(subtrees) {
		hash, _ := tlog.ParseHash(written)
		c.Subtrees = append(c.Subtrees, hash)
	}
	if c.First == 0 || c.Size == 0 || len(c.Subtrees) != bits.OnesCount64(c.Size) || c.text() != text+"\n" {
		return c, errNotCheckpoint
	}
	return c, nil
}
