package importer

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/rondohq/rondo/cmd/rondo/internal/sheet"
	"github.com/rondohq/rondo/fsm/store"
)

// A row is one table row, indexed by column name.
type row struct {
	line       int
	cells      map[string]string // non-empty cells only
	duplicates uint32            // number of identical earlier rows
	orderToken *rowOrderToken

	senders []string // all addresses of a conversation's customer; the from cell has the first

	seemsCutOff bool
}

// A fingerprint identifies a row. It is stable across runs, even if other rows were edited.
type fingerprint [12]byte

func (r row) computeFingerprint(columns []sheet.Column) fingerprint {
	h := sha256.New()
	for _, c := range columns {
		h.Write([]byte(r.cells[c.Name] + "\x00"))
	}
	h.Write(binary.BigEndian.AppendUint32(nil, r.duplicates))
	return fingerprint(h.Sum(nil)[:12])
}

func (f fingerprint) String() string { return hex.EncodeToString(f[:]) }

// contentKey returns a text that only identical rows share.
func (r row) contentKey() string { return fmt.Sprintf("%q", r.cells) }

// name returns the name column, or else the first, middle and last name.
func (r row) name() string {
	if name := r.cells["name"]; name != "" {
		return collapseWhitespace(name)
	}
	return collapseWhitespace(r.cells["first name"] + " " + r.cells["middle name"] + " " + r.cells["last name"])
}

// joinNameParts completes a name column that holds only a part of the name, as beside "Surname".
func (r row) joinNameParts() {
	missing := func(column string) string {
		if strings.Contains(" "+nameKey(strings.ReplaceAll(r.cells["name"], ",", " "))+" ", " "+nameKey(r.cells[column])+" ") {
			return ""
		}
		return r.cells[column]
	}
	switch first, middle, last := missing("first name"), missing("middle name"), missing("last name"); {
	case r.cells["name"] == "":
	case first != "":
		r.cells["name"] = first + " " + middle + " " + r.cells["name"]
	case last != "":
		r.cells["name"] += " " + middle + " " + last
	}
}

// moveAddressIDs treats a contact's id as an address if it is one, because an id survives erasure.
func (r row) moveAddressIDs() {
	for _, column := range []string{"id", "record id"} {
		if r.cells[column] == "" {
			continue
		}
		addresses, _ := parseAddresses(r) // take rejects the row
		if id := r.cells[column]; store.IsEmailOrPhone(id, addresses) {
			if delete(r.cells, column); !slices.Contains(person{Addresses: addresses}.addressKeys(false), addressKey(id)) {
				r.cells["addresses"] = strings.TrimSpace(r.cells["addresses"] + "\n" + id)
			}
		}
	}
}

// collapseWhitespace collapses all whitespace in a cell to single spaces.
func collapseWhitespace(cell string) string { return strings.Join(strings.Fields(cell), " ") }

var (
	// formulaError matches a spreadsheet's formula errors.
	formulaError = regexp.MustCompile(`^#(REF!|N/A|VALUE!|NAME\?|DIV/0!|NUM!|NULL!)$`)
	// totalsLabel matches the label of a totals row.
	totalsLabel = regexp.MustCompile(`^(?i:(grand |sub)?totals?|sum|summe|gesamt|total général|totale?)( ?:)?$`)
	// amountPattern matches the other cells of a totals row.
	amountPattern = regexp.MustCompile(`^[0-9.,]+$`)
)

// isTotalsRow reports whether r is a totals row.
func (r row) isTotalsRow() bool {
	named := false
	for _, cell := range r.cells {
		if totalsLabel.MatchString(cell) {
			named = true
		} else if !amountPattern.MatchString(cell) {
			return false
		}
	}
	return named
}

// validate rejects a row that contains a formula error or a rounded id.
func (r row) validate() error {
	for _, name := range slices.Sorted(maps.Keys(r.cells)) {
		for cell := range strings.SplitSeq(r.cells[name], "\n") {
			if formulaError.MatchString(cell) {
				return newInputError("formula_error", cell, "%s is %q, which is a spreadsheet formula error", name, cell)
			}
			if strings.HasSuffix(name, "id") && strings.Contains(cell, "+") && roundedNumber.MatchString(cell) { // 1e5 may be a real id
				return checkAddress(name, cell)
			}
		}
	}
	return nil
}

// thousandsPattern matches a number such as 1,000, whose separator may be a decimal mark or not.
var thousandsPattern = regexp.MustCompile(`^[1-9][0-9]{0,2}[.,][0-9]{3}$`)

// normaliseInteger normalises integers that a spreadsheet has written as 5.0 or 5.00E+00.
func normaliseInteger(cell string) string {
	n, err := strconv.ParseFloat(strings.Replace(norm.NFKC.String(cell), ",", ".", 1), 64)
	if err != nil || n < 0 || n > 1e9 || n != math.Trunc(n) || thousandsPattern.MatchString(cell) {
		return cell
	}
	return strconv.FormatFloat(n, 'f', 0, 64)
}

// toAnySlice converts a list of strings for use in a cli.Doc.
func toAnySlice(list []string) []any {
	values := make([]any, 0, len(list))
	for _, text := range list {
		values = append(values, text)
	}
	return values
}
