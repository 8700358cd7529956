package server

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/rondohq/rondo/cluster"
	"github.com/rondohq/rondo/cmd/rondo/internal/acmecert"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi"
	"github.com/rondohq/rondo/httpapi/auth/keyring"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

const (
	acmeSecretScope = "acme"

	// acmeKeyTimeout is how long a node asks its peers for the encryption key, before it does without the shared certificates.
	acmeKeyTimeout = 10 * time.Second

	acmeWriteTimeout      = 7 * time.Second
	challengeSpreadPeriod = 2 * time.Second // the longest wait for a node that lags
)

var errNotCommitted = errors.New("the cluster accepts no writes")

// An acmeStorage keeps the ACME account and the certificates in the replicated state, encrypted. Unlike a connector's secret,
// they can be replaced, so their key is not among keyring.NeededKeys, and its loss is no problem.
type acmeStorage struct {
	peers peerAdapter
	keys  *keyring.Keyring

	version   uint64
	contents  string
	challenge string

	keyMissingSince time.Time
	undecrypted     store.EncryptedSecret // kept because after a restore, the operator adds the key a little later
}

// maintain runs the manager once on the storage in v.
func (s *acmeStorage) maintain(ctx context.Context, manager *acmecert.Manager, v *store.State) error {
	names := listPublicNames(v, time.Now())
	switch {
	case v.Settings.Public.AfterResume != "": // this restore may be a rehearsal
		return nil
	case !v.Has(feature.PublicSite):
		return manager.Maintain(ctx, names, nil)
	case !s.read(ctx, v.PublicSite().ACME):
		return nil
	}
	if earlier, err := s.keys.Open(acmeSecretScope, s.undecrypted); err == nil {
		manager.Import(earlier)
		s.undecrypted = nil
	}
	return manager.Maintain(ctx, names, s)
}

// read decrypts the storage. It returns false while a peer may still supply the encryption key.
func (s *acmeStorage) read(ctx context.Context, stored store.ACMEStorage) bool {
	contents, err := s.keys.Open(acmeSecretScope, stored.Sealed)
	if errors.Is(err, keyring.ErrNoKey) {
		httpapi.FetchKeysFromPeers(ctx, s.peers, s.keys)
		contents, err = s.keys.Open(acmeSecretScope, stored.Sealed)
	}
	s.version = stored.Version
	s.contents = contents
	if !errors.Is(err, keyring.ErrNoKey) {
		s.keyMissingSince = time.Time{}
		return true
	}
	if s.keyMissingSince.IsZero() {
		s.keyMissingSince = time.Now()
	}
	s.undecrypted = stored.Sealed
	return len(s.peers.Others()) == 0 || time.Since(s.keyMissingSince) > acmeKeyTimeout
}

// Contents implements acmecert.Shared.
func (s *acmeStorage) Contents() string { return s.contents }

// Write implements acmecert.Shared.
func (s *acmeStorage) Write(ctx context.Context, update acmecert.Update) (err error) {
	ctx, cancel := context.WithTimeout(ctx, acmeWriteTimeout)
	defer cancel()
	command := fsm.PutACMEStorage{Node: s.peers.self, Version: s.version, Challenge: update.Challenge, Lock: update.Lock}
	if update.Contents != "" {
		if command.Sealed, err = s.encrypt(ctx, update.Contents); err != nil {
			return err
		}
	}
	switch rejection, err := commitAsNode(ctx, s.peers, command); {
	case err != nil:
		return fmt.Errorf("%w: %w", errNotCommitted, err)
	case rejection != nil && rejection.Reason == store.Outdated:
		return acmecert.ErrLocked
	case rejection != nil:
		return rejection
	}
	s.version++
	if update.Challenge != "" && update.Challenge != s.challenge {
		awaitReachableNodes(ctx, s.peers.group)
	}
	s.challenge = update.Challenge
	return nil
}

func (s *acmeStorage) encrypt(ctx context.Context, contents string) (store.EncryptedSecret, error) {
	if len(s.keys.IDs()) == 0 {
		httpapi.FetchKeysFromPeers(ctx, s.peers, s.keys)
	}
	if len(s.keys.IDs()) == 0 {
		if _, err := s.keys.Add(keyring.GenerateKey()); err != nil {
			return nil, fmt.Errorf("create an encryption key: %w", err)
		}
	}
	return s.keys.Seal(acmeSecretScope, contents)
}

func commitAsNode(ctx context.Context, node peerAdapter, command fsm.Command) (*store.Rejection, error) {
	key := store.IdempotencyKey{Source: store.KeyGenerated, Text: uuid.NewString()}
	return leaderloop.Commit(ctx, node.group, fsm.NewItem(command, "system:"+string(node.self), "", key))
}

// awaitReachableNodes waits until the nodes have applied what is committed, because the CA tries a challenge only once.
func awaitReachableNodes(ctx context.Context, group *cluster.Group) {
	ctx, cancel := context.WithTimeout(ctx, challengeSpreadPeriod)
	defer cancel()
	index, _ := group.Fence(ctx) // after an error, there is nothing to wait for
	isBehind := func(node cluster.NodeStatus) bool { return node.Reachable && node.Applied < index }
	for slices.ContainsFunc(group.Nodes(ctx), isBehind) {
		select {
		case <-ctx.Done():
			return
		case <-time.After(challengeSpreadPeriod / 20):
		}
	}
}
