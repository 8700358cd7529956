package store

import (
	"cmp"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/unicode17"
)

// fieldValue returns the current value of a field. Each value is a row read or an index lookup, never
// a scan.
//
// It uses a switch instead of a table of functions to avoid allocations.
func (f *ConditionContext) fieldValue(field fieldNumber, name, of string) FieldValue {
	switch {
	case field < contactAddressField:
		return f.contactField(field, name)
	case field < conversationInbox:
		return f.contactAddressOrAccountField(field)
	case field == conversationAttribute:
		return f.attributeField(name)
	case field == conversationSource:
		return f.attributeField(SourceAttribute)
	case field == conversationAd:
		return f.attributeField(AdAttribute)
	case field == conversationLandingPage:
		return f.attributeField(LandingPageAttribute)
	case field == conversationSubject, field == conversationText:
		return f.textField(field)
	case field < teamEligible:
		return f.conversationField(field)
	case field < agentStatus:
		return f.teamField(field, of)
	case field < scheduleOpenField:
		return f.agentField(field, of)
	case field < formField:
		return f.scheduleField(field, of)
	default:
		return FieldValue{exists: f.Form != "", Text: f.Form}
	}
}

func (f *ConditionContext) contactField(field fieldNumber, name string) (found FieldValue) {
	c := &f.Contact
	found.exists = c.Handle != 0
	switch field {
	case contactKnown:
		found.boolean = c.Known
	case ContactNew:
		found.boolean = !f.isReturningContact()
	case ContactReturning:
		found.boolean = f.isReturningContact()
	case contactOwnerField:
		found.Text = f.State.agentIDOf(c.Owner)
	case contactTagsField:
		found.set = c.Tags
	case contactLanguage:
		found.Text = c.Language
	case contactRegion:
		found.Text = c.Region
	case contactCountry:
		found.Text, _, _ = strings.Cut(c.Region, "-")
		if c.Region == "" {
			found.Text = ReadCountry(f.countryAnswer())
		}
	case contactQualifiedField:
		found.boolean = c.IsQualified()
	case contactVIP:
		found.boolean = slices.Contains(c.Tags, vipTag)
	case contactFieldNamed:
		found.Text = cmp.Or(AttributeValue(f.Answers, name), AttributeValue(c.Fields, name))
	default:
		found.exists = false
	}
	return found
}

// countryAnswer returns the answer or contact field that is named Country or Land, or "". The form's own answer comes first.
func (f *ConditionContext) countryAnswer() string {
	if f.State != nil && !f.State.Has(feature.CountryAnswers) {
		return ""
	}
	for _, fields := range [...][]Attribute{f.Answers, f.Contact.Fields} {
		for _, field := range fields {
			isCountry := unicode17.EqualFold(field.Name, "country") || unicode17.EqualFold(field.Name, "land") // names are ASCII
			if isCountry && field.Value != "" {
				return field.Value
			}
		}
	}
	return ""
}

// contactAddressOrAccountField returns a field that follows from the contact's addresses or company field.
func (f *ConditionContext) contactAddressOrAccountField(field fieldNumber) (found FieldValue) {
	c := f.Contact
	found.exists = c.Handle != 0
	if len(f.Answers) > 0 && f.State != nil && f.State.Has(feature.RestrictedAnswersStay) {
		name := f.State.Settings.Accounts.CompanyField()
		c.Fields = []Attribute{{Name: name, Value: cmp.Or(AttributeValue(c.Fields, name), AttributeValue(f.Answers, name))}}
	}
	switch field {
	case contactAddressField, contactDomain:
		for i := range c.Addresses {
			if field == contactAddressField {
				found.set = append(found.set, c.NormalizedAddress(i))
			} else if domain := emailDomain(c.NormalizedAddress(i)); domain != "" {
				found.set = append(found.set, domain)
			}
		}
	case contactAccountOwner:
		owner, _ := f.State.AccountOwner(f.State.AccountMemberships(&c, nil))
		found.Text = f.State.agentIDOf(owner)
	default:
		for _, m := range f.State.AccountMemberships(&c, nil) {
			if field == contactAccount {
				found.set = append(found.set, m.Key)
			} else {
				found.set = append(found.set, m.Saved.Tags...)
			}
		}
	}
	return found
}

// attributeField returns an attribute. A form's rules run before its lead exists, so they read the submission.
func (f *ConditionContext) attributeField(name string) FieldValue {
	value := AttributeValue(f.Source, name)
	if value == "" && f.Conversation != nil {
		value = AttributeValue(f.Conversation.Attributes, name)
	}
	found := FieldValue{exists: value != "" || f.Conversation != nil, Text: value}
	if f.Conversation != nil && f.Conversation.IsPolledTicket() && strings.Contains(value, TicketValueSeparator) {
		found.set = append(strings.Split(value, TicketValueSeparator), value) // a single value can contain the separator
	}
	return found
}

// previewSeparator keeps a phrase from spanning two messages. No condition's value can contain it.
const previewSeparator = "\x7f"

// textField returns the subject or the text that the customer wrote.
func (f *ConditionContext) textField(field fieldNumber) FieldValue {
	var preview Preview
	var message Excerpt
	switch c := f.Conversation; {
	case f.Message != nil:
		message = *f.Message
	case c == nil:
		return FieldValue{}
	default:
		preview = f.State.PreviewOf(c)
		if c.IsInboxLead() {
			message = f.State.Submissions.NewestOfLead(c.Handle).Excerpt
		}
	}
	found := FieldValue{exists: true, Text: cmp.Or(message.Subject, preview.Subject)}
	if field == conversationText && preview.Conversation != 0 {
		found.Text += previewSeparator + preview.First + previewSeparator + preview.Latest
	}
	if field == conversationText && message.Text != "" {
		found.Text += previewSeparator + message.Text
	}
	return found
}

func (f *ConditionContext) conversationField(field fieldNumber) (found FieldValue) {
	c := f.Conversation
	if c == nil {
		return found
	}
	found.exists = true
	switch field {
	case conversationInbox:
		inbox, _ := f.State.Inboxes.Get(c.Inbox)
		found.Text = string(inbox.ID)
	case conversationChannel:
		inbox, _ := f.State.Inboxes.Get(c.Inbox)
		found.Text = inbox.Channel.Kind
	case conversationLastChannel:
		inbox, _ := f.State.Inboxes.Get(c.Inbox)
		found.Text = cmp.Or(c.Channel.String(), inbox.Channel.Kind)
	case conversationDirection:
		found.Text = c.Direction.String()
	case conversationPriority:
		found.number = uint64(c.Priority)
	case conversationTagsField:
		found.set = c.Tags
	case conversationAge:
		found.number = f.State.secondsSince(c.OpenedMs)
	case conversationStatusField:
		found.Text = c.Status.String()
	case conversationState:
		found.Text = c.Assignment.State.String()
	case conversationTeam:
		team, _ := f.State.Teams.Get(c.Assignment.Team)
		found.Text = string(team.ID)
	case conversationAssignee:
		found.Text = f.State.agentIDOf(c.Assignment.Assignee)
	case conversationUnread:
		found.number = uint64(c.Messages.Unread)
	case conversationAutomaticReply:
		found.boolean = AttributeValue(c.Attributes, AutomaticReplyAttribute) == "true"
	default:
		found.exists = false
	}
	return found
}

// subjectTeam returns the team named by of, or else the conversation's team.
func (f *ConditionContext) subjectTeam(of string) (Team, bool) {
	if of == "" && f.Conversation != nil {
		return f.State.Teams.GetUnlessRemoved(f.Conversation.Assignment.Team)
	}
	return f.State.Teams.ByID(TeamID(of))
}

func (f *ConditionContext) teamField(field fieldNumber, of string) (found FieldValue) {
	team, ok := f.subjectTeam(of)
	if !ok {
		return found
	}
	found.exists = true
	switch field {
	case teamEligible:
		found.boolean = !team.AutoAssignOff && f.State.Members.HasEligible(team.Handle)
	case teamQueueLength:
		queue, _ := f.State.Queues.Get(team.Handle)
		found.number = uint64(queue.Waiting)
	case teamLongestWait:
		if oldest, waits := f.State.Conversations.OldestQueued(team.Handle); waits {
			found.number = f.State.secondsSince(oldest.Assignment.SinceMs)
		}
	default:
		found.exists = false
	}
	return found
}

// subjectAgent returns the agent named by of, or else the agent whose presence changed, or else the assignee.
func (f *ConditionContext) subjectAgent(of string) (Agent, bool) {
	switch {
	case of == "" && f.Agent != 0:
		return f.State.Agents.GetUnlessRemoved(f.Agent)
	case of == "" && f.Conversation != nil:
		return f.State.Agents.GetUnlessRemoved(f.Conversation.Assignment.Assignee)
	default:
		return f.State.Agents.ByID(AgentID(of))
	}
}

func (f *ConditionContext) agentField(field fieldNumber, of string) (found FieldValue) {
	agent, ok := f.subjectAgent(of)
	if !ok {
		return found
	}
	found.exists = true
	switch field {
	case agentStatus:
		found.Text = agent.Presence.Status.String()
	case agentOpen:
		found.number = uint64(f.State.Conversations.Load.Count(agent.Handle))
	default:
		found.exists = false
	}
	return found
}

func (f *ConditionContext) scheduleField(field fieldNumber, of string) (found FieldValue) {
	schedule, ok := f.State.ScheduleHandleByID(ScheduleID(of))
	if !ok {
		return found
	}
	found.exists = true
	if field == scheduleOpenField {
		found.boolean = f.State.IsScheduleOpen(schedule)
	} else {
		found.set = f.State.activeShiftNames(schedule)
	}
	return found
}

// isReturningContact reports whether the contact has a conversation older than the current one, excluding
// leads. It makes one lookup per inbox that the contact has written to since, so usually just
// one.
func (f *ConditionContext) isReturningContact() bool {
	index := f.State.Conversations.ByContact
	from := ContactInboxKey{Contact: f.Contact.Handle, Inbox: 1} // leads have inbox 0
	for {
		key, ok := index.Next(from)
		switch {
		case !ok || key.Contact != f.Contact.Handle:
			return false
		case f.Conversation == nil || key.Handle < f.Conversation.Handle:
			return true
		case key.Inbox+1 == 0:
			return false
		}
		from.Inbox = key.Inbox + 1
	}
}

// agentIDOf returns the agent's id, or "" if there is no such agent or the agent was removed.
func (s *State) agentIDOf(handle AgentHandle) string {
	if handle == 0 {
		return ""
	}
	row, _ := s.Agents.GetUnlessRemoved(handle)
	return string(row.ID)
}

// AttributeValue returns the value of the named attribute, or "".
func AttributeValue(list []Attribute, name string) string {
	for i := range list {
		if list[i].Name == name {
			return list[i].Value
		}
	}
	return ""
}

func (s *State) secondsSince(ms int64) uint64 { return uint64(max(s.NowMs-ms, 0) / 1000) }

// IsQualified reports whether the contact is qualified.
func (c *Contact) IsQualified() bool { return c.QualifiedMs != 0 }
