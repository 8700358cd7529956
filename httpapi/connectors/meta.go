package connectors

import (
	"crypto/sha256"
	"net/http"
	"net/url"
	"slices"
)

// Meta is the channel for WhatsApp (Cloud API), Messenger and Instagram, which one Meta app
// sends to one URL. Event.Channel names the product, and Event.Account the number or page.
//
// Messages that Rondo sends come back as agent replies, so a sender must remember their ids.
type Meta struct{}

var (
	metaSecret = SecretSetting{"app_secret", "the App Secret, shown in the Meta app dashboard under App settings > Basic"}
	metaToken  = SecretSetting{"verify_token", "any string, and enter the same string as Verify token in Meta's webhook settings"}

	// An app that uses Instagram's own login signs those deliveries with a second secret.
	instagramSecret = SecretSetting{"instagram_secret", "the Instagram app secret, shown in the Meta app dashboard under Instagram > API setup with Instagram login"}
)

// Secrets implements Channel.
func (Meta) Secrets() []SecretSetting { return []SecretSetting{metaSecret, metaToken, instagramSecret} }

// Handshake implements Channel. Meta sends the verify token when the callback URL is saved.
func (Meta) Handshake(d Delivery, secrets Secrets) (Response, bool, error) {
	if d.Method != http.MethodGet {
		return Response{}, false, nil
	}
	query, err := url.ParseQuery(d.Query)
	if err != nil || query.Get("hub.mode") != "subscribe" {
		return Response{}, false, reject(Unreadable, "this URL receives Meta's webhooks: enter it at Meta as the callback URL")
	}
	err = verifySecret(secrets, metaToken, "hub.verify_token", query.Get("hub.verify_token"), verbatimSecret)
	if err != nil {
		return Response{}, false, err
	}
	return Response{"text/plain; charset=utf-8", query.Get("hub.challenge")}, true, nil
}

// Verify implements Channel. The signature has no timestamp, so replays are detected by
// Event.Key.
func (Meta) Verify(d Delivery, secrets Secrets) error {
	secrets = Secrets{metaSecret.Name: slices.Concat(secrets.valuesOf(metaSecret), secrets.valuesOf(instagramSecret))}
	return verifyHeader(d, secrets, metaSecret, "X-Hub-Signature-256", func(secret string) string {
		return "sha256=" + encodeHex(computeHMAC(sha256.New, secret, string(d.Body)))
	})
}

// ParseEvents implements Channel.
func (Meta) ParseEvents(d Delivery) ([]Event, error) {
	var body struct {
		Object looseString `json:"object"`
		Entry  []metaEntry `json:"entry"`
	}
	events, err := decodeMessages(d.Body, &body)
	if err != nil {
		return nil, err
	}
	if body.Entry == nil && events == nil {
		return []Event{malformedEvent("a body without entry")}, nil
	}
	for _, entry := range body.Entry {
		switch body.Object {
		case "whatsapp_business_account":
			events = append(events, entry.whatsAppEvents()...)
		case "page":
			events = append(events, entry.messengerEvents("messenger")...)
		case "instagram":
			events = append(events, entry.messengerEvents("instagram")...)
		default:
			events = append(events, unknownEvent(string(body.Object)))
		}
	}
	return events, nil
}

// Acknowledgement implements Channel.
func (Meta) Acknowledgement() Response { return Response{} }

// A metaEntry holds the events of one account: in changes for WhatsApp, and in messaging
// otherwise.
type metaEntry struct {
	ID        looseString      `json:"id"`
	Changes   []whatsAppChange `json:"changes"`
	Messaging []messengerItem  `json:"messaging"`
	Standby   []messengerItem  `json:"standby"` // replaces messaging while another app controls the chat
}
