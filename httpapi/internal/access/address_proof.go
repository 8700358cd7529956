package access

import (
	"context"
	"net/http"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// addressProofTimeout is short, because the page waits. The agent's next link brings the proof again.
const addressProofTimeout = 2 * time.Second

// NoteAddressProof records that an agent's address works, if r opens a link from an email to it. It needs no sign-in, and
// each address causes one write.
func NoteAddressProof(a *rest.API, r *http.Request) {
	if r.URL.Path != rest.ConsolePage || r.Method != http.MethodGet || r.URL.RawQuery == "" {
		return
	}
	v, proof := a.Cluster.View(0), r.URL.Query().Get(store.AddressProofParameter)
	agent, found := v.AgentByAddressProof(proof)
	if !found || !v.HasUnprovedAddress(&agent) {
		return
	}
	ctx, cancel := context.WithTimeout(r.Context(), addressProofTimeout)
	defer cancel()
	if _, err := rest.ProposeVerified(ctx, a, fsm.ProveAddress{Proof: proof}, rest.NodePrincipal); err != nil {
		a.Log.Debug("could not record that an email address works", "agent", agent.ID, "error", err)
	}
}

// emailsInvitation reports whether the request sends its invitation by email, so that using it proves the address.
func emailsInvitation(a *rest.API, c *rest.Request) bool {
	v := a.Cluster.View(0)
	canSend := v.NotifierChannels()&store.ChannelEmail != 0 && v.Settings.Public.URL != "" && !v.Settings.Outgoing.IsPaused()
	return c.Query["send"] != "" && canSend && v.Has(feature.ProvedAddresses)
}
