package debug

import (
	"fmt"
	"strings"
	"time"
)

// bundleReadme describes the bundle's files and the identifying data that they may contain.
func bundleReadme(now time.Time, b *bundle) string {
	var s strings.Builder
	line := func(format string, args ...any) { fmt.Fprintf(&s, format+"\n", args...) }
	line("Rondo debug bundle, created by rondo debug at %s.", now.Format(time.RFC3339))
	line("")
	line("Cluster files:")
	for _, p := range clusterEndpoints {
		line("  %-15s %s", p.name, p.description)
	}
	line("")
	line("Node files, in one directory per node:")
	for _, p := range b.endpoints {
		line("  %-15s %s", p.name, p.description)
	}
	line("")
	if len(b.failures) == 0 {
		line("All data was collected from every node.")
	} else {
		line("Missing:")
		for _, f := range b.failures {
			line("  %s", f)
		}
	}
	line("")
	line("The bundle should contain no personal data: no names, addresses, messages, passwords or tokens.")
	line("You or your clients chose the following values. Check them before sharing the bundle:")
	line("  team ids in metrics.txt; rule, schedule and token ids in log.txt")
	line("  node ids, addresses, directories and versions, in all files")
	line("  allowed webhook hosts and the SSO provider, in settings.json")
	line("  request ids set by clients (X-Request-Id), in log.txt")
	return s.String()
}
