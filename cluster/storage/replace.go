package storage

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/cluster/atomicfile"
)

const (
	foundingDir = "founding" // staging directory for the new state
	keptFile    = "kept"     // in foundingDir: names the directory for the old state
	keptPrefix  = "old-"
)

// ErrInterrupted means that a ReplaceDataDirectory of the data directory was interrupted.
var ErrInterrupted = errors.New("the creation of a new cluster was interrupted")

// movedEntries lists the parts of a data directory that belong to one cluster. The node id is moved out
// first and moved in last, because Open rejects the directory without it.
var movedEntries = []string{nodeIDFile, clusterIDFile, "groups"}

// ReplaceDataDirectory is like InitDirectory, but dir may already hold a node's state. That state is moved to the
// subdirectory kept ("" if there was none), which is never deleted automatically.
//
// All moves stay within dir, which may be a mount point with an unwritable parent. Call ReplaceDataDirectory
// offline, from one process. After a crash, Open rejects the directory and FinishDirectoryReplacement
// completes the operation.
func ReplaceDataDirectory(dir string, f ClusterSeed) (kept string, err error) {
	if err := f.validate(); err != nil {
		return "", err
	}
	if err := makeDir(dir); err != nil {
		return "", err
	}
	lock, err := lockDir(dir)
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, lock.release(), ChownToDirectoryOwner(dir)) }()
	if f.CheckUnchanged != nil {
		if err := f.CheckUnchanged(); err != nil {
			return "", err
		}
	}
	founding := filepath.Join(dir, foundingDir)
	if err := os.RemoveAll(founding); err != nil {
		return "", fmt.Errorf("remove the files of an earlier attempt: %w", err)
	}
	used := slices.ContainsFunc(movedEntries, func(name string) bool { return exists(filepath.Join(dir, name)) })
	if used {
		kept = newKeptName()
	}
	if err := f.stage(founding, kept); err != nil {
		return "", errors.Join(err, os.RemoveAll(founding))
	}
	return kept, installStagedState(dir, kept)
}

// MoveContentsAside empties dir for a new node by moving its contents to the subdirectory kept, which is
// never deleted automatically. It fails if a node is running there.
func MoveContentsAside(dir string) (kept string, err error) {
	lock, err := lockDir(dir)
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, lock.release(), ChownToDirectoryOwner(dir)) }()
	entries, err := os.ReadDir(dir)
	kept = newKeptName()
	if err := errors.Join(err, os.Mkdir(filepath.Join(dir, kept), dirMode)); err != nil {
		return "", fmt.Errorf("keep the old state: %w", err)
	}
	var names []string
	for _, e := range entries {
		if name := e.Name(); name != lockFile && name != nodeIDFile && name != "lost+found" && !strings.HasPrefix(name, keptPrefix) {
			names = append(names, name)
		}
	}
	// The node id goes last, so that an interrupted move is still recognised as a node's data.
	for _, name := range append(names, nodeIDFile) {
		if err := os.Rename(filepath.Join(dir, name), filepath.Join(dir, kept, name)); err != nil {
			return "", fmt.Errorf("keep the old state: %w", err)
		}
	}
	return kept, errors.Join(atomicfile.SyncDir(filepath.Join(dir, kept)), atomicfile.SyncDir(dir))
}

func newKeptName() string { return keptPrefix + time.Now().UTC().Format("20060102T150405.000Z") }

// ReinstateKeptDirectory exchanges the state in dir for the earlier one at path, one of its KeptDirectories.
// After a crash, FinishDirectoryReplacement completes the operation.
func ReinstateKeptDirectory(dir, path string) (err error) {
	lock, err := lockDir(dir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, lock.release(), ChownToDirectoryOwner(dir)) }()
	kept, founding := newKeptName(), filepath.Join(dir, foundingDir)
	entries, err := os.ReadDir(path)
	if err := errors.Join(err, os.RemoveAll(founding), os.Mkdir(filepath.Join(dir, kept), dirMode)); err != nil {
		return fmt.Errorf("keep the current state: %w", err)
	}
	for _, e := range entries { // other files would be deleted with the staging directory
		if slices.Contains(movedEntries, e.Name()) {
			continue
		}
		if err := os.Rename(filepath.Join(path, e.Name()), filepath.Join(dir, kept, e.Name())); err != nil {
			return fmt.Errorf("keep the other files of the earlier state: %w", err)
		}
	}
	if err := dirFiles(path).WriteFile(keptFile, kept); err != nil {
		return err
	}
	if err := atomicfile.RenameFile(path, founding); err != nil {
		return fmt.Errorf("stage the earlier state: %w", err)
	}
	return installStagedState(dir, kept)
}

func (f ClusterSeed) validate() error {
	if f.Write != nil && (f.Index == 0 || f.Term == 0) {
		return fmt.Errorf("create a cluster at index %d of term %d: the snapshot is empty", f.Index, f.Term)
	}
	return errors.Join(checkID("node id", f.NodeID), checkID("cluster id", f.ClusterID))
}

// stage writes the complete new state to the staging directory.
func (f ClusterSeed) stage(founding, kept string) error {
	if err := os.Mkdir(founding, dirMode); err != nil {
		return fmt.Errorf("create the directory for the new cluster: %w", err)
	}
	if kept != "" {
		if err := dirFiles(founding).WriteFile(keptFile, kept); err != nil {
			return err
		}
	}
	return f.initDirectory(founding)
}

// FinishDirectoryReplacement completes a ReplaceDataDirectory that was interrupted after the new state was staged. It
// returns the directory of the old state, and whether there was anything to complete.
func FinishDirectoryReplacement(dir string) (kept string, finished bool, err error) {
	if !isReplaceInterrupted(dir) {
		return "", false, nil
	}
	lock, err := lockDir(dir)
	if err != nil {
		return "", false, err
	}
	defer func() { err = errors.Join(err, lock.release(), ChownToDirectoryOwner(dir)) }()
	if kept, err = dirFiles(filepath.Join(dir, foundingDir)).ReadFile(keptFile); err != nil {
		return "", false, err
	}
	return kept, true, installStagedState(dir, kept)
}

// KeptDirectories returns the paths of the earlier states that dir keeps, newest first.
func KeptDirectories(dir string) (paths []string, err error) {
	entries, err := os.ReadDir(dir)
	for _, e := range slices.Backward(entries) {
		if e.IsDir() && strings.HasPrefix(e.Name(), keptPrefix) {
			paths = append(paths, filepath.Join(dir, e.Name()))
		}
	}
	return paths, err
}

// isReplaceInterrupted reports whether a complete staged state has not been installed.
func isReplaceInterrupted(dir string) bool {
	return exists(filepath.Join(dir, foundingDir, nodeIDFile))
}

// installStagedState installs the staged state. It is idempotent: only parts that are still in the staging
// directory are exchanged.
func installStagedState(dir, kept string) error {
	founding := filepath.Join(dir, foundingDir)
	away := filepath.Join(dir, kept)
	if kept != "" {
		if err := os.MkdirAll(away, dirMode); err != nil {
			return fmt.Errorf("keep the old state: %w", err)
		}
	}
	for _, name := range movedEntries {
		if kept == "" || !exists(filepath.Join(founding, name)) || !exists(filepath.Join(dir, name)) {
			continue
		}
		if err := os.Rename(filepath.Join(dir, name), filepath.Join(away, name)); err != nil {
			return fmt.Errorf("keep the old state: %w", err)
		}
		if err := errors.Join(atomicfile.SyncDir(dir), atomicfile.SyncDir(away)); err != nil {
			return err
		}
	}
	for _, name := range slices.Backward(movedEntries) {
		err := os.Rename(filepath.Join(founding, name), filepath.Join(dir, name))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("install the new state: %w", err)
		}
		if err := errors.Join(atomicfile.SyncDir(founding), atomicfile.SyncDir(dir)); err != nil {
			return err
		}
	}
	return os.RemoveAll(founding)
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}
