package fsm

import "iter"

// Back yields the records before id, newest first. The zero id starts at the newest record. It
// decodes one block of records at a time.
func (r *Records) Back(id RecordID) iter.Seq[Record] {
	return func(yield func(Record) bool) {
		var buffer []byte
		for i := len(r.full); i >= 0; i-- {
			s := r.kept(uint64(i))
			last := s.blockCount() - 1
			if !id.IsZero() {
				if s.first.Compare(id) >= 0 {
					continue
				}
				last = min(last, s.blockOf(id))
			}
			for k := last; k >= 0; k-- {
				list := unpackUntil(id, s.block(k, &buffer))
				for n := len(list) - 1; n >= 0; n-- {
					complete(r, &list[n])
					if list[n].ID.Compare(r.forgotten.Last) <= 0 || !yield(list[n]) {
						return
					}
				}
			}
		}
	}
}

// unpackUntil decodes the records in data that precede id, or all of them for the zero id.
func unpackUntil(id RecordID, data []byte) []Record {
	var list []Record
	for len(data) > 0 {
		rec, n, err := unpack(data)
		if err != nil || !id.IsZero() && rec.ID.Compare(id) >= 0 {
			break
		}
		list, data = append(list, rec), data[n:]
	}
	return list
}
