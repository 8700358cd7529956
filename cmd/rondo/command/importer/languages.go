package importer

import (
	"regexp"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

var languageCode = regexp.MustCompile(`^[a-z]{2,3}(-[A-Za-z0-9]{2,8})*$`)

// convertLanguage returns the code for the name of a language. It keeps a name that an agent already has, because the
// cluster then routes by that name.
func (r *nameIndex) convertLanguage(written string, keep bool) (string, []notice) {
	if keep || written == "" || languageCode.MatchString(written) {
		return written, nil
	}
	code := store.ReadLanguage(written)
	hasVariant := strings.Contains(code, "-") // ReadLanguage does not keep its usual capitals
	if code != "" && !hasVariant && !r.abilities["language"][written] {
		return code, []notice{newNotice("language_converted", written,
			"the language %q is stored as %s, because routing compares codes; to keep it, use --keep-languages", written, code)}
	}
	return written, []notice{newNotice("language_not_a_code", written,
		"the language %q matches only that exact spelling: use a code such as de or pt-BR, or confirm with --keep-languages", written)}
}

// checkAbility warns of a contact's language or region that no agent has, if agents have any.
func (r *nameIndex) checkAbility(kind, value string) []notice {
	if known := r.abilities[kind]; len(known) == 0 || known[value] {
		return nil
	}
	return []notice{newNotice("unmatched_"+kind, value, "no agent has the %s %q: spell it as the agents do, or give it to one", kind, value)}
}
