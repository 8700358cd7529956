package store

import (
	"slices"
	"strings"
)

// A fieldNumber identifies a field within this binary. The log stores the field's name.
type fieldNumber uint8

const (
	FieldNone fieldNumber = iota
	contactKnown
	ContactNew
	ContactReturning
	contactOwnerField
	contactTagsField
	contactLanguage
	contactRegion
	contactCountry
	contactQualifiedField
	contactVIP
	contactFieldNamed
	contactAddressField
	contactDomain
	contactAccount
	contactAccountOwner
	contactAccountTags
	conversationInbox
	conversationChannel
	conversationLastChannel
	conversationDirection
	conversationPriority
	conversationTagsField
	conversationAge
	conversationStatusField
	conversationState
	conversationTeam
	conversationAssignee
	conversationUnread
	conversationAttribute
	conversationSource
	conversationAd
	conversationLandingPage
	conversationAutomaticReply
	conversationSubject
	conversationText
	teamEligible
	teamQueueLength
	teamLongestWait
	agentStatus
	agentOpen
	scheduleOpenField
	scheduleShift
	formField
)

// A FieldType is the type of a field's values, which determines its operators.
type FieldType string

// The types of fields.
const (
	FieldText   FieldType = "text"
	FieldSet    FieldType = "set" // a set of strings
	FieldNumber FieldType = "number"
	FieldBool   FieldType = "yes_no"
)

// A fieldFormat is the required format of a field's values.
type fieldFormat uint8

const (
	formatID       fieldFormat = iota // an id
	formatLongID                      // a long id
	formatFreeText                    // any text
	formatCountry                     // an id without a dash
	formatDomain                      // all or part of an email domain
)

// A ConditionField describes a field that a condition can test. Names and their meanings never
// change.
type ConditionField struct {
	Name            string    // a name ending in a dot is a prefix for custom names
	Type            FieldType // determines the operators
	Of              string    // what "of" names: team, agent or schedule; "": not allowed
	SubjectRequired bool      // "of" is required
	Values          []string  // allowed values; nil: any
	Max             uint64    // largest allowed number; 0: no limit
	Description     string    // one-sentence description

	Number       fieldNumber
	valueFormat  fieldFormat
	resourceKind ResourceKind // the kind of resource that a value is the id of
}

const (
	vipTag           = "vip"
	fieldPrefix      = "contact.field."
	attributePrefix  = "conversation.attribute."
	maxConditionTime = 10 * 365 * 24 * 3600 // seconds
)

// AutomaticReplyField is the name of the field that reads AutomaticReplyAttribute.
const AutomaticReplyField = "conversation.replies_to_automatic"

// ConditionFields lists all fields in display order.
var ConditionFields = []ConditionField{
	newBoolField(contactKnown, "contact.known", "Whether the contact was saved explicitly, rather than created by a first message."),
	newBoolField(ContactNew, "contact.new", "Whether this is the contact's first conversation."),
	newBoolField(ContactReturning, "contact.returning", "Whether the contact has an earlier conversation."),
	{Name: "contact.owner", Type: FieldText, Number: contactOwnerField, resourceKind: ResourceAgent, Description: "The id of the agent who owns the contact."},
	{Name: "contact.tags", Type: FieldSet, Number: contactTagsField, Description: "The tags of the contact."},
	newBoolField(contactVIP, "contact.vip", `Whether the contact has the tag "vip".`),
	newBoolField(contactQualifiedField, "contact.qualified", "Whether the contact is qualified."),
	{Name: "contact.language", Type: FieldText, Number: contactLanguage,
		Description: "The contact's language. de also matches de-CH, German and Deutsch."},
	{Name: "contact.region", Type: FieldText, Number: contactRegion, Description: "The contact's region, in any letter case."},
	{Name: "contact.country", Type: FieldText, Number: contactCountry, valueFormat: formatCountry,
		Description: "The country of the contact's region, or else the answer Country or Land. DE also matches de and Germany."},
	{Name: "contact.address", Type: FieldText, Number: contactAddressField, valueFormat: formatFreeText, Description: "Any of the contact's addresses, in normal form, such as kim@example.com or +15550100."},
	{Name: "contact.domain", Type: FieldText, Number: contactDomain, valueFormat: formatDomain, Description: "The part after the @ in any of the contact's email addresses."},
	{Name: "contact.account", Type: FieldText, Number: contactAccount, valueFormat: formatFreeText, Description: "The contact's account: the id of a saved account, or else the company's domain or name."},
	{Name: "contact.account_owner", Type: FieldText, Number: contactAccountOwner, resourceKind: ResourceAgent, Description: "The id of the agent who owns the contact's account."},
	{Name: "contact.account_tags", Type: FieldSet, Number: contactAccountTags, Description: "The tags of the contact's saved account."},
	{Name: fieldPrefix, Type: FieldText, Number: contactFieldNamed, valueFormat: formatFreeText, Description: "A custom field of the contact, by name."},

	{Name: "conversation.inbox", Type: FieldText, Number: conversationInbox, resourceKind: ResourceInbox, Description: "The id of the conversation's inbox."},
	{Name: "conversation.channel", Type: FieldText, Number: conversationChannel,
		Description: "The channel kind of the conversation's inbox."},
	{Name: "conversation.last_channel", Type: FieldText, Number: conversationLastChannel,
		Description: "The channel on which the customer last wrote or, if no connector reported one, the inbox's."},
	{Name: "conversation.direction", Type: FieldText, Number: conversationDirection, Values: DirectionNames, Description: "Whether the conversation is inbound or outbound."},
	{Name: "conversation.priority", Type: FieldNumber, Number: conversationPriority, Max: MaxPriority, Description: "The priority of the conversation; 0 is normal."},
	{Name: "conversation.tags", Type: FieldSet, Number: conversationTagsField, Description: "The tags of the conversation."},
	{Name: "conversation.age_seconds", Type: FieldNumber, Number: conversationAge, Max: maxConditionTime, Description: "Seconds since the conversation was opened."},
	{Name: "conversation.status", Type: FieldText, Number: conversationStatusField, Values: ConversationStatuses, Description: "The status of the conversation."},
	{Name: "conversation.state", Type: FieldText, Number: conversationState,
		Values: AssignmentStates[StateAssigned : StateOutbound+1], Description: "The assignment state of the conversation."},
	{Name: "conversation.team", Type: FieldText, Number: conversationTeam, resourceKind: ResourceTeam, Description: "The id of the conversation's team."},
	{Name: "conversation.assignee", Type: FieldText, Number: conversationAssignee, resourceKind: ResourceAgent, Description: "The id of the conversation's assignee."},
	{Name: "conversation.unread", Type: FieldNumber, Number: conversationUnread, Description: "The number of customer messages that no one has read or replied to."},
	{Name: attributePrefix, Type: FieldText, Number: conversationAttribute, valueFormat: formatFreeText, Description: "A custom attribute of the conversation, by name."},
	{Name: "conversation.source", Type: FieldText, Number: conversationSource, valueFormat: formatFreeText, Description: "The source attribute: where the customer came from."},
	{Name: "conversation.ad", Type: FieldText, Number: conversationAd, valueFormat: formatFreeText, Description: "The ad attribute: the advertisement that brought the customer."},
	{Name: "conversation.landing_page", Type: FieldText, Number: conversationLandingPage, valueFormat: formatFreeText, Description: "The landing_page attribute: the page where the customer started."},
	newBoolField(conversationAutomaticReply, AutomaticReplyField, "Whether the customer is replying to an automatic message."),
	{Name: "conversation.subject", Type: FieldSet, Number: conversationSubject, valueFormat: formatFreeText,
		Description: "The words and phrases in the subject, in any case. Except for forms, the inbox must keep previews."},
	{Name: "conversation.text", Type: FieldSet, Number: conversationText, valueFormat: formatFreeText,
		Description: "The words and phrases in the subject and in the first and latest message, in any case. " +
			"Except for forms, the inbox must keep previews."},

	newTeamField(FieldBool, teamEligible, "team.eligible", "Whether any member of the team is eligible for a turn now."),
	newTeamField(FieldNumber, teamQueueLength, "team.queue_length", "The number of conversations in the team's queue."),
	newTeamField(FieldNumber, teamLongestWait, "team.longest_wait_seconds", "Seconds that the oldest conversation in the team's queue has waited; 0 if the queue is empty."),
	{Name: "agent.status", Type: FieldText, Of: "agent", Number: agentStatus, Values: presenceStatuses, Description: "The agent's presence status."},
	{Name: "agent.open", Type: FieldNumber, Of: "agent", Number: agentOpen, Description: "The number of open conversations that the agent has."},
	{Name: "schedule.open", Type: FieldBool, Of: "schedule", SubjectRequired: true, Number: scheduleOpenField, Description: "Whether the schedule is open now."},
	{Name: "schedule.shift", Type: FieldSet, Of: "schedule", SubjectRequired: true, Number: scheduleShift, valueFormat: formatFreeText, Description: "The schedule's shifts that are active now."},
	{Name: "form", Type: FieldText, Number: formField, Description: "The form that was submitted, in a rule on form_submitted."},
}

var presenceStatuses = []string{"available", "away", "unavailable", "in_break"}

func newBoolField(number fieldNumber, name, description string) ConditionField {
	return ConditionField{Name: name, Type: FieldBool, Number: number, Description: description}
}

func newTeamField(is FieldType, number fieldNumber, name, description string) ConditionField {
	return ConditionField{Name: name, Type: is, Of: "team", Number: number, Description: description}
}

// Operators returns the operators that the field supports.
func (f ConditionField) Operators() []string {
	switch list := OperatorsByType[f.Type]; {
	case strings.HasSuffix(f.Name, "."):
		return slices.Concat(list, []string{OpEndsWith}, numberOperators, dateOperators)
	case f.Type == FieldText && f.MayIgnoreCase():
		return append(slices.Clone(list), OpEndsWith)
	default:
		return slices.Clone(list)
	}
}

// MayIgnoreCase reports whether the field supports AnyCase. Ids and fixed values have one spelling.
func (f ConditionField) MayIgnoreCase() bool {
	return (f.Type == FieldText || f.Type == FieldSet) && f.Values == nil && f.resourceKind == ResourceNone
}

// ReadsPreview reports whether the field is the words of a preview, which are compared without regard to case.
func (f ConditionField) ReadsPreview() bool {
	return f.Number == conversationSubject || f.Number == conversationText
}

// IsMultiValued reports whether a text field can have several values, which are compared without regard
// to case. is_not and not_in must then hold for all of them, and any other operator for one.
func (f ConditionField) IsMultiValued() bool {
	return f.Number >= contactAddressField && f.Number <= contactAccount
}

var conditionFieldsByName = func() map[string]*ConditionField {
	byName := make(map[string]*ConditionField, len(ConditionFields))
	for i := range ConditionFields {
		byName[ConditionFields[i].Name] = &ConditionFields[i]
	}
	return byName
}()

// LookupConditionField returns the field with the given name, or nil. For a custom field or
// attribute, own is the name after the prefix.
func LookupConditionField(name string) (field *ConditionField, own string) {
	for _, prefix := range [...]string{fieldPrefix, attributePrefix} {
		if strings.HasPrefix(name, prefix) {
			return conditionFieldsByName[prefix], name[len(prefix):]
		}
	}
	return conditionFieldsByName[name], ""
}
