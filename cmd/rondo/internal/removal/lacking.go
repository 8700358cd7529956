package removal

import (
	"path/filepath"

	"github.com/rondohq/rondo/cluster/storage"
)

// A running node locks its state, so it passes the removals that it lacks to `rondo recover --confirm` as a file in the
// data directory. That command approves them by saving them under a second name, which the Enforcer reads.
const (
	lackingFile  = "lacking-removals.json"
	approvedFile = "approved-removals.json"
)

// Lacking has the removals that backup destinations list, and that a running cluster lacks.
type Lacking struct {
	Cluster string `json:"cluster"`
	List    List   `json:"list"`
	Unapplied
}

// ReadLacking returns what the node of a data directory has last found. It has no Commands if nothing is lacking.
func ReadLacking(dataDir string) (lacking Lacking, err error) {
	if _, err := readJSON(filepath.Join(dataDir, lackingFile), &lacking); err != nil {
		return Lacking{}, err
	}
	if clusterID, err := storage.ClusterIDOf(dataDir); err != nil || clusterID != lacking.Cluster {
		return Lacking{}, err
	}
	return lacking, nil
}

// Approve has the node repeat the removals, at once or when it starts.
func (l Lacking) Approve(dataDir string) error {
	return writeJSON(filepath.Join(dataDir, approvedFile), l, 0o644) // root writes it for the node, in a private directory
}

// IsApprovalPending reports whether the node has yet to repeat the approved removals.
func IsApprovalPending(dataDir string) bool {
	found, err := readJSON(filepath.Join(dataDir, approvedFile), new(Lacking))
	return found || err != nil
}
