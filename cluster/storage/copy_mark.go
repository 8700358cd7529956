package storage

// cloneFile is in the group's directory, so it is set aside with the state that it is about.
const cloneFile = "copy"

// MarkAsClone durably records that the disk is a copy of a running node's disk, and how that is
// known.
func (d *Disk) MarkAsClone(evidence string) error {
	return d.tailDoubt.files.write(cloneFile, evidence)
}

// CloneEvidence returns the evidence that MarkAsClone recorded, or "". An unreadable mark counts as one.
func (d *Disk) CloneEvidence() string {
	evidence, err := d.tailDoubt.files.read(cloneFile)
	if err != nil {
		return err.Error()
	}
	return evidence
}
