package fsm

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/fsm/store"
)

// A directScene sends conversation "c" of contact "p" to the agent "z". Team "t" serves inbox "i",
// and its other member is "ann".
type directScene struct {
	*lab
	strict   bool // the route's optional checks apply
	z        PutAgent
	team     PutTeam
	inbox    PutInbox
	requires store.Requirement
}

func newDirectScene(t *testing.T, level uint32, strict bool) *directScene {
	agent := func(id store.AgentID) PutAgent {
		return PutAgent{ID: id, Name: string(id), SortKey: cbor.ByteString(id), Skills: []string{"tax"}}
	}
	s := &directScene{lab: newLabAt(t, level), strict: strict, z: agent("z"), requires: store.Requirement{Skill: "tax"},
		team:  PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: "ann"}, {Agent: "z"}}},
		inbox: PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t"}}}
	s.accept(agent("ann"), agent("bob"), s.z, s.team, s.inbox, PutTeam{ID: "u", Name: "U"},
		PutInbox{ID: "other", Name: "Other", Assignment: s.inbox.Assignment}, PutInbox{ID: "manual", Name: "Manual"},
		PutContact{ID: "p", Name: "P", Addresses: []string{"p@acme.com"}}, PutContact{ID: "owned", Name: "Owned", Owner: "z"},
		PutPresence{Agent: "ann", Status: "available"}, PutPresence{Agent: "z", Status: "available"})
	return s
}

func (s *directScene) save() { s.accept(s.z, s.team, s.inbox) }

func (s *directScene) open(inbox store.InboxID) {
	s.accept(OpenConversation{ID: "c", Inbox: inbox, Contact: "p", Requires: &s.requires})
}

func (s *directScene) openInbox() { s.open("i") }

func (s *directScene) assignIn(inbox store.InboxID) {
	s.open(inbox)
	s.accept(AssignConversation{Conversation: "c", Agent: "z"})
}

// keepOwner waives the presence of owners unless the scene is strict.
func (s *directScene) keepOwner() {
	if !s.strict {
		s.inbox.Assignment.WhenOwnerAbsent = "keep"
	}
}

// directRouteCases sets up each route before the agent fails a check, and then runs it.
var directRouteCases = [directRouteCount]struct {
	name       string // in the manual
	setUp, run func(*directScene)
}{
	routeOwner: {"Contact's owner", func(s *directScene) {
		s.keepOwner()
		s.accept(PutContactOwner{Contact: "p", Agent: "z"})
	}, (*directScene).openInbox},
	routeAccountOwner: {"Account's owner", func(s *directScene) {
		s.keepOwner()
		s.inbox.Assignment.SameCompany = &store.SameCompany{By: "domain"}
		s.accept(PutAccount{ID: "acme", Name: "Acme", Domains: []string{"acme.com"}, Owner: "z"})
	}, (*directScene).openInbox},
	routeNewOwner: {"New owner of the contact", (*directScene).openInbox, func(s *directScene) {
		if s.strict {
			s.accept(PutContact{ID: "q", Name: "Q", Owner: "z"}, MergeContacts{Contact: "q", From: "p"})
		} else {
			s.accept(PutContactOwner{Contact: "p", Agent: "z"})
		}
	}},
	routeLastAssignee: {"Last assignee", func(s *directScene) {
		s.inbox.Assignment.LastAssignee = true
		s.accept(openIt("old"), AssignConversation{Conversation: "old", Agent: "z"}, CloseConversation{"old"})
	}, (*directScene).openInbox},
	routeWriter: {"Writer", func(s *directScene) {
		s.inbox.Assignment.ReplyGoesTo = "writer"
		s.acceptBy("z", OpenConversation{ID: "c", Inbox: "i", Contact: "p", Direction: "outbound", Requires: &s.requires})
	}, func(s *directScene) {
		s.accept(AddMessage{Conversation: "c", ID: "m", Direction: "inbound", MintedID: "new"})
	}},
	routeDeputy: {"Deputy", func(s *directScene) {
		s.accept(PutContactOwner{Contact: "p", Agent: "bob"}, PutPresence{Agent: "bob", Status: "away", Deputy: "z"})
	}, (*directScene).openInbox},
	routeDefaultAssignee: {"Default assignee", func(s *directScene) {
		s.inbox.Assignment.Mode, s.inbox.Assignment.Agent = "default_assignee", "z"
	}, (*directScene).openInbox},
	routeFallback: {"Fallback", func(s *directScene) {
		s.team.Rotation = &store.RotationSettings{Fallback: &store.FallbackSettings{To: "agent", Agent: "z"}}
	}, func(s *directScene) {
		s.accept(PutPresence{Agent: "ann", Status: "away"}, PutPresence{Agent: "z", Status: "away"})
		s.openInbox()
	}},
	routeEscalation: {"Escalation", func(s *directScene) {
		s.team.Escalations = []EscalationSettings{{When: "no_acceptance", AfterSeconds: 60, Do: "agent", Agent: "z"}}
		s.save()
		s.openInbox()
	}, func(s *directScene) {
		s.nowMs += 60_000
		s.apply()
	}},
	routeRule: {"Rule", func(s *directScene) {
		inForce(s.state, "r", store.RuleBody{On: store.Trigger{On: "conversation_opened", Inbox: "i"},
			Steps: []store.Step{{Assign: &store.AssignStep{Agent: "z", OnlyAvailable: s.strict}}}})
	}, (*directScene).openInbox},
	routeReopened: {"Assignee, on reopening", func(s *directScene) {
		s.assignIn("i")
		s.accept(CloseConversation{"c"})
	}, func(s *directScene) { s.accept(ReopenConversation{"c"}) }},
	routeTransferred: {"Assignee, on a transfer", func(s *directScene) {
		s.openInbox()
		s.accept(AssignConversation{Conversation: "c", Agent: "z", Team: "u"})
	}, func(s *directScene) { s.accept(TransferConversation{Conversation: "c", Team: "t"}) }},
	routeMoved: {"Assignee, on a move to another inbox", func(s *directScene) {
		s.assignIn("manual")
		inForce(s.state, "r", store.RuleBody{On: store.Trigger{On: store.OnTagApplied}, Steps: []store.Step{{Move: &store.MoveStep{Inbox: "i"}}}})
	}, func(s *directScene) { s.accept(PutTag{Conversation: "c", Tag: "moved"}) }},
	routeClaim: {"Claim", func(s *directScene) {
		s.z.Limits = &LimitSettings{BindsPeople: s.strict}
		s.openInbox()
		s.accept(UnassignConversation{Conversation: "c"})
	}, func(s *directScene) { s.apply(s.item(ClaimConversation{Conversation: "c", Agent: "z"})) }},
}

// directCheckCases makes z fail each check, and no other.
var directCheckCases = []struct {
	column string // in the manual
	check  agentChecks
	fail   func(*directScene)
}{
	{"Access list", checkAccess, func(s *directScene) { s.inbox.Access = []RosterEntry{{Agent: "ann"}, {Agent: "bob"}} }},
	{"Access list", checkAdminAccess, func(s *directScene) {
		s.inbox.Access, s.z.Role = []RosterEntry{{Agent: "ann"}, {Agent: "bob"}}, "admin"
	}},
	{"Inbox member", checkInboxMember, func(s *directScene) { s.inbox.Members = []RosterEntry{{Agent: "ann"}} }},
	{"Team member", checkTeamMember, func(s *directScene) { s.team.Members = s.team.Members[:1] }},
	{"Not excluded", checkNotExcluded, func(*directScene) {}}, // set before the conversation is opened
	{"Skills", checkSkills, func(s *directScene) { s.z.Skills = nil }},
	{"Onboarded", checkOnboarded, func(s *directScene) { s.z.Onboarded = new(false) }},
	{"Available", checkAvailable, func(s *directScene) { s.accept(PutPresence{Agent: "z", Status: "away"}) }},
	{"Capacity", checkCapacity, func(s *directScene) {
		s.accept(OpenConversation{ID: "load", Inbox: "other", Contact: "owned"})
		s.team.Capacity = &CapacitySettings{Agents: map[store.AgentID]uint32{"z": 1}}
	}},
	{"Quota", checkQuota, func(s *directScene) {
		s.team.Rate = &RateSettings{Period: "month", Agents: map[store.AgentID]uint32{"z": 1}}
		s.accept(s.team, OpenConversation{ID: "load", Inbox: "other", Contact: "owned"})
	}},
	{"Wrap-up", checkWrapUp, func(s *directScene) {
		s.team.WrapUpSeconds = 3600
		s.accept(s.team, OpenConversation{ID: "load", Inbox: "other", Contact: "owned"}, CloseConversation{"load"})
	}},
}

// reachesDirectly reports whether z gets the conversation without a turn.
func reachesDirectly(t *testing.T, level uint32, route directRoute, strict bool, check agentChecks, fail func(*directScene)) bool {
	s := newDirectScene(t, level, strict)
	if check == checkNotExcluded {
		s.requires.Not = []store.AgentID{"z"}
	}
	directRouteCases[route].setUp(s)
	s.save()
	fail(s)
	s.save()
	directRouteCases[route].run(s)
	rec, _ := store.NewestDecision(s.state, s.conversation("c"))
	return s.state.Agents.IDOf(rec.Decision.Assignee) == "z" && !rec.Decision.Turn
}

// manualDirectChecks returns the cells of the manual's table, by row and column.
func manualDirectChecks(t *testing.T) map[[2]string]string {
	page, err := os.ReadFile("../httpapi/manual/routing.md")
	if err != nil {
		t.Fatal(err)
	}
	_, table, _ := strings.Cut(string(page), "\n| Route |")
	table, _, _ = strings.Cut("| Route |"+table, "\n\n")
	rows, cells := strings.Split(table, "\n"), map[[2]string]string{}
	for _, row := range rows[2:] {
		values := strings.Split(row, "|")
		for i, column := range strings.Split(rows[0], "|") {
			cells[[2]string{strings.TrimSpace(values[1]), strings.TrimSpace(column)}] = strings.TrimSpace(values[i])
		}
	}
	return cells
}

// TestDirectRoutesMakeTheirChecks runs every cell of the manual's table, with the route's setting on and off.
func TestDirectRoutesMakeTheirChecks(t *testing.T) {
	cells := manualDirectChecks(t)
	for route := range directRouteCount {
		t.Run(directRouteCases[route].name, func(t *testing.T) {
			var documented routeChecks
			for _, c := range directCheckCases {
				switch cell, listed := cells[[2]string{directRouteCases[route].name, c.column}]; {
				case !listed:
					t.Fatalf("the manual has no cell for %s", c.column)
				case cell == "✓", cell == "✓ except admins" && c.check != checkAdminAccess:
					documented.always |= c.check
				case cell == "(✓)":
					documented.optional |= c.check
				}
			}
			if row := directRoutes[route]; row.always != documented.always || row.optional != documented.optional {
				t.Errorf("directRoutes has %+v, but the manual says %+v", row, documented)
			}
			for _, strict := range []bool{false, true} {
				if !reachesDirectly(t, store.Semantics, route, strict, 0, func(*directScene) {}) {
					t.Fatal("an agent who passes every check does not get the conversation")
				}
				for _, c := range directCheckCases {
					want := c.check&(documented.always|failIf(strict, documented.optional)) == 0
					if got := reachesDirectly(t, store.Semantics, route, strict, c.check, c.fail); got != want {
						t.Errorf("%s (%b), strict %t: assigned is %t, want %t", c.column, c.check, strict, got, want)
					}
				}
			}
		})
	}
}

func TestDirectChecksOfOlderLevels(t *testing.T) {
	for _, c := range directCheckCases {
		if c.check == checkAccess && !reachesDirectly(t, 9, routeFallback, true, c.check, c.fail) ||
			c.check == checkQuota && !reachesDirectly(t, 9, routeClaim, true, c.check, c.fail) {
			t.Errorf("feature level 9 checks %s", c.column)
		}
	}
}

func TestFallbackWithoutAccessWarnsAndIsExplained(t *testing.T) {
	s := newDirectScene(t, store.Semantics, true)
	s.team.Members, s.inbox.Access = s.team.Members[:1], []RosterEntry{{Agent: "ann"}}
	directRouteCases[routeFallback].setUp(s)
	if outcomes := s.accept(s.team, s.inbox, s.team); outcomes[0].Warnings&store.WarnOnwardNobody != 0 ||
		outcomes[1].Warnings&outcomes[2].Warnings&store.WarnOnwardNobody == 0 {
		t.Errorf("onward_nobody must be returned once the fallback agent has no access: %+v", outcomes)
	}
	directRouteCases[routeFallback].run(s)
	rec, _ := store.NewestDecision(s.state, s.conversation("c"))
	last := rec.Decision.Passed[len(rec.Decision.Passed)-1]
	if got := fmt.Sprint(rec.Decision.Kind, " ", s.state.Agents.IDOf(last.Agent), " ", last.Verdict); got != "waiting z no_access" {
		t.Errorf("the decision is %q", got)
	}
}
