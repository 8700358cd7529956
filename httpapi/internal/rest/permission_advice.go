package rest

import (
	"fmt"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// The numbers of the messages about a missing permission; see package sentence.
const (
	messageRoleLacks  = 332 // its arguments are the permission and the role
	messageOutOfScope = 333
	messageListLacks  = 497 // its arguments are the permission and the token
)

// withGrantAdvice completes "ask an admin" with the command that gives an API token what it lacks.
func (p *Problem) withGrantAdvice(by Principal) *Problem {
	if by.Token == nil || by.Session != nil || p.rejection == nil || len(p.rejection.Messages) == 0 ||
		!strings.HasSuffix(p.Body.Detail, "ask an admin") {
		return p
	}
	advised := *p
	token, message := by.Token, p.rejection.Messages[0]
	agent, actsAsAgent := strings.CutPrefix(by.Name, "agent:")
	hasOwnRole := token.Agent == 0 && len(token.Permissions) == 0
	switch {
	case message.Number == messageOutOfScope:
		advised.Body.Detail += fmt.Sprintf(" to widen the scope with rondo token set %s --inboxes or --teams", token.ID)
	case message.Number == messageRoleLacks && actsAsAgent && !(hasOwnRole && resolveFact("$2", message) == token.Role.String()):
		advised.Body.Detail += fmt.Sprintf(" to change the agent's role: rondo agent set %s --role ROLE", agent)
	case message.Number == messageRoleLacks, message.Number == messageListLacks:
		advised.Body.Detail += adviseOnToken(token, fsm.PermissionInfoOf(fsm.Permission(resolveFact("$1", message))))
	}
	return &advised
}

// adviseOnToken offers to turn only an application's role into a list, because a list is not bound by access lists.
func adviseOnToken(token *store.Token, missing fsm.PermissionInfo) string {
	isApplication := len(token.Permissions) > 0 || token.Role == store.RoleIntegration || token.Role == store.RoleConnector
	if !isApplication || token.IsScoped() && !missing.IsScopable() {
		return " for a token that has it: rondo token create NAME --permissions " + string(missing.Permission)
	}
	names := append(listOwnPermissions(token), string(missing.Permission)) // the flag replaces the whole list
	return fmt.Sprintf(" to run: rondo token set %s --permissions %s", token.ID, strings.Join(names, ","))
}

// listOwnPermissions returns the permissions of an application's token, without those that every token has.
func listOwnPermissions(token *store.Token) (names []string) {
	if len(token.Permissions) > 0 {
		return slices.Clone(token.Permissions)
	}
	for _, right := range fsm.Permissions() {
		isUniversal := right.IsGrantedTo(store.RoleConnector) && right.IsGrantedTo(store.RoleOperator)
		if right.IsGrantedTo(token.Role) && !isUniversal && (right.IsScopable() || !token.IsScoped()) {
			names = append(names, string(right.Permission))
		}
	}
	return names
}
