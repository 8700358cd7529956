package operator

import (
	"fmt"
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/connectors/calendar"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
)

const (
	// rejectionWarningMs is how long a rejected delivery is reported if no other delivery follows it.
	rejectionWarningMs = int64(24 * time.Hour / time.Millisecond)

	// manyFailedSenders is more than a cluster has nodes, each of which counts a sender once.
	manyFailedSenders = 10

	// missedWarningMs is how long a webhook is reported after it missed events.
	missedWarningMs = int64(24 * time.Hour / time.Millisecond)
)

// FindIntegrationDisruptions returns the main disruption of each connector, webhook and calendar that the caller may know of.
func FindIntegrationDisruptions(v *store.State, by fsm.Caller) (items []Disruption) {
	addMain := func(all []Disruption, id, name string) {
		if len(all) == 0 {
			return
		}
		// A stranger's request must not hide a failure.
		main := all[max(0, slices.IndexFunc(all, func(d Disruption) bool { return !d.IsQuiet }))]
		main.ID, main.Name = id, name
		items = append(items, main)
	}
	for row := range v.Connectors.Active() {
		if by.SeesConnector(v, row) {
			addMain(classifyConnector(v, row), string(row.ID), row.Name)
		}
	}
	// Webhooks belong to no inbox. Like contacts, they are therefore hidden from scoped tokens and from operators.
	if by.CheckPermission("contacts.read") == nil && !by.IsIsolated() {
		for row := range v.Webhooks.AscendByID("") {
			if row.DisabledReason != store.DisabledManually {
				addMain(classifyWebhook(v, row), string(row.ID), row.Name)
			}
		}
	}
	return append(items, findCalendarDisruptions(v, by)...)
}

func findCalendarDisruptions(v *store.State, by fsm.Caller) (items []Disruption) {
	add := func(kind, id, name string, c *store.AbsenceCalendar) {
		items = append(items, Disruption{Kind: kind, ID: id, Name: name, Reason: c.Reason, Cause: c.Detail, sinceMs: c.FailedMs})
	}
	for team := range v.Teams.AscendByID("") {
		if calendar.IsProblem(v, team.Calendar) && by.CheckPermission("teams.read") == nil && !by.HidesTeam(v, team.Handle) {
			add("team_calendar_failing", string(team.ID), team.Name, team.Calendar)
		}
	}
	for agent := range v.Agents.AscendByID("") {
		if !calendar.IsProblem(v, agent.Calendar) || agent.Suspended {
			continue
		}
		if by.SeesAbsenceReason(v, agent.Handle) && !by.Hides(v, store.ResourceAgent, uint64(agent.Handle)) {
			add("agent_calendar_failing", string(agent.ID), agent.Name, agent.Calendar)
		}
	}
	return items
}

// harmlessRejections are the reasons for which a connector that works rejects a delivery.
var harmlessRejections = []string{"spam", "contact_blocked", "empty_form", "wrong_method", "captcha_failed"}

// isCausedByCustomer reports whether a message failed for a reason that no admin can change.
func isCausedByCustomer(reason string) bool {
	return reason == string(provider.OptedOut) || reason == string(provider.WindowClosed)
}

// classifyConnector returns the disruptions of a connector, the most serious first.
func classifyConnector(v *store.State, row store.Connector) (found []Disruption) {
	addFailure := func(reason, detail string) {
		if reason != "" {
			found = append(found, Disruption{Kind: "connector_failing", Reason: reason, Cause: detail, IsQuiet: isCausedByCustomer(reason)})
		}
	}
	for cursor := range v.PollCursors.OfConnector(row.Handle) {
		addFailure(cursor.Reason, cursor.Detail)
	}
	desk, _ := v.HelpDesks.Get(row.Handle)
	addFailure(desk.Reason, desk.Detail)

	stats := row.Stats
	if stats.CaptchaFailure != "" && row.Setting(store.CaptchaSetting) != "" {
		addFailure("captcha_not_checked", "forms are accepted without a CAPTCHA check, because "+stats.CaptchaFailure)
	}
	results := row.CaptchaResults()
	if cause := DescribeFailedSenders(results); cause != "" && results.HasPassed {
		found = append(found, Disruption{Kind: "connector_rejecting", Reason: string(connectors.CaptchaFailed), Cause: cause})
	} else if cause != "" {
		addFailure("captcha_not_checked", cause)
	}
	isLatestRejected := stats.RejectedMs > stats.EventMs && v.NowMs-stats.RejectedMs < rejectionWarningMs
	if isLatestRejected && !slices.Contains(harmlessRejections, stats.Reason) {
		isQuiet := !IsConnectorFault(row, stats.Reason, stats.Detail)
		found = append(found, Disruption{Kind: "connector_rejecting", Reason: stats.Reason, Cause: stats.Detail, IsQuiet: isQuiet})
	}
	items := Disruption{Kind: "connector_failed_items", IsQuiet: true}
	for item := range v.FailedItems.OfConnector(row.Handle) {
		if !item.IsVisible() {
			continue
		}
		items.count++
		if items.IsQuiet && !isCausedByCustomer(item.Reason) {
			items.Cause = item.Detail
			items.IsQuiet = false
		}
	}
	if items.count > 0 {
		found = append(found, items)
	}
	return found
}

// DescribeFailedSenders returns the problem of a CAPTCHA that many senders have failed while none has passed, or "".
func DescribeFailedSenders(results store.CaptchaResults) string {
	if results.FailedSenders < manyFailedSenders {
		return ""
	}
	effect := "no token has ever passed, so every form is accepted"
	if results.HasPassed {
		effect = "their forms were set aside"
	}
	return fmt.Sprintf("%d or more senders in a row have failed the CAPTCHA, and %s; submit the form yourself, which ends this problem "+
		"if they were bots, or else check the page's widget and captcha_secret", manyFailedSenders, effect)
}

// ClusterUnavailableDetail is the detail of a delivery that is rejected only because the cluster accepts no write.
const ClusterUnavailableDetail = "the cluster cannot accept the delivery now; send it again"

// IsConnectorFault reports whether a rejection proves that a connector is broken. A wrong signature does not, because
// anyone can send one. A failure of the cluster is reported as such.
func IsConnectorFault(c store.Connector, reason, detail string) bool {
	switch reason {
	case "relay_failed":
		return true
	case "not_committed":
		return detail != ClusterUnavailableDetail
	case string(connectors.NotConfigured): // a secret for the handshake is optional later, and anyone can ask for one
		_, err := ingest.ChannelOf(c)
		return c.Stats.EventMs != 0 && (err != nil || len(c.Secrets) == 0)
	case string(connectors.Unreadable):
		isPublic := c.Kind == fsm.FormKind && connectors.Form{Provider: c.Setting(ingest.ProviderSetting)}.IsHTML()
		return !isPublic && c.Kind != "whatsapp" && c.Kind != "twilio" // these two parse a request in order to authenticate it
	}
	return false
}

// classifyWebhook returns the disruptions of a webhook, the most serious first. Their reasons are those of webhookTroubleView.
func classifyWebhook(v *store.State, row store.Webhook) (found []Disruption) {
	failingMs, deadCount := row.FailingMs, 0
	var latest, firstDead store.Delivery
	for d := range v.Deliveries.OfWebhook(row.Handle) {
		switch {
		case d.Dead && deadCount == 0:
			firstDead = d
			deadCount++
		case d.Dead:
			deadCount++
		case d.FirstMs != 0 && (failingMs == 0 || d.FirstMs < failingMs):
			failingMs = d.FirstMs
		}
		if d.LastMs > latest.LastMs {
			latest = d
		}
	}
	add := func(kind, reason string, sinceMs int64, count int) {
		found = append(found, Disruption{Kind: kind, Reason: reason, Cause: describeAttempt(latest), sinceMs: sinceMs, count: count})
	}
	switch {
	case row.DisabledReason == store.DisabledManually:
	case row.DisabledReason != store.WebhookEnabled:
		add("webhook_disabled", row.DisabledReason.String(), row.FailingMs, 0)
	case failingMs != 0:
		add("webhook_failing", "late", failingMs, 0)
	}
	if row.DisabledReason == store.WebhookEnabled && row.MissedMs != 0 && v.NowMs-row.MissedMs < missedWarningMs {
		add("webhook_undelivered", "missed", row.MissedMs, 0)
	}
	if deadCount > 0 {
		add("webhook_undelivered", "given_up", firstDead.FirstMs, deadCount)
	}
	return found
}

func describeAttempt(d store.Delivery) string {
	switch {
	case d.Status != 0:
		return fmt.Sprintf("the receiver responded with status %d", d.Status)
	case d.Failure != "":
		return fmt.Sprintf("the latest attempt failed (%s)", d.Failure)
	}
	return ""
}
