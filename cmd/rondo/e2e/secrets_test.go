package e2e

import (
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

// plantedSecrets are personal data and credentials, which must not appear in logs, metrics or the process
// list. The test searches for a fragment of each, so a partial leak is found too. None looks like an id,
// because a path segment of that form is treated as one.
var plantedSecrets = map[string]string{
	"a name": "Plantina Quux", "the text of a message": "plum jam please", "a phone number": "+15557770142", "an e-mail address": "plantina@quux.example",
	"the secret of webhooks": "whsec_UGxhbnRlZFNlY3JldEZvcldlYmhvb2tzMTIz", "the key of gossip": "cGxhbnRlZGdvc3NpcGtleQ==", "a token": "", "another token": "", "a password": "quince on toast at noon", "the secret of an invitation": "", "the secret of a session": "", "a token that nobody knows": "rondo_" + strings.Repeat("plant2me", 6) + "abcd",
}

// plantedWordFragment returns the part of a planted secret that the test searches for.
func plantedWordFragment(word string) string {
	word = strings.TrimPrefix(strings.TrimPrefix(strings.TrimPrefix(word, "rondo_"), "whsec_"), "+")
	return word[:min(len(word), 11)]
}

// TestSecretsDoNotLeak runs a server with planted secrets wherever a client or an operator can enter text,
// and searches for them in all output that others can see.
func TestSecretsDoNotLeak(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	words := map[string]string{}
	for what, word := range plantedSecrets {
		words[what] = word
	}
	s := newSingleNodeServer(t, "n1")
	config := fmt.Sprintf("log_level = 'trace'\nwebhook_hosts = ['127.0.0.1:1']\nwebhook_secret = %q\n", words["the secret of webhooks"]) + readFile(t, s.configPath())
	s.writeConfig(t, config)
	s.start(t)
	s.awaitReady(t)

	server := "--server=" + s.url
	started := mustRunRondo(t, "access", "start", "--yes", "--data-dir", s.dataDir(), server)
	words["a token"] = tokenLine.FindString(started)
	admin := "Authorization: Bearer " + words["a token"]
	created := s.requestWithRetry(t, "PUT", "/v1/tokens/gateway", `{"name":"Gateway","role":"connector"}`, admin)
	words["another token"] = created.textAt(t, "secret")
	s.requestWithRetry(t, "PUT", "/v1/agents/eve", `{"name":"Eve"}`, admin).want(t, 201, `{}`)
	words["the secret of an invitation"] = tokenLine.FindString(s.requestWithRetry(t, "POST", "/v1/agents/eve/invite", "", admin).textAt(t, "path"))
	s.sendRawRequest(t, "POST", "/v1/password", fmt.Sprintf(`{"secret":%q,"password":%q}`, words["the secret of an invitation"], words["a password"]))
	words["the secret of a session"] = tokenLine.FindString(s.sendRawRequest(t, "POST", "/v1/sign-in", fmt.Sprintf(`{"name":"eve","password":%q}`, words["a password"])))
	s.sendRawRequest(t, "POST", "/v1/sign-in", fmt.Sprintf(`{"name":%q,"password":%q}`, words["a password"], words["a phone number"]))

	reported := map[string]string{"answers to others": sendRequestsWithSecrets(t, s, words, admin)}
	reported["metrics"] = string(s.requestWithRetry(t, "GET", "/metrics", "", admin).raw)

	// An invalid configuration is reported without its secrets.
	for _, problems := range []string{
		strings.Replace(config, "whsec_", "whsec-", 1), strings.Replace(config, "webhook_secret", "webhook_sekret", 1),
		config + "\n[gossip]\nsecret_key = '" + words["the secret of webhooks"] + "'\n", strings.Replace(config, "webhook_secret = ", "webhook_secret = ''", 1),
	} {
		s.writeConfig(t, problems)
		seen := strings.Count(s.allLogs(), "configuration reload rejected")
		s.process.signal(t, syscall.SIGHUP)
		eventually(t, "the mistake is told", func() error {
			if strings.Count(s.allLogs(), "configuration reload rejected") == seen {
				return errorText(lastLines([]byte(s.allLogs()), 3))
			}
			return nil
		})
		code, stdout, stderr := runRondo(t, "server", "--config", s.configPath())
		if code == 0 {
			t.Error("a server starts with a mistake in its configuration")
		}
		reported["what a server says that does not start"] += stdout + stderr
	}
	s.writeConfig(t, config)
	s.stop(t)
	s.start(t, "--webhook-secret", words["the secret of webhooks"], "--gossip-secret-key="+words["the key of gossip"], "--zone=z1")
	reported["arguments"] = readFile(t, fmt.Sprintf("/proc/%d/cmdline", s.process.pid()))
	s.stop(t)
	reported["the log"] = s.allLogs()
	files, err := filepath.Glob(filepath.Join(s.dataDir(), "audit", "*"))
	if err != nil || len(files) == 0 {
		t.Fatalf("there is no audit log: %v", err)
	}
	for _, file := range files {
		reported["the audit log"] += readFile(t, file)
	}
	wantNoLeaks(t, words, reported)
	for where, proof := range map[string]string{"the log": "/v1/inboxes", "the audit log": `"outcome":"refused"`, "metrics": "rondo_audit_lines_total", "arguments": "--zone=z1"} {
		if !strings.Contains(reported[where], proof) {
			t.Errorf("nothing was looked at in %s: there is no %s", where, proof)
		}
	}
}

func wantNoLeaks(t *testing.T, words, reported map[string]string) {
	t.Helper()
	for where, text := range reported {
		for what, word := range words {
			if len(plantedWordFragment(word)) < 8 {
				t.Fatalf("%s is %q, which finds nothing", what, word)
			}
			for _, form := range []string{plantedWordFragment(word), strings.ReplaceAll(plantedWordFragment(word), " ", "%20"), strings.ReplaceAll(plantedWordFragment(word), " ", "+"), strings.ReplaceAll(plantedWordFragment(word), "@", "%40")} {
				if at := strings.Index(text, form); at >= 0 {
					t.Errorf("%s stands in %s: %.300q", what, where, text[max(0, at-200):])
					break
				}
			}
		}
	}
}

// sendRequestsWithSecrets sends the words in every position of a request, and returns the responses that
// clients who did not send them get.
func sendRequestsWithSecrets(t *testing.T, s *testServer, words map[string]string, admin string) (others string) {
	t.Helper()
	gateway := "Authorization: Bearer " + words["another token"]
	name, text, phone, mail := words["a name"], words["the text of a message"], words["a phone number"], words["an e-mail address"]
	s.requestWithRetry(t, "PUT", "/v1/agents/ana", `{"name":"Ana"}`, admin).want(t, 201, `{}`)
	s.requestWithRetry(t, "PUT", "/v1/inboxes/sms", `{"name":"SMS"}`, admin).want(t, 201, `{}`)
	s.requestWithRetry(t, "PUT", "/v1/contacts/"+phone, fmt.Sprintf(`{"name":%q,"addresses":[%q]}`, name, mail), admin).want(t, 201, `{}`)
	s.requestWithRetry(t, "POST", "/v1/inboxes/sms/messages", fmt.Sprintf(`{"id":"m1","text":%q,"from":{"address":%q,"name":%q}}`, text, phone, name), gateway).want(t, 201, `{}`)
	s.requestWithRetry(t, "POST", "/v1/inboxes/sms/messages", fmt.Sprintf(`{"id":%q,"from":{"address":%q}}`, phone, mail), gateway)

	for _, word := range words {
		escaped := strings.NewReplacer(" ", "%20", "+", "%2B").Replace(word)
		for _, request := range []struct {
			method, path, body string
			headers            []string
		}{
			{"GET", "/v1/contacts/" + escaped, "", []string{admin}},
			{"GET", "/v1/contacts/" + escaped, "", nil},
			{"DELETE", "/v1/conversations/" + escaped + "/assignee", "", []string{gateway}},
			{"PUT", "/v1/agents/" + escaped, `{"name":"A"}`, []string{admin}},
			{"PATCH", "/" + escaped, "", []string{admin}},
			{"GET", "/v1/contacts?q=" + escaped, "", []string{admin}},
			{"GET", "/v1/contacts?" + escaped + "=1", "", []string{admin}},
			{"GET", "/v1/operations/" + escaped + "?inbox=" + escaped, "", []string{admin}},
			{"POST", "/v1/inboxes/sms/messages", `{"id":"m2","from":{"address":` + word, []string{gateway}},
			{"POST", "/v1/inboxes/sms/messages", fmt.Sprintf(`{"id":"m2","from":{"address":5,%q:%q}}`, word, word), []string{gateway}},
			{"PUT", "/v1/agents/ana", fmt.Sprintf(`{"name":"Ana","role":%q}`, word), []string{admin}},
			{"PUT", "/v1/agents/ana", `{"name":"Ana"}`, []string{admin, "Idempotency-Key: " + word}},
			{"PUT", "/v1/agents/ana", `{"name":"Ana"}`, []string{admin, "Rondo-Actor: agent:" + word}},
			{"PUT", "/v1/agents/ana", `{"name":"Ana"}`, []string{"Authorization: Bearer " + word}},
			{"PUT", "/v1/agents/ana", `{"name":"Ana"}`, []string{"Authorization: " + word}},
			{"GET", "/v1/events", "", []string{admin, "Last-Event-ID: " + word}},
			{"PUT", "/v1/agents/ana", `{"name":"Ana"}`, []string{admin, "If-Match: " + word, "User-Agent: " + word, "X-Forwarded-For: " + word, "Content-Type: " + word}},
		} {
			s.sendRawRequest(t, request.method, request.path, request.body, request.headers...)
		}
	}
	for _, path := range []string{"/readyz?verbose", "/v1/inboxes/sms", "/v1/self", "/v1/contacts/x", "/v1/operations/m1?inbox=sms", "/v1/operations/" + strings.Replace(phone, "+", "%2B", 1)} {
		others += s.sendRawRequest(t, "GET", path, "")
		if !strings.Contains(path, "15557") {
			others += s.sendRawRequest(t, "GET", path, "", gateway)
		}
	}
	return others + s.sendRawRequest(t, "GET", "/v1/audit", "", admin)
}

// sendRawRequest sends a request once, however invalid, and returns the response body.
func (s *testServer) sendRawRequest(t *testing.T, method, path, body string, headers ...string) string {
	t.Helper()
	request, err := http.NewRequest(method, s.url+path, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	for _, h := range headers {
		name, value, _ := strings.Cut(h, ": ")
		request.Header.Set(name, value)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	raw, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	return string(raw)
}
