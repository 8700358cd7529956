package config

import (
	"fmt"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/server"
)

// A nodeConfig is the input to the checks: a configuration, its source and the current time.
type nodeConfig struct {
	*server.Config
	source server.ConfigSource
	now    time.Time
}

// A finding is one finding: the setting to change and the arguments of the message.
type finding struct {
	key  string
	args []any
}

func newFinding(key string, args ...any) []finding { return []finding{{key, args}} }

// A configCheck is a check for a configuration that is valid but risky.
type configCheck struct {
	name    string
	run     func(nodeConfig) []finding
	message string // format string, including the fix; its arguments are hit.key, then hit.about
}

var warningChecks = []configCheck{
	{"plain_api", checkPlaintextAPI, "%s is %q and the API uses plain HTTP, so customer data and tokens can be intercepted; set http.tls_cert and http.tls_key (rondo tls)"},
	{"plain_cluster", checkPlaintextCluster, `%s is %q without TLS, so anyone who reaches the port can impersonate a node, even with access control; set cluster.tls = "required" (rondo tls)`},
	{"plain_gossip", checkPlaintextGossip, "%s is %q, and gossip is not encrypted: " +
		"anyone who reaches the port can name wrong nodes; " +
		"set gossip.secret_key, the same on all nodes (head -c 32 /dev/urandom | base64)"},
	{"optional_gossip", checkOptionalGossipEncryption, "%s is \"optional\", so %q also accepts unencrypted packets: " +
		"anyone who reaches the port can name wrong nodes; once all nodes have the gossip key, set it to \"required\""},
	{"needless_permission", checkNeedlessInsecureListen, "%s is not needed because all ports are encrypted; without it, this node serves remote clients only after " +
		"access control is enabled (rondo access start)"},
	{"still_optional", checkOptionalEncryption, `%s is "optional", which is meant for migration and allows an attacker to downgrade connections to plaintext; once all nodes and clients use encryption, set it to "required"`},
	{"readable_secret", checkWorldReadableSecrets, "%s is a secret, but %s is world-readable; run chmod o-r %[2]s"},
	{"readable_key", checkWorldReadableKeys, "%s is %s, a private key that is world-readable; run chmod o-r %[2]s"},
	{"unsigned_webhooks", checkUnsignedWebhooks, "%s is set, but requests from rules are not signed, so receivers cannot authenticate them; set webhook_secret"},
	{"certificate_ends", checkCertificateExpiry, "%s %s"},
	{"certificate_name", checkCertificateName, "%s is not valid for %q, the host that clients use for this node; create a certificate that includes it (rondo tls node %s --host %[2]s)"},

	{"even_voters", checkEvenVoterCount, "%s gives a cluster of %d nodes, which tolerates no more failures than one of %d; use an odd number"},
	{"quorum_bootstrap", checkBootstrapQuorum, "%s is set, so nodes whose data directories are lost or not mounted can create a second cluster; remove it after the first start"},
	{"startup_warning", checkStartupWarnings, "%s %s"},
	{"impatient", checkShortHeartbeat, "%s is %d, so a disk or network pause of that length triggers an election; use 300 or more, the same on all nodes"},
	{"short_lease", checkShortLeaderLease, "%s is %d, but the leader may hear from followers only every %d ms and will repeatedly step down; set it to half of raft.heartbeat_ms"},

	{"data_dir_relative", checkRelativeDataDir, "%s is %q, which depends on the working directory; use an absolute path"},
	{"data_dir_missing", checkMissingDataDir, "%s: %s does not exist, so the node would start empty; mount its volume, or create it for a new node (mkdir -p -m 700 %[2]s)"},
	{"data_dir_fleeting", checkVolatileDataDir, "%s: %s is on %s, which does not survive a restart of the machine or container; use persistent storage"},
	{"few_files", checkOpenFileLimit, "%s is %d, which needs up to %d open files, but this user's limit is %d; raise the limit (ulimit -n, or the " +
		"service's LimitNOFILE) or lower the setting"},
}

// errorChecks are errors that depend on the machine and the user, so that only the start or this
// check can find them.
var errorChecks = []configCheck{
	{"data_dir_closed", checkUnwritableDataDir, "%s: this user cannot write to %s; run the check as the node's user, or change the directory's owner (chown)"},
	{"foreign_address", checkNonLocalAddress, "%s is %q, which is not an address of this machine, so the node cannot listen on it"},
}

// checkConfig returns the errors and warnings of a configuration, each with its location. more are
// further obstacles.
func checkConfig(s server.ConfigSource, now time.Time, more ...configCheck) (failures, warnings []string) {
	c, errs := s.Inspect()
	failures = errorMessages(errs)
	if c == nil {
		return failures, server.UnknownVariables(s.Environ)
	}
	n := nodeConfig{c, s, now}
	if len(failures) == 0 {
		failures = append(n.runChecks(errorChecks), n.runChecks(more)...)
	}
	return failures, append(n.runChecks(warningChecks), server.UnknownVariables(s.Environ)...)
}

func (n nodeConfig) runChecks(checks []configCheck) (list []string) {
	for _, a := range checks {
		for _, h := range a.run(n) {
			message := fmt.Sprintf(a.message, append([]any{h.key}, h.args...)...)
			if location := n.source.LocationOf(h.key); location != "" {
				message = location + ": " + message
			}
			list = append(list, message)
		}
	}
	return list
}
