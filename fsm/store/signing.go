package store

// A HistorySigning holds the key that signs the event history, and the newest checkpoint. Nodes
// hash and sign outside Apply, which only stores the result. A restore keeps both.
type HistorySigning struct {
	SealedKey EncryptedSecret `cbor:"1,keyasint,omitempty" since:"10"`
	PublicKey string          `cbor:"2,keyasint,omitempty" since:"10"` // "": signing has not started

	Checkpoint string   `cbor:"3,keyasint,omitempty" since:"10"` // a signed note; see package httpapi/proof
	Last       RecordID `cbor:"4,keyasint,omitzero" since:"10"`  // the newest record that it covers
	Event      RecordID `cbor:"5,keyasint,omitzero" since:"10"`  // its own checkpoint.signed record
}
