package render

import "github.com/rondohq/rondo/fsm/store"

const (
	signInActive     = "active"
	signInInvited    = "invited"
	signInExpired    = "invitation_expired"
	signInNotInvited = "not_invited"
)

// SignInStates are the values of an agent's sign_in.
var SignInStates = []string{signInActive, signInInvited, signInExpired, signInNotInvited}

func viewSignInState(v *store.State, agent store.Agent) string {
	if !v.Settings.AccessControlOn || agent.Kind == store.Bot || agent.Removed {
		return ""
	}
	switch row, _ := v.Credentials.Get(agent.Handle); {
	case row.Password != "" || row.Identity != store.Identity{}:
		return signInActive
	case row.LinkUntilMs > v.NowMs:
		return signInInvited
	case row.LinkUntilMs != 0:
		return signInExpired
	default:
		return signInNotInvited
	}
}
