package main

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

// A requestScript is what customers' programs ask of a cluster, one call after another, and
// what a release has answered. It is written as a text:
//
//	# a comment
//	PUT /v1/agents/ana~ {"name":"Ana"}           a call; ~ is another text in each lap
//	@agent:ana~ POST /v1/offers/$offer/accept    who calls; $offer is what was kept
//	#key~ =5 PUT /v1/agents/ana~ {"name":"A"}    under which key, if its revision is 5 (=0: if it is not there)
//		offer conversation.assignment.offer.id   what to keep of the answer above
//		200 {"id":"string","revision":"number"}  that answer; see shape
//
// <7d> is the date in seven days, <7d compact> the same without hyphens, <monday> the date of the
// next Monday, and <hook> the address of a server that answers webhooks.
type requestScript []scriptStep

type scriptStep struct {
	line               string // as it is written
	actor, key, match  string
	method, path, body string
	captures           []capturedValue

	status int // that was answered, and its shape; 0 if nobody knows yet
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
		p = append(p, s)
	}
	return p
}

// isRequestLine tells a call from a comment.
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

// A scriptRunner sends programs to a cluster, as its clients do: what is answered 429 or
// 503, or not at all, is sent again under the same key, to the next node. Each lap has
// a player of its own.
type scriptRunner struct {
	servers        []string
	first          int // the node that it stays with while that answers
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

// A stepResponse is the final answer to a step.
type stepResponse struct {
	status   int
	replayed bool
	body     any // nil unless it is JSON
}

// runScript plays a program once and tells what was answered. What a step needs of an
// answer that did not have it is an error, as is a call that nobody answers.
func (p *scriptRunner) runScript(ctx context.Context, steps requestScript, round int, onResponse func(i int, got stepResponse)) error {
	words := map[string]string{}
	suffix := ".lap" + strconv.Itoa(round)
	for i, s := range steps {
		got, err := p.sendStep(ctx, s, suffix, words)
		if err != nil {
			return fmt.Errorf("%s: %w", s.line, err)
		}
		for _, k := range s.captures {
			v, _ := lookupJSONPath(got.body, k.path)
			if v == nil {
				return fmt.Errorf("%s: %d, and no %s in %v", s.line, got.status, k.path, got.body)
			}
			words["$"+k.name] = fmt.Sprint(v)
		}
		onResponse(i, got)
	}
	return nil
}

// sendStep sends a step until it is answered.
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

// startWebhookSink starts a server that is content with whatever it is sent.
func startWebhookSink(t *testing.T) string {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusNoContent) }))
	t.Cleanup(server.Close)
	return server.URL
}
