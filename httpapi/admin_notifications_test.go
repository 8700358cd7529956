package httpapi

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/keyring"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
	"github.com/rondohq/rondo/httpapi/internal/reports"
	"github.com/rondohq/rondo/scripts/tier"
)

const (
	afterDelay    = 11 * time.Minute
	afterRecovery = 6 * time.Minute
)

// An outageCase causes a critical problem, and says how a person learns of it.
type outageCase struct {
	steps string
	cause func(*outageRun)

	mail        string // see wantMails
	isUrgent    bool   // the email arrives within two minutes
	failsUptime bool
	isWait      bool // it has its own alert
}

func (r *outageRun) deliverToChat(body string) {
	r.send("POST", "connectors/tg/deliveries", body, "X-Telegram-Bot-Api-Secret-Token", "0123456789abcdef0123")
}

const chatMessage = `{"update_id":1,"message":{"message_id":1,"date":1,"from":{"id":7},"chat":{"id":7,"type":"private"},"text":"Hi"}}`

var outageCases = map[string]outageCase{
	"cluster_rejects_work": {cause: (*outageRun).fillDisk, mail: "free up space|get an error", isUrgent: true, failsUptime: true},
	"cluster_unhealthy":    {cause: func(r *outageRun) { r.killNode(2) }, mail: "n3 is unreachable|Start n3 again|/#/cluster"},
	"admins_unreachable":   {steps: `PATCH agents/kim {"email":"typo@example.com"}`, failsUptime: true},
	"outgoing_paused":      {steps: "POST cluster/pause", cause: func(r *outageRun) { r.killNode(2) }, failsUptime: true},
	"unstaffed":            {steps: stepsAllAway + "message 1; wait 20m", isWait: true},
	"no_matching_agent":    {steps: stepsInKlingon + "wait 20m", isWait: true},
	"overdue":              {steps: "inbox service_level.within_seconds 60; message 1; wait 2m", isWait: true},

	"anonymous_proxy_requests": {
		cause: func(r *outageRun) { r.addNodeProblem(1, "anonymous_proxy_requests") },
		mail:  "Visitors have full access",
	},
	"members_unreachable": {
		steps: "DELETE webhooks/crm; message 1",
		cause: func(r *outageRun) { r.startAccessControl() },
		mail:  "Their customers wait|rondo agent invite a",
	},
	"removals_undecided": {
		cause: func(r *outageRun) { r.addNodeProblem(1, "removals_undecided") },
		mail:  "whether to repeat the removals|recover --confirm",
	},
	"client_secret_rejected": {
		cause: func(r *outageRun) { r.addNodeProblem(1, "client_secret_rejected") },
		mail:  "the client secret is rejected|emergency admin",
	},
	"sign_on_rejected": {
		cause: func(r *outageRun) { r.proposeAsNode(fsm.RejectSignOn{ID: "a", Reason: store.SignOnNotAdmitted}) },
		mail:  "in no group of oidc.roles|suspend nobody|rondo agent set a --suspended|/#/people/a",
	},
	"token_limited": {
		cause: func(r *outageRun) {
			r.startAccessControl()
			r.changeState(func(v *store.State, _ store.ConnectorHandle, _ *store.Webhook) {
				demoted, _ := v.Agents.ByID("a")
				secrets := []store.TokenSecret{{Hash: store.SecretHash{9}, Creator: demoted.Handle}}
				v.Tokens.Put(store.Token{Handle: 999, ID: "ci", TokenScope: store.TokenScope{Role: store.RoleAdmin}, Secrets: secrets})
			})
		},
		mail: "token ci has lost its rights|rondo token rotate ci|/#/cluster/access/ci",
	},
	"connector_failing": {
		cause: func(r *outageRun) {
			r.changeState(func(v *store.State, chat store.ConnectorHandle, _ *store.Webhook) {
				v.HelpDesks.Put(store.HelpDesk{Connector: chat, Reason: "unauthorized", Detail: "the token has expired"})
			})
		},
		mail: "the token has expired|no assignee|rondo connector test tg|/#/connections/in/tg",
	},
	"connector_rejecting": {
		cause: func(r *outageRun) {
			for range 3 { // the rejections share a flush with an accepted delivery
				r.deliverToChat(chatMessage)
				r.wantMails(time.Second)
			}
			r.deliverToChat("not JSON")
			time.AfterFunc(15*time.Second, func() { r.deliverToChat("not JSON") })
		},
		mail:     "the body is not JSON|do not reach an agent",
		isUrgent: true,
	},
	"connector_failed_items": {
		cause: func(r *outageRun) {
			r.changeState(func(v *store.State, chat store.ConnectorHandle, _ *store.Webhook) {
				v.FailedItems.Put(store.FailedItem{Connector: chat, ID: "message:1", Reason: "refused", Detail: "too long"})
			})
			r.send("POST", "connectors/tg/deliveries", "{}") // a stranger must not hide it
		},
		mail: "too long|rondo connector failed tg",
	},
	"team_calendar_failing": {
		cause: func(r *outageRun) {
			r.changeState(func(v *store.State, _ store.ConnectorHandle, _ *store.Webhook) {
				team, _ := store.First(v.Teams.AscendByID(""))
				team.Calendar = &store.AbsenceCalendar{IsUnread: true, Reason: "status", Detail: "status 404", FailedMs: v.NowMs}
				v.Teams.Put(team)
			})
		},
		mail: "status 404|Known absences still apply|rondo team calendar show|/calendar",
	},
	"agent_calendar_failing": {
		cause: func(r *outageRun) {
			r.changeState(func(v *store.State, _ store.ConnectorHandle, _ *store.Webhook) {
				agent, _ := v.Agents.ByID("a")
				agent.Calendar = &store.AbsenceCalendar{IsUnread: true, Reason: "status", Detail: "status 404", FailedMs: v.NowMs}
				v.Agents.Put(agent)
			})
		},
		mail: "status 404|rondo agent calendar show a|/#/people/a/calendar",
	},
	"webhook_disabled": {
		cause: func(r *outageRun) {
			r.changeWebhook(func(crm *store.Webhook, _ int64) { crm.DisabledReason = store.DisabledEndpointGone })
		},
		mail: "CRM was disabled|--off=false",
	},
	"webhook_failing": {
		cause: func(r *outageRun) { r.changeWebhook(func(crm *store.Webhook, nowMs int64) { crm.FailingMs = nowMs }) },
		mail:  "webhook CRM fail|does not hear of it",
	},
	"webhook_undelivered": {
		cause: func(r *outageRun) { r.changeWebhook(func(crm *store.Webhook, nowMs int64) { crm.MissedMs = nowMs }) },
		mail:  "undelivered events|rondo webhook resend crm",
	},
}

func TestEveryCriticalProblemReachesAPerson(t *testing.T) {
	for _, code := range reports.CriticalProblemCodes() {
		t.Run(code, func(t *testing.T) {
			c := outageCases[code]
			if c.mail == "" && !c.failsUptime && !c.isWait {
				t.Fatal("add a case to outageCases that expects an email, or /uptimez to fail")
			}
			runOutage(t, func(r *outageRun) { r.checkCase(code, c) })
		})
	}
}

func (r *outageRun) checkCase(code string, c outageCase) {
	r.locked(func() { r.rejectedLine = "typo@" })
	r.runSteps(c.steps)
	if c.cause != nil {
		c.cause(r)
	}
	if c.isUrgent {
		r.wantMails(2*time.Minute, c.mail)
	} else if c.mail != "" {
		r.wantMails(9 * time.Minute)
		r.wantMails(2*time.Minute, c.mail)
	}
	r.wantMails(afterDelay)
	wantTexts(r.t, r.mustSend("GET", "reports/problems", ""), fmt.Sprintf(`"code":%q`, code))
	if c.failsUptime {
		r.wantUptime(http.StatusServiceUnavailable)
	} else {
		r.wantUptime(http.StatusOK)
	}
}

func TestFullDiskIsReportedOnceADayAndAtItsEnd(t *testing.T) {
	tier.Require(t, tier.All)
	runOutage(t, func(r *outageRun) {
		index := r.cluster.Applied()
		r.fillDisk()
		r.addNodeProblem(0, "backups_failing")
		r.wantMails(2*time.Minute, "needs attention: The cluster rejects new work|!backups")
		r.wantMails(23 * time.Hour)
		r.wantMails(time.Hour, "still needs attention")
		r.repairNodes()
		r.wantMails(2 * time.Minute)
		r.fillDisk() // a relapse is the same problem
		r.wantMails(afterDelay)
		r.repairNodes()
		r.wantMails(afterRecovery, "Resolved: The cluster rejects new work")
		r.wantMails(afterDelay)
		if got := r.cluster.Applied(); got != index {
			r.t.Errorf("the notifications took %d writes, want none", got-index)
		}
	})
}

func TestHealthyDaySendsAdminsNothing(t *testing.T) {
	tier.Require(t, tier.All)
	runOutage(t, func(r *outageRun) {
		for _, k := range []int{1, 2, 1, 2} { // slow restarts, without a healthy moment between them
			r.killNode(k)
			r.wantMails(8 * time.Minute)
			r.wantUptime(http.StatusOK)
			r.repairNodes()
		}
		r.cluster.fail = unavailableError{code: "no_leader"}
		r.deliverToChat(chatMessage)
		r.changeState(func(v *store.State, chat store.ConnectorHandle, _ *store.Webhook) {
			v.FailedItems.Put(store.FailedItem{Connector: chat, ID: "message:1", Reason: "opted_out"})
		})
		r.wantMails(24 * time.Hour)
		wantTexts(r.t, r.mustSend("GET", "connectors/tg", ""), "not_committed")
	})
}

func TestStrangersSendAdminsNothing(t *testing.T) {
	tier.Require(t, tier.CI)
	runOutage(t, func(r *outageRun) {
		kinds := []string{"whatsapp", "twilio", "chatwoot", "intercom", "zendesk", "email", "telegram", fsm.FormKind}
		for _, kind := range kinds {
			r.mustSend("PUT", "connectors/"+kind, fmt.Sprintf(`{"name":"C","kind":%q,"inbox":"i"}`, kind))
			for _, secret := range store.Must(ingest.ChannelOf(store.Connector{Kind: kind})).Secrets() {
				r.mustSend("PATCH", "connectors/"+kind, fmt.Sprintf(`{"secrets":{%q:"0123456789abcdef0123456789abcdef"}}`, secret.Name))
			}
		}
		for _, request := range [][3]string{{"POST", "", "{}"}, {"POST", "?a=%zz", "%zz"}, {"POST", "", "{%zz"}, {"GET", "?hub.mode=x", ""}} {
			for _, kind := range kinds {
				r.send(request[0], "connectors/"+kind+"/deliveries"+request[1], request[2], "X-Twilio-Signature", "AAAA")
			}
			r.wantMails(afterDelay)
		}
		wantTexts(r.t, r.mustSend("GET", "reports/problems", ""), "connector_rejecting")
		r.wantUptime(http.StatusOK)
	})
}

func TestOnlyAWorseStageIsNewsToAdmins(t *testing.T) {
	runOutage(t, func(r *outageRun) {
		r.killNode(2)
		r.wantMails(afterDelay, "n3 is unreachable")
		r.fillDisk()
		r.wantMails(afterDelay, "rejects new work|!Resolved")
		r.repairNodes()
		r.killNode(2)
		r.wantMails(2 * afterDelay)
		r.fillDisk()
		r.wantMails(2*time.Minute, "rejects new work")
		r.repairNodes()
		r.wantMails(afterDelay, "Resolved")

		outageCases["webhook_failing"].cause(r)
		r.wantMails(afterDelay, "CRM fail")
		outageCases["webhook_disabled"].cause(r)
		r.wantMails(afterDelay, "was disabled|!Resolved")
	})
}

func TestLongShutdownAndItsBackupsShareAMessage(t *testing.T) {
	runOutage(t, func(r *outageRun) {
		r.runSteps(`PATCH connectors/smtp {"settings":{"language":"de"}}`)
		r.locked(func() { r.nodes[0].Failing = []NodeCheck{{Name: "time", Detail: "run: rondo cluster accept-time"}} })
		r.wantMails(2 * time.Minute)
		r.addNodeProblem(0, "backups_overdue")
		r.wantMails(2*afterDelay, "meldet ein Problem|accept-time|seit der letzten Sicherung")
	})
}

func TestDifferingGossipKeyIsExplained(t *testing.T) {
	runOutage(t, func(r *outageRun) {
		r.locked(func() { r.nodes[0].Failing = []NodeCheck{{Name: "gossip", Detail: "the gossip key differs on n2"}} })
		r.wantMails(afterDelay+time.Hour, "gossip key differs on n2")
		wantTexts(r.t, r.mustSend("GET", "reports/problems", ""), "gossip key differs on n2")
	})
}

func TestFailingDeletionIsEmailedOnce(t *testing.T) {
	tier.Require(t, tier.All)
	runOutage(t, func(r *outageRun) {
		r.addNodeProblem(0, "backups_not_deleted")
		r.wantMails(25*time.Hour, "Old backups cannot be deleted")
		r.addNodeProblem(1, "backups_not_deleted") // the next leader
		r.wantMails(25 * time.Hour)
		r.repairNodes()
		r.wantMails(afterRecovery)
	})
}

func TestMissingEncryptionKeyIsListedAndEmailed(t *testing.T) {
	runOutage(t, func(r *outageRun) {
		var lost keyring.Keyring
		store.Must(lost.Add(keyring.GenerateKey()))
		r.changeWebhook(func(crm *store.Webhook, _ int64) { crm.Format.URLSecret = store.Must(lost.Seal("url", "secret")) })
		r.wantMails(afterDelay, "lacks the encryption key")
		wantTexts(r.t, r.mustSend("GET", "reports/problems", ""), "cluster_unhealthy")
	})
}

func TestRestartsAndNewLeadersContinueAdminNotifications(t *testing.T) {
	runOutage(t, func(r *outageRun) {
		r.addNodeProblem(2, "reload_rejected")
		r.wantMails(afterDelay, "reload was rejected")
		r.stop()
		r.wantMails(time.Minute)
		r.startNode("n1")
		r.startNode("n2")
		r.wantMails(afterDelay)
		r.locked(func() { r.leader = "n2" })
		r.wantMails(afterDelay)
		r.killNode(2) // its problem is unknown now, not resolved
		r.wantMails(afterRecovery)
		r.repairNodes()
		r.wantMails(afterRecovery, "Resolved: A configuration reload")
	})
}

func TestUptimeFailsWhileNoAdminCanBeReached(t *testing.T) {
	runOutage(t, func(r *outageRun) {
		r.handler, _ = r.startNode("n2") // a follower must know it too
		r.locked(func() { r.isMailDown = true })
		r.wantMails(16 * time.Minute)
		r.wantUptime(http.StatusServiceUnavailable)
		wantTexts(r.t, r.mustSend("GET", "cluster/health", ""), "No admin can be notified", `"state":"well"`)
		r.killNode(2)
		r.wantMails(afterDelay)
		r.locked(func() { r.isMailDown = false })
		r.wantMails(time.Minute, "n3 is unreachable")
		r.wantUptime(http.StatusOK)

		r.locked(func() { r.rejectedLine = "kim@" })
		r.runSteps(`PUT agents/lou {"name":"Lou","role":"admin","email":"lou@example.com"}`)
		r.wantMails(2*afterDelay, "lou@example.com")
		r.wantUptime(http.StatusOK)

		r.locked(func() { r.rejectedLine, r.connections = "MAIL FROM", 0 })
		r.wantMails(time.Hour)
		r.wantUptime(http.StatusServiceUnavailable)
		r.locked(func() {
			if r.connections > 7 {
				r.t.Errorf("%d attempts in an hour could lock the account, want at most 7", r.connections)
			}
		})
		r.runSteps("DELETE connectors/smtp")
		r.wantMails(time.Minute)
		r.wantUptime(http.StatusOK)
	})
}

func TestUptimeOutlastsAnElectionAndSharesItsSurvey(t *testing.T) {
	runOutage(t, func(r *outageRun) {
		r.wantMails(3 * time.Second)
		r.killNode(0)
		r.locked(func() { r.surveys = 0 })
		time.AfterFunc(time.Second, r.repairNodes)
		for range 100 {
			r.wantUptime(http.StatusOK)
		}
		r.locked(func() {
			if r.surveys != 2 {
				r.t.Errorf("100 requests took %d surveys, want 2", r.surveys)
			}
		})
		r.killNode(1)
		r.killNode(2)
		r.wantMails(3 * time.Second)
		r.wantUptime(http.StatusServiceUnavailable)
	})
}

func TestManyProblemsShareOneShortMessage(t *testing.T) {
	runOutage(t, func(r *outageRun) {
		r.changeState(func(v *store.State, _ store.ConnectorHandle, _ *store.Webhook) {
			for handle := store.WebhookHandle(1000); handle < 1025; handle++ {
				v.Webhooks.Put(store.Webhook{Handle: handle, ID: store.WebhookID(fmt.Sprint(handle)), DisabledReason: store.DisabledEndpointGone})
			}
		})
		r.wantMails(afterDelay, "webhook 1019|!webhook 1020|And 5 more.")
	})
}

func TestOnlyAnAcceptedDeliveryResolvesRejections(t *testing.T) {
	runOutage(t, func(r *outageRun) {
		r.deliverToChat("not JSON")
		r.wantMails(2*time.Minute, "rejects deliveries")
		r.send("PUT", "connectors/tg/deliveries", "")
		r.wantMails(afterDelay)
		r.deliverToChat(chatMessage)
		r.wantMails(afterRecovery, "Resolved")
	})
}
