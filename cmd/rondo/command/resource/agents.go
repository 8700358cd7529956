package resource

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/auth/secret"
	"github.com/rondohq/rondo/httpapi/client"
)

const (
	agentHelp = `Manage the agents who take conversations: people, shared accounts and bots. Set
their presence, and release their conversations when they are absent or leave.`
	agentExamples = `  rondo agent create mallory --name "Mallory Quinn" --languages en,es --role supervisor
  rondo agent away mallory --reason lunch --until 13:30
  rondo agent available mallory
  rondo agent release mallory --indefinite       # sick leave: requeue the conversations
  rondo agent holdings mallory                   # what the agent owns
  rondo agent delete mallory --to-team sales     # share their contacts among a team
  rondo agent skipped mallory --since 7d
  rondo agent list --sort name -o json`

	groupHelp = `Manage groups of agents. Teams and inboxes that include a group are updated when
its members change.`
	groupExamples = `  rondo group create night --members ana,ben
  rondo group members add night cleo`
)

var (
	conversationsChoice = []string{"keep", "requeue"}

	reasonField = catalog.Field{Pointer: "/reason", Kind: catalog.Text, Flag: "reason", Help: "reason to record"}
	fromField   = catalog.Field{Pointer: "/from", Kind: catalog.Time, Flag: "from",
		Help: "start: a date, a timestamp, 17:30 or 2h (default: now)"}
	untilField  = catalog.Field{Pointer: "/until", Kind: catalog.Time, Flag: "until", Help: "automatic end: a date, a timestamp, 17:30 or 2h"}
	deputyField = catalog.Field{Pointer: "/deputy", Kind: catalog.Text, Flag: "deputy", Help: "agent who receives this agent's direct assignments in the meantime"}
	leaseField  = catalog.Field{Pointer: "/lease_seconds", Kind: catalog.Number, Flag: "lease",
		Help: "time until the status expires without a heartbeat"}
	indefiniteField = catalog.Field{Pointer: "/indefinite", Kind: catalog.Bool, Flag: "indefinite",
		Help: "keep the agent out until someone brings them back, whatever their shifts"}
	sinceField = catalog.Field{Pointer: "?since", Kind: catalog.PastTime, Flag: "since",
		Help: "start of the period, such as 2027-01-05 or 7d"}
	toField = catalog.Field{Pointer: "/to", Kind: catalog.Choice, Flag: "to", Choices: []string{"requeue", "keep"}, Default: "requeue",
		Help: "how to handle open conversations"}
)

// conversationsField returns the --conversations flag, which handles a removed agent's open
// conversations.
func conversationsField(pointer string) catalog.Field {
	return catalog.Field{Pointer: pointer, Kind: catalog.Choice, Flag: "conversations", Choices: conversationsChoice, Help: "how to handle open conversations"}
}

func presenceAction(use, short, status string) action {
	keepPlans := catalog.Field{Pointer: "/keep_plans", Kind: catalog.Bool, Flag: "keep-plans",
		Help: "keep other time off (the default); =false replaces the current absence or, with --from, the next planned one"}
	fields := []catalog.Field{reasonField, fromField, untilField, leaseField, keepPlans}
	if status != "available" {
		fields = append(fields, deputyField, indefiniteField)
	}
	return action{
		use: use, short: short, args: []string{"agents"}, route: "PUT /v1/agents/{0}/presence",
		body: cli.Doc{"status": status}, fields: fields, show: showPresence,
	}
}

// showPresence prints an agent's current and planned status in one line.
func showPresence(p *cli.Printer, raw []byte) error {
	return showDocOrName(p, raw, func(doc cli.Doc) error {
		field := func(pointer string) string {
			v, _ := cli.Get(doc, pointer)
			return cli.FormatValue(v)
		}
		message := resourceID(doc) + " is " + strings.ReplaceAll(field("/presence/status"), "_", " ")
		if until := field("/presence/until"); until != "-" {
			message += " until " + until
		} else if field("/presence/indefinite") == "yes" {
			message += " until further notice"
		}
		if reason := field("/presence/reason"); reason != "-" {
			message += " (" + reason + ")"
		}
		if until := field("/presence/wrap_up_until"); until != "-" {
			message += "; in wrap-up until " + until
		}
		if status := field("/presence/planned/status"); status != "-" {
			message += "; " + strings.ReplaceAll(status, "_", " ") + " from " + field("/presence/planned/from")
			message += prefixedOrPlaceholder(field("/presence/planned/until"), "", " until ")
		}
		planned, _ := cli.Get(doc, "/presence/plans")
		if plans, _ := planned.([]any); len(plans) > 1 {
			message += fmt.Sprintf(", and %d more planned", len(plans)-1)
		}
		if doc["suspended"] == true {
			message += "; suspended, so not assigned anything until you run: rondo agent set " + field("/id") + " --suspended=false"
		}
		if doc["release"] != nil {
			message += fmt.Sprintf("; conversations requeued: %s, kept: %s; contacts that change owner: %s",
				field("/release/requeued"), field("/release/kept"), field("/release/owners_changed"))
		}
		return p.Line("%s", message)
	})
}

var agentActions = append([]action{
	{use: "release AGENT", short: "Release an agent's open conversations and set them to unavailable", args: []string{"agents"},
		route: "POST /v1/agents/{0}/release", fields: []catalog.Field{toField, reasonField, untilField, indefiniteField}, show: showPresence},
	holdingsAction,
	redistributeAction,
	presenceAction("available AGENT", "Set an agent to available", "available"),
	presenceAction("away AGENT", "Set an agent to away; team settings determine whether their conversations are requeued", "away"),
	presenceAction("break AGENT", "Put an agent on a break", "in_break"),
	presenceAction("unavailable AGENT", "Set an agent to unavailable", "unavailable"),
	{use: "summary AGENT", short: "Show what an agent missed and their position in each rotation", args: []string{"agents"}, route: "GET /v1/agents/{0}/inbox-summary", fields: []catalog.Field{sinceField}, show: showAwaySummary},
	{use: "skipped AGENT", short: "Show how often and why an agent was skipped",
		args: []string{"agents"}, route: "GET /v1/agents/{0}/passed-over",
		fields: []catalog.Field{sinceField, {Pointer: "?until", Kind: catalog.PastTime, Flag: "until", Help: "end of the period"},
			{Pointer: "?page_token", Kind: catalog.Text, Flag: "page-token", Help: "page token from the previous output"}}, show: showSkipSummary},
	{parent: "identity", use: "show AGENT", short: "Show an agent's linked SSO account and last single sign-on",
		args: []string{"agents"}, route: "GET /v1/agents/{0}/identity", show: showFields},
	{parent: "identity", use: "approve AGENT SUBJECT", short: "Link the SSO account that awaits approval", args: []string{"agents", ""},
		route: "POST /v1/agents/{0}/identity/approve", fields: []catalog.Field{argField(1, "/subject")}, show: showFields},
	{parent: "identity", use: "dismiss AGENT", short: "Dismiss a rejected single sign-on, so that the agent gets work again",
		args: []string{"agents"}, route: "POST /v1/agents/{0}/identity/dismiss", show: showFields},
	{parent: "identity", use: "decline-email AGENT ADDRESS", short: "Keep the agent's address instead of the issuer's ADDRESS",
		args: []string{"agents", ""}, route: "POST /v1/agents/{0}/identity/decline-email",
		fields: []catalog.Field{argField(1, "/issuer_email")}, show: showFields},
	{parent: "identity", use: "unlink AGENT", short: "Unlink the SSO account and sign the agent out; the next sign-in links it again", args: []string{"agents"}, route: "DELETE /v1/agents/{0}/identity", show: showFields},
	{use: "heartbeat AGENT", short: "Renew an agent's presence lease", args: []string{"agents"},
		route: "POST /v1/agents/{0}/heartbeat", show: showPresence},
	{use: "unplan AGENT", short: "Cancel a planned status change", args: []string{"agents"},
		route: "DELETE /v1/agents/{0}/presence/plan", show: showPresence,
		fields: []catalog.Field{{Pointer: "?from", Kind: catalog.Time, Flag: "from", Help: "start of the change (default: the next one)"}}},
	{use: "end-wrap-up AGENT", short: "End an agent's wrap-up time early", args: []string{"agents"},
		route: "DELETE /v1/agents/{0}/wrap-up", show: showPresence},
	historyAction,
}, calendarActions(catalog.Agent)...)

var historyAction = action{
	use: "history AGENT", short: "Show an agent's presence history, newest first", args: []string{"agents"}, route: "GET /v1/agents/{0}/presence/history", fields: []catalog.Field{
		{Pointer: "?limit", Kind: catalog.Number, Flag: "limit", Help: "maximum number of entries, up to 200"},
	}, show: showItems(historyColumns),
}

var historyColumns = []catalog.Column{
	catalog.TextColumn("STATUS", "/status"), catalog.TimestampColumn("FROM", "/from"), catalog.TimestampColumn("TO", "/to"), catalog.TimestampColumn("UNTIL", "/until"),
	catalog.TextColumn("REASON", "/reason"), catalog.TextColumn("BY", "/by"), catalog.TextColumn("ID", "/id"),
}

var signOnColumns = []catalog.Column{
	catalog.TextColumn("AGENT", "/agent"), catalog.TimestampColumn("LAST SIGN-ON", "/last_sign_on_at"),
	catalog.TextColumn("REJECTION", "/rejection"), catalog.TextColumn("ISSUER EMAIL", "/issuer_email"),
}

var groupActions = []action{
	{use: "delete GROUP", short: "Delete a group that is not in use", args: []string{"groups"}, route: "DELETE /v1/groups/{0}", show: showDeleted},
	{parent: "members", use: "add GROUP AGENT", short: "Add an agent to a group", args: []string{"groups", "agents"}, route: "PUT /v1/groups/{0}/members/{1}", show: showStateSummary(catalog.Group)},
	{parent: "members", use: "remove GROUP AGENT", short: "Remove an agent from a group", args: []string{"groups", "agents"}, route: "DELETE /v1/groups/{0}/members/{1}", show: showStateSummary(catalog.Group)},
}

const inviteHelp = `Print a link that lets an agent set their password. If the cluster has a public URL
and an smtp connector, the agent also gets it by email. The link works once, expires
after three days, and invalidates any earlier link.

Also use it to reset a forgotten password. The old password remains valid until
the agent sets a new one.`

// agentCommands returns the agent commands that are not simple actions.
func agentCommands(o *cli.Options) []*cobra.Command {
	var site string
	var noEmail bool
	cmd := &cobra.Command{Use: "invite AGENT", Short: "Print a link for an agent to set or reset their password", Long: inviteHelp, Args: cobra.ExactArgs(1), ValidArgsFunction: completeArgs(o, "agents")}
	cmd.Flags().StringVar(&site, "site", "", "URL that the agent uses to reach Rondo; sends no email (default: the public URL or the server)")
	cmd.Flags().BoolVar(&noEmail, "no-email", false, "only print the link")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if at, err := url.Parse(site); site != "" && (err != nil || at.Host == "" || at.Scheme != "https" && at.Scheme != "http") {
			return cli.UsageErrorf("--site is %q: use a URL such as https://rondo.example", site)
		}
		newSecret := secret.New()
		return o.WithClient(cmd.Context(), func(ctx context.Context, api *client.Client) error {
			public, err := cli.FetchPublicURL(ctx, api)
			if err != nil {
				return err
			}
			if public != "" && site == "" && !noEmail {
				return sendAndPrintInvitation(ctx, api, o.Printer(cmd), args[0])
			}
			var raw []byte
			if _, err := api.Do(ctx, http.MethodPost, "/v1/agents/"+url.PathEscape(args[0])+"/invite", map[string]string{"secret_sha256": secret.HexHash(newSecret)}, &raw); err != nil {
				return err
			}
			site = cmp.Or(site, public, api.Servers()[0])
			path := "/set-password#" + newSecret
			raw, err = replaceField(raw, "path", []byte(strconv.Quote(path)))
			if err != nil {
				return err
			}
			p := o.Printer(cmd)
			if printed, err := p.PrintIfStructured(raw); printed {
				return err
			}
			return p.Text(strings.TrimRight(site, "/") + path + "\n")
		})
	}
	return []*cobra.Command{cmd, deleteAgentCommand(o, cli.IsInteractive), signOnsCommand(o)}
}

func signOnsCommand(o *cli.Options) *cobra.Command {
	var flags listFlags
	cmd := &cobra.Command{Use: "sign-ons", Short: "List each agent's last single sign-on", Args: cobra.NoArgs}
	flags.addFlags(cmd, nil)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		l, err := flags.buildRequest("/v1/sign-ons")
		if err != nil {
			return err
		}
		return showList(cmd, o, l, signOnColumns)
	}
	return cmd
}

func sendAndPrintInvitation(ctx context.Context, api *client.Client, p *cli.Printer, agent string) error {
	invitation, err := cli.SendInvitation(ctx, api, agent, url.Values{})
	if err != nil {
		return err
	}
	if printed, err := p.PrintIfStructured(invitation.Raw); printed {
		return err
	}
	if invitation.EmailedTo != "" {
		fmt.Fprintf(p.Err, "This link was emailed to %s:\n", cli.SanitizeForTerminal(invitation.EmailedTo))
	} else if invitation.EmailError != "" {
		p.Warning("the link was not emailed, so send it yourself: "+invitation.EmailError, "not_emailed")
	}
	return p.Line("%s", invitation.URL)
}
