package main

import (
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/domains"
)

func TestRefreshKeepsEarlierLevels(t *testing.T) {
	versions := [][]string{{"a.com", "b.com"}, {"b.com", "c.com"}, {"a.com", "c.com"}}
	var list domains.List
	for i, names := range versions {
		level := domains.FirstLevel + uint32(i)
		list = refreshList(refreshList(list, []string{"draft.com"}, level), names, level)
	}
	for i, names := range versions {
		if got := slices.Collect(list.NamesAt(domains.FirstLevel + uint32(i))); !slices.Equal(got, names) {
			t.Errorf("level %d has %v, want %v", domains.FirstLevel+uint32(i), got, names)
		}
	}
	if got := refreshList("", []string{"*.xn--mnchen-3ya.de", "com", "A.com"}, domains.FirstLevel); got != "*.münchen.de\na.com\n" {
		t.Errorf("got %q", got)
	}
}
