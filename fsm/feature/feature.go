// Package feature names every behaviour that came after the first release, and gives the feature
// level from which it applies. No other code compares a feature level with a number.
//
// The log and the state outlive the binary that wrote them, and during a rolling upgrade nodes of
// two releases read each other's entries. The leader raises the cluster's level once every node
// supports the new one. Until then, and whenever older entries are replayed, Apply behaves as
// before and writes nothing that the new level introduced.
//
// Give a new feature the level MaxLevel. If that level has been released (see
// fsm/testdata/semantics), increment MaxLevel first. Then gate the feature:
//
//   - An event or a change of behaviour: name it here and ask tx.Has(feature.Name). Move what
//     only older levels do to a file legacy*.go.
//   - A field of a command, row or record: tag it since:"N", with omitempty or omitzero. Its
//     zero value must mean the previous behaviour.
//   - An enum value or event type: add a row to gatedEnumValues in package fsm. A field of a
//     command that takes the value needs the tag enum:"NAME".
//   - A command: use registerCommandSince.
package feature

const (
	// FirstLevel is the level of the first release, and of every state until an entry raises it.
	FirstLevel = 1

	// MaxLevel is the highest level that this binary supports. A node stops before applying an
	// entry that needs a higher one.
	MaxLevel = 18
)

// IsSupported reports whether this binary can read what was written at a level.
func IsSupported(level uint32) bool { return level <= MaxLevel }

// A Feature is a gated behaviour. Its value is its level, which must not change once released.
type Feature uint32

// Level returns the first level that has f.
func (f Feature) Level() uint32 { return uint32(f) }

// ActiveAt reports whether f applies at a level.
func (f Feature) ActiveAt(level uint32) bool { return level >= uint32(f) }

// Level 2.
const (
	NumberedRejections     Feature = 2 // An idempotency key stores a rejection's message numbers, so its wording can change.
	ExternalSnoozeIsManual Feature = 2 // Rules treat a snooze by an external program like one by a person.
)

// Level 3.
const (
	NormalizedAddresses      Feature = 3 // Commands carry the normal forms of addresses, and a job adds missing ones.
	MergeKeepsBlock          Feature = 3 // A contact that a blocked one is merged into becomes blocked.
	FreeTextRemarks          Feature = 3 // The reason for a decision can be a sentence instead of one word.
	EscalationChecksTeam     Feature = 3 // An escalation fails if no member of its team can ever take the conversation.
	EscalationChecksAccess   Feature = 3 // An escalation to an agent checks the inbox's access list.
	NestedAbsences           Feature = 3 // The end of an absence restores the status that it interrupted.
	ShiftsDuringAbsence      Feature = 3 // A shift change during an absence takes effect when the absence ends.
	AnsweredOutboundIsRouted Feature = 3 // A snoozed outbound conversation that was answered is routed when it reopens.
	AssignToReplier          Feature = 3 // An agent who replies to an unassigned conversation gets it.
	AssignToReopener         Feature = 3 // An agent who reopens a conversation gets it if its assignee is unavailable.
	FirstWriterRecorded      Feature = 3 // An outbound conversation stores who wrote first.
	ScheduleHistory          Feature = 3 // A schedule stores its past openings and closings.
	TimersFollowHours        Feature = 3 // Timers that count working hours are reset when the hours change.
	HolidayUIDs              Feature = 3 // A schedule stores which calendar event closed a date.
	ManualWorkNotices        Feature = 3 // Agents are notified of a conversation that awaits manual assignment.
	PermanentWaitCauses      Feature = 3 // A decision says so if no member of the team can ever take the conversation.
	NoEligibleMemberWarnings Feature = 3 // A command warns if it leads to a team in which no member can take the work.
)

// Level 4.
const (
	ContactRulesSeeNewLeads Feature = 4 // A contact's trigger applies to a lead that a rule has opened since it fired.
)

// Level 5.
const (
	ReadReplicas          Feature = 5 // The node table marks read replicas.
	ConversationRetention Feature = 5 // Closed conversations can be archived and deleted.
)

// Level 6.
const (
	CallerPermissions           Feature = 6 // Apply authorises a command by the permissions and scope of its token.
	OrphanedTokensRevoked       Feature = 6 // Removing an agent revokes their tokens.
	SupervisorsSeeAllInboxes    Feature = 6 // Supervisors are exempt from access lists, unless a setting restricts them.
	LinkedIdentities            Feature = 6 // Single sign-on links an agent to a company account.
	ReassignGuardsSideEffects   Feature = 6 // An inbox's reassign setting also binds requests that move work as a side effect.
	FoundingLevelRecorded       Feature = 6 // A new cluster stores the level at which it was founded.
	SizeLimits                  Feature = 6 // Tables and the memberships of all teams have size limits.
	SeatBudget                  Feature = 6 // An entry rewrites a limited number of memberships, and jobs do the rest.
	CheckableHistory            Feature = 6 // Events are numbered and hold every input of a turn, for rondo verify.
	RepeatedPutKeepsCursors     Feature = 6 // Putting a team's members again, unchanged, leaves its cursors alone.
	ErasableText                Feature = 6 // Free text is stored outside the hash chain, and an erasure deletes it.
	RemovalUpdatesVerdicts      Feature = 6 // A removed agent's verdicts are updated in all teams before they leave the first.
	BlockingClosesWaiting       Feature = 6 // A blocked contact's waiting and requeued conversations are closed.
	MergeClosesDuplicateLead    Feature = 6 // A merge of two contacts with open leads closes the less advanced one.
	ContactJobsBeforeServing    Feature = 6 // A contact's pending jobs apply to a queued conversation before it uses a turn.
	OwnerJobsWithinLimits       Feature = 6 // Work follows an owner from a lead or a merge only within the owner's limits.
	DirectRoutesCheckLimits     Feature = 6 // Rules, transfers and moves that name an agent respect the agent's limits.
	DeputyUsesTeamLimits        Feature = 6 // A named agent's deputy is checked against the limits of the conversation's team.
	AvoidPreviousAgent          Feature = 6 // The rotation prefers anyone else to the agent who gave a conversation up.
	ReopenerRespectsUnassigned  Feature = 6 // A conversation that is set to reopen unassigned does not go to its reopener.
	QueueOrderAcrossTeams       Feature = 6 // An agent's queued and reserved conversations are served in order across teams.
	RestrictedRingByLongestWait Feature = 6 // A restricted turn without a cursor goes to the member who has waited longest.
	RateLimitCountsLeads        Feature = 6 // A lead counts towards its assignee's rate limit.
	RateLimitBehindVerdict      Feature = 6 // A rate limit counts even if the member's verdict names another reason.
	RefundReturnsQuota          Feature = 6 // A refund returns the rate allowance and the share of the total that the turn used.
	WeightsWithOffersWarning    Feature = 6 // A team that combines weights with offers gets a warning.
)

// Level 7.
const (
	HelpDeskTickets             Feature = 7 // Each help desk ticket has its own conversation, which follows it.
	ErasedContactsStayUnlinked  Feature = 7 // A conversation of an erased contact is not linked to a help desk again.
	PollCursors                 Feature = 7 // Connectors store their polling position in the state.
	ReplyAddresses              Feature = 7 // A customer's message carries the address for assignment messages.
	MessageStepAwaitsAssignee   Feature = 7 // A rule's assignment message waits until the conversation is assigned.
	AllRoutesYieldToQueue       Feature = 7 // Transfers, escalations, fallbacks and deputies let held-back conversations go first.
	SlotsPerTeamAndInbox        Feature = 7 // An agent's own conversation needs a new slot in another team or inbox.
	BlockedContactsSkipRotation Feature = 7 // A blocked contact's conversation never enters the rotation.
	RefundLimitCountsRefunds    Feature = 7 // Return credits do not count towards a team's limit of unused refunds.
	RefundRecordsCharge         Feature = 7 // A refund's event says when the rate limit was charged.
	RoutingBaselines            Feature = 7 // The history repeats the routing state, so that a part of it can be verified.
	FoundingLevelInEvents       Feature = 7 // The first event of a cluster founded at this level or later shows that level.
	ServiceLevels               Feature = 7 // First responses are timed.
	QueueServeRate              Feature = 7 // A queue stores when it was last served.
	SimultaneousTimers          Feature = 7 // A timer knows when it was due, so that a colleague's timer of that instant can go first.
)

// Level 8.
const (
	Accounts                       Feature = 8 // Contacts form accounts, which have owners and can be used in conditions.
	DomainLists                    Feature = 8 // The lists of free mail domains and public suffixes begin.
	OpenLeads                      Feature = 8 // A lead can stay open after its assignment, until it is worked.
	LeadsGoToOwners                Feature = 8 // A lead goes to the owner of its contact or account first.
	FormsRouteOnlyLeads            Feature = 8 // The rules that a form triggers leave the contact's conversations alone.
	ProvisionalOwnership           Feature = 8 // An ownership that an assignment created follows an escalation.
	OwnerChangeReviewsReservations Feature = 8 // What was reserved for a contact's previous owner is reviewed.
	OwnerYieldsToQueue             Feature = 8 // An absent owner who keeps conversations lets held-back ones go first.
	LongRefunds                    Feature = 8 // A turn can be refunded, and its credit used, for 30 days instead of 24 hours.
	CustomerReturnTime             Feature = 8 // A conversation and its ticket link store when the customer returned.
	KeyLimitOnlyForIntake          Feature = 8 // At the limit of idempotency keys, only new messages and their batch are rejected.
	ItemSequences                  Feature = 8 // An item can be marked as following the previous one.
	ClockLeapGuard                 Feature = 8 // A leader holds back a large leap of the clocks.
	HeldBackups                    Feature = 8 // A restore can hold backups without pausing outgoing requests.
)

// Level 9.
const (
	LeadForEveryForm        Feature = 9 // Every form gets a lead, not only a lead form.
	LeadsWaitForWrapUp      Feature = 9 // A lead is reserved for an owner who is in wrap-up.
	CheckableOwners         Feature = 9 // Events show who owns a contact or an account, for rondo verify.
	AccountOwnerRechecked   Feature = 9 // An account's owner is looked up again after the queue has gone first.
	PlaceholderCompanies    Feature = 9 // A placeholder for a company name forms no account.
	RemovedAgentUnavailable Feature = 9 // An agent who is being removed is unavailable in their remaining teams.
	StableMailIDs           Feature = 9 // Mailbox connectors identify messages by stable ids.
)

// Level 10.
const (
	StrictQueueOrder            Feature = 10 // Reservations have a position, and no automatic assignment takes an earlier one's slot.
	NarrowReservationReview     Feature = 10 // A change reviews only the reservations that it can affect.
	FallbackChecksAccess        Feature = 10 // A fallback to an agent checks the inbox's access list.
	QuotaBindsClaims            Feature = 10 // An agent at their rate limit cannot claim a conversation.
	OwnWeightProtected          Feature = 10 // Only a supervisor of the team can change their own weight.
	PeerActionsLimited          Feature = 10 // What an agent does for a peer does not change the peer's share.
	QuotaNotes                  Feature = 10 // A decision notes how it counts for its assignee's quota and total.
	TotalsResetOnChange         Feature = 10 // Selecting fewest_given, or another period or time zone, clears the totals.
	FormerMembersKeepCounts     Feature = 10 // A member who leaves and rejoins keeps their counts.
	RosterKeepsCursors          Feature = 10 // A change to a roster that keeps the other members' ranks leaves the cursors alone.
	ReturnCreditNeedsMissedTurn Feature = 10 // A returning member goes next only if they missed a turn.
	ReturnCreditCountsInTotal   Feature = 10 // A turn on a return credit counts in the member's total.
	RefundCreditNeedsRival      Feature = 10 // A refund's credit is spent only if another member could take the turn.
	IgnoredSkipStaysPending     Feature = 10 // A planned skip stays pending if no one else could take the turn.
	FeatureLevelInEvents        Feature = 10 // Events with a team's settings, of an upgrade and of a restore show the level.
	NewTeamsShowTurns           Feature = 10 // A new team shows its members their own turns, unless the command says otherwise.
	RedistributionContinues     Feature = 10 // A redistribution continues where the team's last one ended.
	ShiftEditsApplyAtOnce       Feature = 10 // An edit takes effect on a running shift like a transition.
	ShiftRotationKeepsTurn      Feature = 10 // A rotating shift keeps its turn when it is edited.
	CoverOnlyHours              Feature = 10 // The hours of a cover apply to the cover alone.
	PriorityDeadlines           Feature = 10 // A service level's deadline depends on the priority.
	ErasedLeadKeepsAssignee     Feature = 10 // A lead that an erasure closes keeps its assignee.
	ErasureReplacesIDs          Feature = 10 // An erasure replaces a contact id that is an address.
	AgentSuspension             Feature = 10 // An agent can be suspended.
	ReplayableHistory           Feature = 10 // The history has starting points and names each request, for simulations.
	PausedNotices               Feature = 10 // An agent is notified when they are paused.
	IntegrationRole             Feature = 10 // Tokens can have the role integration.
	FailedItems                 Feature = 10 // Connectors store the items that failed.
	RotatedSecrets              Feature = 10 // Connectors store a rotated refresh token.
	AdminHosts                  Feature = 10 // The state holds the public hosts that admins allow, and the leader's settings.
	SignedHistory               Feature = 10 // The state holds a signing key and a checkpoint of the event history.
)

// Level 11.
const (
	LeadsKeepSubmissions Feature = 11 // A lead keeps its submissions, and a form that would overfill its contact is accepted.
	FailedSteps          Feature = 11 // A failed webhook delivery records the step of the connection that failed.
	AnnouncedZoneData    Feature = 11 // A node announces the version of its time zone data.
	SubmissionIDsPerForm Feature = 11 // Two forms of an inbox can use the same submission id.
	LeadOwnersNeedAccess Feature = 11 // A form's lead skips an owner who is not on the access list of the form's inbox.
	AwayRequeueMovesOn   Feature = 11 // A conversation that a message takes from an absent assignee prefers any other member.
	TicketOfferMovesOn   Feature = 11 // A ticket that is unassigned during an offer prefers any other member when it is requeued.
	ReplacedNodesStop    Feature = 11 // A node that supports this level stops when its cluster is replaced.
	InclusiveFilters     Feature = 11 // A webhook's new inbox filter matches form leads, and its new team filter all transfers.
	InactiveRetention    Feature = 11 // The state tracks each contact's last activity, and inactive conversations and contacts can expire.
	StrictSignOn         Feature = 11 // Sessions follow the issuer, admins approve links, and a new cluster enforces single sign-on.
	ProxyByDefault       Feature = 11 // A new cluster sends webhooks and connectors' requests through the environment's proxy.
	RepliesToAutomatic   Feature = 11 // A customer's reply to an automatic message marks its conversation.
	LeadsReopen          Feature = 11 // A lead that was closed without being worked can be reopened.
	SignOutEndsLease     Feature = 11 // Signing out ends the agent's lease.
	SuspendedStayAbsent  Feature = 11 // A request cannot make a suspended agent available.
	HeartbeatAges        Feature = 11 // A lease runs from the heartbeat, not from its renewal.
	OverlapsKeepDeputy   Feature = 11 // A planned absence without a deputy keeps the deputy of the absence that it interrupts.
	SkillsServeOverrides Feature = 11 // An ineligible agent's new skills also serve conversations that override the team's policy.
	RefilledSlotsCount   Feature = 11 // An agent whose last slot is freed and filled in one command is at capacity again.
	OverridesKeepOrder   Feature = 11 // A policy override gets no freed slot or renewed rate limit before the queues are served.
	LeadsKeepQueueOrder  Feature = 11 // A queued lead that needs no slot does not hide the leads behind it from queue order.
	RedistributedMoveOn  Feature = 11 // A redistributed conversation prefers any other member, also after a snooze or a wait.
	SuccessorsGetWaiting Feature = 11 // A conversation that waits for a deleted owner is routed once its contact has a successor.
	InboxQueueGoesFirst  Feature = 11 // A changed inbox serves its queue before it reroutes what waited for its default assignee.
	ClosedTicketsMove    Feature = 11 // A ticket that moved while it was closed continues in its new inbox when it reopens.
)

// Level 12: routing.
const (
	Settling          Feature = 12 // One step at the end of each unit of work updates verdicts, reviews reservations and serves queues.
	RefundsByDecision Feature = 12 // A refund finds its rate charge by the decision, not by the time.
	BotsDoNotReply    Feature = 12 // A bot's message is no reply, and the wait for a person starts at the handoff.
	PendingFollowsBot Feature = 12 // A conversation is pending while its inbox's bot has it, and a bot's first status counts.
	BotReopensTickets Feature = 12 // A ticket that reopens for the help desk's bot is routed like a reopened one at the handoff.
)

// Level 12: conversations.
const (
	UnseenByAssignee Feature = 12 // A conversation records whether its assignee has read it.
)

// Level 12: forms.
const (
	InboxLeads        Feature = 12 // An inbox can route its forms like messages, and rules can read and close a submission.
	LeadsFollowAccess Feature = 12 // The access list of a form's inbox decides who gets a standalone lead, and which lead a form joins.
	RulesOnReturn     Feature = 12 // A customer who reopens a conversation updates its source, and can trigger rules on opening.
)

// Level 12: connectors.
const (
	ConversationChannels Feature = 12 // A conversation stores the channel on which its customer last wrote.
	AddressChanges       Feature = 12 // A provider can report a customer's new number or id.
	LabelledAnswers      Feature = 12 // A new form connector stores answers under their labels.
)

// Level 12: webhooks.
const (
	OwnerEvents     Feature = 12 // A contact's events are delivered in order, and record each change of its owner.
	WebhookRequests Feature = 12 // A webhook's URL can have placeholders, and a test keeps its request and response.
)

// Level 12: access.
const (
	IndirectWritesNeedAccess Feature = 12 // A command cannot change, as a side effect, a conversation that its caller cannot read.
	InboxIsolation           Feature = 12 // A form's lead is as visible as its inbox, and inboxes can be isolated from each other.
)

// Level 13: ownership.
const (
	FormOwners          Feature = 13 // An inbox's forms can ignore owners.
	QueuesServeOwners   Feature = 13 // A queued conversation goes to its owner, if the owner can take it when it is served.
	StandInsOwnNothing  Feature = 13 // Standing in for an account's owner gives no ownership.
	LeadHandovers       Feature = 13 // Qualifying, requeuing or unassigning hands over a lead, with the ownership that came with it.
	UnroutedLeadsReopen Feature = 13 // A lead that closed because nothing routed it can be reopened in its form's inbox.
)

// Level 13: access.
const (
	RecordedCreators Feature = 13 // A token or webhook records who created it.
	DeletedLastEntry Feature = 13 // An inbox can be changed while one of its lists still names a deleted agent.
)

// Level 13: webhooks.
const (
	BulkEvents     Feature = 13 // The records of an import or a redistribution are marked, so that webhooks send others first.
	WebhookReasons Feature = 13 // A failed delivery keeps the receiver's reason.
)

// Level 13: mornings.
const (
	SharedMornings Feature = 13 // Agents who start work together share the backlog, and every backlog goes through the drain limit.
)

// Level 13: recovery.
const (
	CountedWork     Feature = 13 // The state counts the writes of API clients and connectors.
	ResendableForms Feature = 13 // A submission keeps the details that it gave for its contact.
)

// Level 13: waiting customers.
const (
	WaitAlerts           Feature = 13 // Every kind of wait raises one alert for its team or inbox, in working time.
	DefaultNotifications Feature = 13 // A notifier can send work and alerts to agents who have not opted in.
	EscalationRetries    Feature = 13 // An escalation that finds no colleague runs again when one is free.
	MergeKeepsRequest    Feature = 13 // The lead that survives a merge takes over the other's unanswered request.
	LeavingBotOpens      Feature = 13 // A conversation that is taken from its bot is open.
	OwnersKeepRuleTeam   Feature = 13 // A lead that goes to its owner instead of a rule's team belongs to that team.
	UndoKeepsRequest     Feature = 13 // An undo does not make a conversation outbound again while its customer is owed a response.
)

// Level 13: one server.
const (
	PublicURL       Feature = 13 // The cluster stores its public URL.
	RecordedBackups Feature = 13 // The leader records its backup destinations.
)

// Level 13: large sites.
const (
	NarrowSettling Feature = 13 // A rename settles nothing, a membership settles its agent, and reviewing reservations spends steps.
)

// Level 14: teams that work in other tools.
const (
	UnseenReplies       Feature = 14 // Where replies are not seen, a request is owed only until its assignee has been at work.
	AbsencesKeepOwners  Feature = 14 // An absence moves ownership only with a recent lead.
	ReturningCustomers  Feature = 14 // A customer who returns to an open conversation is new work.
	CampaignsAfterReply Feature = 14 // An automatic message starts a campaign even if an answered conversation is still open.
	RulesRespectHours   Feature = 14 // A rule can leave an arrival to its inbox's office hours.
)

// Level 14: alerts and attendance.
const (
	AlertsOnce         Feature = 14 // A request alerts once, with its reason, and an unstaffed team notifies people at most daily.
	AlertsReachOnDuty  Feature = 14 // Alerts go to supervisors who are on duty, then to deputies, then to admins.
	ServedWorkNotifies Feature = 14 // An agent is notified of the waiting work that they get by signing in or freeing a slot.
	SharedAttendance   Feature = 14 // Waits judge a status as the team's rotation does, and the rotation skips a released agent.
	LanguageVariants   Feature = 14 // An agent with a language also has its regional variants.
)

// Level 14: ticket systems.
const (
	TicketHolders Feature = 14 // The leader reports who has a polled ticket, whether it is still listed, and how its replies are seen.
)

// Level 14: the public URL on every node.
const (
	PublicSite Feature = 14 // The nodes share their public certificates, and a renamed cluster keeps its previous names.
)

// Level 14: recovery.
const (
	RemovalsAreNoWork Feature = 14 // Repeating a lost removal does not count when related clusters are ranked.
	ResentOutcomes    Feature = 14 // A lost request can be resent with its assignee, owner and closed state.
)

// Level 14: intake.
const (
	CorrectableRejections Feature = 14 // A message or form that lacked a permission or a resource is judged again when it is retried.
)

// Level 14: signing in.
const (
	PasswordResets Feature = 14 // People can reset their own password.
)

// Level 14: queue order.
const (
	WithdrawalsKeepOrder Feature = 14 // A withdrawn offer does not overtake the queues of an agent whom the same command has freed.
	DeclinedStayQueued   Feature = 14 // A conversation that everyone declined stays queued if its fallback agent may not take it.
)

// Level 14: fairness.
const (
	SkipCostsOneTurn Feature = 14 // In the shared ring, a skipping member earns their part of the turn that a colleague takes instead.
)

// Level 14: bots.
const (
	LastAssigneeSkipsBots Feature = 14 // A bot is a last assignee only as a team member, also at a reopening.
	HandoffsAvoidBot      Feature = 14 // After a handoff, the rotation prefers anyone else to the bot.
)

// Level 15: qualifying a contact.
const (
	QualifyingSparesTeams  Feature = 15 // A conversation of another team stays there, and the contact gets a lead instead.
	QualifyingEndsBotChats Feature = 15 // An assign step takes a pending conversation from its bot.
)

// Level 15: rules and answers.
const (
	AnswerReadings     Feature = 15 // A condition can read an answer as a number, a list, a language, a country, or yes or no.
	FormMissesRecorded Feature = 15 // A lead's decision lists the rules that its form did not match.
)

// Level 15: tickets.
const (
	TicketAccounts   Feature = 15 // The leader reports who can have a ticket at any help desk, and which tickets were handed back.
	ReturnsAreSynced Feature = 15 // A return to the agent of the last sync requests another sync.
)

// Level 15: what connectors take in.
const (
	SetAsideItems   Feature = 15 // Connectors record what they set aside, and report the traits of messages.
	NumberSpellings Feature = 15 // The leader renormalises the numbers that have two spellings.
)

// Level 15: every customer reaches a person who can act.
const (
	RequestsOwedAfresh    Feature = 15 // A request that a merge moves, and a ticket that reopens or wakes, are new requests.
	StandInsReturn        Feature = 15 // A new request takes a conversation from a stand-in back to the owner.
	ClosedOfficesOwe      Feature = 15 // Nobody attends to a request while the office is closed.
	TimeOffHandsOver      Feature = 15 // Time off passes on the requests that the agent cannot have seen, or lists them for a colleague.
	AlertsReachReaders    Feature = 15 // The search for an alert's recipients ends only at someone whom a notifier reaches.
	ProvedAddresses       Feature = 15 // An agent's address is proved by its use, and correcting it repeats their requests.
	SilentBotsAlert       Feature = 15 // An inbox's bot causes an alert after some hours, even where replies are not seen.
	RepeatedOffersAreMute Feature = 15 // A further lap of offers is sent by email or Slack only every few hours.
	LateOpeningsWait      Feature = 15 // A queue does not alert shortly before a shift, if those on the current one are on time off.
)

// Level 16: shared mailboxes, chats and junk.
const (
	QuickAnswers     Feature = 16 // In a chat in which a person has just replied, a quick answer is no greeting.
	BlockedDoNotWait Feature = 16 // The conversations of a blocked contact do not wait, until the contact is unblocked.
	WebsiteRequests  Feature = 16 // Connectors report the emails that a website sends for its visitors.
	JunkFolders      Feature = 16 // Mailboxes report the emails that are moved to the junk folder.
	Captchas         Feature = 16 // A form connector can require a CAPTCHA, and nodes report what they know of it.
)

// Level 16: single sign-on.
const (
	SignOnRecords Feature = 16 // Nodes report each single sign-on, and a rejection for the account's groups withdraws the agent's rights.
)

// Level 16: leave calendars.
const (
	LeaveCalendars   Feature = 16 // Teams have calendars, coming absences are replicated, and they keep typed time off and its deputy.
	StandingDeputies Feature = 16 // An agent's standing deputy stands in during time off with an end, but not after a release.
)

// Level 16: rules by a form's answers.
const (
	CountryAnswers Feature = 16 // contact.country falls back to the answer Country or Land.
	LanguageNames  Feature = 16 // A required language and an agent's languages are also read by name.
)

// Level 16: support floors.
const (
	DialoguesStay           Feature = 16 // Where replies are reported, a message rarely takes a conversation from a stand-in at work.
	OwedKeepPlace           Feature = 16 // A customer who is put back, or whose escalation is blocked, is served by their oldest request.
	TransfersOweReply       Feature = 16 // A transferred customer waits until the new team writes.
	WokenTransfersAreRouted Feature = 16 // A conversation that was transferred while snoozed enters the team's rotation when it wakes.
	OffersAreNoAbsence      Feature = 16 // An agent with an open offer is available for assignments without a turn.
	OwnActionsNotify        Feature = 16 // An agent is notified of the offer or the queued conversation that follows their own action.
	PassedOnTicketsStay     Feature = 16 // A webhook says that it passes a snoozed ticket to another team, so it is not handed back.
	BreachNoticesAreLimited Feature = 16 // A supervisor is notified of a team's breaches at most twice an hour.
)

// Level 16: time off.
const (
	HandOversRetry           Feature = 16 // An unseen request stays until someone at work can take it, and moves then.
	UnseenLeadsTakeOwnership Feature = 16 // A first lead that a long time off passes on takes its ownership along.
	MovesAreEmailed          Feature = 16 // Where replies are not seen, notifiers tell an agent that they have lost a customer.
	ShiftsCountAfterHours    Feature = 16 // An agent on shift attends to requests after office hours, except on a closed date.
	SummariesFollowWork      Feature = 16 // A late notice sends a summary at once, and a plain Away only after two working days.
	FullDeputiesYield        Feature = 16 // If a deputy's own work fills their slots, the absent agent's reservations are served again.
)

// Level 16: references that have become invalid.
const (
	HeldReferencesStay Feature = 16 // An edit may keep a deleted owner, inbox or team, or a bot that is no longer one.
)

// Level 17: shares.
const (
	UsualShares Feature = 17 // A member who is added without a weight gets the team's most common one.
)

// Level 17: bots.
const (
	PeopleTakeOver    Feature = 17 // A person's claim or reply takes a pending conversation from its bot.
	TransfersHandOff  Feature = 17 // A request that transfers a pending conversation also hands it off.
	BotsLetGo         Feature = 17 // A bot cannot close or move a conversation that has passed from it to people.
	SilentBotsHandOff Feature = 17 // A bot's first message is noted, after which its unanswered customers go to people.
	FullBotsBypassed  Feature = 17 // An inbox's bot gets no new conversation at its own limit.
)

// Level 17: large teams.
const (
	BudgetCountsMembers Feature = 17 // An entry's budget counts the members that it visits in a large team.
	RoutesWaitForSteps  Feature = 17 // Without steps, a direct route leaves an agent's slots to the conversations that are ahead.
)

// Level 17: forms that fail a CAPTCHA.
const (
	CaptchasKeepLeads Feature = 17 // Nodes report which tokens pass, and a rejected form is set aside with its answers.
)

// Level 17: undo.
const (
	JunkUndoRestores Feature = 17 // Undoing junk counts a refunded turn again, and returns a queued customer to their place.
	UndoUncounts     Feature = 17 // Undoing an assignment that used no turn takes it off the agent's quota and total.
	AgentsUndo       Feature = 17 // For a minute, an agent can undo their own claim, assignment or transfer.
)

// Level 17: access that was taken away stays away.
const (
	TokensFollowCreators  Feature = 17 // A token's secret records the admin who got it, and depends on that admin's rights.
	OmissionsKeep         Feature = 17 // Nodes say that a PUT has omitted an inbox's access list or a contact's block.
	ExplicitAgentRestores Feature = 17 // A deleted agent's id restores the agent only if the command says so.
	RestoredInboxesKeep   Feature = 17 // An inbox that takes a deleted one's id admits nobody whom the deleted one did not.
	RestrictedAnswersStay Feature = 17 // The answers sent to an inbox with an access list are not copied to the contact.
	RejectedAgentsSitOut  Feature = 17 // An agent whom the issuer does not admit gets no conversations and no notifications.
)

// Level 17: an escalation ends with an answer or an alert.
const (
	NextRepeats        Feature = 17 // Where replies are reported, `next` runs for each silent assignee, and never returns to one.
	MovesKeepAlertTime Feature = 17 // An escalation's move neither postpones nor cancels a `supervisors` step that is due with it.
)

// Level 17: rules, regions and owners.
const (
	OwnersServeInbox Feature = 17 // A contact's owner is skipped outside the inbox's members, or without a required language or skill.
	RegionSpellings  Feature = 17 // A required region matches in any letter case, and else by its country.
	ImpliedReadings  Feature = 17 // A comparison without read_as also reads numbers, languages and countries as people write them.
)

// Level 17: time off and connectors.
const (
	TimeOffStays        Feature = 17 // Plans add up, and a shorter or open-ended absence leaves time off and its deputy in force.
	ConnectorsHoldInbox Feature = 17 // An inbox that a connector uses cannot be deleted.
	LearnedNumbers      Feature = 17 // A new Twilio connector learns its account and numbers from deliveries.
)

// Level 17: queue order.
const (
	LongestWaitingFirst   Feature = 17 // A free agent also takes what waits for them as owner, deputy, fallback or by an escalation.
	PutBackInPlace        Feature = 17 // An undo and a supervisor's requeue keep the customer's place.
	OwnersGetWaitingLeads Feature = 17 // A new owner gets the contact's waiting leads before anything is routed again.
)

// Level 17: skill levels.
const (
	NewWaitsRelaxAnew Feature = 17 // After an escalation's offer has ended, skills are relaxed only as far as the new wait allows.
)

// Level 17: defaults.
const (
	GuardedCreations     Feature = 17 // An amendment can require that its resource does not exist.
	UnassignedFormsAlert Feature = 17 // A lead that closes for lack of a rule is a problem, unless its inbox allows that.
)

// Level 17: files that outlive their agents.
const (
	ListsOfLeaversClose Feature = 17 // An inbox's empty list accepts deleted agents alone, so that it does not stay open to everyone.
)

// Level 18.
const (
	ClientHashes Feature = 18 // The PUT of a resource is identified by what its client sent.
)
