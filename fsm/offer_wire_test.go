package fsm

import (
	"fmt"
	"maps"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	samples = append(samples, AcceptOffer{Offer: 9}, DeclineOffer{Offer: 9, Reason: "busy"})
	maps.Copy(laterSamples, map[string]Command{
		"later entry of team.put, offers": PutTeam{ID: "sales", Name: "Sales", Rotation: &store.RotationSettings{OfferSeconds: new(uint32(30)), OfferPauseSeconds: new(uint32(90))}},
	})
	maps.Copy(laterRecords, map[string]store.Record{
		"record of an offer": {ID: store.RecordID{Index: 8, N: 3}, Actor: "agent:ann", Event: store.OfferDeclined, Conversation: 9, Agent: 3, Telling: store.Telling{Reason: "busy", Offering: store.Offering{Offer: 7}}},
	})
	maps.Copy(laterRows, map[string]any{
		"conversations, after a lap": store.Conversation{Handle: 1, ID: "c1", Asked: []store.AgentHandle{2}, Assignment: store.Assignment{State: store.StateWaiting, Cause: store.CauseDeclined, AgainMs: 3}},
		"offers, to be withdrawn":    store.Offer{Handle: 1, Conversation: 2, Team: 3, Agent: 4, MadeMs: 5, DueMs: 6, Because: store.WithdrawnAccess, Made: store.RecordID{Index: 9, N: 1}},
		"teams, offers":              store.Team{Handle: 1, ID: "sales", Rotation: store.Rotation{OfferMs: 30_000, OfferPauseMs: 90_000}},
	})
}

// describeOffer names the offer that a record tells of.
func describeOffer(b *strings.Builder, rec store.Record) {
	if rec.Offer != 0 {
		fmt.Fprintf(b, " offer %d", rec.Offer)
	}
}
