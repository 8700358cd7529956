package e2e

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/httpapi/auth/secret"
	"github.com/rondohq/rondo/scripts/released"
	"github.com/rondohq/rondo/scripts/tier"
)

// TestAdviceOnSingleSignOn checks that neither an upgrade nor a restore enforces single sign-on, and follows the warning.
func TestAdviceOnSingleSignOn(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	older := slices.DeleteFunc(released.RunnableReleases(), func(r released.Release) bool {
		return feature.StrictSignOn.ActiveAt(uint32(r.FeatureLevel))
	})
	s, restored := newSingleNodeServer(t, "n1"), newSingleNodeServer(t, "n2")
	flags := []string{"--oidc-issuer", s.url, "--oidc-client-id=rondo", "--oidc-redirect-url", s.url + "/v1/sign-in/openid/callback",
		"--oidc-domains=example.com"}
	s.useBinary(releasedBinary(t, older[len(older)-1]))
	s.start(t)
	s.requestWithRetry(t, http.MethodPut, "/v1/agents/ana", `{"name":"Ana","email":"ana@example.com"}`).want(t, http.StatusCreated, `{}`)
	s.useBinary("")
	s.restart(t, flags...)
	s.awaitStatusAdvice(t, 0, "oidc.enforce", "finish-upgrade")
	s.runClusterCommand(t, 0, "finish-upgrade")

	snapshot := filepath.Join(s.dir, "saved.snapshot")
	mustRunRondo(t, "snapshot", "save", snapshot, "--server", s.url)
	mustRunRondo(t, "restore", snapshot, "--config", restored.configPath())
	restored.start(t, flags...)
	restored.process.stderr.awaitMatch(t, restored.process, `oidc\.enforce`)
	mustRunRondo(t, "agent", "invite", "ana", "--server", restored.url)

	s.restart(t, append(flags, "--oidc-enforce=on")...)
	s.awaitNoStatusAdvice(t, "oidc.enforce")
	wantCommandRejected(t, "must use single sign-on", "agent", "invite", "ana", "--server", s.url)
}

// startOpenLDAP serves the employees e0 to e1199, of whom e1 has left, and returns the variables for ldapsearch.
// As in Active Directory, only a paged search returns them all. The account "limited" never gets them all.
func startOpenLDAP(t *testing.T) (env []string) {
	t.Helper()
	dir, address := t.TempDir(), portAt(allocatePortRange(t), 0, 0)
	var entries strings.Builder
	entries.WriteString("dn: dc=example\nobjectClass: domain\ndc: example\n\n")
	add := func(name, attributes string) {
		fmt.Fprintf(&entries, "dn: cn=%s,dc=example\nobjectClass: inetOrgPerson\ncn: %[1]s\nsn: %[1]s\n%s\n\n", name, attributes)
	}
	add("rondo", "userPassword: secret")
	add("limited", "userPassword: secret")
	add("long", "employeeType: active\nmail: alias@example.com\nmail: "+strings.Repeat("l", 70)+"@example.com")
	add("e1", "employeeType: left\nmail: e1@example.com")
	for i := range 1200 {
		if i != 1 {
			add(fmt.Sprint("e", i), fmt.Sprintf("employeeType: active\nmail: E%d@Example.com", i))
		}
	}
	config := `include /etc/ldap/schema/core.schema
include /etc/ldap/schema/cosine.schema
include /etc/ldap/schema/inetorgperson.schema
modulepath /usr/lib/ldap
moduleload back_mdb
database mdb
suffix dc=example
limits dn.exact=cn=rondo,dc=example size=1000 size.prtotal=unlimited
directory ` + dir + "\n"
	for name, text := range map[string]string{"slapd.conf": config, "entries": entries.String(), "password": "secret"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	load := startProcess(t, "slapadd", nil, "/usr/sbin/slapadd", "-q", "-f", dir+"/slapd.conf", "-l", dir+"/entries")
	if load.wait(t, timeout) != 0 {
		t.Fatal(load.stderr.String())
	}
	startProcess(t, "slapd", nil, "/usr/sbin/slapd", "-d", "0", "-f", dir+"/slapd.conf", "-h", "ldap://"+address)
	eventually(t, "slapd listens", func() error {
		conn, err := net.Dial("tcp", address)
		if err != nil {
			return err
		}
		return conn.Close()
	})
	return []string{"LDAPURI=ldap://" + address, "LDAPBASE=dc=example", "LDAPBINDDN=cn=rondo,dc=example", "PASSWORD_FILE=" + dir + "/password"}
}

// TestLeaversRecipe runs the manual's script, unchanged, against OpenLDAP.
func TestLeaversRecipe(t *testing.T) {
	tier.Require(t, tier.All)
	for _, tool := range []string{"/usr/sbin/slapd", "ldapsearch", "jq"} {
		if _, err := exec.LookPath(tool); err != nil {
			skipOrFailIfMissing(t, tool+" is not installed; run apt-get install slapd ldap-utils jq")
		}
	}
	t.Parallel()
	acquireClusterSlot(t)
	s := newSingleNodeServer(t, "n1")
	s.start(t)
	if err := os.Symlink(rondoBinary, filepath.Join(s.dir, "rondo")); err != nil {
		t.Fatal(err)
	}
	env := append(startOpenLDAP(t), "FILTER=(employeeType=active)", "DOMAIN=example.com", "RONDO_SERVERS="+s.url,
		"PATH="+s.dir+":"+os.Getenv("PATH"))
	script := codeBlockAfterHeading(t, "../../../httpapi/manual/access.md", "### Suspend leavers from LDAP")
	addAgent := func(id, email, kind string) {
		body := fmt.Sprintf(`{"name":%q,"email":%q,"kind":%q}`, id, email, kind)
		s.requestWithRetry(t, http.MethodPut, "/v1/agents/"+id, body).want(t, http.StatusCreated, `{}`)
	}
	wantSuspended := func(want []string, changes ...string) {
		t.Helper()
		p := startProcess(t, "recipe", slices.Concat(env, changes), "bash", "-c", script)
		code := p.wait(t, timeout)
		if want == nil && !strings.Contains(p.stderr.String(), "nobody was suspended: check") {
			t.Errorf("%v: %s", changes, p.stderr.String())
		}
		var agents struct {
			Items []struct {
				ID        string
				Suspended bool
			}
		}
		if err := json.Unmarshal(s.get(t, "/v1/agents?limit=200&sort=id").raw, &agents); err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, agent := range agents.Items {
			if agent.Suspended {
				got = append(got, agent.ID)
			}
		}
		if !slices.Equal(got, want) || (code == 0) != (want != nil) {
			t.Fatalf("%v: exit code %d, suspended %v, want %v\n%s", changes, code, got, want, p.stderr.String())
		}
	}
	for id, email := range map[string]string{"admin": "", "contractor": "c@example.net", "first": "e0@example.com",
		"last": "e1199@EXAMPLE.com", "long": strings.Repeat("l", 70) + "@example.com", "left": "e1@example.com", "removed": "0@example.com"} {
		addAgent(id, email, "person")
	}
	addAgent("bot", "bot@example.com", "bot")
	for _, mistake := range []string{"LDAPURI=ldap://" + portAt(allocatePortRange(t), 0, 0), "LDAPBASE=dc=other",
		"LDAPBINDDN=cn=nobody,dc=example", "LDAPBINDDN=cn=limited,dc=example", "FILTER=(cn=nobody)", "FILTER=(cn=rondo)", "FILTER=(cn=e500)"} {
		wantSuspended(nil, mistake)
	}
	for i := 2; i < 60; i++ { // more than one page
		addAgent(fmt.Sprint("e", i), fmt.Sprintf("e%d@example.com", i), "person")
	}
	wantSuspended(nil, "FILTER=(cn=e2*)")
	wantSuspended([]string{"left", "removed"})
	wantSuspended([]string{"left", "removed"})
}

// TestNodeWithoutSignOnSettingsIsNoBypass has only a follower enforce single sign-on.
func TestNodeWithoutSignOnSettingsIsNoBypass(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	all := newTestServers(t, 2)
	a, b := all[0], all[1]
	a.start(t, "--cluster-bootstrap-expect=1", "--gossip-join=")
	a.requestWithRetry(t, http.MethodPut, "/v1/agents/ana", `{"name":"Ana","email":"ana@example.com"}`).want(t, http.StatusCreated, `{}`)
	link := secret.New()
	a.requestWithRetry(t, http.MethodPost, "/v1/agents/ana/invite", fmt.Sprintf(`{"secret_sha256":%q}`, secret.HexHash(link)))
	const withoutKey = "Idempotency-Key: " // the sign-in routes take none
	const password = `"password":"seven green herons wade"`
	const signIn = `{"name":"ana",` + password + `}`
	setPassword := fmt.Sprintf(`{"secret":%q,%s}`, link, password)
	a.requestWithRetry(t, http.MethodPost, "/v1/password", setPassword, withoutKey).want(t, http.StatusOK, `{}`)
	b.env = []string{"RONDO_OIDC_ISSUER=" + b.url, "RONDO_OIDC_CLIENT_ID=rondo", "RONDO_OIDC_DOMAINS=example.com",
		"RONDO_OIDC_REDIRECT_URL=" + b.url + "/v1/sign-in/openid/callback"}
	startJoiningNode(t, b)
	a.awaitStatusAdvice(t, 1, "oidc differs between nodes")
	a.awaitStatusAdvice(t, 1, "has no [oidc] settings")
	a.requestWithRetry(t, http.MethodPost, "/v1/sign-in", signIn, withoutKey).want(t, http.StatusForbidden, `{}`)
	for want, args := range map[string][]string{
		"#enforce-single-sign-on": {"agent", "invite", "ana"},
		"identity show ana":       {"agent", "identity", "approve", "ana", "typo"},
	} {
		p := startProcess(t, "rondo", nil, rondoBinary, append(args, "--server", a.url)...)
		if p.wait(t, timeout) == 0 || !strings.Contains(p.stderr.String(), want) || strings.Contains(p.stderr.String(), "\nUse ") {
			t.Errorf("%v: %s", args, p.stderr.String())
		}
	}
	b.env = nil
	b.restart(t, "--oidc-enforce=off")
	a.restart(t, "--oidc-enforce=off")
	eventually(t, "enforcement ends", func() error {
		if got := a.requestWithRetry(t, http.MethodPost, "/v1/agents/ana/invite", `{}`); got.status == http.StatusForbidden {
			return fmt.Errorf("invite: %s", got.raw)
		}
		return nil
	})
	a.requestWithRetry(t, http.MethodPost, "/v1/sign-in", signIn, withoutKey).want(t, http.StatusOK, `{}`)
	a.awaitNoStatusAdvice(t, "oidc")
}
