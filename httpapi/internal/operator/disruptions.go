package operator

import (
	"context"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/clusterhealth"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// A disruptionsView is everything that is failing now.
type disruptionsView struct {
	Items []disruptionView `json:"items"` // The cluster first, then connectors, webhooks and calendars, each at most once.
}

// A disruptionView is a failure of the cluster, a connector or a webhook.
type disruptionView struct {
	// What is wrong. `connector_failing`: requests to the provider fail. `connector_rejecting`: the latest delivery, within
	// the last day, was rejected. `webhook_undelivered`: events were given up or missed.
	Kind  string           `json:"kind"`
	ID    string           `json:"id,omitempty"`   // The id of the connector or webhook, or of the calendar's team or agent.
	Name  string           `json:"name,omitempty"` // The name that belongs to `id`.
	Since render.Timestamp `json:"since"`          // When the failure began; null if that is unknown.
}

func listDisruptions(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	_, nodes, err := ReadNodeHealth(c.Ctx, a)
	if err != nil {
		return rest.Response{}, err
	}
	by := c.Principal.Caller(v)
	view := disruptionsView{Items: []disruptionView{}}
	for _, d := range append(FindClusterDisruptions(v, by, nodes), FindIntegrationDisruptions(v, by)...) {
		view.Items = append(view.Items, disruptionView{Kind: d.Kind, ID: d.ID, Name: d.Name, Since: d.Since()})
	}
	return rest.OKResponse(v, view)
}

// A Disruption is a failure of the cluster, a connector or a webhook.
//
// Invariant: only FindClusterDisruptions, classifyConnector, classifyWebhook and calendar.IsProblem decide what is one.
// The list of problems and the cluster's health present their results.
type Disruption struct {
	Kind     string // a code of the list of problems
	ID, Name string
	Reason   string   // the error code, if there is one
	Cause    string   // in English; only for admins
	Nodes    []string // for cluster_unhealthy, the nodes at fault; "" stands for the cluster as a whole

	// For cluster_unhealthy, if whole sites do not respond.
	LostSites []string
	Headline  string // names them, in English

	// IsQuiet means that a stranger, a customer or another problem may be the cause, so that admins are not notified.
	IsQuiet bool

	sinceMs int64
	count   int // of failed items or dead letters
}

// Since returns when the failure began, if that is known.
func (d Disruption) Since() render.Timestamp {
	if d.Kind == "webhook_undelivered" { // its time is that of a single event
		return nil
	}
	return render.FormatTimestamp(d.sinceMs)
}

// ReadNodeHealth asks every node for its status and its encryption keys.
func ReadNodeHealth(ctx context.Context, a *rest.API) ([]rest.NodeStatus, []clusterhealth.Node, error) {
	statuses, nodes, err := nodesWithLossImpact(a, &rest.Request{Ctx: ctx})
	if err == nil {
		reportMissingKeys(ctx, a, nodes)
	}
	return statuses, nodes, err
}

// FindClusterDisruptions returns the problems of the cluster that the caller may know of.
func FindClusterDisruptions(v *store.State, by fsm.Caller, nodes []clusterhealth.Node) (items []Disruption) {
	health := clusterhealth.AssessClusterHealth(nodes)
	var causes, atFault, lostSites, headlines []string
	for _, action := range health.Actions {
		if action.Kind == clusterhealth.ActionStartNode {
			causes = append(causes, "Node "+action.Node+" is unreachable.")
		}
		causes = append(causes, action.Describe(nodes))
		if action.Site == "" {
			atFault = append(atFault, action.Node)
			continue
		}
		atFault = append(atFault, clusterhealth.NodesInSite(nodes, action.Site)...)
		lostSites = append(lostSites, action.Site)
		headlines = append(headlines, clusterhealth.DescribeLostSite(nodes, action.Site))
	}
	cause := strings.Join(causes, " ")
	seesCluster := by.CheckPermission("cluster.read") == nil
	switch {
	case !health.AcceptsWork:
		items = append(items, Disruption{Kind: "cluster_rejects_work", Cause: cause})
	case seesCluster && health.State != clusterhealth.StateHealthy:
		items = append(items, Disruption{
			Kind: "cluster_unhealthy", Cause: cause, Nodes: slices.Compact(atFault),
			LostSites: lostSites, Headline: strings.Join(headlines, ". "),
		})
	case seesCluster && len(limitWarnings(v)) > 0:
		items = append(items, Disruption{Kind: "cluster_near_limit"})
	}
	if outgoing := v.Settings.Outgoing; outgoing.IsPaused() {
		items = append(items, Disruption{Kind: "outgoing_paused", sinceMs: outgoing.PausedMs})
	}
	return items
}
