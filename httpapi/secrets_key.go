package httpapi

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/keyring"
)

var secretsKeyRoutes = []route{
	{kindOperator, "GET", "/v1/cluster/secrets-key", "cluster.read", nil, listAction[KeyHolder](listKeyHolders), routeDoc{
		id: "listKeyHolders", summary: "List encryption key holders", tag: "cluster",
		description: "Queries every node and reports whether it can decrypt connector and webhook secrets. Returns a single page.",
		examplePath: "/v1/cluster/secrets-key",
	}},
	{kindAdmin, "POST", "/v1/cluster/secrets-key", "cluster.write", nil, bodyAction[secretsKeyBody, keyHoldersView](distributeSecretsKey), routeDoc{
		id: "spreadSecretsKey", summary: "Distribute the encryption key", tag: "cluster",
		description: "Copies the encryption key for secrets to every node, including new and restored ones. The key is encrypted in " +
			"transit. If no node has a key, one is generated. " + repeatText,
		examplePath: "/v1/cluster/secrets-key",
	}},
}

// A secretsKeyBody is an optional set of encryption keys to add.
type secretsKeyBody struct {
	// The contents of the key file of a lost node. If omitted, the nodes share the keys they already have.
	Keys string `json:"keys"`
}

var secretsKeyShape = shapeOf[secretsKeyBody]()

// A KeyHolder is a node and its ability to decrypt the cluster's secrets.
type KeyHolder struct {
	Node store.NodeID `json:"node"` // The node's id.
	// `holds`: the node can decrypt all secrets, if there are any. `lacks`: it cannot, and
	// forwards requests that need them to another node. `unreachable`: it does not respond, or
	// runs an older version.
	State string   `json:"state"`
	Keys  []string `json:"keys"` // The ids of the node's encryption keys. They reveal nothing about the keys.
}

type keyHoldersView struct {
	Items []KeyHolder `json:"items"` // All nodes, sorted by id.
}

const (
	holdsKey          = "holds"
	lacksKey          = "lacks"
	holderUnreachable = "unreachable"
)

// peerTimeout limits requests to other nodes about encryption keys.
const peerTimeout = 2 * time.Second

func listKeyHolders(a *api, c *request) (response, error) {
	list := listView{Items: []any{}}
	holders := a.keyHolders(c.ctx)
	if !hasEncryptedSecrets(a.cluster.View(0)) && !slices.ContainsFunc(holders, func(h KeyHolder) bool { return len(h.Keys) > 0 }) {
		for i := range holders {
			if holders[i].State == lacksKey {
				holders[i].State = holdsKey
			}
		}
	}
	for _, h := range holders {
		list.Items = append(list.Items, h)
	}
	return response{status: http.StatusOK, body: list}, nil
}

// hasEncryptedSecrets reports whether any connector or webhook has an encrypted secret.
func hasEncryptedSecrets(v *store.State) bool {
	for c := range v.Connectors.Listed() {
		if len(c.Secrets) > 0 {
			return true
		}
	}
	for w := range v.Webhooks.FromID("") {
		if len(w.Secrets) > 0 {
			return true
		}
	}
	return false
}

func distributeSecretsKey(a *api, c *request) (response, error) {
	body, err := decodeBody[secretsKeyBody](c, secretsKeyShape)
	if err != nil {
		return response{}, err
	}
	if _, err := a.keys.Add(body.Keys); err != nil {
		return response{}, validationProblem(bodyError("/keys", "format", err.Error()))
	}
	if err := a.distributeKeys(c.ctx); err != nil {
		return response{}, err
	}
	return response{status: http.StatusOK, body: keyHoldersView{a.keyHolders(c.ctx)}, outcome: outcomeCommitted}, nil
}

// encryptSecret encrypts an external system's secret. The cluster's first secret triggers key generation.
func (n *peers) encryptSecret(ctx context.Context, place, text string) (store.Sealed, error) {
	sealed, err := n.keys.Seal(place, text)
	if !errors.Is(err, keyring.ErrNoKey) {
		return sealed, err
	}
	if n.dryRun { // nothing decrypts a secret in a dry run, so any unique bytes will do
		return store.Sealed(keyring.New()), nil
	}
	if err := n.distributeKeys(ctx); err != nil {
		return nil, err
	}
	return n.keys.Seal(place, text)
}

// distributeKeys copies every node's encryption keys to all reachable nodes, generating one if there is
// none. If two nodes generate keys concurrently, the next call gives both to every node.
func (n *peers) distributeKeys(ctx context.Context) error {
	forEachNode(ctx, n.Others(), func(ctx context.Context, _ int, node store.NodeID) {
		_ = n.fetchKeys(ctx, node) // unreachable nodes show up in the list of holders
	})
	if len(n.keys.IDs()) == 0 {
		if _, err := n.keys.Add(keyring.New()); err != nil {
			return err
		}
	}
	forEachNode(ctx, n.Others(), func(ctx context.Context, _ int, node store.NodeID) {
		_, _ = n.Ask(ctx, node, append([]byte{peerFetchKeys}, n.Self()...)) // likewise
	})
	return nil
}

// fetchKeys copies another node's encryption keys.
func (n *peers) fetchKeys(ctx context.Context, from store.NodeID) error {
	box, err := keyring.NewTraveller()
	if err != nil {
		return err
	}
	packed, err := n.Ask(ctx, from, append([]byte{peerExportKeys}, box.Address()...))
	if err != nil {
		return err
	}
	_, err = n.keys.Unpack(box, packed)
	return err
}

// keyHolders asks every node which encryption keys it has.
func (n *peers) keyHolders(ctx context.Context) []KeyHolder {
	others := n.Others()
	held := make([][]keyring.ID, len(others))
	list := make([]KeyHolder, len(others))
	forEachNode(ctx, others, func(ctx context.Context, i int, node store.NodeID) {
		list[i] = KeyHolder{Node: node, State: holderUnreachable}
		ids, err := n.listPeerKeys(ctx, node)
		if err == nil {
			list[i].State, held[i] = holdsKey, ids
		}
	})
	list, held = append(list, KeyHolder{Node: n.Self(), State: holdsKey}), append(held, n.keys.IDs())
	all := map[keyring.ID]bool{}
	for _, ids := range held {
		for _, id := range ids {
			all[id] = true
		}
	}
	for i := range list {
		list[i].Keys = []string{}
		for _, id := range held[i] {
			list[i].Keys = append(list[i].Keys, id.String())
		}
		if list[i].State == holdsKey && (len(held[i]) < len(all) || len(all) == 0) {
			list[i].State = lacksKey
		}
	}
	slices.SortFunc(list, func(a, b KeyHolder) int { return strings.Compare(string(a.Node), string(b.Node)) })
	return list
}

// listPeerKeys returns the ids of another node's encryption keys.
func (n *peers) listPeerKeys(ctx context.Context, node store.NodeID) (ids []keyring.ID, err error) {
	names, err := n.Ask(ctx, node, []byte{peerListKeys})
	for name := range slices.Chunk(names, len(keyring.ID{})) {
		if len(name) == len(keyring.ID{}) {
			ids = append(ids, keyring.ID(name))
		}
	}
	return ids, err
}

// forEachNode calls do for all nodes concurrently, within peerTimeout.
func forEachNode(ctx context.Context, nodes []store.NodeID, do func(ctx context.Context, i int, node store.NodeID)) {
	ctx, cancel := context.WithTimeout(ctx, peerTimeout)
	defer cancel()
	var requested sync.WaitGroup
	for i, node := range nodes {
		requested.Go(func() { do(ctx, i, node) })
	}
	requested.Wait()
}
