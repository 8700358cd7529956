package store

import (
	"iter"
	"slices"
	"strings"
)

// TokenID and TokenHandle identify a token.
type (
	TokenID     string
	TokenHandle uint32
)

// Limits on tokens.
const (
	MaxTokens          = 1000
	MaxTokenScopeItems = 100 // inboxes, and teams, in one token's scope
	MaxTokenSecrets    = 2   // valid secrets per token during a rotation
)

// A SecretHash is the SHA-256 of a secret. Secrets have 256 random bits, so a fast hash is
// sufficient. The log, the state and snapshots hold only the hash.
type SecretHash [32]byte

// A Token authenticates an API client. Its secrets grant the permissions of its role, within its
// scope.
type Token struct {
	Handle TokenHandle `cbor:"1,keyasint"`
	ID     TokenID     `cbor:"2,keyasint"`
	Name   string      `cbor:"3,keyasint"`
	TokenScope
	ExpiresMs int64         `cbor:"9,keyasint,omitempty"` // 0: never
	Secrets   []TokenSecret `cbor:"10,keyasint,omitempty"`
	UsedMs    int64         `cbor:"11,keyasint,omitempty"` // approximate time of last use; 0: never
	Revision  uint64        `cbor:"12,keyasint"`
	Removed   bool          `cbor:"13,keyasint,omitempty"` // the row stays, so that records can name it

	// Permissions, unless empty, replace those of the role, which then only decides what the token sees. They are sorted.
	Permissions []string `cbor:"14,keyasint,omitempty" since:"13"`
	CreatedBy   string   `cbor:"15,keyasint,omitempty" since:"13"` // an actor; "": unknown
}

// A TokenScope defines what a token may do.
type TokenScope struct {
	Role    Role          `cbor:"4,keyasint,omitempty"`
	Agent   AgentHandle   `cbor:"5,keyasint,omitempty"` // the agent that it acts as, whose role then applies
	ActsFor bool          `cbor:"6,keyasint,omitempty"` // it may name the actor in Rondo-Actor
	Inboxes []InboxHandle `cbor:"7,keyasint,omitempty"` // the inboxes in scope; empty: all
	Teams   []TeamHandle  `cbor:"8,keyasint,omitempty"` // the teams in scope; empty: all
}

// A TokenSecret is one valid secret of a token. Token.Secrets lists the newest last.
type TokenSecret struct {
	Hash    SecretHash `cbor:"1,keyasint"`
	SinceMs int64      `cbor:"2,keyasint"`
	UntilMs int64      `cbor:"3,keyasint,omitempty"` // expiry of a replaced secret; 0: expires with the token

	// Creator is the admin who got the secret by creating or rotating the token; 0: no person. See State.IsOrphaned.
	Creator AgentHandle `cbor:"340,keyasint,omitempty" since:"17"`
	// IsExempt says that Creator had already left when it was derived from Token.CreatedBy. The token may have been
	// rotated since, which left no mark, so it keeps its rights.
	IsExempt bool `cbor:"341,keyasint,omitempty" since:"17"`
}

// NewestSecret returns the zero value for a token that has expired.
func (t *Token) NewestSecret() TokenSecret {
	if len(t.Secrets) == 0 {
		return TokenSecret{}
	}
	return t.Secrets[len(t.Secrets)-1]
}

// GrantsAccess reports whether a token can let other people or programs in.
func (s *State) GrantsAccess(t *Token) bool {
	isListed := slices.Contains(t.Permissions, "access.write") || slices.Contains(t.Permissions, "agents.write")
	return isListed || s.EffectiveRole(*t) == RoleAdmin
}

// IsOrphaned reports whether a token grants access, although the creator of its secret is no longer an active admin.
// A token that acts as its creator has their current rights anyway.
func (s *State) IsOrphaned(t *Token, secret TokenSecret) bool {
	if secret.Creator == 0 || secret.Creator == t.Agent {
		return false
	}
	return !s.Agents.Find(secret.Creator).IsActiveAdmin() && s.GrantsAccess(t)
}

// IsTokenLimited reports whether a token can only submit messages and forms, because it is orphaned.
func (s *State) IsTokenLimited(t *Token) bool {
	secret := t.NewestSecret()
	return !secret.IsExempt && s.IsOrphaned(t, secret)
}

// TokenBySecret is Tokens.BySecret, except that a replaced secret ends early if its creator leaves, and the new one is another's.
func (s *State) TokenBySecret(hash SecretHash) (Token, bool) {
	token, ok := s.Tokens.BySecret(hash)
	if !ok {
		return token, false
	}
	oldest := token.Secrets[0]
	isHandedOver := oldest.Hash == hash && oldest.Creator != token.NewestSecret().Creator
	return token, !isHandedOver || !s.IsOrphaned(&token, oldest)
}

// Tokens is the table of tokens.
type Tokens struct {
	NamedTable[TokenID, TokenHandle, Token]
	secrets Index[tokenSecretKey, Token]
}

type tokenSecretKey struct {
	hash   SecretHash
	handle TokenHandle
}

func newTokens() Tokens {
	return Tokens{
		newSoftDeleteTable(func(t *Token) (TokenID, TokenHandle) { return t.ID, t.Handle }, func(t *Token) bool { return t.Removed }),
		newMultiKeyIndex[Token](secretKeys),
	}
}

func (t Tokens) clone() Tokens { return Tokens{cloneNamedTable(t.NamedTable), cloneIndex(t.secrets)} }

// Put stores row under its handle.
func (t Tokens) Put(row Token) {
	var had []tokenSecretKey
	if old := t.put(row.Handle, &row); old != nil {
		had = old.secretKeys()
	}
	reindexAll(t.secrets, had, row.secretKeys())
}

func (t *Token) secretKeys() (keys []tokenSecretKey) {
	for _, s := range t.Secrets {
		keys = append(keys, tokenSecretKey{s.Hash, t.Handle})
	}
	return keys
}

// BySecret returns the token that a secret belongs to. Expired secrets are not found, because a
// timer deletes them.
func (t Tokens) BySecret(hash SecretHash) (row Token, ok bool) {
	if key, found := t.secrets.Next(tokenSecretKey{hash: hash}); found && key.hash == hash {
		return t.GetUnlessRemoved(key.handle)
	}
	return row, false
}

// CountActive returns the number of tokens that are not revoked.
func (t Tokens) CountActive() (n int) {
	for range t.AscendByID("") {
		n++
	}
	return n
}

// Active yields the tokens that are not revoked, in the order of their ids.
func (t Tokens) Active() iter.Seq[Token] { return t.AscendByID("") }

// viaToken is the prefix of the Via of requests made with a token. The token's id follows it.
const viaToken = "token:"

// ViaOfToken returns the Via of requests made with a token.
func ViaOfToken(id TokenID) string { return viaToken + string(id) }

// TokenByVia returns the token that via names, if it is still valid. For a session, it returns an
// equivalent token that acts as the agent.
func (s *State) TokenByVia(via string) (Token, bool) {
	if session, ok := s.sessionByVia(via); ok {
		return session.asToken(), true
	}
	id, ok := strings.CutPrefix(via, viaToken)
	if !ok {
		return Token{}, false
	}
	row, ok := s.Tokens.ByID(TokenID(id))
	return row, ok && len(row.Secrets) > 0
}

// EffectiveRole returns a token's effective role: its agent's current role, or else its own.
func (s *State) EffectiveRole(t Token) Role {
	if t.Agent == 0 {
		return t.Role
	}
	agent, _ := s.Agents.Get(t.Agent)
	return agent.Role
}

// SecretExpiresMs returns when a secret expires, or 0 if it never does.
func (t Token) SecretExpiresMs(s TokenSecret) int64 {
	if s.UntilMs == 0 || t.ExpiresMs != 0 && t.ExpiresMs < s.UntilMs {
		return t.ExpiresMs
	}
	return s.UntilMs
}

// TokenEventDetails returns the details of a record about the token.
func TokenEventDetails(token Token) EventDetails { return EventDetails{Token: token.Handle} }
