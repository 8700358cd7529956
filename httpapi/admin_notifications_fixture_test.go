package httpapi

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"mime"
	"mime/quotedprintable"
	"net"
	"net/http"
	"net/http/httptest"
	"net/mail"
	"net/textproto"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/outbound"
	"github.com/rondohq/rondo/httpapi/leaderloop/onenode"
)

// An outageRun is a cluster of three with an admin and a mail notifier, in virtual time. The cluster time stands still.
type outageRun struct {
	*effectRun
	onenode.Quorum
	stop    context.CancelFunc
	network *peerNetwork

	mu           sync.Mutex
	nodes        []NodeStatus
	leader       store.NodeID
	surveys      int
	saved        map[store.NodeID][]byte
	isMailDown   bool
	rejectedLine string // the mail server rejects commands that contain it
	connections  int
	mails        []string
}

// An outageNode is one node's view of an outageRun.
type outageNode struct {
	*fakeCluster
	*onenode.Quorum
	run *outageRun
	id  store.NodeID
}

func (n outageNode) Nodes(context.Context) (nodes []NodeStatus, _ error) {
	n.run.locked(func() {
		n.run.surveys++
		nodes = slices.Clone(n.run.nodes)
	})
	return nodes, nil
}

func (n outageNode) Leads() (leads bool) {
	n.run.locked(func() { leads = n.run.leader == n.id })
	return leads
}

func runOutage(t *testing.T, test func(*outageRun)) {
	synctest.Test(t, func(t *testing.T) {
		r := &outageRun{effectRun: &effectRun{t: t, cluster: newClusterAtLatestLevel(t)}, leader: "n1", network: newPeerNetwork(t)}
		r.network.down = map[store.NodeID]bool{"n2": true, "n3": true} // only n1 answers the other APIs
		r.saved = map[store.NodeID][]byte{}
		r.repairNodes()
		r.handler, r.stop = r.startNode("n1")
		r.runSteps(effectSetup + `; PUT agents/kim {"name":"Kim","role":"admin","email":"kim@example.com"};
			PUT connectors/smtp {"name":"Mail","kind":"smtp",
				"settings":{"server":"mail.test:25","security":"none","from":"rondo@example.com","console":"https://rondo.test"}};
			PUT connectors/tg {"name":"Chat","kind":"telegram","inbox":"i","secrets":{"secret_token":"0123456789abcdef0123"}};
			PUT webhooks/crm {"name":"CRM","url":"https://crm.test/"}`)
		r.wantMails(time.Minute)
		r.wantUptime(http.StatusOK)
		test(r)
	})
}

func (r *outageRun) startNode(id store.NodeID) (http.Handler, context.CancelFunc) {
	ctx, stop := context.WithCancel(r.t.Context())
	node := outageNode{r.cluster, &r.Quorum, r, id}
	admins := AdminNotificationOptions{
		Delay:     func() time.Duration { return 10 * time.Minute },
		Transport: outbound.Transport{Dial: r.dialMailServer},
		Save: func(data []byte) error {
			r.locked(func() { r.saved[id] = data })
			return nil
		},
	}
	r.locked(func() { admins.Saved = r.saved[id] })
	return store.Must(New(Options{
		Cluster: node, Leader: node, Stopping: ctx, AdminNotifications: admins, WebhookAllowed: func(string) bool { return true },
		Trust: Trust{Keys: newTestKeys(r.t), Neighbours: fakeNeighbours{r.network, id}},
	})), stop
}

// startAccessControl makes the run's later requests those of an admin.
func (r *outageRun) startAccessControl() {
	request := httptest.NewRequest("POST", "http://127.0.0.1/v1/access/start", strings.NewReader("{}"))
	request.RemoteAddr = "127.0.0.1:1"
	response := httptest.NewRecorder()
	r.handler.ServeHTTP(response, request)
	var started struct{ Token struct{ Secret string } }
	if err := json.Unmarshal(response.Body.Bytes(), &started); err != nil || started.Token.Secret == "" {
		r.t.Fatalf("start access control: %s", response.Body)
	}
	next := r.handler
	r.handler = http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		if request.URL.Path != "/uptimez" {
			request.Header.Set("Authorization", "Bearer "+started.Token.Secret)
		}
		next.ServeHTTP(w, request)
	})
}

func (r *outageRun) locked(change func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	change()
}

func (r *outageRun) repairNodes() {
	r.locked(func() {
		r.nodes = nil
		for _, id := range []string{"n1", "n2", "n3"} {
			healthy := NodeCondition{Healthy: true}
			r.nodes = append(r.nodes, NodeStatus{ID: id, Role: "voter", Leader: id == "n1", Reachable: true, NodeCondition: healthy})
		}
	})
}

func (r *outageRun) killNode(k int) {
	r.locked(func() { r.nodes[k] = NodeStatus{ID: r.nodes[k].ID, Role: "voter"} })
}

func (r *outageRun) fillDisk() { r.locked(func() { r.nodes[0].Full = true }) }

func (r *outageRun) addNodeProblem(k int, code string) {
	r.locked(func() { r.nodes[k].AddProblem(code, "On a node, "+code, 1) })
}

// changeState stands in for the leader's jobs, which store their failures.
func (r *outageRun) changeState(change func(v *store.State, chat store.ConnectorHandle, crm *store.Webhook)) {
	r.cluster.mu.Lock()
	defer r.cluster.mu.Unlock()
	chat, _ := r.cluster.state.Connectors.ByID("tg")
	crm, _ := r.cluster.state.Webhooks.ByID("crm")
	change(r.cluster.state, chat.Handle, &crm)
	r.cluster.state.Webhooks.Put(crm)
}

func (r *outageRun) changeWebhook(change func(crm *store.Webhook, nowMs int64)) {
	r.changeState(func(v *store.State, _ store.ConnectorHandle, crm *store.Webhook) { change(crm, v.NowMs) })
}

// wantMails waits, and expects one email for each text. A text lists the arguments of wantTexts, separated by |.
func (r *outageRun) wantMails(wait time.Duration, texts ...string) {
	r.t.Helper()
	<-time.After(wait)
	synctest.Wait()
	var mails []string
	r.locked(func() { mails, r.mails = r.mails, nil })
	if len(mails) != len(texts) {
		r.t.Fatalf("within %v, the admins got %q, want %q", wait, mails, texts)
	}
	for i, text := range texts {
		wantTexts(r.t, mails[i], strings.Split(text, "|")...)
	}
}

func (r *outageRun) wantUptime(status int) {
	r.t.Helper()
	body := map[int]string{http.StatusOK: "pass\n", http.StatusServiceUnavailable: "fail\n"}[status]
	if got := doRequest(r.handler, "GET", "/uptimez?verbose", ""); got.status != status || got.body != body {
		r.t.Errorf("/uptimez: got %d %q, want %d %q", got.status, got.body, status, body)
	}
}

func (r *outageRun) dialMailServer(context.Context, string) (net.Conn, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.connections++
	if r.isMailDown {
		return nil, errors.New("connection refused")
	}
	client, server := net.Pipe()
	go r.serveMail(textproto.NewConn(server), r.rejectedLine)
	return client, nil
}

func (r *outageRun) serveMail(conn *textproto.Conn, rejectedLine string) {
	defer conn.Close()
	for reply := "220 mail"; conn.PrintfLine("%s", reply) == nil; {
		line, _ := conn.ReadLine() // the next write fails too
		reply = "250 ok"
		switch {
		case rejectedLine != "" && strings.Contains(line, rejectedLine):
			reply = "550 rejected"
		case line == "DATA" && conn.PrintfLine("354 go on") == nil:
			message := store.Must(mail.ReadMessage(conn.DotReader()))
			subject := store.Must(new(mime.WordDecoder).DecodeHeader(message.Header.Get("Subject")))
			body := store.Must(io.ReadAll(quotedprintable.NewReader(message.Body)))
			r.locked(func() { r.mails = append(r.mails, message.Header.Get("To")+" "+subject+"\n"+string(body)) })
		}
	}
}
