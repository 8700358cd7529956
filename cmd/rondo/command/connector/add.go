package connector

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/client"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
	"github.com/rondohq/rondo/httpapi/connectors/mailbox"
	"github.com/rondohq/rondo/httpapi/connectors/outbound"
	"github.com/rondohq/rondo/httpapi/connectors/setupguide"
)

const addHelp = `Connect a message provider. The command prompts for the required values, explains
where to find each, and then prints what to configure at the provider.

KIND is one of: %s.
The whatsapp kind also covers Messenger and Instagram. The slack and smtp kinds
send notifications to agents, and have no inbox. The form kind turns web forms into
leads: it prints HTML to paste or, with --setting provider=typeform, tally, jotform or
google_ads, the webhook to enter there. The ticket_system kind polls a system that you
describe; the kinds after it are that kind with a ready description. Of those, github,
gitlab, jira, jira_cloud and zammad change no ticket until you set assignments=write.

In scripts, pass the values with --setting and --secret. Secrets that you enter at
the provider, such as Meta's verify token, are generated and shown once.`

// An addConnectorOperation holds the state of `rondo connector create`.
type addConnectorOperation struct {
	o   *cli.Options
	cmd *cobra.Command

	connectorSpec
	settingAndSecretFlags
	unsigned  bool
	guide     setupguide.Guide
	generated map[string]string // generated secrets to enter at the provider

	team, publicURL         string
	allowHost, createsInbox bool
	hasPrompted             bool
	workedElsewhere         bool
	officeHours             officeHoursFlags
}

// A connectorSpec is the body of PUT /v1/connectors/{id}.
type connectorSpec struct {
	id       string
	Name     string            `json:"name"`
	Kind     string            `json:"kind"`
	Inbox    string            `json:"inbox,omitempty"`
	Opens    bool              `json:"opens"`
	Settings map[string]string `json:"settings"`
	Secrets  map[string]string `json:"secrets"`
}

func (c connectorSpec) path() string { return "/v1/connectors/" + url.PathEscape(c.id) }

func (c connectorSpec) sendsNotifications() bool { return store.ChannelOfNotifierKind(c.Kind) != 0 }

func addCommand(o *cli.Options) *cobra.Command {
	a := &addConnectorOperation{o: o, generated: map[string]string{}}
	links, address := false, ""
	kinds := creatableKinds()
	cmd := &cobra.Command{
		Use: "create KIND", Short: "Connect a message provider interactively", Args: cobra.ExactArgs(1),
		Long: fmt.Sprintf(addHelp, strings.Join(kinds, ", ")),
		Example: `  rondo connector create whatsapp --inbox support
  rondo connector create form --team sales --setting redirect=https://www.example.com/thanks
  rondo connector create email --inbox support --setting own=support@example.com
  rondo connector create imap --inbox support --setting server=imap.example.com --setting username=support@example.com
  rondo connector create gitea --inbox support --setting site=https://git.example.com --setting project=acme/support
  rondo connector create twilio --inbox sms --secret auth_token=env:TWILIO_AUTH_TOKEN --address https://rondo.example.com`,
		ValidArgsFunction: cobra.FixedCompletions(kinds, cobra.ShellCompDirectiveNoFileComp),
	}
	f := cmd.Flags()
	f.StringVar(&a.Inbox, "inbox", "", "inbox that receives the messages")
	f.StringVar(&a.team, "team", "", "also create an inbox that assigns to this team by round robin")
	f.BoolVar(&a.workedElsewhere, catalog.WorkedElsewhereFlag, false, catalog.WorkedElsewhereHelp)
	a.officeHours.addTo(cmd)
	f.BoolVar(&a.allowHost, "allow-host", false, allowHostHelp)
	f.StringVar(&a.id, "id", "", "connector id (default: the kind)")
	f.StringVar(&a.Name, "name", "", "display name (default: the id)")
	f.StringVar(&address, "address", "", "URL at which the provider reaches Rondo (default: see rondo cluster url)")
	f.BoolVar(&links, "links", false, "only link conversations that another connector has opened")
	f.BoolVar(&a.unsigned, "unsigned", false, "authenticate with a token in the URL, for providers that do not sign requests (such as older Chatwoot versions)")
	a.addFlags(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		a.cmd, a.Kind, a.Opens = cmd, args[0], !links
		a.id = cmp.Or(a.id, a.Kind)
		a.Name = cmp.Or(a.Name, a.id)
		if err := a.parseArgs(address); err != nil {
			return err
		}
		return a.run()
	}
	return cmd
}

// creatableKinds returns the values of KIND.
func creatableKinds() []string { return append(fsm.ConnectorKinds(), helpdesk.ReadyDescriptions()...) }

// parseArgs parses and validates the command line.
func (a *addConnectorOperation) parseArgs(address string) (err error) {
	if a.Settings, err = a.readSettings(); err != nil {
		return err
	}
	if helpdesk.ReadyDescription(a.Kind) != "" {
		a.Settings[helpdesk.ProviderSetting] = a.Kind
		a.Kind = store.TicketSystemKind
	}
	if a.Kind == store.TicketSystemKind && setupguide.RequiresAssignments(a.Settings) {
		a.Settings[store.AssignmentsSetting] = cmp.Or(a.Settings[store.AssignmentsSetting], store.AssignmentsCompare)
	}
	var known bool
	if a.guide, known = setupguide.ForKind(a.Kind); !known {
		return cli.UsageErrorf("unknown connector kind %q: use %s", a.Kind, strings.Join(creatableKinds(), ", "))
	}
	if address != "" {
		a.Settings[ingest.AddressSetting] = deliveryURL(address, a.id)
	}
	if a.Secrets, err = a.readSecrets(a.cmd); err != nil {
		return err
	}
	if a.unsigned {
		if a.guide, known = a.guide.WithTokenInsteadOfSignature(); !known {
			return cli.UsageErrorf("--unsigned is not supported: %s signs its requests, and the signature is required", a.guide.Provider)
		}
	}
	return firstUsageError(a.guide.Validate(a.Settings, a.Secrets))
}

// firstUsageError returns the first validation error as a usage error.
func firstUsageError(fieldErrors []setupguide.FieldError) error {
	if len(fieldErrors) == 0 {
		return nil
	}
	flag := "--setting"
	if fieldErrors[0].Secret {
		flag = "--secret"
	}
	return cli.UsageErrorf("%s %s: %s", flag, fieldErrors[0].Name, fieldErrors[0].Message)
}

// deliveryURL expands a base URL to the connector's delivery URL. A URL that has a path is
// returned unchanged.
func deliveryURL(address, id string) string {
	u, err := url.Parse(address)
	if err != nil || strings.Trim(u.Path, "/") != "" {
		return address
	}
	return strings.TrimRight(address, "/") + connectorSpec{id: id}.path() + "/deliveries"
}

func (a *addConnectorOperation) run() error {
	if err := a.checkIDAndInbox(); err != nil {
		return err
	}
	if err := a.checkWorkedElsewhere(); err != nil {
		return err
	}
	if err := a.officeHours.parse(a.createsInbox); err != nil {
		return err
	}
	if err := a.fillMissingValues(); err != nil {
		return err
	}
	if err := a.askAboutDetails(); err != nil {
		return err
	}
	if a.allowHost {
		if err := a.allowHosts(a.cmd, a.o); err != nil {
			return err
		}
	} else {
		allowCaptchaHost(a.cmd, a.o, a.Settings[store.CaptchaSetting])
		a.allowTwilioHost()
	}
	if a.createsInbox {
		if err := a.o.WithClient(a.cmd.Context(), a.createTeamInbox); err != nil {
			return err
		}
	}
	response, err := a.putConnector()
	if err != nil {
		return err
	}
	p := a.o.Printer(a.cmd)
	p.PrintWarnings(response)
	if p.Format != cli.FormatTable {
		return a.showWithGeneratedSecrets(p, response)
	}
	if a.sendsNotifications() {
		return a.printNotifierSteps(p, response)
	}
	if mailbox.IsPolled(a.Kind) {
		return a.printMailboxSteps(p)
	}
	if a.Kind == store.TicketSystemKind {
		return a.printTicketSystemSteps(p)
	}
	if err := a.printSetupSteps(p, response); err != nil {
		return err
	}
	if err := a.promptForRevealedSecrets(p); err != nil {
		return err
	}
	if err := a.chooseSources(p); err != nil {
		return err
	}
	return a.testAndPrintNextSteps(p)
}

// checkIDAndInbox checks that the id is free and resolves the inbox, before the user types any secret.
func (a *addConnectorOperation) checkIDAndInbox() error {
	var inboxes struct{ Items []struct{ ID string } }
	err := a.o.WithClient(a.cmd.Context(), func(ctx context.Context, c *client.Client) error {
		var problem *client.Problem
		if _, err := c.Do(ctx, http.MethodGet, a.path(), nil, nil); err == nil {
			return cli.UsageErrorf("connector %s already exists: change it with rondo connector set %s, or add another with --id NAME", a.id, a.id)
		} else if !errors.As(err, &problem) || problem.Status != http.StatusNotFound {
			return err
		}
		if a.team != "" {
			return a.planTeamInbox(ctx, c)
		}
		if a.sendsNotifications() {
			var err error
			a.publicURL, err = cli.FetchPublicURL(ctx, c)
			return err
		}
		if a.Inbox != "" {
			_, err := c.Do(ctx, http.MethodGet, "/v1/inboxes/"+url.PathEscape(a.Inbox), nil, nil)
			return err
		}
		_, err := c.Do(ctx, http.MethodGet, "/v1/inboxes?limit=200", nil, &inboxes)
		return err
	})
	if err != nil || a.Inbox != "" || a.sendsNotifications() {
		return err
	}
	var names []string
	for _, one := range inboxes.Items {
		names = append(names, one.ID)
	}
	switch {
	case len(names) == 0:
		return cli.UsageErrorf("no inbox exists yet; to create one that assigns to a team, add --team TEAM")
	case len(names) == 1:
		a.Inbox = names[0]
		return nil
	case !canPrompt():
		return cli.UsageErrorf("--inbox is required: use one of %s", strings.Join(names, ", "))
	}
	a.Inbox, err = promptLine(a.cmd, "Inbox for incoming messages ("+strings.Join(names, ", ")+"): ")
	return err
}

// fillMissingValues generates or prompts for the missing values.
func (a *addConnectorOperation) fillMissingValues() error {
	for i := 0; i < len(a.guide.Values); i++ {
		if i > 0 {
			a.guide = a.guide.WithSettings(a.Settings) // earlier values can determine which others are required
		}
		v := a.guide.Values[i]
		values := a.Settings
		if v.Secret {
			values = a.Secrets
		}
		switch {
		case values[v.Name] != "":
		case v.Name == outbound.ConsoleSetting && a.publicURL != "":
		case v.Requirement == setupguide.Generated:
			values[v.Name] = rand.Text()
			a.generated[v.Name] = values[v.Name]
		case v.Requirement == setupguide.Required:
			text, err := a.promptUntilValid(v)
			if err != nil {
				return err
			}
			values[v.Name] = text
		}
	}
	return nil
}

// askAboutDetails asks whether a notifier includes customer details. A complete command line gets no question,
// because a script may run at a terminal.
func (a *addConnectorOperation) askAboutDetails() error {
	if !a.sendsNotifications() || !a.hasPrompted || a.Settings[outbound.DetailsSetting] != "" {
		return nil
	}
	answer, err := promptLine(a.cmd, "Include the customer's addresses, message and form answers, so that agents can call or reply at once?\n"+
		"Rondo cannot erase what it has sent. [y/N]: ")
	if strings.HasPrefix(strings.ToLower(answer), "y") {
		a.Settings[outbound.DetailsSetting] = outbound.DetailsOn
	}
	return err
}

// promptUntilValid prompts for a value until it is valid.
func (a *addConnectorOperation) promptUntilValid(v setupguide.Value) (string, error) {
	if !canPrompt() {
		if v.Secret {
			return "", cli.UsageErrorf("--secret %s=FILE is required: enter %s", v.Name, v.Where)
		}
		return "", cli.UsageErrorf("--setting %s=VALUE is required: enter %s", v.Name, v.Where)
	}
	a.hasPrompted = true
	for {
		text, err := promptForValue(a.cmd, v)
		if err != nil {
			return "", err
		}
		message := "a value is required; press Ctrl-C to cancel without creating the connector"
		if text != "" {
			if message = v.Validate(text); message == "" {
				return text, nil
			}
		}
		printToTerminal(a.cmd, "  "+message+"\n")
	}
}

func promptForValue(cmd *cobra.Command, v setupguide.Value) (string, error) {
	message := "Enter " + v.Where + ".\n" + v.Name
	if v.Secret {
		return promptSecret(cmd, message+" (input is hidden): ")
	}
	return promptLine(cmd, message+": ")
}

func (a *addConnectorOperation) putConnector() (response cli.Doc, err error) {
	var raw []byte
	err = a.o.WithClient(a.cmd.Context(), func(ctx context.Context, c *client.Client) error {
		_, err := c.Do(ctx, http.MethodPut, a.path(), a.connectorSpec, &raw, client.IfMatch(0))
		return err
	})
	if err != nil {
		return nil, err
	}
	return cli.DecodeDoc(raw)
}

// showWithGeneratedSecrets prints the response in a machine-readable format, adding the generated secrets, which
// cannot be retrieved later.
func (a *addConnectorOperation) showWithGeneratedSecrets(p *cli.Printer, response cli.Doc) error {
	if p.Format == cli.FormatName {
		return p.Line("%s", a.id)
	}
	generated := cli.Doc{}
	for name, value := range maps.All(a.generated) {
		generated[name] = value
	}
	response["secrets_made"] = generated
	return showDoc(p, response)
}
