package backup

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"filippo.io/age"
)

// A Plan sets the destinations, interval and retention of backups.
type Plan struct {
	Destinations []*Destination
	Every        time.Duration // divides a day; counted from midnight UTC
	Keep         RetentionPolicy
	Recipients   []age.Recipient // empty disables encryption
}

// ParseEncryptionRecipients reads the public keys that backups are encrypted to: age1... as age-keygen
// prints it, or age1pq1... as age-keygen -pq does. These are the kinds that decrypt can read.
func ParseEncryptionRecipients(texts []string) ([]age.Recipient, error) {
	var list []age.Recipient
	for _, text := range texts {
		//nolint:staticcheck // existing settings name X25519 keys
		parsed, err := age.ParseRecipients(strings.NewReader(text))
		if err != nil { // only the start is shown, since it may be a secret key
			return nil, fmt.Errorf("%.16q is not a recipient: use a public key from age-keygen, age1... or age1pq1...; SSH keys and plugins are not supported", text)
		}
		list = append(list, parsed...)
	}
	if len(list) > 1 {
		if _, err := age.Encrypt(io.Discard, list...); err != nil {
			return nil, fmt.Errorf("%w; list only post-quantum keys (age1pq1...), or none of them", err)
		}
	}
	return list, nil
}

// nextBackupDue reports whether a destination needs a backup now, and otherwise the time until it does.
func (p *Plan) nextBackupDue(list []Entry, cluster string, now time.Time) (time.Duration, bool) {
	slot := now.Truncate(p.Every)
	cluster = shortClusterID(cluster)
	made := slices.ContainsFunc(list, func(e Entry) bool { return e.Verified && e.Cluster == cluster && !e.Time.Before(slot) })
	return slot.Add(p.Every).Sub(now), !made
}

// ErrNoDestinations means that no destination is configured.
var ErrNoDestinations = errors.New("backups are not configured: set backup.to on every node")
