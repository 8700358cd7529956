package helpdesk

import (
	"net/http"
	"net/url"
	"slices"
	"testing"
	"time"
)

func TestTwilio(t *testing.T) {
	message := func(sid, direction, at string) map[string]any {
		return map[string]any{"sid": sid, "account_sid": "AC1", "direction": direction, "from": "+15550111", "to": "+15550100", "date_created": at, "body": map[bool]string{true: "Stop", false: "SECRET"}[sid == "SM4"]}
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /2010-04-01/Accounts/AC1/Messages.json", func(w http.ResponseWriter, r *http.Request) {
		query := r.URL.Query()
		switch {
		case query.Get("PageToken") == "P2":
			say(w, 200, map[string]any{"messages": []any{message("SM2", "inbound", "Sat, 21 Nov 2026 12:00:01 +0000"), message("SM1", "inbound", "Sat, 21 Nov 2026 11:59:59 +0000")},
				"next_page_uri": "/2010-04-01/Accounts/AC1/Messages.json?PageToken=older"})
		case query.Get("To") == "+15550100" && query.Get("DateSent>") == "2026-11-21":
			say(w, 200, map[string]any{"messages": []any{message("SM4", "inbound", "Sat, 21 Nov 2026 12:00:03 +0000"), message("SM3", "outbound-api", "Sat, 21 Nov 2026 12:00:02 +0000")},
				"next_page_uri": "/2010-04-01/Accounts/AC1/Messages.json?PageToken=P2"})
		default:
			t.Errorf("it asked for %s", r.URL)
		}
	})
	account := Twilio{API: at(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if user, password, _ := r.BasicAuth(); user != "AC1" || password != "tok" {
			say(w, 401, map[string]any{"message": "Authenticate"})
			return
		}
		mux.ServeHTTP(w, r)
	})), Account: "AC1", Token: "tok", Numbers: []string{"+15550100"}}

	var ids []string
	err := account.Missed(t.Context(), time.Date(2026, 11, 21, 12, 0, 0, 0, time.UTC), func(body []byte) error {
		form, err := url.ParseQuery(string(body))
		if form.Get("AccountSid") != "AC1" || form.Get("From") != "+15550111" || form.Has("Body") {
			t.Errorf("it came as %s", body)
		}
		ids = append(ids, form.Get("MessageSid")+form.Get("OptOutType"))
		return err
	})
	if err != nil || !slices.Equal(ids, []string{"SM2", "SM4STOP"}) {
		t.Errorf("missed were %v, %v; want SM2, and SM4 as an opt-out", ids, err)
	}
}
