package e2e

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

func (c *siteCluster) sendCustomers(on joinMachine, from, to int) {
	c.t.Helper()
	api := c.clientOf(on)
	for customer := from; customer < to; customer++ {
		if _, _, err := sendFirstMessage(c.t.Context(), api, customer); err != nil {
			c.t.Fatal(err)
		}
	}
}

func (j joinMachine) awaitResponse(path, want string) {
	j.t.Helper()
	eventually(j.t, j.id+" responds with "+want, func() error {
		if _, body := j.getAsOwner(path); !strings.Contains(body, want) {
			return errorText(lastLines([]byte(body), 20))
		}
		return nil
	})
}

// takeBackup returns the name of a new backup. It retries while the first scheduled backup runs.
func (j joinMachine) takeBackup() (name string) {
	j.t.Helper()
	eventually(j.t, j.id+" takes a backup", func() error {
		output, ok := j.tryRondo("backup", "create")
		if !ok {
			return errorText(output)
		}
		name = strings.Fields(output)[0]
		return nil
	})
	return name
}

// TestFailoverWithLostWrites recovers on the standby that is furthest behind, after the primary has gone on alone.
func TestFailoverWithLostWrites(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	c := startSiteCluster(t, "a", "b", "")
	primary, founder, newer := c.machines[0], c.machines[1], c.machines[2]
	settings := strings.Replace(readFile(t, newer.path("rondo.toml")), `region = ""`, "region = 'b'\nread_replica = true", 1)
	newer.writeFile("rondo.toml", settings)
	newer.joinThrough(primary)
	primary.runRondo(0, "token", "create", "leaked", "--role", "admin")
	founder.runPageCommands("rondo events copy --to export --once")
	founder.stopGracefully()
	founder.wantCommandFails("still has a leader", "recover", "--yes", "--old-nodes-are-off")
	c.sendCustomers(newer, 0, 3)
	newer.stopGracefully()

	c.sendCustomers(primary, 3, 6)
	c.wantCustomersAssigned(primary, 6)
	primary.writeFile("more.ndjson", `{"method":"POST","path":"/v1/conversations","body":{"id":"c1","inbox":"sms","from":{"address":"+1666"}}}
{"method":"POST","path":"/v1/inboxes/sms/forms","body":{"id":"f1","form":"demo","from":{"address":"+1777"},"fields":{"budget":"plenty"}}}
{"method":"PUT","path":"/v1/contacts/bob","body":{"name":"Bob"}}
{"method":"POST","path":"/v1/conversations","body":{"id":"c2","inbox":"sms","contact":"bob"}}
`)
	primary.runPageCommands("rondo batch more.ndjson", "rondo token delete leaked", "rondo backup create",
		"rondo events copy --to export --once")
	eventually(t, "the revocation is listed", func() error {
		if list := readBackupRemovalLists(t, c.backups); !regexp.MustCompile(`"leaked",[^}]*revision`).MatchString(list) {
			return errorText(list)
		}
		return nil
	})
	primary.kill()
	newer.powerOn()
	newer.awaitResponse("/v1/cluster", "cluster_id")

	report := founder.runPageCommands(twoSitesCommands(t, "Failover")[0]...)
	founder.runPageCommands(twoSitesCommands(t, "Failover")[1]...)
	for _, want := range []string{"recovered      3 conversations", "1 token revoked", "newer backup", "not a rehearsal"} {
		wantContains(t, report, want)
	}
	if newer.awaitFollowsOrStays(founder) {
		t.Fatal("a survivor that lost nothing stays out")
	}
	newer.joinThrough(founder, "--replace") // the procedure for one site does no harm
	c.sendCustomers(newer, 6, 30)
	primary.wantCommandFails("has already replaced", "recover", "--yes", "--old-nodes-are-off")
	primary.powerOn()
	if !primary.awaitFollowsOrStays(founder) {
		t.Fatal("a node with lost writes has followed")
	}
	primary.awaitResponse("/readyz", "#rejoin-the-other-nodes")
	founder.awaitResponse("/readyz?verbose", "run rondo recover --rejoin on ")
	primary.awaitResponse("/metrics", "rondo_cluster_replaced 1")
	listed := primary.recoverLostConversations(founder)
	if !regexp.MustCompile(`(ana|ben) +sms +\+15550000003`).MatchString(listed) || strings.Contains(listed, "+15550000002") {
		t.Errorf("the lost events are:\n%s", listed)
	}
	c.wantCustomersAssigned(primary, 30)
	founder.awaitResponse("/v1/conversations/c1", `"assignee"`)
	founder.awaitResponse("/v1/conversations/c2", `"bob"`)
	founder.awaitResponse("/v1/contacts", "plenty")
	founder.wantSignedHistoryWithBreak()
	wantContains(t, primary.runPageCommands("rondo events copy --to export --once", "cat export/*"), `"type":"reset"`)
	verified, _ := primary.tryRondo("verify", primary.path("export"))
	wantContains(t, verified, "were lost in a restore or recovery")

	primary.stopGracefully()
	if again, _ := primary.runRondo(0, "recover", "--missed", missedEntry.FindStringSubmatch(report)[1]); again != listed {
		t.Errorf("after the rejoin, the lost events are:\n%s", again)
	}
	entry := missedEntry.FindStringSubmatch(report)[1]
	_, warnings := primary.runRondo(0, "recover", "--missed", entry+"0")
	wantContains(t, warnings, "use --missed "+entry+".")
}

// TestRehearsalsNeverStopProduction makes copies with a member's id, certificate, gossip key and backups. Each
// runs beside production, which restarts and so asks for a successor.
func TestRehearsalsNeverStopProduction(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	c := startSiteCluster(t, "a", "b", "")
	production, member, staging := c.machines[0], c.machines[1], c.machines[2]
	saved := production.takeBackup()
	restore := "rondo restore --replace --backup " + saved
	member.stopGracefully()
	staging.runPageCommands("cp -a " + member.dir + "/. .")
	moves := []string{member.dir, staging.dir}
	for i := range portsPerNode {
		moves = append(moves, portAt(member.port, 0, i), portAt(staging.port, 0, i))
	}
	staging.writeFile("rondo.toml", strings.NewReplacer(moves...).Replace(readFile(t, member.path("rondo.toml"))))

	const confirmed = " --old-nodes-are-off"
	for i, rehearsal := range []struct {
		on      joinMachine
		command string
	}{
		{staging, "rondo recover --yes" + confirmed},
		{staging, restore + confirmed},
		{staging, restore + confirmed + " --cluster-advertise " + portAt(member.port, 0, 1)},
		{member, restore},
		{member, "rondo recover --yes" + confirmed}, // of the restored copy
		{member, "rm -r data; rondo restore --config rondo.toml " + filepath.Join(c.backups, saved)},
	} {
		production.kill()
		rehearsal.on.runPageCommands(rehearsal.command, "sudo systemctl start rondo")
		rehearsal.on.awaitFollowsOrStays(rehearsal.on)
		rehearsal.on.runRondo(0, "resume", "--yes")
		id := production.storedClusterID()
		production.powerOn()
		production.awaitFollowsOrStays(production)
		production.wantCommandFails("another cluster", "cluster", "add", portAt(rehearsal.on.port, 0, 1))
		c.sendCustomers(production, i, i+1)
		if production.storedClusterID() != id {
			t.Fatalf("production has followed %q", rehearsal.command)
		}
		rehearsal.on.kill()
	}

	member.wantCommandFails("still has a leader", strings.Fields(restore + confirmed)[1:]...)
	production.kill()
	member.runPageCommands(restore + confirmed)
	production.powerOn()
	production.awaitFollowsOrStays(production)
	member.runPageCommands("sudo systemctl start rondo")
	if !production.awaitFollowsOrStays(member) {
		t.Error("after a confirmed restore on a member, production does not keep its later writes")
	}
}

func TestJoinBindsClusterAndKeepsTLSSettings(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	all := newJoinMachines(t, 3)
	first, joining, company := all[0], all[1], all[2]
	first.runRondo(0, "init")
	company.runRondo(0, "init", "--no-start") // only for its certificates
	certificate, key, ca := company.path("tls/node.crt"), company.path("tls/node.key"), company.path("tls/ca.crt")
	joining.writeFile("rondo.toml", fmt.Sprintf("[http]\ntls_cert = %q\ntls_key = %q\ntls_client_ca = %q\n", certificate, key, ca))
	joining.joinThrough(first, "--replace", "--no-start")
	if got, want := joining.storedClusterID(), first.storedClusterID(); got != want {
		t.Errorf("before its first start, the node is bound to cluster %q, want %q", got, want)
	}
	company.runRondo(0, "tls", "client", "ops", "--dir", company.path("tls"))
	joining.joinThrough(first, "--tls-cert", company.path("tls/ops.crt"), "--tls-key", company.path("tls/ops.key"))
	for _, kept := range []string{certificate, key, ca} {
		wantContains(t, readFile(t, joining.path("rondo.toml")), kept)
	}
}
