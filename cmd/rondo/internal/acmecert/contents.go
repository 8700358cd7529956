package acmecert

import (
	"cmp"
	"crypto/tls"
	"encoding/json"
	"maps"
	"slices"
	"time"
)

// sharedContents is everything that the nodes share. Its JSON is stored, so fields keep their names.
type sharedContents struct {
	Accounts map[string]string `json:"accounts"` // CertMagic's files, by storage key
	Sites    map[string]site   `json:"sites"`    // by CertMagic's directory, which names the CA and the host
}

// A site is one host at one CA.
type site struct {
	Host        string            `json:"host"`
	Certificate storedCertificate `json:"certificate,omitzero"`
	Attempts    orderAttempts     `json:"attempts,omitzero"`

	// IsUnlisted marks a host that was renamed before the cluster could list previous names. It is served until it expires.
	IsUnlisted bool `json:"unlisted,omitempty"`
}

// A storedCertificate holds CertMagic's three files. They change together, so a key never meets another key's chain.
type storedCertificate struct {
	Key        string `json:"key"`
	Chain      string `json:"chain"`
	Metadata   string `json:"metadata"`
	ObtainedMs int64  `json:"obtained_ms"` // invariant: greater than its predecessor's, whatever the nodes' clocks say
	ExpiresMs  int64  `json:"expires_ms"`
}

// parse returns nil if there is no usable certificate.
func (c storedCertificate) parse() *tls.Certificate {
	parsed, err := tls.X509KeyPair([]byte(c.Chain), []byte(c.Key))
	if err != nil {
		return nil
	}
	return &parsed
}

// decodeContents treats damaged text as empty, because the other nodes or the CA replace what it held.
func decodeContents(text string) sharedContents {
	var c sharedContents
	if json.Unmarshal([]byte(text), &c) != nil {
		c = sharedContents{}
	}
	return c.clone()
}

func encodeJSON(value any) string {
	text, _ := json.Marshal(value) // this package's values always encode
	return string(text)
}

func (c sharedContents) clone() sharedContents {
	copied := sharedContents{Accounts: map[string]string{}, Sites: map[string]site{}}
	maps.Copy(copied.Accounts, c.Accounts)
	maps.Copy(copied.Sites, c.Sites)
	return copied
}

// mergedWith returns c with whatever is newer in other. A node's copy is newer than the cluster's after an upgrade, after a
// restore, and if the quorum was lost during an order.
func (c sharedContents) mergedWith(other sharedContents) sharedContents {
	merged := other.clone()
	maps.Copy(merged.Accounts, c.Accounts)
	for key, kept := range c.Sites {
		rival := other.Sites[key]
		lead := cmp.Or(rival.Certificate.ObtainedMs-kept.Certificate.ObtainedMs, rival.Attempts.UpdatedMs-kept.Attempts.UpdatedMs)
		if lead > 0 {
			kept = rival
		}
		merged.Sites[key] = kept
	}
	return merged
}

// abandonedSiteRetention is how long a site without a valid certificate outlives its last planned attempt. It removes the
// sites of a former CA.
const abandonedSiteRetention = 90 * 24 * time.Hour

// prune deletes the sites of retired names. isComplete says whether names includes the previous ones.
func (c sharedContents) prune(names []Name, isComplete bool, now time.Time) {
	for key, site := range c.Sites {
		isListed := slices.ContainsFunc(names, func(name Name) bool { return name.Host == site.Host })
		site.IsUnlisted = !isListed && (site.IsUnlisted || !isComplete)
		c.Sites[key] = site

		var keepUntilMs int64
		switch {
		case isListed:
			keepUntilMs = max(site.Certificate.ExpiresMs, site.Attempts.NextMs) + abandonedSiteRetention.Milliseconds()
		case site.IsUnlisted:
			keepUntilMs = site.Certificate.ExpiresMs
		}
		if now.UnixMilli() > keepUntilMs {
			delete(c.Sites, key)
		}
	}
}
