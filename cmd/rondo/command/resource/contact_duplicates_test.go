package resource

import (
	"io"
	"net/http"
	"strings"
	"testing"
)

// TestDuplicatesAreMerged checks that each duplicate is merged into the contact to keep, even if that one
// has since been merged into another. A rejected merge is reported and its contact stays.
func TestDuplicatesAreMerged(t *testing.T) {
	const list = `{"items":[
		{"address":"ann@x","keep":"ann","contacts":[{"id":"ann"},{"id":"ann2"}]},
		{"address":"+1555","keep":"ann2","contacts":[{"id":"ann2"},{"id":"ann3"}]},
		{"address":"bob@x","keep":"bob","contacts":[{"id":"bob"},{"id":"bob2"}]}],"next_page_token":null}`
	out, requests, err := runWithHandler(t, func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.Method == http.MethodGet:
			_, _ = io.WriteString(w, list)
		case strings.Contains(r.URL.Path, "/bob/"):
			w.WriteHeader(http.StatusUnprocessableEntity)
			_, _ = io.WriteString(w, `{"code":"list_full","title":"Full","detail":"the two have 17 addresses"}`)
		default:
			_, _ = io.WriteString(w, `{"id":"ann"}`)
		}
	}, "contact", "duplicates", "--merge")
	var merges []string
	for _, send := range requests {
		if strings.HasPrefix(send.line, "POST") {
			merges = append(merges, send.line+" "+send.body)
		}
	}
	want := `POST /v1/contacts/ann/merge {"from":"ann2"};POST /v1/contacts/ann/merge {"from":"ann3"};POST /v1/contacts/bob/merge {"from":"bob2"}`
	if got := strings.Join(merges, ";"); got != want || err == nil {
		t.Errorf("%v: %s\nwant %s", err, got, want)
	}
	for _, line := range []string{"ann2 merged into ann (ann@x)", "ann3 merged into ann (+1555)", "bob2 was not merged into bob: the two have 17 addresses", "2 merged"} {
		if !strings.Contains(out, line) {
			t.Errorf("it does not say %q:\n%s", line, out)
		}
	}
	out, _, err = runCommand(t, 200, list, "contact", "duplicates")
	if err != nil || !strings.Contains(out, "ADDRESS") || !strings.Contains(out, "ann2") {
		t.Errorf("%v\n%s", err, out)
	}
}
