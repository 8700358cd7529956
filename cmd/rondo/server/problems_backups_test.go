package server

import "testing"

func TestWhichNodesMissBackups(t *testing.T) {
	for name, test := range map[string]struct {
		caKey      string
		to, former []string
		isProblem  bool
	}{
		"a trial":             {},
		"set up by init":      {caKey: "ca.key", isProblem: true},
		"with a destination":  {caKey: "ca.key", to: []string{"/backups"}},
		"turned off":          {caKey: "ca.key", to: []string{}, former: []string{"/backups"}},
		"the setting is lost": {former: []string{"/backups"}, isProblem: true},
	} {
		c := Defaults()
		c.Cluster.CAKey, c.Backup.To = test.caKey, test.to
		if got := describeMissingBackups(&c, test.former); (got != "") != test.isProblem {
			t.Errorf("%s: got %q, want a problem: %t", name, got, test.isProblem)
		}
	}
}
