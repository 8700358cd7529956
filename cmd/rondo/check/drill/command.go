// Package drill implements rondo drill, which loads a running cluster while an operator causes faults,
// and then checks what the cluster did. It causes no fault, and sees the cluster only through its API.
// The workload, the checkers and the report are those of scripts/chaos.
//
// Read this file, then run.go. The steps of a drill are in endpoints.go, preflight.go, resources.go,
// membership.go, observe.go, streams.go, labels.go, webhook.go, final_state.go, outage.go and clean.go.
// recheck.go judges a drill, also from its files.
package drill

import (
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/check/checker"
	"github.com/rondohq/rondo/cmd/rondo/check/history"
	"github.com/rondohq/rondo/cmd/rondo/check/runreport"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// The history stays in memory, so these limits bound the drill's size.
const (
	minLength     = time.Second
	maxLength     = 8 * time.Hour
	maxOperations = 100_000
	maxRate       = 500
	defaultRate   = 40
)

// minOperations leaves room for reads beside the writes that a verdict needs.
const minOperations = 2 * checker.MinDrillWrites

// exitCodes continues the exit codes of package cli.
var exitCodes = map[string]int{runreport.Fail: cli.ExitRejected, runreport.Inconclusive: 6, runreport.DataLoss: 7}

const commandHelp = `Load a running cluster while you cause faults, then check that no write was lost,
repeated or reordered. The drill itself breaks nothing. It uses its own team and
inbox, and removes them at the end. Ctrl-C ends it early, with a verdict.

If --server is the address of a member, the drill uses every member, also those
that join later. It uses any other address, such as a load balancer's, as given.
With access control, it needs an unscoped admin token that acts for others, or sudo.

It writes report.html, report.json and all its evidence, which rondo drill check
reads. With --workload register,append, Knossos and Elle can judge it too.

Exit codes: 0 passed, 1 a check failed, 2 the drill did not start, 6 inconclusive,
7 a restore or site failover lost writes, and everything else passed.`

const commandExamples = `  rondo drill --for 10m
  rondo drill --for 10m --server https://rondo.example.com --receiver 10.0.0.7:4690
  rondo drill --for 10m --workload register,append,forms
  rondo drill label "n2 unplugged"
  rondo drill label --end
  rondo drill check drill-k3x7q2ma
  rondo drill clean drill-k3x7q2ma`

type options struct {
	*cli.Options
	length   time.Duration
	rate     int
	dir      string
	receiver string
	yes      bool

	maxOutage time.Duration // 0: no limit
	workloads []string      // of optionalWorkloads
}

const formsWorkload = "forms"

var optionalWorkloads = []string{history.RegisterWorkload, history.AppendWorkload, formsWorkload}

// Command returns `rondo drill`.
func Command(defaultServers []string) *cobra.Command {
	o := &options{Options: cli.New(defaultServers)}
	cmd := &cobra.Command{
		Use:     "drill",
		Short:   "Test failover: load a cluster while you cause faults, and check the result",
		Long:    commandHelp,
		Example: commandExamples,
		Args:    cobra.NoArgs,
	}
	shared := cmd.PersistentFlags()
	shared.StringArrayVar(&o.Servers, "server", nil, "HTTP address of a node or load balancer; repeatable ("+cli.ServersEnv+")")
	shared.DurationVar(&o.Timeout, "timeout", 30*time.Second, "how long to wait for the cluster before and after the load")
	f := cmd.Flags()
	f.DurationVar(&o.length, "for", 10*time.Minute, "how long to load the cluster, at most 8h")
	f.IntVar(&o.rate, "rate", defaultRate, "operations per second, at most 500; a long drill lowers the default")
	f.StringVar(&o.dir, "out", "", "new directory for the report (default: the drill's id)")
	f.StringVar(&o.receiver, "receiver", "", "check webhook delivery to this HOST:PORT of this machine, which webhook_hosts must list")
	f.DurationVar(&o.maxOutage, "max-outage", 0, "fail if an outage lasts longer than this (default: no limit)")
	f.StringSliceVar(&o.workloads, "workload", nil, "also run these workloads: "+strings.Join(optionalWorkloads, ", "))
	f.BoolVar(&o.yes, "yes", false, "start even if existing webhooks or rules would see the drill's conversations or contacts")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if !f.Changed("rate") {
			o.rate = min(defaultRate, o.highestRate())
		}
		if f.Changed("max-outage") && o.maxOutage <= 0 {
			return cli.UsageErrorf("--max-outage is %s: use a duration such as 5s, or omit the flag for no limit", o.maxOutage)
		}
		if err := o.validate(); err != nil {
			return err
		}
		return run(cmd, o)
	}
	cmd.AddCommand(labelCommand(o), checkCommand(), cleanCommand(o))
	cli.UseUsageErrors(cmd)
	return cmd
}

func (o *options) highestRate() int {
	return min(maxRate, int(maxOperations/max(o.length, minLength).Seconds()))
}

func (o *options) validate() error {
	for _, name := range o.workloads {
		if !slices.Contains(optionalWorkloads, name) {
			return cli.UsageErrorf("--workload has %q: use one or more of %s", name, strings.Join(optionalWorkloads, ", "))
		}
	}
	host, port, err := net.SplitHostPort(o.receiver)
	switch {
	case o.length < minLength || o.length > maxLength:
		return cli.UsageErrorf("--for is %s: use 1s to 8h", o.length)
	case o.rate < 1 || o.rate > o.highestRate():
		return cli.UsageErrorf("--rate is %d: use 1 to %d; a drill has at most %d operations, and %d a second",
			o.rate, o.highestRate(), maxOperations, maxRate)
	case float64(o.rate)*o.length.Seconds() < minOperations:
		return cli.UsageErrorf("--for %s at --rate %d is too short for a verdict: raise either, to reach %d operations",
			o.length, o.rate, minOperations)
	case o.Timeout <= 0:
		return cli.UsageErrorf("--timeout is %s: use a duration such as 30s", o.Timeout)
	case o.receiver != "" && (err != nil || host == "" || port == ""):
		return cli.UsageErrorf("--receiver is %q: use the HOST:PORT at which the nodes reach this machine, such as 10.0.0.7:4690", o.receiver)
	}
	return nil
}

// A verdictError is any verdict but a pass.
type verdictError string

func (e verdictError) Error() string { return fmt.Sprintf("the drill's verdict is %s", string(e)) }

// ExitCode returns the process exit code.
func (e verdictError) ExitCode() int { return exitCodes[string(e)] }
