package server

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/pflag"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/auth/openid"
)

// A setting is one key of the configuration under its three names: in the file
// (http.listen), in the environment (RONDO_HTTP_LISTEN), as a flag
// (--http-listen).
type setting struct {
	key   string
	usage string
	set   func(c *Config, value string) error
	get   func(c *Config) any
}

func stringSetting(key, usage string, field func(*Config) *string) setting {
	return setting{key, usage, func(c *Config, v string) error {
		*field(c) = v
		return nil
	}, func(c *Config) any { return *field(c) }}
}

func boolSetting(key, usage string, field func(*Config) *bool) setting {
	return setting{key, usage, func(c *Config, v string) error {
		on, err := strconv.ParseBool(v)
		if err != nil {
			return fmt.Errorf("%q is not true or false", v)
		}
		*field(c) = on
		return nil
	}, func(c *Config) any { return *field(c) }}
}

func intSetting(key, usage string, field func(*Config) *int) setting {
	return setting{key, usage, func(c *Config, v string) error {
		n, err := parseIntSetting(key, v)
		if err != nil {
			return err
		}
		*field(c) = n
		return nil
	}, func(c *Config) any { return *field(c) }}
}

var settings = slices.Concat([]setting{
	stringSetting("node_id", "permanent name of this node; auto takes it from the cluster certificate or generates one, and stores it in the data directory", func(c *Config) *string { return &c.NodeID }),
	stringSetting("data_dir", "data directory of this node", func(c *Config) *string { return &c.DataDir }),
	stringSetting("log_level", "log level: trace, debug, info, warn or error", func(c *Config) *string { return &c.LogLevel }),
	stringSetting("log_format", "log format: text or json", func(c *Config) *string { return &c.LogFormat }),
	stringSetting("zone", "availability zone of this node", func(c *Config) *string { return &c.Zone }),
	stringSetting("region", "region of this node", func(c *Config) *string { return &c.Region }),
	boolSetting("read_replica", "run as a read replica: never vote, serve reads, and forward writes to the leader", func(c *Config) *bool { return &c.ReadReplica }),
	stringSetting("http.listen", "listen address of the HTTP API", func(c *Config) *string { return &c.HTTP.Listen }),
	stringSetting("http.advertise", "address of the HTTP API to advertise to others; default: http.listen", func(c *Config) *string { return &c.HTTP.Advertise }),
	intSetting("http.event_heartbeat_seconds", "heartbeat interval of event streams", func(c *Config) *int { return &c.HTTP.EventHeartbeatSeconds }),
	intSetting("http.max_event_streams", "maximum number of concurrent event streams, at most 4096", func(c *Config) *int { return &c.HTTP.MaxEventStreams }),
	intSetting("http.max_connections", "maximum number of client connections; 25% more are accepted for one request or told to retry", func(c *Config) *int { return &c.HTTP.MaxConnections }),
	intSetting("http.calls_per_second", "rate limit on this node, in requests per second per token (per address without a token); 0 disables it", func(c *Config) *int { return &c.HTTP.CallsPerSecond }),
	intSetting("http.calls_burst", "burst size of the rate limit; 0 means http.calls_per_second", func(c *Config) *int { return &c.HTTP.CallsBurst }),
	{"http.trusted_proxies", "reverse proxies and load balancers whose Forwarded and X-Forwarded-For headers are trusted: comma-separated " +
		"addresses or prefixes, such as 10.1.0.0/16", func(c *Config, v string) error {
		c.HTTP.TrustedProxies = splitList(v)
		return nil
	}, func(c *Config) any { return c.HTTP.TrustedProxies }},
	{"http.allowed_hosts", "host names, comma-separated, that this node serves without access control, besides its own names and IP addresses", func(c *Config, v string) error {
		c.HTTP.AllowedHosts = splitList(v)
		return nil
	}, func(c *Config) any { return c.HTTP.AllowedHosts }},
	stringSetting("http.path_prefix", "also serve the API and console under this path, such as /rondo, for a proxy that does not strip it", func(c *Config) *string { return &c.HTTP.PathPrefix }),
	stringSetting("http.tls_cert", "TLS certificate of the API (PEM file); enables HTTPS; reloaded when the file changes", func(c *Config) *string { return &c.HTTP.Cert }),
	stringSetting("http.tls_key", "private key of http.tls_cert", func(c *Config) *string { return &c.HTTP.Key }),
	stringSetting("http.tls_client_ca", "CA certificates (PEM file) for mTLS: clients must present a certificate signed by one of them", func(c *Config) *string { return &c.HTTP.ClientCA }),
	stringSetting("http.tls", "with http.tls_cert: required, or optional to also serve plain HTTP while clients migrate", func(c *Config) *string { return &c.HTTP.TLS }),
	stringSetting("cluster.listen", "listen address of the cluster port", func(c *Config) *string { return &c.Cluster.Listen }),
	stringSetting("cluster.advertise", "address of the cluster port to advertise to other nodes; default: cluster.listen", func(c *Config) *string { return &c.Cluster.Advertise }),
	intSetting("cluster.bootstrap_expect", "number of nodes to wait for before bootstrapping a new cluster", func(c *Config) *int { return &c.Cluster.BootstrapExpect }),
	{"cluster.initial_voters", "all nodes of a new cluster; in the file, one [[cluster.initial_voters]] table with id and address " +
		"for each; as a flag or variable, n1=HOST:PORT,n2=HOST:PORT", setVoters, func(c *Config) any { return c.Cluster.InitialVoters }},
	boolSetting("cluster.bootstrap_with_quorum", "bootstrap once a quorum of cluster.initial_voters is running, instead of all; remove it after the first start", func(c *Config) *bool { return &c.Cluster.BootstrapWithQuorum }),
	boolSetting("cluster.bootstrap_access_control", "start a new cluster with access control on; the package sets it",
		func(c *Config) *bool { return &c.Cluster.BootstrapAccessControl }),
	boolSetting("cluster.wait_before_stop", "when asked to stop, keep running until the other voters are healthy; the Helm chart sets it",
		func(c *Config) *bool { return &c.Cluster.WaitBeforeStop }),
	intSetting("cluster.max_voters", "maximum number of voters; 0 means five, or as many as already vote",
		func(c *Config) *int { return &c.Cluster.MaxVoters }),
	intSetting("cluster.stable_ms", "how long a new node must be healthy before it becomes a voter", func(c *Config) *int { return &c.Cluster.StableMs }),
	intSetting("cluster.remove_dead_after_hours", "remove a node that has been unreachable for this many hours; 0 means never", func(c *Config) *int { return &c.Cluster.RemoveDeadAfterHours }),
	stringSetting("cluster.finish_upgrade", "when to finish a rolling upgrade, which rules out a downgrade: after_a_day or by_hand (rondo cluster finish-upgrade)", func(c *Config) *string { return &c.Cluster.FinishUpgrade }),
	intSetting("cluster.max_leap_days", "advance cluster time by more than this many days at once only after rondo cluster accept-time; 0 means no limit", func(c *Config) *int { return &c.Cluster.MaxLeapDays }),
	stringSetting("cluster.tls", "mTLS between nodes: off, optional (also accept plaintext) or required", func(c *Config) *string { return &c.Cluster.TLS }),
	stringSetting("cluster.tls_cert", "certificate of this node (PEM file); one of its names must be node_id; reloaded when the file changes", func(c *Config) *string { return &c.Cluster.Cert }),
	stringSetting("cluster.tls_key", "private key of cluster.tls_cert", func(c *Config) *string { return &c.Cluster.Key }),
	stringSetting("cluster.tls_ca", "CA certificates (PEM file) that sign node certificates", func(c *Config) *string { return &c.Cluster.CA }),
	stringSetting("cluster.tls_ca_key", "private key of a CA in cluster.tls_ca (PEM file); the node then renews cluster.tls_cert itself and serves rondo join", func(c *Config) *string { return &c.Cluster.CAKey }),
	stringSetting("gossip.listen", "listen address for gossip; empty disables gossip", func(c *Config) *string { return &c.Gossip.Listen }),
	stringSetting("gossip.advertise", "gossip address to advertise to other nodes; default: gossip.listen", func(c *Config) *string { return &c.Gossip.Advertise }),
	{"gossip.join", "gossip addresses of some other nodes, comma-separated", func(c *Config, v string) error {
		c.Gossip.Join = splitList(v)
		return nil
	}, func(c *Config) any { return c.Gossip.Join }},
	stringSetting("gossip.label", "gossip label; nodes with a different label are ignored", func(c *Config) *string { return &c.Gossip.Label }),
	stringSetting("gossip.secret_key", "gossip encryption key: 16, 24 or 32 bytes in base64", func(c *Config) *string { return &c.Gossip.SecretKey }),
	{"gossip.accept_keys", "additional gossip keys to accept during key rotation, comma-separated", func(c *Config, v string) error {
		c.Gossip.AcceptKeys = splitList(v)
		return nil
	}, func(c *Config) any { return c.Gossip.AcceptKeys }},
	stringSetting("gossip.encrypt", "with gossip.secret_key: required, or optional to also accept unencrypted gossip", func(c *Config) *string { return &c.Gossip.Encrypt }),
	intSetting("raft.heartbeat_ms", "heartbeat timeout: how long a follower waits for the leader before starting an election", func(c *Config) *int { return &c.Raft.HeartbeatMs }),
	intSetting("raft.election_ms", "election timeout: how long a candidate waits for votes", func(c *Config) *int { return &c.Raft.ElectionMs }),
	intSetting("raft.lease_ms", "leader lease: how long a leader continues without a quorum before stepping down", func(c *Config) *int { return &c.Raft.LeaseMs }),
	intSetting("raft.commit_ms", "interval at which an idle leader sends the commit index to followers", func(c *Config) *int { return &c.Raft.CommitMs }),
	intSetting("raft.snapshot_commands", "take a snapshot and compact the log after this many commands", func(c *Config) *int { return &c.Raft.SnapshotCommands }),
	intSetting("raft.snapshot_mib", "take a snapshot and compact the log after this many MiB of log", func(c *Config) *int { return &c.Raft.SnapshotMiB }),
	intSetting("raft.purge_days", "purge erased and expired data from this node's disk within this many days, 1 to 365", func(c *Config) *int { return &c.Raft.PurgeDays }),
	intSetting("disk.soft_free_mib", "reject new work when free disk space falls below this many MiB", func(c *Config) *int { return &c.Disk.SoftFreeMiB }),
	intSetting("disk.soft_free_percent", "disk.soft_free_mib as a percentage of the volume; the smaller of the two applies", func(c *Config) *int { return &c.Disk.SoftFreePercent }),
	intSetting("disk.reserve_mib", "disk space to reserve and release when the volume is nearly full; 0 disables the reserve", func(c *Config) *int { return &c.Disk.ReserveMiB }),
	{"webhook_hosts", "allowlist for outgoing requests, besides the hosts that admins allow, " +
		"comma-separated: HOST, HOST:PORT or *.DOMAIN", func(c *Config, v string) error {
		c.WebhookHosts = splitList(v)
		return nil
	}, func(c *Config) any { return c.WebhookHosts }},
	stringSetting("admin_hosts",
		"whether admins can allow public hosts for the whole cluster: on, off, or auto, which is on in a new cluster",
		func(c *Config) *string { return &c.AdminHosts }),
	stringSetting("webhook_secret", "secret that signs the webhook requests of rules: whsec_ followed by 24 to 64 bytes in base64", func(c *Config) *string { return &c.WebhookSecret }),
	stringSetting("oidc.issuer", "OpenID Connect issuer URL for single sign-on (SSO); empty disables SSO", func(c *Config) *string { return &c.OIDC.Issuer }),
	stringSetting("oidc.client_id", "client id registered with the identity provider", func(c *Config) *string { return &c.OIDC.ClientID }),
	stringSetting("oidc.client_secret_file", "file that contains the OpenID Connect client secret", func(c *Config) *string { return &c.OIDC.ClientSecretFile }),
	stringSetting("oidc.redirect_url", "the redirect URI; default: the cluster's public URL, followed by "+openid.CallbackPath,
		func(c *Config) *string { return &c.OIDC.RedirectURL }),
	{"oidc.scopes", "scopes to request in addition to openid, profile and email, comma-separated, such as groups", func(c *Config, v string) error {
		c.OIDC.Scopes = splitList(v)
		return nil
	}, func(c *Config) any { return c.OIDC.Scopes }},
	stringSetting("oidc.relink_before", "date (in UTC) or timestamp of a change of provider: "+
		"agents linked to an account before it are linked again by e-mail address", func(c *Config) *string { return &c.OIDC.RelinkBefore }),
	stringSetting("oidc.role_claim", "claim that determines the role, such as groups or realm_access.roles; if empty, agents keep their Rondo roles", func(c *Config) *string { return &c.OIDC.RoleClaim }),
	{"oidc.roles", "role mapping, comma-separated: GROUP=agent, supervisor or admin", func(c *Config, v string) error {
		c.OIDC.Roles = splitRoles(v)
		return nil
	}, func(c *Config) any { return c.OIDC.Roles }},
	boolSetting("oidc.create_agents", "create an agent when an unknown user first signs in", func(c *Config) *bool { return &c.OIDC.CreateAgents }),
	{"oidc.domains", "e-mail domains whose addresses the issuer assigns, comma-separated; they need no verification, and limit create_agents",
		func(c *Config, v string) error {
			c.OIDC.Domains = splitList(v)
			return nil
		}, func(c *Config) any { return c.OIDC.Domains }},
	stringSetting("oidc.enforce", "require a mapped group or a domain, limit sessions to a day, and disable employees' passwords: on or off; "+
		"empty or auto means on in a new cluster", func(c *Config) *string { return &c.OIDC.Enforce }),
	intSetting("audit.keep_days", "retention of audit log files in days; 0 keeps them indefinitely", func(c *Config) *int { return &c.Audit.KeepDays }),
	stringSetting("audit.archive_dir", "directory to copy audit log files to before deleting them; empty disables archiving", func(c *Config) *string { return &c.Audit.ArchiveDir }),
	boolSetting("insecure_listen", "allow listening beyond loopback; see rondo tls and rondo access", func(c *Config) *bool { return &c.InsecureListen }),
	stringSetting("time_zone_dir", "time zone directory with a tzdata.zi, such as /usr/share/zoneinfo; used if newer than the binary's",
		func(c *Config) *string { return &c.TimeZoneDir }),
}, proxySettings, backupSettings, publicSettings, floatingSettings)

func setVoters(c *Config, v string) error {
	c.Cluster.InitialVoters = nil
	for _, part := range splitList(v) {
		id, address, ok := strings.Cut(part, "=")
		if !ok {
			return fmt.Errorf("%q is not of the form n1=127.0.0.1:4601", part)
		}
		c.Cluster.InitialVoters = append(c.Cluster.InitialVoters, VoterConfig{id, address})
	}
	return nil
}

func splitList(v string) []string {
	return strings.FieldsFunc(v, func(r rune) bool { return r == ',' || r == ' ' })
}

func (s setting) flagName() string { return strings.NewReplacer(".", "-", "_", "-").Replace(s.key) }

func (s setting) envName() string {
	return "RONDO_" + strings.ToUpper(strings.ReplaceAll(s.key, ".", "_"))
}

// AddFlags adds a flag for every setting. Defaults appear only in the help text, because a flag that
// is not given must not override the file or the environment.
func AddFlags(f *pflag.FlagSet) {
	defaults := Defaults()
	for _, s := range settings {
		usage := fmt.Sprintf("%s (%s)", s.usage, s.envName())
		if value := s.displayValue(&defaults); value != "" && value != "false" {
			usage += fmt.Sprintf(" (default %s)", value)
		}
		if s.key == "insecure_listen" || s.key == "read_replica" || s.key == "cluster.bootstrap_with_quorum" ||
			s.key == "cluster.wait_before_stop" {
			f.Bool(s.flagName(), false, usage)
			continue
		}
		f.String(s.flagName(), "", usage)
		if isDurationSetting(s.key) {
			cli.SetFlagType(f.Lookup(s.flagName()), cli.DurationType)
		}
	}
}

// Load builds and validates a node's configuration from, in increasing precedence, the defaults,
// the file (if any), the environment and the flags.
func Load(file string, environ []string, flags *pflag.FlagSet) (Config, error) {
	c, err := ConfigSource{file, environ, flags}.read()
	if err != nil {
		return c, err
	}
	return c, addErrorLocations(c.Validate(), file, environ, flags)
}

// read returns the configuration without validating it.
func (s ConfigSource) read() (Config, error) {
	c := Defaults()
	if s.File != "" {
		if err := c.LoadFile(s.File); err != nil {
			return c, err
		}
	}
	var errs []error
	for _, one := range settings {
		for _, pair := range s.Environ {
			name, value, _ := strings.Cut(pair, "=")
			if name != one.envName() {
				continue
			}
			if err := one.set(&c, value); err != nil {
				errs = append(errs, fmt.Errorf("%s: %w", name, err))
			}
		}
		if f := s.Flags.Lookup(one.flagName()); f != nil && f.Changed {
			if err := one.set(&c, f.Value.String()); err != nil {
				errs = append(errs, fmt.Errorf("--%s: %w", one.flagName(), err))
			}
		}
	}
	c.useCurrentAddress()
	return c, errors.Join(errs...)
}

// LoadConfigForOfflineCommand is Load for offline commands that work on a stopped node's data directory. It also
// resolves node_id = "auto".
func LoadConfigForOfflineCommand(file string, environ []string, flags *pflag.FlagSet) (Config, error) {
	c, err := Load(file, environ, flags)
	if err != nil {
		return c, err
	}
	return c, c.resolveNodeID()
}
