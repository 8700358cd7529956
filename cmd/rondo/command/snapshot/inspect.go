package snapshot

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"text/tabwriter"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/rondohq/rondo/cluster/archive"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm/store"
)

type inspectOptions struct {
	verify bool
	format string // text or json
}

// A snapshotInfo is the output of `inspect -o json`. Its field names are a stable interface.
type snapshotInfo struct {
	File         string      `json:"file"`
	Bytes        int64       `json:"bytes"`
	Format       uint32      `json:"format"` // 0 for legacy snapshots without a header
	ClusterID    string      `json:"cluster_id"`
	FeatureLevel uint32      `json:"semantics"`
	Chain        string      `json:"chain"`
	Tables       []tableInfo `json:"tables"`
	Restored     bool        `json:"restored"` // loaded into memory by --verify

	Index uint64 `json:"index"`
	Term  uint64 `json:"term"`
	Seq   uint64 `json:"seq"`
	Time  string `json:"time"`
}

type tableInfo struct {
	Name  string `json:"name"`
	Rows  uint64 `json:"rows"`
	Bytes uint64 `json:"bytes"`
}

func inspect(path string, o inspectOptions, out io.Writer) error {
	if o.format != "text" && o.format != "json" {
		return cli.UsageErrorf("--output is %q: use text or json", o.format)
	}
	f, err := os.Open(path)
	if err != nil {
		return fmt.Errorf("open snapshot: %w", err)
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return fmt.Errorf("open snapshot: %w", err)
	}
	h, sizes, err := archive.Check(f)
	if err != nil {
		return fmt.Errorf("%s: %w; use another copy or an older snapshot", path, err)
	}
	if o.verify {
		if _, err := f.Seek(0, io.SeekStart); err != nil {
			return fmt.Errorf("read snapshot again: %w", err)
		}
		if _, err := archive.Read(f); err != nil {
			return fmt.Errorf("%s: the checksums are valid, but the snapshot cannot be restored: %w", path, err)
		}
	}
	if o.format == "json" {
		return writeJSON(out, path, info.Size(), h, sizes, o.verify)
	}
	printSnapshotInfo(out, h, sizes, info.Size())
	verified := "the hash chain and checksums are valid"
	if o.verify {
		verified += ", and the snapshot can be restored"
	}
	_, err = fmt.Fprintf(out, "verified       %s\n", verified)
	return err
}

func writeJSON(out io.Writer, path string, bytes int64, h archive.Header, sizes []store.TableSize, restored bool) error {
	d := snapshotInfo{
		File: path, Bytes: bytes, Format: h.Format, ClusterID: h.ClusterID, FeatureLevel: h.FeatureLevel,
		Chain: h.HashChainHex(), Tables: []tableInfo{}, Restored: restored,
		Index: h.Index, Term: h.Term, Seq: h.Seq, Time: formatHeaderTime(h),
	}
	for _, s := range sizes {
		d.Tables = append(d.Tables, tableInfo(s))
	}
	encoder := json.NewEncoder(out)
	encoder.SetIndent("", "  ")
	return encoder.Encode(d)
}

func formatHeaderTime(h archive.Header) string {
	return time.UnixMilli(h.TimeMs).UTC().Format("2006-01-02T15:04:05.000Z")
}

// printSnapshotInfo prints a snapshot's header and table sizes.
func printSnapshotInfo(out io.Writer, h archive.Header, sizes []store.TableSize, bytes int64) {
	format := fmt.Sprint(h.Format)
	if h.Format == 0 {
		format = "0 (legacy snapshot without a header)"
	}
	fmt.Fprintf(out, "format         %s\ncluster        %s\nindex          %d\nterm           %d\ntime           %s\nsemantics      %d\nchain          %s\nsize           %s (%d bytes)\n",
		format, h.ClusterID, h.Index, h.Term, formatHeaderTime(h), h.FeatureLevel, h.HashChainHex(), humanize.IBytes(uint64(bytes)), bytes)
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(w, "table\trows\tunpacked\t")
	for _, s := range sizes {
		fmt.Fprintf(w, "%s\t%d\t%s\t\n", s.Name, s.Rows, humanize.IBytes(s.Bytes))
	}
	_ = w.Flush() // best effort
}
