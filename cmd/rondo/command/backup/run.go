package backup

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

const (
	pollInterval     = 300 * time.Millisecond
	progressInterval = 2 * time.Second
)

// A jobStatus is the status of a backup or verification job on a node.
type jobStatus struct {
	Name, State string
	Places      []locationStatus
}

type locationStatus struct {
	Place, State string
	Bytes        int64
	Problem      string

	SharesDataDisk bool `json:"shares_data_disk"`
}

func backupPath(name string) string { return "/v1/backups/" + url.PathEscape(name) }

// runJob starts a job on a node and waits for it to finish, without a time limit.
func (c *command) runJob(cmd *cobra.Command, path string) error {
	var started jobStatus
	var server string
	err := c.options.WithClient(cmd.Context(), func(ctx context.Context, api *client.Client) error {
		meta, err := api.Do(ctx, http.MethodPost, path, nil, &started)
		server = meta.Server
		return err
	})
	if err != nil {
		return err
	}
	p := c.options.Printer(cmd)
	raw, ended, err := c.awaitJob(cmd.Context(), server, started.Name, p)
	if err != nil {
		return fmt.Errorf("%w; %s may still be in progress: check with rondo backup list", err, started.Name)
	}
	done, err := p.PrintIfStructured(raw)
	if err == nil && !done {
		err = ended.show(p)
	}
	return errors.Join(err, ended.failure())
}

// awaitJob polls the job until it finishes. Only the node that runs the job knows its status.
func (c *command) awaitJob(ctx context.Context, server, name string, p *cli.Printer) ([]byte, jobStatus, error) {
	api, err := c.options.Client()
	if err != nil {
		return nil, jobStatus{}, err
	}
	defer api.Close()
	node := max(0, slices.Index(api.Servers(), server))
	for reportedAt := time.Now(); ; {
		var raw []byte
		var now jobStatus
		requestCtx, cancel := context.WithTimeout(ctx, c.options.Timeout)
		_, err := api.DoOn(requestCtx, node, http.MethodGet, backupPath(name), nil, &raw)
		cancel()
		if err == nil {
			err = json.Unmarshal(raw, &now)
		}
		if err != nil || now.State != "under_way" {
			return raw, now, err
		}
		if time.Since(reportedAt) > progressInterval {
			reportedAt = time.Now()
			fmt.Fprintln(p.Err, now.progressLine())
		}
		select {
		case <-ctx.Done():
			return nil, now, ctx.Err()
		case <-time.After(pollInterval):
		}
	}
}

// progressLine formats the job's progress on one line.
func (r jobStatus) progressLine() string {
	var parts []string
	for _, p := range r.Places {
		message := p.Place + ": " + strings.ReplaceAll(p.State, "_", " ")
		if p.Bytes > 0 {
			message += ", " + humanize.IBytes(uint64(p.Bytes))
		}
		parts = append(parts, message)
	}
	return strings.Join(parts, "; ")
}

// show prints the backup's name to standard output, and the details to standard error.
func (r jobStatus) show(p *cli.Printer) error {
	for _, part := range r.Places {
		if part.State == "done" {
			fmt.Fprintf(p.Err, "%s: verified, %s\n", part.Place, humanize.IBytes(uint64(part.Bytes)))
		}
		if part.SharesDataDisk && part.State == "done" {
			fmt.Fprintf(p.Err, "%s is on the same disk as the data. Copy it and the encryption key to another machine "+
				"(/manual/one-server#backups).\n", part.Place)
		}
	}
	return p.Line("%s", r.Name)
}

func (r jobStatus) failure() error {
	var errs []error
	for _, part := range r.Places {
		if part.Problem != "" {
			errs = append(errs, errors.New(part.Problem)) // the message includes the location
		}
	}
	return errors.Join(errs...)
}
