package connectors

import (
	"cmp"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// OptOut is the Type of a customer's message that asks for no more messages, such as STOP.
const OptOut = "opt_out"

// optOutKeywords are Twilio's default keywords. They are honoured on WhatsApp too, where the
// provider does not block messages itself.
var optOutKeywords = []string{"STOP", "STOPALL", "UNSUBSCRIBE", "CANCEL", "END", "QUIT", "REVOKE", "OPTOUT"}

// IsOptOut reports whether the text of a message is an opt-out keyword.
func IsOptOut(message string) bool {
	message = strings.Trim(message, " \t\r\n.!")
	return slices.ContainsFunc(optOutKeywords, func(keyword string) bool { return strings.EqualFold(keyword, message) })
}

// ReplyAddress returns the address for a reply to a customer's message, in the format of the
// connector's API. It returns nil if Rondo cannot send there: on Messenger and Instagram through
// Meta, and in WhatsApp groups.
func (e Event) ReplyAddress(c store.Connector) *store.ReplyAddress {
	a := store.ReplyAddress{Connector: c.ID, OptedOut: e.Type == OptOut}
	customer := cmp.Or(e.Customer.Phone, e.Customer.ID)
	switch {
	case c.Kind == "twilio" && e.Channel == "sms":
		a.From, a.To = e.Inbox, customer
	case c.Kind == "twilio":
		a.From, a.To = e.Channel+":"+e.Inbox, e.Channel+":"+customer
	case c.Kind == telegram:
		a.From, a.To = e.Account, e.Conversation.ID
	case c.Kind == whatsApp && e.Channel == whatsApp && e.Conversation.ID == "" && e.Account != "":
		a.From, a.To = e.Account, customer
	}
	clean := func(address string) bool {
		return address == "" || isValidAddress(address) && store.SanitizeText(address, store.MaxAddressBytes) == address
	}
	if a.To == "" || !clean(a.To) || !clean(a.From) {
		return nil
	}
	return &a
}
