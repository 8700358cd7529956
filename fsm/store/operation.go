package store

// An Operation is the stored outcome of an item, looked up by idempotency key.
type Operation struct {
	Outcome
	AtMs      int64 // when it was applied
	ExpiresMs int64 // when the key expires
}

// Operation returns the outcome of the item with key k, if the key is still valid at nowMs, the
// state's time. False means that this state has not seen the item or that the key has expired.
// An item in flight may still be applied later.
func (t Keys) Operation(k IdempotencyKey, nowMs int64) (Operation, bool) {
	row, ok := t.Get(k.Hash())
	if !ok || row.ExpiresMs < nowMs {
		return Operation{}, false
	}
	return Operation{
		Outcome: row.Outcome(),
		AtMs:    row.ExpiresMs - k.Source.LifeMs(), ExpiresMs: row.ExpiresMs,
	}, true
}

// LifeMs returns how long a key is kept: a day, so that clients can retry much later, or for a
// generated key only as long as its item can still arrive.
func (s KeySource) LifeMs() int64 {
	if s == KeyMinted {
		return MintedKeyLifeMs
	}
	return KeyLifeMs
}

// Name returns the subject's id, or "" if it is not in s.
func (j Subject) Name(s *State) string {
	switch h := j.Handle; j.Noun {
	case NounAgent:
		row, _ := s.Agents.Get(AgentHandle(h))
		return string(row.ID)
	case NounTeam:
		row, _ := s.Teams.Get(TeamHandle(h))
		return string(row.ID)
	case NounInbox:
		row, _ := s.Inboxes.Get(InboxHandle(h))
		return string(row.ID)
	case NounContact:
		row, _ := s.Contacts.Get(ContactHandle(h))
		return string(row.ID)
	case NounConversation:
		row, _ := s.Conversations.Get(ConversationHandle(h))
		return string(row.ID)
	case NounGroup:
		row, _ := s.Groups.Get(GroupHandle(h))
		return string(row.ID)
	case NounRule:
		row, _ := s.Rules.Get(RuleHandle(h))
		return string(row.ID)
	case NounRun:
		return RunHandle(h).String()
	case NounAccount:
		return string(s.Accounts.IDOf(AccountHandle(h)))
	case NounView:
		row, _ := s.Views.Get(ViewHandle(h))
		return string(row.ID)
	case NounSchedule:
		row, _ := s.Schedules.Get(ScheduleHandle(h))
		return string(row.ID)
	case NounToken:
		row, _ := s.Tokens.Get(TokenHandle(h))
		return string(row.ID)
	case NounConnector:
		row, _ := s.Connectors.Get(ConnectorHandle(h))
		return string(row.ID)
	case NounWebhook:
		row, _ := s.Webhooks.Get(WebhookHandle(h))
		return string(row.ID)
	default:
		return ""
	}
}

var resourceKindNames = []string{
	NounNone:         "",
	NounAgent:        "agent",
	NounTeam:         "team",
	NounInbox:        "inbox",
	NounContact:      "contact",
	NounConversation: "conversation",
	NounNode:         "node",
	NounGroup:        "group",
	NounView:         "view",
	NounSchedule:     "schedule",
	NounRule:         "rule",
	NounRun:          "run",
	ResourceOffer:    "offer",
	NounToken:        "token",
	NounConnector:    "connector",
	NounWebhook:      "webhook",
	NounAccount:      "account",
}

func (n Noun) String() string { return enumName(resourceKindNames, int(n)) }
