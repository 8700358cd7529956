package connectors

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/rondohq/rondo/fsm/store"
)

// DeduplicationKey returns the event's deduplication key, which is a valid message id (fsm.ReceiveMessage).
// It includes the connector's id, because two servers may use the same account number.
func (e Event) DeduplicationKey(connector string) string {
	return connector + ":" + hashParts(string(cmp.Or(e.parsedKind, e.Kind)), e.Channel, e.Account, e.Conversation.ID, e.ID)
}

// hashParts hashes parts to 128 bits of hex. Provider ids are too long for the cluster, and use
// other characters.
func hashParts(parts ...string) string {
	sum := sha256.New()
	for _, part := range parts {
		sum.Write([]byte(hex.EncodeToString([]byte(part)) + " ")) // keeps the boundaries between parts unambiguous
	}
	return hex.EncodeToString(sum.Sum(nil)[:16])
}

// Addresses returns the customer's contact addresses: first those shared with other channels,
// last the provider's own id. All belong to one contact. A provider may send the phone number in
// one delivery and only the id in the next.
func (e Event) Addresses(connector string) []string {
	e.Customer.dropPlaceholders() // an event that was read from a help desk's API is not sanitised
	var list []string
	for _, address := range []string{e.Customer.Phone, e.Customer.Email} {
		if isValidAddress(address) {
			list = append(list, address)
		}
	}
	if e.Customer.ID == "" {
		return list
	}
	own := e.addressOfID(connector)
	if !isValidAddress(own) {
		own = connector + ":" + hashParts(e.Account, e.Customer.ID)
	}
	list = append(list, own)
	if e.Channel == "zendesk" && e.Account != "" && isValidAddress(connector+":"+e.Customer.ID) {
		list = append(list, connector+":"+e.Customer.ID) // Zendesk's API and triggers do not name the account
	}
	return list
}

// AccountIDFromAddress returns the account that qualifies one of the connector's own addresses, or "".
func AccountIDFromAddress(connector, address string) string {
	qualified, own := strings.CutPrefix(address, connector+":")
	if account, _, found := strings.Cut(qualified, ":"); own && found && numericSource.MatchString(account) {
		return account
	}
	return ""
}

// addressOfID qualifies the customer's id so that ids from different providers cannot collide.
// WhatsApp and Telegram ids are not scoped to a connector.
func (e Event) addressOfID(connector string) string {
	switch {
	case e.Channel == whatsApp:
		return e.Customer.ID
	case e.Channel == telegram:
		return telegram + ":" + e.Customer.ID
	case e.Account == "":
		return connector + ":" + e.Customer.ID
	default:
		return connector + ":" + e.Account + ":" + e.Customer.ID
	}
}

func isValidAddress(address string) bool {
	return address != "" && len(address) <= store.MaxAddressBytes && utf8.ValidString(address) &&
		!strings.ContainsFunc(address, unicode.IsControl)
}

// RemoteID returns the provider's conversation id as the cluster stores it, unique within a
// connector. It returns "" if the provider sends none.
func (e Event) RemoteID() string {
	id := e.Conversation.ID
	if e.IsGroup {
		return e.GroupPrefix() + hashParts(e.Branch)
	}
	if e.Branch != "" {
		return hashParts(id, e.Branch)
	}
	if id != "" && !isValidAddress(id) {
		return hashParts(id)
	}
	return id
}

// GroupPrefix returns what the RemoteIDs of all customers in the event's group chat begin with.
func (e Event) GroupPrefix() string { return hashParts(e.Conversation.ID) + "/" }
