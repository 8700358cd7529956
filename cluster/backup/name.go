package backup

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"time"
)

// An Entry describes a backup in a destination. It is derived from file names, so listing reads
// no files.
type Entry struct {
	Name      string
	Time      time.Time // when it was taken; UTC, in seconds
	Cluster   string    // the first characters of the cluster's id
	Index     uint64    // of the last change that it holds
	Encrypted bool
	Bytes     int64

	// Verified is set if the checksum file exists, which is written after the backup was read
	// back.
	Verified bool

	// Diverged is set if a node has marked the backup as having entries that its cluster lacks.
	Diverged bool

	lastEvent lastEvent
}

// compare orders by time, then by content for backups of the same second.
func (e Entry) compare(other Entry) int {
	return cmp.Or(e.Time.Compare(other.Time), cmp.Compare(e.Index, other.Index), cmp.Compare(e.Name, other.Name))
}

const (
	nameTimeLayout  = "20060102T150405Z"
	clusterIDLength = 8
	snapshotSuffix  = ".snapshot"
	encryptedSuffix = ".age"
	partialSuffix   = ".partial" // an incomplete or interrupted file
	checksumSuffix  = ".sha256"  // a backup's checksum, in sha256sum format
)

var namePattern = regexp.MustCompile(`^rondo-(\d{8}T\d{6}Z)-([0-9A-Za-z]+)-(\d+)\.snapshot(\.age)?$`)

// backupName returns the name of a backup. Names sort by time.
func backupName(at time.Time, cluster string, index uint64, encrypted bool) string {
	name := fmt.Sprintf("rondo-%s-%s-%d%s", at.UTC().Format(nameTimeLayout), shortClusterID(cluster), index, snapshotSuffix)
	if encrypted {
		name += encryptedSuffix
	}
	return name
}

// shortClusterID returns the part of a cluster id used in file names.
func shortClusterID(id string) string {
	var short []rune
	for _, r := range id {
		if r >= '0' && r <= '9' || r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' {
			short = append(short, r)
		}
		if len(short) == clusterIDLength {
			break
		}
	}
	return cmp.Or(string(short), "unknown")
}

// parseBackupName parses a file name. ok is false unless it names a complete backup.
func parseBackupName(f objectInfo) (e Entry, ok bool) {
	part := namePattern.FindStringSubmatch(f.name)
	if part == nil {
		return e, false
	}
	at, err := time.Parse(nameTimeLayout, part[1])
	if err != nil {
		return e, false
	}
	index, err := strconv.ParseUint(part[3], 10, 64)
	return Entry{Name: f.name, Time: at, Cluster: part[2], Index: index, Encrypted: part[4] != "", Bytes: f.bytes}, err == nil
}
