package lossyfs

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"syscall"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"
)

// Paths locate a disk. Backing and Trash must be on the same file system. Mount is the mount
// point that the database uses, and Control is the socket that Dial connects to.
type Paths struct {
	Backing, Trash, Mount, Control string
}

// A controlRequest is a request from a Client, sent as one line of JSON.
type controlRequest struct {
	Faults *Faults   `json:"faults,omitempty"`
	Cut    *powerCut `json:"cut,omitempty"`
}

type powerCut struct {
	Seed uint64 `json:"seed"`
	Torn bool   `json:"torn"`
}

type controlResponse struct {
	Counts Counts `json:"counts"`
	Error  string `json:"error,omitempty"`
}

// Serve mounts a disk, serves it until alive reaches EOF, and unmounts it. It writes "ready" and
// a newline to ready once the disk is usable. The database must run in another process.
func Serve(p Paths, alive io.Reader, ready io.Writer) (err error) {
	// An earlier process may have left files there, under names that this one will use.
	if err := os.RemoveAll(p.Trash); err != nil {
		return fmt.Errorf("empty %s: %w", p.Trash, err)
	}
	for _, dir := range []string{p.Backing, p.Trash, p.Mount} {
		if err := os.MkdirAll(dir, 0o700); err != nil {
			return fmt.Errorf("create the directories of a disk: %w", err)
		}
	}
	d := newDisk(p.Backing, p.Trash)
	root := &fs.LoopbackRoot{Path: p.Backing}
	//nolint:staticcheck // what replaces it wraps the nodes below the root, and not the root
	root.NewNode = func(data *fs.LoopbackRoot, _ *fs.Inode, _ string, _ *syscall.Stat_t) fs.InodeEmbedder {
		return &node{fs.LoopbackNode{RootData: data}, d}
	}
	top := root.NewNode(root, nil, "", nil) //nolint:staticcheck // see above
	root.RootNode = top
	server, err := fs.Mount(p.Mount, top, &fs.Options{MountOptions: fuse.MountOptions{
		DirectMountStrict: true, FsName: p.Backing, Name: "lossyfs", MaxWrite: 1 << 20,
		DisableSplice: true, // a pipe does not hold a read of that size
	}})
	if err != nil {
		return fmt.Errorf("mount a disk (root and /dev/fuse are needed): %w", err)
	}
	defer func() {
		d.faults.set(Faults{})
		if e := syscall.Unmount(p.Mount, syscall.MNT_DETACH); e != nil && !errors.Is(e, syscall.EINVAL) {
			err = errors.Join(err, fmt.Errorf("unmount %s: %w", p.Mount, e))
		}
	}()
	_ = os.Remove(p.Control) // left by an earlier process
	listener, err := net.Listen("unix", p.Control)
	if err != nil {
		return fmt.Errorf("listen on the control socket: %w", err)
	}
	defer listener.Close()
	go d.serveControl(listener)
	if _, err := io.WriteString(ready, "ready\n"); err != nil {
		return fmt.Errorf("signal that the disk is ready: %w", err)
	}
	_, _ = io.Copy(io.Discard, alive) // block until EOF
	_ = server
	return nil
}

// serveControl serves control requests until listener is closed.
func (d *disk) serveControl(listener net.Listener) {
	for {
		conn, err := listener.Accept()
		if err != nil {
			return
		}
		go func() {
			defer conn.Close()
			in, out := json.NewDecoder(conn), json.NewEncoder(conn)
			for {
				var o controlRequest
				if in.Decode(&o) != nil || out.Encode(d.handleControl(o)) != nil {
					return
				}
			}
		}()
	}
}

func (d *disk) handleControl(o controlRequest) controlResponse {
	var err error
	switch {
	case o.Faults != nil:
		d.faults.set(*o.Faults)
	case o.Cut != nil:
		err = d.cutPower(o.Cut.Seed, o.Cut.Torn)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	r := controlResponse{Counts: *d.counts}
	r.Counts.SlowSyncs = d.faults.slowSyncs()
	if err != nil {
		r.Error = err.Error()
	}
	return r
}
