package fsm

import "github.com/rondohq/rondo/fsm/store"

const (
	// acmeLockMs is how long a node that fails during an order delays the other nodes.
	acmeLockMs = 10_000

	maxACMEChallengeRunes = 4000
)

// PutACMEStorage writes the shared certificates, and takes, extends or releases their lock.
type PutACMEStorage struct {
	// The node that writes.
	Node store.NodeID `json:"node" cbor:"1,keyasint"`
	// The version that the node has read. A node that has lost the lock therefore overwrites nothing.
	Version uint64 `json:"version" cbor:"2,keyasint,omitempty"`
	// The new contents. If omitted, the contents stay.
	Sealed store.EncryptedSecret `json:"sealed" cbor:"3,keyasint,omitempty"`
	// The pending challenge, if any.
	Challenge string `json:"challenge" cbor:"4,keyasint,omitempty"`
	// Whether the node holds the lock afterwards.
	Lock bool `json:"lock" cbor:"5,keyasint,omitempty"`
}

// Validate implements Command.
func (c PutACMEStorage) Validate() error {
	var check store.Validator
	check.CheckID("/node", string(c.Node))
	if n := len(c.Sealed); n > store.MaxACMEStorageBytes {
		check.Add("/sealed", "too_long", "the secret is too long: it is %d bytes when encrypted, and the limit is %d",
			n, store.MaxACMEStorageBytes)
	}
	if c.Challenge != "" {
		check.CheckText("/challenge", c.Challenge, maxACMEChallengeRunes)
	}
	return check.Err()
}

// Agents need the console to finish existing work.
func (PutACMEStorage) allowedOnLowDisk() {}

func (c PutACMEStorage) apply(tx *Tx) (store.Result, error) {
	site := tx.PublicSite()
	if site.ACME.Version != c.Version || site.ACME.IsLockedAgainst(c.Node, tx.NowMs) {
		return store.Result{}, store.Reject(store.Outdated, "another node has locked or changed the public certificates")
	}
	site.ACME = store.ACMEStorage{Version: c.Version + 1, Sealed: site.ACME.Sealed, Challenge: c.Challenge}
	if len(c.Sealed) > 0 {
		site.ACME.Sealed = c.Sealed
	}
	if c.Lock {
		site.ACME.LockedBy = c.Node
		site.ACME.LockedUntilMs = tx.NowMs + acmeLockMs
	}
	tx.Site = &site
	return store.Result{}, nil
}
