// Package sheet reads tables as spreadsheets and other programs export them: delimited text, Excel
// workbooks (.xlsx), and ZIP files of either. It detects the encoding, separator and sheet, skips
// title rows and empty rows, and matches headers case-insensitively or by alternative names.
//
// Reader.Found reports what was detected. The package does not interpret cells. Start with
// sheet.go, then header.go (locating the columns), archive.go (size limits, choosing a sheet) and
// xlsx.go.
package sheet
