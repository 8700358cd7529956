package manifest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

// An Act is the operation of a step.
type Act string

// The operations.
const (
	Create Act = "create"
	Change Act = "change"
	Delete Act = "delete"
)

// A Field is one changed field, formatted for display.
type Field struct {
	Pointer string `json:"pointer"`
	Before  string `json:"before"`
	After   string `json:"after"`
}

// A Step creates, changes or deletes one resource.
type Step struct {
	Act    Act     `json:"act"`
	Noun   string  `json:"noun"`
	ID     string  `json:"id"`
	Fields []Field `json:"fields"`

	thing    Thing
	body     cli.Doc
	revision uint64 // revision seen during planning; 0 if the resource did not exist
	then     string // follow-up action: publish, pause or thenAvailable
}

// A Plan lists the differences between the files and the cluster in dependency order, with
// deletions last.
type Plan struct {
	Steps     []Step   `json:"steps"`
	Unchanged int      `json:"unchanged"`
	Notes     []string `json:"notes"` // what was skipped, and why

	slips []string // validation errors, with file and line
	dry   bool     // the steps go to a copy of the state
}

// Compare reads the resources in files from the cluster and returns a plan. With prune, the plan
// also deletes resources that are in no file. Compare changes nothing.
func Compare(ctx context.Context, c *client.Client, files Files, prune bool) (*Plan, error) {
	plan := &Plan{Steps: []Step{}, Notes: []string{}}
	for _, n := range catalog.Files {
		things, err := ordered(n, files.Things)
		if err != nil {
			return nil, err
		}
		for _, thing := range things {
			if err := plan.compare(ctx, c, thing); err != nil {
				return nil, fmt.Errorf("%s (%s): %w", thing.label(), thing.Where, err)
			}
		}
	}
	if len(plan.slips) > 0 {
		return nil, cli.Usage("%s", strings.Join(plan.slips, "\n"))
	}
	if !prune {
		return plan, nil
	}
	for _, n := range slices.Backward(catalog.Files) {
		if err := plan.prune(ctx, c, n, files); err != nil {
			return nil, fmt.Errorf("find %s to prune: %w", n.Plural, err)
		}
	}
	return plan, nil
}

// ordered returns the resources of a noun, placing each team after its fallback teams.
func ordered(n *catalog.Noun, all []Thing) ([]Thing, error) {
	byID := map[string]Thing{}
	var ids []string
	for _, t := range all {
		if t.Noun == n {
			byID[t.ID] = t
			ids = append(ids, t.ID)
		}
	}
	var list []Thing
	state := map[string]int{} // 1: visiting, 2: done
	var visit func(id string, path []string) error
	visit = func(id string, path []string) error {
		thing, ok := byID[id]
		switch {
		case !ok || state[id] == 2:
			return nil
		case state[id] == 1:
			return cli.Usage("%s: team fallbacks form a cycle: %s", thing.Where, strings.Join(append(path, id), " > "))
		}
		state[id] = 1
		fallback, _ := cli.Get(thing.Doc, "/rotation/fallback")
		for _, other := range fallbackTeams(fallback) {
			if err := visit(other, append(path, id)); err != nil {
				return err
			}
		}
		state[id] = 2
		list = append(list, thing)
		return nil
	}
	for _, id := range ids {
		if err := visit(id, nil); err != nil {
			return nil, err
		}
	}
	return list, nil
}

func fallbackTeams(chain any) []string {
	var teams []string
	for step, ok := chain.(cli.Doc); ok; step, ok = step["then"].(cli.Doc) {
		if team, named := step["team"].(string); named {
			teams = append(teams, team)
		}
	}
	return teams
}

func (p *Plan) compare(ctx context.Context, c *client.Client, thing Thing) error {
	if thing.New {
		return p.create(thing)
	}
	var raw []byte
	_, err := c.Do(ctx, http.MethodGet, thing.path(), nil, &raw)
	var problem *client.Problem
	if errors.As(err, &problem) && problem.Status == http.StatusNotFound && problem.Code != "no_route" {
		if thing.IfThere {
			return nil
		}
		return p.create(thing)
	}
	if err != nil {
		return err
	}
	view, err := cli.DecodeDoc(raw)
	if err != nil {
		return err
	}
	view = inQuestion(thing, view)
	step := Step{Act: Change, Noun: thing.Noun.Name, ID: thing.ID, thing: thing, body: thing.Noun.Writable(view), revision: catalog.RevisionOf(view)}
	for _, f := range thing.Noun.Fields {
		want, named := cli.Get(thing.Doc, f.Pointer)
		have, _ := cli.Get(view, f.Pointer)
		if f.Apart {
			step.becomes(f, cli.Text(have), want)
			continue
		}
		if named && !f.Same(have, want) {
			step.Fields = append(step.Fields, differences(f, have, want)...)
			cli.Set(step.body, f.Pointer, want)
		}
	}
	catalog.Displace(step.body, thing.Doc)
	thing.Noun.Lean(step.body)
	p.bringSecrets(&step, view)
	if len(step.Fields) == 0 {
		if !thing.IfThere {
			p.Unchanged++
		}
		return nil
	}
	p.Steps = append(p.Steps, step)
	return p.judge(step)
}

func shown(f catalog.Field, want any) string {
	if want == nil && f.Default != nil {
		want = f.Default
	}
	return f.Show(want)
}

// create plans a new resource. Default values are not sent, so a file can include settings that
// an older cluster does not support.
func (p *Plan) create(thing Thing) error {
	wanted := catalog.Merge(cli.Doc{"name": thing.ID}, thing.Doc)
	step := Step{Act: Create, Noun: thing.Noun.Name, ID: thing.ID, thing: thing, body: cli.Doc{}, Fields: []Field{}}
	for _, f := range thing.Noun.Fields {
		if value, ok := cli.Get(wanted, f.Pointer); f.Apart {
			step.becomes(f, "", value)
		} else if ok && !f.Same(value, nil) {
			cli.Set(step.body, f.Pointer, value)
			step.Fields = append(step.Fields, created(f, value)...)
		}
	}
	p.bringSecrets(&step, nil)
	p.Steps = append(p.Steps, step)
	return p.judge(step)
}

// label names the resource in messages. A singleton's id is left out, because it is only the
// name of one of its fields.
func (t Thing) label() string {
	if t.Noun.Single != "" {
		return t.Noun.Name
	}
	return t.Noun.Name + " " + t.ID
}

func (t Thing) path() string {
	if t.Noun.Single != "" {
		return t.Noun.Path()
	}
	return t.Noun.Path() + "/" + url.PathEscape(t.ID)
}

// personal reports whether the resource is a private view, which is neither exported nor pruned.
func personal(n *catalog.Noun, view cli.Doc) bool { return n == catalog.View && view["owner"] != nil }

// prune plans the deletion of resources that are in no file, if their noun has a section.
// Contacts are never pruned, because most are created by messages.
func (p *Plan) prune(ctx context.Context, c *client.Client, n *catalog.Noun, files Files) error {
	if !files.Nouns[n] || n.Single != "" {
		return nil
	}
	if n == catalog.Contact {
		p.Notes = append(p.Notes, "contacts are not pruned, because incoming messages create them")
		return nil
	}
	views, err := ListAll(ctx, c, n)
	if err != nil {
		return err
	}
	unlisted := slices.DeleteFunc(slices.Clone(views), func(view cli.Doc) bool {
		return slices.ContainsFunc(files.Things, func(t Thing) bool { return t.Noun == n && t.ID == view["id"] }) || personal(n, view)
	})
	if n == catalog.Agent && len(unlisted) > 0 {
		if unlisted, err = p.keepAccess(ctx, c, unlisted, hasAdmin(files, views)); err != nil {
			return err
		}
	}
	for _, view := range unlisted {
		id := cli.Text(view["id"])
		p.Steps = append(p.Steps, Step{Act: Delete, Noun: n.Name, ID: id, Fields: []Field{},
			thing: Thing{Noun: n, ID: id}, revision: catalog.RevisionOf(view)})
	}
	return nil
}

// keepAccess returns the agents that can be pruned without locking anyone out: never the caller, and
// no admin unless another one remains.
func (p *Plan) keepAccess(ctx context.Context, c *client.Client, agents []cli.Doc, adminRemains bool) ([]cli.Doc, error) {
	var self struct{ Actor string }
	if _, err := c.Do(ctx, http.MethodGet, "/v1/self", nil, &self); err != nil && client.CodeOf(err) != "no_route" {
		return nil, err
	}
	isCaller := func(view cli.Doc) bool { return "agent:"+cli.Text(view["id"]) == self.Actor }
	adminRemains = adminRemains || slices.ContainsFunc(agents, func(view cli.Doc) bool { return isCaller(view) && view["role"] == "admin" })
	return slices.DeleteFunc(agents, func(view cli.Doc) bool {
		switch id := cli.Text(view["id"]); {
		case isCaller(view):
			p.Notes = append(p.Notes, "agent "+id+" is not pruned, because you are acting as that agent")
		case view["role"] == "admin" && !adminRemains:
			p.Notes = append(p.Notes, "agent "+id+" is not pruned, because the files have no admin")
		default:
			return false
		}
		return true
	}), nil
}

// hasAdmin reports whether one of the agents in files is an admin once they are applied.
func hasAdmin(files Files, existing []cli.Doc) bool {
	return slices.ContainsFunc(files.Things, func(t Thing) bool {
		role, named := t.Doc["role"]
		if at := slices.IndexFunc(existing, func(view cli.Doc) bool { return view["id"] == t.ID }); !named && at >= 0 {
			role = existing[at]["role"]
		}
		return t.Noun == catalog.Agent && role == "admin"
	})
}

// ListAll returns all resources of a noun, in id order. Concurrent writes may or may not be
// included.
func ListAll(ctx context.Context, c *client.Client, n *catalog.Noun) ([]cli.Doc, error) {
	var all []cli.Doc
	query := url.Values{"limit": {"200"}}
	for {
		var page struct {
			Items         []json.RawMessage `json:"items"`
			NextPageToken string            `json:"next_page_token"`
		}
		if _, err := c.Do(ctx, http.MethodGet, n.Path()+"?"+query.Encode(), nil, &page); err != nil {
			return nil, err
		}
		for _, item := range page.Items {
			doc, err := cli.DecodeDoc(item)
			if err != nil {
				return nil, err
			}
			all = append(all, doc)
		}
		if page.NextPageToken == "" {
			return all, nil
		}
		query.Set("page_token", page.NextPageToken)
	}
}
