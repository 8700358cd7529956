package cli

import (
	"context"
	"crypto/rand"
	"errors"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/credentials"
	"github.com/rondohq/rondo/httpapi/client"
)

// temporaryTokenLifetime is the lifetime of a temporary token, in case the command cannot revoke it.
const temporaryTokenLifetime = 12 * time.Hour

// temporaryTokenTimeout limits the time spent creating or revoking a temporary token.
const temporaryTokenTimeout = 3 * time.Second

// UseTemporaryToken wraps a command that connects to individual nodes. A user on a node's host may
// have only that node's owner key, which other nodes do not accept. In that case the wrapper
// creates a temporary token with the given role and revokes it afterwards. Without a quorum no
// token can be created, so the command sees only the local node and reports the other nodes'
// errors.
func UseTemporaryToken(cmd *cobra.Command, o *Options, role string) {
	run := cmd.RunE
	cmd.RunE = func(c *cobra.Command, args []string) error {
		revoke := createTemporaryToken(c.Context(), o, c.CommandPath(), role)
		return errors.Join(run(c, args), revoke())
	}
}

func createTemporaryToken(ctx context.Context, o *Options, command, role string) (revoke func() error) {
	noRevoke := func() error { return nil }
	if !credentials.UsesOwnerKey(o.Addresses()) {
		return noRevoke
	}
	path := "/v1/tokens/" + strings.ToLower("cli-"+rand.Text())
	var known struct {
		Controlled bool `json:"access_controlled"`
	}
	var token struct{ Secret string }
	requestCtx, cancel := context.WithTimeout(ctx, temporaryTokenTimeout)
	defer cancel()
	err := o.WithClient(requestCtx, func(ctx context.Context, api *client.Client) error {
		if _, err := api.Do(ctx, http.MethodGet, "/v1/cluster", nil, &known); err != nil || !known.Controlled {
			return err
		}
		_, err := api.Do(ctx, http.MethodPut, path, map[string]any{
			"name": command + " (temporary)", "role": role, "expires_at": time.Now().Add(temporaryTokenLifetime).UTC().Format(time.RFC3339),
		}, &token)
		return err
	})
	if err != nil || !known.Controlled || os.Setenv(credentials.TokenEnv, token.Secret) != nil {
		return noRevoke
	}
	return func() error {
		// Revoke the token even if the command was cancelled.
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), temporaryTokenTimeout)
		defer cancel()
		return errors.Join(os.Unsetenv(credentials.TokenEnv), o.WithClient(ctx, func(ctx context.Context, api *client.Client) error {
			_, err := api.Do(ctx, http.MethodDelete, path, nil, nil)
			return err
		}))
	}
}
