package recovery

import (
	"fmt"
	"io"
	"text/tabwriter"

	"github.com/rondohq/rondo/cluster/recovery"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm/store"
)

// printMissedEvents prints an old node's events after a log index. If after is the last entry of the
// recovered node, these are the events that the new cluster lacks.
func printMissedEvents(out io.Writer, s *recovery.SurvivingNodeData, after uint64) error {
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	missed := 0
	for r := range s.State.Records.From(store.RecordID{Index: after + 1}) {
		if missed == 0 {
			fmt.Fprintln(table, "TIME\tEVENT\tCONVERSATION\tCONTACT\tAGENT")
		}
		missed++
		conversation, _ := s.State.ConversationIncludingDeleted(r.Conversation)
		contact, _ := s.State.Contacts.Get(r.Contact)
		of := r.Agent
		if r.Decision != nil {
			of = r.Decision.Assignee
		}
		agent, _ := s.State.Agents.Get(of)
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\n", formatTimestamp(r.TimeMs), r.Event, conversation.ID, contact.ID, agent.ID)
	}
	if err := table.Flush(); err != nil {
		return fmt.Errorf("write the list: %w", err)
	}
	switch {
	case s.Last < after:
		fmt.Fprintf(out, "Nothing is missing: this node's log ends at entry %d.\n", s.Last)
	case missed == 0:
		fmt.Fprintf(out, "Nothing is missing: this node has no events after entry %d.\n", after)
	default:
		fmt.Fprintf(out, "\n%s after entry %d. The running cluster does not have these events, so follow up with these customers.\n", cli.FormatCount(missed, "event"), after)
	}
	return nil
}
