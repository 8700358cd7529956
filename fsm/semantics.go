package fsm

import (
	"reflect"
	"strconv"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// The struct tags that give a field's feature level, and the enumeration of its values in
// gatedEnumValues.
const (
	sinceTag = "since"
	enumTag  = "enum"
)

var (
	decisionReasonType = reflect.TypeFor[DecisionReason]()
	conditionType      = reflect.TypeFor[store.Condition]()
	putWebhookType     = reflect.TypeFor[PutWebhook]()
)

// RequiredFeatureLevel returns the feature level that must be active before the item can be written to the log.
func (it Item) RequiredFeatureLevel() uint32 {
	at, known := findRegistrationIndex(it.Kind)
	if !known {
		return store.MaxFeatureLevel + 1
	}
	r := registrations[at]
	if !r.hasGatedFields && r.typ != reflect.TypeFor[MakeChanges]() && r.typ != reflect.TypeFor[ResendRequest]() {
		return r.since
	}
	command, err := r.decode(it.Body)
	if err != nil {
		return store.MaxFeatureLevel + 1
	}
	need := max(r.since, levelRequiredBy(reflect.ValueOf(command)))
	if several, ok := command.(MakeChanges); ok {
		need = max(need, several.requiredLevel())
	}
	if resent, ok := command.(ResendRequest); ok {
		need = max(need, resent.Request.item().RequiredFeatureLevel())
	}
	return need
}

// NewEntry returns an entry for items in a cluster at feature level activeLevel. The entry is
// stamped with the highest level that it needs, so a node that cannot read an item stops with an
// error before applying it.
func NewEntry(activeLevel uint32, timeMs int64, items []Item) Entry {
	e := Entry{Format: EntryFormat, MinFeatureLevel: activeLevel, TimeMs: timeMs, Items: items}
	if activeLevel >= store.MaxFeatureLevel {
		return e // no item that this binary can read needs more
	}
	for _, it := range items {
		e.MinFeatureLevel = max(e.MinFeatureLevel, it.RequiredFeatureLevel())
	}
	return e
}

// levelRequiredBy returns the highest feature level required by the fields and enum values set in v.
func levelRequiredBy(v reflect.Value) (need uint32) {
	need = store.FirstFeatureLevel
	switch v.Kind() {
	case reflect.String:
		if v.Type() == decisionReasonType {
			need = DecisionReason(v.String()).requiredLevel()
		}
	case reflect.Pointer, reflect.Interface:
		if !v.IsNil() {
			need = levelRequiredBy(v.Elem())
		}
	case reflect.Slice, reflect.Array:
		for i := range v.Len() {
			need = max(need, levelRequiredBy(v.Index(i)))
		}
	case reflect.Struct:
		if v.Type() == conditionType {
			need = comparisonLevel(&store.Condition{Field: v.FieldByName("Field").String(), Op: v.FieldByName("Op").String()})
		}
		if v.Type() == putWebhookType && store.HasPlaceholder(v.FieldByName("URL").String()) {
			need = uint32(feature.WebhookRequests)
		}
		for i := range v.NumField() {
			if field := v.Field(i); !field.IsZero() {
				f := v.Type().Field(i)
				need = max(need, fieldLevel(f), enumValueLevel(f.Tag.Get(enumTag), field), levelRequiredBy(field))
			}
		}
	default: // scalars, and maps, which hold no gated values
	}
	return need
}

// fieldLevel returns the feature level that introduced a field.
func fieldLevel(f reflect.StructField) uint32 {
	tag := f.Tag.Get(sinceTag)
	if tag == "" {
		return store.FirstFeatureLevel
	}
	return uint32(store.Must(strconv.ParseUint(tag, 10, 32)))
}

// enumValueLevel returns the highest feature level among the values of an enumeration in v.
func enumValueLevel(enum string, v reflect.Value) (need uint32) {
	if enum == "" {
		return 0
	}
	switch v.Kind() {
	case reflect.String:
		need = gatedEnumValues[enum+" "+v.String()]
	case reflect.Slice:
		for i := range v.Len() {
			need = max(need, enumValueLevel(enum, v.Index(i)))
		}
	case reflect.Pointer:
		need = enumValueLevel(enum, v.Elem())
	default: // has no enum values
	}
	return need
}

// hasGatedFields reports whether a type contains a gated field or value at any depth. seen stops the
// recursion in recursive types.
func hasGatedFields(t reflect.Type, seen map[reflect.Type]bool) bool {
	if t == decisionReasonType {
		return true
	}
	if seen[t] {
		return false
	}
	seen[t] = true
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array:
		return hasGatedFields(t.Elem(), seen)
	case reflect.Struct:
		for i := range t.NumField() {
			if f := t.Field(i); f.Tag.Get(sinceTag) != "" || f.Tag.Get(enumTag) != "" || hasGatedFields(f.Type, seen) {
				return true
			}
		}
	default: // has no nested types
	}
	return false
}

// gatedEnumValues holds the feature level of every enum value and event type that came after the
// first release. A key is the name of the enumeration, a space, and the value. It is read-only.
//
// A string field names its enumeration with the tag enum:"NAME", and Item.Needs then looks its
// value up here. Apply writes such a value only behind `if tx.Semantics >= N`.
var gatedEnumValues = map[string]uint32{
	"event cluster.upgraded":    2,
	"event turn.skip_planned":   2,
	"event turn.skip_cancelled": 2,
	"note skip_in_vain":         2,
	"decision deputy":           3,
	"event access.started":      2,
	"event access.stopped":      2,
	"event token.changed":       2,
	"event token.revoked":       2,
	"event token.expired":       2,

	"event agent.invited":          2,
	"event agent.password_changed": 2,
	"event agent.signed_in":        2,
	"event agent.signed_out":       2,

	"method DELETE": 13,

	"event checkpoint.key_changed": 10,
	"event checkpoint.signed":      10,

	"note answered":       3,
	"note reopened_it":    3,
	"note writer_absent":  3,
	"note deputy_instead": 3,
	"decision writer":     3,
	"warning limit_binds": 3,

	"warning team_no_members":  3,
	"warning team_no_access":   3,
	"warning team_no_language": 3,
	"warning team_no_ability":  3,
	"warning onward_nobody":    3,
	"warning automatic":        3,
	"cause no_access":          3,
	"cause no_language":        3,
	"cause no_region":          3,
	"cause no_skill":           3,
	"channel slack":            7,
	"channel email":            7,
	"notice new_work":          3,

	"event outgoing.paused":  4,
	"event outgoing.resumed": 4,

	"event connector.changed": 5,
	"event connector.removed": 5,

	"event webhook.changed": 5,
	"event webhook.removed": 5,
	"event webhook.stopped": 5,
	"event webhook.missed":  5,

	"event conversation.service_level_met":      7,
	"event conversation.service_level_breached": 7,
	"notice service_level_breached":             7,

	"note ownership_lost":       8,
	"note became_owner":         8,
	"event lead.worked":         8,
	"event agent.redistributed": 8,

	"note owner_cannot_serve": 17,
	"note bot_at_capacity":    17,
	"note bot_silent":         17,

	"note shared_ring":            6,
	"warning weights_with_offers": 6,

	"cause contact_blocked":  7,
	"note ticket_reopened":   7,
	"event routing.baseline": 7,

	"event conversation.requirement_relaxed": 8,
	"event account.changed":                  8,
	"event account.removed":                  8,
	"decision account_owner":                 8,
	"note account_owner_skipped":             8,
	"note owner_excluded":                    8,
	"cause account_owner_absent":             8,
	"cause no_rule":                          8,
	"cause agent_excluded":                   8,
	"cause owner_wrap_up":                    8,
	"event turn.credited":                    8,
	"event turn.credit_cancelled":            8,
	"event agent.wrap_up_started":            8,
	"event agent.wrap_up_ended":              8,
	"note turn_credited":                     8,
	"note fewest_given":                      8,
	"note not_in_total":                      10,
	"note claim_uses_quota":                  10,
	"word of rules customer_silent":          8,

	"word of rules contact.account":       8,
	"word of rules contact.account_owner": 8,
	"word of rules contact.account_tags":  8,
	"word of rules contact.address":       8,
	"word of rules contact.domain":        8,
	"strategy fewest_given":               8,
	"same company domain":                 8,
	"same company field":                  8,
	"same company both":                   8,

	"connector kind imap":         7,
	"connector kind microsoft365": 7,
	"connector kind slack":        7,
	"connector kind smtp":         7,
	"connector kind form":         11,

	"connector kind ticket_system": 13,

	"lost access keep":     3,
	"lost access requeue":  3,
	"reply goes to inbox":  3,
	"reply goes to writer": 3,

	"forms rules":   12,
	"forms assign":  12,
	"rotate none":   3,
	"rotate daily":  3,
	"rotate weekly": 3,

	"event assignment.changed": 10,
	"event owner.changed":      12,
	"role integration":         10,
	"note not_reopened":        10,
	"note from_backlog":        13,
	"notice paused":            10,
	"cause agent_suspended":    10,

	"form owners use":    13,
	"form owners ignore": 13,

	"wait policy alert":  13,
	"wait policy list":   13,
	"wait policy ignore": 13,

	"office hours respect": 14,
	"office hours ignore":  14,

	"event conversation.reminded": 15,

	"state external":          14,
	"cause external_assignee": 14,
	"cause no_account":        14,

	"warning contact_full": 11,

	"word of rules conversation.subject":              11,
	"word of rules conversation.text":                 11,
	"word of rules conversation.replies_to_automatic": 11,
	"word of rules conversation.last_channel":         12,
}
