package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// PutCalendar connects an agent's calendar feed. The agent is away whenever the calendar shows
// them as out of office.
//
// The proposing node encrypts URL into Address, so the log never holds it in plain text.
type PutCalendar struct {
	// The id of the agent.
	Agent store.AgentID `json:"agent" cbor:"1,keyasint"`
	// The agent's time zone, such as `Europe/Berlin`, which determines when all-day events start
	// and end. Required.
	Zone string `json:"zone" cbor:"2,keyasint"`

	// The secret URL of the iCalendar feed, at most 4000 bytes. It can contain a user name and a password. Its host must be
	// allowed. Required without `keep_url`.
	URL     string                `json:"url" cbor:"-"`
	Host    string                `json:"-" cbor:"3,keyasint"`
	Address store.EncryptedSecret `json:"-" cbor:"4,keyasint"`

	// Whether the saved URL stays. Not allowed with `url`.
	KeepURL bool `json:"keep_url" cbor:"5,keyasint,omitempty" since:"16"`
	// How titles are read.
	Corrections *store.CalendarCorrections `json:"corrections" cbor:"6,keyasint,omitempty" since:"16" keep:"put,command"`
}

func (c PutCalendar) settings() CalendarSettings {
	return CalendarSettings{c.Zone, c.URL, c.Host, c.Address, c.KeepURL, c.Corrections}
}

// Validate implements Command.
func (c PutCalendar) Validate() error {
	var check store.Validator
	check.CheckID("/agent", string(c.Agent))
	if c.Zone == "" {
		check.Add("/zone", "required", "the agent's time zone is required, such as Europe/Berlin")
	}
	c.settings().check(&check)
	return check.Err()
}

func (c PutCalendar) isAllowed(_ *Tx, by store.Agent) bool {
	return c.Agent == by.ID || by.Role == store.RoleSupervisor
}

func (c PutCalendar) target(s *store.State) Target { return agentTarget(s, c.Agent, false) }

func (c PutCalendar) apply(tx *Tx) (store.Result, error) {
	agent, ok := tx.Agents.ByID(c.Agent)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no agent %q", c.Agent)
	}
	calendar, err := c.settings().AppliedTo(tx.State, agent.Calendar)
	if err != nil {
		return store.Result{}, err
	}
	if !tx.Has(feature.LeaveCalendars) {
		calendar = &store.AbsenceCalendar{Address: c.Address, Host: c.Host, Zone: c.Zone, SetMs: tx.NowMs}
	}
	agent.Calendar = calendar
	tx.Agents.Put(agent)
	return store.Result{Subject: store.ResourceRef{Kind: store.ResourceAgent, Handle: uint64(agent.Handle)}}, nil
}

// DeleteCalendar disconnects an agent's calendar feed and ends any absence that came from it.
type DeleteCalendar struct {
	// The id of the agent.
	Agent store.AgentID `json:"agent" cbor:"1,keyasint"`
}

// Validate implements Command.
func (c DeleteCalendar) Validate() error {
	var check store.Validator
	check.CheckID("/agent", string(c.Agent))
	return check.Err()
}

func (c DeleteCalendar) isAllowed(_ *Tx, by store.Agent) bool {
	return c.Agent == by.ID || by.Role == store.RoleSupervisor
}

func (c DeleteCalendar) target(s *store.State) Target { return agentTarget(s, c.Agent, false) }

func (c DeleteCalendar) apply(tx *Tx) (store.Result, error) {
	agent, ok := tx.Agents.ByID(c.Agent)
	switch {
	case !ok:
		return store.Result{}, store.Reject(store.NotFound, "there is no agent %q", c.Agent)
	case agent.Calendar == nil:
		return store.Result{}, store.Reject(store.NotFound, "agent %q has no calendar", c.Agent)
	}
	agent.Calendar = nil
	tx.Agents.Put(agent)
	if agent.Leave != nil {
		isOwn := func(p store.LeavePeriod) bool { return p.Team == 0 }
		tx.setLeave(agent, slices.DeleteFunc(slices.Clone(agent.Leave.Periods), isOwn), "")
	} else if agent.Presence.IsFromCalendar() {
		tx.endTimedPresence(agent)
	}
	return store.Result{Subject: store.ResourceRef{Kind: store.ResourceAgent, Handle: uint64(agent.Handle)}}, nil
}

// NoteCalendar reports what the leader read from an agent's calendar. Where the cluster has NoteFeed and NoteLeave, the leader
// uses those.
type NoteCalendar struct {
	// The id of the agent.
	Agent      store.AgentID `json:"agent" cbor:"1,keyasint"`
	SetMs      int64         `json:"set_ms" cbor:"2,keyasint"`             // Calendar.SetMs when it was read
	FromMs     int64         `json:"from_ms" cbor:"3,keyasint,omitempty"`  // start of the current absence; 0: none
	UntilMs    int64         `json:"until_ms" cbor:"4,keyasint,omitempty"` // end of the current absence
	ReadFailed bool          `json:"unread" cbor:"5,keyasint,omitempty"`   // the read failed; keep the last known absence
	// The error code if the feed cannot be read.
	Reason string `json:"reason" cbor:"6,keyasint,omitempty"`
	// The error message.
	Detail string `json:"detail" cbor:"7,keyasint,omitempty"`
}

// Validate implements Command.
func (c NoteCalendar) Validate() error {
	var check store.Validator
	check.CheckID("/agent", string(c.Agent))
	check.CheckText("/reason", c.Reason, store.MaxIDBytes)
	check.CheckText("/detail", c.Detail, store.MaxAttributeRunes)
	if c.UntilMs < c.FromMs {
		check.Add("/until_ms", "order", "must not be earlier than from_ms")
	}
	return check.Err()
}

func (c NoteCalendar) apply(tx *Tx) (store.Result, error) {
	agent, _ := tx.Agents.ByID(c.Agent)
	if agent.Calendar == nil || agent.Calendar.SetMs != c.SetMs {
		return store.Result{}, store.Reject(store.Superseded, "the calendar of agent %q was replaced or deleted in the meantime", c.Agent)
	}
	was, next := *agent.Calendar, *agent.Calendar
	next.Reason, next.Detail, next.FailedMs = c.Reason, c.Detail, failingSince(was.FailedMs, c.Reason, tx.NowMs)
	if !c.ReadFailed {
		next.FromMs, next.UntilMs = c.FromMs, c.UntilMs
	}
	agent.Calendar = &next
	tx.Agents.Put(agent)
	if next.FromMs != was.FromMs || next.UntilMs != was.UntilMs {
		tx.syncPresenceWithCalendar(agent, was)
	}
	return store.Result{Subject: store.ResourceRef{Kind: store.ResourceAgent, Handle: uint64(agent.Handle)}}, nil
}

// syncPresenceWithCalendar sets the agent away when a calendar absence starts, and restores the
// agent if it is deleted or ends early. A status that the agent sets meanwhile holds until the next
// absence starts.
func (tx *Tx) syncPresenceWithCalendar(agent store.Agent, was store.AbsenceCalendar) {
	now, p := agent.Calendar, agent.Presence
	if tx.Has(feature.LeaveCalendars) {
		before := store.LeavePeriod{FromMs: was.FromMs, UntilMs: was.UntilMs}
		tx.followCalendarAbsence(agent, before, store.LeavePeriod{FromMs: now.FromMs, UntilMs: now.UntilMs}, "")
		return
	}
	sameOne := was.FromMs < now.UntilMs && now.FromMs < was.UntilMs
	switch {
	case now.UntilMs > tx.NowMs && (p.IsFromCalendar() || !sameOne):
		next := store.Presence{Status: rotation.StatusAway, Reason: store.ReasonOutOfOffice, By: store.CalendarPrincipal, UntilMs: now.UntilMs, Lease: p.Lease}
		next.Lease.Awaiting = false
		next.Before = tx.statusesToRestore(p, next, !p.IsFromCalendar())
		tx.setPresence(agent, next, "")
	case now.UntilMs <= tx.NowMs && p.IsFromCalendar():
		tx.endTimedPresence(agent)
	}
}
