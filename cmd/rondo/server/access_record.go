package server

import (
	"context"
	"encoding/hex"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/cluster"
	"github.com/rondohq/rondo/cmd/rondo/internal/pki"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi"
)

const (
	// accessControlFile exists while access control is on. Each line has the hash of a secret and the
	// id of a token that may monitor the node. Earlier releases leave the file empty.
	accessControlFile = "access.controlled"

	accessRecordInterval = time.Second
)

func hadAccessControl(dataDir string) bool {
	_, err := os.Stat(filepath.Join(dataDir, accessControlFile))
	return err == nil
}

// An accessControlMarker keeps accessControlFile current. Until a restarted node has caught up, its state is
// that of its last snapshot, which may predate a token or access control itself.
//
// Invariant: the file is written only from a state that has caught up, so it never goes back.
type accessControlMarker struct {
	path   string
	group  *cluster.Group
	logger hclog.Logger

	// Requests read these two without the lock, which is held while the disk syncs.
	previous httpapi.MonitoringTokens // the file's content at startup
	current  atomic.Bool              // the node has caught up since it started

	mu      sync.Mutex
	stored  httpapi.MonitoringTokens // the file's content; nil if there is no file
	failing bool                     // the last write failed, and that was logged
}

func openAccessControlMarker(dataDir string, group *cluster.Group, logger hclog.Logger) *accessControlMarker {
	r := &accessControlMarker{path: filepath.Join(dataDir, accessControlFile), group: group, logger: logger}
	if hadAccessControl(dataDir) {
		r.stored = httpapi.MonitoringTokens{}
	}
	text, _ := os.ReadFile(r.path) // an unreadable file admits no token
	for line := range strings.Lines(string(text)) {
		digits, id, _ := strings.Cut(strings.TrimSpace(line), " ")
		if hash, err := hex.DecodeString(digits); err == nil && len(hash) == len(store.SecretHash{}) && r.stored != nil {
			r.stored[store.SecretHash(hash)] = store.TokenID(id)
		}
	}
	r.previous = r.stored
	return r
}

// previousMonitors implements httpapi.AccessOptions.Recall.
func (r *accessControlMarker) previousMonitors() httpapi.MonitoringTokens {
	if r.isCaughtUp() {
		return nil
	}
	return r.previous
}

func (r *accessControlMarker) isCaughtUp() bool {
	if !r.current.Load() && r.group.CaughtUp() {
		r.current.Store(true)
	}
	return r.current.Load()
}

// updateLoop updates the file until ctx ends, because tokens also change through other nodes.
func (r *accessControlMarker) updateLoop(ctx context.Context) {
	ticker := time.NewTicker(accessRecordInterval)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
			r.update()
		case <-ctx.Done():
			return
		}
	}
}

func (r *accessControlMarker) update() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.isCaughtUp() {
		return
	}
	now := httpapi.MonitoringTokensOf(r.group.Latest())
	if (now == nil) == (r.stored == nil) && maps.Equal(now, r.stored) {
		return
	}
	err := r.write(now)
	if err == nil {
		r.stored = now
	} else if !r.failing {
		r.logger.Warn("failed to record the access control state for the next start", "error", err)
	}
	r.failing = err != nil
}

func (r *accessControlMarker) write(list httpapi.MonitoringTokens) error {
	if list == nil {
		return os.RemoveAll(r.path)
	}
	var text []byte
	for hash, id := range list {
		text = fmt.Appendf(text, "%x %s\n", hash[:], id)
	}
	return pki.WriteFile(r.path, text, pki.PrivateFileMode)
}
