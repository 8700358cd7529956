package resource

import (
	"context"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/auth/secret"
	"github.com/rondohq/rondo/httpapi/client"
)

const inviteHelp = `Print a link that lets an agent set their password. Send it to the agent. The
link works once, expires after three days, and invalidates any earlier link.

Also use it to reset a forgotten password. The old password remains valid until
the agent sets a new one.`

// agentCommands returns the agent commands that are not simple actions.
func agentCommands(o *cli.Options) []*cobra.Command {
	var site string
	cmd := &cobra.Command{Use: "invite AGENT", Short: "Print a link for an agent to set or reset their password", Long: inviteHelp, Args: cobra.ExactArgs(1), ValidArgsFunction: completeArgs(o, "agents")}
	cmd.Flags().StringVar(&site, "site", "", "URL that the agent uses to reach Rondo, such as https://rondo.example (default: the first server)")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if at, err := url.Parse(site); site != "" && (err != nil || at.Host == "" || at.Scheme != "https" && at.Scheme != "http") {
			return cli.Usage("--site is %q: use a URL such as https://rondo.example", site)
		}
		newSecret := secret.New()
		return o.Call(cmd.Context(), func(ctx context.Context, api *client.Client) error {
			var raw []byte
			if _, err := api.Do(ctx, http.MethodPost, "/v1/agents/"+url.PathEscape(args[0])+"/invite", map[string]string{"secret_sha256": secret.HexHash(newSecret)}, &raw); err != nil {
				return err
			}
			if site == "" {
				site = api.Servers()[0]
			}
			path := "/set-password#" + newSecret
			raw, err := replaceField(raw, "path", []byte(strconv.Quote(path)))
			if err != nil {
				return err
			}
			p := o.Printer(cmd)
			if shown, err := p.Raw(raw); shown {
				return err
			}
			return p.Text(strings.TrimRight(site, "/") + path + "\n")
		})
	}
	return []*cobra.Command{cmd, deleteAgentCommand(o, cli.OnKeyboard)}
}
