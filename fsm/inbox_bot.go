package fsm

import "github.com/rondohq/rondo/fsm/store"

// checkBot rejects a Bot that does not exist or is not of kind bot.
func (a InboxAssignment) checkBot(s *store.State, check *store.Checker) {
	agent, ok := s.Agents.ByID(a.Bot)
	switch {
	case a.Bot == "":
	case !ok:
		check.Add("/assignment/bot", "unknown_agent", "there is no agent %q; create it first", a.Bot)
	case agent.Kind != store.Bot:
		check.Add("/assignment/bot", "not_a_bot", "agent %q is of kind %s; specify an agent of kind bot", a.Bot, agent.Kind)
	}
}

func (a InboxAssignment) bot(s *store.State) store.AgentHandle {
	agent, _ := s.Agents.ByID(a.Bot)
	return agent.Handle
}

// inboxesUsingBot lists the inboxes that use the agent as their bot.
func inboxesUsingBot(s *store.State, agent store.AgentHandle) (list store.SentenceList) {
	for inbox := range s.Inboxes.FromID("") {
		if inbox.Rules.Bot == agent {
			list = append(list, store.Say("the bot of inbox %q", inbox.ID))
		}
	}
	return list
}
