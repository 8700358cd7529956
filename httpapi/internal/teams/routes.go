// Package teams serves teams and their rotations, agents, groups, inboxes and schedules.
//
// Each has a file of its name with its routes. The response fields of a team are in render/team.go.
// heartbeat.go and lease_renewer.go keep agents online.
package teams

import "github.com/rondohq/rondo/httpapi/internal/rest"

// RouteGroups are the routes of this package, by subject. Package httpapi puts them in order.
type RouteGroups struct {
	Inboxes    []rest.Route
	Agents     []rest.Route
	Holdings   []rest.Route
	Heartbeats []rest.Route
	Groups     []rest.Route
	Teams      []rest.Route
	Schedules  []rest.Route
	Rotations  []rest.Route
	Effects    []rest.Route
	Removals   []rest.Route
}

// Routes returns the routes of this package. The caller must not change them.
func (h *Handlers) Routes() RouteGroups {
	return RouteGroups{
		Inboxes:    inboxRoutes,
		Agents:     h.agentRoutes(),
		Holdings:   holdingsRoutes,
		Heartbeats: h.heartbeatRoutes(),
		Groups:     groupRoutes,
		Teams:      teamRoutes,
		Schedules:  scheduleRoutes,
		Rotations:  rotationsRoutes,
		Effects:    ineffectiveSettingRoutes,
		Removals:   removalRoutes,
	}
}

// The converters with which a simulation replays revisions.
var (
	AgentRevisions    = rest.NewRevisionConverter(&AgentResource)
	GroupRevisions    = rest.NewRevisionConverter(&GroupResource)
	TeamRevisions     = rest.NewRevisionConverter(&TeamResource)
	InboxRevisions    = rest.NewRevisionConverter(&InboxResource)
	ScheduleRevisions = rest.NewRevisionConverter(&ScheduleResource)
)
