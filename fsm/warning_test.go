package fsm

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// TestWarningsHaveRows: each bit has its row, at its place, with a name and a sentence.
func TestWarningsHaveRows(t *testing.T) {
	bit := store.Warnings(1)
	for _, row := range store.WarningTable {
		if row.Bit != bit || row.Name == "" || row.Sentence == "" {
			t.Errorf("the row of bit %b is %+v", bit, row)
		}
		bit <<= 1
	}
	if bit != store.WarningEnd {
		t.Errorf("there are rows below bit %b, and warnings below %b: give each a row", bit, store.WarningEnd)
	}
}
