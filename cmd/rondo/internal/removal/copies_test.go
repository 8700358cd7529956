package removal

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/rondohq/rondo/cluster/archive"
	"github.com/rondohq/rondo/cluster/backup"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// TestCopiesAndRestores mixes restores, clones, staging copies, reverts, copied directories and changed settings.
// No removal of production may be lost without a warning that names it, and no copy may change production.
// Each seed also closes two incidents in one cluster's life.
func TestCopiesAndRestores(t *testing.T) {
	const count = 200
	for _, seed := range tier.Seeds(count) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCompany(t, seed)
				for range 60 {
					c.step()
				}
				c.restoreProduction()
			})
		})
	}
	for _, seed := range tier.Seeds(count) {
		t.Run(fmt.Sprint("two incidents, seed ", seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { newCompany(t, seed).liveThroughTwoIncidents() })
		})
	}
}

// A company keeps its own record of what production has removed.
type company struct {
	t      *testing.T
	random *rand.Rand

	production *node
	copies     []*node
	image      *store.State        // of production's machine, or nil
	offSite    *backup.Destination // gets copies of the destination's files, and deletes none

	removed map[subject]bool
	backups []string        // the names of production's, oldest first
	isTwin  map[string]bool // the ids of the clusters that were cloned or reverted
	spared  string          // the id of a contact that edit does not erase
	names   int
	log     []string
}

// A subject is an agent, a contact, or one secret of a token.
type subject struct{ kind, id, secret string }

func (x subject) isIn(s *store.State) bool {
	switch x.kind {
	case "agent":
		agent, found := s.Agents.ByID(store.AgentID(x.id))
		return found && !agent.Suspended
	case "token":
		token, _ := s.Tokens.ByID(store.TokenID(x.id))
		return slices.ContainsFunc(token.Secrets, func(t store.TokenSecret) bool { return t.Hash == secret(x.secret).Minted })
	default:
		contact, found := s.Contacts.ByID(store.ContactID(x.id))
		return found && contact.ErasedMs == 0
	}
}

func newCompany(t *testing.T, seed uint64) *company {
	h, destination := newProduction(t)
	c := &company{t: t, random: rand.New(rand.NewPCG(seed, 0)), production: h.newNode(destination)}
	c.offSite, c.removed, c.isTwin = c.newDestination(), map[subject]bool{}, map[string]bool{}
	for range 3 {
		c.addPeople(c.production)
	}
	c.startPeriod()
	return c
}

func (c *company) newDestination() *backup.Destination {
	destination, err := backup.Open(c.t.TempDir(), backup.Options{})
	if err != nil {
		c.t.Fatal(err)
	}
	return destination
}

func (c *company) newName(prefix string) string {
	c.names++
	return fmt.Sprint(prefix, c.names)
}

func (c *company) logf(format string, args ...any) {
	c.log = append(c.log, fmt.Sprintf(format, args...))
}

func (c *company) fatalf(format string, args ...any) {
	c.t.Helper()
	c.t.Fatalf("%s\nafter:\n%s", fmt.Sprintf(format, args...), strings.Join(c.log, "\n"))
}

func pick[T any](c *company, list []T) T { return list[c.random.IntN(len(list))] }

func (c *company) step() {
	n := c.production
	if len(c.copies) > 0 && c.random.IntN(5) < 2 {
		n = pick(c, c.copies)
	}
	switch roll := c.random.IntN(100); {
	case roll < 45:
		c.edit(n)
	case roll < 50:
		c.addPeople(n)
	case roll < 62:
		c.startPeriod()
	case roll < 74:
		c.compare(n)
	case roll < 78:
		n.writer.Staging = !n.writer.Staging
		n.retention.Last = 1 + c.random.IntN(4)
		c.logf("%s changes its settings", c.describe(n))
	case roll < 82:
		c.isTwin[n.state.ClusterID] = true
		c.copies = append(c.copies, c.restart(n, n.Latest()))
		c.logf("%s is cloned", c.describe(n))
	case roll < 85:
		saved, _ := c.chooseBackup(c.production.destination)
		plan := saved.decide(readEvidence(c.t, c.production.destination)).Plan(EndAccessOnly, nil)
		staging := saved.restore(c.newName("s"), plan).newNode(c.production.destination)
		if n != c.production { // it is a clone that was rolled back
			staging.writer.Related = []string{saved.state.ClusterID}
		}
		c.copies = append(c.copies, staging)
		c.backUp(staging)
	case roll < 88:
		c.image = c.production.Latest()
		c.logf("an image is taken")
	case roll < 92:
		c.revertProduction()
	case roll < 95:
		c.copyOffSite()
	default:
		c.restoreProduction()
	}
}

func (c *company) describe(n *node) string {
	if n == c.production {
		return "production " + n.state.ClusterID
	}
	return fmt.Sprintf("copy %d of id %s", slices.Index(c.copies, n), n.state.ClusterID)
}

// restart returns a node with the settings of n, and another state.
func (c *company) restart(n *node, s *store.State) *node {
	restarted := history{c.t, s}.newNode(n.destination)
	restarted.writer, restarted.retention = n.writer, n.retention
	return restarted
}

func (c *company) addPeople(n *node) {
	token := c.newName("token")
	n.apply(
		fsm.PutAgent{ID: store.AgentID(c.newName("agent")), Name: "A"},
		fsm.PutContact{ID: store.ContactID(c.newName("contact")), Name: "C"},
		fsm.PutToken{ID: store.TokenID(token), Name: "T", Role: "admin", NewSecret: secret(c.newName("secret"))},
	)
	n.writeList(n.destination, n.writer)
}

// listPresent returns the subjects of s.
func (c *company) listPresent(s *store.State) (list []subject) {
	for agent := range s.Agents.AscendByID("") {
		list = append(list, subject{kind: "agent", id: string(agent.ID)})
	}
	for contact := range s.Contacts.All() {
		list = append(list, subject{kind: "contact", id: string(contact.ID)})
	}
	for token := range s.Tokens.Active() {
		for i := range c.names + 1 {
			list = append(list, subject{"token", string(token.ID), fmt.Sprint("secret", i)})
		}
	}
	return slices.DeleteFunc(list, func(x subject) bool { return !x.isIn(s) })
}

// edit removes a subject, or reinstates an agent.
func (c *company) edit(n *node) {
	var options []fsm.Command
	for agent := range n.state.Agents.AscendByID("") {
		options = append(options, fsm.DeleteAgent{ID: agent.ID})
		toggle := fsm.PutAgent{ID: agent.ID, Name: "A", Suspended: new(!agent.Suspended)}
		options = append(options, toggle, toggle, toggle)
	}
	before := c.listPresent(n.state)
	for _, x := range before {
		switch id := store.TokenID(x.id); x.kind {
		case "contact":
			if x.id != c.spared {
				options = append(options, fsm.EraseContact{Contact: store.ContactID(x.id)})
			}
		case "token":
			rotation := fsm.ExchangeToken{ID: id, KeepSeconds: new(uint32(0)), NewSecret: secret(c.newName("secret"))}
			options = append(options, fsm.DeleteToken{ID: id}, rotation)
		}
	}
	if len(options) == 0 {
		return
	}
	n.apply(pick(c, options))
	n.writeList(n.destination, n.writer)
	after := c.listPresent(n.state)
	for _, x := range slices.Concat(before, after) {
		if slices.Contains(before, x) == slices.Contains(after, x) {
			continue
		}
		c.logf("%s: %v is present: %t", c.describe(n), x, x.isIn(n.state))
		if n == c.production {
			c.removed[x] = !x.isIn(n.state)
		}
	}
}

// startPeriod has production take its scheduled backup, after some of the copies have taken theirs.
func (c *company) startPeriod() {
	advanceTime(backupInterval)
	for _, n := range c.copies {
		if c.random.IntN(2) == 0 {
			c.backUp(n)
		}
	}
	c.backUp(c.production)
}

func (c *company) backUp(n *node) {
	n.apply(fsm.PutContact{ID: store.ContactID(c.newName("contact")), Name: "C"})
	n.newScheduler().TakeDueBackups(c.t.Context())
	c.logf("%s takes a backup", c.describe(n))
	isOwn := func(e backup.Entry) bool { return e.Index == n.state.Index && e.Time.UnixMilli() == n.state.NowMs }
	list := readEvidence(c.t, n.destination).Backups
	at := slices.IndexFunc(list, isOwn)
	if at < 0 {
		c.fatalf("%s has no scheduled backup", c.describe(n))
	}
	if n == c.production {
		c.backups = append(c.backups, list[at].Name)
	}
}

// compare lets a node run unattended. An operator may then confirm, who repeats removals only in a copy.
// It returns the problem, and the commands that the confirmation has printed.
func (c *company) compare(n *node) (problem string) {
	index := n.state.Index
	n.runUnattended()
	problem = n.describeProblem()
	c.logf("%s reports %q", c.describe(n), problem)
	if n.state.Index != index {
		c.fatalf("%s has changed, although nobody has acted", c.describe(n))
	}
	if problem != "" && !c.isTwin[n.state.ClusterID] {
		c.fatalf("%s reports a second history, but there is none", c.describe(n))
	}
	if problem != "" && c.random.IntN(2) == 0 {
		r := yes
		if n == c.production {
			r = pick(c, []response{no, noResponse})
		}
		problem += "\n" + strings.Join(n.confirm(r), "\n") + "\n"
		n.runUnattended()
		n.writeList(n.destination, n.writer)
		c.logf("%s confirms, and answers %s", c.describe(n), r)
	}
	return problem
}

func (c *company) revertProduction() {
	if c.image == nil || c.image.ClusterID != c.production.state.ClusterID {
		return
	}
	c.logf("production is reverted")
	c.isTwin[c.image.ClusterID] = true
	c.production = c.restart(c.production, c.image.Clone())
	problem := c.compare(c.production)
	c.wantRemovedOrNamed(problem + strings.Join(c.production.confirm(pick(c, []response{yes, yes, no, noResponse})), "\n"))
	c.production.runUnattended()
	c.production.writeList(c.production.destination, c.production.writer)
}

// wantRemovedOrNamed then forgets the subjects that are back, because the operator knows of them.
func (c *company) wantRemovedOrNamed(output string) {
	c.t.Helper()
	for _, x := range c.listPresent(c.production.state) {
		if c.removed[x] && !regexp.MustCompile(`\b`+x.id+`\b`).MatchString(output) {
			c.fatalf("%v is back, and the output does not name it: %s", x, output)
		}
	}
	maps.DeleteFunc(c.removed, func(x subject, _ bool) bool { return x.isIn(c.production.state) })
}

func (c *company) copyOffSite() {
	files, err := os.ReadDir(c.production.destination.String())
	for _, f := range files {
		text, readErr := os.ReadFile(filepath.Join(c.production.destination.String(), f.Name()))
		err = errors.Join(err, readErr, os.WriteFile(filepath.Join(c.offSite.String(), f.Name()), text, 0o600))
	}
	if err != nil {
		c.t.Fatal(err)
	}
	c.logf("the backups are copied")
}

// chooseBackup reads any of production's backups. A copy's would bring its reinstatements, by the operator's choice.
func (c *company) chooseBackup(destination *backup.Destination) (saved history, name string) {
	own := slices.DeleteFunc(readEvidence(c.t, destination).Backups, func(e backup.Entry) bool { return !slices.Contains(c.backups, e.Name) })
	if len(own) == 0 {
		c.fatalf("production has no backup")
	}
	name = pick(c, own).Name
	body, err := destination.Read(c.t.Context(), name, "")
	if err != nil {
		c.t.Fatal(err)
	}
	s, err := archive.Read(body)
	if err := errors.Join(err, body.Close()); err != nil {
		c.t.Fatal(err)
	}
	return history{c.t, s}, name
}

// replaceStagingCopy adds the data of a machine on which testers have made removals. By default, that data may not cost
// production a contact, nor any access if it has the guards of a staging copy.
func (c *company) replaceStagingCopy(saved history, evidence *Evidence) {
	destination := pick(c, []*backup.Destination{c.newDestination(), c.production.destination})
	staging := saved.restore(c.newName("s"), Plan{}).newNode(destination)
	for range 4 {
		c.edit(staging)
	}
	want := saved.restore("want", saved.decide(*evidence).Plan(EndAccessOnly, nil))
	isGuarded, isListed := c.random.IntN(2) == 0, destination == c.production.destination
	evidence.Replaced = staging.listAsReplaced()
	if isGuarded {
		evidence.ReplacedSettings.Egress.Leader.AdminHosts = "off"
	}
	if isListed {
		evidence.Listed = backup.MergeRemovals(evidence.Listed, staging.writeList(c.newDestination(), staging.writer))
	}
	c.logf("a staging copy is replaced; guarded: %t, listed: %t", isGuarded, isListed)
	got := saved.restore("got", saved.decide(*evidence).Plan(EndAccessOnly, nil))
	mayLoseAccess := isListed || !isGuarded
	for _, x := range c.listPresent(want.state) {
		mustStay := x.kind == "contact" || !mayLoseAccess
		if mustStay && !x.isIn(got.state) {
			c.fatalf("%v is gone, because a staging copy has removed it", x)
		}
	}
}

// restoreProduction rolls back, or restores on a new or a staging machine. That machine may get an empty destination.
func (c *company) restoreProduction() {
	old := c.production
	c.copyOffSite()
	saved, name := c.chooseBackup(c.offSite)
	evidence := readEvidence(c.t, c.offSite)
	isRollback := c.random.IntN(2) == 0
	destination, writer := old.destination, backup.ListWriter{}
	if isRollback {
		evidence.Replaced = old.listAsReplaced(old.writer.Related...)
		writer.Related = append(slices.Clone(old.writer.Related), saved.state.ClusterID)
	} else if c.random.IntN(2) == 0 {
		destination = c.newDestination()
	}
	if !isRollback && c.random.IntN(2) == 0 {
		c.replaceStagingCopy(saved, &evidence)
	}
	answer := pick(c, []Answer{EndAccessOnly, EndAccessOnly, RepeatAll, RepeatNone})
	plan := saved.decide(evidence).Plan(answer, nil)
	c.production = saved.restore(c.newName("r"), plan).newNode(destination)
	c.production.writer = writer
	c.logf("%s is restored as %s; rollback: %t, answer: %d", name, c.production.state.ClusterID, isRollback, answer)
	isRelated := old.state.ClusterID == saved.state.ClusterID || slices.Contains(old.writer.Related, saved.state.ClusterID)
	if isRollback && isRelated {
		for x, isRemoved := range c.removed {
			wasErased := isRemoved && x.kind == "contact" && hasErased(old.state, x)
			if wasErased && x.isIn(c.production.state) {
				c.fatalf("%v is back, although the replaced data has its erasure", x)
			}
		}
	}
	c.wantRemovedOrNamed(strings.Join(slices.Concat(plan.Description, plan.Skipped.Commands, plan.Declined.Commands), "\n"))
	c.backUp(c.production)
}

func hasErased(s *store.State, x subject) bool {
	contact, _ := s.Contacts.ByIDIncludingRemoved(store.ContactID(x.id))
	return contact.ErasedMs != 0
}
