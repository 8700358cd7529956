package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/urlprobe"
	"github.com/rondohq/rondo/fsm/shellword"
	"github.com/rondohq/rondo/httpapi/client"
)

type publicURL struct {
	URL           string
	PreviousNames []struct {
		Name           string
		LastDeliveryAt time.Time `json:"last_delivery_at"`
	} `json:"previous_names"`
}

func (o *options) urlCommand() *cobra.Command {
	var unset bool
	var retire string
	cmd := &cobra.Command{
		Use: "url [URL]", Short: "Show or change the cluster's public URL", Args: cobra.MaximumNArgs(1),
		Long: `Show or change the URL at which people and providers reach the cluster. It is the
default for invitations, forms, connectors' webhook URLs, notifications and single
sign-on. With ACME, the cluster obtains a certificate for the new name, and keeps
serving the previous name until you retire it.`,
		Example: "  rondo cluster url https://leads.example.com\n  rondo cluster url --retire rondo.example.com",
	}
	cmd.Flags().BoolVar(&unset, "unset", false, "remove the public URL")
	cmd.Flags().StringVar(&retire, "retire", "", "stop serving this previous host `name`")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		method, path, body := http.MethodPut, cli.PublicURLPath, any(nil)
		switch {
		case cmd.Flags().Changed("retire") && (retire == "" || unset || len(args) > 0):
			return cli.UsageErrorf("give --retire a host name, and use it without a URL or --unset")
		case len(args) > 0 && (unset || args[0] == ""):
			return cli.UsageErrorf("specify either a URL or --unset")
		case retire != "":
			method = http.MethodDelete
			path += "/previous-names/" + url.PathEscape(parseHostName(retire))
		case unset:
			body = cli.Doc{}
		case len(args) > 0:
			body = cli.Doc{"url": args[0]}
		default:
			method = http.MethodGet
		}
		var raw []byte
		var cluster struct {
			ID string `json:"cluster_id"`
		}
		if err := o.withClient(cmd.Context(), func(ctx context.Context, c *client.Client) error {
			_, err := c.Do(ctx, method, path, body, &raw)
			if err == nil && len(args) > 0 {
				_, _ = c.Do(ctx, http.MethodGet, "/v1/cluster", nil, &cluster) // without the id, any cluster passes the probe
			}
			return err
		}); err != nil {
			return err
		}
		public := publicURL{URL: "The cluster has no public URL."}
		if err := json.Unmarshal(raw, &public); err != nil {
			return fmt.Errorf("read the response: %w", err)
		}
		if len(args) > 0 {
			urlprobe.WarnIfUnreachable(cmd.Context(), cmd.ErrOrStderr(), public.URL, cluster.ID)
		}
		if o.format != formatText {
			return o.printResponse(cmd.OutOrStdout(), raw)
		}
		if len(args) > 0 {
			fmt.Fprintln(cmd.ErrOrStderr(), "If the URL is new, also enter it in your website's forms, and at your message and identity providers.")
		}
		_, err := fmt.Fprintln(cmd.OutOrStdout(), cli.SanitizeForTerminal(public.URL))
		public.printPreviousNames(cmd.ErrOrStderr())
		return err
	}
	return cmd
}

// parseHostName accepts a host name or a URL.
func parseHostName(text string) string {
	if u, err := url.Parse(text); err == nil && u.Host != "" {
		text = u.Hostname()
	}
	return strings.ToLower(text)
}

func (p publicURL) printPreviousNames(out io.Writer) {
	for _, previous := range p.PreviousNames {
		use := "has had no form or other delivery since the rename"
		if !previous.LastDeliveryAt.IsZero() {
			use = "had its last form or other delivery on " + previous.LastDeliveryAt.Local().Format(time.DateOnly)
		}
		name := cli.SanitizeForTerminal(previous.Name)
		fmt.Fprintf(out, "The previous name %s %s. Once nothing uses it, run: rondo cluster url --retire %s\n", name, use, shellword.Quote(name))
	}
}
