package recovery

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/rondohq/rondo/cluster/recovery"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

func (o *recoverOptions) printMissed(dataDir string, out, warnings io.Writer) error {
	s, err := recovery.ReadPredecessor(dataDir, o.missed)
	if err != nil {
		return err
	}
	warnOfUnexpectedEntry(warnings, dataDir, s, o.missed)
	if o.asRequests && s.Last < o.missed {
		fmt.Fprintf(warnings, "There are no requests, because this node's log ends at entry %d.\n", s.Last)
	}
	warnOfDeletedEvents(warnings, s, o.missed)
	if o.asRequests {
		return printMissedRequests(out, warnings, s, o.missed)
	}
	return printMissedEvents(out, s, o.missed)
}

func warnOfDeletedEvents(warnings io.Writer, s *recovery.SurvivingNodeData, after uint64) {
	if deleted := s.State.Deleted.Last; deleted.Index > after {
		fmt.Fprintf(warnings, "The list is incomplete, because events up to %s are no longer retained.\n", deleted)
	}
}

// warnOfUnexpectedEntry keeps a mistyped entry from passing for proof that nothing was lost. It is no
// error, because other procedures list events from other entries.
func warnOfUnexpectedEntry(warnings io.Writer, dataDir string, read *recovery.SurvivingNodeData, entry uint64) {
	lineage, _ := recovery.ReadLineage(dataDir) // the caller has read the directory
	if own := read.Lineage.ReplacementOf(read.State.ClusterID); own != nil && own.SharedIndex == entry {
		return
	}
	var latest uint64
	for _, replacement := range slices.Concat(lineage.Replacements, read.Lineage.Replacements) {
		latest = max(latest, replacement.SharedIndex)
	}
	if latest != 0 && latest != entry {
		fmt.Fprintf(warnings, "Warning: the last restore or recovery did not continue from entry %d. For what it lost, use --missed %d.\n",
			entry, latest)
	}
}

// customerOf returns the contact of an event, or the contact that it was merged into.
func customerOf(s *store.State, r store.Record) store.Contact {
	contact, _ := s.Contacts.Get(r.Contact)
	for contact.MergedInto != 0 {
		contact, _ = s.Contacts.Get(contact.MergedInto)
	}
	return contact
}

// describeAccessChange names the token or the agent whose access an event has changed, or returns "".
func describeAccessChange(s *store.State, r store.Record) string {
	if token, found := s.Tokens.Get(r.Token); found {
		return "token " + string(token.ID)
	}
	resource, _ := r.ChangedResource()
	if resource.Kind != store.ResourceAgent {
		return ""
	}
	before, after := agentAt(s, resource, r.Seq-1), agentAt(s, resource, r.Seq)
	var changes []string
	switch {
	case after.Removed:
		changes = append(changes, "deleted")
	case after.Suspended && !before.Suspended:
		changes = append(changes, "suspended")
	case before.Suspended && !after.Suspended:
		changes = append(changes, "reinstated")
	}
	if after.Role != before.Role {
		changes = append(changes, "given the role "+after.Role.String())
	}
	if len(changes) == 0 {
		return ""
	}
	return fmt.Sprintf("agent %s %s", after.ID, strings.Join(changes, " and "))
}

// agentAt returns the zero value if the agent did not exist, or the revision is no longer kept.
func agentAt(s *store.State, agent store.ResourceRef, seq uint64) (row store.Agent) {
	if revision, found := s.Revisions.CurrentAt(agent, seq); found {
		row, _ = store.DecodeRevisionRow[store.Agent](revision)
	}
	return row
}

// printMissedEvents prints an old node's events after a log index. If after is the last entry of the
// recovered node, these are the events that the new cluster lacks.
func printMissedEvents(out io.Writer, s *recovery.SurvivingNodeData, after uint64) error {
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	missed := 0
	for r := range s.EventsAfter(after) {
		if missed == 0 {
			fmt.Fprintln(table, "TIME\tEVENT\tCONVERSATION\tCONTACT\tAGENT\tINBOX\tCUSTOMER\tDETAIL")
		}
		missed++
		conversation, _ := s.State.ConversationIncludingDeleted(r.Conversation)
		contact := customerOf(s.State, r)
		of := cmp.Or(r.Agent, conversation.Assignment.Assignee)
		if r.Decision != nil {
			of = r.Decision.Assignee
		}
		agent, _ := s.State.Agents.Get(of)
		inbox, _ := s.State.Inboxes.Get(cmp.Or(r.Inbox, conversation.Inbox))
		customer := strings.TrimSpace(strings.Join(contact.Addresses, " ") + " " + contact.Name)
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\n",
			formatTimestamp(r.TimeMs), r.Event, conversation.ID, contact.ID, agent.ID, inbox.ID, customer, describeAccessChange(s.State, r))
	}
	if err := table.Flush(); err != nil {
		return fmt.Errorf("write the list: %w", err)
	}
	eventless := s.EventlessWritesAfter(after)
	for _, write := range eventless {
		fmt.Fprintf(out, "Changes of the kind %s have no event. The last was at %s; repeat them by hand.\n",
			fsm.Kind(write.Command).Name(), formatTimestamp(write.TimeMs))
	}
	switch {
	case missed == 0 && len(eventless) > 0:
	case missed == 0 && s.Last < after:
		fmt.Fprintf(out, "Nothing is missing: this node's log ends at entry %d.\n", s.Last)
	case missed == 0:
		fmt.Fprintf(out, "Nothing is missing: this node has no events after entry %d.\n", after)
	default:
		fmt.Fprintf(out, "\n%s after entry %d. The running cluster does not have these events, so follow up with these customers.\n", cli.FormatCount(missed, "event"), after)
		fmt.Fprintln(out, "To send their messages and forms again, pass lost.ndjson, or the output of --requests, to rondo batch.")
	}
	return nil
}
