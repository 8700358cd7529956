package recovery

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/rondohq/rondo/cluster/recovery"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/credentials"
	"github.com/rondohq/rondo/cmd/rondo/server"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/shellword"
	"github.com/rondohq/rondo/fsm/store"
)

// addServerFlags adds the flags of rondo server to cmd. They are hidden so that the command's own flags
// stand out.
func addServerFlags(cmd *cobra.Command) *pflag.FlagSet {
	f := cmd.Flags()
	server.AddFlags(f)
	f.VisitAll(func(flag *pflag.Flag) { flag.Hidden = true })
	return f
}

// resolveConfigPath returns given if it is set, and otherwise the local node's configuration file if that
// exists.
func resolveConfigPath(given string) string {
	defaultPath := cmp.Or(os.Getenv(credentials.NodeConfigEnv), credentials.PackagedConfig)
	if _, err := os.Stat(defaultPath); given != "" || err != nil {
		return given
	}
	return defaultPath
}

const configUsage = "the node's TOML file (" + credentials.NodeConfigEnv + "; default " + credentials.PackagedConfig + ", if it exists)"

// A reportWriter prints the result and the next steps. It keeps the first write error.
type reportWriter struct {
	out io.Writer
	err error
}

func (r *reportWriter) printf(format string, args ...any) {
	if r.err == nil {
		_, r.err = fmt.Fprintf(r.out, format, args...)
	}
}

func (r *reportWriter) printRow(name, format string, args ...any) {
	r.printf("%-14s %s\n", name, fmt.Sprintf(format, args...))
}

// printNewCluster prints the new cluster's id and location.
func (r *reportWriter) printNewCluster(c server.Config, created recovery.CreatedCluster) {
	r.printRow("new cluster", "%s (was %s)", created.Successor, created.Predecessor)
	r.printRow("data", "%s of node %s, its only voter, at %s", c.DataDir, created.Founder, created.FounderAddress)
	if created.Kept != "" {
		kept := filepath.Join(c.DataDir, created.Kept)
		r.printRow("old state", "saved in %s; keep it until you know that the new cluster lacks nothing that you need", kept)
	}
	if created.Upgraded {
		r.printRow("upgraded", "the data was too old to keep its feature level, so an older release cannot run this cluster")
	}
	if c.ReadReplica {
		r.printRow("warning", "this node must vote now: remove read_replica from its settings, and from those of two more nodes")
	}
}

// printEffectOnOldCluster says whether the old nodes will believe this node, which they know at recordedAddress.
func (r *reportWriter) printEffectOnOldCluster(c server.Config, recordedAddress string, oldNodes store.Nodes) {
	if address := cmp.Or(c.Cluster.Advertise, c.Cluster.Listen); address != recordedAddress {
		r.printRow("old cluster", "will NOT stop by itself, because it has no member %s at %s", c.NodeID, address)
		return
	}
	r.printRow("old cluster", "stops permanently once it reaches the new one; this is not a rehearsal")
	for _, node := range oldNodes.BelowFeatureLevel(feature.ReplacedNodesStop.Level()) {
		if string(node.ID) != c.NodeID {
			r.printRow("warning", "%s ran %s, which does NOT stop by itself: keep it off", node.ID, node.Version)
		}
	}
}

func formatStartCommand(c server.Config, configFile string) string {
	switch configFile {
	case credentials.PackagedConfig:
		return "sudo systemctl enable --now rondo" // on a new machine, start alone would not survive a reboot
	case "":
		return "rondo server --node-id " + c.NodeID + " --data-dir " + shellword.Quote(c.DataDir) + " ..."
	default:
		return "rondo server --config " + shellword.Quote(configFile)
	}
}

// printNextSteps prints the remaining steps.
func (r *reportWriter) printNextSteps(c server.Config, configFile string, created recovery.CreatedCluster, next recovery.Successor) {
	followers, resume := created.Followers, next.FromBackup
	start, rondo, at := formatStartCommand(c, configFile), "sudo rondo", ""
	if configFile != credentials.PackagedConfig {
		rondo, at = "rondo", " --server "+shellword.Quote(apiURL(c))
		if configFile != "" && c.Cluster.CAKey != "" { // --server would need the CA and a token
			rondo, at = credentials.NodeConfigEnv+"="+configFile+" rondo", ""
		}
	}
	others := "move their data directories aside, then start them."
	if c.Cluster.CAKey != "" { // after rondo init on a new machine, their gossip key is outdated
		others = "on each, run the command that this prints, with --replace:\n                        " + rondo + " join-token create"
	}
	stopped := "Keep every node of the old cluster stopped: it has the same conversations."
	add := "Add the other nodes one at a time"
	if next.StopsPredecessor && created.WasMadeOnMember() {
		stopped = "Keep the old nodes off until they can reach this one."
		others = "start each, and run on it:  sudo rondo recover --rejoin\n     For replacement machines: " + others
	}
	if resume && len(created.Members) == 1 {
		add, others = "Add the other nodes", "none, because the backup is of a single server."
	}
	if len(followers) > 0 {
		add = "These nodes join by themselves if they lost nothing: " + strings.Join(followers, ", ") + ".\n     Add those that stay out"
	}
	if !next.StopsPredecessor {
		r.printf("\nIf this is a rehearsal, leave the old cluster running, and take only steps 2 and 3.\n")
	}
	r.printf(`
Next:
  1. %s
  2. Start this node:   %s
  3. Check it:          %s cluster status%s
`, stopped, start, rondo, at)
	if !resume {
		r.printf("  4. %s: %s\n", add, others)
		return
	}
	r.printf(`  4. On a new machine, install the encryption key:  %[1]s connector key --from secrets.key%[2]s
  5. %[3]s: %[4]s
  6. Resume outgoing requests and backups, unless this is a rehearsal:  %[1]s resume%[2]s
`, rondo, at, add, others)
}

// apiURL returns the node's API URL.
func apiURL(c server.Config) string {
	scheme := "http"
	if c.HTTP.Cert != "" {
		scheme = "https"
	}
	return scheme + "://" + cmp.Or(c.HTTP.Advertise, c.HTTP.Listen)
}

func describeQueuedRequests(requests int) string {
	if requests == 0 {
		return "none is pending; new ones are held"
	}
	return cli.FormatCount(requests, "request") + " and all new ones are held"
}

func formatTimestamp(ms int64) string {
	return time.UnixMilli(ms).UTC().Format("2006-01-02 15:04:05 UTC")
}

func formatAge(ms int64) string {
	return cli.FormatDuration(time.Since(time.UnixMilli(ms)))
}
