package fsm

import "github.com/rondohq/rondo/fsm/store"

// Anybody can ask for a reset link in anybody's name, so a request must take nothing from the agent. It leaves their
// password, sessions and invitation alone. The limit's period equals a link's lifetime, so an agent whose requests a
// stranger has used up always has a valid link in their mailbox.

// Limits of password resets, for each agent.
const (
	ResetLifetimeMs    = 3600 * 1000
	MaxResetsPerPeriod = 3
	minResetIntervalMs = 60 * 1000
)

// RequestPasswordReset creates a short-lived link for SetPassword, which the proposing node then emails to the agent.
// It replaces an earlier reset link, and does nothing for an agent who may not get one.
type RequestPasswordReset struct {
	// The id of the agent. It is empty if the node has found nobody who may get a link.
	ID     store.AgentID    `json:"id" cbor:"1,keyasint"`
	Minted store.SecretHash `json:"-" cbor:"20,keyasint"` // hash of the link's secret
}

// Validate implements Command.
func (c RequestPasswordReset) Validate() error {
	var check store.Validator
	if c.ID != "" {
		check.CheckID("/id", string(c.ID))
	}
	return check.Err()
}

func (c RequestPasswordReset) apply(tx *Tx) (store.Result, error) {
	agent, exists := tx.Agents.ByID(c.ID)
	if !exists || !mayRequestPasswordReset(tx.State, agent) {
		return store.Result{}, nil
	}
	row, _ := tx.Credentials.Get(agent.Handle)
	if row.Reset.PeriodEndMs <= tx.NowMs {
		row.Reset = store.PasswordReset{PeriodEndMs: tx.NowMs + ResetLifetimeMs}
	}
	row.Reset.Link = c.Minted
	row.Reset.Email = agent.Email
	row.Reset.RequestedMs = tx.NowMs
	row.Reset.Requests++
	tx.Credentials.Put(row)
	tx.emit(store.Record{Event: store.AgentInvited, Agent: agent.Handle}, nil)
	return store.Result{Subject: store.ResourceRef{Kind: store.ResourceAgent, Handle: uint64(agent.Handle)}}, nil
}

// mayRequestPasswordReset reports whether an agent may get another reset link now.
func mayRequestPasswordReset(s *store.State, agent store.Agent) bool {
	row, _ := s.Credentials.Get(agent.Handle)
	isTooSoon := row.Reset.Requests > 0 && s.NowMs < row.Reset.RequestedMs+minResetIntervalMs
	isAtLimit := row.Reset.Requests >= MaxResetsPerPeriod && s.NowMs < row.Reset.PeriodEndMs
	return mayResetPassword(s, agent, row) && !isTooSoon && !isAtLimit
}

func mayResetPassword(s *store.State, agent store.Agent, row store.Credential) bool {
	return s.Settings.PasswordReset && !agent.Suspended && agent.Kind != store.Bot && agent.Email != "" && isMeantToHavePassword(row)
}

// isMeantToHavePassword reports whether an agent has a password or was invited. An address alone admits nobody,
// because agents are also created only to be assigned work in another system.
func isMeantToHavePassword(row store.Credential) bool {
	isInvited := row.Link != store.SecretHash{} && row.Identity == store.Identity{}
	return row.Password != "" || isInvited
}

// credentialByResetLink returns the credential that a reset link belongs to, if the link is still valid.
func credentialByResetLink(s *store.State, link store.SecretHash) (store.Credential, bool) {
	key, found := s.Credentials.ResetLinks.Next(store.InvitationKey{Hash: link})
	if !found || key.Hash != link {
		return store.Credential{}, false
	}
	row, _ := s.Credentials.Get(key.Agent)
	agent, _ := s.Agents.Get(key.Agent)
	isCurrent := s.NowMs < row.Reset.RequestedMs+ResetLifetimeMs && row.Reset.Email == agent.Email
	return row, isCurrent && mayResetPassword(s, agent, row)
}

// redirectsResetLinks reports whether a command could send somebody's reset link to its caller, and that person's highest role.
func redirectsResetLinks(s *store.State, c Command) (role store.Role, redirects bool) {
	switch c := c.(type) {
	case PutAccessSettings: // the caller may have prepared any of the cases below
		return store.RoleAdmin, !s.Settings.PasswordReset && c.PasswordReset != nil && *c.PasswordReset
	case PutPublicURL:
		return store.RoleAdmin, s.Settings.PasswordReset
	case PutConnector:
		return store.RoleAdmin, s.Settings.PasswordReset && c.Kind == store.SMTPKind
	case PutAgent:
		old, _ := s.Agents.ByID(c.ID)
		row, _ := s.Credentials.Get(old.Handle)
		newRole, _ := store.EnumValue(store.AgentRoleNames, c.Role)
		return store.Role(newRole), s.Settings.PasswordReset && old.Email != c.Email && isMeantToHavePassword(row)
	default:
		return 0, false
	}
}
