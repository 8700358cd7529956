package fsm

import "testing"

func TestLowDiskAllowsEndingAccessButNotGrantingIt(t *testing.T) {
	h := newHarness(t)
	for name, test := range map[string]struct {
		command Command
		want    bool
	}{
		"suspend an agent":   {PutAgent{ID: "a", Name: "A", Suspended: new(true)}, true},
		"sign an agent out":  {SignOut{ID: "a"}, true},
		"revoke a token":     {DeleteToken{ID: "t"}, true},
		"rotate a token":     {ExchangeToken{ID: "t"}, true},
		"reinstate an agent": {PutAgent{ID: "a", Name: "A", Suspended: new(false)}, false},
		"edit an agent":      {PutAgent{ID: "a", Name: "A"}, false},
	} {
		if got := IsAllowedOnLowDisk(h.item(test.command)); got != test.want {
			t.Errorf("%s: allowed is %t, want %t", name, got, test.want)
		}
	}
}
