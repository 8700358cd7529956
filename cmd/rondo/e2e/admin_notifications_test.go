package e2e

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rondohq/rondo/scripts/released"
	"github.com/rondohq/rondo/scripts/tier"
)

// startMailServer starts aiosmtpd, which prints each message.
func startMailServer(t *testing.T, address string) *process {
	t.Helper()
	p := startProcess(t, "aiosmtpd", []string{"PYTHONUNBUFFERED=1"}, requireProgram(t, "aiosmtpd"), "--nosetuid", "--listen", address)
	eventually(t, "the mail server listens", func() error {
		conn, err := net.Dial("tcp", address)
		if err != nil {
			return err
		}
		return conn.Close()
	})
	return p
}

func createAdminAndNotifier(t *testing.T, s *testServer, mailServer string) {
	t.Helper()
	notifier := fmt.Sprintf(`{"name":"Mail","kind":"smtp","settings":{"server":%q,"security":"none","from":"r@example.com"}}`, mailServer)
	s.requestWithRetry(t, "PUT", "/v1/agents/kim", `{"name":"Kim","role":"admin","email":"kim@example.com"}`).want(t, http.StatusCreated, `{}`)
	s.requestWithRetry(t, "PUT", "/v1/connectors/smtp", notifier).want(t, http.StatusCreated, `{}`)
}

// awaitRecordedNotification waits for the mail server's acknowledgement, which follows the printed message.
func (s *testServer) awaitRecordedNotification(t *testing.T, code string) {
	t.Helper()
	eventually(t, s.id+" records the message about "+code, func() error {
		data, err := os.ReadFile(filepath.Join(s.dataDir(), "admin-notifications.json"))
		if err != nil {
			return err
		}
		var ledger struct{ Reports json.RawMessage } // the problems' ages have the code before anything is sent
		if err := json.Unmarshal(data, &ledger); err != nil {
			return err
		}
		if !strings.Contains(string(ledger.Reports), code) {
			return errorText(data)
		}
		return nil
	})
}

func awaitUptime(t *testing.T, status int, servers ...*testServer) {
	t.Helper()
	for _, s := range servers {
		eventually(t, fmt.Sprint("/uptimez of ", s.id, " responds with ", status), func() error {
			response, err := http.Head(s.url + "/uptimez")
			if err != nil {
				return err
			}
			defer response.Body.Close()
			if response.StatusCode != status {
				return errorText(response.Status)
			}
			return nil
		})
	}
}

// TestAdminsHearOfOutagesButNotOfAnUpgrade uses a real mail server, and a delay that is still longer than a restart.
func TestAdminsHearOfOutagesButNotOfAnUpgrade(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	address := portAt(allocatePortRange(t), 0, 0)
	mail := startMailServer(t, address)
	tickets := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusUnauthorized) }))
	defer tickets.Close()
	hosts := "--webhook-hosts=" + address + "," + tickets.Listener.Addr().String()
	servers := newTestServers(t, 3)
	setDelay := func(s *testServer, seconds int) {
		_, rest, _ := strings.Cut(s.readConfig(t), "node_id")
		s.writeConfig(t, fmt.Sprintf("problems.notify_after_seconds = %d\nnode_id%s", seconds, rest))
	}
	for _, s := range servers {
		setDelay(s, 60)
		s.useBinary(releasedBinary(t, released.Newest()))
		s.start(t, hosts)
	}
	for _, s := range servers {
		s.awaitReady(t)
		s.awaitMembers(t, len(servers))
	}
	create := func(path, body string) {
		t.Helper()
		servers[0].requestWithRetry(t, "PUT", path, body).want(t, http.StatusCreated, `{}`)
	}
	createAdminAndNotifier(t, servers[0], address)
	for k, s := range servers {
		s.stop(t)
		s.useBinary("")
		s.start(t, hosts)
		s.awaitReady(t)
		transferLeadership(t, servers, k)
		awaitUptime(t, http.StatusOK, servers[:k+1]...)
	}
	for _, s := range servers { // anything that the upgrade has left is now reported before the first outage
		setDelay(s, 5)
		s.process.signal(t, syscall.SIGHUP)
	}

	servers[1].stop(t)
	mail.stdout.awaitMatch(t, mail, "(?s)Subject: .*The cluster is unhealthy.*n2 is unreachable")
	if got := strings.Count(mail.stdout.String(), "Subject:"); got != 1 {
		t.Errorf("the admin got %d emails, want only the one about n2:\n%s", got, mail.stdout)
	}
	servers[0].awaitRecordedNotification(t, "cluster_unhealthy")
	servers[1].start(t, hosts)
	transferLeadership(t, servers, 0)
	mail.stdout.awaitMatch(t, mail, "Subject: Resolved: The cluster is unhealthy")

	create("/v1/inboxes/tickets", `{"name":"Tickets"}`)
	create("/v1/connectors/gitea", fmt.Sprintf(`{"name":"Gitea","kind":"ticket_system","inbox":"tickets",
		"settings":{"provider":"gitea","site":%q,"project":"acme/support"},"secrets":{"api_token":"expired-0123456789abcdef"}}`, tickets.URL))
	mail.stdout.awaitMatch(t, mail, "Subject: .*Requests of the connector Gitea fail")
	servers[0].awaitRecordedNotification(t, "connector_failing")

	mail.signal(t, syscall.SIGKILL)
	servers[0].requestWithRetry(t, "DELETE", "/v1/connectors/gitea", "").want(t, http.StatusOK, `{}`)
	awaitUptime(t, http.StatusServiceUnavailable, servers...)
	mail = startMailServer(t, address)
	mail.stdout.awaitMatch(t, mail, "Subject: Turned off or deleted, not repaired: Requests")
	awaitUptime(t, http.StatusOK, servers...)

	servers[1].stop(t)
	servers[2].stop(t)
	awaitUptime(t, http.StatusServiceUnavailable, servers[0])
}

func TestAdminsHearOfBackupsStoppedByALongShutdown(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	address := portAt(allocatePortRange(t), 0, 0)
	mail := startMailServer(t, address)
	s := newTestServers(t, 1)[0]
	s.writeConfig(t, s.readConfig(t)+fmt.Sprintf("\n[backup]\nto = [%q]\n", t.TempDir()))
	bootstrapSingleNode(t, s)
	createAdminAndNotifier(t, s, address)
	s.backUp(t)
	s.stop(t)

	s.skewClock(t, 4*24*time.Hour)
	s.start(t, "--webhook-hosts="+address, "--problems-notify-after-seconds=10")
	mail.stdout.awaitMatch(t, mail, "END MESSAGE")
	text := strings.ReplaceAll(mail.stdout.String(), "=\n", "")
	wantContains(t, text, "rondo cluster accept-time")
	wantContains(t, text, "no backups are taken")
	s.runClusterCommand(t, 0, "accept-time")
	mail.stdout.awaitMatch(t, mail, "Subject: Resolved")
}

func TestSetupReportsOnlyWhatItHasChecked(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	j := newJoinMachines(t, 1)[0]
	address := portAt(allocatePortRange(t), 0, 0)
	j.runRondo(0, "init", "--url", "https://rondo.test", "--allow-host", address)
	key := readFile(t, j.path("data/secrets.key"))
	if _, notes := j.runRondo(0, "init", "--url", "https://rondo.test"); strings.Contains(notes, "ignored") {
		t.Errorf("a repeat with the same flags warns: %s", notes)
	}
	flags := []string{"--address=127.0.0.2", "--node-id=other", "--host=a.test", "--admin=ana", "--uses=3", "--ttl=2h", "--data-dir=" + j.dir}
	for _, command := range [][]string{{"init"}, {"init", "--url", "https://rondo.test"}} {
		_, notes := j.runRondo(0, append(command, flags...)...)
		for _, flag := range flags {
			name, _, _ := strings.Cut(flag, "=")
			wantContains(t, notes, name+" is ignored")
		}
	}
	if readFile(t, j.path("data/secrets.key")) != key {
		t.Error("a repeat has changed the encryption key")
	}

	out, notes := j.runRondo(0, "connector", "create", "smtp",
		"--setting", "server="+address, "--setting", "security=none", "--setting", "from=rondo@example.com")
	wantContains(t, out, "notifies nobody yet")
	wantContains(t, notes, "the TCP connection failed")
	j.wantCommandFails("the TCP connection failed", "connector", "test", "smtp")
	startMailServer(t, address)
	j.runRondo(0, "connector", "test", "smtp")
	j.awaitOutput("no admin has an email address", "cluster", "status", "--check")
	_, notes = j.runRondo(0, "connector", "set", "smtp", "--setting", "security=tls")
	wantContains(t, notes, "set security=starttls")
}
