package e2e

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

// TestRevertedServer reverts a single server twice to the same image. It accepts the first loss, and restores after the second.
func TestRevertedServer(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	c := startSiteCluster(t, "a")
	server := c.machines[0]
	restartAfter := func(commands ...string) (output string) {
		server.stopGracefully()
		output = server.runPageCommands(commands...)
		server.powerOn()
		server.awaitFollowsOrStays(server)
		return output
	}
	used := map[string]bool{}
	sendNewCustomer := func() {
		id, _, err := sendFirstMessage(t.Context(), c.clientOf(server), len(used))
		if err != nil || used[id] {
			t.Fatalf("the new conversation is %q (%v), want none of %v", id, err, used)
		}
		used[id] = true
	}
	const revert = "rm -r data; cp -a image data"
	restartAfter("cp -a data image")
	sendNewCustomer()
	newer := server.takeBackup()

	restartAfter(revert)
	sendNewCustomer()
	restartAfter()
	server.wantCommandFails("#reverted-machine", "cluster", "status", "--check")
	server.awaitResponse("/v1/reports/problems", "cluster_unhealthy")
	server.awaitResponse("/metrics", `rondo_check_ok{check="history"} 0`)
	server.awaitResponse("/uptimez", "fail")
	later := server.takeBackup()
	server.wantCommandFails(newer, "restore", "--replace")
	server.wantCommandFails("1 conversation  "+later, "restore", "--replace")
	server.wantCommandFails("knows of no failover", "recover", "--confirm", "--if-serving")
	wantContains(t, server.runPageCommands("rondo recover --confirm", "rondo cluster status --check"), "The loss is accepted")
	var requested string
	eventually(t, "the confirmation has caused a backup", func() error {
		checksums, _ := filepath.Glob(filepath.Join(c.backups, "*.snapshot.sha256"))
		requested = strings.TrimSuffix(filepath.Base(slices.Max(checksums)), ".sha256")
		if requested == later {
			return errorText("the newest backup is still " + later)
		}
		return nil
	})
	restartAfter()
	server.runPageCommands("rondo cluster status --check")

	restartAfter(revert)
	sendNewCustomer()
	_, checks := server.getAsOwner("/readyz?verbose")
	restore := regexp.MustCompile(`rondo restore .* --old-nodes-are-off`).FindString(checks)
	wantContains(t, restore, requested)
	wantContains(t, restartAfter(restore), "1 request")
	sendNewCustomer()
	server.runPageCommands("rondo cluster status --check")
	server.wantSignedHistoryWithBreak()
}

// The server has grown past the backup's index by the time that it can read the destination.
func TestRevertIsFoundOnceTheDestinationReturns(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	c := startSiteCluster(t, "a")
	server := c.machines[0]
	const stop, start = "sudo systemctl stop rondo", "sudo systemctl start rondo"
	server.runPageCommands(stop, "cp -a data image", start)
	c.sendCustomers(server, 0, 3)
	newer := server.takeBackup()
	const nextSecond = "sleep 1" // backups are dated in seconds
	server.runPageCommands(stop, "rm -r data; mv image data", "mv "+c.backups+" away", nextSecond, start)
	c.sendCustomers(server, 3, 60)
	server.runPageCommands("mv -T away " + c.backups)
	server.awaitResponse("/v1/cluster/health", "the newer backup "+newer)
	c.sendCustomers(server, 60, 61)
}
