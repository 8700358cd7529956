package events

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/eventcopy"
	"github.com/rondohq/rondo/httpapi/client"
)

const copyHelp = `Continuously copy all events to PostgreSQL (one row per event) or to files (one
line per event, one file per day), for reporting and archiving. The command runs
until you stop it. No event is lost or duplicated, even after a crash.
Events are signed for "rondo verify", unless you use --types or --unsigned.

The table is created if it does not exist. Do not put the database password in the
URL; use ~/.pgpass, PGPASSFILE or PGPASSWORD.`

const copyExamples = `  rondo events copy --to postgres://rondo@db.example.com/reports
  rondo events copy --to /var/lib/rondo-events --gzip`

func copyCommand(defaults []string) *cobra.Command {
	var servers []string
	var to, table, types string
	var gzip, once, unsigned bool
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
	f.BoolVar(&once, "once", false, "sign a checkpoint, copy the events up to it, and exit")
	f.BoolVar(&unsigned, "unsigned", false, "copy events without signatures")
	cmd.MarkFlagsMutuallyExclusive("once", "types")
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
		copier.Signed = types == "" && !unsigned
		if once {
			if copier.Until, err = signCheckpoint(cmd.Context(), c); err != nil {
				return err
			}
		}
		return copier.Run(cmd.Context())
	}
	return cmd
}

// signCheckpoint returns the event id of a checkpoint that covers every event so far.
func signCheckpoint(ctx context.Context, c *client.Client) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	var signed struct{ Event string }
	if _, err := c.Do(ctx, http.MethodPost, "/v1/checkpoints", struct{}{}, &signed); err != nil {
		return "", fmt.Errorf("sign a checkpoint: %w", err)
	}
	return signed.Event, nil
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
