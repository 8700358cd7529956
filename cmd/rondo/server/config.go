package server

import (
	"bytes"
	"errors"
	"fmt"
	"net"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/pelletier/go-toml/v2"

	"github.com/rondohq/rondo/cluster"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/textfile"
	"github.com/rondohq/rondo/httpapi"
	"github.com/rondohq/rondo/httpapi/listener"
)

// A Config is the configuration of a node. The file, the environment and the flags set the same
// keys; settings.go lists them.
type Config struct {
	NodeID         string        `toml:"node_id"`
	DataDir        string        `toml:"data_dir"`
	LogLevel       string        `toml:"log_level"`
	InsecureListen bool          `toml:"insecure_listen"`
	HTTP           HTTPConfig    `toml:"http"`
	Cluster        ClusterConfig `toml:"cluster"`
	Gossip         GossipConfig  `toml:"gossip"`
	Raft           RaftConfig    `toml:"raft"`
	Disk           DiskConfig    `toml:"disk"`

	// The node's location and role.
	Zone   string `toml:"zone"`
	Region string `toml:"region"`

	ReadReplica bool `toml:"read_replica"` // never a voter

	TimeZoneDir string `toml:"time_zone_dir"` // see hours.UseZoneData

	LogFormat string `toml:"log_format"`
	WebhookConfig
	Audit    AuditConfig    `toml:"audit"`
	OIDC     OIDCConfig     `toml:"oidc"`
	Backup   BackupConfig   `toml:"backup"`
	Public   PublicConfig   `toml:"public"`
	Problems ProblemsConfig `toml:"problems"`

	FollowAddress bool `toml:"follow_address"` // see useCurrentAddress
}

// ProblemsConfig sets when admins are notified of a node's problem.
type ProblemsConfig struct {
	NotifyAfterSeconds int `toml:"notify_after_seconds"` // 0: never
}

// DiskConfig sets when the volume of data_dir counts as full.
type DiskConfig struct {
	SoftFreeMiB     int `toml:"soft_free_mib"`     // new work is rejected below this
	SoftFreePercent int `toml:"soft_free_percent"` // or below this, whichever is less
	ReserveMiB      int `toml:"reserve_mib"`       // reserved, and released when the volume is full
}

const (
	defaultEventStreams = 2048 // after a failover, one node may have to serve the consoles of a whole site
	maxEventStreams     = 4096
)

// HTTPConfig configures the API port.
type HTTPConfig struct {
	Listen    string `toml:"listen"`
	Advertise string `toml:"advertise"` // defaults to Listen

	EventHeartbeatSeconds int `toml:"event_heartbeat_seconds"` // see httpapi.EventOptions
	MaxEventStreams       int `toml:"max_event_streams"`

	MaxConnections int `toml:"max_connections"` // 25% more are served one request; see listener.Server

	TrustedProxies []string `toml:"trusted_proxies"` // addresses and prefixes; see listener.ParseProxies
	AllowedHosts   []string `toml:"allowed_hosts"`   // see httpapi.Hosts
	PathPrefix     string   `toml:"path_prefix"`     // see httpapi.Mount

	RateLimitConfig
	HTTPTLS
}

// ClusterConfig configures the cluster port, bootstrapping and membership.
type ClusterConfig struct {
	Listen    string `toml:"listen"`
	Advertise string `toml:"advertise"` // defaults to Listen

	MaxVoters            int `toml:"max_voters"`
	StableMs             int `toml:"stable_ms"`
	RemoveDeadAfterHours int `toml:"remove_dead_after_hours"` // 0: never

	WaitBeforeStop bool `toml:"wait_before_stop"`

	FinishUpgrade string `toml:"finish_upgrade"` // when the downgrade window closes
	MaxLeapDays   int    `toml:"max_leap_days"`  // 0: no limit

	// How a new cluster is created; see cluster.Bootstrap.
	InitialVoters       []VoterConfig `toml:"initial_voters"`
	BootstrapExpect     int           `toml:"bootstrap_expect"`
	BootstrapWithQuorum bool          `toml:"bootstrap_with_quorum"`

	BootstrapAccessControl bool `toml:"bootstrap_access_control"`

	ClusterTLS
}

// VoterConfig names a node of a new cluster.
type VoterConfig struct {
	ID      string `toml:"id"`
	Address string `toml:"address"`
}

// GossipConfig configures node discovery. An empty Listen disables gossip.
type GossipConfig struct {
	Listen    string   `toml:"listen"`
	Advertise string   `toml:"advertise"` // defaults to Listen
	Join      []string `toml:"join"`
	Label     string   `toml:"label"`

	GossipKeys
}

// RaftConfig sets Raft's timeouts and the snapshot policy.
type RaftConfig struct {
	HeartbeatMs int `toml:"heartbeat_ms"`
	ElectionMs  int `toml:"election_ms"`
	LeaseMs     int `toml:"lease_ms"`
	CommitMs    int `toml:"commit_ms"`

	SnapshotCommands int `toml:"snapshot_commands"` // see cluster.SnapshotPolicy
	SnapshotMiB      int `toml:"snapshot_mib"`
	PurgeDays        int `toml:"purge_days"`
}

// Defaults returns the default configuration.
func Defaults() Config {
	lan := cluster.LANTiming
	return Config{
		LogLevel: "info",
		HTTP: HTTPConfig{
			Listen:                "127.0.0.1:4600",
			EventHeartbeatSeconds: int(httpapi.DefaultHeartbeat.Seconds()), MaxEventStreams: defaultEventStreams,
			MaxConnections: listener.DefaultConnections, HTTPTLS: HTTPTLS{TLS: tlsRequired},
		},
		Cluster: ClusterConfig{
			Listen: "127.0.0.1:4601", StableMs: 10_000, MaxLeapDays: 3, FinishUpgrade: finishAfterADay, ClusterTLS: ClusterTLS{TLS: tlsOff},
		},
		Gossip:    GossipConfig{Label: "rondo", GossipKeys: GossipKeys{Encrypt: tlsRequired}},
		LogFormat: logText, Audit: AuditConfig{KeepDays: 365}, Backup: defaultBackups,

		WebhookConfig: WebhookConfig{AdminHosts: adminHostsAuto, ProxyConfig: ProxyConfig{WebhookProxy: switchAuto}},

		Problems: ProblemsConfig{NotifyAfterSeconds: 600},

		Disk: DiskConfig{SoftFreeMiB: 512, SoftFreePercent: 5, ReserveMiB: 64},
		Raft: RaftConfig{
			HeartbeatMs: int(lan.Heartbeat.Milliseconds()),
			ElectionMs:  int(lan.Election.Milliseconds()),
			LeaseMs:     int(lan.Lease.Milliseconds()),
			CommitMs:    int(lan.Commit.Milliseconds()),

			SnapshotCommands: cluster.DefaultSnapshotCommands, SnapshotMiB: cluster.DefaultSnapshotBytes >> 20, PurgeDays: cluster.DefaultPurgeDays,
		},
	}
}

// LoadFile applies a TOML file to c. An unknown key is an error with its line number, so that a
// typo does not silently fall back to a default.
func (c *Config) LoadFile(path string) error {
	data, err := os.ReadFile(path)
	if err != nil {
		return fmt.Errorf("read configuration: %w", err)
	}
	text, err := textfile.DecodeConfig(data)
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	read := *c
	err = read.decodeTOML(path, text)
	if plain := textfile.ReplaceNonBreakingSpaces(text); err != nil && !bytes.Equal(plain, text) {
		if again := *c; again.decodeTOML(path, plain) == nil {
			*c = again
			return nil
		}
	}
	*c = read
	return err
}

// decodeTOML applies TOML text to c.
func (c *Config) decodeTOML(path string, text []byte) error {
	text, err := convertDurations(path, text)
	if err != nil {
		return err
	}
	err = toml.NewDecoder(bytes.NewReader(text)).DisallowUnknownFields().Decode(c)
	var missing *toml.StrictMissingError
	var invalid *toml.DecodeError
	switch {
	case errors.As(err, &missing):
		errs := make([]error, 0, len(missing.Errors))
		for _, e := range missing.Errors {
			row, column := e.Position()
			errs = append(errs, fmt.Errorf("%s:%d:%d: unknown key %q%s", path, row, column, strings.Join(e.Key(), "."), suggestSetting(strings.Join(e.Key(), "."))))
		}
		return errors.Join(errs...)
	case errors.As(err, &invalid):
		row, column := invalid.Position()
		return fmt.Errorf("%s:%d:%d: %s%s", path, row, column, describeDecodeError(invalid), suggestQuotes(text, row))
	case err != nil:
		return fmt.Errorf("%s: %w", path, err)
	}
	return nil
}

// suggestSetting suggests the setting that an unknown key may be a misplaced or misspelt form of.
func suggestSetting(key string) string {
	if section, name, nested := strings.Cut(key, "."); nested {
		for _, s := range settings {
			if s.key == name {
				return "; " + name + " is a top-level setting, so move it from [" + section + "] to the top of the file, above the first section"
			}
		}
	}
	if sections := sectionsWithSetting(key[strings.LastIndex(key, ".")+1:]); len(sections) > 0 {
		return "; this setting belongs in the section " + strings.Join(sections, " or ")
	}
	for _, s := range settings {
		if cli.IsLikelyTypo(key, s.key) {
			return "; did you mean " + s.key + "?"
		}
	}
	return "; rondo server --help lists all settings"
}

var typeMismatchPattern = regexp.MustCompile(`^cannot decode TOML (.+) into .*of type (\S+)$`)

// describeDecodeError rewrites a decoding error in terms of TOML types instead of Go types.
func describeDecodeError(invalid *toml.DecodeError) string {
	message := strings.TrimPrefix(invalid.Error(), "toml: ")
	if found := typeMismatchPattern.FindStringSubmatch(message); found != nil {
		wanted, simple := map[string]string{"string": "a quoted string", "int": "an integer", "bool": "true or false"}[found[2]]
		switch {
		case simple:
		case strings.HasPrefix(found[2], "["):
			wanted = "an array"
		default:
			wanted = "a table"
		}
		message = fmt.Sprintf("expected %s, got a TOML %s", wanted, found[1])
	}
	if key := strings.Join(invalid.Key(), "."); key != "" {
		message = key + ": " + message
	}
	return message
}

// Validate validates c and returns all errors, each with its key and the fix.
func (c *Config) Validate() error {
	var errs []error
	add := func(format string, args ...any) { errs = append(errs, fmt.Errorf(format, args...)) }
	if c.NodeID == "" {
		add("node_id is required: a permanent name for this node, such as n1")
	}
	if c.DataDir == "" {
		add("data_dir is required: a directory that only this node uses")
	}
	if hclog.LevelFromString(c.LogLevel) == hclog.NoLevel {
		add("log_level is %q: use trace, debug, info, warn or error", c.LogLevel)
	}
	errs = append(errs, c.checkLogFormat()...)
	for _, a := range c.addresses() {
		if err := checkAddress(a.value, a.listens && !c.InsecureListen && !c.isFullyEncrypted()); err != nil {
			add("%s is %q: %w", a.key, a.value, err)
		}
	}
	errs = append(errs, c.checkAdvertised()...)
	errs = append(errs, c.checkPorts()...)
	if c.Cluster.BootstrapExpect > 0 && len(c.Cluster.InitialVoters) > 0 {
		add("cluster.bootstrap_expect and cluster.initial_voters are both set: use one")
	}
	if c.Cluster.BootstrapExpect < 0 {
		add("cluster.bootstrap_expect is %d: use the number of nodes in the new cluster (1, 3 or 5)", c.Cluster.BootstrapExpect)
	}
	if c.Cluster.BootstrapExpect > 1 && c.Gossip.Listen == "" {
		add("cluster.bootstrap_expect requires gossip.listen and gossip.join, so that the nodes can discover each other")
	}
	errs = append(errs, c.checkVoters()...)
	errs = append(errs, c.Cluster.checkMembership()...)
	if r := c.Raft; r.LeaseMs < 10 || r.LeaseMs > r.HeartbeatMs || r.HeartbeatMs > r.ElectionMs {
		add("raft.lease_ms (%d) <= raft.heartbeat_ms (%d) <= raft.election_ms (%d) must hold, and each must be at least 10", r.LeaseMs, r.HeartbeatMs, r.ElectionMs)
	}
	if n := c.HTTP.EventHeartbeatSeconds; n < 1 || n > 3600 {
		add("http.event_heartbeat_seconds is %d: use 1 to 3600", n)
	}
	if n := c.HTTP.MaxConnections; n < 16 || n > listener.MaxConnections {
		add("http.max_connections is %d: use 16 to %d", n, listener.MaxConnections)
	}
	errs = append(errs, c.HTTP.checkHosts()...)
	if n := c.HTTP.MaxEventStreams; n < 1 || n > maxEventStreams {
		add("http.max_event_streams is %d: use 1 to %d", n, maxEventStreams)
	}
	if c.Raft.CommitMs < 1 || c.Raft.CommitMs > 1000 {
		add("raft.commit_ms is %d: use 1 to 1000", c.Raft.CommitMs)
	}
	errs = append(errs, c.Raft.checkSnapshots()...)
	errs = append(errs, c.HTTP.RateLimitConfig.check()...)
	errs = append(errs, c.Disk.check()...)
	errs = append(errs, c.WebhookConfig.check()...)
	errs = append(errs, c.Audit.check(c.DataDir)...)
	errs = append(errs, c.OIDC.check()...)
	errs = append(errs, c.Backup.check(c.DataDir)...)
	errs = append(errs, c.Gossip.checkKeys()...)
	errs = append(errs, c.checkTLS()...)
	errs = append(errs, c.checkPublic()...)
	errs = append(errs, c.checkFloatingAddress()...)
	return errors.Join(errs...)
}

func (r RaftConfig) checkSnapshots() (errs []error) {
	if r.SnapshotCommands < 1 || r.SnapshotCommands > 100_000_000 {
		errs = append(errs, fmt.Errorf("raft.snapshot_commands is %d: use 1 to 100000000 (the number of commands between snapshots)", r.SnapshotCommands))
	}
	if r.SnapshotMiB < 1 || r.SnapshotMiB > 1<<20 {
		errs = append(errs, fmt.Errorf("raft.snapshot_mib is %d: use 1 to 1048576 (the log size between snapshots)", r.SnapshotMiB))
	}
	if r.PurgeDays < 1 || r.PurgeDays > 365 {
		errs = append(errs, fmt.Errorf("raft.purge_days is %d: use 1 to 365 (the deadline for purging erased data from disk)", r.PurgeDays))
	}
	return errs
}

func (r RaftConfig) snapshotPolicy() cluster.SnapshotPolicy {
	policy := cluster.SnapshotPolicy{
		Commands: uint64(r.SnapshotCommands), Bytes: uint64(r.SnapshotMiB) << 20, Deadline: time.Duration(r.PurgeDays) * 24 * time.Hour,
	}
	if policy.Commands <= cluster.DefaultSnapshotCommands { // an operator who raises it wants fewer snapshots
		policy.HasIdleCPU = new(idleCPUMeter).sampleHasIdleCPU
	}
	return policy
}

func (d DiskConfig) check() (errs []error) {
	if d.SoftFreeMiB < 1 || d.SoftFreeMiB > 1<<20 {
		errs = append(errs, fmt.Errorf("disk.soft_free_mib is %d: use 1 to 1048576 (the free space below which new work is rejected)", d.SoftFreeMiB))
	}
	if d.SoftFreePercent < 1 || d.SoftFreePercent > 50 {
		errs = append(errs, fmt.Errorf("disk.soft_free_percent is %d: use 1 to 50", d.SoftFreePercent))
	}
	if d.ReserveMiB < 0 || d.ReserveMiB > 1<<20 {
		errs = append(errs, fmt.Errorf("disk.reserve_mib is %d: use 0 (none) to 1048576", d.ReserveMiB))
	}
	return errs
}

func (d DiskConfig) spacePolicy() cluster.DiskSpacePolicy {
	return cluster.DiskSpacePolicy{SoftBytes: uint64(d.SoftFreeMiB) << 20, SoftPercent: uint64(d.SoftFreePercent), ReserveBytes: uint64(d.ReserveMiB) << 20}
}

// checkAdvertised rejects wildcard addresses as advertised addresses. Gossip detects its own
// address unless one is configured.
func (c *Config) checkAdvertised() (errs []error) {
	for _, a := range []struct{ name, listen, advertise string }{
		{"http", c.HTTP.Listen, c.HTTP.Advertise},
		{"cluster", c.Cluster.Listen, c.Cluster.Advertise},
		{"gossip", "", c.Gossip.Advertise},
	} {
		key, onResult := a.name+".listen", a.listen
		if a.advertise != "" {
			key, onResult = a.name+".advertise", a.advertise
		}
		host, _, err := net.SplitHostPort(onResult)
		if ip := net.ParseIP(host); err == nil && (host == "" || ip != nil && ip.IsUnspecified()) {
			errs = append(errs, fmt.Errorf("%s is %q, which other machines cannot connect to: set %s.advertise to an address of this machine", key, onResult, a.name))
		}
	}
	return errs
}

func (c *Config) checkVoters() (errs []error) {
	if count := len(c.Cluster.InitialVoters); count > cluster.MaxServers {
		errs = append(errs, fmt.Errorf("cluster.initial_voters lists %d nodes: a cluster has at most %d", count, cluster.MaxServers))
	}
	ids := make([]string, 0, len(c.Cluster.InitialVoters))
	for i, v := range c.Cluster.InitialVoters {
		if slices.Contains(ids, v.ID) {
			errs = append(errs, fmt.Errorf("cluster.initial_voters lists %q twice", v.ID))
		}
		ids = append(ids, v.ID)
		if err := checkAddress(v.Address, false); v.ID == "" || err != nil {
			errs = append(errs, fmt.Errorf("cluster.initial_voters, entry %d: an id and an address with a port are required", i+1))
		}
	}
	if c.ReadReplica && (len(ids) > 0 || c.Cluster.BootstrapExpect > 0) {
		return append(errs, errors.New("read_replica is true, but a read replica cannot bootstrap a cluster: remove cluster.bootstrap_expect and "+
			"cluster.initial_voters, and join a running cluster through gossip or rondo cluster add"))
	}
	if len(ids) > 0 && !slices.Contains(ids, c.NodeID) {
		errs = append(errs, fmt.Errorf("cluster.initial_voters does not list this node, %q", c.NodeID))
	}
	return errs
}

func (r RaftConfig) timing() cluster.RaftTimeouts {
	ms := func(n int) time.Duration { return time.Duration(n) * time.Millisecond }
	return cluster.RaftTimeouts{Heartbeat: ms(r.HeartbeatMs), Election: ms(r.ElectionMs), Lease: ms(r.LeaseMs), Commit: ms(r.CommitMs)}
}
