package quorum

import (
	"strings"
	"testing"
)

func TestTolerance(t *testing.T) {
	for _, c := range []struct {
		voters string // a capital letter is a voter that is up
		cuts   string // the first of each pair cannot reach the second
		want   int
	}{
		{"", "", -1}, {"A", "", 0}, {"a", "", -1}, {"AB", "", 0}, {"ABC", "", 1}, {"ABc", "", 0}, {"Abc", "", -1},
		{"ABCD", "", 1}, {"ABCDE", "", 2}, {"ABCDe", "", 1}, {"ABCDEFGHIJKLMNO", "", 7},
		{"ABC", "BC", 0},
		{"ABC", "AB BC CA", -1},
		{"ABC", "AX", 1},               // X is no voter
		{"ABCDe", "Ae", 1},             // e is down anyway
		{"ABCDE", "DE", 1},             // the third survivor may lack the newest entry
		{"ABCDE", "DB DC EB EC DE", 0}, // D and E reach only A
	} {
		var voters []Voter
		for _, id := range strings.Split(c.voters, "") {
			voter := Voter{ID: id, IsUp: id == strings.ToUpper(id)}
			for cut := range strings.FieldsSeq(c.cuts) {
				if cut[:1] == id {
					voter.CannotReach = append(voter.CannotReach, cut[1:])
				}
			}
			voters = append(voters, voter)
		}
		if got := Tolerance(voters); got != c.want {
			t.Errorf("%s with the cuts %q: got %d, want %d", c.voters, c.cuts, got, c.want)
		}
	}
}
