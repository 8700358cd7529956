package fsm

import (
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// keepPreviousName updates the previous names before the public URL changes to newURL.
//
// Invariant: the host of the public URL is not a previous name.
func (tx *Tx) keepPreviousName(newURL string) error {
	old, newName := tx.Settings.Public, hostOfPublicURL(newURL)
	if old.AfterResume != "" && hostOfPublicURL(old.AfterResume) != newName {
		tx.Site = nil // a restored copy with its own URL must not serve the names of its original
		return nil
	}
	names := withoutName(tx.PublicSite().PreviousNames, newName)
	if oldName := hostOfPublicURL(old.URL); oldName != "" && oldName != newName {
		names = append(names, store.PreviousName{Name: oldName})
	}
	if len(names) > store.MaxPreviousNames {
		return store.Reject(store.LimitReached, "the limit of %d previous names has been reached; run rondo cluster url --retire NAME first",
			store.MaxPreviousNames)
	}
	tx.setPreviousNames(names)
	return nil
}

func (tx *Tx) setPreviousNames(names []store.PreviousName) {
	site := tx.PublicSite()
	site.PreviousNames = store.NilIfEmpty(names)
	tx.Site = &site
	if len(names) == 0 && site.ACME.Version == 0 {
		tx.Site = nil // an empty site would be nil after a snapshot
	}
}

// hostOfPublicURL returns the host of a canonical URL. It avoids net/url, which changes between releases.
func hostOfPublicURL(url string) string {
	_, host, _ := strings.Cut(url, "://")
	host, _, _ = strings.Cut(host, "/")
	if address, isIPv6 := strings.CutPrefix(host, "["); isIPv6 {
		address, _, _ = strings.Cut(address, "]")
		return address
	}
	host, _, _ = strings.Cut(host, ":")
	return host
}

func withoutName(names []store.PreviousName, name string) []store.PreviousName {
	return slices.DeleteFunc(slices.Clone(names), func(previous store.PreviousName) bool { return previous.Name == name })
}

func validatePreviousName(name string) error {
	var check store.Validator
	check.CheckText("/name", name, maxPublicURLRunes)
	return check.Err()
}

// RetirePreviousName stops serving the host of an earlier public URL.
type RetirePreviousName struct {
	// The host name.
	Name string `json:"name" cbor:"1,keyasint"`
}

// Validate implements Command.
func (c RetirePreviousName) Validate() error { return validatePreviousName(c.Name) }

func (RetirePreviousName) isAllowed(*Tx, store.Agent) bool { return false }

func (RetirePreviousName) target(s *store.State) Target { return PutPublicURL{}.target(s) }

func (c RetirePreviousName) apply(tx *Tx) (store.Result, error) {
	names := tx.PublicSite().PreviousNames
	remaining := withoutName(names, c.Name)
	if len(remaining) == len(names) {
		return store.Result{}, store.Reject(store.NotFound, "there is no %s %q", "previous name", c.Name)
	}
	tx.setPreviousNames(remaining)
	tx.Settings.Public.Revision = tx.Seq
	return store.Result{}, nil
}

// NotePreviousNameUse records that a connector has accepted a delivery under a previous name.
type NotePreviousNameUse struct {
	// The host name.
	Name string `json:"name" cbor:"1,keyasint"`
}

// Validate implements Command.
func (c NotePreviousNameUse) Validate() error { return validatePreviousName(c.Name) }

func (c NotePreviousNameUse) apply(tx *Tx) (store.Result, error) {
	names := slices.Clone(tx.PublicSite().PreviousNames)
	for i := range names {
		if names[i].Name == c.Name {
			names[i].DeliveredMs = tx.NowMs
		}
	}
	tx.setPreviousNames(names)
	return store.Result{}, nil
}
