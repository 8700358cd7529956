package httpapi

import (
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

func (r *outageRun) addressProofOf(id store.AgentID) string {
	v := r.cluster.View(0)
	agent, _ := v.Agents.ByID(id)
	return v.AddressProofOf(&agent)
}

func TestAdminsAreToldOnceOfUnprovedAddresses(t *testing.T) {
	tier.Require(t, tier.All)
	runOutage(t, func(r *outageRun) {
		r.runSteps(`PATCH connectors/smtp {"settings":{"notify":"work"}};
			PATCH agents/a {"name":"Ada","email":"ada.lnd@example.com"}; PATCH agents/b {"name":"Bo","email":"bo@example.com"}`)
		r.wantListed("!address_unproved")
		r.runSteps("message 1 2")
		r.wantMails(30 * time.Minute)
		formerProof := r.addressProofOf("a")
		for _, proof := range []string{r.addressProofOf("b"), formerProof + "0", "", "-", "99999999999-0"} {
			doRequest(r.handler, "GET", "/?address_proof="+proof, "")
		}
		r.wantMails(40*time.Minute, "Ada (ada.lnd@example.com)|!Bo (")
		r.wantListed("address_unproved", "ada.lnd@example.com", "!bo@example.com")
		r.wantMails(25 * time.Hour)

		r.runSteps(`PATCH agents/a {"email":"ada.lin@example.com"}`)
		doRequest(r.handler, "GET", "/?address_proof="+formerProof, "")
		r.wantMails(70*time.Minute, "ada.lin@example.com")
		doRequest(r.handler, "GET", "/?address_proof="+r.addressProofOf("a"), "")
		r.wantMails(time.Hour)
		r.wantListed("!address_unproved")
	})
}

func TestOneUnreachedAdminIsListed(t *testing.T) {
	runOutage(t, func(r *outageRun) {
		r.locked(func() { r.rejectedLine = "typo@" })
		r.runSteps(`PUT agents/lou {"name":"Lou","role":"admin","email":"typo@example.com"}`)
		r.wantMails(afterDelay)
		r.wantListed("admin_not_notified", "--agent lou", "!admins_unreachable")
		r.runSteps(`PATCH agents/lou {"email":"lou@example.com"}`)
		r.wantMails(time.Minute)
		r.wantListed("!admin_not_notified")
	})
}
