package fsm

import (
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	laterSamples["later entry of connector.note, number"] = NoteConnectors{Notes: []ConnectorNote{{ID: "sms", Account: "AC1", Number: "+1"}}}
	laterRows["connectors, learned"] = store.Connector{
		Handle: 1, ID: "sms", Name: "SMS", Kind: TwilioKind, Inbox: 2, Links: true, MappedInboxes: []store.InboxHandle{3},
		Settings: []store.Attribute{{Name: "a", Value: "b"}}, Secrets: []store.ConnectorSecret{{Name: "a", Sealed: store.EncryptedSecret{1}}},
		Stats: store.ConnectorStats{EventMs: 4}, Revision: 5, Removed: true, LabelsAnswers: true,
		Learned: &store.LearnedNumbers{Account: "AC1", Numbers: []string{"+1"}},
	}
}

func TestInboxOfConnectorCannotBeDeleted(t *testing.T) {
	h := newHarness(t)
	for _, id := range []store.InboxID{"own", "mapped", "other"} {
		h.mustApply(PutInbox{ID: id, Name: string(id)})
	}
	h.mustApply(PutConnector{ID: "desk", Name: "Desk", Kind: "chatwoot", Inbox: "own", MappedInboxes: []store.InboxID{"mapped"}})
	for _, id := range []store.InboxID{"own", "mapped"} {
		r := h.mustReject(DeleteInbox{Inbox: id})
		if r.Reason != store.InUse || !strings.Contains(r.Error(), `connector "desk"`) {
			t.Errorf("inbox %s: got %v, want %s and the connector's id", id, r, store.InUse)
		}
	}
	h.mustApply(DeleteInbox{Inbox: "other"}, DeleteConnector{ID: "desk"}, DeleteInbox{Inbox: "own"}, DeleteInbox{Inbox: "mapped"})
}

func TestOnlyNewTwilioConnectorsLearnNumbers(t *testing.T) {
	h := newHarnessAt(t, feature.LearnedNumbers.Level()-1)
	put := func(id store.ConnectorID) PutConnector {
		return PutConnector{ID: id, Name: "SMS", Kind: TwilioKind, Inbox: "sms"}
	}
	h.mustApply(PutInbox{ID: "sms", Name: "SMS"}, put("old"), RaiseSemantics{To: feature.LearnedNumbers.Level()}, put("old"), put("new"))
	for _, step := range []struct {
		id                    store.ConnectorID
		account, number, want string
	}{
		{"old", "AC1", "+1", ": "},
		{"new", "AC1", "+1", "AC1: +1"},
		{"new", "AC1", "whatsapp:+1", "AC1: +1, whatsapp:+1"},
		{"new", "AC1", "+1", "AC1: +1, whatsapp:+1"},
		{"new", "", "", "AC1: +1, whatsapp:+1"},
		{"new", "AC2", "+2", "AC2: +2"},
	} {
		h.mustApply(NoteConnectors{Notes: []ConnectorNote{{ID: step.id, Account: step.account, Number: step.number}}}, put(step.id))
		row, _ := h.state.Connectors.ByID(step.id)
		if got := row.SettingOrLearned("account") + ": " + row.SettingOrLearned("numbers"); got != step.want {
			t.Errorf("%+v: got %q", step, got)
		}
	}
}
