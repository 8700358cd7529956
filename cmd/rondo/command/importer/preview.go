package importer

import (
	"bytes"
	"cmp"
	"context"
	"encoding/csv"
	"errors"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/sheet"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi"
	"github.com/rondohq/rondo/httpapi/client"
)

// The limits of a file that a node reads. The CLI streams its file, and so has higher ones.
const (
	maxPreviewRows    = 50_000
	maxPreviewColumns = 1000
	maxPreviewBytes   = 64 << 20 // of an unpacked workbook, and of all cells
)

// Preview implements httpapi.Importer. It imports the rows one at a time, in file order.
func Preview(
	ctx context.Context, api http.RoundTripper, kind string, file []byte, options httpapi.ImportOptions,
) (httpapi.ImportPreview, error) {
	c, err := client.New(client.Options{Servers: []string{"preview.invalid"}, Transport: api})
	if err != nil {
		return httpapi.ImportPreview{}, err
	}
	index, err := fetchNameIndex(ctx, c)
	if err != nil {
		return httpapi.ImportPreview{}, err
	}
	var importer rowImporter = &contactImporter{index: index, options: options}
	if kind == "agents" {
		importer = &onboardingImporter{agentImporter: &agentImporter{index: index, options: options}}
	}
	reading := sheet.Options{
		Sheet: options.Sheet, PreferredSheet: kind, ChooseFirst: true,
		MaxUnpackedBytes: maxPreviewBytes, MaxColumns: maxPreviewColumns, Interrupt: ctx.Err,
	}
	preview, layout, err := inspectUpload(file, reading, importer.columns(), options.Columns)
	if err != nil {
		return preview, describeFileError(err)
	}
	if len(layout.cellIndexes) == 0 {
		return preview, nil
	}
	table, err := reading.Open(bytes.NewReader(file), layout.columns)
	if err != nil {
		return preview, err
	}
	preview.Rows, err = previewRows(ctx, importTarget{Client: c, isDryRun: true}, importer, table, layout)
	return preview, err
}

// inspectUpload reads the whole file first, so that one beyond a limit is rejected quickly. fields may be nil.
func inspectUpload(
	file []byte, reading sheet.Options, columns []sheet.Column, fields []string,
) (httpapi.ImportPreview, *columnLayout, error) {
	preview := httpapi.ImportPreview{Rows: []httpapi.ImportRow{}}
	layout, err := newColumnLayout(columns, nil)
	if err != nil {
		return preview, nil, err
	}
	table, err := reading.Open(bytes.NewReader(file), layout.columns)
	if err != nil {
		return preview, nil, err
	}
	if fields == nil {
		_, _ = layout.locateColumns(table) // if no header is known, the user chooses the fields
	} else if err := layout.assignColumns(table.Header, fields); err != nil {
		return preview, nil, err
	}
	preview.Sheet, preview.Fields = table.Sheet, layout.names
	preview.Sheets = append([]string{}, table.Sheets...)
	for at, header := range table.Header {
		column := httpapi.ImportColumn{Header: header, Field: layout.fieldAt(at), Warning: layout.checkIgnoredColumn(at)}
		preview.Columns = append(preview.Columns, column)
	}
	return preview, layout, checkRows(table, preview.Columns)
}

// checkRows enforces the limits, and sets the example of each column.
func checkRows(table *sheet.Reader, columns []httpapi.ImportColumn) error {
	for rows, size := 0, 0; rows <= maxPreviewRows && size <= maxPreviewBytes; rows++ {
		from, err := table.Next()
		switch {
		case errors.Is(err, io.EOF) && rows == 0:
			return newInputError("required", "", "the file needs a row of column names, and at least one row below it")
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return err
		}
		for at, cell := range from.Cells {
			size += len(cell)
			columns[at].Example = cmp.Or(columns[at].Example, store.TruncateText(strings.TrimSpace(cell)))
		}
	}
	return sheet.ErrTooLarge
}

func describeFileError(err error) error {
	if _, hasCode := errors.AsType[*notice](err); hasCode {
		return err
	}
	if syntax, isSyntax := errors.AsType[*csv.ParseError](err); isSyntax {
		return newInputError("unclosed_quote", strconv.Itoa(syntax.StartLine), "%v", err)
	}
	if wide, isWide := errors.AsType[*sheet.ExtraCellsError](err); isWide {
		return newInputError("extra_cells", strconv.Itoa(wide.Line), "%v", err)
	}
	if errors.Is(err, sheet.ErrTooLarge) {
		return newInputError("too_large", "", "the file has more than %d rows or %d columns, or unpacks to more than %d MiB "+
			"or 200 times its size; split it, or use rondo import", maxPreviewRows, maxPreviewColumns, maxPreviewBytes>>20)
	}
	return newInputError("unreadable", "", "%v", err)
}

// previewRows gives all writes about one person to the first of their rows, because the revision that a later row
// has seen exists only in the copy.
func previewRows(
	ctx context.Context, to importTarget, importer rowImporter, table *sheet.Reader, layout *columnLayout,
) ([]httpapi.ImportRow, error) {
	var views []httpapi.ImportRow
	firstRows := map[string]int{}
	writes := map[string][]httpapi.ImportWrite{}
	position := firstRowOrderToken()
	for i := 0; ; i++ {
		from, err := table.Next()
		if errors.Is(err, io.EOF) {
			return views, nil
		}
		if err != nil {
			return nil, err
		}
		r := layout.extractRow(from)
		position = position.next()
		r.orderToken = position
		result, err := importOrReject(ctx, to, importer, r)
		position.finish()
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return nil, err
		}
		views = append(views, viewRow(r, result))
		if len(result.writes) == 0 {
			continue
		}
		if first, isRepeated := firstRows[result.ID]; isRepeated {
			views[i].WrittenWith = views[first].Line
		} else {
			firstRows[result.ID] = i
		}
		writes[result.ID] = mergeWrites(writes[result.ID], result.writes)
		views[firstRows[result.ID]].Request = new(combineWrites(writes[result.ID]))
	}
}

// mergeWrites keeps the first precondition and the last body of each path.
func mergeWrites(earlier, later []httpapi.ImportWrite) []httpapi.ImportWrite {
	for _, write := range later {
		if at := slices.IndexFunc(earlier, func(other httpapi.ImportWrite) bool { return other.Path == write.Path }); at >= 0 {
			earlier[at].Body = write.Body
		} else {
			earlier = append(earlier, write)
		}
	}
	return earlier
}

func viewRow(r row, result rowResult) httpapi.ImportRow {
	view := httpapi.ImportRow{
		Line:     r.line,
		Name:     cmp.Or(r.name(), r.cells["email"], r.cells["phone"], r.cells["mobile"], r.cells["addresses"], result.ID),
		Outcome:  cmp.Or(outcomeLabels[result.Outcome], result.Outcome),
		Changes:  result.changes,
		Warnings: slices.Concat(result.notes, result.Warnings),
	}
	if result.cause == nil {
		return view
	}
	view.Reason = &notice{Code: "invalid", Detail: result.Detail}
	if reason, hasCode := errors.AsType[*notice](result.cause); hasCode {
		view.Reason = reason
	}
	if problem, isFromAPI := errors.AsType[*client.Problem](result.cause); isFromAPI {
		view.Reason.Code, view.Problem = problem.Code, problem.Body
	}
	return view
}
