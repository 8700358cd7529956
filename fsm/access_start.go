package fsm

import "strings"

// StartAccess turns on access control, after which requests must be authenticated. It creates an
// admin token, or gives a new secret to an existing admin token with the same id.
type StartAccess struct {
	// The id of the admin token. The default is `admin`.
	Token TokenID `json:"token" cbor:"1,keyasint,omitempty"`

	NewSecret
}

// firstToken is the default id of the token that StartAccess creates.
const firstToken = "admin"

var joinedRoles = strings.Join(roles, ", ")

// Check implements Command.
func (c StartAccess) Check() error {
	var check checker
	if c.Token != "" {
		check.id("/token", string(c.Token))
	}
	c.check(&check)
	return check.err()
}

func (c StartAccess) withoutMinted() Command {
	c.Minted = SecretHash{}
	return c
}

func (c StartAccess) apply(tx *Tx) (Result, error) {
	if tx.Settings.Access {
		return Result{}, reject(AlreadyStarted, "access control is already on; ask an admin to create more tokens")
	}
	id := c.Token
	if id == "" {
		id = firstToken
	}
	token, known := tx.Tokens.ByID(id)
	if known && RoleOf(tx.State, token) != RoleAdmin {
		return Result{}, reject(IDTaken, "token %q already exists with role %s; choose another id", id, RoleOf(tx.State, token))
	}
	if !known {
		gone, _ := tx.Tokens.EverByID(id)
		token = Token{Handle: gone.Handle, ID: id, Name: string(id), TokenScope: TokenScope{Role: RoleAdmin}}
		if token.Handle == 0 {
			token.Handle = TokenHandle(tx.mintSmall())
		}
	}
	renewSecret(tx, &token, c.hash(), 0)
	tx.Settings.Access = true
	tx.emit(Record{Event: AccessStarted, Telling: ofToken(token)}, nil)
	return Result{Created: !known, Subject: Subject{NounToken, uint64(token.Handle)}}, nil
}

// StopAccess turns off access control, so that anyone who can reach a node can do everything.
// Tokens are kept.
type StopAccess struct{}

// Check implements Command.
func (StopAccess) Check() error { return nil }

func (StopAccess) apply(tx *Tx) (Result, error) {
	if !tx.Settings.Access {
		return Result{}, reject(NotStarted, "access control is not on")
	}
	tx.Settings.Access = false
	tx.emit(Record{Event: AccessStopped}, nil)
	return Result{}, nil
}

// PutAccessSettings changes the cluster's access settings.
type PutAccessSettings struct {
	// If `true`, a supervisor must be on an inbox's access list, like an agent. If `false`,
	// supervisors have access to every inbox. Required.
	RestrictSupervisors *bool `json:"restrict_supervisors" cbor:"1,keyasint,omitempty"`
}

// Check implements Command.
func (c PutAccessSettings) Check() error {
	var check checker
	if c.RestrictSupervisors == nil {
		check.add("/restrict_supervisors", "required", "set it to true or false")
	}
	return check.err()
}

func (PutAccessSettings) allowed(*Tx, Agent) bool { return false }

func (c PutAccessSettings) apply(tx *Tx) (Result, error) {
	tx.Settings.RestrictSupervisors = *c.RestrictSupervisors
	return Result{}, nil
}
