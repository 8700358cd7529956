// Package snapshot implements `rondo snapshot`, which saves a cluster's state to a file and inspects such a file.
//
// The snapshot format is defined in cluster/archive. Saving contacts a node, and inspecting works offline.
//
// Start with this file, then save.go and inspect.go.
package snapshot

import (
	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

const defaultServer = "http://127.0.0.1:4600"

// Command returns `rondo snapshot`.
func Command() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "snapshot",
		Short: "Save and inspect snapshots",
		Long: `A snapshot is the complete replicated state at one point in time: agents, teams,
conversations, decisions, turns and idempotency keys. It contains checksums, which
are verified whenever it is copied or restored.`,
		Example: `  rondo snapshot save backup.snapshot --server http://10.0.0.1:4600
  rondo snapshot inspect backup.snapshot
  rondo restore backup.snapshot --config /etc/rondo/n1.toml`,
		Args: cobra.NoArgs,
	}
	cmd.AddCommand(saveCommand(), inspectCommand())
	return cmd
}

func saveCommand() *cobra.Command {
	var o saveOptions
	cmd := &cobra.Command{
		Use:   "save FILE",
		Short: "Save the state of a running cluster to a file",
		Long: `Download a snapshot from any node while the cluster keeps running. It includes
every write that was acknowledged before the request. The snapshot is verified
during the download, and FILE is written atomically. If FILE is -, the snapshot is
written to standard output, and is complete only if the exit code is 0.

With --stale, the snapshot is the node's local state, which may be out of date.
Use it if the cluster has lost quorum.`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.path, o.servers = args[0], cli.Addresses(o.servers, []string{defaultServer})
			return save(cmd.Context(), o, cmd.OutOrStdout(), cmd.ErrOrStderr())
		},
	}
	cmd.Flags().StringArrayVar(&o.servers, "server", nil, "HTTP address of a node; repeat it to add fallbacks ("+cli.ServersEnv+", comma-separated; default "+defaultServer+")")
	cmd.Flags().BoolVar(&o.stale, "stale", false, "save the node's local state without requiring a quorum")
	cmd.Flags().BoolVar(&o.force, "force", false, "replace FILE if it exists")
	return cmd
}

func inspectCommand() *cobra.Command {
	var o inspectOptions
	cmd := &cobra.Command{
		Use:   "inspect FILE",
		Short: "Verify a snapshot file and show its contents, offline",
		Long: `Read a snapshot, verify its checksums and summarise its contents. FILE can also be
the state.bin of a node's own snapshot. The exit code is 0 only if the file is
intact.`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return inspect(args[0], o, cmd.OutOrStdout())
		},
	}
	cmd.Flags().BoolVar(&o.verify, "verify", false, "also load the snapshot into memory, as a node would")
	cmd.Flags().StringVarP(&o.format, "output", "o", "text", "output format: text or json")
	return cmd
}
