package verify

import (
	"bytes"
	"iter"
	"slices"
	"strings"
)

// This file finds a field that was removed from an event's JSON, even if no check reads it.
//
// Invariant: a field is required only if every release that can have written the event sends it.
// Newer fields are omitted when empty, so the tables need not grow with them.

// sentFields lists the members that an object always has, if only as null. Its key is the last two
// names of the object's path.
var sentFields = splitLists(map[string]string{
	".event": "specversion source time data",
	"event.data": "seq actor asserted conversation contact inbox team agent status node group view schedule rule webhook tags refunds " +
		"from until planned_by merged shift priority run step outcome note offer escalation assignment_message notices message decision",
	"data.escalation": "step outcome", "data.notices": "agent kind channels", "data.message": "id sent_at",
	"data.routing": "status", "data.requires": "language region skill", "conversations.requires": "language region skill", "requires.skills": "skill",
	"data.decision": "id at actor asserted conversation event trigger kind reason said undoes offer rule rule_revision team inbox restriction rules_missed " +
		"assignee offered_to previous_assignee cursor_before cursor_after consumed_turn passed_over passed_over_counts fallback_step notes",
	"decision.rules_missed": "rule failed", "decision.passed_over": "agent reason",

	"configuration.team": "ring weights rotation when_away dwell_seconds unassign_on_close auto_assign held_alert_seconds assignment_message " +
		"escalations capacity rate service_level wrap_up_seconds time_zone",
	"team.rotation": "strategy order on_return least_open_by respect_capacity exclude_tags assign_to per fallback drain_burst drain_interval_seconds " +
		"alert_after_seconds offer_seconds offer_pause_seconds period count_manual count_owned max_catch_up",
	"rotation.fallback": fallbackFields, "fallback.then": fallbackFields, "then.then": fallbackFields,
	"team.escalations": "when after_seconds do team agent priority only_first hours", "team.capacity": "open agents",
	"team.rate": "limit window_seconds", "team.utc_offsets": "from_ms seconds",
	"team.service_level": "percent within_seconds hours", "service_level.by_priority": "priority within_seconds next_within_seconds",
	"configuration.agent": "onboarded languages regions skills limits", "agent.limits": "open binds_people",
	"configuration.inbox": "mode team access members capacity", "inbox.access": "agent group", "inbox.members": "agent group",
	"inbox.excluded": "agent group", "inbox.capacity": "open agents", "configuration.group": "members",

	"baseline.groups": "id", "baseline.inboxes": "id", "baseline.agents": "id status since_ms", "baseline.teams": "id",
	"baseline.conversations": "id", "conversations.routing": "status", "baseline.totals": "team agent", "baseline.absences": "team agent",
	"teams.members": "agent", "teams.credits": "agent seq expires_ms",
})

const fallbackFields = "to agent team after_seconds then"

// fieldLevels has the fields that the first release with their object did not send, and the feature level
// of the release that added them.
var fieldLevels = map[string]int{
	"webhook": 5, "service_level": 7, "wrap_up_seconds": 8, "time_zone": 8, "period": 8, "count_manual": 8, "count_owned": 8,
	"max_catch_up": 8, "feature_level": 10,
}

// neverNull are the sentFields that always have a value.
var neverNull = strings.Fields("specversion source time data seq actor asserted id at event trigger kind consumed_turn")

// typeFields lists the members of data that have a value in a numbered event of a type, besides requiredFields.
var typeFields = splitLists(map[string]string{
	"conversation.assigned conversation.closed conversation.handed_off conversation.held_alert conversation.moved conversation.noted " +
		"conversation.read conversation.reopened conversation.requeued conversation.requirement_relaxed conversation.returned " +
		"conversation.service_level_breached conversation.service_level_met conversation.snoozed conversation.tagged " +
		"conversation.transferred conversation.unassigned conversation.untagged decision.undone assignment.message_due " +
		"message.received message.sent lead.worked": "conversation contact",
	"conversation.opened conversation.priority_changed": "conversation contact priority",
	"conversation.reminded":                             "conversation contact agent",
	"conversation.escalated":                            "conversation contact escalation",
	"offer.made offer.accepted offer.declined offer.timed_out offer.withdrawn": "conversation contact agent offer",

	"agent.preferences_changed agent.presence_plan_cancelled agent.redistributed agent.released agent.invited " +
		"agent.password_changed agent.signed_in agent.signed_out notifications.read": "agent",
	"agent.presence_planned": "status from", "agent.wrap_up_started": "until", "queue.alert": "team",
	"turn.refunded": "contact refunds", "turn.credited turn.credit_cancelled": "turns",
	"contact.followed contact.unfollowed": "contact agent", "contact.qualified": "contact", "form.submitted": "contact inbox",

	"rule.changed rule.paused rule.published rule.removed webhook.due webhook.answered": "rule",
	"rule.ran rule.waits": "rule step", "view.changed view.removed": "view", "shift.began shift.ended": "schedule shift",
	"schedule.changed schedule.closed schedule.opened schedule.removed": "schedule",
	"webhook.changed webhook.missed webhook.removed webhook.stopped":    "webhook",

	"term.begun node.announced node.forgotten": "node", "checkpoint.signed": "checkpoint",
	"team.changed rotation.resorted routing.baseline cluster.upgraded outgoing.paused": "feature_level",
})

// subjectFields are the members of data that give a numbered event a subject.
var subjectFields = strings.Fields("conversation agent contact inbox team node group view schedule rule webhook account")

// typeLevels has the feature levels of the event types that are newer than event numbers.
var typeLevels = map[string]int{
	"conversation.service_level_met": 7, "conversation.service_level_breached": 7, "routing.baseline": 7,
	"lead.worked": 8, "agent.redistributed": 8, "conversation.requirement_relaxed": 8, "account.changed": 8, "account.removed": 8,
	"turn.credited": 8, "turn.credit_cancelled": 8, "agent.wrap_up_started": 8, "agent.wrap_up_ended": 8,
	"checkpoint.key_changed": 10, "checkpoint.signed": 10, "conversation.reminded": 15,
}

// splitLists gives each word of a key the words of its value.
func splitLists(table map[string]string) map[string][]string {
	lists := map[string][]string{}
	for keys, words := range table {
		for key := range strings.FieldsSeq(keys) {
			lists[key] = strings.Fields(words)
		}
	}
	return lists
}

// A fieldCheck checks the JSON of the events of one history, in order.
type fieldCheck struct {
	level int // the highest feature level that they have shown
}

// addExported is Add for an event whose JSON is as the cluster sent it.
func (v *Verifier) addExported(e *Event) {
	reportedByAdd := e.Data.Number != 0 && e.missingField() != "" || e.Data.Number == 0 && v.number != 0
	if name := v.fields.findMissing(e); name != "" && !reportedByAdd {
		v.addMissingField(e, name)
	}
	v.Add(e)
}

// findMissing returns the path of a field that the cluster sends and e lacks, or "".
func (c *fieldCheck) findMissing(e *Event) string {
	if e.isReset() || strings.HasPrefix(e.Type, "stream.") {
		return ""
	}
	d := &e.Data
	c.level = max(c.level, e.shownFeatureLevel(), typeLevels[e.Type])
	if d.Number != 0 || d.Routing != nil {
		c.level = max(c.level, int(numberedEvents))
	}
	line := bytes.TrimSpace(e.JSON)
	if path := c.findMissingIn("", "event", line); path != "" {
		return strings.TrimPrefix(path, "data.")
	}
	switch {
	case d.Number != 0:
		return c.findMissingOfType(e.Type, line)
	case e.impliesNumber():
		return "number"
	case d.Routing == nil && c.level >= int(numberedEvents) && (d.Decision != nil || slices.Contains(routingTypes, e.Type)):
		return "routing" // which scoped tokens get too
	}
	return ""
}

// impliesNumber reports whether e has something that the cluster sends only with a number: neither
// to scoped tokens, nor for events from before feature level 6.
func (e *Event) impliesNumber() bool {
	d := &e.Data
	return d.Configuration != nil || d.Baseline != nil || e.shownFeatureLevel() != 0 || d.Proof != nil && (d.Routing != nil || typeLevels[e.Type] != 0)
}

// findMissingIn checks an object or array, and those inside it, against sentFields.
func (c *fieldCheck) findMissingIn(parent, name string, container []byte) string {
	var required []string
	if container[0] == '{' {
		required = sentFields[parent+"."+name]
	}
	var found uint64 // a bit for each of required
	for member, value := range jsonMembers(container) {
		if i := slices.Index(required, string(member)); i >= 0 && (value[0] != 'n' || !slices.Contains(neverNull, required[i])) {
			found |= 1 << i
		}
		switch {
		case value[0] != '{' && value[0] != '[':
		case container[0] == '[':
			if path := c.findMissingIn(parent, name, value); path != "" {
				return path
			}
		default:
			if path := c.findMissingIn(name, string(member), value); path != "" {
				return string(member) + "." + path
			}
		}
	}
	for i, field := range required {
		if found&(1<<i) == 0 && fieldLevels[field] <= c.level {
			return field
		}
	}
	return ""
}

// findMissingOfType checks a numbered event against typeFields and subjectFields.
func (c *fieldCheck) findMissingOfType(eventType string, line []byte) string {
	top := membersWithValues(line)
	data := membersWithValues(top["data"])
	required := typeFields[eventType]
	if eventType == "queue.alert" && !bytes.HasPrefix(top["subject"], []byte(`"teams/`)) {
		required = nil // customers can also wait outside any team
	}
	for _, field := range required {
		if data[field] == nil && fieldLevels[field] <= c.level {
			return field
		}
	}
	if top["subject"] == nil && slices.ContainsFunc(subjectFields, func(field string) bool { return data[field] != nil }) {
		return "subject"
	}
	return ""
}

func membersWithValues(object []byte) map[string][]byte {
	values := map[string][]byte{}
	for name, value := range jsonMembers(object) {
		if value[0] != 'n' {
			values[string(name)] = value
		}
	}
	return values
}

// jsonMembers yields the names and values of an object, or the items of an array. container must be valid
// JSON. It is several times faster than decoding each event a second time.
func jsonMembers(container []byte) iter.Seq2[[]byte, []byte] {
	return func(yield func(name, value []byte) bool) {
		var name []byte
		for i, start, depth := 1, 1, 0; i < len(container); i++ {
			switch c := container[i]; {
			case c == '"':
				for i++; container[i] != '"'; i++ {
					if container[i] == '\\' {
						i++
					}
				}
			case c == '{' || c == '[':
				depth++
			case depth > 0:
				if c == '}' || c == ']' {
					depth--
				}
			case c == ':':
				quoted := bytes.TrimSpace(container[start:i])
				name, start = quoted[1:len(quoted)-1], i+1
			case c == ',' || c == '}' || c == ']':
				if value := bytes.TrimSpace(container[start:i]); len(value) > 0 && !yield(name, value) {
					return
				}
				start = i + 1
			}
		}
	}
}
