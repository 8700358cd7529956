package fsm

import (
	"bytes"
	"fmt"
	"maps"
	"runtime"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	excerpt := store.Excerpt{Subject: "S", Text: "T"}
	maps.Copy(laterSamples, map[string]Command{
		"later entry of message.receive, excerpt":      ReceiveMessage{Excerpt: excerpt},
		"later entry of conversation.message, excerpt": AddMessage{Excerpt: excerpt},
		"later entry of conversation.open, excerpt":    OpenConversation{Excerpt: excerpt},
		"later entry of ticket.message, excerpt":       ReceiveTicketMessage{Excerpt: excerpt},
	})
	maps.Copy(laterRows, map[string]any{
		"previews":               store.Preview{Conversation: 1, Subject: "S", First: "F", Latest: "L", ExpiresMs: 5},
		"records, self-reported": store.Record{SelfReported: true},
		"automatic_messages":     store.AutomaticMessage{Recipient: 1, ExpiresMs: 2, Attributes: planAnswer("pro")},
	})
}

const privateText = "a private text"

func inboxWithPreviews(on bool) PutInbox {
	return PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t"}, Previews: on}
}

func newPreviewHarness(t *testing.T) *harness {
	h := newSalesHarness(t, PutTeam{})
	h.mustApply(inboxWithPreviews(true))
	return h
}

// textFrom returns a message that gives its new contact and conversation the id who.
func textFrom(who, subject, text string) ReceiveMessage {
	return ReceiveMessage{
		Inbox: "i", ID: "m", From: store.Sender{Address: who + "@example.com"}, Excerpt: store.Excerpt{Subject: subject, Text: text},
		MintedContact: store.ContactID(who), MintedID: store.ConversationID(who),
	}
}

func (h *harness) previewOf(id store.ConversationID) store.Preview {
	return h.state.PreviewOf(new(h.conversation(id)))
}

func (h *harness) publishSalesRule(when store.Condition) {
	body := store.RuleBody{On: store.Trigger{On: store.OnOpened}, When: &when, Steps: []store.Step{assignToSalesStep(false)}}
	h.mustApply(PutRule{ID: "r", Name: "R", RuleBody: body}, PublishRule{ID: "r"})
}

func (h *harness) wantRoutedToSales(id store.ConversationID, want bool) {
	h.t.Helper()
	if team := h.state.Teams.IDOf(h.conversation(id).Assignment.Team); (team == "sales") != want {
		h.t.Errorf("%s is in team %s", id, team)
	}
}

// checkPreviews checks that each preview has a conversation, and a timer exactly while that is closed.
func checkPreviews(t interface{ Fatalf(string, ...any) }, s *store.State) {
	for row := range s.Previews.All() {
		c, exists := s.Conversations.Get(row.Conversation)
		_, expires := s.Timers.Get(row.Timer())
		if !exists || expires != (c.Status == store.StatusClosed) || !s.MayHavePreview(&c) && s.Jobs.Len() == 0 {
			t.Fatalf("the preview %+v does not fit %+v", row, c)
		}
	}
}

func TestPreviewKeepsFirstAndLatestMessage(t *testing.T) {
	h, silent := newPreviewHarness(t), newPreviewHarness(t)
	automatic := textFrom("kim", "", "out of office")
	automatic.Automatic = true
	for _, m := range []ReceiveMessage{
		textFrom("kim", "S", "one"), textFrom("kim", "Re: S", "two"), textFrom("kim", "", "three"), textFrom("kim", "", ""), automatic,
	} {
		h.mustApply(m)
		m.Excerpt = store.Excerpt{}
		silent.mustApply(m)
	}
	if p := h.previewOf("kim"); p.Subject != "S" || p.First != "one" || p.Latest != "three" {
		t.Errorf("got %+v", p)
	}
	if h.state.Chain != silent.state.Chain {
		t.Error("the hash chain depends on the text")
	}
}

func TestPreviewIsDeleted(t *testing.T) {
	const week = store.PreviewLifeMs / 1000
	for name, remove := range map[string]func(*harness){
		"by an erasure": func(h *harness) {
			h.mustApply(EraseContact{"kim"})
			h.mustApply(AddMessage{Conversation: "kim", ID: "2", MintedID: "2", Excerpt: store.Excerpt{Text: privateText}})
		},
		"by the erasure of a merge's survivor": func(h *harness) { h.mustApply(MergeContacts{Contact: "p", From: "kim"}, EraseContact{"p"}) },
		"by turning previews off": func(h *harness) {
			h.mustApply(inboxWithPreviews(false))
			h.mustApply(textFrom("late", "", privateText))
		},
		"a week after the last close": func(h *harness) {
			h.mustApply(CloseConversation{"kim"})
			h.passSeconds(week - 1)
			h.mustApply(ReopenConversation{"kim"}, CloseConversation{"kim"})
			h.passSeconds(week - 1)
			if h.previewOf("kim").First == "" {
				h.t.Error("it was deleted early")
			}
			h.passSeconds(1)
		},
	} {
		t.Run(name, func(t *testing.T) {
			h := newPreviewHarness(t)
			isStored := func() bool { return bytes.Contains(snapshotBytes(t, h.state), []byte(privateText)) }
			h.mustApply(textFrom("kim", privateText, privateText))
			if !isStored() {
				t.Fatal("the snapshot lacks the preview")
			}
			remove(h)
			if isStored() {
				t.Error("the snapshot still has the text")
			}
		})
	}
}

func TestTurningPreviewsOffSpansEntries(t *testing.T) {
	h := newPreviewHarness(t)
	other := textFrom("other", "", "kept")
	other.Inbox = "j"
	h.mustApply(PutInbox{ID: "j", Name: "J", Previews: true}, other)
	for i := range StepsPerEntry {
		h.mustApply(textFrom(fmt.Sprint("c", i), "", privateText))
	}
	h.mustApply(textFrom("last", "", privateText), inboxWithPreviews(false))
	if h.state.Previews.Len() == 1 || h.previewOf("last").First != "" {
		t.Error("the last preview should be hidden, and not deleted yet")
	}
	h.apply()
	if h.state.Previews.Len() != 1 || h.previewOf("other").First != "kept" {
		t.Errorf("%d previews are left, want only that of the other inbox", h.state.Previews.Len())
	}
}

func TestRuleMatchesKeywords(t *testing.T) {
	h := newPreviewHarness(t)
	keywords := []string{"refund", "Credit Card", "straße", "счёт", "退款", "can't", "iade", "c++"}
	h.publishSalesRule(store.Condition{Field: "conversation.text", Op: store.OpHasAny, Values: keywords})
	for i, c := range []struct {
		subject, text string
		matches       bool
	}{
		{"REFUND!", "", true}, {"", "nonrefundable, so no “refund”😡", true}, {"", "my credit\ncard", true}, {"", "STRASSE 1", true},
		{"", "Где СЧЁТ?", true}, {"", "我要退款了", true}, {"", "I CAN’T", true}, {"", "İADE", true}, {"", "C++20", true},
		{"", "refunded", false}, {"", "расчёт", false}, {"credit", "card", false}, {"", "", false},
	} {
		m := textFrom(fmt.Sprint("case", i), c.subject, c.text)
		h.mustApply(m)
		h.wantRoutedToSales(m.MintedID, c.matches)
	}
	h.mustApply(textFrom("kim", "", privateText))
	rule, _ := h.state.Rules.ByID("r")
	trial := DryRunRule(*rule.Live, h.state, RuleTrial{Conversation: h.conversation("kim").Handle})
	if trial.Matches || strings.Contains(trial.Explanation, privateText) {
		t.Errorf("got %+v", trial)
	}
}

func TestRuleRoutesRepliesToAutomaticMessages(t *testing.T) {
	h := newSalesHarness(t, PutTeam{})
	h.publishSalesRule(store.Condition{All: []store.Condition{
		{Field: store.AutomaticReplyField, Op: store.OpIs, Value: "true"},
		{Field: "conversation.attribute.campaign", Op: store.OpIs, Value: "spring"},
	}})
	for _, who := range []string{"kim", "late", "p"} {
		m := textFrom(who, "", "")
		m.To, m.From = new(m.From), store.Sender{}
		m.Direction, m.Automatic, m.Attributes = "outbound", true, map[string]string{"campaign": "spring"}
		h.mustApply(m)
	}
	h.mustApply(EraseContact{"p"})
	if h.state.Conversations.Len() != 0 || h.state.Contacts.Len() != 1 || h.state.AutomaticSent.Len() != 2 {
		t.Error("the messages opened something, or one outlasted an erasure")
	}
	h.mustApply(textFrom("kim", "", ""), textFrom("stranger", "", ""))
	h.wantRoutedToSales("kim", true)
	h.wantRoutedToSales("stranger", false)

	receipt := AddMessage{Conversation: "kim", ID: "2", MintedID: "2", Direction: "outbound", Automatic: true}
	h.mustApply(receipt, CloseConversation{"kim"}, textFrom("kim", "", ""))
	if store.AttributeValue(h.conversation("kim").Attributes, store.AutomaticReplyAttribute) != "" {
		t.Error("a later request counts as a reply")
	}
	h.passSeconds(store.AutomaticReplyMs / 1000)
	if h.state.AutomaticSent.Len() != 0 {
		t.Error("an unanswered message has not expired")
	}
	h.mustApply(textFrom("late", "", ""))
	h.wantRoutedToSales("late", false)
}

// BenchmarkPreviewMemory measures the largest preview in ASCII, with the timer of its closed conversation.
func BenchmarkPreviewMemory(b *testing.B) {
	liveBytes := func() float64 {
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return float64(stats.HeapAlloc)
	}
	s := store.NewState()
	before := liveBytes()
	for i := range b.N {
		row := store.Preview{
			Conversation: store.ConversationHandle(i + 1), ExpiresMs: int64(i + 1), Subject: strings.Repeat("s", store.MaxSubjectRunes),
			First: strings.Repeat("f", store.MaxPreviewRunes), Latest: strings.Repeat("l", store.MaxPreviewRunes),
		}
		s.Previews.Put(row)
		s.Timers.Put(row.Timer())
	}
	b.ReportMetric((liveBytes()-before)/float64(s.Previews.Len()), "B/preview")
	runtime.KeepAlive(s)
}
