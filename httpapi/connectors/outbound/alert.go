package outbound

import (
	"fmt"
	"net/url"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// maxAlertSteps limits the search for the customers of one alert.
const maxAlertSteps = 10_000

// isAboutWaitingCustomers reports whether n is an alert that names no conversation.
func (n notification) isAboutWaitingCustomers() bool {
	return n.Kind == store.NoticeWaiting && n.rec.Conversation == 0
}

// listAlertCustomers returns up to limit conversations of the alert that still wait and that the recipient sees.
func (n notification) listAlertCustomers(view *store.State, limit int) (ids []store.ConversationID, isComplete bool) {
	where := store.FilterOfWaiting()
	if n.rec.Team != 0 {
		where.Team = store.NewValueSetFilter(n.rec.Team)
	} else if n.rec.Inbox != 0 {
		where.Inbox = store.NewValueSetFilter(n.rec.Inbox)
	}
	recipient := fsm.NewCaller(view, fmt.Sprint("agent:", view.Agents.IDOf(n.Agent)), nil)
	rows := view.SelectConversations(recipient.RestrictQuery(view, where), 0, false, maxAlertSteps)
	for conversation, found := rows.Next(); found; conversation, found = rows.Next() {
		ids = append(ids, conversation.ID)
		if len(ids) == limit {
			return ids, false
		}
	}
	return ids, !rows.HitStepLimit()
}

// isResolvedAlert reports whether n is a team's alert whose customers have all been taken.
func (n notification) isResolvedAlert(view *store.State) bool {
	if !n.isAboutWaitingCustomers() || n.rec.Event != store.QueueAlert || n.rec.Team == 0 {
		return false
	}
	ids, isComplete := n.listAlertCustomers(view, 1)
	return len(ids) == 0 && isComplete
}

// formatAlert links to the waiting customer, or to their list if the recipient sees several.
func (w translation) formatAlert(view *store.State, c store.Connector, n notification) digestLine {
	line := digestLine{text: w.kinds[n.Kind.String()]}
	query := url.Values{"status": {"all"}, "waiting": {"any"}}
	if team, exists := view.Teams.Get(n.rec.Team); exists {
		query.Set("team", string(team.ID))
		line.text += ": " + sanitizeName(team.Name)
	} else if inbox, exists := view.Inboxes.Get(n.rec.Inbox); exists {
		query.Set("inbox", string(inbox.ID))
		line.text += ": " + sanitizeName(inbox.Name)
	}
	ids, isComplete := n.listAlertCustomers(view, maxAlertSteps)
	if len(ids) > 1 && isComplete {
		line.text += fmt.Sprintf(" (%d)", len(ids))
	}
	if reasons := describeAlertReasons(c.Setting(LanguageSetting), n); reasons != "" {
		line.text += " – " + reasons
	}
	if len(ids) == 1 && isComplete {
		line.link = consoleLink(c, "story", string(ids[0]))
	} else if list := consoleLink(c, "conversations"); list != "" {
		line.link = list + "?" + query.Encode()
	}
	return line
}
