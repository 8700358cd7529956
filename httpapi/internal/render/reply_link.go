package render

import (
	"cmp"
	"net/url"
	"strings"

	"github.com/rondohq/rondo/fsm"
	phone "github.com/rondohq/rondo/fsm/input/address"
	"github.com/rondohq/rondo/fsm/store"
)

// A replyLinkView is where an agent replies to the customer.
type replyLinkView struct {
	// The provider's link, else the inbox's `reply_url`, else a link to the customer's address. Null if there is none.
	// Addresses and names need the permission `contacts.read`.
	URL *string `json:"url"`
	Via *string `json:"via"` // The kind of link.
	// Whether a connector reports the agents' replies. If not, record them with `self_reported`.
	Reported bool `json:"reported"`
}

// The kinds of reply link. Some are also kinds of channel.
const (
	viaProvider = "provider"
	viaTemplate = "template"
	viaEmail    = "email"
	viaSMS      = "sms"
	viaPhone    = "phone"
	viaWhatsApp = "whatsapp"
)

// ReplyLinkKinds lists the kinds of reply link.
var ReplyLinkKinds = []string{viaProvider, viaTemplate, viaEmail, viaSMS, viaPhone, viaWhatsApp}

// replyAddresses holds a contact's first address of each kind.
type replyAddresses struct{ contact, name, first, email, phone string }

var phoneSeparators = strings.NewReplacer(" ", "", "(", "", ")", "", "-", "", ".", "", "/", "")

func replyAddressesOf(contact store.Contact) replyAddresses {
	found := replyAddresses{contact: string(contact.ID), name: contact.Name}
	for i := range contact.Addresses {
		address := phone.AsDialed(contact.Addresses[i], contact.NormalizedAddress(i))
		found.first = cmp.Or(found.first, address)
		number := phoneSeparators.Replace(address) // a number without a country keeps its spelling
		switch digits := strings.TrimPrefix(number, "+"); {
		case strings.Count(address, "@") == 1 && !strings.ContainsAny(address, " ,;:<>"): // one recipient, and no provider's id
			found.email = cmp.Or(found.email, address)
		case len(digits) >= 3 && len(digits) <= 15 && strings.Trim(digits, "0123456789") == "":
			found.phone = cmp.Or(found.phone, number)
		}
	}
	return found
}

func (a replyAddresses) likelyChannel() string {
	switch a.first {
	case "":
	case a.email:
		return viaEmail
	case a.phone:
		return viaSMS
	}
	return ""
}

// replyLink returns the best link for a reply, or "". preview may be nil.
func replyLink(row *store.Conversation, template, channel string, to replyAddresses, preview *messagePreviewView) (link, via string) {
	if link := store.AttributeValue(row.Attributes, fsm.URLAttribute); isWebURL(link) {
		return link, viaProvider
	}
	if link := fillReplyTemplate(template, row.ID, to); link != "" {
		return link, viaTemplate
	}
	switch {
	case channel == viaWhatsApp && strings.HasPrefix(to.phone, "+"):
		return "https://wa.me/" + to.phone[1:], viaWhatsApp
	case (channel == viaSMS || channel == "rcs") && to.phone != "":
		return "sms:" + to.phone, viaSMS
	case to.phone != "" && (to.email == "" || channel == viaPhone || channel == "voice"):
		return "tel:" + to.phone, viaPhone
	case to.email != "":
		return mailtoLink(to.email, preview), viaEmail
	default:
		return "", ""
	}
}

func isWebURL(link string) bool {
	return strings.HasPrefix(link, "https://") || strings.HasPrefix(link, "http://")
}

// fillReplyTemplate returns "" if the customer lacks an address that the template needs.
func fillReplyTemplate(template string, conversation store.ConversationID, to replyAddresses) string {
	for _, field := range [...]struct{ placeholder, value string }{
		{"{address}", to.first}, {"{email}", to.email}, {"{phone}", to.phone},
		{"{name}", to.name}, {"{contact}", to.contact}, {"{conversation}", string(conversation)},
	} {
		if !strings.Contains(template, field.placeholder) {
			continue
		}
		if strings.Trim(field.value, ".") == "" { // browsers resolve a path segment of dots, even if it is escaped
			field.value = ""
		}
		if field.value == "" && field.placeholder != "{name}" {
			return ""
		}
		escape := escapeAddress
		if isWebURL(template) {
			escape = escapeURLPart
		}
		template = strings.ReplaceAll(template, field.placeholder, escape(field.value))
	}
	return template
}

// mailtoLink follows RFC 6068.
func mailtoLink(address string, preview *messagePreviewView) string {
	link := "mailto:" + escapeAddress(address)
	if preview == nil || preview.Subject == "" {
		return link
	}
	subject := preview.Subject
	if !strings.HasPrefix(strings.ToLower(subject), "re:") {
		subject = "Re: " + subject
	}
	return link + "?subject=" + escapeURLPart(subject)
}

// escapeURLPart escapes a value for a path, a query or a fragment.
func escapeURLPart(value string) string {
	return strings.ReplaceAll(url.QueryEscape(value), "+", "%20")
}

var addressSigns = strings.NewReplacer("%40", "@", "%2B", "+")

// escapeAddress keeps the signs that mail programs and diallers expect unescaped.
func escapeAddress(value string) string { return addressSigns.Replace(escapeURLPart(value)) }
