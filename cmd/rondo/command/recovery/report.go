package recovery

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/credentials"
	"github.com/rondohq/rondo/cmd/rondo/server"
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
func (r *reportWriter) printNewCluster(c server.Config, id, old, address, kept string) {
	r.printRow("new cluster", "%s (was %s)", id, old)
	r.printRow("data", "%s of node %s, its only voter, at %s", c.DataDir, c.NodeID, address)
	if kept != "" {
		r.printRow("old state", "saved in %s; keep it until you know that the new cluster lacks nothing that you need", filepath.Join(c.DataDir, kept))
	}
}

// printNextSteps prints the remaining steps.
func (r *reportWriter) printNextSteps(c server.Config, configFile string, resume bool) {
	start, rondo, at := "sudo systemctl start rondo", "sudo rondo", ""
	if configFile != credentials.PackagedConfig {
		start, rondo, at = "rondo server --node-id "+c.NodeID+" --data-dir "+c.DataDir+" ...", "rondo", " --server "+apiURL(c)
	}
	if configFile != credentials.PackagedConfig && configFile != "" {
		start = "rondo server --config " + configFile
		if c.Cluster.CAKey != "" { // --server would need the CA and a token
			rondo, at = credentials.NodeConfigEnv+"="+configFile+" rondo", ""
		}
	}
	others := "move their data directories aside, then start them."
	if c.Cluster.CAKey != "" { // after rondo init on a new machine, their gossip key is outdated
		others = "on each, run the command that this prints, with --replace:\n                        " + rondo + " join-token create"
	}
	r.printf(`
Next:
  1. Keep every node of the old cluster stopped: it has the same conversations.
  2. Start this node:   %s
  3. Check it:          %s cluster status%s
  4. Add the other nodes one at a time: %s
     Nodes that still have data from the old cluster are rejected.
`, start, rondo, at, others)
	if resume {
		r.printf("  5. Resume outgoing requests and backups, unless this is a rehearsal:  %s resume%s\n", rondo, at)
	}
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
	age := time.Since(time.UnixMilli(ms))
	switch {
	case age < time.Minute:
		return age.Round(time.Second).String()
	case age < 48*time.Hour:
		hours, minutes := int(age.Hours()), int(age.Minutes())%60
		if hours == 0 {
			return fmt.Sprintf("%d min", minutes)
		}
		return fmt.Sprintf("%d h %d min", hours, minutes)
	}
	return cli.FormatCount(int(age.Hours()/24), "day")
}
