package explain

import (
	"fmt"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// writeAllEntries writes the timeline of a conversation.
func (d *fixture) writeAllEntries(id string) {
	row, _ := d.state.Conversations.ByID(store.ConversationID(id))
	history := slices.Collect(d.state.ConversationHistory(row))
	slices.Reverse(history)
	for _, rec := range history {
		fmt.Fprintf(&d.out, "%s  %s\n", FormatTime(rec.TimeMs), TimelineEntry(d.state, rec))
	}
}

// putRule writes a rule and publishes it.
func putRule(id, name string, body store.RuleBody) []fsm.Command {
	return []fsm.Command{fsm.PutRule{ID: store.RuleID(id), Name: name, RuleBody: body}, fsm.PublishRule{ID: store.RuleID(id)}}
}

func TestTimelineEntries(t *testing.T) {
	d := newFixture(t)
	d.applyAndExplain("system:anonymous", putAgent("ann", "Ann"), putAgent("bob", "Bob"), putAgent("odd", "{Actor}"), putPresence("ann", "available"), putPresence("bob", "away"),
		putTeam("sales", "Sales", store.RotationSettings{Order: "list"}, "bob", "ann"), putInbox("sms", "SMS", ""),
		fsm.PutContact{ID: "ben", Name: "Ben"})
	on := store.Trigger{On: store.OnOpened}
	spanish := &store.Condition{All: []store.Condition{{Field: "conversation.inbox", Op: "is", Value: "sms"}, {Field: "contact.language", Op: "is", Value: "es"}}}
	assign := store.Step{Assign: &store.AssignStep{Team: "sales"}}
	d.applyAndExplain("system:anonymous", append(putRule("es", "Spanish", store.RuleBody{On: on, When: spanish, Steps: []store.Step{assign}}),
		putRule("vip", "VIP", store.RuleBody{On: on, Steps: []store.Step{{AddTag: &store.TagStep{Tag: "vip"}}, assign}})...)...)
	d.out.Reset()

	d.writeTitle("A rule answers; the one before it did not.")
	d.applyAndExplain("agent:bob", openCommand("c1", "sms"))
	d.applyAndExplain("agent:odd", fsm.PutTag{Conversation: "c1", Tag: "angry"})
	d.applyAndExplain("agent:odd", fsm.PutPriority{Conversation: "c1", Priority: new(uint8(5))})
	d.applyAndExplain("agent:bob", fsm.CloseConversation{Conversation: "c1"})
	d.out.Reset()
	d.writeAllEntries("c1")

	d.writeTitle("A rule that waits, and one that gives it to nobody.")
	d.applyAndExplain("system:anonymous", putAgent("zoe", "Zoe"))
	d.applyAndExplain("system:anonymous", putRule("vip", "VIP", store.RuleBody{On: on, Steps: []store.Step{{Wait: &store.WaitStep{Seconds: 5}}, {Assign: &store.AssignStep{Agent: "zoe"}}}})...)
	d.applyAndExplain("system:anonymous", fsm.DeleteAgent{ID: "zoe"})
	d.applyAndExplain("agent:bob", openCommand("c2", "sms"))
	d.applyAndExplain("system:anonymous")
	d.writeAllEntries("c2")

	d.writeTitle("No rule answers.")
	d.applyAndExplain("system:anonymous", fsm.PauseRule{ID: "vip"})
	d.applyAndExplain("agent:bob", openCommand("c3", "sms"))
	d.checkGolden("testdata/story.txt")
}
