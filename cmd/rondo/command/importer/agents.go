package importer

import (
	"cmp"
	"context"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/command/manifest"
	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/sheet"
)

// An agentImporter creates and updates agents, one row at a time.
type agentImporter struct {
	byEmail map[string]string // agent ids by addressKey
	ledger  importedRecordTracker
}

func newAgentImporter(r *nameIndex) *agentImporter { return &agentImporter{byEmail: r.byEmail} }

func (*agentImporter) columns() []sheet.Column { return agentColumns }

// orderingKeys serialises the rows, because creation order breaks ties between equal names in a rotation.
func (*agentImporter) orderingKeys(row) (bool, []string) { return true, nil }

func (t *agentImporter) importRow(ctx context.Context, to importTarget, r row) (rowResult, error) {
	doc, err := rowToDoc(catalog.Agent, r)
	if err != nil {
		return rowResult{}, err
	}
	wanted := person{Name: r.name(), Email: r.cells["email"]}
	local, _, _ := strings.Cut(wanted.Email, "@")
	id := cmp.Or(r.cells["id"], t.byEmail[addressKey(wanted.Email)], slugify(local), slugify(wanted.Name))
	if id == "" {
		return rowResult{}, cli.UsageErrorf("the row has no id, and none can be derived from its email address or name: add an id")
	}
	existing, err := fetchPerson(ctx, to.Client, catalog.Agent.Path(), id)
	if err != nil {
		return rowResult{ID: id}, err
	}
	if existing.deleted && r.cells["id"] == "" {
		return rowResult{ID: id}, cli.UsageErrorf("the row would restore the deleted agent %s: put that id in the id column if it is the same person, or else give the row an id of its own", id)
	}
	if earlier := t.ledger.get(id); existing.ID != "" && !isSameAgent(existing, wanted, r.cells["id"] != "", earlier.line > 0 && earlier.row != r.contentKey()) {
		return rowResult{ID: id}, cli.UsageErrorf("the row would overwrite agent %s%s, who seems to be another person: give the row an id of its own, or change that agent with rondo agent set",
			existing, earlier.describeRow())
	}
	setCustomFields(doc, r, existing, "")
	a, err := putPerson(ctx, to, manifest.Resource{Kind: catalog.Agent, ID: id, Doc: doc}, wanted.Name)
	if err == nil {
		t.ledger.record(id, lastImportedRow{line: r.line, row: r.contentKey()})
		if key := addressKey(wanted.Email); key != "" && t.byEmail[key] == "" {
			t.byEmail[key] = id
		}
		if existing.deleted {
			a = a.withNote("restores a deleted agent")
		}
	}
	return a, err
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
