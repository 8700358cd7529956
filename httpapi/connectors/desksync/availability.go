package desksync

import (
	"context"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
)

// syncAvailabilities applies agents' status changes at a help desk, in case the webhook was
// lost. Chatwoot is excluded, because it marks an agent offline as soon as they close the
// window.
func (k *Keeper) syncAvailabilities(ctx context.Context, a *account, listed []helpdesk.Agent) {
	if a.connector.Kind == "chatwoot" {
		return
	}
	view := k.Cluster.Latest()
	desk, _ := view.HelpDesks.Get(a.connector.Handle)
	for _, atDesk := range listed {
		before := desk.Said(atDesk.ID)
		loggedOut := a.connector.Kind == "intercom" && before == helpdesk.Unavailable && atDesk.Availability == helpdesk.Available // Intercom's list does not show who is signed in
		agent, known := view.Agents.WithEmail(atDesk.Email)
		if !known || atDesk.Availability == "" || atDesk.Availability == before || loggedOut {
			continue
		}
		_, _ = k.propose(ctx, fsm.FollowAvailability{ // if rejected, retried with the next listing
			Connector: a.connector.ID, There: atDesk.ID, Agent: agent.ID, Status: atDesk.Availability, Found: true,
		}, "connector:"+string(a.connector.ID))
	}
}
