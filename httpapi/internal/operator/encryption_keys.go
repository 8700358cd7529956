package operator

import (
	"net/http"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

var secretsKeyRoutes = []rest.Route{
	{Kind: rest.KindOperator, Method: "GET", Path: "/v1/cluster/secrets-key", Permission: "cluster.read", Action: rest.ListAction[rest.KeyHolder](listKeyHolders), RouteDoc: rest.RouteDoc{
		ID: "listKeyHolders", Summary: "List encryption key holders", Tag: "cluster",
		Description: "Queries every node and reports whether it can decrypt connector and webhook secrets. Returns a single page.",
		ExamplePath: "/v1/cluster/secrets-key",
	}},
	{Kind: rest.KindAdmin, Method: "POST", Path: "/v1/cluster/secrets-key", Permission: "cluster.write", Action: rest.BodyAction[secretsKeyBody, keyHoldersView](distributeSecretsKey), RouteDoc: rest.RouteDoc{
		ID: "spreadSecretsKey", Summary: "Distribute the encryption key", Tag: "cluster",
		Description: "Copies the encryption key for secrets to every node, including new and restored ones. The key is encrypted in " +
			"transit. If no node has a key, one is generated. " + idempotentText,
		ExamplePath: "/v1/cluster/secrets-key",
	}},
}

// A secretsKeyBody is an optional set of encryption keys to add.
type secretsKeyBody struct {
	// The contents of the key file of a lost node. If omitted, the nodes share the keys they already have.
	Keys string `json:"keys"`
}

var secretsKeyShape = strictjson.ShapeOf[secretsKeyBody]()

type keyHoldersView struct {
	Items []rest.KeyHolder `json:"items"` // All nodes, sorted by id.
}

func listKeyHolders(a *rest.API, c *rest.Request) (rest.Response, error) {
	list := render.ListView{Items: []any{}}
	holders := a.KeyHolders(c.Ctx)
	if !hasEncryptedSecrets(a.Cluster.View(0)) && !slices.ContainsFunc(holders, func(h rest.KeyHolder) bool { return len(h.Keys) > 0 }) {
		for i := range holders {
			if holders[i].State == rest.LacksKey {
				holders[i].State = rest.HoldsKey
			}
		}
	}
	for _, h := range holders {
		list.Items = append(list.Items, h)
	}
	return rest.Response{Status: http.StatusOK, Body: list}, nil
}

// hasEncryptedSecrets reports whether there is a signing key, or a connector or webhook with an encrypted secret.
func hasEncryptedSecrets(v *store.State) bool {
	for c := range v.Connectors.Active() {
		if len(c.Secrets) > 0 {
			return true
		}
	}
	for w := range v.Webhooks.AscendByID("") {
		if len(w.Secrets) > 0 {
			return true
		}
	}
	return v.Signing.PublicKey != ""
}

func distributeSecretsKey(a *rest.API, c *rest.Request) (rest.Response, error) {
	body, err := rest.DecodeBody[secretsKeyBody](c, secretsKeyShape)
	if err != nil {
		return rest.Response{}, err
	}
	if _, err := a.Keys.Add(body.Keys); err != nil {
		return rest.Response{}, rest.ValidationProblem(strictjson.BodyError("/keys", "format", err.Error()))
	}
	if err := a.DistributeKeys(c.Ctx); err != nil {
		return rest.Response{}, err
	}
	return rest.Response{Status: http.StatusOK, Body: keyHoldersView{a.KeyHolders(c.Ctx)}, Outcome: rest.OutcomeCommitted}, nil
}
