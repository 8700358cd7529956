package verify

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/cluster/archive"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/keyring"
	"github.com/rondohq/rondo/scripts/tier"
)

const erasedAddress = "dee@example.com"

// clusterToSign has turns, a skipped agent, a manual assignment, free text and an address as an id.
func clusterToSign(t testing.TB, level uint32) *testCluster {
	c := newTestCluster(t, level)
	for _, id := range []store.AgentID{"ana", "ben", "cho"} {
		c.mustApply(fsm.PutAgent{ID: id, Name: "A"}, fsm.PutPresence{Agent: id, Status: map[bool]string{true: "away", false: "available"}[id == "ben"]})
	}
	c.mustApply(
		fsm.PutTeam{ID: "sales", Name: "Sales", Greeting: "Grüße <\"&> 😀", Members: []fsm.TeamMember{{Agent: "ana"}, {Agent: "ben"}, {Agent: "cho"}}},
		fsm.PutInbox{ID: "web", Name: "Web", Assignment: fsm.InboxAssignment{Mode: "rotation", Team: "sales"}},
		fsm.PutContact{ID: erasedAddress, Name: "Dee", Addresses: []string{erasedAddress}}, fsm.PutContact{ID: "eve", Name: "Eve"},
		fsm.OpenConversation{ID: "c1", Inbox: "web", Contact: erasedAddress}, fsm.OpenConversation{ID: "c2", Inbox: "web", Contact: "eve"},
		fsm.PutTag{Conversation: "c1", Tag: "diabetes"}, fsm.PutTag{Conversation: "c2", Tag: "vip"},
		fsm.AssignConversation{Conversation: "c2", Agent: "ana"}, fsm.CloseConversation{Conversation: "c1"},
	)
	return c
}

func startNodeToSign(t *testing.T) *signingNode {
	return startSigningNode(clusterToSign(t, store.MaxFeatureLevel), new(keyring.Keyring), false)
}

func (n *signingNode) openConversation(id store.ConversationID) {
	n.c.mustApply(fsm.OpenConversation{ID: id, Inbox: "web", Contact: "eve"})
}

// wantNodeScript runs the implementation of the manual's recipe in JavaScript.
func wantNodeScript(t *testing.T, key, checkpoint string, lines []string, want string) {
	t.Helper()
	tier.Require(t, tier.CI)
	if _, err := exec.LookPath("node"); err != nil {
		t.Skip("Node.js is not installed")
	}
	out, _ := exec.Command("node", "testdata/verify.mjs", writeTempFile(t, "key", key), writeTempFile(t, "checkpoint", checkpoint),
		writeTempFile(t, "events", strings.Join(lines, "\n"))).CombinedOutput()
	if !strings.Contains(string(out), want) {
		t.Errorf("verify.mjs says %s, want %q", out, want)
	}
}

// TestRandomHistoriesMatchTheirCheckpoints signs as the history grows and exports at its end, so a
// leaf must not depend on when it is computed.
func TestRandomHistoriesMatchTheirCheckpoints(t *testing.T) {
	tier.Require(t, tier.All)
	for _, seed := range []uint64{1, 3, 7} { // accounts and quotas, timers, leads
		l := newRandomWorkload(t, seed)
		n := startSigningNode(l.testCluster, new(keyring.Keyring), false)
		var kept []string
		for range 8 {
			l.run(40)
			kept = append(kept, n.checkpoint())
		}
		lines := n.export("0")
		newAuditor(t, n.publicKey(), kept...).want(fmt.Sprint("seed ", seed), lines, SignatureValid, "covers numbers 1 to")
		if seed == 1 {
			wantNodeScript(t, n.publicKey(), kept[7], lines, "valid: ")
			wantNodeScript(t, n.publicKey(), kept[7], slices.Delete(lines, 50, 51), "missing")
		}
	}
}

// TestLeavesAreFrozen pins a hash. If it changes, the checkpoints that users have kept no longer verify.
func TestLeavesAreFrozen(t *testing.T) {
	const frozen = "kXsg8vNNXwub3feBMjyK0x508juuclmXzuXIINbDdRE="
	c := clusterToSign(t, 9)
	tree, events := merkleTree{first: 1}, c.state.Events
	n := startSigningNode(c, new(keyring.Keyring), false)
	if w := n.request("POST", "/v1/checkpoints", ""); w.Code != http.StatusConflict {
		t.Errorf("during an upgrade: %d %s", w.Code, w.Body)
	}
	c.mustApply(fsm.RaiseSemantics{To: store.MaxFeatureLevel})
	checkpoint, lines := n.checkpoint(), n.export("0")
	newAuditor(t, n.publicKey(), checkpoint).want("after an upgrade", lines, SignatureValid, "covers numbers 1 to")
	for _, line := range lines {
		if e, _ := decodeEvent([]byte(line)); e.Data.Number != 0 && e.Data.Number <= events {
			event, _ := parseSignedEvent(e.JSON)
			tree.add(event.leafHash())
		}
	}
	if got := rootOf(tree.subtrees).String(); got != frozen {
		t.Errorf("%d events hash to %s, want %s", tree.size, got, frozen)
	}
}

func TestErasureChangesNoCheckpoint(t *testing.T) {
	n := startNodeToSign(t)
	kept, before := n.checkpoint(), n.export("0")
	n.c.mustApply(fsm.EraseContact{Contact: erasedAddress})
	newer, after := n.checkpoint(), n.export("0")
	for _, personal := range []string{erasedAddress, "diabetes"} {
		if !strings.Contains(strings.Join(before, ""), personal) || strings.Contains(strings.Join(after, ""), personal) {
			t.Errorf("%q must be in the export until the erasure, and only until then", personal)
		}
	}
	a := newAuditor(t, n.publicKey(), kept, newer)
	a.want("exported after the erasure", after, SignatureValid, "and extends")
	a.want("exported across the erasure", slices.Concat(before, after[len(before):]), SignatureValid, "and extends")

	// The same history with another address has the same root, so no guess can be confirmed.
	for i, line := range before {
		original, _ := parseSignedEvent([]byte(line))
		guess, _ := parseSignedEvent([]byte(strings.NewReplacer(erasedAddress, "x@example.com", "diabetes", "x").Replace(line)))
		if original.leafHash() != guess.leafHash() {
			t.Errorf("the leaf of line %d depends on personal data: %s", i, line)
		}
	}
}

func TestRetentionKeepsHistoryVerifiable(t *testing.T) {
	n := startNodeToSign(t)
	n.c.mustApply(fsm.PutHistoryRetention{Days: 7})
	var kept, continuous []string
	for day := range 12 {
		n.openConversation(store.ConversationID(fmt.Sprint("day", day)))
		kept = append(kept, n.checkpoint())
		after := "0"
		if day > 0 {
			e, _ := decodeEvent([]byte(continuous[len(continuous)-1]))
			after = e.ID
		}
		continuous = append(continuous, n.export(after)...)
		n.c.nowMs += 24 * time.Hour.Milliseconds()
	}
	key, shortened := n.publicKey(), n.export("0")
	if !n.c.state.Deleted.HasAny() {
		t.Fatal("retention deleted nothing")
	}
	newAuditor(t, key, kept...).want("exported from the first day", continuous, SignatureValid, "covers numbers 1 to")
	a := newAuditor(t, key, kept[8], kept[11])
	a.want("exported late", shortened, SignatureValid, "and extends")
	a.want("exported late, and cut", shortened[1:], SignatureInvalid, "the start is cut")
	e, _ := decodeEvent([]byte(shortened[2]))
	a.want("old files were deleted", shortened[2:], SignatureValid, "and extends", "--from", fmt.Sprint(e.Data.Number))
	a.want("old files were deleted", shortened[2:], SignatureValid, fmt.Sprintf("; numbers %d to", e.Data.Number), "--from", fmt.Sprint(e.Data.Number))
	newAuditor(t, key, kept[0], kept[11]).want("a checkpoint older than the export", shortened, SignatureInvalid, "cannot be compared")
	wantNodeScript(t, key, kept[11], shortened, "valid: ")

	n.openConversation("unsigned")
	n.c.nowMs += 8 * 24 * time.Hour.Milliseconds()
	n.openConversation("late")
	fresh, lines := n.checkpoint(), n.export("0")
	newAuditor(t, key, fresh).want("after unsigned events expired", lines, SignatureValid, "")
	newAuditor(t, key, kept[11], fresh).want("across expired unsigned events", lines, SignatureInvalid, "starts again")
}

func TestRestoreKeepsTheKeyAndShowsLostEvents(t *testing.T) {
	n := startNodeToSign(t)
	beforeBackup, key := n.checkpoint(), n.publicKey()
	var backup bytes.Buffer
	if err := archive.Write(&backup, n.c.state); err != nil {
		t.Fatal(err)
	}
	n.openConversation("lost")
	afterBackup := n.checkpoint()
	for i := range 20 {
		n.openConversation(store.ConversationID(fmt.Sprint("lost", i)))
	}
	longAfterBackup, unrestored := n.checkpoint(), n.export("0")
	n.c.nowMs++

	state, err := archive.Read(&backup)
	if err == nil {
		_, err = fsm.BecomeSuccessor(state, fsm.Succession{ClusterID: "restored", NowMs: n.c.nowMs, FromBackup: true})
	}
	if err != nil {
		t.Fatal(err)
	}
	c := &testCluster{t: t, state: state, nowMs: n.c.nowMs, keys: n.c.keys}
	restored := startSigningNode(c, n.keys, false)
	restored.openConversation("new")
	newest, lines := restored.checkpoint(), restored.export("0")
	newAuditor(t, key, beforeBackup, newest).want("kept before the backup", lines, SignatureValid, "and extends")
	newAuditor(t, key, afterBackup, newest).want("kept after the backup", lines, SignatureInvalid, "the cluster was restored")
	const lost = "the cluster was restored and lost events"
	newAuditor(t, key, afterBackup).want("only a lost checkpoint", lines, SignatureInvalid, lost)
	newAuditor(t, key, longAfterBackup).want("only a lost checkpoint, beyond the end", lines, SignatureInvalid, lost)
	newAuditor(t, key, newest).want("exported before the restore", unrestored, SignatureInvalid, lost)
	newAuditor(t, key, beforeBackup).want("only a checkpoint before the backup", lines, SignatureValid, "")
	newAuditor(t, key, beforeBackup).want("restored and cut", lines[:5], SignatureInvalid, "the end is cut, or was lost")

	keyless := startSigningNode(c, new(keyring.Keyring), false)
	keyless.openConversation("keyless")
	if w := keyless.request("POST", "/v1/checkpoints", ""); w.Code != http.StatusServiceUnavailable || !strings.Contains(w.Body.String(), "--replace") || len(keyless.keys.IDs()) > 0 {
		t.Errorf("without the encryption key: %d %s", w.Code, w.Body)
	}
	replace := fmt.Sprintf(`{"replaces":%q}`, key)
	newKey := keyless.field("public_key", "POST", "/v1/checkpoints/key", replace)
	if again := keyless.field("public_key", "POST", "/v1/checkpoints/key", replace); newKey == key || again != newKey {
		t.Errorf("%s was replaced by %s, and then by %s", key, newKey, again)
	}
	a, lines := newAuditor(t, key, beforeBackup, keyless.checkpoint()), keyless.export("0")
	a.want("without the new key", lines, SignatureInvalid, "another key")
	a.want("with both keys", lines, SignatureValid, "and extends", "--public-key", writeTempFile(t, "new.pub", newKey))
}

func TestWebhookStartsSigning(t *testing.T) {
	c := clusterToSign(t, store.MaxFeatureLevel)
	hook := fsm.PutWebhook{ID: "notary", Name: "Notary", URL: "https://notary.example/", Types: []string{"checkpoint.signed"}}
	hook.Minted = store.EncryptedSecret("sealed")
	c.mustApply(hook)
	n := startSigningNode(c, new(keyring.Keyring), true)
	for changed := n.Changed(); n.View(0).Signing.Checkpoint == ""; changed = n.Changed() {
		<-changed
	}
	lines := n.export("0")
	newAuditor(t, n.publicKey(), lines[len(lines)-1]).want("the event as the checkpoint file", lines, SignatureValid, "")
}

func TestVerifySignedCluster(t *testing.T) {
	n := startNodeToSign(t)
	kept := n.checkpoint()
	if again := n.checkpoint(); again != kept {
		t.Errorf("an unchanged history has a second checkpoint:\n%s", again)
	}
	n.openConversation("later")
	a := newAuditor(t, n.publicKey(), strings.ReplaceAll(kept, "\n", "\r\n"))
	if out, exit := runVerifyCommand(t, append(a.args, "--server", n.url)...); exit != 0 || !strings.Contains(out, "and extends") {
		t.Errorf("exit %d:\n%s", exit, out)
	}
}

func TestSignatureInputs(t *testing.T) {
	n := startNodeToSign(t)
	checkpoint, key, signed := n.checkpoint(), n.publicKey(), n.export("0")
	unsigned := strings.Split(strings.TrimSpace(string(n.c.eventLines())), "\n")
	a, nobody, other := newAuditor(t, key, checkpoint), auditor{t: t}, startNodeToSign(t)
	nobody.want("an earlier release's export", unsigned, SignatureUnsigned, "")
	nobody.want("no key", signed, SignatureNotChecked, "--public-key")
	a.want("an earlier release's export, with a key", unsigned, SignatureInvalid, "is unsigned")
	e, _ := decodeEvent([]byte(signed[5]))
	a.want("continued after an upgrade", slices.Concat(unsigned[:5], signed[5:]), SignatureValid, "5 before --from", "--from", fmt.Sprint(e.Data.Number))
	newAuditor(t, key, other.checkpoint()).want("another cluster's checkpoint", signed, SignatureInvalid, "another key")
	newAuditor(t, key, strings.Replace(checkpoint, "time 2", "time 1", 1)).want("a changed checkpoint", signed, SignatureInvalid, "was changed")
	newAuditor(t, key, key).want("a key as the checkpoint", signed, "unreadable", "not a checkpoint")
	newAuditor(t, checkpoint, checkpoint).want("a checkpoint as the key", signed, "unreadable", "not a public key")
	newAuditor(t, key).want("no checkpoint", signed, "unreadable", "needs --checkpoint")
	for _, query := range []string{"signed=yes", "signed=true&team=sales"} {
		if w := n.request("GET", "/v1/events?"+query, ""); w.Code/100 != 4 || !strings.Contains(w.Body.String(), "signed") {
			t.Errorf("%s: %d %s", query, w.Code, w.Body)
		}
	}

	// PostgreSQL sorts names, adds spaces and escapes differently.
	for i, line := range signed {
		text, _ := json.MarshalIndent(decodeAny(line), "", " ")
		signed[i] = strings.ReplaceAll(string(text), "\n", "")
	}
	a.want("reformatted", signed, SignatureValid, "")
}

func TestSignatureMessages(t *testing.T) {
	n := startNodeToSign(t)
	checkpoint, key, lines := n.checkpoint(), n.publicKey(), n.export("0")
	a, other := newAuditor(t, key, checkpoint), startNodeToSign(t)
	other.checkpoint()
	wrongKey := newAuditor(t, other.publicKey(), checkpoint)
	out, exit := runVerifyCommand(t, append(wrongKey.args, writeTempFile(t, "events", strings.Join(lines, "\n")))...)
	keyID := strings.Join(strings.Split(key, "+")[:2], "+")
	if exit != 1 || !strings.Contains(out, "names another key, "+keyID) || !strings.HasSuffix(out, "signatures were not checked") {
		t.Errorf("a wrong key: exit %d:\n%s", exit, out)
	}
	reset := slices.Insert(slices.Clone(lines), 0, `{"type":"reset"}`)
	a.want("a leading reset", reset, SignatureInvalid, "begins with a reset line")
	a.want("a leading reset, with --from", reset, SignatureValid, "", "--from", "1")
	if got := a.verify(lines); strings.Contains(got.Detail, "only their own") {
		t.Errorf("a whole history: %s", got.Detail)
	}
}

// TestUnnumberedEventIsProtected covers a cluster's first event, which is in no checkpoint's tree.
func TestUnnumberedEventIsProtected(t *testing.T) {
	n := startNodeToSign(t)
	checkpoint, key, lines := n.checkpoint(), n.publicKey(), n.export("0")
	if strings.Contains(lines[0], `"number"`) {
		t.Fatalf("the first event has a number: %s", lines[0])
	}
	a, edited := newAuditor(t, key, checkpoint), replaceInLine(lines, "term.begun", `"node":"n1"`, `"node":"n2"`)
	a.want("edited", edited, SignatureInvalid, "was changed")
	a.want("dropped", lines[1:], SignatureInvalid, "the start is cut")
	a.want("repeated", slices.Insert(slices.Clone(lines), 0, lines[0]), SignatureInvalid, "does not follow")
	wantNodeScript(t, key, checkpoint, edited, "was changed")
	wantNodeScript(t, key, checkpoint, lines[1:], "missing")
}

func TestManualListsTheLeaf(t *testing.T) {
	page, err := os.ReadFile("../../../../httpapi/manual/events.md")
	if err != nil {
		t.Fatal(err)
	}
	var listed []string
	for _, group := range regexp.MustCompile(`(?m)^(event|data|data\.decision): +([^:]+)$`).FindAllStringSubmatch(strings.ReplaceAll(string(page), "```", ":"), -1) {
		for name := range strings.FieldsSeq(group[2]) {
			listed = append(listed, strings.TrimPrefix(group[1]+"."+name, "event."))
		}
	}
	if !slices.Equal(listed, leafPaths) {
		t.Errorf("the manual lists %v, want %v", listed, leafPaths)
	}
}
