package server

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "rewrite settings.md")

const settingsPage = "../../../httpapi/manual/settings.md"

const settingsIntroduction = `# Settings

Every setting has a key in the configuration file, an environment variable and a flag. The flag is the key with hyphens:
--http-listen for http.listen. SIGHUP applies the settings marked in the Reload column; all others need a restart.
For precedence and validation, see [Configuration](operate.md#configuration).
`

// A settingsSection is the part of the page for one table of the configuration file.
type settingsSection struct{ table, title, about string }

var settingsSections = []settingsSection{
	{"", "Node", "See [Logs](monitoring.md#logs), [Regions](operate.md#three-regions) and [Read replicas](operate.md#add-a-read-replica). " +
		"[webhook_hosts](operate.md#allow-outgoing-requests-webhook_hosts) applies to [rules](rules.md#webhook-steps), [webhooks](events.md#webhooks), [connectors](channels.md) and calendar feeds."},
	{"http", "API and web console", "See [Load balancers and reverse proxies](install.md#other-load-balancers-and-reverse-proxies), [TLS](security.md#tls-certificates), " +
		"[Rate limits](guarantees.md#rate-limits-and-overload) and [Allowed hosts](api.md#allowed-hosts-dns-rebinding)."},
	{"cluster", "Cluster", "See [Managing nodes](operate.md), [Finish the upgrade](upgrade.md#finish-the-upgrade) and [TLS](security.md#tls-certificates)."},
	{"gossip", "Gossip", "The gossip keys are reloaded only in the steps of a [key rotation](security.md#rotate-the-gossip-key)."},
	{"raft", "Raft", "Read [Raft timeouts](operate.md#raft-timeouts) before you change a timeout. See also [Erasure deadline](operate.md#erasure-deadline)."},
	{"disk", "Disk", "See [Disk full or slow](runbook.md#disk-full-or-slow)."},
	{"backup", "Backups", "See [Backups](backup-and-restore.md)."},
	{"audit", "Audit log", "See [Audit log](security.md#audit-log)."},
	{"oidc", "Single sign-on", "See [Single sign-on](access.md#single-sign-on-sso)."},
}

// literal matches the words of a description that are set as code: keys, flags, variables, paths
// and placeholders.
var literal = regexp.MustCompile(`(^|[ (])(--[a-z-]+|[\w.~*]*(?:[_/=*]|://|[a-z]\.[a-z]|:PORT)(?:[\w./=*:\[\]-]|,[^ ])*[\w\]/]|whsec_)`)

func markLiterals(text string) string { return literal.ReplaceAllString(text, "$1`$2`") }

func settingRow(s setting, defaults *Config) string {
	value, reload := "", ""
	if text := shown(s, defaults); text != "" {
		value = "`" + text + "`"
	}
	if s.key == "node_id" || s.key == "data_dir" {
		value = "required"
	}
	if slices.Contains(reloadable, s.key) {
		reload = "yes"
	}
	about := markLiterals(s.usage)
	if !strings.HasPrefix(about, "mTLS") && !strings.HasPrefix(about, "age ") {
		about = strings.ToUpper(about[:1]) + about[1:]
	}
	return fmt.Sprintf("| `%s` `%s` | %s | %s | %s |\n", s.key, s.variable(), cmp.Or(value, "none"), reload, about)
}

func TestSettingsPage(t *testing.T) {
	defaults, rows := Defaults(), map[string]string{}
	for _, s := range settings {
		rows[s.key[:max(0, strings.Index(s.key, "."))]] += settingRow(s, &defaults)
	}
	var page strings.Builder
	page.WriteString(strings.NewReplacer("--http-listen", "`--http-listen`", "http.listen", "`http.listen`", "scripts/generate", "`scripts/generate`").Replace(settingsIntroduction))
	for _, section := range settingsSections {
		fmt.Fprintf(&page, "\n## %s\n\n%s\n\n| Key and variable | Default | Reload | Description |\n|---|---|:-:|---|\n%s",
			section.title, strings.Replace(section.about, "webhook_hosts", "`webhook_hosts`", 1), rows[section.table])
		delete(rows, section.table)
	}
	for table := range rows {
		t.Errorf("add the table %q to settingsSections", table)
	}
	if *update {
		if err := os.WriteFile(settingsPage, []byte(page.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if written, err := os.ReadFile(settingsPage); err != nil || string(written) != page.String() {
		t.Errorf("%s is stale (%v): run go test ./cmd/rondo/server -run TestSettingsPage -update", settingsPage, err)
	}
}
