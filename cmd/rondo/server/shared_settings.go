package server

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

// The settings in WebhookConfig must be equal on all nodes, or a failover changes what is sent. A join
// copies them, the nodes report fingerprints for `rondo cluster status`, and the leader records its
// own in the state for `rondo restore`.

const (
	adminHostsAuto = "auto"
	adminHostsOn   = "on"

	// settingsRecordInterval is the interval at which the leader compares its settings with the recorded ones.
	settingsRecordInterval = 2 * time.Second
)

// allowsAdminHosts reports whether this node calls the public hosts that admins have allowed. The
// operator of an older cluster may rely on webhook_hosts alone, so it is off there by default.
func (w WebhookConfig) allowsAdminHosts(foundedAtLevel uint32) bool {
	setting := w.canonicalSettings().AdminHosts
	return setting == adminHostsOn || setting == "" && feature.AdminHosts.ActiveAt(foundedAtLevel)
}

// canonicalSettings returns the settings in a canonical form, without the secret.
func (w WebhookConfig) canonicalSettings() store.NodeSettings {
	s := store.NodeSettings{WebhookHosts: slices.Compact(slices.Sorted(slices.Values(w.WebhookHosts))), HasSecret: w.WebhookSecret != ""}
	if w.AdminHosts != adminHostsAuto {
		s.AdminHosts = w.AdminHosts
	}
	return s
}

// fingerprints returns a short hash of each setting. A secret has at least 24 random bytes, so its
// hash reveals nothing.
func (w WebhookConfig) fingerprints() map[string]string {
	s := w.canonicalSettings()
	byName := map[string]string{"webhook_hosts": strings.Join(s.WebhookHosts, ","), "admin_hosts": s.AdminHosts, "webhook_secret": w.WebhookSecret}
	for name, value := range byName {
		sum := sha256.Sum256([]byte(value))
		byName[name] = hex.EncodeToString(sum[:6])
	}
	return byName
}

// recordSharedSettings keeps the leader's settings in the state, and so in backups, until ctx ends.
func recordSharedSettings(ctx context.Context, leader leaderAdapter, config *reloader) {
	leaderloop.Run(ctx, leader, leaderloop.Job{RunPass: func(ctx context.Context) time.Duration {
		v, own := leader.Latest(), config.current.Load().canonicalSettings()
		if !v.Has(feature.AdminHosts) {
			return settingsRecordInterval
		}
		if !reflect.DeepEqual(v.Settings.Egress.Leader, own) {
			item := fsm.NewItem(fsm.NoteNodeSettings{Settings: own}, "system:"+string(leader.self), "", store.IdempotencyKey{Source: store.KeyGenerated, Text: uuid.NewString()})
			if _, err := leaderloop.Commit(ctx, leader, item); err != nil {
				config.logger.Debug("could not record the shared settings; retrying", "error", err)
			}
		}
		return settingsRecordInterval
	}})
}
