package e2e

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

func TestTextReachesDisksOnlyWithPreviews(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	c := startDevCluster(t)
	for i, text := range []string{"unwanted before", "kept text", "unwanted after"} {
		c.nodeAt(i).requestWithRetry(t, "PUT", "/v1/inboxes/i", fmt.Sprintf(`{"name":"I","previews":%t}`, i == 1))
		for node := range 3 {
			message := fmt.Sprintf(`{"id":"%d-%d","from":{"address":"%[1]d-%[2]d@example.com"},"subject":%[3]q,"text":%[3]q}`, i, node, text)
			c.nodeAt(node).requestWithRetry(t, "POST", "/v1/inboxes/i/messages", message).want(t, http.StatusCreated, `{"opened":true}`)
		}
	}
	found := false
	err := filepath.WalkDir(c.dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		content, err := os.ReadFile(path)
		if errors.Is(err, fs.ErrNotExist) { // a running node's temporary file
			return nil
		}
		found = found || bytes.Contains(content, []byte("kept text"))
		if bytes.Contains(content, []byte("unwanted")) {
			t.Errorf("%s has text from while previews were off", path)
		}
		return err
	})
	if err != nil || !found {
		t.Errorf("the search did not find the text that was kept: %v", err)
	}
}
