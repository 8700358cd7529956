package ingest

import (
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
)

// Where agents can read the whole of a connector's messages. A preview does not count.
const (
	readInProvider = "provider"
	readInRondo    = "rondo"
	readInHelpDesk = "help_desk"
	readInRelay    = "relay"
	readInReplyURL = "reply_url"
	readNowhere    = "nowhere"
)

// ReadingPlaces lists the results of ReadingPlace.
var ReadingPlaces = []string{readInProvider, readInRondo, readInHelpDesk, readInRelay, readInReplyURL, readNowhere}

// ReadingPlace returns where agents can read a customer's whole message, as far as the configuration shows.
func ReadingPlace(v *store.State, c store.Connector) string {
	inbox, _ := v.Inboxes.Get(c.Inbox)
	switch {
	case c.Kind == fsm.FormKind:
		return readInRondo
	case c.IsHelpDesk(), ChannelKind(c) == "email", mappingOf(c).Where.URL != "":
		return readInProvider
	case len(c.SecretsAt(connectors.RelaySecret, v.NowMs)) > 0:
		return readInRelay
	case canShowMessages(inbox.ReplyURL, c):
		return readInReplyURL
	}
	for other := range v.Connectors.Active() {
		if other.Links && other.Inbox == c.Inbox && other.IsHelpDesk() {
			return readInHelpDesk
		}
	}
	return readNowhere
}

// canShowMessages reports whether a reply_url leads to a web page, and needs no address that the connector's senders lack.
func canShowMessages(template string, c store.Connector) bool {
	if !strings.HasPrefix(template, "http") { // sms: and the like open an empty message
		return false
	}
	needsEmail, needsPhone := strings.Contains(template, "{email}"), strings.Contains(template, "{phone}")
	switch c.Kind {
	case "whatsapp", "twilio":
		return !needsEmail
	case "generic": // a sender has one address, of any kind
		return !needsEmail || !needsPhone
	default:
		return !needsEmail && !needsPhone
	}
}

// ReportsReplies reports whether a connector is sure to see the agents' replies. WhatsApp, Telegram and mail
// servers report them only in some setups, which Rondo cannot detect.
func ReportsReplies(c store.Connector) bool {
	if c.Kind == fsm.IMAPKind || c.Kind == fsm.Microsoft365Kind {
		return c.Setting("sent_folder") != SentFolderOff
	}
	if c.PollsTickets() {
		return helpdesk.ReportsReplies(c.Setting)
	}
	return c.HasTicketMessages() || len(mappingOf(c).Types.Replies) > 0
}

// ChannelKind returns the usual kind of channel of a connector's messages, or "".
func ChannelKind(c store.Connector) string {
	switch c.Kind {
	case "twilio":
		return "sms"
	case fsm.IMAPKind, fsm.Microsoft365Kind:
		return "email"
	case "generic":
		return ""
	default:
		return c.Kind
	}
}

// mappingOf returns a generic connector's mapping, or the zero value.
func mappingOf(c store.Connector) connectors.Generic {
	channel, _ := ChannelOf(c)
	mapping, _ := channel.(connectors.Generic)
	return mapping
}
