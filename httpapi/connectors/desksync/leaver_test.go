package desksync

import (
	"fmt"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk/deskmock"
)

// forEachDeparture runs a test with a function that suspends an agent, and with one that deletes them.
func forEachDeparture(t *testing.T, test func(t *testing.T, depart func(fsm.PutAgent) fsm.Command)) {
	t.Run("suspended", func(t *testing.T) {
		test(t, func(agent fsm.PutAgent) fsm.Command {
			agent.Suspended = new(true)
			return agent
		})
	})
	t.Run("deleted", func(t *testing.T) {
		test(t, func(agent fsm.PutAgent) fsm.Command { return fsm.DeleteAgent{ID: agent.ID} })
	})
}

func TestRoutingChecksAccountsForTicketsFromBeforeTheUpgrade(t *testing.T) {
	runHosted(t, "chatwoot", func(f *hostedFixture) {
		older := f.Latest()
		older.FeatureLevel = uint32(feature.TicketAccounts) - 1
		f.Cluster.Restore(older)
		f.setInboxMembers("ana", "cho")
		f.connect()
		f.create(1)
		f.want("ana")
		f.mustApply(fsm.RaiseSemantics{To: store.MaxFeatureLevel})
		f.want("ana")
		f.stop() // so that no sync corrects the first decision
		f.mustApply(fsm.DeleteAgent{ID: "ana"})
		f.want("ana/cho")
		f.LoseLeader()
		f.want("cho")
	})
}

func TestLeaversTicketSurvivesASecondRouting(t *testing.T) {
	forEachDeparture(t, func(t *testing.T, depart func(fsm.PutAgent) fsm.Command) {
		runHosted(t, "chatwoot", func(f *hostedFixture) {
			f.connect()
			f.create(1)
			f.want("ana")
			f.stop()
			f.setInboxMembers("ana", "cho")
			f.mustApply(depart(redmineAgent("ana")))
			f.want("ana/ben")
			f.LoseLeader()
			f.want("cho")
			f.wantFailedItems()
		})
	})
}

func TestTicketOfAChangedEmailAddressIsHandedOver(t *testing.T) {
	forEachDeparture(t, func(t *testing.T, depart func(fsm.PutAgent) fsm.Command) {
		forEachHostedKind(t, func(f *hostedFixture) {
			f.connect()
			f.create(1)
			ana := redmineAgent("ana")
			ana.Email = "eva@example.com"
			f.mustApply(ana)
			f.wait(2 * reconcileInterval)
			f.want("ana")
			f.mustApply(depart(ana))
			f.want("ben")
		})
	})
}

func TestTicketOfAChangedAgentFieldIsHandedOver(t *testing.T) {
	forEachDeparture(t, func(t *testing.T, depart func(fsm.PutAgent) fsm.Command) {
		runRedmine(t, func(f *redmineFixture) {
			ana := redmineAgent("ana")
			ana.Email = ""
			f.mustApply(ana)
			f.connect("support", map[string]string{"agent_field": "redmine"})
			f.create(1, redmineIssue{})
			f.wait(time.Minute)
			ana.Fields = redmineAgent(deskmock.Developer).Fields
			f.mustApply(ana)
			f.wait(2 * reconcileInterval)
			f.want("ana")
			f.mustApply(depart(ana))
			f.wait(time.Minute)
			f.want("ben")
		})
	})
}

func TestEmptyListOfCollaboratorsAddsNobody(t *testing.T) {
	runHosted(t, "chatwoot", func(f *hostedFixture) {
		f.setInboxMembers("ana", "cho")
		f.connect()
		f.setInboxMembers()
		f.wait(2 * agentListInterval)
		f.create(2)
		f.want("ana", "cho")
	})
}

func TestNewInboxIsListedBeforeItsFirstTicketIsAssigned(t *testing.T) {
	const newInbox = 6
	runHosted(t, "chatwoot", func(f *hostedFixture) {
		f.connect()
		f.desk.WithLock(func() {
			f.desk.InboxMembers = map[int][]string{newInbox: {hostedIDs["cho"]}}
			f.desk.TeamMembers = map[int][]string{ownTeam: {}}
			f.desk.CreateTicket(deskmock.Ticket{Customer: 100, Source: newInbox, Team: ownTeam})
		})
		f.want("cho")
	})
}

func TestTicketThatNobodyCanSeeNamesItsConnector(t *testing.T) {
	runHosted(t, "chatwoot", func(f *hostedFixture) {
		f.setInboxMembers("eva")
		f.connect()
		f.create(1)
		f.want("/waiting")
		row := f.conversationIn("support", 1)
		var needs []string
		state := f.Latest()
		for _, need := range fsm.DiagnoseQueue(state, *state.Teams.Find(row.Assignment.Team))[row.Inbox].FindMismatch(state).Needs {
			needs = append(needs, need.Name+"="+need.Value)
		}
		if got, want := fmt.Sprint(needs), "[account=support]"; got != want {
			f.t.Errorf("got the unmet needs %s, want %s", got, want)
		}
	})
}
