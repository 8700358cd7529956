package teams

import (
	"fmt"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/conversations"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

var holdingsRoutes = []rest.Route{
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/agents/{id}/holdings", Permission: "contacts.read", Action: rest.ReadAction[holdingsView](getHoldings), RouteDoc: rest.RouteDoc{
		ID: "getHoldings", Summary: "List what an agent owns",
		Description: "Counts an agent's accounts, contacts, conversations and leads, and lists the settings that refer to the agent. It also " +
			"works after the agent was deleted. To list the items, use `GET /v1/contacts?owner=` and `GET /v1/conversations?assignee=`.",
		ExamplePath: "/v1/agents/mallory/holdings",
	}},
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/agents/{id}/redistribute", Permission: "agents.write", Action: rest.CommandAction[fsm.RedistributeAgent](AgentResource.RenderChanged), RouteDoc: rest.RouteDoc{
		ID: "redistributeAgent", Summary: "Redistribute an agent's work",
		Description: "Gives the agent's accounts and contacts to a colleague or shares them among a team. Each conversation then goes to its " +
			"contact's owner, or is requeued if the owner is unavailable or at a limit. It also works after the agent was deleted. " +
			"If there is much to move, this finishes after the response; see `redistributing` in `GET /v1/agents/{id}/holdings`.",
		Rejections: []store.RejectionReason{store.UnknownReference, store.NotPermitted, store.UpgradeUnfinished},
	}},
}

// A holdingsView is what an agent owns, and the settings that refer to the agent.
type holdingsView struct {
	Agent          store.AgentID   `json:"agent"`          // The agent's id.
	Deleted        bool            `json:"deleted"`        // Whether the agent was deleted.
	Contacts       int             `json:"contacts"`       // The number of contacts that the agent owns.
	Accounts       int             `json:"accounts"`       // The number of saved accounts that name the agent as their owner.
	Conversations  int             `json:"conversations"`  // The number of the agent's open, pending and snoozed conversations that you can see, without leads.
	Leads          int             `json:"leads"`          // The number of the agent's open leads.
	Exact          bool            `json:"exact"`          // If false, counting stopped at 100,000 and the numbers are lower bounds.
	Redistributing bool            `json:"redistributing"` // Whether a redistribution is still under way.
	References     []referenceView `json:"references"`     // The settings that refer to the agent.
}

// A referenceView is a setting that refers to an agent.
type referenceView struct {
	Kind   string `json:"kind"`            // The setting. It determines the kind of resource that `id` names.
	ID     string `json:"id"`              // The id of the resource that has the setting.
	Blocks bool   `json:"blocks_deletion"` // Whether you must change the setting before you can delete the agent.
}

// ReferenceKinds are the kinds of settings that can refer to an agent.
var ReferenceKinds = []string{
	"rule", "team_fallback", "team_escalation", "team_supervisor", "inbox_default_assignee", "inbox_bot", "agent_deputy", "token",
	"dependent_token", "created_token", "created_webhook",
}

func getHoldings(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	agent, ok := v.AgentIncludingRemoved(store.AgentID(c.Path["id"]))
	if !ok {
		return rest.Response{}, rest.NotFoundError(v, store.ResourceAgent.String(), c.Path["id"])
	}
	by := c.Principal.Caller(v)
	view := holdingsView{Agent: agent.ID, Deleted: agent.Removed, Redistributing: fsm.IsRedistributing(v, agent.Handle), References: referencesTo(v, by, agent)}
	for contact := range fsm.ContactsOwnedBy(v, agent.Handle) {
		if by.Hides(v, store.ResourceContact, uint64(contact)) {
			continue
		}
		if view.Contacts++; view.Contacts == conversations.MaxCountLimit {
			break
		}
	}
	for account := range v.Accounts.OwnedBy(agent.Handle) {
		if by.Hides(v, store.ResourceAccount, uint64(account)) {
			continue
		}
		if view.Accounts++; view.Accounts == conversations.MaxCountLimit {
			break
		}
	}
	unclosed := store.ConversationFilter{Assignee: store.NewValueSetFilter(agent.Handle), Status: store.NewValueSetFilter(store.StatusOpen, store.StatusPending, store.StatusSnoozed)}
	rows := v.SelectConversations(by.RestrictQuery(v, unclosed), 0, false, conversations.StepsPerCount*conversations.MaxCountLimit)
	row, more := rows.Next()
	for ; more && view.Conversations+view.Leads < conversations.MaxCountLimit; row, more = rows.Next() {
		if row.Lead {
			view.Leads++
		} else {
			view.Conversations++
		}
	}
	view.Exact = max(view.Contacts, view.Accounts) < conversations.MaxCountLimit && !more && !rows.HitStepLimit()
	return rest.OKResponse(v, view)
}

// referencesTo lists the settings that refer to an agent, as far as the caller may read them.
func referencesTo(v *store.State, by fsm.Caller, agent store.Agent) []referenceView {
	list, handle := []referenceView{}, agent.Handle
	add := func(isReferenced bool, kind, id string, blocks bool) {
		isHidden := func(of store.ResourceKind) bool { return strings.HasPrefix(kind, of.String()) && by.HidesID(v, of, id) }
		if isReferenced && !slices.ContainsFunc(fsm.IsolatedKinds, isHidden) {
			list = append(list, referenceView{kind, id, blocks})
		}
	}
	for _, rule := range fsm.RulesReferringTo(v, store.ResourceAgent, string(agent.ID)) {
		add(by.CheckPermission("rules.read") == nil, "rule", string(rule), false)
	}
	for team := range v.Teams.AscendByID("") {
		add(slices.ContainsFunc(team.Rotation.Steps(), func(f store.FallbackStep) bool { return f.Agent == handle }), "team_fallback", string(team.ID), true)
		add(slices.ContainsFunc(team.Escalations, func(e store.EscalationStep) bool { return e.Agent == handle }), "team_escalation", string(team.ID), true)
		add(slices.Contains(team.Supervisors, handle), "team_supervisor", string(team.ID), false)
	}
	for inbox := range v.Inboxes.AscendByID("") {
		add(inbox.Mode == store.ModeDefaultAssignee && inbox.Rules.DefaultAssignee == handle, "inbox_default_assignee", string(inbox.ID), true)
		add(inbox.Rules.Bot == handle, "inbox_bot", string(inbox.ID), true)
	}
	for other := range v.Agents.AscendByID("") {
		planned := slices.ContainsFunc(other.Plans(), func(plan store.PlannedPresence) bool { return plan.Deputy == handle })
		add(other.Presence.Deputy == handle || other.StandingDeputy == handle || planned, "agent_deputy", string(other.ID), false)
	}
	for token := range v.Tokens.Active() {
		add(token.Agent == handle && by.CheckPermission("access.read") == nil, "token", string(token.ID), false)
	}
	return append(list, listCreatedBy(v, by, agent)...)
}

// listCreatedBy lists the tokens and webhooks that an agent has created, as far as the caller may read them. A dependent token
// loses its rights with the agent, and the others keep working.
func listCreatedBy(v *store.State, by fsm.Caller, agent store.Agent) (list []referenceView) {
	for token := range v.Tokens.Active() {
		secret := token.NewestSecret()
		isCreator := secret.Creator == agent.Handle
		if !v.Has(feature.TokensFollowCreators) {
			isCreator = len(token.Secrets) > 0 && tracesToAgent(v, token.CreatedBy, agent.ID)
		}
		switch {
		case !isCreator || token.Agent == agent.Handle || by.CheckPermission("access.read") != nil:
		case secret.Creator != 0 && !secret.IsExempt && v.GrantsAccess(&token):
			list = append(list, referenceView{Kind: "dependent_token", ID: string(token.ID)})
		default:
			list = append(list, referenceView{Kind: "created_token", ID: string(token.ID)})
		}
	}
	for webhook := range v.Webhooks.AscendByID("") {
		if tracesToAgent(v, webhook.CreatedBy, agent.ID) && by.CheckPermission("webhooks.read") == nil {
			list = append(list, referenceView{Kind: "created_webhook", ID: string(webhook.ID)})
		}
	}
	return list
}

// tracesToAgent reports whether an actor is the agent, or a token that the agent has created directly or with other tokens.
func tracesToAgent(v *store.State, actor string, agent store.AgentID) bool {
	return fsm.TraceActor(v, actor) == "agent:"+string(agent)
}

var deleteAgentInput = rest.NewCommandInput[fsm.DeleteAgent]()

func deleteAgent(a *rest.API, c *rest.Request) (rest.Response, error) {
	command, err := deleteAgentInput.Decode(c)
	if err != nil {
		return rest.Response{}, err
	}
	return rest.ProposeAndRender(a, c, command, func(d rest.Applied) (render.AgentView, error) {
		view, err := renderDeletedAgent(d)
		agent, _ := d.State.AgentIncludingRemoved(command.ID)
		for _, created := range listCreatedBy(d.State, c.Principal.Caller(d.State), agent) {
			detail := fmt.Sprintf("the agent created the %s %s, which keeps working; delete it unless you still need it (rondo %[1]s delete %[2]s)",
				strings.TrimPrefix(created.Kind, "created_"), created.ID)
			if created.Kind == "dependent_token" {
				detail = fmt.Sprintf("the agent created the token %s, which has lost its rights; "+
					"take it over (rondo token rotate %[1]s), or delete it", created.ID)
			}
			view.Warnings = append(view.Warnings, render.WarningView{Code: created.Kind, Detail: detail})
		}
		return view, err
	})
}

// renderDeletedAgent renders a deleted agent, and warns if no one is taking over their contacts.
func renderDeletedAgent(d rest.Applied) (render.AgentView, error) {
	view, err := AgentResource.RenderChanged(d)
	handle := store.AgentHandle(d.Subject.Handle)
	view.Warnings = append(view.Warnings, render.WarnOfRulesPublishedBy(d.State, handle)...)
	if fsm.OwnsContacts(d.State, handle) && !fsm.IsRedistributing(d.State, handle) {
		view.Warnings = append(view.Warnings, render.WarningView{Code: "owns_contacts", Detail: "the deleted agent still owns contacts, which are routed as if they had no owner; " +
			"list them with GET /v1/contacts?owner=" + string(view.ID) + ", and pass them on with POST /v1/agents/" + string(view.ID) + "/redistribute"})
	}
	return view, err
}
