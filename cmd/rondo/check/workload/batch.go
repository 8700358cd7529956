package workload

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// A batchLine is one request in a batch. The server derives its idempotency key from the key
// of the batch.
type batchLine struct {
	Method string `json:"method"`
	Path   string `json:"path"`
	Body   any    `json:"body"`
}

// sendBatch opens a conversation, assigns it to one agent after another, and closes it. No other
// client knows the conversation, so every line must succeed.
func sendBatch(c *client) {
	if !c.load.o.Config.Batches {
		openConversation(c)
		return
	}
	assignments := 1 + c.random.IntN(6)
	if c.random.IntN(10) == 0 {
		assignments += 64 // more than the server proposes at once
	}
	op := c.load.beginOp(c.number, history.Batch, history.OpArguments{Inbox: ManualInbox})
	s := &op.Subject
	s.Conversation, s.Contact = fmt.Sprintf("c%d", op.N), fmt.Sprintf("+1%d", op.N)
	path := "/v1/conversations/" + s.Conversation
	lines := []batchLine{{http.MethodPost, "/v1/conversations", map[string]any{
		"id": s.Conversation, "inbox": s.Inbox, "direction": "inbound", "from": map[string]string{"address": s.Contact}}}}
	for last := ""; len(s.Agents) < assignments; {
		if agent := c.randomAgent(); agent != last { // assigning to the current assignee produces no event
			last, s.Agents = agent, append(s.Agents, agent)
			lines = append(lines, batchLine{http.MethodPut, path + "/assignee", map[string]string{"agent": agent}})
		}
	}
	r := request{method: http.MethodPost, path: "/v1/batch", lines: append(lines, batchLine{http.MethodPost, path + "/close", struct{}{}})}
	c.perform(op, r)
	c.maybeResend(op, r)
}

func (r request) encode() ([]byte, error) {
	if r.lines == nil {
		return json.Marshal(r.body)
	}
	var body bytes.Buffer
	for _, l := range r.lines {
		if err := json.NewEncoder(&body).Encode(l); err != nil {
			return nil, err
		}
	}
	return body.Bytes(), nil
}

// parseBatchResponse parses the response to a batch into op and returns the outcome. Unless every
// line has a definite outcome, the outcome is unknown and the whole batch is retried.
func parseBatchResponse(op *history.Op, lines int, data []byte) string {
	a := &op.Response
	outcome, replayed := history.OK, true
	in := json.NewDecoder(bytes.NewReader(data))
	for at := range lines {
		var row struct {
			Status   int
			Index    uint64
			Replayed bool
			Body     responseBody
		}
		if err := in.Decode(&row); err != nil || row.Status >= 500 || row.Status == http.StatusTooManyRequests {
			a.Status, a.Code = row.Status, fmt.Sprintf("line %d has no outcome", at+1)
			op.Attempts.Unknown++
			return history.Unknown
		}
		if at == 0 {
			row.Body.copyTo(a)
			a.Status = row.Status
		}
		if row.Status >= 300 && outcome == history.OK {
			outcome, a.Status, a.Code = history.Rejected, row.Status, fmt.Sprintf("line %d: %s", at+1, row.Body.Code)
		}
		a.Index, replayed = row.Index, replayed && row.Replayed
	}
	op.Attempts.Replayed = replayed
	return outcome
}
