package connector

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/client"
	"github.com/rondohq/rondo/httpapi/connectors/setupguide"
	"github.com/rondohq/rondo/httpapi/egress"
)

func showDoc(p *cli.Printer, doc cli.Doc) error {
	raw, err := json.Marshal(doc)
	if err != nil {
		return fmt.Errorf("encode the response: %w", err)
	}
	_, err = p.PrintIfStructured(raw)
	return err
}

// printSetupSteps prints the setup steps for the provider.
func (a *addConnectorOperation) printSetupSteps(p *cli.Printer, response cli.Doc) error {
	address := cli.FormatValue(response["address"])
	var b strings.Builder
	fmt.Fprintf(&b, "connector %s delivers %ss to inbox %s\n\nAt %s:\n", a.id, a.deliveredItem(), a.Inbox, a.guide.Provider)
	steps := a.guide.StepsWith(address, a.generated)
	for i := range steps {
		steps[i].Enter = strings.ReplaceAll(steps[i].Enter, "inbox set INBOX ", "inbox set "+a.Inbox+" ")
	}
	writeSetupSteps(&b, steps)
	if len(a.generated) > 0 {
		b.WriteString("Generated secrets will not be shown again.\n")
	}
	if response["address_from"] == "node" {
		fmt.Fprintf(&b, "\nThis is the node's own address, which %s must be able to reach over HTTPS. To secure a trial\n"+
			"and publish it, see /manual/one-server. To set the public URL of a secured cluster, use rondo cluster url.\n", a.guide.Provider)
	}
	return p.Text(cli.SanitizeForTerminal(b.String()))
}

// deliveredItem returns the noun for what the connector receives.
func (c connectorSpec) deliveredItem() string {
	if c.Kind == fsm.FormKind {
		return "submission"
	}
	return "message"
}

// printNotifierSteps prints the remaining steps for a connector that sends notifications.
func (a *addConnectorOperation) printNotifierSteps(p *cli.Printer, response cli.Doc) error {
	if len(cli.ListWarnings(response)) > 0 {
		return a.printNotifierRepair(p, response)
	}
	var b strings.Builder
	fmt.Fprintf(&b, "connector %s sends notifications to agents\n\nAt %s:\n", a.id, a.guide.Provider)
	writeSetupSteps(&b, a.guide.Steps)
	host, channel := "slack.com", "slack"
	if a.Kind == store.SMTPKind {
		host, channel = a.Settings["server"], "email"
	}
	switch {
	case a.allowHost, a.Kind == store.SMTPKind: // the node would have warned of a host that is not allowed
		b.WriteString("\nTo send a test message, run:\n")
	case egress.ValidatePublicEntry(host) == nil:
		fmt.Fprintf(&b, "\nNext: allow %s, unless webhook_hosts lists it, and test:\n  rondo connector set %s --allow-host\n", host, a.id)
	default:
		fmt.Fprintf(&b, "\nNext: add %s to webhook_hosts on every node, unless it is there, then run:\n", host)
	}
	fmt.Fprintf(&b, "  rondo connector test %s --agent AGENT\n", a.id)
	if notify, _ := cli.Get(response, "/settings/"+store.NotifySetting); notify == store.NotifyOfWork {
		b.WriteString("\nEveryone is notified of the work that needs them, and supervisors of alerts. Each person can turn that off.\n")
	} else {
		fmt.Fprintf(&b, "  rondo notification preferences AGENT --on offered:%[1]s --on assigned:%[1]s\n", channel)
	}
	return p.Text(cli.SanitizeForTerminal(b.String()))
}

// printNotifierRepair prints the next steps for a mail notifier that has failed its check.
func (a *addConnectorOperation) printNotifierRepair(p *cli.Printer, response cli.Doc) error {
	text := fmt.Sprintf("connector %s is saved, but notifies nobody yet\n\nNext: correct the cause of the warning.\n", a.id)
	isBlocked := strings.Contains(fmt.Sprint(cli.ListWarnings(response)), "webhook_hosts")
	if isBlocked && !a.allowHost && egress.ValidatePublicEntry(a.Settings["server"]) == nil {
		text += fmt.Sprintf("  To allow a public host:  rondo connector set %s --allow-host\n", a.id)
	}
	if isBlocked {
		text += "  To allow a private host: add it to webhook_hosts or, on one server, repeat rondo init --url with --allow-host HOST:PORT\n"
	}
	text += fmt.Sprintf("  To change a setting:     rondo connector set %s --setting NAME=VALUE\n", a.id)
	text += fmt.Sprintf("  To check again:          rondo connector test %s\n", a.id)
	return p.Text(cli.SanitizeForTerminal(text))
}

func writeSetupSteps(b *strings.Builder, steps []setupguide.Step) {
	for i, step := range steps {
		fmt.Fprintf(b, "  %d. %s\n", i+1, step.Do)
		if strings.HasPrefix(step.Enter, "<form") { // in Markdown, indented HTML is a code block
			fmt.Fprintf(b, "\n%s\n\n", step.Enter)
		} else if step.Enter != "" {
			fmt.Fprintf(b, "       %s\n", strings.ReplaceAll(step.Enter, "\n", "\n       "))
		}
	}
}

// promptForRevealedSecrets prompts for secrets that the provider reveals only after it has the URL.
func (a *addConnectorOperation) promptForRevealedSecrets(p *cli.Printer) error {
	for _, v := range a.guide.Values {
		if v.Requirement != setupguide.ShownByProvider || a.Secrets[v.Name] != "" {
			continue
		}
		later := fmt.Sprintf("rondo connector set %s --secret %s", a.id, v.Name)
		if !canPrompt() {
			if err := p.Line("Then run: %s=FILE, where FILE contains %s", later, v.Where); err != nil {
				return err
			}
			continue
		}
		text, err := promptSecret(a.cmd, "\nThen enter "+v.Where+".\n"+v.Name+" (input is hidden; leave it empty to set it later with "+later+"): ")
		if err != nil {
			return err
		}
		if text == "" {
			continue
		}
		if err := a.patchConnector(cli.Doc{"secrets": map[string]string{v.Name: text}}); err != nil {
			return err
		}
	}
	return nil
}

// testAndPrintNextSteps tests the new connector and prints the next steps. Missing values are not an error,
// because the connector has been created.
func (a *addConnectorOperation) testAndPrintNextSteps(p *cli.Printer) error {
	var t testResult
	if err := a.o.WithClient(a.cmd.Context(), func(ctx context.Context, c *client.Client) error {
		_, err := c.Do(ctx, http.MethodPost, a.path()+"/test", cli.Doc{}, &t)
		return err
	}); err != nil {
		return err
	}
	if err := p.Text("\n" + t.TicketSystem.describe() + t.describeAssignment()); err != nil {
		return err
	}
	for _, one := range t.Missing {
		if err := p.Line("Missing: %s", one.Detail); err != nil {
			return err
		}
	}
	if a.Kind == store.TicketSystemKind && len(t.Missing) > 0 {
		return p.Text("\nNext: fix that. Change a setting or secret with rondo connector set, and then run: rondo connector test " + a.id + "\n")
	}
	if a.Kind == store.TicketSystemKind {
		return p.Text("\nNext: create a ticket. To count the tickets that are already open, run: rondo connector import " + a.id + " --dry-run\n")
	}
	return p.Text("\nNext: send a test " + a.deliveredItem() + ". rondo connector list shows whether it arrived, or why it was rejected.\n")
}
