package fsm

import (
	"encoding/hex"
	"fmt"
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// A NewSecret is the hash of a token's new secret. Either the client generates the secret and
// sends only its hash, or the node generates it and returns it once.
type NewSecret struct {
	// The SHA-256, as 64 hexadecimal digits, of a secret that you generated. The secret must be
	// `rondo_` followed by 52 base32 characters. If omitted, the node generates a secret and
	// returns it once.
	SHA256 string           `json:"secret_sha256" cbor:"19,keyasint,omitempty"`
	Minted store.SecretHash `json:"-" cbor:"20,keyasint"`
}

func (n NewSecret) check(check *store.Validator) {
	if given, err := hex.DecodeString(n.SHA256); n.SHA256 != "" && (err != nil || len(given) != len(store.SecretHash{})) {
		check.Add("/secret_sha256", "sha256", "must be the SHA-256 of the secret as 64 hexadecimal digits; omit it to have a secret generated")
	}
}

func (n NewSecret) hash() store.SecretHash {
	if given, err := hex.DecodeString(n.SHA256); err == nil && len(given) == len(store.SecretHash{}) {
		return store.SecretHash(given)
	}
	return n.Minted
}

// PutToken creates or replaces a token. An existing token keeps its secrets.
type PutToken struct {
	// The id of the token.
	ID store.TokenID `json:"id" cbor:"1,keyasint"`
	// The display name, at most 200 characters.
	Name string `json:"name" cbor:"2,keyasint"`
	// The role that determines the token's permissions. Required unless `agent` or `permissions` is set. The role
	// `agent` also requires `acts_for_others`.
	Role string `json:"role" cbor:"3,keyasint,omitempty" enum:"role"`
	// The id of the agent that the token acts as. The token then has that agent's role, so omit
	// `role` and `acts_for_others`.
	Agent store.AgentID `json:"agent" cbor:"4,keyasint,omitempty"`
	// Whether the token can name an actor in the `Rondo-Actor` header. Such a request is also
	// limited to that actor's permissions. The default is false.
	ActsFor bool `json:"acts_for_others" cbor:"5,keyasint,omitempty"`
	// The ids of the inboxes that the token is scoped to, at most 100. If empty, the token is not
	// limited by inbox.
	Inboxes []store.InboxID `json:"inboxes" cbor:"6,keyasint,omitempty"`
	// The ids of the teams that the token is scoped to, at most 100. If empty, the token is not
	// limited by team.
	Teams []store.TeamID `json:"teams" cbor:"7,keyasint,omitempty"`
	// When the token expires, in RFC 3339 format. If omitted, it never expires.
	ExpiresAt string `json:"expires_at" cbor:"8,keyasint,omitempty"`
	// The token's only permissions, such as `metrics.read`, instead of `role` or `agent`. You must have each of them yourself.
	// Inboxes' access lists do not apply to such a token. See /manual/permissions.
	Permissions []string `json:"permissions" cbor:"9,keyasint,omitempty" since:"13"`

	NewSecret
}

// Validate implements Command.
func (c PutToken) Validate() error {
	var check store.Validator
	check.CheckID("/id", string(c.ID))
	check.CheckName("/name", c.Name)
	check.CheckOneOf("/role", c.Role, store.RoleNames...)
	switch {
	case len(c.Permissions) > 0:
		c.checkPermissions(&check)
	case c.Agent != "":
		check.CheckID("/agent", string(c.Agent))
		if c.Role != "" {
			check.Add("/role", "ambiguous", "a token that acts as an agent has the agent's role; omit role")
		}
		if c.ActsFor {
			check.Add("/acts_for_others", "ambiguous", "a token that acts as an agent cannot act for others; omit acts_for_others")
		}
	case c.Role == "":
		check.Add("/role", "required", "a role is required (one of %s), unless you set agent", rolesAfterJoin)
	case c.Role == store.RoleNames[store.RoleAgent] && !c.ActsFor:
		check.Add("/agent", "required", "a token with the role agent needs an agent; set agent, or set acts_for_others if it serves several agents")
	}
	checkScopeIDs(&check, "/inboxes", c.Inboxes)
	checkScopeIDs(&check, "/teams", c.Teams)
	checkTime(&check, "/expires_at", c.ExpiresAt)
	c.check(&check)
	return check.Err()
}

// checkScopeIDs validates the inboxes or teams of a token's scope.
func checkScopeIDs[ID ~string](check *store.Validator, pointer string, list []ID) {
	if len(list) > store.MaxTokenScopeItems {
		check.Add(pointer, "too_many", "%d items, but at most %d are allowed", len(list), store.MaxTokenScopeItems)
		return
	}
	for i, id := range list {
		at := fmt.Sprintf("%s/%d", pointer, i)
		if check.CheckID(at, string(id)); slices.Contains(list[:i], id) {
			check.Add(at, "duplicate", "%q is listed twice", store.TruncateText(string(id)))
		}
	}
}

func (c PutToken) withoutGenerated() Command {
	c.Minted = store.SecretHash{}
	return c
}

func (c PutToken) target(s *store.State) Target { return tokenTarget(s, c.ID, true) }

func tokenTarget(s *store.State, id store.TokenID, creates bool) Target {
	row, ok := s.Tokens.ByID(id)
	return Target{store.ResourceToken.String(), string(id), ok, row.Revision, creates}
}

func (c PutToken) apply(tx *Tx) (store.Result, error) {
	old, known := tx.Tokens.ByID(c.ID)
	if !known {
		gone, _ := tx.Tokens.ByIDIncludingRemoved(c.ID)
		old = store.Token{Handle: gone.Handle, ID: c.ID, CreatedBy: tx.creator()}
	}
	row, err := c.appliedTo(tx.State, old)
	switch {
	case err != nil:
		return store.Result{}, err
	case !known && tx.Tokens.CountActive() >= store.MaxTokens:
		return store.Result{}, store.Reject(store.TooManyTokens, "the limit of %d tokens has been reached; revoke one first", store.MaxTokens)
	}
	if row.Handle == 0 {
		row.Handle = store.TokenHandle(tx.NewSmallHandle())
	}
	if !known {
		row.Secrets = []store.TokenSecret{tx.newTokenSecret(c.hash())}
	}
	if !store.IsSameRow(row, old) {
		row.Revision = tx.Seq
		tx.Tokens.Put(row)
		tx.setSecretTimers(row)
		tx.emit(store.Record{Event: store.TokenChanged, EventDetails: store.TokenEventDetails(row)}, nil)
	}
	return store.Result{Created: !known, Subject: store.ResourceRef{Kind: store.ResourceToken, Handle: uint64(row.Handle)}}, nil
}

// creator returns the actor to store with a new token or webhook.
func (tx *Tx) creator() string {
	if !tx.Has(feature.RecordedCreators) {
		return ""
	}
	return tx.actor
}

// appliedTo returns old with the command applied.
func (c PutToken) appliedTo(s *store.State, old store.Token) (store.Token, error) {
	var check store.Validator
	row := old
	role, _ := store.EnumValue(store.RoleNames, c.Role)
	row.Name, row.Role, row.ActsFor = c.Name, store.Role(role), c.ActsFor
	row.Permissions = slices.Sorted(slices.Values(c.Permissions))
	if len(c.Permissions) > 0 {
		row.Role = roleForPermissions(c.Permissions)
	}
	row.ExpiresMs, _ = parseTime(c.ExpiresAt) // validated by Validate
	agent, ok := s.Agents.ByID(c.Agent)
	if c.Agent != "" && !ok {
		check.Add("/agent", "unknown_agent", "there is no agent %q; create it first", c.Agent)
	}
	row.Agent, row.Inboxes, row.Teams = agent.Handle, nil, nil
	for i, id := range c.Inboxes {
		inbox, ok := s.Inboxes.ByID(id)
		if !ok {
			check.Add(fmt.Sprintf("/inboxes/%d", i), "unknown_inbox", "there is no inbox %q; create it first", id)
		}
		row.Inboxes = append(row.Inboxes, inbox.Handle)
	}
	for i, id := range c.Teams {
		team, ok := s.Teams.ByID(id)
		if !ok {
			check.Add(fmt.Sprintf("/teams/%d", i), "unknown_team", "there is no team %q; create it first", id)
		}
		row.Teams = append(row.Teams, team.Handle)
	}
	slices.Sort(row.Inboxes)
	slices.Sort(row.Teams)
	if row.ExpiresMs != 0 && row.ExpiresMs <= s.NowMs {
		check.Add("/expires_at", "past", "the expiry time %s is in the past; use a later time", c.ExpiresAt)
	}
	return row, check.ErrWithReason(store.UnknownReference)
}

// ExchangeToken rotates a token's secret. The previous secret stays valid for a grace period, so
// clients can switch without downtime. The token then depends on your rights instead of its creator's.
type ExchangeToken struct {
	// The id of the token.
	ID store.TokenID `json:"id" cbor:"1,keyasint"`
	// How long the previous secret stays valid, up to 30 days. The default is 86400 (one day), and
	// 0 revokes it immediately. An orphaned token's previous secret is always revoked immediately.
	KeepSeconds *uint32 `json:"keep_seconds" cbor:"2,keyasint,omitempty"`

	NewSecret
}

const defaultKeepSeconds = 24 * 3600

// Validate implements Command.
func (c ExchangeToken) Validate() error {
	var check store.Validator
	check.CheckID("/id", string(c.ID))
	if c.KeepSeconds != nil && *c.KeepSeconds > store.MaxSeconds {
		check.Add("/keep_seconds", "range", "%d is out of range; it must be from 0 to %d", *c.KeepSeconds, store.MaxSeconds)
	}
	c.check(&check)
	return check.Err()
}

func (c ExchangeToken) withoutGenerated() Command {
	c.Minted = store.SecretHash{}
	return c
}

func (c ExchangeToken) target(s *store.State) Target { return tokenTarget(s, c.ID, false) }

func (c ExchangeToken) apply(tx *Tx) (store.Result, error) {
	token, ok := tx.Tokens.ByID(c.ID)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no token %q", c.ID)
	}
	keepMs := int64(defaultKeepSeconds) * 1000
	if c.KeepSeconds != nil {
		keepMs = int64(*c.KeepSeconds) * 1000
	}
	if tx.IsOrphaned(&token, token.NewestSecret()) {
		keepMs = 0
	}
	tx.renewSecret(&token, c.hash(), keepMs)
	return store.Result{Subject: store.ResourceRef{Kind: store.ResourceToken, Handle: uint64(token.Handle)}}, nil
}

// renewSecret adds a secret to a token. The previous one stays valid for keepMs, and older ones
// are dropped.
func (tx *Tx) renewSecret(token *store.Token, secret store.SecretHash, keepMs int64) {
	next := tx.newTokenSecret(secret)
	if newest := token.NewestSecret(); newest.Hash == secret { // a restore drops an older secret in this way
		next.Creator, next.IsExempt = newest.Creator, newest.IsExempt
	}
	var secrets []store.TokenSecret
	if n := len(token.Secrets); n > 0 && keepMs > 0 {
		last := token.Secrets[n-1]
		last.UntilMs = tx.NowMs + keepMs
		secrets = append(secrets, last)
	}
	token.Secrets, token.Revision = append(secrets, next), tx.Seq
	tx.Tokens.Put(*token)
	tx.setSecretTimers(*token)
	tx.emit(store.Record{Event: store.TokenChanged, EventDetails: store.TokenEventDetails(*token)}, nil)
}

// DeleteToken revokes a token and all its secrets.
type DeleteToken struct {
	// The id of the token.
	ID store.TokenID `json:"id" cbor:"1,keyasint"`
}

// Validate implements Command.
func (c DeleteToken) Validate() error {
	var check store.Validator
	check.CheckID("/id", string(c.ID))
	return check.Err()
}

func (c DeleteToken) target(s *store.State) Target { return tokenTarget(s, c.ID, false) }

func (c DeleteToken) apply(tx *Tx) (store.Result, error) {
	token, ok := tx.Tokens.ByID(c.ID)
	switch {
	case !ok:
		return store.Result{}, store.Reject(store.NotFound, "there is no token %q", c.ID)
	case tx.Settings.AccessControlOn && isLastAdminToken(tx.State, token):
		return store.Result{}, store.Reject(store.LastEntry, "token %q is the last admin token, and revoking it would lock everyone out; create another one first, or turn off access control", c.ID)
	}
	tx.revokeToken(token)
	return store.Result{Subject: store.ResourceRef{Kind: store.ResourceToken, Handle: uint64(token.Handle)}}, nil
}

func (tx *Tx) revokeToken(token store.Token) {
	token.Removed, token.Secrets, token.Revision = true, nil, tx.Seq
	tx.Tokens.Put(token)
	tx.emit(store.Record{Event: store.TokenRevoked, EventDetails: store.TokenEventDetails(token)}, nil)
}

// revokeTokens revokes the tokens of an agent who was just removed.
func (tx *Tx) revokeTokens(_ store.Agent) {
	if tx.Has(feature.OrphanedTokensRevoked) {
		tx.revokeOrphanedTokens()
	}
}

// revokeOrphanedTokens revokes the tokens of removed agents. An agent's handle is reused with the
// id, so such a token would otherwise work again for the next person with that id.
func (tx *Tx) revokeOrphanedTokens() {
	for _, token := range slices.Collect(tx.Tokens.Active()) {
		if agent, _ := tx.Agents.Get(token.Agent); agent.Removed {
			tx.revokeToken(token)
		}
	}
}

// isLastAdminToken reports whether token is the only one that can create tokens.
func isLastAdminToken(s *store.State, token store.Token) bool {
	if s.EffectiveRole(token) != store.RoleAdmin || s.IsTokenLimited(&token) {
		return false
	}
	for other := range s.Tokens.Active() {
		scoped := s.Has(feature.CallerPermissions) && other.IsScoped()
		if agent, _ := s.Agents.Get(other.Agent); agent.Suspended || scoped || s.IsTokenLimited(&other) {
			continue // it cannot create tokens
		}
		if other.Handle != token.Handle && s.EffectiveRole(other) == store.RoleAdmin && len(other.Secrets) > 0 {
			return false
		}
	}
	return true
}

// NoteTokens updates the last-used time of tokens. Nodes propose it periodically.
type NoteTokens struct {
	// The ids of the tokens that were used, at most 1000.
	IDs []store.TokenID `json:"ids" cbor:"1,keyasint"`
}

// Validate implements Command.
func (c NoteTokens) Validate() error {
	var check store.Validator
	if len(c.IDs) > store.MaxTokens {
		check.Add("/ids", "too_many", "%d items, but at most %d are allowed", len(c.IDs), store.MaxTokens)
	}
	return check.Err()
}

func (c NoteTokens) apply(tx *Tx) (store.Result, error) {
	for _, id := range c.IDs {
		if token, ok := tx.Tokens.ByID(id); ok {
			token.UsedMs = tx.NowMs
			tx.Tokens.Put(token)
		}
	}
	return store.Result{}, nil
}

// dropTokenSecrets deletes a token's expired secrets. A token without secrets is no longer valid.
func (tx *Tx) dropTokenSecrets(handle store.TokenHandle) {
	token, ok := tx.Tokens.GetUnlessRemoved(handle)
	if !ok {
		return
	}
	var left []store.TokenSecret
	for _, s := range token.Secrets {
		if end := token.SecretExpiresMs(s); end == 0 || end > tx.NowMs {
			left = append(left, s)
		}
	}
	if len(left) == len(token.Secrets) {
		return
	}
	token.Secrets, token.Revision = left, tx.Seq
	tx.Tokens.Put(token)
	tx.emit(store.Record{Event: store.SecretExpired, EventDetails: store.TokenEventDetails(token)}, nil)
}

// setSecretTimers sets a timer for each secret's expiry. Stale timers are harmless, so they are
// not cancelled.
func (tx *Tx) setSecretTimers(token store.Token) {
	for _, s := range token.Secrets {
		if end := token.SecretExpiresMs(s); end != 0 {
			tx.Timers.Put(store.Timer{DueMs: end, Kind: store.TimerToken, Ref: uint64(token.Handle)})
		}
	}
}
