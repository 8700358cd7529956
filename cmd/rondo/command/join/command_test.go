package join

import (
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/server"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi"
)

func TestBadInputChangesNothing(t *testing.T) {
	token := "--token=rondo_" + strings.Repeat("a", 52) + "." + strings.Repeat("0", 64)
	for line, want := range map[string]string{
		"init --address n1.example.com":          "--address is",
		"init --address 0.0.0.0":                 "--address is",
		"init --node-id a/b":                     "--node-id is",
		"init --port 65534":                      "--port is",
		"init --host https://rondo.example.com":  "--host is",
		"init --uses 33":                         "--uses is",
		"init --ttl 169h":                        "--ttl is",
		"init --admin a/b":                       "--admin is",
		"init --ca-cert ca.crt":                  "must be specified together",
		"init --url rondo.test":                  "use a URL such as",
		"init --url http://rondo.test":           "use https://",
		"init --url https://*.test":              "use a host name",
		"init --url https://rondo.test:0":        "use a port",
		"init --url https://a.test --tls-cert x": "--tls-cert: x",
		"init --behind-proxy":                    "requires --url",
		"join 127.0.0.1":                         "--token is missing",
		"join 127.0.0.1 " + token[:len(token)-1]: "--token is missing or incomplete",
		"join http://127.0.0.1:4600 " + token:    "the HTTPS address of a node",
		"join " + token[len("--token="):]:        "pass the join token with --token",

		"init --floating-address 10.0.0.9":                                     "requires --url",
		"init --url https://a.test --floating-address 10.0.0.9/24":             "without a prefix length",
		"init --url https://a.test --floating-address 10.0.0.9 --behind-proxy": "behind a proxy",
		"join 127.0.0.1 --serve-url":                                           "--token is missing",
		"join 127.0.0.1 --public-key k " + token:                               "requires --public-cert",
	} {
		dir, words, cmd := t.TempDir(), strings.Fields(line), InitCommand()
		if words[0] == "join" {
			cmd = JoinCommand()
		}
		cmd.SetArgs(append(words[1:], "--config", filepath.Join(dir, "rondo.toml")))
		cmd.SetOut(io.Discard)
		cmd.SetErr(io.Discard)
		err := cmd.Execute()
		if files, _ := os.ReadDir(dir); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "aaaa") || len(files) > 0 {
			t.Errorf("%s: got %v and %d files, want %q", line, err, len(files), want)
		}
	}
}

func TestSoleReachableAddress(t *testing.T) {
	for given, want := range map[string]string{
		"127.0.0.1 fe80::1 10.0.0.1 fd00::1": "10.0.0.1",
		"::1 fd00::1":                        "fd00::1",
		"10.0.0.1 172.17.0.1":                "several addresses (10.0.0.1, 172.17.0.1)",
		"127.0.0.1":                          "no network address",
	} {
		var all []net.Addr
		for text := range strings.FieldsSeq(given) {
			all = append(all, &net.IPNet{IP: net.ParseIP(text)})
		}
		if got, err := soleReachableAddress(all); got != want && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("%s: got %q, %v; want %q", given, got, err, want)
		}
	}
}

// The operator's own settings survive, and those that would weaken or split the cluster do not.
func TestSettingsAreMerged(t *testing.T) {
	m := localMachine{id: "n2", address: "fd00::2", port: 4600}
	m.config = filepath.Join(t.TempDir(), "rondo.toml")
	old := "insecure_listen = true\nzone = 'a'\n[http]\ntls = 'optional'\nadvertise = 'x:1'\n[cluster]\nbootstrap_expect = 1\nmax_voters = 3\n[backup]\nto = ['/b']\n"
	old += "[public]\nfloating_address = 'fd00::9'\n"
	m.previousConfig.Public.FloatingAddress = "fd00::9"
	m.progress = io.Discard
	if err := os.WriteFile(m.config, []byte(old), 0o600); err != nil {
		t.Fatal(err)
	}
	shared := httpapi.SharedSettings{WebhookHosts: []string{"10.0.0.7"}, AdminHosts: "off", WebhookProxy: "on", ProxyBlocksPrivate: true}
	text, err := m.mergedConfig(httpapi.JoinCredentials{Hosts: []string{"rondo.example.com"}, Settings: shared})
	if err == nil {
		err = os.WriteFile(m.config, text, 0o600)
	}
	c := server.Defaults()
	if err != nil || c.LoadFile(m.config) != nil {
		t.Fatalf("%v:\n%s", err, text)
	}
	if c.Public.FloatingAddress != "" {
		t.Errorf("the node keeps its former cluster's floating address, %s", c.Public.FloatingAddress)
	}
	kept := c.Zone == "a" && c.Cluster.MaxVoters == 3 && len(c.Backup.To) == 1
	dropped := !c.InsecureListen && c.HTTP.TLS == "required" && c.HTTP.Advertise == "" && c.Cluster.BootstrapExpect == 0
	copied := len(c.WebhookHosts) == 1 && c.AdminHosts == "off" && c.WebhookProxy == "on" && c.ProxyBlocksPrivate
	if !kept || !dropped || !copied || c.Gossip.Listen != "[fd00::2]:4602" || len(c.HTTP.AllowedHosts) != 1 {
		t.Errorf("the configuration is:\n%s", text)
	}
}

func TestTokenIsNotSentToAnotherCluster(t *testing.T) {
	other := httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("a request was sent") }))
	other.Config.ErrorLog = log.New(io.Discard, "", 0)
	other.StartTLS()
	defer other.Close()
	o := joinOptions{server: other.Listener.Addr().String(), pin: strings.Repeat("0", 64)}
	if _, err := o.verifiedTLSConfig(t.Context()); err == nil || !strings.Contains(err.Error(), o.server) || !strings.HasSuffix(err.Error(), "The token was not sent") {
		t.Errorf("got %v", err)
	}
}

func TestJoinErrorWording(t *testing.T) {
	for _, test := range []struct{ got, want string }{
		{notMemberWithSameCAError("n3").Error(), "node n3 of another cluster with the same CA"},
		{fsm.UseJoinToken{}.Rejection(store.NewState()).Detail, "the join token has expired, was revoked or belongs to another cluster; create a new one on a node: rondo join-token create"},
	} {
		if !strings.Contains(test.got, test.want) {
			t.Errorf("got %q, want %q in it", test.got, test.want)
		}
	}
}
