package importer

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/sheet"
	"github.com/rondohq/rondo/fsm/input/customertext"
)

func optionalColumn(name string, known ...string) sheet.Column {
	return sheet.Column{Name: name, Aliases: known, Optional: true}
}

// personColumn returns a column that web forms have too.
func personColumn(meaning customertext.Meaning, further ...string) sheet.Column {
	return optionalColumn(string(meaning), append(meaning.Aliases(), further...)...)
}

// ownerColumn has the headers under which CRMs export a contact's owner. If a file has several, the first in this list is read.
var ownerColumn = optionalColumn("owner",
	"contact owner", "assigned to", "account manager",
	"owner email", "contact owner email", "lead owner email", // before the names, which two agents can share
	"lead owner", "owner name", "owner full name", "contact owner name", "lead owner name", "person - owner", "sales owner",
	"salesperson", "sales rep", "assigned user name", "assigned user", "owned by", "responsible",
	"betreuer", "kundenbetreuer", "inhaber", "zuständig",
)

// The columns of each kind of import. The alternative names are those used by other products, and in German.
var (
	nameColumns = []sheet.Column{
		personColumn(customertext.Name, "anzeigename"),
		personColumn(customertext.FirstName, "vorname"), personColumn(customertext.MiddleName), personColumn(customertext.LastName, "nachname"),
	}
	mailColumn = personColumn(customertext.Email,
		"e-mail-adresse", "mail address", "mailadresse", "work email", "work email address", "email 1")

	agentColumns = append([]sheet.Column{
		optionalColumn("id", "login", "user name", "user", "agent id", "user id"), mailColumn,
		optionalColumn("role", "rolle"), optionalColumn("kind"), optionalColumn("teams", "team"),
		optionalColumn("languages", "language", "sprachen", "sprache"), optionalColumn("regions", "region", "regionen"),
		optionalColumn("skills", "skill", "fähigkeiten"), optionalColumn("max open", "capacity", "limit", "kapazität"),
		optionalColumn("share", "weight", "turns per round", "anteil", "gewicht"),
	}, nameColumns...)

	contactColumns = append([]sheet.Column{
		optionalColumn("id", "contact id", "customer id"), optionalColumn("record id", "record id - contact"), mailColumn, optionalColumn("addresses"),
		personColumn(customertext.Phone, "telephone number", "telefon", "telefonnummer"),
		personColumn(customertext.Mobile, "mobile number", "cell number", "cell phone number", "handy", "mobil"),
		optionalColumn("whatsapp", "whatsapp number", "whatsapp phone number", "whatsapp phone"),
		ownerColumn, optionalColumn("tags", "labels", "group membership", "categories"),
		optionalColumn("language", "locale", "preferred language", "sprache"), optionalColumn("region"), optionalColumn("blocked"),
		personColumn(customertext.Company, "organisation name", "firma", "unternehmen"),
	}, nameColumns...)

	conversationColumns = []sheet.Column{
		optionalColumn("id", "conversation id", "conversation", "ticket id", "ticket", "case id", "record id"), optionalColumn("inbox", "channel"),
		optionalColumn("from", "phone", "phone number", "email", "requester email", "customer email", "user email", "contact email", "address", "associated contact",
			"mobile phone", "work phone"),
		optionalColumn("contact id"),
		optionalColumn("name", "contact name", "customer name", "requester", "requester name", "full name", "user name", "customer", "contact"),
		optionalColumn("assignee", "assigned to", "agent", "assigned agent", "owner", "ticket owner", "teammate currently assigned"),
		optionalColumn("tags", "labels", "conversation tag", "conversation tags"), optionalColumn("priority", "ticket priority"),
		optionalColumn("status", "state", "ticket status", "current conversation state", "conversation state", "conversation status"),
	}
)

// repeatedHeaders matches the further headers, in the form of sheet.NormalizeName, of columns that exports have
// several of. Faxes, assistants and company switchboards do not identify a person.
var repeatedHeaders = map[string]*regexp.Regexp{
	"email":  regexp.MustCompile(`^(email\d*(address|value)?\d*|(work|home|personal|other|secondary)email|additionalemailaddresses)$`),
	"phone":  regexp.MustCompile(`^((business|home|work|other|primary|car)?phone\d*(number|value)?|telephone)$`),
	"mobile": regexp.MustCompile(`^(mobile|cell)(phone)?\d+$`),
	"from":   regexp.MustCompile(`^((requester|customer)?(email|phone)|phonenumber)$`),
}

// A columnLayout says which cells of a file's rows belong to each column.
type columnLayout struct {
	columns     []sheet.Column      // as given to package sheet
	names       []string            // the name of each of columns in a row
	mapped      map[string][]string // headers by column name, from --map; none: the column is ignored
	cellIndexes map[string][]int    // cell indexes by column name
	labels      map[int]int         // the cell that says which kind of phone a cell holds
	header      []string

	isAgentFile, isContactFile bool
	splitName                  bool // the file has a name column and only one of first name and last name
}

// fieldPrefix starts the name of a column that sets a custom field, such as field.plan.
const fieldPrefix = "field."

func hasColumn(columns []sheet.Column, name string) bool {
	return slices.ContainsFunc(columns, func(c sheet.Column) bool { return c.Name == name })
}

// allowsMultipleHeaders reports whether a column can be read from several headers.
func allowsMultipleHeaders(name string) bool {
	return name == "from" || name == "company" || isListColumn(name)
}

func isListColumn(name string) bool {
	return slices.Contains(addressColumns, name) || slices.Contains([]string{"tags", "teams", "languages", "regions", "skills"}, name)
}

// isAgentEmail reports whether a column is an agent's email address, of which there is only one.
func (l *columnLayout) isAgentEmail(name string) bool { return l.isAgentFile && name == "email" }

// newColumnLayout applies the --map flags to columns.
func newColumnLayout(columns []sheet.Column, maps []string) (*columnLayout, error) {
	l := &columnLayout{mapped: map[string][]string{}, cellIndexes: map[string][]int{}, labels: map[int]int{}}
	l.isAgentFile, l.isContactFile = hasColumn(columns, "role"), hasColumn(columns, "addresses")
	for _, pair := range maps {
		name, header, err := parseMapFlag(pair, columns, l.isAgentFile || l.isContactFile)
		if err != nil {
			return nil, err
		}
		if !hasColumn(columns, name) {
			columns = append(slices.Clip(columns), optionalColumn(name))
		}
		l.mapped[name] = slices.DeleteFunc(append(l.mapped[name], header), func(h string) bool { return h == "" })
		if len(l.mapped[name]) > 1 && !allowsMultipleHeaders(name) {
			return nil, cli.UsageErrorf("--map names two headers for %s: only addresses, lists and the company can have several", name)
		}
	}
	for _, c := range columns {
		name := c.Name
		if headers, isMapped := l.mapped[name]; isMapped {
			for _, header := range headers {
				l.columns, l.names = append(l.columns, sheet.Column{Name: header}), append(l.names, name)
			}
			continue
		}
		if known := slices.DeleteFunc(append([]string{name}, c.Aliases...), l.isMapped); len(known) > 0 {
			c.Name, c.Aliases = known[0], known[1:]
			c.MayRepeat = isListColumn(name) && !l.isAgentEmail(name)
			l.columns, l.names = append(l.columns, c), append(l.names, name)
		}
	}
	return l, nil
}

// parseMapFlag parses COLUMN=HEADER. It also accepts the reverse order where that is unambiguous.
func parseMapFlag(pair string, columns []sheet.Column, fields bool) (name, header string, err error) {
	if left, right, ok := strings.Cut(pair, "="); ok {
		if field, custom := strings.CutPrefix(left, fieldPrefix); custom && fields {
			if field == "" || !customertext.HasOnlyIDCharacters(field) {
				return "", "", cli.UsageErrorf("--map is %q: a field's name has letters, digits and hyphens, as in field.annual-revenue=Revenue", pair)
			}
			return left, strings.TrimSpace(right), nil
		}
		for _, sides := range [][2]string{{left, right}, {right, left}} {
			if at := slices.IndexFunc(columns, func(c sheet.Column) bool { return sheet.NormalizeName(c.Name) == sheet.NormalizeName(sides[0]) }); at >= 0 {
				return columns[at].Name, strings.TrimSpace(sides[1]), nil
			}
		}
	}
	if fields {
		columns = append(slices.Clip(columns), optionalColumn(fieldPrefix+"NAME"))
	}
	return "", "", cli.UsageErrorf("--map is %q: use COLUMN=HEADER, where COLUMN is one of %s", pair, columnNames(columns))
}

func columnNames(columns []sheet.Column) string {
	var names []string
	for _, c := range columns {
		names = append(names, c.Name)
	}
	return strings.Join(names, ", ")
}

// isMapped reports whether --map has given the header to a column.
func (l *columnLayout) isMapped(header string) bool {
	for _, headers := range l.mapped {
		if slices.ContainsFunc(headers, func(h string) bool { return sheet.NormalizeName(h) == sheet.NormalizeName(header) }) {
			return true
		}
	}
	return false
}

// locateColumns finds the cells of each column, and describes where each header goes.
func (l *columnLayout) locateColumns(table *sheet.Reader) (string, error) {
	var read, ignored []string
	l.header = table.Header
	take := func(name string, at int) {
		l.assignColumn(name, at)
		read = append(read, fmt.Sprintf("%q as %s", table.Header[at], name))
	}
	for i, at := range table.ColumnIndexes {
		if at >= 0 {
			take(l.names[i], at)
		}
	}
	for at, header := range table.Header {
		for i, name := range l.names {
			if _, isMapped := l.mapped[name]; !isMapped && l.fieldAt(at) == "" && l.isRepeatedHeader(i, header) {
				take(name, at)
			}
		}
		if l.fieldAt(at) == "" && header != "" {
			ignored = append(ignored, fmt.Sprintf("%q", header))
		}
	}
	if len(read) == 0 {
		return "", fmt.Errorf("no recognised column in %q; use these column names: %s; or name yours with --map", table.Header, strings.Join(l.names, ", "))
	}
	if len(ignored) > 0 {
		return strings.Join(read, ", ") + "; ignored: " + strings.Join(ignored, ", "), nil
	}
	return strings.Join(read, ", "), nil
}

// assignColumns is locateColumns for a user who has chosen the column of each header.
func (l *columnLayout) assignColumns(header, names []string) error {
	if len(names) != len(header) {
		return newInputError("columns", "", "the file has %d columns, but columns has %d entries: give one for each", len(header), len(names))
	}
	l.header = header
	for at, name := range names {
		if slices.Contains(l.names, name) {
			l.assignColumn(name, at)
		} else if name != "" {
			return newInputError("columns", "", "columns has %.40q: use an empty string or one of %s", name, strings.Join(l.names, ", "))
		}
	}
	return nil
}

func (l *columnLayout) assignColumn(name string, at int) {
	l.cellIndexes[name] = append(l.cellIndexes[name], at)
	stem, isValue := strings.CutSuffix(sheet.NormalizeName(l.header[at]), "value")
	if isValue && at > 0 && strings.HasPrefix(sheet.NormalizeName(l.header[at-1]), stem) {
		l.labels[at] = at - 1
	}
	l.splitName = l.cellIndexes["name"] != nil && (l.cellIndexes["first name"] == nil) != (l.cellIndexes["last name"] == nil)
}

// fieldAt returns the column that a cell belongs to, or "".
func (l *columnLayout) fieldAt(at int) string {
	for _, name := range l.names {
		if slices.Contains(l.cellIndexes[name], at) {
			return name
		}
	}
	return ""
}

// isRepeatedHeader reports whether header is a further instance of column i.
func (l *columnLayout) isRepeatedHeader(i int, header string) bool {
	name, plain := l.names[i], sheet.NormalizeName(header)
	if l.isAgentEmail(name) || !allowsMultipleHeaders(name) {
		return false
	}
	// An address column beside a sender's email address or phone number is a postal one.
	known := slices.ContainsFunc(l.columns[i].Aliases, func(known string) bool { return sheet.NormalizeName(known) == plain && known != "address" })
	return known || isListColumn(name) && plain == name || repeatedHeaders[name] != nil && repeatedHeaders[name].MatchString(plain)
}

// floatID matches a numeric id that a program has exported as a floating-point number.
var floatID = regexp.MustCompile(`^([0-9]+)\.0$`)

// extractRow extracts the non-empty cells of a row. Several cells of one column become one list, or else
// the first one counts.
func (l *columnLayout) extractRow(from sheet.Row) row {
	r := row{line: from.Line, cells: map[string]string{}, seemsCutOff: from.SeemsCutOff}
	for name, indexes := range l.cellIndexes {
		for _, at := range indexes {
			text := unescapeCell(strings.TrimSpace(from.Cells[at]))
			if strings.HasSuffix(name, "id") {
				text = floatID.ReplaceAllString(text, "$1")
			}
			if name == "from" && sheet.NormalizeName(l.header[at]) == "associatedcontact" {
				text = firstContactWithEmail(text)
			}
			if name == "from" && text != "" {
				r.senders = append(r.senders, text)
			}
			label, labelled := l.labels[at]
			switch {
			case isEmptyValue(name, text), labelled && strings.Contains(strings.ToLower(from.Cells[label]), "fax"):
			case !isListColumn(name) || l.isAgentEmail(name) || r.cells[name] == "":
				r.cells[name] = cmp.Or(r.cells[name], text)
			default:
				r.cells[name] += "\n" + text
			}
		}
	}
	if l.splitName {
		r.joinNameParts()
	}
	if l.isContactFile {
		r.moveAddressIDs()
	}
	return r
}
