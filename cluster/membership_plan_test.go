package cluster

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// parseServerStatuses parses a cluster: V is a healthy voter, v an unhealthy voter, N a stable non-voter, n a
// non-voter that is not stable yet, and u a node that never announced itself.
func parseServerStatuses(text string) (list []serverStatus) {
	for i, r := range text {
		s := serverStatus{id: string(rune('a' + i)), voter: r == 'V' || r == 'v', placement: placement{announced: r != 'u'}, healthy: r != 'v', healthyFor: time.Minute}
		if r == 'n' || r == 'v' {
			s.healthyFor = time.Second
		}
		list = append(list, s)
	}
	return list
}

func nextToPromote(servers []serverStatus, p MembershipPolicy) (serverStatus, bool) {
	return nextVoterChange(servers, wantedVoters(servers, p, "", "a"), p, "a")
}

func TestNextToPromote(t *testing.T) {
	for cluster, want := range map[string]string{
		"V": "", "VN": "", "VNN": "b", "VVN": "c", "VVV": "", "VVVN": "", "VVVNN": "d", "VVVVN": "e",
		"VVVVVNN": "", "Vnn": "", "VNn": "", "VNu": "", "Vuu": "",
		"VvN":  "c", // a third voter helps
		"VVvN": "",  // the unhealthy voter is not dead yet
		"VVn":  "",  // not stable
		"VnNN": "c", // ties are broken by ID
	} {
		s, ok := nextToPromote(parseServerStatuses(cluster), MembershipPolicy{}.withDefaults())
		if ok != (want != "") || s.id != want {
			t.Errorf("%s: %q %v, want %q", cluster, s.id, ok, want)
		}
	}
	longest := parseServerStatuses("VNN")
	longest[2].healthyFor = time.Hour
	if s, _ := nextToPromote(longest, MembershipPolicy{}.withDefaults()); s.id != "c" {
		t.Errorf("%q is next, and c has been stable for longest", s.id)
	}
	if s, ok := nextToPromote(parseServerStatuses("VNN"), MembershipPolicy{MaxVoters: 2}.withDefaults()); ok {
		t.Errorf("%q makes an even number of votes", s.id)
	}
}

func TestCheckRemoval(t *testing.T) {
	for _, c := range []struct{ cluster, id, code string }{
		{"V", "a", CodeLastVoter}, {"VN", "a", CodeLastVoter}, {"VN", "b", ""},
		{"VV", "b", ""}, {"Vv", "b", ""}, {"Vv", "a", CodeNoQuorum},
		{"VVV", "c", ""}, {"VVv", "c", ""}, {"VVv", "b", CodeNoQuorum},
		{"VVVv", "a", ""}, {"VVvv", "a", CodeNoQuorum}, {"VVvv", "d", ""},
		{"VVVvv", "d", ""}, {"VVVvv", "a", CodeNoQuorum}, {"VVV", "x", CodeUnknownNode},
	} {
		no := checkRemoval(parseServerStatuses(c.cluster), c.id)
		if (no == nil) != (c.code == "") || no != nil && no.code != c.code {
			t.Errorf("%s without %s: %v, want %q", c.cluster, c.id, no, c.code)
		}
	}
}

func TestNextDeadServer(t *testing.T) {
	day := MembershipPolicy{RemoveDeadAfter: 24 * time.Hour}.withDefaults()
	dead := func(text string) []serverStatus {
		list := parseServerStatuses(strings.ReplaceAll(text, "x", "n"))
		for i, r := range text {
			if r == 'v' || r == 'x' {
				list[i].healthy, list[i].silentFor = false, 25*time.Hour
			}
		}
		return list
	}
	for cluster, want := range map[string]string{
		"VVVVv": "e", "VVVv": "d", "VVv": "", "VVvv": "c", "VVVvv": "d", "VVVx": "d", "Vx": "b", "VVVVV": "",
	} {
		if s, _ := nextDeadServer(dead(cluster), day); s.id != want {
			t.Errorf("%s: %q, want %q", cluster, s.id, want)
		}
		if s, ok := nextDeadServer(dead(cluster), MembershipPolicy{}.withDefaults()); ok {
			t.Errorf("%s: %q is removed though nobody said so", cluster, s.id)
		}
	}
	young := dead("VVVVv")
	young[4].silentFor = 23 * time.Hour
	if s, ok := nextDeadServer(young, day); ok {
		t.Errorf("%q is removed after 23 hours", s.id)
	}
}

func TestRemovalPollsAgainIfAnUnhealthyVoterResponds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for second, want := range map[string]bool{"VVV": true, "VVv": false} {
			polls := []string{"VVv", second}
			poll := func() []serverStatus {
				servers := parseServerStatuses(polls[0])
				servers[2].lastIndex = 1
				polls = polls[1:]
				return servers
			}
			if got := pollAndCheckRemoval(t.Context(), poll, "a") == nil; got != want {
				t.Errorf("second poll %s: got allowed %t, want %t", second, got, want)
			}
		}
	})
}
