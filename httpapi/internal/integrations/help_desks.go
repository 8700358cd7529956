package integrations

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/keyring"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/connectors/desksync"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
	"github.com/rondohq/rondo/httpapi/connectors/oauth"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

// A connector can link to a help desk. These routes show the help desk's agents and assignments.

func (h *Handlers) helpDeskRoutes() []rest.Route {
	return []rest.Route{
		h.connectorSourcesRoute(),
		{Kind: rest.KindRead, Method: "GET", Path: "/v1/connectors/{id}/agents", Permission: "connectors.read",
			Action: rest.ReadAction[helpDeskView](getHelpDesk), RouteDoc: rest.RouteDoc{
				ID: "getHelpDesk", Summary: "Match help desk agents",
				Description: "Matches the help desk's accounts to agents by email address, and reports whether its API is reachable. The " +
					"list can be up to five minutes old.",
				ExamplePath: "/v1/connectors/whatsapp/agents",
			}},
		{Kind: rest.KindRead, Method: "GET", Path: "/v1/connectors/{id}/comparison", Permission: "connectors.read",
			Action: rest.ReadAction[comparisonView](getAssigneeComparison), RouteDoc: rest.RouteDoc{
				ID: "compareHelpDesk", Summary: "Compare assignments with a help desk",
				Description: "Covers the newest 10,000 conversations that exist in both systems. If the connector's `assignments` setting " +
					"is `compare`, neither system is changed and the first assignees are compared, which shows how Rondo would " +
					"have distributed the conversations. If it is `write`, the response lists the conversations whose help desk " +
					"assignee is not in sync, and why.",
				ExamplePath: "/v1/connectors/whatsapp/comparison",
			}},
	}
}

// A helpDeskView is a help desk's status and agents.
type helpDeskView struct {
	Connector      store.ConnectorID  `json:"connector"`    // The id of the help desk's connector.
	AssignmentMode string             `json:"assignments"`  // The connector's assignment mode: `write`, `compare` or `off`.
	Reason         *string            `json:"reason"`       // The error code if requests to the help desk fail; null if they succeed or none was made.
	Detail         *string            `json:"detail"`       // A human-readable description of the error, and what to do.
	FailedAt       render.Timestamp   `json:"failed_at"`    // When requests began to fail.
	CaughtUpAt     render.Timestamp   `json:"caught_up_at"` // The time up to which missed webhook deliveries have been fetched; null if the provider retries deliveries itself, or none were fetched yet.
	ListedAt       render.Timestamp   `json:"listed_at"`    // When the list of accounts last changed; null if it has not been fetched yet.
	Matched        []matchedAgentView `json:"matched"`      // People who exist in both systems.
	OnlyThere      []deskAgentView    `json:"only_there"`   // Help desk accounts without a matching agent.
	OnlyHere       []store.AgentID    `json:"only_here"`    // Agents without a help desk account or without an email address.
}

// A matchedAgentView is an agent matched to a help desk account.
type matchedAgentView struct {
	Agent store.AgentID `json:"agent"` // The agent's id in Rondo.
	ID    string        `json:"id"`    // The account's id in the help desk.
	Email string        `json:"email"` // The email address of the account.
}

// A deskAgentView is an account at a help desk.
type deskAgentView struct {
	ID    string  `json:"id"`
	Name  *string `json:"name"`
	Email *string `json:"email"` // The email address used for matching; null if the account has none.
}

func connectorFromPath(a *rest.API, c *rest.Request) (*store.State, store.Connector, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return nil, store.Connector{}, err
	}
	row, ok := v.Connectors.ByID(store.ConnectorID(c.Path["id"]))
	if !ok || !rest.CanSeeConnector(c, v, row) {
		return nil, row, rest.NotFoundError(v, "connector", c.Path["id"])
	}
	return v, row, nil
}

func getHelpDesk(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, connector, err := connectorFromPath(a, c)
	if err != nil {
		return rest.Response{}, err
	}
	desk, _ := v.HelpDesks.Get(connector.Handle)
	view := helpDeskView{
		Connector: connector.ID, AssignmentMode: "off", Reason: render.OrNull(desk.Reason), Detail: render.OrNull(desk.Detail), FailedAt: render.FormatTimestamp(desk.FailedMs), ListedAt: render.FormatTimestamp(desk.AgentsFetchedMs), CaughtUpAt: render.FormatTimestamp(desksync.MissedMessagesFetchedUntilMs(v, connector.Handle)),
		Matched: []matchedAgentView{}, OnlyThere: []deskAgentView{}, OnlyHere: []store.AgentID{},
	}
	if polling := viewTicketPolling(v, connector); polling != nil && polling.Reason != nil {
		view.Reason, view.Detail, view.FailedAt = polling.Reason, polling.Detail, polling.FailedAt
	}
	if mode := connector.AssignmentSyncMode(); mode != "" {
		view.AssignmentMode = mode
	}
	deskAgents := map[string]store.DeskAgent{}
	named := map[store.AgentID]store.DeskAgent{}
	for _, one := range desk.Agents {
		if one.Agent != "" {
			named[one.Agent] = one
		} else {
			deskAgents[strings.ToLower(one.Email)] = one
		}
	}
	delete(deskAgents, "")
	matchedEmails := map[string]bool{}
	by := c.Principal.Caller(v)
	for agent := range v.Agents.AscendByID("") {
		if by.Hides(v, store.ResourceAgent, uint64(agent.Handle)) {
			continue
		}
		email := strings.ToLower(agent.Email)
		if one, isNamed := named[agent.ID]; isNamed {
			view.Matched = append(view.Matched, matchedAgentView{agent.ID, one.ID, one.Email})
		} else if one, both := deskAgents[email]; both {
			matchedEmails[email] = true
			view.Matched = append(view.Matched, matchedAgentView{agent.ID, one.ID, one.Email})
		} else {
			view.OnlyHere = append(view.OnlyHere, agent.ID)
		}
	}
	for _, one := range desk.Agents {
		if one.Agent == "" && !matchedEmails[strings.ToLower(one.Email)] {
			view.OnlyThere = append(view.OnlyThere, deskAgentView{one.ID, render.OrNull(one.Name), render.OrNull(one.Email)})
		}
	}
	return rest.OKResponse(v, view)
}

// DecryptConnectorSecret decrypts the value of a connector's secret that is valid at nowMs. It returns
// "" if there is none.
func DecryptConnectorSecret(keys *keyring.Keyring, connector store.Connector, name string, nowMs int64) (string, error) {
	list := connector.SecretsAt(name, nowMs)
	if len(list) == 0 {
		return "", nil
	}
	text, err := keys.Open(connectorSecretContext(connector.ID, name), list[0])
	if err != nil {
		return "", fmt.Errorf("decrypt secret %s of connector %s: %w", name, connector.ID, err)
	}
	return text, nil
}

// NewRefreshTokenVault returns the store for connectors' rotated refresh tokens.
func NewRefreshTokenVault(keys *keyring.Keyring, cluster leaderloop.Proposer) *oauth.RefreshTokenVault {
	return &oauth.RefreshTokenVault{Cluster: cluster, Seal: func(id store.ConnectorID, name, text string) (store.EncryptedSecret, error) {
		return keys.Seal(connectorSecretContext(id, name), text)
	}}
}

// Missed returns a function that applies a missed delivery, fetched from the provider's API, in
// the same way as one that arrived.
func Missed(cluster ingest.Cluster) func(context.Context, store.Connector, []byte) error {
	ingester := ingest.Ingester{Cluster: cluster, Normalize: rest.WithNormalizedAddresses}
	return func(ctx context.Context, c store.Connector, body []byte) error {
		channel, err := ingest.ChannelOf(c)
		if err != nil {
			return fmt.Errorf("parse missed delivery of connector %s: %w", c.ID, err)
		}
		events, err := connectors.ParseFetchedDelivery(channel, body, time.Now())
		if err != nil {
			return fmt.Errorf("parse missed delivery of connector %s: %w", c.ID, err)
		}
		return ingester.Ingest(ctx, c, events) //nolint:wrapcheck // it says what it could not do
	}
}
