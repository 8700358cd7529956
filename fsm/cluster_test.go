package fsm

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

func init() {
	samples = append(samples, PutLimits{30_000_000, 4096})
	laterRows["header, with limits"] = store.SnapshotHeader{Magic: store.SnapshotMagic, Format: store.SnapshotFormat, Meta: store.Meta{Index: 1, Settings: store.Settings{MaxKeys: 1, RecordBytes: 2, LimitsRevision: 3}}}
	laterRows["item that follows"] = Item{Kind: 1, Body: []byte{0xa0}, Follows: true}
}

func TestPutLimits(t *testing.T) {
	for c, valid := range map[PutLimits]bool{
		{}: true, {MinKeyLimit, MinHistoryMiB}: true, {MaxKeyLimit, MaxHistoryMiB}: true,
		{MinKeyLimit - 1, 0}: false, {MaxKeyLimit + 1, 0}: false, {0, MinHistoryMiB - 1}: false, {0, MaxHistoryMiB + 1}: false,
	} {
		if err := c.Validate(); (err == nil) != valid {
			t.Errorf("%+v: %v", c, err)
		}
	}
	h := newHarness(t)
	if h.mustApply(PutLimits{store.DefaultMaxKeys, 0}); h.state.Settings.LimitsRevision != 0 {
		t.Error("setting the defaults changed the revision")
	}
	created := h.mustApply(PutLimits{5000, 64})[0].Created
	if s := restoreSnapshot(t, snapshotBytes(t, h.state)).Settings; !created || s.MaxKeys != 5000 || s.HistoryLimit() != 64<<20 {
		t.Errorf("created %v, %d keys, %d bytes", created, s.MaxKeys, s.HistoryLimit())
	}
	created = h.mustApply(PutLimits{})[0].Created
	if s := h.state.Settings; created || s.MaxKeys != store.DefaultMaxKeys || s.HistoryLimit() != store.DefaultRecordBytes {
		t.Errorf("created %v, %d keys, %d bytes", created, s.MaxKeys, s.HistoryLimit())
	}
}

func messageNumbered(n int) ReceiveMessage {
	id := fmt.Sprint("m", n)
	return ReceiveMessage{Inbox: "i", ID: id, From: store.Sender{Address: id}, MintedContact: store.ContactID(id), MintedID: store.ConversationID(id)}
}

// TestPastTheKeyLimit sends more messages a day than the limit allows, for two days, and restores
// a snapshot on the way. Only messages are rejected, every retry within 24 hours gets its first
// outcome, and messages are accepted again when keys expire.
func TestPastTheKeyLimit(t *testing.T) {
	r, h := rand.New(rand.NewPCG(tier.Seed()+41, 8)), newHarness(t)
	h.setUpTeam(2, store.RotationSettings{})
	h.mustApply(setAvailable(0), setAvailable(1), PutLimits{IdempotencyKeys: MinKeyLimit})
	type sent struct {
		item  Item
		first store.Outcome
		atMs  int64
	}
	var applied []sent
	var open []store.ConversationID
	send := func(c Command) store.Outcome {
		it := h.itemWithKey(c, store.IdempotencyKey{Source: store.KeyClient, Scope: "agent:x", Text: fmt.Sprint(h.keyCount)})
		out := h.apply(it)[0]
		if out.Rejection == nil {
			applied = append(applied, sent{it, out, h.nowMs})
		}
		return out
	}
	rejected, recovered := 0, 0
	for n, endMs := 0, h.nowMs+2*store.KeyLifetimeMs; h.nowMs < endMs; n++ {
		h.nowMs += r.Int64N(140_000)
		full := h.state.Keys.Len() >= MinKeyLimit
		switch out := send(messageNumbered(n)); {
		case full != (out.Rejection != nil) || full && out.Rejection.Reason != store.TooManyKeys:
			t.Fatalf("message %d with %d keys: %+v", n, h.state.Keys.Len(), out.Rejection)
		case full:
			rejected++
		default:
			open, recovered = append(open, messageNumbered(n).MintedID), recovered+min(rejected, 1)
		}
		if n%6 == 0 {
			other := []Command{setAvailable(r.IntN(2)), CloseConversation{open[0]}, putAgent(2)}[r.IntN(3)]
			if out := send(other); out.Rejection != nil {
				t.Fatalf("%T with %d keys: %+v", other, h.state.Keys.Len(), out.Rejection)
			}
			open = open[1:]
		}
		if again := applied[r.IntN(len(applied))]; h.nowMs-again.atMs <= store.KeyLifetimeMs {
			again.first.Replayed = true
			if out := h.apply(again.item)[0]; !reflect.DeepEqual(out, again.first) {
				t.Fatalf("a retry got %+v, want %+v", out, again.first)
			}
		}
		if n == 1100 {
			h.state = restoreSnapshot(t, snapshotBytes(t, h.state))
		}
	}
	if rejected < 200 || recovered < 500 {
		t.Errorf("%d messages were rejected, and %d accepted after the first rejection", rejected, recovered)
	}
}

// TestKeyLimitRejectsRestOfSequence checks that an item that follows a rejected message does not overtake it,
// while other items of the entry are applied. Raising the limit takes effect at once.
func TestKeyLimitRejectsRestOfSequence(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(1, store.RotationSettings{})
	known := h.item(setAvailable(0))
	h.apply(known)
	h.state.Settings.MaxKeys = 1
	items := []Item{h.item(putAgent(1)), h.item(messageNumbered(1)), known, h.item(putAgent(2)), h.item(putAgent(3)), h.item(putAgent(4)),
		h.item(PutLimits{}), h.item(messageNumbered(1))}
	for _, i := range []int{1, 2, 3, 5} {
		items[i].Follows = true
	}
	for i, out := range h.apply(items...) {
		if want := i == 1 || i == 3; (out.Rejection != nil) != want || out.IsRetryable() != want {
			t.Errorf("item %d: %+v", i, out.Rejection)
		}
	}
}

// TestForgottenNodesAreBounded checks that the node that was removed first is dropped at the limit, so its id
// can be reused. Current nodes are never dropped.
func TestForgottenNodesAreBounded(t *testing.T) {
	nodes := store.NewNodes()
	nodes.Put(store.Node{ID: "n1", Revision: 1})
	for i := range MaxForgottenNodes + 3 {
		nodes.Put(store.Node{ID: store.NodeID(fmt.Sprintf("old%d", MaxForgottenNodes+3-i)), Removed: true, Revision: uint64(2 + i)})
		nodes.DropOldestRemoved(MaxForgottenNodes)
	}
	if nodes.Len() != MaxForgottenNodes+1 || nodes.CountAnnounced() != 1 {
		t.Fatalf("%d rows, %d known", nodes.Len(), nodes.CountAnnounced())
	}
	first, last := store.NodeID(fmt.Sprintf("old%d", MaxForgottenNodes+3)), store.NodeID("old1")
	if nodes.IsRemoved(first) || !nodes.IsRemoved(last) {
		t.Errorf("kept the first: %v, the last: %v", nodes.IsRemoved(first), nodes.IsRemoved(last))
	}
	if _, ok := nodes.Announced("n1"); !ok {
		t.Error("a node that is there was dropped")
	}
	if _, ok := nodes.Announced(last); ok {
		t.Error("a removed node is known")
	}
}

func init() {
	samples = append(samples, PreferRegions{[]string{"eu", "us"}}, SetPrimarySite{"eu"})
	maps.Copy(laterSamples, map[string]Command{
		"entry with node.announce, read replica": AnnounceNode{ID: "n4", HTTP: "10.0.0.4:4600", Cluster: "10.0.0.4:4601", Version: "2", Semantics: 5, ReadReplica: true},
	})
	maps.Copy(laterRows, map[string]any{
		"primary site":        store.PreferredRegions{PrimarySite: "eu"},
		"preferred regions":   store.PreferredRegions{Names: []string{"eu", "us"}, Revision: 3},
		"nodes, read replica": store.Node{ID: "n4", HTTP: "10.0.0.4:4600", Cluster: "10.0.0.4:4601", Version: "2", FeatureLevel: 5, Revision: 3, ReadReplica: true},
	})
}

// TestPreferRegions checks that the list is replaced as a whole, and that an invalid list changes nothing.
func TestPreferRegions(t *testing.T) {
	h := newHarness(t)
	h.mustApply(PreferRegions{[]string{"eu", "us"}})
	put := h.state.Settings.Regions
	h.mustApply(PreferRegions{[]string{"eu", "us"}})
	if again := h.state.Settings.Regions; !slices.Equal(again.Names, []string{"eu", "us"}) || again.Revision != put.Revision || put.Revision == 0 {
		t.Errorf("put twice: %v, and it was %v", again, put)
	}
	for want, regions := range map[string][]string{
		"preferred/1: \"eu\" is listed twice":          {"eu", "eu"},
		"preferred/0: a region name is required":       {""},
		"preferred/0: control characters":              {"e\nu"},
		"preferred: 17 regions, but at most 16":        strings.Split("a b c d e f g h i j k l m n o p q", " "),
		"preferred/0: 201 characters, but at most 200": {strings.Repeat("é", 201)},
	} {
		if err := (PreferRegions{regions}).Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %s", regions, err, want)
		}
	}
	h.mustApply(PreferRegions{})
	if none := h.state.Settings.Regions; len(none.Names) != 0 || none.Revision == put.Revision {
		t.Errorf("none: %v", none)
	}
}

func init() {
	node := store.NodeSettings{WebhookHosts: []string{"10.0.0.7"}, AdminHosts: "on", HasSecret: true}
	samples = append(samples, PutHosts{[]string{"crm.example.com"}}, NoteNodeSettings{node})
	samples = append(samples, PutPublicURL{"https://rondo.example.com"})
	backups := store.NodeSettings{BackupTo: []string{"/var/backups/rondo"}}
	laterSamples["entry with node_settings.note, backups"] = NoteNodeSettings{backups}
	laterRows["egress, backups"] = store.Egress{Leader: backups}
	laterRows["public URL"] = store.PublicURL{URL: "https://a.example", Revision: 3, AfterResume: "https://b.example"}
	signOn := store.NodeSettings{SignOnEnforced: true, SignOnDomains: []string{"example.com"}}
	laterSamples["entry with node_settings.note, sign-on"] = NoteNodeSettings{signOn}
	laterSamples["entry with webhook.put, options"] = PutWebhook{ID: "crm", Name: "CRM", URL: "https://crm.example.com/", Types: []string{store.AssignmentChanged},
		WebhookOptions: WebhookOptions{ContentType: store.PlainJSON, IncludeDetails: true, HeaderName: "X-Api-Key", HeaderSealed: store.EncryptedSecret("sealed")}}
	maps.Copy(laterRows, map[string]any{
		"egress":                  store.Egress{Hosts: []string{"crm.example.com"}, Revision: 3, Leader: node},
		"egress, sign-on":         store.Egress{Leader: signOn},
		"webhooks, within a team": store.Webhook{Handle: 3, ID: "crm", EventFilter: store.EventFilter{Team: 2, Assignments: true, WithinTeam: true}},
		"webhooks, options": store.Webhook{Handle: 3, ID: "crm", EventFilter: store.EventFilter{Assignments: true},
			Format: store.WebhookFormat{PlainJSON: true, Details: true, HeaderName: "X-Api-Key", HeaderValue: store.EncryptedSecret("sealed")}},
	})
}

func TestPublicHostsLimit(t *testing.T) {
	var c PutHosts
	for i := range MaxHosts {
		c.Hosts = append(c.Hosts, fmt.Sprintf("h%d.example.com", i))
	}
	newHarness(t).mustApply(c)
	c.Hosts = append(c.Hosts, "more.example.com")
	if err := c.Validate(); err == nil || !strings.Contains(err.Error(), "at most 200") {
		t.Errorf("one host too many: %v", err)
	}
}

func TestWebhookOptionsAndIntegrationsNeedLevel10(t *testing.T) {
	for _, c := range []Command{
		PutWebhook{Types: []string{store.AssignmentChanged}}, PutWebhook{WebhookOptions: WebhookOptions{ContentType: store.PlainJSON}},
		PutWebhook{WebhookOptions: WebhookOptions{HeaderName: "X-Api-Key"}}, PutToken{Role: "integration"}, PutHosts{}, NoteNodeSettings{},
	} {
		if level := NewItem(c, "system:test", "", store.IdempotencyKey{}).RequiredFeatureLevel(); level != 10 {
			t.Errorf("%+v needs level %d", c, level)
		}
	}
	for level, named := range map[uint32]bool{9: false, 10: true} {
		if r := missingPermissionRejection(PermissionInfoOf("events.read"), store.RoleConnector, level); strings.Contains(r.Error(), "integration") != named {
			t.Errorf("at level %d: %v", level, r)
		}
	}
}

// TestClusterCreationTimeIsPreserved checks that no upgrade or restore makes an old cluster look new.
func TestClusterCreationTimeIsPreserved(t *testing.T) {
	for raise, want := range map[RaiseSemantics]uint32{{store.MaxFeatureLevel, true}: store.MaxFeatureLevel, {store.MaxFeatureLevel, false}: 0, {5, true}: 0} {
		h := newHarness(t)
		h.state.FeatureLevel = store.FirstFeatureLevel
		h.mustApply(raise)
		if _, err := Restore(h.state, "restored", Removed{}, h.nowMs); err != nil || h.state.FoundedAt != want {
			t.Errorf("%+v: founded at %d, want %d: %v", raise, h.state.FoundedAt, want, err)
		}
	}
}
