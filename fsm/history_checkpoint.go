package fsm

import "github.com/rondohq/rondo/fsm/store"

// maxSignedTextBytes limits a public key and a checkpoint. The checkpoint of the largest possible
// tree has under 4 KiB.
const maxSignedTextBytes = 8 << 10

// PutSigningKey stores the key that signs the event history. It is ignored unless Replaces is the
// current key, so one key wins if several nodes generate one at once.
type PutSigningKey struct {
	// The public key, in the format of signed notes.
	PublicKey string `json:"public_key" cbor:"1,keyasint"`
	// The private key, encrypted.
	Sealed store.EncryptedSecret `json:"sealed" cbor:"2,keyasint"`
	// The current public key; empty if there is none.
	Replaces string `json:"replaces" cbor:"3,keyasint,omitempty"`
}

// Validate implements Command.
func (c PutSigningKey) Validate() error {
	var check store.Validator
	checkSignedText(&check, "/public_key", c.PublicKey)
	c.Sealed.Check(&check, "/sealed")
	return check.Err()
}

func (c PutSigningKey) apply(tx *Tx) (store.Result, error) {
	if c.Replaces != tx.Signing.PublicKey {
		return store.Result{}, nil
	}
	tx.Signing.PublicKey, tx.Signing.SealedKey = c.PublicKey, c.Sealed
	tx.emit(store.Record{Event: store.SigningKeyChanged}, nil)
	return store.Result{Created: true}, nil
}

// PutSignedCheckpoint stores a checkpoint of the event history and emits it as an event. It is
// ignored if the key or the newest checkpoint has changed since it was signed.
//
// Invariant: each stored checkpoint was computed from the one before it.
type PutSignedCheckpoint struct {
	// The signed note.
	Checkpoint string `json:"checkpoint" cbor:"1,keyasint"`
	// The public key of its signature.
	PublicKey string `json:"public_key" cbor:"2,keyasint"`
	// The index of the entry with the previous checkpoint; 0 if there is none.
	Follows uint64 `json:"follows" cbor:"3,keyasint,omitempty"`
	// The newest record that it covers.
	Last store.RecordID `json:"-" cbor:"4,keyasint,omitzero"`
}

// Validate implements Command.
func (c PutSignedCheckpoint) Validate() error {
	var check store.Validator
	checkSignedText(&check, "/checkpoint", c.Checkpoint)
	checkSignedText(&check, "/public_key", c.PublicKey)
	return check.Err()
}

func (c PutSignedCheckpoint) apply(tx *Tx) (store.Result, error) {
	if c.PublicKey != tx.Signing.PublicKey || c.Follows != tx.Signing.Event.Index {
		return store.Result{}, nil
	}
	tx.Signing.Checkpoint, tx.Signing.Last, tx.Signing.Event = c.Checkpoint, c.Last, store.RecordID{Index: tx.Index, N: tx.records}
	tx.emit(store.Record{Event: store.CheckpointSigned, Checkpoint: c.Checkpoint}, nil)
	return store.Result{Created: true}, nil
}

func checkSignedText(check *store.Validator, pointer, text string) {
	if len(text) > maxSignedTextBytes {
		check.Add(pointer, "too_long", "%d bytes, but at most %d are allowed", len(text), maxSignedTextBytes)
	}
}
