package fsm

import "github.com/rondohq/rondo/fsm/store"

// dropTokenSecrets deletes a token's expired secrets. A token without secrets is no longer valid.
func (tx *Tx) dropTokenSecrets(handle store.TokenHandle) {
	token, ok := tx.Tokens.Shown(handle)
	if !ok {
		return
	}
	var left []store.TokenSecret
	for _, s := range token.Secrets {
		if end := token.EndOf(s); end == 0 || end > tx.NowMs {
			left = append(left, s)
		}
	}
	if len(left) == len(token.Secrets) {
		return
	}
	token.Secrets, token.Revision = left, tx.Seq
	tx.Tokens.Put(token)
	tx.emit(store.Record{Event: store.SecretExpired, Telling: store.OfToken(token)}, nil)
}

// setSecretTimers sets a timer for each secret's expiry. Stale timers are harmless, so they are
// not cancelled.
func (tx *Tx) setSecretTimers(token store.Token) {
	for _, s := range token.Secrets {
		if end := token.EndOf(s); end != 0 {
			tx.Timers.Put(store.Timer{DueMs: end, Kind: store.TimerToken, Ref: uint64(token.Handle)})
		}
	}
}
