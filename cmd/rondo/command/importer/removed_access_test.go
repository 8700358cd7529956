package importer

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/credentials"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/client"
	"github.com/rondohq/rondo/scripts/tier"
)

// usePipelineToken makes later command lines use an API token. The node's own requests stay anonymous.
func (n *testNode) usePipelineToken() {
	var token struct{ Secret string }
	store.Must(n.newClient().Do(n.t.Context(), http.MethodPut, "/v1/tokens/pipeline", cli.Doc{"name": "P", "role": "admin"}, &token))
	n.t.Setenv(credentials.TokenEnv, token.Secret)
}

const staffList = "id,name,email,role\nsue,Sue Park,sue@example.com,admin\nlea1,Lea Ver,lea@example.com,admin\n"

func TestImportUndoesNoRemovalOfAccess(t *testing.T) {
	importBothWays(t, func(_ *testing.T, n *testNode, importFile func(kind, file string)) {
		importFile("agents", staffList)
		n.mustSend(http.MethodPatch, "/v1/agents/sue", cli.Doc{"role": "agent", "name": "Sue"})
		n.mustSend(http.MethodDelete, "/v1/agents/lea1", nil)
		importFile("agents", staffList+"bo,Bo Chen,bo@example.com,admin\n")
		importFile("agents", "name,email,role\nLea Ver,LEA@example.com,admin\n")
		n.wantValue("/v1/agents/sue", "/role", "agent")
		n.wantValue("/v1/agents/sue", "/name", "Sue Park")
		n.wantValue("/v1/agents/bo", "/role", "admin")
		n.wantValue("/v1/agents", "/items/2", "<nil>")
	})
}

func TestImportRestoresOnlyNamedAgentsAndItsOwnRemovals(t *testing.T) {
	n := startNode(t)
	n.usePipelineToken()
	n.mustRun(staffList, "import", "agents", "-")
	n.mustRun("id,role\nsue,agent\n", "import", "agents", "-")
	n.mustRun(staffList, "import", "agents", "-", "--dry-run")
	n.mustRun(staffList, "import", "agents", "-")
	n.wantValue("/v1/agents/sue", "/role", "admin")

	n.mustSend(http.MethodPatch, "/v1/agents/sue", cli.Doc{"role": "supervisor"})
	n.mustSend(http.MethodDelete, "/v1/agents/lea1", nil)
	out, err := n.run(staffList, "import", "agents", "-", "--dry-run")
	if !errors.Is(err, cli.ErrChanges) || !strings.Contains(out, "--restore-access=sue") || !strings.Contains(out, "--restore-access=lea1") {
		t.Errorf("the dry run: got %v, want %v and advice for both agents\n%s", err, cli.ErrChanges, out)
	}
	n.mustRun(staffList, "import", "agents", "-", "--restore-access=lea1")
	n.wantValue("/v1/agents/lea1", "/role", "admin")
	n.wantValue("/v1/agents/sue", "/role", "supervisor")
}

const drawnAgents, drawnGroups, drawnInboxes = 10, 2, 4

// An accessHistory draws the files and requests that a company has used, and then its removals.
type accessHistory struct {
	*rand.Rand
	node    *testNode
	entries map[string][]string // of each group and access list in the latest file
	roles   [drawnAgents]int
	writes  []func() // each can be repeated
}

var roleNames = []string{"agent", "supervisor", "admin"}

// commit applies a file and imports a list. If onlyAdds is set, they give at least the access of the earlier ones.
func (h *accessHistory) commit(onlyAdds bool) {
	if !onlyAdds {
		clear(h.entries)
		clear(h.roles[:])
	}
	file, list, listWithoutIDs := "agents:\n", "id,name,email,role\n", "name,email,role\n"
	for i := range h.roles {
		h.roles[i] = max(h.roles[i], h.IntN(len(roleNames)))
		file += fmt.Sprintf("  a%d: {role: %s, suspended: false, email: p%[1]d@example.com}\n", i, roleNames[h.roles[i]])
		row := fmt.Sprintf("a%d,p%[1]d@example.com,%s\n", i, roleNames[h.roles[i]])
		list += fmt.Sprintf("a%d,", i) + row
		listWithoutIDs += row
	}
	file += "groups:\n"
	for i := range drawnGroups {
		file += fmt.Sprintf("  g%d: {members: [%s]}\n", i, h.extendList(fmt.Sprint("g", i), h.drawAgent(), h.drawAgent()))
	}
	file += "inboxes:\n  open: {access: []}\n"
	for i := range drawnInboxes {
		group := fmt.Sprintf("{group: g%d}", h.IntN(drawnGroups))
		entries := h.extendList(fmt.Sprint("i", i), h.drawAgent(), []string{group, h.drawAgent()}[h.IntN(2)])
		file += fmt.Sprintf("  i%d: {access: [%s]}\n", i, entries)
	}
	h.addCommand(file, "apply", "-f", "-")
	h.addCommand(file, "apply", "-f", "-", "--exact", "--prune")
	h.addCommand(list, "import", "agents", "-")
	h.addCommand(listWithoutIDs, "import", "agents", "-")
	h.addCommand(h.node.mustRun("", "export", "--nouns", "agents,groups,inboxes"), "apply", "-f", "-", "--exact")
}

func (h *accessHistory) drawAgent() string { return fmt.Sprintf("{agent: a%d}", h.IntN(drawnAgents)) }

func (h *accessHistory) extendList(id string, entries ...string) string {
	h.entries[id] = sortedSet(append(h.entries[id], entries...))
	return strings.Join(h.entries[id], ", ")
}

func (h *accessHistory) addCommand(stdin string, args ...string) {
	write := func() {
		if _, err := h.node.run(stdin, args...); err != nil {
			h.node.t.Fatalf("%v: %v\n%s", args, err, stdin)
		}
	}
	write()
	h.writes = append(h.writes, write)
}

// send ignores a rejection, because a drawn request may name a deleted resource.
func (h *accessHistory) send(method, path string, body any) {
	_, err := h.node.newClient().Do(h.node.t.Context(), method, path, body, nil)
	if problem, isRejected := errors.AsType[*client.Problem](err); err != nil && (!isRejected || problem.Status >= 500) {
		h.node.t.Fatalf("%s %s: %v", method, path, err)
	}
}

// addPuts creates the agents and inboxes as a program does that knows nothing of access.
func (h *accessHistory) addPuts() {
	paths := []string{"/v1/inboxes/open"}
	for i := range drawnAgents {
		paths = append(paths, fmt.Sprint("/v1/agents/a", i))
	}
	for i := range drawnInboxes {
		paths = append(paths, fmt.Sprint("/v1/inboxes/i", i))
	}
	for _, path := range paths {
		write := func() { h.send(http.MethodPut, path, cli.Doc{"name": path[strings.LastIndex(path, "/")+1:]}) }
		write()
		h.writes = append(h.writes, write)
	}
}

// removeAccess takes access away in every way.
func (h *accessHistory) removeAccess() {
	order := h.Perm(drawnAgents)
	agent := func(n int) string { return fmt.Sprint("a", order[n]) }
	h.send(http.MethodPatch, "/v1/inboxes/open", cli.Doc{"access": []cli.Doc{{"agent": agent(0)}}})
	h.send(http.MethodPatch, "/v1/agents/"+agent(1), cli.Doc{"suspended": true})
	h.send(http.MethodPatch, "/v1/agents/"+agent(2), cli.Doc{"role": "agent"})
	if row, _ := h.node.Copy().Agents.ByID(store.AgentID(agent(3))); row.Role.String() == "admin" {
		h.send(http.MethodPatch, "/v1/agents/"+agent(3), cli.Doc{"role": "supervisor"})
	}
	v := h.node.Copy()
	for group := range v.Groups.AscendByID("") {
		for _, member := range group.Members[:len(group.Members)/2] {
			h.send(http.MethodDelete, fmt.Sprintf("/v1/groups/%s/members/%s", group.ID, v.Agents.IDOf(member)), nil)
		}
	}
	for inbox := range v.Inboxes.AscendByID("") {
		if list := inbox.People.Access; len(list) > 0 {
			kept := list[h.IntN(len(list))]
			entry := cli.Doc{"agent": v.Agents.IDOf(kept.Agent)}
			if kept.Group != 0 {
				entry = cli.Doc{"group": v.Groups.IDOf(kept.Group)}
			}
			h.send(http.MethodPatch, "/v1/inboxes/"+string(inbox.ID), cli.Doc{"access": []cli.Doc{entry}})
		}
	}
	h.send(http.MethodDelete, "/v1/agents/"+agent(4), nil)
	h.send(http.MethodDelete, "/v1/agents/"+agent(h.IntN(4)), nil)
}

// listAccess returns what each agent can do, by the agent's id.
func listAccess(v *store.State) map[string]bool {
	access := map[string]bool{}
	for agent := range v.Agents.AscendByID("") {
		if agent.Suspended {
			continue
		}
		for _, role := range roleNames[:slices.Index(roleNames, agent.Role.String())+1] {
			access[string(agent.ID)+" signs in as "+role] = true
		}
		for inbox := range v.Inboxes.AscendByID("") {
			if v.AgentHasAccess(inbox, agent.Handle) {
				access[string(agent.ID)+" reads "+string(inbox.ID)] = true
			}
		}
	}
	return access
}

// A pipeline's token undoes its own removals, so its files only add access. Those of an anonymous caller also remove some.
func TestRepeatedWritesGiveNoAccessBack(t *testing.T) {
	tier.Require(t, tier.CI)
	for _, seed := range tier.Seeds(100) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			h := &accessHistory{Rand: rand.New(rand.NewPCG(seed, 0)), node: startNode(t), entries: map[string][]string{}}
			hasToken := seed%2 == 0
			if hasToken {
				h.node.usePipelineToken()
			}
			h.addPuts()
			for range 3 {
				h.commit(hasToken)
			}
			granted := listAccess(h.node.Copy())
			h.removeAccess()
			remaining := listAccess(h.node.Copy())
			if len(remaining) >= len(granted) {
				t.Fatalf("the removals leave %d of %d grants", len(remaining), len(granted))
			}
			for _, i := range slices.Concat(h.Perm(len(h.writes)), h.Perm(len(h.writes))) {
				h.writes[i]()
				for _, access := range slices.Sorted(maps.Keys(listAccess(h.node.Copy()))) {
					if !remaining[access] {
						t.Fatalf("after write %d, %s again", i, access)
					}
				}
			}
		})
	}
}
