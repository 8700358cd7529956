package fsm

import "github.com/rondohq/rondo/fsm/store"

// requestHash distinguishes different requests under one key. Generated fields are excluded,
// because a retry through another node generates its own.
func requestHash(it Item, c Command) store.KeyHash {
	body := []byte(it.Body)
	if it.Amends != nil {
		body = it.Amends.requestBytes()
	} else if m, ok := c.(Minter); ok {
		body = store.Encode(m.withoutGenerated())
	}
	request := append(append(make([]byte, 0, store.UsualBytes), byte(it.Kind>>8), byte(it.Kind)), body...)
	if it.If != (Precondition{}) {
		request = append(request, store.Encode(it.If)...)
	}
	return store.HashOf(request)
}
