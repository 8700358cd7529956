package report

import (
	"context"
	"net/http"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

// settingsCommand returns `rondo report settings`.
func settingsCommand(o *cli.Options) *cobra.Command {
	var settings struct {
		PerAgent bool `json:"per_agent"`
	}
	cmd := &cobra.Command{
		Use: "settings", Short: "Show or change whether reports have figures per agent", Args: cobra.NoArgs,
		Long:    "Show the report settings, or change them with a flag. They apply to every caller.",
		Example: "  rondo report settings\n  rondo report settings --per-agent=false",
	}
	cmd.Flags().BoolVar(&settings.PerAgent, "per-agent", true, "include figures for individual agents")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		method, body := http.MethodGet, any(nil)
		if cmd.Flags().Changed("per-agent") {
			method, body = http.MethodPut, settings
		}
		var raw []byte
		if err := o.WithClient(cmd.Context(), func(ctx context.Context, c *client.Client) error {
			_, err := c.Do(ctx, method, "/v1/reports/settings", body, &raw)
			return err
		}); err != nil {
			return err
		}
		p := o.Printer(cmd)
		if done, err := p.PrintIfStructured(raw); done {
			return err
		}
		if err := decodeReport(raw, &settings); err != nil {
			return err
		}
		if settings.PerAgent {
			return p.Line("Figures per agent are switched on.")
		}
		return p.Line(perAgentDisabledText)
	}
	return cmd
}

const perAgentDisabledText = "Figures per agent are switched off."
