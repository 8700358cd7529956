package store

import "slices"

// A Job is a background job: work that one command causes for more conversations than one
// entry can process. Each conversation takes one step, and later entries continue where the last
// one stopped. Every step has the original command's actor.
type Job struct {
	Kind      JobKind     `cbor:"1,keyasint"`
	Agent     AgentHandle `cbor:"2,keyasint,omitempty"` // for JobRequeue
	Team      TeamHandle  `cbor:"3,keyasint,omitempty"` // for JobRequeue: only this team; 0: all
	Trigger   EventType   `cbor:"4,keyasint"`           // the trigger of its decisions
	Actor     string      `cbor:"5,keyasint"`
	Via       string      `cbor:"6,keyasint,omitempty"`
	StartedMs int64       `cbor:"7,keyasint"`           // later assignments are left alone
	Resume    JobPosition `cbor:"8,keyasint,omitempty"` // first row not yet processed

	// The contact whose conversations the job processes, and the inbox where it resumes.
	Contact       ContactHandle `cbor:"9,keyasint,omitempty"`
	Inbox         InboxHandle   `cbor:"10,keyasint,omitempty"` // 9 and 10; see contact_merge.go
	RuleJobParams               // 20 to 25; see rule_job.go

	WithinLimits bool `cbor:"30,keyasint,omitempty" since:"6"` // for JobOwner: no request chose the owner, so capacity applies

	Redistribution Redistribution `cbor:"90,keyasint,omitzero" since:"8"` // for JobRedistribute
}

// A JobKind identifies what a job does. The numbers are stored in snapshots.
type JobKind uint8

// Jobs run in the order of their kinds, so a contact's conversations are merged before they go
// to its owner. A new kind needs an unused number and a row in the table of job kinds.
const (
	JobRequeue          JobKind = 1  // requeue an agent's conversations
	JobReroute          JobKind = 2  // reroute conversations queued in a removed team or by its fallback
	JobSyncMembers      JobKind = 9  // update a team's members from its groups
	JobMerge            JobKind = 10 // move a merged contact's conversations to the surviving contact
	JobOwner            JobKind = 11 // assign a contact's conversations to its owner
	JobErase            JobKind = 12 // remove personal data from a contact's conversations
	JobLeads            JobKind = 13 // close the leads of a contact that has an owner
	JobBlocked          JobKind = 14 // close the conversations of a blocked contact that wait for an agent
	JobRule             JobKind = 20 // run rules for all affected subjects, or resume runs that waited for a schedule
	JobReplyTimers      JobKind = 21 // set timers for customers who were waiting when a no-reply rule was published
	JobEndRuns          JobKind = 22 // end the runs of a removed rule
	JobOutgoingRequests JobKind = 30 // resume or drop paused outgoing requests
	JobEscalate         JobKind = 45 // set timers for a team's changed escalations
	JobDeadlines        JobKind = 70 // move the deadlines of waiting customers after a target or its schedule has changed

	JobRedistribute JobKind = 71 // pass an agent's contacts and conversations on to colleagues

	JobEraseTexts JobKind = 48 // the free text about an erased contact is deleted
	JobReerase    JobKind = 49 // erasures of earlier feature levels are repeated

	JobBaseline JobKind = 60 // copy the state of routing into the event history

	JobDeletePreviews JobKind = 80 // delete the previews of inboxes that no longer keep them

	JobSettle JobKind = 90 // settle every agent once, after an upgrade
	JobAttend JobKind = 91 // mark the requests that an agent has attended
)

// Jobs is the table of chores. There is at most one per kind, agent, team and contact;
// starting the same job again restarts it.
type Jobs struct{ Table[JobKey, Job] }

// A JobKey identifies a job, and defines the order in which jobs run.
type JobKey struct {
	Kind  JobKind
	Agent AgentHandle
	team  TeamHandle

	Contact ContactHandle
	inbox   InboxHandle // for JobRule and JobRequeue, which have no contact
	rule    RuleJobParams
}

// Key returns the row's key in its table.
func (c Job) Key() JobKey {
	k := JobKey{Kind: c.Kind, Agent: c.Agent, team: c.Team, Contact: c.Contact, rule: c.RuleJobParams}
	if c.Kind == JobRule || c.Kind == JobRequeue {
		k.inbox = c.Inbox
	}
	return k
}

func newJobs() Jobs { return Jobs{newTable[Job](jobKeys)} }

func (t Jobs) clone() Jobs { return Jobs{cloneTable(t.Table)} }

// Put stores row under its kind, agent, team and contact.
func (t Jobs) Put(row Job) { t.set(row.Key(), &row) }

// Delete ends a chore.
func (t Jobs) Delete(row Job) { t.Remove(row.Key()) }

// NextContactConversation returns the job's next conversation. A merge removes conversations from the
// contact, so it always takes the first, and it takes unclosed ones first because they may
// receive messages.
func (c Job) NextContactConversation(s *State) (Conversation, bool) {
	index, from := s.Conversations.ByContact, ContactInboxKey{c.Contact, c.Inbox, c.Resume.Conversation()}
	if c.Kind == JobMerge {
		from = ContactInboxKey{Contact: c.Contact}
		if key, ok := s.Conversations.Live.Next(from); ok && key.Contact == c.Contact {
			return s.Conversations.Get(key.Handle)
		}
	}
	if c.Kind == JobOwner || c.Kind == JobLeads || c.Kind == JobBlocked {
		index = s.Conversations.Live
	}
	key, ok := index.Next(from)
	if !ok || key.Contact != c.Contact || c.Kind == JobLeads && key.Inbox != 0 {
		return Conversation{}, false
	}
	return s.Conversations.Get(key.Handle)
}

// NoReplyTimeout is the wait that triggers the live rule, or 0 if no wait does.
func (r Rule) NoReplyTimeout() uint32 {
	if r.Removed || r.State != RulePublished || r.Live == nil || !slices.Contains(WaitTriggers, r.Live.On.On) {
		return 0
	}
	return r.Live.On.ForSeconds
}

// RuleJobParams holds the parameters of a background job for rules.
type RuleJobParams struct {
	On            string         `cbor:"20,keyasint,omitempty"` // the trigger; "": resume the runs that wait for Schedule
	Schedule      ScheduleHandle `cbor:"21,keyasint,omitempty"`
	StatusOrShift string         `cbor:"22,keyasint,omitempty"` // the status or the shift name
	WaitKind      RunWaitKind    `cbor:"23,keyasint,omitempty"` // when resuming runs: the transition that occurred
	Seq           uint64         `cbor:"24,keyasint,omitempty"` // when resuming runs: Seq of the transition; runs that began waiting later are not resumed
	Rule          RuleHandle     `cbor:"25,keyasint,omitempty"` // for JobEndRuns: the deleted rule
}

// NextRuleTarget returns the handle of the next conversation or run for the job.
func (c Job) NextRuleTarget(s *State) (uint64, bool) {
	switch {
	case c.On == "":
		key, ok := s.Runs.Pending.Next(PendingRunKey{c.WaitKind, c.Schedule, c.Resume.Run()})
		return uint64(key.Run), ok && key.Waits == c.WaitKind && key.Schedule == c.Schedule
	case c.Agent != 0:
		key, ok := s.Conversations.OpenByAssignee.Next(AssigneeKey{c.Agent, c.Resume.Conversation()})
		return uint64(key.Handle), ok && key.Agent == c.Agent
	case c.Team != 0:
		return NextOpenConversation(s.Conversations.ByTeam, uint32(c.Team), c.Resume.Conversation())
	default:
		return NextOpenConversation(s.Conversations.ByInbox, uint32(c.Inbox), c.Resume.Conversation())
	}
}

// NextOpenConversation returns the lowest handle >= from among an owner's open conversations. It checks
// each phase, since there are few.
func NextOpenConversation(phaseIndex Index[PhaseKey, Conversation], owner uint32, from ConversationHandle) (uint64, bool) {
	next, found := ConversationHandle(0), false
	for p := conversationPhase(0); ; {
		key, ok := phaseIndex.Next(PhaseKey{owner, p, from})
		if !ok || key.Owner != owner || key.Phase.IsClosed() {
			return uint64(next), found
		}
		if key.Phase == p {
			if key.Phase.status() == StatusOpen && (!found || key.Handle < next) {
				next, found = key.Handle, true
			}
			p++
			continue
		}
		p = key.Phase // seek to from within this phase
	}
}

// AgentsMissingFrom returns the agents that are not in list.
func AgentsMissingFrom(list, agents []AgentHandle) (missing []AgentHandle) {
	sorted := slices.Sorted(slices.Values(list))
	for _, agent := range agents {
		if _, found := slices.BinarySearch(sorted, agent); !found {
			missing = append(missing, agent)
		}
	}
	return missing
}
