package client

import "testing"

func TestParseETag(t *testing.T) {
	for etag, want := range map[string]uint64{`"17"`: 17, `W/"17"`: 17, `"17-gzip"`: 17, `"17--br"`: 17, `"abc"`: 0, "": 0} {
		if got := parseETag(etag); got != want {
			t.Errorf("%s: got %d, want %d", etag, got, want)
		}
	}
}
