package manual

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

// newSampleManual returns a small manual with the real layout.
func newSampleManual(t *testing.T) *manual {
	t.Helper()
	layout, err := files.ReadFile("layout.html")
	if err != nil {
		t.Fatal(err)
	}
	pages := fstest.MapFS{"layout.html": {Data: layout}}
	for name, text := range map[string]string{
		"images/a.svg": "<svg/>",
		"topics.txt":   "[backups]\nschedule: frequency; nightly job\n",
		"synonyms.txt": "# A comment.\nnode: server\nrestore: get back\n",
		"index.md":     "# Manual\n\n## Operate\n\n* [Nodes](nodes.md): see also [this](backups.md#restore)\n* [Backups](backups.md)\n",
		"backups.md":   "# Backups\n\n## Schedule\n\nTo restore later, keep them. Restore often, and restore again.\n\n## Restore\n\nStop first.\n",
		"nodes.md": "# Nodes\n\n## Add a node\n\nListen to [HTTP](https://example.com/a.md) and <b>see</b> `<i>`.\n\n## Keys, `flags`\n\n" +
			"| Key | Default |\n|---|--:|\n| `log.level` | info |\n| `http.listen` | none |\n\n## Add a node\n",
	} {
		pages[name] = &fstest.MapFile{Data: []byte(text)}
	}
	m, err := load(pages)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func get(m *manual, target string) *httptest.ResponseRecorder {
	w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, Path+"/"+target, nil)
	m.serve(w, r, strings.TrimPrefix(r.URL.Path, Path+"/"), "v1")
	return w
}

func TestPageHasNavigationAndAnchors(t *testing.T) {
	body := get(newSampleManual(t), "nodes").Body.String()
	for _, want := range []string{
		`<a href="./nodes" aria-current="page">Nodes</a></li><li><a href="./backups">Backups</a>`, `<a href="#keys-flags">Keys, flags</a>`,
		`id="add-a-node"`, `id="add-a-node-1"`, `href="https://example.com/a.md"`, `<td align="right">`,
	} {
		if !strings.Contains(body, want) {
			t.Errorf("the page lacks %s", want)
		}
	}
	if strings.Contains(body, "<b>") {
		t.Error("the page has raw HTML")
	}
}

func TestStatusAndRedirects(t *testing.T) {
	m := newSampleManual(t)
	for target, want := range map[string]struct {
		status   int
		location string
	}{
		"": {200, ""}, "images/a.svg": {200, ""}, "search": {200, ""}, "search?q=%ff%00": {200, ""},
		"nodes.md": {302, "./nodes"}, "search?q=nodes.md": {302, "./nodes"},
		"gone": {404, ""}, "images": {404, ""}, "images/": {404, ""}, "layout.html": {404, ""}, "images/../topics.txt": {404, ""},
		"search?q=" + strings.Repeat("ä", maxQueryRunes):   {200, ""},
		"search?q=" + strings.Repeat("a", maxQueryRunes+1): {400, ""},
	} {
		if got := get(m, target); got.Code != want.status || got.Header().Get("Location") != want.location {
			t.Errorf("%s: got %d %q, want %v", target, got.Code, got.Header().Get("Location"), want)
		}
	}
}

func TestSearchRanking(t *testing.T) {
	m := newSampleManual(t)
	for text, want := range map[string]string{
		"restore":                  "backups#restore",
		"restoring":                "backups#restore",
		"How do I add more nodes?": "nodes#add-a-node",
		"add a server":             "nodes#add-a-node",
		"nightly":                  "backups#schedule",
		"get back":                 "backups#restore",
		"back up":                  "backups#backups",
		"http.listen":              "nodes#keys-flags",
		"--http-listen":            "nodes#keys-flags",
		"RONDO_HTTP_LISTEN":        "nodes#keys-flags",
	} {
		if got := m.search(text); len(got) == 0 || strings.TrimSuffix(got[0].URL, "-1") != want {
			t.Errorf("%s: got %v, want %s first", text, got, want)
		}
	}
	if got := m.search("what is the zebra back"); len(got) != 0 {
		t.Errorf("stop words found %v", got)
	}
}

func TestRepeatedWordOutweighsIncidentalWord(t *testing.T) {
	q := parseQuery("complains certificate", nil)
	const incidental, repeated = 0, 2 // the clauses of the two words
	counts := make([][]matchCount, 100)
	for i := range counts {
		counts[i] = make([]matchCount, len(q.weights))
	}
	counts[0][incidental].inText = 1
	for _, row := range counts[:10] {
		row[repeated].inText = 3
	}
	q.weighClauses(counts, false)
	if q.weights[repeated] <= q.weights[incidental] {
		t.Errorf("the weights are %v", q.weights)
	}
}

func TestSearchEscapesQueryAndSnippets(t *testing.T) {
	body := get(newSampleManual(t), "search?q="+url.QueryEscape(`"><i>listen`)).Body.String()
	if strings.Contains(body, "<i>") || !strings.Contains(body, "http.<mark>listen</mark> · none") || !strings.Contains(body, "&lt;i&gt;.") {
		t.Error(body)
	}
}

// TestSearchAnswersQuestions guards the ranking against changes to the real pages.
func TestSearchAnswersQuestions(t *testing.T) {
	m, err := embedded()
	if err != nil {
		t.Fatal(err)
	}
	for question, want := range map[string]string{
		"How do I replace a dead server?":              "operate#replace-a-node",
		"How do I roll back an upgrade?":               "upgrade#rollback-downgrade",
		"How much memory do I need?":                   "install#sizing",
		"How do I limit how many chats an agent gets?": "queues#capacity-limits",
		"What happens when nobody is available?":       "queues#queue-and-priority",
		"How do I retry a request safely?":             "api#retries-and-idempotency-keys",
		"why was it assigned":                          "routing#why-was-a-conversation-assigned-to-this-agent",
		"give more leads to one agent":                 "routing#give-an-agent-more-or-fewer-leads-weights",
		"python certificate verify failed":             "api#trust-the-clusters-ca",
		"add an agent to a team":                       "agents#add-an-agent-to-a-team-or-remove-one",
		"create a conversation":                        "api#create-or-close-a-conversation",
		"close a conversation API":                     "api#create-or-close-a-conversation",
		"send Spanish customers to Spanish speakers":   "routing#routing-by-skills-language-and-region",
		"What is Rondo?":                               "faq#what-is-rondo",
		"webhooks":                                     "events#webhooks",
		"API key":                                      "access#api-tokens",
		"RONDO_BACKUP_TO":                              "settings#backups",
		"RondoDiskFull":                                "runbook#disk-full-or-slow",
	} {
		got := m.search(question)
		if got = got[:min(3, len(got))]; !slices.ContainsFunc(got, func(r searchResult) bool { return r.URL == want }) {
			t.Errorf("%s: the first results are %v, want %s among them", question, got, want)
		}
	}
}

// TestFirstResultAnswersPlainQuestions requires four in five, so that rewording one page does not fail it.
func TestFirstResultAnswersPlainQuestions(t *testing.T) {
	m, err := embedded()
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile("testdata/questions.txt")
	if err != nil {
		t.Fatal(err)
	}
	asked, answered := 0, 0
	for line := range strings.Lines(string(text)) {
		question, answers, found := strings.Cut(line, " | ")
		if !found {
			continue
		}
		asked++
		first := "nothing"
		if results := m.search(question); len(results) > 0 {
			first = results[0].URL
		}
		if slices.Contains(strings.Fields(answers), first) {
			answered++
		} else {
			t.Logf("%q finds %s", question, first)
		}
	}
	t.Logf("the first result answers %d of %d questions", answered, asked)
	if asked == 0 || answered*5 < asked*4 {
		t.Error("want at least four in five")
	}
}

func TestTopicsNameExistingSections(t *testing.T) {
	m, err := embedded()
	if err != nil {
		t.Fatal(err)
	}
	text, err := files.ReadFile("topics.txt")
	if err != nil {
		t.Fatal(err)
	}
	topics, err := parseTopics(string(text), stemmer{})
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range m.sections {
		delete(topics, s.url())
	}
	for url := range topics {
		t.Errorf("topics.txt names %s, and there is no such heading", url)
	}
}

func TestSynonymsLeadToWordsOfTheManual(t *testing.T) {
	m, err := embedded()
	if err != nil {
		t.Fatal(err)
	}
	used := map[string]bool{}
	for _, s := range m.sections {
		for _, p := range append([]passage{s.heading}, s.passages...) {
			for _, term := range p.terms {
				used[term] = true
			}
		}
	}
	for _, entry := range m.synonyms {
		for _, term := range entry.terms {
			if !used[term] {
				t.Errorf("%v leads to %q, which no page contains", entry.phrase, term)
			}
		}
	}
	if _, err := parseSynonyms("node server", stemmer{}); err == nil {
		t.Error("a line without a colon was accepted")
	}
}
