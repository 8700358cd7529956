package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// RotateConnectorSecret stores the value with which a provider has replaced a secret, such as a
// refresh token. The connector keeps its revision, because no one has changed it.
type RotateConnectorSecret struct {
	// The id of the connector.
	Connector store.ConnectorID `json:"connector" cbor:"1,keyasint"`
	// The name of the secret.
	Name string `json:"name" cbor:"2,keyasint"`

	// Old is the stored value that the provider was shown. If an operator has entered another
	// since, the command is rejected.
	Old store.Sealed `json:"-" cbor:"3,keyasint"`
	New store.Sealed `json:"-" cbor:"4,keyasint"`
}

// Check implements Command.
func (c RotateConnectorSecret) Check() error {
	var check store.Checker
	check.ID("/connector", string(c.Connector))
	check.ID("/name", c.Name)
	c.Old.Check(&check, "/old")
	c.New.Check(&check, "/new")
	return check.Err()
}

func (c RotateConnectorSecret) apply(tx *Tx) (store.Result, error) {
	row, _ := tx.Connectors.ByID(c.Connector)
	at := slices.IndexFunc(row.Secrets, func(s store.ConnectorSecret) bool {
		return s.Name == c.Name && s.UntilMs == 0 && slices.Equal(s.Sealed, c.Old)
	})
	if at < 0 {
		return store.Result{}, store.Reject(store.Superseded, "the secret %s of connector %q has been replaced or removed", c.Name, c.Connector)
	}
	row.Secrets = slices.Clone(row.Secrets)
	row.Secrets[at].Sealed = c.New
	tx.Connectors.Put(row)
	return store.Result{}, nil
}
