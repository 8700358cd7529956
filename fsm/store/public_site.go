package store

// Limits of the public site.
const (
	MaxPreviousNames    = 10
	MaxACMEStorageBytes = 256 << 10
)

// A PublicSite is what the nodes share in order to serve the public URL. It is copied on write.
type PublicSite struct {
	PreviousNames []PreviousName `cbor:"1,keyasint,omitempty" since:"14"` // oldest first
	ACME          ACMEStorage    `cbor:"2,keyasint,omitzero" since:"14"`
}

// A PreviousName is the host of an earlier public URL. The nodes serve it until an admin retires it.
type PreviousName struct {
	Name        string `cbor:"1,keyasint" since:"14"`
	DeliveredMs int64  `cbor:"2,keyasint,omitempty" since:"14"` // the latest delivery since the rename, to within an hour; 0: none
}

// ACMEStorage holds the account at the certificate authority, the public certificates, and the lock for changing them.
type ACMEStorage struct {
	Version       uint64          `cbor:"1,keyasint,omitempty" since:"14"` // counts the writes
	Sealed        EncryptedSecret `cbor:"2,keyasint,omitempty" since:"14"`
	Challenge     string          `cbor:"3,keyasint,omitempty" since:"14"` // not encrypted, because anyone may request its response
	LockedBy      NodeID          `cbor:"4,keyasint,omitempty" since:"14"`
	LockedUntilMs int64           `cbor:"5,keyasint,omitempty" since:"14"`
}

// IsLockedAgainst reports whether a node other than the given one holds the lock.
func (a ACMEStorage) IsLockedAgainst(node NodeID, nowMs int64) bool {
	return a.LockedBy != node && nowMs < a.LockedUntilMs
}

// PublicSite returns a copy of the public site, whose slices must not be modified.
func (s *State) PublicSite() PublicSite {
	if s.Site == nil {
		return PublicSite{}
	}
	return *s.Site
}
