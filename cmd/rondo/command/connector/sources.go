package connector

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm/shellword"
	"github.com/rondohq/rondo/httpapi/client"
	"github.com/rondohq/rondo/httpapi/connectors"
)

// chooseSources lists the provider's inboxes after a connector was added without a mapping, and
// at a terminal asks which of them to take.
func (a *addConnectorOperation) chooseSources(p *cli.Printer) error {
	setting, mappable := a.guide.Value(connectors.InboxMapSetting, false)
	if !mappable || a.Settings[setting.Name] != "" {
		return nil
	}
	var sources struct {
		Items []struct{ Source, Name string }
	}
	err := a.o.WithClient(a.cmd.Context(), func(ctx context.Context, c *client.Client) error {
		_, err := c.Do(ctx, http.MethodGet, a.path()+"/sources", nil, &sources)
		return err
	})
	if err != nil || len(sources.Items) == 0 {
		return nil //nolint:nilerr // the list is optional
	}
	var b strings.Builder
	fmt.Fprintf(&b, "\nThe connector takes the whole account at %s:\n", a.guide.Provider)
	for _, s := range sources.Items {
		fmt.Fprintf(&b, "  %-24s %s\n", s.Source, s.Name)
	}
	example := sources.Items[0].Source + "=" + a.Inbox
	if !canPrompt() {
		fmt.Fprintf(&b, "To take only a part, run: rondo connector set %s --setting %s\n", a.id, shellword.Quote(setting.Name+"="+example))
		return p.Text(cli.SanitizeForTerminal(b.String()))
	}
	for prompt := b.String(); ; {
		text, err := promptLine(a.cmd, cli.SanitizeForTerminal(prompt+"To take only some, list them with commas, such as "+example+". Press Enter to take all: "))
		if err != nil || text == "" {
			return err
		}
		if prompt = setting.Validate(text); prompt == "" {
			return a.patchConnector(cli.Doc{"settings": map[string]string{setting.Name: text}})
		}
		prompt = "  " + prompt + "\n"
	}
}

func (a *addConnectorOperation) patchConnector(body cli.Doc) error {
	return a.o.WithClient(a.cmd.Context(), func(ctx context.Context, c *client.Client) error {
		_, err := c.Do(ctx, http.MethodPatch, a.path(), body, nil)
		return err
	})
}
