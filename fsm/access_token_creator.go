package fsm

import (
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// An admin who creates or rotates a token sees its secret, and can take it along when they leave. Each secret therefore
// names its creator. A token that a program creates inherits the creator of the program's own token.
//
// Invariant: while that creator is no active admin, a token that grants access can only submit messages and forms, so that
// no customer is lost. NewCaller derives this from the creator's row, so the token recovers when they do.

// emergencyAdminID is the id of the admin whom rondo init creates. Without an email address, that account is no person.
const emergencyAdminID = "admin"

// personOf returns the person whom an actor names, or 0.
func personOf(s *store.State, actor string) store.AgentHandle {
	agent, _ := actingAgent(s, actor)
	if agent.Kind == store.Bot || agent.ID == emergencyAdminID && agent.Email == "" {
		return 0
	}
	return agent.Handle
}

// newTokenSecret returns a secret that the current caller has created.
func (tx *Tx) newTokenSecret(hash store.SecretHash) store.TokenSecret {
	secret := store.TokenSecret{Hash: hash, SinceMs: tx.NowMs}
	if !tx.Has(feature.TokensFollowCreators) {
		return secret
	}
	if agent := tx.callerAgent(); agent.IsActiveAdmin() {
		secret.Creator = personOf(tx.State, tx.actor)
	}
	if used, ok := tx.TokenByVia(tx.via); ok && secret.Creator == 0 {
		secret.Creator, secret.IsExempt = used.NewestSecret().Creator, used.NewestSecret().IsExempt
	}
	return secret
}

// TraceActor returns the actor who has created the token that an actor names, directly or with other tokens.
// Any other actor is returned as it is.
func TraceActor(s *store.State, actor string) string {
	seen := map[string]bool{} // reused ids can form a cycle
	for strings.HasPrefix(actor, "system:") && !seen[actor] {
		seen[actor] = true
		token, _ := s.Tokens.ByIDIncludingRemoved(store.TokenID(strings.TrimPrefix(actor, "system:")))
		actor = token.CreatedBy
	}
	return actor
}

// deriveTokenCreators gives the secrets of earlier feature levels their creators.
func (tx *Tx) deriveTokenCreators() {
	for _, token := range slices.Collect(tx.Tokens.Active()) {
		creator, isPerson := tx.Agents.Get(personOf(tx.State, TraceActor(tx.State, token.CreatedBy)))
		if !isPerson {
			continue
		}
		token.Secrets = slices.Clone(token.Secrets)
		for i := range token.Secrets {
			token.Secrets[i].Creator = creator.Handle
			token.Secrets[i].IsExempt = !creator.IsActiveAdmin()
		}
		tx.Tokens.Put(token)
	}
}

// endTokenExemptions makes the tokens of an earlier leaver who is an admin again follow their next departure.
func (tx *Tx) endTokenExemptions(admin store.AgentHandle) {
	for _, token := range slices.Collect(tx.Tokens.Active()) {
		if secret := token.NewestSecret(); !secret.IsExempt || secret.Creator != admin {
			continue
		}
		token.Secrets = slices.Clone(token.Secrets)
		for i := range token.Secrets {
			token.Secrets[i].IsExempt = false
		}
		tx.Tokens.Put(token)
	}
}
