package mailbox

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
)

type object = map[string]any

// A graphMock plays Microsoft Graph v1.0 and its token endpoint in memory. Where Microsoft's
// reference leaves a choice it takes the harder one: results come oldest first by default, every round has a
// new delta link, and only single incoming messages have headers.
type graphMock struct {
	readsBodies bool // the application has Mail.Read

	t *testing.T

	mu       sync.Mutex
	mails    []graphMail
	states   map[string]graphState
	issued   int
	token    string
	requests int
	status   int // if set, the status of every Graph response
}

type graphMail struct {
	folder   string
	received time.Time
	fields   object
	headers  []object
}

// A graphState is what a skip token or delta token encodes.
type graphState struct {
	folder      string
	since       time.Time
	fields      []string
	delta       bool
	newestFirst bool
	from        int // index of the first unreported mail
	pending     []object
}

func newGraphFixture(t *testing.T) (*fixture, *graphMock) {
	g := &graphMock{t: t, states: map[string]graphState{}}
	f := newFixture(t, fsm.Microsoft365Kind, map[string]string{"mailbox": support, "tenant": "acme", "client_id": "app"}, map[string]string{"client_secret": "hush"}, nil)
	f.supervisor.client = &http.Client{Transport: g}
	return f, g
}

func recipient(name, address string) object {
	return object{"emailAddress": object{"name": name, "address": address}}
}

// addMail stores a mail from a customer or, in sentitems, to the customer.
func (g *graphMock) addMail(folder, customer string, received time.Time, headers ...object) {
	g.mu.Lock()
	defer g.mu.Unlock()
	id, at := fmt.Sprint("AAkA/", len(g.mails), "="), received.UTC().Format(time.RFC3339)
	from, to := recipient(customer, customer+"@example.com"), recipient("Support", support)
	sender := from
	if folder == "sentitems" {
		from, to, sender = to, from, recipient("Ana", "ana@acme.example")
	}
	g.mails = append(g.mails, graphMail{folder, received.Truncate(time.Second), object{
		"id": id, "receivedDateTime": at, "sentDateTime": at, "from": from, "sender": sender, "toRecipients": []object{to}, "ccRecipients": []object{}, "replyTo": []object{},
		"internetMessageId": "<" + id + "@example.com>", "conversationId": "AAQk" + customer, "webLink": "https://outlook.office365.com/owa/?ItemID=" + id, "isDraft": false,
	}, headers})
}

// RoundTrip implements http.RoundTripper.
func (g *graphMock) RoundTrip(r *http.Request) (*http.Response, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.requests++
	w := httptest.NewRecorder()
	w.Header().Set("Content-Type", "application/json")
	status, body := g.respond(r)
	if status == http.StatusTooManyRequests {
		w.Header().Set("Retry-After", "600")
	}
	w.WriteHeader(status)
	err := json.NewEncoder(w).Encode(body)
	return w.Result(), err
}

func (g *graphMock) errorResponse(status int, code string) (int, object) {
	return status, object{"error": object{"code": code, "message": fmt.Sprint("Request ", g.requests, " failed.")}}
}

func (g *graphMock) respond(r *http.Request) (int, object) {
	if r.URL.String() == "https://login.microsoftonline.com/acme/oauth2/v2.0/token" {
		if err := r.ParseForm(); err != nil || r.PostForm.Encode() != "client_id=app&client_secret=hush&grant_type=client_credentials&scope=https%3A%2F%2Fgraph.microsoft.com%2F.default" {
			return http.StatusUnauthorized, object{"error": "invalid_client", "error_description": fmt.Sprint("AADSTS7000215: Invalid client secret provided. Trace ID: ", g.requests)}
		}
		g.token = fmt.Sprint("token", g.requests)
		return http.StatusOK, object{"token_type": "Bearer", "expires_in": 3599, "access_token": g.token}
	}
	path, isOurMailbox := strings.CutPrefix(r.URL.Path, "/v1.0/users/"+support+"/")
	if r.Method != http.MethodGet || r.URL.Host != "graph.microsoft.com" || !strings.Contains(r.Header.Get("Prefer"), `IdType="ImmutableId"`) {
		g.t.Errorf("unexpected request %s %s", r.Method, r.URL)
	}
	query := r.URL.Query()
	switch token := query.Get("$skiptoken") + query.Get("$deltatoken"); {
	case r.Header.Get("Authorization") != "Bearer "+g.token:
		return g.errorResponse(http.StatusUnauthorized, "InvalidAuthenticationToken")
	case g.status != 0:
		return g.errorResponse(g.status, "Error")
	case !isOurMailbox:
		return g.errorResponse(http.StatusNotFound, "ErrorInvalidUser")
	case token != "":
		state, known := g.states[token]
		if !known {
			return g.errorResponse(http.StatusGone, "SyncStateNotFound")
		}
		return g.page(state)
	case strings.HasPrefix(path, "messages/") && query.Get("$select") == "internetMessageHeaders":
		n, _ := strconv.Atoi(strings.TrimSuffix(strings.TrimPrefix(path, "messages/AAkA/"), "="))
		return http.StatusOK, object{"internetMessageHeaders": g.mails[n].headers}
	case query.Get("$select") == "subject":
		return http.StatusOK, object{"subject": "Order"}
	case query.Get("$select") == "subject,body" && g.readsBodies:
		return http.StatusOK, object{"subject": "Order", "body": object{"contentType": "html", "content": "<p>Hello</p>"}}
	case query.Get("$select") == "subject,body":
		return g.errorResponse(http.StatusForbidden, "ErrorAccessDenied")
	case path == "mailFolders/inbox/childFolders":
		return http.StatusOK, object{"value": []object{{"id": "AQMkBilling", "displayName": "Billing"}}}
	}
	folder, rest, _ := strings.Cut(strings.TrimPrefix(path, "mailFolders/"), "/")
	since, err := time.Parse(time.RFC3339, strings.TrimPrefix(query.Get("$filter"), "receivedDateTime ge "))
	newestFirst := query.Get("$orderby") == "receivedDateTime desc"
	if err != nil || rest != "messages" && (rest != "messages/delta" || query.Get("changeType") != "created" || query.Has("$orderby") && !newestFirst) {
		return g.errorResponse(http.StatusBadRequest, "ErrorInvalidUrlQuery")
	}
	return g.page(graphState{folder: folder, since: since, fields: strings.Split(query.Get("$select"), ","), delta: rest != "messages", newestFirst: newestFirst})
}

func (g *graphMock) page(s graphState) (int, object) {
	if len(s.pending) == 0 {
		mails := slices.Clone(g.mails[s.from:])
		if s.newestFirst {
			slices.Reverse(mails)
		}
		for _, m := range mails {
			if m.folder != s.folder || m.received.Before(s.since) || s.delta && len(s.pending) == maxDeltaResults {
				continue
			}
			entry := object{"@odata.type": "#microsoft.graph.message", "id": m.fields["id"]}
			for _, name := range s.fields {
				if entry[name] = m.fields[name]; entry[name] == nil {
					g.t.Errorf("%s is selected, but is not a header property", name)
				}
			}
			s.pending = append(s.pending, entry)
		}
		s.from = len(g.mails)
	}
	n := min(len(s.pending), 100)
	page := object{"value": append([]object{}, s.pending[:n]...)}
	s.pending = s.pending[n:]
	g.issued++
	token := strconv.Itoa(g.issued)
	g.states[token] = s
	link := "https://graph.microsoft.com/v1.0/users/" + support + "/mailFolders('" + s.folder + "')/messages/delta?"
	if len(s.pending) > 0 {
		page["@odata.nextLink"] = link + "$skiptoken=" + token
	} else if s.delta {
		page["@odata.deltaLink"] = link + "$deltatoken=" + token
	}
	return http.StatusOK, page
}
