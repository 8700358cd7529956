package server

import (
	"cmp"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/pki"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/shellword"
	"github.com/rondohq/rondo/fsm/store"
)

// PublicURLFile, in the data directory, is a copy of the cluster's public URL for when the state is not loaded: at the
// start, and in a restore.
const PublicURLFile = "public-url"

func (c *Config) readPublicURL() string {
	text, _ := os.ReadFile(filepath.Join(c.DataDir, PublicURLFile)) // the running node writes it again
	return strings.TrimSpace(string(text))
}

func (c *Config) writePublicURL(public string) error {
	return pki.WriteFile(filepath.Join(c.DataDir, PublicURLFile), []byte(public+"\n"), pki.PrivateFileMode)
}

func hostOfURL(text string) string {
	u, err := url.Parse(text)
	if err != nil {
		return ""
	}
	return u.Hostname()
}

// IsStagingCopy reports whether both lists of hosts are overridden, as the manual prescribes for a staging copy.
func (c *Config) IsStagingCopy() bool { return c.AdminHosts == "off" && c.WebhookHosts != nil }

// IsStagingCopyOf tells a staging copy from a hardened production, whose two settings equal those that its backup
// has recorded. A backup cannot show that webhook_hosts was empty instead of unset, so an empty list means a staging copy.
func (c *Config) IsStagingCopyOf(recorded store.NodeSettings) bool {
	own := c.canonicalSettings()
	isUnchanged := own.AdminHosts == recorded.AdminHosts && slices.Equal(own.WebhookHosts, recorded.WebhookHosts)
	return c.IsStagingCopy() && (!isUnchanged || len(own.WebhookHosts) == 0)
}

// AdaptRestoredState chooses the public URL of a state that is restored on this node, and returns what the operator
// must know about that URL and about backups.
func AdaptRestoredState(c Config, s *store.State) (notes []string) {
	public := &s.Settings.Public
	own, restored := c.readPublicURL(), cmp.Or(public.URL, public.AfterResume)
	public.URL, public.AfterResume = "", ""
	switch {
	case own != "" && s.Has(feature.PublicURL):
		public.URL = own
		notes = append(notes, "the public URL is this machine's, "+own)
	case own != "":
		notes = append(notes, "the backup is too old to hold a public URL; after the start, run rondo cluster finish-upgrade and "+
			"rondo cluster url "+shellword.Quote(own))
	case restored == "":
	case c.IsStagingCopyOf(s.Settings.Egress.Leader):
		notes = append(notes, "a staging copy does not inherit the public URL "+restored+"; to set one, use rondo cluster url")
	default:
		public.AfterResume = restored
		notes = append(notes, "the public URL "+restored+" applies after rondo resume; to set another one, use rondo cluster url")
	}
	notes = append(notes, adaptRestoredSite(c, s, hostOfURL(restored))...)
	if c.Backup.To == nil {
		notes = append(notes, "backup.to is not set here, so NO backups are taken until you add it to [backup]")
	}
	isUsedHere := func(destination string) bool { return slices.Contains(c.Backup.To, destination) }
	if lost := slices.DeleteFunc(slices.Clone(s.Settings.Egress.Leader.BackupTo), isUsedHere); len(lost) > 0 {
		notes = append(notes, "the old cluster was backed up to "+strings.Join(lost, ", ")+"; to continue that, add it to backup.to")
	}
	return notes
}

// adaptRestoredSite leaves the backup's certificates and previous names only to a cluster that continues under its host.
func adaptRestoredSite(c Config, s *store.State, restoredHost string) (notes []string) {
	host := hostOfURL(cmp.Or(s.Settings.Public.URL, s.Settings.Public.AfterResume))
	if host == restoredHost && !c.IsStagingCopyOf(s.Settings.Egress.Leader) {
		return nil
	}
	for _, previous := range s.PublicSite().PreviousNames {
		if previous.Name != host {
			notes = append(notes, "the backup's previous name "+previous.Name+" is not served here")
		}
	}
	s.Site = nil
	return notes
}
