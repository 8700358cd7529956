package fsm

import (
	"slices"
	"strings"
)

// A triggerKind lists the filters that a trigger accepts.
type triggerKind struct {
	on      string
	members []string // allowed filters
	needs   []string // required filters
}

// triggerKinds lists all triggers. Their names are stored and must never change.
var triggerKinds = []triggerKind{
	{OnOpened, []string{"inbox", "team"}, nil},
	{OnFirstInbound, []string{"inbox", "team"}, nil},
	{OnReply, []string{"inbox", "team"}, nil},
	{OnClosed, []string{"inbox", "team"}, nil},
	{OnReopened, []string{"inbox", "team"}, nil},
	{OnTagApplied, []string{"inbox", "team", "tag"}, nil},
	{OnTagRemoved, []string{"inbox", "team", "tag"}, nil},
	{OnFieldChanged, []string{"field"}, nil},
	{OnContactQualified, nil, nil},
	{OnFormSubmitted, []string{"inbox", "form"}, nil},
	{OnNoReply, []string{"inbox", "team", "for_seconds", "hours"}, []string{"for_seconds"}},
	{OnCustomerSilent, []string{"inbox", "team", "for_seconds", "hours"}, []string{"for_seconds"}},
	{OnRule, nil, nil},
	{OnPresence, []string{"inbox", "team", "status"}, nil},
	{OnScheduleOpened, []string{"inbox", "team", "schedule"}, []string{"schedule"}},
	{OnScheduleClosed, []string{"inbox", "team", "schedule"}, []string{"schedule"}},
	{OnShiftEnded, []string{"inbox", "team", "schedule", "shift"}, []string{"schedule"}},
}

// triggerNames returns the names of all triggers.
func triggerNames() []string {
	names := make([]string, 0, len(triggerKinds))
	for _, kind := range triggerKinds {
		names = append(names, kind.on)
	}
	return names
}

// check validates a trigger without consulting the state.
func (t Trigger) check(check *checker, pointer string) {
	at := slices.IndexFunc(triggerKinds, func(k triggerKind) bool { return k.on == t.On })
	switch {
	case t.On == "":
		check.add(pointer+"/on", "required", "a trigger is required: one of %s", strings.Join(triggerNames(), ", "))
		return
	case at < 0:
		addNoneOf(check, pointer+"/on", t.On, triggerNames())
		return
	}
	kind := triggerKinds[at]
	for _, member := range t.members() {
		mine := slices.Contains(kind.members, member.name)
		switch {
		case member.set && !mine && len(kind.members) == 0:
			check.add(pointer+"/"+member.name, "unexpected", "the trigger %s takes no filters; omit this field", t.On)
		case member.set && !mine:
			check.add(pointer+"/"+member.name, "unexpected", "the trigger %s can be filtered only by %s", t.On, strings.Join(kind.members, ", "))
		case member.set || !slices.Contains(kind.needs, member.name):
		case member.name == "for_seconds":
			check.add(pointer+"/"+member.name, "required", "the trigger %s requires the number of seconds without a reply (at least 1)", t.On)
		default:
			check.add(pointer+"/"+member.name, "required", "the trigger %s requires the id of a %s", t.On, member.name)
		}
		if member.set && member.isID {
			check.id(pointer+"/"+member.name, member.id)
		}
	}
	if t.Status != "" && !slices.Contains(presenceStatuses, t.Status) {
		addNoneOf(check, pointer+"/status", t.Status, presenceStatuses)
	}
	if t.ForSeconds > MaxSeconds {
		check.add(pointer+"/for_seconds", "out_of_range", "%d is out of range; use 1 to %d (30 days)", t.ForSeconds, MaxSeconds)
	}
	if (t.On == OnScheduleOpened || t.On == OnScheduleClosed) && t.Inbox == "" && t.Team == "" {
		check.add(pointer, "required", "a team or an inbox is required to select the conversations")
	}
}

// A triggerMember is one filter field of a Trigger.
type triggerMember struct {
	name string
	set  bool
	isID bool
	id   string
}

func (t Trigger) members() []triggerMember {
	id := func(name, id string) triggerMember { return triggerMember{name, id != "", true, id} }
	return []triggerMember{
		id("inbox", string(t.Inbox)), id("team", string(t.Team)), id("tag", t.Tag), id("field", t.Field), id("form", t.Form),
		id("schedule", string(t.Schedule)), id("shift", t.Shift),
		{"status", t.Status != "", false, ""}, {"for_seconds", t.ForSeconds != 0, false, ""},
		id("hours", t.Hours),
	}
}

// meets reports whether a firing matches the trigger. c is the firing's conversation, which may
// be nil or not yet stored.
func (t Trigger) meets(s *State, f firing, c *Conversation) bool {
	return t.On == f.on && t.missed(s, f, c) == ""
}

// missed returns the name of the first filter that the firing does not match, or "".
func (t Trigger) missed(s *State, f firing, c *Conversation) string {
	switch {
	case t.Tag != "" && t.Tag != f.word:
		return "tag"
	case t.Field != "" && t.Field != f.word:
		return "field"
	case t.Form != "" && t.Form != f.word:
		return "form"
	case t.Status != "" && t.Status != f.word:
		return "status"
	case t.Shift != "" && t.Shift != f.word:
		return "shift"
	}
	if t.Schedule != "" {
		if schedule, ok := scheduleNamed(s, t.Schedule); !ok || schedule != f.schedule {
			return "schedule"
		}
	}
	if t.On == OnFormSubmitted {
		// Match the form's inbox: the contact may have no conversation, or one in another inbox.
		if inbox, ok := s.Inboxes.ByID(t.Inbox); t.Inbox != "" && (!ok || inbox.Handle != f.inbox) {
			return "inbox"
		}
		return ""
	}
	if t.Inbox == "" && t.Team == "" && t.ForSeconds == 0 {
		return ""
	}
	return t.missedBy(s, c, c != nil)
}

// missedBy is the part of missed that checks the conversation. ok is false if there is none.
func (t Trigger) missedBy(s *State, c *Conversation, ok bool) string {
	switch {
	case t.Inbox != "" && !(ok && t.inInbox(s, c)):
		return "inbox"
	case t.Team != "" && !(ok && t.withTeam(s, c)):
		return "team"
	case t.ForSeconds != 0 && !(ok && t.isLate(s, c)):
		return "for_seconds"
	default:
		return ""
	}
}

// inInbox reports whether c is in the trigger's inbox or, for reply_to_outbound, has its replies
// routed there.
func (t Trigger) inInbox(s *State, c *Conversation) bool {
	inbox, ok := s.Inboxes.ByID(t.Inbox)
	return ok && (c.Inbox == inbox.Handle || t.On == OnReply && c.RepliesTo.Inbox == inbox.Handle)
}

// withTeam is like inInbox, for the trigger's team.
func (t Trigger) withTeam(s *State, c *Conversation) bool {
	team, ok := s.Teams.ByID(t.Team)
	return ok && (c.Assignment.Team == team.Handle || t.On == OnReply && c.RepliesTo.Team == team.Handle)
}

// isLate reports whether the customer has waited for a reply, or been silent, for at least
// ForSeconds.
func (t Trigger) isLate(s *State, c *Conversation) bool {
	on, since := waitOf(c)
	return since != 0 && on == t.On && passedBy(s, c, t.clock(s), since, int64(t.ForSeconds)*1000) <= s.NowMs
}
