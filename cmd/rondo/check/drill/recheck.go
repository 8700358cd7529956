package drill

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/check/checker"
	"github.com/rondohq/rondo/cmd/rondo/check/history"
	"github.com/rondohq/rondo/cmd/rondo/check/runreport"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

func checkCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "check DIRECTORY",
		Short: "Check a finished drill again, from its files",
		Long: `Check a finished drill again, from the files in its directory. This needs no cluster,
and changes no file. Use the release that ran the drill. The exit codes are those of
the drill; 2 means that a file is missing, truncated or unreadable.

You can edit the evidence to see a check fail. If you remove lines from a file, also
lower its count under "lines" in end.json.`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return checkDirectory(cmd.OutOrStdout(), args[0]) },
	}
}

func checkDirectory(out io.Writer, dir string) error {
	recorded, verdict, err := checker.CheckSavedRun(dir)
	if err != nil {
		return explainUnreadableDrill(dir, err)
	}
	report := newReport(recorded, verdict)
	fmt.Fprint(out, cli.SanitizeForTerminal(report.Text()))
	if report.Verdict != runreport.Pass {
		return verdictError(report.Verdict)
	}
	return nil
}

func explainUnreadableDrill(dir string, err error) error {
	if !errors.Is(err, history.ErrNoHistory) {
		return cli.UsageErrorf("%w", err)
	}
	if _, statErr := os.Stat(filepath.Join(dir, runreport.JSONFile)); statErr == nil {
		return cli.UsageErrorf("cannot check %s: it has a report but no evidence, so an older release (0.19.0 or earlier) "+
			"probably wrote it; read its report.html, or run a new drill with this release", dir)
	}
	return cli.UsageErrorf("found no history in %s; pass the directory of a drill that has finished", dir)
}

// newReport completes a verdict. Invariant: it uses nothing that history.Save leaves out, so a second check has the same result.
func newReport(recorded *history.Run, verdict checker.Verdict) *runreport.Report {
	config := recorded.Config
	if config.MaxOutageUs > 0 {
		limit := time.Duration(config.MaxOutageUs) * time.Microsecond
		verdict.Checks = append(verdict.Checks, checkOutages(runreport.ReportedOutages(recorded), limit))
	}
	report := runreport.New(strings.TrimSuffix(config.Prefix, "-"), config.StartedAt, recorded, verdict)
	if unread := recorded.End.Unread; len(unread) > 0 {
		report.Summary = append(report.Summary, "Unavailable at the end, and so not compared: "+strings.Join(unread, ", ")+".")
	}
	return report
}
