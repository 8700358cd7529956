package helpdesk

import (
	"net/url"
	"slices"
	"testing"
	"time"

	"github.com/rondohq/rondo/httpapi/connectors/helpdesk/deskmock"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
)

// TestTwilioFetchMissed checks that paging stops at the first older message, and that no text is
// forwarded.
func TestTwilioFetchMissed(t *testing.T) {
	var mock deskmock.Twilio
	since := time.Date(2026, 11, 21, 12, 0, 0, 0, time.UTC)
	for range 2 * deskmock.TwilioPageSize {
		mock.Add(deskmock.SMS{Customer: "+15550111", At: since.Add(-time.Second)})
	}
	var want []string
	for range deskmock.TwilioPageSize {
		want = append(want, mock.Add(deskmock.SMS{Customer: "+15550111", Text: "SECRET", At: since.Add(time.Second)}))
	}
	mock.Add(deskmock.SMS{Customer: "+15550111", Outbound: true, At: since.Add(2 * time.Second)})
	want = append(want, mock.Add(deskmock.SMS{Customer: "+15550111", Text: "Stop", At: since.Add(3 * time.Second)})+"STOP")
	account := Twilio{API: newTestAPI(t, provider.Twilio, &mock), Account: deskmock.TwilioAccount, Token: deskmock.Token, Numbers: []string{deskmock.TwilioNumber}}

	var receive []string
	err := account.FetchMissed(t.Context(), since, func(body []byte) error {
		form, err := url.ParseQuery(string(body))
		if form.Get("AccountSid") != deskmock.TwilioAccount || form.Get("From") != "+15550111" || form.Get("Body") == "" {
			t.Errorf("the payload is %s", body)
		}
		receive = append(receive, form.Get("MessageSid")+form.Get("OptOutType"))
		return err
	})
	if err != nil || !slices.Equal(receive, want) || mock.Requests.Load() != 2 {
		t.Errorf("%d requests fetched %v, %v; want 2 and %v", mock.Requests.Load(), receive, err, want)
	}
}
