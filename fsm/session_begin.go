package fsm

import (
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// Nodes propose these commands during sign-in. Only the node sees the password; the state
// machine checks that what the node verified is still current. No token can send these commands,
// and none contains a plaintext password.

// TrySignIn counts a sign-in attempt before the password is checked, or rejects it while
// attempts are throttled. Counting first ensures that concurrent attempts on any node all count.
type TrySignIn struct{ TryMarks }

// Check implements Command.
func (TrySignIn) Check() error { return nil }

func (c TrySignIn) apply(tx *Tx) (store.Result, error) {
	if pause := c.PauseMs(tx.State); pause > 0 {
		return store.Result{}, store.Reject(store.TooManyTries, "too many failed sign-in attempts; try again in %d s", (pause+999)/1000)
	}
	c.recordFailure(tx)
	return store.Result{}, nil
}

// SignIn starts a session for an agent whom a node has authenticated.
type SignIn struct {
	// The id of the agent.
	ID store.AgentID `json:"id" cbor:"1,keyasint"`
	// The revision of the verified password, or 0 for single sign-on.
	Password uint64 `json:"password" cbor:"2,keyasint,omitempty"`
	// The role from the identity provider. Empty keeps the current role.
	Role string `json:"role" cbor:"3,keyasint,omitempty"`

	// The account at the identity provider, for single sign-on. Links made before
	// `relink_before_ms` are replaced instead of enforced.
	Identity store.Identity `json:"identity" cbor:"4,keyasint,omitzero" since:"6"`
	// The time, in Unix milliseconds, before which identity links are replaced instead of enforced.
	RelinkBeforeMs int64 `json:"relink_before_ms" cbor:"5,keyasint,omitempty" since:"6"`

	TryMarks
	Minted store.SecretHash `json:"-" cbor:"20,keyasint"` // hash of the session's secret
}

// Check implements Command.
func (c SignIn) Check() error {
	var check store.Checker
	check.ID("/id", string(c.ID))
	check.OneOf("/role", c.Role, store.AgentRoleNames...)
	c.Identity.Check(&check)
	return check.Err()
}

func (c SignIn) apply(tx *Tx) (store.Result, error) {
	agent, ok := tx.Agents.ByID(c.ID)
	row, _ := tx.Credentials.Get(agent.Handle)
	if !ok || c.Password != 0 && row.Revision != c.Password {
		return store.Result{}, store.Reject(store.NotSignedIn, "the password was changed or the agent was removed during sign-in; sign in again")
	}
	if agent.Suspended {
		return store.Result{}, suspendedRejection(store.NotSignedIn, agent)
	}
	if c.Password != 0 {
		c.recordSuccess(tx)
		tx.Credentials.Put(row.Came(c.Address))
	} else if err := tx.linkIdentity(agent, c); err != nil {
		return store.Result{}, err
	}
	if role, _ := store.NumberOf(store.AgentRoleNames, c.Role); c.Role != "" && agent.Role != store.Role(role) {
		agent.Role, agent.Revision = store.Role(role), tx.Seq
		tx.Agents.Put(agent)
		tx.emit(store.Record{Event: store.AgentChanged, Agent: agent.Handle}, nil)
		tx.serveAfterAttributeChange(agent)
	}
	tx.startSession(agent.Handle, c.Minted)
	return store.Result{Subject: store.Subject{Noun: store.NounAgent, Handle: uint64(agent.Handle)}}, nil
}

// SetPassword sets an agent's password with a single-use invitation link. It ends the agent's
// sessions and starts a new one.
type SetPassword struct {
	// The hash of the invitation link's secret.
	Link store.SecretHash `json:"link" cbor:"1,keyasint"`
	// The hash of the password, as a PHC string.
	Password string `json:"password" cbor:"2,keyasint"`
	// The hash of the client's address.
	Address store.TryMark    `json:"address" cbor:"11,keyasint,omitempty"`
	Minted  store.SecretHash `json:"-" cbor:"20,keyasint"` // hash of the session's secret
}

// LinkIsUsed returns the rejection for an invitation link that is no longer valid.
func LinkIsUsed() *store.Rejection {
	return store.Reject(store.LinkUsed, "this link has already been used, has expired or was replaced by a newer one; ask an admin for a new link")
}

const maxPHCBytes = 256

// Check implements Command.
func (c SetPassword) Check() error { return checkPasswordHash(c.Password) }

func checkPasswordHash(hash string) error {
	var check store.Checker
	if !strings.HasPrefix(hash, "$argon2id$") || len(hash) > maxPHCBytes {
		check.Add("/password", "format", "not a valid password hash")
	}
	return check.Err()
}

func (c SetPassword) apply(tx *Tx) (store.Result, error) {
	row, ok := ByLink(tx.State, c.Link)
	agent, there := tx.Agents.Shown(row.Agent)
	if !ok || !there {
		return store.Result{}, LinkIsUsed()
	}
	if agent.Suspended {
		return store.Result{}, suspendedRejection(store.NotSignedIn, agent)
	}
	row.Password, row.Revision, row.Link, row.LinkUntilMs = c.Password, tx.Seq, store.SecretHash{}, 0
	tx.Credentials.Put(row.Came(c.Address))
	tx.emit(store.Record{Event: store.PasswordChanged, Agent: agent.Handle}, nil)
	tx.endSessions(agent.Handle)
	tx.startSession(agent.Handle, c.Minted)
	return store.Result{Subject: store.Subject{Noun: store.NounAgent, Handle: uint64(agent.Handle)}}, nil
}

// NoteSessions updates the last-used time of sessions. Nodes propose it periodically.
type NoteSessions struct {
	// The sessions that were used, at most 1000.
	Marks []store.SessionMark `json:"marks" cbor:"1,keyasint"`
}

// Check implements Command.
func (c NoteSessions) Check() error {
	var check store.Checker
	if len(c.Marks) > store.MaxTokens {
		check.Add("/marks", "too_many", "%d items, but at most %d are allowed", len(c.Marks), store.MaxTokens)
	}
	return check.Err()
}

func (c NoteSessions) apply(tx *Tx) (store.Result, error) {
	for _, mark := range c.Marks {
		if row, ok := tx.Sessions.Get(mark); ok {
			row.UsedMs = tx.NowMs
			tx.Sessions.Put(row)
		}
	}
	return store.Result{}, nil
}

// ByLink returns the credential that an invitation link belongs to, if the link is still valid.
func ByLink(s *store.State, link store.SecretHash) (row store.Credential, ok bool) {
	key, found := s.Credentials.Links.Next(store.InvitationKey{Hash: link})
	if !found || key.Hash != link || link == (store.SecretHash{}) {
		return row, false
	}
	row, ok = s.Credentials.Get(key.Agent)
	return row, ok && row.LinkUntilMs > s.NowMs
}
