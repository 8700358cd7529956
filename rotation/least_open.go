package rotation

// LeastOpen picks the eligible seat with the fewest open conversations, as reported by open.
// Ties go to the first seat after the cursor, so agents with equal load take turns.
//
// It calls open for each eligible seat, stopping early at a count of zero, and then walks the
// seats between the cursor and the pick.
func LeastOpen(ring Ring, cursor Key, open func(agent uint32) uint32) Turn {
	var best Key
	lowest, found := uint32(0), false
	for key := range ring.Eligible(cursor) {
		n := open(key.Agent)
		if found && n >= lowest {
			continue
		}
		best, lowest, found = key, n, true
		if lowest == 0 {
			break
		}
	}
	if !found {
		return skipAllSeats(ring, cursor)
	}
	return Reach(ring, cursor, best)
}
