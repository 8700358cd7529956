package events

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/keyring"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/leaderloop"
	"github.com/rondohq/rondo/httpapi/proof"
)

// Signing starts when something first needs the key. Any node can then sign: it extends the newest
// checkpoint with the records of a view, which are all committed, and keeps nothing between calls.

const (
	// The leader signs new events once the newest checkpoint is checkpointInterval old, or sooner if
	// there are checkpointEvents, so that retention does not delete them first.
	checkpointInterval = 10 * time.Minute
	checkpointEvents   = 20_000

	// An idle cluster signs too, or retention would delete the last checkpoint's own event unsigned.
	idleCheckpointInterval = 24 * time.Hour

	// maxEventsPerCheckpoint splits a long history, so that a timeout loses about a second of work.
	maxEventsPerCheckpoint = 200_000

	signingPollInterval = time.Second
	signingRetryDelay   = time.Minute

	signingActor    = "system:checkpoint"
	signingKeyScope = "history/signing-key"
)

// SignCheckpoints signs checkpoints while this node is the leader, until ctx ends.
func SignCheckpoints(ctx context.Context, a *rest.API, node leaderloop.Node) {
	leaderloop.Run(ctx, node, leaderloop.Job{RunPass: func(ctx context.Context) time.Duration {
		ctx, cancel := context.WithTimeout(context.WithValue(ctx, rest.OperatorKey{}, true), a.Timeout)
		defer cancel()
		v := a.Cluster.View(0)
		if !IsCheckpointDue(v, rest.ClusterNowMs(a.Cluster, v)) {
			return signingPollInterval
		}
		if _, err := signNextCheckpoint(ctx, a, v); err != nil && !errors.Is(ctx.Err(), context.Canceled) {
			a.Log.Warn("cannot sign a checkpoint of the event history", "error", err)
			return signingRetryDelay
		}
		return signingPollInterval
	}})
}

// IsCheckpointDue reports whether the leader should sign a checkpoint.
func IsCheckpointDue(v *store.State, nowMs int64) bool {
	if v.Signing.PublicKey == "" {
		for w := range v.Webhooks.AscendByID("") {
			if slices.Contains(w.Types, store.CheckpointSigned) {
				return true
			}
		}
		return false
	}
	newest, err := proof.ParseCheckpoint(v.Signing.Checkpoint)
	age := time.UnixMilli(nowMs).Sub(newest.Time)
	return err != nil || age >= idleCheckpointInterval || !coversEvents(v, v.Events) && (age >= checkpointInterval || v.Events-newest.Last() > checkpointEvents)
}

// coversEvents reports whether the newest checkpoint covers the events up to a number. Its own event
// does not count, or each checkpoint would call for another.
func coversEvents(v *store.State, number uint64) bool {
	newest, err := proof.ParseCheckpoint(v.Signing.Checkpoint)
	return err == nil && (number <= newest.Last() || v.Events == newest.Last()+1 && !v.Deleted.HasDeletedAfter(v.Signing.Last))
}

// signAllEvents returns a state whose checkpoint covers the events of v.
func signAllEvents(ctx context.Context, a *rest.API, v *store.State) (_ *store.State, err error) {
	for number := v.Events; err == nil && !coversEvents(v, number); {
		v, err = signNextCheckpoint(ctx, a, v)
	}
	return v, err
}

// signNextCheckpoint returns a state with a newer checkpoint or key, which may be another node's.
func signNextCheckpoint(ctx context.Context, a *rest.API, v *store.State) (*store.State, error) {
	signer, v, err := openSigner(ctx, a, v)
	if err != nil {
		return nil, err
	}
	tree, last := extendTree(v)
	if tree.Size == 0 { // retention has deleted every event
		return nil, rest.NewProblem(http.StatusNotFound, string(store.NotFound), rest.Rejections[store.NotFound].Title, "there is no event to sign; try again after the next change")
	}
	checkpoint := proof.Checkpoint{Tree: tree, Origin: signer.Name(), Source: render.EventSource(v), Time: time.UnixMilli(rest.ClusterNowMs(a.Cluster, v))}
	signed, err := checkpoint.Sign(signer)
	if err != nil {
		return nil, fmt.Errorf("sign a checkpoint: %w", err)
	}
	return proposeSigning(ctx, a, fsm.PutSignedCheckpoint{Checkpoint: signed, PublicKey: v.Signing.PublicKey, Follows: v.Signing.Event.Index, Last: last})
}

// extendTree adds the records after the newest checkpoint to its tree, and returns the last one's id.
// If retention deleted some of them first, a new tree starts, which extends no earlier checkpoint.
func extendTree(v *store.State) (tree proof.Tree, last store.RecordID) {
	if newest, err := proof.ParseCheckpoint(v.Signing.Checkpoint); err == nil {
		tree, last = newest.Tree, v.Signing.Last
	}
	var leaves render.LeafEncoder
	added := 0
	for rec := range v.Records.From(NextRecordID(last)) {
		if rec.Number == 0 { // from before events were numbered
			continue
		}
		if rec.Number != tree.First+tree.Size {
			tree = proof.Tree{First: rec.Number}
		}
		tree.Append(tlog.RecordHash(leaves.Encode(v, &rec)))
		if last, added = rec.ID, added+1; added == maxEventsPerCheckpoint {
			break
		}
	}
	if added == 0 {
		return proof.Tree{}, last
	}
	return tree, last
}

// openSigner decrypts the signing key, and returns a state that has it. It creates the first key.
func openSigner(ctx context.Context, a *rest.API, v *store.State) (_ note.Signer, _ *store.State, err error) {
	if v.Signing.PublicKey == "" {
		if v, err = putSigningKey(ctx, a, v, ""); err != nil {
			return nil, nil, err
		}
	}
	private, err := a.Keys.Open(signingKeyScope, v.Signing.SealedKey)
	if errors.Is(err, keyring.ErrNoKey) {
		a.FetchKeysFromPeers(ctx)
		private, err = a.Keys.Open(signingKeyScope, v.Signing.SealedKey)
	}
	if err != nil {
		p := rest.NoEncryptionKeyProblem(err)
		p.Body.Detail = "cannot decrypt the key that signs the event history: no reachable node has the encryption key; " +
			"install it with `rondo connector key --from FILE`, or if it is lost, run `rondo checkpoint key --replace`"
		return nil, nil, p
	}
	signer, err := note.NewSigner(private)
	return signer, v, err
}

// putSigningKey generates a key, which takes effect if replaces is still the current one.
func putSigningKey(ctx context.Context, a *rest.API, v *store.State, replaces string) (*store.State, error) {
	if !v.Has(feature.SignedHistory) {
		return nil, rest.RejectionProblem(&store.Rejection{Reason: store.UpgradeUnfinished,
			Detail: "the event history cannot be signed until the upgrade is finished; see rondo cluster status"}, store.IdempotencyKey{})
	}
	name := "rondo/" + strings.ReplaceAll(url.PathEscape(v.ClusterID), "+", "%2B") // a plus ends the name of a key
	private, public, err := note.GenerateKey(rand.Reader, name)
	if err != nil {
		return nil, fmt.Errorf("generate a signing key: %w", err)
	}
	sealed, err := a.EncryptSecret(ctx, signingKeyScope, private)
	if err != nil {
		return nil, rest.NoEncryptionKeyProblem(err)
	}
	return proposeSigning(ctx, a, fsm.PutSigningKey{PublicKey: public, Sealed: sealed, Replaces: replaces})
}

func proposeSigning(ctx context.Context, a *rest.API, c fsm.Command) (*store.State, error) {
	out, index, err := a.Cluster.Propose(ctx, rest.NewNodeOriginatedItem(c, signingActor))
	if err != nil {
		return nil, err
	}
	if out.Rejection != nil {
		return nil, rest.RejectionProblem(out.Rejection, store.IdempotencyKey{})
	}
	return a.Cluster.View(index), nil
}
