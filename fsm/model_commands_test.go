package fsm

import (
	"fmt"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// The commands of the reference model. Each returns the outcome that a client would get: "created", "ok", or
// the reason for a rejection.

const (
	outcomeCreated = "created"
	outcomeOK      = "ok"
)

func (d *model) putAgent(id, name string, languages, skills []string) string {
	a := d.agent(id)
	if a == nil {
		d.agents = append(d.agents, &modelAgent{id, name, "unavailable", len(d.agents) + 1, languages, skills})
		return outcomeCreated
	}
	if a.name == name && slices.Equal(a.languages, languages) && slices.Equal(a.skills, skills) {
		return outcomeOK
	}
	a.name, a.languages, a.skills = name, languages, skills
	var able []*modelTeam
	for _, t := range d.teams {
		switch m := t.member(a); {
		case m == nil:
		case m.draining && !d.hasQueuedFor(t, m):
			m.draining, m.allowance, m.refillMs = false, 0, 0
		case t.skipReason(m) == "":
			able = append(able, t)
		}
	}
	for _, t := range able {
		d.serveQueue(t, "agent.changed")
	}
	d.serveOwners("agent.changed")
	return outcomeOK
}

func (d *model) putPresence(id, status string) string {
	a := d.agent(id)
	switch {
	case a == nil:
		return string(store.NotFound)
	case a.status == status:
		return outcomeOK
	}
	was := a.status
	var back []*modelTeam
	for _, t := range d.teams {
		m := t.member(a)
		if m == nil {
			continue
		}
		before := t.skipReason(m)
		a.status = status
		d.updateEligibility(t, m, t.accepts(was))
		if before != "" && t.skipReason(m) == "" {
			back = append(back, t)
		}
		a.status = was
	}
	a.status = status
	for _, t := range back {
		d.serveQueue(t, "agent.presence_changed")
	}
	d.serveOwners("agent.presence_changed")
	return outcomeOK
}

func (d *model) putMember(team, agent string) string {
	t, a := d.team(team), d.agent(agent)
	switch {
	case t == nil, a == nil:
		return string(store.NotFound)
	case t.member(a) != nil:
		return outcomeOK
	}
	m := d.newMember(t, a)
	for _, other := range t.members {
		m.position = max(m.position, other.position+1)
	}
	m.rank = d.rankOf(t, m)
	t.members = append(t.members, m)
	d.updateEligibility(t, m, false)
	if t.skipReason(m) == "" {
		d.serveQueue(t, "team.changed")
	}
	d.serveOwners("team.changed")
	return outcomeCreated
}

func (d *model) rankOf(t *modelTeam, m *modelMember) string {
	switch t.rules.order {
	case "list":
		return fmt.Sprintf("%06d", m.position)
	case "least_recently_assigned":
		return d.lastRank()
	default:
		return sortText(m.agent.name)
	}
}

// sortText stands in for the collation key, which the proposing node computes.
func sortText(name string) string { return strings.ToLower(name) }

func (d *model) deleteMember(team, agent string) string {
	t, a := d.team(team), d.agent(agent)
	if t == nil || a == nil || t.member(a) == nil {
		return string(store.NotFound)
	}
	d.removeMembers(t, func(m *modelMember) bool { return m.agent == a })
	return outcomeOK
}

func (d *model) putTeam(id, name string, members []string, rules modelSettings) string {
	for _, m := range members {
		if d.agent(m) == nil {
			return string(store.UnknownReference)
		}
	}
	for _, s := range rules.fallback {
		if s.to == "agent" && d.agent(s.agent) == nil || s.to == "team" && s.team != id && d.team(s.team) == nil {
			return string(store.UnknownReference)
		}
	}
	for _, s := range rules.fallback {
		if s.to == "team" && (s.team == id || d.fallbackLeadsTo(s.team, id)) {
			return string(store.FallbackCycle)
		}
	}
	word := outcomeOK
	t := d.team(id)
	if t == nil {
		t = &modelTeam{id: id, cursors: map[string]modelCursor{}, balances: map[string]map[*modelAgent]int64{}}
		d.teams = append(d.teams, t)
		word = outcomeCreated
	}
	before := t.describe()
	accepted := map[*modelMember]bool{} // under the old rules
	for _, m := range t.members {
		accepted[m] = t.accepts(m.agent.status)
	}
	rerank := rules.order == "list" || rules.order != t.rules.order
	order := t.rules.order
	var old []modelMember // with their old ranks
	for _, m := range t.ring() {
		old = append(old, *m)
	}
	around := t.membersInTurnOrder(wholeRing)
	keepsRules := fmt.Sprint(t.rules) == fmt.Sprint(rules)
	t.name, t.rules = name, rules
	d.setMembers(t, members, rerank, around)
	unmoved := func(a modelMember, b *modelMember) bool { return a.agent == b.agent && a.rank == b.rank }
	if rerank && (order != rules.order || !slices.EqualFunc(old, t.ring(), unmoved)) {
		t.remapCursors(old, order)
		if order != rules.order || !slices.Equal(t.remainingInOldOrder(old), t.remainingInNewOrder(old)) {
			t.sortings++
		}
	}
	if t.describe() == before && word == outcomeOK {
		return word
	}
	if !t.hasDrainLimit() {
		t.endDraining()
	}
	for _, m := range t.ring() {
		d.updateEligibility(t, m, accepted[m])
	}
	joins := func(m *modelMember) bool { _, stays := accepted[m]; return !stays }
	mayUnblock := !keepsRules || slices.ContainsFunc(t.members, joins)
	if t.episode != nil && (mayUnblock || !t.episode.unserved) { // otherwise the end of the entry resumes the queue
		d.serveQueue(t, "team.changed")
	}
	d.serveOwners("team.changed")
	d.runDueFallbacks(t, "team.changed")
	return word
}

// fallbackLeadsTo reports whether the fallback chain of team from can reach team to.
func (d *model) fallbackLeadsTo(from, to string) bool {
	for _, s := range d.team(from).rules.fallback {
		if s.to == "team" && (s.team == to || d.fallbackLeadsTo(s.team, to)) {
			return true
		}
	}
	return false
}

// describe renders everything that a PUT of the team can change.
func (t *modelTeam) describe() string {
	s := fmt.Sprintf("%s %+v", t.name, t.rules)
	for _, m := range t.ring() {
		s += fmt.Sprintf(" %s %s %d", m.agent.id, m.rank, m.position)
	}
	return s
}

// setMembers replaces the members with ids. around is the old ring, starting at its next turn. Its first
// member counts as having waited longest.
func (d *model) setMembers(t *modelTeam, ids []string, rerank bool, around []*modelMember) {
	d.removeMembers(t, func(m *modelMember) bool { return !slices.Contains(ids, m.agent.id) })
	if rerank && t.rules.order == "least_recently_assigned" {
		for _, m := range around {
			m.rank = d.lastRank()
		}
	}
	var list []*modelMember
	for i, id := range ids {
		m := t.member(d.agent(id))
		isNew := m == nil
		if isNew {
			m = d.newMember(t, d.agent(id))
		}
		m.position = i
		if isNew || rerank && t.rules.order != "least_recently_assigned" {
			m.rank = d.rankOf(t, m)
		}
		list = append(list, m)
	}
	t.members = list
}

// remainingInOldOrder and remainingInNewOrder return the members of an old ring who are still in the team, in
// the old and in the current order.
func (t *modelTeam) remainingInOldOrder(old []modelMember) (list []*modelAgent) {
	for _, m := range old {
		if t.member(m.agent) != nil {
			list = append(list, m.agent)
		}
	}
	return list
}

func (t *modelTeam) remainingInNewOrder(old []modelMember) (list []*modelAgent) {
	for _, m := range t.ring() {
		if slices.Contains(t.remainingInOldOrder(old), m.agent) {
			list = append(list, m.agent)
		}
	}
	return list
}

// remapCursors moves the cursors of a re-sorted ring. Each moves to the nearest remaining member at or before
// its old position, wrapping around.
func (t *modelTeam) remapCursors(old []modelMember, order string) {
	for name, cursor := range t.cursors {
		if cursor.agent == nil {
			continue
		}
		var upTo, behind []modelMember
		ring, circle := old, order == "least_recently_assigned" && name != wholeRing
		if circle {
			ring = slices.Clone(old)
			slices.SortFunc(ring, func(a, b modelMember) int { return a.agent.creationOrder - b.agent.creationOrder })
		}
		for _, m := range ring {
			if circle && m.agent.creationOrder <= cursor.agent.creationOrder || !circle && (m.rank < cursor.rank || m.rank == cursor.rank && m.agent.creationOrder <= cursor.agent.creationOrder) {
				upTo = append(upTo, m)
			} else {
				behind = append(behind, m)
			}
		}
		t.cursors[name] = modelCursor{}
		for _, m := range append(behind, upTo...) {
			if stays := t.member(m.agent); stays != nil {
				t.cursors[name] = modelCursor{rank: stays.rank, agent: stays.agent}
			}
		}
	}
}

func (d *model) putInbox(id, mode, team string) string {
	t := d.team(team)
	if team != "" && t == nil {
		return string(store.UnknownReference)
	}
	if i := d.inbox(id); i != nil {
		isChanged := i.mode != mode || i.team != t
		i.mode, i.team = mode, t
		for _, other := range d.teams {
			if isChanged && other.episode != nil && other.episode.unserved { // the inbox's conversations can wait in any team
				d.serveQueue(other, "inbox.changed")
			}
		}
		return outcomeOK
	}
	d.inboxes = append(d.inboxes, &modelInbox{id, mode, t})
	return outcomeCreated
}

func (d *model) putContact(id, address, owner string) string {
	writes := find(d.contacts, func(c *modelContact) bool { return c.address == address })
	if writes != nil && writes.id != id {
		return string(store.AddressTaken)
	}
	if owner != "" && d.agent(owner) == nil {
		return string(store.UnknownReference)
	}
	if c := find(d.contacts, func(c *modelContact) bool { return c.id == id }); c != nil {
		before := c.owner
		c.address, c.owner = address, d.agent(owner)
		d.cascadeOwnerChange(c, before)
		return outcomeOK
	}
	d.contacts = append(d.contacts, &modelContact{id, address, d.agent(owner)})
	return outcomeCreated
}

func (d *model) open(id, inbox, contact, direction, language, skill string, tags []string) string {
	i, p := d.inbox(inbox), find(d.contacts, func(c *modelContact) bool { return c.id == contact })
	if i == nil || p == nil {
		return string(store.UnknownReference)
	}
	if c := d.conversation(id); c != nil {
		if c.inbox == i && c.contact == p && c.direction == direction && c.language == language && c.skill == skill {
			return outcomeOK
		}
		return string(store.IDTaken)
	}
	c := &modelConversation{id: id, inbox: i, contact: p, direction: direction, language: language, skill: skill, tags: tags}
	c.writtenMs = d.nowMs
	d.conversations = append(d.conversations, c)
	if direction == "outbound" {
		c.team = i.team
		d.setAssignment(c, "outbound", nil, modelDecision{kind: "waiting", trigger: "conversation.opened", cause: "outbound"})
		return outcomeCreated
	}
	d.route(c, "conversation.opened")
	return outcomeCreated
}

// isOwnerAvailable accepts a nil team and a nil owner.
func (t *modelTeam) isOwnerAvailable(owner *modelAgent) bool {
	if owner != nil && t != nil && t.member(owner) != nil {
		return t.accepts(owner.status)
	}
	return owner != nil && owner.status == "available"
}

// route assigns c to the contact's owner if available, and otherwise by the inbox's mode.
func (d *model) route(c *modelConversation, event string) {
	owner, t := c.contact.owner, c.inbox.team
	if owner != nil && !owner.canServe(c) {
		owner = nil
	}
	if t.isOwnerAvailable(owner) {
		c.team = t
		d.setAssignment(c, "assigned", owner, modelDecision{kind: "owner", trigger: event})
		return
	}
	d.routeByMode(c, event)
	if owner != nil && !c.team.isAtWork(owner) {
		c.skippedOwner = owner
	}
}

// canServe reports whether an owner has the language and the skill that c requires.
func (a *modelAgent) canServe(c *modelConversation) bool {
	return (c.language == "" || slices.Contains(a.languages, c.language)) && (c.skill == "" || slices.Contains(a.skills, c.skill))
}

// isAtWork accepts a nil team.
func (t *modelTeam) isAtWork(a *modelAgent) bool {
	return a.status == "available" || t != nil && a.status != "in_break" && t.accepts(a.status)
}

// returnToOwner handles a message in the open conversation c. It ends a stand-in's work after seven quiet days, or after a
// quiet hour if the stand-in is absent.
func (d *model) returnToOwner(c *modelConversation) {
	const hour = 60 * 60 * 1000
	owner, quietMs := c.skippedOwner, d.nowMs-c.writtenMs
	if owner == nil || owner != c.contact.owner || c.assignee == nil || c.assignee == owner {
		return
	}
	isDialogueOver := quietMs >= 7*24*hour || quietMs >= hour && !c.team.isAtWork(c.assignee)
	if isDialogueOver && owner.status == "available" && owner.canServe(c) {
		c.team = c.inbox.team
		d.setAssignment(c, "assigned", owner, modelDecision{kind: "owner", trigger: "message.received"})
	}
}

func (d *model) routeByMode(c *modelConversation, event string) {
	if c.inbox.mode == "rotation" {
		d.routeToTeam(c, c.inbox.team, event)
		return
	}
	c.team = c.inbox.team
	d.setAssignment(c, "manual", nil, modelDecision{kind: "waiting", trigger: event, cause: "mode"})
}

func (d *model) receiveMessage(inbox, address, mintedContact, mintedID string) string {
	i := d.inbox(inbox)
	if i == nil {
		return string(store.NotFound)
	}
	p := find(d.contacts, func(c *modelContact) bool { return c.address == address })
	if p == nil {
		p = &modelContact{mintedContact, address, nil}
		d.contacts = append(d.contacts, p)
	}
	var latest *modelConversation
	for _, c := range d.conversations {
		if c.contact == p && c.inbox == i && (latest == nil || latest.closed || !c.closed) {
			latest = c // the newest that is not closed, or the newest
		}
	}
	const week = 7 * 24 * 60 * 60 * 1000
	switch {
	case latest != nil && !latest.closed:
		if latest.state == "outbound" {
			d.route(latest, "message.received")
		} else {
			d.returnToOwner(latest)
		}
		latest.writtenMs = d.nowMs
		return outcomeOK
	case latest != nil && d.nowMs-latest.closedMs <= week:
		d.reopenClosed(latest, nil)
		latest.writtenMs = d.nowMs
		return outcomeOK
	default:
		c := &modelConversation{id: mintedID, inbox: i, contact: p, direction: "inbound", writtenMs: d.nowMs}
		d.conversations = append(d.conversations, c)
		d.route(c, "conversation.opened")
		return outcomeCreated
	}
}

// reopenClosed reopens a closed conversation. The assignee keeps it if still eligible.
func (d *model) reopenClosed(c *modelConversation, by *modelAgent) {
	c.closed, c.closedMs = false, 0
	keeps := false
	switch {
	case c.assignee == nil:
	case c.team == nil:
		keeps = c.assignee.status == "available"
	default:
		keeps = c.team.member(c.assignee) != nil && c.team.accepts(c.assignee.status)
	}
	if keeps {
		defer c.keepIndividual(c.individual)
		d.setAssignment(c, "assigned", c.assignee, modelDecision{kind: "last_assignee", trigger: "conversation.reopened"})
		return
	}
	if by != nil { // the agent who reopens it takes it
		d.setAssignment(c, "assigned", by, modelDecision{kind: "claim", trigger: "conversation.reopened"})
		c.individual = true
		return
	}
	d.route(c, "conversation.reopened")
}

func (d *model) reopen(id, by string) string {
	switch c := d.conversation(id); {
	case c == nil:
		return string(store.NotFound)
	case !c.closed:
		return string(store.AlreadyOpen)
	default:
		d.reopenClosed(c, d.agent(by))
		return outcomeOK
	}
}

func (d *model) closeConversation(id string) string {
	c := d.conversation(id)
	switch {
	case c == nil:
		return string(store.NotFound)
	case c.closed:
		return string(store.AlreadyClosed)
	}
	had := c.state == "assigned"
	d.removeFromQueue(c)
	c.closed, c.closedMs, c.takenFrom = true, d.nowMs, nil
	if !had {
		c.state, c.assignee, c.individual = "", nil, false
	}
	return outcomeOK
}

func (d *model) assign(id, agent string, expected *string) string {
	c, a := d.conversation(id), d.agent(agent)
	switch {
	case c == nil:
		return string(store.NotFound)
	case c.closed:
		return string(store.ConversationClosed)
	case a == nil:
		return string(store.UnknownReference)
	case expected != nil && *expected != nameOfAgent(c.assignee):
		return string(store.AssigneeChanged)
	case c.state == "assigned" && c.assignee == a:
		return outcomeOK
	}
	d.removeFromQueue(c)
	d.setAssignment(c, "assigned", a, modelDecision{kind: "manual", trigger: "conversation.assigned"})
	c.individual = true
	return outcomeOK
}

func (d *model) claim(id, agent string) string {
	c, a := d.conversation(id), d.agent(agent)
	switch {
	case c == nil:
		return string(store.NotFound)
	case c.closed:
		return string(store.ConversationClosed)
	case a == nil:
		return string(store.UnknownReference)
	case c.state == "assigned" && c.assignee == a:
		return outcomeOK
	case c.state == "assigned":
		return string(store.AlreadyAssigned)
	}
	d.removeFromQueue(c)
	d.setAssignment(c, "assigned", a, modelDecision{kind: "claim", trigger: "conversation.assigned"})
	c.individual = true
	return outcomeOK
}

func (d *model) unassign(id string) string {
	c := d.conversation(id)
	switch {
	case c == nil:
		return string(store.NotFound)
	case c.closed:
		return string(store.ConversationClosed)
	case c.state == "held":
		return outcomeOK
	}
	d.removeFromQueue(c)
	d.setAssignment(c, "held", nil, modelDecision{kind: "unassign", trigger: "conversation.unassigned", cause: "unassigned"})
	c.individual = true
	return outcomeOK
}

func (d *model) resort(id string) string {
	t := d.team(id)
	if t == nil {
		return string(store.NotFound)
	}
	if t.rules.order != "name" {
		return outcomeOK
	}
	var old []modelMember
	for _, m := range t.ring() {
		old = append(old, *m)
	}
	stale := false
	for _, m := range t.members {
		stale = stale || m.rank != sortText(m.agent.name)
		m.rank = sortText(m.agent.name)
	}
	if stale {
		t.remapCursors(old, "name")
		t.sortings++
	}
	return outcomeOK
}

func (d *model) putTag(id, tag string) string {
	c := d.conversation(id)
	switch {
	case c == nil:
		return string(store.NotFound)
	case slices.Contains(c.tags, tag):
		return outcomeOK
	}
	c.tags = append(slices.Clone(c.tags), tag)
	if c.state == "waiting" && c.isExcludedFrom(c.team) {
		d.removeFromQueue(c)
		d.setAssignment(c, "manual", nil, modelDecision{kind: "waiting", trigger: "conversation.tagged", cause: "excluded"})
	}
	return outcomeCreated
}

func (d *model) deleteTag(id, tag string) string {
	c := d.conversation(id)
	if c == nil || !slices.Contains(c.tags, tag) {
		return string(store.NotFound)
	}
	c.tags = slices.DeleteFunc(slices.Clone(c.tags), func(other string) bool { return other == tag })
	if c.state == "manual" && c.cause == "excluded" && !c.isExcludedFrom(c.team) {
		d.routeWithinTeam(c, "conversation.untagged")
	}
	return outcomeOK
}

// A modelRefundableTurn holds what a refund needs to know about a turn.
type modelRefundableTurn struct {
	id, team, agent    string
	inbox, restriction string
	ms                 int64
	turn               bool
}

func (d *model) refund(p modelRefundableTurn) string {
	t := d.team(p.team)
	done := false
	for _, team := range d.teams {
		for _, c := range team.credits {
			done = done || c.decision == p.id
		}
	}
	switch {
	case !p.turn:
		return string(store.NoTurn)
	case done:
		return string(store.AlreadyRefunded)
	case d.nowMs-p.ms >= 30*24*3600*1000:
		return string(store.RefundTooLate)
	case t.member(d.agent(p.agent)) == nil:
		return string(store.NotAMember)
	}
	t.addCredit(&modelCredit{member: t.member(d.agent(p.agent)), seq: d.seq, expiresMs: d.nowMs + 30*24*3600*1000, decision: p.id, ring: t.ringOf(p.inbox, p.restriction)})
	return outcomeOK
}
