package server

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
)

// TestConfigFileEncodings checks that a configuration loads the same however an editor saved it, or that
// the error names the cause.
func TestConfigFileEncodings(t *testing.T) {
	const text = "# node one\nnode_id = \"n1\"\ndata_dir = \"/var/lib/rondo/Büro\"\n\n[http]\nevent_heartbeat_seconds = 17\n"
	wide, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(text)
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "rondo.toml")
	load := func(saved string) (Config, error) {
		t.Helper()
		if err := os.WriteFile(path, []byte(saved), 0o600); err != nil {
			t.Fatal(err)
		}
		c := Defaults()
		return c, c.LoadFile(path)
	}
	for _, saved := range []string{text, "\uFEFF" + text, wide, strings.ReplaceAll(text, "\n", "\r\n"), strings.ReplaceAll(text, "\n", "\r"), strings.ReplaceAll(text, " = ", "\u00a0= ")} {
		c, err := load(saved)
		if err != nil || c.NodeID != "n1" || c.DataDir != "/var/lib/rondo/Büro" || c.HTTP.EventHeartbeatSeconds != 17 {
			t.Errorf("%q: %+v, %v", saved, c, err)
		}
		if lines := keyLineNumbers(path); lines["http.event_heartbeat_seconds"] != 6 {
			t.Errorf("%q: lines %v", saved, lines)
		}
	}
	if _, err := load(strings.ReplaceAll(text, "ü", "\xfc")); err == nil || !strings.Contains(err.Error(), "rondo.toml: line 3: the byte 0xfc is not UTF-8 (in Windows-1252 it is ü): save the file as UTF-8") {
		t.Errorf("a code page: %v", err)
	}
}
