package store

import (
	"encoding/binary"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/rotation"
)

// This file defines how the key of each table and index is packed. Keys sort by their fields in
// packing order. Invariant: that order never changes, because it determines turns and the order
// of rows in snapshots.

// A numeric is a key that is a single number: a handle or a pair.
type numeric interface{ ~uint32 | ~uint64 }

func numberKeys[K numeric]() indexPacking[K, NumberKey] {
	return packNumbers(func(k K) NumberKey { return NumberKeyOf(k) }, func(n NumberKey) K { return K(n.a) })
}

// NumberKeyOf packs a key that is a single number.
func NumberKeyOf[K numeric](key K) NumberKey { return NumberKey{a: uint64(key)} }

func calledKeys[ID ~string, H numeric]() indexPacking[called[ID, H], TextKey] {
	return packTexts(
		func(c called[ID, H]) TextKey { return TextKey{prefixOf(string(c.id)), string(c.id), uint64(c.handle)} },
		func(t TextKey) called[ID, H] { return called[ID, H]{ID(t.text), H(t.tail)} })
}

// Conversation keys.
var (
	shelfKeys = packNumbers(
		func(s PhaseKey) NumberKey { return NumberKey{pairOf(s.Owner, uint32(s.Phase)), uint64(s.Handle), 0} },
		func(n NumberKey) PhaseKey {
			return PhaseKey{highOf[uint32](n.a), lowOf[phase](n.a), ConversationHandle(n.b)}
		})
	assignedKeys = packNumbers(
		func(a AssigneeKey) NumberKey { return NumberKey{uint64(a.Agent), uint64(a.Handle), 0} },
		func(n NumberKey) AssigneeKey { return AssigneeKey{AgentHandle(n.a), ConversationHandle(n.b)} })
	threadKeys = packNumbers(
		func(t ContactInboxKey) NumberKey {
			return NumberKey{uint64(t.Contact), uint64(t.Inbox), uint64(t.Handle)}
		},
		func(n NumberKey) ContactInboxKey {
			return ContactInboxKey{ContactHandle(n.a), InboxHandle(n.b), ConversationHandle(n.c)}
		})
	labelKeys = packTexts(
		func(l label) TextKey { return TextKey{0, l.tag, uint64(l.handle)} },
		func(t TextKey) label { return label{t.text, ConversationHandle(t.tail)} })
	pulseKeys = packNumbers(
		func(p ActivityKey) NumberKey {
			return NumberKey{pairOf(uint32(p.Team), uint32(BoolToBit(p.Assigned))), packMs(p.Ms), uint64(p.Handle)}
		},
		func(n NumberKey) ActivityKey {
			return ActivityKey{highOf[TeamHandle](n.a), lowOf[uint8](n.a) == 1, unpackMs(n.b), ConversationHandle(n.c)}
		})
	outsiderKeys = packNumbers(
		func(o OfficeHoursKey) NumberKey {
			return NumberKey{uint64(o.Inbox), packMs(o.sinceMs), uint64(o.Handle)}
		},
		func(n NumberKey) OfficeHoursKey {
			return OfficeHoursKey{InboxHandle(n.a), unpackMs(n.b), ConversationHandle(n.c)}
		})
	reservationKeys = packNumbers(
		func(r ReservationKey) NumberKey {
			return NumberKey{pairOf(uint32(r.Agent), uint32(r.Team)), pairOf(uint32(r.Inbox), uint32(r.Cause)), uint64(r.Handle)}
		},
		func(n NumberKey) ReservationKey {
			at := ReservationClass{lowOf[TeamHandle](n.a), highOf[InboxHandle](n.b), lowOf[Cause](n.b)}
			return ReservationKey{highOf[AgentHandle](n.a), at, ConversationHandle(n.c)}
		})
	reservedPlaceKeys = packTexts(
		func(r ReservedPlace) TextKey {
			text := binary.BigEndian.AppendUint32(make([]byte, 0, 16), uint32(r.Class.Inbox))
			text = binary.BigEndian.AppendUint64(append(text, byte(r.Class.Cause), r.Place.urgency), r.Place.seq)
			return TextKey{pairOf(uint32(r.Agent), uint32(r.Class.Team)), string(text), uint64(r.Place.Handle)}
		},
		func(t TextKey) ReservedPlace {
			class := ReservationClass{lowOf[TeamHandle](t.head), InboxHandle(uint32Of(t.text)), Cause(t.text[4])}
			return ReservedPlace{highOf[AgentHandle](t.head), class, QueueKey{class.Team, t.text[5], uint64Of(t.text[6:]), ConversationHandle(t.tail)}}
		})
)

// Queue and offer keys.
var (
	placeKeys = packNumbers(
		func(p QueueKey) NumberKey {
			return NumberKey{pairOf(uint32(p.Team), uint32(p.urgency)), p.seq, uint64(p.Handle)}
		},
		func(n NumberKey) QueueKey {
			return QueueKey{highOf[TeamHandle](n.a), lowOf[uint8](n.a), n.b, ConversationHandle(n.c)}
		})
	standKeys = packTexts(
		func(s LineKey) TextKey {
			text := binary.BigEndian.AppendUint32(make([]byte, 0, 64), uint32(s.desk))
			text = append(appendText(text, s.requires), s.urgency)
			text = binary.BigEndian.AppendUint64(text, s.seq)
			return TextKey{pairOf(uint32(s.Team), uint32(s.Inbox)), string(text), uint64(s.Handle)}
		},
		func(t TextKey) LineKey {
			requires, rest := cutText(t.text[4:])
			return LineKey{
				QueueLine{lowOf[InboxHandle](t.head), InboxHandle(uint32Of(t.text)), requires},
				QueueKey{highOf[TeamHandle](t.head), rest[0], uint64Of(rest[1:]), ConversationHandle(t.tail)},
			}
		})
	stageKeys = packNumbers(
		func(s ProgressKey) NumberKey {
			return NumberKey{pairOf(uint32(s.Chain), uint32(s.Step)), packMs(s.StepMs), uint64(s.Handle)}
		},
		func(n NumberKey) ProgressKey {
			return ProgressKey{Progress{highOf[TeamHandle](n.a), lowOf[uint8](n.a), unpackMs(n.b)}, ConversationHandle(n.c)}
		})
	ageKeys = packNumbers(
		func(a QueueAgeKey) NumberKey { return NumberKey{uint64(a.Team), packMs(a.SinceMs), uint64(a.handle)} },
		func(n NumberKey) QueueAgeKey {
			return QueueAgeKey{TeamHandle(n.a), unpackMs(n.b), ConversationHandle(n.c)}
		})
	endingKeys = packNumbers(
		func(e TombstoneAgeKey) NumberKey { return NumberKey{uint64(e.Latest), uint64(e.Handle), 0} },
		func(n NumberKey) TombstoneAgeKey { return TombstoneAgeKey{Position(n.a), ConversationHandle(n.b)} })
	offerKeys = packNumbers(
		func(o OfferKey) NumberKey { return NumberKey{o.Owner, uint64(o.Offer), 0} },
		func(n NumberKey) OfferKey { return OfferKey{n.a, OfferHandle(n.b)} })
)

// Contact keys.
var (
	ownedKeys = packNumbers(
		func(o OwnerKey) NumberKey { return NumberKey{uint64(o.Owner), uint64(o.Contact), 0} },
		func(n NumberKey) OwnerKey { return OwnerKey{AgentHandle(n.a), ContactHandle(n.b)} })
	mergedKeys = packNumbers(
		func(m MergedContactKey) NumberKey { return NumberKey{uint64(m.Into), uint64(m.From), 0} },
		func(n NumberKey) MergedContactKey { return MergedContactKey{ContactHandle(n.a), ContactHandle(n.b)} })
	contactTextKeys = packNumbers(
		func(t contactText) NumberKey { return NumberKey{uint64(t.contact), t.record.Index, uint64(t.record.N)} },
		func(n NumberKey) contactText { return contactText{ContactHandle(n.a), RecordID{n.b, uint32(n.c)}} })
	addressKeys = packTexts(
		func(c ContactAddress) TextKey {
			return TextKey{kindAndPrefix(BoolToBit(c.Written), c.Address), c.Address, uint64(c.Handle)}
		},
		func(t TextKey) ContactAddress {
			return ContactAddress{t.text, ContactHandle(t.tail), kindIn(t.head) == 1}
		})
	aspectKeys = packTexts(
		func(a ContactPropertyKey) TextKey {
			return TextKey{kindAndPrefix(uint8(a.kind), a.value), a.value, uint64(a.Handle)}
		},
		func(t TextKey) ContactPropertyKey {
			return ContactPropertyKey{aspectKind(kindIn(t.head)), t.text, ContactHandle(t.tail)}
		})
	followKeys = packing[followKey, NumberKey]{numbersOrder,
		func(k followKey) NumberKey { return NumberKey{uint64(k.contact), uint64(k.agent), 0} }}
	followingKeys = packNumbers(
		func(f following) NumberKey { return NumberKey{uint64(f.agent), uint64(f.contact), 0} },
		func(n NumberKey) following { return following{AgentHandle(n.a), ContactHandle(n.b)} })
)

// Token keys.
var secretKeys = packTexts(
	func(s secretOf) TextKey { return TextKey{0, string(s.hash[:]), uint64(s.handle)} },
	func(t TextKey) secretOf { return secretOf{SecretHash([]byte(t.text)), TokenHandle(t.tail)} })

// Record and webhook delivery keys.
var recordKeys = packing[RecordID, NumberKey]{numbersOrder,
	func(id RecordID) NumberKey { return NumberKey{id.Index, uint64(id.N), 0} }}

var deliveryKeys = packing[DeliveryKey, NumberKey]{numbersOrder,
	func(k DeliveryKey) NumberKey { return NumberKey{uint64(k.Webhook), k.Event.Index, uint64(k.Event.N)} }}

// Session and invitation keys.
var (
	sessionKeys = packNumbers(
		func(s sessionOf) NumberKey { return NumberKey{uint64(s.agent), uint64(s.mark), 0} },
		func(n NumberKey) sessionOf { return sessionOf{AgentHandle(n.a), SessionMark(n.b)} })
	linkKeys = packTexts(
		func(l InvitationKey) TextKey { return TextKey{0, string(l.Hash[:]), uint64(l.Agent)} },
		func(t TextKey) InvitationKey { return InvitationKey{SecretHash([]byte(t.text)), AgentHandle(t.tail)} })
)

// Agent, group, team and rotation keys.
var (
	spellingKeys = packTexts(
		func(s NameKey) TextKey { return TextKey{0, string(s.Key), uint64(s.Handle)} },
		func(t TextKey) NameKey { return NameKey{cbor.ByteString(t.text), AgentHandle(t.tail)} })
	groupedKeys = packNumbers(
		func(g grouped) NumberKey { return NumberKey{uint64(g.agent), uint64(g.group), 0} },
		func(n NumberKey) grouped { return grouped{AgentHandle(n.a), GroupHandle(n.b)} })
	invitedKeys = packNumbers(
		func(i invited) NumberKey { return NumberKey{uint64(i.group), uint64(i.team), 0} },
		func(n NumberKey) invited { return invited{GroupHandle(n.a), TeamHandle(n.b)} })
	memberKeys = packNumbers(
		func(k MemberKey) NumberKey { return NumberKey{uint64(k.Team), uint64(k.agent), 0} },
		func(n NumberKey) MemberKey { return MemberKey{TeamHandle(n.a), AgentHandle(n.b)} })
	membershipKeys = packNumbers(
		func(m membership) NumberKey { return NumberKey{uint64(m.agent), uint64(m.team), 0} },
		func(n NumberKey) membership { return membership{AgentHandle(n.a), TeamHandle(n.b)} })
	spotKeys = packTexts(
		func(s EligibleKey) TextKey { return TextKey{uint64(s.Team), s.Rank, uint64(s.Agent)} },
		func(t TextKey) EligibleKey {
			return EligibleKey{TeamHandle(t.head), rotation.Key{Rank: t.text, Agent: uint32(t.tail)}}
		})
	cursorKeys = packing[CursorKey, TextKey]{textsOrder,
		func(k CursorKey) TextKey { return TextKey{pairOf(uint32(k.Team), uint32(k.Inbox)), k.Restriction, 0} }}
	creditKeys = packNumbers(
		func(k CreditKey) NumberKey { return NumberKey{uint64(k.Team), k.Seq, uint64(k.Agent)} },
		func(n NumberKey) CreditKey { return CreditKey{TeamHandle(n.a), n.b, AgentHandle(n.c)} })
	earnedKeys = packNumbers(
		func(e MemberCreditKey) NumberKey { return NumberKey{uint64(e.Team), uint64(e.Agent), e.Seq} },
		func(n NumberKey) MemberCreditKey { return MemberCreditKey{TeamHandle(n.a), AgentHandle(n.b), n.c} })
	refundedKeys = packTexts(
		func(r refunded) TextKey {
			text := binary.BigEndian.AppendUint32(make([]byte, 0, 16), r.decision.N)
			text = binary.BigEndian.AppendUint32(text, uint32(r.by.Team))
			text = binary.BigEndian.AppendUint64(text, r.by.Seq)
			return TextKey{r.decision.Index, string(text), uint64(r.by.Agent)}
		},
		func(t TextKey) refunded {
			by := CreditKey{TeamHandle(uint32Of(t.text[4:])), uint64Of(t.text[8:]), AgentHandle(t.tail)}
			return refunded{RecordID{t.head, uint32Of(t.text)}, by}
		})
)

// Inbox, schedule and view keys.
var (
	channelKeys = packTexts(
		func(c inboxChannel) TextKey {
			text := appendText(make([]byte, 0, 64), c.Kind)
			return TextKey{0, string(append(text, c.Address...)), uint64(c.handle)}
		},
		func(t TextKey) inboxChannel {
			kind, address := cutText(t.text)
			return inboxChannel{Channel{kind, address}, InboxHandle(t.tail)}
		})
	listingKeys = packNumbers(
		func(l InboxListKey) NumberKey {
			return NumberKey{pairOf(uint32(l.Agent), uint32(l.group)), pairOf(uint32(l.Inbox), uint32(l.List)), 0}
		},
		func(n NumberKey) InboxListKey {
			return InboxListKey{highOf[AgentHandle](n.a), lowOf[GroupHandle](n.a), highOf[InboxHandle](n.b), lowOf[InboxList](n.b)}
		})
	inboxHoursKeys = packNumbers(
		func(h InboxScheduleKey) NumberKey { return NumberKey{uint64(h.Schedule), uint64(h.Inbox), 0} },
		func(n NumberKey) InboxScheduleKey { return InboxScheduleKey{ScheduleHandle(n.a), InboxHandle(n.b)} })
	rosteredKeys = packNumbers(
		func(r rostered) NumberKey { return NumberKey{uint64(r.agent), uint64(r.group), uint64(r.schedule)} },
		func(n NumberKey) rostered { return rostered{AgentHandle(n.a), GroupHandle(n.b), ScheduleHandle(n.c)} })
	viewPlaceKeys = packNumbers(
		func(p viewPlace) NumberKey { return NumberKey{uint64(p.owner), uint64(p.team), uint64(p.handle)} },
		func(n NumberKey) viewPlace { return viewPlace{AgentHandle(n.a), TeamHandle(n.b), ViewHandle(n.c)} })
)

// Rule and run keys.
var (
	rulePlaceKeys = packTexts(
		func(p RuleOrderKey) TextKey { return TextKey{0, p.on, pairOf(p.Place, uint32(p.Handle))} },
		func(t TextKey) RuleOrderKey {
			return RuleOrderKey{t.text, highOf[uint32](t.tail), lowOf[RuleHandle](t.tail)}
		})
	editionKeys = packing[EditionKey, NumberKey]{numbersOrder,
		func(k EditionKey) NumberKey { return NumberKey{uint64(k.Rule), k.Edition, 0} }}
	runOfKeys = packNumbers(
		func(r RuleRunKey) NumberKey { return NumberKey{uint64(r.Rule), r.Edition, uint64(r.run)} },
		func(n NumberKey) RuleRunKey { return RuleRunKey{RuleHandle(n.a), n.b, RunHandle(n.c)} })
	runAboutKeys = packNumbers(
		func(r SubjectRunKey) NumberKey {
			return NumberKey{uint64(r.Conversation), uint64(r.contact), uint64(r.run)}
		},
		func(n NumberKey) SubjectRunKey {
			return SubjectRunKey{ConversationHandle(n.a), ContactHandle(n.b), RunHandle(n.c)}
		})
	runPendingKeys = packNumbers(
		func(r PendingRunKey) NumberKey { return NumberKey{uint64(r.Waits), uint64(r.Schedule), uint64(r.Run)} },
		func(n NumberKey) PendingRunKey {
			return PendingRunKey{PendingFor(n.a), ScheduleHandle(n.b), RunHandle(n.c)}
		})
)

// Keys of links to providers' conversations.
var (
	remoteKeys = packing[RemoteKey, TextKey]{textsOrder,
		func(k RemoteKey) TextKey { return TextKey{uint64(k.Connector), k.Remote, 0} }}
	linkedKeys = packTexts(
		func(l linked) TextKey { return TextKey{uint64(l.conversation), l.Remote, uint64(l.Connector)} },
		func(t TextKey) linked {
			return linked{ConversationHandle(t.head), RemoteKey{ConnectorHandle(t.tail), t.text}}
		})
)

// Help desk sync keys.
var (
	mirrorKeys = packing[MirrorKey, NumberKey]{numbersOrder,
		func(k MirrorKey) NumberKey { return NumberKey{uint64(k.Conversation), uint64(k.Connector), 0} }}
	mirrorDueKeys = packNumbers(
		func(d mirrorDue) NumberKey {
			return NumberKey{uint64(d.connector), packMs(d.ms), uint64(d.conversation)}
		},
		func(n NumberKey) mirrorDue {
			return mirrorDue{ConnectorHandle(n.a), unpackMs(n.b), ConversationHandle(n.c)}
		})
	mirrorOfKeys = packNumbers(
		func(o mirrorOf) NumberKey { return NumberKey{uint64(o.connector), uint64(o.conversation), 0} },
		func(n NumberKey) mirrorOf { return mirrorOf{ConnectorHandle(n.a), ConversationHandle(n.b)} })
)

// Keys of internal tables.
var (
	nodeKeys = packing[NodeID, TextKey]{textsOrder,
		func(id NodeID) TextKey { return TextKey{text: string(id)} }}
	revisionKeys = packing[revisionKey, NumberKey]{numbersOrder,
		func(k revisionKey) NumberKey { return NumberKey{uint64(k.noun), k.handle, k.revision} }}
	hashKeys = packNumbers(
		func(h KeyHash) NumberKey {
			high, low := packHash(h)
			return NumberKey{high, low, 0}
		},
		func(n NumberKey) KeyHash { return unpackHash(n.a, n.b) })
	expiryKeys = packNumbers(
		func(e KeyExpiry) NumberKey {
			high, low := packHash(e.Hash)
			return NumberKey{packMs(e.Ms), high, low}
		},
		func(n NumberKey) KeyExpiry { return KeyExpiry{unpackMs(n.a), unpackHash(n.b, n.c)} })
	timerKeys = packing[Timer, TextKey]{textsOrder, // Resume is not part of the key
		func(t Timer) TextKey {
			text := append(make([]byte, 0, 16), byte(t.Kind))
			text = binary.BigEndian.AppendUint32(text, uint32(t.Team))
			text = binary.BigEndian.AppendUint32(text, uint32(t.Agent))
			return TextKey{packMs(t.DueMs), string(text), t.Ref}
		}}
	teamTimerKeys = packNumbers(
		func(t teamTimer) NumberKey { return NumberKey{uint64(t.team), packMs(t.dueMs), 0} },
		func(n NumberKey) teamTimer { return teamTimer{TeamHandle(n.a), unpackMs(n.b)} })
	choreKeys = packing[ChoreKey, TextKey]{textsOrder, // the rule's Seq is not part of the key
		func(k ChoreKey) TextKey {
			text := binary.BigEndian.AppendUint32(make([]byte, 0, 64), uint32(k.team))
			text = binary.BigEndian.AppendUint64(text, uint64(k.Contact))
			text = binary.BigEndian.AppendUint32(text, uint32(k.inbox))
			text = appendText(text, k.rule.On)
			text = binary.BigEndian.AppendUint32(text, uint32(k.rule.Schedule))
			text = append(appendText(text, k.rule.Word), byte(k.rule.Waits))
			return TextKey{pairOf(uint32(k.Kind), uint32(k.Agent)), string(text), uint64(k.rule.Rule)}
		}}
)
