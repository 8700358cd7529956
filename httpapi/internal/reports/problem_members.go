package reports

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/openid"
	"github.com/rondohq/rondo/httpapi/connectors/outbound"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// A member is unreachable if they have been given work that nothing lets them act on. Many agents rightly never sign
// in, because they work in another system, so the judgement rests on their actual assignments and not on their
// membership. Those are read from the agent's notification list. A way that has worked and now fails is a problem of
// its own, so it still counts. One that is off, or has never worked, does not.

const (
	maxCheckedNotifications = 20 // per agent, newest first
	maxNamedMembers         = 20 // in a problem's detail

	// recentMs is how long an unused token still counts as an application, and a lead that closed on assignment as work.
	recentMs = 7 * 24 * 3600 * 1000

	// maxUnannouncedWorkAge is how long open consoles share a search, which reads the recent conversations of every agent.
	maxUnannouncedWorkAge = 10 * time.Second
)

// A reachability holds the ways in which a cluster's agents can learn of their work.
type reachability struct {
	view         *store.State
	sso          *openid.Provider
	nowMs        int64
	detailed     store.NotificationChannels // of the notifiers that include customer details
	notified     store.NotificationChannels // of all notifiers
	deskInboxes  map[store.InboxHandle]bool
	webhooks     []store.Webhook
	applications []store.Token
	usesToken    map[store.AgentHandle]bool
}

// findUnreachableMembers returns a problem for each team with such members. c may be nil.
func findUnreachableMembers(c *rest.Request, a *rest.API, v *store.State, by fsm.Caller) (problems []listedProblem) {
	if !v.Settings.AccessControlOn {
		return nil
	}
	workByAgent := rest.ShareResult(c, "unannounced work", maxUnannouncedWorkAge, func() [][]store.Notification {
		return newReachability(v, a.Auth.SSO, rest.ClusterNowMs(a.Cluster, v)).listUnannouncedWorkByAgent()
	})
	isVisible := func(row store.Notification) bool {
		conversation, exists := v.Conversations.Get(row.Conversation)
		return exists && by.SeesConversation(v, conversation) && !by.HidesTeam(v, row.Team)
	}
	members := map[store.TeamHandle][]store.Agent{}
	sinceMs := map[store.TeamHandle]int64{}
	for _, rows := range workByAgent {
		agent, _ := v.Agents.Get(rows[0].Agent)
		if by.Hides(v, store.ResourceAgent, uint64(agent.Handle)) {
			continue
		}
		oldest := slices.IndexFunc(rows, isVisible)
		if oldest < 0 {
			continue
		}
		work := rows[oldest]
		members[work.Team] = append(members[work.Team], agent)
		if sinceMs[work.Team] == 0 || work.TimeMs < sinceMs[work.Team] {
			sinceMs[work.Team] = work.TimeMs
		}
	}
	for _, handle := range slices.Sorted(maps.Keys(members)) {
		team, _ := v.Teams.Get(handle)
		problems = append(problems, newMembersProblem(team, members[handle], sinceMs[handle]))
	}
	return problems
}

func newMembersProblem(team store.Team, members []store.Agent, sinceMs int64) listedProblem {
	p := newProblem("members_unreachable", problemSubject{Kind: "team", ID: string(team.ID), Name: team.Name})
	p.nameAgents(members)
	p.Since = render.FormatTimestamp(sinceMs)
	p.Fix.Command = "rondo agent invite " + string(members[0].ID)
	return p
}

func (p *listedProblem) nameAgents(agents []store.Agent) {
	var names []string
	for _, agent := range agents {
		p.Agents = append(p.Agents, agent.ID)
		names = append(names, agent.Name)
	}
	p.Detail += ": " + strings.Join(names[:min(len(names), maxNamedMembers)], ", ")
	if len(names) > maxNamedMembers {
		p.Detail += fmt.Sprintf(" and %d more", len(names)-maxNamedMembers)
	}
}

func newReachability(v *store.State, sso *openid.Provider, nowMs int64) *reachability {
	r := &reachability{
		view:        v,
		sso:         sso,
		nowMs:       nowMs,
		notified:    v.NotifierChannels(),
		deskInboxes: map[store.InboxHandle]bool{},
		webhooks:    slices.DeleteFunc(v.Webhooks.Active(), isOffOrUnproven),
		usesToken:   map[store.AgentHandle]bool{},
	}
	for connector := range v.Connectors.Active() {
		if connector.Setting(outbound.DetailsSetting) == outbound.DetailsOn {
			r.detailed |= store.ChannelOfNotifierKind(connector.Kind)
		}
		if connector.IsHelpDesk() && showsWork(v, connector) {
			r.deskInboxes[connector.Inbox] = true
			for _, inbox := range connector.MappedInboxes {
				r.deskInboxes[inbox] = true
			}
		}
	}
	for token := range v.Tokens.Active() {
		switch {
		case token.UsedMs == 0 || nowMs-token.UsedMs > recentMs || token.ExpiresMs != 0 && token.ExpiresMs <= nowMs:
		case token.Agent != 0:
			r.usesToken[token.Agent] = true
		case isApplication(v, token):
			r.applications = append(r.applications, token)
		}
	}
	return r
}

func isOffOrUnproven(w store.Webhook) bool {
	return w.DisabledReason == store.DisabledManually || w.DeliveredMs == 0
}

// showsWork reports whether a help desk has ever responded to its sync. One without sync assigns by itself.
func showsWork(v *store.State, connector store.Connector) bool {
	desk, _ := v.HelpDesks.Get(connector.Handle)
	return connector.AssignmentSyncMode() == "" || desk.AgentsFetchedMs != 0
}

// isApplication reports whether a token is meant for a program that reads assignments. Every cluster has a plain admin
// token, and an auditor's only copies the history.
func isApplication(v *store.State, token store.Token) bool {
	if len(token.Permissions) == 0 && !token.ActsFor && (token.Role == store.RoleAdmin || token.Role == store.RoleAuditor) {
		return false
	}
	program := fsm.NewCaller(v, "", &token)
	isGranted := func(permission fsm.Permission) bool { return program.CheckPermission(permission) == nil }
	return slices.ContainsFunc([]fsm.Permission{"events.read", "conversations.read", "decisions.read", "notifications.read"}, isGranted)
}

// reachesInPerson reports whether an agent has signed in and still can, or gets notifications that they can act on.
func (r *reachability) reachesInPerson(agent store.Agent) bool {
	credential, _ := r.view.Credentials.Get(agent.Handle)
	hasPassword := credential.Password != "" && !r.sso.RejectsPasswordOf(r.view, agent)
	if hasPassword || credential.Identity != (store.Identity{}) || r.usesToken[agent.Handle] {
		return true
	}
	useful := r.detailed
	if r.sso != nil { // a link is enough, because the agent needs no invitation
		useful = r.notified
	}
	channels := agent.ChannelsFor(store.NoticeAssigned) | r.view.DefaultChannelsFor(&agent, store.NoticeAssigned)
	return agent.Email != "" && channels&useful != 0
}

// A workSource groups the assignments that reach other systems alike.
type workSource struct {
	inbox  store.InboxHandle
	team   store.TeamHandle
	isLead bool
}

// listUnannouncedWorkByAgent returns a list for each unreachable agent, in the order of their ids.
func (r *reachability) listUnannouncedWorkByAgent() (lists [][]store.Notification) {
	for agent := range r.view.Agents.AscendByID("") {
		if agent.Kind == store.Bot || agent.Suspended || r.reachesInPerson(agent) {
			continue
		}
		if work := r.listUnannouncedWork(agent.Handle); len(work) > 0 {
			lists = append(lists, work)
		}
	}
	return lists
}

// listUnannouncedWork returns an agent's recent assignments that no other system has taken, oldest first. It returns
// nothing if the agent evidently gets their work in a way that Rondo does not know of.
func (r *reachability) listUnannouncedWork(agent store.AgentHandle) (work []store.Notification) {
	checked := 0
	isElsewhere := map[workSource]bool{} // reading a record is slow, so the newest of each source stands for the others
	for row := range r.view.Notifications.Descend(agent, store.RecordID{Index: math.MaxUint64}) {
		checked++
		if checked > maxCheckedNotifications {
			break
		}
		if row.Kind != store.NoticeAssigned && row.Kind != store.NoticeOffered {
			continue
		}
		c, exists := r.view.Conversations.Get(row.Conversation)
		if !exists {
			continue
		}
		source := workSource{inbox: c.Inbox, team: row.Team, isLead: c.Lead}
		if _, isKnown := isElsewhere[source]; !isKnown {
			isElsewhere[source] = r.isInAnotherSystem(&c, row)
		}
		if isElsewhere[source] {
			continue
		}
		if r.wasWorked(&c, row) {
			return nil
		}
		if r.isOutstanding(&c, row) {
			work = append(work, row)
		}
	}
	slices.Reverse(work)
	return work
}

// wasWorked reports whether a conversation was answered, or closed by a program, while it was the agent's.
func (r *reachability) wasWorked(c *store.Conversation, row store.Notification) bool {
	switch {
	case c.Assignment.Assignee != row.Agent || c.ClosesOnAssignment():
		return false
	case c.Messages.FirstReplyMs >= row.TimeMs && !c.Messages.OnlyBotWrote:
		return true
	case c.Status != store.StatusClosed:
		return false
	}
	latest, _ := r.view.Records.At(c.Latest)
	return isFromToken(&latest)
}

func isFromToken(rec *store.Record) bool { return strings.HasPrefix(rec.Via, store.ViaOfToken("")) }

func (r *reachability) isOutstanding(c *store.Conversation, row store.Notification) bool {
	if row.Kind == store.NoticeOffered {
		return c.Status != store.StatusClosed && c.Assignment.Assignee == 0
	}
	isRecentLead := c.ClosesOnAssignment() && r.nowMs-row.TimeMs < recentMs
	return c.Assignment.Assignee == row.Agent && (c.Status != store.StatusClosed || isRecentLead)
}

// isInAnotherSystem reports whether a help desk, an application or a webhook has the assignment.
func (r *reachability) isInAnotherSystem(c *store.Conversation, row store.Notification) bool {
	coversWork := func(token store.Token) bool { return token.Covers(r.view.AccessInboxOf(c), row.Team) }
	if r.deskInboxes[c.Inbox] && !c.Lead || slices.ContainsFunc(r.applications, coversWork) {
		return true
	}
	rec, isRetained := r.view.Records.ByID(row.Record)
	if !isRetained || slices.ContainsFunc(r.webhooks, func(w store.Webhook) bool { return w.Matches(&rec) }) {
		return true
	}
	// A program that asks for an assignment gets it in the response. One that passes on a message or a form may not read that.
	opening, _ := r.view.Records.At(c.Opening)
	command := fsm.Kind(opening.Command).Name()
	return isFromToken(&opening) && (command == "conversation.open" || command == "contact.assign")
}
