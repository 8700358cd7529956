package helpdesk

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestTwilio(t *testing.T) {
	const zeros = "0000000000000000000000000000000" // a SID has 32 digits
	const accountSID = "AC" + zeros + "1"
	message := func(sid, direction, at string) map[string]any {
		return map[string]any{"sid": sid[:2] + zeros + sid[2:], "account_sid": accountSID, "direction": direction, "from": "+15550111", "to": "+15550100", "date_created": at, "body": map[bool]string{true: "Stop", false: "SECRET"}[sid == "SM4"]}
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /2010-04-01/Accounts/"+accountSID+"/Messages.json", func(w http.ResponseWriter, r *http.Request) {
		query := r.URL.Query()
		switch {
		case query.Get("PageToken") == "P2":
			say(w, 200, map[string]any{"messages": []any{message("SM2", "inbound", "Sat, 21 Nov 2026 12:00:01 +0000"), message("SM1", "inbound", "Sat, 21 Nov 2026 11:59:59 +0000")},
				"next_page_uri": "/2010-04-01/Accounts/" + accountSID + "/Messages.json?PageToken=older"})
		case query.Get("To") == "+15550100" && query.Get("DateSent>") == "2026-11-21":
			say(w, 200, map[string]any{"messages": []any{message("SM4", "inbound", "Sat, 21 Nov 2026 12:00:03 +0000"), message("SM3", "outbound-api", "Sat, 21 Nov 2026 12:00:02 +0000")},
				"next_page_uri": "/2010-04-01/Accounts/" + accountSID + "/Messages.json?PageToken=P2"})
		default:
			t.Errorf("it asked for %s", r.URL)
		}
	})
	account := Twilio{API: at(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if user, password, _ := r.BasicAuth(); user != accountSID || password != "tok" {
			say(w, 401, map[string]any{"message": "Authenticate"})
			return
		}
		mux.ServeHTTP(w, r)
	})), Account: accountSID, Token: "tok", Numbers: []string{"+15550100"}}

	var ids []string
	err := account.Missed(t.Context(), time.Date(2026, 11, 21, 12, 0, 0, 0, time.UTC), func(body []byte) error {
		form, err := url.ParseQuery(string(body))
		if form.Get("AccountSid") != accountSID || form.Get("From") != "+15550111" || form.Has("Body") {
			t.Errorf("it came as %s", body)
		}
		ids = append(ids, strings.Replace(form.Get("MessageSid"), zeros, "", 1)+form.Get("OptOutType"))
		return err
	})
	if err != nil || !slices.Equal(ids, []string{"SM2", "SM4STOP"}) {
		t.Errorf("missed were %v, %v; want SM2, and SM4 as an opt-out", ids, err)
	}
}
