package helpdesk

import (
	"fmt"
	"net/http"
	"strconv"
	"testing"

	"github.com/rondohq/rondo/httpapi/connectors/helpdesk/deskmock"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
)

func TestListSources(t *testing.T) {
	meta := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if limit, _ := strconv.Atoi(r.FormValue("limit")); limit > 100 {
			t.Errorf("%s exceeds Meta's page size", r.URL)
		}
		fmt.Fprint(w, map[string]string{
			"/3/phone_numbers":  `{"data":[{"id":"1","display_phone_number":"+1 555-0100","verified_name":"Acme","status":"LINKED"}],"paging":{"cursors":{"after":"m"},"next":"https://graph.example/next"}}`,
			"/3/phone_numbersm": `{"data":[{"id":"2","display_phone_number":"+1 555-0101","verified_name":"Shop","status":"LINKED"}],"paging":{"cursors":{"after":"n"}}}`,
		}[r.URL.Path+r.FormValue("after")])
	})
	for _, c := range []struct {
		kind, account string
		provider      http.Handler
		want          string
	}{
		{"chatwoot", "3", deskmock.New("chatwoot"), "[{inbox 5 Website} {team 2 VIP}]"},
		{"intercom", "", deskmock.New("intercom"), "[{team 34 Sales}]"},
		{"zendesk", "", deskmock.New("zendesk"), "[{group 12 Support} {group 13 Billing} {group 14 Sales} {brand 7 Shop}]"},
		{"twilio", deskmock.TwilioAccount, &deskmock.Twilio{}, "[{number +15550100 Main}]"},
		{"whatsapp", "3", meta, "[{number +15550100 Acme} {number +15550101 Shop}]"},
	} {
		api := newTestAPI(t, provider.Chatwoot, c.provider)
		value := func(name string) string {
			return map[string]string{
				"site": api.base, "api": api.base, "account": c.account, "business_account": c.account,
				"api_token": deskmock.Token, "auth_token": deskmock.Token, "access_token": deskmock.Token,
			}[name]
		}
		if list, err := (Account{c.kind, value, value}).Sources(t.Context(), api.client); err != nil || fmt.Sprint(list) != c.want {
			t.Errorf("%s: %v, %v; want %s", c.kind, list, err, c.want)
		}
	}
}
