package events

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/rondohq/rondo/httpapi/client"
)

func writeEvent(out io.Writer, format string, e client.Event) error {
	line := string(e.JSON)
	switch {
	case format == "text":
		line = formatEvent(e)
	case e.Gap != nil:
		line = fmt.Sprintf(`{"type":"reset","id":%q,"data":%s}`, e.ID, e.JSON)
	}
	_, err := fmt.Fprintln(out, line)
	return err
}

// formatEvent formats an event as one line of text.
func formatEvent(e client.Event) string {
	if e.Gap != nil {
		return "reset: " + e.Gap.Detail
	}
	var event struct {
		Data struct {
			Status      string
			Refunds     string
			Tags        []string
			From, Until time.Time
			Decision    struct {
				OfferedTo string `json:"offered_to"`
			}
		}
	}
	if err := json.Unmarshal(e.JSON, &event); err != nil {
		return e.ID + " " + e.Type + " " + string(e.JSON)
	}
	words := []string{e.Time.Local().Format(time.DateTime), fmt.Sprintf("%-10s", e.ID), fmt.Sprintf("%-24s", e.Type), e.Subject}
	if event.Data.Status != "" {
		words = append(words, event.Data.Status)
	}
	words = append(words, event.Data.Tags...)
	if event.Data.Refunds != "" {
		words = append(words, "of "+cmp.Or(e.Data.Agent, "nobody")+", decision "+event.Data.Refunds)
	}
	if e.Type == "team.member_removed" {
		words = append(words, "from "+e.Data.Team)
	}
	for _, at := range []struct {
		said string
		time time.Time
	}{{"from", event.Data.From}, {"until", event.Data.Until}} {
		if !at.time.IsZero() {
			words = append(words, at.said, at.time.Local().Format(time.DateTime))
		}
	}
	if a := e.Data.Assignment; a != nil {
		return strings.Join(append(words, a.Reason), " ")
	}
	if d := e.Data.Decision; d != nil {
		what := d.Kind
		if d.Reason != "" {
			what += ", " + d.Reason
		}
		words = append(words, "-> "+cmp.Or(d.Assignee, event.Data.Decision.OfferedTo, "nobody")+" ("+what+")")
	} else if strings.HasPrefix(e.Type, "offer.") {
		words = append(words, "to "+e.Data.Agent)
	}
	return strings.Join(append(words, "by "+e.Data.Actor), " ")
}
