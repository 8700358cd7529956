package cluster

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// coverageCounts counts observed events by name.
type coverageCounts map[string]int

func (t coverageCounts) add(more coverageCounts) {
	for name, n := range more {
		t[name] += n
	}
}

// minContactCoverage is the minimum count of each event per leader change, summed over all scenarios. The
// values are far below the usual counts, and a short run need not see the rare events at all.
var minContactCoverage = map[string]float64{
	"bursts": 0.1, "bursts across a change of leader": 0.02, "messages that were sent twice": 0.1,
	"contests won by a person": 0.01, "contests won by automation": 0.01, "automation told that a person decided": 0.02,
	"merges": 0.005, "erasures": 0.005, "erased texts": 0.01, "texts that stay": 0.1, "reopenings": 0.01, "woken by time": 0.005,
	"handed off": 0.005, "undone": 0.003, "notices": 0.5, "notices to followers": 0.003, "alerts of what is held": 0.005,
}

// A logChecker collects violations and coverage counts.
type logChecker struct {
	counts     coverageCounts
	violations []string
}

func (j *logChecker) addViolation(format string, args ...any) {
	j.violations = append(j.violations, fmt.Sprintf(format, args...))
}

// An appliedItem is an item that the log has applied or rejected for the first time.
type appliedItem struct {
	store.Outcome
	key       string
	principal string
	term      uint64
	nowMs     int64
	command   fsm.Command
}

// A replayedLog is the result of applying the log again with package fsm alone.
type replayedLog struct {
	state   *store.State
	records []store.Record
	items   []appliedItem
	erased  []string // personal data of erased contacts
	broken  bool     // the log cannot be applied to the end
	entries []replayedEntry
}

// A replayedEntry is a log entry, with or without records, and the cluster time after it.
type replayedEntry struct {
	index uint64
	nowMs int64

	deferredTimers bool // it used its step budget before all due timers had fired
}

func replayLog(entries []appliedEntry) replayedLog {
	c := replayedLog{state: store.NewState()}
	gone := map[store.ContactHandle][]string{}
	for _, e := range entries {
		entry, err := fsm.DecodeEntry(e.Data)
		if err != nil {
			c.broken = true
			return c
		}
		commands := make([]fsm.Command, len(entry.Items))
		for i, item := range entry.Items {
			commands[i], _ = fsm.DecodeItem(item)
			switch command := commands[i].(type) {
			case fsm.EraseContact:
				contact, _ := c.state.Contacts.ByID(command.Contact)
				c.erased = slices.Concat(c.erased, gone[contact.Handle], personalDataOf(c.state, contact))
			case fsm.MergeContacts:
				from, _ := c.state.Contacts.ByID(command.From)
				into, _ := c.state.Contacts.ByID(command.Contact)
				gone[into.Handle] = slices.Concat(gone[into.Handle], gone[from.Handle], personalDataOf(c.state, from))
			}
		}
		seqBefore := c.state.Seq
		outcomes, err := fsm.Apply(c.state, e.Index, entry)
		if err != nil {
			c.broken = true
			return c
		}
		c.entries = append(c.entries, replayedEntry{e.Index, c.state.NowMs, hasDeferredTimers(c.state, seqBefore)})
		for i, o := range outcomes {
			if !isExpired(o) {
				item := entry.Items[i]
				c.items = append(c.items, appliedItem{o, string(item.Key), item.Principal, e.Term, c.state.NowMs, commands[i]})
			}
		}
	}
	c.records = slices.Collect(c.state.Records.From(store.RecordID{}))
	return c
}

// checkWorkloads checks the log's effects on the contactWorkload's contacts and conversations. A log that
// cannot be applied is reported separately.
func checkWorkloads(c replayedLog) logChecker {
	j := logChecker{counts: coverageCounts{}}
	if c.broken {
		return j
	}
	j.checkMessageBursts(c)
	j.checkClaimRaces(c)
	j.checkOverwrittenDecisions(c)
	j.checkMergedContacts(c)
	j.checkErasedContacts(c)
	j.checkRules(c)
	j.checkCapacityLimits(c)
	j.checkRandomRules(c)
	j.checkOffers(c)
	recorded := newRecordChecker(c.state)
	for _, rec := range c.records {
		recorded.checkRecord(&j, rec)
	}
	recorded.checkFinalState(&j)
	return j
}

// personalDataOf returns the texts that identify a contact.
func personalDataOf(s *store.State, contact store.Contact) []string {
	texts := slices.Clone(contact.Addresses)
	if contact.Name != "" {
		texts = append(texts, contact.Name)
	}
	for c := range s.Conversations.All() {
		for _, a := range c.Attributes {
			if c.Contact == contact.Handle {
				texts = append(texts, a.Value)
			}
		}
	}
	return texts
}

// checkMessageBursts checks that a burst of messages from one contact opens one conversation and takes one
// turn, and that each message is recorded once.
func (j *logChecker) checkMessageBursts(log replayedLog) {
	type burst struct {
		conversations map[uint64]bool
		terms         map[uint64]bool
		opened        int
	}
	all := map[string]*burst{}
	for _, it := range log.items {
		c, ok := it.command.(fsm.ReceiveMessage)
		name, _, is := parseBurstMessageID(c.ID)
		if !ok || !is {
			continue
		}
		b := all[name]
		if b == nil {
			b = &burst{map[uint64]bool{}, map[uint64]bool{}, 0}
			all[name] = b
		}
		switch {
		case it.Rejection != nil:
			j.addViolation("message %s of somebody unknown was refused: %v", c.ID, it.Rejection)
			continue
		case it.Replayed:
			j.counts["messages that were sent twice"]++
			continue
		case it.Created:
			b.opened++
		}
		b.terms[it.term] = true
		b.conversations[it.Subject.Handle] = true
	}
	for name, b := range all {
		j.counts["bursts"]++
		if len(b.terms) > 1 {
			j.counts["bursts across a change of leader"]++
		}
		if len(b.conversations) != 1 || b.opened != 1 {
			j.addViolation("%s has %d conversations, of which %d were opened, want one", name, len(b.conversations), b.opened)
		}
	}
	recorded, turns := map[string]int{}, map[string]int{}
	last := map[store.ConversationHandle][]string{} // turns from the conversation's opening to its last message
	for _, rec := range log.records {
		name, _, is := parseBurstMessageID(rec.MessageID)
		opens := rec.Event == store.ConversationOpened
		if is && (opens || rec.Event == store.MessageReceived || rec.Event == store.ConversationReopened) {
			recorded[rec.MessageID]++
			turns[name] += len(last[rec.Conversation])
			last[rec.Conversation] = nil
		}
		if rec.Decision == nil || !rec.Decision.Turn {
			continue
		}
		if is {
			turns[name]++
		} else {
			last[rec.Conversation] = append(last[rec.Conversation], rec.ID.String())
		}
	}
	for message, n := range recorded {
		if n != 1 {
			j.addViolation("message %s is told %d times", message, n)
		}
	}
	for name, n := range turns {
		if n > 1 {
			j.addViolation("%s took %d turns", name, n)
		}
	}
}

// parseBurstMessageID splits a message ID into its burst and message parts.
func parseBurstMessageID(id string) (burst, message string, ok bool) {
	if !strings.HasPrefix(id, "burst-") {
		return "", "", false
	}
	at := strings.LastIndexByte(id, '-')
	return id[:at], id[at+1:], true
}

// checkClaimRaces checks that a claim and an automation based on the latest decision never both win. If
// neither wins, a third party must have decided first.
func (j *logChecker) checkClaimRaces(log replayedLog) {
	byKey := map[string]appliedItem{}
	for _, it := range log.items {
		if _, known := byKey[it.key]; !known {
			byKey[it.key] = it
		}
	}
	for number := range len(log.items) {
		claim, claimed := byKey[string(workloadKey(claimRaceKey(number, sideClaim)).Bytes())]
		assign, assigned := byKey[string(workloadKey(claimRaceKey(number, sideAgent)).Bytes())]
		if !claimed || !assigned {
			continue
		}
		switch {
		case claim.Rejection == nil && assign.Rejection == nil:
			j.addViolation("contest %d about %v: the claim won as %s, and automation won as %s", number, assign.command, claim.Decision, assign.Decision)
		case claim.Rejection == nil:
			j.counts["contests won by a person"]++
		case assign.Rejection == nil:
			j.counts["contests won by automation"]++
		case claim.Rejection.Reason == store.AlreadyAssigned && claim.Rejection.Decision.String() == assign.command.(fsm.AssignConversation).IfDecision:
			j.addViolation("contest %d about %v: nobody won, and the claim lost to the decision it was about", number, assign.command)
		}
		for _, lost := range []*store.Rejection{claim.Rejection, assign.Rejection} {
			if lost != nil && (lost.Reason == store.AlreadyAssigned || lost.Reason == store.DecisionChanged) && (lost.Decision == store.RecordID{} || lost.SinceMs == 0) {
				j.addViolation("contest %d: who lost is not told by which decision: %+v", number, *lost)
			}
		}
	}
}

// checkOverwrittenDecisions checks that automation overwrites a person's decision only knowingly.
func (j *logChecker) checkOverwrittenDecisions(log replayedLog) {
	bySeq := map[uint64]appliedItem{}
	for _, it := range log.items {
		if it.Rejection != nil && it.Rejection.Reason == store.DecidedByPerson {
			j.counts["automation told that a person decided"]++
			if it.Rejection.By == "" || (it.Rejection.Decision == store.RecordID{}) {
				j.addViolation("%s is told that a person decided, and not who and when: %+v", it.principal, *it.Rejection)
			}
		}
		if !it.Replayed && it.Rejection == nil {
			bySeq[it.Seq] = it
		}
	}
	newest := map[store.ConversationHandle]store.Record{}
	for _, rec := range log.records {
		if rec.Decision == nil {
			continue
		}
		before := newest[rec.Conversation]
		newest[rec.Conversation] = rec
		it, asked := bySeq[rec.Seq]
		if !asked || !strings.HasPrefix(it.principal, "system:") || uint64(rec.Conversation) != it.Subject.Handle {
			continue
		}
		decided, believes := "", ""
		if before.Decision != nil && before.Event == before.Decision.Trigger && strings.HasPrefix(before.Actor, "agent:b") {
			decided = before.ID.String()
		}
		switch c := it.command.(type) {
		case fsm.AssignConversation:
			if believes = c.IfDecision; believes != "" && believes != before.ID.String() {
				j.addViolation("%s was made by %s, who believed in %s and not in %s", rec.ID, it.principal, believes, before.ID)
			}
		case fsm.RequeueConversation, fsm.TransferConversation:
		case fsm.UndoDecision:
			believes = c.Decision // the command names the decision it is based on
		default:
			continue
		}
		if decided != "" && believes != decided {
			j.addViolation("%s of %s overwrites decision %s of a person", rec.ID, it.principal, decided)
		}
	}
}

// checkMergedContacts checks that a merged contact's data all belongs to the surviving contact.
func (j *logChecker) checkMergedContacts(log replayedLog) {
	into := map[store.ContactHandle]store.ContactHandle{}
	had := map[store.ConversationHandle]store.ContactHandle{}
	for _, rec := range log.records {
		switch rec.Event {
		case store.ContactErased:
			j.counts["erasures"]++
		case store.ContactMerged:
			into[rec.MergedContact] = rec.Contact
			j.counts["merges"]++
		}
		if _, known := had[rec.Conversation]; !known && rec.Conversation != 0 {
			had[rec.Conversation] = rec.Contact
		}
	}
	for c := range log.state.Conversations.All() {
		owner := had[c.Handle]
		for into[owner] != 0 {
			owner = into[owner]
		}
		if c.Contact != owner {
			j.addViolation("conversation %s belongs to contact %d, and should to %d, of which its own is a part", c.ID, c.Contact, owner)
		}
	}
}

// checkErasedContacts checks that the state holds no data of an erased contact, unless it was written again
// later. As a control, it checks that data that was not erased is found.
func (j *logChecker) checkErasedContacts(log replayedLog) {
	var b bytes.Buffer
	if err := log.state.WriteSnapshot(&b); err != nil {
		j.addViolation("write the last state: %v", err)
		return
	}
	texts := map[string]bool{}
	for _, text := range log.erased {
		texts[text] = true
	}
	for text := range texts {
		j.counts["erased texts"]++
		if bytes.Contains(b.Bytes(), []byte(text)) {
			j.addViolation("%q was erased and is still in the state", text)
		}
	}
	for contact := range log.state.Contacts.All() {
		for _, address := range contact.Addresses {
			if bytes.Contains(b.Bytes(), []byte(address)) {
				j.counts["texts that stay"]++
			}
		}
	}
}

// missingCoverage lists the events that were too rare for the given number of leader changes. It ignores
// events that a run this short would see only a few times, since chance would decide.
func missingCoverage(counts coverageCounts, changes int) (missing []string) {
	const few = 5
	minimums := maps.Clone(minContactCoverage)
	maps.Copy(minimums, minRuleCoverage)
	maps.Copy(minimums, minCapacityCoverage)
	maps.Copy(minimums, minRandomRuleCoverage)
	maps.Copy(minimums, minOfferCoverage)
	for _, name := range slices.Sorted(maps.Keys(minimums)) {
		if floor := int(minimums[name] * float64(changes)); floor >= few && counts[name] < floor {
			missing = append(missing, fmt.Sprintf("%d %s, want %d", counts[name], name, floor))
		}
	}
	return missing
}
