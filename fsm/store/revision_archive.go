package store

import (
	"iter"
	"math"
	"slices"
)

// A revision beyond MaxRevisions may still explain a retained event. It is then archived instead
// of deleted, and stays until retention deletes the event that displaced it. Every event that
// depends on the revision is older than that one.
//
// An archived revision stores only what differs from its successor, so one new member of a large
// team costs a few bytes. The archive counts towards Settings.RecordBytes.

// maxSplices limits the archived revisions in a row that depend on their successors, and so the
// cost of reading one.
const maxSplices = 32

// archivedRowBytes is about what an archived row costs besides its lists.
const archivedRowBytes = 128

// An ArchiveInfo describes how an archived revision is stored.
type ArchiveInfo struct {
	Until RecordID       `cbor:"1,keyasint,omitzero" since:"6"`  // the event that displaced the revision
	Depth uint8          `cbor:"2,keyasint,omitempty" since:"6"` // place in a run of spliced revisions; 0: stored in full
	Row   SharedListEnds `cbor:"3,keyasint,omitzero" since:"6"`
	Seats SharedListEnds `cbor:"4,keyasint,omitzero" since:"6"`
	Ring  SharedListEnds `cbor:"5,keyasint,omitzero" since:"6"`
}

// A SharedListEnds is the number of elements at each end of a list that are taken from the successor.
type SharedListEnds struct {
	Head uint32 `cbor:"1,keyasint,omitempty" since:"6"`
	Tail uint32 `cbor:"2,keyasint,omitempty" since:"6"`
}

// trimSharedEnds returns list without the head and the tail that it shares with next.
func trimSharedEnds[S ~[]E, E comparable](list, next S) (middle S, at SharedListEnds) {
	head, tail, limit := 0, 0, min(len(list), len(next))
	for head < limit && list[head] == next[head] {
		head++
	}
	for head+tail < limit && list[len(list)-1-tail] == next[len(next)-1-tail] {
		tail++
	}
	return append(S(nil), list[head:len(list)-tail]...), SharedListEnds{uint32(head), uint32(tail)}
}

// restoreSharedEnds is the inverse of trimSharedEnds.
func restoreSharedEnds[S ~[]E, E any](middle, next S, at SharedListEnds) S {
	return slices.Concat(next[:at.Head], middle, next[len(next)-int(at.Tail):])
}

func (r *Revision) isArchived() bool { return r != nil && !r.Archived.Until.IsZero() }

// archivedBytes returns what the revision adds to the size of the event history.
func (r *Revision) archivedBytes() int {
	if !r.isArchived() {
		return 0
	}
	return archivedRowBytes + len(r.Row) + len(r.Middle) + 4*(len(r.Seats)+len(r.Ring))
}

// AffectsRouting reports whether decisions depend on the revisions of a kind of resource.
func AffectsRouting(kind ResourceKind) bool {
	return slices.Contains([]ResourceKind{ResourceAgent, ResourceGroup, ResourceTeam, ResourceInbox, ResourceRule, ResourceSchedule}, kind)
}

// archive archives old, whose successor is next, until the given event is deleted.
func (t Revisions) archive(old, next Revision, until RecordID) {
	before, _ := t.storedAt(ResourceRef{old.Kind, old.Handle}, old.Revision-1)
	old.Archived = ArchiveInfo{Until: until, Depth: (before.Archived.Depth + 1) % maxSplices}
	if old.Archived.Depth != 0 {
		old.Middle, old.Archived.Row = trimSharedEnds([]byte(old.Row), next.Row)
		old.Seats, old.Archived.Seats = trimSharedEnds(old.Seats, next.Seats)
		old.Ring, old.Archived.Ring = trimSharedEnds(old.Ring, next.Ring)
		old.Row = Encode(nil)
	}
	t.restore(old)
}

// expandRevision returns a stored revision with everything that it shares with its successors.
func (t Revisions) expandRevision(r Revision) Revision {
	var next Revision
	if r.Archived.Depth != 0 {
		next, _ = First(t.From(revisionKey{r.Kind, r.Handle, r.Revision + 1}))
		next = t.expandRevision(next)
	}
	return r.expandFrom(next)
}

// newestFirst yields all revisions of a resource, including the archived ones.
func (t Revisions) newestFirst(resource ResourceRef) iter.Seq[Revision] {
	return func(yield func(Revision) bool) {
		var expanded Revision
		for row := range t.Descend(revisionKey{resource.Kind, resource.Handle, math.MaxUint64}) {
			if row.Kind != resource.Kind || row.Handle != resource.Handle {
				return
			}
			expanded = row.expandFrom(expanded)
			if !yield(expanded) {
				return
			}
		}
	}
}

// expandFrom is expandRevision for a caller that has the expanded successor.
func (r Revision) expandFrom(next Revision) Revision {
	if at := r.Archived; at.Depth != 0 {
		r.Row = restoreSharedEnds(r.Middle, next.Row, at.Row)
		r.Seats, r.Ring = restoreSharedEnds(r.Seats, next.Seats, at.Seats), restoreSharedEnds(r.Ring, next.Ring, at.Ring)
	}
	r.Archived, r.Middle = ArchiveInfo{}, nil
	return r
}

// DeleteThrough deletes the archived revisions that only the records up to last depend on.
func (t Revisions) DeleteThrough(last RecordID) {
	for {
		oldest, ok := First(t.expiry.All())
		if !ok || oldest.until.Compare(last) > 0 {
			return
		}
		t.expiry.Remove(oldest.until)
		*t.Bytes -= t.Remove(oldest.key).archivedBytes()
	}
}
