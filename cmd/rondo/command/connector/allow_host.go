package connector

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"slices"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/client"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/connectors/oauth"
	"github.com/rondohq/rondo/httpapi/egress"
)

const allowHostHelp = "also allow the public hosts that the connector calls, for the whole cluster"

// defaultAPIs holds the API of each kind that has one without the setting api or site.
var defaultAPIs = map[string]string{
	"whatsapp":     "https://graph.facebook.com",
	"twilio":       "https://api.twilio.com",
	"telegram":     "https://api.telegram.org",
	"intercom":     "https://api.intercom.io",
	"slack":        "https://slack.com",
	"microsoft365": "https://graph.microsoft.com",
}

// listCalledHosts returns the hosts that the connector calls, as entries of the allowlist.
func (c connectorSpec) listCalledHosts() (hosts []string) {
	if server := c.Settings["server"]; server != "" {
		if _, _, err := net.SplitHostPort(server); err != nil && c.Settings["tls"] == "starttls" {
			server += ":143"
		} else if err != nil {
			server += ":993" // only IMAP has default ports
		}
		hosts = append(hosts, server)
	}
	tokenURL := c.Settings["token_url"]
	if auth := c.Settings["auth"]; auth == oauth.AuthServiceAccount || auth == oauth.AuthRefreshToken {
		tokenURL = cmp.Or(tokenURL, oauth.GoogleTokenURL)
	} else if tenant := c.Settings["tenant"]; tenant != "" {
		tokenURL = cmp.Or(tokenURL, oauth.MicrosoftTokenURL(tenant))
	}
	relay, _ := connectors.CutCredentials(c.Secrets[connectors.RelaySecret])
	verifier := connectors.CaptchaVerifierURL(c.Settings[store.CaptchaSetting])
	for _, address := range []string{cmp.Or(c.Settings["api"], defaultAPIs[c.Kind], c.Settings["site"]), tokenURL, relay, verifier} {
		if u, err := url.Parse(address); err == nil && u.Host != "" && !slices.Contains(hosts, u.Host) {
			hosts = append(hosts, u.Host)
		}
	}
	return hosts
}

// allowHosts implements --allow-host.
func (c connectorSpec) allowHosts(cmd *cobra.Command, o *cli.Options) error {
	called := c.listCalledHosts()
	if len(called) == 0 {
		fmt.Fprintln(cmd.ErrOrStderr(), "the connector calls no host, so none was allowed")
		return nil
	}
	for _, host := range called {
		if egress.ValidatePublicEntry(host) != nil {
			return cli.UsageErrorf("--allow-host: %s is not a public host. Omit the flag, and add the host to webhook_hosts on every node; "+
				"on one server, rondo init --url URL --allow-host HOST:PORT does that", host)
		}
	}
	return o.WithClient(cmd.Context(), func(ctx context.Context, api *client.Client) error {
		hosts, err := cli.UpdatePublicHosts(ctx, api, called, nil)
		if err != nil {
			return fmt.Errorf("--allow-host: %w", err)
		}
		for _, host := range called {
			note := "host " + host + " is allowed, if its address is public"
			if slices.Contains(hosts.HiddenByProxy, "https://"+host) {
				note = cli.HiddenByProxyWarning(host)
			}
			fmt.Fprintln(cmd.ErrOrStderr(), cli.SanitizeForTerminal(note))
		}
		return nil
	})
}

// allowCaptchaHost allows the verifier of a CAPTCHA provider that is given by name. Without it the setting has no effect, and
// its address is Rondo's own choice. A failure is only a warning, because the cluster then says what is missing.
func allowCaptchaHost(cmd *cobra.Command, o *cli.Options, setting string) {
	if connectors.CaptchaVerifierURL(setting) == setting {
		return
	}
	spec := connectorSpec{Settings: map[string]string{store.CaptchaSetting: setting}}
	if err := spec.allowHosts(cmd, o); err != nil {
		o.Printer(cmd).Warning("the verifier's host was not allowed: "+err.Error(), "captcha_not_checked")
	}
}

// allowTwilioHost lets a new Twilio connector fetch its missed messages, unless --allow-host=false forbids it. Like allowCaptchaHost,
// it allows only an address that is Rondo's own choice.
func (a *addConnectorOperation) allowTwilioHost() {
	if a.Kind != fsm.TwilioKind || a.Settings["api"] != "" || a.cmd.Flags().Changed("allow-host") {
		return
	}
	if err := (connectorSpec{Kind: a.Kind}).allowHosts(a.cmd, a.o); err != nil {
		a.o.Printer(a.cmd).Warning("missed messages cannot be fetched, because Twilio's host was not allowed: "+err.Error(), "not_allowed")
	}
}

// allowStoredHosts is allowHosts for an existing connector. Its stored secrets cannot be read, so only the given ones count.
func allowStoredHosts(cmd *cobra.Command, o *cli.Options, id string, secrets map[string]string) error {
	stored := connectorSpec{id: id}
	if err := o.WithClient(cmd.Context(), func(ctx context.Context, api *client.Client) error {
		_, err := api.Do(ctx, http.MethodGet, stored.path(), nil, &stored)
		return err
	}); err != nil {
		return err
	}
	stored.Secrets = secrets
	if err := stored.allowHosts(cmd, o); err != nil || stored.Kind != store.SMTPKind {
		return err
	}
	return o.WithClient(cmd.Context(), func(ctx context.Context, api *client.Client) error {
		var result testResult
		if _, err := api.Do(ctx, http.MethodPost, stored.path()+"/test", cli.Doc{}, &result); err != nil {
			return err
		}
		for _, problem := range result.Missing {
			o.Printer(cmd).Warning(problem.Detail, problem.Code)
		}
		if len(result.Missing) == 0 {
			fmt.Fprintln(cmd.ErrOrStderr(), cli.SanitizeForTerminal(result.Explanation))
		}
		return nil
	})
}
