package server

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/cluster"
	"github.com/rondohq/rondo/cluster/gossip"
	"github.com/rondohq/rondo/httpapi"
)

// reloadable lists the settings that SIGHUP reloads. All others are read only at startup.
var reloadable = []string{
	"log_level", "webhook_hosts", "admin_hosts", "webhook_secret", "http.event_heartbeat_seconds", "http.max_event_streams",
	"http.calls_per_second", "http.calls_burst",
	"disk.soft_free_mib", "disk.soft_free_percent", "raft.snapshot_commands", "raft.snapshot_mib", "raft.purge_days",
	"gossip.secret_key", "gossip.accept_keys", "audit.keep_days", "audit.archive_dir",
	"backup.to", "backup.every_hours", "backup.keep_last", "backup.keep_daily", "backup.keep_weekly", "backup.recipients",
	"backup.s3_endpoint", "backup.s3_region", "backup.s3_path_style", "backup.s3_access_key", "backup.s3_secret_key", "backup.s3_credentials_file",
	"backup.every_minutes", "backup.keep_hourly", "backup.s3_role", "backup.s3_role_endpoint",
}

// Reloadable lists the settings that SIGHUP reloads, for the command's help.
func Reloadable() []string { return slices.Clone(reloadable) }

// A reloader holds the configuration of a running node.
type reloader struct {
	began  Config                 // startup configuration; still applies to settings that cannot be reloaded
	now    atomic.Pointer[Config] // the last valid configuration read
	logger hclog.Logger

	secured encryption
	gossip  func(gossip.Keys) error // changes the keys
	backups *backups
}

func newReloader(c Config, logger hclog.Logger) *reloader {
	r := &reloader{began: c, logger: logger}
	r.now.Store(&c)
	return r
}

// events returns the options of GET /v1/events.
func (r *reloader) events(stopping context.Context) httpapi.EventOptions {
	return httpapi.EventOptions{Stopping: stopping.Done(), Now: func() (int, time.Duration) {
		c := r.now.Load().HTTP
		return c.MaxEventStreams, time.Duration(c.EventHeartbeatSeconds) * time.Second
	}}
}

// run reloads the configuration on each signal until ctx ends.
func (r *reloader) run(ctx context.Context, sup Supervision, group *cluster.Group, hooks *hooks) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-sup.Reload:
		}
		c, err := sup.Load()
		if err != nil {
			for _, mistake := range mistakes(err) {
				r.logger.Error("configuration reload rejected: the configuration is invalid", "mistake", mistake)
			}
			continue
		}
		if err := r.take(c, group, hooks); err != nil {
			r.logger.Error("configuration reload failed", "error", err)
		}
	}
}

// take applies the reloadable settings and logs those that need a restart.
func (r *reloader) take(c Config, group *cluster.Group, hooks *hooks) error {
	if c.NodeID == autoNodeID {
		c.NodeID = r.began.NodeID // keep the id resolved at startup
	}
	if err := hooks.follow(c.Webhooks, group); err != nil {
		return err
	}
	if err := r.backups.follow(c.Backup); err != nil {
		return err
	}
	r.secured.look()
	if keys := c.Gossip.keys(); keys.CanFollow(r.began.Gossip.keys()) {
		if err := r.gossip(keys); err != nil {
			return err
		}
	}
	r.logger.SetLevel(hclog.LevelFromString(c.LogLevel))
	cluster.Retune(group, c.Raft.snapshots(), c.Disk.policy())
	changed, waiting := r.compare(&c)
	r.now.Store(&c)
	if len(waiting) > 0 {
		r.logger.Warn("changed settings require a restart of this node", "settings", strings.Join(waiting, ", "))
	}
	if len(changed) == 0 {
		r.logger.Info("configuration reloaded: no changes to apply")
		return nil
	}
	r.logger.Info("configuration reloaded", "settings", strings.Join(changed, ", "))
	return nil
}

// compare returns the settings that changed since the last reload, and those that differ from
// startup but need a restart.
func (r *reloader) compare(c *Config) (changed, waiting []string) {
	rekeyed := c.Gossip.keys().CanFollow(r.began.Gossip.keys())
	for _, s := range settings {
		switch {
		case !slices.Contains(reloadable, s.key), !rekeyed && strings.HasPrefix(s.key, "gossip."):
			if s.differs(&r.began, c) {
				waiting = append(waiting, s.key)
			}
		case s.differs(r.now.Load(), c):
			changed = append(changed, s.key)
		}
	}
	return changed, waiting
}

// differs reports whether a and b differ in setting s. A nil list equals an empty one.
func (s setting) differs(a, b *Config) bool {
	return fmt.Sprintf("%q", s.get(a)) != fmt.Sprintf("%q", s.get(b))
}
