package storage

import (
	"fmt"
	"sync/atomic"
)

const (
	tailLossFile = "doubt"

	// noTailLoss is the content of a cleared file. Any other content counts as doubt, so damage
	// to the file errs on the safe side.
	noTailLoss = "none"
)

// suspectedTailLoss records that the log may have lost acknowledged entries at its end. One disk cannot
// tell a torn write, which was never acknowledged, from a record that decayed afterwards; only
// the other nodes can. The evidence is gone once the journal is replayed, so the doubt has a
// file of its own and survives restarts.
type suspectedTailLoss struct {
	files  metadataFiles
	reason atomic.Value  // string
	busy   chan struct{} // held while the file is written
}

func openSuspectedTailLoss(f metadataFiles) *suspectedTailLoss {
	d := &suspectedTailLoss{files: f, busy: make(chan struct{}, 1)}
	reason, err := f.ReadFile(tailLossFile)
	switch {
	case err != nil:
		reason = "the file that records doubt about the journal cannot be read"
	case reason == noTailLoss:
		reason = ""
	}
	d.reason.Store(reason)
	return d
}

// TailDoubt returns why this node may have lost acknowledged entries at the end of its log, or ""
// if there is no reason to think so. It is cheap and may be called from any goroutine.
func (d *suspectedTailLoss) TailDoubt() string {
	reason, _ := d.reason.Load().(string)
	return reason
}

// ClearTailDoubt durably records that the log is complete again. It does nothing without doubt.
func (d *suspectedTailLoss) ClearTailDoubt() error {
	d.busy <- struct{}{}
	defer func() { <-d.busy }()
	if d.TailDoubt() == "" {
		return nil
	}
	if err := d.files.WriteFile(tailLossFile, noTailLoss); err != nil {
		return fmt.Errorf("clear the doubt about the log: %w", err)
	}
	d.reason.Store("")
	return nil
}

// recordSuspicion durably records a doubt. It is called only while the disk is being opened.
func (d *suspectedTailLoss) recordSuspicion(reason string) error {
	if err := d.files.WriteFile(tailLossFile, reason); err != nil {
		return fmt.Errorf("record the doubt about the log: %w", err)
	}
	d.reason.Store(reason)
	return nil
}
