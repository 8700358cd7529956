package drill

import (
	"strings"
	"testing"
)

func TestEndpointsFollowTheNewestListOfMembers(t *testing.T) {
	n1, n2, n3 := member{"n1", "a:1"}, member{"n2", "b:1"}, member{"n3", "c:1"}
	chosen := chooseEndpoints([]string{"http://a:1", "http://spare:1"}, false, []member{n1, n2})
	set := endpointSet{list: chosen, members: chosen, source: clusterStatus{ID: "old", Index: 5}}
	for _, step := range []struct {
		name, cluster string
		index         uint64
		members       []member
		want          string
	}{
		{"a node is replaced", "old", 7, []member{n2, n3}, "n2 spare:1 n3"},
		{"a node that is behind responds", "old", 6, []member{n1, n2}, "n2 spare:1 n3"},
		{"a new node takes an old address", "old", 8, []member{{"n4", "b:1"}, n3}, "spare:1 n3 n4"},
		{"no member has an address", "old", 9, []member{{ID: "n5"}}, "spare:1 n3 n4"},
		{"the spare is restored", "new", 1, []member{{"m1", "spare:1"}}, "spare:1 n3 n4"},
		{"an old machine joins it", "new", 2, []member{{"m1", "spare:1"}, {"m2", "c:1"}}, "spare:1 n4 m2"},
	} {
		set.update(clusterStatus{ID: step.cluster, Index: step.index}, memberEndpoints("http://a:1", step.members))
		if got := strings.Join(endpointNames(set.current()), " "); got != step.want {
			t.Fatalf("after %s: got %q, want %q", step.name, got, step.want)
		}
	}
}
