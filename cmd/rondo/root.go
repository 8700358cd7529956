package main

import (
	"errors"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/check/conformance"
	"github.com/rondohq/rondo/cmd/rondo/check/drill"
	"github.com/rondohq/rondo/cmd/rondo/check/replay"
	"github.com/rondohq/rondo/cmd/rondo/check/verify"
	"github.com/rondohq/rondo/cmd/rondo/command/access"
	"github.com/rondohq/rondo/cmd/rondo/command/audit"
	"github.com/rondohq/rondo/cmd/rondo/command/backup"
	"github.com/rondohq/rondo/cmd/rondo/command/batch"
	"github.com/rondohq/rondo/cmd/rondo/command/checkpoint"
	"github.com/rondohq/rondo/cmd/rondo/command/cluster"
	"github.com/rondohq/rondo/cmd/rondo/command/config"
	"github.com/rondohq/rondo/cmd/rondo/command/connector"
	"github.com/rondohq/rondo/cmd/rondo/command/debug"
	"github.com/rondohq/rondo/cmd/rondo/command/dev"
	"github.com/rondohq/rondo/cmd/rondo/command/events"
	"github.com/rondohq/rondo/cmd/rondo/command/importer"
	"github.com/rondohq/rondo/cmd/rondo/command/join"
	"github.com/rondohq/rondo/cmd/rondo/command/manifest"
	"github.com/rondohq/rondo/cmd/rondo/command/mcp"
	"github.com/rondohq/rondo/cmd/rondo/command/preset"
	"github.com/rondohq/rondo/cmd/rondo/command/recovery"
	"github.com/rondohq/rondo/cmd/rondo/command/report"
	"github.com/rondohq/rondo/cmd/rondo/command/resource"
	"github.com/rondohq/rondo/cmd/rondo/command/simulate"
	"github.com/rondohq/rondo/cmd/rondo/command/snapshot"
	"github.com/rondohq/rondo/cmd/rondo/command/tls"
	"github.com/rondohq/rondo/cmd/rondo/command/top"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/credentials"
	"github.com/rondohq/rondo/cmd/rondo/internal/fdstore"
	"github.com/rondohq/rondo/cmd/rondo/server"
	"github.com/rondohq/rondo/fsm/input/hours"
)

const rootHelp = `Rondo assigns conversations and leads to agents in one strict order, and keeps
working when nodes fail.

To get started, run: rondo dev --demo
Every node serves the manual at /manual, such as http://127.0.0.1:4600/manual`

// rootCommand builds the command tree, but only as far as needed to find the first of args, because the whole tree is slow to build.
func rootCommand(args ...string) *cobra.Command {
	root := &cobra.Command{
		Use:           "rondo",
		Short:         "Assign conversations to agents in one strict order, with automatic failover",
		Long:          rootHelp,
		Version:       version(),
		SilenceUsage:  true,
		SilenceErrors: true,

		PersistentPreRunE: checkNodeConfig,
	}
	root.AddCommand(versionCommand())
	cli.UseUsageErrors(root.Commands()[0])
	isWanted := func(cmd *cobra.Command) bool { return len(args) > 0 && cmd.Name() == args[0] }
	for _, addCommands := range []func(*cobra.Command){addResourceCommands, addClientCommands, addNodeCommands} {
		if !slices.ContainsFunc(root.Commands(), isWanted) {
			addCommands(root)
		}
	}
	for _, cmd := range root.Commands() {
		if section := manualSections[cmd.Name()]; section != "" {
			cmd.Long += "\n\nSee " + section + " on any node."
		}
	}
	cli.ExtendDurationFlags(root)
	organizeHelp(root)
	rejectUnknownCommands(root)
	return root
}

func addResourceCommands(root *cobra.Command) {
	for _, cmd := range resource.Commands(replay.DevServers, connectorSubcommands) {
		root.AddCommand(cli.AddTLSFlags(cmd))
	}
}

func addClientCommands(root *cobra.Command) {
	servers := replay.DevServers
	for _, cmd := range slices.Concat(cluster.PauseAndResumeCommands(), manifest.Commands(servers), access.Commands(servers), []*cobra.Command{
		join.TokenCommand(servers), checkpoint.Command(servers), drill.Command(servers), mcp.Command(servers), preset.Command(servers),
		conformance.Command(servers, conformancePreset), importer.Command(servers), batch.Command(servers), audit.Command(servers),
		backup.Command(servers), debug.Command(servers), top.Command(servers), report.Command(servers), verify.Command(servers),
		simulate.SimulateCommand(servers), simulate.StaffingCommand(servers),
	}) {
		root.AddCommand(cli.AddTLSFlags(cmd))
	}
}

// addNodeCommands must come last, because rondo man needs the whole tree.
func addNodeCommands(root *cobra.Command) {
	for _, cmd := range []*cobra.Command{
		serverCommand(), dev.Command(), config.Command(), tls.Command(), manCommand(), cli.AddTLSFlags(cluster.Command()),
		cli.AddTLSFlags(replay.Command(hours.LoadZone)), cli.AddTLSFlags(events.Command(replay.DevServers)),
		cli.AddTLSFlags(events.ListenCommand(replay.DevServers)), cli.AddTLSFlags(snapshot.Command()),
		recovery.RestoreCommand(), recovery.RecoverCommand(), join.InitCommand(), join.JoinCommand(),
	} {
		cli.UseUsageErrors(cmd)
		root.AddCommand(cmd)
	}
}

// withoutLocalNode are the commands that write the node's configuration file, or never look for the local node.
var withoutLocalNode = []string{
	"init", "join", "server", "dev", "config", "tls", "version", "man", "help", "completion", cobra.ShellCompRequestCmd,
}

// checkNodeConfig rejects a command that would read the named configuration file, and cannot. The command would otherwise
// go to the default addresses, where another cluster may answer.
func checkNodeConfig(cmd *cobra.Command, _ []string) error {
	path := os.Getenv(credentials.NodeConfigEnv)
	words := strings.Fields(cmd.CommandPath())
	usesLocalNode := len(words) >= 2 && !slices.Contains(withoutLocalNode, words[1])
	if path == "" || !usesLocalNode || cmd.Flags().Changed("config") {
		return nil
	}
	_, err := os.ReadFile(path)
	namesServer := cmd.Flags().Changed("server") || os.Getenv(cli.ServersEnv)+os.Getenv(cli.OldServersEnv) != ""
	if err == nil || namesServer && errors.Is(err, os.ErrPermission) {
		return nil
	}
	return cli.UsageErrorf("%s names a file that cannot be read: %w; correct or unset the variable", credentials.NodeConfigEnv, err)
}

// manualSections maps a command to the procedure that it is part of.
var manualSections = map[string]string{
	"init":    "/manual/install#create-the-cluster",
	"join":    "/manual/install#join-the-other-machines",
	"drill":   "/manual/drill",
	"mcp":     "/manual/bots#connect-an-assistant-mcp",
	"backup":  "/manual/backup-and-restore",
	"restore": "/manual/backup-and-restore#restore-from-backup",
	"recover": "/manual/backup-and-restore#recover-from-quorum-loss",

	"checkpoint": "/manual/events#signed-history",
}

// unknownCommandHints maps commonly guessed command names to a hint.
var unknownCommandHints = map[string]string{
	"status": "use rondo cluster status for nodes, or rondo conversation list for conversations",
	"start":  "use rondo init to create a cluster, rondo server to run a node, or rondo dev to run a local cluster",
	"user":   "users are called agents; use rondo agent list",
	"users":  "users are called agents; use rondo agent list",
	"nodes":  "use rondo cluster status to list the nodes",
	"ps":     "use rondo cluster status to list the nodes",
	"stop":   "send SIGTERM to stop a node, or use rondo cluster leave to remove it permanently",
	"logs":   "nodes log to stderr; use rondo debug for recent log lines, rondo events for events, or rondo audit for the audit log",
	"block":  "use rondo contact block ADDRESS",
	"erase":  "use rondo contact erase ADDRESS",
	"assign": "use rondo conversation assign CONVERSATION AGENT",
	"queue":  "use rondo conversation list --state waiting to list queued conversations",

	"customer": "customers are called contacts; use rondo contact list",
}

// rejectUnknownCommands reports an unknown command as a usage error, even if it is followed by flags
// that the root command does not know.
func rejectUnknownCommands(root *cobra.Command) {
	unknown := func(c *cobra.Command, word string) error {
		if hint := unknownCommandHints[word]; hint != "" {
			return cli.UsageErrorf("unknown command %q: %s", word, hint)
		}
		if slices.Contains([]string{"create", "add", "delete", "remove", "list", "get", "show", "set"}, word) {
			return cli.UsageErrorf("unknown command %q: name the resource first, as in rondo team create or rondo agent list", word)
		}
		return cli.UnknownCommandError(c, word)
	}
	root.Args = cobra.ArbitraryArgs
	root.RunE = func(c *cobra.Command, args []string) error {
		if len(args) == 0 {
			return errors.Join(c.Help(), access.PrintFirstAdminLink(c))
		}
		return unknown(c, args[0])
	}
	root.SetFlagErrorFunc(func(c *cobra.Command, err error) error {
		if words := c.Flags().Args(); c == root && len(words) > 0 {
			return unknown(c, words[0])
		}
		return cli.UsageErrorf("%w\nSee: %s --help", cli.ExplainFlagError(err), c.CommandPath())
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
` + wrapWords(server.ReloadableSettings()) + `.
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
	server.AddFlags(cmd.Flags())
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if err := server.HideSecrets(cmd.Flags()); err != nil {
			return err
		}
		sockets := fdstore.Open()
		signal.Ignore(syscall.SIGPIPE) // or the node would die with the reader of its log
		hangup := make(chan os.Signal, 1)
		signal.Notify(hangup, syscall.SIGHUP) // register first, so that an early SIGHUP cannot terminate the process
		load := func() (server.Config, error) { return server.Load(file, os.Environ(), cmd.Flags()) }
		cfg, err := load()
		if err != nil {
			for _, unknown := range server.UnknownVariables(os.Environ()) { // often the cause
				err = fmt.Errorf("%w\n%s", err, unknown)
			}
			return nodeError{error: cli.UsageErrorf("configuration:\n%w", err)}
		}
		sup := server.SupervisorLink{Reload: hangup, LoadConfig: load, WallClock: wallClock, Sockets: sockets}
		if supervised {
			sup.Ready, sup.Alive = os.NewFile(3, "ready"), os.NewFile(4, "alive")
		}
		if err := server.Run(cmd.Context(), cfg, version(), os.Stderr, sup); err != nil {
			return nodeError{err, cfg.DataDir}
		}
		return nil
	}
	return cmd
}

// wrapWords joins words with commas and wraps them for help text.
func wrapWords(words []string) string {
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

func connectorSubcommands(o *cli.Options, completeID cobra.CompletionFunc) []*cobra.Command {
	return append(connector.Commands(o), importer.HelpDeskImportCommand(o, completeID))
}
