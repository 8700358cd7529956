package reports

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// findOrphanedTokens returns a problem for each token that grants access, and whose creator is no longer an active admin.
func findOrphanedTokens(v *store.State, by fsm.Caller) (problems []listedProblem) {
	if !v.Settings.AccessControlOn || by.CheckPermission("access.read") != nil {
		return nil
	}
	for token := range v.Tokens.Active() {
		secret := token.NewestSecret()
		if !v.IsOrphaned(&token, secret) {
			continue
		}
		code := "token_limited"
		if secret.IsExempt {
			code = "token_of_leaver"
		}
		creator, _ := v.Agents.Get(secret.Creator)
		p := newProblem(code, problemSubject{Kind: "token", ID: string(token.ID), Name: string(token.ID)})
		p.nameAgents([]store.Agent{creator})
		problems = append(problems, p)
	}
	return problems
}
