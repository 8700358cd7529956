package tidy

import (
	"bytes"
	"cmp"
	"errors"
	"html"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/httpapi/manual"
	"github.com/rondohq/rondo/scripts/released"
	"github.com/rondohq/rondo/scripts/tier"
)

var (
	link     = regexp.MustCompile(`\]\(([^()\s]+)\)`)
	linkText = regexp.MustCompile(`\[([^\]]*)\]\([^)]*\)`)
	ownPath  = regexp.MustCompile("`([a-z]+/[\\w./-]+)")
	notSlug  = regexp.MustCompile(`[^\p{L}\p{N}_ -]`)
	htmlLink = regexp.MustCompile(` (?:href|src|action)="([^"]*)"`)

	// manualLink matches a link to a served or installed page, and the end of an alert's runbook_url.
	manualLink   = regexp.MustCompile(`/manual(?:\{\{ end \}\})?/([a-z][\w-]*(?:\.(?:css|html|txt|go))?)(?:\.md)?(#[\w-]+)?`)
	oldStylePage = regexp.MustCompile(`\b(?:deploy|httpapi|cmd)/[\w/]*[A-Z-]+\.md`)
)

// checkLinks reports Markdown links to a missing file, directory or heading, repository paths in code
// spans that do not exist, and dead links to the manual in code, alerts and the console.
func checkLinks(t *sourceTree) []finding {
	targets := linkTargets(t)
	var found []finding
	for _, f := range t.files {
		if strings.HasSuffix(f.path, ".md") {
			found = append(found, deadLinks(f, targets)...)
			found = append(found, deadPaths(f, targets)...)
		}
		if f.test || strings.Contains(f.path, "/testdata/") || strings.Contains(f.path, "/test/") {
			continue
		}
		for i, text := range strings.Split(string(f.source), "\n") {
			for _, m := range manualLink.FindAllStringSubmatch(text, -1) {
				if !targets[manualDir+"/"+m[1]+".md"+m[2]] && !targets[manualDir+"/"+m[1]] {
					found = append(found, finding{f.path, i + 1, "links to /manual/" + m[1] + m[2] + ", which is not there"})
				}
			}
			if name := oldStylePage.FindString(text); name != "" && !strings.HasSuffix(f.path, ".md") && !targets[name] {
				found = append(found, finding{f.path, i + 1, "names " + name + ", which is not there: link to /manual/PAGE"})
			}
		}
	}
	return found
}

// linkTargets returns every file and directory of the tree, and every heading as FILE#ANCHOR.
func linkTargets(t *sourceTree) map[string]bool {
	targets := map[string]bool{}
	for _, f := range t.files {
		for name := f.path; name != "."; name = path.Dir(name) {
			targets[name] = true
		}
		if strings.HasSuffix(f.path, ".md") {
			for _, text := range linesOutsideCodeBlocks(f) {
				if title := strings.TrimLeft(text, "#"); title != text {
					targets[f.path+"#"+headingAnchor(title)] = true
				}
			}
		}
	}
	return targets
}

func deadLinks(f *sourceFile, targets map[string]bool) (found []finding) {
	for line, text := range linesOutsideCodeBlocks(f) {
		for _, m := range link.FindAllStringSubmatch(text, -1) {
			to, heading, _ := strings.Cut(m[1], "#")
			target := path.Join(f.dir, cmp.Or(to, path.Base(f.path)))
			switch {
			case strings.Contains(to, "://"):
			case !targets[target]:
				found = append(found, finding{f.path, line, "links to " + m[1] + ", which is not there"})
			case heading != "" && !targets[target+"#"+heading]:
				found = append(found, finding{f.path, line, "links to " + m[1] + ", and there is no such heading"})
			}
		}
	}
	return found
}

func deadPaths(f *sourceFile, targets map[string]bool) (found []finding) {
	for line, text := range linesOutsideCodeBlocks(f) {
		for _, m := range ownPath.FindAllStringSubmatch(text, -1) {
			top, _, _ := strings.Cut(m[1], "/")
			if name := strings.TrimRight(m[1], "/."); slices.Contains(topLevel, top) && !targets[name] {
				found = append(found, finding{f.path, line, "names " + name + ", which is not there"})
			}
		}
	}
	return found
}

// TestNoDeadLinks follows every link in each copy of the manual, and the links to it in the newest release's
// messages, alerts and console, which outlast an upgrade.
func TestNoDeadLinks(t *testing.T) {
	tier.Require(t, tier.CI)
	repository, err := readTree("../..")
	if err != nil {
		t.Fatal(err)
	}
	t.Run("repository", func(t *testing.T) {
		for _, f := range checkLinks(repository) {
			t.Error(f)
		}
	})
	t.Run("release", func(t *testing.T) {
		targets := linkTargets(repository)
		for _, m := range manualLink.FindAllStringSubmatch(grepReleasedLinks(t), -1) {
			if !targets[manualDir+"/"+m[1]+".md"+m[2]] && !targets[manualDir+"/"+m[1]] {
				t.Errorf("the newest release links to /manual/%s%s: keep that heading", m[1], m[2])
			}
		}
	})
	t.Run("served", func(t *testing.T) { crawlManual(t, repository) })
	t.Run("package", func(t *testing.T) {
		dir := t.TempDir()
		if out, err := exec.Command("../package", "--docs", dir).CombinedOutput(); err != nil {
			t.Fatalf("scripts/package: %v\n%s", err, out)
		}
		docs, err := readTree(dir)
		if err != nil {
			t.Fatal(err)
		}
		targets := linkTargets(docs)
		for _, f := range docs.files {
			if strings.HasSuffix(f.path, ".md") {
				for _, dead := range deadLinks(f, targets) {
					t.Error(dead)
				}
			}
		}
		if !targets["manual/index.md"] {
			t.Error("the package lacks manual/index.md")
		}
	})
}

// grepReleasedLinks returns the lines of the newest release's code that link to the manual.
func grepReleasedLinks(t *testing.T) string {
	t.Helper()
	lines, err := exec.Command("git", "-c", "safe.directory=*", "grep", "-h", "/manual", released.Newest().Commit, "--",
		":/*.go", ":/*.ts", ":/*.tsx", ":/deploy", ":(top,exclude)*_test.*").Output()
	if err != nil && os.Getenv("RONDO_TEST_STRICT") != "1" {
		t.Skipf("this test needs a full clone: %v", err)
	}
	if err != nil {
		t.Fatal(err)
	}
	return string(lines)
}

// crawlManual requests everything that can be reached from the served index. It also reports pages that
// the index does not lead to.
func crawlManual(t *testing.T, repository *sourceTree) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { manual.Serve(w, r, "test") }))
	defer server.Close()
	root := server.URL + manual.Path + "/"
	bodies := map[string]string{}
	var visit func(from *url.URL, reference string)
	visit = func(from *url.URL, reference string) {
		to, err := from.Parse(reference)
		if err != nil {
			t.Errorf("%s: %v", from.Path, err)
			return
		}
		address, anchor, _ := strings.Cut(to.String(), "#")
		if !strings.HasPrefix(address, root) {
			if !strings.Contains(reference, "://") && !slices.Contains([]string{"/", "/console/icon.svg", "/reference/"}, to.Path) {
				t.Errorf("%s links to %s, which is outside the manual", from.Path, reference)
			}
			return
		}
		if _, seen := bodies[address]; !seen {
			response, err := server.Client().Get(address)
			if err != nil {
				t.Fatal(err)
			}
			body, err := io.ReadAll(response.Body)
			if err := errors.Join(err, response.Body.Close()); err != nil || response.StatusCode != http.StatusOK {
				t.Errorf("%s links to %s: %s, %v", from.Path, reference, response.Status, err)
			}
			bodies[address] = string(body)
			if response.Request.URL.Fragment != "" {
				bodies[address] = "" // a browser would replace the link's anchor with the redirect's
			}
			if bytes.Contains(body, []byte("raw HTML omitted")) {
				t.Errorf("%s has raw HTML, which is not served: use Markdown", to.Path)
			}
			for _, m := range htmlLink.FindAllSubmatch(body, -1) {
				visit(response.Request.URL, html.UnescapeString(string(m[1])))
			}
		}
		if anchor != "" && !strings.Contains(bodies[address], ` id="`+to.Fragment+`"`) {
			t.Errorf("%s links to %s, and there is no such anchor", from.Path, reference)
		}
	}
	start, err := url.Parse(root)
	if err != nil {
		t.Fatal(err)
	}
	visit(start, "./")
	for _, f := range repository.files {
		name, isPage := strings.CutSuffix(path.Base(f.path), ".md")
		if isPage && f.dir == manualDir && name != "index" && !strings.Contains(bodies[root], `href="./`+name+`"`) {
			t.Errorf("%s is not in the navigation: list it in index.md", f.path)
		}
	}
}

// linesOutsideCodeBlocks returns the lines of a page outside its blocks of code, by number.
func linesOutsideCodeBlocks(f *sourceFile) map[int]string {
	lines := map[int]string{}
	number, code := 0, false
	for text := range strings.Lines(string(f.source)) {
		number++
		switch {
		case strings.HasPrefix(strings.TrimSpace(text), "```"):
			code = !code
		case !code:
			lines[number] = text
		}
	}
	return lines
}

// headingAnchor returns the anchor that GitHub generates for a heading.
func headingAnchor(title string) string {
	title = linkText.ReplaceAllString(strings.TrimSpace(title), "$1")
	return strings.ReplaceAll(notSlug.ReplaceAllString(strings.ToLower(title), ""), " ", "-")
}

func TestCheckLinks(t *testing.T) {
	pages := func(text string) map[string]string {
		return map[string]string{"README.md": text, "cluster/RAFT.md": "# Raft: traps, and `reasons`\n```\n# no heading\n```\n", "cluster/a.go": "package cluster\n"}
	}
	message := func(text string) map[string]string {
		return map[string]string{manualDir + "/runbook.md": "## Node down\n", "cluster/a.go": "package cluster\n\nconst a = `see " + text + "`\n"}
	}
	wantFindings(t, checkLinks, []ruleCase{
		{"a page that is gone", pages("Read\n[it](cluster/OLD.md).\n"), "README.md:2: links to cluster/OLD.md, which is not there"},
		{"a heading that is gone", pages("[it](cluster/RAFT.md#reads)\n"), "and there is no such heading"},
		{"a heading in code", pages("[it](cluster/RAFT.md#no-heading)\n"), "and there is no such heading"},
		{"a heading of the page", pages("[it](#reads)\n"), "and there is no such heading"},
		{"a file that was renamed", pages("See `cluster/b.go`.\n"), "README.md:1: names cluster/b.go, which is not there"},
		{"a message with a dead anchor", message("/manual/runbook#gone"), "a.go:3: links to /manual/runbook#gone"},
		{"an alert with a dead anchor", message("/manual{{ end }}/runbook.md#gone"), "a.go:3: links to /manual/runbook#gone"},
		{"a message with a dead page", message("deploy/TLS.md"), "a.go:3: names deploy/TLS.md"},

		{"a heading", pages("[it](cluster/RAFT.md#raft-traps-and-reasons)\n"), ""},
		{"a message", message("/manual/runbook#node-down."), ""},
		{"a folder", pages("[it](cluster), `cluster/a.go`, `cluster/...` and `application/json`\n"), ""},
		{"another site", pages("[it](https://example.org/a#b)\n"), ""},
		{"code", pages("```\n[it](nowhere.md)\n```\n"), ""},
	})
}
