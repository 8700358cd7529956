package fsm

import "github.com/rondohq/rondo/fsm/store"

func init() {
	samples = append(samples,
		NoteConversation{Conversation: "c1", Note: "n1"}, QualifyContact{Contact: "p1"}, EndRun{Run: 7},
		SubmitForm{Inbox: "web", ID: "f1", Form: "landing-1", From: store.Sender{Address: "ann@example.com", Name: "Ann"}, Fields: map[string]string{"plan": "gold"},
			Language: "es", Region: "ES-MD", Tags: []string{"lead"}, MintedContact: "p9"},
	)
	laterSamples["entry with agent.preferences_put, of rules"] = PutPreferences{"uk", NoticePreferences{Rule: &ChannelPreferences{List: new(false), Stream: new(false), Webhook: new(true)}}}
}
