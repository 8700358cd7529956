package desksync

import (
	"context"

	"github.com/google/uuid"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

const principal = "system:mirror" // the actor of sync results

// propose submits a command, retrying under the same idempotency key while the outcome is
// unknown. done is false if the command was rejected or the outcome stays unknown.
func (k *Keeper) propose(ctx context.Context, command fsm.Command, by string) (rejection *store.Rejection, done bool) {
	rejection, err := leaderloop.Tell(ctx, k.Cluster, fsm.NewItem(command, by, "", store.IdempotencyKey{Source: store.KeyMinted, Text: uuid.NewString()}))
	if err != nil {
		k.Logger.Debug("could not commit a help desk sync result; will retry", "error", err)
	}
	return rejection, err == nil && rejection == nil
}
