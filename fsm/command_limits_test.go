package fsm

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// A sizeLimitCase is a command at a size limit, the same command one past the limit, and the JSON pointer and
// code of the expected validation error.
type sizeLimitCase struct {
	name          string
	at, beyond    Command
	pointer, code string
}

// newSizeLimitCase builds the commands at and one past a limit.
func newSizeLimitCase(name string, maximum int, build func(n int) Command, pointer, code string) sizeLimitCase {
	return sizeLimitCase{name, build(maximum), build(maximum + 1), pointer, code}
}

func asciiText(n int) string { return strings.Repeat("x", n) }

// fourByteRuneText returns n four-byte runes, so that a limit in runes cannot be mistaken for one in bytes.
func fourByteRuneText(n int) string { return strings.Repeat("𝄞", n) }

func numberedAttributes(n int) map[string]string {
	all := map[string]string{}
	for i := range n {
		all[fmt.Sprint("name", i)] = "value"
	}
	return all
}

func idLimitCases() []sizeLimitCase {
	from := &store.Sender{Address: "+1"}
	return []sizeLimitCase{
		newSizeLimitCase("agent id", store.MaxIDBytes, func(n int) Command { return PutAgent{ID: store.AgentID(asciiText(n)), Name: "A"} }, "/id", "too_long"),
		newSizeLimitCase("team id", store.MaxIDBytes, func(n int) Command { return PutTeam{ID: store.TeamID(asciiText(n)), Name: "T"} }, "/id", "too_long"),
		newSizeLimitCase("inbox id", store.MaxIDBytes, func(n int) Command { return PutInbox{ID: store.InboxID(asciiText(n)), Name: "I"} }, "/id", "too_long"),
		newSizeLimitCase("contact id", store.MaxIDBytes, func(n int) Command { return PutContact{ID: store.ContactID(asciiText(n))} }, "/id", "too_long"),
		newSizeLimitCase("node id", store.MaxIDBytes, func(n int) Command { return AnnounceNode{ID: store.NodeID(asciiText(n)), HTTP: "h", Cluster: "c"} }, "/id", "too_long"),
		newSizeLimitCase("cluster id", store.MaxIDBytes, func(n int) Command {
			// At the limit the id is valid but still names another cluster. See TestLimits.
			return BeginTerm{Node: "n1", ClusterID: asciiText(n)}
		}, "/cluster_id", "too_long"),
		newSizeLimitCase("channel kind", store.MaxIDBytes, func(n int) Command {
			return PutInbox{ID: "j", Name: "I", Channel: store.Channel{Kind: asciiText(n), Address: "+2"}}
		}, "/channel/kind", "too_long"),
		newSizeLimitCase("attribute name", store.MaxIDBytes, func(n int) Command {
			return OpenConversation{ID: "c-name", Inbox: "i", Contact: "p", Attributes: map[string]string{asciiText(n): "v"}}
		}, "/attributes/"+store.TruncateText(asciiText(store.MaxIDBytes+1)), "too_long"),
		newSizeLimitCase("conversation id", store.MaxLongIDBytes, func(n int) Command { return openCommand(asciiText(n)) }, "/id", "too_long"),
		newSizeLimitCase("minted id", store.MaxLongIDBytes, func(n int) Command {
			return OpenConversation{MintedID: store.ConversationID("y" + asciiText(n-1)), Inbox: "i", Contact: "p"}
		}, "/id", "too_long"),
		newSizeLimitCase("message id", store.MaxLongIDBytes, func(n int) Command {
			return ReceiveMessage{Inbox: "i", ID: asciiText(n), From: *from, MintedContact: "p-m", MintedID: "m"}
		}, "/id", "too_long"),
		{"conversation to close", CloseConversation{store.ConversationID(asciiText(store.MaxLongIDBytes))}, CloseConversation{store.ConversationID(asciiText(store.MaxLongIDBytes + 1))},
			"/conversation", "too_long"},
	}
}

func textLimitCases() []sizeLimitCase {
	return []sizeLimitCase{
		newSizeLimitCase("agent name", store.MaxNameRunes, func(n int) Command { return PutAgent{ID: "a-name", Name: fourByteRuneText(n)} }, "/name", "too_long"),
		newSizeLimitCase("team name", store.MaxNameRunes, func(n int) Command { return PutTeam{ID: "t-name", Name: fourByteRuneText(n)} }, "/name", "too_long"),
		newSizeLimitCase("inbox name", store.MaxNameRunes, func(n int) Command { return PutInbox{ID: "i-name", Name: fourByteRuneText(n)} }, "/name", "too_long"),
		newSizeLimitCase("contact name", store.MaxNameRunes, func(n int) Command { return PutContact{ID: "p-name", Name: fourByteRuneText(n)} }, "/name", "too_long"),
		newSizeLimitCase("sender name", store.MaxNameRunes, func(n int) Command {
			return OpenConversation{ID: "c-sender", Inbox: "i", From: &store.Sender{Address: "+3", Name: fourByteRuneText(n)}, MintedContact: "p-sender"}
		}, "/from/name", "too_long"),
		newSizeLimitCase("message sender name", store.MaxNameRunes, func(n int) Command {
			return ReceiveMessage{Inbox: "i", ID: "m1", From: store.Sender{Address: "+4", Name: fourByteRuneText(n)}, MintedContact: "p-4", MintedID: "m4"}
		}, "/from/name", "too_long"),
		newSizeLimitCase("reason", store.MaxReasonRunes, func(n int) Command {
			return PutPresence{Agent: agentID(0), Status: "away", Reason: fourByteRuneText(n)}
		}, "/reason", "too_long"),
		newSizeLimitCase("contact address", store.MaxAddressBytes, func(n int) Command { return PutContact{ID: "p-address", Addresses: []string{"+9", asciiText(n)}} },
			"/addresses/1", "too_long"),
		newSizeLimitCase("channel address", store.MaxAddressBytes, func(n int) Command {
			return PutInbox{ID: "i-address", Name: "I", Channel: store.Channel{Kind: "sms", Address: asciiText(n)}}
		}, "/channel/address", "too_long"),
		newSizeLimitCase("sender address", store.MaxAddressBytes, func(n int) Command {
			return ReceiveMessage{Inbox: "i", ID: "m2", From: store.Sender{Address: "y" + asciiText(n-1)}, MintedContact: "p-5", MintedID: "m5"}
		}, "/from/address", "too_long"),
		newSizeLimitCase("node address", store.MaxAddressBytes, func(n int) Command { return AnnounceNode{ID: "n2", HTTP: asciiText(n), Cluster: "c"} }, "/http", "too_long"),
		newSizeLimitCase("node zone", store.MaxNameRunes, func(n int) Command { return AnnounceNode{ID: "n2", HTTP: "h", Cluster: "c", Zone: fourByteRuneText(n)} }, "/zone", "too_long"),
		newSizeLimitCase("sort key", store.MaxSortKeyBytes, func(n int) Command {
			return PutAgent{ID: "a-key", Name: "A", SortKey: cbor.ByteString(asciiText(n))}
		}, "/name", "too_long"),
		newSizeLimitCase("attribute value", store.MaxAttributeRunes, func(n int) Command {
			return OpenConversation{ID: "c-value", Inbox: "i", Contact: "p", Attributes: map[string]string{asciiText(store.MaxIDBytes): fourByteRuneText(n)}}
		}, "/attributes/"+asciiText(store.MaxIDBytes), "too_long"),
	}
}

func numberLimitCases() []sizeLimitCase {
	team := func(r store.RotationSettings) Command { return PutTeam{ID: "t-number", Name: "T", Rotation: &r} }
	members := func(n int) Command {
		c := PutTeam{ID: "t-full", Name: "T"}
		for i := range n {
			c.Members = append(c.Members, TeamMember{Agent: agentID(i)})
		}
		return c
	}
	return []sizeLimitCase{
		newSizeLimitCase("addresses", store.MaxAddresses, func(n int) Command {
			c := PutContact{ID: "p-many"}
			for i := range n {
				c.Addresses = append(c.Addresses, fmt.Sprint("+5", i))
			}
			return c
		}, "/addresses", "too_many"),
		newSizeLimitCase("attributes", store.MaxAttributes, func(n int) Command {
			return OpenConversation{ID: "c-many", Inbox: "i", Contact: "p", Attributes: numberedAttributes(n)}
		}, "/attributes", "too_many"),
		newSizeLimitCase("members", store.MaxMembers, members, "/members", "too_many"),
		newSizeLimitCase("drain burst", store.MaxMembers, func(n int) Command { return team(store.RotationSettings{DrainBurst: uint32Ptr(uint32(n))}) },
			"/rotation/drain_burst", "too_large"),
		newSizeLimitCase("drain interval", store.MaxSeconds, func(n int) Command { return team(store.RotationSettings{DrainIntervalSeconds: uint32Ptr(uint32(n))}) },
			"/rotation/drain_interval_seconds", "out_of_range"),
		{"no drain interval", team(store.RotationSettings{DrainIntervalSeconds: uint32Ptr(1)}), team(store.RotationSettings{DrainIntervalSeconds: uint32Ptr(0)}),
			"/rotation/drain_interval_seconds", "out_of_range"},
		newSizeLimitCase("lease", MaxLeaseSeconds, func(n int) Command { return leasedPresence(0, uint32(n)) }, "/lease_seconds", "out_of_range"),
		{"short lease", leasedPresence(0, MinLeaseSeconds), leasedPresence(0, MinLeaseSeconds-1), "/lease_seconds", "out_of_range"},
		newSizeLimitCase("dwell", MaxDwellSeconds, func(n int) Command { return PutTeam{ID: "t-dwell", Name: "T", DwellSeconds: uint32Ptr(uint32(n))} },
			"/dwell_seconds", "out_of_range"),
		newSizeLimitCase("renewed", MaxRenewedAgents, func(n int) Command {
			var c RenewPresence
			for i := range n {
				c.Agents = append(c.Agents, agentID(i))
			}
			return c
		}, "/agents", "too_many"),
		newSizeLimitCase("alert", store.MaxSeconds, func(n int) Command { return team(store.RotationSettings{AlertAfterSeconds: uint32Ptr(uint32(n))}) },
			"/rotation/alert_after_seconds", "out_of_range"),
	}
}

// TestLimits checks that each limit is accepted at its maximum, and that one more is rejected with the
// field's pointer, both before it is proposed and when it is applied.
func TestLimits(t *testing.T) {
	few := newHarness(t)
	few.setUpTeam(1, store.RotationSettings{})
	for _, x := range slices.Concat(idLimitCases(), textLimitCases(), numberLimitCases(), rotationLimitCases(), capacityLimitCases(), offerLimitCases(), escalationLimitCases()) {
		t.Run(x.name, func(t *testing.T) {
			h := few
			h.t = t
			if strings.HasPrefix(x.name, "members") {
				h = newHarness(t)
				h.setUpTeam(store.MaxMembers, store.RotationSettings{})
			}
			if err := x.at.Validate(); err != nil {
				t.Fatalf("at the limit: %v", err)
			}
			o := h.apply(h.item(x.at))[0]
			if _, begins := x.at.(BeginTerm); o.Rejection != nil && !(begins && o.Rejection.Reason == store.OtherCluster) {
				t.Errorf("at the limit it was refused: %s", o.Rejection.Detail)
			}
			r := h.mustReject(x.beyond)
			if checked, _ := store.AsRejection(x.beyond.Validate()); checked == nil || checked.Detail != r.Detail {
				t.Errorf("the edge says %v and the state says %v", checked, r)
			}
			if r.Reason != store.Invalid || len(r.Fields) != 1 || r.Fields[0].Pointer != x.pointer || r.Fields[0].Code != x.code {
				t.Errorf("refused by %s %+v, want %s %s", r.Reason, r.Fields, x.pointer, x.code)
			}
		})
	}
}

// TestOneMemberTooMany checks that a team's member limit holds for members added one at a time, and that the
// limit on an agent's teams holds for both PutMember and PutTeam.
func TestOneMemberTooMany(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(store.MaxMembers, store.RotationSettings{})
	h.mustApply(putAgent(store.MaxMembers))
	if r := h.mustReject(PutMember{Team: "t", Agent: agentID(store.MaxMembers)}); r.Reason != store.TeamFull {
		t.Errorf("refused for %s", r.Reason)
	}
	h.mustApply(DeleteMember{Team: "t", Agent: agentID(7)})
	h.mustApply(PutMember{Team: "t", Agent: agentID(store.MaxMembers)})

	var teams []Command
	for i := range store.MaxTeamsOfAgent - 1 { // the agent is already in "t"
		teams = append(teams, PutTeam{ID: store.TeamID(fmt.Sprint("u", i)), Name: "U", Members: []TeamMember{{Agent: agentID(0)}}})
	}
	h.mustApplyAll(append(teams, PutTeam{ID: "last", Name: "Last"}))
	for _, c := range []Command{PutMember{Team: "last", Agent: agentID(0)}, PutTeam{ID: "last", Name: "Last", Members: []TeamMember{{Agent: agentID(1)}, {Agent: agentID(0)}}}} {
		if r := h.mustReject(c); r.Reason != store.TooManyTeams {
			t.Errorf("%T was refused for %s", c, r.Reason)
		}
	}
	h.mustApply(PutTeam{ID: "u0", Name: "renamed", Members: []TeamMember{{Agent: agentID(0)}}}) // not a new membership
	h.mustApply(DeleteMember{Team: "u0", Agent: agentID(0)})
	h.mustApply(PutMember{Team: "last", Agent: agentID(0)})
}

// TestValidationErrorsAreListedTogether checks that one rejection lists all errors, up to a limit.
func TestValidationErrorsAreListedTogether(t *testing.T) {
	h := newHarness(t)
	c := PutTeam{ID: "no spaces", Name: "bell\a", Rotation: &store.RotationSettings{Order: "backwards", Fallback: &store.FallbackSettings{To: "wait", Agent: "a"}}}
	var pointers []string
	for _, f := range h.mustReject(c).Fields {
		pointers = append(pointers, f.Pointer)
	}
	if want := []string{"/id", "/name", "/rotation/order", "/rotation/fallback/agent"}; !slices.Equal(pointers, want) {
		t.Errorf("got %v, want %v", pointers, want)
	}
	for range 100 {
		c.Members = append(c.Members, TeamMember{Agent: "!"})
	}
	if n := len(h.mustReject(c).Fields); n != 50 {
		t.Errorf("%d faults listed", n)
	}
	open := OpenConversation{ID: "c", Inbox: "i", Contact: "p", Attributes: map[string]string{"a/b~c": "v"}}
	if f := h.mustReject(open).Fields; len(f) != 1 || f[0].Pointer != "/attributes/a~1b~0c" {
		t.Errorf("got %+v, want an escaped pointer", f)
	}
}

// TestEntriesAreBounded checks that an entry with too many items is rejected, and that the largest valid
// commands fit into an entry.
func TestEntriesAreBounded(t *testing.T) {
	h := newHarness(t)
	var items []Item
	for i := range MaxEntryItems + 1 {
		items = append(items, h.item(putAgent(i)))
	}
	if _, err := DecodeEntry(EncodeEntry(Entry{Items: items[:MaxEntryItems]})); err != nil {
		t.Errorf("%d items: %v", MaxEntryItems, err)
	}
	if _, err := DecodeEntry(EncodeEntry(Entry{Items: items})); err == nil || !strings.Contains(err.Error(), "257 items") {
		t.Errorf("%d items: %v", len(items), err)
	}

	team := PutTeam{ID: store.TeamID(asciiText(store.MaxIDBytes)), Name: fourByteRuneText(store.MaxNameRunes), Rotation: samples[3].(PutTeam).Rotation}
	for i := range store.MaxMembers {
		team.Members = append(team.Members, TeamMember{Agent: store.AgentID(fmt.Sprintf("%064d", i))})
	}
	contact := PutContact{ID: store.ContactID(asciiText(store.MaxIDBytes)), Name: fourByteRuneText(store.MaxNameRunes)}
	for i := range store.MaxAddresses {
		contact.Addresses = append(contact.Addresses, fmt.Sprintf("%0200d", i))
	}
	all := map[string]string{}
	for i := range store.MaxAttributes {
		all[fmt.Sprintf("%064d", i)] = fourByteRuneText(store.MaxAttributeRunes)
	}
	open := OpenConversation{ID: store.ConversationID(asciiText(store.MaxLongIDBytes)), Inbox: "i", Attributes: all,
		From: &store.Sender{Address: asciiText(store.MaxAddressBytes), Name: fourByteRuneText(store.MaxNameRunes)}, MintedContact: store.ContactID(asciiText(store.MaxIDBytes))}
	for _, c := range []Command{team, contact, open} {
		if err := c.Validate(); err != nil {
			t.Errorf("%T: %v", c, err)
		}
		if n := len(EncodeEntry(Entry{Items: []Item{h.item(c)}})); n > MaxEntryBytes-1024 {
			t.Errorf("the largest %T makes an entry of %d bytes, and %d are allowed", c, n, MaxEntryBytes)
		}
	}
}

func (h *harness) mustRejectWith(want store.RejectionReason, c Command) {
	h.t.Helper()
	if r := h.apply(h.item(c))[0].Rejection; r == nil || r.Reason != want {
		h.t.Fatalf("%T: %+v, want %s", c, r, want)
	}
}

func TestSizeLimits(t *testing.T) {
	tier.Require(t, tier.All)
	for _, test := range []struct {
		name        string
		limit       int
		put, remove func(i int) Command
	}{
		{"agents", store.MaxAgents, putAgent, func(i int) Command { return DeleteAgent{ID: agentID(i)} }},
		{"teams", store.MaxTeams, func(i int) Command { return PutTeam{ID: teamID(i), Name: "T"} }, func(i int) Command { return DeleteTeam{teamID(i)} }},
		{"groups", store.MaxGroups, func(i int) Command { return PutGroup{ID: store.GroupID(teamID(i)), Name: "G"} }, func(i int) Command { return DeleteGroup{store.GroupID(teamID(i))} }},
		{"inboxes", store.MaxInboxes, func(i int) Command { return PutInbox{ID: store.InboxID(teamID(i)), Name: "I"} }, func(i int) Command { return DeleteInbox{Inbox: store.InboxID(teamID(i))} }},
	} {
		t.Run(test.name, func(t *testing.T) {
			h := newHarness(t)
			var commands []Command
			for i := range test.limit {
				commands = append(commands, test.put(i))
			}
			h.mustApplyAll(commands)
			h.mustRejectWith(store.LimitReached, test.put(test.limit))

			h.state.FeatureLevel = feature.SizeLimits.Level() - 1
			h.mustApply(test.put(test.limit))
			h.state.FeatureLevel = feature.SizeLimits.Level()
			h.mustApply(test.put(0), test.remove(0))
			h.mustRejectWith(store.LimitReached, test.put(0))
			h.mustApply(test.remove(1), test.put(0))
		})
	}
}

// A paddedMemberTable is a member table that reports more rows than it has, because creating a million real
// ones takes too long.
type paddedMemberTable struct {
	store.Table[store.MemberKey, store.Member]
	more int
}

func (c paddedMemberTable) Len() int { return c.Table.Len() + c.more }

func TestTotalMembershipLimit(t *testing.T) {
	h := newGroupHarness(t, 10, 3)
	h.mustApply(PutTeam{ID: "plain", Name: "P"})
	seats := h.state.Members.Table
	leave := func(room int) { h.state.Members.Table = paddedMemberTable{seats, store.MaxSeats - seats.Len() - room} }

	leave(2)
	h.mustRejectWith(store.LimitReached, PutGroupMember{"g", agentID(0)})
	h.mustRejectWith(store.LimitReached, PutTeam{ID: "new", Name: "N", Members: []TeamMember{{Group: "g"}}})
	leave(3)
	h.mustApply(PutGroupMember{"g", agentID(0)})
	h.mustRejectWith(store.LimitReached, PutMember{Team: "plain", Agent: agentID(0)})

	leave(-100)
	h.mustApply(groupOf(5, 11), DeleteGroupMember{"g", agentID(5)}, PutTeam{ID: teamID(0), Name: "Renamed", Members: []TeamMember{{Group: "g"}}})
	h.mustRejectWith(store.LimitReached, PutGroupMember{"g", agentID(5)})
}

// TestLimitsCountSeatsThatAreDue checks that requests cannot outrun the jobs that add seats.
func TestLimitsCountSeatsThatAreDue(t *testing.T) {
	const size = 100
	h := newGroupHarness(t, size, store.MaxTeamsOfGroup)
	commands := []Command{PutGroup{ID: "h", Name: "H"}}
	for i := range store.MaxTeamsOfAgent - store.MaxTeamsOfGroup + 1 {
		commands = append(commands, PutTeam{ID: store.TeamID(fmt.Sprint("h", i)), Name: "H", Members: []TeamMember{{Group: "h"}}})
	}
	h.mustApplyAll(commands)
	seats := h.state.Members.Table
	h.state.Members.Table = paddedMemberTable{seats, store.MaxSeats - seats.Len() - 2*store.MaxTeamsOfGroup}
	h.mustApply(groupOf(1, size+2))
	h.mustRejectWith(store.TooManyTeams, PutGroupMember{"h", agentID(size + 2)})
	h.mustRejectWith(store.LimitReached, PutMember{Team: "h0", Agent: agentID(0)})
	if h.state.Jobs.Len() == 0 {
		t.Error("no team was waiting")
	}
}

func TestSeatsOfChangesAreBounded(t *testing.T) {
	const size = 500
	h := newGroupHarness(t, size, 0)
	var several MakeChanges
	for i := range store.MaxSeatsOfChanges/size + 1 {
		several.Changes = append(several.Changes, NewChange(h.item(PutTeam{ID: teamID(i), Name: "T", Members: []TeamMember{{Group: "g"}}})))
	}
	if r := h.mustReject(several); r.Reason != store.LimitReached {
		t.Errorf("%+v", r)
	}
	h.mustApply(MakeChanges{several.Changes[:10]})
}

func contactID(i int) store.ContactID { return store.ContactID(fmt.Sprintf("p%05d", i)) }

// TestFollowersAreLimited checks the limits of 100 followers per contact and 10,000 followed contacts per
// agent, and that a removal makes room.
func TestFollowersAreLimited(t *testing.T) {
	h := newHarness(t)
	var commands []Command
	for i := range store.MaxFollowers + 1 {
		commands = append(commands, putAgent(i))
	}
	for i := range store.MaxFollowing + 1 {
		commands = append(commands, PutContact{ID: contactID(i), Name: "P"})
	}
	for i := range store.MaxFollowers {
		commands = append(commands, FollowContact{contactID(0), agentID(i)})
	}
	for i := 1; i < store.MaxFollowing; i++ {
		commands = append(commands, FollowContact{contactID(i), agentID(0)})
	}
	h.mustApplyAll(commands)
	if r := h.mustReject(FollowContact{contactID(0), agentID(store.MaxFollowers)}); r.Reason != store.TooManyFollowers {
		t.Error(r.Detail)
	}
	if r := h.mustReject(FollowContact{contactID(store.MaxFollowing), agentID(0)}); r.Reason != store.TooManyFollowers {
		t.Error(r.Detail)
	}
	h.mustApply(UnfollowContact{contactID(0), agentID(0)},
		FollowContact{contactID(0), agentID(store.MaxFollowers)}, FollowContact{contactID(store.MaxFollowing), agentID(0)})
}

// TestNotificationsAreLimited checks that the newest 500 notifications are kept, for 30 days.
func TestNotificationsAreLimited(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(1, store.RotationSettings{})
	h.mustApply(setAvailable(0))
	var commands []Command
	for i := range MaxNotifications + 7 {
		commands = append(commands, openCommand(fmt.Sprint("c", i)))
	}
	h.mustApplyAll(commands)
	agent := h.agentHandle(0)
	if kept, unread := h.state.Notifications.Counts(agent); kept != MaxNotifications || unread != MaxNotifications {
		t.Errorf("%d are kept, %d of them unread", kept, unread)
	}
	oldest, _ := store.First(h.state.Notifications.OfAgent(agent))
	if c := h.conversation("c7"); oldest.Conversation != c.Handle {
		t.Errorf("the oldest is of conversation %d, want that of c7", oldest.Conversation)
	}
	h.nowMs = oldest.TimeMs + NotificationLifeMs - 1
	h.mustApply(openCommand("late"))
	if kept, _ := h.state.Notifications.Counts(agent); kept != MaxNotifications {
		t.Errorf("%d are kept before their time is over", kept)
	}
	for h.nowMs = oldest.TimeMs + NotificationLifeMs + notificationExpiryStepMs; ; {
		due, ok := h.state.NextDueTime()
		if !ok || due > h.nowMs {
			break
		}
		h.apply()
	}
	if kept, unread := h.state.Notifications.Counts(agent); kept != 1 || unread != 1 {
		t.Errorf("%d are kept, %d of them unread, when all but one are too old", kept, unread)
	}
}

// TestViewsAreLimited checks the limits on views per agent, per team and shared by all.
func TestViewsAreLimited(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(1, store.RotationSettings{})
	var commands []Command
	whose := map[string]func(i int) PutView{
		"shared": func(i int) PutView { return PutView{ID: store.ViewID(fmt.Sprint("s", i)), Name: "S"} },
		"hers": func(i int) PutView {
			return PutView{ID: store.ViewID(fmt.Sprint("h", i)), Name: "H", Owner: agentID(0)}
		},
		"team's": func(i int) PutView { return PutView{ID: store.ViewID(fmt.Sprint("t", i)), Name: "T", Team: "t"} },
	}
	for _, view := range whose {
		for i := range MaxViews {
			commands = append(commands, view(i))
		}
	}
	h.mustApplyAll(commands)
	for name, view := range whose {
		if r := h.mustReject(view(MaxViews)); r.Reason != store.TooManyViews {
			t.Errorf("%s: %s", name, r.Detail)
		}
		h.mustApply(view(0), DeleteView{view(0).ID}, view(MaxViews))
	}
}

// TestSnoozeIsLimited checks that a snooze must end in the future, at most a year ahead.
func TestSnoozeIsLimited(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(1, store.RotationSettings{})
	h.mustApply(openCommand("c"))
	for _, ms := range []int64{-1, 0, MaxSnoozeMs + 1} {
		if r := h.mustReject(SnoozeConversation{Conversation: "c", Until: formatRFC3339(h.nowMs + ms)}); len(r.Fields) != 1 || r.Fields[0].Pointer != "/until" {
			t.Errorf("%d ms ahead: %s", ms, r.Detail)
		}
	}
	h.mustApply(SnoozeConversation{Conversation: "c", Until: formatRFC3339(h.nowMs + MaxSnoozeMs)})
}

// TestPriorityIsLimited checks that a priority must be between 0 and 9.
func TestPriorityIsLimited(t *testing.T) {
	for priority, good := range map[uint8]bool{0: true, store.MaxPriority: true, store.MaxPriority + 1: false, 255: false} {
		if err := (PutPriority{"c", &priority}).Validate(); (err == nil) != good {
			t.Errorf("%d: %v", priority, err)
		}
	}
	if err := (PutPriority{"c", nil}).Validate(); err == nil {
		t.Error("none is taken for one")
	}
}
