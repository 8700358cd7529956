package server

import (
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/go-hclog"
)

// TestCompareAllSettings checks that each setting is either reloaded or reported to need a restart, never both.
func TestCompareAllSettings(t *testing.T) {
	for _, s := range settings {
		before, after := configWith(t, s, samples[s.key][0]), configWith(t, s, samples[s.key][1])
		changed, waiting := newReloader(before, hclog.NewNullLogger()).changedSettings(&after)
		want, other := waiting, changed
		if slices.Contains(reloadable, s.key) {
			want, other = changed, waiting
		}
		if !slices.Equal(want, []string{s.key}) || len(other) > 0 {
			t.Errorf("%s: taken over are %v, for a restart wait %v", s.key, changed, waiting)
		}
	}
	for _, key := range reloadable {
		if !slices.ContainsFunc(settings, func(s setting) bool { return s.key == key }) {
			t.Errorf("%q is no setting", key)
		}
	}
}

// TestConfigErrorsHaveLocations checks that an error points to the source of the effective value.
func TestConfigErrorsHaveLocations(t *testing.T) {
	file := writeConfigFile(t, `# a comment
node_id = "n1"
data_dir = "/a"
disk = { soft_free_mib = 0 }

[http]
  "max_connections" = 1   # too few

[raft]
commit_ms = 0

[[cluster.initial_voters]]
id = "n2"
address = "a:1"
`)
	for _, k := range []struct {
		want    string
		environ []string
		args    []string
	}{
		{file + ":4: disk.soft_free_mib is 0: use 1 to", nil, nil},
		{file + ":7: http.max_connections is 1: use 16 to", nil, nil},
		{file + ":10: raft.commit_ms is 0: use 1 to 1000", nil, nil},
		{file + ":12: cluster.initial_voters does not list this node", nil, nil},
		{"RONDO_HTTP_MAX_CONNECTIONS: http.max_connections is 2: use", []string{"RONDO_HTTP_MAX_CONNECTIONS=2"}, nil},
		{"--http-max-connections: http.max_connections is 3: use", []string{"RONDO_HTTP_MAX_CONNECTIONS=2"}, []string{"--http-max-connections=3"}},
	} {
		_, err := Load(file, k.environ, flagSet(t, k.args...))
		if err == nil || !slices.ContainsFunc(strings.Split(err.Error(), "\n"), func(line string) bool { return strings.HasPrefix(line, k.want) }) {
			t.Errorf("it says\n%v\nwant a line that begins: %s", err, k.want)
		}
	}
	if _, err := Load("", nil, flagSet(t)); err == nil || !strings.HasPrefix(err.Error(), "node_id is required") {
		t.Errorf("what nobody has set has a place: %v", err)
	}
}
