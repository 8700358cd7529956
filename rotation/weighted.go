package rotation

import (
	"cmp"
	"slices"
)

// MaxWeight is the maximum weight of a seat. It bounds the number of slots in a lap.
const MaxWeight = 100

// A Slot is one of a seat's turns in a lap: number N, from 0, out of Of, the seat's weight at
// the time. The zero Slot is the only turn of a seat with weight 1.
type Slot struct{ N, Of uint32 }

// Weighted picks the eligible seat whose slot follows the last turn, which is given by cursor
// and slot. A seat of weight w has w evenly spaced slots in each lap, so the turns of heavy
// seats are interleaved with the others. Seats of equal weight follow key order. If all weights
// are equal, the result is that of RoundRobin.
//
// Invariant: while the set of eligible seats is unchanged, in any sequence of as many turns as
// the sum of their weights, each seat gets exactly its weight. As in RoundRobin, the cursor is a
// key, so members joining and leaving do not move it.
//
// Every call visits every seat of the ring.
func Weighted(ring Ring, cursor Key, slot Slot) Turn {
	seats := slices.Collect(ring.After(Key{}))
	lap := newLap(seats, cursor, slot)
	var best candidate
	found := false
	for i, seat := range seats {
		if seat.Verdict != Eligible {
			continue
		}
		if c := lap.nextCandidate(i, weightOf(seat)); !found || c.less(best) {
			best, found = c, true
		}
	}
	if !found {
		return skipAllSeats(ring, cursor)
	}

	var passed []candidate
	for i, seat := range seats {
		if seat.Verdict == Eligible {
			continue
		}
		if c := lap.nextCandidate(i, weightOf(seat)); c.less(best) {
			passed = append(passed, c)
		}
	}
	slices.SortFunc(passed, candidate.compare)
	var tally skipCounter
	for _, c := range passed {
		tally.addSkipped(seats[c.seat])
	}
	turn := tally.turn()
	turn.Next, turn.Slot, turn.Found = seats[best.seat].Key, best.slot, true
	return turn
}

// WeightedBefore returns the seats that Weighted passes if it picks next, in key order. Unlike
// Turn.Passed, the list has no limit.
func WeightedBefore(ring Ring, cursor Key, slot Slot, next Key) (passed []Seat) {
	seats := slices.Collect(ring.After(Key{}))
	lap := newLap(seats, cursor, slot)
	at, found := slices.BinarySearchFunc(seats, next, func(s Seat, k Key) int { return s.Compare(k) })
	if !found {
		return nil
	}
	picked := lap.nextCandidate(at, weightOf(seats[at]))
	for i, seat := range seats {
		if lap.nextCandidate(i, weightOf(seat)).less(picked) {
			passed = append(passed, seat)
		}
	}
	return passed
}

func weightOf(seat Seat) uint32 { return max(seat.Weight, 1) }

// A lap defines the order of slots. Slot n of the ith seat, with weight w, is at the fraction (n
// + (i + 1/2)/size) / w of the lap.
type lap struct {
	size      uint64
	beyond    fraction // position of the last turn
	last      int      // index of the seat that took the last turn, or of its successor if it has left
	started   bool     // a turn has been taken
	stillHere bool     // the seat that took the last turn is still in the ring
}

// A fraction is a position in a lap. Both terms stay below 2^20.
type fraction struct{ n, of uint64 }

func (f fraction) compare(other fraction) int { return cmp.Compare(f.n*other.of, other.n*f.of) }

func newLap(seats []Seat, cursor Key, slot Slot) lap {
	l := lap{size: uint64(len(seats)), started: cursor != Key{}}
	l.last, l.stillHere = slices.BinarySearchFunc(seats, cursor, func(s Seat, k Key) int { return s.Compare(k) })
	position := uint64(2 * l.last) // between two seats
	if l.stillHere {
		position++
	}
	l.beyond = fraction{2*l.size*uint64(slot.N) + position, 2 * l.size * uint64(max(slot.Of, 1))}
	return l
}

func (l lap) positionOf(seat int, s Slot) fraction {
	return fraction{2*l.size*uint64(s.N) + uint64(2*seat+1), 2 * l.size * uint64(s.Of)}
}

// A candidate is the next slot of a seat.
type candidate struct {
	again bool // the slot is in the next lap
	at    fraction
	seat  int
	slot  Slot
}

func (c candidate) compare(other candidate) int {
	if c.again != other.again {
		if other.again {
			return -1
		}
		return 1
	}
	return cmp.Or(c.at.compare(other.at), cmp.Compare(c.seat, other.seat))
}

func (c candidate) less(other candidate) bool { return c.compare(other) < 0 }

// nextCandidate returns the first slot of a seat after the last turn.
func (l lap) nextCandidate(seat int, weight uint32) candidate {
	s := Slot{Of: weight}
	if l.started {
		// Start from an underestimate of how many of the seat's slots precede the last turn.
		before := l.beyond.n * uint64(weight) / l.beyond.of
		s.N = uint32(max(before, 1) - 1)
		for s.N < weight && !l.isAfterLastTurn(seat, s) {
			s.N++
		}
		if s.N == weight {
			s.N = 0
			return candidate{true, l.positionOf(seat, s), seat, s}
		}
	}
	return candidate{false, l.positionOf(seat, s), seat, s}
}

// isAfterLastTurn reports whether a slot comes after the last turn. Slots at the same position are
// ordered by key.
func (l lap) isAfterLastTurn(seat int, s Slot) bool {
	if c := l.positionOf(seat, s).compare(l.beyond); c != 0 {
		return c > 0
	}
	return seat > l.last || seat == l.last && !l.stillHere
}
