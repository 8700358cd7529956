package importer

import (
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/internal/sheet"
)

func TestOwnerColumnsOfCRMExports(t *testing.T) {
	for _, header := range []string{"Lead Owner", "Owner.Email", "Owner.Name", "Salesperson", "assignedUserName", "Person - Owner"} {
		_, r, err := firstRow(contactColumns, "Email,OwnerId,"+header+"\nkim@example.com,005x,Ben")
		if err != nil || r.cells["owner"] != "Ben" || r.cells["email"] != "kim@example.com" {
			t.Errorf("%s: %v, %v", header, r.cells, err)
		}
	}
}

func TestIgnoredOwnerColumnIsAWarning(t *testing.T) {
	for _, c := range []struct {
		columns       []sheet.Column
		headers, flag string
		warnings      int
	}{
		{contactColumns, "OwnerId,Account Owner", "", 2},
		{contactColumns, "OwnerId,Lead Owner", "", 0},
		{contactColumns, "Ownership,Notes", "", 0},
		{contactColumns, "OwnerId,Notes", "owner=", 0},
		{contactColumns, "OwnerId,Notes", "field.crm-owner=OwnerId", 0},
		{conversationColumns, "Case Owner,Notes", "", 1},
		{agentColumns, "OwnerId,Notes", "", 0},
		{agentColumns, "Status,Weight", "", 1},
	} {
		l, _ := newColumnLayout(c.columns, strings.Fields(c.flag))
		table, err := sheet.Options{}.Open(strings.NewReader("Name,Email,"+c.headers+"\nKim,kim@example.com,a,b"), l.columns)
		if err == nil {
			_, err = l.locateColumns(table)
		}
		if got := l.checkIgnoredColumns(); err != nil || len(got) != c.warnings {
			t.Errorf("%s with --map %q: %q, %v", c.headers, c.flag, got, err)
		}
	}
}
