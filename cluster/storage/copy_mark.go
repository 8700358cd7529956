package storage

// copyFile is in the group's directory, so it is set aside with the state that it is about.
const copyFile = "copy"

// MarkCopy durably records that the disk is a copy of a running node's disk, and how that is
// known.
func MarkCopy(d *Disk, evidence string) error { return d.doubt.files.write(copyFile, evidence) }

// CopyMark returns the evidence that MarkCopy recorded, or "". An unreadable mark counts as one.
func CopyMark(d *Disk) string {
	evidence, err := d.doubt.files.read(copyFile)
	if err != nil {
		return err.Error()
	}
	return evidence
}
