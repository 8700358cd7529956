package importer

import (
	"regexp"
	"slices"

	"github.com/rondohq/rondo/cmd/rondo/internal/sheet"
	"github.com/rondohq/rondo/fsm/shellword"
)

// ownerLikeHeader matches headers, in the form of sheet.NormalizeName, that may name an agent.
var ownerLikeHeader = regexp.MustCompile(
	`owners?($|[^sh])|assigne|sales(person|rep)|account(manager|exec)|respons[ai]ble|betreuer|besitzer|inhaber|zuständig|propr?i[eé]t[aá]`)

var statusLikeHeader = regexp.MustCompile(`^((user|account|employment)?status|(is|in)?active|aktiv|deactivated|disabled|suspended)$`)

func (l *columnLayout) checkIgnoredColumns() (warnings []notice) {
	for at := range l.header {
		if warning := l.checkIgnoredColumn(at); warning != nil {
			warnings = append(warnings, *warning)
		}
	}
	return warnings
}

// checkIgnoredColumn returns a warning if routing would need a column that is ignored, or nil. Without its owners,
// for example, an import sends existing customers through the rotation.
func (l *columnLayout) checkIgnoredColumn(at int) *notice {
	header := l.header[at]
	column := "assignee"
	if l.isContactFile {
		column = "owner"
	}
	switch name := sheet.NormalizeName(header); {
	case l.fieldAt(at) != "":
	case l.isAgentFile && statusLikeHeader.MatchString(name):
		return new(newNotice("status_ignored", header,
			"column %q is ignored, so people who have left are imported too; remove their rows", header))
	case slices.Contains(l.names, column) && l.cellIndexes[column] == nil && ownerLikeHeader.MatchString(name):
		return new(newNotice("owner_ignored", header,
			"column %q is ignored, so no %s is imported; read it with --map %s, or confirm with --map %s=",
			header, column, shellword.Quote(column+"="+header), column))
	}
	return nil
}
