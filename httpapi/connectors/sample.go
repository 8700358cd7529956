package connectors

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"
)

// The fictitious sender of samples.
const (
	samplePhone = "+12025550143"
	sampleEmail = "sample@customer.example"
)

// SampleDelivery returns an unsigned delivery in the provider's format, with a message from an unknown
// customer. Use Sign to sign it.
func SampleDelivery(channel Channel, address string, at time.Time) Delivery {
	d := Delivery{Method: http.MethodPost, Address: address, Header: http.Header{}, At: at}
	one := newSampleValues(at)
	switch c := channel.(type) {
	case Meta:
		d.Body = one.fill(`{"object":"whatsapp_business_account","entry":[{"id":"1","changes":[{"field":"messages","value":{
			"metadata":{"display_phone_number":"12025550100","phone_number_id":"1"},"contacts":[{"profile":{"name":"Sample"},"wa_id":"DIGITS"}],
			"messages":[{"id":"wamid.ID","from":"DIGITS","timestamp":"SECONDS","type":"text"}]}}]}]}`)
	case Twilio:
		d.Body = []byte(url.Values{
			"MessageSid": {"SM" + one.id}, "AccountSid": {SampleTwilioAccount}, "From": {samplePhone}, "To": {"+12025550100"}, "NumMedia": {"0"},
		}.Encode())
	case Chatwoot:
		d.Body = one.fill(`{"event":"message_created","id":ID,"message_type":"incoming","private":false,"created_at":SECONDS,"account":{"id":1},"inbox":{"id":1},
			"sender":{"id":ID,"name":"Sample","email":"EMAIL","phone_number":"PHONE"},
			"conversation":{"id":ID,"inbox_id":1,"status":"open","meta":{"sender":{"id":ID,"name":"Sample","email":"EMAIL","phone_number":"PHONE","type":"contact"}}}}`)
	case Intercom:
		d.Body = one.fill(`{"type":"notification_event","app_id":"sample","id":"notif_sample","topic":"conversation.user.created","created_at":SECONDS,
			"data":{"item":{"type":"conversation","id":"ID","created_at":SECONDS,"source":{"id":"ID","author":{"type":"user","id":"1","name":"Sample","email":"EMAIL"}}}}}`)
	case Zendesk:
		d.Body = one.fill(`{"rondo":"message","ticket":"ID","requester":"1","email":"EMAIL","phone":"PHONE","writer":"1","writer_email":"EMAIL"}`)
	case Telegram:
		d.Body = one.fill(`{"update_id":1,"message":{"message_id":ID,"date":SECONDS,"text":"Hello","from":{"id":1,"is_bot":false,"first_name":"Sample"},"chat":{"id":1,"type":"private"}}}`)
	case Email:
		d.Body = c.sample(one.id, at)
	case Form:
		d.Body = fmt.Appendf(nil, formSamples[cmp.Or(c.Provider, HTMLForm)], one.id, sampleEmail)
	case Generic:
		d.Body = c.sample(one)
	}
	return d
}

// formSamples holds each form provider's body, with verbs for an id and an email address.
var formSamples = map[string]string{
	HTMLForm:  `message=Sample+message+%s&email=%s`,
	Typeform:  `{"form_response":{"token":%q,"answers":[{"type":"email","email":%q,"field":{"ref":"email"}}]}}`,
	Tally:     `{"data":{"submissionId":%q,"fields":[{"label":"Email","type":"INPUT_EMAIL","value":%q}]}}`,
	Jotform:   `submissionID=%s&rawRequest={"q1_email":%q}`,
	GoogleAds: `{"lead_id":%q,"user_column_data":[{"column_id":"EMAIL","string_value":%q}]}`,
}

// SampleTwilioAccount is the account in a sample delivery, which does not exist at Twilio.
const SampleTwilioAccount = "ACsample"

// sampleValues holds the values that vary between samples. Each sample has its own id, so that it
// is neither dropped as a duplicate nor taken for a real ticket.
type sampleValues struct{ id, seconds string }

func newSampleValues(at time.Time) sampleValues {
	return sampleValues{strconv.FormatInt(at.UnixNano(), 10), strconv.FormatInt(at.Unix(), 10)}
}

// fill substitutes the sample's values into form.
func (s sampleValues) fill(form string) []byte {
	digits := strings.TrimPrefix(samplePhone, "+")
	return []byte(strings.NewReplacer("DIGITS", digits, "PHONE", samplePhone, "EMAIL", sampleEmail, "SECONDS", s.seconds, `ID`, s.id).Replace(form))
}

func (c Email) sample(id string, at time.Time) []byte {
	to := "support@company.example"
	if len(c.OwnAddresses) > 0 {
		to = c.OwnAddresses[0]
	}
	return []byte("From: Sample <" + sampleEmail + ">\r\nTo: " + to + "\r\nMessage-ID: <" + id + "@customer.example>\r\nDate: " + at.Format(time.RFC1123Z) + "\r\nSubject: Sample\r\n\r\nHello\r\n")
}

// sample puts a value at every pointer of the mapping. It therefore cannot detect a wrong
// mapping; only a real payload can.
func (g Generic) sample(s sampleValues) []byte {
	item, w := map[string]any{}, g.Where
	for _, part := range []struct{ pointer, value string }{
		{w.ID, s.id}, {w.At, s.seconds}, {w.Account, "sample"}, {w.CustomerID, "sample"}, {w.Name, "Sample"},
		{w.Email, sampleEmail}, {w.Phone, samplePhone}, {w.Conversation, s.id}, {w.URL, "https://provider.example/sample"},
	} {
		setAtPointer(item, part.pointer, part.value)
	}
	if len(g.Types.Messages) > 0 {
		setAtPointer(item, g.Types.Pointer, g.Types.Messages[0])
	}
	body := map[string]any{}
	if g.List == "" {
		body = item
	} else {
		setAtPointer(body, g.List, []any{item})
	}
	raw, _ := json.Marshal(body) // maps of strings always encode
	return raw
}

// setAtPointer sets the value at a JSON pointer (RFC 6901).
func setAtPointer(object map[string]any, pointer string, value any) {
	steps := strings.Split(strings.TrimPrefix(pointer, "/"), "/")
	for i, step := range steps {
		step = strings.ReplaceAll(strings.ReplaceAll(step, "~1", "/"), "~0", "~")
		if pointer == "" {
			return
		}
		if i == len(steps)-1 {
			object[step] = value
			return
		}
		below, exists := object[step].(map[string]any)
		if !exists {
			below = map[string]any{}
			object[step] = below
		}
		object = below
	}
}
