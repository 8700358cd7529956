package storage

import (
	"errors"
	"os"
	"path/filepath"

	"github.com/rondohq/rondo/cluster/atomicfile"
)

// lineageFile is in the group's directory, so it is set aside with the state that it is about.
const lineageFile = "lineage"

// Lineage returns the stored form of a recovery.Lineage, or "".
func (d *Disk) Lineage() (string, error) { return d.suspectedTailLoss.files.ReadFile(lineageFile) }

// SetLineage durably replaces the result of Lineage.
func (d *Disk) SetLineage(text string) error {
	return d.suspectedTailLoss.files.WriteFile(lineageFile, text)
}

// LineageOf is Disk.Lineage for a data directory, which may be open. After an interrupted
// ReplaceDataDirectory, it returns the lineage of the new state.
func LineageOf(dir string) (string, error) {
	if staged := filepath.Join(dir, foundingDir); isReplaceInterrupted(dir) && exists(groupDir(staged)) {
		dir = staged
	}
	return dirFiles(groupDir(dir)).ReadFile(lineageFile)
}

// SetLineageOf is Disk.SetLineage for the data directory of a stopped node.
func SetLineageOf(dir, text string) error {
	return errors.Join(dirFiles(groupDir(dir)).WriteFile(lineageFile, text), ChownToDirectoryOwner(dir))
}

// decisionFile is outside the group's directory, because a decision may exchange that.
const decisionFile = "recovery-decision"

// Decision is DecisionOf for this disk. A disk in memory has none.
func (d *Disk) Decision() (string, error) {
	if d.dir == "" {
		return "", nil
	}
	return DecisionOf(d.dir)
}

// SetDecision is SetDecisionOf for this disk.
func (d *Disk) SetDecision(text string) error {
	if d.dir == "" {
		return errors.ErrUnsupported
	}
	return SetDecisionOf(d.dir, text)
}

// DecisionOf returns the stored recovery.Decision of a data directory, which may be open, or "".
func DecisionOf(dir string) (string, error) { return dirFiles(dir).ReadFile(decisionFile) }

// SetDecisionOf replaces the result of DecisionOf. The node can read the file even if root writes it.
func SetDecisionOf(dir, text string) error {
	path := filepath.Join(dir, decisionFile)
	if text == "" {
		return errors.Join(os.RemoveAll(path), atomicfile.SyncDir(dir))
	}
	return atomicfile.ReplaceFile(path, fileMode, func(f *os.File) error {
		_, err := f.WriteString(text + "\n")
		return errors.Join(err, f.Chmod(0o644))
	})
}
