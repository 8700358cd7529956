package teams

import "github.com/rondohq/rondo/httpapi/internal/rest"

// nodeState is what this package keeps for one node.
type nodeState struct{ renewer *leaseRenewer }

func stateOf(a *rest.API) *nodeState { return rest.PackageStateOf[nodeState](a) }

// SetUp must be called once, before a serves requests.
func SetUp(a *rest.API) { stateOf(a).renewer = NewLeaseRenewer(a) }
