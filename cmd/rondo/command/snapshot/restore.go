package snapshot

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/rondohq/rondo/cluster/archive"
	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/server"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/shellword"
	"github.com/rondohq/rondo/fsm/store"
)

// pauseBackups stops s's backups until rondo resume, and returns the line for the report. Outgoing
// requests continue, because scripts that restore production rely on them.
func pauseBackups(s *store.State) string {
	if !s.Has(feature.HeldBackups) {
		return "start at once, because the snapshot is from an earlier release"
	}
	s.Settings.Outgoing.RestoredMs = max(s.NowMs, 1)
	return "on hold; unless this is a rehearsal, start the node and run: rondo resume"
}

// restore creates a new cluster from the snapshot at path.
func restore(path string, c server.Config, configFile string, out io.Writer) error {
	s, err := loadSnapshotFile(path)
	if err != nil {
		return err
	}
	backups := pauseBackups(s)
	for _, note := range server.AdaptRestoredState(c, s) {
		backups += "\nsettings       " + note
	}
	next := server.NewSuccessor(c, s)
	next.OnlyIfEmpty = true
	created, err := next.Create(s)
	switch {
	case errors.Is(err, storage.ErrLocked):
		return fmt.Errorf("restore into %s: %w; stop the node first", c.DataDir, err)
	case err != nil:
		return fmt.Errorf("restore into %s: %w", c.DataDir, err)
	}
	start := "rondo server --node-id " + c.NodeID + " --data-dir " + shellword.Quote(c.DataDir) + " ..."
	if configFile != "" {
		start = "rondo server --config " + shellword.Quote(configFile)
	}
	scheme := "http"
	if c.HTTP.Cert != "" {
		scheme = "https"
	}
	_, err = fmt.Fprintf(out, `restored       %s, index %d, time %s
new cluster    %s (was %s)
data           %s of node %s, its only voter, at %s
backups        %s
warning        contacts, tokens and agents removed since the snapshot are back; rondo restore keeps them out

Next:
  1. Permanently stop every node of the old cluster: it has the same conversations.
  2. Start this node:  %s
  3. Check it:         curl %s
  4. Move the other nodes' data directories aside, and add those nodes. Nodes that
     still have data from the old cluster are rejected.
`, cli.FormatCount(s.Conversations.Len(), "conversation"), created.SharedIndex, formatHeaderTime(archive.HeaderOf(s)),
		s.ClusterID, created.Predecessor, c.DataDir, c.NodeID, created.FounderAddress,
		backups, start, shellword.Quote(scheme+"://"+cmp.Or(c.HTTP.Advertise, c.HTTP.Listen)+"/readyz?verbose"))
	return err
}

func loadSnapshotFile(path string) (*store.State, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("open snapshot: %w", err)
	}
	return Read(path, f)
}

// Read reads a snapshot from body, closes body, and checks that a cluster can be created from
// the state. name is used in error messages.
func Read(name string, body io.ReadCloser) (*store.State, error) {
	s, err := archive.Read(body)
	switch err = errors.Join(err, body.Close()); {
	case err != nil:
		return nil, fmt.Errorf("%s: %w; nothing was restored", name, err)
	case s.Index == 0 || s.Term == 0:
		return nil, fmt.Errorf("%s is empty: it was taken before the first leader was elected; nothing was restored", name)
	}
	return s, nil
}
