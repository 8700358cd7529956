package fsm

import "github.com/rondohq/rondo/fsm/store"

// vitalCommand marks the commands that are accepted while disks are nearly full: those that the cluster
// needs to operate, presence changes, and those that finish existing work. All others are
// rejected until there is space.
type vitalCommand interface{ isVital() }

func (BeginTerm) isVital()         {}
func (AnnounceNode) isVital()      {}
func (PutPresence) isVital()       {}
func (DeletePlan) isVital()        {}
func (RenewPresence) isVital()     {}
func (CloseConversation) isVital() {}

// Adding a node with a larger disk is one way to get space.

func (CreateJoinToken) isVital() {}
func (RevokeJoinToken) isVital() {}
func (UseJoinToken) isVital()    {}

// Answering an offer writes less than letting it expire.

func (AcceptOffer) isVital()  {}
func (DeclineOffer) isVital() {}

// Repeated reports whether s knows the item's idempotency key. Applying such an item
// changes nothing and only returns an outcome.
func Repeated(s *store.State, it Item) bool {
	row, ok := s.Keys.Get(store.HashOf(it.Key))
	return ok && row.ExpiresMs >= s.NowMs
}

// Vital reports whether an item is applied even while disks are nearly full.
func Vital(it Item) bool {
	c, err := DecodeItem(it)
	if err != nil {
		return true // let Apply report the error
	}
	_, ok := c.(vitalCommand)
	return ok
}
