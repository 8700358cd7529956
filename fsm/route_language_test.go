package fsm

import (
	"testing"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

func TestUpgradeServesQueuedLanguageVariant(t *testing.T) {
	h := newHarness(t)
	h.state.FeatureLevel = feature.LanguageVariants.Level() - 1
	h.setUpTeam(1, store.RotationSettings{})
	h.mustApply(PutAgent{ID: agentID(0), Name: "A", Languages: []string{"es"}}, setAvailable(0))
	h.mustApply(OpenConversation{ID: "c", Inbox: "i", Contact: "p", Requires: &store.Requirement{Language: "es-MX"}})
	h.wantAssignee("c", "", store.StatusOpen)
	h.applyAsSystem(RaiseSemantics{To: feature.LanguageVariants.Level()})
	h.wantAssignee("c", agentID(0), store.StatusOpen)
}
