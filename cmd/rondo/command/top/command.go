// Package top implements `rondo top`, a live terminal view of a cluster. Every second it
// reads the node list and each node's metrics.
//
// Start with command.go, then sample.go (sampling), metrics.go (parsing), frame.go (display) and
// terminal.go.
package top

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"time"

	"github.com/mattn/go-isatty"
	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

const topHelp = `Show a live view of the cluster: nodes, request rate and latency, assignments, and
each team's queue. The view refreshes every second. Press q or Ctrl-C to exit.

With --once, or if the output is not a terminal, the command prints one sample and
exits. With -o json, it prints one object per line every second. It requires the
cluster.read and metrics.read permissions.`

// sampleInterval is the sampling interval.
const sampleInterval = time.Second

// Command returns `rondo top`. defaults are the servers to use if none is specified.
func Command(defaults []string) *cobra.Command {
	o := cli.New(defaults)
	var once bool
	cmd := &cobra.Command{
		Use: "top", Short: "Show a live view of nodes, requests, assignments and queues", Args: cobra.NoArgs,
		Long:    topHelp + "\n\n" + cli.ExitHelp,
		Example: "  rondo top\n  rondo top --once -o json",
	}
	o.AddFlags(cmd)
	cmd.Flags().BoolVar(&once, "once", false, "print one sample and exit")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if o.Output != cli.FormatTable && o.Output != cli.FormatJSON {
			return cli.UsageErrorf("--output is %q: use table or json", o.Output)
		}
		sampler, err := newSampler(cmd.Context(), o)
		if err != nil {
			return err
		}
		defer sampler.close()
		p := o.Printer(cmd)
		out, isFile := p.Out.(*os.File)
		switch {
		case o.Output == cli.FormatJSON:
			return printJSONLines(cmd.Context(), sampler, p, once)
		case once, !isFile, !isatty.IsTerminal(out.Fd()), !isatty.IsTerminal(os.Stdin.Fd()):
			f, err := sampler.nextFrame(cmd.Context())
			if err != nil {
				return err
			}
			return p.Text(f.render(p.Columns, p.Coloured))
		}
		return runFullScreen(cmd.Context(), sampler, p, out)
	}
	cli.UseTemporaryToken(cmd, o, "operator")
	cli.UseClientExitCodes(cmd)
	return cmd
}

// printJSONLines prints one JSON object per sample.
func printJSONLines(ctx context.Context, l *sampler, p *cli.Printer, once bool) error {
	for {
		f, err := l.nextFrame(ctx)
		if ctx.Err() != nil {
			return nil // cancelled
		}
		if err != nil {
			return err
		}
		line, err := json.Marshal(f)
		if err != nil {
			return fmt.Errorf("encode a sample: %w", err)
		}
		if err := p.Text(string(line) + "\n"); err != nil || once {
			return err
		}
	}
}
