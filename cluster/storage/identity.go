package storage

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/atomicfile"
)

const (
	nodeIDFile    = "node-id"
	clusterIDFile = "cluster-id"
	lockFile      = "lock"
	maxIDBytes    = 128
)

var (
	// ErrOtherNode means that the disk was written by a node with another id.
	ErrOtherNode = errors.New("disk belongs to another node")
	// ErrOtherCluster means that the disk already belongs to another cluster.
	ErrOtherCluster = errors.New("disk belongs to another cluster")
)

// metadataFiles stores small files, each replaced atomically and durably.
type metadataFiles interface {
	// ReadFile returns "" for a file that is not there.
	ReadFile(name string) (string, error)
	// WriteFile returns once the content survives a crash.
	WriteFile(name, content string) error
}

// diskIdentity holds a disk's node and cluster ids. The mutex is never held during I/O, because
// connection handshakes read the cluster id and must not wait for the disk.
type diskIdentity struct {
	files    metadataFiles
	nodeID   string
	adopting chan struct{} // semaphore that serialises writes

	mu        sync.Mutex
	clusterID string
}

func openIdentity(f metadataFiles, nodeID string, hasLog bool) (*diskIdentity, error) {
	if err := checkID("node id", nodeID); err != nil {
		return nil, err
	}
	found, err := f.ReadFile(nodeIDFile)
	if err != nil {
		return nil, err
	}
	switch {
	case found == "" && hasLog:
		return nil, fmt.Errorf("%w: there is Raft state but no %s file; put the file back with the id this node had, or move the directory aside and start with a new id", ErrOtherNode, nodeIDFile)
	case found == "":
		if err := f.WriteFile(nodeIDFile, nodeID); err != nil {
			return nil, err
		}
	case found != nodeID:
		return nil, fmt.Errorf("%w: its file %s says %q and this node is %q; use the directory of %q, or change the node id back. If the file was damaged, write %q into it. To start without the data, for example after a trial, move the directory aside", ErrOtherNode, nodeIDFile, found, nodeID, nodeID, nodeID)
	}
	clusterID, err := f.ReadFile(clusterIDFile)
	if err != nil {
		return nil, err
	}
	return &diskIdentity{files: f, nodeID: nodeID, clusterID: clusterID, adopting: make(chan struct{}, 1)}, nil
}

// checkAgainstStable checks the two files against their copies in the stable store, and makes the copies
// that are missing. The files have no checksum of their own, since people and every release
// read them. It is called once, while the disk is opened.
func (i *diskIdentity) checkAgainstStable(stable raft.StableStore) error {
	for _, f := range []struct {
		name, id string
		other    error
	}{{nodeIDFile, i.nodeID, ErrOtherNode}, {clusterIDFile, i.clusterID, ErrOtherCluster}} {
		switch kept, err := stable.Get([]byte(f.name)); {
		case err != nil && !isNotFound(err):
			return err
		case f.id == "": // the cluster id is adopted again, from the state
		case err != nil:
			if err := stable.Set([]byte(f.name), []byte(f.id)); err != nil {
				return fmt.Errorf("copy %s into raft.db: %w", f.name, err)
			}
		case string(kept) != f.id:
			return corruptError("%w: its file %s says %q, and raft.db says %q; put the file back if it was changed, otherwise", f.other, f.name, f.id, kept)
		}
	}
	i.files = mirroredFiles{i.files, stable}
	return nil
}

// mirroredFiles copies what is written to a file into the stable store.
type mirroredFiles struct {
	metadataFiles
	stable raft.StableStore
}

func (f mirroredFiles) WriteFile(name, content string) error {
	if err := f.metadataFiles.WriteFile(name, content); err != nil {
		return err
	}
	return f.stable.Set([]byte(name), []byte(content))
}

func (i *diskIdentity) currentClusterID() string {
	i.mu.Lock()
	defer i.mu.Unlock()
	return i.clusterID
}

func (i *diskIdentity) adoptClusterID(id string) error {
	if err := checkID("cluster id", id); err != nil {
		return err
	}
	i.adopting <- struct{}{}
	defer func() { <-i.adopting }()
	switch ours := i.currentClusterID(); ours {
	case id:
		return nil
	case "":
	default:
		return fmt.Errorf("%w: its file %s says %q, and this is %q; put the file back if it was changed, or, to move the node to this cluster, move the directory aside and start with a new id", ErrOtherCluster, clusterIDFile, ours, id)
	}
	if err := i.files.WriteFile(clusterIDFile, id); err != nil {
		return fmt.Errorf("adopt cluster id: %w", err)
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	i.clusterID = id
	return nil
}

func checkID(what, id string) error {
	if id == "" || len(id) > maxIDBytes || strings.ContainsAny(id, " \t\r\n\x00") {
		return fmt.Errorf("%s %q: must be 1 to %d characters without whitespace", what, id, maxIDBytes)
	}
	return nil
}

// dirFiles keeps files in a directory of the real disk.
type dirFiles string

func (d dirFiles) ReadFile(name string) (string, error) {
	b, err := os.ReadFile(filepath.Join(string(d), name))
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	if err != nil {
		return "", fmt.Errorf("read %s: %w", name, err)
	}
	content := strings.TrimSpace(string(b))
	if content == "" {
		return "", fmt.Errorf("read %s: the file is empty; restore the id, which GET /v1/cluster on another node shows", name)
	}
	return content, nil
}

func (d dirFiles) WriteFile(name, content string) error {
	if err := atomicfile.WriteFile(filepath.Join(string(d), name), []byte(content+"\n"), fileMode); err != nil {
		return fmt.Errorf("write %s: %w", name, err)
	}
	return nil
}

// NodeIDOf returns the node id stored in data directory dir, or "" if there is none. It only
// reads, and may be called while the directory is open.
func NodeIDOf(dir string) (string, error) { return dirFiles(dir).ReadFile(nodeIDFile) }

// ClusterIDOf returns the id of the cluster that data directory dir belongs to, or "" if none.
func ClusterIDOf(dir string) (string, error) { return dirFiles(dir).ReadFile(clusterIDFile) }
