package faulttest

import (
	"cmp"
	"fmt"
	"io"
	"net"
	"net/http"
	"regexp"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A sentCounter counts the messages to each item's customer or agent.
type sentCounter struct {
	w    *testCluster
	bad  int
	sent map[int]int
}

var recipientNumber = regexp.MustCompile(`155500(\d+)`)

// recipientIn returns the number of the item whose address appears in request.
func recipientIn(request string) (n int) {
	if match := recipientNumber.FindStringSubmatch(request); match != nil {
		n, _ = strconv.Atoi(match[1])
	}
	return n
}

func (r *sentCounter) repairBadItem() { r.w.withLock(func() { r.bad = 0 }) }

func (r *sentCounter) timesDone(n int) (sent int) {
	r.w.withLock(func() { sent = r.sent[n] })
	return sent
}

func (r *sentCounter) receiveMessage(n int, bad bool, reply *store.ReplyAddress) {
	if bad {
		r.w.withLock(func() { r.bad = n })
	}
	id := fmt.Sprint("c", n)
	r.w.mustApply(fsm.ReceiveMessage{Inbox: "support", ID: id, From: store.Sender{Address: customerAddress(n)}, Reply: reply, MintedContact: store.ContactID(id), MintedID: store.ConversationID(id)})
}

// channelErrors holds each provider's error bodies by status. The 400 body concerns a single recipient.
var channelErrors = map[string]map[int]string{
	"whatsapp": {
		400: `{"error":{"code":131056}}`, 401: `{"error":{"code":190}}`, 403: `{"error":{"code":200}}`,
		429: `{"error":{"code":130429}}`, 500: `{"error":{"code":131000}}`,
	},
	"twilio": {400: `{"code":21408}`, 401: `{"code":20003}`, 403: `{"code":20403}`, 429: `{"code":20429}`, 500: `{"code":20500}`},
	"telegram": { // its own 403 means that the customer has blocked the bot
		400: `{"ok":false,"error_code":400,"description":"Bad Request: chat not found"}`, 401: `{"ok":false,"error_code":401}`, 403: `{}`,
		429: `{"ok":false,"error_code":429,"parameters":{"retry_after":7}}`, 500: `{"ok":false,"error_code":500}`,
	},
}

// A channelProvider expects an assignment message for each customer.
type channelProvider struct{ *sentCounter }

func newChannelProvider(w *testCluster) mockProvider {
	c := channelProvider{&sentCounter{w: w, sent: map[int]int{}}}
	w.ownError = func(status int) (int, string) { return status, channelErrors[w.kind][status] }
	w.serve = func(r *http.Request) (int, string) {
		body, _ := io.ReadAll(r.Body)
		n := recipientIn(string(body))
		if n == c.bad {
			return w.ownError(http.StatusBadRequest)
		}
		c.sent[n]++
		return http.StatusOK, `{"ok":true}`
	}
	return c
}

func (channelProvider) settings() map[string]string {
	return map[string]string{"account": "AC1", store.MessageSetting: store.MessageOn}
}

func (c channelProvider) addItem(n int, bad bool) {
	c.receiveMessage(n, bad, &store.ReplyAddress{Connector: "it", From: "1055", To: fmt.Sprint("+155500", n)})
}

// A notifierProvider expects a notification for each item's own agent.
type notifierProvider struct{ *sentCounter }

func newNotifierProvider(w *testCluster) mockProvider {
	s := notifierProvider{&sentCounter{w: w, sent: map[int]int{}}}
	w.ownError = func(status int) (int, string) {
		if code := map[int]string{401: "invalid_auth", 403: "missing_scope", 500: "team_added_to_org"}[status]; code != "" {
			return http.StatusOK, `{"ok":false,"error":"` + code + `"}`
		}
		return status, ""
	}
	w.serve = func(r *http.Request) (int, string) {
		switch n := recipientIn(r.FormValue("email") + r.FormValue("channel")); {
		case n == s.bad:
			return http.StatusOK, `{"ok":false,"error":"users_not_found"}`
		case r.Method == http.MethodGet:
			return http.StatusOK, fmt.Sprintf(`{"ok":true,"user":{"id":"U155500%d"}}`, n)
		default:
			s.sent[n]++
			return http.StatusOK, `{"ok":true}`
		}
	}
	w.session = s.serveSMTP
	return s
}

func (s notifierProvider) serveSMTP(conn net.Conn) {
	to, inData := 0, false
	s.w.serveLineProtocol(conn, "220 ready", func(line string) (string, fault) {
		switch {
		case inData && line != ".":
			return noReply, fault{}
		case line == "DATA":
			inData = true
			return "354 Go on", fault{}
		case line == "QUIT":
			return "221 Bye", fault{}
		case strings.HasPrefix(line, "RCPT"):
			if to = recipientIn(line); to == s.bad {
				return "550 5.1.1 No such user", fault{}
			}
		case !inData:
			return "250 OK", fault{}
		}
		f := s.w.nextFault(line)
		if inData && f.status == 0 {
			s.sent[to]++
		}
		inData = false
		return cmp.Or(f.smtp, "250 OK"), f
	})
}

func (s notifierProvider) settings() map[string]string {
	if s.w.kind == store.SlackKind {
		return nil
	}
	return map[string]string{"server": "mail.example:25", "security": "none", "from": "rondo@example.com"}
}

func (s notifierProvider) addItem(n int, bad bool) {
	agent := store.AgentID(fmt.Sprint("a", n))
	s.w.mustApply(fsm.PutAgent{ID: agent, Name: "A", Email: fmt.Sprintf("a155500%d@example.com", n)},
		fsm.PutPreferences{Agent: agent, Notifications: fsm.NoticePreferences{Assigned: &fsm.ChannelPreferences{Slack: true, Email: true}}})
	s.receiveMessage(n, bad, nil)
	s.w.mustApply(fsm.AssignConversation{Conversation: store.ConversationID(fmt.Sprint("c", n)), Agent: agent})
}
