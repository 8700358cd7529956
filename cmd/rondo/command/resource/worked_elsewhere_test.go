package resource

import (
	"net/http"
	"strings"
	"testing"
)

func TestWorkedElsewhereKeepsAChosenClosingTime(t *testing.T) {
	for _, c := range []struct{ stored, flags, want string }{
		{"0", "--worked-elsewhere", "7"},
		{"30", "--worked-elsewhere", "30"},
		{"30", "--worked-elsewhere --close-inactive 7d", "7"},
		{"30", "--worked-elsewhere=false", "0"},
	} {
		inbox := `{"id":"i","revision":1,"assignment":{"close_inactive_days":` + c.stored + `}}`
		_, requests, err := runCommand(t, http.StatusOK, inbox, strings.Fields("inbox set i "+c.flags)...)
		if err != nil || len(requests) < 2 || !strings.Contains(requests[1].body, `"close_inactive_days":`+c.want) {
			t.Errorf("%+v: sent %v, error %v", c, requests, err)
		}
	}
}

func TestWorkedElsewhereRejectsAContradiction(t *testing.T) {
	_, requests, err := runCommand(t, http.StatusOK, "{}", strings.Fields("inbox set i --worked-elsewhere --unanswered-waits alert")...)
	if err == nil || !strings.Contains(err.Error(), "remove one of the two flags") || len(requests) > 0 {
		t.Errorf("sent %v, error %v", requests, err)
	}
}
