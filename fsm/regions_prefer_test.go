package fsm

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	samples = append(samples, PreferRegions{[]string{"eu", "us"}})
	maps.Copy(laterSamples, map[string]Command{
		"entry with node.announce, read replica": AnnounceNode{ID: "n4", HTTP: "10.0.0.4:4600", Cluster: "10.0.0.4:4601", Version: "2", Semantics: 5, ReadReplica: true},
	})
	maps.Copy(laterRows, map[string]any{
		"preferred regions":   store.PreferredRegions{Names: []string{"eu", "us"}, Revision: 3},
		"nodes, read replica": store.Node{ID: "n4", HTTP: "10.0.0.4:4600", Cluster: "10.0.0.4:4601", Version: "2", Semantics: 5, Revision: 3, ReadReplica: true},
	})
}

// TestPreferRegions: the list is replaced as a whole, and one that cannot be meant changes
// nothing.
func TestPreferRegions(t *testing.T) {
	l := newHarness(t)
	l.mustApply(PreferRegions{[]string{"eu", "us"}})
	put := l.state.Settings.Regions
	l.mustApply(PreferRegions{[]string{"eu", "us"}})
	if again := l.state.Settings.Regions; !slices.Equal(again.Names, []string{"eu", "us"}) || again.Revision != put.Revision || put.Revision == 0 {
		t.Errorf("put twice: %v, and it was %v", again, put)
	}
	for want, regions := range map[string][]string{
		"preferred/1: \"eu\" is listed twice":          {"eu", "eu"},
		"preferred/0: a region name is required":       {""},
		"preferred/0: control characters":              {"e\nu"},
		"preferred: 17 regions, but at most 16":        strings.Split("a b c d e f g h i j k l m n o p q", " "),
		"preferred/0: 201 characters, but at most 200": {strings.Repeat("é", 201)},
	} {
		if err := (PreferRegions{regions}).Check(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %s", regions, err, want)
		}
	}
	l.mustApply(PreferRegions{})
	if none := l.state.Settings.Regions; len(none.Names) != 0 || none.Revision == put.Revision {
		t.Errorf("none: %v", none)
	}
}
