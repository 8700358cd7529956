package server

import (
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/pelletier/go-toml/v2"
	"github.com/spf13/pflag"
)

// samples has three mutually compatible values for every setting: for the file, an environment variable and
// a flag.
var samples = map[string][3]string{
	"node_id":                         {"n1", "n2", "n3"},
	"data_dir":                        {"/a", "/b", "/c"},
	"log_level":                       {"debug", "warn", "error"},
	"log_format":                      {"json", "text", "json"},
	"webhook_hosts":                   {"a.example.com", "b.example.com:8443", "*.example.com"},
	"webhook_proxy":                   {"on", "off", "auto"},
	"proxy_blocks_private":            {"true", "false", "true"},
	"time_zone_dir":                   {"/a", "/b", "/c"},
	"admin_hosts":                     {"on", "off", "auto"},
	"webhook_secret":                  {"whsec_" + strings.Repeat("A", 32), "whsec_" + strings.Repeat("B", 32), "whsec_" + strings.Repeat("C", 32)},
	"read_replica":                    {"true", "false", "true"},
	"zone":                            {"z1", "z2", "z3"},
	"region":                          {"r1", "r2", "r3"},
	"http.listen":                     {"127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"},
	"http.advertise":                  {"a:1", "b:2", "c:3"},
	"cluster.listen":                  {"127.0.0.1:4", "127.0.0.1:5", "127.0.0.1:6"},
	"cluster.advertise":               {"a:4", "b:5", "c:6"},
	"cluster.max_leap_days":           {"1", "2", "30"},
	"cluster.bootstrap_expect":        {"1", "3", "5"},
	"cluster.wait_before_stop":        {"true", "false", "true"},
	"cluster.bootstrap_with_quorum":   {"true", "false", "true"},
	"cluster.initial_voters":          {"n1=a:1", "n1=a:2,n2=b:2", "n1=a:3,n2=b:3,n3=c:3"},
	"gossip.listen":                   {"127.0.0.1:7", "127.0.0.1:8", "127.0.0.1:9"},
	"gossip.advertise":                {"a:7", "b:8", "c:9"},
	"gossip.join":                     {"a:1", "a:1,b:1", "a:1,b:1,c:1"},
	"gossip.label":                    {"l1", "l2", "l3"},
	"gossip.secret_key":               {"AAAAAAAAAAAAAAAAAAAAAA==", "AQAAAAAAAAAAAAAAAAAAAA==", "AgAAAAAAAAAAAAAAAAAAAA=="},
	"gossip.accept_keys":              {"AAAAAAAAAAAAAAAAAAAAAA==", "AQAAAAAAAAAAAAAAAAAAAA==", "AgAAAAAAAAAAAAAAAAAAAA=="},
	"gossip.encrypt":                  {"optional", "required", "optional"},
	"http.tls":                        {"optional", "required", "optional"},
	"http.tls_cert":                   {"/a.crt", "/b.crt", "/c.crt"},
	"http.tls_key":                    {"/a.key", "/b.key", "/c.key"},
	"http.tls_client_ca":              {"/a.crt", "/b.crt", "/c.crt"},
	"cluster.tls":                     {"optional", "required", "optional"},
	"cluster.tls_cert":                {"/a.crt", "/b.crt", "/c.crt"},
	"cluster.tls_key":                 {"/a.key", "/b.key", "/c.key"},
	"cluster.tls_ca_key":              {"/a.key", "/b.key", "/c.key"},
	"cluster.tls_ca":                  {"/a.crt", "/b.crt", "/c.crt"},
	"raft.heartbeat_ms":               {"301", "302", "303"},
	"raft.election_ms":                {"401", "402", "403"},
	"raft.lease_ms":                   {"101", "102", "103"},
	"raft.commit_ms":                  {"51", "52", "53"},
	"raft.snapshot_commands":          {"61", "62", "63"},
	"raft.snapshot_mib":               {"71", "72", "73"},
	"raft.purge_days":                 {"2", "3", "4"},
	"http.max_event_streams":          {"11", "12", "13"},
	"http.max_connections":            {"31", "32", "33"},
	"http.calls_per_second":           {"41", "42", "43"},
	"http.calls_burst":                {"51", "52", "53"},
	"http.trusted_proxies":            {"10.0.0.1", "10.1.0.0/16", "2001:db8::/32"},
	"http.path_prefix":                {"/a", "/b", "/c/d"},
	"http.allowed_hosts":              {"a.example", "b.example", "c.example:8080"},
	"http.event_heartbeat_seconds":    {"21", "22", "23"},
	"oidc.issuer":                     {"https://a.example", "https://b.example", "https://c.example"},
	"oidc.client_id":                  {"a", "b", "c"},
	"oidc.client_secret_file":         {"/a", "/b", "/c"},
	"oidc.redirect_url":               {"https://a.example/v1/sign-in/openid/callback", "https://b.example/v1/sign-in/openid/callback", "https://c.example/v1/sign-in/openid/callback"},
	"oidc.scopes":                     {"a", "b", "c"},
	"oidc.relink_before":              {"2027-01-01T00:00:00Z", "2027-02-01T00:00:00Z", "2027-03-01T00:00:00Z"},
	"oidc.role_claim":                 {"a", "b", "c"},
	"oidc.roles":                      {"a=agent", "b=supervisor", "c=admin"},
	"oidc.domains":                    {"a.example", "b.example", "c.example"},
	"oidc.enforce":                    {"on", "off", "auto"},
	"oidc.create_agents":              {"true", "false", "true"},
	"audit.keep_days":                 {"1", "2", "3"},
	"audit.archive_dir":               {"/a", "/b", "/c"},
	"insecure_listen":                 {"true", "false", "true"},
	"public.listen":                   {":1", ":2", ":3"},
	"public.redirect_listen":          {":1", ":2", ":3"},
	"public.tls_cert":                 {"a", "b", "c"},
	"public.tls_key":                  {"a", "b", "c"},
	"public.acme_directory":           {"a", "b", "c"},
	"public.acme_ca":                  {"a", "b", "c"},
	"public.acme_email":               {"a", "b", "c"},
	"public.local_proxy":              {"true", "false", "true"},
	"public.acme_accept_terms":        {"true", "false", "true"},
	"public.floating_address":         {"a", "b", "c"},
	"public.keepalived_dir":           {"a", "b", "c"},
	"follow_address":                  {"true", "false", "true"},
	"problems.notify_after_seconds":   {"1", "2", "3"},
	"backup.to":                       {"/backups/a", "/backups/b", "/backups/c"},
	"backup.every_hours":              {"1", "2", "3"},
	"backup.every_minutes":            {"5", "10", "15"},
	"backup.keep_hourly":              {"1", "2", "3"},
	"backup.keep_last":                {"11", "12", "13"},
	"backup.keep_daily":               {"21", "22", "23"},
	"backup.keep_weekly":              {"31", "32", "33"},
	"backup.recipients":               {recipientsForTests[0], recipientsForTests[1], recipientsForTests[2]},
	"backup.s3_endpoint":              {"https://a.example", "https://b.example", "https://c.example"},
	"backup.s3_region":                {"a", "b", "c"},
	"backup.s3_path_style":            {"true", "false", "true"},
	"backup.s3_role":                  {"true", "false", "true"},
	"backup.s3_role_endpoint":         {"http://127.0.0.1:1", "http://127.0.0.1:2", "http://127.0.0.1:3"},
	"backup.s3_encryption":            {"AES256", "aws:kms", "AES256"},
	"backup.s3_kms_key":               {"a", "b", "c"},
	"backup.s3_access_key":            {"a", "b", "c"},
	"backup.s3_secret_key":            {"a", "b", "c"},
	"backup.s3_credentials_file":      {"/a", "/b", "/c"},
	"disk.soft_free_mib":              {"601", "602", "603"},
	"disk.soft_free_percent":          {"7", "8", "9"},
	"disk.reserve_mib":                {"11", "12", "13"},
	"cluster.max_voters":              {"1", "3", "7"},
	"cluster.finish_upgrade":          {"by_hand", "after_a_day", "by_hand"},
	"cluster.stable_ms":               {"1", "2", "3"},
	"cluster.remove_dead_after_hours": {"24", "48", "72"},

	"cluster.bootstrap_access_control": {"true", "false", "true"},
}

// settingAsTOML writes one setting as TOML.
func settingAsTOML(key, value string) string {
	table, name, below := strings.Cut(key, ".")
	if !below {
		table, name = "", key
	}
	switch {
	case key == "cluster.initial_voters":
		id, address, _ := strings.Cut(value, "=")
		return "[[cluster.initial_voters]]\nid = '" + id + "'\naddress = '" + address + "'\n"
	case key == "oidc.domains", key == "gossip.join", key == "gossip.accept_keys", key == "webhook_hosts", key == "http.trusted_proxies",
		key == "http.allowed_hosts", key == "oidc.roles", key == "oidc.scopes", key == "backup.to", key == "backup.recipients":
		value = "['" + value + "']"
	case key == "public.local_proxy", key == "public.acme_accept_terms", key == "follow_address", key == "problems.notify_after_seconds":
	case key == "proxy_blocks_private", key == "cluster.wait_before_stop":
	case key == "http.max_connections", key == "insecure_listen" || key == "read_replica" || key == "backup.s3_path_style" || key == "backup.s3_role" || key == "oidc.create_agents" || strings.HasPrefix(key, "cluster.bootstrap_") || table == "raft" || table == "disk" || numericSettings[key],
		strings.HasPrefix(key, "http.calls_"), key == "cluster.max_leap_days", key == "http.max_event_streams", key == "http.event_heartbeat_seconds":
	default:
		value = "'" + value + "'"
	}
	if below {
		return "[" + table + "]\n" + name + " = " + value + "\n"
	}
	return name + " = " + value + "\n"
}

var numericSettings = map[string]bool{"cluster.max_voters": true, "cluster.stable_ms": true, "cluster.remove_dead_after_hours": true, "audit.keep_days": true,
	"backup.every_hours": true, "backup.every_minutes": true, "backup.keep_hourly": true, "backup.keep_last": true, "backup.keep_daily": true, "backup.keep_weekly": true}

func writeConfigFile(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "rondo.toml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func flagSet(t *testing.T, args ...string) *pflag.FlagSet {
	t.Helper()
	f := pflag.NewFlagSet("server", pflag.ContinueOnError)
	AddFlags(f)
	if err := f.Parse(args); err != nil {
		t.Fatal(err)
	}
	return f
}

// twoValuedSettings are the settings that have two values, so that one of the samples is the default.
var twoValuedSettings = map[string]bool{
	"log_format": true, "insecure_listen": true, "read_replica": true, "cluster.bootstrap_with_quorum": true, "cluster.wait_before_stop": true,
	"backup.s3_path_style": true, "backup.s3_role": true, "oidc.create_agents": true, "cluster.finish_upgrade": true,
	"http.tls": true, "gossip.encrypt": true, "proxy_blocks_private": true,
	"public.local_proxy": true, "public.acme_accept_terms": true, "follow_address": true, "cluster.bootstrap_access_control": true,
}

// configWith returns the default configuration with one setting changed.
func configWith(t *testing.T, s setting, value string) Config {
	t.Helper()
	c := Defaults()
	if err := s.set(&c, value); err != nil {
		t.Fatal(err)
	}
	return c
}

// TestPrecedence checks that a flag overrides a variable, which overrides the file, for every setting.
func TestPrecedence(t *testing.T) {
	for _, s := range settings {
		t.Run(s.key, func(t *testing.T) {
			values, ok := samples[s.key]
			if !ok {
				t.Fatal("there are no samples of it: add three values that can be told apart")
			}
			if def := Defaults(); reflect.DeepEqual(configWith(t, s, values[0]), def) || !twoValuedSettings[s.key] && reflect.DeepEqual(configWith(t, s, values[1]), def) {
				t.Fatal("a sample is the default, so it proves nothing")
			}
			file := writeConfigFile(t, settingAsTOML(s.key, values[0]))
			environ := []string{"PATH=/bin", s.envName() + "=" + values[1], s.envName() + "_MORE=x"}
			flag := "--" + s.flagName() + "=" + values[2]
			for _, c := range []struct {
				file    string
				environ []string
				args    []string
				want    string
			}{
				{file, nil, nil, values[0]},
				{file, environ, nil, values[1]},
				{file, environ, []string{flag}, values[2]},
				{file, nil, []string{flag}, values[2]},
				{"", environ, nil, values[1]},
				{"", environ, []string{flag}, values[2]},
				{"", nil, []string{flag}, values[2]},
			} {
				got, _ := Load(c.file, c.environ, flagSet(t, c.args...)) // one setting alone does not pass Validate
				if want := configWith(t, s, c.want); !reflect.DeepEqual(got, want) {
					t.Errorf("file %v, variable %v, flag %v: %+v\nwant %+v", c.file != "", c.environ != nil, c.args != nil, got, want)
				}
			}
		})
	}
	if len(samples) != len(settings) {
		t.Errorf("%d settings have samples, there are %d", len(samples), len(settings))
	}
}

// TestSettingsCoverConfig checks that every field of Config is a setting, so that none can be set only in
// the file.
func TestSettingsCoverConfig(t *testing.T) {
	var keys []string
	var walk func(prefix string, typ reflect.Type)
	walk = func(prefix string, typ reflect.Type) {
		for i := range typ.NumField() {
			field := typ.Field(i)
			key := prefix + field.Tag.Get("toml")
			if field.Anonymous {
				walk(prefix, field.Type)
			} else if field.Type.Kind() == reflect.Struct {
				walk(key+".", field.Type)
			} else {
				keys = append(keys, key)
			}
		}
	}
	walk("", reflect.TypeFor[Config]())
	var have []string
	for _, s := range settings {
		have = append(have, s.key)
	}
	slices.Sort(keys)
	slices.Sort(have)
	if !slices.Equal(keys, have) {
		t.Errorf("the file knows %v\nsettings are %v", keys, have)
	}
}

func TestUnsetFlagsKeepFileValues(t *testing.T) {
	got, err := Load("", nil, flagSet(t))
	if want := Defaults(); !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, want the defaults", got)
	}
	if err == nil || !strings.Contains(err.Error(), "node_id is required") {
		t.Errorf("error %v, want what is needed", err)
	}
}

// TestEmptyEnvVariableOverridesFile checks that a variable set to "" counts as set and clears the file's value.
func TestEmptyEnvVariableOverridesFile(t *testing.T) {
	file := writeConfigFile(t, "node_id = 'n1'\ndata_dir = '/a'\nzone = 'z'\n[gossip]\njoin = ['a:1']\n")
	got, err := Load(file, []string{"RONDO_ZONE=", "RONDO_GOSSIP_JOIN="}, flagSet(t))
	if err != nil || got.Zone != "" || len(got.Gossip.Join) != 0 {
		t.Errorf("zone %q, join %v (%v), want neither", got.Zone, got.Gossip.Join, err)
	}
}

func TestConfigFileErrors(t *testing.T) {
	for _, c := range []struct{ text, want string }{
		{"node_id = 'n1'\nnode_idd = 'n2'\n", `rondo.toml:2:1: unknown key "node_idd"`},
		{"[http]\nlisten = '127.0.0.1:1'\nport = 5\n[raft]\nfast = true\n", "rondo.toml:3:1: unknown key \"http.port\"; rondo server --help lists all settings\n"},
		{"[http]\nport = 5\n[raft]\nfast = true\n", `rondo.toml:4:1: unknown key "raft.fast"`},
		{"[htp]\nlisten = '127.0.0.1:1'\n", `unknown key "htp`},
		{"\n\nnode_id = 5\n", "rondo.toml:3:11: node_id: expected a quoted string, got a TOML integer"},
		{"[cluster]\nbootstrap_expect = 'three'\n", "rondo.toml:2:20: cluster.bootstrap_expect: expected an integer, got a TOML string"},
		{"insecure_listen = 'yes'\n", "insecure_listen: expected true or false, got a TOML string"},
		{"[gossip]\njoin = 'a:1'\n", "rondo.toml:2:8: gossip.join: expected an array, got a TOML string"},
		{"cluster = 5\n", "cluster: expected a table, got a TOML integer"},
		{"node_id = 2026-11-21\n", "node_id: expected a quoted string, got a TOML local date"},
		{"node_id = 'n1'\nnode_id = 'n2'\n", "rondo.toml:2:1: node_id: key node_id is already defined"},
		{"node_id = \n", "rondo.toml:1:11: "},
		{"[[cluster.initial_voters]]\nid = 'n1'\nadress = 'a:1'\n", `rondo.toml:3:1: unknown key "cluster.initial_voters.adress"`},
	} {
		_, err := Load(writeConfigFile(t, c.text), nil, flagSet(t))
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q: error %v\nwant %s", c.text, err, c.want)
		}
	}
	missing := filepath.Join(t.TempDir(), "none.toml")
	if _, err := Load(missing, nil, flagSet(t)); err == nil || !strings.Contains(err.Error(), missing) {
		t.Errorf("error %v, want one that names the file", err)
	}
}

func TestConfigValueErrors(t *testing.T) {
	_, err := Load("", []string{"RONDO_RAFT_LEASE_MS=soon", "RONDO_INSECURE_LISTEN=maybe"},
		flagSet(t, "--cluster-bootstrap-expect", "three", "--cluster-initial-voters", "n1"))
	for _, want := range []string{
		`RONDO_RAFT_LEASE_MS: "soon" is invalid: use a duration such as 300ms`, `RONDO_INSECURE_LISTEN: "maybe" is not true or false`,
		`--cluster-bootstrap-expect: "three" is not an integer`, `--cluster-initial-voters: "n1" is not of the form n1=127.0.0.1:4601`,
	} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error %v\nwant all of them, also: %s", err, want)
		}
	}
}

// validConfig returns a configuration that passes Validate.
func validConfig() Config {
	c := Defaults()
	c.NodeID, c.DataDir = "n1", "/var/lib/rondo"
	c.Gossip.Listen = "127.0.0.1:4602"
	return c
}

func TestConfigValidation(t *testing.T) {
	c := validConfig()
	if err := c.Validate(); err != nil {
		t.Fatalf("a complete configuration does not pass: %v", err)
	}
	for _, k := range []struct {
		want   string // "" if valid
		change func(*Config)
	}{
		{"node_id is required: a permanent name", func(c *Config) { c.NodeID = "" }},
		{"data_dir is required: a directory", func(c *Config) { c.DataDir = "" }},
		{`log_format is "xml": use text or json`, func(c *Config) { c.LogFormat = "xml" }},
		{`log_level is "loud": use trace, debug, info, warn or error`, func(c *Config) { c.LogLevel = "loud" }},
		{`http.listen is "": the address must be host:port`, func(c *Config) { c.HTTP.Listen = "" }},
		{`cluster.listen is "127.0.0.1": the address must be host:port, such as 127.0.0.1:4600`, func(c *Config) { c.Cluster.Listen = "127.0.0.1" }},
		{`gossip.join is "n2:": the address must be host:port`, func(c *Config) { c.Gossip.Join = []string{"n3:1", "n2:"} }},
		{`http.advertise is "here": the address must be host:port`, func(c *Config) { c.HTTP.Advertise = "here" }},

		{`http.listen is "0.0.0.0:4600": the address is reachable from other machines`, func(c *Config) { c.HTTP.Listen = "0.0.0.0:4600" }},
		{`cluster.listen is ":4601": the address is reachable from other machines`, func(c *Config) { c.Cluster.Listen = ":4601" }},
		{`gossip.listen is "10.0.0.1:4602": the address is reachable from other machines`, func(c *Config) { c.Gossip.Listen = "10.0.0.1:4602" }},
		{"or set insecure_listen (--insecure-listen) on a trusted network", func(c *Config) { c.HTTP.Listen = "rondo.example:4600" }},
		{"", func(c *Config) { c.HTTP.Listen, c.InsecureListen = "10.0.0.1:4600", true }},
		{"", func(c *Config) { c.HTTP.Listen, c.Cluster.Listen = "[::1]:4600", "localhost:4601" }},
		{"", func(c *Config) { c.Gossip.Join, c.Cluster.Advertise = []string{"10.0.0.2:4602"}, "10.0.0.1:4601" }},

		{`cluster.listen is "0.0.0.0:4601", which other machines cannot connect to: set cluster.advertise`, func(c *Config) { c.Cluster.Listen, c.InsecureListen = "0.0.0.0:4601", true }},
		{`http.listen is ":4600", which other machines cannot connect to: set http.advertise`, func(c *Config) { c.HTTP.Listen, c.InsecureListen = ":4600", true }},
		{`cluster.advertise is "[::]:4601", which other machines cannot connect to`, func(c *Config) { c.Cluster.Advertise = "[::]:4601" }},
		{`gossip.advertise is "0.0.0.0:4602", which other machines cannot connect to: set gossip.advertise`, func(c *Config) { c.Gossip.Advertise = "0.0.0.0:4602" }},
		{"", func(c *Config) { c.Gossip.Listen, c.InsecureListen = "[::]:4602", true }},
		{"", func(c *Config) {
			c.Cluster.Listen, c.Cluster.Advertise, c.InsecureListen = "0.0.0.0:4601", "10.0.0.1:4601", true
		}},

		{"cluster.bootstrap_expect and cluster.initial_voters are both set: use one", func(c *Config) {
			c.Cluster.BootstrapExpect, c.Cluster.InitialVoters = 1, []VoterConfig{{"n1", "a:1"}}
		}},
		{"cluster.bootstrap_expect is -1: use the number of nodes", func(c *Config) { c.Cluster.BootstrapExpect = -1 }},
		{"cluster.bootstrap_expect requires gossip.listen and gossip.join", func(c *Config) { c.Cluster.BootstrapExpect, c.Gossip.Listen = 3, "" }},
		{`cluster.initial_voters lists "n1" twice`, func(c *Config) { c.Cluster.InitialVoters = []VoterConfig{{"n1", "a:1"}, {"n1", "b:1"}} }},
		{"cluster.initial_voters lists 16 nodes", func(c *Config) { c.Cluster.InitialVoters = make([]VoterConfig, 16) }},
		{"cluster.initial_voters, entry 2: an id and an address with a port are required", func(c *Config) { c.Cluster.InitialVoters = []VoterConfig{{"n1", "a:1"}, {"n2", ""}} }},
		{`cluster.initial_voters does not list this node, "n1"`, func(c *Config) { c.Cluster.InitialVoters = []VoterConfig{{"n2", "a:1"}} }},
		{"", func(c *Config) { c.Cluster.InitialVoters = []VoterConfig{{"n1", "a:1"}, {"n2", "b:1"}, {"n3", "c:1"}} }},

		{"raft.lease_ms (301) <= raft.heartbeat_ms (300)", func(c *Config) { c.Raft.LeaseMs = 301 }},
		{"raft.heartbeat_ms (300) <= raft.election_ms (299)", func(c *Config) { c.Raft.ElectionMs = 299 }},
		{"each must be at least 10", func(c *Config) { c.Raft.LeaseMs = 9 }},
		{"raft.commit_ms is 0: use 1 to 1000", func(c *Config) { c.Raft.CommitMs = 0 }},
		{"http.max_connections is 15: use 16 to", func(c *Config) { c.HTTP.MaxConnections = 15 }},
		{"http.calls_per_second is -1: use 1 to 1000000, or 0", func(c *Config) { c.HTTP.CallsPerSecond = -1 }},
		{"http.calls_burst is 1000001: use", func(c *Config) { c.HTTP.CallsPerSecond, c.HTTP.CallsBurst = 1, 1000001 }},
		{"http.calls_burst is 5, but it has no effect without http.calls_per_second", func(c *Config) { c.HTTP.CallsBurst = 5 }},
		{"", func(c *Config) { c.HTTP.CallsPerSecond = 5 }},
		{"raft.snapshot_commands is 0: use 1 to", func(c *Config) { c.Raft.SnapshotCommands = 0 }},
		{"raft.snapshot_mib is -1: use 1 to", func(c *Config) { c.Raft.SnapshotMiB = -1 }},
		{"raft.purge_days is 0: use 1 to 365", func(c *Config) { c.Raft.PurgeDays = 0 }},
		{"http.event_heartbeat_seconds is 0: use 1 to 3600", func(c *Config) { c.HTTP.EventHeartbeatSeconds = 0 }},
		{"http.max_event_streams is 4097: use 1 to 4096", func(c *Config) { c.HTTP.MaxEventStreams = 4097 }},
		{"audit.keep_days is -1: use 1 to 36500", func(c *Config) { c.Audit.KeepDays = -1 }},
		{`audit.archive_dir is "old": use an absolute path`, func(c *Config) { c.Audit.ArchiveDir = "old" }},
		{`audit.archive_dir is "/var/lib/rondo/audit/old", which is inside the audit log directory`, func(c *Config) { c.Audit.ArchiveDir = "/var/lib/rondo/audit/old" }},
		{"", func(c *Config) { c.Audit = AuditConfig{0, "/var/archive"} }},
		{"gossip.secret_key: the key must be 16, 24 or 32 random bytes in base64", func(c *Config) { c.Gossip.SecretKey = "hunter2" }},
		{"gossip.secret_key: the key must be", func(c *Config) { c.Gossip.SecretKey = "AAAA" }},
		{"", func(c *Config) { c.Gossip.SecretKey = samples["gossip.secret_key"][0] }},
	} {
		c := validConfig()
		k.change(&c)
		err := c.Validate()
		switch {
		case k.want == "" && err != nil:
			t.Errorf("%+v does not pass: %v", c, err)
		case k.want != "" && (err == nil || !strings.Contains(err.Error(), k.want)):
			t.Errorf("error %v\nwant: %s", err, k.want)
		}
	}
}

func TestCheckReportsAllErrors(t *testing.T) {
	c := Config{}
	err := c.Validate()
	for _, want := range []string{"node_id", "data_dir", "log_level", "http.listen", "cluster.listen", "raft.lease_ms", "raft.commit_ms"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error %v\nwant one that names %s", err, want)
		}
	}
}

// TestListensBeyondLoopback checks that the actual listen addresses count, not the permission to use them.
func TestListensBeyondLoopback(t *testing.T) {
	for _, k := range []struct {
		want   bool
		change func(*Config)
	}{
		{false, func(*Config) {}},
		{false, func(c *Config) { c.InsecureListen = true }},
		{false, func(c *Config) { c.Gossip.Join = []string{"10.0.0.1:4602"} }},
		{true, func(c *Config) { c.InsecureListen, c.HTTP.Listen = true, "10.0.0.1:4600" }},
		{true, func(c *Config) { c.InsecureListen, c.Gossip.Listen = true, "0.0.0.0:4602" }},
	} {
		c := validConfig()
		k.change(&c)
		if got := c.listensBeyondLoopback(); got != k.want {
			t.Errorf("%+v: beyond loopback %v, want %v", c, got, k.want)
		}
	}
}

// TestFileRoundTrip checks that a running node's settings, copied to a file, load again.
func TestFileRoundTrip(t *testing.T) {
	c := validConfig()
	c.Cluster.InitialVoters = []VoterConfig{{"n1", "127.0.0.1:4601"}, {"n2", "127.0.0.1:4611"}}
	text, err := toml.Marshal(c)
	if err != nil {
		t.Fatal(err)
	}
	got, err := Load(writeConfigFile(t, string(text)), nil, flagSet(t))
	if err != nil {
		t.Fatal(err)
	}
	// A nil list is written as an empty one, and read back as non-nil.
	got.Gossip.Join, got.Gossip.AcceptKeys, got.OIDC.Roles = nil, nil, nil
	got.Backup.To, got.Backup.Recipients, got.OIDC.Scopes, got.OIDC.Domains = nil, nil, nil, nil
	if got.WebhookHosts, got.HTTP.TrustedProxies, got.HTTP.AllowedHosts = nil, nil, nil; !reflect.DeepEqual(got, c) {
		t.Errorf("%+v\nwant %+v", got, c)
	}
}
