package render

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/mod/sumdb/note"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/proof"
)

// An eventProof makes an exported event tamper-evident.
type eventProof struct {
	Contact   uint64 `json:"contact,omitempty"`   // A number that stands for the contact in checkpoints. It is not derived from their data.
	Previous  string `json:"previous,omitempty"`  // The id of the previous event. Omitted for the oldest retained event.
	Signature string `json:"signature,omitempty"` // The Ed25519 signature of the rest of the event, in base64.
}

// ViewSignedEvent is ViewEvent with a proof. previous is zero for the oldest retained record.
func ViewSignedEvent(v *store.State, rec store.Record, previous store.RecordID, signer note.Signer) (EventView, error) {
	shown := ViewEvent(v, rec)
	shown.Data.Proof = &eventProof{Contact: uint64(rec.Contact), Previous: previous.String()}
	signature, err := proof.SignEvent(MarshalView(&shown), signer)
	if err != nil {
		return shown, fmt.Errorf("sign event %s: %w", rec.ID, err)
	}
	shown.Data.Proof.Signature = signature
	return shown, nil
}

// A LeafEncoder writes the leaves of records, several times faster than rendering their events.
// The zero value is ready to use.
//
// Invariant: a record's leaf is what the manual's "Signature format" derives from its signed event,
// in every state that retains the record and in every later release.
type LeafEncoder struct {
	text []byte

	// Most records repeat the routing inputs of an earlier one, which are slow to encode.
	routing map[plainRouting][]byte
}

// plainRouting is the routing inputs of a conversation that is not queued and needs nothing special.
type plainRouting struct {
	status   store.ConversationStatus
	state    store.AssignmentState
	priority uint8
}

// Encode returns the leaf of rec, which is valid until the next call.
func (e *LeafEncoder) Encode(v *store.State, rec *store.Record) []byte {
	e.text = append(e.text[:0], '[')
	e.addTexts(rec.ID.String(), rec.Event.String())
	e.addTime(rec.TimeMs)
	e.addNumber(rec.Number, rec.Number != 0)
	e.addNumber(rec.Seq, true)
	e.text = append(proof.AppendString(e.text, rec.Actor), ',')
	e.addBool(rec.Via == ViaAsserted)
	e.addOptional(ConversationIDOrNull(v, rec.Conversation))
	e.addNumber(uint64(rec.Contact), rec.Contact != 0)
	e.addTexts(string(v.Inboxes.IDOf(rec.Inbox)), string(v.Teams.IDOf(rec.Team)), string(v.Agents.IDOf(rec.Agent)),
		string(v.Groups.IDOf(rec.Group)), string(v.Accounts.IDOf(rec.Account)), string(v.Agents.IDOf(rec.Owner)))
	e.addDetails(rec)
	e.addRouting(v, rec)
	addView(e, viewConfiguration(v, *rec))
	addView(e, viewBaseline(v, *rec))
	e.addDecision(v, rec)
	e.text[len(e.text)-1] = ']'
	return e.text
}

func (e *LeafEncoder) addDetails(rec *store.Record) {
	status := ""
	if rec.Event == store.PresenceChanged || rec.Event == store.PresencePlanned {
		status = rec.Status.String()
	}
	e.addTexts(status)
	e.addTime(rec.FromMs)
	e.addTime(rec.UntilMs)
	if rec.Event == store.ConversationOpened && rec.HasRouting() {
		e.addNumber(uint64(rec.Routing.Priority), true)
	} else {
		e.addNumber(uint64(rec.Priority), rec.Event == store.ConversationPrioritized)
	}
	e.addNumber(uint64(rec.Turns), rec.Turns != 0)
	e.addTexts(rec.Refunds.String(), rec.Offer.String(), rec.Outcome, rec.Checkpoint)
}

func (e *LeafEncoder) addRouting(v *store.State, rec *store.Record) {
	if !rec.HasRouting() {
		e.addTexts("", "")
		return
	}
	shown := viewRouting(v, rec.Routing)
	addView(e, shown.Requires)
	r := shown.Routing
	if r.QueuedAt != 0 || r.Lead || r.KeepOpen || r.Ticket || r.ReplyInbox != nil || r.FormInbox != nil ||
		r.Override != nil || r.Refunded != "" || len(r.Paused) > 0 || r.ChargedMs != 0 {
		addView(e, r)
		return
	}
	key, start := plainRouting{rec.Routing.Status, rec.Routing.State, r.Priority}, len(e.text)
	if known, ok := e.routing[key]; ok {
		e.text = append(e.text, known...)
		return
	}
	if addView(e, r); e.routing == nil {
		e.routing = map[plainRouting][]byte{}
	}
	e.routing[key] = slices.Clone(e.text[start:])
}

func (e *LeafEncoder) addDecision(v *store.State, rec *store.Record) {
	const fields = 14
	d := rec.Decision
	if d == nil {
		e.addTexts(make([]string, fields)...)
		return
	}
	e.addTexts(d.Kind.String(), d.Trigger.String(), d.Cause.String(), d.Rule, d.Restriction)
	for _, agent := range [...]store.AgentHandle{d.Assignee, d.PreviousAssignee, d.CursorBefore, d.CursorAfter} {
		e.addTexts(string(v.Agents.IDOf(agent)))
	}
	e.addBool(d.Turn)
	e.addTexts(rec.Undoes.String())
	e.text = append(e.text, '[')
	for _, skipped := range d.Skipped {
		e.text = append(e.text, `{"agent":`...)
		e.addTexts(string(v.Agents.IDOf(skipped.Agent)))
		e.text = append(proof.AppendString(append(e.text, `"reason":`...), skipped.Verdict.String()), "},"...)
	}
	e.closeList("],{")
	e.addSkipCounts(d.Counts)
	e.closeList("},[")
	for _, n := range d.Notes {
		e.addTexts(n.String())
	}
	e.closeList("],")
}

// addSkipCounts adds the counts by name. Several verdicts can share one.
func (e *LeafEncoder) addSkipCounts(counts []store.SkipCount) {
	counts = slices.Clone(counts)
	slices.SortFunc(counts, func(a, b store.SkipCount) int { return strings.Compare(a.Verdict.String(), b.Verdict.String()) })
	for i, c := range counts {
		if i+1 < len(counts) && counts[i+1].Verdict.String() == c.Verdict.String() {
			counts[i+1].N += c.N
			continue
		}
		e.text = append(proof.AppendString(e.text, c.Verdict.String()), ':')
		e.addNumber(uint64(c.N), true)
	}
}

// closeList replaces the comma after a list's last item, if it has any, with end.
func (e *LeafEncoder) closeList(end string) {
	if last := len(e.text) - 1; e.text[last] == ',' {
		e.text = e.text[:last]
	}
	e.text = append(e.text, end...)
}

// addTexts adds strings, and null for each empty one.
func (e *LeafEncoder) addTexts(texts ...string) {
	for _, text := range texts {
		if text == "" {
			e.text = append(e.text, "null,"...)
		} else {
			e.text = append(proof.AppendString(e.text, text), ',')
		}
	}
}

func (e *LeafEncoder) addOptional(text *string) {
	if text == nil {
		e.addTexts("")
	} else {
		e.addTexts(*text)
	}
}

func (e *LeafEncoder) addTime(ms int64) { e.addOptional(FormatTimestamp(ms)) }

func (e *LeafEncoder) addBool(value bool) { e.text = append(strconv.AppendBool(e.text, value), ',') }

func (e *LeafEncoder) addNumber(n uint64, present bool) {
	if present {
		e.text = append(strconv.AppendUint(e.text, n, 10), ',')
	} else {
		e.addTexts("")
	}
}

func addView[V any](e *LeafEncoder, view *V) {
	if view == nil {
		e.addTexts("")
		return
	}
	e.text, _ = proof.AppendCanonical(e.text, MarshalView(view)) // a view is valid JSON
	e.text = append(e.text, ',')
}
