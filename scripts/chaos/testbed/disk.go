package testbed

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"

	"github.com/rondohq/rondo/scripts/chaos/lossyfs"
)

// DiskPaths returns the paths of the disk that is stored in dir.
func DiskPaths(dir string) lossyfs.Paths {
	return lossyfs.Paths{
		Backing: filepath.Join(dir, "backing"), Trash: filepath.Join(dir, "limbo"),
		Mount: filepath.Join(dir, "mount"), Control: filepath.Join(dir, "control"),
	}
}

// A disk is the lossyfs server process of one node.
type disk struct {
	dir    string
	serve  []string // the command that serves dir; if empty, dir is a plain directory
	cmd    *exec.Cmd
	alive  io.Closer
	client *lossyfs.Client
}

func (d *disk) start() error {
	if len(d.serve) == 0 {
		return os.MkdirAll(DiskPaths(d.dir).Mount, 0o755)
	}
	if err := os.MkdirAll(d.dir, 0o755); err != nil {
		return fmt.Errorf("create the directory of a disk: %w", err)
	}
	cmd := exec.Command(d.serve[0], append(d.serve[1:], d.dir)...)
	cmd.Stderr = os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // keep Ctrl-C from reaching the disk server
	alive, err := cmd.StdinPipe()
	if err != nil {
		return err
	}
	output, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("start a disk: %w", err)
	}
	d.cmd, d.alive = cmd, alive
	if _, err := bufio.NewReader(output).ReadString('\n'); err != nil {
		return fmt.Errorf("the disk in %s did not start: %w", d.dir, errors.Join(err, d.stop()))
	}
	d.client, err = lossyfs.Dial(DiskPaths(d.dir).Control)
	return err
}

// stop unmounts the disk without losing data.
func (d *disk) stop() error {
	if d.cmd == nil {
		return nil
	}
	if d.client != nil {
		_ = d.client.Close()
	}
	_ = d.alive.Close()
	err := d.cmd.Wait()
	d.cmd, d.client = nil, nil
	if err != nil {
		return fmt.Errorf("stop the disk in %s: %w", d.dir, err)
	}
	return nil
}

// cutPower simulates a power loss and remounts the disk. The node must not be running.
func (d *disk) cutPower(seed uint64, torn bool) (lossyfs.Counts, error) {
	counts, err := d.client.CutPower(seed, torn)
	return counts, errors.Join(err, d.stop(), d.start())
}

// offlineDataDir returns where the node's data is while the disk is stopped.
func (d *disk) offlineDataDir() string {
	if len(d.serve) == 0 {
		return filepath.Join(DiskPaths(d.dir).Mount, dataDir)
	}
	return filepath.Join(DiskPaths(d.dir).Backing, dataDir)
}
