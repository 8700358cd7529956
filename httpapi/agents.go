package httpapi

import (
	"encoding/base64"
	"errors"
	"iter"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/collation"
	"github.com/rondohq/rondo/fsm/fold"
	"github.com/rondohq/rondo/fsm/store"
)

var agentResource = resource[store.AgentID, store.AgentHandle, store.Agent, agentView, fsm.PutAgent]{
	kind:         store.NounAgent,
	rows:         func(v *store.State) resourceTable[store.AgentID, store.AgentHandle, store.Agent] { return v.Agents },
	key:          func(row store.Agent) (store.AgentID, store.AgentHandle) { return row.ID, row.Handle },
	view:         viewAgent,
	commandInput: newCommandInput(setNameSortKey),
	computed:     []string{"presence", "groups", "teams", "open"},
	setWarnings:  func(view *agentView, warnings []warningView) { view.Warnings = warnings },
	prepare:      omitNotSuspended,
}

var agentRoutes = append([]route{
	{kindWrite, "PUT", "/v1/agents/{id}/presence", "agents.presence", nil, commandAction[fsm.PutPresence](agentResource.renderChanged), routeDoc{
		id: "putPresence", summary: "Set an agent's presence",
		description: "Sets whether the agent takes conversations, in all their teams at once. The agent or someone acting for them " +
			"can set it; the `Rondo-Actor` header records who did. When an agent becomes available again, no one else's " +
			"turn changes, and the agent receives queued conversations in batches.",
		rejections:  []store.Reason{store.NotPermitted},
		examplePath: "/v1/agents/mallory/presence", exampleBody: `{"status":"available"}`,
	}},
	{kindHeartbeat, "POST", "/v1/agents/{id}/heartbeat", "agents.presence", nil, bodyAction[emptyBody, heartbeatView](postHeartbeat), routeDoc{
		id: "heartbeat", summary: "Send an agent heartbeat",
		description: "Renews the agent's presence lease. Send it to any node, at the interval given in the response. If the agent " +
			"became unavailable because the lease expired, the heartbeat makes them available again; otherwise it changes " +
			"nothing. Agents can send their own heartbeats. Supervisors, admins, systems and connectors can send them for any agent.",
		rejections:  []store.Reason{store.NotPermitted},
		examplePath: "/v1/agents/mallory/heartbeat",
	}},
	{kindWrite, "DELETE", "/v1/agents/{id}/presence/plan", "agents.presence", nil, commandAction[fsm.DeletePlan](agentResource.renderChanged), routeDoc{
		id: "deletePresencePlan", summary: "Cancel a planned presence change",
		description: "The agent's current presence does not change.",
		rejections:  []store.Reason{store.NotPermitted},
	}},
	{kindWrite, "DELETE", "/v1/agents/{id}/wrap-up", "agents.presence", nil, commandAction[fsm.EndWrapUp](agentResource.renderChanged), routeDoc{
		id: "endWrapUp", summary: "End an agent's wrap-up time",
		description: "The agent can be assigned conversations again immediately. Nothing changes if the agent is not in wrap-up.",
		rejections:  []store.Reason{store.NotPermitted, store.UpgradeUnfinished},
		examplePath: "/v1/agents/mallory/wrap-up",
	}},
	{kindRead, "GET", "/v1/agents/{id}/presence/history", "agents.read", []string{"limit", "page_token"}, listAction[presenceSpan](listPresence), routeDoc{
		id: "listPresence", summary: "List an agent's presence history",
		description: "Returns each presence period and who set it, newest first. `truncated` is true if older periods are no longer retained.",
		examplePath: "/v1/agents/mallory/presence/history",
	}},
	{kindRead, "GET", "/v1/agents/{id}/inbox-summary", "agents.read", []string{"since"}, readAction[summaryView](getSummary), routeDoc{
		id: "getInboxSummary", summary: "Get an agent's inbox summary",
		description: "Summarises what a returning agent missed: conversations still assigned to them, conversations taken over and " +
			"by whom, customers who wrote, and the agent's position in each rotation. Each section has at most 50 items, " +
			"and sets `cut` if there was more than it scanned.",
		examplePath: "/v1/agents/mallory/inbox-summary?since=2026-11-21T00:00:00Z",
	}},
	{kindRead, "GET", "/v1/agents/{id}/passed-over", "agents.read", []string{"since", "until", "page_token"}, readAction[skipSummaryView](getSkipSummary), routeDoc{
		id: "getPassedOver", summary: "Get an agent's skipped turns",
		description: "Counts the turns for which the agent was skipped, by reason and by team, and returns the last 20 such " +
			"decisions. A decision names only the first 32 skipped agents and counts the rest, so skips can be missing in " +
			"larger teams. One request scans at most 100,000 events. If `complete` is false, continue with " +
			"`next_page_token`; each response counts only its own part.",
		parameters: map[string]parameterDoc{
			"since": {"Start of the period, inclusive. Defaults to the oldest retained decision.", `{"type":"string","format":"date-time"}`},
			"until": {"End of the period, exclusive. Defaults to now.", `{"type":"string","format":"date-time"}`},
		},
		examplePath: "/v1/agents/mallory/passed-over?since=2026-11-21T00:00:00Z",
	}},
	{kindWrite, "PUT", "/v1/agents/{id}", "agents.write", nil, agentResource.putAction(), routeDoc{
		id: "putAgent", summary: "Create or replace an agent", statuses: okOrCreated,
		description: "A new agent is unavailable until their presence is set. A suspended agent stays suspended unless you send `suspended: false`.",
		rejections:  []store.Reason{store.CollationVersion, store.LimitReached, store.NotPermitted},
		examplePath: "/v1/agents/mallory", exampleBody: `{"name":"Mallory P"}`,
	}},
	{kindWrite, "PATCH", "/v1/agents/{id}", "agents.write", nil, agentResource.patchAction(), routeDoc{
		id: "patchAgent", summary: "Update an agent",
		description: patchText,
		rejections:  []store.Reason{store.CollationVersion, store.Outdated, store.NotPermitted},
		examplePath: "/v1/agents/mallory", exampleBody: `{"skills":["vip"],"fields":{"desk":"4"}}`,
	}},
	{kindRead, "GET", "/v1/agents/{id}", "agents.read", nil, readAction[agentView](getAgent), routeDoc{
		id: "getAgent", summary: "Get an agent",
		description: "If the agent was deleted, the 404 response has an item with the code `deleted` in `errors`.",
		examplePath: "/v1/agents/mallory",
	}},
	{kindRead, "GET", "/v1/agents", "agents.read", listParameters("q"), listAction[agentView](listAgents), routeDoc{
		id: "listAgents", summary: "List agents",
		description: "Returns agents sorted by id or by name. Use `q` for type-ahead search: it matches the start of the name and sorts by name.",
		examplePath: "/v1/agents?limit=2",
	}},
	{kindWrite, "DELETE", "/v1/agents/{id}", "agents.write", []string{"conversations", "to_agent", "to_team"}, commandAction[fsm.DeleteAgent](renderDeletedAgent), routeDoc{
		id: "deleteAgent", summary: "Delete an agent",
		description: "Removes the agent from all teams, groups and lists. Their open conversations are requeued or stay assigned to " +
			"them. Their contacts are redistributed if you set `to_agent` or `to_team`. If there are many, this finishes shortly after the response. " + removedText,
		rejections: []store.Reason{store.InUse, store.UnknownReference, store.NotPermitted},
		parameters: map[string]parameterDoc{
			"to_agent": {"The agent who gets the contacts, and their conversations as far as limits allow.", ""},
			"to_team":  {"The team whose members share the contacts, and their conversations as far as limits allow.", ""},
		},
	}},
	{kindWrite, "POST", "/v1/agents/{id}/release", "agents.presence", nil, commandAction[fsm.ReleaseAgent](agentResource.renderChanged), routeDoc{
		id: "releaseAgent", summary: "Release an agent",
		description: "Makes the agent unavailable, for example on a sick day, and either requeues their open conversations or " +
			"leaves them assigned. If there are many, this finishes shortly after the response.",
		rejections:  []store.Reason{store.NotPermitted},
		examplePath: "/v1/agents/mallory/release", exampleBody: `{"to":"requeue","reason":"sick"}`,
	}},
	{kindRead, "GET", "/v1/agents/{id}/notifications", "notifications.read", []string{"unread", "kind", "limit", "page_token"}, listAction[notificationView](listNotifications), routeDoc{
		id: "listNotifications", summary: "List an agent's notifications", tag: "notifications",
		description: "Returns notifications, newest first. `unread` is the total number of unread notifications. The newest 500 are " +
			"retained for 30 days. A notification has the id of its event, so you can deduplicate it against the event stream. " + ownAgentText,
		rejections: []store.Reason{store.NotPermitted},
		parameters: map[string]parameterDoc{
			"kind":       {"Only notifications of this kind.", enumSchema(store.NoticeKindNames())},
			"page_token": {"The `next_page_token` of the previous page. Keep the filters the same.", ""},
			"unread":     {"Only unread (`true`) or only read (`false`) notifications.", `{"type":"string","enum":["true","false"]}`},
		},
		examplePath: "/v1/agents/mallory/notifications?limit=1",
	}},
	{kindWrite, "POST", "/v1/agents/{id}/notifications/read", "notifications.write", nil, commandAction[fsm.ReadNotifications](renderUnreadCount), routeDoc{
		id: "readNotifications", summary: "Mark notifications as read", tag: "notifications",
		description: "Marks the listed notifications as read, or all up to a given one. Notifications that are no longer retained are ignored. " + ownAgentText,
		rejections:  []store.Reason{store.NotPermitted},
		examplePath: "/v1/agents/mallory/notifications/read", exampleBody: `{"up_to":"1042.3"}`,
	}},
	{kindRead, "GET", "/v1/agents/{id}/preferences", "notifications.read", nil, readAction[preferencesView](getPreferences), routeDoc{
		id: "getPreferences", summary: "Get notification preferences", tag: "notifications",
		description: ownAgentText,
		rejections:  []store.Reason{store.NotPermitted},
		examplePath: "/v1/agents/mallory/preferences",
	}},
	{kindWrite, "PUT", "/v1/agents/{id}/preferences", "notifications.write", nil, commandAction[fsm.PutPreferences](renderPreferences), routeDoc{
		id: "putPreferences", summary: "Set notification preferences", tag: "notifications",
		description: "Omitted settings default to on, except `slack` and `email`. A notification that is off on every channel is not created. " + ownAgentText,
		rejections:  []store.Reason{store.NotPermitted},
		examplePath: "/v1/agents/mallory/preferences", exampleBody: `{"notifications":{"message_received":{"webhook":false}}}`,
	}},
}, agentResource.revisable().routes("mallory")...)

const ownAgentText = "Agents can access their own notifications and preferences. Supervisors, admins, systems and connectors can access those of any agent."

// setNameSortKey adds the collation key of the agent's name to the command.
func setNameSortKey(_ *request, p *fsm.PutAgent) {
	if utf8.RuneCountInString(p.Name) <= store.MaxNameRunes { // a longer name is rejected, so skip the work
		p.SortKey, p.Collation = cbor.ByteString(collation.Key(p.Name)), collation.Version
	}
}

// suspensionFeatureLevel is the feature level from which an agent can be suspended.
const suspensionFeatureLevel = 10

// omitNotSuspended lets a client send back the `suspended: false` that it has read while the cluster
// is at a feature level that rejects the field.
func omitNotSuspended(a *api, put *fsm.PutAgent) error {
	v := a.cluster.View(0)
	if row, _ := v.Agents.ByID(put.ID); v.Semantics < suspensionFeatureLevel && !row.Suspended && put.Suspended != nil && !*put.Suspended {
		put.Suspended = nil
	}
	return nil
}

// An agentView is a person, shared account or bot that takes conversations.
type agentView struct {
	ID   store.AgentID `json:"id"`
	Name string        `json:"name"`
	Kind string        `json:"kind"` // Whether the agent is a person, a shared account or a bot.
	profileView
	Limits   limitsView      `json:"limits"` // The agent's capacity across all teams and inboxes.
	Presence presenceView    `json:"presence"`
	Groups   []store.GroupID `json:"groups"`   // The ids of the agent's groups.
	Teams    []store.TeamID  `json:"teams"`    // The ids of the agent's teams.
	Open     int             `json:"open"`     // The number of open conversations assigned to the agent.
	Revision uint64          `json:"revision"` // Increases with every change to this resource.

	Warnings []warningView `json:"warnings,omitempty"` // Warnings about the change. Omitted if there are none.
}

// A profileView is an agent's profile.
type profileView struct {
	Email     *string  `json:"email"`     // The agent's email address.
	Role      string   `json:"role"`      // The role, which determines the agent's permissions.
	Onboarded bool     `json:"onboarded"` // An agent who is not onboarded is skipped in every rotation.
	Suspended bool     `json:"suspended"` // A suspended agent cannot sign in, use tokens or be assigned conversations.
	Languages []string `json:"languages"` // The languages the agent speaks.
	Regions   []string `json:"regions"`   // The regions the agent covers.
	Skills    []string `json:"skills"`    // The agent's skills.
	// The agent's level in some of those skills, from 1 to 10. Other skills have level 1.
	SkillLevels map[string]uint8  `json:"skill_levels"`
	Fields      map[string]string `json:"fields"` // Custom fields.
}

func viewProfile(row store.Agent) profileView {
	view := profileView{
		Email: orNull(row.Email), Role: row.Role.String(), Onboarded: !row.Pending, Suspended: row.Suspended,
		Languages: orEmpty(row.Languages), Regions: orEmpty(row.Regions), Skills: orEmpty(row.Skills), SkillLevels: viewSkillLevels(row),
		Fields: map[string]string{},
	}
	for _, f := range row.Fields {
		view.Fields[f.Name] = f.Value
	}
	return view
}

func viewSkillLevels(row store.Agent) map[string]uint8 {
	levels := make(map[string]uint8, len(row.SkillLevels))
	for _, has := range row.SkillLevels {
		levels[has.Skill] = has.Level
	}
	return levels
}

func viewAgent(v *store.State, row store.Agent) agentView {
	return agentView{
		ID: row.ID, Name: row.Name, Kind: row.Kind.String(), profileView: viewProfile(row), Groups: agentGroupIDs(v, row.Handle),
		Limits:   viewLimits(row.Limits),
		Presence: viewPresence(v, row),
		Teams:    agentTeamIDs(v, row.Handle), Open: v.OpenOf(row.Handle), Revision: row.Revision,
	}
}

func agentTeamIDs(v *store.State, agent store.AgentHandle) []store.TeamID {
	teams := []store.TeamID{}
	for h := range v.Members.TeamsOf(agent) {
		team, _ := v.Teams.Get(h)
		teams = append(teams, team.ID)
	}
	slices.Sort(teams)
	return teams
}

// listAgents lists agents by id, or by name if the request searches or sorts by name.
func listAgents(a *api, c *request) (response, error) {
	q, searched := c.query["q"]
	named := searched || strings.TrimPrefix(c.query["sort"], "-") == sortName
	parts := 1
	if named {
		parts = 2
	}
	l, err := c.parseListQuery(parts)
	switch {
	case err != nil:
		return response{}, err
	case searched && (q == "" || utf8.RuneCountInString(q) > store.MaxNameRunes || !utf8.ValidString(q)):
		return response{}, validationProblem(queryError("q", "out_of_range", "must be a name prefix of 1 to "+strconv.Itoa(store.MaxNameRunes)+" characters"))
	case searched && l.sort == sortID:
		return response{}, validationProblem(queryError("sort", "unexpected", "results for q are sorted by name; omit sort, or use name or -name"))
	}
	v, err := a.readState(c)
	if err != nil {
		return response{}, err
	}
	if !named {
		return agentResource.listWhere(c, v, l, nil)
	}
	rows, err := agentsByName(v, l, newAgentSearch(q))
	if err != nil {
		return response{}, err
	}
	return okResponse(v, buildPage(l.limit, rows))
}

// A agentSearch matches agent names by prefix.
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

// maxSortKeySuffix sorts after every key with a given prefix, because no collation weight starts with it.
const maxSortKeySuffix = "\xff\xff\xff"

// agentsByName iterates over the agents that match s. The page token holds the last agent's sort
// key and handle, so renaming that agent does not move the position.
func agentsByName(v *store.State, l listQuery, s agentSearch) (pageSource[store.Agent], error) {
	key, handle := s.prefix, store.AgentHandle(0)
	if l.descending && s.prefix != "" {
		key, handle = s.prefix+maxSortKeySuffix, 1
	}
	if l.after != nil {
		text, err := base64.RawURLEncoding.DecodeString(l.after[0])
		number, errNumber := strconv.ParseUint(l.after[1], 10, 32)
		if err != nil || errNumber != nil || number == 0 {
			return pageSource[store.Agent]{}, invalidPageTokenProblem()
		}
		key, handle = string(text), store.AgentHandle(number)
	}
	return pageSource[store.Agent]{
		rows: s.within(v.Agents.ByName(key, handle, l.descending)),
		keep: s.matches,
		token: func(row store.Agent) pageToken {
			return l.token(base64.RawURLEncoding.EncodeToString([]byte(row.SortKey)), strconv.FormatUint(uint64(row.Handle), 10))
		},
		view: agentResource.itemRenderer(v),
	}, nil
}

// getAgent marks the id of a deleted agent, so that a client does not restore them by accident.
func getAgent(a *api, c *request) (response, error) {
	v, err := a.readState(c)
	if err != nil {
		return response{}, err
	}
	id := c.path["id"]
	if row, ok := agentResource.find(c, v, id); ok {
		return okResponse(v, viewAgent(v, row))
	}
	err = notFoundError(v, store.NounAgent.String(), id)
	var p *problem
	if row, _ := store.EverAgent(v, store.AgentID(id)); row.Removed && errors.As(err, &p) {
		p.body.Errors = []fieldError{queryError("id", "deleted", "the agent was deleted; PUT with this id restores them")}
	}
	return response{}, err
}
