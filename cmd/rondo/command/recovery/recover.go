package recovery

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/google/uuid"
	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cluster/recovery"
	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/server"
)

const recoverHelp = `Recover from the permanent loss of a quorum, such as two of three or three of five
nodes. Run it on a surviving machine with its node stopped. It creates a NEW
cluster from that node's data, which the other nodes then join.

The node's whole log is used, including entries that may not have been committed.
Every acknowledged write that reached this node is kept; writes that only the lost
nodes had are lost. If several nodes survive, recover the one with the newest last
entry. Use --look to see it without changing anything.

The old nodes must be shut down, because nothing else stops them from serving
clients. The command fails if any of them responds. If they come back, the new
cluster rejects them because it has a new id.

If an old node's disk becomes readable again, use --missed to list the events that
the new cluster lacks. It changes nothing.`

// confirmationWord is the word that the operator types to confirm that the old nodes are shut down.
const confirmationWord = "off"

type recoverOptions struct {
	config        string
	inspectOnly   bool
	yes           bool
	othersStopped bool
	missed        uint64
	canPrompt     func() bool // reports whether the user can be prompted
}

// RecoverCommand returns `rondo recover`.
func RecoverCommand() *cobra.Command {
	o := recoverOptions{canPrompt: cli.IsInteractive}
	cmd := &cobra.Command{
		Use:   "recover",
		Short: "Create a new cluster from a surviving node after losing quorum",
		Long:  recoverHelp,
		Example: `  rondo recover --look --config /etc/rondo/rondo.toml
  rondo recover --config /etc/rondo/rondo.toml
  rondo recover --config /etc/rondo/rondo.toml --yes --old-nodes-are-off
  rondo recover --missed 48211     # on an old node: list the events after entry 48211`,
		Args: cobra.NoArgs,
	}
	f := addServerFlags(cmd)
	f.StringVar(&o.config, "config", "", configUsage)
	f.BoolVar(&o.inspectOnly, "look", false, "show the node's data without changing anything (dry run)")
	f.BoolVarP(&o.yes, "yes", "y", false, "do not ask for confirmation; requires --old-nodes-are-off")
	f.BoolVar(&o.othersStopped, "old-nodes-are-off", false, "confirm that all other nodes of the old cluster are permanently shut down")
	f.Uint64Var(&o.missed, "missed", 0, "list this node's events after the given entry, the last entry of the recovered node")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if o.yes && !o.othersStopped {
			return cli.UsageErrorf("--yes requires --old-nodes-are-off: only you can confirm that the old nodes are shut down")
		}
		o.config = resolveConfigPath(o.config)
		config, err := server.LoadConfigForOfflineCommand(o.config, os.Environ(), cmd.Flags())
		if err != nil {
			return cli.UsageErrorf("configuration:\n%w", err)
		}
		return o.recover(cmd.Context(), config, cmd.InOrStdin(), cmd.OutOrStdout())
	}
	return cmd
}

func (o *recoverOptions) recover(ctx context.Context, c server.Config, in io.Reader, out io.Writer) error {
	if kept, finished, err := storage.FinishDirectoryReplacement(c.DataDir); err != nil || finished {
		return errors.Join(err, fmt.Errorf("an interrupted restore or recovery has now been completed (the previous state is saved in %s): start the node", filepath.Join(c.DataDir, kept)))
	}
	s, err := recovery.Read(c.DataDir)
	if err != nil {
		return err
	}
	if o.missed > 0 {
		return printMissedEvents(out, s, o.missed)
	}
	r := reportWriter{out: out}
	r.printSurvivingNodeData(s)
	if r.err != nil || o.inspectOnly {
		return r.err
	}
	if alive := recovery.ReachableMembers(ctx, s.Others); len(alive) > 0 {
		return nodesStillReachableError(alive)
	}
	if err := o.confirmOldNodesOff(in, out, s); err != nil {
		return err
	}
	id, err := uuid.NewRandom()
	if err != nil {
		return fmt.Errorf("generate a cluster id: %w", err)
	}
	old, address := s.State.ClusterID, cmp.Or(c.Cluster.Advertise, c.Cluster.Listen)
	kept, err := s.CreateCluster(id.String(), address, server.RemovedNodesToExclude(c, s.State)...)
	if err != nil {
		return fmt.Errorf("recover in %s: %w; nothing was changed", c.DataDir, err)
	}
	r.printf("\n")
	r.printRow("recovered", "%s", cli.FormatCount(s.State.Conversations.Len(), "conversation"))
	r.printNewCluster(c, id.String(), old, address, kept)
	r.printNextSteps(c, o.config, false)
	if len(s.Others) > 0 {
		r.printf(`  5. If an old node's disk becomes readable, list the events that this node lacks before
     you reuse it:      sudo rondo recover --missed %d
`, s.Last)
	}
	return r.err
}

// printSurvivingNodeData prints what the node has and what may be lost.
func (r *reportWriter) printSurvivingNodeData(s *recovery.SurvivingNodeData) {
	r.printRow("node", "%s of cluster %s", s.NodeID, s.State.ClusterID)
	r.printRow("last entry", "%d of term %d, at %s (%s ago)", s.Last, s.Term, formatTimestamp(s.State.NowMs), formatAge(s.State.NowMs))
	r.printRow("contains", "%s", cli.FormatCount(s.State.Conversations.Len(), "conversation"))
	r.printRow("may be lost", "later entries that only the other nodes had; usually none, or the last few writes")
	if s.Quarantine != nil {
		r.printRow("warning", "%v", s.Quarantine)
	}
	if s.TailLossReason != "" {
		r.printRow("warning", "this node may have lost its own last entries (%s); recover from another node if one has a later entry", s.TailLossReason)
	}
	for i, m := range s.Others {
		name := ""
		if i == 0 {
			name = "other nodes"
		}
		r.printRow(name, "%s at %s", m.ID, m.Address)
	}
}

func nodesStillReachableError(alive []recovery.Member) error {
	var list []string
	for _, m := range alive {
		list = append(list, m.ID+" at "+m.Address)
	}
	return fmt.Errorf("these nodes are still reachable: %s. If they can run, start this node instead, and the old cluster will "+
		"continue. Otherwise, stop them permanently (sudo systemctl disable --now rondo) and try again. Nothing was changed", strings.Join(list, ", "))
}

// confirmOldNodesOff requires the operator to confirm that the old nodes are shut down, which cannot be
// verified.
func (o *recoverOptions) confirmOldNodesOff(in io.Reader, out io.Writer, s *recovery.SurvivingNodeData) error {
	if o.othersStopped && (o.yes || !o.canPrompt()) || len(s.Others) == 0 && o.yes {
		return nil
	}
	if !o.canPrompt() {
		return errors.New("cannot prompt without a terminal: confirm that the old nodes are shut down with --yes --old-nodes-are-off. Nothing was changed")
	}
	fmt.Fprintf(out, `
No other node responds, but this machine may only be partitioned from them. If they are
still running, you will have two clusters assigning the same customers (split brain).

Type %q to confirm that every other node is permanently shut down: `, confirmationWord)
	response, _ := bufio.NewReader(in).ReadString('\n') // EOF means no
	if strings.ToLower(strings.Trim(strings.TrimSpace(response), `"`)) != confirmationWord {
		return errors.New("nothing was changed")
	}
	return nil
}
