package server

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rondohq/rondo/cluster/storage"
)

// TestAutoNodeID checks that an empty directory gets a new id, a used directory keeps its id, and an
// explicit id is never changed.
func TestAutoNodeID(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "data")
	first, second := Config{NodeID: "auto", DataDir: dir}, Config{NodeID: "auto", DataDir: dir}
	if err := errors.Join(first.resolveNodeID(), second.resolveNodeID()); err != nil {
		t.Fatal(err)
	}
	if !strings.HasPrefix(first.NodeID, "node-") || first.NodeID == second.NodeID {
		t.Errorf("empty directories got %q and %q", first.NodeID, second.NodeID)
	}
	disk, err := storage.Open(dir, storage.Options{NodeID: first.NodeID})
	if err != nil {
		t.Fatal(err)
	}
	defer disk.Close()
	again, given := Config{NodeID: "auto", DataDir: dir}, Config{NodeID: "n7", DataDir: dir}
	if err := errors.Join(again.resolveNodeID(), given.resolveNodeID()); err != nil {
		t.Fatal(err)
	}
	if again.NodeID != first.NodeID || given.NodeID != "n7" {
		t.Errorf("after a restart it is %q, was %q; given n7, it is %q", again.NodeID, first.NodeID, given.NodeID)
	}
}

// TestAutoNodeIDWithTLS checks that an empty directory gets the id in the certificate, and keeps it when
// the certificate changes.
func TestAutoNodeIDWithTLS(t *testing.T) {
	certificates, dir := createCertificates(t), filepath.Join(t.TempDir(), "data")
	runTLSCommand(t, certificates, "node", "n2")
	named := func(id string) Config {
		file := filepath.Join(certificates, id)
		return Config{NodeID: "auto", DataDir: dir, Cluster: ClusterConfig{ClusterTLS: ClusterTLS{
			TLS: tlsRequired, Cert: file + ".crt", Key: file + ".key", CA: filepath.Join(certificates, "ca.crt"),
		}}}
	}
	for _, id := range []string{"n1", "n2"} {
		if c := named(id); c.resolveNodeID() != nil || c.NodeID != id {
			t.Errorf("with the certificate of %s it is %q", id, c.NodeID)
		}
	}
	if c := named("n9"); c.resolveNodeID() == nil {
		t.Errorf("without a certificate it is %q", c.NodeID)
	}
	disk, err := storage.Open(dir, storage.Options{NodeID: "n1"})
	if err != nil {
		t.Fatal(err)
	}
	defer disk.Close()
	if c := named("n2"); c.resolveNodeID() != nil || c.NodeID != "n1" {
		t.Errorf("the directory of n1 has become that of %q", c.NodeID)
	}
}

func TestMembershipSettings(t *testing.T) {
	for _, c := range []struct {
		config ClusterConfig
		names  string
	}{
		{ClusterConfig{MaxVoters: 4, StableMs: 1}, "cluster.max_voters"},
		{ClusterConfig{MaxVoters: 11, StableMs: 1}, "cluster.max_voters"},
		{ClusterConfig{MaxVoters: -1, StableMs: 1}, "cluster.max_voters"},
		{ClusterConfig{StableMs: 1, FinishUpgrade: finishManually}, ""},
		{ClusterConfig{MaxVoters: 5}, "cluster.stable_ms"},
		{ClusterConfig{MaxVoters: 5, StableMs: 1, RemoveDeadAfterHours: -1}, "cluster.remove_dead_after_hours"},
		{ClusterConfig{MaxVoters: 5, StableMs: 10_000, RemoveDeadAfterHours: 24, FinishUpgrade: finishManually}, ""},
	} {
		err := errors.Join(c.config.checkMembership()...)
		if (err == nil) != (c.names == "") || err != nil && !strings.Contains(err.Error(), c.names) {
			t.Errorf("%+v: %v", c.config, err)
		}
	}
}
