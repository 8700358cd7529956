package httpapi

import (
	"net/http"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/outbound"
)

func (r *outageRun) wantListed(texts ...string) {
	r.t.Helper()
	wantTexts(r.t, r.mustSend("GET", "reports/problems", ""), texts...)
}

func TestOnlyAWebhookThatHasWorkedReachesMembers(t *testing.T) {
	runOutage(t, func(r *outageRun) {
		r.runSteps("message 1")
		r.startAccessControl()
		outageCases["webhook_failing"].cause(r)
		r.wantMails(2*afterDelay, "cannot sign in|CRM fail")
		r.changeWebhook(func(crm *store.Webhook, nowMs int64) { crm.FailingMs, crm.DeliveredMs = 0, nowMs })
		r.wantMails(afterDelay, "Resolved: Agents")
		outageCases["webhook_failing"].cause(r)
		r.wantMails(2*afterDelay, "CRM fail|!cannot sign in")
		r.runSteps(`PATCH webhooks/crm {"off":true}`)
		r.wantListed("members_unreachable")
		r.runSteps(`PUT teams/other {"name":"Other"}`)
		wantTexts(t, r.mustSend("GET", "reports/problems?team=t", ""), "members_unreachable")
		wantTexts(t, r.mustSend("GET", "reports/problems?team=other", ""), "!members_unreachable")
		r.runSteps(`PATCH webhooks/crm {"off":false}`)
		r.wantListed("!members_unreachable")
		r.runSteps(`PATCH webhooks/crm {"types":["agent.changed"]}`)
		r.wantListed("members_unreachable")
	})
}

func TestOnlyAHelpDeskThatHasWorkedReachesMembers(t *testing.T) {
	runOutage(t, func(r *outageRun) {
		r.runSteps(`message 1; PUT connectors/d {"name":"D","kind":"chatwoot","inbox":"i",
			"settings":{"site":"https://desk.test","account":"1","assignments":"write"},"secrets":{"api_token":"0123456789abcdef0123"}}`)
		r.startAccessControl()
		r.wantListed("members_unreachable")
		r.changeState(func(v *store.State, _ store.ConnectorHandle, _ *store.Webhook) {
			desk, _ := v.Connectors.ByID("d")
			v.HelpDesks.Put(store.HelpDesk{Connector: desk.Handle, AgentsFetchedMs: v.NowMs, Reason: "unauthorized"})
		})
		r.wantListed("connector_failing", "!members_unreachable")
	})
}

func TestTurningOffIsNotCalledARepair(t *testing.T) {
	for step, code := range map[string]string{
		`PATCH webhooks/crm {"off":true}`: "webhook_failing",
		"DELETE webhooks/crm":             "webhook_failing",
		"DELETE connectors/tg":            "connector_failing",
	} {
		runOutage(t, func(r *outageRun) {
			outageCases[code].cause(r)
			r.wantMails(afterDelay, "fail")
			r.runSteps(step)
			r.wantMails(2*afterDelay, "not repaired|has not been delivered|!Resolved")
		})
	}
}

func (r *outageRun) setSendingFailure(reason string) {
	r.changeState(func(v *store.State, _ store.ConnectorHandle, _ *store.Webhook) {
		notifier, _ := v.Connectors.ByID("smtp")
		v.PollCursors.Put(store.PollCursor{Connector: notifier.Handle, Stream: outbound.StatusStream, Reason: reason})
	})
}

func TestMailOutageMakesOneTrueMessage(t *testing.T) {
	for nextFailure, want := range map[string][]string{"": nil, "refused": {"Mail fail", "Mail fail"}} {
		runOutage(t, func(r *outageRun) {
			r.runSteps(`PUT agents/lou {"name":"Lou","role":"admin","email":"lou@example.com"}`)
			r.locked(func() { r.isMailDown = true })
			r.setSendingFailure("connection")
			r.wantMails(2 * afterDelay)
			r.locked(func() { r.isMailDown = false })
			r.wantMails(afterDelay, "kim@|work again|!Correct the cause", "lou@|work again|!Correct the cause")
			r.setSendingFailure(nextFailure)
			r.wantMails(2*afterDelay, want...)
		})
	}
}

func TestFailedResetEmailChecksTheNotifier(t *testing.T) {
	for _, isFollower := range []bool{false, true} {
		runOutage(t, func(r *outageRun) {
			if isFollower {
				r.handler, _ = r.startNode("n2")
			}
			r.startAccessControl()
			r.runSteps(`PUT cluster/url {"url":"https://rondo.test"}; PUT access/settings {"password_reset":true}; POST agents/kim/invite {}`)
			r.locked(func() { r.isMailDown = true })
			r.wantMails(time.Minute)
			r.wantUptime(http.StatusOK)
			r.mustSend("POST", "password/reset", `{"name":"kim"}`)
			r.wantMails(time.Minute)
			r.wantUptime(http.StatusServiceUnavailable)
			r.wantListed("admins_unreachable")
		})
	}
}

func TestDeletingANotifierWarns(t *testing.T) {
	runOutage(t, func(r *outageRun) {
		r.runSteps(`PUT connectors/slack {"name":"Slack","kind":"slack"}`)
		wantTexts(r.t, r.mustSend("DELETE", "connectors/tg", ""), "!notifications_stop")
		wantTexts(r.t, r.mustSend("DELETE", "connectors/slack", ""), "no longer sent to Slack", "!admins are not told")
		wantTexts(r.t, r.mustSend("DELETE", "connectors/smtp", ""), "no longer emailed", "admins are not told")
	})
}
