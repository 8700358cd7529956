package main

import (
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/accesscmd"
	"github.com/rondohq/rondo/cmd/rondo/auditcmd"
	"github.com/rondohq/rondo/cmd/rondo/backupcmd"
	"github.com/rondohq/rondo/cmd/rondo/batchcmd"
	"github.com/rondohq/rondo/cmd/rondo/cli"
	"github.com/rondohq/rondo/cmd/rondo/clustercmd"
	"github.com/rondohq/rondo/cmd/rondo/configcmd"
	"github.com/rondohq/rondo/cmd/rondo/conformance"
	"github.com/rondohq/rondo/cmd/rondo/debugcmd"
	"github.com/rondohq/rondo/cmd/rondo/dev"
	"github.com/rondohq/rondo/cmd/rondo/events"
	"github.com/rondohq/rondo/cmd/rondo/importcmd"
	"github.com/rondohq/rondo/cmd/rondo/joincmd"
	"github.com/rondohq/rondo/cmd/rondo/manifest"
	"github.com/rondohq/rondo/cmd/rondo/nouncmd"
	"github.com/rondohq/rondo/cmd/rondo/preset"
	"github.com/rondohq/rondo/cmd/rondo/recoverycmd"
	"github.com/rondohq/rondo/cmd/rondo/replay"
	"github.com/rondohq/rondo/cmd/rondo/reportcmd"
	"github.com/rondohq/rondo/cmd/rondo/server"
	"github.com/rondohq/rondo/cmd/rondo/simulatecmd"
	"github.com/rondohq/rondo/cmd/rondo/snapshot"
	"github.com/rondohq/rondo/cmd/rondo/tlscmd"
	"github.com/rondohq/rondo/cmd/rondo/topcmd"
	"github.com/rondohq/rondo/cmd/rondo/verify"
	"github.com/rondohq/rondo/fsm/input/hours"
)

const rootHelp = `Rondo assigns conversations and leads to agents in one strict order, and keeps
working when nodes fail.

To get started, run: rondo dev --demo
Every node serves the manual at /manual, such as http://127.0.0.1:4600/manual`

func rootCommand() *cobra.Command {
	root := &cobra.Command{
		Use:           "rondo",
		Short:         "Assign conversations to agents in one strict order, with automatic failover",
		Long:          rootHelp,
		Version:       version(),
		SilenceUsage:  true,
		SilenceErrors: true,
	}
	for _, cmd := range []*cobra.Command{
		serverCommand(), dev.Command(), configcmd.Command(), tlscmd.Command(), versionCommand(), manCommand(), cli.SpeakTLS(clustercmd.Command()), cli.SpeakTLS(replay.Command(hours.Load)),
		cli.SpeakTLS(events.Command(replay.DevServers)), cli.SpeakTLS(events.ListenCommand(replay.DevServers)), cli.SpeakTLS(snapshot.Command()),
		recoverycmd.RestoreCommand(), recoverycmd.RecoverCommand(),
		joincmd.InitCommand(), joincmd.JoinCommand(),
	} {
		cli.Careful(cmd)
		root.AddCommand(cmd)
	}
	for _, cmd := range clustercmd.OutgoingCommands() {
		root.AddCommand(cli.SpeakTLS(cmd))
	}
	calling := append(nouncmd.Commands(replay.DevServers), manifest.Commands(replay.DevServers)...)
	calling = append(calling, accesscmd.Commands(replay.DevServers)...)
	calling = append(calling, joincmd.TokenCommand(replay.DevServers))
	for _, cmd := range append(calling, conformance.Command(replay.DevServers, presetForCases), preset.Command(replay.DevServers), importcmd.Command(replay.DevServers), batchcmd.Command(replay.DevServers), auditcmd.Command(replay.DevServers), backupcmd.Command(replay.DevServers), debugcmd.Command(replay.DevServers), topcmd.Command(replay.DevServers), reportcmd.Command(replay.DevServers), simulatecmd.Simulate(replay.DevServers), simulatecmd.Staff(replay.DevServers), verify.Command(replay.DevServers)) {
		root.AddCommand(cli.SpeakTLS(cmd))
	}
	for _, cmd := range root.Commands() {
		if section := manualSections[cmd.Name()]; section != "" {
			cmd.Long += "\n\nSee " + section + " on any node."
		}
	}
	organizeHelp(root)
	refuseUnknown(root)
	return root
}

// manualSections maps a command to the procedure that it is part of.
var manualSections = map[string]string{
	"init":    "/manual/install#create-the-cluster",
	"join":    "/manual/install#join-the-other-machines",
	"backup":  "/manual/backup-and-restore",
	"restore": "/manual/backup-and-restore#restore-from-backup",
	"recover": "/manual/backup-and-restore#recover-from-quorum-loss",
}

// elsewhere maps commonly guessed command names to a hint.
var elsewhere = map[string]string{
	"status": "use rondo cluster status for nodes, or rondo conversation list for conversations",
	"start":  "use rondo init to create a cluster, rondo server to run a node, or rondo dev to run a local cluster",
	"user":   "users are called agents; use rondo agent list",
	"users":  "users are called agents; use rondo agent list",
	"nodes":  "use rondo cluster status to list the nodes",
	"ps":     "use rondo cluster status to list the nodes",
	"stop":   "send SIGTERM to stop a node, or use rondo cluster leave to remove it permanently",
	"logs":   "nodes log to stderr; use rondo debug for recent log lines, rondo events for events, or rondo audit for the audit log",
	"queue":  "use rondo conversation list --state waiting to list queued conversations",
}

// refuseUnknown reports an unknown command as a usage error, even if it is followed by flags
// that the root command does not know.
func refuseUnknown(root *cobra.Command) {
	unknown := func(c *cobra.Command, word string) error {
		if hint := elsewhere[word]; hint != "" {
			return cli.Usage("unknown command %q: %s", word, hint)
		}
		return cli.UnknownCommand(c, word)
	}
	root.Args = cobra.ArbitraryArgs
	root.RunE = func(c *cobra.Command, args []string) error {
		if len(args) == 0 {
			return c.Help()
		}
		return unknown(c, args[0])
	}
	root.SetFlagErrorFunc(func(c *cobra.Command, err error) error {
		if words := c.Flags().Args(); c == root && len(words) > 0 {
			return unknown(c, words[0])
		}
		return cli.Usage("%w\nSee: %s --help", err, c.CommandPath())
	})
}

// wallClock overrides the node's wall clock; nil means the system clock. Tests use it to
// simulate clock skew.
var wallClock func() time.Time

func serverCommand() *cobra.Command {
	var file string
	var supervised bool
	cmd := &cobra.Command{
		Use:   "server",
		Short: "Run a cluster node",
		Long: `Run a cluster node. Settings are read from a TOML file, RONDO_* environment
variables and flags, in increasing order of precedence. Unknown settings are an
error. Three nodes that have cluster.bootstrap_expect = 3 and can gossip with
each other bootstrap one cluster, regardless of the order in which they start.

SIGHUP reloads the configuration without stopping the node. Reloadable settings:
` + wrapped(server.Reloadable()) + `.
The log lists the applied changes and those that need a restart. If the new
configuration is invalid, the node logs the error and keeps the current one.

A node listens beyond loopback only if all its ports are encrypted, or with
--insecure-listen. The manual describes every setting at /manual/settings.`,
		Example: `  rondo server --config /etc/rondo/n1.toml
  rondo server --node-id n1 --data-dir ./n1 --cluster-initial-voters n1=127.0.0.1:4601`,
		Args: cobra.NoArgs,
	}
	cmd.Flags().StringVar(&file, "config", "", "path of the TOML configuration file")
	cmd.Flags().BoolVar(&supervised, "supervised", false, "use file descriptors 3 (ready) and 4 (alive) to communicate with a parent process")
	if err := cmd.Flags().MarkHidden("supervised"); err != nil {
		cmd.Long += "\n" // harmless: the flag is then listed in the help
	}
	server.Flags(cmd.Flags())
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if err := server.HideSecrets(cmd.Flags()); err != nil {
			return err
		}
		hangup := make(chan os.Signal, 1)
		signal.Notify(hangup, syscall.SIGHUP) // register first, so that an early SIGHUP cannot terminate the process
		load := func() (server.Config, error) { return server.Load(file, os.Environ(), cmd.Flags()) }
		config, err := load()
		if err != nil {
			for _, unknown := range server.UnknownVariables(os.Environ()) { // often the cause
				err = fmt.Errorf("%w\n%s", err, unknown)
			}
			return cli.Usage("configuration:\n%w", err)
		}
		sup := server.Supervision{Reload: hangup, Load: load, Wall: wallClock}
		if supervised {
			sup.Ready, sup.Alive = os.NewFile(3, "ready"), os.NewFile(4, "alive")
		}
		return server.Run(cmd.Context(), config, version(), os.Stderr, sup)
	}
	return cmd
}

// wrapped joins words with commas and wraps them for help text.
func wrapped(words []string) string {
	const width = 80
	var b strings.Builder
	column := 0
	for i, word := range words {
		if i < len(words)-1 {
			word += ","
		}
		switch {
		case i == 0:
		case column+1+len(word) > width:
			b.WriteByte('\n')
			column = 0
		default:
			b.WriteByte(' ')
			column++
		}
		b.WriteString(word)
		column += len(word)
	}
	return b.String()
}
