package manual

import (
	"cmp"
	"fmt"
	"io/fs"
	"net/http"
	"strings"
	"unicode/utf8"
)

// Path is where a node serves the manual.
const Path = "/manual"

// contentSecurityPolicy is the Content Security Policy of the pages: the console's, without scripts
// and with the search form.
const contentSecurityPolicy = "default-src 'none'; style-src 'self'; img-src 'self' data:; base-uri 'none'; form-action 'self'; frame-ancestors 'none'"

// A layoutData is the data of layout.html.
type layoutData struct {
	*page
	Root, Version string // Root is the relative URL of the index
	Groups        []navigationGroup
	Query, Notice string
	MaxQuery      int
	Results       []searchResult
}

// Serve responds to a GET or HEAD request for Path or a path below it. All links and redirects are
// relative, so they work under a proxy's path prefix.
func Serve(w http.ResponseWriter, r *http.Request, version string) {
	header := w.Header()
	header.Set("X-Content-Type-Options", "nosniff")
	header.Set("Referrer-Policy", "no-referrer")
	header.Set("X-Frame-Options", "DENY")
	header.Set("Cache-Control", "no-cache") // an upgrade changes the pages
	name, below := strings.CutPrefix(r.URL.Path, Path+"/")
	if !below {
		redirect(w, "."+Path+"/")
		return
	}
	m, err := embedded()
	if err != nil {
		http.Error(w, "cannot load the manual: "+err.Error(), http.StatusInternalServerError)
		return
	}
	m.serve(w, r, name, version)
}

func (m *manual) serve(w http.ResponseWriter, r *http.Request, name, version string) {
	v := layoutData{page: m.pages[cmp.Or(name, "index")], Version: version, Groups: m.groups, MaxQuery: maxQueryRunes}
	v.Root = cmp.Or(strings.Repeat("../", strings.Count(strings.TrimPrefix(r.URL.EscapedPath(), Path+"/"), "/")), "./")
	status := http.StatusOK
	switch {
	case v.page != nil:
	case name == "search":
		v.Query = strings.TrimSpace(strings.ToValidUTF8(r.URL.Query().Get("q"), " "))
		if target := m.resolveURL(v.Query); target != "" {
			redirect(w, v.Root+target)
			return
		}
		status = m.fillResults(&v)
	case m.resolveURL(name) != "":
		redirect(w, v.Root+m.resolveURL(name))
		return
	case m.isAsset(name):
		http.ServeFileFS(w, r, m.files, name)
		return
	default:
		status, v.page, v.Notice = http.StatusNotFound, &page{Title: "Page not found"}, "This version of the manual has no such page. Use the search or the contents."
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.Header().Set("Content-Security-Policy", contentSecurityPolicy)
	w.WriteHeader(status)
	_ = m.layout.Execute(w, v) // the client may have disconnected
}

// resolveURL returns the URL for a page's file name, or "".
func (m *manual) resolveURL(name string) string {
	if base, ok := strings.CutSuffix(name, ".md"); ok && m.pages[base] != nil {
		return base
	}
	return ""
}

func (m *manual) isAsset(name string) bool {
	info, err := fs.Stat(m.files, name)
	return err == nil && !info.IsDir() && (name == "manual.css" || strings.HasPrefix(name, "images/"))
}

// fillResults makes v the page of results for its query, and returns the HTTP status.
func (m *manual) fillResults(v *layoutData) int {
	v.page = &page{Title: "Search"}
	if utf8.RuneCountInString(v.Query) > maxQueryRunes {
		v.Query, v.Notice = "", fmt.Sprintf("The search is longer than %d characters. Shorten it.", maxQueryRunes)
		return http.StatusBadRequest
	}
	if v.Results = m.search(v.Query); len(v.Results) == 0 {
		v.Notice = "No results. Enter a question, a few words, or the name of a setting, flag or alert."
	}
	return http.StatusOK
}

// redirect keeps target relative, which http.Redirect would not.
func redirect(w http.ResponseWriter, target string) {
	w.Header().Set("Location", target)
	w.WriteHeader(http.StatusFound)
}
