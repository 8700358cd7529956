package fsm

import (
	"fmt"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func TestAlertReachesSomeoneWhoReadsIt(t *testing.T) {
	kim := PutAgent{ID: "kim", Name: "Kim", Role: "admin", Email: "kim@example.com"}
	sam, consoleSam := PutAgent{ID: "sam", Name: "Sam", Role: "supervisor", Email: "sam@example.com"}, PutAgent{ID: "sam", Name: "Sam"}
	sales := PutTeam{ID: "sales", Name: "Sales", Supervisors: []ListedAgent{{Agent: "sam"}}}
	away := func(agent, deputy store.AgentID) Command {
		return PutPresence{Agent: agent, Status: "away", Deputy: deputy}
	}
	for name, test := range map[string]struct { // boss is an admin without an address
		commands []Command
		want     string
	}{
		"supervisor":             {[]Command{kim, sam, sales}, "[sam]"},
		"supervisor in console":  {[]Command{kim, consoleSam, sales}, "[boss kim sam]"},
		"absent supervisor":      {[]Command{kim, sam, sales, away("sam", "")}, "[boss kim]"},
		"supervisor's deputy":    {[]Command{kim, sam, sales, away("sam", agentID(2))}, "[a0002]"},
		"admin's deputy":         {[]Command{kim, away("kim", agentID(2))}, "[a0002 boss]"},
		"nobody else is left":    {[]Command{kim, away("kim", "")}, "[boss kim]"},
		"deputies in a cycle":    {[]Command{kim, away("kim", agentID(2)), away(agentID(2), "kim")}, "[a0002 boss kim]"},
		"cluster without emails": {[]Command{kim, sam, sales, DeleteConnector{ID: "mail"}}, "[sam]"},
	} {
		t.Run(name, func(t *testing.T) {
			h := newElsewhereHarness(t, PutTeam{})
			h.mustApplyAll(test.commands)
			team, _ := h.state.Teams.ByID("sales")
			var got []store.AgentID
			for _, agent := range h.state.AlertRecipients(store.TeamInbox{Team: team.Handle}) {
				got = append(got, h.state.Agents.IDOf(agent))
			}
			if fmt.Sprint(got) != test.want {
				t.Errorf("the alert goes to %v, want %s", got, test.want)
			}
		})
	}
}

func TestSilentBotAlertsWhereRepliesAreNotSeen(t *testing.T) {
	h := newElsewhereHarness(t, PutTeam{})
	inbox := inboxWorkedElsewhere("web", "sales")
	inbox.Assignment.Bot = "bot"
	h.mustApply(PutAgent{ID: "bot", Name: "Bot", Kind: "bot"}, inbox)
	finished := h.sendText("web", "lou", "", nil)
	h.runClock(store.SilentBotMs - 60_000)
	h.mustApply(CloseConversation{finished})
	pending := h.sendText("web", "kim", "", nil)
	h.runClock(store.SilentBotMs - 60_000)
	h.wantEventCount(store.QueueAlert, 0)
	h.passDays(3)
	h.wantEventCount(store.QueueAlert, 1)
	h.wantCustomersWaiting(pending)
}

func TestIgnoredOfferIsEmailedEveryFewHours(t *testing.T) {
	h := newElsewhereHarness(t, PutTeam{Rotation: &store.RotationSettings{OfferSeconds: new(uint32(60))}})
	h.sendForm("web", "kim", "")
	h.runClock(2*store.OfferReminderMs - 60_000)
	emails := 0
	for rec := range h.state.Records.From(store.RecordID{}) {
		if rec.Event == store.OfferMade && rec.Notices[0].Channels&store.ChannelEmail != 0 {
			emails++
		}
	}
	if emails != 4 {
		t.Errorf("two agents got %d emails in two periods, want 4", emails)
	}
}

// The daily limit holds back the second customer's alert, and the reminder repeats it.
func TestHeldBackAlertIsRepeated(t *testing.T) {
	h := newElsewhereHarness(t, PutTeam{})
	h.mustApply(putAway(0), putAway(1))
	h.sendForm("web", "kim", "")
	h.runClock(testHourMs)
	h.sendForm("web", "lou", "")
	for i, want := range []int{1, 2, 2} {
		h.runClock(20 * testHourMs)
		got := 0
		for rec := range h.state.Records.From(store.RecordID{}) {
			if rec.Event == store.QueueAlert && len(rec.Notices) > 0 {
				got++
			}
		}
		if got != want {
			t.Errorf("after %d hours, %d alerts have notified someone, want %d", 1+20*(i+1), got, want)
		}
	}
}

// The first alert is about agent 0, while agent 1 is still at work.
func TestTeamsAlertDoesNotCoverALaterAbsence(t *testing.T) {
	h := newInboxLeadHarness(t)
	h.sendForm("web", "kim", "")
	h.sendForm("web", "lou", "")
	h.mustApply(putAway(1))
	h.runClock(60_000)
	h.mustApply(setAvailable(1), putAway(0))
	h.runClock(testHourMs)
	h.mustApply(putAway(1))
	h.runClock(testHourMs)
	h.wantEventCount(store.QueueAlert, 2)

	h.mustApply(setAvailable(0))
	h.mustApply(putAway(0))
	h.runClock(testHourMs)
	h.wantEventCount(store.QueueAlert, 2)
}
