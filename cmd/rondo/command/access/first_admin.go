package access

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/command/manifest"
	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/credentials"
	"github.com/rondohq/rondo/httpapi/auth/secret"
	"github.com/rondohq/rondo/httpapi/client"
)

const (
	// FirstAdmin is the id of the first admin, unless the operator chooses another.
	FirstAdmin = "admin"

	firstAdminTimeout = 5 * time.Second // enough for a service that has just been started
)

// PrintFirstAdminLink invites the first admin of this machine's trial, which starts with access control on. It does
// nothing once an admin can sign in, or for a user who cannot read the node's owner key.
func PrintFirstAdminLink(cmd *cobra.Command) error {
	node := credentials.FindLocalNode()
	if node == nil || !node.BootstrapsAccessControl {
		return nil
	}
	key := node.ReadOwnerKey()
	if key == "" {
		return nil
	}
	api, err := client.New(client.Options{Servers: []string{node.Server}, Token: key})
	if err != nil {
		return err
	}
	defer api.Close()
	ctx, cancel := context.WithTimeout(cmd.Context(), firstAdminTimeout)
	defer cancel()
	var access struct{ Controlled bool }
	if _, err := api.Do(ctx, http.MethodGet, "/v1/access", nil, &access); err != nil || !access.Controlled {
		return nil //nolint:nilerr // the service may be stopped, and the user has asked only for the help
	}
	canSignIn, err := CanAnAdminSignIn(ctx, api)
	if err != nil || canSignIn {
		return err
	}
	path, err := InviteAdmin(ctx, api, FirstAdmin)
	if err != nil {
		return err
	}
	const format = "\nOpen this link to set the password of the first admin, %s. It works once, for three days:\n\n  %s\n"
	_, err = fmt.Fprintf(cmd.OutOrStdout(), format, FirstAdmin, node.Server+path)
	return err
}

// CanAnAdminSignIn reports whether an admin has a password or has used single sign-on.
func CanAnAdminSignIn(ctx context.Context, api *client.Client) (bool, error) {
	agents, err := manifest.ListAll(ctx, api, catalog.Agent)
	if err != nil {
		return false, fmt.Errorf("list the agents: %w", err)
	}
	return slices.ContainsFunc(agents, func(agent cli.Doc) bool {
		return agent["role"] == "admin" && agent["sign_in"] == "active" && agent["suspended"] != true
	}), nil
}

// InviteAdmin creates an admin, or gives that role to an existing agent. It returns the path at which they set a password.
func InviteAdmin(ctx context.Context, api *client.Client, id string) (path string, err error) {
	agent, link := "/v1/agents/"+id, secret.New()
	_, err = api.Do(ctx, http.MethodPatch, agent, cli.Doc{"role": "admin"}, nil)
	if client.IsNotFound(err) {
		_, err = api.Do(ctx, http.MethodPut, agent, cli.Doc{"name": id, "role": "admin"}, nil)
	}
	if err == nil {
		_, err = api.Do(ctx, http.MethodPost, agent+"/invite", cli.Doc{"secret_sha256": secret.HexHash(link)}, nil)
	}
	if err != nil {
		return "", fmt.Errorf("invite the first admin: %w", err)
	}
	return "/set-password#" + link, nil
}
