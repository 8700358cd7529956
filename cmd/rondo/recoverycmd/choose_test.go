package recoverycmd

import (
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/cluster/backup"
)

func TestChoosingACluster(t *testing.T) {
	place, err := backup.Open(t.TempDir(), backup.Options{})
	if err != nil {
		t.Fatal(err)
	}
	list := []backup.Entry{{Name: "a1", Cluster: "aaaaaaaa"}, {Name: "a2", Cluster: "aaaaaaaa"}, {Name: "b1", Cluster: "bbbbbbbb"}}
	for _, c := range []struct {
		source source
		count  int
		err    string
	}{
		{source{}, 0, "aaaaaaaa  2 backups"},
		{source{cluster: "aaaaaaaa-1111-2222"}, 2, ""},
		{source{cluster: "cccccccc"}, 0, `no backups of cluster "cccccccc"`},
		{source{answers: strings.NewReader("bbbbbbbb\n")}, 1, ""},
		{source{answers: strings.NewReader("")}, 0, "Nothing was changed"},
	} {
		c.source.place = place
		got, err := c.source.ofOneCluster(slices.Clone(list), io.Discard)
		if len(got) != c.count || (err == nil) != (c.err == "") || err != nil && !strings.Contains(err.Error(), c.err) {
			t.Errorf("%+v: %v, %v", c.source, got, err)
		}
	}
}
