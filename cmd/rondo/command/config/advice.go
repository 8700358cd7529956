package config

import (
	"fmt"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/server"
)

// A node is the input to the checks: a configuration, its source and the current time.
type node struct {
	*server.Config
	source server.Source
	now    time.Time
}

// A hit is one finding: the setting to change and the arguments of the message.
type hit struct {
	key   string
	about []any
}

func found(key string, about ...any) []hit { return []hit{{key, about}} }

// An advice is a check for a configuration that is valid but risky.
type advice struct {
	name  string
	judge func(node) []hit
	says  string // format string, including the fix; its arguments are hit.key, then hit.about
}

var advices = []advice{
	{"plain_api", plainAPI, "%s is %q and the API uses plain HTTP, so customer data and tokens can be intercepted; set http.tls_cert and http.tls_key (rondo tls)"},
	{"plain_cluster", plainCluster, `%s is %q without TLS, so anyone who reaches the port can impersonate a node, even with access control; set cluster.tls = "required" (rondo tls)`},
	{"plain_gossip", plainGossip, "%s is %q, and gossip is not encrypted: anyone who reaches the port can name wrong nodes, or crash this node with a malformed packet; set gossip.secret_key, the same on all nodes (head -c 32 /dev/urandom | base64)"},
	{"optional_gossip", optionalGossip, "%s is \"optional\", so %q also accepts unencrypted packets: anyone who reaches the port can crash this node with a malformed packet; once all nodes have the gossip key, set it to \"required\""},
	{"needless_permission", needlessPermission, "%s is not needed because all ports are encrypted; without it, this node serves remote clients only after " +
		"access control is enabled (rondo access start)"},
	{"still_optional", stillOptional, `%s is "optional", which is meant for migration and allows an attacker to downgrade connections to plaintext; once all nodes and clients use encryption, set it to "required"`},
	{"readable_secret", readableSecret, "%s is a secret, but %s is world-readable; run chmod o-r %[2]s"},
	{"readable_key", readableKey, "%s is %s, a private key that is world-readable; run chmod o-r %[2]s"},
	{"unsigned_webhooks", unsignedWebhooks, "%s is set, but requests from rules are not signed, so receivers cannot authenticate them; set webhook_secret"},
	{"certificate_ends", certificateEnds, "%s expires on %s; replace the file before then (rondo tls node), and the running node will reload it"},
	{"certificate_name", certificateName, "%s is not valid for %q, the host that clients use for this node; create a certificate that includes it (rondo tls node %s --host %[2]s)"},

	{"even_voters", evenVoters, "%s gives a cluster of %d nodes, which tolerates no more failures than one of %d; use an odd number"},
	{"quorum_bootstrap", quorumBootstrap, "%s is set, so nodes whose data directories are lost or not mounted can create a second cluster; remove it after the first start"},
	{"startup_warning", startupWarnings, "%s %s"},
	{"impatient", impatient, "%s is %d, so a disk or network pause of that length triggers an election; use 300 or more, the same on all nodes"},
	{"short_lease", shortLease, "%s is %d, but the leader may hear from followers only every %d ms and will repeatedly step down; set it to half of raft.heartbeat_ms"},

	{"data_dir_relative", dataDirRelative, "%s is %q, which depends on the working directory; use an absolute path"},
	{"data_dir_missing", dataDirMissing, "%s: %s does not exist, so the node would start empty; mount its volume, or create it for a new node (mkdir -p -m 700 %[2]s)"},
	{"data_dir_fleeting", dataDirFleeting, "%s: %s is on %s, which does not survive a restart of the machine or container; use persistent storage"},
	{"few_files", fewFiles, "%s is %d, which needs up to %d open files, but this user's limit is %d; raise the limit (ulimit -n, or the " +
		"service's LimitNOFILE) or lower the setting"},
}

// obstacles are errors that depend on the machine and the user, so that only the start or this
// check can find them.
var obstacles = []advice{
	{"data_dir_closed", dataDirClosed, "%s: this user cannot write to %s; run the check as the node's user, or change the directory's owner (chown)"},
	{"foreign_address", foreignAddress, "%s is %q, which is not an address of this machine, so the node cannot listen on it"},
}

// inspect returns the errors and warnings of a configuration, each with its location. more are
// further obstacles.
func inspect(s server.Source, now time.Time, more ...advice) (wrong, unwise []string) {
	c, errs := s.Inspect()
	wrong = texts(errs)
	if c == nil {
		return wrong, server.UnknownVariables(s.Environ)
	}
	n := node{c, s, now}
	if len(wrong) == 0 {
		wrong = append(n.findings(obstacles), n.findings(more)...)
	}
	return wrong, append(n.findings(advices), server.UnknownVariables(s.Environ)...)
}

func (n node) findings(checks []advice) (list []string) {
	for _, a := range checks {
		for _, h := range a.judge(n) {
			says := fmt.Sprintf(a.says, append([]any{h.key}, h.about...)...)
			if place := n.source.PlaceOf(h.key); place != "" {
				says = place + ": " + says
			}
			list = append(list, says)
		}
	}
	return list
}
