package httpapi

import (
	"errors"
	"fmt"
	"html"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// readRetryBody returns what the retry page sends.
func readRetryBody(page string) string {
	var pairs []string
	for _, input := range regexp.MustCompile(`<input type="hidden" name="([^"]*)" value="([^"]*)">`).FindAllStringSubmatch(page, -1) {
		pairs = append(pairs, url.QueryEscape(html.UnescapeString(input[1]))+"="+url.QueryEscape(html.UnescapeString(input[2])))
	}
	return strings.Join(pairs, "&")
}

func TestRetryOfAStoredFormIsNoSecondLead(t *testing.T) {
	const part = "--B\r\nContent-Disposition: form-data; name="
	for _, c := range []struct{ contentType, body string }{
		{"application/x-www-form-urlencoded", "_form=Quote&name=J%F6rg&a%5B%5D%5B%5D=1&t%5B%5D=a&t%5B%5D=b&note=x%0D%0A%22%3E%3Cb%3E+&_gotcha="},
		{"text/plain", "name=Z\r\nnote=one\r\ntwo\r\n"},
		{"multipart/form-data; boundary=B", part + "cv; filename=cv.pdf\r\n\r\nfile\r\n" + part + "name\r\n\r\nKim\r\n--B--\r\n"},
	} {
		p := newFormFixture(t, "")
		p.loseResponse = true
		first := p.sendForm("POST", c.body, "Content-Type", c.contentType)
		wantTexts(t, fmt.Sprint(first.Code, " ", first.Body), "503 ", "<dt>name</dt>", "!Thank you", "!<b>", "!<dt>_")
		wantTexts(t, first.Header().Get("Content-Security-Policy"), "sandbox ", "!allow-same-origin")
		second := p.sendForm("POST", readRetryBody(first.Body.String()), "Accept", "application/json")
		if got := p.View(0).Submissions.Len(); second.Code != http.StatusOK || got != 1 {
			t.Errorf("%s: the retry got %d and left %d submissions, want 200 and 1", c.contentType, second.Code, got)
		}
	}
}

func TestEveryTemporaryFailureGetsTheRetryPage(t *testing.T) {
	const body = "name=Kim&message=Forty+chairs"
	for name, send := range map[string]func(connectorFixture) *httptest.ResponseRecorder{
		"no quorum": func(p connectorFixture) *httptest.ResponseRecorder {
			p.fail = errors.New("an internal cause")
			return p.sendForm("POST", body)
		},
		"the rate limit": func(p connectorFixture) (w *httptest.ResponseRecorder) {
			for range 100 {
				w = p.sendForm("POST", body)
			}
			return w
		},
		"a starting node": func(connectorFixture) *httptest.ResponseRecorder {
			r, w := httptest.NewRequest("POST", "/v1/connectors/site/deliveries", strings.NewReader(body)), httptest.NewRecorder()
			r.Header.Set("Sec-Fetch-Mode", "navigate")
			Starting(nil, nil).ServeHTTP(w, r)
			return w
		},
	} {
		w := send(newFormFixture(t, `"redirect":"https://www.example.com/thanks"`))
		if got := readRetryBody(w.Body.String()); got != body || w.Code < http.StatusTooManyRequests {
			t.Errorf("%s: got %d and the inputs %q, want a failure and %q", name, w.Code, got, body)
		}
		wantTexts(t, w.Body.String(), ">Forty chairs<", "!internal cause", "!thanks")
	}
}

func TestScriptGetsTheRedirectOnlyWithASuccess(t *testing.T) {
	p := newFormFixture(t, `"redirect":"https://www.example.com/thanks"`)
	send := func(body string) string { return p.sendForm("POST", body, "Accept", "application/json").Body.String() }
	accepted := send("name=Kim")
	wantTexts(t, accepted, `"ok":true`, `"redirect":"https://www.example.com/thanks"`)
	if spam := send("name=Bot&_gotcha=x"); spam != accepted {
		t.Errorf("spam got %s, want %s", spam, accepted)
	}
	p = newFormFixture(t, `"redirect":"https://www.example.com/thanks"`) // so that no background write takes the failure
	p.fail = errors.New("no quorum")
	wantTexts(t, send("name=Lou"), `"ok":false`, "!redirect")
}

func TestRetryOfARejectedFormIsNotThanked(t *testing.T) {
	p := newFormFixture(t, "")
	var fields []string
	for i := range store.MaxAttributes {
		fields = append(fields, fmt.Sprintf(`"f%d":"x"`, i))
	}
	p.mustPut(t, "/v1/contacts/kim", `{"name":"Kim","addresses":["kim@example.com"],"fields":{`+strings.Join(fields, ",")+`}}`)
	p.state.FeatureLevel = feature.LeadsKeepSubmissions.Level() - 1 // Apply rejects a form that overfills its contact
	for attempt := range 2 {
		if w := p.sendForm("POST", "email=kim@example.com&company=Acme"); w.Code != http.StatusServiceUnavailable {
			t.Errorf("attempt %d got %d, want 503", attempt, w.Code)
		}
	}
}

type floatingCluster struct {
	*fakeCluster
	tolerance int
}

func (c floatingCluster) URLTolerance() (int, bool) { return c.tolerance, true }

func TestFailureIsToleratedOnlyIfTheURLSurvives(t *testing.T) {
	for tolerance, want := range [][]string{
		{`"url_may_fail":0`, "The public URL may not survive a node failure", "!can be tolerated"},
		{`"url_may_fail":1`, "One node failure can be tolerated"},
		{`"url_may_fail":1`, "One node failure can be tolerated"},
	} {
		cluster := newFakeCluster(t)
		for i := range 3 {
			node := NodeStatus{ID: fmt.Sprint("n", i+1), Role: "voter", Leader: i == 0, Reachable: true}
			node.Healthy = true
			cluster.nodes = append(cluster.nodes, node)
		}
		h, err := New(Options{Cluster: floatingCluster{cluster, tolerance}})
		if err != nil {
			t.Fatal(err)
		}
		wantTexts(t, doRequest(h, "GET", "/v1/cluster/health", "").body, append(want, `"may_fail":1`)...)
	}
}

func TestURLThatLeadsToOneNodeToleratesNoFailure(t *testing.T) {
	for _, tie := range []func(*NodeStatus){
		func(n *NodeStatus) { n.IsOnlyURLTarget = true },
		func(n *NodeStatus) { n.AddProblem("url_on_one_node", "Only n3.", 1) },
	} {
		plain := newFakeCluster(t)
		for i := range 3 {
			node := NodeStatus{ID: fmt.Sprint("n", i+1), Role: "voter", Leader: i == 0, Reachable: true}
			node.Healthy = true
			plain.nodes = append(plain.nodes, node)
		}
		tie(&plain.nodes[2])
		for _, cluster := range []Cluster{plain, floatingCluster{plain, 2}} {
			h, err := New(Options{Cluster: cluster})
			if err != nil {
				t.Fatal(err)
			}
			wantTexts(t, doRequest(h, "GET", "/v1/cluster/health", "").body, `"url_may_fail":0`, `"may_fail":1`, "!can be tolerated")
		}
	}
}

func TestLateRetryIsNoSecondSubmission(t *testing.T) {
	for body, want := range map[string]int{
		"name=Kim&_retry=7200":  1,
		"name=Kim&_retry=86400": 1,
		"name=Kim":              2, // a new submission
		"name=Kim&_retry=600":   2, // the retry of a new submission
		"name=Kim&_retry=-1":    2,
		"name=Lou&_retry=7200":  2,
	} {
		p := newFormFixture(t, "")
		p.sendForm("POST", "name=Kim")
		p.advanceTime(2 * time.Hour)
		w := p.sendForm("POST", body)
		if got := p.View(0).Submissions.Len(); w.Code != http.StatusOK || got != want {
			t.Errorf("%s: got %d and %d submissions, want 200 and %d", body, w.Code, got, want)
		}
	}
}

func TestRetryPageSendsButDoesNotShowHiddenInputs(t *testing.T) {
	const body = "email=kim%40example.com&needs=Forty+chairs&password=open+sesame&pin=4711&campaign=c17&utm_term=cheap+chairs"
	p := newFormFixture(t, "")
	p.fail = errors.New("no quorum")
	page := p.sendForm("POST", body).Body.String()
	wantTexts(t, page, ">kim@example.com<", ">Forty chairs<", "!>open sesame<", "!>4711<", "!>c17<", "!>cheap chairs<")
	wantTexts(t, page, `<button name="_retry"`)
	if got := readRetryBody(page); got != body {
		t.Errorf("the page sends %q, want %q", got, body)
	}
}
