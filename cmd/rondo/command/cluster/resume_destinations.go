package cluster

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

// describeDestinations lists what rondo resume lets the cluster contact. Every outgoing request needs an allowed
// host, so the two lists of hosts cover all rules, webhooks and connectors. A list that the caller may
// not read is reported, and does not fail the command.
func describeDestinations(ctx context.Context, c *client.Client, resumesBackups bool) string {
	var lines []string
	hosts, err := cli.UpdatePublicHosts(ctx, c, nil, nil)
	if err != nil {
		lines = append(lines, fmt.Sprintf("admin_hosts: unknown (%v)", err))
	} else if hosts.Enabled && len(hosts.Allowed) > 0 {
		lines = append(lines, "admin_hosts: "+strings.Join(hosts.Allowed, ", "))
	}
	var settings struct{ Items []struct{ Key, Value string } }
	if _, err := c.Do(ctx, http.MethodGet, "/v1/node/settings", nil, &settings); err != nil {
		lines = append(lines, fmt.Sprintf("webhook_hosts and backup.to: unknown (%v)", err))
	}
	for _, setting := range settings.Items {
		if setting.Value != "" && (setting.Key == "webhook_hosts" || setting.Key == "backup.to" && resumesBackups) {
			lines = append(lines, setting.Key+": "+setting.Value)
		}
	}
	if len(lines) == 0 {
		return "Resuming enables no destination, because no host is allowed."
	}
	return cli.SanitizeForTerminal("Resuming enables these destinations:\n  " + strings.Join(lines, "\n  "))
}
