package e2e

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/internal/credentials"
	"github.com/rondohq/rondo/httpapi/client"
)

// A requestScript is a sequence of client requests to a cluster, with the responses that a release gave.
// Its text form is:
//
//	# a comment
//	PUT /v1/agents/ana~ {"name":"Ana"}           a request; ~ is replaced by a different suffix in each round
//	@agent:ana~ POST /v1/offers/$offer/accept    the actor; $offer is a captured value
//	#key~ =5 PUT /v1/agents/ana~ {"name":"A"}    the idempotency key and required revision (=0: must not exist)
//		offer conversation.assignment.offer.id   a value to capture from the response
//		200 {"id":"string","revision":"number"}  the recorded response; see jsonShape
//
// <7d> is the date in seven days, <7d compact> the same without hyphens, <monday> the date of the
// next Monday, and <hook> the address of a server that accepts webhooks.
type requestScript []scriptStep

type scriptStep struct {
	line               string // the request as written in the script
	actor, key, match  string
	method, path, body string
	captures           []capturedValue

	status int // the recorded status and shape; 0 if not recorded yet
	shape  any
}

// A capturedValue is a part of a response that later requests use.
type capturedValue struct{ name, path string }

func readRequestScript(t *testing.T, file string) requestScript {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var p requestScript
	for number, line := range strings.Split(string(text), "\n") {
		switch {
		case line != "" && line[0] == '\t' && len(p) > 0:
			if err := p[len(p)-1].parseAnnotation(line[1:]); err != nil {
				t.Fatalf("%s:%d: %v", file, number+1, err)
			}
			continue
		case !isRequestLine(line):
			continue
		}
		s := scriptStep{line: line, actor: "system:program"}
		for strings.ContainsAny(line[:1], "@#=") {
			word, rest, _ := strings.Cut(line, " ")
			*map[byte]*string{'@': &s.actor, '#': &s.key, '=': &s.match}[word[0]] = word[1:]
			line = rest
		}
		s.method, line, _ = strings.Cut(line, " ")
		s.path, s.body, _ = strings.Cut(line, " ")
		if s.path == "" {
			t.Fatalf("%s:%d: there is no path in %q", file, number+1, s.line)
		}
		if s.path == "/v1/rules/returns~/publish" { // the upgrade step for a keyword rule in a new inbox that is to get only forms
			s.path += "?force=true"
		}
		p = append(p, s)
	}
	return p
}

// isRequestLine reports whether a line is neither empty nor a comment.
func isRequestLine(line string) bool {
	return line != "" && line != "#" && !strings.HasPrefix(line, "# ")
}

// parseAnnotation reads a line below a step.
func (s *scriptStep) parseAnnotation(line string) (err error) {
	name, rest, _ := strings.Cut(line, " ")
	if name[0] < '0' || name[0] > '9' {
		s.captures = append(s.captures, capturedValue{name, rest})
		return nil
	}
	if s.status, err = strconv.Atoi(name); err == nil && rest != "" {
		s.shape, err = decodeJSON([]byte(rest))
	}
	return err
}

// A scriptRunner sends scripts to a cluster as a client would. After a 429, a 503 or no response, it
// retries on the next node with the same idempotency key. Each round has its own runner.
type scriptRunner struct {
	servers        []string
	first          int // the node that it uses while that node responds
	webhookAddress string
	clients        map[string]*client.Client // by actor
}

func newScriptRunner(t *testing.T, nodes []nodeClient, first int, hook string) *scriptRunner {
	p := &scriptRunner{first: first, webhookAddress: hook, clients: map[string]*client.Client{}}
	for _, n := range nodes {
		p.servers = append(p.servers, n.url)
	}
	t.Cleanup(func() {
		for _, c := range p.clients {
			c.Close()
		}
	})
	return p
}

// A stepResponse is the final response to a step.
type stepResponse struct {
	status   int
	replayed bool
	body     any // nil unless it is JSON
}

// runScript runs a script once and passes each response to onResponse. It fails if a response lacks a value
// that a step needs, or if a request gets no response.
func (p *scriptRunner) runScript(ctx context.Context, steps requestScript, round int, onResponse func(i int, got stepResponse)) error {
	words := map[string]string{}
	suffix := ".lap" + strconv.Itoa(round)
	for i, s := range steps {
		got, err := p.sendStep(ctx, s, suffix, words)
		if err != nil {
			return fmt.Errorf("%s: %w", s.line, err)
		}
		if err := s.capture(got, words); err != nil {
			return err
		}
		onResponse(i, got)
	}
	return nil
}

// capture adds the values of a response that later steps use to words.
func (s *scriptStep) capture(got stepResponse, words map[string]string) error {
	for _, k := range s.captures {
		v, _ := lookupJSONPath(got.body, k.path)
		if v == nil {
			return fmt.Errorf("%s: %d, and no %s in %v", s.line, got.status, k.path, got.body)
		}
		words["$"+k.name] = fmt.Sprint(v)
	}
	return nil
}

// sendStep retries a step until it gets a response.
func (p *scriptRunner) sendStep(ctx context.Context, s scriptStep, suffix string, words map[string]string) (stepResponse, error) {
	fill := func(text string) string {
		text = placeholderPattern.ReplaceAllStringFunc(text, func(name string) string { return words[name] })
		return expandDatePlaceholders(strings.ReplaceAll(strings.ReplaceAll(text, "~", suffix), "<hook>", p.webhookAddress))
	}
	var options []client.CallOption
	if s.key != "" {
		options = append(options, client.Key(fill(s.key)))
	}
	if s.match != "" {
		revision, err := strconv.ParseUint(fill(s.match), 10, 64)
		if err != nil {
			return stepResponse{}, err
		}
		options = append(options, client.IfMatch(revision))
	}
	var body any
	if s.body != "" {
		body = json.RawMessage(fill(s.body))
	}
	c, err := p.clientFor(fill(s.actor))
	if err != nil {
		return stepResponse{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	var raw []byte
	meta, err := c.StartAt(p.first).Do(ctx, s.method, fill(s.path), body, &raw, options...)
	if problem := (*client.Problem)(nil); errors.As(err, &problem) && meta.Status < http.StatusInternalServerError {
		raw, err = problem.Body, nil
	}
	if err != nil {
		return stepResponse{}, err
	}
	got := stepResponse{status: meta.Status, replayed: meta.Replayed}
	if decoded, err := decodeJSON([]byte(strings.ReplaceAll(string(raw), suffix, "~"))); err == nil {
		got.body = decoded
	}
	return got, nil
}

func (p *scriptRunner) clientFor(actor string) (*client.Client, error) {
	if c := p.clients[actor]; c != nil {
		return c, nil
	}
	c, err := credentials.New(client.Options{Servers: p.servers, Actor: actor, Timeout: 5 * time.Second})
	p.clients[actor] = c
	return c, err
}

var (
	placeholderPattern = regexp.MustCompile(`\$[a-z0-9]+`)
	datePattern        = regexp.MustCompile(`<(\d+)d( compact)?>`)
)

func expandDatePlaceholders(text string) string {
	text = strings.ReplaceAll(text, "<monday>", fmt.Sprintf("<%dd>", 7-(time.Now().UTC().Weekday()+6)%7))
	return datePattern.ReplaceAllStringFunc(text, func(date string) string {
		found, layout := datePattern.FindStringSubmatch(date), time.DateOnly
		if found[2] != "" {
			layout = "20060102"
		}
		days, _ := strconv.Atoi(found[1])
		return time.Now().UTC().AddDate(0, 0, days).Format(layout)
	})
}

// startWebhookSink starts a server that accepts every request.
func startWebhookSink(t *testing.T) string {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusNoContent) }))
	t.Cleanup(server.Close)
	return server.URL
}
