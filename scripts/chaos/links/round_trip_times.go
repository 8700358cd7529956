package links

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// RoundTripTimes are the round-trip times between regions, indexed [from][to].
type RoundTripTimes [][]time.Duration

// maxRTT is the maximum round-trip time. For comparison, a satellite link has 600 ms.
const maxRTT = 2 * time.Second

// ParseRoundTripTimes parses comma-separated milliseconds: one value for all pairs of regions, or one
// per pair in the order of RegionPairs.
func ParseRoundTripTimes(regions int, list string) (RoundTripTimes, error) {
	pairs := RegionPairs(regions)
	fields := strings.Split(list, ",")
	if len(fields) != 1 && len(fields) != len(pairs) {
		return nil, fmt.Errorf("got %d round-trip times for %d regions: give one value for all pairs, or %d values, for the pairs %s", len(fields), regions, len(pairs), formatPairs(pairs))
	}
	d := make(RoundTripTimes, regions)
	for at := range d {
		d[at] = make([]time.Duration, regions)
	}
	for i, pair := range pairs {
		field := fields[min(i, len(fields)-1)]
		ms, err := strconv.ParseFloat(field, 64)
		rtt := time.Duration(ms * float64(time.Millisecond))
		if err != nil || !(rtt > 0 && rtt <= maxRTT) {
			return nil, fmt.Errorf("%q is not a valid round-trip time: give milliseconds, above 0 and up to %d", field, maxRTT.Milliseconds())
		}
		d[pair[0]][pair[1]], d[pair[1]][pair[0]] = rtt, rtt
	}
	return d, nil
}

// RegionPairs returns all pairs of regions, numbered from 0: first neighbours, then pairs with one
// region between them, and so on. For three regions: 0-1, 1-2 and 0-2.
func RegionPairs(regions int) [][2]int {
	var pairs [][2]int
	for apart := 1; apart < regions; apart++ {
		for from := range regions - apart {
			pairs = append(pairs, [2]int{from, from + apart})
		}
	}
	return pairs
}

// formatPairs formats pairs with regions numbered from 1.
func formatPairs(pairs [][2]int) string {
	var words []string
	for _, pair := range pairs {
		words = append(words, fmt.Sprintf("%d-%d", pair[0]+1, pair[1]+1))
	}
	return strings.Join(words, ", ")
}
