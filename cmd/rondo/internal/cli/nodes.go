package cli

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/cmd/rondo/internal/credentials"
	"github.com/rondohq/rondo/httpapi/client"
)

// A Node is a cluster node with a client that connects only to that node.
type Node struct {
	ID     string
	URL    string
	Client *client.Client
}

// Nodes lists the cluster's nodes, except those that have never taken part. Their clients use the
// same URL scheme and token as api. The caller must close them.
func (o *Options) Nodes(ctx context.Context, api *client.Client) ([]Node, error) {
	members, meta, err := membersWithAddress(ctx, api)
	if err != nil {
		return nil, err
	}
	token, err := credentials.FindClusterToken(api.Servers())
	if err != nil {
		return nil, err
	}
	scheme, _, _ := strings.Cut(meta.Server, "://")
	var list []Node
	for _, n := range members {
		url := scheme + "://" + n.HTTP
		one, err := credentials.New(client.Options{Servers: []string{url}, Actor: cmp.Or(o.Actor, os.Getenv(ActorEnv)), Token: token, Lonely: ConnectTimeout})
		if err != nil {
			return nil, err
		}
		list = append(list, Node{n.ID, url, one})
	}
	return list, nil
}

type member struct{ ID, HTTP string }

// membersWithAddress returns the members whose API address is known. The founders of a new cluster
// register theirs just after the first election, so it waits briefly for any that are missing.
func membersWithAddress(ctx context.Context, api *client.Client) ([]member, *client.Meta, error) {
	const attempts, pause = 10, 200 * time.Millisecond
	for attempt := 1; ; attempt++ {
		var response struct{ Items []member }
		meta, err := api.Do(ctx, http.MethodGet, "/v1/cluster/nodes", nil, &response)
		known := slices.DeleteFunc(response.Items, func(m member) bool { return m.HTTP == "" })
		switch {
		case err != nil || len(known) == len(response.Items) || attempt == attempts && len(known) > 0:
			return known, meta, err
		case attempt == attempts:
			return nil, meta, errors.New("no node has registered its address yet; wait until the cluster has a leader")
		}
		sleep.For(ctx, pause)
	}
}
