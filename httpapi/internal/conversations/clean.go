package conversations

import (
	"strings"
	"unicode/utf8"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/input/customertext"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// cleanMessageID returns the id under which a message is stored. Decoding turns every broken character into U+FFFD, so
// an id with that character is rejected: it could stand for several messages.
func cleanMessageID(c *rest.Request, clean *customertext.Cleaner, id string) string {
	if strings.ContainsRune(id, utf8.RuneError) {
		c.AddFieldError(store.FieldError{Pointer: "/id", Code: "encoding", Detail: "not valid Unicode; send a binary id in base64"})
	}
	return clean.ChannelID(id)
}

// cleanOpening cleans the sender's name, the tags and the attributes' values, such as a subject.
func cleanOpening(clean *customertext.Cleaner, o *fsm.OpenConversation) {
	cleanSender(clean, "from", o.From)
	cleanAttributes(clean, o.Attributes)
	o.Tags = clean.Tags("tags", o.Tags)
}

func cleanAttributes(clean *customertext.Cleaner, attributes map[string]string) {
	for _, attribute := range store.SortedAttributes(attributes) {
		attributes[attribute.Name] = clean.Line("attributes."+attribute.Name, attribute.Value, store.MaxAttributeRunes)
	}
}

// cleanSender cleans the name that a customer has chosen. Their address comes from the channel, and is
// validated. sender may be nil.
func cleanSender(clean *customertext.Cleaner, field string, sender *store.Sender) {
	if sender != nil && sender.Name != "" {
		sender.Name = clean.Line(field+".name", sender.Name, store.MaxNameRunes)
	}
}
