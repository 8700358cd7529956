package e2e

import (
	"encoding/json"
	"net/http"
	"path"
	"regexp"
	"strings"
	"time"
)

// onEveryNth counts the requests whose method and URL match pattern, and passes every nth to fault.
func onEveryNth(pattern string, n int64, fault proxyHandler) proxyHandler {
	matches := regexp.MustCompile(pattern).MatchString
	return func(p *faultyProxy, r proxyRequest) *proxyResponse {
		if matches(r.method+" "+r.url) && p.faults.Add(1)%n == 0 {
			return fault(p, r)
		}
		return r.forward()
	}
}

// onFirst also selects the resends of that request, which would otherwise repair the fault.
func onFirst(pattern string, fault proxyHandler) proxyHandler {
	return onEvery(pattern, func(p *faultyProxy, r proxyRequest) *proxyResponse {
		id := r.header.Get("Rondo-Actor") + r.header.Get("webhook-id")
		if first, _ := p.memory.LoadOrStore("first", id); first == id {
			return fault(p, r)
		}
		return r.forward()
	})
}

func onEvery(pattern string, fault proxyHandler) proxyHandler { return onEveryNth(pattern, 1, fault) }

func forwardRequest(_ *faultyProxy, r proxyRequest) *proxyResponse { return r.forward() }

func closeConnection(*faultyProxy, proxyRequest) *proxyResponse { return nil }

func forwardThen(respond proxyHandler) proxyHandler {
	return func(p *faultyProxy, r proxyRequest) *proxyResponse {
		r.forward()
		return respond(p, r)
	}
}

func forwardLater(_ *faultyProxy, r proxyRequest) *proxyResponse {
	time.AfterFunc(3*time.Second, func() { r.forward() })
	return newErrorPage(http.StatusGatewayTimeout)
}

func respondWithPage(status int) proxyHandler {
	return func(*faultyProxy, proxyRequest) *proxyResponse { return newErrorPage(status) }
}

func respondWithProblem(status int, code, outcome string) proxyHandler {
	return func(*faultyProxy, proxyRequest) *proxyResponse { return newProblemResponse(status, code, outcome) }
}

// inventConversation drops a new conversation, and returns one that does not exist.
func inventConversation(*faultyProxy, proxyRequest) *proxyResponse {
	return &proxyResponse{http.StatusCreated, http.Header{"Rondo-Index": {"1"}}, `{"conversation":{"id":"invented","status":"open"}}`}
}

// acknowledgeUnchanged drops a write, and returns the resource as it is.
func acknowledgeUnchanged(_ *faultyProxy, r proxyRequest) *proxyResponse {
	return proxyRequest{method: http.MethodGet, url: r.url[:strings.LastIndex(r.url, "/")]}.forward()
}

func acknowledgePatch(_ *faultyProxy, r proxyRequest) *proxyResponse {
	return proxyRequest{method: http.MethodGet, url: r.url}.forward()
}

func shortenSnooze(_ *faultyProxy, r proxyRequest) *proxyResponse {
	r.body = `{"until":"` + time.Now().Add(time.Second).Format(time.RFC3339Nano) + `"}`
	return r.forward()
}

var agentSwapper = strings.NewReplacer(`-a1"`, `-a2"`, `-a2"`, `-a1"`, `-a3"`, `-a4"`, `-a4"`, `-a3"`, `-a5"`, `-a6"`, `-a6"`, `-a5"`)

func swapRequestedAgents(_ *faultyProxy, r proxyRequest) *proxyResponse {
	r.body = agentSwapper.Replace(r.body)
	return r.forward()
}

func swapReturnedAgents(_ *faultyProxy, r proxyRequest) *proxyResponse {
	response := r.forward()
	response.body = agentSwapper.Replace(response.body)
	return response
}

func inventRevision(_ *faultyProxy, r proxyRequest) *proxyResponse {
	response := r.forward()
	response.body = regexp.MustCompile(`"revision":\s*\d+`).ReplaceAllString(response.body, `${0}000`)
	return response
}

func replaceContact(_ *faultyProxy, r proxyRequest) *proxyResponse {
	response := r.forward()
	response.body = regexp.MustCompile(`"contact":\s*"`).ReplaceAllString(response.body, `${0}other-`)
	return response
}

// repeatWithoutKey returns the second response, which rejects a close that has taken effect.
func repeatWithoutKey(_ *faultyProxy, r proxyRequest) *proxyResponse {
	r.forward()
	r.header.Del("Idempotency-Key")
	return r.forward()
}

// stripKey counts only the resent writes, because a missing key changes nothing for the others.
func stripKey(p *faultyProxy, r proxyRequest) *proxyResponse {
	key := r.header.Get("Idempotency-Key")
	if _, resent := p.memory.LoadOrStore(key, true); resent && key != "" {
		p.faults.Add(1)
	}
	r.header.Del("Idempotency-Key")
	return r.forward()
}

// serveOldReads answers each linearizable read with the conversation as its first write returned it.
func serveOldReads(currentIndex bool) proxyHandler {
	return func(p *faultyProxy, r proxyRequest) *proxyResponse {
		response := r.forward()
		var write struct{ Conversation struct{ ID string } }
		if json.Unmarshal([]byte(response.body), &write) == nil && write.Conversation.ID != "" {
			_, changed := p.memory.LoadOrStore(write.Conversation.ID, *response)
			p.memory.Store("changed "+write.Conversation.ID, changed)
		}
		id := path.Base(r.url)
		if changed, _ := p.memory.Load("changed " + id); changed != true {
			return response
		}
		p.faults.Add(1)
		stored, _ := p.memory.Load(id)
		old := stored.(proxyResponse)
		if currentIndex {
			old.header = response.header
		}
		return &old
	}
}

func stripResponseHeaders(_ *faultyProxy, r proxyRequest) *proxyResponse {
	response := r.forward()
	response.header.Del("Rondo-Index")
	response.header.Del("Idempotency-Replayed")
	return response
}

func stripActor(_ *faultyProxy, r proxyRequest) *proxyResponse {
	r.header.Del("Rondo-Actor")
	return r.forward()
}

func denyAfterAWhile(p *faultyProxy, r proxyRequest) *proxyResponse {
	if p.operations.Load() > minProxyOperations/2 {
		return newProblemResponse(http.StatusUnauthorized, "invalid_token", "")
	}
	return r.forward()
}

func isConversationEvent(message string) bool {
	return strings.Contains(message, "event: conversation.")
}

// replaceNthEvent changes only the stream that is open during the load, so the final history is intact.
func replaceNthEvent(n int64, replace func(event string) string) func(*faultyProxy) func(string) string {
	return func(p *faultyProxy) func(string) string {
		var count int64
		return func(message string) string {
			if isConversationEvent(message) {
				count++
			}
			if count == n && p.faults.CompareAndSwap(0, 1) {
				return replace(message)
			}
			return message
		}
	}
}

const brokenStreams = 3

// breakFirstStreams closes a stream in place of its tenth message.
func breakFirstStreams(p *faultyProxy) func(string) string {
	count := 0
	return func(message string) string {
		count++
		if count == 10 && p.faults.Add(1) <= brokenStreams {
			return endOfStream
		}
		return message
	}
}

// reverseEvents holds the conversations' events until the drill's marker.
func reverseEvents(p *faultyProxy) func(string) string {
	var held string
	return func(message string) string {
		switch {
		case isConversationEvent(message):
			p.faults.Add(1)
			held = message + held
			return ""
		case strings.Contains(message, "-marker-"):
			message, held = held+message, ""
		}
		return message
	}
}

// bufferStream sends a stream in whole blocks.
func bufferStream(p *faultyProxy) func(string) string {
	const blockBytes = 4096
	var held string
	return func(message string) string {
		p.faults.Add(1)
		text := held + message
		whole := len(text) - len(text)%blockBytes
		held = text[whole:]
		return text[:whole]
	}
}
