package testbed

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"

	"github.com/rondohq/rondo/scripts/chaos/lossyfs"
)

// MachineName returns the name of a machine. It is also the id of the machine's first node.
func MachineName(at int) string { return fmt.Sprintf("n%d", at+1) }

// ClusterAddress returns the address at which other nodes reach a node.
func (b *Testbed) ClusterAddress(at int) string {
	return fmt.Sprintf("%s:%d", b.network.address(at), ClusterPort)
}

// ExitCount returns the number of unexpected server exits since the machine was last wiped.
func (b *Testbed) ExitCount(at int) int { return b.nodes[at].identity().exits }

// Stop shuts a node down with SIGTERM and keeps it down.
func (b *Testbed) Stop(at int) error {
	return b.nodes[at].signalAndKeepDown(syscall.SIGTERM).awaitExit(b.ID(at))
}

// DiskCounts returns the counters of a node's disk since it was mounted.
func (b *Testbed) DiskCounts(at int) (lossyfs.Counts, error) { return b.nodes[at].disk.client.Counts() }

// ModifyDataOffline kills a node and lets change work on its data directory. The disk is
// unmounted meanwhile, so that the kernel caches no old content. The node stays down.
func (b *Testbed) ModifyDataOffline(at int, change func(data string) error) error {
	d := &b.nodes[at].disk
	if err := errors.Join(b.Kill(at), d.stop()); err != nil {
		return err
	}
	return errors.Join(change(d.offlineDataDir()), d.start())
}

// Wipe kills a node, empties its disk and gives the machine a new node id, such as n2-2.
// The node stays down.
func (b *Testbed) Wipe(at int) error {
	if err := b.Kill(at); err != nil {
		return err
	}
	n := b.nodes[at]
	n.mu.Lock()
	wipes := n.current.wipes + 1
	n.current = identity{id: fmt.Sprintf("%s-%d", MachineName(at), wipes+1), wipes: wipes}
	n.mu.Unlock()
	return b.ModifyDataOffline(at, func(data string) error { return errors.Join(os.RemoveAll(data), b.installCredentials(at)) })
}

// SaveDataDir kills a node and copies its data directory. It returns a function that kills the
// node again and puts the copy back. The node stays down after both.
func (b *Testbed) SaveDataDir(at int) (rollBack func() error, err error) {
	saved := filepath.Join(b.nodes[at].disk.dir, "saved")
	err = b.ModifyDataOffline(at, func(data string) error {
		// The reserve file is 64 MiB of zeros, and the node recreates it.
		if err := os.Remove(filepath.Join(data, "reserve")); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		return runCommand("", "cp", "-a", data, saved)
	})
	return func() error {
		return b.ModifyDataOffline(at, func(data string) error { return errors.Join(os.RemoveAll(data), os.Rename(saved, data)) })
	}, err
}

// BootstrapFromSnapshot makes the first node a cluster of one whose log begins at a snapshot.
// All other nodes have to join it, and each receives a snapshot when it does. save is
// called while a temporary cluster runs on the first node, and returns a snapshot file
// of that cluster. No node may have run before, and none runs afterwards.
func (b *Testbed) BootstrapFromSnapshot(save func() (file string, err error)) error {
	for _, n := range b.nodes {
		n.current.founders = ""
	}
	first := b.nodes[0]
	first.current.founders = MachineName(0) + "=" + b.ClusterAddress(0)
	b.Start(0)
	file, err := save()
	if err != nil {
		return err
	}
	// Remove the server log too: its terms belong to the temporary cluster.
	if err := errors.Join(b.ModifyDataOffline(0, os.RemoveAll), os.Remove(first.log)); err != nil {
		return err
	}
	first.current.founders = ""
	restore := exec.Command(first.args[0], append([]string{"restore", file}, first.flags()...)...)
	restore.Env = cleanEnvironment()
	if out, err := restore.CombinedOutput(); err != nil {
		return fmt.Errorf("restore a snapshot: %w: %s", err, out)
	}
	return b.ModifyDataOffline(0, func(string) error { return b.installCredentials(0) })
}
