package operator

import (
	"fmt"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

var regionRoutes = []rest.Route{
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/cluster/regions", Permission: "cluster.read", Action: rest.ReadAction[regionsView](getRegions), RouteDoc: rest.RouteDoc{
		ID: "getRegions", Summary: "Get the preferred leader regions", Tag: "cluster",
		ExamplePath: "/v1/cluster/regions",
	}},
	{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/cluster/regions", Permission: "cluster.write", Action: rest.CommandAction[fsm.PreferRegions](renderRegions), RouteDoc: rest.RouteDoc{
		ID: "putRegions", Summary: "Set the preferred leader regions", Tag: "cluster", Statuses: rest.OKOrCreated,
		Description: "Leadership moves to the most preferred region that has a voter that has been healthy for a while. The response warns about regions without nodes.",
		Rejections:  []store.RejectionReason{store.NotPermitted, store.UpgradeUnfinished},
		ExamplePath: "/v1/cluster/regions", ExampleBody: `{"preferred":["eu","us"]}`,
	}},
	{
		Kind: rest.KindWrite, Method: "POST", Path: "/v1/cluster/switchover", Permission: "cluster.write",
		Action: rest.CommandAction[fsm.SetPrimarySite](renderRegions),
		RouteDoc: rest.RouteDoc{
			ID: "switchOver", Summary: "Move the voters to a site", Tag: "cluster",
			Description: "Sets the primary site. The votes and the leadership then move to its healthy nodes, one at a time. " +
				"The node list shows the progress. Unlike `rondo cluster switchover`, the request does not check " +
				"the health, memory or disks of the site's nodes.",
			Rejections:  []store.RejectionReason{store.NotPermitted, store.UpgradeUnfinished},
			ExamplePath: "/v1/cluster/switchover", ExampleBody: `{"site":""}`,
		},
	},
}

// A regionsView is the preferred regions for the leader.
type regionsView struct {
	Preferred []string `json:"preferred"` // The regions, best first. Empty means no preference.
	Revision  uint64   `json:"revision"`  // Increases with every change to this resource.

	PrimarySite string `json:"primary_site,omitempty"` // The site of the last switchover. Omitted if there is none.

	Warnings []render.WarningView `json:"warnings,omitempty"` // Warnings about regions without nodes. Omitted if there are none.
}

func (v regionsView) RevisionNumber() uint64 { return v.Revision }

func viewRegions(v *store.State) regionsView {
	hasVoter := map[string]bool{}
	for node := range v.Nodes.All() {
		hasVoter[node.Region] = hasVoter[node.Region] || !node.Removed
	}
	view := regionsView{Preferred: preferredRegions(v), Revision: v.Settings.Regions.Revision, PrimarySite: v.Settings.Regions.PrimarySite}
	for _, name := range view.Preferred {
		if !hasVoter[name] {
			view.Warnings = append(view.Warnings, render.WarningView{Code: "unknown_region",
				Detail: fmt.Sprintf("no node is in region %q; check the region setting of each node", name)})
		}
	}
	return view
}

// preferredRegions never returns nil.
func preferredRegions(v *store.State) []string {
	return append([]string{}, v.Settings.Regions.Names...)
}

func getRegions(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	return rest.OKResponse(v, viewRegions(v))
}

func renderRegions(d rest.Applied) (regionsView, error) { return viewRegions(d.State), nil }
