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

// An agentImport creates and updates agents, one row at a time.
type agentImport struct {
	byEmail map[string]string // agent ids by addressKey
	ledger  ledger
}

func newAgentImport(r *roster) *agentImport { return &agentImport{byEmail: r.byEmail} }

func (*agentImport) columns() []sheet.Column { return agentColumns }

// apart serialises the rows, because creation order breaks ties between equal names in a rotation.
func (*agentImport) apart(row) (bool, []string) { return true, nil }

func (t *agentImport) take(ctx context.Context, to target, r row) (answer, error) {
	doc, err := docOf(catalog.Agent, r)
	if err != nil {
		return answer{}, err
	}
	wanted := person{Name: r.name(), Email: r.cells["email"]}
	local, _, _ := strings.Cut(wanted.Email, "@")
	id := cmp.Or(r.cells["id"], t.byEmail[addressKey(wanted.Email)], slug(local), slug(wanted.Name))
	if id == "" {
		return answer{}, cli.Usage("the row has no id, and none can be derived from its email address or name: add an id")
	}
	had, err := personAt(ctx, to.Client, catalog.Agent.Path(), id)
	if err != nil {
		return answer{ID: id}, err
	}
	if had.deleted && r.cells["id"] == "" {
		return answer{ID: id}, cli.Usage("the row would restore the deleted agent %s: put that id in the id column if it is the same person, or else give the row an id of its own", id)
	}
	if earlier := t.ledger.get(id); had.ID != "" && !sameAgent(had, wanted, r.cells["id"] != "", earlier.line > 0 && earlier.row != r.content()) {
		return answer{ID: id}, cli.Usage("the row would overwrite agent %s%s, who seems to be another person: give the row an id of its own, or change that agent with rondo agent set",
			had, earlier.where())
	}
	setFields(doc, r, had, "")
	a, err := put(ctx, to, manifest.Thing{Noun: catalog.Agent, ID: id, Doc: doc}, wanted.Name)
	if err == nil {
		t.ledger.note(id, entry{line: r.line, row: r.content()})
		if key := addressKey(wanted.Email); key != "" && t.byEmail[key] == "" {
			t.byEmail[key] = id
		}
		if had.deleted {
			a = a.noting("restores a deleted agent")
		}
	}
	return a, err
}

// sameAgent reports whether a row may update an agent. byID means that the row gives the id, and
// inFile that an earlier row with other values describes the agent too.
func sameAgent(had, row person, byID, inFile bool) bool {
	names, emails := had.names(row), had.emails(row)
	switch {
	case inFile && (names == different || emails == different):
		return false
	case inFile && !byID && emails == unknown: // namesakes
		return false
	case byID:
		return emails != different || names == same || names == unknown
	case emails == unknown: // only a derived id connects them, so the row must not gain a stranger's role
		return names == same || len(had.words()) == 0 && had.Role == "agent" || had.Name == row.Name
	}
	return emails == same && (names != different || had.renamedTo(row))
}
