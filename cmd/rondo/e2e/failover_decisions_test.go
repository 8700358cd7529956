package e2e

import (
	"strings"
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

// TestFailoverDecisions starts a successor after the old cluster has continued, and abandons it. It then does so
// again and confirms it, and finally rolls back to a backup of the first cluster.
func TestFailoverDecisions(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	c := startSiteCluster(t, "a", "b")
	primary, standby := c.machines[0], c.machines[1]
	primary.runPageCommands("rondo cluster hosts --allow crm.example.com")
	backup := primary.takeBackup()
	failover := twoSitesCommands(t, "Failover")[0]
	standby.wantCommandFails("knows of no failover", "recover", "--abandon")
	standby.wantCommandFails("systemctl stop rondo", "recover", "--look")
	for round, decision := range twoSitesCommands(t, "Abandon or confirm a failover") {
		primary.kill()
		standby.runPageCommands(failover[:2]...)
		primary.powerOn()
		c.sendCustomers(primary, round, round+1)
		standby.runPageCommands(failover[2:]...)
		standby.awaitResponse("/readyz", "rondo recover --abandon")
		standby.wantCommandFails("another cluster continues", "recover", "--confirm", "--if-serving")
		standby.wantCommandFails("--abandon instead", "recover", "--rejoin")
		standby.awaitResponse("/v1/cluster/health", "This node serves no requests, because the old cluster has continued")
		standby.awaitResponse("/v1/cluster/nodes", `"reason_code":"recovery_needs_operator"`)
		primary.awaitResponse("/v1/cluster/health", "run rondo recover --abandon on "+standby.id)
		primary.awaitResponse("/readyz?verbose", "1 in the serving cluster, and 0 in the stopped one")
		standby.runPageCommands(decision[0], decision[0])
		if round == 0 && standby.awaitFollowsOrStays(primary) {
			t.Fatal("the standby has not returned")
		}
	}
	primary.awaitFollowsOrStays(standby)
	primary.wantCommandFails("rondo recover --rejoin", "cluster", "switchover", "a", "--wait", "1h")
	standby.wantCommandFails("rondo recover --rejoin", "cluster", "switchover", "a", "--wait", "0s")
	primary.recoverLostConversations(standby)
	c.wantCustomersAssigned(primary, 2)
	standby.wantCommandFails("cannot be abandoned", "recover", "--abandon")

	var rollback []string
	for _, title := range []string{"Roll back to a backup", "Roll back one node", "Add the other nodes again"} {
		for _, line := range manualSectionCommands(t, title) {
			rollback = append(rollback, "sudo "+strings.NewReplacer("/var/backups/rondo", c.backups, "NAME", backup).Replace(line))
		}
	}
	primary.runPageCommands(rollback[0])
	primary.wantCommandFails("still has a leader", strings.Fields(rollback[2])[2:]...)
	standby.runPageCommands(rollback[0])
	wantContains(t, primary.runPageCommands(rollback[1:4]...), "2 requests")
	primary.awaitFollowsOrStays(primary)
	wantContains(t, standby.runPageCommands(rollback[4:]...), "2 requests")
	_, listed := standby.runRondo(0, "resume")
	for _, want := range []string{"admin_hosts: crm.example.com", "webhook_hosts: 127.0.0.1:", "backup.to: " + c.backups} {
		wantContains(t, listed, want)
	}
}

// TestAbandonKeepsTheOnlyWorkingCluster repeats the recovery first, which must change neither the advice nor the check.
func TestAbandonKeepsTheOnlyWorkingCluster(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	c := startSiteCluster(t, "a", "b")
	primary, standby := c.machines[0], c.machines[1]
	failover := twoSitesCommands(t, "Failover")[0]
	primary.kill()
	_, nextSteps, _ := strings.Cut(standby.runPageCommands(failover[:2]...), "Next:")
	wantContains(t, nextSteps, "--abandon")
	wantContains(t, standby.runPageCommands(failover[1:]...), nextSteps)
	standby.awaitFollowsOrStays(standby)
	standby.wantCommandFails("only working cluster", "recover", "--abandon")
	standby.runPageCommands(twoSitesCommands(t, "Failover")[1]...)
	standby.wantCommandFails("add --force BEFORE", "recover", "--abandon")
	standby.runRondo(0, "recover", "--abandon", "--force")
	primary.powerOn()
	primary.runRondo(0, "cluster", "status", "--check", "--wait", "1m")
}

// TestAdviceOnASmallStandbySite follows the status through a failover that is given up, and one that is completed.
func TestAdviceOnASmallStandbySite(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	c := startSiteCluster(t, "a", "a", "a", "b")
	siteA, standby := c.machines[:3], c.machines[3]
	failover := twoSitesCommands(t, "Failover")[0]
	beginFailover := func() {
		standby.runRondo(0, "cluster", "status", "--check", "--may-fail", "1", "--wait", "1m")
		for _, m := range siteA {
			m.kill()
		}
		standby.runPageCommands(failover[:2]...)
	}
	powerOnSiteA := func() {
		for _, m := range siteA {
			m.powerOn()
		}
	}
	standby.runPageCommands("rondo cluster switchover a")
	beginFailover()
	powerOnSiteA()
	siteA[0].awaitResponse("/v1/cluster/health", "rondo recover --abandon there first")
	standby.wantCommandFails("rondo recover --abandon first", "cluster", "status", "--timeout", "1s")
	standby.runPageCommands("rondo recover --abandon", failover[2])

	beginFailover()
	standby.powerOn()
	standby.awaitResponse("/v1/cluster/health", "#fail-back")
	wantContains(t, standby.runPageCommands("rondo recover --rejoin"), "already in the new cluster")
	standby.wantCommandFails("waiting: ", "cluster", "switchover", "a", "--wait", "2s")
	powerOnSiteA()
	standby.awaitResponse("/v1/cluster/health", "run: rondo cluster switchover a")
	standby.runPageCommands("rondo cluster switchover a", "rondo cluster status --check --may-fail 1 --wait 1m")
	standby.wantCommandFails("and needs 3", "cluster", "switchover", "b", "--wait", "0s")
}
