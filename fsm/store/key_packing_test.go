package store

import (
	"bytes"
	"cmp"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"unsafe"

	"github.com/rondohq/rondo/fsm/btree"
	"github.com/rondohq/rondo/scripts/tier"
)

// A keyOrder is the sort order of one key type. It is restated here with comparisons, because existing
// snapshots are written in this order.
type keyOrder struct {
	key   reflect.Type
	check func(t *testing.T)
}

// indexKeyOrder, tableKeyOrder and treeKeyOrder insert keys into a container and list them in order.

func indexKeyOrder[K, P comparable](p indexPacking[K, P], compare func(a, b K) int) keyOrder {
	return builtIndexKeyOrder(func() Index[K, struct{}] { return newMultiKeyIndex[struct{}](p) }, compare)
}

func builtIndexKeyOrder[K comparable, V any](empty func() Index[K, V], compare func(a, b K) int) keyOrder {
	return newKeyOrder(func(keys []K) []K {
		x := empty()
		for _, key := range keys {
			x.Add(key)
		}
		listed := slices.Collect(x.DescendAll())
		slices.Reverse(listed)
		return listed
	}, compare)
}

func tableKeyOrder[K, P comparable](p keyPacking[K, P], compare func(a, b K) int) keyOrder {
	return newKeyOrder(func(keys []K) []K {
		table := newTable[K](p)
		for i, key := range keys {
			table.set(key, &keys[i])
		}
		return slices.Collect(table.All())
	}, compare)
}

func treeKeyOrder[K comparable](empty func() btree.Tree[K], compare func(a, b K) int) keyOrder {
	return newKeyOrder(func(keys []K) []K {
		tree := empty()
		for _, key := range keys {
			tree.Set(key)
		}
		return tree.Items()
	}, compare)
}

func newKeyOrder[K comparable](list func([]K) []K, compare func(a, b K) int) keyOrder {
	return keyOrder{reflect.TypeFor[K](), func(t *testing.T) {
		random := rand.New(rand.NewPCG(tier.Seed()+1, 2))
		for range 200 {
			keys := make([]K, 40)
			for i := range keys {
				// Most keys share fields with the one before, so that the last field counts too.
				keys[i] = keys[max(0, i-1)]
				randomizeFields(random, reflect.ValueOf(&keys[i]).Elem())
			}
			var want []K
			for _, key := range keys {
				at, exists := slices.BinarySearchFunc(want, key, compare)
				if exists {
					want[at] = key
				} else {
					want = slices.Insert(want, at, key)
				}
			}
			if got := list(keys); !slices.Equal(got, want) {
				t.Fatalf("they sort as\n%+v\nwant\n%+v", got, want)
			}
		}
	}}
}

// randomizeFields sets about half of the fields to a boundary value.
func randomizeFields(random *rand.Rand, v reflect.Value) {
	switch v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			f := v.Field(i)
			randomizeFields(random, reflect.NewAt(f.Type(), unsafe.Pointer(f.UnsafeAddr())).Elem())
		}
		return
	case reflect.Array:
		for i := range v.Len() {
			randomizeFields(random, v.Index(i))
		}
		return
	}
	if random.IntN(2) == 0 {
		return
	}
	switch v.Kind() {
	case reflect.Bool:
		v.SetBool(!v.Bool())
	case reflect.String:
		v.SetString(pickRandom(random, "", "\x00", "\x00\x00", "\x00\x01", "\x01", "a", "a\x00", "a\x00b", "a\x01", "ab", "b", "é", "\x7f", "\x80", "\xff", "\xff\x00", "\xff\xff",
			"abcdefg", "abcdefg\x00", "abcdefgh", "abcdefgh\x00", "abcdefghi", "abcdefgi", "abcdefh"))
	case reflect.Int64:
		v.SetInt(pickRandom[int64](random, math.MinInt64, -1<<56, -256, -1, 0, 1, 255, 256, 1<<56, math.MaxInt64))
	default:
		bits := v.Type().Bits()
		v.SetUint(pickRandom[uint64](random, 0, 1, 2, 127, 128, 255, 256, 1<<31, 1<<32-1, 1<<32, 1<<63, math.MaxUint64) & (math.MaxUint64 >> (64 - bits)))
	}
}

func pickRandom[T any](random *rand.Rand, values ...T) T { return values[random.IntN(len(values))] }

// listReservedQueueKeys lists keys in index order. The index stores the team once, as that of the class.
func listReservedQueueKeys(keys []ReservedQueueKey) (listed []ReservedQueueKey) {
	x, original := newMultiKeyIndex[struct{}](reservedQueueKeys), map[ReservedQueueKey]ReservedQueueKey{}
	for _, key := range keys {
		stored := key
		stored.Place.Team = key.Class.Team
		x.Add(stored)
		original[stored] = key
	}
	for stored := range x.DescendAll() {
		listed = append(listed, original[stored])
	}
	slices.Reverse(listed)
	return listed
}

// listNamedWaitKeys is listReservedQueueKeys for named waits.
func listNamedWaitKeys(keys []NamedWaitKey) (listed []NamedWaitKey) {
	x, original := newMultiKeyIndex[struct{}](namedWaitKeys), map[NamedWaitKey]NamedWaitKey{}
	for _, key := range keys {
		stored := key
		stored.Place.Team = key.Team
		x.Add(stored)
		original[stored] = key
	}
	for stored := range x.DescendAll() {
		listed = append(listed, original[stored])
	}
	slices.Reverse(listed)
	return listed
}

func compareQueueKeys(a, b QueueKey) int {
	return cmp.Or(cmp.Compare(a.Team, b.Team), cmp.Compare(a.urgency, b.urgency), cmp.Compare(a.seq, b.seq), cmp.Compare(a.Handle, b.Handle))
}

func compareCredits(a, b CreditKey) int {
	return cmp.Or(cmp.Compare(a.Team, b.Team), cmp.Compare(a.Seq, b.Seq), cmp.Compare(a.Agent, b.Agent))
}

func compareIDKeys[ID ~string, H numeric](a, b idKey[ID, H]) int {
	return cmp.Or(cmp.Compare(a.id, b.id), cmp.Compare(a.handle, b.handle))
}

func numberOrder[K numeric]() []keyOrder {
	return []keyOrder{
		indexKeyOrder(numberKeys[K](), cmp.Compare[K]),
		newKeyOrder(func(keys []K) []K {
			tally := newCounter(func(key *K) (K, bool) { return *key, true })
			for i := range keys {
				tally.reindex(nil, &keys[i])
			}
			return tally.Keys()
		}, cmp.Compare[K]),
	}
}

func namedOrder[ID ~string, H numeric]() []keyOrder {
	return append(numberOrder[H](), indexKeyOrder(idKeys[ID, H](), compareIDKeys[ID, H]))
}

var keyOrders = slices.Concat(
	namedOrder[AgentID, AgentHandle](), namedOrder[GroupID, GroupHandle](), namedOrder[TeamID, TeamHandle](), namedOrder[InboxID, InboxHandle](),
	namedOrder[ContactID, ContactHandle](), namedOrder[ConversationID, ConversationHandle](), namedOrder[ScheduleID, ScheduleHandle](),
	namedOrder[RuleID, RuleHandle](), namedOrder[ViewID, ViewHandle](), numberOrder[OfferHandle](),
	numberOrder[RunHandle](), numberOrder[handlePair](), numberOrder[teamInboxKey](),
	numberOrder[InboxListHandle](), numberOrder[RecipientHash](), numberOrder[defaultChannelsKey](), waitOrders,
	namedOrder[AccountID, AccountHandle](), accountOrders,
	conversationOrders, contactOrders, teamOrders, settingOrders, innerOrders, entryOrders, retentionOrders)

var waitOrders = []keyOrder{
	tableKeyOrder(waitClockKeys, func(a, b TeamInbox) int { return cmp.Or(cmp.Compare(a.Team, b.Team), cmp.Compare(a.Inbox, b.Inbox)) }),
	tableKeyOrder(keyPacking[NumberKey, NumberKey]{numbersOrder, func(key NumberKey) NumberKey { return key }}, func(x, y NumberKey) int {
		return cmp.Or(cmp.Compare(x.a, y.a), cmp.Compare(x.b, y.b), cmp.Compare(x.c, y.c))
	}),
}

var accountOrders = []keyOrder{
	indexKeyOrder(idKeys[string, AccountHandle](), compareIDKeys[string, AccountHandle]),
	indexKeyOrder(companyInboxKeys, func(a, b CompanyInboxKey) int {
		return cmp.Or(cmp.Compare(a.Team, b.Team), cmp.Compare(a.Inbox, b.Inbox))
	}),
	indexKeyOrder(colleagueKeys, func(a, b companyContactKey) int {
		return cmp.Or(cmp.Compare(a.companyHash, b.companyHash), cmp.Compare(a.owner, b.owner), cmp.Compare(a.ownedSeq, b.ownedSeq), cmp.Compare(a.contact, b.contact))
	}),
}

// retentionOrders are the key orders of the rows that outlive a deleted conversation.
var retentionOrders = []keyOrder{
	indexKeyOrder(tombstoneAgeKeys, func(a, b TombstoneAgeKey) int {
		return cmp.Or(cmp.Compare(a.Latest, b.Latest), cmp.Compare(a.Handle, b.Handle))
	}),
	treeKeyOrder(func() btree.Tree[LastAssignee] { return newLastAssignees().rows }, func(a, b LastAssignee) int {
		return cmp.Or(cmp.Compare(a.Contact, b.Contact), cmp.Compare(a.Inbox, b.Inbox), cmp.Compare(a.Agent, b.Agent))
	}),
}

// entryOrders are the key orders of the tables for authentication and integrations.
var entryOrders = slices.Concat(namedOrder[TokenID, TokenHandle](), namedOrder[ConnectorID, ConnectorHandle](), namedOrder[WebhookID, WebhookHandle](), numberOrder[SessionID](), numberOrder[SignInKey](), []keyOrder{
	tableKeyOrder(remoteKeys, func(a, b RemoteKey) int {
		return cmp.Or(cmp.Compare(a.Connector, b.Connector), cmp.Compare(a.Remote, b.Remote))
	}),
	indexKeyOrder(conversationLinkKeys, func(a, b conversationLinkKey) int {
		return cmp.Or(cmp.Compare(a.conversation, b.conversation), cmp.Compare(a.Remote, b.Remote), cmp.Compare(a.Connector, b.Connector))
	}),
	tableKeyOrder(deskSyncKeys, func(a, b DeskSyncKey) int {
		return cmp.Or(cmp.Compare(a.Conversation, b.Conversation), cmp.Compare(a.Connector, b.Connector))
	}),
	indexKeyOrder(deskSyncDueKeys, func(a, b deskSyncDueKey) int {
		return cmp.Or(cmp.Compare(a.connector, b.connector), cmp.Compare(a.ms, b.ms), cmp.Compare(a.conversation, b.conversation))
	}),
	indexKeyOrder(connectorConversationKeys, func(a, b connectorConversationKey) int {
		return cmp.Or(cmp.Compare(a.connector, b.connector), cmp.Compare(a.conversation, b.conversation))
	}),
	indexKeyOrder(secretKeys, func(a, b tokenSecretKey) int {
		return cmp.Or(bytes.Compare(a.hash[:], b.hash[:]), cmp.Compare(a.handle, b.handle))
	}),
	indexKeyOrder(sessionKeys, func(a, b agentSessionKey) int {
		return cmp.Or(cmp.Compare(a.agent, b.agent), cmp.Compare(a.session, b.session))
	}),
	indexKeyOrder(invitationKeys, func(a, b InvitationKey) int {
		return cmp.Or(bytes.Compare(a.Hash[:], b.Hash[:]), cmp.Compare(a.Agent, b.Agent))
	}),
})

var conversationOrders = []keyOrder{
	indexKeyOrder(phaseKeys, func(a, b PhaseKey) int {
		return cmp.Or(cmp.Compare(a.Owner, b.Owner), cmp.Compare(a.Phase, b.Phase), cmp.Compare(a.Handle, b.Handle))
	}),
	indexKeyOrder(assigneeKeys, func(a, b AssigneeKey) int {
		return cmp.Or(cmp.Compare(a.Agent, b.Agent), cmp.Compare(a.Handle, b.Handle))
	}),
	indexKeyOrder(pendingKeys, func(a, b pendingKey) int {
		return cmp.Or(cmp.Compare(a.agent, b.agent), cmp.Compare(a.urgency, b.urgency),
			cmp.Compare(a.seq, b.seq), cmp.Compare(a.handle, b.handle))
	}),
	indexKeyOrder(contactInboxKeys, func(a, b ContactInboxKey) int {
		return cmp.Or(cmp.Compare(a.Contact, b.Contact), cmp.Compare(a.Inbox, b.Inbox), cmp.Compare(a.Handle, b.Handle))
	}),
	indexKeyOrder(tagKeys, func(a, b tagKey) int { return cmp.Or(cmp.Compare(a.tag, b.tag), cmp.Compare(a.handle, b.handle)) }),
	indexKeyOrder(activityKeyPacking, func(a, b ActivityKey) int {
		return cmp.Or(cmp.Compare(a.Team, b.Team), cmp.Compare(BoolToBit(a.Assigned), BoolToBit(b.Assigned)), cmp.Compare(a.Ms, b.Ms), cmp.Compare(a.Handle, b.Handle))
	}),
	indexKeyOrder(officeHoursKeys, func(a, b OfficeHoursKey) int {
		return cmp.Or(cmp.Compare(a.Inbox, b.Inbox), cmp.Compare(a.sinceMs, b.sinceMs), cmp.Compare(a.Handle, b.Handle))
	}),
	indexKeyOrder(reservationKeys, func(a, b ReservationKey) int {
		return cmp.Or(cmp.Compare(a.Agent, b.Agent), cmp.Compare(a.Team, b.Team), cmp.Compare(a.Inbox, b.Inbox), cmp.Compare(a.Cause, b.Cause), cmp.Compare(a.Handle, b.Handle))
	}),
	indexKeyOrder(queueKeys, compareQueueKeys),
	builtIndexKeyOrder(func() Index[QueueLineHead, Conversation] { return newQueueIndexes().heads }, func(a, b QueueLineHead) int { return compareQueueKeys(a.QueueKey, b.QueueKey) }),
	indexKeyOrder(companyKeys, func(a, b companyKey) int {
		return cmp.Or(cmp.Compare(a.companyHash, b.companyHash), cmp.Compare(a.handle, b.handle))
	}),
	newKeyOrder(listReservedQueueKeys, func(a, b ReservedQueueKey) int {
		b.Place.Team = a.Place.Team
		return cmp.Or(cmp.Compare(a.Agent, b.Agent), cmp.Compare(a.Class.Team, b.Class.Team), cmp.Compare(a.Class.Inbox, b.Class.Inbox),
			cmp.Compare(a.Class.Cause, b.Class.Cause), compareQueueKeys(a.Place, b.Place))
	}),
	newKeyOrder(listNamedWaitKeys, func(a, b NamedWaitKey) int {
		b.Place.Team = a.Place.Team
		return cmp.Or(cmp.Compare(a.Source, b.Source), cmp.Compare(a.Team, b.Team), cmp.Compare(a.Inbox, b.Inbox),
			cmp.Compare(a.ReplyInbox, b.ReplyInbox), compareQueueKeys(a.Place, b.Place))
	}),
	indexKeyOrder(lineKeys, func(a, b QueueLineKey) int {
		return cmp.Or(cmp.Compare(a.Team, b.Team), cmp.Compare(a.Inbox, b.Inbox), cmp.Compare(a.replyInbox, b.replyInbox),
			strings.Compare(a.requires, b.requires), compareQueueKeys(a.QueueKey, b.QueueKey))
	}),
	indexKeyOrder(fallbackProgressKeys, func(a, b FallbackProgressKey) int {
		return cmp.Or(cmp.Compare(a.Chain, b.Chain), cmp.Compare(a.Step, b.Step), cmp.Compare(a.StepMs, b.StepMs), cmp.Compare(a.Handle, b.Handle))
	}),
	indexKeyOrder(unassignedAgeKeys, func(a, b unassignedAgeKey) int {
		return cmp.Or(cmp.Compare(a.source, b.source), cmp.Compare(a.sinceMs, b.sinceMs), cmp.Compare(a.handle, b.handle))
	}),
	indexKeyOrder(queueAgeKeys, func(a, b QueueAgeKey) int {
		return cmp.Or(cmp.Compare(a.Team, b.Team), cmp.Compare(a.SinceMs, b.SinceMs), cmp.Compare(a.handle, b.handle))
	}),
	indexKeyOrder(offerKeys, func(a, b OfferKey) int { return cmp.Or(cmp.Compare(a.Owner, b.Owner), cmp.Compare(a.Offer, b.Offer)) }),
}

var contactOrders = []keyOrder{
	indexKeyOrder(ownerKeys, func(a, b OwnerKey) int {
		return cmp.Or(cmp.Compare(a.Owner, b.Owner), cmp.Compare(a.Contact, b.Contact))
	}),
	indexKeyOrder(mergedKeys, func(a, b MergedContactKey) int {
		return cmp.Or(cmp.Compare(a.Into, b.Into), cmp.Compare(a.From, b.From))
	}),
	indexKeyOrder(contactTextKeys, func(a, b contactTextKey) int {
		return cmp.Or(cmp.Compare(a.contact, b.contact), a.record.Compare(b.record))
	}),
	tableKeyOrder(submissionKeys, func(a, b submissionKey) int {
		return cmp.Or(cmp.Compare(a.owner, b.owner), cmp.Compare(a.since, b.since), cmp.Compare(a.event, b.event))
	}),
	indexKeyOrder(submissionEventKeys, func(a, b submissionKey) int {
		return cmp.Or(cmp.Compare(a.event, b.event), cmp.Compare(a.owner, b.owner), cmp.Compare(a.since, b.since))
	}),
	tableKeyOrder(recordKeys, RecordID.Compare),
	indexKeyOrder(addressKeys, func(a, b ContactAddressKey) int {
		return cmp.Or(cmp.Compare(BoolToBit(a.Written), BoolToBit(b.Written)), cmp.Compare(a.Address, b.Address), cmp.Compare(a.Handle, b.Handle))
	}),
	indexKeyOrder(propertyKeys, func(a, b ContactPropertyKey) int {
		return cmp.Or(cmp.Compare(a.kind, b.kind), cmp.Compare(a.value, b.value), cmp.Compare(a.Handle, b.Handle))
	}),
	tableKeyOrder(followKeys, func(a, b followKey) int {
		return cmp.Or(cmp.Compare(a.contact, b.contact), cmp.Compare(a.agent, b.agent))
	}),
	indexKeyOrder(agentFollowKeys, func(a, b agentFollowKey) int {
		return cmp.Or(cmp.Compare(a.agent, b.agent), cmp.Compare(a.contact, b.contact))
	}),
}

var teamOrders = []keyOrder{
	indexKeyOrder(nameKeys, NameKey.Compare),
	indexKeyOrder(agentGroupKeys, func(a, b agentGroupKey) int {
		return cmp.Or(cmp.Compare(a.agent, b.agent), cmp.Compare(a.group, b.group))
	}),
	indexKeyOrder(groupTeamKeys, func(a, b groupTeamKey) int { return cmp.Or(cmp.Compare(a.group, b.group), cmp.Compare(a.team, b.team)) }),
	indexKeyOrder(memberKeys, func(a, b MemberKey) int { return cmp.Or(cmp.Compare(a.Team, b.Team), cmp.Compare(a.agent, b.agent)) }),
	builtIndexKeyOrder(newSeatIndex, func(a, b seatKey) int {
		return cmp.Or(cmp.Compare(a.team, b.team), a.Compare(b.Key))
	}),
	indexKeyOrder(eligibleKeys, func(a, b EligibleKey) int { return cmp.Or(cmp.Compare(a.Team, b.Team), a.Compare(b.Key)) }),
	indexKeyOrder(agentTeamKeys, func(a, b agentTeamKey) int { return cmp.Or(cmp.Compare(a.agent, b.agent), cmp.Compare(a.team, b.team)) }),
	tableKeyOrder(cursorKeys, func(a, b CursorKey) int {
		return cmp.Or(cmp.Compare(a.Team, b.Team), cmp.Compare(a.Inbox, b.Inbox), strings.Compare(a.Restriction, b.Restriction))
	}),
	indexKeyOrder(creditKeys, compareCredits),
	indexKeyOrder(memberCreditKeys, func(a, b MemberCreditKey) int {
		return cmp.Or(cmp.Compare(a.Team, b.Team), cmp.Compare(a.Agent, b.Agent), cmp.Compare(a.Seq, b.Seq))
	}),
	indexKeyOrder(refundKeys, func(a, b refundKey) int { return cmp.Or(a.decision.Compare(b.decision), compareCredits(a.by, b.by)) }),
}

var settingOrders = []keyOrder{
	indexKeyOrder(channelKeys, func(a, b inboxChannelKey) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Address, b.Address), cmp.Compare(a.handle, b.handle))
	}),
	indexKeyOrder(inboxListKeys, func(a, b InboxListKey) int {
		return cmp.Or(cmp.Compare(a.Agent, b.Agent), cmp.Compare(a.group, b.group), cmp.Compare(a.Inbox, b.Inbox), cmp.Compare(a.List, b.List))
	}),
	indexKeyOrder(inboxScheduleKeys, func(a, b InboxScheduleKey) int {
		return cmp.Or(cmp.Compare(a.Schedule, b.Schedule), cmp.Compare(a.Inbox, b.Inbox))
	}),
	indexKeyOrder(scheduleRosterKeys, func(a, b scheduleRosterKey) int {
		return cmp.Or(cmp.Compare(a.agent, b.agent), cmp.Compare(a.group, b.group), cmp.Compare(a.schedule, b.schedule))
	}),
	indexKeyOrder(viewOwnerKeys, func(a, b viewOwnerKey) int {
		return cmp.Or(cmp.Compare(a.owner, b.owner), cmp.Compare(a.team, b.team), cmp.Compare(a.handle, b.handle))
	}),
	indexKeyOrder(ruleOrderKeys, RuleOrderKey.compare),
	tableKeyOrder(deliveryKeys, func(a, b DeliveryKey) int {
		return cmp.Or(cmp.Compare(a.Webhook, b.Webhook), a.Event.Compare(b.Event))
	}),
	tableKeyOrder(ruleVersionKeys, func(a, b RuleVersionKey) int {
		return cmp.Or(cmp.Compare(a.Rule, b.Rule), cmp.Compare(a.Version, b.Version))
	}),
	indexKeyOrder(ruleRunKeys, func(a, b RuleRunKey) int {
		return cmp.Or(cmp.Compare(a.Rule, b.Rule), cmp.Compare(a.Version, b.Version), cmp.Compare(a.run, b.run))
	}),
	indexKeyOrder(subjectRunKeys, func(a, b SubjectRunKey) int {
		return cmp.Or(cmp.Compare(a.Conversation, b.Conversation), cmp.Compare(a.contact, b.contact), cmp.Compare(a.run, b.run))
	}),
	indexKeyOrder(pendingRunKeys, func(a, b PendingRunKey) int {
		return cmp.Or(cmp.Compare(a.Waits, b.Waits), cmp.Compare(a.Schedule, b.Schedule), cmp.Compare(a.Run, b.Run))
	}),
}

var innerOrders = []keyOrder{
	tableKeyOrder(nodeKeys, cmp.Compare[NodeID]),
	tableKeyOrder(revisionKeys, func(a, b revisionKey) int {
		return cmp.Or(cmp.Compare(a.kind, b.kind), cmp.Compare(a.handle, b.handle), cmp.Compare(a.revision, b.revision))
	}),
	tableKeyOrder(hashKeys.keyPacking, func(a, b KeyHash) int { return bytes.Compare(a[:], b[:]) }),
	newKeyOrder(func(refs []keySlotRef) (listed []keySlotRef) {
		l := newIdempotencyKeyLog()
		for _, r := range refs {
			l.index.Set(r, struct{}{})
		}
		l.index.Ascend(0, false, func(r keySlotRef, _ struct{}) bool { listed = append(listed, r); return true })
		return listed
	}, cmp.Compare[keySlotRef]),
	indexKeyOrder(expiryKeys, func(a, b KeyExpiry) int { return cmp.Or(cmp.Compare(a.Ms, b.Ms), bytes.Compare(a.Hash[:], b.Hash[:])) }),
	tableKeyOrder(timerKeys, func(a, b Timer) int {
		return cmp.Or(cmp.Compare(a.DueMs, b.DueMs), cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Team, b.Team), cmp.Compare(a.Agent, b.Agent), cmp.Compare(a.Ref, b.Ref))
	}),
	indexKeyOrder(teamTimerKeys, func(a, b teamTimerKey) int { return cmp.Or(cmp.Compare(a.team, b.team), cmp.Compare(a.dueMs, b.dueMs)) }),
	tableKeyOrder(jobKeys, func(a, b JobKey) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Agent, b.Agent), cmp.Compare(a.team, b.team),
			cmp.Compare(a.Contact, b.Contact), cmp.Compare(a.inbox, b.inbox),
			cmp.Compare(a.rule.On, b.rule.On), cmp.Compare(a.rule.Schedule, b.rule.Schedule),
			cmp.Compare(a.rule.StatusOrShift, b.rule.StatusOrShift), cmp.Compare(a.rule.WaitKind, b.rule.WaitKind), cmp.Compare(a.rule.Rule, b.rule.Rule))
	}),
	treeKeyOrder(func() btree.Tree[Notification] { return newNotifications().rows }, func(a, b Notification) int {
		return cmp.Or(cmp.Compare(a.Agent, b.Agent), a.Record.Compare(b.Record))
	}),
	treeKeyOrder(func() btree.Tree[notificationCounts] { return newNotifications().counts }, func(a, b notificationCounts) int { return cmp.Compare(a.agent, b.agent) }),
}

// TestPackedKeysSortAsTheirFields checks every key type with random values.
func TestPackedKeysSortAsTheirFields(t *testing.T) {
	for _, order := range keyOrders {
		t.Run(order.key.Name(), order.check)
	}
}

// TestEveryKeyTypeHasOrderTest checks that keyOrders covers the key type of every tree in the state.
func TestEveryKeyTypeHasOrderTest(t *testing.T) {
	known := map[reflect.Type]bool{}
	for _, order := range keyOrders {
		known[order.key] = true
	}
	trees := 0
	var walk func(path string, v reflect.Value)
	walk = func(path string, v reflect.Value) {
		for v.Kind() == reflect.Interface || v.Kind() == reflect.Pointer {
			v = v.Elem()
		}
		if v.Kind() != reflect.Struct {
			return
		}
		if key := keyTypeOf(v.Type()); key != nil {
			if trees++; !known[key] {
				t.Errorf("%s has keys of type %v: add their order to keyOrders", path, key)
			}
			return
		}
		for i := range v.NumField() {
			walk(path+"."+v.Type().Field(i).Name, v.Field(i))
		}
	}
	walk("State", reflect.ValueOf(NewState()))
	if trees < 60 {
		t.Errorf("only %d trees were found", trees)
	}
}

// keyTypeOf returns the type of a container's keys before they are packed, or nil if typ is not a
// container.
func keyTypeOf(typ reflect.Type) reflect.Type {
	generic, _, _ := strings.Cut(typ.Name(), "[")
	if name, ok := map[string]string{"table": "pack", "index": "split", "tree": "split"}[generic]; ok {
		field, _ := typ.FieldByName(name)
		return field.Type.In(0)
	}
	if name, ok := map[string]string{"counter": "Count", "Map": "Get"}[generic]; ok {
		method, _ := reflect.PointerTo(typ).MethodByName(name)
		return method.Type.In(1)
	}
	return nil
}
