package manifest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// A fakeCluster stores resources as a cluster would: GET returns what was PUT, with a revision, and
// If-Match is honoured. It applies no defaults, and rejects only the paths in rejections.
type fakeCluster struct {
	resources  map[string]cli.Doc // by path
	seq        int
	writes     []string
	rejections map[string]string // code by path
	secrets    map[string]any    // secrets, by path and name
	url        string
}

func (f *fakeCluster) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	path := r.URL.Path
	if r.URL.Query().Has("dry_run") {
		f.dryRun(w, r)
		return
	}
	if strings.HasSuffix(path, "/preferences") || strings.HasSuffix(path, "/lint") {
		fmt.Fprint(w, "{}")
		return
	}
	if r.Method == http.MethodPost {
		f.serveRuleAction(w, r)
		return
	}
	doc, exists := f.resources[path]
	respond := func(status int, body any) {
		w.WriteHeader(status)
		_ = json.NewEncoder(w).Encode(body)
	}
	if r.Method != http.MethodGet {
		f.writes = append(f.writes, r.Method+" "+r.URL.RequestURI())
		match := r.Header.Get("If-Match")
		switch {
		case f.rejections[path] != "":
			respond(http.StatusConflict, cli.Doc{"code": f.rejections[path], "title": "Refused", "detail": "so it is"})
			return
		case exists && match != fmt.Sprintf(`"%v"`, doc["revision"]), !exists && r.Header.Get("If-None-Match") != "*":
			respond(http.StatusPreconditionFailed, cli.Doc{"code": "revision_mismatch", "title": "It is not what you have seen"})
			return
		}
	}
	switch {
	case r.Method == http.MethodGet && strings.Count(path, "/") == 2 && !exists:
		items := []cli.Doc{}
		for _, p := range f.storedResourcePaths() {
			if strings.HasPrefix(p, path+"/") {
				items = append(items, f.resources[p])
			}
		}
		slices.SortStableFunc(items, func(a, b cli.Doc) int { return placeOf(a) - placeOf(b) })
		respond(200, cli.Doc{"items": items, "next_page_token": nil})
	case r.Method == http.MethodGet && !exists && (strings.HasPrefix(path, "/v1/cluster/") || path == "/v1/reports/settings"): // never set
		respond(200, cli.Doc{})
	case r.Method == http.MethodGet && !exists:
		respond(404, cli.Doc{"code": "not_found", "title": "Not found"})
	case r.Method == http.MethodGet:
		respond(200, doc)
	case r.Method == http.MethodDelete:
		delete(f.resources, path)
		w.WriteHeader(http.StatusNoContent)
	default:
		var body cli.Doc
		_ = json.NewDecoder(r.Body).Decode(&body)
		if r.Method == http.MethodPatch {
			body = applyMergePatch(doc, body)
		}
		f.seq++
		addNullMemberFields(body["members"])
		body["id"], body["revision"] = path[strings.LastIndex(path, "/")+1:], f.seq
		preserveRuleState(path, doc, body)
		f.storeSecrets(path, doc, body)
		f.resources[path] = body
		respond(200, body)
	}
}

func applyMergePatch(target, patch cli.Doc) cli.Doc {
	result := catalog.Merge(target, patch)
	for name, value := range patch {
		if inner, isObject := value.(cli.Doc); isObject {
			old, _ := target[name].(cli.Doc)
			result[name] = applyMergePatch(old, inner)
		} else if value == nil {
			delete(result, name)
		}
	}
	return result
}

// dryRun accepts every line of a batch. A testNode serves real dry runs.
func (f *fakeCluster) dryRun(w http.ResponseWriter, r *http.Request) {
	control := http.NewResponseController(w)
	_ = control.EnableFullDuplex()
	for lines := json.NewDecoder(r.Body); control.Flush() == nil && lines.Decode(new(any)) == nil; {
		fmt.Fprintln(w, `{"status":200,"body":{}}`)
	}
}

// addNullMemberFields shows both fields of each member, as a cluster does.
func addNullMemberFields(members any) {
	list, _ := members.([]any)
	for _, item := range list {
		for _, name := range []string{"agent", "group"} {
			if entry := item.(cli.Doc); entry[name] == nil {
				entry[name] = nil
			}
		}
	}
}

func (f *fakeCluster) storedResourcePaths() []string {
	var paths []string
	for p := range f.resources {
		paths = append(paths, p)
	}
	slices.Sort(paths)
	return paths
}

// startFakeCluster returns a fake cluster and a function that runs a command line against it.
func startFakeCluster(t *testing.T) (*fakeCluster, func(stdin string, args ...string) (string, error)) {
	t.Helper()
	t.Setenv(cli.ServersEnv, "")
	f := &fakeCluster{resources: map[string]cli.Doc{}, rejections: map[string]string{}, secrets: map[string]any{}}
	s := httptest.NewServer(f)
	t.Cleanup(s.Close)
	f.url = s.URL
	return f, func(stdin string, args ...string) (string, error) {
		root := &cobra.Command{Use: "rondo", SilenceUsage: true, SilenceErrors: true}
		root.AddCommand(Commands([]string{s.URL})...)
		var out bytes.Buffer
		root.SetIn(io.Reader(strings.NewReader(stdin)))
		root.SetOut(&out)
		root.SetErr(&out)
		root.SetArgs(args)
		f.writes = nil
		err := root.ExecuteContext(t.Context())
		return out.String(), err
	}
}
