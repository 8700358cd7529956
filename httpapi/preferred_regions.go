package httpapi

import (
	"fmt"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

var regionRoutes = []route{
	{reads, "GET", "/v1/cluster/regions", "cluster.read", nil, shows[regionsView](getRegions), doc{
		id: "getRegions", summary: "Get the preferred leader regions", tag: "cluster",
		call: "/v1/cluster/regions",
	}},
	{writes, "PUT", "/v1/cluster/regions", "cluster.write", nil, does[fsm.PreferRegions](changedRegions), doc{
		id: "putRegions", summary: "Set the preferred leader regions", tag: "cluster", answers: okOrCreated,
		about:    "Leadership moves to the most preferred region that has a voter that has been healthy for a while. The response warns about regions without nodes.",
		refusals: []store.Reason{store.NotPermitted, store.UpgradeUnfinished},
		call:     "/v1/cluster/regions", sent: `{"preferred":["eu","us"]}`,
	}},
}

// A regionsView is the preferred regions for the leader.
type regionsView struct {
	Preferred []string `json:"preferred"` // The regions, best first. Empty means no preference.
	Revision  uint64   `json:"revision"`  // Increases with every change to this resource.

	Warnings []warningView `json:"warnings,omitempty"` // Warnings about regions without nodes. Omitted if there are none.
}

func (v regionsView) version() uint64 { return v.Revision }

func viewRegions(v *store.State) regionsView {
	stand := map[string]bool{}
	for node := range v.Nodes.All() {
		stand[node.Region] = stand[node.Region] || !node.Forgotten
	}
	view := regionsView{Preferred: preferredRegions(v), Revision: v.Settings.Regions.Revision}
	for _, name := range view.Preferred {
		if !stand[name] {
			view.Warnings = append(view.Warnings, warningView{"unknown_region",
				fmt.Sprintf("no node is in region %q; check the region setting of each node", name)})
		}
	}
	return view
}

// preferredRegions never returns nil.
func preferredRegions(v *store.State) []string {
	return append([]string{}, v.Settings.Regions.Names...)
}

func getRegions(a *api, c *call) (answer, error) {
	v, err := a.view(c)
	if err != nil {
		return answer{}, err
	}
	return show(v, viewRegions(v))
}

func changedRegions(d done) (regionsView, error) { return viewRegions(d.view), nil }
