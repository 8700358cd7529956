package helpdesk

import (
	"context"
	"encoding/base64"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/rondohq/rondo/httpapi/connectors"
)

// Twilio is a client for a Twilio account at https://api.twilio.com.
type Twilio struct {
	API     *API
	Account string // the Account SID
	Token   string // the Auth Token

	// Numbers lists the numbers to fetch messages for, in Twilio's format, such as +15550100 or
	// whatsapp:+15550100. The account's other numbers are ignored.
	Numbers []string
}

var _ MissedMessageFetcher = Twilio{}

func (t Twilio) request(path string, into any) request {
	login := base64.StdEncoding.EncodeToString([]byte(t.Account + ":" + t.Token))
	return request{path: path, into: into, header: http.Header{"Authorization": {"Basic " + login}}}
}

func (t Twilio) accountPath() string {
	return "/2010-04-01/Accounts/" + escapeSegment(t.Account) + "/Messages.json"
}

type twilioMessage struct {
	SID       string `json:"sid"`
	Account   string `json:"account_sid"`
	Service   string `json:"messaging_service_sid"`
	Direction string `json:"direction"`
	From      string `json:"from"`
	To        string `json:"to"`
	Created   string `json:"date_created"`
	Body      string `json:"body"`
}

// FetchMissed implements MissedMessageFetcher. Twilio lists messages newest first, and filters by date
// but not by time, so paging stops at the first older message.
func (t Twilio) FetchMissed(ctx context.Context, since time.Time, receive func(body []byte) error) error {
	for _, number := range t.Numbers {
		if err := t.fetchMissedForNumber(ctx, number, since, receive); err != nil {
			return err
		}
	}
	return nil
}

func (t Twilio) fetchMissedForNumber(ctx context.Context, number string, since time.Time, receive func(body []byte) error) error {
	query := url.Values{"To": {number}, "DateSent>": {since.UTC().Format(time.DateOnly)}, "PageSize": {"200"}}
	var missed []twilioMessage
	for path := t.accountPath() + "?" + query.Encode(); path != ""; {
		var response struct {
			List []twilioMessage `json:"messages"`
			Next string          `json:"next_page_uri"`
		}
		if err := t.API.read(ctx, t.request(path, &response)); err != nil {
			return err
		}
		path = response.Next
		for _, m := range response.List {
			if m.Direction != "inbound" {
				continue // the order is by date_sent, which can be long after the creation of an outgoing message
			}
			if at, err := time.Parse(time.RFC1123Z, m.Created); err == nil && at.Before(since.Truncate(time.Second)) {
				path = ""
				break
			}
			missed = append(missed, m)
		}
	}
	for _, m := range slices.Backward(missed) {
		if err := receive([]byte(m.asWebhook().Encode())); err != nil {
			return err
		}
	}
	return nil
}

// asWebhook returns the webhook payload for a message.
func (m twilioMessage) asWebhook() url.Values {
	form := url.Values{
		"MessageSid": {m.SID}, "AccountSid": {m.Account}, "MessagingServiceSid": {m.Service},
		"From": {m.From}, "To": {m.To}, "SmsStatus": {"received"}, "Body": {m.Body},
	}
	if connectors.IsOptOut(m.Body) {
		form.Set("OptOutType", "STOP")
	}
	return form
}
