package gossip

import (
	"errors"
	"fmt"

	"github.com/fxamacker/cbor/v2"
	"github.com/hashicorp/memberlist"
)

// MaxMetaBytes bounds an encoded Meta: it travels in every packet.
const MaxMetaBytes = memberlist.MetaMaxSize

// ErrMetaTooLarge means that ids or addresses are too long to gossip.
var ErrMetaTooLarge = errors.New("gossip meta is too large")

// Meta is a node's published metadata. It is advisory: Raft's configuration and the replicated
// node table are authoritative.
type Meta struct {
	ID string `cbor:"1,keyasint,omitempty"`
	// ClusterAddr and HTTPAddr are where other nodes reach this one.
	ClusterAddr string `cbor:"2,keyasint,omitempty"`
	HTTPAddr    string `cbor:"3,keyasint,omitempty"`
	// Expect is the node's bootstrap_expect, or 0 if that is not set.
	Expect int `cbor:"4,keyasint,omitempty"`
	// HasState is set if Raft has written to the node's disk.
	HasState  bool   `cbor:"5,keyasint,omitempty"`
	ClusterID string `cbor:"6,keyasint,omitempty"`
	// SeenHash is the hash of the node's server list (see HashToPublish). Gossip sets it.
	SeenHash []byte `cbor:"7,keyasint,omitempty"`
	// Joining is set if the node has no bootstrap settings and waits to be added to a cluster.
	// Expect cannot show this: it is also 0 with initial_voters.
	Joining bool `cbor:"8,keyasint,omitempty"`
	// Founder is set if the node has the smallest id in its own initial_voters, and so is the one
	// that bootstraps.
	Founder bool `cbor:"9,keyasint,omitempty"`
}

var (
	encMode, encErr = cbor.CoreDetEncOptions().EncMode()
	decMode, decErr = cbor.DecOptions{
		DupMapKey:        cbor.DupMapKeyEnforcedAPF,
		IndefLength:      cbor.IndefLengthForbidden,
		TagsMd:           cbor.TagsForbidden,
		MaxNestedLevels:  4,
		MaxArrayElements: 16,
		MaxMapPairs:      16,
	}.DecMode()
)

func (m Meta) encode() ([]byte, error) {
	raw, err := encMode.Marshal(m)
	if err != nil {
		return nil, fmt.Errorf("encode gossip meta: %w", err)
	}
	if len(raw) > MaxMetaBytes {
		return nil, fmt.Errorf("%w: %d bytes, at most %d; use a shorter node id or shorter addresses", ErrMetaTooLarge, len(raw), MaxMetaBytes)
	}
	return raw, nil
}

func decodeMeta(raw []byte) (Meta, error) {
	if len(raw) > MaxMetaBytes {
		return Meta{}, fmt.Errorf("%w: %d bytes", ErrMetaTooLarge, len(raw))
	}
	var m Meta
	if err := decMode.Unmarshal(raw, &m); err != nil {
		return Meta{}, fmt.Errorf("decode gossip meta: %w", err)
	}
	return m, nil
}
