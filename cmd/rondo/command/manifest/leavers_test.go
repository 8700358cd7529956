package manifest

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/credentials"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/client"
	"github.com/rondohq/rondo/scripts/tier"
)

// useToken makes later command lines use a new API token. Without one, they are anonymous, as are the node's own requests.
func (n *testNode) useToken(id, body string) {
	var token struct{ Secret string }
	store.Must(n.client.Do(n.t.Context(), "PUT", "/v1/tokens/"+id, store.Must(cli.DecodeDoc([]byte(body))), &token))
	n.t.Setenv(credentials.TokenEnv, token.Secret)
}

func startNodeWithPipeline(t *testing.T) *testNode {
	n := startNode(t)
	n.useToken("pipeline", `{"name":"Pipeline","role":"admin"}`)
	return n
}

// applyAsOther stands for an admin in the console.
func (n *testNode) applyAsOther(file string) {
	defer n.t.Setenv(credentials.TokenEnv, os.Getenv(credentials.TokenEnv))
	n.t.Setenv(credentials.TokenEnv, "")
	n.apply(file, "--actor", "system:other", "--restore-access")
}

// wantKept checks that applying a file again would change nothing, and that a dry run fails because it keeps a removal.
func (n *testNode) wantKept(file string, flags ...string) {
	n.t.Helper()
	out, err := n.run(file, append([]string{"apply", "-f", "-", "--dry-run"}, flags...)...)
	if !errors.Is(err, cli.ErrChanges) || !strings.Contains(out, "Nothing to do") {
		n.t.Errorf("the second run: got %v, want %v without a change\n%s", err, cli.ErrChanges, out)
	}
	n.wantRemarks("(access_kept)")
}

func TestRestoreAccessTakesTrueAndFalse(t *testing.T) {
	n := startNode(t)
	const file = "agents: {ben: {suspended: false}}"
	n.apply(file)
	n.applyAsOther("agents: {ben: {suspended: true}}")
	n.wantKept(file, "--restore-access=false")
	n.apply(file, "--restore-access=true")
	n.wantValues("agents/ben /suspended false")
}

func TestApplyUndoesOnlyItsOwnSuspensionsAndDemotions(t *testing.T) {
	for _, test := range []struct {
		history    []string // "other" or "own", and the fields
		file, want string
		isKept     bool
	}{
		{[]string{"own ", "other suspended: true"}, "suspended: false", "/suspended true", true},
		{[]string{"own ", "other suspended: true"}, "suspended: null", "/suspended true", true},
		{[]string{"own ", "other suspended: true", "own skills: [tax]"}, "suspended: false", "/suspended true", true},
		{[]string{"other suspended: true"}, "suspended: false", "/suspended true", true},
		{[]string{"own suspended: true"}, "suspended: false", "/suspended false", false},
		{[]string{"other ", "own suspended: true", "other skills: [tax]"}, "suspended: false", "/suspended false", false},
		{[]string{"own role: admin", "other role: supervisor", "own skills: [tax]"}, "role: admin", "/role supervisor", true},
		{[]string{"own role: supervisor", "other role: agent"}, "role: admin", "/role agent", true},
		{[]string{"own role: admin", "other role: supervisor", "own role: agent"}, "role: admin", "/role supervisor", true},
		{[]string{"own role: admin", "other role: supervisor", "own role: agent"}, "role: supervisor", "/role supervisor", false},
		{[]string{"own role: admin", "other role: agent", "other role: supervisor"}, "role: admin", "/role supervisor", true},
		{[]string{"own role: supervisor", "other role: agent", "other role: supervisor"}, "role: admin", "/role admin", false},
		{[]string{"other role: admin", "own role: agent", "other skills: [tax]"}, "role: admin", "/role admin", false},
		{[]string{"other "}, "role: admin", "/role admin", false},
		{[]string{"other role: admin"}, "role: agent", "/role agent", false},
	} {
		t.Run(fmt.Sprint(test.history, test.file), func(t *testing.T) {
			n := startNodeWithPipeline(t)
			for _, change := range test.history {
				if who, fields, _ := strings.Cut(change, " "); who == "other" {
					n.applyAsOther("agents: {ben: {" + fields + "}}")
				} else {
					n.apply("agents: {ben: {" + fields + "}}")
				}
			}
			file := "agents: {ben: {regions: [eu], " + test.file + "}}"
			n.apply(file)
			n.wantValues("agents/ben "+test.want, "agents/ben /regions eu")
			if !test.isKept {
				n.wantRemarks("!warning")
				return
			}
			n.wantKept(file, "--restore-access=ana")
			n.wantRemarks("warning: agent ben: system:other has", "--restore-access=ben")
			if out := n.apply(file, "--restore-access=ana,ben"); !strings.Contains(out, "1 changed") {
				t.Errorf("with the flag: got %s, want a change", out)
			}
		})
	}
}

func TestApplyKeepsARemovalThatIsOlderThanTheRevisions(t *testing.T) {
	n := startNodeWithPipeline(t)
	n.apply("agents: {ana: {}, ben: {role: admin}, cho: {}}\ninboxes: {i: {access: [{agent: ana}, {agent: ben}]}}")
	n.applyAsOther("agents: {ben: {role: agent}}\ninboxes: {i: {access: [{agent: ana}]}}")
	for i := range store.MaxRevisions {
		for _, path := range []string{"agents/ben", "agents/cho", "inboxes/i"} {
			n.mustSend(fmt.Sprintf(`PATCH /v1/%s {"name":"Name %d"}`, path, i))
		}
	}
	const file = "agents: {ben: {role: admin}, cho: {role: admin}}\ninboxes: {i: {access: [{agent: ana}, {agent: ben}]}}"
	n.apply(file)
	n.wantValues("agents/ben /role agent", "agents/cho /role admin", "inboxes/i /access/1 -")
	n.wantRemarks("agent ben: system:other has demoted", "inbox i: system:other has removed ben")

	n.state.Revisions.DeleteThrough(store.RecordID{Index: n.state.Index + 1})
	n.state.Records = store.NewState().Records
	n.state.NowMs++
	n.apply("agents: {hired: {}}\ninboxes: {i: {access: [{agent: ana}, {agent: hired}]}}")
	n.wantValues("inboxes/i /access/1/agent hired")
	n.apply(file)
	n.wantValues("agents/ben /role agent", "inboxes/i /access/1 -")
	n.wantRemarks("agent ben: an unknown actor has demoted", "inbox i: an unknown actor has removed ben")
}

const legalDesk = `agents: {ana: {}, ben: {}, cho: {}}
groups: {finance: {members: [{agent: ana}, {agent: ben}]}, night: {members: [{agent: ben}]}}
inboxes:
  legal: {access: [{agent: ana}, {agent: ben}, {group: finance}]}
  own: {access: [{agent: ben}]}
  open: {access: []}`

const legalDeskWithoutBen = `groups: {finance: {members: [{agent: ana}]}, night: {members: []}}
inboxes: {legal: {access: [{agent: ana}]}, own: {access: [{agent: cho}]}, open: {access: [{agent: ana}]}}`

func TestApplyKeepsRemovalsFromAccessListsAndTheirGroups(t *testing.T) {
	for _, flags := range [][]string{{}, {"--exact", "--prune"}} {
		n := startNodeWithPipeline(t)
		n.apply(legalDesk)
		n.applyAsOther(legalDeskWithoutBen)
		commit := strings.Replace(legalDesk, "{group: finance}", "{group: finance}, {agent: cho}", 1)
		n.apply(commit, flags...)
		n.wantRemarks("system:other has removed ben", "--restore-access=group:finance", "inbox open: system:other has restricted it")
		n.wantValues("inboxes/legal /access/1/agent cho", "inboxes/legal /access/2 -", "groups/finance /members/1 -",
			"inboxes/own /access/0/agent cho", "inboxes/open /access/0/agent ana", "groups/night /members/0/agent ben")
		n.wantKept(commit, flags...)

		n.apply(commit, append(flags, "--restore-access=ben")...)
		n.wantValues("inboxes/legal /access/1/agent ben", "inboxes/legal /access/3 -", "groups/finance /members/1/agent ben",
			"inboxes/own /access/0/agent ben", "inboxes/open /access/0/agent ana")
		n.apply(commit, append(flags, "--restore-access")...)
		n.wantValues("inboxes/legal /access/2/group finance", "inboxes/open /access []")
		n.wantSettled(commit, flags...)
	}
}

func TestOnlyTheSameTokenWithoutAPersonUndoesItsRemovals(t *testing.T) {
	const pipeline = `{"name":"Pipeline","role":"admin"}`
	for _, test := range []struct {
		name, token string
		isReplaced  bool
		isUndone    bool
	}{
		{"same token", pipeline, false, true},
		{"another token", pipeline, true, false},
		{"token of a person", `{"name":"Boss","agent":"boss"}`, false, false},
		{"anonymous", "", false, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			n := startNode(t)
			n.apply("agents: {boss: {role: admin}, dan: {}}")
			n.apply(legalDesk)
			if test.token != "" {
				n.useToken("first", test.token)
			}
			file := n.export()
			n.apply(legalDeskWithoutBen+"\nagents: {boss: {}, ana: {}, cho: {suspended: true}}", "--prune")
			if test.isReplaced {
				n.useToken("second", test.token)
			}
			n.apply(file, "--exact", "--prune")
			if got := n.export() == file; got != test.isUndone {
				t.Errorf("the commit is undone: got %t, want %t\n%s", got, test.isUndone, n.export())
			}
			if !test.isUndone {
				n.wantValues("agents /items/3 -", "agents/cho /suspended true", "inboxes/legal /access/1 -", "inboxes/open /access/0/agent ana")
				n.wantKept(file, "--exact", "--prune")
			}
		})
	}
}

func TestRestoringAPrunedAgentKeepsTheRemovalsOfOthers(t *testing.T) {
	const file = "agents: {boss: {role: admin}, ben: {role: admin}}"
	n := startNodeWithPipeline(t)
	n.apply(file)
	n.applyAsOther("agents: {ben: {role: supervisor, suspended: true}}")
	n.apply("agents: {boss: {role: admin}}", "--prune")
	n.apply(file)
	n.wantValues("agents/ben /role supervisor", "agents/ben /suspended true")
}

func TestApplyRecreatesNoInboxWhoseListWasTakenAway(t *testing.T) {
	n := startNodeWithPipeline(t)
	n.apply(legalDesk)
	n.applyAsOther(legalDeskWithoutBen)
	n.mustSend("DELETE /v1/inboxes/own", "DELETE /v1/inboxes/open", "DELETE /v1/inboxes/legal")
	n.apply(legalDesk)
	n.wantRemarks("inbox own, inbox open: not created")
	n.wantValues("inboxes /items/1 -", "inboxes/legal /access/0/agent ana", "inboxes/legal /access/1 -")
}

func TestOpeningAnInboxUndoesNoRemovalFromItsList(t *testing.T) {
	n := startNodeWithPipeline(t)
	n.apply("agents: {ana: {}, cho: {}}\ninboxes: {pay: {access: [{agent: ana}, {agent: cho}]}}")
	n.applyAsOther("inboxes: {pay: {access: [{agent: ana}]}}")
	n.wantKept("inboxes: {pay: {access: []}}")
}

func TestRepeatedFileDoesNotOpenARecreatedInbox(t *testing.T) {
	const open = "inboxes: {pay: {access: []}}"
	n := startNodeWithPipeline(t)
	n.apply("agents: {ana: {}}\ninboxes: {pay: {access: [{agent: ana}]}}")
	n.mustSend(`PUT /v1/contacts/kim {"name":"Kim"}`, `POST /v1/conversations {"id":"c1","inbox":"pay","contact":"kim"}`,
		"POST /v1/conversations/c1/close {}", "DELETE /v1/inboxes/pay")
	n.apply(open)
	n.wantKept(open)
	n.wantValues("inboxes/pay /access/0/agent ana")
}

func TestApplyDemotesTheCreatorOfItsTokenLast(t *testing.T) {
	n := startNode(t)
	n.apply("agents: {boss: {role: admin}}")
	var first, pipeline struct{ Secret string }
	store.Must(n.client.Do(t.Context(), "PUT", "/v1/tokens/boss", cli.Doc{"name": "Boss", "agent": "boss"}, &first))
	n.mustSend(`POST /v1/access/start {"token":"first"}`)
	boss := store.Must(client.New(client.Options{Servers: n.client.Servers(), Token: first.Secret}))
	store.Must(boss.Do(t.Context(), "PUT", "/v1/tokens/pipeline", cli.Doc{"name": "Pipeline", "role": "admin"}, &pipeline))
	t.Setenv(credentials.TokenEnv, pipeline.Secret)
	n.apply("agents: {boss: {role: agent}, zed: {role: admin}}\nteams: {sales: {members: [{agent: zed}]}}")
	if boss, _ := n.state.Agents.ByID("boss"); boss.IsActiveAdmin() || n.state.Teams.Len() != 1 {
		t.Errorf("got the role %v and %d teams, want an agent and one team", boss.Role, n.state.Teams.Len())
	}
}

const companyWithCho = `
agents: {ana: {standing_deputy: cho}, cho: {}}
groups: {g: {members: [{agent: ana}, {agent: cho}]}}
schedules:
  s:
    zone: UTC
    shifts: [{name: early, days: [mon], from: "06:00", to: "14:00", agents: [{agent: cho}, {agent: ana}]}]
    exceptions: [{date: "2090-01-02", from: "10:00", to: "12:00", agents: [{agent: cho}]}]
teams:
  t:
    members: [{agent: ana}, {agent: cho, weight: 2}]
    supervisors: [{agent: cho}]
    capacity: {agents: {ana: 1, cho: 2}}
    rate: {period: day, agents: {cho: 2}}
    rotation: {fallback: {to: agent, agent: cho}, alert_after_seconds: 300}
inboxes:
  both: {access: [{agent: ana}, {agent: cho}], excluded: [{agent: cho}]}
  own: {access: [{agent: cho}], assignment: {mode: default_assignee, agent: cho}}
accounts: {acme: {owner: cho}}
views: {private: {owner: cho}}
connectors: {form: {kind: form, inbox: own}}
rules: {vip: {on: {on: conversation_opened}, steps: [{assign: {agent: cho}}], state: published}}
`

// startNodeAfterChoLeft returns a cluster in which Dan and the team night, who are in no file, have taken over from Cho.
func startNodeAfterChoLeft(t *testing.T) *testNode {
	n := startNode(t)
	n.apply(companyWithCho)
	n.applyAsOther(`agents: {dan: {}}
groups: {late: {}}
teams: {night: {members: [{group: late}]}, t: {rotation: {fallback: {to: agent, agent: dan}}}}
inboxes: {own: {assignment: {mode: rotation, team: night, agent: null}}}`)
	n.mustSend("DELETE /v1/agents/cho")
	return n
}

func TestApplyLeavesOutADeletedAgent(t *testing.T) {
	commit := strings.NewReplacer("300", "240", "{on: conversation_opened}", "{on: conversation_reopened}, name: VIP").Replace(companyWithCho)
	for name, file := range map[string]string{"listed": commit, "only named": strings.Replace(commit, ", cho: {}", "", 1)} {
		for _, flags := range [][]string{{}, {"--exact", "--prune"}} {
			t.Run(fmt.Sprint(name, flags), func(t *testing.T) {
				n := startNodeAfterChoLeft(t)
				n.apply(file, flags...)
				n.wantRemarks("warning: agent cho: deleted in the cluster", "--restore-access", "team t: kept rotation.fallback",
					"inbox own: kept assignment.agent", "view private: not created", "rule vip: kept its definition", "!inbox both: kept")
				n.wantValues("teams/t /rotation/alert_after_seconds 240", "teams/t /rotation/fallback/agent dan", "teams/t /members/1 -",
					"inboxes/own /access/0/agent cho", "inboxes/own /assignment/team night", "accounts/acme /owner cho",
					"schedules/s /exceptions []", "rules/vip /name VIP", "rules/vip /on/on conversation_opened", "rules/vip /state published",
					"groups/late /id late")
				if err := n.send("GET /v1/agents/cho"); !isMarkedDeleted(err) {
					t.Errorf("Cho: got %v, want deleted", err)
				}
				n.wantKept(file, flags...)
			})
		}
	}
}

func TestPruneKeepsTheScheduleOfAKeptSetting(t *testing.T) {
	const file = `schedules: {}
teams:
  t:
    rotation: {fallback: {to: agent, agent: cho}}
    escalations: [{when: no_reply, after_seconds: 90, do: agent, agent: cho}]`
	for name, teams := range map[string]string{
		"service level": `{night: {service_level: {within_seconds: 90, hours: nights}}, t: {rotation: {fallback: {to: team, team: night}}}}`,
		"escalation":    `{t: {escalations: [{when: no_reply, after_seconds: 90, do: next, hours: nights}]}}`,
	} {
		t.Run(name, func(t *testing.T) {
			n := startNode(t)
			n.applyAsOther("agents: {cho: {}}\nschedules: {nights: {zone: UTC}, unused: {zone: UTC}}\nteams: " + teams)
			n.mustSend("DELETE /v1/agents/cho")
			if out := n.apply(file, "--prune"); !strings.Contains(out, "schedule nights is not pruned") {
				t.Errorf("got %s, want a note that the schedule is not pruned", out)
			}
			n.wantValues("schedules /items/0/id nights", "schedules /items/1 -")
		})
	}
}

func TestPruneKeepsWhatASkippedChangeNames(t *testing.T) {
	for name, file := range map[string]string{
		"team": `teams: {t: {escalations: [{when: no_reply, after_seconds: 90, do: agent, agent: cho, hours: nights}]}}`,
		"rule": `rules: {r: {on: {on: conversation_opened}, steps: [{wait: {schedule: nights}}, {assign: {agent: cho}}]}}`,
	} {
		t.Run(name, func(t *testing.T) {
			n := startNode(t)
			n.applyAsOther(`agents: {cho: {}}
schedules: {nights: {zone: UTC}, unused: {zone: UTC}}
teams: {t: {}}
rules: {r: {on: {on: conversation_opened}}}`)
			n.mustSend("DELETE /v1/agents/cho")
			if out := n.apply("schedules: {}\n"+file, "--prune"); !strings.Contains(out, "schedule nights is not pruned") {
				t.Errorf("got %s, want a note that the schedule is not pruned", out)
			}
			n.wantValues("schedules /items/0/id nights", "schedules /items/1 -")
		})
	}
}

func TestExportListsNoBuiltInHoursAsDeleted(t *testing.T) {
	n := startNode(t)
	n.apply(`teams:
  t:
    service_level: {within_seconds: 90, hours: inbox}
    escalations: [{when: no_reply, after_seconds: 90, do: next, hours: always}]`)
	if file := n.exportAll(); strings.Contains(file, "deleted:") {
		t.Errorf("got an export that lists deleted resources, want none:\n%s", file)
	}
}

func TestRestoreAccessBringsBackADeletedAgent(t *testing.T) {
	n := startNodeAfterChoLeft(t)
	n.apply(companyWithCho, "--restore-access")
	n.wantValues("agents/cho /teams t", "teams/t /rotation/fallback/agent cho", "views/private /owner cho")
}

func TestApplyCreatesNothingOpenForADeletedAgent(t *testing.T) {
	n := startNode(t)
	n.mustSend(`PUT /v1/agents/cho {"name":"Cho"}`, "DELETE /v1/agents/cho")
	n.apply(companyWithCho)
	n.wantRemarks("view private: not created", "rule vip: saved only as a draft")
	n.wantValues("inboxes/own /access/0/agent cho", "inboxes/both /access/0/agent ana", "inboxes/both /access/1 -",
		"teams/t /members/0/agent ana", "rules/vip /state draft", "accounts/acme /owner -")
	n.wantKept(companyWithCho)

	n.apply("inboxes: {both: {access: [{agent: cho}], members: [{agent: cho}]}}")
	n.wantValues("inboxes/both /access/0/agent ana")
	if _, err := n.run("teams: {t: {members: [{agent: typo}]}}", "apply", "-f", "-"); err == nil {
		t.Error("an agent who never existed was accepted")
	}
}

func TestAListWhoseAgentsHaveAllLeftStaysClosed(t *testing.T) {
	const file = `inboxes:
  new: {assignment: {mode: default_assignee, agent: cho}, members: [{agent: cho}]}
  open: {name: Payroll, access: [{agent: cho}, {agent: dan}]}
  closed: {access: [{agent: cho}]}
connectors: {payroll: {kind: form, inbox: open}}`
	n := startNode(t)
	n.apply("agents: {ana: {}, cho: {}, dan: {}}\ninboxes: {open: {}, closed: {access: [{agent: ana}]}}")
	n.mustSend("DELETE /v1/agents/cho", "DELETE /v1/agents/dan")
	n.apply(file)
	n.wantRemarks("inbox new: created without assignment.agent", "inbox closed: kept access", "; access is ana", "!inbox open: kept")
	n.wantValues("inboxes/open /name Payroll", "inboxes/open /access/0/agent cho", "inboxes/new /members/0/agent cho",
		"connectors/payroll /inbox open")
	n.wantKept(file)
	if n.send(`PUT /v1/inboxes/mixed {"name":"M","access":[{"agent":"cho"},{"agent":"typo"}]}`) == nil {
		t.Error("a list with an agent who never existed was accepted")
	}
}

func TestJSONListsWhatIsKept(t *testing.T) {
	n := startNode(t)
	n.apply("agents: {ben: {role: admin, name: Ben}}")
	n.applyAsOther("agents: {ben: {role: agent}}")
	for _, flag := range []string{"--dry-run=true", "--dry-run=false"} {
		out, _ := n.run("agents: {ben: {role: admin}}", "apply", "-f", "-", "--exact", "-o", "json", flag)
		plan := store.Must(cli.DecodeDoc([]byte(out)))
		for pointer, want := range map[string]string{
			"/warnings/0/resource": "agent ben",
			"/warnings/0/code":     "access_kept",
			"/notes/0":             "agent ben: kept name, which --exact never resets",
		} {
			if got, _ := cli.Get(plan, pointer); got != want {
				t.Errorf("%s %s: got %v, want %s", flag, pointer, got, want)
			}
		}
	}
}

func TestSkippedAdminDoesNotCountForPrune(t *testing.T) {
	for _, removal := range []string{
		"DELETE /v1/agents/ben", `PATCH /v1/agents/ben {"role":"agent"}`, `PATCH /v1/agents/ben {"suspended":true}`,
	} {
		n := startNode(t)
		n.apply("agents: {ben: {role: admin}, boss: {role: admin}}")
		n.mustSend(removal)
		n.apply("agents: {ben: {role: admin}}", "--prune", "--actor", "system:pipeline")
		n.wantValues("agents/boss /role admin")
	}
}

// The cluster publishes no rule for a team whose eligible members have all left, or for an agent who has lost access, and says so.
var noEligibleMemberPattern = regexp.MustCompile(
	`has no members, so conversations from this rule wait|is onboarded, so this step can never assign|assign.agent: .* has no access to inbox`)

func TestEarlierExportRestoresNoRandomLeaver(t *testing.T) {
	tier.Require(t, tier.CI)
	for _, seed := range tier.Seeds(100) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			n := startNode(t)
			configureRandomly(n, seed)
			file := n.exportAll()
			editRandomly(n, seed)
			before := n.Copy()
			flags := []string{"--exact", "--prune", "--actor", "system:pipeline"}
			_, err := n.run(file, append([]string{"apply", "-f", "-"}, flags...)...)
			needsMembers := err != nil && noEligibleMemberPattern.MatchString(err.Error())
			if err != nil && !needsMembers && !n.isStoppedByPublishedDraft(err, file) {
				t.Fatal(err)
			}
			for agent := range n.Copy().Agents.AscendByID("") {
				if old, existed := before.Agents.ByID(agent.ID); !existed || old.Suspended && !agent.Suspended {
					t.Errorf("agent %s has access again", agent.ID)
				}
			}
			for inbox := range n.Copy().Inboxes.AscendByID("") {
				if old, _ := before.Inboxes.ByID(inbox.ID); len(old.People.Access) > 0 && len(inbox.People.Access) == 0 {
					t.Errorf("inbox %s is open to everyone", inbox.ID)
				}
			}
			if err != nil {
				return
			}
			if strings.Contains(n.stderr.String(), "kept owner") { // see undoRandomEdits
				n.apply(file, flags...)
			}
			if out := n.apply(file, flags...); !strings.Contains(out, "Nothing to do") {
				t.Errorf("the second run: got %s, want nothing to do", out)
			}
		})
	}
}

func TestInvalidReferenceBlocksNoOtherChange(t *testing.T) {
	n := startNode(t)
	n.apply(`agents: {ana: {}, robo: {kind: bot}}
teams: {gone: {}}
inboxes: {gone: {}, chat: {assignment: {bot: robo}}}
contacts: {kim: {owner: ana}, lou: {}}
connectors: {form: {kind: form, inbox: gone}, desk: {kind: chatwoot, inbox: chat, settings: {only_inboxes: 1=gone}}}`)
	n.mustSend(`PUT /v1/webhooks/old {"name":"Old","url":"https://crm.example.com/","inbox":"gone","team":"gone"}`,
		`PUT /v1/webhooks/other {"name":"Other","url":"https://crm.example.com/"}`, `PUT /v1/inboxes/other {"name":"Other"}`,
		"DELETE /v1/agents/ana", `PATCH /v1/agents/robo {"kind":"person"}`)
	n.state.FeatureLevel = feature.ConnectorsHoldInbox.Level() - 1
	n.mustSend("DELETE /v1/inboxes/gone", "DELETE /v1/teams/gone")
	n.state.FeatureLevel = store.MaxFeatureLevel
	for _, path := range []string{"contacts/kim", "connectors/form", "connectors/desk", "webhooks/old", "inboxes/chat"} {
		n.mustSend("PATCH /v1/" + path + ` {"name":"Renamed"}`)
	}
	n.wantValues("contacts/kim /owner ana", "connectors/form /inbox gone", "webhooks/old /inbox gone", "webhooks/old /team gone")
	for _, patch := range []string{
		`contacts/lou {"owner":"ana"}`, `connectors/desk {"inbox":"gone"}`, `webhooks/other {"inbox":"gone"}`,
		`webhooks/other {"team":"gone"}`, `inboxes/other {"assignment":{"bot":"robo"}}`,
	} {
		if n.send("PATCH /v1/"+patch) == nil {
			t.Errorf("%s: got no error, want a new invalid reference to be rejected", patch)
		}
	}
}

func TestPruneDeletesAnInboxOnlyWithItsConnector(t *testing.T) {
	n := startNode(t)
	n.apply("inboxes: {web: {}, chat: {}}\nconnectors: {form: {kind: form, inbox: web}}")
	_, err := n.run("inboxes: {chat: {}}", "apply", "-f", "-", "--prune")
	if err == nil {
		t.Error("got no error, want the connector's inbox to be in use")
	}
	n.wantValues("inboxes/web /id web")
	n.apply("inboxes: {chat: {}}\nconnectors: {}", "--prune")
	if n.send("GET /v1/inboxes/web") == nil {
		t.Error("the inbox was not pruned with its connector")
	}
}
