package sheet

import (
	"archive/zip"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
)

// A workbook (ECMA-376) is a ZIP file of XML parts: a list of sheets, a table of shared strings,
// the number formats, and one part per sheet.
//
// The library excelize cannot replace this reader. Its row iterator does not tell a number from a text, so a number that
// has lost digits looks intact, and it stops without an error at invalid XML. Its other functions hold every cell up to
// each row's last one in memory, so that a workbook of 5 KB can take 1 GB.

const (
	workbookPart  = "xl/workbook.xml"
	relationsPart = "xl/_rels/workbook.xml.rels"

	maxSharedStrings = 4 << 20
	maxListEntries   = 1 << 17   // sheets, relations and formats; Excel allows 65,490 formats
	maxTokenBytes    = 1 << 20   // one tag or text; Excel allows 32,767 characters in a cell
	maxSharedBytes   = 256 << 20 // all shared strings together
)

// A workbook holds what is needed to interpret the cells of its sheets.
type workbook struct {
	sharedStrings []string
	formats       []string // number format by cell style
	from1904      bool     // dates count from 1904 instead of 1900
}

// findWorkbookPart returns a part by name, or nil. Part names are case-insensitive.
func findWorkbookPart(archive *zip.Reader, name string) *zip.File {
	at := slices.IndexFunc(archive.File, func(f *zip.File) bool { return strings.EqualFold(strings.ReplaceAll(f.Name, `\`, "/"), name) })
	if at < 0 {
		return nil
	}
	return archive.File[at]
}

// A workbookPartReader reads XML tokens in bounded memory: it keeps no stack of open elements, and limits the
// size of a token.
type workbookPartReader struct {
	decoder *xml.Decoder
	in      *io.LimitedReader
}

func openWorkbookPart(archive *zip.Reader, name string) (*workbookPartReader, error) {
	f := findWorkbookPart(archive, name)
	if f == nil {
		return nil, fmt.Errorf("%q is missing", name)
	}
	in, err := f.Open()
	if err != nil {
		return nil, fmt.Errorf("unpack %q: %w", name, err)
	}
	p := &workbookPartReader{in: &io.LimitedReader{R: in}}
	p.decoder = xml.NewDecoder(p.in)
	return p, nil
}

// errTooLong reports a token or cell above maxTokenBytes.
var errTooLong = fmt.Errorf("a value is longer than %d MiB", maxTokenBytes>>20)

func (p *workbookPartReader) nextToken() (xml.Token, error) {
	p.in.N = maxTokenBytes
	token, err := p.decoder.RawToken()
	if p.in.N <= 0 {
		return nil, errTooLong
	}
	return token, err //nolint:wrapcheck // callers compare it with io.EOF
}

// eachElement calls visit for each start tag in a part.
func eachElement(archive *zip.Reader, name string, visit func(*workbookPartReader, xml.StartElement) error) error {
	p, err := openWorkbookPart(archive, name)
	for err == nil {
		var token xml.Token
		if token, err = p.nextToken(); errors.Is(err, io.EOF) {
			return nil
		}
		if e, ok := token.(xml.StartElement); ok {
			err = visit(p, e)
		}
	}
	return err
}

// findElements returns the start tags of a part that have one of the names, in order.
func findElements(archive *zip.Reader, name string, wanted ...string) (list []xml.StartElement, err error) {
	err = eachElement(archive, name, func(p *workbookPartReader, e xml.StartElement) error {
		if slices.Contains(wanted, e.Name.Local) {
			list = append(list, e)
		}
		if len(list) > maxListEntries || p.decoder.InputOffset() > 2*ratioExemptBytes {
			return fmt.Errorf("%q is too large", name)
		}
		return nil
	})
	return list, err
}

func attribute(e xml.StartElement, name string) string {
	for _, a := range e.Attr {
		if a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}

// readText returns the value of the cell or shared string that ends with the tag end. It omits
// formulas and phonetic guides.
func (p *workbookPartReader) readText(end string) (string, error) {
	var b strings.Builder
	inValue, phonetic := false, false
	for b.Len() <= maxTokenBytes {
		token, err := p.nextToken()
		if errors.Is(err, io.EOF) {
			err = io.ErrUnexpectedEOF
		}
		if err != nil {
			return "", err
		}
		switch t := token.(type) {
		case xml.StartElement:
			inValue, phonetic = t.Name.Local == "t" || t.Name.Local == "v", phonetic || t.Name.Local == "rPh"
		case xml.EndElement:
			if t.Name.Local == end {
				return unescape(b.String()), nil
			}
			inValue, phonetic = false, phonetic && t.Name.Local != "rPh"
		case xml.CharData:
			if inValue && !phonetic {
				b.Write(t)
			}
		}
	}
	return "", errTooLong
}

// listWorksheets returns the worksheets of a workbook in order.
func (o Options) listWorksheets(archive *zip.Reader, columns []Column) ([]table, error) {
	relations, err := findElements(archive, relationsPart, "Relationship")
	if err != nil {
		return nil, err
	}
	parts, worksheets := map[string]string{}, map[string]string{} // by kind, and by relation id
	for _, e := range relations {
		kind, target := path.Base(attribute(e, "Type")), attribute(e, "Target")
		if !strings.HasPrefix(target, "/") {
			target = path.Join("/xl", target)
		}
		if parts[kind] = target[1:]; kind == "worksheet" {
			worksheets[attribute(e, "Id")] = target[1:]
		}
	}
	book := &workbook{}
	if err := errors.Join(book.readSharedStrings(archive, parts["sharedStrings"]), book.readFormats(archive, parts["styles"])); err != nil {
		return nil, err
	}
	listed, err := findElements(archive, workbookPart, "workbookPr", "sheet")
	var tables []table
	for _, e := range listed {
		if flag := attribute(e, "date1904"); flag == "1" || flag == "true" {
			book.from1904 = true
		}
		if name, target := attribute(e, "name"), worksheets[attribute(e, "id")]; target != "" {
			tables = append(tables, table{name, strings.HasSuffix(strings.ToLower(attribute(e, "state")), "hidden"),
				func() (*Reader, error) { return book.openSheet(archive, name, target, columns, o) }})
		}
	}
	return tables, err
}

func (w *workbook) readSharedStrings(archive *zip.Reader, name string) error {
	if findWorkbookPart(archive, name) == nil { // all strings are inline
		return nil
	}
	size := 0
	return eachElement(archive, name, func(p *workbookPartReader, e xml.StartElement) error {
		if e.Name.Local != "si" {
			return nil
		}
		text, err := p.readText("si")
		w.sharedStrings = append(w.sharedStrings, text)
		if size += len(text); size > maxSharedBytes || len(w.sharedStrings) > maxSharedStrings {
			return fmt.Errorf("more than %d distinct values or %d MiB of text: save the sheet as CSV", maxSharedStrings, maxSharedBytes>>20)
		}
		return err
	})
}

func (w *workbook) readFormats(archive *zip.Reader, name string) error {
	if findWorkbookPart(archive, name) == nil {
		return nil
	}
	list, err := findElements(archive, name, "numFmt", "cellXfs", "xf")
	custom, ofCells := map[string]string{}, false
	for _, e := range list {
		switch id := attribute(e, "numFmtId"); {
		case e.Name.Local == "numFmt":
			custom[id] = attribute(e, "formatCode")
		case e.Name.Local == "cellXfs": // earlier xf elements are named styles
			ofCells = true
		case ofCells:
			w.formats = append(w.formats, classifyNumberFormat(id, custom))
		}
	}
	return err
}
