package verify

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/command/preset"
	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/query/report"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

var (
	firstGame = flag.Uint64("game", tier.Seed(), "the first seed of TestGreedyAgent")
	games     = flag.Uint64("games", 2000, "how many seeds TestGreedyAgent runs")
	gameLevel = flag.Uint("game-level", store.MaxFeatureLevel, "the feature level at which TestGreedyAgent plays")
)

// pinnedGames reach cases that the first 200 games miss, mostly planted bugs.
var pinnedGames = []uint64{
	370, 766, // peer withdraws an offer
	639, 871, // passed conversation counts each time
	868573422, // a colleague gets the turns that the agent takes from another
	349844253, // likewise, and the agent is a quarter of a turn above an even share
}

// gameSeeds returns the range given by -game and -games, plus pinnedGames if it starts at 0.
func gameSeeds() (list []uint64) {
	for i := range *games {
		list = append(list, *firstGame+i)
	}
	for _, seed := range pinnedGames {
		if *firstGame == 0 && seed >= *games {
			list = append(list, seed)
		}
	}
	return list
}

const greedy store.AgentID = "ben"

const (
	gameLeads = 32

	// greedyBound is the manual's bound on the turns that an agent can get beyond a colleague's, per unit of weight.
	greedyBound = 2
)

var colleagues = []store.AgentID{"ana", "cho", "dee"}

// A greedyScenario is a team in which one agent repeats a random tactic while leads arrive. The colleagues are
// always available, accept every offer, in some games only after the agent's moves, and do nothing else.
type greedyScenario struct {
	*testCluster
	*rand.Rand
	team             fsm.PutTeam
	inbox            fsm.PutInbox
	debits           uint32
	slow, restricted bool
	leads            []store.ConversationID
	tactic           [][]greedyMove // what the agent does before each lead, repeated
}

func newGreedyScenario(t testing.TB, seed uint64, presets []preset.Preset) *greedyScenario {
	g := &greedyScenario{testCluster: newTestCluster(t, uint32(*gameLevel)), Rand: rand.New(rand.NewPCG(seed, 1))}
	manager := putAgent("boss")
	manager.Role = "admin"
	g.mustApply(manager, fsm.PutTeam{ID: "other", Name: "Other"})
	for _, id := range append([]store.AgentID{greedy}, colleagues...) {
		g.mustApply(putAgent(id), fsm.PutPresence{Agent: id, Status: "available"})
	}
	g.mustApply(fsm.PutGroup{ID: "g", Name: "G", Members: []fsm.ListedAgent{{Agent: "cho"}, {Agent: "dee"}}})
	g.team = fsm.PutTeam{ID: "t", Name: "T", Rotation: &store.RotationSettings{}}
	g.inbox = fsm.PutInbox{ID: "i", Name: "I", Assignment: fsm.InboxAssignment{Mode: "rotation", Team: "t"}}
	var rules []fsm.Command
	if n := int(seed/4) % (len(presets) + 1); n < len(presets) {
		rules = g.usePreset(presets[n])
	} else {
		g.team.Rotation.Order = store.OrderNames[g.IntN(len(store.OrderNames))]
	}
	g.team.Rotation.Strategy = store.StrategyNames[seed%4]
	g.randomizeSettings(rules == nil) // a rule may choose a strategy that ignores weights
	g.mustApply(append([]fsm.Command{g.team, g.inbox}, rules...)...)
	if g.oneIn(5) && !usesLeastOpen(g) { // least_open compensates for a debit
		g.debits = 5
		g.mustApply(fsm.SkipTurn{Team: "t", Agent: greedy, Turns: &g.debits})
	}
	g.slow = g.oneIn(2)
	if g.restricted = g.oneIn(5); g.restricted {
		g.mustApply(fsm.PutAccessSettings{RestrictAgents: &g.restricted})
	}
	for range 1 + g.IntN(3) {
		var moves []greedyMove
		for range g.IntN(4) {
			moves = append(moves, greedyMoves[g.IntN(len(greedyMoves))])
		}
		g.tactic = append(g.tactic, moves)
	}
	return g
}

func (g *greedyScenario) oneIn(n int) bool { return g.IntN(n) == 0 }

// usePreset takes the team's and the inbox's settings from p, and returns the commands for its rules.
func (g *greedyScenario) usePreset(p preset.Preset) (rules []fsm.Command) {
	filled, err := p.Instantiate(preset.Arguments{Team: "t", Inboxes: []string{"i"}, Admin: "boss"})
	if err != nil {
		g.t.Fatal(err)
	}
	for _, resource := range filled.Resources {
		rule := fsm.PutRule{ID: store.RuleID(resource.ID)}
		into := map[*catalog.Resource]any{catalog.Team: &g.team, catalog.Inbox: &g.inbox, catalog.Rule: &rule}[resource.Kind]
		if err := json.Unmarshal(store.Must(json.Marshal(resource.Doc)), into); err != nil {
			g.t.Fatal(err)
		}
		if resource.Kind == catalog.Rule && !resource.UpdateOnly {
			rules = append(rules, rule, fsm.PublishRule{ID: rule.ID})
		}
	}
	if g.team.Rate != nil && g.team.Rate.Limit == 0 {
		g.team.Rate = nil
	}
	return rules
}

func (g *greedyScenario) randomizeSettings(weights bool) {
	if g.team.SelfJoin = true; g.team.Rotation.Strategy == "weighted" && g.team.Rotation.Order == "least_recently_assigned" {
		g.team.Rotation.Order = "list" // the two cannot be combined
	}
	g.team.Members = []fsm.TeamMember{{Agent: "ana"}, {Agent: greedy}, {Agent: "cho"}, {Agent: "dee"}}
	if g.oneIn(3) {
		g.team.Members = append(g.team.Members[:2], fsm.TeamMember{Group: "g"})
	}
	if g.team.Rotation.Strategy == "weighted" && weights && g.oneIn(2) {
		g.team.Members[0].Weight, g.team.Members[2].Weight = new(uint32(1+g.IntN(3))), new(uint32(1+g.IntN(3)))
	} else if g.oneIn(5) {
		g.team.Rotation.OfferSeconds = new(uint32(30))
	}
	if g.oneIn(2) {
		g.team.Rotation.OnReturn = "next"
	}
	if g.oneIn(3) {
		g.team.WrapUpSeconds = 3600
	}
	if g.oneIn(4) {
		g.team.Rate = &fsm.RateSettings{Period: "month", Agents: map[store.AgentID]uint32{greedy: 4}}
	}
	if g.oneIn(2) {
		g.inbox.Assignment.Reassign = "supervisors"
	}
}

// play sends the leads and returns the moves that were accepted.
func (g *greedyScenario) play() (made []greedyMove) {
	for n := range gameLeads {
		for _, move := range g.tactic[n%len(g.tactic)] {
			for _, command := range move.commands(g) {
				if g.nowMs++; g.apply(agentCommand{command, greedy})[0].Rejection == nil {
					made = append(made, move)
				}
				if !g.slow {
					g.acceptOffers(colleagues...)
				}
			}
		}
		id := store.ConversationID(fmt.Sprint("lead", n))
		g.nowMs += 1000
		g.acceptAllOffers()
		g.mustApply(fsm.PutContact{ID: store.ContactID(id), Name: "P"}, fsm.OpenConversation{ID: id, Inbox: "i", Contact: store.ContactID(id)})
		g.leads = append(g.leads, id)
		if !g.slow {
			g.acceptOffers(colleagues...)
		}
	}
	g.acceptOffers(colleagues...)
	return made
}

func (g *greedyScenario) acceptAllOffers() {
	g.acceptOffers(append([]store.AgentID{greedy}, colleagues...)...)
}

func (g *greedyScenario) offerOf(id store.AgentID) (store.Offer, bool) {
	agent, _ := g.state.Agents.ByID(id)
	return g.state.Offers.OpenOfferOfAgent(agent.Handle)
}

func (g *greedyScenario) acceptOffers(agents ...store.AgentID) {
	for _, id := range agents {
		if offer, open := g.offerOf(id); open {
			g.mustApply(agentCommand{fsm.AcceptOffer{Offer: offer.Handle}, id})
			g.acceptOffers(agents...)
		}
	}
}

// turnsByAgent counts the conversations that each agent got automatically. One that comes back to the
// greedy agent gains them nothing, so it counts once.
func (g *greedyScenario) turnsByAgent() map[store.AgentID]int {
	turns, seen := map[store.AgentID]int{}, map[store.ConversationHandle]bool{}
	for rec := range g.state.Records.From(store.RecordID{}) {
		d := rec.Decision
		if d == nil || d.Assignee == 0 {
			continue
		}
		id := g.state.Agents.IDOf(d.Assignee)
		if d.IsAutomatic() && d.Assignee != d.PreviousAssignee && (id != greedy || !seen[rec.Conversation]) {
			turns[id]++
		}
		seen[rec.Conversation] = seen[rec.Conversation] || id == greedy
	}
	return turns
}

// excessTurns returns by how many turns the greedy agent is ahead of the colleague who is furthest behind.
func (g *greedyScenario) excessTurns(turns map[store.AgentID]int) float64 {
	fewest := math.Inf(1)
	for i, id := range colleagues {
		entry := g.team.Members[min([]int{0, 2, 3}[i], len(g.team.Members)-1)]
		fewest = min(fewest, float64(turns[id])/float64(store.ValueOr(entry.Weight, 1)))
	}
	return float64(turns[greedy]) - max(fewest-float64(g.debits), 0)
}

func (g *greedyScenario) String() string {
	var rounds []string
	for _, moves := range g.tactic {
		var names []string
		for _, move := range moves {
			names = append(names, move.name)
		}
		rounds = append(rounds, cmp.Or(strings.Join(names, ", "), "nothing"))
	}
	r := g.team.Rotation
	return fmt.Sprintf("tactic %q under %s by %s, on_return %q, reassign %q, %d debits, slow %t, restricted %t", rounds, r.Strategy, r.Order, r.OnReturn, g.inbox.Assignment.Reassign,
		g.debits, g.slow, g.restricted)
}

// TestGreedyAgent checks the guarantee that an agent cannot increase their own share, under every
// strategy and preset. A gain by a behaviour that the manual lists as rewarded must show in the turns report.
func TestGreedyAgent(t *testing.T) {
	tier.Require(t, tier.CI)
	presets, rewarded, failures := store.Must(preset.All()), 0, 0
	for _, seed := range gameSeeds() {
		if failures == 10 {
			break
		}
		g := newGreedyScenario(t, seed, presets)
		made := g.play()
		turns, share := g.turnsByAgent(), g.reportedShare(greedy)
		explained := slices.ContainsFunc(made, func(m greedyMove) bool {
			return m.rewarded != nil && m.rewarded(g) && share.Actions[m.shownAs] > 0
		})
		uneven := g.agentWithUnevenShare(turns)
		sentence := g.reportedShare(uneven).Sentence()
		isMadeUp := uneven != greedy && g.hasEvenShareOfConversations(uneven) // with those that the greedy agent passed on
		mismatch := ""
		switch excess := g.excessTurns(turns); {
		case g.team.Rate != nil && turns[greedy] > int(cmp.Or(g.team.Rate.Agents[greedy], g.team.Rate.Limit)):
			mismatch = "the agent exceeds their quota"
		case excess > greedyBound && !explained:
			mismatch = "the agent is ahead"
		case excess > greedyBound && strings.Contains(sentence, "matches") && !isMadeUp:
			mismatch = "the report conceals a gain: " + sentence
		case excess > greedyBound:
			rewarded++
		}
		if seed%8 < 2 { // rendering every history would double the test's time
			if r := verifyEvents(g.events()); !r.OK {
				mismatch = fmt.Sprint(r.First)
			}
		}
		if mismatch != "" {
			failures++
			t.Errorf("-game %d: %s: turns %v, %s", seed, mismatch, turns, g)
		}
	}
	if t.Logf("%d of %d games gained by a rewarded behaviour", rewarded, *games); rewarded > int(*games)/10 {
		t.Error("too many games are excused")
	}
}

// agentWithUnevenShare returns the agent whose report must show a gap. The greedy agent can shift turns from one
// colleague to another and gain none. The gap is then a loss of the colleague who is furthest behind.
func (g *greedyScenario) agentWithUnevenShare(turns map[store.AgentID]int) store.AgentID {
	ofColleagues := 0
	for _, id := range colleagues {
		ofColleagues += turns[id]
	}
	hasWeights := slices.ContainsFunc(g.team.Members, func(m fsm.TeamMember) bool { return store.ValueOr(m.Weight, 1) != 1 })
	evenShare := float64(turns[greedy]+ofColleagues) / float64(len(colleagues)+1)
	hasGained := float64(turns[greedy]) >= evenShare+1 // an incomplete round leaves some members a part of a turn ahead
	if hasWeights || hasGained {
		return greedy
	}
	return slices.MinFunc(colleagues, func(a, b store.AgentID) int { return cmp.Compare(turns[a], turns[b]) })
}

// hasEvenShareOfConversations counts the assignees of the rows, and so does not rely on the report.
func (g *greedyScenario) hasEvenShareOfConversations(id store.AgentID) bool {
	own, all := 0, 0
	for c := range g.state.Conversations.All() {
		if c.Assignment.Assignee != 0 {
			all++
		}
		if g.state.Agents.IDOf(c.Assignment.Assignee) == id {
			own++
		}
	}
	return own*(len(colleagues)+1) >= all
}

func (g *greedyScenario) reportedShare(agent store.AgentID) report.AgentTurns {
	all := report.Period{ToMs: math.MaxInt64, Counts: func(store.InboxHandle, store.TeamHandle) bool { return true }}
	for _, share := range new(report.EventLedger).TurnReport(g.state, all).Agents {
		if g.state.Agents.IDOf(share.Agent) == agent {
			return share
		}
	}
	return report.AgentTurns{}
}
