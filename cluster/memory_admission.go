package cluster

import (
	"fmt"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// CodeMemoryFull is the error code of work rejected for lack of memory.
const CodeMemoryFull = "memory_full"

// memoryFullCause marks such a rejection between nodes. Its reason is reasonNoSpace, because an older follower would take an
// unknown one as final and drop the message.
var memoryFullCause = store.FieldError{Code: CodeMemoryFull}

func (s memoryStage) describeRejection() string {
	return fmt.Sprintf("the cluster's memory is nearly full, so %s are rejected", memoryStages[s].rejected)
}

// stageThatRejects returns the first stage at which an item is rejected, or memoryStageCount if there is none.
// Only customers' data is rejected. Configuration has limits of its own, and the other commands finish work or
// free memory.
func stageThatRejects(s *store.State, it fsm.Item, inBatch bool) memoryStage {
	command, err := fsm.DecodeItem(it)
	if err != nil {
		return memoryStageCount // let Apply report the error
	}
	intake := memoryRejectsIntake
	if isFromUnretriedSource(s, it) {
		intake = memoryRejectsUnretried
	}
	switch c := command.(type) {
	case fsm.ImportConversation, fsm.ImportDesk:
		return memoryRejectsImports
	case fsm.OpenConversation, fsm.PutContact, fsm.PutAccount:
		if inBatch { // as rondo import sends them
			return memoryRejectsImports
		}
		if contact, ok := c.(fsm.PutContact); ok && contact.Blocked { // the sender may be the cause
			return memoryStageCount
		}
		return intake
	case fsm.ReceiveMessage, fsm.ReceiveTicketMessage, fsm.SubmitForm:
		return intake
	case fsm.AddMessage: // it usually continues a conversation, but can open one
		if c.Direction != "outbound" {
			return memoryRejectsUnretried
		}
	case fsm.ResendRequest:
		return stageThatRejects(s, fsm.Item{Kind: c.Request.Kind, Body: c.Request.Body}, inBatch)
	case fsm.MakeChanges:
		first := memoryStageCount
		for _, change := range c.Changes {
			first = min(first, stageThatRejects(s, fsm.Item{Kind: change.Kind, Body: change.Body}, inBatch))
		}
		return first
	}
	return memoryStageCount
}

func isFromUnretriedSource(s *store.State, it fsm.Item) bool {
	id, isConnector := strings.CutPrefix(it.Principal, "connector:")
	connector, _ := s.Connectors.ByID(store.ConnectorID(id))
	return isConnector && (connector.Kind == fsm.FormKind || connector.Kind == "twilio")
}

// stageOfQuorum returns the lowest stage that a quorum of the responding voters is at or below.
func stageOfQuorum(stages []memoryStage, quorum int) memoryStage {
	slices.Sort(stages)
	return min(stages[min(quorum, len(stages))-1], memoryRejectsUnretried) // a newer release may have more stages
}

// enforcedMemoryStage returns the stage by which this node, as the leader, rejects work.
func (w *spaceMonitor) enforcedMemoryStage() memoryStage {
	return max(w.memory.usage().Stage, memoryStage(w.quorumMemoryStage.Load())) //nolint:gosec // it holds a memoryStage
}

// intakeCheck fails on the leader while it rejects new conversations for lack of memory.
func (w *spaceMonitor) intakeCheck() Check {
	if stage := w.enforcedMemoryStage(); stage >= memoryRejectsIntake && w.replica.isLeader() {
		return Check{intakeCheck, false, stage.describeRejection()}
	}
	return Check{intakeCheck, true, "checked by the leader"}
}

func (w *spaceMonitor) memoryRejectionCounts() map[string]uint64 {
	counts := map[string]uint64{}
	for stage := memoryRejectsImports; stage < memoryStageCount; stage++ {
		counts[memoryStages[stage].metricLabel] = w.memoryRejections[stage].Load()
	}
	return counts
}
