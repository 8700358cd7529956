package storage

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"
)

// TestInterruptedReplaceIsFinished checks that wherever the swap of two states is interrupted, a node rejects
// the directory, and resuming the swap gives the same result.
func TestInterruptedReplaceIsFinished(t *testing.T) {
	for cut := range 6 {
		dir := t.TempDir()
		f := ClusterSeed{NodeID: "n1", ClusterID: "old", Address: "127.0.0.1:1", Index: 1, Term: 1, Write: func(w io.Writer) error {
			_, err := io.WriteString(w, "state")
			return err
		}}
		if err := InitDirectory(dir, f); err != nil {
			t.Fatal(err)
		}
		f.ClusterID = "new"
		founding := filepath.Join(dir, foundingDir)
		if err := f.stage(founding, "old-1"); err != nil {
			t.Fatal(err)
		}
		if err := os.Mkdir(filepath.Join(dir, "old-1"), dirMode); err != nil {
			t.Fatal(err)
		}
		// Repeat the renames of swap up to the interruption.
		moves := [][2]string{{"node-id", "old-1/node-id"}, {"cluster-id", "old-1/cluster-id"}, {"groups", "old-1/groups"},
			{"founding/groups", "groups"}, {"founding/cluster-id", "cluster-id"}}
		for _, m := range moves[:cut] {
			if err := os.Rename(filepath.Join(dir, m[0]), filepath.Join(dir, m[1])); err != nil {
				t.Fatal(err)
			}
		}
		if _, err := Open(dir, Options{NodeID: "n1"}); !errors.Is(err, ErrInterrupted) {
			t.Errorf("cut off after %d moves, it is opened: %v", cut, err)
		}
		kept, finished, err := FinishDirectoryReplacement(dir)
		if err != nil || !finished || kept != "old-1" {
			t.Errorf("cut off after %d moves: %q, %v, %v", cut, kept, finished, err)
		}
		for at, want := range map[string]string{dir: "new", filepath.Join(dir, kept): "old"} {
			if id, err := dirFiles(at).ReadFile(clusterIDFile); err != nil || id != want || !exists(filepath.Join(at, "groups", "0", "raft.db")) {
				t.Errorf("cut off after %d moves, %s is of %q: %v", cut, at, id, err)
			}
		}
		if _, again, err := FinishDirectoryReplacement(dir); again || err != nil {
			t.Errorf("it is finished twice: %v", err)
		}
	}
}
