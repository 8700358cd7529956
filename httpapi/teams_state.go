package httpapi

// teamsState is what this package keeps for one node.
type teamsState struct{ renewer *leaseRenewer }

func teamsStateOf(a *api) *teamsState { return stateOf[teamsState](a) }

// setUpTeams must be called once, before a serves requests.
func setUpTeams(a *api) { teamsStateOf(a).renewer = newLeaseRenewer(a) }
