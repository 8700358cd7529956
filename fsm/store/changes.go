package store

import "sort"

// TimeOfSeq returns when item seq was applied. If the item has no retained record, it returns the
// time of the next item that has one.
func (r *Records) TimeOfSeq(seq uint64) (ms int64) {
	var buffer []byte
	next := sort.Search(r.SegmentCount(), func(i int) bool {
		oldest, _, err := UnpackRecord(r.RetainedSegment(uint64(i)).readBlock(0, &buffer))
		return err != nil || oldest.Seq > seq
	})
	for _, rec := range unpackRecordsBefore(RecordID{}, r.RetainedSegment(uint64(max(next, 1)-1)).ReadAll(&buffer)) {
		if ms = rec.TimeMs; rec.Seq >= seq {
			break
		}
	}
	return ms
}

// ChangedSince reports whether the item numbered revision was applied after the entry at index.
// It reports true if the records of that time have been deleted. Revision 0 asks whether
// anything changed at all. It reads two records.
func (r *Records) ChangedSince(revision, index uint64) bool {
	oldest, ok := First(r.From(RecordID{}))
	if !ok {
		return r.Deleted.Last.Index > index
	}
	if oldest.ID.Index > index+1 {
		return true
	}
	// Every change of a revision emits a record, and both item numbers and record ids increase
	// with the entry index.
	next, ok := First(r.From(RecordID{Index: index + 1}))
	return ok && (revision == 0 || next.Seq <= revision)
}
