package report

import "testing"

func TestListsKeepTheirOrderAcrossPieces(t *testing.T) {
	const n, dropped = 5*piece + 7, piece + 3
	var list []int
	for i := range n {
		list = appendOne(list, i)
	}
	if list = dropFirst(list, dropped); len(list) != n-dropped || cap(list) != len(list) {
		t.Fatalf("%d elements are left, with room for %d", len(list), cap(list))
	}
	for i, got := range list {
		if got != dropped+i {
			t.Fatalf("element %d is %d", i, got)
		}
	}
}
