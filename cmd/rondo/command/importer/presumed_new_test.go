package importer

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/rondohq/rondo/httpapi"
)

func fileOfNewContacts(from, count int) string {
	file := "id,name,email,phone\n"
	for i := from; i < from+count; i++ {
		file += fmt.Sprintf("k%d,Kim Lee%[1]d,k%[1]d@example.com,+4915112%06[1]d\n", i)
	}
	return file
}

func TestNewContactsAreNotLookedUp(t *testing.T) {
	n := startNode(t)
	var reads atomic.Int64
	count := func(w http.ResponseWriter, r *http.Request) {
		reads.Add(1)
		n.api.ServeHTTP(w, r)
	}
	n.intercept(map[string]http.HandlerFunc{"GET /v1/contacts": count, "GET /v1/contacts/": count})
	const rows = 600
	if out := n.mustRun(fileOfNewContacts(0, rows), "import", "contacts", "-"); strings.Count(out, " created") != rows {
		t.Errorf("want %d contacts created:\n%s", rows, out)
	}
	if limit := int64(3 * (workers + minNewInARow)); reads.Load() > limit {
		t.Errorf("got %d reads, want at most %d", reads.Load(), limit)
	}
	before := n.Applied()
	if out := n.mustRun(fileOfNewContacts(0, rows), "import", "contacts", "-"); strings.Count(out, " unchanged") != rows {
		t.Errorf("want %d contacts unchanged:\n%s", rows, out)
	}
	if writes := n.Applied() - before; writes != 0 {
		t.Errorf("the repeated import made %d writes, want none", writes)
	}
}

func TestStoredContactAfterManyNewOnesIsFound(t *testing.T) {
	for name, c := range map[string]struct{ row, want string }{
		"by id":              {"ann,Ann Berg,ann@example.org,", "changed"},
		"by email":           {",Ann Berg,ANN@example.com,", "unchanged"},
		"by national number": {",Bo Dahl,,0151 9876543", "unchanged"},
		"another person":     {"cy,Cy Ek,ann@example.com,", "rejected"},
	} {
		t.Run(name, func(t *testing.T) {
			n := startNode(t)
			n.mustRun("numbering: {phone_region: AT}", "apply", "-f", "-")
			n.mustRun("id,name,email,phone\nann,Ann Berg,ann@example.com,\nbo,Bo Dahl,,0151 9876543\n", "import", "contacts", "-")
			n.mustRun("numbering: {phone_region: DE}", "apply", "-f", "-")
			file := fileOfNewContacts(0, workers+2*minNewInARow) + c.row + "\n"

			preview, err := n.preview("contacts", file, httpapi.ImportOptions{})
			if err != nil {
				t.Fatal(err)
			}
			if got := preview.Rows[len(preview.Rows)-1].Outcome; got != c.want {
				t.Errorf("preview: got %s, want %s", got, c.want)
			}

			out, _ := n.run(file, "import", "contacts", "-")
			lines := strings.Split(strings.TrimSpace(out), "\n")
			if got := lines[len(lines)-1]; !strings.Contains(got, " "+c.want) {
				t.Errorf("import: got %q, want %s", got, c.want)
			}
		})
	}
}
