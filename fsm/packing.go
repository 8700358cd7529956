package fsm

import (
	"encoding/binary"
	"math/bits"
	"strings"

	"github.com/rondohq/rondo/fsm/btree"
)

// A packing says how the keys of a tree are packed: as numbers or as texts, which
// sort as the keys do. There are only these two kinds, so that the B-tree is compiled
// for two. Pages of numbers have no pointers: the garbage collector does not read them.
type packing[K, P any] struct {
	order *btree.Order[P]
	pack  func(K) P
}

// An indexPacking can be undone: an index yields its keys, and a table only its rows.
type indexPacking[K, P any] struct {
	packing[K, P]
	unpack func(P) K
}

// numbers are a key without text.
type numbers struct{ a, b, c uint64 }

// texts are a key with a text of any length.
type texts struct {
	head uint64
	text string
	tail uint64
}

var (
	numbersOrder = &btree.Order[numbers]{Find: findNumbers, Before: numbers.before}
	textsOrder   = &btree.Order[texts]{Find: findTexts, Before: texts.before}
)

func packNumbers[K any](pack func(K) numbers, unpack func(numbers) K) indexPacking[K, numbers] {
	return indexPacking[K, numbers]{packing[K, numbers]{numbersOrder, pack}, unpack}
}

func packTexts[K any](pack func(K) texts, unpack func(texts) K) indexPacking[K, texts] {
	return indexPacking[K, texts]{packing[K, texts]{textsOrder, pack}, unpack}
}

func (n numbers) before(other numbers) bool {
	if n.a != other.a {
		return n.a < other.a
	}
	if n.b != other.b {
		return n.b < other.b
	}
	return n.c < other.c
}

func (t texts) before(other texts) bool {
	if t.head != other.head {
		return t.head < other.head
	}
	if order := strings.Compare(t.text, other.text); order != 0 {
		return order < 0
	}
	return t.tail < other.tail
}

// precedes is before as 1 or 0, without a jump that the processor would have to guess.
func (n *numbers) precedes(other numbers) int {
	_, borrow := bits.Sub64(n.c, other.c, 0)
	_, borrow = bits.Sub64(n.b, other.b, borrow)
	_, borrow = bits.Sub64(n.a, other.a, borrow)
	return int(borrow)
}

// findNumbers returns the place of the first key that is not before the one sought. It and
// findTexts are what a tree does most, so they are no generic function.
//
// A page is seldom in the processor's cache. A binary search would wait for one part of it after
// the other; these count what stands before the key, so that all parts are fetched at once. First
// the last key of each four is looked at, then the others of the four where the key belongs.
func findNumbers(keys []numbers, key numbers) (at int, found bool) {
	const stride = 4
	if end := len(keys); end > 0 && keys[end-1].before(key) {
		return end, false // handles and times rise, so most new keys come last
	}
	for i := stride - 1; i < len(keys); i += stride {
		at += stride * keys[i].precedes(key)
	}
	for i, end := at, min(at+stride-1, len(keys)); i < end; i++ {
		at += keys[i].precedes(key)
	}
	return at, at < len(keys) && keys[at] == key
}

// findTexts is findNumbers for texts. It counts by the heads, and searches among the keys with an
// equal one.
func findTexts(keys []texts, key texts) (at int, found bool) {
	end := 0
	for i := range keys {
		_, lower := bits.Sub64(keys[i].head, key.head, 0)
		_, higher := bits.Sub64(key.head, keys[i].head, 0)
		at, end = at+int(lower), end+1-int(higher)
	}
	for at < end {
		if middle := int(uint(at+end) >> 1); keys[middle].before(key) {
			at = middle + 1
		} else {
			end = middle
		}
	}
	return at, at < len(keys) && keys[at] == key
}

// Two numbers of 32 bits or less share one of 64.

func pairOf(high, low uint32) uint64        { return uint64(high)<<32 | uint64(low) }
func highOf[N ~uint32 | ~uint8](n uint64) N { return N(n >> 32) }
func lowOf[N ~uint32 | ~uint8](n uint64) N  { return N(n) }

// prefixOf returns the first eight bytes of a text as a number that sorts as they do. As the head
// of a key it decides most comparisons without a look at the text, which is seldom in the
// processor's cache.
func prefixOf(text string) uint64 {
	var first [8]byte
	copy(first[:], text)
	return binary.BigEndian.Uint64(first[:])
}

// kindAndPrefix is the head of a key that sorts by its kind first, and kindIn returns that.
func kindAndPrefix(kind uint8, text string) uint64 { return uint64(kind)<<56 | prefixOf(text)>>8 }
func kindIn(head uint64) uint8                     { return uint8(head >> 56) }

// packMs packs a time so that negative ones come first.
func packMs(ms int64) uint64       { return uint64(ms) ^ 1<<63 }
func unpackMs(packed uint64) int64 { return int64(packed ^ 1<<63) }

func packHash(h KeyHash) (high, low uint64) {
	return binary.BigEndian.Uint64(h[:8]), binary.BigEndian.Uint64(h[8:])
}

func unpackHash(high, low uint64) (h KeyHash) {
	binary.BigEndian.PutUint64(h[:8], high)
	binary.BigEndian.PutUint64(h[8:], low)
	return h
}

// A key that does not fit otherwise is packed as one text: its numbers with the
// high byte first, and each of its texts by appendText.

// appendText appends a text that something follows. Zeros end it, so that it sorts
// before all that begin with it; a zero in it becomes 0 1.
func appendText(to []byte, text string) []byte {
	for {
		before, after, zero := strings.Cut(text, "\x00")
		to = append(to, before...)
		if !zero {
			return append(to, 0, 0)
		}
		to = append(to, 0, 1)
		text = after
	}
}

// cutText returns the text that appendText has put first, and what follows it.
func cutText(packed string) (text, rest string) {
	for {
		before, after, _ := strings.Cut(packed, "\x00")
		text += before
		if after[0] == 0 {
			return text, after[1:]
		}
		text += "\x00"
		packed = after[1:]
	}
}

// uint32Of and uint64Of read numbers in a packed text.

func uint32Of(packed string) uint32 { return binary.BigEndian.Uint32([]byte(packed[:4])) }
func uint64Of(packed string) uint64 { return binary.BigEndian.Uint64([]byte(packed[:8])) }
