package fsm

import (
	"errors"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// A reason in one word may stand in the log of every version, a sentence may not.
func TestRemarks(t *testing.T) {
	for remark, need := range map[Remark]uint32{"": 1, "busy": 1, "on.the-phone": 1, "on the phone": 3, "später": 3} {
		for _, c := range []Command{
			DeclineOffer{Reason: remark}, RequeueConversation{Reason: remark}, UnassignConversation{Reason: remark}, UndoDecision{Reason: remark},
			AssignConversation{Reason: remark}, TransferConversation{Reason: remark}, RemoveFromTeam{Reason: remark},
		} {
			if got := NewItem(c, "agent:ana", "", store.IdempotencyKey{}).Needs(); got != need {
				t.Errorf("%T with the reason %q needs semantics %d, not %d", c, remark, got, need)
			}
		}
	}
}

func TestRemarkLimits(t *testing.T) {
	for remark, code := range map[string]string{
		strings.Repeat("ä", store.MaxReasonRunes): "", strings.Repeat("ä", store.MaxReasonRunes+1): "too_long", "two\nlines": "characters", "\xff": "encoding",
	} {
		var rejected *store.Rejection
		if errors.As(DeclineOffer{Offer: 1, Reason: Remark(remark)}.Check(), &rejected); code == "" && rejected != nil ||
			code != "" && (rejected == nil || rejected.Fields[0].Code != code || rejected.Fields[0].Pointer != "/reason") {
			t.Errorf("%q was answered %v, want %q", remark, rejected, code)
		}
	}
}
