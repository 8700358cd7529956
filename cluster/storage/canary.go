package storage

import (
	"errors"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"
)

const (
	canaryFile  = "canary"
	canaryEvery = 2 * time.Second
)

// A canary writes and syncs a few bytes every two seconds, so that an idle node notices a hung
// or failed disk. Otherwise a leader with such a disk would keep sending heartbeats.
type canary struct {
	stop  chan struct{}
	ended chan struct{}
	took  atomic.Int64 // time.Duration of the last write
}

// keepCanary starts a canary under g. It stops when a write fails.
func keepCanary(dir string, g *Guard, reserve *Reserve) *canary {
	c := &canary{stop: make(chan struct{}), ended: make(chan struct{})}
	go func() {
		defer close(c.ended)
		ticker := time.NewTicker(canaryEvery)
		defer ticker.Stop()
		for {
			select {
			case <-ticker.C:
				began := time.Now()
				write := func() error { return sing(filepath.Join(dir, canaryFile)) }
				if g.write("write canary", func() error { return reserve.makeRoom(write) }) != nil {
					return // the guard has reported the failure
				}
				c.took.Store(int64(time.Since(began)))
			case <-c.stop:
				return
			}
		}
	}()
	return c
}

// latest returns the duration of the latest write, or 0 if there is no canary.
func (c *canary) latest() time.Duration {
	if c == nil {
		return 0
	}
	return time.Duration(c.took.Load())
}

func sing(path string) error {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY, fileMode)
	if err != nil {
		return err
	}
	_, err = f.WriteString("canary\n")
	return errors.Join(err, f.Sync(), f.Close())
}

// close waits for a write in progress, unless the disk is hung.
func (c *canary) close() {
	close(c.stop)
	timer := time.NewTimer(canaryEvery)
	defer timer.Stop()
	select {
	case <-c.ended:
	case <-timer.C:
	}
}
