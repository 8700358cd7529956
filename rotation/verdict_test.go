package rotation

import "testing"

func TestEveryVerdictHasARow(t *testing.T) {
	for v := range verdictCount {
		if v.String() == "" || v.Phrase() == "" || v.FeatureLevel() == 0 {
			t.Errorf("verdict %d needs a row with a name, a level and a phrase in rotation/verdict.go", v)
		}
		if v.KeepsOwnConversation() && !v.IsPresent() {
			t.Errorf("%s keeps conversations, so its row in rotation/verdict.go must say present", v)
		}
	}
}
