package conformance

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/credentials"
	"github.com/rondohq/rondo/httpapi/client"
)

const commandHelp = `Run the conformance suite against a live cluster. The command prints one line
per case: id, result, duration and title. A failure also shows the step, the expected
and actual results, and the cluster's decisions. Cases that do not run give the reason.

Each case creates its own resources under unique ids and cleans up afterwards, so the
cluster may be in use. Closed conversations, contacts and decisions remain.

The exit status is 0 if no case failed, 1 if a case failed or the cluster did not
respond, and 2 for invalid usage.`

const commandExamples = `  rondo conformance                                  # all cases, on rondo dev's nodes
  rondo conformance --server http://10.0.0.1:4600 --server http://10.0.0.2:4600 --case K7,K8
  rondo conformance --preset chatwoot                # the preset's cases, with its settings
  rondo conformance --list
  rondo conformance --show K7`

// An exitError is an error with an exit code.
type exitError struct {
	error
	code int
}

// ExitCode returns the process exit code.
func (e exitError) ExitCode() int { return e.code }

// Unwrap returns the underlying error.
func (e exitError) Unwrap() error { return e.error }

// exitUsage is the exit code for invalid usage.
const exitUsage = 2

// ErrFailed means that at least one case failed. Each failure has already been reported.
var ErrFailed = errors.New("the cluster does not conform: at least one case failed")

func usageError(err error) error { return exitError{err, exitUsage} }

// A commandFlags holds the parsed flags.
type commandFlags struct {
	options Options
	cases   []string
	list    bool
	show    string
	format  string
	preset  string
	presets func(name string) (Preset, error)
}

// Command returns `rondo conformance`. defaults are the servers to use if none is given, and
// presets looks up a preset by name. Usage errors have an ExitCode of 2.
func Command(defaults []string, presets func(name string) (Preset, error)) *cobra.Command {
	r := commandFlags{presets: presets}
	cmd := &cobra.Command{
		Use:     "conformance",
		Short:   "Run the conformance suite against a live cluster",
		Long:    commandHelp,
		Example: commandExamples,
		Args: func(cmd *cobra.Command, args []string) error {
			if err := cobra.NoArgs(cmd, args); err != nil {
				return usageError(err)
			}
			return nil
		},
		SilenceUsage:  true,
		SilenceErrors: true,
	}
	cmd.SetFlagErrorFunc(func(_ *cobra.Command, err error) error { return usageError(cli.ExplainFlagError(err)) })
	f := cmd.Flags()
	var named, older []string
	f.StringArrayVar(&named, "server", nil, "HTTP address of a node; repeat for each node ("+cli.ServersEnv+", comma-separated; default: the nodes of rondo dev)")
	f.StringArrayVar(&older, "addr", defaults, "alias of --server")
	f.StringSliceVar(&r.cases, "case", nil, "cases to run, comma-separated (default all)")
	f.StringVar(&r.preset, "preset", "", "start teams and inboxes from this preset's settings and rules; without --case, run the cases that the preset lists")
	f.BoolVar(&r.list, "list", false, "list the cases and their verdicts without running them")
	f.StringVar(&r.show, "show", "", "print one case without running it")
	f.StringVarP(&r.format, "output", "o", "text", "text or json")
	f.BoolVar(&r.options.Keep, "keep", false, "keep the resources that the cases create, for inspection")
	f.IntVar(&r.options.Parallel, "parallel", 1, fmt.Sprintf("cases to run concurrently, 1 to %d", ParallelMax))
	f.DurationVar(&r.options.ConnectTimeout, "reach", DefaultConnectTimeout, "how long to wait for the cluster before the first case")
	f.DurationVar(&r.options.Timeout, "timeout", DefaultCaseTimeout, "timeout for each case")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if f.Changed("addr") {
			named = append(named, older...)
		}
		r.options.Servers = cli.Addresses(named, defaults)
		return r.run(cmd)
	}
	return cmd
}

func (r *commandFlags) run(cmd *cobra.Command) error {
	out := cmd.OutOrStdout()
	if r.format != "text" && r.format != "json" {
		return usageError(fmt.Errorf("--output is %q: use text or json", r.format))
	}
	if r.options.Parallel < 1 || r.options.Parallel > ParallelMax {
		return usageError(fmt.Errorf("--parallel is %d: choose 1 to %d", r.options.Parallel, ParallelMax))
	}
	all, err := Catalogue()
	if err != nil {
		return err
	}
	if r.show != "" {
		return printCase(out, all, r.show)
	}
	if err := r.loadPreset(); err != nil {
		return usageError(err)
	}
	cases, err := SelectCases(all, r.cases)
	if err != nil {
		return usageError(err)
	}
	if r.list {
		return printCaseList(out, r.format, cases)
	}
	if _, err := credentials.New(client.Options{Servers: r.options.Servers}); err != nil {
		return usageError(err)
	}
	results, err := r.runCases(cmd, cases)
	if err != nil {
		return err
	}
	if countOutcomes(results)[Failed] > 0 {
		return ErrFailed
	}
	return nil
}

// loadPreset loads the preset and selects its cases if --case is not set.
func (r *commandFlags) loadPreset() error {
	if r.preset == "" {
		return nil
	}
	p, err := r.presets(r.preset)
	if err != nil {
		return err
	}
	r.options.Preset = &p
	if len(r.cases) == 0 {
		r.cases = p.Cases
	}
	return nil
}

// runCases runs the cases and prints each result as it completes.
func (r *commandFlags) runCases(cmd *cobra.Command, cases []*Case) ([]Result, error) {
	out, o := cmd.OutOrStdout(), r.options
	display := newProgressDisplay(cmd.ErrOrStderr(), len(cases))
	var broken error
	o.OnStart = display.show
	o.OnDone = func(result Result) {
		display.hide()
		if r.format == "text" && broken == nil {
			_, broken = io.WriteString(out, result.formatLine())
		}
	}
	results, err := Run(cmd.Context(), o, cases)
	display.hide()
	switch {
	case err != nil:
	case r.format == "json":
		err = writeJSON(out, results)
	case broken == nil:
		_, err = io.WriteString(out, summaryLine(results))
	}
	return results, errors.Join(err, broken)
}

func printCase(out io.Writer, all []*Case, name string) error {
	picked, err := SelectCases(all, []string{name})
	if err != nil {
		return usageError(err)
	}
	c := picked[0]
	text := c.Text
	if text == "" {
		text = fmt.Sprintf("%s  %s\nverdict %s\n", c.ID, c.Title, c.verdictWithReason())
	}
	_, err = io.WriteString(out, text)
	return err
}

// printCaseList prints one line per case, with the reason if it does not run.
func printCaseList(out io.Writer, format string, cases []*Case) error {
	var results []Result
	for _, c := range cases {
		results = append(results, Result{Case: c, Outcome: NotRun})
	}
	if format == "json" {
		return writeJSON(out, results)
	}
	var b strings.Builder
	for _, c := range cases {
		fmt.Fprintf(&b, "%-5s %-10s %s", c.ID, c.Verdict, c.Title)
		if c.Reason != "" {
			fmt.Fprintf(&b, " (%s)", c.Reason)
		}
		b.WriteByte('\n')
	}
	_, err := io.WriteString(out, b.String())
	return err
}
