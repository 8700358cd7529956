package storage

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// CopyAdvice says what to do with the data of a node that is kept out as a copy.
const CopyAdvice = "keep its data directory until you have checked it for lost writes with rondo recover --missed (/manual/operate#if-a-machine-was-cloned)"

// BelongsToCluster reports whether data directory dir belongs to a cluster, or cannot be read.
func BelongsToCluster(dir string) bool {
	id, err := ClusterIDOf(dir)
	return id != "" || err != nil
}

// CheckDirectory returns why node nodeID could not run in data directory dir, as far as its small
// files show. It does not verify the log or the snapshots. It only reads, and may be called while
// the directory is open.
func CheckDirectory(dir, nodeID string) error {
	if isReplaceInterrupted(dir) {
		return interruptedReplaceError(dir)
	}
	if err := CheckQuarantine(dir); err != nil {
		return err
	}
	if evidence, _ := dirFiles(groupDir(dir)).ReadFile(cloneFile); evidence != "" {
		return fmt.Errorf("%s is a copy of another node's data directory (%s): do not start it, and %s", dir, evidence, CopyAdvice)
	}
	_, err := loadIdentity(readOnlyFiles{dirFiles(dir)}, dir, nodeID)
	return err
}

// loadIdentity opens the ids of data directory dir and checks that they fit its content.
func loadIdentity(f metadataFiles, dir, nodeID string) (*diskIdentity, error) {
	_, statErr := os.Stat(filepath.Join(groupDir(dir), "raft.db"))
	ident, err := openIdentity(f, nodeID, statErr == nil)
	if err != nil {
		return nil, fmt.Errorf("open data directory %s: %w", dir, err)
	}
	if errors.Is(statErr, fs.ErrNotExist) && ident.currentClusterID() != "" {
		return nil, corruptError("open data directory %s: groups/0/raft.db is missing", dir)
	}
	return ident, nil
}

func interruptedReplaceError(dir string) error {
	return fmt.Errorf("%w in %s: run the same rondo restore or rondo recover command again to continue", ErrInterrupted, dir)
}

// readOnlyFiles discards writes.
type readOnlyFiles struct{ metadataFiles }

func (readOnlyFiles) WriteFile(string, string) error { return nil }
