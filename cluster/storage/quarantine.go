package storage

import "fmt"

// quarantineFile is in the group's directory, so it is set aside with the state that it is about.
const quarantineFile = "quarantined"

// Quarantine durably records why a node must not run on this disk again. The disk can still be
// opened, so that an operator can read what it holds. It does nothing for a disk in memory.
func (d *Disk) Quarantine(reason error) error {
	if d.dir == "" {
		return nil
	}
	return dirFiles(groupDir(d.dir)).WriteFile(quarantineFile, reason.Error())
}

// CheckQuarantine returns an error with the reason if a data directory is quarantined.
func CheckQuarantine(dir string) error {
	reason, err := dirFiles(groupDir(dir)).ReadFile(quarantineFile)
	if reason != "" {
		return fmt.Errorf("%s is quarantined: %s", dir, reason)
	}
	return err
}

// cloneFile is in the group's directory, so it is set aside with the state that it is about.
const cloneFile = "copy"

// MarkAsClone durably records that the disk is a copy of a running node's disk, and how that is
// known.
func (d *Disk) MarkAsClone(evidence string) error {
	return d.suspectedTailLoss.files.WriteFile(cloneFile, evidence)
}

// CloneEvidence returns the evidence that MarkAsClone recorded, or "". An unreadable mark counts as one.
func (d *Disk) CloneEvidence() string {
	evidence, err := d.suspectedTailLoss.files.ReadFile(cloneFile)
	if err != nil {
		return err.Error()
	}
	return evidence
}
