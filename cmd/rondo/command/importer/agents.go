package importer

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/revoked"
	"github.com/rondohq/rondo/cmd/rondo/internal/sheet"
	"github.com/rondohq/rondo/httpapi"
)

// An agentImporter creates and updates agents, one row at a time.
type agentImporter struct {
	index   *nameIndex
	options httpapi.ImportOptions
	ledger  importedRecordTracker

	ignoresNamesakes bool // only an id or an email address finds a stored agent
	addsOnly         bool // agents from before the import stay as they are, except that a missing address is added
}

func (*agentImporter) columns() []sheet.Column { return agentColumns }

// orderingKeys returns nothing, because processAgents takes the rows one after another.
func (*agentImporter) orderingKeys(row) (bool, []string) { return false, nil }

func (t *agentImporter) importRow(ctx context.Context, to importTarget, r row) (rowResult, error) {
	doc, err := rowToDoc(catalog.Agent, r)
	if err != nil {
		return rowResult{}, err
	}
	wanted := person{Name: r.name(), Email: r.cells["email"]}
	id, err := t.chooseID(r.cells["id"], wanted)
	if err != nil {
		return rowResult{}, err
	}
	existing, err := t.fetchAgent(ctx, to, id)
	if err != nil {
		return rowResult{ID: id}, err
	}
	if existing.deleted && t.addsOnly {
		detail := "the agent with this id was deleted; if the row is another person, give it an id of its own"
		return rowResult{ID: id, Outcome: skipped, Detail: detail}, nil
	}
	if existing.deleted && r.cells["id"] == "" {
		return rowResult{ID: id}, newInputError("deleted_agent", id,
			"the row would restore the deleted agent %s: "+
				"if it is the same person, put that id in the id column and pass --restore-access=%[1]s; or else give the row an id of its own", id)
	}
	if earlier := t.ledger.get(id); existing.ID != "" && !isSameAgent(existing, wanted, r.cells["id"] != "", earlier.line > 0 && earlier.row != r.contentKey()) {
		return rowResult{ID: id}, newInputError("other_person", existing.String(),
			"the row would overwrite agent %s%s, who seems to be another person: "+
				"give the row an id of its own, or change that agent with rondo agent set",
			existing, earlier.describeRow())
	}
	if t.addsOnly && existing.ID != "" && t.ledger.get(id).line == 0 {
		if existing.Email != "" || wanted.Email == "" {
			return rowResult{ID: id, Outcome: unchanged, Detail: "already exists"}, nil
		}
		// An agent from a trial has no address yet, and could be neither invited nor notified.
		return t.addAddress(ctx, to, existing, wanted.Email)
	}
	removals, err := t.fetchRemovals(ctx, to, id, doc, existing)
	if err != nil {
		return rowResult{ID: id}, err
	}
	if actor := removals[revoked.Account]; actor != "" {
		kept := newNotice(revoked.Code, id, "%s", revoked.Describe(actor, "deleted the agent", id))
		return rowResult{ID: id, Outcome: skipped, Detail: kept.Detail, Warnings: []notice{kept}}, nil
	}
	keptRemovals := removals.KeepInAgent(id, doc, existing.view)
	setCustomFields(doc, r, existing, "")
	a, err := t.planAgent(ctx, id, doc, r, existing)
	if err == nil {
		a, err = savePerson(ctx, to, a, wanted.Name)
	}
	if err != nil {
		return a, err
	}
	for _, warning := range keptRemovals {
		a.Detail = strings.TrimPrefix(a.Detail+"; "+warning, "; ") // the summary shows only the first warning of a kind
		a.Warnings = append(a.Warnings, newNotice(revoked.Code, id, "%s", warning))
	}
	if earlier := t.ledger.get(id); earlier.line > 0 && slices.ContainsFunc(a.changes, replacesValue) {
		a.Warnings = append(a.Warnings, newNotice("repeated_agent", id,
			"line %d describes agent %s too, and this row's values win: combine the rows", earlier.line, id))
	}
	if existing.ID == "" && r.cells["id"] == "" && !t.ignoresNamesakes {
		a.Warnings = append(a.Warnings, t.warnOfNamesakes(id, wanted)...)
	}
	t.ledger.record(id, lastImportedRow{line: r.line, row: r.contentKey()})
	t.index.addEmail(id, wanted.Email)
	if existing.deleted {
		a = a.withNote(newNotice("restores_agent", id, "restores a deleted agent"))
	}
	return a, nil
}

func (t *agentImporter) fetchAgent(ctx context.Context, to importTarget, id string) (person, error) {
	if to.grouped == nil {
		return fetchPerson(ctx, to.Client, catalog.Agent.Path(), id)
	}
	if _, isKnown := t.index.agentsByID[id]; isKnown && !to.grouped.isCreated {
		return person{}, errNotNew
	}
	return person{}, nil
}

// fetchRemovals returns the removals of access that a row must not undo. A new id does not hide a deleted agent, because
// the holder of their email address could sign in.
func (t *agentImporter) fetchRemovals(
	ctx context.Context, to importTarget, id string, doc cli.Doc, existing person,
) (revoked.Removals, error) {
	subject := id
	switch {
	case to.grouped != nil, revoked.Exceptions(t.options.RestoreAccess).Include(id):
		return nil, nil
	case existing.deleted:
	case existing.ID == "" && doc["email"] != nil:
		subject = textAt(doc, "/email")
	case existing.ID == "" || doc["role"] == nil || doc["role"] == existing.Role:
		return nil, nil
	}
	return revoked.Fetch(ctx, to.Client, catalog.Agent.Path()+"/"+url.PathEscape(subject))
}

// addAddress gives a stored agent an email address, and changes nothing else.
func (t *agentImporter) addAddress(ctx context.Context, to importTarget, existing person, email string) (rowResult, error) {
	planned, err := t.planAgent(ctx, existing.ID, cli.Doc{"email": email}, row{}, existing)
	if err != nil {
		return planned, err
	}
	saved, err := savePerson(ctx, to, planned, existing.Name)
	if err == nil {
		t.index.addEmail(existing.ID, email)
	}
	return saved, err
}

// warnOfNamesakes points out that a new agent may be a stored one whose email address has changed.
func (t *agentImporter) warnOfNamesakes(id string, added person) []notice {
	namesakes := strings.Join(t.index.agents[looseNameKey(added.Name)], ", ")
	if namesakes == "" {
		return nil
	}
	return []notice{newNotice("same_name", namesakes,
		"the new agent %s has the same name as %s, but another email address: "+
			"if they are one person, delete %[1]s and change the address with rondo agent set", id, namesakes)}
}

// replacesValue reports whether a change loses a value. Teams are only added.
func replacesValue(change httpapi.ImportChange) bool {
	return change.Before != "" && change.Field != "teams"
}

// chooseID returns the id of the agent with the row's id, email address or name, or else derives one.
func (t *agentImporter) chooseID(given string, wanted person) (string, error) {
	if id := cmp.Or(given, t.index.byEmail[addressKey(wanted.Email)]); id != "" {
		return id, nil
	}
	local, _, _ := strings.Cut(wanted.Email, "@")
	derived := cmp.Or(slugify(local), idFromName(wanted.Name))
	namesakes := slices.DeleteFunc(slices.Clone(t.index.agents[looseNameKey(wanted.Name)]), func(id string) bool {
		return t.ignoresNamesakes || t.index.agentsByID[id].compareEmails(wanted) == different
	})
	switch {
	case len(namesakes) == 0 && derived == "":
		return "", newInputError("no_id", "", "the row has no id, and none can be derived from its email address or name: add an id")
	case len(namesakes) == 0, slices.Equal(namesakes, []string{derived}):
		return derived, nil
	case len(namesakes) == 1 && (wanted.Email == "" || t.index.agentsByID[namesakes[0]].Role == "agent"):
		return namesakes[0], nil // a name alone must not let an email address sign in with a higher role
	}
	ids := strings.Join(namesakes, ", ")
	return "", newInputError("namesakes", ids,
		"only the name connects the row with %s: put the agent's id, or a new one, in the id column", ids)
}

// planAgent plans the agent's fields, teams and first status.
func (t *agentImporter) planAgent(ctx context.Context, id string, doc cli.Doc, r row, existing person) (rowResult, error) {
	var languages []string
	var warnings []notice
	for _, written := range splitList(r.cells["languages"]) {
		language, found := t.index.convertLanguage(written, t.options.KeepLanguages)
		languages = append(languages, language)
		warnings = append(warnings, found...)
	}
	if len(languages) > 0 {
		doc["languages"] = toAnySlice(sortedSet(languages))
	}
	result, err := planPerson(catalog.Agent, id, doc, existing)
	if err != nil {
		return result, err
	}
	result.Warnings = warnings
	if existing.ID == "" && t.options.Available { // before the teams, which warn of a first member who is unavailable
		path := "/v1/agents/" + url.PathEscape(id) + "/presence"
		result.writes = append(result.writes, httpapi.ImportWrite{Method: http.MethodPut, Path: path, Body: cli.Doc{"status": "available"}})
	}
	err = t.planTeams(ctx, &result, r, existing.Teams)
	return result, err
}

// planTeams adds the agent to the teams in a row, with its share. An import never removes anyone from a team.
func (t *agentImporter) planTeams(ctx context.Context, result *rowResult, r row, current []string) error {
	cell := r.cells["teams"]
	weight, err := parseShare(r.cells["share"])
	if err != nil {
		return err
	}
	if cell == "" && weight != "" {
		result.Warnings = append(result.Warnings, newNotice("share_without_team", "", "the share is ignored: name its team in the row"))
	}
	if cell != "" && t.index.teams == nil {
		t.index.teamsByID = map[string]cli.Doc{}
		keep := func(team cli.Doc) { t.index.teamsByID[textAt(team, "/id")] = team }
		if t.index.teams, err = t.index.fetchNames(ctx, catalog.Team, keep); err != nil {
			return err
		}
	}
	teams := slices.Clone(current)
	names := splitList(cell)
	if len(names) > 1 && len(t.index.teams[nameKey(cell)]) > 0 { // one team whose name has a separator
		names = []string{cell}
	}
	for _, name := range names {
		team, err := resolveUniqueName(t.index.teams, "teams", "team", name)
		if unknown, ok := errors.AsType[*notice](err); ok && unknown.Code == "unknown_team" && t.options.CreateTeams && idFromName(name) != "" {
			team, err = t.planNewTeam(result, name, r), nil
		}
		switch unresolved, isUnresolved := errors.AsType[*notice](err); {
		case isUnresolved && isOn(t.options.RequireTeams):
			return err
		case isUnresolved:
			result.Warnings = append(result.Warnings, *unresolved)
		case !slices.Contains(teams, team):
			teams = append(teams, team)
			t.planMember(result, team, weight)
		case weight != "" && weight != t.index.findWeight(team, result.ID):
			t.planMember(result, team, weight)
		}
	}
	if len(teams) > len(current) {
		result.addChange("teams", httpapi.ImportChange{Field: "teams", Before: strings.Join(current, ", "), After: strings.Join(teams, ", ")})
	}
	return nil
}

// isSameAgent reports whether a row may update an agent. byID means that the row gives the id, and
// inFile that an earlier row with other values describes the agent too.
func isSameAgent(existing, row person, byID, inFile bool) bool {
	names, emails := existing.compareNames(row), existing.compareEmails(row)
	switch {
	case inFile && (names == different || emails == different):
		return false
	case inFile && !byID && emails == unknown: // namesakes
		return false
	case byID:
		return emails != different || names == same || names == unknown
	case emails == unknown: // only a derived id connects them, so the row must not gain a stranger's role
		return names == same || len(existing.nameWords()) == 0 && existing.Role == "agent" || existing.Name == row.Name
	}
	return emails == same && (names != different || existing.isRenamedTo(row))
}
