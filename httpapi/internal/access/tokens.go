package access

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

var tokenResource = rest.Resource[store.TokenID, store.TokenHandle, store.Token, tokenView, fsm.PutToken]{
	Kind: store.ResourceToken,
	Rows: func(v *store.State) rest.ResourceTable[store.TokenID, store.TokenHandle, store.Token] {
		return v.Tokens
	},
	Key:          func(row store.Token) (store.TokenID, store.TokenHandle) { return row.ID, row.Handle },
	View:         viewToken,
	CommandInput: rest.NewCommandInput(replaceRoleOrPermissions),
	Computed:     []string{"secret", "secrets", "last_used_at", "created_by", "responsible", "orphaned"},
}

const secretText = "`secret` is returned only once, so store it now. If you lose it, exchange the token's secret. If you send `secret_sha256`, no secret is returned."

var tokenRoutes = []rest.Route{
	{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/tokens/{id}", Permission: "access.write", Action: rest.BodyAction[fsm.PutToken, tokenView](putToken), RouteDoc: rest.RouteDoc{
		ID: "putToken", Summary: "Create or replace a token", Statuses: rest.OKOrCreated,
		Description: "A token gives a program the permissions of its role or those that it lists, within its inboxes and teams. " +
			secretText + " Replacing an existing token keeps its secret.",
		Rejections:  []store.RejectionReason{store.UnknownReference, store.TooManyTokens, store.NotPermitted, store.UpgradeUnfinished},
		ExamplePath: "/v1/tokens/gateway", ExampleBody: `{"name":"WhatsApp gateway","role":"connector","secret_sha256":"9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08"}`,
	}},
	{Kind: rest.KindWrite, Method: "PATCH", Path: "/v1/tokens/{id}", Permission: "access.write", Action: tokenResource.PatchAction(), RouteDoc: rest.RouteDoc{
		ID: "patchToken", Summary: "Update a token",
		Description: rest.PatchText,
		Rejections:  []store.RejectionReason{store.UnknownReference, store.Outdated, store.NotPermitted, store.UpgradeUnfinished},
		ExamplePath: "/v1/tokens/gateway", ExampleBody: `{"name":"The gateway"}`,
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/tokens/{id}", Permission: "access.read", Action: tokenResource.GetAction(), RouteDoc: rest.RouteDoc{
		ID: "getToken", Summary: "Get a token",
		Description: "The secret is never returned, because only its hash is stored.",
		ExamplePath: "/v1/tokens/gateway",
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/tokens", Permission: "access.read", Query: rest.ListParameters(), Action: tokenResource.ListAction(), RouteDoc: rest.RouteDoc{
		ID: "listTokens", Summary: "List tokens",
		Description: "Returns tokens sorted by id.",
		ExamplePath: "/v1/tokens",
	}},
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/tokens/{id}/exchange", Permission: "access.write", Action: rest.BodyAction[fsm.ExchangeToken, tokenView](rotateToken), RouteDoc: rest.RouteDoc{
		ID: "exchangeToken", Summary: "Rotate a token's secret",
		Description: "The old secret stays valid for one day, or for `keep_seconds`, so that you can switch a running program to the new one. " +
			"You become the token's `responsible` admin. If the token is `orphaned`, the old secret ends at once. " + secretText,
		Rejections:  []store.RejectionReason{store.NotPermitted, store.UpgradeUnfinished},
		ExamplePath: "/v1/tokens/gateway/exchange", ExampleBody: `{"secret_sha256":"2c26b46b68ffc68ff99b453c1d30413413422d706483bfa0f98a5e886266e7ae"}`,
	}},
	{Kind: rest.KindWrite, Method: "DELETE", Path: "/v1/tokens/{id}", Permission: "access.write", Action: rest.CommandAction[fsm.DeleteToken](tokenResource.RenderChanged), RouteDoc: rest.RouteDoc{
		ID: "revokeToken", Summary: "Revoke a token",
		Description: "The token stops working within a second on every node that is in contact with the leader. A partitioned node accepts it for at most one minute.",
		Rejections:  []store.RejectionReason{store.LastEntry, store.NotPermitted, store.UpgradeUnfinished},
	}},
}

// A tokenView is an API token.
type tokenView struct {
	ID         store.TokenID               `json:"id"`
	Name       string                      `json:"name"`
	Role       *string                     `json:"role"`            // The token's role; null if it has `agent` or `permissions`.
	Agent      *string                     `json:"agent"`           // The agent that the token acts as; null if it acts as itself.
	ActsFor    bool                        `json:"acts_for_others"` // Whether the token can act for others with the `Rondo-Actor` header.
	Inboxes    []string                    `json:"inboxes"`         // The inboxes that the token is scoped to. Empty means all.
	Teams      []string                    `json:"teams"`           // The teams that the token is scoped to. Empty means all.
	ExpiresAt  render.Timestamp            `json:"expires_at"`      // When the token expires; null if never.
	Secrets    []render.SecretValidityView `json:"secrets"`         // The validity periods of the token's secrets. There are two during a rotation, and none after the token expires.
	LastUsedAt render.Timestamp            `json:"last_used_at"`    // When the token was last used, to the hour; null if never.
	Secret     *string                     `json:"secret"`          // The secret. Returned only in the response that generates it, and null otherwise.
	Revision   uint64                      `json:"revision"`        // Increases with every change to this resource.

	Permissions []string `json:"permissions"` // The permissions that the token has instead of a role. Empty if it has a role.
	CreatedBy   *string  `json:"created_by"`  // The actor who created the token; null if an earlier release did not record it.

	// The admin who got the current secret by creating or rotating the token, directly or with another token; null if no person did.
	Responsible *string `json:"responsible"`
	// Whether that admin is demoted, suspended or deleted, and the token has the role `admin`, `access.write` or `agents.write`.
	// It can then only submit messages and forms, unless the admin left before the upgrade to 0.22.0.
	IsOrphaned bool `json:"orphaned"`

	Warnings []render.WarningView `json:"warnings,omitempty"` // Warnings about the request. Omitted if there are none.
}

func (v tokenView) RevisionNumber() uint64 { return v.Revision }

func viewToken(v *store.State, row store.Token) tokenView {
	view := tokenView{ID: row.ID, Name: row.Name, Agent: render.AgentIDOrNull(v, row.Agent), ActsFor: row.ActsFor, Inboxes: []string{}, Teams: []string{},
		ExpiresAt: render.FormatTimestamp(row.ExpiresMs), Secrets: []render.SecretValidityView{}, LastUsedAt: render.FormatTimestamp(row.UsedMs), Revision: row.Revision}
	view.Permissions, view.CreatedBy = render.OrEmpty(row.Permissions), render.OrNull(row.CreatedBy)
	view.Responsible, view.IsOrphaned = render.AgentIDOrNull(v, row.NewestSecret().Creator), v.IsOrphaned(&row, row.NewestSecret())
	if row.Agent == 0 && len(row.Permissions) == 0 {
		view.Role = render.OrNull(row.Role.String())
	}
	for _, h := range row.Inboxes {
		view.Inboxes = append(view.Inboxes, *render.InboxIDOrNull(v, h))
	}
	for _, h := range row.Teams {
		view.Teams = append(view.Teams, *render.TeamIDOrNull(v, h))
	}
	for _, s := range row.Secrets {
		view.Secrets = append(view.Secrets, render.SecretValidityView{Since: render.FormatTimestamp(s.SinceMs), Until: render.FormatTimestamp(s.UntilMs)})
	}
	return view
}

// replaceRoleOrPermissions lets a PATCH state a role or permissions without clearing the other.
func replaceRoleOrPermissions(c *rest.Request, put *fsm.PutToken) {
	statesRole := c.StatedValue("role") != nil || c.StatedValue("agent") != nil
	switch {
	case len(put.Permissions) == 0, statesRole && c.StatedValue("permissions") == nil:
		put.Permissions = nil
	case !statesRole:
		put.Role = ""
	}
}

func putToken(a *rest.API, c *rest.Request) (rest.Response, error) {
	command, err := tokenResource.Decode(c)
	if err != nil {
		return rest.Response{}, err
	}
	made := rest.GenerateSecret(&command.NewSecret)
	return rest.ProposeAndRender(a, c, command, func(d rest.Applied) (tokenView, error) { return renderTokenWithSecret(d, made, d.Created) })
}

func rotateToken(a *rest.API, c *rest.Request) (rest.Response, error) {
	command, err := rotateTokenInput.Decode(c)
	if err != nil {
		return rest.Response{}, err
	}
	made := rest.GenerateSecret(&command.NewSecret)
	return rest.ProposeAndRender(a, c, command, func(d rest.Applied) (tokenView, error) { return renderTokenWithSecret(d, made, true) })
}

var rotateTokenInput = rest.NewCommandInput[fsm.ExchangeToken]()

// renderTokenWithSecret renders a token with its generated secret. A replay has no secret, because
// the valid one was generated by the original request.
func renderTokenWithSecret(d rest.Applied, made string, given bool) (tokenView, error) {
	view, err := tokenResource.RenderChanged(d)
	if given && !d.Replayed {
		view.Secret = render.OrNull(made)
	} else if given {
		remedy := "get a new one with POST /v1/tokens/" + string(view.ID) + "/exchange"
		view.Warnings = append(view.Warnings, d.WarnOfMissingSecret(made, remedy)...)
	}
	return view, err
}
