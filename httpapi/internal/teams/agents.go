package teams

import (
	"encoding/base64"
	"iter"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/collation"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/fold"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

// AgentResource provides the standard routes of agents.
var AgentResource = rest.Resource[store.AgentID, store.AgentHandle, store.Agent, render.AgentView, fsm.PutAgent]{
	Kind: store.ResourceAgent,
	Rows: func(v *store.State) rest.ResourceTable[store.AgentID, store.AgentHandle, store.Agent] {
		return v.Agents
	},
	Key:          func(row store.Agent) (store.AgentID, store.AgentHandle) { return row.ID, row.Handle },
	View:         render.ViewAgent,
	CommandInput: rest.NewCommandInput(SetNameSortKey),
	Computed:     []string{"presence", "groups", "teams", "open", "sign_in"},
	SetWarnings:  func(view *render.AgentView, warnings []render.WarningView) { view.Warnings = warnings },
	WarnOfPut:    warnOfAgentSettings,
	Prepare:      dropNeedlessFields,

	WarnOfRequest:      warnOfAddressAsID,
	WarnOfNodeSettings: warnOfOverwrittenRole,
}

func (h *Handlers) agentRoutes() []rest.Route {
	return append([]rest.Route{
		{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/agents/{id}/presence", Permission: "agents.presence",
			Action: withShiftWarning(rest.BodyAction[fsm.PutPresence, render.AgentView](putPresence)), RouteDoc: rest.RouteDoc{
				ID: "putPresence", Summary: "Set an agent's presence",
				Description: "Sets whether the agent takes conversations, in all their teams at once. The agent or someone acting for them " +
					"can set it; the `Rondo-Actor` header records who did. When an agent becomes available again, no one else's " +
					"turn changes, and the agent receives queued conversations in batches.",
				Rejections:  []store.RejectionReason{store.NotPermitted, store.ListFull, store.UpgradeUnfinished},
				ExamplePath: "/v1/agents/mallory/presence", ExampleBody: `{"status":"available"}`,
			}},
		{Kind: rest.KindHeartbeat, Method: "POST", Path: "/v1/agents/{id}/heartbeat", Permission: "agents.presence",
			Action: rest.BodyAction[rest.EmptyBody, heartbeatView](h.postHeartbeat), RouteDoc: rest.RouteDoc{
				ID: "heartbeat", Summary: "Send an agent heartbeat",
				Description: "Renews the agent's presence lease. Send it to any node, at the interval given in the response. If the agent " +
					"became unavailable because the lease expired, the heartbeat makes them available again. In a team with " +
					"`automatic_away`, it gives an available agent without a lease one of 180 seconds. Agents can send their own heartbeats. " +
					"Supervisors, admins, systems and connectors can send them for any agent.",
				Rejections:  []store.RejectionReason{store.NotPermitted},
				ExamplePath: "/v1/agents/mallory/heartbeat",
			}},
		{Kind: rest.KindWrite, Method: "DELETE", Path: "/v1/agents/{id}/presence/plan", Permission: "agents.presence", Query: []string{"from"},
			Action: rest.CommandAction[fsm.DeletePlan](AgentResource.RenderChanged), RouteDoc: rest.RouteDoc{
				ID: "deletePresencePlan", Summary: "Cancel a planned presence change",
				Description: "The agent's current presence does not change.",
				Parameters: map[string]rest.ParameterDoc{
					"from": {Description: "The start of the change to cancel. Defaults to the next change.",
						Schema: `{"type":"string","format":"date-time"}`},
				},
				Rejections: []store.RejectionReason{store.NotPermitted},
			}},
		{Kind: rest.KindWrite, Method: "DELETE", Path: "/v1/agents/{id}/wrap-up", Permission: "agents.presence",
			Action: rest.CommandAction[fsm.EndWrapUp](AgentResource.RenderChanged), RouteDoc: rest.RouteDoc{
				ID: "endWrapUp", Summary: "End an agent's wrap-up time",
				Description: "The agent can be assigned conversations again immediately. Nothing changes if the agent is not in wrap-up.",
				Rejections:  []store.RejectionReason{store.NotPermitted, store.UpgradeUnfinished},
				ExamplePath: "/v1/agents/mallory/wrap-up",
			}},
		{Kind: rest.KindRead, Method: "GET", Path: "/v1/agents/{id}/presence/history", Permission: "agents.read",
			Query:  []string{"limit", "page_token"},
			Action: rest.ListAction[render.PresenceSpan](listPresence), RouteDoc: rest.RouteDoc{
				ID: "listPresence", Summary: "List an agent's presence history",
				Description: "Returns each presence period and who set it, newest first. `truncated` is true if older periods are no longer retained.",
				ExamplePath: "/v1/agents/mallory/presence/history",
			}},
		{Kind: rest.KindRead, Method: "GET", Path: "/v1/agents/{id}/inbox-summary", Permission: "agents.read", Query: []string{"since"},
			Action: rest.ReadAction[summaryView](getAwaySummary), RouteDoc: rest.RouteDoc{
				ID: "getInboxSummary", Summary: "Get an agent's inbox summary",
				Description: "Summarises what a returning agent missed: conversations still assigned to them, conversations taken over and " +
					"by whom, customers who wrote, and the agent's position in each rotation. Each section has at most 50 items, " +
					"and sets `cut` if there was more than it scanned.",
				ExamplePath: "/v1/agents/mallory/inbox-summary?since=2026-11-21T00:00:00Z",
			}},
		{Kind: rest.KindRead, Method: "GET", Path: "/v1/agents/{id}/passed-over", Permission: "agents.read",
			Query:  []string{"since", "until", "page_token"},
			Action: rest.ReadAction[skipSummaryView](getSkipSummary), RouteDoc: rest.RouteDoc{
				ID: "getPassedOver", Summary: "Get an agent's skipped turns",
				Description: "Counts the turns for which the agent was skipped, by reason and by team, and returns the last 20 such " +
					"decisions. A decision names only the first 32 skipped agents and counts the rest, so skips can be missing in " +
					"larger teams. One request scans at most 100,000 events. If `complete` is false, continue with " +
					"`next_page_token`; each response counts only its own part.",
				Parameters: map[string]rest.ParameterDoc{
					"since": {Description: "Start of the period, inclusive. Defaults to the oldest retained decision.",
						Schema: `{"type":"string","format":"date-time"}`},
					"until": {Description: "End of the period, exclusive. Defaults to now.", Schema: `{"type":"string","format":"date-time"}`},
				},
				ExamplePath: "/v1/agents/mallory/passed-over?since=2026-11-21T00:00:00Z",
			}},
		{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/agents/{id}", Permission: "agents.write",
			Action: AgentResource.PutAction(), RouteDoc: rest.RouteDoc{
				ID: "putAgent", Summary: "Create or replace an agent", Statuses: rest.OKOrCreated,
				Description: "A new agent is unavailable until their presence is set. A suspended agent stays suspended unless you send " +
					"`suspended: false`. The id of a deleted agent is rejected unless you send `restore: true`.",
				Rejections:  []store.RejectionReason{store.CollationVersion, store.IDTaken, store.LimitReached, store.NotPermitted},
				ExamplePath: "/v1/agents/mallory", ExampleBody: `{"name":"Mallory P"}`,
			}},
		{Kind: rest.KindWrite, Method: "PATCH", Path: "/v1/agents/{id}", Permission: "agents.write",
			Action: AgentResource.PatchAction(), RouteDoc: rest.RouteDoc{
				ID: "patchAgent", Summary: "Update an agent",
				Description: rest.PatchText,
				Rejections:  []store.RejectionReason{store.CollationVersion, store.Outdated, store.NotPermitted},
				ExamplePath: "/v1/agents/mallory", ExampleBody: `{"skills":["vip"],"fields":{"desk":"4"}}`,
			}},
		{Kind: rest.KindRead, Method: "GET", Path: "/v1/agents/{id}", Permission: "agents.read",
			Action: AgentResource.GetAction(), RouteDoc: rest.RouteDoc{
				ID: "getAgent", Summary: "Get an agent",
				Description: "If the agent was deleted, the 404 response has an item with the code `deleted` in `errors`.",
				ExamplePath: "/v1/agents/mallory",
			}},
		{Kind: rest.KindRead, Method: "GET", Path: "/v1/agents", Permission: "agents.read", Query: rest.ListParameters("q"),
			Action: rest.ListAction[render.AgentView](listAgents), RouteDoc: rest.RouteDoc{
				ID: "listAgents", Summary: "List agents",
				Description: "Returns agents sorted by id or by name. Use `q` for type-ahead search: it matches the start of the name and " +
					"sorts by name.",
				ExamplePath: "/v1/agents?limit=2",
			}},
		{Kind: rest.KindWrite, Method: "DELETE", Path: "/v1/agents/{id}", Permission: "agents.write",
			Query:  []string{"conversations", "to_agent", "to_team"},
			Action: rest.BodyAction[fsm.DeleteAgent, render.AgentView](deleteAgent), RouteDoc: rest.RouteDoc{
				ID: "deleteAgent", Summary: "Delete an agent",
				Description: "Removes the agent from all teams, groups and lists. Their open conversations are requeued or stay assigned to " +
					"them. Their contacts are redistributed if you set `to_agent` or `to_team`. If there are many, this finishes shortly " +
					"after the response. Returns the deleted agent. To restore them, send `PUT` with `restore: true`.",
				Rejections: []store.RejectionReason{store.InUse, store.UnknownReference, store.NotPermitted},
				Parameters: map[string]rest.ParameterDoc{
					"to_agent": {Description: "The agent who gets the contacts, and their conversations as far as limits allow.", Schema: ""},
					"to_team":  {Description: "The team whose members share the contacts, and their conversations as far as limits allow.", Schema: ""},
				},
			}},
		{Kind: rest.KindWrite, Method: "POST", Path: "/v1/agents/{id}/release", Permission: "agents.presence",
			Action: withShiftWarning(rest.BodyAction[fsm.ReleaseAgent, render.AgentView](releaseAgent)), RouteDoc: rest.RouteDoc{
				ID: "releaseAgent", Summary: "Release an agent",
				Description: "Makes the agent unavailable, for example on a sick day, and either requeues their open conversations or " +
					"leaves them assigned. If there are many, this finishes shortly after the response.",
				Rejections:  []store.RejectionReason{store.NotPermitted},
				ExamplePath: "/v1/agents/mallory/release", ExampleBody: `{"to":"requeue","reason":"sick"}`,
			}},
		{Kind: rest.KindRead, Method: "GET", Path: "/v1/agents/{id}/notifications", Permission: "notifications.read",
			Query:  []string{"unread", "kind", "conversation", "limit", "page_token"},
			Action: rest.ListAction[NotificationView](listNotifications), RouteDoc: rest.RouteDoc{
				ID: "listNotifications", Summary: "List an agent's notifications", Tag: "notifications",
				Description: "Returns notifications, newest first. `unread` is the total number of unread notifications. The newest 500 are " +
					"retained for 30 days. A notification has the id of its event, so you can deduplicate it against the event stream. " + ownAgentText,
				Rejections: []store.RejectionReason{store.NotPermitted},
				Parameters: map[string]rest.ParameterDoc{
					"kind":         {Description: "Only notifications of this kind.", Schema: rest.EnumSchema(store.NoticeKindNames())},
					"page_token":   {Description: "The `next_page_token` of the previous page. Keep the filters the same.", Schema: ""},
					"conversation": {Description: "Only notifications about this conversation.", Schema: rest.TextSchema},
					"unread": {Description: "Only unread (`true`) or only read (`false`) notifications.",
						Schema: `{"type":"string","enum":["true","false"]}`},
				},
				ExamplePath: "/v1/agents/mallory/notifications?limit=1",
			}},
		{Kind: rest.KindWrite, Method: "POST", Path: "/v1/agents/{id}/notifications/read", Permission: "notifications.write",
			Action: rest.CommandAction[fsm.ReadNotifications](renderUnreadCount), RouteDoc: rest.RouteDoc{
				ID: "readNotifications", Summary: "Mark notifications as read", Tag: "notifications",
				Description: "Marks the listed notifications as read, or all up to a given one. Notifications that are no longer retained " +
					"are ignored. " + ownAgentText,
				Rejections:  []store.RejectionReason{store.NotPermitted},
				ExamplePath: "/v1/agents/mallory/notifications/read", ExampleBody: `{"up_to":"1042.3"}`,
			}},
		{Kind: rest.KindRead, Method: "GET", Path: "/v1/agents/{id}/preferences", Permission: "notifications.read",
			Action: rest.ReadAction[preferencesView](getPreferences), RouteDoc: rest.RouteDoc{
				ID: "getPreferences", Summary: "Get notification preferences", Tag: "notifications",
				Description: ownAgentText,
				Rejections:  []store.RejectionReason{store.NotPermitted},
				ExamplePath: "/v1/agents/mallory/preferences",
			}},
		{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/agents/{id}/preferences", Permission: "notifications.write",
			Action: rest.BodyAction[fsm.PutPreferences, preferencesView](putPreferences), RouteDoc: rest.RouteDoc{
				ID: "putPreferences", Summary: "Set notification preferences", Tag: "notifications",
				Description: "Omitted settings default to on, except `slack` and `email`. A notification that is off on every channel is " +
					"not created. A kind that you omit follows the defaults of the notifiers. " + ownAgentText,
				Rejections:  []store.RejectionReason{store.NotPermitted},
				ExamplePath: "/v1/agents/mallory/preferences", ExampleBody: `{"notifications":{"message_received":{"webhook":false}}}`,
			}},
	}, AgentResource.Revisable().Routes("mallory")...)
}

const ownAgentText = "Agents can access their own notifications and preferences. Supervisors, admins, systems and connectors can access those of any agent."

// SetNameSortKey adds the collation key of the agent's name to the command.
func SetNameSortKey(_ *rest.Request, p *fsm.PutAgent) {
	if utf8.RuneCountInString(p.Name) <= store.MaxNameRunes { // a longer name is rejected, so skip the work
		p.SortKey, p.Collation = cbor.ByteString(collation.Key(p.Name)), collation.Version
	}
}

// dropNeedlessFields lets a client send `restore`, or the `suspended: false` that it has read, while the cluster
// is at a feature level that rejects the field and does not need it.
func dropNeedlessFields(a *rest.API, put *fsm.PutAgent) error {
	v := a.Cluster.View(0)
	if row, _ := v.Agents.ByID(put.ID); !v.Has(feature.AgentSuspension) && !row.Suspended && put.Suspended != nil && !*put.Suspended {
		put.Suspended = nil
	}
	put.Restore = put.Restore && v.Has(feature.ExplicitAgentRestores)
	return nil
}

// listAgents lists agents by id, or by name if the request searches or sorts by name.
func listAgents(a *rest.API, c *rest.Request) (rest.Response, error) {
	q, searched := c.Query["q"]
	named := searched || strings.TrimPrefix(c.Query["sort"], "-") == rest.SortName
	parts := 1
	if named {
		parts = 2
	}
	l, err := c.ParseListQuery(parts)
	switch {
	case err != nil:
		return rest.Response{}, err
	case searched && (q == "" || utf8.RuneCountInString(q) > store.MaxNameRunes || !utf8.ValidString(q)):
		return rest.Response{}, rest.ValidationProblem(strictjson.QueryError("q", "out_of_range", "must be a name prefix of 1 to "+strconv.Itoa(store.MaxNameRunes)+" characters"))
	case searched && l.Sort == rest.SortID:
		return rest.Response{}, rest.ValidationProblem(strictjson.QueryError("sort", "unexpected", "results for q are sorted by name; omit sort, or use name or -name"))
	}
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	if !named {
		return AgentResource.ListWhere(c, v, l, nil)
	}
	rows, err := agentsByName(v, l, newAgentSearch(q))
	if err != nil {
		return rest.Response{}, err
	}
	rows.Rows = AgentResource.WithoutHidden(c, v, rows.Rows)
	return rest.OKResponse(v, rest.BuildPage(l.Limit, rows))
}

// An agentSearch matches agent names by prefix.
type agentSearch struct {
	prefix string // sort key prefix; "" matches all
	digits string // the folded query, if it ends in digits
}

// newAgentSearch strips trailing digits from the sort key prefix. In numeric collation "1" is not a
// prefix of "10", but a user who types it expects a match.
func newAgentSearch(q string) agentSearch {
	if stem := strings.TrimRight(q, "0123456789"); stem != q {
		return agentSearch{string(collation.Prefix(stem)), fold.Text(q)}
	}
	return agentSearch{prefix: string(collation.Prefix(q))}
}

func (s agentSearch) matches(row store.Agent) bool {
	return s.digits == "" || strings.HasPrefix(fold.Text(row.Name), s.digits)
}

// within stops iterating at the first name without the prefix.
func (s agentSearch) within(rows iter.Seq[store.Agent]) iter.Seq[store.Agent] {
	return func(yield func(store.Agent) bool) {
		for row := range rows {
			if !strings.HasPrefix(string(row.SortKey), s.prefix) || !yield(row) {
				return
			}
		}
	}
}

// maxSortKeySuffix sorts after every key with a given prefix, because no collation weight starts
// with it.
const maxSortKeySuffix = "\xff\xff\xff"

// agentsByName iterates over the agents that match s. The page token holds the last agent's sort
// key and handle, so renaming that agent does not move the position.
func agentsByName(v *store.State, l rest.ListQuery, s agentSearch) (rest.PageSource[store.Agent], error) {
	key, handle := s.prefix, store.AgentHandle(0)
	if l.Descending && s.prefix != "" {
		key, handle = s.prefix+maxSortKeySuffix, 1
	}
	if l.After != nil {
		text, err := base64.RawURLEncoding.DecodeString(l.After[0])
		number, errNumber := strconv.ParseUint(l.After[1], 10, 32)
		if err != nil || errNumber != nil || number == 0 {
			return rest.PageSource[store.Agent]{}, rest.InvalidPageTokenProblem()
		}
		key, handle = string(text), store.AgentHandle(number)
	}
	return rest.PageSource[store.Agent]{
		Rows:   s.within(v.Agents.ByName(key, handle, l.Descending)),
		Filter: s.matches,
		Token: func(row store.Agent) rest.PageToken {
			return l.Token(base64.RawURLEncoding.EncodeToString([]byte(row.SortKey)), strconv.FormatUint(uint64(row.Handle), 10))
		},
		View: AgentResource.ItemRenderer(v),
	}, nil
}
