package fsm

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

func init() {
	samples = append(samples, OfferConcession{}, CommitConcession{"b", 1, 2}, WithdrawConcession{"b"})
	span := store.WorkSpan{FirstMs: 1, LastMs: 2, Count: 3}
	work := store.Work{Count: 6, Newest: span, Earlier: []store.WorkSpan{span}, ImportedMs: 4}
	work.Eventless = []store.EventlessWrite{{Command: 1, Index: 2, TimeMs: 3}}
	meta := store.Meta{Index: 1, Work: work, Concession: store.Concession{OfferedUntilMs: 1, To: "b"}}
	laterRows["header, with work"] = store.SnapshotHeader{Magic: store.SnapshotMagic, Format: store.SnapshotFormat, Meta: meta}
	laterRows["submission, with details"] = store.Submission{Details: &store.SubmittedDetails{
		Address: "a", Name: "n", Phone: "p", Language: "l", Region: "r", Tags: []string{"t"},
		Fields: []store.Attribute{{Name: "f", Value: "v"}}, Public: true,
	}}
}

func applyWithClientKey(t *testing.T, s *store.State, c Command, key string) store.Outcome {
	t.Helper()
	outcomes, err := DryRun(s, NewItem(c, anonymous, "", store.IdempotencyKey{Source: store.KeyClient, Scope: anonymous, Text: key}))
	if err != nil {
		t.Fatal(err)
	}
	return outcomes[0]
}

func TestWhatCountsAsWork(t *testing.T) {
	s := store.NewState()
	s.FeatureLevel, s.NowMs = store.MaxFeatureLevel, 1
	for _, step := range []struct {
		name    string
		command Command
		key     string
		want    uint64
	}{
		{"a node's command", BeginTerm{Node: "n1", Term: 1, ClusterID: "c"}, "1", 0},
		{"an anonymous write", PutContact{ID: "bob", Name: "Bob"}, "2", 1},
		{"a replay", PutContact{ID: "bob", Name: "Bob"}, "2", 0},
		{"a write that changes nothing", PutContact{ID: "bob", Name: "Bob"}, "3", 0},
		{"a rejected write", CloseConversation{Conversation: "unknown"}, "4", 0},
		{"a new setting", PreferRegions{Regions: []string{"a"}}, "5", 1},
		{"a changed setting", PreferRegions{Regions: []string{"b"}}, "6", 1},
		{"an unchanged setting", PreferRegions{Regions: []string{"b"}}, "7", 0},
		{"a setting without a revision", PutAccessSettings{IsolateInboxes: new(true)}, "8", 0},
		{"an import's first row", PutContact{ID: "cy"}, ImportKeyPrefix + "1", 1},
		{"its second row", PutContact{ID: "dee"}, ImportKeyPrefix + "2", 0},
	} {
		before := s.Work.Count
		applyWithClientKey(t, s, step.command, step.key)
		if got := s.Work.Count - before; got != step.want {
			t.Errorf("%s counts as %d, want %d", step.name, got, step.want)
		}
	}
	if got := len(s.Work.Eventless); got != 2 {
		t.Errorf("%d commands are listed as eventless, want 2", got)
	}
}

func TestWorkSinceAnyTimeIsWithinAThird(t *testing.T) {
	random := rand.New(rand.NewPCG(tier.Seed()+1, 1))
	var work store.Work
	times := make([]int64, 100_000)
	nowMs := int64(0)
	for i := range times {
		nowMs += 1000 << random.IntN(12)
		times[i] = nowMs
		work.AddWrite(nowMs)
	}
	for want := 0; want < len(times); want += 1 + want/50 {
		got := int(work.CountSince(times[len(times)-1-want]))
		if 3*max(got-want, want-got) > want {
			t.Errorf("counted %d writes, want about %d", got, want)
		}
	}
}

func TestConcessionNeedsAnOpenOfferAndLittleWork(t *testing.T) {
	for name, c := range map[string]struct {
		before  []Command
		delayMs int64
		want    string
	}{
		"still outranked":     {[]Command{OfferConcession{}, PutContact{ID: "a"}}, 0, "other"},
		"no longer outranked": {[]Command{OfferConcession{}, PutContact{ID: "a"}, PutContact{ID: "b"}}, 0, ""},
		"no offer":            {nil, 0, ""},
		"an expired offer":    {[]Command{OfferConcession{}}, concessionOfferMs, ""},
	} {
		s := store.NewState()
		s.FeatureLevel = store.MaxFeatureLevel
		for i, command := range c.before {
			applyWithClientKey(t, s, command, fmt.Sprint(i))
		}
		s.NowMs += c.delayMs
		applyWithClientKey(t, s, CommitConcession{To: "other", OfferedUntilMs: concessionOfferMs, MaxWork: 1}, "commit")
		if got := s.Concession.To; got != c.want {
			t.Errorf("%s: conceded to %q, want %q", name, got, c.want)
		}
	}
}
