package server

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/rondohq/rondo/cluster"
	"github.com/rondohq/rondo/cluster/recovery"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// A behaviour that could stop a working setup has a switch. Its default, auto, is on only in a cluster
// that was created with the behaviour; an older cluster gets a warning until the operator chooses.
// State.FoundedAt tells the two apart, and a restore or a recovery keeps it.

// The values of a switch.
const (
	switchAuto = "auto"
	switchOn   = "on"
	switchOff  = "off"
)

const settingWarningInterval = 2 * time.Second

// A newDefault is a behaviour that older clusters are advised to turn on.
type newDefault struct {
	since   feature.Feature
	warning func(c *Config) string // names the setting; "" if the operator has chosen, or is not affected
}

var newDefaults = []newDefault{
	{since: feature.ProxyByDefault, warning: unusedProxyWarning},
	{since: feature.StrictSignOn, warning: func(c *Config) string { return c.OIDC.unenforcedWarning() }},
}

func isSwitchAuto(setting string) bool { return setting == "" || setting == switchAuto }

func isSwitchedOn(setting string, since feature.Feature, foundedAtLevel uint32) bool {
	return setting == switchOn || isSwitchAuto(setting) && since.ActiveAt(foundedAtLevel)
}

func checkSwitch(key, setting string) error {
	if isSwitchAuto(setting) || setting == switchOn || setting == switchOff {
		return nil
	}
	return fmt.Errorf("%s is %q: use auto, on or off", key, setting)
}

// settingWarnings returns the warnings about the settings and the environment that status shows.
func settingWarnings(c *Config, v *store.State) (warnings []string) {
	for _, d := range newDefaults {
		if warning := d.warning(c); warning != "" && !d.since.ActiveAt(v.FoundedAt) {
			warnings = append(warnings, warning)
		}
	}
	for _, w := range networkVariableWarnings() {
		warnings = append(warnings, fmt.Sprintf("WARNING: on %s, %s %s. Then restart the node.", c.NodeID, w.Key, w.Detail))
	}
	return slices.Concat(warnings, c.OIDC.enforcementWarnings(c.NodeID, v), c.OIDC.lockoutWarnings(v), pendingApprovalNotices(v),
		c.unknownIssuerWarnings())
}

// reportNotices keeps the problems, and the warnings about settings, lost requests and the log output in the node's status,
// and logs each new one about a setting.
func reportNotices(
	ctx context.Context, group *cluster.Group, config *reloader, log *logQueue, problems *problemFinder, b *backend,
) {
	ticker := time.NewTicker(settingWarningInterval)
	defer ticker.Stop()
	var reported []string
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		if !group.CaughtUp() { // until then, a new cluster looks like an old one
			continue
		}
		effective := *config.current.Load()
		effective.OIDC = config.initial.OIDC // a reload does not apply these
		effective.NodeID, effective.Cluster = config.initial.NodeID, config.initial.Cluster
		warnings := settingWarnings(&effective, group.Latest())
		for _, warning := range warnings {
			if !slices.Contains(reported, warning) {
				config.logger.Warn("check this setting", "detail", warning)
			}
		}
		lost := recovery.ListLostRequestNotices(config.initial.DataDir, effective.NodeID)
		lost = append(lost, b.refreshRemovalNotices(effective.NodeID)...)
		group.SetNotices(slices.Concat(warnings, lost, log.listNotices(effective.NodeID), problems.listNotices(group.Latest())))
		problems.report(time.Now())
		reported = warnings
	}
}
