package batch

// ImportOptions say how to import a file.
type ImportOptions struct {
	Sheet string `json:"sheet"` // The sheet of a workbook. Defaults to the first one that has the columns.

	// The field of each column, in order; an empty string ignores the column. By default, the headers decide.
	Columns []string `json:"columns"`

	AddTags       *bool `json:"add_tags"`       // Whether a row adds to a contact's tags, instead of replacing them. Defaults to true.
	Available     bool  `json:"available"`      // Whether new agents start as available.
	CreateTeams   bool  `json:"create_teams"`   // Whether to create the teams that do not exist.
	RequireTeams  *bool `json:"require_teams"`  // Whether an unknown team rejects the row, instead of causing a warning. Defaults to true.
	KeepLanguages bool  `json:"keep_languages"` // Whether to store a language such as `German` as written, instead of as `de`.
	RestoreOwners bool  `json:"restore_owners"` // Whether a row can give a contact back to an earlier owner.

	// The ids of the agents for whom a row can undo a deletion, suspension or demotion that someone else made; `*` means all.
	RestoreAccess []string `json:"restore_access"`
}

// An ImportPreview is how a file is read, and what importing it would do.
type ImportPreview struct {
	Sheet   string         `json:"sheet"`   // The sheet that is read; empty for a text file.
	Sheets  []string       `json:"sheets"`  // The visible sheets.
	Fields  []string       `json:"fields"`  // The fields that a column can have.
	Columns []ImportColumn `json:"columns"` // The file's columns, in order.
	Rows    []ImportRow    `json:"rows"`    // The results, in order. Empty if no column has a field.
}

// An ImportColumn is a column of the file.
type ImportColumn struct {
	Header  string        `json:"header"`            // The column's name in the file.
	Example string        `json:"example"`           // Its first value.
	Field   string        `json:"field"`             // The field that it sets; empty if it is ignored.
	Warning *ImportNotice `json:"warning,omitempty"` // Why ignoring it may be a mistake.
}

// An ImportRow is the result of one row.
type ImportRow struct {
	Line     int            `json:"line"`               // The line of a text file or the row of a sheet, starting at 1.
	Name     string         `json:"name"`               // The person's name, or else an address or id.
	Outcome  string         `json:"outcome"`            // What would happen to the row.
	Changes  []ImportChange `json:"changes,omitempty"`  // The fields that would change.
	Warnings []ImportNotice `json:"warnings,omitempty"` // The values that are converted or omitted, or may never match.
	Reason   *ImportNotice  `json:"reason,omitempty"`   // Why the row is rejected or skipped.
	Problem  any            `json:"problem,omitempty"`  // The error response, if the API would reject the row.
	Request  *ImportWrite   `json:"request,omitempty"`  // The line to send to `POST /v1/batch`.

	// The line of an earlier row about the same person, whose request includes this row's changes.
	WrittenWith int `json:"written_with,omitempty"`
}

// An ImportChange is a field that a row changes.
type ImportChange struct {
	Field  string `json:"field"`  // The field, such as `owner` or `limits.open`.
	Before string `json:"before"` // The stored value; empty if there is none. Lists are separated by commas.
	After  string `json:"after"`  // The new value.
}

// An ImportWrite is a request that imports a row.
type ImportWrite struct {
	Method  string         `json:"method"`             // The HTTP method.
	Path    string         `json:"path"`               // The request path.
	Body    map[string]any `json:"body"`               // The request body.
	IfMatch string         `json:"if_match,omitempty"` // The revision that the preview saw.
}

// An ImportNotice is an error or a warning about a file, a column or a row.
type ImportNotice struct {
	Code   string `json:"code"`   // The kind of problem, such as `other_person` or `no_country`.
	Value  string `json:"value"`  // The value or the person that it concerns; may be empty.
	Detail string `json:"detail"` // A human-readable description.
}

func (n *ImportNotice) Error() string { return n.Detail }
