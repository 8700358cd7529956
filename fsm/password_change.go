package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// ChangePassword replaces the password of a signed-in agent, whose current password a node has
// verified. It ends the agent's other sessions and voids an open invitation.
type ChangePassword struct {
	Session store.SecretHash `json:"-" cbor:"1,keyasint"` // the session that requested the change
	// The revision of the password that was verified.
	Verified uint64 `json:"verified" cbor:"2,keyasint"`
	// The hash of the new password, as a PHC string.
	Password string `json:"password" cbor:"3,keyasint"`

	TryMarks
}

// Check implements Command.
func (c ChangePassword) Check() error { return checkPasswordHash(c.Password) }

func (c ChangePassword) apply(tx *Tx) (store.Result, error) {
	session, ok := tx.Sessions.BySecret(c.Session)
	row, _ := tx.Credentials.Get(session.Agent)
	if !ok || row.Password == "" || row.Revision != c.Verified {
		return store.Result{}, store.Reject(store.NotSignedIn, "the password was not changed, because the session ended or the password changed in the meantime; sign in again")
	}
	c.recordSuccess(tx)
	row.Password, row.Revision, row.Link, row.LinkUntilMs = c.Password, tx.Seq, store.SecretHash{}, 0
	tx.Credentials.Put(row)
	tx.emit(store.Record{Event: store.PasswordChanged, Agent: row.Agent}, nil)
	for _, other := range slices.Collect(tx.Sessions.Of(row.Agent)) {
		if other.Hash != c.Session {
			tx.Sessions.Delete(store.MarkOf(other.Hash))
		}
	}
	return store.Result{Subject: store.Subject{Noun: store.NounAgent, Handle: uint64(row.Agent)}}, nil
}
