package e2e

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

const createCompanyCA = `
ca() { name=$1; shift; openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 999 \
	-subj /CN=$name -keyout $name.key -out $name.crt "$@"; }
ca root
ca policy -CA root.crt -CAkey root.key -addext 'nameConstraints=critical,permitted;DNS:corp.test,permitted;IP:127.0.0.0/255.0.0.0'
ca cluster -CA policy.crt -CAkey policy.key
ca clients -CA root.crt -CAkey root.key -addext extendedKeyUsage=clientAuth
cat root.crt cluster.crt >gap.crt
cat root.crt cluster.crt policy.crt >chain.crt`

// TestCompanyCA checks with OpenSSL that a client which trusts only the company's root accepts the first node, a joined node and
// one that was set up from the saved keys, while the nodes trust only their own CA.
func TestCompanyCA(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	if _, err := exec.LookPath("openssl"); err != nil {
		skipWithNotice(t, "openssl is not installed")
	}
	all := newJoinMachines(t, 3)
	n1, n2, restored := all[0], all[1], all[2]
	dir := t.TempDir()
	shell := func(script string) {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), "sh", "-ec", script)
		cmd.Dir = dir
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", script, err, out)
		}
	}
	wantUsageError := func(m joinMachine, want string, args ...string) {
		t.Helper()
		if _, out := m.runRondo(2, args...); !strings.Contains(out, want) {
			t.Errorf("rondo %s says %q, want %q", args[0], out, want)
		}
	}
	shell(createCompanyCA)
	wantUsageError(n1, "permits server authentication", "init", "--ca-cert", dir+"/clients.crt", "--ca-key", dir+"/clients.key")
	wantUsageError(n1, `"CN=policy" is missing`, "init", "--ca-cert", dir+"/gap.crt", "--ca-key", dir+"/cluster.key")
	create := []string{"init", "--ca-cert", dir + "/chain.crt", "--ca-key", dir + "/cluster.key", "--host", "rondo.corp.test"}
	const forbidden = `--host: the name constraints of the CA "policy" forbid other.test`
	wantUsageError(n1, forbidden, append(create, "--host", "other.test")...)
	token := n1.runForJoinToken(create...).First
	wantUsageError(n2, forbidden, "join", n1.api, "--token", token, "--host", "other.test")
	n2.runRondo(0, "join", n1.api, "--token", token)
	restored.runRondo(0, "init", "--ca-cert", n2.path("tls/ca.crt"), "--ca-key", n2.path("tls/ca.key"), "--host", "rondo.corp.test")
	for _, m := range all {
		shell("openssl s_client -CAfile root.crt -verify_return_error -verify_hostname rondo.corp.test -connect " + m.api)
		shell("cmp cluster.crt " + m.path("tls/ca.crt"))
	}
	n1.runRondo(0, "tls", "node", "n9", "--dir", n1.path("tls"))
	shell("openssl verify -CAfile root.crt -untrusted " + n1.path("tls/n9.crt") + " " + n1.path("tls/n9.crt"))

	// A node that could not restart fails the cluster's check, and keeps serving.
	n1.runRondo(0, "cluster", "status", "--check", "--wait", "30s")
	shell("mv " + n2.path("tls/node.key") + " .")
	if out, problems := n1.runRondo(1, "cluster", "status", "--check"); !strings.Contains(out+problems, "on n2, cannot reload") {
		t.Errorf("without the key of n2:\n%s%s", out, problems)
	}
	n2.runRondo(0, "cluster", "ready")
	shell("mv node.key " + n2.path("tls"))
	n1.runRondo(0, "cluster", "status", "--check", "--wait", "30s")
}
