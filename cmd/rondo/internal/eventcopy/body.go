package eventcopy

import (
	"fmt"

	"github.com/rondohq/rondo/httpapi/client"
)

// eventJSON returns an event's JSON. A gap is encoded as an event, so that readers of the copy
// notice it.
func eventJSON(e client.Event) []byte {
	if e.Gap == nil {
		return e.JSON
	}
	return fmt.Appendf(nil, `{"specversion":"1.0","id":%q,"source":%q,"type":%q,"time":%q,"data":%s}`,
		e.ID, e.Source, e.Type, e.Time.UTC().Format("2006-01-02T15:04:05.000Z"), e.JSON)
}

func clusterMismatchError(where Target, before, now string) error {
	return permanentErrorf("%s contains events from %s, but the new events are from %s: this is a different or restored cluster; start a new copy in another location", where, before, now)
}
