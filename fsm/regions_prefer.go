package fsm

import (
	"fmt"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// MaxPreferredRegions limits the preferred regions. It exceeds the number of nodes in a cluster.
const MaxPreferredRegions = 16

// PreferRegions sets the regions in which the leader should run.
//
// The leader reads the setting and transfers leadership accordingly. It does not affect Apply.
type PreferRegions struct {
	// The regions, most preferred first, as named in the nodes' `region` setting. At most 16. If
	// empty, the leader can run in any region.
	Regions []string `json:"preferred" cbor:"1,keyasint,omitempty"`
}

// Check implements Command.
func (c PreferRegions) Check() error {
	var check store.Checker
	if n := len(c.Regions); n > MaxPreferredRegions {
		check.Add("/preferred", "too_many", "%d regions, but at most %d are allowed", n, MaxPreferredRegions)
	}
	for i, name := range c.Regions {
		pointer := fmt.Sprintf("/preferred/%d", i)
		switch {
		case name == "":
			check.Add(pointer, "required", "a region name is required; use the value of the nodes' region setting")
		case slices.Contains(c.Regions[:i], name):
			check.Add(pointer, "duplicate", "%q is listed twice", store.ClipText(name))
		default:
			check.Text(pointer, name, store.MaxNameRunes)
		}
	}
	return check.Err()
}

func (PreferRegions) isAllowed(*Tx, store.Agent) bool { return false }

func (c PreferRegions) target(s *store.State) Target {
	return Target{"regions", "preferred", s.Settings.Regions.Revision > 0, s.Settings.Regions.Revision, true}
}

func (c PreferRegions) apply(tx *Tx) (store.Result, error) {
	old := tx.Settings.Regions
	if !slices.Equal(old.Names, c.Regions) {
		tx.Settings.Regions = store.PreferredRegions{Names: c.Regions, Revision: tx.Seq}
	}
	return store.Result{Created: old.Revision == 0 && tx.Settings.Regions.Revision != 0}, nil
}
