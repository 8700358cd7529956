package store

import (
	"strings"

	"github.com/rondohq/rondo/fsm/btree"
)

// textCompactor stores the texts of an index leaf in one string.
var textCompactor = &btree.Compactor[TextKey, struct{}]{
	Loose: func(struct{}) bool { return true },
	Compact: func(keys []TextKey, _ []struct{}) {
		size := 0
		for i := range keys {
			size += len(keys[i].text)
		}
		var all strings.Builder
		all.Grow(size)
		for i := range keys {
			keys[i].text = appendCopy(&all, keys[i].text)
		}
	},
}

// rowCompactor stores the packed rows of a table leaf in one string, and their headers in one
// slice.
var rowCompactor = &btree.Compactor[NumberKey, any]{
	Loose: func(row any) bool {
		_, packed := row.(*PackedRow)
		return packed
	},
	Compact: func(_ []NumberKey, rows []any) {
		n, size := 0, 0
		for _, row := range rows {
			if packed, is := row.(*PackedRow); is {
				n, size = n+1, size+len(*packed)
			}
		}
		var all strings.Builder
		all.Grow(size)
		headers := make([]PackedRow, 0, n)
		for i, row := range rows {
			if packed, is := row.(*PackedRow); is {
				headers = append(headers, PackedRow(appendCopy(&all, string(*packed))))
				rows[i] = &headers[len(headers)-1]
			}
		}
	},
}

// appendCopy adds text to all, which must have room for it, and returns the copy.
func appendCopy(all *strings.Builder, text string) string {
	from := all.Len()
	all.WriteString(text)
	return all.String()[from:]
}
