// Package checkpoint implements `rondo checkpoint`, which prints what `rondo verify` needs to check
// that an export is unchanged: a signed checkpoint and the public key.
//
// The cluster signs, and package verify checks. All of the code is in command.go.
package checkpoint

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

const help = `Print a signed checkpoint that covers every event so far. Keep it where the cluster's
operator cannot change it. With the public key, "rondo verify" then detects any edit
to an export, and a history that was rewritten later.

Signing needs an unscoped auditor or admin token. With --latest, any token that can
read events gets the newest existing checkpoint.`

const keyHelp = `Print the public key that verifies checkpoints and exported events.

--replace generates a new key, if the old one is lost or leaked. Keep the old public
key for earlier checkpoints and exports, and restart "rondo events copy".`

const (
	checkpointsPath = "/v1/checkpoints"
	keyPath         = checkpointsPath + "/key"
)

// Command returns `rondo checkpoint`. defaults are the servers to use if none is specified.
func Command(defaults []string) *cobra.Command {
	var latest, replace bool
	cmd := printingCommand(defaults, "checkpoint", &cobra.Command{
		Use: "checkpoint", Short: "Print a signed checkpoint of the event history", Long: help,
		Example: `  rondo checkpoint > today.checkpoint
  rondo checkpoint key > rondo.pub`,
	}, func(ctx context.Context, api *client.Client) (response, error) {
		if latest {
			return fetchLatest(ctx, api)
		}
		return send(ctx, api, http.MethodPost, checkpointsPath, struct{}{})
	})
	cmd.Flags().BoolVar(&latest, "latest", false, "print the newest existing checkpoint instead of signing one")
	key := printingCommand(defaults, "public_key", &cobra.Command{
		Use: "key", Short: "Print the public key that verifies checkpoints", Long: keyHelp,
		Example: "  rondo checkpoint key > rondo.pub",
	}, func(ctx context.Context, api *client.Client) (response, error) {
		current, err := fetchKey(ctx, api)
		if err != nil || !replace {
			return current, err
		}
		return send(ctx, api, http.MethodPost, keyPath, response{"replaces": current["public_key"]})
	})
	key.Flags().BoolVar(&replace, "replace", false, "generate a new key (needs an admin token)")
	cmd.AddCommand(key)
	return cmd
}

type response map[string]any

// printingCommand makes cmd print one field of a response, exactly as it belongs in a file.
func printingCommand(defaults []string, field string, cmd *cobra.Command, fetch func(context.Context, *client.Client) (response, error)) *cobra.Command {
	o := cli.New(defaults)
	o.AddFlags(cmd)
	cmd.Args = cobra.NoArgs
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		return o.WithClient(cmd.Context(), func(ctx context.Context, api *client.Client) error {
			got, err := fetch(ctx, api)
			if err != nil {
				return err
			}
			raw, err := json.Marshal(got)
			if err != nil {
				return fmt.Errorf("encode the response: %w", err)
			}
			if done, err := o.Printer(cmd).PrintIfStructured(raw); done {
				return err
			}
			text, _ := got[field].(string)
			return o.Printer(cmd).Text(strings.TrimSuffix(text, "\n") + "\n")
		})
	}
	cli.UseClientExitCodes(cmd)
	return cmd
}

// fetchLatest returns the newest checkpoint. If there is none, its error names the command instead of the route.
func fetchLatest(ctx context.Context, api *client.Client) (response, error) {
	got, err := send(ctx, api, http.MethodGet, checkpointsPath+"/latest", nil)
	if problem := (*client.Problem)(nil); errors.As(err, &problem) && problem.Code == "not_found" {
		problem.Detail = "the event history has not been signed yet"
		return nil, &cli.HintedError{Err: problem, Hint: "To sign it, run as an auditor or admin: rondo checkpoint"}
	}
	return got, err
}

// fetchKey returns the public key. The first checkpoint creates it.
func fetchKey(ctx context.Context, api *client.Client) (response, error) {
	got, err := send(ctx, api, http.MethodGet, keyPath, nil)
	if problem := (*client.Problem)(nil); !errors.As(err, &problem) || problem.Code != "not_found" {
		return got, err
	}
	if _, err := send(ctx, api, http.MethodPost, checkpointsPath, struct{}{}); err != nil {
		return nil, err
	}
	return send(ctx, api, http.MethodGet, keyPath, nil)
}

func send(ctx context.Context, api *client.Client, method, path string, body any) (got response, err error) {
	_, err = api.Do(ctx, method, path, body, &got)
	return got, err
}
