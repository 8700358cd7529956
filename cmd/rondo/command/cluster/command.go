// Package cluster implements `rondo cluster`, the operator commands for a running cluster. It
// is an HTTP client; the nodes make all decisions.
//
// Start with command.go, then status.go.
package cluster

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/credentials"
	"github.com/rondohq/rondo/httpapi/client"
)

const (
	defaultServer  = "http://127.0.0.1:4600"
	defaultTimeout = 30 * time.Second
)

const commandHelp = `Show cluster status and manage membership. You can send a command to any node: the
leader executes it. Every change is safe to retry.

To add a machine, run rondo join-token create here, and rondo join on that machine.
"add" is only for a node that you configured manually. A new node becomes a voter once
it has been healthy for a while, provided that the number of voters stays odd and within
cluster.max_voters.`

type options struct {
	servers   []string
	actor     string
	timeout   time.Duration
	format    string
	canPrompt func() bool // reports whether prompts are possible
}

// Command returns `rondo cluster`.
func Command() *cobra.Command {
	o := newOptions()
	cmd := &cobra.Command{Use: "cluster", Short: "Show cluster status, add or remove nodes, transfer leadership", Long: commandHelp}
	o.addRequestFlags(cmd.PersistentFlags())
	cmd.AddCommand(o.statusCommand(), o.readyCommand(), o.addNodeCommand(), o.removeNodeCommand(), o.transferLeadershipCommand())
	cmd.AddCommand(o.preferRegionsCommand(), o.hostsCommand(), o.retentionCommand(), o.limitsCommand(), o.purgeCommand())
	cmd.AddCommand(o.leaveCommand(), o.finishUpgradeCommand(), o.acceptTimeCommand())
	cmd.AddCommand(o.urlCommand())
	cmd.AddCommand(o.switchoverCommand(), o.stopNowCommand())
	return cmd
}

func newOptions() *options { return &options{canPrompt: cli.IsInteractive} }

// addRequestFlags adds the flags that all commands share.
func (o *options) addRequestFlags(f *pflag.FlagSet) {
	f.StringArrayVar(&o.servers, "server", nil, "HTTP address of a node; repeat for several ("+cli.ServersEnv+", comma-separated; default "+defaultServer+")")
	f.StringVar(&o.actor, "actor", "", "actor to make the request on behalf of, such as agent:mallory")
	f.DurationVar(&o.timeout, "timeout", defaultTimeout, "how long to retry a request before giving up")
	f.StringVarP(&o.format, "output", "o", "text", "output format: text, json or yaml")
}

func (o *options) addNodeCommand() *cobra.Command {
	var id string
	cmd := &cobra.Command{
		Use:     "add HOST:PORT",
		Short:   "Add an empty node, or update the address of a member that has moved",
		Example: "  rondo cluster add 10.0.0.4:4601 --id n4",
		Args:    cobra.ExactArgs(1),
	}
	cmd.Flags().StringVar(&id, "id", "", "expected node_id of the node")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return o.sendAndPrint(cmd, http.MethodPost, "/v1/cluster/nodes", map[string]string{"id": id, "address": args[0]},
			"%s has joined; it becomes a voter once it is stable, unless it is a read replica (see rondo cluster status)\n")
	}
	return cmd
}

func (o *options) removeNodeCommand() *cobra.Command {
	var yes bool
	cmd := &cobra.Command{
		Use:   "remove ID",
		Short: "Remove a node permanently; its id cannot be reused",
		Long: `Remove a node from the cluster permanently. The request is rejected if too few healthy
voters would remain for a quorum. If the node is the leader, it transfers leadership
first. To reuse the machine, run rondo join --replace, or in a manual setup start it
with an empty data directory and a new node_id.

The command warns if the remaining nodes cannot tolerate another failure. On a terminal
it asks for confirmation, unless you pass --yes.`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := o.confirmRemoval(cmd, args[0], yes); err != nil {
				return err
			}
			return o.sendAndPrint(cmd, http.MethodDelete, "/v1/cluster/nodes/"+url.PathEscape(args[0]), nil, "%s was removed; stop its process if it is still running\n")
		},
	}
	addYesFlag(cmd, &yes)
	return cmd
}

func (o *options) leaveCommand() *cobra.Command {
	var yes bool
	cmd := &cobra.Command{
		Use:   "leave",
		Short: "Remove the node given by --server permanently, and stop it",
		Long: `Remove the node given by --server from the cluster, and stop it. To stop a node
temporarily, send it SIGTERM instead: it transfers leadership and rejoins when restarted.

Like remove, the command warns if no further failure can be tolerated, and asks first.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if len(o.serverAddresses()) != 1 {
				return cli.UsageErrorf("pass exactly one --server: the node that should leave")
			}
			if err := o.confirmRemoval(cmd, "", yes); err != nil {
				return err
			}
			return o.sendAndPrint(cmd, http.MethodPost, "/v1/cluster/leave", nil, "%s has left the cluster and is stopping\n")
		},
	}
	addYesFlag(cmd, &yes)
	return cmd
}

func (o *options) transferLeadershipCommand() *cobra.Command {
	var to string
	cmd := &cobra.Command{Use: "transfer", Short: "Transfer leadership to another node", Args: cobra.NoArgs}
	cmd.Flags().StringVar(&to, "to", "", "id of the new leader (default: the healthiest voter, in the preferred region if possible)")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		return o.sendAndPrint(cmd, http.MethodPost, "/v1/cluster/transfer", map[string]string{"to": to}, "%s is the leader\n")
	}
	return cmd
}

func (o *options) finishUpgradeCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "finish-upgrade",
		Short: "Finish a rolling upgrade: enable new features and end the downgrade window",
		Long: `During a rolling upgrade, the cluster writes nothing that the older version cannot read,
so any node can be downgraded. Requests that need new features are rejected. The downgrade
window closes automatically one day after the last node is upgraded, unless
cluster.finish_upgrade is by_hand. This command closes it now and raises the feature
level. "rondo cluster status" shows the progress of the upgrade.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return o.sendAndPrint(cmd, http.MethodPost, "/v1/cluster/finish-upgrade", nil, "the upgrade is finished%s: new features are enabled\n")
		},
	}
}

// sendAndPrint sends a request and prints the result.
func (o *options) sendAndPrint(cmd *cobra.Command, method, path string, body any, message string) error {
	var raw struct{ ID, Leader string }
	var response []byte
	err := o.withClient(cmd.Context(), func(ctx context.Context, c *client.Client) error {
		if o.format != formatText {
			_, err := c.Do(ctx, method, path, body, &response)
			return err
		}
		_, err := c.Do(ctx, method, path, body, &raw)
		return err
	})
	if err != nil {
		return err
	}
	if o.format != formatText {
		return o.printResponse(cmd.OutOrStdout(), response)
	}
	_, err = fmt.Fprintf(cmd.OutOrStdout(), message, raw.ID+raw.Leader)
	return err
}

// printResponse prints a response unchanged, or as YAML.
func (o *options) printResponse(out io.Writer, response []byte) error {
	if o.format == cli.FormatYAML {
		_, err := (&cli.Printer{Out: out, Format: cli.FormatYAML}).PrintIfStructured(response)
		return err
	}
	_, err := out.Write(response)
	return err
}

func (o *options) withClient(ctx context.Context, f func(context.Context, *client.Client) error) error {
	if !slices.Contains([]string{formatText, formatJSON, cli.FormatYAML}, o.format) {
		return cli.UsageErrorf("--output is %q: use text, json or yaml", o.format)
	}
	connectTimeout := cli.ConnectTimeout
	if o.timeout != defaultTimeout {
		connectTimeout = o.timeout // honour an explicit --timeout
	}
	c, err := credentials.New(client.Options{Servers: o.serverAddresses(), Actor: o.actor, Lonely: connectTimeout})
	if err != nil {
		return err
	}
	defer c.Close()
	ctx, cancel := context.WithTimeout(ctx, o.timeout)
	defer cancel()
	defer cli.StartProgressNotice(os.Stderr, "no response yet from", o.serverAddresses(), o.timeout).Stop()
	return f(ctx, c)
}

func (o *options) serverAddresses() []string {
	return cli.Addresses(o.servers, []string{defaultServer})
}
