package fsm

import "github.com/rondohq/rondo/fsm/store"

// An Amendment marks an item whose body a node built by merging a client's change into the
// current resource, as for a PATCH. Only the node that parses the JSON can merge it, and only
// Apply can tell whether the resource has changed since.
//
// The same request yields different bodies if the resource changes in between, so requests under
// one idempotency key are compared by what the client sent. An item built on a stale revision is
// rejected as Outdated and its key is not stored, so the node can merge again and retry under
// the same key.
type Amendment struct {
	Asked    store.KeyHash `cbor:"1,keyasint"` // hash of the client's request
	Revision uint64        `cbor:"2,keyasint"` // revision that the body was built on; 0 matches none
}

// AmendmentOf returns the Amendment for a request body that changes resource id at the given
// revision. Bodies are compared byte by byte, so callers must use a canonical encoding.
func AmendmentOf(id string, body []byte, revision uint64) *Amendment {
	return &Amendment{store.HashOf(append(append([]byte(id), 0), body...)), revision}
}

// requestBytes returns the bytes that, with the kind, distinguish amendments under one idempotency
// key. They cannot collide with a command body, which is a CBOR map.
func (a *Amendment) requestBytes() []byte { return append([]byte("amendment"), a.Asked[:]...) }

// isOutdated reports whether c's target has changed since the body was built. An amended command
// without a single target is always outdated.
func (a *Amendment) isOutdated(s *store.State, c Command) bool {
	if a == nil {
		return false
	}
	if several, ok := c.(MakeChanges); ok {
		return several.isOutdated(s)
	}
	targeted, ok := c.(Targeted)
	if !ok {
		return true
	}
	t := targeted.target(s)
	return !t.Exists || t.Revision != a.Revision
}
