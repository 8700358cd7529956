package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/google/uuid"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/sheet"
	"github.com/rondohq/rondo/fsm/input/customertext"
	"github.com/rondohq/rondo/httpapi"
	"github.com/rondohq/rondo/httpapi/client"
)

// addressColumns are the columns that contain a contact's addresses.
var addressColumns = []string{"addresses", "phone", "mobile", "whatsapp", "email"}

// A contactImporter creates and updates contacts.
type contactImporter struct {
	index   *nameIndex
	ledger  importedRecordTracker
	options httpapi.ImportOptions
	dryRun  bool

	newInARow atomic.Int64 // how many of the latest rows have found no contact
}

func (*contactImporter) columns() []sheet.Column { return contactColumns }

func (*contactImporter) orderingKeys(r row) (bool, []string) {
	addresses, _ := parseAddresses(r) // take rejects the row
	return false, append(person{Addresses: addresses}.addressKeys(false), r.cells["id"], r.cells["record id"])
}

// A contactMatch is the existing contact that a row refers to.
type contactMatch struct {
	person                // the zero value if there is none
	by           string   // the address that led to the contact; "" if the id did
	newAddresses []string // the row's addresses that no contact has

	warnings []notice
}

// minNewInARow is how many rows must have found no contact before the next one is presumed to be new.
const minNewInARow = 32

// importRow saves the lookups while the rows are new, as in a first import. A wrong guess costs one write, which the cluster rejects
// because the id or an address is taken.
func (t *contactImporter) importRow(ctx context.Context, to importTarget, r row) (rowResult, error) {
	if t.newInARow.Load() >= minNewInARow && !to.readOnly {
		result, err := t.importContact(ctx, to, r, t.presumeNew)
		if !errors.Is(err, errNotNew) && !cli.IsRejection(err) {
			return result, err
		}
	}
	return t.importContact(ctx, to, r, t.identifyContact)
}

var errNotNew = errors.New("the person exists")

// presumeNew looks up only national numbers. A write would not see a contact who got the number under another default country.
func (t *contactImporter) presumeNew(ctx context.Context, c *client.Client, _ row, wanted person) (contactMatch, error) {
	national := slices.DeleteFunc(slices.Clone(wanted.Addresses), func(address string) bool {
		return t.index.phoneRegion == "" || strings.HasPrefix(address, "+") || strings.Contains(address, "@")
	})
	found, _, err := findContacts(ctx, c, person{Addresses: national})
	if len(found) > 0 {
		err = errNotNew
	}
	return contactMatch{newAddresses: wanted.Addresses}, err
}

type identifyFunc func(context.Context, *client.Client, row, person) (contactMatch, error)

func (t *contactImporter) importContact(ctx context.Context, to importTarget, r row, identify identifyFunc) (rowResult, error) {
	doc, wanted, note, err := t.parseRow(r)
	if err != nil {
		return rowResult{ID: r.cells["id"]}, err
	}
	existing, err := identify(ctx, to.Client, r, wanted)
	if err != nil {
		return rowResult{ID: r.cells["id"]}, err
	}
	setCustomFields(doc, r, existing.person, t.index.companyField)
	if len(existing.newAddresses) > 0 {
		doc["addresses"] = toAnySlice(append(slices.Clone(existing.Addresses), existing.newAddresses...))
	}
	switch {
	case existing.ID == "" && wanted.Name == "" && len(existing.newAddresses) > 0:
		doc["name"] = existing.newAddresses[0]
	case existing.by != "" && existing.compareNames(wanted) == similar && len(wanted.nameWords()) < len(existing.nameWords()):
		delete(doc, "name") // keep the fuller name
	}
	if len(wanted.Tags) > 0 && isOn(t.options.AddTags) {
		doc["tags"] = toAnySlice(sortedSet(slices.Concat(existing.Tags, wanted.Tags)))
	} else if len(wanted.Tags) > 0 {
		doc["tags"] = toAnySlice(wanted.Tags)
	}
	warnings := t.setLanguageAndRegion(doc, r)
	isReplaced, err := t.namesReplacedOwner(ctx, to.Client, doc, existing.person)
	if err != nil {
		return rowResult{ID: existing.ID}, err
	}
	if isReplaced {
		warnings = append(warnings, newNotice("owner_kept", textAt(doc, "/owner"),
			"%s was the owner before, and the later change stays: to undo it, import with --restore-owners", doc["owner"]))
		delete(doc, "owner")
	}
	a, err := t.saveContact(ctx, to, r, doc, existing.person)
	a.Warnings = slices.Concat(t.index.checkPhoneNumbers(r, wanted.Addresses), existing.warnings, warnings, a.Warnings)
	return a.withNote(note), err
}

// namesReplacedOwner reports whether a row would give a contact back to an earlier owner, as a file from before the change does.
func (t *contactImporter) namesReplacedOwner(ctx context.Context, c *client.Client, doc cli.Doc, existing person) (bool, error) {
	changesOwner := existing.ID != "" && doc["owner"] != nil && doc["owner"] != existing.view["owner"]
	if !changesOwner || t.options.RestoreOwners || t.ledger.get(existing.ID).line > 0 {
		return false, nil
	}
	path := catalog.Contact.Path() + "/" + url.PathEscape(existing.ID) + "/revisions"
	var revisions struct{ Items []struct{ Revision uint64 } }
	if _, err := c.Do(ctx, http.MethodGet, path, nil, &revisions); err != nil {
		return false, err
	}
	for _, item := range revisions.Items {
		var past struct{ Configuration cli.Doc }
		if _, err := c.Do(ctx, http.MethodGet, fmt.Sprint(path, "/", item.Revision), nil, &past); err != nil {
			return false, err
		}
		if past.Configuration["owner"] == doc["owner"] {
			return true, nil
		}
	}
	return false, nil
}

func (t *contactImporter) saveContact(ctx context.Context, to importTarget, r row, doc cli.Doc, existing person) (rowResult, error) {
	id := cmp.Or(existing.ID, r.cells["id"], r.cells["record id"])
	needsID := id == ""
	if needsID {
		random, err := uuid.NewV7() // the id must not contain personal data, because it survives erasure
		if err != nil {
			return rowResult{}, fmt.Errorf("generate an id: %w", err)
		}
		id = random.String()
	}
	earlier := t.ledger.get(id)
	generated := needsID || earlier.generated
	a, err := planPerson(catalog.Contact, id, doc, existing)
	if err == nil {
		a, err = savePerson(ctx, to, a, r.name())
	}
	if err == nil {
		t.ledger.record(id, lastImportedRow{line: r.line, record: cmp.Or(r.cells["record id"], earlier.record), generated: generated})
	}
	if generated && t.dryRun || needsID && err != nil { // no contact will ever have this id
		a.ID = ""
	}
	return a, err
}

func (t *contactImporter) setLanguageAndRegion(doc cli.Doc, r row) []notice {
	language, warnings := t.index.convertLanguage(r.cells["language"], t.options.KeepLanguages)
	for _, field := range []struct{ name, value string }{{"language", language}, {"region", r.cells["region"]}} {
		if id := customertext.ToIDCharacters(field.value); id != "" {
			doc[field.name] = id
			warnings = append(warnings, t.index.checkAbility(field.name, id)...)
		}
	}
	return warnings
}

// parseRow converts a row to a PUT body without addresses and tags, and a note about what it omits.
func (t *contactImporter) parseRow(r row) (doc cli.Doc, wanted person, note notice, err error) {
	wanted = person{ID: cmp.Or(r.cells["id"], r.cells["record id"]), Name: r.name()}
	if wanted.Addresses, err = parseAddresses(r); err != nil {
		return nil, wanted, note, err
	}
	if wanted.ID == "" && len(wanted.Addresses) == 0 {
		return nil, wanted, note, newInputError("no_address", "", "the row needs an id or an address to identify the contact")
	}
	if doc, err = rowToDoc(catalog.Contact, r); err != nil {
		return nil, wanted, note, err
	}
	tags, lost := labelsToTags(r.cells["tags"])
	wanted.Tags = tags
	owner, err := t.index.resolveAgent("owner", r.cells["owner"])
	if owner != "" {
		doc["owner"] = owner
	}
	return doc, wanted, lostTagsNote(lost), err
}

// identifyContact returns the contact that a row updates, and rejects a row that would overwrite or merge
// with another person.
func (t *contactImporter) identifyContact(ctx context.Context, c *client.Client, r row, wanted person) (contactMatch, error) {
	found, fresh, err := findContacts(ctx, c, wanted)
	var ids []string
	for _, m := range found {
		ids = append(ids, m.ID)
	}
	if err == nil && r.orderToken.claim(ids...) {
		found, fresh, err = findContacts(ctx, c, wanted)
	}
	t.newInARow.Add(1)
	if len(found) > 0 {
		t.newInARow.Store(0)
	}
	found, warnings := t.omitSharedNumbers(r, wanted, found, fresh)
	if err != nil || len(found) == 0 {
		return contactMatch{newAddresses: fresh, warnings: warnings}, err
	}
	existing, last := found[0], found[len(found)-1]
	existing.newAddresses = fresh
	existing.warnings = warnings
	earlier := t.ledger.get(existing.ID)
	switch {
	case len(found) > 1:
		return existing, newInputError("two_contacts", existing.Name+", "+last.Name,
			"the row would merge two contacts, %s and %s, who has %s: remove that address from the row, or use rondo contact merge",
			t.describe(existing.person), t.describe(last.person), last.by)
	case existing.by == "" && !isSameContactByID(existing.person, wanted, r.cells["id"] == "", earlier.line > 0):
		return existing, newInputError("other_person", existing.String(),
			"the row would overwrite contact %s, who seems to be another person: "+
				"give the row an id of its own, or change that contact with rondo contact set",
			t.describe(existing.person))
	case existing.by != "" && (r.cells["id"] != "" || t.isOtherPerson(r, wanted, existing.person)):
		return existing, newInputError("shared_address", existing.Name+", "+existing.by,
			"%s belongs to contact %s, and the row would overwrite them: "+
				"remove that address from the row, or put that contact's id in the id column if it is the same person",
			existing.by, t.describe(existing.person))
	}
	return existing, nil
}

// isOtherPerson reports whether a row is not the contact with which it shares an address.
func (t *contactImporter) isOtherPerson(r row, wanted, existing person) bool {
	earlier := t.ledger.get(existing.ID)
	otherRecord := earlier.record != "" && r.cells["record id"] != "" && earlier.record != r.cells["record id"]
	return otherRecord || !isSameContactByAddress(existing, wanted, earlier.line > 0)
}

// omitSharedNumbers removes the other people whom only a phone number connects with the row, such as a company's switchboard.
// They keep the number. The row needs an address of its own, by which messages and the next import find its contact.
func (t *contactImporter) omitSharedNumbers(r row, wanted person, found []contactMatch, fresh []string) ([]contactMatch, []notice) {
	hasOwnContact := slices.ContainsFunc(found, func(m contactMatch) bool { return m.compareEmails(wanted) == same })
	var kept []contactMatch
	var warnings []notice
	for _, m := range found {
		emails := m.compareEmails(wanted)
		isOther := t.isOtherPerson(r, wanted, m.person) || hasOwnContact && emails == different
		if !phoneNumberPattern().MatchString(m.by) || emails == same || !isOther {
			kept = append(kept, m)
			continue
		}
		warnings = append(warnings, newNotice("shared_number", m.Name+", "+m.by,
			"%s belongs to contact %s, so the row is imported without it", m.by, t.describe(m.person)))
	}
	if len(kept) == 0 && len(fresh) == 0 {
		return found, nil
	}
	return kept, warnings
}

// phoneNumberPattern tells a number, in any spelling, from an email address or a user name.
var phoneNumberPattern = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^((?i)tel:|sms:|whatsapp:)?[^\pL@]{5}[^@]*$`) })

// describe names a contact. A contact from this file is named by its line, because its id may be
// generated and differ between a dry run and the real one.
func (t *contactImporter) describe(p person) string {
	if earlier := t.ledger.get(p.ID); earlier.line > 0 {
		return fmt.Sprintf("%q%s", p.Name, earlier.describeRow())
	}
	return p.String()
}

// findContacts returns the distinct contacts that have the row's id or one of its addresses, and the
// addresses that none has.
func findContacts(ctx context.Context, c *client.Client, wanted person) (found []contactMatch, fresh []string, err error) {
	if wanted.ID != "" {
		p, err := fetchPerson(ctx, c, catalog.Contact.Path(), wanted.ID)
		if err != nil {
			return nil, nil, err
		}
		if p.ID != "" {
			found = append(found, contactMatch{person: p})
		}
	}
	for _, address := range wanted.Addresses {
		if len(found) > 0 && slices.Contains(found[0].Addresses, address) {
			continue
		}
		p, err := findContactByAddress(ctx, c, address)
		switch {
		case err != nil:
			return nil, nil, err
		case p.ID == "":
			fresh = append(fresh, address)
		case !slices.ContainsFunc(found, func(m contactMatch) bool { return m.ID == p.ID }):
			found = append(found, contactMatch{person: p, by: address})
		}
	}
	return found, fresh, nil
}

// isSameContactByID reports whether a row may update the contact whose id it has. foreign means that it is
// a record id, which two products may give to different people. inFile means that an earlier row
// describes the contact too.
func isSameContactByID(existing, row person, foreign, inFile bool) bool {
	names := existing.compareNames(row)
	if inFile {
		return names == same || names != different && existing.compareEmails(row) != different
	}
	if foreign {
		return isSameContactByAddress(existing, row, false) || existing.compareEmails(row) == same
	}
	return names != different || existing.compareAddresses(row) != different && existing.compareEmails(row) != different
}

// isSameContactByAddress reports whether a row may update the contact with which it shares an address.
func isSameContactByAddress(existing, row person, inFile bool) bool {
	switch emails := existing.compareEmails(row); existing.compareNames(row) {
	case same: // a stored contact may have a new email address, but two rows of one file are namesakes
		return emails != different || row.hasFullName() && !inFile
	case similar: // José García and María José García may share a phone
		return emails == same || emails == unknown && (!inFile || !existing.hasFullName() || !row.hasFullName())
	case different: // a new family name, unless the file has both names
		return existing.isRenamedTo(row) && !inFile
	default:
		return emails != different
	}
}
