package fsm

import (
	"iter"

	"github.com/rondohq/rondo/fsm/btree"
)

// A packedRow is a row in its snapshot encoding. It takes a third of the memory and has no
// pointers for the garbage collector to follow, but each read costs a few microseconds. It suits
// numerous, rarely read rows.
type packedRow string

// newPackedTable returns a table that stores a row in encoded form if rests reports true for it.
func newPackedTable[V any, K comparable](p indexPacking[K, numbers], rests func(*V) bool) Table[K, V] {
	return &table[K, V, numbers]{btree.Compacted(btree.NewPacked(p.order,
		func(i item[K, V]) (numbers, any) {
			switch {
			case i.row == nil && i.packed != "": // see packOld
			case i.row == nil || !rests(i.row):
				if i.packed != "" { // see restore
					kept := *i.row
					return p.pack(i.key), &kept
				}
				return p.pack(i.key), i.row
			case i.packed == "":
				i.packed = packedRow(encode(i.row))
			}
			return p.pack(i.key), new(i.packed)
		},
		func(key numbers, row any) item[K, V] {
			if packed, ok := row.(*packedRow); ok {
				return item[K, V]{key: p.unpack(key), packed: *packed}
			}
			return item[K, V]{key: p.unpack(key), row: row.(*V)}
		}), rowCompactor)}
}

// A writtenRow is a decoded row together with its encoding.
type writtenRow[V any] struct {
	row     V
	written packedRow
}

func (t *table[K, V, P]) restore(rows []writtenRow[V], key func(*V) K) {
	t.rows.Gather(true)
	for i := range rows {
		r := &rows[i]
		t.rows.Set(item[K, V]{key: key(&r.row), row: &r.row, packed: r.written})
	}
	t.rows.Gather(false)
}

// nearestConversation returns the first handle >= handle or, if falling, the last one <= handle.
func nearestConversation(t Conversations, handle ConversationHandle, falling bool) (ConversationHandle, bool) {
	rows, from := conversationRows(t), conversationItem{key: handle}
	if !falling {
		found, ok := rows.Next(from)
		return found.key, ok
	}
	found, ok := first(func(yield func(conversationItem) bool) { rows.Descend(from, yield) })
	return found.key, ok
}

// value returns the item's row, decoding it if necessary, or nil for an empty item.
func (i item[K, V]) value() *V {
	if i.packed == "" || i.row != nil {
		return i.row
	}
	row := new(V)
	return must(row, decode([]byte(i.packed), row)) // cannot fail: this process encoded it
}

func (t *table[K, V, P]) written() iter.Seq[any] {
	return func(yield func(any) bool) {
		t.rows.Scan(func(i item[K, V]) bool {
			if i.packed != "" {
				return yield(i.packed)
			}
			return yield(i.row)
		})
	}
}

// Closed conversations are always packed. Assigned ones and contacts are packed as new rows of
// their table leave them recentHandles behind, until they next change: a cluster whose clients
// never close conversations would otherwise spend most of its memory on them.
const recentHandles = 1 << 17

func isOld(c *Conversation, newest ConversationHandle) bool {
	return c.Handle+recentHandles <= newest && isAssigned(c)
}

func isAssigned(c *Conversation) bool { return c.Assignment.Assignee != 0 }

type conversationItem = item[ConversationHandle, Conversation]

func conversationRows(t Conversations) *btree.Packed[conversationItem, numbers, any] {
	return &t.Named.(*named[ConversationID, ConversationHandle, Conversation]).rows
}

// packOld packs the rows that became old when newest was added, if rests reports true for them.
// It looks at a few, because other tables take handles too.
func packOld[ID ~string, H numberKey, V any](t Named[ID, H, V], newest H, rests func(*V) bool) {
	if newest <= recentHandles {
		return
	}
	rows := &t.(*named[ID, H, V]).rows
	var found [4]item[H, V]
	n := 0
	rows.Descend(item[H, V]{key: newest - recentHandles}, func(i item[H, V]) bool {
		found[n], n = i, n+1
		return n < len(found)
	})
	for _, i := range found {
		if i.row != nil && rests(i.row) {
			rows.Set(item[H, V]{key: i.key, packed: packedRow(encode(i.row))})
		}
	}
}

// packRestored is packOld for rows that were just read from a snapshot.
func packRestored(t Conversations, restored []writtenRow[Conversation], newest ConversationHandle) {
	rows := conversationRows(t)
	rows.Gather(true)
	for i := range restored {
		if r := &restored[i]; r.row.Status != StatusClosed && isOld(&r.row, newest) {
			rows.Set(conversationItem{key: r.row.Handle, packed: r.written})
		}
	}
	rows.Gather(false)
}

// An unpacker decodes conversations one at a time, reusing its memory.
type unpacker struct {
	row  Conversation
	text []byte
}

// find returns a conversation, or nil. The result is valid until the next call.
func (u *unpacker) find(t Conversations, handle ConversationHandle) *Conversation {
	found, _ := conversationRows(t).Get(conversationItem{key: handle})
	if found.packed == "" {
		return found.row
	}
	u.row, u.text = Conversation{}, append(u.text[:0], found.packed...)
	return must(&u.row, decode(u.text, &u.row)) // cannot fail: this process encoded it
}
