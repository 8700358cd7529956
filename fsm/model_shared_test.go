package fsm

import (
	"cmp"
	"slices"
	"strings"
)

// The model of restrictions that have no cursor.

func (t *modelTeam) lacksCursor(c *modelConversation) bool {
	_, has := t.cursors[t.ringName(c)]
	return !has && c.restriction() != ""
}

// usesSharedRing reports whether all cursors are taken, and whether the turn goes by balance.
func (t *modelTeam) usesSharedRing(c *modelConversation) (shares, byBalance bool) {
	plain, n := t.ringOf(c.inbox.id, ""), 0
	for name := range t.cursors {
		if name != plain && strings.HasPrefix(name, plain) {
			n++
		}
	}
	return n >= 7, n >= 7 || t.rules.strategy == "weighted"
}

func (t *modelTeam) membersByLongestWait(c *modelConversation) []*modelMember {
	plain := t.ringOf(c.inbox.id, "")
	list := t.membersInTurnOrder(plain)
	if !slices.ContainsFunc(list, func(m *modelMember) bool { return t.skipReasonFor(c, m) == "" }) {
		if t.rules.per == "inbox" {
			return t.membersInTurnOrder(t.ringName(c))
		}
		return t.ring()
	}
	slices.SortStableFunc(list, func(a, b *modelMember) int { return cmp.Compare(a.lastTurn, b.lastTurn) })
	if _, byBalance := t.usesSharedRing(c); byBalance {
		slices.SortStableFunc(list, func(a, b *modelMember) int {
			return cmp.Compare(t.balances[plain][b.agent], t.balances[plain][a.agent])
		})
	}
	return list
}

// turnByWait takes a turn without a cursor, and reports whether it was in the shared ring.
func (d *model) turnByWait(t *modelTeam, c *modelConversation, next *modelMember, eligible []*modelMember) bool {
	plain, place := t.ringOf(c.inbox.id, ""), modelCursor{rank: next.rank, agent: next.agent}
	weights, total := map[*modelMember]int64{}, int64(0)
	for _, m := range eligible {
		switch {
		case t.rules.strategy == "weighted":
			weights[m], place.slot.of = int64(modelWeight(m.agent.id)), modelWeight(next.agent.id)
		case t.rules.strategy != "least_open" || d.load(m) == d.load(next):
			weights[m] = 1
		}
		total += weights[m]
	}
	shares, byBalance := t.usesSharedRing(c)
	if byBalance {
		const unit = 720720 << 20
		balances := map[*modelAgent]int64{}
		for _, m := range t.members {
			balances[m.agent] = t.balances[plain][m.agent] + unit*weights[m]/total
		}
		balances[next.agent] -= unit
		t.balances[plain] = balances
	}
	if !shares {
		t.cursors[t.ringName(c)] = place
	}
	return shares
}
