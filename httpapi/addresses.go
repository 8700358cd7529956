package httpapi

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/input/address"
	"github.com/rondohq/rondo/fsm/store"
)

// An address can be written in many ways, and package address reduces them to one normal form.
// This file chooses the default region for phone numbers without a country code, and adds normal
// forms to commands and searches.

// normalFormsFeatureLevel is the feature level from which nodes write normal forms.
const normalFormsFeatureLevel = 3

// inboxAddressRules returns the address parsing rules of an inbox. If there is no such inbox, it returns
// the cluster's default, which applies to contacts created through the API.
func inboxAddressRules(v *store.State, id store.InboxID) address.Reading {
	region := v.Settings.Numbering.Region
	inbox, there := v.Inboxes.ByID(id)
	if !there {
		return address.Reading{Region: region}
	}
	return addressRules(inbox, region)
}

// addressRules is like inboxAddressRules, given the inbox and the cluster's default region.
func addressRules(inbox store.Inbox, region string) address.Reading {
	how := address.OfChannel(inbox.Channel.Kind, region)
	how.Region = cmp.Or(inbox.PhoneRegion, how.Region)
	return how
}

// withNormalForms adds the normal forms of its addresses to command, if the feature level
// allows.
func withNormalForms(v *store.State, command fsm.Command) fsm.Command {
	if v.Semantics < normalFormsFeatureLevel {
		return command
	}
	return fsm.NormalForms(command, func(inbox store.InboxID, written string) string { return inboxAddressRules(v, inbox).Form(written) })
}

// normalizeCommandAddresses applies withNormalForms to a command before it is proposed.
func normalizeCommandAddresses(a *api, command fsm.Command) fsm.Command {
	switch command.(type) {
	case fsm.ReceiveMessage, fsm.OpenConversation, fsm.SubmitForm, fsm.PutContact:
		v, release := a.cluster.Borrow(0)
		defer release()
		return withNormalForms(v, command)
	default: // other commands have no addresses, so skip borrowing the state
		return command
	}
}

// findContactByAddress returns the contact that has the address in any format. A string of digits is also
// tried as a channel id.
func findContactByAddress(v *store.State, written string) (store.Contact, bool) {
	from := store.Sender{Address: written, Normal: inboxAddressRules(v, "").Form(written)}
	if row, found := v.Contacts.Writer(from); found {
		return row, true
	}
	return v.Contacts.Writer(store.Sender{Address: written, Normal: address.Reading{}.Form(written)})
}

// validatePhoneRegion returns a validation error if this node has no numbering plan for region.
func validatePhoneRegion(region string) error {
	if region == "" || address.KnownRegion(region) {
		return nil
	}
	hint := "; use a two-letter ISO 3166 code, such as DE"
	switch upper := strings.ToUpper(region); {
	case upper == "UK":
		hint = "; the United Kingdom is GB"
	case address.KnownRegion(upper):
		hint = fmt.Sprintf("; did you mean %s?", upper)
	}
	return validationProblem(bodyError("/phone_region", "country", fmt.Sprintf("%q is not a country code with a known numbering plan%s", truncateInput(region), hint)))
}
