package omitted

import (
	"cmp"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// SetDefaults fills in the defaults that differ from a field's zero value. command points to the command of a resource's PUT,
// and isNew says whether it creates the resource.
//
// Invariant: in the log, an omitted field means what it meant in the first release that had it. The node therefore writes today's
// default into the command, and no client has defaults of its own. Give the field the tag keep:"always", and set a new default only
// if isNew. It then changes no existing resource, and a retry still matches what the previous release has stored.
func SetDefaults(v *store.State, command any, isNew bool) {
	switch put := command.(type) {
	case *fsm.PutInbox:
		setInboxDefaults(v, put)
	case *fsm.PutTeam:
		setTeamDefaults(v, put)
	case *fsm.PutRule:
		setRuleDefaults(v, put)
	case *fsm.PutWebhook:
		setWebhookDefaults(put)
	case *fsm.PutConnector:
		stored, exists := v.Connectors.ByID(put.ID)
		if wasNoNotifier := exists && store.ChannelOfNotifierKind(stored.Kind) == 0; isNew || wasNoNotifier {
			setConnectorDefaults(put)
		}
	}
}

// setInboxDefaults makes an inbox assign its customers, unless the request says otherwise.
func setInboxDefaults(v *store.State, put *fsm.PutInbox) {
	assignment := &put.Assignment
	if assignment.Team != "" {
		assignment.Mode = cmp.Or(assignment.Mode, store.ModeRotation.String())
	}
	if v.Has(feature.InboxLeads) {
		assignment.Forms = cmp.Or(assignment.Forms, store.FormsByInbox.String())
	}
	if v.Has(feature.FirstWriterRecorded) {
		assignment.ReplyGoesTo = cmp.Or(assignment.ReplyGoesTo, store.ReplyToWriter.String())
	}
}

// setTeamDefaults makes escalations count office hours, unless the request says otherwise.
func setTeamDefaults(v *store.State, put *fsm.PutTeam) {
	if !v.Has(feature.TimersFollowHours) {
		return
	}
	for i, step := range put.Escalations {
		put.Escalations[i].Hours = cmp.Or(step.Hours, store.HoursInbox)
	}
}

// setRuleDefaults makes a new rule wait where its inbox waits, unless the request says otherwise. An existing rule keeps its
// value even for null, with which programs for earlier releases mean ignore.
func setRuleDefaults(v *store.State, put *fsm.PutRule) {
	hasSetting := v.Has(feature.RulesRespectHours)
	stored, exists := v.Rules.ByID(put.ID)
	if exists {
		put.OfficeHours = cmp.Or(put.OfficeHours, stored.Draft.OfficeHours)
	} else if hasSetting {
		put.OfficeHours = cmp.Or(put.OfficeHours, store.RespectOfficeHours)
	}
	// An earlier release stored no value for ignore. Writing back what the view shows must not change such a rule.
	lacksValue := !hasSetting || exists && stored.Draft.OfficeHours == ""
	if lacksValue && put.OfficeHours == store.IgnoreOfficeHours {
		put.OfficeHours = ""
	}
}

// setWebhookDefaults chooses plain JSON for a webhook with a secret header. Such a header is for low-code tools, which
// parse nothing else.
func setWebhookDefaults(put *fsm.PutWebhook) {
	hasSecretHeader := put.HeaderName != "" || len(put.SecretHeaderValues) > 0
	if hasSecretHeader && put.ContentType == "" {
		put.ContentType = store.PlainJSON
	}
}

// setConnectorDefaults makes a notifier tell agents of their work, unless the request says otherwise.
func setConnectorDefaults(put *fsm.PutConnector) {
	_, isStated := put.Settings[store.NotifySetting]
	if isStated || store.ChannelOfNotifierKind(put.Kind) == 0 {
		return
	}
	if put.Settings == nil {
		put.Settings = map[string]string{}
	}
	put.Settings[store.NotifySetting] = store.NotifyOfWork
}
