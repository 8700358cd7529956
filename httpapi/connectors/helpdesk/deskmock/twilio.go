package deskmock

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// The identity of a Twilio mock. Its Auth Token is Token.
const (
	TwilioAccount = "AC00000000000000000000000000000001"
	TwilioNumber  = "+15550100"
)

// TwilioPageSize is the largest page that a Twilio mock returns.
const TwilioPageSize = 20

// A Twilio is an account with one number. The zero value has no messages. It is safe for
// concurrent use.
type Twilio struct {
	Requests atomic.Int32

	mu       sync.Mutex
	messages []twilioMessage // newest first
}

// An SMS is a message between TwilioNumber and a customer.
type SMS struct {
	Customer string
	Text     string
	Outbound bool
	At       time.Time
}

type twilioMessage struct {
	SMS
	sid string
}

// Add stores a message, which must be the newest, and returns its SID.
func (t *Twilio) Add(m SMS) string {
	t.mu.Lock()
	defer t.mu.Unlock()
	sid := fmt.Sprintf("SM%032d", len(t.messages)+1)
	t.messages = slices.Insert(t.messages, 0, twilioMessage{m, sid})
	return sid
}

// ServeHTTP implements http.Handler.
func (t *Twilio) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	t.Requests.Add(1)
	user, password, _ := r.BasicAuth()
	switch resource := strings.TrimPrefix(r.URL.Path, "/2010-04-01/Accounts/"+TwilioAccount); {
	case user != TwilioAccount || password != Token:
		writeJSON(w, http.StatusUnauthorized, object{"code": 20003, "message": "Authenticate", "status": http.StatusUnauthorized})
	case resource == "/IncomingPhoneNumbers.json":
		writeJSON(w, http.StatusOK, object{"incoming_phone_numbers": []object{{"phone_number": TwilioNumber, "friendly_name": "Main"}}, "next_page_uri": nil})
	case resource == "/Messages.json":
		writeJSON(w, http.StatusOK, t.listMessages(r))
	default:
		writeJSON(w, http.StatusNotFound, object{"code": 20404, "message": "Not found", "status": http.StatusNotFound})
	}
}

// listMessages returns a page of messages. Twilio filters by date, but not by time. Outbound messages
// are included, as they are if the account writes to its own number.
func (t *Twilio) listMessages(r *http.Request) object {
	t.mu.Lock()
	defer t.mu.Unlock()
	query := r.URL.Query()
	found := slices.DeleteFunc(slices.Clone(t.messages), func(m twilioMessage) bool {
		return query.Get("To") != TwilioNumber || m.At.UTC().Format(time.DateOnly) < query.Get("DateSent>")
	})
	list, next := paginate(found, atoiOrZero(query.Get("PageToken")), TwilioPageSize)
	body := object{"next_page_uri": nil, "messages": toJSONArray(list, func(m twilioMessage) object {
		direction := "inbound"
		if m.Outbound {
			direction = "outbound-api"
		}
		return object{
			"sid": m.sid, "account_sid": TwilioAccount, "direction": direction, "from": m.Customer, "to": TwilioNumber,
			"body": m.Text, "date_created": m.At.UTC().Format(time.RFC1123Z),
		}
	})}
	if query.Set("PageToken", next); next != "" {
		body["next_page_uri"] = r.URL.Path + "?" + query.Encode()
	}
	return body
}
