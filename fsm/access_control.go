package fsm

import (
	"cmp"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// StartAccess turns on access control, after which requests must be authenticated. It creates an
// admin token, or gives a new secret to an existing admin token with the same id.
type StartAccess struct {
	// The id of the admin token. The default is `admin`.
	Token store.TokenID `json:"token" cbor:"1,keyasint,omitempty"`

	NewSecret
}

// firstToken is the default id of the token that StartAccess creates.
const firstToken = "admin"

var rolesAfterJoin = strings.Join(store.RoleNames, ", ")

// Validate implements Command.
func (c StartAccess) Validate() error {
	var check store.Validator
	if c.Token != "" {
		check.CheckID("/token", string(c.Token))
	}
	c.check(&check)
	return check.Err()
}

func (c StartAccess) withoutGenerated() Command {
	c.Minted = store.SecretHash{}
	return c
}

func (c StartAccess) apply(tx *Tx) (store.Result, error) {
	if tx.Settings.AccessControlOn {
		return store.Result{}, store.Reject(store.AlreadyStarted, "access control is already on; ask an admin to create more tokens")
	}
	id := c.Token
	if id == "" {
		id = firstToken
	}
	token, known := tx.Tokens.ByID(id)
	if known && tx.State.EffectiveRole(token) != store.RoleAdmin {
		return store.Result{}, store.Reject(store.IDTaken, "token %q already exists with role %s; choose another id", id, tx.State.EffectiveRole(token))
	}
	if !known {
		gone, _ := tx.Tokens.ByIDIncludingRemoved(id)
		token = store.Token{Handle: gone.Handle, ID: id, Name: string(id), TokenScope: store.TokenScope{Role: store.RoleAdmin}}
		token.CreatedBy = tx.creator()
		if token.Handle == 0 {
			token.Handle = store.TokenHandle(tx.NewSmallHandle())
		}
	}
	tx.renewSecret(&token, c.hash(), 0)
	tx.Settings.AccessControlOn = true
	tx.emit(store.Record{Event: store.AccessStarted, EventDetails: store.TokenEventDetails(token)}, nil)
	return store.Result{Created: !known, Subject: store.ResourceRef{Kind: store.ResourceToken, Handle: uint64(token.Handle)}}, nil
}

// StopAccess turns off access control, so that anyone who can reach a node can do everything.
// Tokens are kept.
type StopAccess struct{}

// Validate implements Command.
func (StopAccess) Validate() error { return nil }

func (StopAccess) apply(tx *Tx) (store.Result, error) {
	if !tx.Settings.AccessControlOn {
		return store.Result{}, store.Reject(store.NotStarted, "access control is not on")
	}
	tx.Settings.AccessControlOn = false
	tx.emit(store.Record{Event: store.AccessStopped}, nil)
	return store.Result{}, nil
}

// PutAccessSettings changes the cluster's access settings. An omitted setting keeps its value.
type PutAccessSettings struct {
	// If `true`, a supervisor must be on an inbox's access list, like an agent. If `false`,
	// supervisors have access to every inbox.
	RestrictSupervisors *bool `json:"restrict_supervisors" cbor:"1,keyasint,omitempty" keep:"put,command"`
	// If `true`, agents can change only their own conversations and claim those of their teams. They
	// cannot edit contacts, or create conversations, inbound messages and leads.
	RestrictAgents *bool `json:"restrict_agents" cbor:"2,keyasint,omitempty" since:"10" keep:"put,command"`
	// If `true`, agents, restricted supervisors and scoped tokens see only the contacts, teams, agents and rules of their
	// own inboxes, and a form's answers are not copied to its contact.
	IsolateInboxes *bool `json:"isolate_inboxes" cbor:"3,keyasint,omitempty" since:"12" keep:"put,command"`
	// If `true`, people can ask for an email with a link that resets their password. It needs an `smtp` connector and
	// the cluster's public URL.
	PasswordReset *bool `json:"password_reset" cbor:"4,keyasint,omitempty" since:"14" keep:"put,command"`
}

// Validate implements Command.
func (c PutAccessSettings) Validate() error {
	var check store.Validator
	if c == (PutAccessSettings{}) {
		check.Add("/restrict_supervisors", "required", "set it to true or false")
	}
	return check.Err()
}

func (PutAccessSettings) isAllowed(*Tx, store.Agent) bool { return false }

func (c PutAccessSettings) apply(tx *Tx) (store.Result, error) {
	tx.Settings.RestrictSupervisors = *cmp.Or(c.RestrictSupervisors, &tx.Settings.RestrictSupervisors)
	tx.Settings.RestrictAgents = *cmp.Or(c.RestrictAgents, &tx.Settings.RestrictAgents)
	tx.Settings.IsolateInboxes = *cmp.Or(c.IsolateInboxes, &tx.Settings.IsolateInboxes)
	tx.Settings.PasswordReset = *cmp.Or(c.PasswordReset, &tx.Settings.PasswordReset)
	return store.Result{}, nil
}
