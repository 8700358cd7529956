package integrations

import (
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// An import copies a help desk's open conversations when Rondo takes over assignment. The leader
// does the work. These routes start it, stop it and report its progress.

var importRoutes = []rest.Route{
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/connectors/{id}/import", Permission: "connectors.write", Action: rest.CommandAction[fsm.ImportDesk](renderImport), RouteDoc: rest.RouteDoc{
		ID: "importHelpDesk", Summary: "Start a help desk import", Tag: "connectors",
		Description: "Imports the help desk's open conversations with their assignees, who are matched by email address. Nothing is " +
			"written to the help desk, no customer is notified, and no turn is used. Returns immediately; use GET to " +
			"follow the progress. A repeated import adds new conversations and leaves the rest unchanged.",
		Rejections: []store.RejectionReason{store.CallsPaused, store.NotPermitted, store.UpgradeUnfinished},
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/connectors/{id}/import", Permission: "connectors.read", Action: rest.ReadAction[importView](getImport), RouteDoc: rest.RouteDoc{
		ID: "getHelpDeskImport", Summary: "Get help desk import progress", Tag: "connectors",
		Description: "Returns the most recent import.",
		ExamplePath: "/v1/connectors/whatsapp/import",
	}},
	{Kind: rest.KindWrite, Method: "DELETE", Path: "/v1/connectors/{id}/import", Permission: "connectors.write", Action: rest.CommandAction[fsm.StopImport](renderImport), RouteDoc: rest.RouteDoc{
		ID: "stopHelpDeskImport", Summary: "Stop a help desk import", Tag: "connectors",
		Description: "Conversations that were already imported are kept. The next import adds the rest.",
		Rejections:  []store.RejectionReason{store.NotPermitted, store.UpgradeUnfinished},
	}},
}

// An importView is an import from a help desk.
type importView struct {
	Connector store.ConnectorID `json:"connector"`  // The id of the help desk's connector.
	Running   bool              `json:"running"`    // Whether the import is in progress.
	DryRun    bool              `json:"dry_run"`    // Whether the import only counts conversations.
	ShareOut  bool              `json:"share_out"`  // Whether unassigned conversations are assigned by rotation.
	BeganMs   render.Timestamp  `json:"began_at"`   // When the import started; null if there has been none.
	EndedMs   render.Timestamp  `json:"ended_at"`   // When the import ended; null while it is in progress.
	Stopped   bool              `json:"stopped"`    // Whether the import stopped early.
	Found     uint64            `json:"found"`      // The number of open conversations found so far.
	Counts    importCounts      `json:"counts"`     // The number of conversations per result. In a dry run, the expected results.
	Shares    []importShare     `json:"agents"`     // The number of conversations per help desk assignee.
	Detail    *string           `json:"detail"`     // Why the latest conversation was rejected, or why the import stopped early.
	Failure   *string           `json:"desk_fails"` // Why requests to the help desk currently fail, and what to do. They are retried.
}

// importCounts are the numbers of imported conversations per result.
type importCounts struct {
	Opened  uint32 `json:"opened"`  // Newly created in Rondo.
	Given   uint32 `json:"given"`   // Already in Rondo, and now assigned to the help desk's assignee.
	Kept    uint32 `json:"kept"`    // Already in Rondo, and unchanged.
	Left    uint32 `json:"left"`    // Unassigned in the help desk, and left until the customer writes.
	Refused uint32 `json:"refused"` // Rejected, because the customer is blocked or unknown to the help desk, or by the cluster.
}

// An importShare is the number of open conversations of one help desk account.
type importShare struct {
	ID            *string        `json:"id"`    // The account's id in the help desk; null for unassigned conversations.
	Agent         *store.AgentID `json:"agent"` // The matching agent; null if no agent has the email address.
	Name          *string        `json:"name"`
	Email         *string        `json:"email"`         // The account's email address.
	Conversations uint32         `json:"conversations"` // The number of open conversations.
}

func getImport(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, connector, err := connectorFromPath(a, c)
	if err != nil {
		return rest.Response{}, err
	}
	return rest.OKResponse(v, viewImport(v, connector))
}

func renderImport(d rest.Applied) (importView, error) {
	connector, _ := d.State.Connectors.Get(store.ConnectorHandle(d.Subject.Handle))
	return viewImport(d.State, connector), nil
}

func viewImport(v *store.State, connector store.Connector) importView {
	desk, _ := v.HelpDesks.Get(connector.Handle)
	view := importView{Connector: connector.ID, Shares: []importShare{}}
	if desk.Import == nil {
		return view
	}
	i := desk.Import
	view.Running, view.DryRun, view.ShareOut, view.Stopped = desk.IsImporting(), i.Preview, i.Distribute, i.Stopped
	view.BeganMs, view.EndedMs, view.Detail = render.FormatTimestamp(i.StartedMs), render.FormatTimestamp(i.EndedMs), render.OrNull(i.Detail)
	view.Counts = importCounts(i.Counts)
	if view.Running {
		view.Failure = render.OrNull(desk.Detail)
	}
	agentsByEmail := map[string]store.AgentID{}
	for agent := range v.Agents.AscendByID("") {
		agentsByEmail[strings.ToLower(agent.Email)] = agent.ID
	}
	delete(agentsByEmail, "")
	for _, s := range i.Shares {
		deskAgent, _ := desk.AgentByID(s.Agent)
		share := importShare{ID: render.OrNull(s.Agent), Name: render.OrNull(deskAgent.Name), Email: render.OrNull(deskAgent.Email), Conversations: s.Conversations}
		if deskAgent.Agent != "" {
			share.Agent = &deskAgent.Agent
		} else if agent, known := agentsByEmail[strings.ToLower(deskAgent.Email)]; known {
			share.Agent = &agent
		}
		view.Found += uint64(s.Conversations)
		view.Shares = append(view.Shares, share)
	}
	return view
}

// WithNormalizedAddresses adds the normal forms of its addresses to command.
func WithNormalizedAddresses(v *store.State, command fsm.Command) fsm.Command {
	return rest.WithNormalizedAddresses(v, command)
}
