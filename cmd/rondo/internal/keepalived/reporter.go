package keepalived

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"time"
)

const (
	heartbeatFile = "heartbeat"

	// heartbeatTimeout is how long keepalived may leave the heartbeat file in place.
	heartbeatTimeout = 10 * time.Second
)

// ErrNotRunning means that nothing deletes the heartbeat file.
var ErrNotRunning = errors.New("keepalived is not running")

// A Fitness ranks the nodes as holders of the address.
type Fitness int

// The fitnesses that have a meaning besides their rank.
const (
	Stopped     Fitness = 0 // the lowest
	SecondClass Fitness = 3 // ready, so better than any node that is not, but any node without a defect is preferred
	Fit         Fitness = 4 // the highest
)

// RateNode returns the fitness of a running node. Readiness counts most, because a ready holder can obtain a certificate.
func RateNode(isReady, hasCertificate bool) Fitness {
	fitness := Stopped + 1
	if isReady {
		fitness += 2
	}
	if hasCertificate {
		fitness++
	}
	return fitness
}

// FitnessPath returns the file that holds the fitness.
func FitnessPath(dir string) string { return filepath.Join(dir, "fitness") }

// A Reporter writes the files that keepalived tracks. It is not safe for concurrent use.
type Reporter struct {
	Dir string

	lastHeartbeat time.Time
	heartbeats    int
}

// Report must be called several times a second.
func (r *Reporter) Report(fitness Fitness, now time.Time) error {
	if err := r.writeFitness(fitness); err != nil {
		return err
	}
	if r.lastHeartbeat.IsZero() {
		r.lastHeartbeat = now
	}
	f, err := os.OpenFile(filepath.Join(r.Dir, heartbeatFile), os.O_CREATE|os.O_EXCL, 0o600)
	switch {
	case err == nil:
		r.lastHeartbeat = now
		r.heartbeats++
		return f.Close()
	case !errors.Is(err, fs.ErrExist):
		return err
	case now.Sub(r.lastHeartbeat) > heartbeatTimeout:
		return ErrNotRunning
	}
	return nil
}

// HasSeenKeepalived reports whether keepalived has deleted a heartbeat of this Reporter.
func (r *Reporter) HasSeenKeepalived() bool { return r.heartbeats > 1 }

// writeFitness replaces the file if it differs. It does not sync, because a slow disk must not delay a failover.
func (r *Reporter) writeFitness(fitness Fitness) error {
	path, text := FitnessPath(r.Dir), strconv.Itoa(int(fitness))+"\n"
	if old, err := os.ReadFile(path); err == nil && string(old) == text {
		return nil
	}
	if err := os.WriteFile(path+".new", []byte(text), 0o600); err != nil {
		return err
	}
	return os.Rename(path+".new", path)
}
