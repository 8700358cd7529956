package backup

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"strconv"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/rondohq/rondo/cluster/backup"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/server"
	"github.com/rondohq/rondo/fsm/shellword"
	"github.com/rondohq/rondo/httpapi/client"
)

// A backupRow is an item of GET /v1/backups.
type backupRow struct {
	Name      string    `json:"name"`
	Place     string    `json:"place"`
	At        time.Time `json:"at"`
	Cluster   string    `json:"cluster"`
	Index     uint64    `json:"index"`
	Bytes     int64     `json:"bytes"`
	Encrypted bool      `json:"encrypted"`
	Verified  bool      `json:"verified"`
}

func (c *command) listCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "list", Short: "List backups, oldest first", Args: cobra.NoArgs,
		Long: `List the backups that the node can see. A backup directory may be local to that
node. Times are in UTC. VERIFIED means that the backup was read back and checked
when it was created.`,
	}
	c.addConfigFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		p := c.options.Printer(cmd)
		if c.config != "" {
			raw, err := c.listWithoutNode(cmd.Context())
			if raw != nil {
				err = errors.Join(showBackups(p, raw), err)
			}
			return err
		}
		return c.options.WithClient(cmd.Context(), func(ctx context.Context, api *client.Client) error {
			var raw []byte
			if _, err := api.Do(ctx, http.MethodGet, "/v1/backups", nil, &raw); err != nil {
				return err
			}
			return showBackups(p, raw)
		})
	}
	return cmd
}

func showBackups(p *cli.Printer, raw []byte) error {
	if done, err := p.PrintIfStructured(raw); done {
		return err
	}
	var list struct{ Items []backupRow }
	if err := json.Unmarshal(raw, &list); err != nil {
		return fmt.Errorf("read the list of backups: %w", err)
	}
	if p.Format == cli.FormatName {
		for _, b := range list.Items {
			if err := p.Line("%s", b.Name); err != nil {
				return err
			}
		}
		return nil
	}
	if len(list.Items) == 0 {
		return p.Line("no backups found; create one with rondo backup create")
	}
	rows := make([][]cli.Cell, 0, len(list.Items))
	for _, b := range list.Items {
		rows = append(rows, []cli.Cell{{Text: b.Name}, {Text: b.At.UTC().Format(time.DateTime)}, {Text: humanize.IBytes(uint64(b.Bytes))},
			{Text: strconv.FormatUint(b.Index, 10)}, yesNoCell(b.Verified), {Text: yesNoCell(b.Encrypted).Text}, {Text: b.Place}})
	}
	return p.Table([]string{"NAME", "TIME (UTC)", "SIZE", "INDEX", "VERIFIED", "ENCRYPTED", "LOCATION"}, rows)
}

func yesNoCell(is bool) cli.Cell {
	if is {
		return cli.Cell{Text: "yes", Colour: cli.Green}
	}
	return cli.Cell{Text: "no", Colour: cli.Yellow}
}

// openLocations opens the backup locations in the node's configuration.
func (c *command) openLocations() ([]*backup.Destination, error) {
	config, err := server.Load(c.config, os.Environ(), pflag.NewFlagSet("", pflag.ContinueOnError))
	if err != nil {
		return nil, cli.UsageErrorf("configuration:\n%w", err)
	}
	locations, err := config.Backup.OpenDestinations()
	if err == nil && len(locations) == 0 {
		err = fmt.Errorf("%s: %w", c.config, backup.ErrNoDestinations)
	}
	return locations, err
}

// listWithoutNode reads the backup locations directly and returns the list in the API's format, with
// any read errors.
func (c *command) listWithoutNode(ctx context.Context) ([]byte, error) {
	locations, err := c.openLocations()
	if err != nil {
		return nil, err
	}
	found, failed := backup.ListAll(ctx, locations)
	list := struct {
		Items []backupRow `json:"items"`
	}{[]backupRow{}}
	for _, f := range found {
		list.Items = append(list.Items, backupRow{f.Name, f.Destination.String(), f.Time, f.Cluster, f.Index, f.Bytes, f.Encrypted, f.Verified})
	}
	raw, err := json.Marshal(list)
	return raw, errors.Join(err, failed)
}

// verifyWithoutNode verifies a backup without a node.
func (c *command) verifyWithoutNode(cmd *cobra.Command, name, identity string) error {
	locations, err := c.openLocations()
	if err != nil {
		return err
	}
	found, failed := backup.ListAll(cmd.Context(), locations)
	p, seen := c.options.Printer(cmd), false
	for _, f := range found {
		if f.Name != name {
			continue
		}
		seen = true
		if err := f.Destination.Verify(cmd.Context(), name, identity, nil); err != nil {
			return err
		}
		description := "checksums and snapshot verified"
		if f.Encrypted && identity == "" {
			description = "checksum verified; use --identity to verify the contents"
		}
		fmt.Fprintf(p.Err, "%s: %s\n", f.Destination, description)
	}
	if failed != nil {
		return failed
	}
	if !seen {
		return fmt.Errorf("%s: %w in %s: to see the available names, run rondo backup list --config %s",
			name, backup.ErrNotFound, formatLocations(locations), shellword.Quote(c.config))
	}
	return p.Line("%s", name)
}

// formatLocations formats backup locations as a comma-separated list.
func formatLocations(locations []*backup.Destination) string {
	text := ""
	for i, p := range locations {
		if i > 0 {
			text += ", "
		}
		text += p.String()
	}
	return text
}
