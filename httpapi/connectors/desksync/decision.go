package desksync

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
)

// One table decides about the assignee of every ticket, from its state at the help desk, its conversation and the last sync.
//
// Invariant: Rondo writes over a person only if it has seen that they have the ticket, and has made a decision since. Unless
// they are an agent, only a person can make that decision.

// An assigneeAction is what becomes of a ticket's assignee. Its status and attributes are always followed.
type assigneeAction uint8

const (
	leave           assigneeAction = iota // change neither side, and keep the last sync
	confirm                               // record that both sides agree
	write                                 // the ticket goes to the conversation's assignee
	passToColleague                       // the ticket is left to another of its assignees
	adopt                                 // the conversation goes to the ticket's assignee; this and the rest need a command
	hold                                  // the conversation is put on hold
	requeue                               // the conversation is routed again
	handBack                              // likewise, but a closed or snoozed one only when it next opens
)

// ticketFacts is a set of statements about a ticket.
type ticketFacts uint32

const (
	isDeleted  ticketFacts = 1 << iota
	isNew                  // it has no conversation of its own
	isCompared             // the connector does not write
	isExcluded             // from the connector's mapping
	isClosed
	isResting // it is closed or snoozed, or was when it was last followed
	isLeftToBot
	hasChangedTeam
	wasPassedOn // it has changed to another team, and is not closed
	withPerson
	withAgent
	withLeaver // that agent is suspended or deleted
	withOutsider
	withTeam
	hasColleague // another assignee is an agent

	closedHere
	staysClosedHere // neither the ticket's status nor its assignee has changed since
	assignedHere
	agrees
	awaitsOutsider // the conversation is not routed because someone who is no agent had the ticket
	chosenHere     // a person's choice is not written yet
	isMisrouted    // routing did not know yet that its agent cannot have the ticket
	awaitsCustomer // its sync had failed before routing checked accounts; the customer's next message routes it

	wasReassigned  // at the help desk, since the last sync
	wasNeverSynced // with the agent who has it, as in compare mode, or before they became an agent
	repliedUnseen  // its agent had replied when it was escalated, as during an outage
	wasUnassigned  // the help desk has removed the assignee, and Rondo has decided nothing since
	bySystem       // no person made the ticket's latest change; see Zammad's assignment timeout
	agentIsGone    // that assignee is away or cannot have it
	wasHandedBack  // already, since the customer last wrote
	mayHandBack    // the cluster has feature.TicketAccounts
)

// An assigneeRule applies if all facts of when hold, and none of unless.
type assigneeRule struct {
	name         string
	when, unless ticketFacts
	action       assigneeAction
}

// assigneeRules is in order: the first that applies decides.
var assigneeRules = []assigneeRule{
	{"deleted", isDeleted, 0, leave},
	{"new", isNew, 0, leave},
	{"compare mode", isCompared, 0, confirm},
	{"outside the mapping", isExcluded, 0, leave},
	{"with the bot", isLeftToBot, 0, leave},

	{"unassigned while closed or snoozed", mayHandBack | wasUnassigned | isResting, withTeam | wasPassedOn, handBack},
	{"closed by someone else", isClosed | withPerson, closedHere | agrees | withLeaver, adopt},
	{"closed", isClosed, 0, leave},
	{"closed in Rondo before the write", staysClosedHere | assignedHere, agrees | withOutsider, write},
	{"closed in Rondo", staysClosedHere, agrees, leave},

	{"given up by an outsider", awaitsOutsider, withPerson | staysClosedHere, requeue},
	{"passed to the team's group", wasUnassigned | withTeam, 0, requeue},
	{"lost in a change of team", wasUnassigned | hasChangedTeam, 0, hold},
	{"unassigned by the system", wasUnassigned | bySystem, 0, requeue},
	{"lost again", wasUnassigned | wasHandedBack, 0, hold},
	{"lost by an agent who is gone", mayHandBack | wasUnassigned | agentIsGone, 0, handBack},
	{"unassigned by a person", wasUnassigned, 0, hold},

	{"in sync", agrees, 0, confirm},
	{"a leaver's colleague takes over", withLeaver | hasColleague, chosenHere, passToColleague},
	{"passed to someone else", withPerson | wasReassigned, 0, adopt},
	{"reopened with someone else", withPerson | closedHere, withLeaver, adopt},
	{"routed to an agent who cannot have it", isMisrouted, withOutsider | awaitsCustomer, requeue},
	{"found with a person", wasNeverSynced, withLeaver | chosenHere, adopt},
	{"escalated after a reply", withAgent | repliedUnseen, withLeaver | chosenHere, adopt},
	{"decided in Rondo", 0, 0, write},
}

func findRule(known ticketFacts) assigneeRule {
	applies := func(r assigneeRule) bool { return known&r.when == r.when && known&r.unless == 0 }
	return assigneeRules[slices.IndexFunc(assigneeRules, applies)]
}

func (f ticketFacts) has(fact ticketFacts) bool { return f&fact != 0 }

func (f *ticketFacts) addIf(holds bool, fact ticketFacts) {
	if holds {
		*f |= fact
	}
}

// addTicketFacts adds the ticket's status and team. findHolder has added who has it.
func (p *ticketPlan) addTicketFacts() {
	f := &p.facts
	rests := func(status string) bool { return status == store.TicketClosed || status == store.TicketSnoozed }
	showsFormerAssignee := f.has(withPerson) && p.row.Status == store.StatusPending // the handoff decides whether they keep it
	f.addIf(p.status == store.TicketClosed, isClosed)
	f.addIf(rests(p.status) || rests(p.link.Status), isResting)
	f.addIf(p.status == store.TicketPending && (p.status != p.link.Status || showsFormerAssignee), isLeftToBot)
	hasChanged, isPassedOn := ingest.CompareTeams(p.connector, &p.row, p.command.Attributes)
	f.addIf(hasChanged, hasChangedTeam)
	f.addIf(isPassedOn && !f.has(isClosed), wasPassedOn)
}

func (p *ticketPlan) addSyncFacts() {
	f, here := &p.facts, p.row.CurrentAssignee()
	isReassigned := p.assignee != p.sync.RemoteAssignee && cmp.Or(p.assignee, triedUnassign) != p.sync.UnconfirmedAssignee
	isUndecided := p.sync.Agent == here && (here != 0 || p.row.Assignment.State == store.StateHeld)
	isOwnWrite := p.assignee == p.sync.UnconfirmedAssignee
	isOtherAgent := p.agent.Handle != p.sync.Agent && !isOwnWrite || p.row.Assignment.State == store.StateExternal
	wasEscalated := p.row.Escalation != nil && len(p.row.Escalation.Completed) > 0
	f.addIf(isReassigned, wasReassigned)
	f.addIf(isReassigned && !f.has(withPerson) && isUndecided, wasUnassigned)
	f.addIf(f.has(withAgent) && isOtherAgent, wasNeverSynced)
	f.addIf(f.has(withOutsider) && !p.sync.IsExternal, wasNeverSynced)
	f.addIf(wasEscalated && p.hasNewReply() && !isOwnWrite, repliedUnseen)
	f.addIf(p.link.HandedBackMs != 0 && p.link.HandedBackMs >= p.row.Messages.InboundMs, wasHandedBack)
	f.addIf(p.desk.ChecksAccounts, mayHandBack)
}

// addConversationFacts must follow addSyncFacts.
func (p *ticketPlan) addConversationFacts() {
	f, at, here := &p.facts, p.row.Assignment, p.row.CurrentAssignee()
	f.addIf(p.row.Status == store.StatusClosed, closedHere)
	f.addIf(f.has(closedHere) && p.status == p.link.Status && !f.has(wasReassigned), staysClosedHere)
	switch {
	case f.has(withAgent):
		f.addIf(p.agent.Handle == here, agrees)
	case f.has(withOutsider) && p.isPolled:
		f.addIf(!f.has(wasReassigned) && at.State == store.StateExternal && p.sync.IsExternal, agrees)
	default: // elsewhere, an outsider's conversation is on hold
		f.addIf(here == 0 && !(f.has(withOutsider) && f.has(wasReassigned)), agrees)
	}
	wasLeftToOutsider := at.State == store.StateHeld && p.sync.Reason == NoMatchingAgent // as earlier releases did
	wasNeverRouted := p.row.Status == store.StatusPending && at.Assignee == 0
	isExternal := at.State == store.StateExternal || p.sync.IsExternal && f.has(closedHere)
	f.addIf(p.isPolled && (isExternal || wasLeftToOutsider || wasNeverRouted), awaitsOutsider)
	if here == 0 {
		return
	}
	assignee := *p.view.Agents.Find(here)
	account, hasAccount := p.desk.AccountOfAgent(assignee)
	isShown := p.desk.ShowsTicketTo(here, p.attributes)
	isUnwritable := !p.isPolled && p.sync.Reason == NoDeskAccount && here == p.sync.Agent
	judge := cmp.Or(p.row.Messages.DeskConnector, p.connector.Handle)
	isJudgedHere := p.row.Status != store.StatusPending && judge == p.connector.Handle
	cannotHaveTicket := !hasAccount && p.desk.SkipsAgent(here) || !isShown
	isAway := !p.view.AttendsRequests(&assignee, at.Team) || p.desk.LastKnownStatus(account.ID) == helpdesk.Away
	*f |= assignedHere
	f.addIf(here != p.sync.Agent && at.Individual || isUnwritable, chosenHere)
	f.addIf(isJudgedHere && !at.Individual && cannotHaveTicket, isMisrouted)
	f.addIf(p.hasFailedSinceUncheckedDecision(), awaitsCustomer)
	f.addIf(isAway || p.desk.SkipsAgent(here) || !isShown, agentIsGone)
}

// hasFailedSinceUncheckedDecision reports whether the assignee was chosen without regard to accounts, and could not be written.
func (p *ticketPlan) hasFailedSinceUncheckedDecision() bool {
	concernsFormerAssignee := p.sync.Reason == NoDeskAccount && p.sync.Agent != p.row.CurrentAssignee()
	if p.isPolled || p.sync.Reason == "" || concernsFormerAssignee {
		return false
	}
	decision, _ := p.view.Records.At(p.row.LastDecision) // one that has expired is old
	return !decision.Routing.DeskTicket
}
