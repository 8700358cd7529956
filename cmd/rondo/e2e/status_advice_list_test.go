package e2e

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

// adviceSources are the functions whose text rondo cluster status prints, by directory.
var adviceSources = map[string]*regexp.Regexp{
	"../command/cluster":             regexp.MustCompile(`(?i)(says?|hint|warning)$`),
	"../server":                      regexp.MustCompile(`^Held$`),
	"../../../httpapi/clusterhealth": regexp.MustCompile(``),
	"../../../fsm/query/usage":       regexp.MustCompile(``),
	"../../../cluster": regexp.MustCompile(`^(healthChecks|\w+Check|stopIfDiverged|evaluateCheckpoint|setHealth|` +
		`failBackNotices|reportUnfinishedDemotions|` +
		`nonMemberStatus|wipedNodeError|removedNodeError|rejectAllRequests|holdError|status|describeLag|likelyBottleneck|memoryAdvice)$`),
}

// advicePattern matches a text that names a command or a page, or has a clause in the imperative.
var advicePattern = regexp.MustCompile(`rondo [a-z]+|/manual/|(?i:(^|[.:;,] +)(add|check|correct|delete|enable|fix|free|give|move|put|raise|remove|replace|restart|run|see|set|split|start|stop|synchronise|upgrade|use|wait) )`)

// followedAdvice lists each piece of advice under the test that follows it: a phrase of the advice,
// in which %s stands for a value, and the code, command or link by which the test recognises it.
var followedAdvice = map[string][]struct{ phrase, marker string }{
	"TestAdviceOnNodes": {
		{"This node is waiting for a cluster", "#waiting-for-a-cluster"},
		{"Start %s again.", "state=stopped do=start_node"},
		{"Start %s again; if its machine is lost", "state=impaired do=start_node"},
		{"Add nodes: a cluster of three", "do=add_nodes"},
		{"is kept out: stop it, and", "failing=identity"},
		{"takes no part in the cluster: stop it", "/manual/operate#if-a-machine-was-cloned"},
		{"If they should belong to this one, move their data directories aside", "failing=gossip"},
		{"and remove %s: rondo cluster remove %s", "rondo cluster remove"},
		{"use rondo recover", "rondo recover"},
		{"An election takes less than a second unless the disks are slow; check again", "state=leaderless"},
		{"run rondo cluster status on another node", "rondo cluster status"},
		{"keep that cluster, and rejoin this node to it", "#rejoin-the-other-nodes"},
	},
	"TestNodeStopsOnlyIfOlderNodesCanContinue": {
		{"install the new version there, and restart it", "runs a version before"},
	},
	"TestAdviceOnALostRegion": {
		{"wait for it to return before you remove", "#region-lost"},
	},
	"TestFailoverWithLostWrites": {
		{"For details, see", "#rejoin-the-other-nodes"},
		{"nodes of a cluster that this one replaced", "run rondo recover --rejoin on "},
	},
	"TestFailoverDecisions": {
		{"run rondo recover --abandon on this node", "rondo recover --abandon"},
		{"If a failover was begun there", "run rondo recover --abandon on "},
	},
	"TestWinnerNamesTheRivalThatMustRejoin": {
		{"another cluster on this cluster's machines", "keep their data"},
	},
	"TestBothSidesPrintTheSameStep": {
		{"the other one has stopped: run rondo recover", "the other one has stopped"},
	},
	"TestRevertedServer": {
		{"To accept the loss instead", "#reverted-machine"},
		{"rondo restore %s --backup %s", "--old-nodes-are-off"},
	},
	"TestRevertedServerRepeatsRemovalsOnlyOnRequest": {
		{"If it is a copy, stop it", "If it is a copy, stop it"},
		{"If it was reverted, run rondo recover --confirm", "recover --confirm"},
	},
	"TestStandbyKeepsWhatARevertedSiteLacks": {
		{"rondo recover on %s", "rondo recover on b1"},
	},
	"TestAdviceOnASmallStandbySite": {
		{"If you began a failover on", "--abandon there first"},
		{"Starting it continues a failover", "--abandon first"},
		{"new cluster that still lacks", "#fail-back"},
		{"To move the votes to site", "run: rondo cluster switchover a"},
	},
	"TestWinnerPausesUntilItsRivalGivesWay": {
		{"a recovery has left two clusters", "#failover-on-two-nodes"},
	},
	"TestServingClusterOutlastsOneWithoutQuorum": {
		{"start its other nodes. If they are lost", "start its other nodes"},
	},
	"TestAbandonConfirmedFailover": {
		{"The failover is not confirmed", "The failover is not confirmed"},
	},
	"TestUnfinishedDemotionBlocksTheElection": {
		{"start the unreachable voters", "#unfinished-demotion"},
	},
	"TestAdviceOnLinks": {
		{"check its machine and its cluster port", "failing=response"},
		{"may still have a quorum: run rondo cluster status on one of them", "rondo cluster status"},
	},
	"TestAdviceOnTime": {
		{"run: rondo cluster accept-time", "rondo cluster accept-time"},
		{"see /manual/backup-and-restore#undo-a-leap-in-time", "#undo-a-leap-in-time"},
		{"this node's clock is far ahead of cluster time", "rondo cluster status"},
		{"if it is not a rehearsal, run: rondo resume", "backups_failing=true"},
		{"To send them, run: rondo resume.", `"paused":true`},
	},
	"TestAdviceOnVoters": {
		{"run rondo cluster add %s to see why", "rondo cluster add"},
		{"set cluster.max_voters to 3 or more", "cluster.max_voters"},
		{"Add a node in another %s.", "Region eu"},
		{"was removed from its cluster: stop it", "rondo join --replace"},
		{"Add a voting node.", "remains a voter"},
		{"synchronise the clock (NTP)", "NTP"},
	},
	"TestAdviceOnLentVotes": {
		{"stop no other node until their votes have returned", "#voter-placement"},
	},
	"TestAdviceOnBackups": {
		{"set backup.to on every node.", "backups_scheduled=false"},
	},
	"TestAdviceOnSharedSettings": {
		{"Use the same value on every node", "webhook_hosts differs"},
	},
	"TestAdviceOnSecurity": {
		{"run: rondo connector key --from FILE.", "rondo connector key --from"},
		{"Set gossip.secret_key on all nodes", "gossip.secret_key"},
		{"To enable it, run: rondo access start", "rondo access start"},
	},
	"TestAdviceOnGossipKeys": {
		{"set the same gossip.secret_key on all nodes", "gossip key differs on "},
	},
	"TestAdviceOnLocalOnly": {
		{"To admit others, run: rondo access start", "rondo access start"},
	},
	"TestAdviceOnUpgrade": {
		{"upgrade it, or remove it if it is permanently lost", "waits_for"},
		{"To close it now, run: rondo cluster finish-upgrade.", `"way_back_closes":"`},
		{"until you close the downgrade window", `"way_back_closes":null`},
		{"Set http.allowed_hosts to the names", "http.allowed_hosts"},
	},
	"TestAdviceOnWebhooks": {
		{"To enable it again, run: rondo webhook set", "trouble=gone"},
		{"Fix the endpoint, then run: rondo webhook set", "trouble=failing"},
		{"To diagnose, run: rondo webhook test", "trouble=late"},
		{"For details, run: rondo webhook show", "trouble=missed"},
	},
	"TestAdviceOnAbandonedWork": {
		{"Fix the receiver, then run: rondo webhook resend", "trouble=given_up"},
		{"For the causes, run: rondo connector failed", "rondo connector failed"},
	},
	"TestLimitsCommand": {
		{"of memory for the higher limit, run: rondo cluster limits", "rondo cluster limits --idempotency-keys"},
		{"raise it with rondo cluster limits", "#idempotency-key-limit-reached"},
	},
	"TestMemoryFull": {
		{"or set retention periods with rondo cluster retention", "rondo cluster retention"},
	},
	"TestDiskFull": {
		{"is nearly full: free up space.", "do=make_room"},
		{"free up space on the data volume", "[!]disk"},
	},
	"TestMissingEncryptionKey": {
		{"To copy it, run: rondo connector key.", "rondo connector key"},
	},

	// These are in package cluster, whose simulation can slow down or damage a node.
	"TestAdviceOnStuckReplication": {
		{"move the data directory to a faster disk", "disk"},
		{"give it more CPU", "CPU"},
		{"give the node a faster network link to the leader", "network"},
	},
	"TestEveryNodeReportsTheLeaderAndACutLink": {
		{"check the connections between the cluster ports", "cannot reach"},
	},
	"TestNodeThatCannotConnectStillNamesTheLeader": {
		{"so the cluster has a quorum. Run rondo cluster status on another node", "cannot reach"},
	},
	"TestDecayedSnapshotIsReplaced": {
		{"not replaced yet: wait for the next snapshot", "#corrupt-data-directory"},
	},
	"TestCheckpoint": {
		{"stop the node, remove it from the cluster, and rejoin it", "node_id"},
	},
	"TestDoubtfulTailDoesNotOutvoteAGoodCopy": {
		{"which may have the missing entries", "missing entries"},
	},
}

// stringLiterals returns the string literals under a node. A concatenation is one text.
func stringLiterals(root ast.Node) (list []string) {
	var concatenate func(ast.Node) string
	concatenate = func(n ast.Node) string {
		switch n := n.(type) {
		case *ast.BasicLit:
			text, _ := strconv.Unquote(n.Value) // "" for a number
			return text
		case *ast.BinaryExpr:
			return concatenate(n.X) + concatenate(n.Y)
		}
		list = append(list, stringLiterals(n)...)
		return "%s"
	}
	ast.Inspect(root, func(n ast.Node) bool {
		switch n.(type) {
		case *ast.BasicLit, *ast.BinaryExpr:
			text := concatenate(n)
			list = append(list, text)
			return false
		}
		return true
	})
	return list
}

// literalsByFunction returns the texts of the functions in a directory's tests, or in its other files.
func literalsByFunction(t *testing.T, dir string, tests bool) map[string][]string {
	t.Helper()
	found := map[string][]string{}
	files, _ := filepath.Glob(filepath.Join(dir, "*.go"))
	for _, path := range files {
		if strings.HasSuffix(path, "_test.go") != tests {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for _, d := range file.Decls {
			if f, ok := d.(*ast.FuncDecl); ok {
				found[f.Name.Name] = append(found[f.Name.Name], stringLiterals(f)...)
			}
		}
	}
	return found
}

// TestAllAdviceIsFollowed fails if status gives advice that no test follows, or if a listed test
// no longer waits for its advice.
func TestAllAdviceIsFollowed(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	var phrases, advice []string
	tests := literalsByFunction(t, ".", true)
	for test, list := range literalsByFunction(t, "../../../cluster", true) {
		tests[test] = append(tests[test], list...)
	}
	for test, list := range followedAdvice {
		for _, followed := range list {
			phrases = append(phrases, followed.phrase)
			if !slices.ContainsFunc(tests[test], func(text string) bool { return strings.Contains(text, followed.marker) }) {
				t.Errorf("%s does not wait for %q, which stands for %q", test, followed.marker, followed.phrase)
			}
		}
	}
	for dir, printed := range adviceSources {
		for name, list := range literalsByFunction(t, dir, false) {
			for _, text := range list {
				if !printed.MatchString(name) || !advicePattern.MatchString(text) {
					continue
				}
				advice = append(advice, text)
				if !slices.ContainsFunc(phrases, func(phrase string) bool { return strings.Contains(text, phrase) }) {
					t.Errorf("%s, %s: follow this advice in a test, and add it to followedAdvice: %q", dir, name, text)
				}
			}
		}
	}
	for _, phrase := range phrases {
		if !strings.Contains(strings.Join(advice, "\n"), phrase) {
			t.Errorf("status no longer says %q", phrase)
		}
	}
}
