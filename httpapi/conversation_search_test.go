package httpapi

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// TestConversationSearchCoversAllCustomers searches with few matching contacts, with more than a
// filter accepts, and with more than the index is used for.
func TestConversationSearchCoversAllCustomers(t *testing.T) {
	m := newFakeCluster(t)
	h := newHandler(t, m)
	m.mustApply(t, fsm.PutInbox{ID: "desk", Name: "Desk"}, fsm.PutContact{ID: "other", Name: "Zoë Other"})
	applyCommands(m, 5100, func(i int) fsm.Command {
		return fsm.PutContact{ID: store.ContactID(fmt.Sprint("p", i)), Name: fmt.Sprintf("Ann Müller%04d", i)}
	})
	for _, contact := range []store.ContactID{"p0", "other", "p5001", "p5099"} {
		m.mustApply(t, fsm.OpenConversation{ID: store.ConversationID("c-" + contact), Inbox: "desk", Contact: contact})
	}
	m.mustApply(t, fsm.CloseConversation{Conversation: "c-p5001"})
	for query, want := range map[string][]string{
		"search=ann":                 {"c-p0", "c-p5001", "c-p5099"},
		"search=ann&status=open":     {"c-p0", "c-p5099"},
		"search=ann&contact=other":   nil,
		"search=muller50":            {"c-p5001", "c-p5099"},
		"search=muller50&contact=p0": nil,
		"search=ann+muller5099":      {"c-p5099"},
		"search=zoe":                 {"c-other"},
		"search=c-p50":               {"c-p5001", "c-p5099"},
		"search=nobody":              nil,
	} {
		for _, sort := range []string{"opened_at", "-activity", "-priority", "deadline"} {
			got := slices.Concat(collectPages(t, h, "/v1/conversations?limit=2&sort="+sort+"&"+query)...)
			if slices.Sort(got); !slices.Equal(got, want) {
				t.Errorf("%s by %s: got %v, want %v", query, sort, got, want)
			}
		}
		if r := doRequest(h, "GET", "/v1/conversations/count?"+query, ""); !strings.Contains(r.body, fmt.Sprintf(`{"count":%d,"exact":true`, len(want))) {
			t.Errorf("%s: got %s, want a count of %d", query, r.body, len(want))
		}
	}
	for _, text := range []string{"+", strings.Repeat("a", 201)} {
		if r := doRequest(h, "GET", "/v1/conversations?search="+text, ""); r.status != 400 || !strings.Contains(r.body, "1 to 200 characters") {
			t.Errorf("%q: got %d %s", text, r.status, r.body)
		}
	}
}

func TestConversationSearchRespectsAccessLists(t *testing.T) {
	h := withAccessControl(t)
	for _, c := range []struct{ actor, text, want string }{
		{"agent:a", "p", `"count":5`}, {"agent:b", "p", `"count":1`}, {"agent:a", "v1", `"count":5`}, {"agent:b", "v1", `"count":0`},
	} {
		if r := doRequest(h, "GET", "/v1/conversations/count?search="+c.text, "", rest.ActorHeader, c.actor); !strings.Contains(r.body, c.want) {
			t.Errorf("%s searches for %s: got %s, want %s", c.actor, c.text, r.body, c.want)
		}
	}
}
