// Package store holds the replicated state: rows, tables and indexes, the records of the event
// history, read-only queries, and the codec and snapshot formats. Like package fsm, it is
// deterministic.
//
// Invariant: only package fsm modifies a State, inside Apply. Everything else reads clones.
//
// Start with state.go and table.go. Then read record.go for the event history, and snapshot.go
// for the snapshot format. Numbered things are registered in tables, where a new one takes an
// unused number: event.go, cause.go (causes and notes), outcome.go (warnings) and enums.go.
package store

// State is the replicated state.
//
// Copy a State only with Clone. Plain assignment shares the trees, so the copy would see later
// writes. Snapshots, read views and test fixtures are all clones.
//
// Each table's tag states what bounds its size:
//
//   - limit: a maximum number of rows or bytes
//   - expiry: rows are deleted after a fixed time
//   - retention: rows are deleted after a period that the operator sets
//   - per: a bounded number of rows for each row of the named tables
//   - configuration: only an administrator adds rows, and a removed one stays so that events can name it
type State struct {
	Meta

	Agents         Agents            `bound:"configuration"`
	Groups         Groups            `bound:"configuration"`
	Teams          Teams             `bound:"configuration"`
	Members        Members           `bound:"per: Teams"`
	FormerMembers  FormerMembers     `bound:"expiry: FormerMemberRetentionMs"`
	Cursors        Cursors           `bound:"per: Teams"`
	Credits        TurnCredits       `bound:"per: Members"`
	Inboxes        Inboxes           `bound:"configuration"`
	Contacts       Contacts          `bound:"retention: contact_days"`
	Accounts       Accounts          `bound:"configuration"`
	Conversations  Conversations     `bound:"retention: closed_days, conversation_days"`
	Queues         Queues            `bound:"per: Teams"`
	WaitClocks     WaitClocks        `bound:"per: Teams, Inboxes"`
	Timers         Timers            `bound:"per: Agents, Members, Conversations, Runs, Schedules, Sessions, SignInFailures, AutomaticSent"`
	Jobs           Jobs              `bound:"per: Agents, Teams, Inboxes, Rules, Contacts"`
	Keys           IdempotencyKeys   `bound:"limit: Settings.MaxKeys"`
	Nodes          Nodes             `bound:"configuration"`
	Revisions      Revisions         `bound:"per: Agents, Groups, Teams, Inboxes, Contacts, Accounts, Views, Schedules, Rules, Connectors"`
	Followers      Followers         `bound:"per: Contacts"`
	Notifications  Notifications     `bound:"per: Agents"`
	Views          SavedViews        `bound:"configuration"`
	Schedules      Schedules         `bound:"configuration"`
	Rules          Rules             `bound:"configuration"`
	RuleVersions   RuleVersions      `bound:"per: Rules, Runs"`
	Runs           RuleRuns          `bound:"limit: 10,000 waiting runs"`
	Offers         Offers            `bound:"per: Conversations"`
	Tokens         Tokens            `bound:"configuration"`
	Sessions       Sessions          `bound:"per: Agents"`
	Credentials    Credentials       `bound:"per: Agents"`
	SignInFailures SignInFailures    `bound:"expiry: TimerSignInFailures"`
	Connectors     Connectors        `bound:"configuration"`
	Links          ConversationLinks `bound:"per: Conversations"`
	Awaited        AwaitedTickets    `bound:"expiry: TimerAwaited"`
	Webhooks       Webhooks          `bound:"configuration"`
	Deliveries     Deliveries        `bound:"per: Webhooks"`
	DeskSyncs      DeskSyncs         `bound:"per: Conversations"`
	HelpDesks      HelpDesks         `bound:"per: Connectors"`
	PollCursors    PollCursors       `bound:"per: Connectors"`
	FailedItems    FailedItems       `bound:"per: Connectors"`
	SetAside       SetAsideLists     `bound:"per: Connectors"`
	Tombstones     Tombstones        `bound:"per: Records"`
	MessageHints   MessageHintTable  `bound:"per: Conversations"`
	ReplyPaths     ReplyPaths        `bound:"per: Conversations"`
	LastAssignees  LastAssignees     `bound:"per: Contacts"`
	Texts          RecordTexts       `bound:"per: Records"`
	Submissions    Submissions       `bound:"per: Conversations, Runs"`
	Previews       Previews          `bound:"per: Conversations"`
	AutomaticSent  AutomaticMessages `bound:"expiry: TimerAutomaticMessage"`
	Activity       ContactActivities `bound:"per: Contacts"`
	Records        Records           `bound:"limit: Settings.RecordBytes"`

	StartingPoints []StartingPoint `bound:"limit: fsm.maxStartingPoints"` // oldest first; copy on write

	configuration ConfigurationVersion
}

// Meta holds the state's counters, settings and other values that are not in a table.
type Meta struct {
	Index uint64 `cbor:"1,keyasint"` // Raft index of the last entry applied
	Seq   uint64 `cbor:"2,keyasint"` // counts items, timers fired and queues resumed
	NowMs int64  `cbor:"3,keyasint"` // the cluster's clock; never decreases

	// Chain is H(n) = SHA-256(H(n-1), packed records of entry n). Entries without
	// records leave it as it was, so it can be recomputed from the records alone.
	Chain [32]byte `cbor:"4,keyasint"`

	ClusterID    string   `cbor:"5,keyasint"`
	FeatureLevel uint32   `cbor:"6,keyasint"` // the active feature level; see package feature
	Collation    uint32   `cbor:"7,keyasint"` // version of the sort keys in use
	Term         uint64   `cbor:"8,keyasint"` // Raft term of the last term.begin
	Leader       NodeID   `cbor:"9,keyasint"` // leader of that term
	LastHandle   uint64   `cbor:"10,keyasint"`
	Settings     Settings `cbor:"11,keyasint"`

	// LastConfigHandle is the last handle given to a configuration resource, such as an agent, team or
	// inbox. These handles have 32 bits, which conversations and contacts would exhaust within
	// months on a busy cluster.
	LastConfigHandle uint32 `cbor:"12,keyasint"`

	Deleted DeletedRecords `cbor:"13,keyasint,omitzero"` // the deleted prefix of the event history

	Checkpoint Checkpoint `cbor:"14,keyasint,omitzero"` // the newest

	LeaseGraceMs int64 `cbor:"15,keyasint,omitempty"` // start of the current term; every lease runs at least one period from then

	AddressNormalization AddressNormalization `cbor:"20,keyasint,omitzero" since:"3"`

	RetentionProgress RetentionProgress `cbor:"21,keyasint,omitzero" since:"5"` // progress of conversation retention

	Purge PurgeRequest `cbor:"24,keyasint,omitzero" since:"6"` // the newest

	JoinTokens JoinTokens `cbor:"130,keyasint,omitempty" since:"8"`

	// FoundedAt is the feature level at which the cluster was created; 0: below 6. A restore
	// keeps it.
	FoundedAt uint32 `cbor:"28,keyasint,omitempty" since:"6"`

	Events uint64 `cbor:"40,keyasint,omitempty" since:"6"` // Number of the newest record

	Baseline BaselineProgress `cbor:"47,keyasint,omitzero" since:"7"`

	Signing HistorySigning `cbor:"210,keyasint,omitzero" since:"10"`

	Site *PublicSite `cbor:"291,keyasint,omitempty" since:"14"` // see State.PublicSite

	InactiveSweep InactiveSweep `cbor:"245,keyasint,omitzero" since:"11"`

	Work       Work       `cbor:"250,keyasint,omitzero" since:"13"`
	Concession Concession `cbor:"251,keyasint,omitzero" since:"13"`
}

// Settings are cluster-wide settings. They are replicated because they affect outcomes.
type Settings struct {
	MaxKeys     uint64 `cbor:"1,keyasint"`
	RecordBytes uint64 `cbor:"2,keyasint,omitempty"` // 0: DefaultRecordBytes; see deleteExpiredRecords

	LimitsRevision uint64 `cbor:"140,keyasint,omitempty" since:"8"` // Seq of the last change of these two limits; 0: never

	Criteria QualificationCriteria `cbor:"15,keyasint,omitzero"`

	AccessControlOn bool `cbor:"16,keyasint,omitempty" since:"2"` // access control is on

	Numbering PhoneNumbering `cbor:"17,keyasint,omitzero" since:"3"`

	Accounts AccountSettings `cbor:"100,keyasint,omitzero" since:"8"`

	Outgoing OutgoingState `cbor:"30,keyasint,omitzero" since:"4"`

	Regions PreferredRegions `cbor:"31,keyasint,omitzero" since:"5"`

	RestrictSupervisors bool `cbor:"33,keyasint,omitempty" since:"6"` // inbox access lists apply to supervisors

	RestrictAgents bool `cbor:"150,keyasint,omitempty" since:"10"` // see fsm.rejectActionAffectingColleagues
	IsolateInboxes bool `cbor:"151,keyasint,omitempty" since:"12"` // see fsm/access_isolation.go
	PasswordReset  bool `cbor:"152,keyasint,omitempty" since:"14"` // see fsm/access_password_reset.go

	Retention ConversationRetention `cbor:"32,keyasint,omitzero" since:"5"`

	Reports ReportSettings `cbor:"55,keyasint,omitzero" since:"7"`

	History HistoryRetention `cbor:"35,keyasint,omitzero" since:"6"`

	Egress Egress `cbor:"190,keyasint,omitzero" since:"10"`

	Public PublicURL `cbor:"191,keyasint,omitzero" since:"13"`

	Inactive InactiveRetention `cbor:"245,keyasint,omitzero" since:"11"`
}

// NewState returns the state before the first entry.
func NewState() *State {
	return (&State{
		Meta:           Meta{FeatureLevel: FirstFeatureLevel, Settings: Settings{MaxKeys: DefaultMaxKeys}},
		Agents:         newAgents(),
		Groups:         newGroups(),
		Teams:          newTeams(),
		Members:        newMembers(),
		FormerMembers:  newFormerMembers(),
		Cursors:        newCursors(),
		Credits:        newTurnCredits(),
		Inboxes:        newInboxes(),
		Contacts:       NewContacts(),
		Accounts:       newAccounts(),
		Conversations:  newConversations(),
		Queues:         newQueues(),
		WaitClocks:     newWaitClocks(),
		Timers:         newTimers(),
		Jobs:           newJobs(),
		Keys:           newIdempotencyKeys(),
		Nodes:          NewNodes(),
		Revisions:      NewRevisions(),
		Followers:      newFollowers(),
		Notifications:  newNotifications(),
		Views:          newSavedViews(),
		Schedules:      newSchedules(),
		Rules:          newRules(),
		RuleVersions:   newRuleVersions(),
		Runs:           newRuleRuns(),
		Offers:         newOffers(),
		Tokens:         newTokens(),
		Sessions:       newSessions(),
		Credentials:    newCredentials(),
		SignInFailures: newSignInFailures(),
		Connectors:     newConnectors(),
		Links:          newConversationLinks(),
		Awaited:        newAwaitedTickets(),
		Webhooks:       newWebhooks(),
		Deliveries:     newDeliveries(),
		DeskSyncs:      newDeskSyncs(),
		HelpDesks:      newHelpDesks(),
		PollCursors:    newPollCursors(),
		FailedItems:    newFailedItems(),
		SetAside:       newSetAsideLists(),
		Tombstones:     newTombstones(),
		ReplyPaths:     newReplyPaths(),
		MessageHints:   newMessageHintTable(),
		LastAssignees:  newLastAssignees(),
		Texts:          newRecordTexts(),
		Submissions:    newSubmissions(),
		Previews:       newPreviews(),
		AutomaticSent:  newAutomaticMessages(),
		Activity:       newContactActivities(),
		Records:        newRecords(),
	}).linkRecords().linkConfiguration()
}

// linkRecords gives the records of s the tables that they are read with.
func (s *State) linkRecords() *State {
	s.Records.Texts, s.Records.contacts, s.Records.archived = &s.Texts, &s.Contacts, s.Revisions.Bytes
	return s
}

// Clone returns a copy that is isolated from later changes to s. It takes microseconds,
// regardless of size. It modifies s, so the caller needs the same exclusive write access as for
// Apply, but concurrent readers of s are unaffected. The copy is safe for concurrent reads.
func (s *State) Clone() *State { return copyState(s, s, false) }

// ReadView is a cheaper Clone for readers: the result shares each table that has not changed with
// last, an earlier view. It must never be modified or cloned. last may be nil.
func ReadView(s, last *State) *State {
	if last == nil {
		return s.Clone()
	}
	return copyState(s, last, true)
}

// cloneOrShare returns a clone of now or, if share is set and the rows are the same, last. Indexes need
// no comparison, because they are derived from the rows.
func cloneOrShare[T interface{ version() any }](share bool, now, last T, clone func(T) T) T {
	if share && now.version() == last.version() {
		return last
	}
	return clone(now)
}

func copyState(s, last *State, share bool) *State {
	shareConversations := share && s.Conversations.hasSameInboxLists(last.Conversations.ListIndexes)
	return (&State{
		Meta:           s.Meta,
		Agents:         cloneOrShare(share, s.Agents, last.Agents, Agents.clone),
		Groups:         cloneOrShare(share, s.Groups, last.Groups, Groups.clone),
		Teams:          cloneOrShare(share, s.Teams, last.Teams, Teams.clone),
		Members:        cloneOrShare(share, s.Members, last.Members, Members.clone),
		FormerMembers:  cloneOrShare(share, s.FormerMembers, last.FormerMembers, FormerMembers.clone),
		Cursors:        cloneOrShare(share, s.Cursors, last.Cursors, Cursors.clone),
		Credits:        cloneOrShare(share, s.Credits, last.Credits, TurnCredits.clone),
		Inboxes:        cloneOrShare(share, s.Inboxes, last.Inboxes, Inboxes.clone),
		Contacts:       cloneOrShare(share, s.Contacts, last.Contacts, Contacts.clone),
		Accounts:       cloneOrShare(share, s.Accounts, last.Accounts, Accounts.clone),
		Conversations:  cloneOrShare(shareConversations, s.Conversations, last.Conversations, Conversations.clone),
		Queues:         cloneOrShare(share, s.Queues, last.Queues, Queues.clone),
		WaitClocks:     cloneOrShare(share, s.WaitClocks, last.WaitClocks, WaitClocks.clone),
		Timers:         cloneOrShare(share, s.Timers, last.Timers, Timers.clone),
		Jobs:           cloneOrShare(share, s.Jobs, last.Jobs, Jobs.clone),
		Keys:           s.Keys.clone(),
		Nodes:          cloneOrShare(share, s.Nodes, last.Nodes, Nodes.clone),
		Revisions:      s.Revisions.clone(),
		Followers:      cloneOrShare(share, s.Followers, last.Followers, Followers.clone),
		Notifications:  s.Notifications.clone(),
		Views:          cloneOrShare(share, s.Views, last.Views, SavedViews.clone),
		Schedules:      cloneOrShare(share, s.Schedules, last.Schedules, Schedules.clone),
		Rules:          cloneOrShare(share, s.Rules, last.Rules, Rules.clone),
		RuleVersions:   cloneOrShare(share, s.RuleVersions, last.RuleVersions, RuleVersions.clone),
		Runs:           cloneOrShare(share, s.Runs, last.Runs, RuleRuns.clone),
		Offers:         cloneOrShare(share, s.Offers, last.Offers, Offers.clone),
		Tokens:         cloneOrShare(share, s.Tokens, last.Tokens, Tokens.clone),
		Sessions:       cloneOrShare(share, s.Sessions, last.Sessions, Sessions.clone),
		Credentials:    cloneOrShare(share, s.Credentials, last.Credentials, Credentials.clone),
		SignInFailures: cloneOrShare(share, s.SignInFailures, last.SignInFailures, SignInFailures.clone),
		Connectors:     cloneOrShare(share, s.Connectors, last.Connectors, Connectors.clone),
		Links:          cloneOrShare(share, s.Links, last.Links, ConversationLinks.clone),
		Awaited:        cloneOrShare(share, s.Awaited, last.Awaited, AwaitedTickets.clone),
		Webhooks:       cloneOrShare(share, s.Webhooks, last.Webhooks, Webhooks.clone),
		Deliveries:     cloneOrShare(share, s.Deliveries, last.Deliveries, Deliveries.clone),
		DeskSyncs:      cloneOrShare(share, s.DeskSyncs, last.DeskSyncs, DeskSyncs.clone),
		HelpDesks:      cloneOrShare(share, s.HelpDesks, last.HelpDesks, HelpDesks.clone),
		PollCursors:    cloneOrShare(share, s.PollCursors, last.PollCursors, PollCursors.clone),
		FailedItems:    cloneOrShare(share, s.FailedItems, last.FailedItems, FailedItems.clone),
		SetAside:       cloneOrShare(share, s.SetAside, last.SetAside, SetAsideLists.clone),
		Tombstones:     cloneOrShare(share, s.Tombstones, last.Tombstones, Tombstones.clone),
		ReplyPaths:     cloneOrShare(share, s.ReplyPaths, last.ReplyPaths, ReplyPaths.clone),
		MessageHints:   cloneOrShare(share, s.MessageHints, last.MessageHints, MessageHintTable.clone),
		LastAssignees:  s.LastAssignees.clone(),
		Texts:          cloneOrShare(share, s.Texts, last.Texts, RecordTexts.clone),
		Submissions:    cloneOrShare(share, s.Submissions, last.Submissions, Submissions.clone),
		Previews:       cloneOrShare(share, s.Previews, last.Previews, Previews.clone),
		AutomaticSent:  cloneOrShare(share, s.AutomaticSent, last.AutomaticSent, AutomaticMessages.clone),
		Activity:       cloneOrShare(share, s.Activity, last.Activity, ContactActivities.clone),
		Records:        s.Records.clone(),

		StartingPoints: s.StartingPoints,
		configuration:  s.configuration,
	}).linkRecords().linkConfiguration()
}

// WritableClone returns a clone that replaces s as the writable state. s must only be read from then
// on. Unlike a plain clone, the successor can append records and idempotency keys without first
// copying the newest ones.
func (s *State) WritableClone() *State {
	next := s.Clone()
	next.Records.borrowed = s.Records.borrowed
	next.Keys.Log.Full, next.Keys.Log.tail = s.Keys.Log.Full, s.Keys.Log.tail
	return next
}

// NewHandle returns a new handle for a conversation, contact or other high-volume row.
func (s *State) NewHandle() uint64 {
	s.LastHandle++
	return s.LastHandle
}

// NewSmallHandle returns a new 32-bit handle for a configuration resource.
func (s *State) NewSmallHandle() uint32 {
	s.LastConfigHandle++
	return s.LastConfigHandle
}
