package rest

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/input/address"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

// An address can be written in many ways, and package address reduces them to one normal form.
// This file chooses the default region for phone numbers without a country code, and adds normal
// forms to commands and searches.

// InboxAddressNormalizer returns the address parsing rules of an inbox. If there is no such inbox, it
// returns the cluster's default, which applies to contacts created through the API.
func InboxAddressNormalizer(v *store.State, id store.InboxID) address.Normalizer {
	region := v.Settings.Numbering.Region
	inbox, exists := v.Inboxes.ByID(id)
	if !exists {
		return address.Normalizer{Region: region}
	}
	return NewAddressNormalizer(inbox, region)
}

// NewAddressNormalizer is like InboxAddressNormalizer, given the inbox and the cluster's default region.
func NewAddressNormalizer(inbox store.Inbox, region string) address.Normalizer {
	normalizer := address.NormalizerForChannel(inbox.Channel.Kind, region)
	normalizer.Region = cmp.Or(inbox.PhoneRegion, normalizer.Region)
	return normalizer
}

// WithNormalizedAddresses adds the normal forms of its addresses to command, if the feature level
// allows.
func WithNormalizedAddresses(v *store.State, command fsm.Command) fsm.Command {
	if !v.Has(feature.NormalizedAddresses) {
		return command
	}
	form, _ := command.(fsm.SubmitForm)
	return fsm.WithNormalizedAddresses(command, func(inbox store.InboxID, written string) string {
		normalizer := InboxAddressNormalizer(v, inbox)
		if form.Public { // a visitor types a phone number, even if digits are ids on the inbox's channel
			normalizer.Region = cmp.Or(normalizer.Region, v.Settings.Numbering.Region)
		}
		return normalizer.Normalize(written)
	})
}

// NormalizeCommandAddresses applies WithNormalizedAddresses to a command before it is proposed.
func (a *API) NormalizeCommandAddresses(command fsm.Command) fsm.Command {
	switch command.(type) {
	case fsm.ReceiveMessage, fsm.OpenConversation, fsm.SubmitForm, fsm.PutContact, fsm.DecideOnSender, fsm.EraseSetAside:
		v, release := a.Cluster.Borrow(0)
		defer release()
		return WithNormalizedAddresses(v, command)
	default: // other commands have no addresses, so skip borrowing the state
		return command
	}
}

// FindContactByAddress returns the contact that has the address in any format. A string of digits
// is also tried as a channel id.
func FindContactByAddress(v *store.State, written string) (store.Contact, bool) {
	from := store.Sender{Address: written, Normalized: InboxAddressNormalizer(v, "").Normalize(written)}
	if row, found := v.Contacts.BySender(from); found {
		return row, true
	}
	return v.Contacts.BySender(store.Sender{Address: written, Normalized: address.Normalizer{}.Normalize(written)})
}

// ValidatePhoneRegion returns a validation error if this node has no numbering plan for region.
func ValidatePhoneRegion(region string) error {
	if region == "" || address.IsKnownRegion(region) {
		return nil
	}
	hint := "; use a two-letter ISO 3166 code, such as DE"
	switch upper := strings.ToUpper(region); {
	case upper == "UK":
		hint = "; the United Kingdom is GB"
	case address.IsKnownRegion(upper):
		hint = fmt.Sprintf("; did you mean %s?", upper)
	}
	return ValidationProblem(strictjson.BodyError("/phone_region", "country", fmt.Sprintf("%q is not a country code with a known numbering plan%s", strictjson.TruncateInput(region), hint)))
}
