package fsm

import "github.com/rondohq/rondo/fsm/store"

// PutPreferences sets which notifications an agent receives, and on which channels. Anything
// omitted is on, so that no one misses a newly added kind of notification. Slack and e-mail are
// the exceptions: they are off unless chosen.
type PutPreferences struct {
	// The id of the agent.
	Agent store.AgentID `json:"agent" cbor:"1,keyasint"`
	// The preferences for each kind of notification.
	Notifications NoticePreferences `json:"notifications" cbor:"2,keyasint"`
}

// NoticePreferences holds the channels for each kind of notification. An omitted kind is on for
// all channels except Slack and e-mail.
//
// Each field's JSON name and CBOR key are the name and number of its NoticeKind.
type NoticePreferences struct {
	// A conversation was assigned to the agent, or one of the agent's conversations was reopened.
	Assigned *ChannelPreferences `json:"assigned" cbor:"1,keyasint,omitempty"`
	// One of the agent's conversations was reassigned to someone else.
	Reassigned *ChannelPreferences `json:"reassigned" cbor:"2,keyasint,omitempty"`
	// One of the agent's conversations was unassigned.
	Unassigned *ChannelPreferences `json:"unassigned" cbor:"3,keyasint,omitempty"`
	// The customer wrote in one of the agent's conversations.
	Message *ChannelPreferences `json:"message_received" cbor:"4,keyasint,omitempty"`
	// A contact that the agent follows wrote.
	Followed *ChannelPreferences `json:"followed_message" cbor:"5,keyasint,omitempty"`
	// For supervisors: a queue started to fill, its oldest conversation has waited too long, or a
	// fallback assigned a conversation to an absent agent.
	Waiting *ChannelPreferences `json:"waiting" cbor:"6,keyasint,omitempty"`
	// For supervisors: a conversation that a person unassigned has been on hold for too long.
	Held *ChannelPreferences `json:"held" cbor:"7,keyasint,omitempty"`
	// A conversation was offered to the agent.
	Offered *ChannelPreferences `json:"offered" cbor:"8,keyasint,omitempty"`
	// For supervisors: a conversation was escalated.
	Escalated *ChannelPreferences `json:"escalated" cbor:"9,keyasint,omitempty"`
	// A rule notified the agent.
	Rule *ChannelPreferences `json:"rule" cbor:"10,keyasint,omitempty"`
	// A new conversation is available for the agent to claim.
	Work *ChannelPreferences `json:"new_work" cbor:"11,keyasint,omitempty" since:"3"`
	// A customer was not answered within the service level target. The assignee is notified or, if
	// there is none, the team's supervisors.
	Breached *ChannelPreferences `json:"service_level_breached" cbor:"12,keyasint,omitempty" since:"7"`
	// The agent was paused after missing offers.
	Paused *ChannelPreferences `json:"paused" cbor:"13,keyasint,omitempty" since:"10"`
}

// ChannelPreferences selects the channels for one kind of notification. If omitted, `list`,
// `stream` and `webhook` are on, and `slack` and `email` are off.
type ChannelPreferences struct {
	// Whether it appears in the agent's notification list.
	List *bool `json:"list" cbor:"1,keyasint,omitempty"`
	// Whether it is sent on the event stream opened with `notify`.
	Stream *bool `json:"stream" cbor:"2,keyasint,omitempty"`
	// Whether it is marked for delivery to the agent by webhook.
	Webhook *bool `json:"webhook" cbor:"3,keyasint,omitempty"`
	// Whether the `slack` connector sends it as a direct message to the Slack user with the
	// agent's e-mail address.
	Slack bool `json:"slack" cbor:"85,keyasint,omitempty" since:"7"`
	// Whether the `smtp` connector sends it to the agent's e-mail address.
	Email bool `json:"email" cbor:"86,keyasint,omitempty" since:"7"`
}

// byKind returns the fields in NoticeKind order, starting with NoticeAssigned.
func (p NoticePreferences) byKind() []*ChannelPreferences {
	return []*ChannelPreferences{p.Assigned, p.Reassigned, p.Unassigned, p.Message, p.Followed, p.Waiting, p.Held, p.Offered, p.Escalated, p.Rule, p.Work, p.Breached, p.Paused}
}

// mutedBits returns the bit set that is stored in Agent.Muted.
func (p NoticePreferences) mutedBits() (set uint64) {
	for i, of := range p.byKind() {
		if of != nil {
			set |= uint64(of.disabledChannels()) << store.MutedShift(store.NoticeKind(i+1))
		}
	}
	return set
}

// optedInBits returns the bit set that is stored in Agent.OptedIn.
func (p NoticePreferences) optedInBits() (set uint64) {
	for i, of := range p.byKind() {
		if of != nil {
			set |= uint64(of.enabledChannels()>>store.ChannelsWidth) << store.OptInShift(store.NoticeKind(i+1))
		}
	}
	return set
}

func (p ChannelPreferences) enabledChannels() (set store.Channels) {
	if p.Slack {
		set |= store.ChannelSlack
	}
	if p.Email {
		set |= store.ChannelEmail
	}
	return set
}

func (p ChannelPreferences) disabledChannels() (set store.Channels) {
	for i, on := range []*bool{p.List, p.Stream, p.Webhook} {
		if on != nil && !*on {
			set |= 1 << i
		}
	}
	return set
}

// withoutDefaults implements defaultsClearer.
func (c PutPreferences) withoutDefaults() Command {
	n := &c.Notifications
	n.Work, n.Breached, n.Paused = n.Work.withoutDefaults(), n.Breached.withoutDefaults(), n.Paused.withoutDefaults()
	return c
}

// withoutDefaults returns nil if p holds the defaults.
func (p *ChannelPreferences) withoutDefaults() *ChannelPreferences {
	if p == nil || p.disabledChannels()|p.enabledChannels() == 0 {
		return nil
	}
	return p
}

// Check implements Command.
func (c PutPreferences) Check() error {
	var check store.Checker
	check.ID("/agent", string(c.Agent))
	return check.Err()
}

func (c PutPreferences) apply(tx *Tx) (store.Result, error) {
	row, ok := tx.Agents.ByID(c.Agent)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no agent %q", c.Agent)
	}
	if muted, optedIn := c.Notifications.mutedBits(), c.Notifications.optedInBits(); muted != row.Muted || optedIn != row.OptedIn {
		row.Muted, row.OptedIn, row.Revision = muted, optedIn, tx.Seq
		tx.Agents.Put(row)
		tx.emit(store.Record{Event: store.PreferencesChanged, Agent: row.Handle}, nil)
	}
	return store.Result{Subject: store.Subject{Noun: store.NounAgent, Handle: uint64(row.Handle)}}, nil
}

func (c PutPreferences) target(s *store.State) Target { return agentTarget(s, c.Agent, false) }

// isAllowed lets agents set their own preferences, and supervisors set those of any agent.
func (c PutPreferences) isAllowed(_ *Tx, by store.Agent) bool {
	return c.Agent == by.ID || by.Role == store.RoleSupervisor
}
