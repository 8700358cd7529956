package store

import (
	"errors"
	"iter"
)

// An Outcome is the result of applying one item. It is the same on every node.
type Outcome struct {
	Result
	Seq       uint64     `cbor:"4,keyasint"`           // of the item
	Index     uint64     `cbor:"5,keyasint"`           // of the entry; if Replayed, of the original entry
	Replayed  bool       `cbor:"6,keyasint,omitempty"` // the idempotency key was known, and this is the stored outcome
	Rejection *Rejection `cbor:"7,keyasint,omitempty"` // why the item was rejected, or nil
}

// IsRetryable reports whether the item was rejected with a transient error before its command was
// evaluated, so that the client can retry it.
func (o Outcome) IsRetryable() bool {
	return o.Rejection != nil && (o.Rejection.Reason == Expired || o.Rejection.Reason == TooManyKeys)
}

// A Result describes the effect of an accepted command.
type Result struct {
	Created  bool        `cbor:"1,keyasint,omitempty"` // the subject is new: 201 rather than 200
	Subject  ResourceRef `cbor:"2,keyasint"`           // the resource that the command acted on
	Decision RecordID    `cbor:"3,keyasint,omitzero"`  // the decision it led to, if any
	Warnings Warnings    `cbor:"8,keyasint,omitempty"` // keys 4 to 7 belong to Outcome
	Each     []Result    `cbor:"9,keyasint,omitempty"` // for MakeChanges: the result of each change
}

// ErrCorrupt means that an entry's bytes differ from those that were written.
var ErrCorrupt = errors.New("the entry is corrupt: its checksum does not match")

// Warnings is a bit set of possibly unexpected effects of a successful command. It is computed
// when the command is applied and stored with the idempotency key, so a retry gets the same
// warnings. The bits are stored in snapshots and must never change.
type Warnings uint32

// The warnings.
const (
	WarnAssigneeAbsent           Warnings = 1 << iota // the assignee is not available
	WarnAssigneeNotMember                             // the assignee is not in the conversation's team
	WarnFallbackAbsent                                // the team's fallback agent is not available
	WarnTeamEmpty                                     // an inbox routes to a team without members
	WarnTeamUnavailable                               // no member of the team is eligible now
	WarnStillPicked                                   // a team that ignores presence still picks the agent
	WarnRotationTurnedOff                             // by another mode
	WarnDefaultAssigneeTurnedOff                      // by another mode
	WarnDefaultAssigneeAbsent                         // the default assignee is not available
	WarnDefaultAssigneeNoAccess                       // the default assignee has no access to the inbox
	WarnAssigneeNoAccess                              // the assignee has no access to the inbox
	WarnMemberNoAccess                                // an inbox member without access is never picked
	WarnInboxNoEligibleMember                         // no member of the team can take the inbox's conversations
	WarnListRestricted                                // a list that allowed everyone is now restricted
	WarnOwnerAbsent                                   // the new owner is not available
	WarnRepliesNoRotation                             // the inbox that replies go to has no rotation
	WarnRefundedAbsent                                // the refunded agent is not eligible now
	WarnContactBlocked                                // the contact is blocked, so nothing was opened
	WarnOverCapacity                                  // the assignee is over capacity
	WarnTurnsByInbox                                  // per-inbox rings do not order by least recent assignment
	WarnNamedByRules                                  // published rules refer to the deleted resource
	WarnReplierAtCapacity                             // the agent who replied is at capacity and was not assigned
	WarnTeamNoMembers                                 // the conversation's team has no members
	WarnTeamNoAccess                                  // no member can take conversations from its inbox
	WarnTeamNoLanguage                                // no member speaks the required language
	WarnTeamNoAbility                                 // no member has the required region or skill
	WarnNoEligibleTarget                              // a fallback or escalation leads to a team or agent that cannot take the conversations
	WarnAutomatic                                     // an automatic message opened no conversation
	WarnWeightsWithOffers                             // offers keep a weighted rotation from reaching its weights
	WarnContactFull                                   // some of a form's fields or tags did not fit on the contact
	WarningEnd
)

// WarningTable holds the API code and the message of each warning, in bit order. Messages contain no
// names, because only the bits are stored and the resources may change before a retry.
var WarningTable = []struct {
	Bit            Warnings
	Name, Sentence string
}{
	{WarnAssigneeAbsent, "assignee_absent",
		"the assignee is not available; a person keeps the conversation until someone moves it, and an inbox's bot hands it off"},
	{WarnAssigneeNotMember, "assignee_not_member", "the assignee is not a member of the conversation's team; the conversation stays in that team"},
	{WarnFallbackAbsent, "fallback_absent", "the fallback agent is not available but would still be assigned conversations"},
	{WarnTeamEmpty, "team_empty", "an inbox routes to this team, but the team has no members; new conversations are queued or go to the fallback until you add some (rondo team set TEAM --members AGENT)"},
	{WarnTeamUnavailable, "team_unavailable", "no one in the team is available; new conversations are queued or go to the fallback until a member is set to available (rondo agent available AGENT)"},
	{WarnStillPicked, "still_picked", "one of the agent's teams ignores presence and will still assign conversations to the agent"},
	{WarnRotationTurnedOff, "rotation_turned_off", "the inbox no longer assigns by rotation; the new mode does not use turns"},
	{WarnDefaultAssigneeTurnedOff, "default_assignee_turned_off", "an inbox has only one mode; this mode does not use a default assignee, so the default assignee was cleared"},
	{WarnDefaultAssigneeAbsent, "default_assignee_absent", "the default assignee is not available but would still be assigned conversations"},
	{WarnDefaultAssigneeNoAccess, "default_assignee_no_access", "the default assignee has no access to the inbox but would still be assigned conversations"},
	{WarnAssigneeNoAccess, "assignee_no_access", "the conversation was assigned although the assignee has no access to its inbox"},
	{WarnMemberNoAccess, "member_no_access", "some members of the inbox have no access to it and will never be picked"},
	{WarnInboxNoEligibleMember, "inbox_nobody", "no one in the team can take conversations from this inbox, so they are queued or go to the team's fallback; check the inbox's access list and members"},
	{WarnListRestricted, "list_narrowed", "the list was empty, which allowed everyone; now only the listed agents and groups are allowed"},
	{WarnOwnerAbsent, "owner_absent", "the owner is not available; until they are, the inbox's when_owner_absent setting decides who gets the contact's conversations"},
	{WarnRepliesNoRotation, "replies_no_rotation", "the inbox that receives the replies does not assign by rotation"},
	{WarnRefundedAbsent, "refunded_absent", "the refunded agent is not available; they go first for the next conversation that they can take before the refund expires"},
	{WarnContactBlocked, "contact_blocked", "the contact is blocked, so no conversation was opened and no one was notified"},
	{WarnOverCapacity, "over_capacity", "the assignee is now over capacity and gets no automatic assignments until they are below the limit"},
	{WarnTurnsByInbox, "turns_by_inbox", "with one ring per inbox, turns do not reorder members, and each ring follows the order in which the agents " +
		"were created; to use least_recently_assigned, set per to team or give each inbox its own team"},
	{WarnNamedByRules, "named_by_rules", "published rules still refer to the deleted resource; find the references with GET /v1/rules/{id}/lint?of=live, remove them and publish again"},
	{WarnReplierAtCapacity, "limit_binds", "the reply was recorded, but the conversation is still unassigned: the agent who replied is at capacity, and their limits also apply to claims"},
	{WarnTeamNoMembers, "team_no_members", "the conversation's team has no members; it stays queued until someone joins or it is transferred"},
	{WarnTeamNoAccess, "team_no_access", "no one in the conversation's team can take conversations from this inbox; give the team access to the inbox, or transfer the conversation"},
	{WarnTeamNoLanguage, "team_no_language", "no one in the conversation's team speaks the required language; it stays queued until someone does or it is transferred"},
	{WarnTeamNoAbility, "team_no_ability", "no one in the conversation's team has the required region or skill; it stays queued until someone does or it is transferred"},
	{WarnNoEligibleTarget, "onward_nobody", "the team's fallback or one of its escalations leads to an agent without access to the inbox, or to a team in which no member has access"},
	{WarnAutomatic, "automatic", "the message is marked as automatic and there was no open conversation to add it to, so no conversation was opened"},
	{WarnWeightsWithOffers, "weights_with_offers", "weights are not guaranteed with offers: an agent with an open offer is skipped, so conversations that " +
		"arrive together are shared more evenly than the weights say; set offer_seconds to 0 for exact weights"},
	{WarnContactFull, "contact_full", "some of the form's fields or tags were not set, because a contact has at most 32 of each; " +
		"the lead has the answers"},
}

// All yields the code and message of each warning, in bit order.
func (w Warnings) All() iter.Seq2[string, string] {
	return func(yield func(code, sentence string) bool) {
		for _, row := range WarningTable {
			if w&row.Bit != 0 && !yield(row.Name, row.Sentence) {
				return
			}
		}
	}
}

// Names returns the codes of the warnings, in the order of their bits.
func (w Warnings) Names() (names []string) {
	for code := range w.All() {
		names = append(names, code)
	}
	return names
}

// A StoredOutcome is the stored outcome of an item, looked up by idempotency key.
type StoredOutcome struct {
	Outcome
	AtMs      int64 // when it was applied
	ExpiresMs int64 // when the key expires
}

// StoredOutcome returns the outcome of the item with key k, if the key is still valid at nowMs, the
// state's time. False means that this state has not seen the item or that the key has expired.
// An item in flight may still be applied later.
func (t IdempotencyKeys) StoredOutcome(k IdempotencyKey, nowMs int64) (StoredOutcome, bool) {
	row, ok := t.Get(k.Hash())
	if !ok || row.ExpiresMs < nowMs {
		return StoredOutcome{}, false
	}
	return StoredOutcome{
		Outcome: row.Outcome(),
		AtMs:    row.ExpiresMs - k.Source.KeyLifetimeMs(), ExpiresMs: row.ExpiresMs,
	}, true
}

// KeyLifetimeMs returns how long a key is kept: a day, so that clients can retry much later, or for a
// generated key only as long as its item can still arrive.
func (s KeySource) KeyLifetimeMs() int64 {
	switch s {
	case KeyGenerated:
		return GeneratedKeyLifetimeMs
	case KeyContent:
		return ContentKeyLifetimeMs
	default:
		return KeyLifetimeMs
	}
}

// ID returns the subject's id, or "" if it is not in s.
func (j ResourceRef) ID(s *State) string {
	switch h := j.Handle; j.Kind {
	case ResourceAgent:
		row, _ := s.Agents.Get(AgentHandle(h))
		return string(row.ID)
	case ResourceTeam:
		row, _ := s.Teams.Get(TeamHandle(h))
		return string(row.ID)
	case ResourceInbox:
		row, _ := s.Inboxes.Get(InboxHandle(h))
		return string(row.ID)
	case ResourceContact:
		row, _ := s.Contacts.Get(ContactHandle(h))
		return string(row.ID)
	case ResourceConversation:
		row, _ := s.Conversations.Get(ConversationHandle(h))
		return string(row.ID)
	case ResourceGroup:
		row, _ := s.Groups.Get(GroupHandle(h))
		return string(row.ID)
	case ResourceRule:
		row, _ := s.Rules.Get(RuleHandle(h))
		return string(row.ID)
	case ResourceRun:
		return RunHandle(h).String()
	case ResourceAccount:
		return string(s.Accounts.IDOf(AccountHandle(h)))
	case ResourceView:
		row, _ := s.Views.Get(ViewHandle(h))
		return string(row.ID)
	case ResourceSchedule:
		row, _ := s.Schedules.Get(ScheduleHandle(h))
		return string(row.ID)
	case ResourceToken:
		row, _ := s.Tokens.Get(TokenHandle(h))
		return string(row.ID)
	case ResourceConnector:
		row, _ := s.Connectors.Get(ConnectorHandle(h))
		return string(row.ID)
	case ResourceWebhook:
		row, _ := s.Webhooks.Get(WebhookHandle(h))
		return string(row.ID)
	default:
		return ""
	}
}

var resourceKindNames = []string{
	ResourceNone:         "",
	ResourceAgent:        "agent",
	ResourceTeam:         "team",
	ResourceInbox:        "inbox",
	ResourceContact:      "contact",
	ResourceConversation: "conversation",
	ResourceNode:         "node",
	ResourceGroup:        "group",
	ResourceView:         "view",
	ResourceSchedule:     "schedule",
	ResourceRule:         "rule",
	ResourceRun:          "run",
	ResourceOffer:        "offer",
	ResourceToken:        "token",
	ResourceConnector:    "connector",
	ResourceWebhook:      "webhook",
	ResourceAccount:      "account",
}

func (n ResourceKind) String() string { return enumName(resourceKindNames, int(n)) }
