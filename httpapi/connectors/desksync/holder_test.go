package desksync

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

func TestImportAndPollAgreeOnHolders(t *testing.T) {
	for _, isImported := range []bool{false, true} {
		runRedmine(t, func(f *redmineFixture) {
			if !isImported {
				f.connect("support", nil)
			}
			for _, assignee := range []string{"dev", "helpdesk", "cho", "dev"} {
				f.create(1, redmineIssue{assignee: assignee})
			}
			f.create(1, redmineIssue{status: "Feedback"})
			if isImported {
				f.connect("support", nil)
				f.mustApply(fsm.ImportDesk{Connector: "support", Distribute: true})
			}
			f.wait(time.Minute)
			f.want("dev/external", "ana", "cho", "dev/external", "/none")

			f.Requeue(1)
			f.assign(3, "")
			f.assign(4, "")
			f.wait(time.Minute)
			f.setStatus(5, "New")
			f.wait(time.Minute)
			f.want("ben", "ana", "/held", "cho", "ana")
		})
	}
}

func TestRequeueIntoAFullTeamIsWritten(t *testing.T) {
	runRedmine(t, func(f *redmineFixture) {
		f.putTeam(1)
		f.connect("support", nil)
		f.create(4, redmineIssue{assignee: "helpdesk"})
		f.create(1, redmineIssue{assignee: "dev"})
		f.wait(time.Minute)
		f.Requeue(5)
		f.wait(time.Minute)
		f.want("ana", "ben", "cho", "helpdesk/waiting", "/waiting")
		f.setStatus(2, "Resolved")
		f.wait(time.Minute)
		f.want("ana", "ben/snoozed", "cho", "ben", "/waiting")
	})
}

func TestReplyPointerTurnsEscalationsOn(t *testing.T) {
	runRedmine(t, func(f *redmineFixture) {
		f.putTeam(100, fsm.EscalationSettings{When: "no_reply", AfterSeconds: 600, Do: "next"})
		f.connect("support", withReplyPointer())
		f.create(3, redmineIssue{})
		f.wait(time.Minute)
		f.reply(1)
		f.wait(time.Minute)
		f.stop() // Rondo escalates ticket 3 before it sees the reply
		f.reply(3)
		f.wait(10 * time.Minute)
		f.LoseLeader()
		f.wait(time.Minute)
		f.want("ana", "ana", "cho")
	})
}

func (f *redmineFixture) markAsReplied(ticket int) {
	id := f.conversationIn("support", ticket).ID
	f.mustApply(fsm.AddMessage{Conversation: id, MintedID: "unused", ID: fmt.Sprint(ticket), Direction: "outbound"})
}

func TestOnlyAHabitOfMarkingTurnsEscalationsOn(t *testing.T) {
	for marks, want := range map[int]string{1: "ben", minNewMarks: "cho"} {
		runRedmine(t, func(f *redmineFixture) {
			f.putTeam(100, escalateUnanswered)
			f.connect("support", nil)
			f.create(4, redmineIssue{})
			f.wait(time.Minute)
			for i := range marks {
				f.markAsReplied(i + 1)
			}
			f.wait(agentListInterval)
			f.create(1, redmineIssue{})
			f.wait(11 * time.Minute)
			f.want("ana", "ben", "cho", "ana", want)
			if got := f.Latest().MeasuresReplies(f.conversationIn("support", 1).Inbox); got != (marks > 1) {
				f.t.Errorf("with %d marks, replies are measured: %t", marks, got)
			}
		})
	}
}

func TestTicketWaitsUntilItsAgentHasBeenAtWork(t *testing.T) {
	runRedmine(t, func(f *redmineFixture) {
		f.connect("support", nil)
		away := fsm.PutPresence{Agent: "ana", Status: "away"}
		f.mustApply(away)
		f.create(1, redmineIssue{assignee: "ana"})
		for _, want := range []bool{true, false} {
			f.wait(time.Minute)
			if _, got := f.Latest().Conversations.PossibleWait(new(f.conversationIn("support", 1))); got != want {
				f.t.Errorf("the ticket waits: got %t, want %t", got, want)
			}
			f.mustApply(fsm.PutPresence{Agent: "ana", Status: "available"}, away)
		}
	})
}

func TestLockedAgentIsSkippedAndHandsOverOnDeletion(t *testing.T) {
	runRedmine(t, func(f *redmineFixture) {
		f.connect("support", nil)
		f.create(3, redmineIssue{})
		f.wait(time.Minute)
		f.withLock(func() { f.locked = []string{"cho"} })
		f.create(3, redmineIssue{}) // before Rondo lists the users again
		f.wait(time.Minute)
		f.want("ana", "ben", "cho", "ana", "ben", "ana")
		f.mustApply(fsm.DeleteAgent{ID: "cho"})
		f.wait(time.Minute)
		f.want("ana", "ben", "ben", "ana", "ben", "ana")
		f.wantFailedItems()
	})
}

func TestTicketPassedOnJustBeforeALockIsHandedOver(t *testing.T) {
	runRedmine(t, func(f *redmineFixture) {
		f.connect("support", nil)
		f.create(3, redmineIssue{})
		f.wait(time.Minute)
		f.assign(1, "cho")
		f.withLock(func() { f.locked = []string{"cho"} })
		f.LoseLeader() // the next leader lists the users before it polls
		f.wait(time.Minute)
		f.want("cho", "ben", "cho")
		f.SuspendCho()
		f.wait(time.Minute)
		f.want("ana", "ben", "ben")
		f.wantFailedItems()
	})
}

func TestFormerAccountNeedsNoOtherTicket(t *testing.T) {
	runRedmine(t, func(f *redmineFixture) {
		f.connect("support", nil)
		f.create(1, redmineIssue{})
		f.wait(time.Minute)
		f.assign(1, "cho")
		f.withLock(func() { f.locked = []string{"cho"} })
		f.LoseLeader()
		f.wait(time.Minute)
		f.want("cho")
	})
}

func TestRejectedAgentIsSkippedUntilARetrySucceeds(t *testing.T) {
	runRedmine(t, func(f *redmineFixture) {
		f.nonMember = "ana"
		f.connect("support", nil)
		f.create(6, redmineIssue{})
		f.wait(time.Minute)
		f.create(2, redmineIssue{})
		f.wait(time.Minute)
		f.want("/ana", "ben", "cho", "/ana", "ben", "cho", "ben", "cho")
		f.withLock(func() { f.nonMember = "" })
		f.wait(agentListInterval)
		f.create(1, redmineIssue{})
		f.wait(time.Minute)
		f.want("ana", "ben", "cho", "ana", "ben", "cho", "ben", "cho", "ana")
	})
}

func TestFailedListOfUsersRemovesNobody(t *testing.T) {
	runRedmine(t, func(f *redmineFixture) {
		f.connect("support", nil)
		f.withLock(func() { f.usersStatus = http.StatusInternalServerError })
		f.wait(agentListInterval)
		f.create(3, redmineIssue{})
		f.wait(time.Minute)
		f.want("ana", "ben", "cho")
		f.wantFailedItems(usersItem)
	})
}

func TestTicketThatIsGivenUpReopensItsConversation(t *testing.T) {
	runRedmine(t, func(f *redmineFixture) {
		f.connect("support", nil)
		f.create(1, redmineIssue{assignee: "dev"})
		f.wait(time.Minute)
		f.mustApply(fsm.CloseConversation{Conversation: f.conversationIn("support", 1).ID})
		f.wait(reconcileInterval)
		f.want("dev/closed")
		f.assign(1, "")
		f.wait(time.Minute)
		f.want("ana")
	})
}

func TestCustomFieldNeedsNoListOfUsers(t *testing.T) {
	runRedmine(t, func(f *redmineFixture) {
		f.usersStatus = http.StatusForbidden
		f.mustApply(fsm.PutAgent{ID: "ben", Name: "ben", Fields: map[string]string{"redmine": "no number"}})
		f.connect("support", map[string]string{"agent_field": "redmine"})
		f.create(3, redmineIssue{})
		f.wait(time.Minute)
		f.assign(3, "cho")
		f.wait(time.Minute)
		f.want("ana", "cho", "cho")
	})
}

func TestPrivateTicketHasNoPreview(t *testing.T) {
	runRedmine(t, func(f *redmineFixture) {
		f.connect("support", nil)
		f.create(1, redmineIssue{})
		f.create(1, redmineIssue{isPrivate: true})
		for _, want := range []int{1, 0} {
			f.wait(time.Minute)
			if got := f.Latest().Previews.Len(); got != want {
				f.t.Errorf("got %d previews, want %d", got, want)
			}
			f.edit(1, func(issue *redmineIssue) { issue.isPrivate = true })
		}
	})
}

func TestConditionsMatchAnyValueOfATicketsAttribute(t *testing.T) {
	runRedmine(t, func(f *redmineFixture) {
		f.connect("support", nil)
		f.create(1, redmineIssue{priority: "High, Urgent"})
		f.wait(time.Minute)
		facts := store.ConditionContext{State: f.Latest(), Conversation: new(f.conversationIn("support", 1))}
		for value, want := range map[string]bool{"High": true, "Urgent": true, "High, Urgent": true, "Low": false} {
			is := store.Condition{Field: "conversation.attribute.priority", Op: store.OpIs, Value: value}
			isNot := store.Condition{Field: is.Field, Op: store.OpIsNot, Value: value}
			if is.IsMet(&facts) != want || isNot.IsMet(&facts) == want {
				f.t.Errorf("%q must match: %t", value, want)
			}
		}
	})
}

func TestUpgradeClosesOnlyWhatHasLeftAndMovesNobody(t *testing.T) {
	for _, marksReplies := range []bool{false, true} {
		runRedmine(t, func(f *redmineFixture) {
			older := f.Latest()
			older.FeatureLevel = uint32(feature.TicketHolders) - 1
			f.Cluster.Restore(older)
			f.putTeam(100, escalateUnanswered)
			f.create(1, redmineIssue{assignee: "dev"})
			f.connect("support", nil)
			f.mustApply(fsm.ImportDesk{Connector: "support"})
			f.create(5, redmineIssue{})
			f.create(1, redmineIssue{project: "printers"})
			f.wait(time.Minute)
			f.assign(2, "dev")
			f.assign(3, "")
			f.move(5, "engineering")
			f.withLock(func() { f.locked = []string{"cho"} })
			f.wait(reconcileInterval)
			f.want("dev/pending", "dev/held", "/held", "cho", "ana", "ben", "cho")
			unmarked := "ben"
			if marksReplies {
				f.markAsReplied(4)
				f.markAsReplied(7)
				unmarked = "ana"
			}

			f.mustApply(fsm.RaiseSemantics{To: store.MaxFeatureLevel})
			f.wait(time.Minute)
			f.want("dev/external", "dev/external", "/held", "cho", "ana/closed", "ben", "cho")
			f.wait(reconcileInterval)
			f.want("dev/external", "dev/external", "/held", "cho", "ana/closed", unmarked, "cho")
		})
	}
}
