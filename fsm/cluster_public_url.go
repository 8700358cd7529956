package fsm

import (
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

const maxPublicURLRunes = 500

// PutPublicURL sets the URL at which people and providers reach the cluster.
type PutPublicURL struct {
	// The URL, such as `https://rondo.example.com`, of at most 500 characters. If null or omitted, the cluster has none.
	URL string `json:"url" cbor:"1,keyasint,omitempty"`
}

// Validate implements Command. The proposing node checks the syntax, because URL parsers change between releases.
func (c PutPublicURL) Validate() error {
	var check store.Validator
	if c.URL != "" {
		check.CheckText("/url", c.URL, maxPublicURLRunes)
	}
	return check.Err()
}

func (PutPublicURL) isAllowed(*Tx, store.Agent) bool { return false }

func (PutPublicURL) target(s *store.State) Target {
	return Target{"public URL", "url", s.Settings.Public.Revision > 0, s.Settings.Public.Revision, true}
}

func (c PutPublicURL) apply(tx *Tx) (store.Result, error) {
	old := tx.Settings.Public
	if old.URL == c.URL && old.AfterResume == "" {
		return store.Result{}, nil
	}
	if tx.Has(feature.PublicSite) {
		if err := tx.keepPreviousName(c.URL); err != nil {
			return store.Result{}, err
		}
	}
	tx.Settings.Public = store.PublicURL{URL: c.URL, Revision: tx.Seq}
	return store.Result{Created: old.Revision == 0}, nil
}

// adoptRestoredURL makes the public URL of a restored backup the cluster's own.
func (tx *Tx) adoptRestoredURL() {
	if restored := tx.Settings.Public.AfterResume; restored != "" {
		tx.Settings.Public = store.PublicURL{URL: restored, Revision: tx.Seq}
	}
}
