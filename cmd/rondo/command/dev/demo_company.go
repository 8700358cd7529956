package dev

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"path/filepath"
	"time"

	"github.com/google/uuid"

	"github.com/rondohq/rondo/cluster/archive"
	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/cmd/rondo/command/dev/company"
	"github.com/rondohq/rondo/fsm"
)

const defaultOpenPerAgent = 6

// bootstrapDemoCompany makes the first node the only voter of a cluster that contains the generated
// company. The other nodes join it. A node that already has data keeps it.
func bootstrapDemoCompany(ctx context.Context, o Options, first *childProcess, out io.Writer) error {
	dir := filepath.Join(first.dir, "data")
	if id, err := storage.NodeIDOf(dir); err != nil || id != "" {
		return err
	}
	fmt.Fprintf(out, "Generating four weeks of history for %d agents...\n", o.Agents)
	s, err := company.BuildWithLoad(ctx, o.Agents, cmp.Or(o.Open, defaultOpenPerAgent), time.Now())
	if err != nil {
		return err
	}
	fsm.ResetAsNewCluster(s, uuid.NewString())
	return storage.InitDirectory(dir, storage.ClusterSeed{
		NodeID: first.name, ClusterID: s.ClusterID, Address: o.address(0, 1), Index: s.Index, Term: s.Term,
		Write: func(w io.Writer) error { return archive.Write(w, s) },
	})
}
