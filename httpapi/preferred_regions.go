package httpapi

import (
	"fmt"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

var regionRoutes = []route{
	{kindRead, "GET", "/v1/cluster/regions", "cluster.read", nil, readAction[regionsView](getRegions), routeDoc{
		id: "getRegions", summary: "Get the preferred leader regions", tag: "cluster",
		examplePath: "/v1/cluster/regions",
	}},
	{kindWrite, "PUT", "/v1/cluster/regions", "cluster.write", nil, commandAction[fsm.PreferRegions](renderRegions), routeDoc{
		id: "putRegions", summary: "Set the preferred leader regions", tag: "cluster", statuses: okOrCreated,
		description: "Leadership moves to the most preferred region that has a voter that has been healthy for a while. The response warns about regions without nodes.",
		rejections:  []store.Reason{store.NotPermitted, store.UpgradeUnfinished},
		examplePath: "/v1/cluster/regions", exampleBody: `{"preferred":["eu","us"]}`,
	}},
}

// A regionsView is the preferred regions for the leader.
type regionsView struct {
	Preferred []string `json:"preferred"` // The regions, best first. Empty means no preference.
	Revision  uint64   `json:"revision"`  // Increases with every change to this resource.

	Warnings []warningView `json:"warnings,omitempty"` // Warnings about regions without nodes. Omitted if there are none.
}

func (v regionsView) revisionNumber() uint64 { return v.Revision }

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

func getRegions(a *api, c *request) (response, error) {
	v, err := a.readState(c)
	if err != nil {
		return response{}, err
	}
	return okResponse(v, viewRegions(v))
}

func renderRegions(d applied) (regionsView, error) { return viewRegions(d.state), nil }
