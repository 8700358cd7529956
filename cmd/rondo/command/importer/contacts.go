package importer

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/google/uuid"

	"github.com/rondohq/rondo/cmd/rondo/command/manifest"
	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/sheet"
	"github.com/rondohq/rondo/httpapi/client"
)

// addressColumns are the columns that contain a contact's addresses.
var addressColumns = []string{"addresses", "phone", "mobile", "whatsapp", "email"}

// A contactImport creates and updates contacts.
type contactImport struct {
	roster *roster
	ledger ledger
	dry    bool
}

func (*contactImport) columns() []sheet.Column { return contactColumns }

func (*contactImport) apart(r row) (bool, []string) {
	addresses, _ := addressesOf(r) // take rejects the row
	return false, append(person{Addresses: addresses}.keys(false), r.cells["id"], r.cells["record id"])
}

// A match is the existing contact that a row refers to.
type match struct {
	person          // the zero value if there is none
	by     string   // the address that led to the contact; "" if the id did
	fresh  []string // the row's addresses that no contact has
}

func (t *contactImport) take(ctx context.Context, to target, r row) (answer, error) {
	doc, wanted, note, err := t.read(r)
	if err != nil {
		return answer{ID: r.cells["id"]}, err
	}
	had, err := t.identify(ctx, to.Client, r, wanted)
	if err != nil {
		return answer{ID: r.cells["id"]}, err
	}
	setFields(doc, r, had.person, t.roster.companyField)
	if len(had.fresh) > 0 {
		doc["addresses"] = texts(append(slices.Clone(had.Addresses), had.fresh...))
	}
	switch {
	case had.ID == "" && wanted.Name == "" && len(had.fresh) > 0:
		doc["name"] = had.fresh[0]
	case had.by != "" && had.names(wanted) == similar && len(wanted.words()) < len(had.words()):
		delete(doc, "name") // keep the fuller name
	}
	thing := manifest.Thing{Noun: catalog.Contact, ID: cmp.Or(had.ID, wanted.ID), Doc: doc}
	if thing.ID == "" {
		id, err := uuid.NewV7() // the id must not contain personal data, because it survives erasure
		if err != nil {
			return answer{}, fmt.Errorf("generate an id: %w", err)
		}
		thing.ID, thing.New = id.String(), true
	}
	earlier := t.ledger.get(thing.ID)
	generated := thing.New || earlier.generated
	a, err := put(ctx, to, thing, wanted.Name)
	if err == nil {
		t.ledger.note(thing.ID, entry{line: r.line, record: cmp.Or(r.cells["record id"], earlier.record), generated: generated})
	}
	if generated && t.dry || thing.New && err != nil { // no contact will ever have this id
		a.ID = ""
	}
	return a.noting(note), err
}

// read converts a row to a PUT body without addresses, and a note about what it omits.
func (t *contactImport) read(r row) (doc cli.Doc, wanted person, note string, err error) {
	wanted = person{ID: cmp.Or(r.cells["id"], r.cells["record id"]), Name: r.name()}
	if wanted.Addresses, err = addressesOf(r); err != nil {
		return nil, wanted, "", err
	}
	if wanted.ID == "" && len(wanted.Addresses) == 0 {
		return nil, wanted, "", cli.Usage("the row needs an id or an address to identify the contact")
	}
	if doc, err = docOf(catalog.Contact, r); err != nil {
		return nil, wanted, "", err
	}
	for _, column := range []string{"language", "region"} {
		if id := idForm(r.cells[column]); id != "" {
			doc[column] = id
		}
	}
	tags, lost := tagsOf(r.cells["tags"])
	if len(tags) > 0 {
		doc["tags"] = texts(tags)
	}
	owner, err := t.roster.agent("owner", r.cells["owner"])
	if owner != "" {
		doc["owner"] = owner
	}
	return doc, wanted, lostTags(lost), err
}

// identify returns the contact that a row updates, and rejects a row that would overwrite or merge
// with another person.
func (t *contactImport) identify(ctx context.Context, c *client.Client, r row, wanted person) (match, error) {
	found, fresh, err := lookUp(ctx, c, wanted)
	var ids []string
	for _, m := range found {
		ids = append(ids, m.ID)
	}
	if err == nil && r.turn.claim(ids...) {
		found, fresh, err = lookUp(ctx, c, wanted)
	}
	if err != nil || len(found) == 0 {
		return match{fresh: fresh}, err
	}
	had, last := found[0], found[len(found)-1]
	had.fresh = fresh
	earlier := t.ledger.get(had.ID)
	otherRecord := earlier.record != "" && r.cells["record id"] != "" && earlier.record != r.cells["record id"]
	switch {
	case len(found) > 1:
		return had, cli.Usage("the row would merge two contacts, %s and %s, who has %s: remove that address from the row, or use rondo contact merge",
			t.describe(had.person), t.describe(last.person), last.by)
	case had.by == "" && !sameByID(had.person, wanted, r.cells["id"] == "", earlier.line > 0):
		return had, cli.Usage("the row would overwrite contact %s, who seems to be another person: give the row an id of its own, or change that contact with rondo contact set",
			t.describe(had.person))
	case had.by != "" && (r.cells["id"] != "" || otherRecord || !sameByAddress(had.person, wanted, earlier.line > 0)):
		return had, cli.Usage("%s belongs to contact %s, and the row would overwrite them: remove that address from the row, or put that contact's id in the id column if it is the same person",
			had.by, t.describe(had.person))
	}
	return had, nil
}

// describe names a contact. A contact from this file is named by its line, because its id may be
// generated and differ between a dry run and the real one.
func (t *contactImport) describe(p person) string {
	if earlier := t.ledger.get(p.ID); earlier.line > 0 {
		return fmt.Sprintf("%q%s", p.Name, earlier.where())
	}
	return p.String()
}

// lookUp returns the distinct contacts that have the row's id or one of its addresses, and the
// addresses that none has.
func lookUp(ctx context.Context, c *client.Client, wanted person) (found []match, fresh []string, err error) {
	if wanted.ID != "" {
		p, err := personAt(ctx, c, catalog.Contact.Path(), wanted.ID)
		if err != nil {
			return nil, nil, err
		}
		if p.ID != "" {
			found = append(found, match{person: p})
		}
	}
	for _, address := range wanted.Addresses {
		if len(found) > 0 && slices.Contains(found[0].Addresses, address) {
			continue
		}
		p, err := contactWith(ctx, c, address)
		switch {
		case err != nil:
			return nil, nil, err
		case p.ID == "":
			fresh = append(fresh, address)
		case !slices.ContainsFunc(found, func(m match) bool { return m.ID == p.ID }):
			found = append(found, match{person: p, by: address})
		}
	}
	return found, fresh, nil
}

// sameByID reports whether a row may update the contact whose id it has. foreign means that it is
// a record id, which two products may give to different people. inFile means that an earlier row
// describes the contact too.
func sameByID(had, row person, foreign, inFile bool) bool {
	names := had.names(row)
	if inFile {
		return names == same || names != different && had.emails(row) != different
	}
	if foreign {
		return sameByAddress(had, row, false) || had.emails(row) == same
	}
	return names != different || had.addresses(row) != different && had.emails(row) != different
}

// sameByAddress reports whether a row may update the contact with which it shares an address.
func sameByAddress(had, row person, inFile bool) bool {
	switch emails := had.emails(row); had.names(row) {
	case same: // a stored contact may have a new email address, but two rows of one file are namesakes
		return emails != different || row.hasFullName() && !inFile
	case similar: // José García and María José García may share a phone
		return emails == same || emails == unknown && (!inFile || !had.hasFullName() || !row.hasFullName())
	case different: // a new family name, unless the file has both names
		return had.renamedTo(row) && !inFile
	default:
		return emails != different
	}
}
