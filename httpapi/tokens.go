package httpapi

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/secret"
)

var tokenResource = resource[store.TokenID, store.TokenHandle, store.Token, tokenView, fsm.PutToken]{
	kind:         store.NounToken,
	rows:         func(v *store.State) resourceTable[store.TokenID, store.TokenHandle, store.Token] { return v.Tokens },
	key:          func(row store.Token) (store.TokenID, store.TokenHandle) { return row.ID, row.Handle },
	view:         viewToken,
	commandInput: newCommandInput[fsm.PutToken](),
	computed:     []string{"secret", "secrets", "last_used_at"},
}

const secretText = "`secret` is returned only once, so store it now. If you lose it, exchange the token's secret. If you send `secret_sha256`, no secret is returned."

var tokenRoutes = []route{
	{kindWrite, "PUT", "/v1/tokens/{id}", "access.write", nil, bodyAction[fsm.PutToken, tokenView](putToken), routeDoc{
		id: "putToken", summary: "Create or replace a token", statuses: okOrCreated,
		description: "A token gives a program the permissions of its role, within its inboxes and teams. " + secretText + " Replacing an existing token keeps its secret.",
		rejections:  []store.Reason{store.UnknownReference, store.TooManyTokens, store.NotPermitted, store.UpgradeUnfinished},
		examplePath: "/v1/tokens/gateway", exampleBody: `{"name":"WhatsApp gateway","role":"connector","secret_sha256":"9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08"}`,
	}},
	{kindWrite, "PATCH", "/v1/tokens/{id}", "access.write", nil, tokenResource.patchAction(), routeDoc{
		id: "patchToken", summary: "Update a token",
		description: patchText,
		rejections:  []store.Reason{store.UnknownReference, store.Outdated, store.NotPermitted, store.UpgradeUnfinished},
		examplePath: "/v1/tokens/gateway", exampleBody: `{"name":"The gateway"}`,
	}},
	{kindRead, "GET", "/v1/tokens/{id}", "access.read", nil, tokenResource.getAction(), routeDoc{
		id: "getToken", summary: "Get a token",
		description: "The secret is never returned, because only its hash is stored.",
		examplePath: "/v1/tokens/gateway",
	}},
	{kindRead, "GET", "/v1/tokens", "access.read", listParameters(), tokenResource.listAction(), routeDoc{
		id: "listTokens", summary: "List tokens",
		description: "Returns tokens sorted by id.",
		examplePath: "/v1/tokens",
	}},
	{kindWrite, "POST", "/v1/tokens/{id}/exchange", "access.write", nil, bodyAction[fsm.ExchangeToken, tokenView](rotateToken), routeDoc{
		id: "exchangeToken", summary: "Rotate a token's secret",
		description: "The old secret stays valid for one day, or for `keep_seconds`, so that you can switch a running program to the new one. " + secretText,
		rejections:  []store.Reason{store.NotPermitted, store.UpgradeUnfinished},
		examplePath: "/v1/tokens/gateway/exchange", exampleBody: `{"secret_sha256":"2c26b46b68ffc68ff99b453c1d30413413422d706483bfa0f98a5e886266e7ae"}`,
	}},
	{kindWrite, "DELETE", "/v1/tokens/{id}", "access.write", nil, commandAction[fsm.DeleteToken](tokenResource.renderChanged), routeDoc{
		id: "revokeToken", summary: "Revoke a token",
		description: "The token stops working within a second on every node that is in contact with the leader. A partitioned node accepts it for at most one minute.",
		rejections:  []store.Reason{store.LastEntry, store.NotPermitted, store.UpgradeUnfinished},
	}},
}

// A tokenView is an API token.
type tokenView struct {
	ID         store.TokenID        `json:"id"`
	Name       string               `json:"name"`
	Role       *string              `json:"role"`            // The token's role; null if it uses its agent's role.
	Agent      *string              `json:"agent"`           // The agent that the token acts as; null if it acts as itself.
	ActsFor    bool                 `json:"acts_for_others"` // Whether the token can act for others with the `Rondo-Actor` header.
	Inboxes    []string             `json:"inboxes"`         // The inboxes that the token is scoped to. Empty means all.
	Teams      []string             `json:"teams"`           // The teams that the token is scoped to. Empty means all.
	ExpiresAt  timestamp            `json:"expires_at"`      // When the token expires; null if never.
	Secrets    []secretValidityView `json:"secrets"`         // The validity periods of the token's secrets. There are two during a rotation, and none after the token expires.
	LastUsedAt timestamp            `json:"last_used_at"`    // When the token was last used, to the hour; null if never.
	Secret     *string              `json:"secret"`          // The secret. Returned only in the response that generates it, and null otherwise.
	Revision   uint64               `json:"revision"`        // Increases with every change to this resource.
}

// A secretValidityView is the validity period of a secret.
type secretValidityView struct {
	Since timestamp `json:"since"` // When the secret was created.
	Until timestamp `json:"until"` // When the secret expires; null if it has no expiry of its own.
}

func (v tokenView) revisionNumber() uint64 { return v.Revision }

func viewToken(v *store.State, row store.Token) tokenView {
	view := tokenView{ID: row.ID, Name: row.Name, Agent: agentName(v, row.Agent), ActsFor: row.ActsFor, Inboxes: []string{}, Teams: []string{},
		ExpiresAt: formatTimestamp(row.ExpiresMs), Secrets: []secretValidityView{}, LastUsedAt: formatTimestamp(row.UsedMs), Revision: row.Revision}
	if row.Agent == 0 {
		view.Role = orNull(row.Role.String())
	}
	for _, h := range row.Inboxes {
		view.Inboxes = append(view.Inboxes, *inboxName(v, h))
	}
	for _, h := range row.Teams {
		view.Teams = append(view.Teams, *teamName(v, h))
	}
	for _, s := range row.Secrets {
		view.Secrets = append(view.Secrets, secretValidityView{formatTimestamp(s.SinceMs), formatTimestamp(s.UntilMs)})
	}
	return view
}

// generateSecret generates a secret, unless the client supplied a hash.
func generateSecret(n *fsm.NewSecret) (made string) {
	if n.SHA256 != "" {
		return ""
	}
	made = secret.New()
	n.Minted = secret.Hash(made)
	return made
}

func putToken(a *api, c *request) (response, error) {
	command, err := tokenResource.decode(c)
	if err != nil {
		return response{}, err
	}
	made := generateSecret(&command.NewSecret)
	return proposeAndRender(a, c, command, func(d applied) (tokenView, error) { return renderTokenWithSecret(d, made, d.Created) })
}

func rotateToken(a *api, c *request) (response, error) {
	command, err := rotateTokenInput.decode(c)
	if err != nil {
		return response{}, err
	}
	made := generateSecret(&command.NewSecret)
	return proposeAndRender(a, c, command, func(d applied) (tokenView, error) { return renderTokenWithSecret(d, made, true) })
}

var rotateTokenInput = newCommandInput[fsm.ExchangeToken]()

// renderTokenWithSecret renders a token with its generated secret. A replay has no secret, because the
// valid one was generated by the original request.
func renderTokenWithSecret(d applied, made string, given bool) (tokenView, error) {
	view, err := tokenResource.renderChanged(d)
	if given && !d.Replayed {
		view.Secret = orNull(made)
	}
	return view, err
}
