package contacts

import (
	"fmt"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/input/address"
	"github.com/rondohq/rondo/fsm/query/rulelint"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// A contactCheck collects the warnings about a write to a contact.
//
// Invariant: a warning reveals no contact, address or rule that the caller cannot read.
type contactCheck struct {
	state         *store.State
	by            fsm.Caller
	readsContacts bool
	warnings      []render.WarningView
}

func newContactCheck(c *rest.Request, v *store.State) *contactCheck {
	by := c.Principal.Caller(v)
	return &contactCheck{state: v, by: by, readsContacts: by.CheckPermission("contacts.read") == nil}
}

func (k *contactCheck) warn(code, format string, args ...any) {
	warning := render.WarningView{Code: code, Detail: fmt.Sprintf(format, args...)}
	if !slices.Contains(k.warnings, warning) {
		k.warnings = append(k.warnings, warning)
	}
}

func warnOfSavedContact(c *rest.Request, d rest.Applied, put fsm.PutContact) []render.WarningView {
	row, _ := d.State.Contacts.ByID(put.ID)
	check := newContactCheck(c, d.State)
	if d.Created {
		check.checkNewID(row)
	}
	if row.Blocked {
		check.checkBlock(row)
	}
	check.checkLetterCase(row)
	return check.warnings
}

// checkNewID warns if the caller seems to have used an address in place of an id.
func (k *contactCheck) checkNewID(row store.Contact) {
	id := string(row.ID)
	if holder, found := k.findOtherHolder(row, id); found {
		k.warnings = append(k.warnings, render.WarnOfAddressAsID(store.ResourceContact, id, string(holder.ID)))
		return
	}
	// Digits alone are also a usual id in a CRM, so they count as an address only if they are blocked.
	if len(row.Addresses) == 0 && (address.LooksComplete(id) || row.Blocked && address.LooksNational(id)) {
		k.warn("no_address", "%s is only the new contact's id, so messages from that address do not reach the contact; "+
			"add the address (rondo contact set %[1]s --addresses %[1]s)", id)
	}
}

// checkBlock warns of addresses in a form in which providers do not report senders, and of duplicates that are not blocked.
func (k *contactCheck) checkBlock(row store.Contact) {
	normalizer := rest.InboxAddressNormalizer(k.state, "")
	for _, text := range row.Addresses {
		shown := text
		if !k.readsContacts {
			shown = "one of the addresses"
		}
		switch {
		case isMalformedEmail(text):
			k.warn("inexact_address", "%s is not one complete email address, and a block matches only exact addresses; "+
				"list each address, or close a whole domain's conversations with a rule on contact.domain", shown)
		case !address.LooksNational(text):
		case normalizer.Region == "":
			k.warn("no_country_code", "no default country is set, so blocking %s does not block its international form; write the number "+
				"with + and its country code (such as +14155550123), or set a default country: rondo contact numbering set REGION", shown)
		case !strings.HasPrefix(normalizer.Normalize(text), "+"):
			k.warn("no_country_code", "%s is not a number of the default country (%s), so its international form is not blocked; "+
				"write the number with + and its country code", shown, normalizer.Region)
		}
	}
	for _, duplicate := range k.findDuplicates(row) {
		if !duplicate.Blocked {
			k.warn("duplicate_remains", "contact %s seems to have one of these addresses, and is not blocked; if it is the same person, "+
				"block it too (rondo contact block %[1]s)", duplicate.ID)
		}
	}
}

// isMalformedEmail reports whether text is a pattern, a list or a part of an email address. A handle such as @kim is not,
// but @kim.lee is, because it cannot be told from a domain.
func isMalformedEmail(text string) bool {
	user, domain, found := strings.Cut(text, "@")
	if !found {
		return false
	}
	return strings.ContainsAny(text, "*;") || strings.Contains(domain, "@") || (user == "") == strings.Contains(domain, ".")
}

// checkErasure takes the contact as it was. Its warnings repeat none of the erased data.
func (k *contactCheck) checkErasure(erased store.Contact) {
	if erased.Blocked {
		k.warn("block_lifted", "erasing this contact lifts their block, so their messages open conversations again; "+
			"to block them again, run: rondo contact create ID --addresses ADDRESS --blocked")
	}
	for _, name := range k.listErasureFields() {
		if store.AttributeValue(erased.Fields, name) == "" {
			k.warn("erasure_not_sent", "the contact had no custom field %s, so a webhook cannot pass the erasure on; "+
				"delete the contact in the other system now", name)
		}
	}
	for _, duplicate := range k.findDuplicates(erased) {
		k.warn("duplicate_remains", "contact %s seems to have one of the erased addresses, and was not erased; if it is the same person, "+
			"erase it too (rondo contact erase %[1]s --yes)", duplicate.ID)
	}
}

// checkMerge takes the contact that was merged away as it was.
func (k *contactCheck) checkMerge(survivor, merged store.Contact) {
	for _, name := range k.listErasureFields() {
		if lost := store.AttributeValue(merged.Fields, name); lost != "" && lost != store.AttributeValue(survivor.Fields, name) {
			k.warn("id_dropped", "the merge has dropped the %s %q, so an erasure will not reach that record; "+
				"merge the contacts in the other system too", name, lost)
		}
	}
}

// listErasureFields returns the custom fields by which webhooks pass erasures on.
func (k *contactCheck) listErasureFields() (names []string) {
	if !k.readsContacts {
		return nil
	}
	for webhook := range k.state.Webhooks.AscendByID("") {
		names = append(names, webhook.Format.ErasureFields...)
	}
	return names
}

func (k *contactCheck) checkLetterCase(row store.Contact) {
	if !k.readsContacts || k.by.CheckPermission("rules.read") != nil {
		return
	}
	isVisible := func(rule store.RuleID) bool { return !k.by.HidesID(k.state, store.ResourceRule, string(rule)) }
	for _, found := range rulelint.FindCaseMismatches(k.state, row, isVisible) {
		k.warn("case_mismatch", "a rule tests for the tag %q, which %q does not match, because tags are case-sensitive; "+
			"to match the rule, use %[1]q", found.Tested, found.Given)
	}
}

// findDuplicates returns the other contacts that have one of row's addresses. Without a default country, that includes a
// phone number without its country code.
func (k *contactCheck) findDuplicates(row store.Contact) (duplicates []store.Contact) {
	forms := slices.Clone(row.Addresses)
	for _, text := range row.Addresses {
		if k.state.Settings.Numbering.Region == "" {
			forms = append(forms, guessNationalForms(text)...)
		}
	}
	for _, form := range forms {
		if other, found := k.findOtherHolder(row, form); found {
			duplicates = append(duplicates, other)
		}
	}
	return duplicates
}

// guessNationalForms removes each possible country code from an international number, with and without a trunk prefix in its place.
func guessNationalForms(text string) (forms []string) {
	digits, isInternational := strings.CutPrefix(address.Normalizer{}.Normalize(text), "+")
	if !isInternational || !address.LooksNational(digits) {
		return nil
	}
	const maxCountryCodeDigits = 3
	for length := 1; length <= maxCountryCodeDigits; length++ {
		forms = append(forms, digits[length:], "0"+digits[length:])
	}
	return forms
}

func (k *contactCheck) findOtherHolder(row store.Contact, text string) (store.Contact, bool) {
	other, found := rest.FindContactByAddress(k.state, text)
	return other, found && other.Handle != row.Handle && k.readsContacts && k.by.SeesContact(k.state, other.Handle)
}
