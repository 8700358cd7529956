package access

import (
	"context"
	"net/http"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/credentials"
	"github.com/rondohq/rondo/httpapi/client"
)

// signIn prompts for an agent's password and saves the session secret like a token.
func signIn(cmd *cobra.Command, o *cli.Options, name string) error {
	text, err := readSecret(cmd, "Password: ")
	if err != nil {
		return err
	}
	if text == "" {
		return cli.UsageErrorf("a password is required: type it at the prompt or pass it on standard input")
	}
	return o.WithClient(cmd.Context(), func(ctx context.Context, api *client.Client) error {
		var session struct{ Agent, Secret string }
		if _, err := api.Do(ctx, http.MethodPost, "/v1/sign-in", map[string]string{"name": name, "password": text}, &session); err != nil {
			return err
		}
		path, err := credentials.SaveToken(api.Servers(), session.Secret)
		if err != nil {
			return err
		}
		return o.Printer(cmd).Line("signed in as agent:%s; the session is saved in %s and expires after 12 hours of inactivity", session.Agent, path)
	})
}

// endSession ends a password session on every device and returns the agent's id. It returns ""
// for a token, which remains valid.
func endSession(ctx context.Context, api *client.Client) (agent string, err error) {
	var out struct{ Agent *string }
	if _, err := api.Do(ctx, http.MethodPost, "/v1/sign-out", map[string]string{}, &out); err != nil || out.Agent == nil {
		return "", err
	}
	return *out.Agent, nil
}
