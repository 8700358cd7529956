package reports

import (
	"fmt"
	"math"
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/adminnotify"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// An unproved address may bounce, but its owner may also just never open a link. It is therefore no warning, and admins get one email.

// findUnprovedAddresses returns a problem if agents get work at unproved addresses. c may be nil.
func findUnprovedAddresses(c *rest.Request, v *store.State, by fsm.Caller) []listedProblem {
	notifier, exists := findMailNotifier(v)
	if !exists || !by.SeesConnector(v, notifier) {
		return nil
	}
	all := rest.ShareResult(c, "unproved addresses", maxUnannouncedWorkAge, func() []store.Agent { return listUnprovedWorkers(v) })
	agents := slices.DeleteFunc(slices.Clone(all), func(agent store.Agent) bool {
		return by.Hides(v, store.ResourceAgent, uint64(agent.Handle))
	})
	if len(agents) == 0 {
		return nil
	}
	for i := range agents {
		agents[i].Name = formatNameAndAddress(agents[i])
	}
	p := newProblem("address_unproved", problemSubject{Kind: "connector", ID: string(notifier.ID), Name: notifier.Name})
	p.nameAgents(agents)
	p.Fix.Command = "rondo agent set " + string(agents[0].ID) + " --email ADDRESS"
	return []listedProblem{p}
}

func formatNameAndAddress(agent store.Agent) string {
	return fmt.Sprintf("%s (%s)", agent.Name, agent.Email)
}

func findMailNotifier(v *store.State) (notifier store.Connector, exists bool) {
	for c := range v.Connectors.Active() {
		if c.Kind == store.SMTPKind {
			return c, true
		}
	}
	return notifier, false
}

// listUnprovedWorkers returns the agents who are emailed their work at an unproved address, and have had some.
func listUnprovedWorkers(v *store.State) (agents []store.Agent) {
	for agent := range v.Agents.AscendByID("") {
		channels := agent.ChannelsFor(store.NoticeAssigned) | v.DefaultChannelsFor(&agent, store.NoticeAssigned)
		isEmailed := channels&store.ChannelEmail != 0 && agent.Kind != store.Bot && !agent.Suspended
		if isEmailed && v.HasUnprovedAddress(&agent) && hasHadWork(v, agent.Handle) {
			agents = append(agents, agent)
		}
	}
	return agents
}

func hasHadWork(v *store.State, agent store.AgentHandle) bool {
	for row := range v.Notifications.Descend(agent, store.RecordID{Index: math.MaxUint64}) {
		if row.Kind == store.NoticeAssigned || row.Kind == store.NoticeOffered || row.Kind == store.NoticeWork {
			return true
		}
	}
	return v.Conversations.Load.Count(agent) > 0
}

var addressHintTexts = map[string]string{
	"en": "These agents get work by email, but have not opened any link that Rondo sent them: {items}. If an address is wrong, " +
		"nobody reads their customers' requests. Correct it with rondo agent set AGENT --email ADDRESS, which sends those requests " +
		"again, and repeat the invitation. If the addresses are right, do nothing: Rondo does not remind you.",
	"de": "Diese Agenten erhalten Arbeit per E-Mail, haben aber noch keinen Link von Rondo geöffnet: {items}. Ist eine Adresse falsch, " +
		"liest niemand die Anfragen ihrer Kunden. Korrigieren Sie sie mit rondo agent set AGENT --email ADDRESS, dann sendet Rondo die " +
		"Anfragen erneut, und wiederholen Sie die Einladung. Stimmen die Adressen, ist nichts zu tun: Rondo erinnert Sie nicht daran.",
}

// listAddressHints returns a hint for each unproved address, so that a new address is news.
func listAddressHints(v *store.State) (hints []adminnotify.Problem) {
	if _, exists := findMailNotifier(v); !exists {
		return nil
	}
	for _, agent := range listUnprovedWorkers(v) {
		hints = append(hints, adminnotify.Problem{
			Key:      adminnotify.Key{Incident: "address_unproved " + v.AddressProofOf(&agent), Code: "address_unproved"},
			Title:    "Check your agents' email addresses",
			Text:     addressHintTexts,
			Screen:   []string{"people"},
			HintItem: formatNameAndAddress(agent),
		})
	}
	return hints
}
