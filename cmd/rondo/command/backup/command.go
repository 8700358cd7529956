// Package backup implements `rondo backup`, which creates, lists and verifies backups and
// finds purged conversations. It works through a node, or reads the backup locations directly if
// no node is running.
//
// It does not apply retention or restore backups.
//
// Start with command.go, then run.go (jobs on a node), list.go and find.go.
package backup

import (
	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

const backupHelp = `Manage backups. A backup is a full snapshot of the state, stored in a directory
or in S3-compatible storage. The leader takes backups on a schedule if backup.to
is set in the nodes' configuration.

With --config, "list" and "verify" read the backup locations directly, so they
work without a running node.`

type command struct {
	options *cli.Options
	config  string // a node's configuration file, for reading the backup locations directly
}

// Command returns `rondo backup`. defaults are the servers to use if none is specified.
func Command(defaults []string) *cobra.Command {
	c := &command{options: cli.New(defaults)}
	cmd := &cobra.Command{
		Use: "backup", Short: "Create, list and verify backups", Long: backupHelp + "\n\n" + cli.ExitHelp,
		Example: `  rondo backup create
  rondo backup list
  rondo backup list --config /etc/rondo/n1.toml            # works without a running node
  rondo backup verify rondo-20261223T030000Z-4f2a91c3-123456.snapshot`,
	}
	c.options.AddFlags(cmd)
	cmd.AddCommand(c.backupNowCommand(), c.listCommand(), c.verifyCommand(), c.findCommand())
	cli.UseClientExitCodes(cmd)
	return cmd
}

func (c *command) backupNowCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "create", Short: "Create a backup and wait until it is verified", Args: cobra.NoArgs,
		Long: `Make a node write a backup to every location, read it back and verify it. The
backup's name is printed to standard output, and progress to standard error. The
backup continues if you interrupt the command.`,
	}
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		return c.runJob(cmd, "/v1/backups")
	}
	return cmd
}

func (c *command) verifyCommand() *cobra.Command {
	var identity string
	cmd := &cobra.Command{
		Use: "verify NAME", Short: "Verify an existing backup", Args: cobra.ExactArgs(1),
		Long: `Read a backup from every location that has it and verify its checksums. Nodes
cannot decrypt encrypted backups, so they verify only the file's checksum. To
verify the contents too, use --config with --identity.`,
	}
	c.addConfigFlag(cmd)
	cmd.Flags().StringVar(&identity, "identity", "", "age identity file for an encrypted backup; requires --config")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		switch {
		case c.config != "":
			return c.verifyWithoutNode(cmd, args[0], identity)
		case identity != "":
			return cli.UsageErrorf("--identity requires --config: the decryption key is never sent to a node")
		}
		return c.runJob(cmd, backupPath(args[0])+"/verify")
	}
	return cmd
}

func (c *command) addConfigFlag(cmd *cobra.Command) {
	cmd.Flags().StringVar(&c.config, "config", "", "a node's TOML file; read its backup locations directly instead of through a node")
}
