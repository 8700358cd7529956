package fsm

import (
	"fmt"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// A token can list its permissions instead of taking a role. It also has those that every role has.
//
// Invariant: such a token hands out no credential with a permission that it lacks. Tokens with a role need no check,
// because only unscoped admins hand out credentials.

func (c PutToken) checkPermissions(check *store.Validator) {
	if c.Role != "" || c.Agent != "" {
		check.Add("/permissions", "ambiguous", "permissions replace a role; specify only one of role, agent and permissions")
	}
	if len(c.Permissions) > store.MaxTokenScopeItems {
		check.Add("/permissions", "too_many", "%d items, but at most %d are allowed", len(c.Permissions), store.MaxTokenScopeItems)
		return
	}
	for i, name := range c.Permissions {
		at := fmt.Sprintf("/permissions/%d", i)
		switch right := PermissionInfoOf(Permission(name)); {
		case right.roles == 0:
			check.Add(at, "unknown_permission", "%q is not a permission; see /manual/permissions", store.TruncateText(name))
		case slices.Contains(c.Permissions[:i], name):
			check.Add(at, "duplicate", "%q is listed twice", name)
		case len(c.Inboxes)+len(c.Teams) > 0 && !right.IsScopable():
			check.Add(at, "ambiguous", "the permission %s is cluster-wide; omit it, or omit inboxes and teams", name)
		}
	}
}

// roleForPermissions returns the role that decides what a token with these permissions sees. An operator sees no
// customers. An integration is on no access list, and needs none.
func roleForPermissions(names []string) store.Role {
	for _, name := range names {
		if !PermissionInfoOf(Permission(name)).IsGrantedTo(store.RoleOperator) {
			return store.RoleIntegration
		}
	}
	return store.RoleOperator
}

// isGrantedByList reports whether a token that lists names has the permission.
func (r PermissionInfo) isGrantedByList(names []string) bool {
	return r.roles&everybody == everybody || slices.Contains(names, string(r.Permission)) ||
		slices.Contains(names, string(r.Permission.broadest()))
}

// rejectPrivilegeEscalation enforces the invariant above.
func rejectPrivilegeEscalation(s *store.State, by Caller, c Command) *store.Rejection {
	if len(by.token.Permissions) == 0 {
		return nil
	}
	granted, grants := credentialGrantedBy(s, c)
	if !grants {
		return nil
	}
	receiver := NewCaller(s, "", &granted)
	for _, right := range permissionTable {
		if receiver.CheckPermission(right.Permission) == nil && by.CheckPermission(right.Permission) != nil {
			return store.Reject(store.NotPermitted, "this request would grant the permission %s, which token %q does not have; ask an admin",
				right.Permission, by.token.ID)
		}
	}
	return nil
}

// credentialGrantedBy returns a token with the powers that a command gives to its caller or to somebody else.
func credentialGrantedBy(s *store.State, c Command) (granted store.Token, grants bool) {
	if role, redirects := redirectsResetLinks(s, c); redirects {
		return store.Token{TokenScope: store.TokenScope{Role: role}}, true
	}
	admin := store.Token{TokenScope: store.TokenScope{Role: store.RoleAdmin}}
	signInAs := func(id store.AgentID) (store.Token, bool) {
		agent, exists := s.Agents.ByID(id)
		return store.Token{TokenScope: store.TokenScope{Role: agent.Role}}, exists
	}
	switch c := c.(type) {
	case PutToken:
		granted, _ = c.appliedTo(s, store.Token{}) // apply reports unknown references
		return granted, true
	case ExchangeToken:
		granted, grants = s.Tokens.ByID(c.ID)
		granted.Secrets = nil // the new secret has all the token's rights, even if the old one is orphaned
		return granted, grants
	case InviteAgent:
		return signInAs(c.ID)
	case ApproveIdentityLink:
		return signInAs(c.ID)
	case PutAgent: // single sign-on finds an agent by email address
		old, _ := s.Agents.ByID(c.ID)
		return admin, c.Role == store.RoleAdmin.String() && (old.Role != store.RoleAdmin || old.Email != c.Email)
	case StopAccess, CreateJoinToken:
		return admin, true
	default:
		return store.Token{}, false
	}
}
