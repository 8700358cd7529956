package cluster

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/rondohq/rondo/httpapi/client"
)

// secretsKeyStatuses are the rows of GET /v1/cluster/secrets-key.
type secretsKeyStatuses []struct{ Node, State string }

// fetch fetches which nodes have the encryption key for connector secrets. API errors are ignored,
// so that the rest of the status is still shown.
func (k *secretsKeyStatuses) fetch(ctx context.Context, c *client.Client) error {
	var list struct{ Items secretsKeyStatuses }
	_, err := c.Do(ctx, http.MethodGet, "/v1/cluster/secrets-key", nil, &list)
	*k = list.Items
	if problem := (*client.Problem)(nil); errors.As(err, &problem) {
		return nil
	}
	return err
}

// missingKeyWarning names the nodes that lack the key, or returns "".
func (k secretsKeyStatuses) missingKeyWarning() string {
	var withoutKey []string
	held := false
	for _, n := range k {
		held = held || n.State == "holds"
		if n.State == "lacks" {
			withoutKey = append(withoutKey, n.Node)
		}
	}
	switch {
	case len(withoutKey) == 0:
		return ""
	case held:
		return fmt.Sprintf("The secrets key is missing on %s. Other nodes serve the requests that need it. To copy it, run: rondo connector key.", strings.Join(withoutKey, ", "))
	default:
		return "No reachable node has the secrets key: incoming deliveries are rejected and webhooks are on hold. To restore " +
			"it from a copy, run: rondo connector key --from FILE."
	}
}
