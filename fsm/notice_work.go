package fsm

// MaxToldOfWork limits the agents notified of a new conversation to claim.
const MaxToldOfWork = 100

// work notifies agents of a conversation that has arrived for manual assignment. The recipients
// are the team's members or, without a team, the agents that the inbox lists, if the inbox
// allows them to take it. If there is no team and the inbox lists no one, no one is notified.
func (n *notices) work(about *Conversation) {
	at, d := about.Assignment, n.rec.Decision
	came := d != nil && at.State == StateManual && at.For == 0 && (at.Cause == CauseMode || at.Cause == CauseTransferred || at.Cause == CauseNoRule)
	if n.state.Semantics < 3 || !came || about.Status != StatusOpen || closesOnAssignment(about) {
		return
	}
	inbox, _ := n.state.Inboxes.Get(about.Inbox)
	told := 0
	tell := func(agent AgentHandle) (more bool) {
		if inboxAllows(n.state, inbox, agent) {
			n.add(agent, NoticeWork)
			told++
		}
		return told < MaxToldOfWork
	}
	if at.Team != 0 {
		for m := range n.state.Members.From(memberKey{team: at.Team}) {
			if m.Team != at.Team || !tell(m.Agent) {
				return
			}
		}
		return
	}
	list := inbox.People.Members
	if len(list) == 0 {
		list = inbox.People.Access
	}
	for _, agent := range expand(n.state, list) {
		if !tell(agent.Handle) {
			return
		}
	}
}
