package store

import (
	"bufio"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"iter"

	"github.com/fxamacker/cbor/v2"
)

// SnapshotFormat is the version of the snapshot layout. Newer versions are rejected.
const SnapshotFormat = 1

// A snapshot is a sequence of CBOR values: the header, each table (name, row count and rows),
// and the record segments. It ends with the SHA-256 of everything before. Indexes are not
// stored; they are rebuilt on reading.

// A SnapshotHeader is the first value in a snapshot.
type SnapshotHeader struct {
	Magic  string `cbor:"1,keyasint"`
	Format uint32 `cbor:"2,keyasint"`
	Meta   Meta   `cbor:"3,keyasint"`
}

// SnapshotMagic is the Magic of every SnapshotHeader.
const SnapshotMagic = "rondo"

// A SnapshotTable precedes the rows of a table in a snapshot.
type SnapshotTable struct {
	Name string `cbor:"1,keyasint"`
	Rows uint64 `cbor:"2,keyasint"`
}

// A SnapshotSegment is a segment of records in a snapshot.
type SnapshotSegment struct {
	First RecordID `cbor:"1,keyasint"`
	Data  []byte   `cbor:"2,keyasint"`
}

// ErrSnapshot indicates that a snapshot is corrupt or was written by a newer release.
var ErrSnapshot = errors.New("the snapshot cannot be read")

// WriteSnapshot writes s to w. Equal states produce identical bytes. It can run on a clone while
// the original keeps changing.
func (s *State) WriteSnapshot(w io.Writer) error {
	sum := sha256.New()
	buffered := bufio.NewWriterSize(io.MultiWriter(w, sum), 64<<10)
	out := NewSnapshotWriter(buffered)

	WriteTables(&out, s, s.Keys.SnapshotRows())
	WriteRows(&out, "records", s.Records.SegmentCount(), s.Records.AllSegments())

	if out.Err == nil {
		out.Err = buffered.Flush()
	}
	if out.Err != nil {
		return fmt.Errorf("write snapshot: %w", out.Err)
	}
	if _, err := w.Write(sum.Sum(nil)); err != nil {
		return fmt.Errorf("write snapshot checksum: %w", err)
	}
	return nil
}

// WriteTables writes everything except the records, taking the idempotency key rows from keys.
func WriteTables(out *snapshotWriter, s *State, keys iter.Seq[any]) {
	out.WriteValue(SnapshotHeader{SnapshotMagic, SnapshotFormat, s.Meta})
	WriteRows(out, "agents", s.Agents.Len(), s.Agents.All())
	WriteRows(out, "groups", s.Groups.Len(), s.Groups.All())
	WriteRows(out, "teams", s.Teams.Len(), s.Teams.All())
	WriteRows(out, "members", s.Members.Len(), s.Members.All())
	WriteRows(out, "cursors", s.Cursors.Len(), s.Cursors.All())
	WriteRows(out, "credits", s.Credits.Len(), s.Credits.All())
	WriteRows(out, "inboxes", s.Inboxes.Len(), s.Inboxes.All())
	WriteRows(out, "contacts", s.Contacts.Len(), encodedRows(StoredRows(s.Contacts.NamedTable)))
	if lists := s.Conversations.inboxLists; lists.Len() > 0 {
		WriteRows(out, "inbox_lists", lists.Len(), lists.All())
	}
	WriteRows(out, "conversations", s.Conversations.Len(), encodedRows(StoredRows(s.Conversations.NamedTable)))
	WriteRows(out, "queues", s.Queues.Len(), s.Queues.All())
	WriteRows(out, "timers", s.Timers.Len(), s.Timers.All())
	WriteRows(out, "chores", s.Jobs.Len(), s.Jobs.All())
	WriteRows(out, "keys", s.Keys.Len(), keys)
	WriteRows(out, "nodes", s.Nodes.Len(), s.Nodes.All())
	WriteRows(out, "revisions", s.Revisions.Len(), s.Revisions.All())
	WriteRows(out, "followers", s.Followers.Len(), s.Followers.All())
	WriteRows(out, "notifications", s.Notifications.Len(), s.Notifications.All())
	WriteRows(out, "views", s.Views.Len(), s.Views.All())
	WriteRows(out, "schedules", s.Schedules.Len(), s.Schedules.All())
	WriteRows(out, "rules", s.Rules.Len(), s.Rules.All())
	WriteRows(out, "editions", s.RuleVersions.Len(), s.RuleVersions.All())
	WriteRows(out, "runs", s.Runs.Len(), s.Runs.All())
	WriteRows(out, "offers", s.Offers.Len(), s.Offers.All())
	writeTablesAddedLater(out, s)
}

// writeTablesAddedLater writes the tables added after the first release. Empty ones are omitted, so
// that older releases can read the snapshot.
func writeTablesAddedLater(out *snapshotWriter, s *State) {
	if s.Tokens.Len() > 0 {
		WriteRows(out, "tokens", s.Tokens.Len(), s.Tokens.All())
	}
	if s.Sessions.Len() > 0 {
		WriteRows(out, "sessions", s.Sessions.Len(), s.Sessions.All())
	}
	if s.Credentials.Len() > 0 {
		WriteRows(out, "credentials", s.Credentials.Len(), s.Credentials.All())
	}
	if s.SignInFailures.Len() > 0 {
		WriteRows(out, "tries", s.SignInFailures.Len(), s.SignInFailures.All())
	}
	if s.Connectors.Len() > 0 {
		WriteRows(out, "connectors", s.Connectors.Len(), s.Connectors.All())
	}
	if s.Links.Len() > 0 {
		WriteRows(out, "links", s.Links.Len(), s.Links.All())
	}
	if s.Awaited.Len() > 0 {
		WriteRows(out, "awaited", s.Awaited.Len(), s.Awaited.All())
	}
	if s.Webhooks.Len() > 0 {
		WriteRows(out, "webhooks", s.Webhooks.Len(), s.Webhooks.All())
	}
	if s.Deliveries.Len() > 0 {
		WriteRows(out, "deliveries", s.Deliveries.Len(), s.Deliveries.All())
	}
	if s.DeskSyncs.Len() > 0 {
		WriteRows(out, "mirrors", s.DeskSyncs.Len(), s.DeskSyncs.All())
	}
	if s.HelpDesks.Len() > 0 {
		WriteRows(out, "help_desks", s.HelpDesks.Len(), s.HelpDesks.All())
	}
	if s.PollCursors.Len() > 0 {
		WriteRows(out, "poll_cursors", s.PollCursors.Len(), s.PollCursors.All())
	}
	if s.Tombstones.Len() > 0 {
		WriteRows(out, "traces", s.Tombstones.Len(), s.Tombstones.All())
	}
	if s.ReplyPaths.Len() > 0 {
		WriteRows(out, "reply_paths", s.ReplyPaths.Len(), s.ReplyPaths.All())
	}
	if s.LastAssignees.Len() > 0 {
		WriteRows(out, "last_assignees", s.LastAssignees.Len(), s.LastAssignees.All())
	}
	if s.Accounts.Len() > 0 {
		WriteRows(out, "accounts", s.Accounts.Len(), s.Accounts.All())
	}
	if s.FormerMembers.Len() > 0 {
		WriteRows(out, "former_members", s.FormerMembers.Len(), s.FormerMembers.All())
	}
	if s.FailedItems.Len() > 0 {
		WriteRows(out, "failed_items", s.FailedItems.Len(), s.FailedItems.All())
	}
	if s.SetAside.Len() > 0 {
		WriteRows(out, "set_aside", s.SetAside.Len(), s.SetAside.All())
	}
	if s.MessageHints.Len() > 0 {
		WriteRows(out, "message_hints", s.MessageHints.Len(), s.MessageHints.All())
	}
	if s.Submissions.Len() > 0 {
		WriteRows(out, "submissions", s.Submissions.Len(), s.Submissions.All())
	}
	if s.Previews.Len() > 0 {
		WriteRows(out, "previews", s.Previews.Len(), s.Previews.All())
	}
	if s.AutomaticSent.Len() > 0 {
		WriteRows(out, "automatic_messages", s.AutomaticSent.Len(), s.AutomaticSent.All())
	}
	if s.WaitClocks.Len() > 0 {
		WriteRows(out, "wait_clocks", s.WaitClocks.Len(), s.WaitClocks.All())
	}
	if s.Activity.Len() > 0 {
		WriteRows(out, "contact_activity", s.Activity.Len(), s.Activity.All())
	}
	writeStartingPoints(out, s.StartingPoints)
	if s.Texts.Len() > 0 {
		WriteRows(out, "texts", s.Texts.Len(), s.Texts.All())
	}
}

type snapshotWriter struct {
	to      io.Writer
	encoder *cbor.Encoder
	text    []byte // buffer for the last encoded row
	Err     error  // the first error
}

// NewSnapshotWriter returns a writer of snapshot values.
func NewSnapshotWriter(to io.Writer) snapshotWriter {
	return snapshotWriter{to: to, encoder: EncMode.NewEncoder(to)}
}

func (w *snapshotWriter) WriteValue(v any) {
	if w.Err != nil {
		return
	}
	switch row := v.(type) {
	case PackedRow:
		_, w.Err = io.WriteString(w.to, string(row))
		return
	case CBORAppender:
		if text, whole := row.AppendCBOR(w.text[:0]); whole {
			w.text = text
			_, w.Err = w.to.Write(text)
			return
		}
	}
	w.Err = w.encoder.Encode(v)
}

// WriteRows writes a table to a snapshot.
func WriteRows[V any](w *snapshotWriter, name string, n int, rows iter.Seq[V]) {
	w.WriteValue(SnapshotTable{name, uint64(n)})
	for row := range rows {
		w.WriteValue(row)
	}
}

// ReadSnapshot reads a snapshot into a new state, and verifies its checksum and hash chain. It
// never returns a partial state.
func ReadSnapshot(r io.Reader) (*State, error) {
	return ReadSnapshotConcurrently(r, func(build func()) { build() }, func() {})
}

// MaxConcurrentBuilds is the maximum number of functions that may be queued in ReadSnapshotConcurrently's aside.
const MaxConcurrentBuilds = 16

// ReadSnapshotConcurrently is like ReadSnapshot, but lets the caller build the tables concurrently with
// decoding, which takes about as long. It passes the work of inserting rows and verifying the
// hash chain to aside. aside must run the functions in order on one goroutine, with at most
// MaxConcurrentBuilds queued. wait must block until all of them have run.
func ReadSnapshotConcurrently(r io.Reader, runAsync func(build func()), wait func()) (*State, error) {
	return ReadSnapshotInParallel(r, runAsync, func(build func()) { build() }, wait)
}

// ReadSnapshotInParallel is like ReadSnapshotConcurrently, but also passes independent work to runParallel,
// which may start a goroutine for it. wait must wait for that work too.
func ReadSnapshotInParallel(r io.Reader, runAsync, runParallel func(build func()), wait func()) (*State, error) {
	in := newSnapshotReader(r)
	in.runAsync, in.runParallel = runAsync, runParallel
	header, err := in.readHeader()
	if err != nil {
		return nil, err
	}
	s := NewState()
	s.Meta = header.Meta
	s.Records.Deleted, s.Records.NewestID = s.Deleted, s.Deleted.Last
	readRows(in, "agents", s.Agents.Put)
	readRows(in, "groups", s.Groups.Put)
	readRows(in, "teams", s.Teams.Put)
	readRows(in, "members", s.Members.Put)
	readRows(in, "cursors", s.Cursors.Put)
	readRows(in, "credits", s.Credits.Put)
	readRows(in, "inboxes", s.Inboxes.Put)
	in.readContacts(s)
	readRows(in, "inbox_lists", s.Conversations.putInboxList)
	in.readConversations(s)
	readRows(in, "queues", s.Queues.Put)
	readRows(in, "timers", s.Timers.Put)
	readRows(in, "chores", s.Jobs.Put)
	in.readKeys(s)
	readRows(in, "nodes", s.Nodes.Put)
	readRows(in, "revisions", s.Revisions.restore)
	readRows(in, "followers", s.Followers.Put)
	readRows(in, "notifications", s.Notifications.Put)
	readRows(in, "views", s.Views.Put)
	readRows(in, "schedules", s.Schedules.Put)
	readRows(in, "rules", s.Rules.Put)
	readRows(in, "editions", s.RuleVersions.Put)
	readRows(in, "runs", s.Runs.Put)
	readRows(in, "offers", s.Offers.Put)
	in.readTablesAddedLater(s)
	chain := in.readRecords(s)
	wait()
	if in.err != nil {
		return nil, in.wrapError(in.table)
	}
	if err := in.verify(chain); err != nil {
		return nil, err
	}
	return s, nil
}

// readTablesAddedLater reads the tables that came after the first release.
func (in *snapshotReader) readTablesAddedLater(s *State) {
	readRows(in, "tokens", s.Tokens.Put)
	readRows(in, "sessions", s.Sessions.Put)
	readRows(in, "credentials", s.Credentials.Put)
	readRows(in, "tries", s.SignInFailures.Put)
	readRows(in, "connectors", s.Connectors.Put)
	readRows(in, "links", s.Links.Put)
	readRows(in, "awaited", s.Awaited.Put)
	readRows(in, "webhooks", s.Webhooks.Put)
	readRows(in, "deliveries", s.Deliveries.Put)
	readRows(in, "mirrors", s.DeskSyncs.Put)
	readRows(in, "help_desks", s.HelpDesks.Put)
	readRows(in, "poll_cursors", s.PollCursors.Put)
	readRows(in, "traces", s.Tombstones.Put)
	readRows(in, "reply_paths", s.ReplyPaths.Put)
	readRows(in, "last_assignees", s.LastAssignees.Put)
	readRows(in, "accounts", s.Accounts.Put)
	readRows(in, "former_members", s.FormerMembers.Put)
	readRows(in, "failed_items", s.FailedItems.Put)
	readRows(in, "set_aside", s.SetAside.Put)
	readRows(in, "message_hints", s.MessageHints.Put)
	readRows(in, "submissions", s.Submissions.Put)
	readRows(in, "previews", s.Previews.Put)
	readRows(in, "automatic_messages", s.AutomaticSent.Put)
	readRows(in, "wait_clocks", s.WaitClocks.Put)
	readRows(in, "contact_activity", s.Activity.Advance)
	readRows(in, "starting_points", func(p StartingPoint) { s.StartingPoints = append(s.StartingPoints, p) })
	readRows(in, "texts", s.Texts.Put)
}

// readRecords reads the last table. Each segment is hashed and compressed aside while the next one is
// read. Segments are not batched like rows, because a batch would hold them all uncompressed.
func (in *snapshotReader) readRecords(s *State) *hashChainVerifier {
	chain := NewHashChainVerifier(s.Meta)
	readRowBatches(in, lastTable, func(*struct{}) {
		var segment SnapshotSegment
		in.decodeNext(&segment)
		in.runAsync(func() {
			chain.Add(segment)
			s.Records.putSegment(segment)
		})
	}, func([]struct{}) {})
	return chain
}
