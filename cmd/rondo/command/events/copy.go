package events

import (
	"errors"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/eventcopy"
)

const copyHelp = `Continuously copy all events to PostgreSQL (one row per event) or to files (one
line per event, one file per day), for reporting and archiving. The command runs
until you stop it. No event is lost or duplicated, even after a crash.

The table is created if it does not exist. Do not put the database password in the
URL; use ~/.pgpass, PGPASSFILE or PGPASSWORD.`

const copyExamples = `  rondo events copy --to postgres://rondo@db.example.com/reports
  rondo events copy --to /var/lib/rondo-events --gzip`

func copyCommand(defaults []string) *cobra.Command {
	var servers []string
	var to, table, types string
	var gzip bool
	cmd := &cobra.Command{
		Use: "copy --to WHERE", Short: "Copy all events to PostgreSQL or to files",
		Long: copyHelp, Example: copyExamples, Args: cobra.NoArgs,
	}
	f := cmd.Flags()
	f.StringArrayVar(&servers, "server", defaults, serverUsage)
	f.StringVar(&to, "to", "", "destination: postgres://USER@HOST/DATABASE or a directory")
	f.StringVar(&table, "table", eventcopy.DefaultTable, "name of the database table")
	f.StringVar(&types, "types", "", typesUsage+"; never change it for an existing copy")
	f.BoolVar(&gzip, "gzip", false, "compress the files of completed days")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		target, err := parseCopyTarget(to, table, gzip)
		if err != nil {
			return cli.UsageErrorf("--to: %w", err)
		}
		c, err := connect(cmd, servers, defaults)
		if err != nil {
			return err
		}
		defer c.Close()
		copier := eventcopy.Copier{Client: c, Target: target, Types: types, Log: cmd.ErrOrStderr(), OnError: reportReconnects(cmd)}
		return copier.Run(cmd.Context())
	}
	return cmd
}

var errNoDestination = errors.New("specify a destination: postgres://USER@HOST/DATABASE or a directory")

// parseCopyTarget parses the destination.
func parseCopyTarget(to, table string, gzip bool) (eventcopy.Target, error) {
	scheme, _, address := strings.Cut(to, "://")
	switch {
	case to == "":
		return nil, errNoDestination
	case !address:
		return eventcopy.NewFiles(to, gzip), nil
	case scheme == "postgres" || scheme == "postgresql":
		return eventcopy.NewPostgres(to, table)
	}
	return nil, errNoDestination
}
