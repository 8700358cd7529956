package fsm

import (
	"fmt"
	"regexp"
	"strings"
)

// A transcript may say in a few lines who is there, as the conformance cases do:
//
//	given agents A, B available
//	and agent Admin unavailable
//	and a contact P
//
// They are one entry, of which nothing is printed: first the agents, then the contacts,
// then who is available. The id of each is its name in small letters.
var (
	givenAgents  = regexp.MustCompile(`^(?:given|and) agents? (.+) (available|unavailable)$`)
	givenContact = regexp.MustCompile(`^(?:given|and) a contact (\S+)$`)
)

// applyGivenLines applies the lines that say what there is, and returns how many they are.
func (s *transcriptRunner) applyGivenLines(lines []string) int {
	s.t.Helper()
	var agents, contacts, presences []string
	n := 0
	for ; n < len(lines) && (n == 0 || strings.HasPrefix(lines[n], "and ")); n++ {
		if a := givenAgents.FindStringSubmatch(lines[n]); a != nil {
			for name := range strings.SplitSeq(a[1], ", ") {
				id := strings.ToLower(name)
				agents = append(agents, fmt.Sprintf(`agent.put {"id":%q,"name":%q}`, id, name))
				if a[2] == "available" {
					presences = append(presences, fmt.Sprintf(`agent.presence {"agent":%q,"status":"available"}`, id))
				}
			}
		} else if c := givenContact.FindStringSubmatch(lines[n]); c != nil {
			contacts = append(contacts, fmt.Sprintf(`contact.put {"id":%q,"name":%q}`, strings.ToLower(c[1]), c[1]))
		} else {
			s.t.Fatalf("nothing is given by %q", lines[n])
		}
		fmt.Fprintln(&s.out, lines[n])
	}
	var items []Item
	for _, list := range [][]string{agents, contacts, presences} {
		for _, line := range list {
			items = append(items, s.parseItem(line))
		}
	}
	s.nowMs += 10
	s.quiet = true
	s.apply(items...)
	s.quiet = false
	return n
}
