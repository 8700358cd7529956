package fsm

import (
	"encoding/binary"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/rotation"
)

// This file defines how the key of each table and index is packed. Keys sort by their fields in
// packing order. Invariant: that order never changes, because it determines turns and the order
// of rows in snapshots.

// A numberKey is a key that is a single number: a handle or a pair.
type numberKey interface{ ~uint32 | ~uint64 }

func numberKeys[K numberKey]() indexPacking[K, numbers] {
	return packNumbers(func(k K) numbers { return numberKeyOf(k) }, func(n numbers) K { return K(n.a) })
}

func numberKeyOf[K numberKey](key K) numbers { return numbers{a: uint64(key)} }

func calledKeys[ID ~string, H numberKey]() indexPacking[called[ID, H], texts] {
	return packTexts(
		func(c called[ID, H]) texts { return texts{prefixOf(string(c.id)), string(c.id), uint64(c.handle)} },
		func(t texts) called[ID, H] { return called[ID, H]{ID(t.text), H(t.tail)} })
}

// Conversation keys.
var (
	shelfKeys = packNumbers(
		func(s shelf) numbers { return numbers{pairOf(s.owner, uint32(s.phase)), uint64(s.handle), 0} },
		func(n numbers) shelf { return shelf{highOf[uint32](n.a), lowOf[phase](n.a), ConversationHandle(n.b)} })
	assignedKeys = packNumbers(
		func(a assigned) numbers { return numbers{uint64(a.agent), uint64(a.handle), 0} },
		func(n numbers) assigned { return assigned{AgentHandle(n.a), ConversationHandle(n.b)} })
	threadKeys = packNumbers(
		func(t thread) numbers { return numbers{uint64(t.contact), uint64(t.inbox), uint64(t.handle)} },
		func(n numbers) thread { return thread{ContactHandle(n.a), InboxHandle(n.b), ConversationHandle(n.c)} })
	labelKeys = packTexts(
		func(l label) texts { return texts{0, l.tag, uint64(l.handle)} },
		func(t texts) label { return label{t.text, ConversationHandle(t.tail)} })
	pulseKeys = packNumbers(
		func(p pulse) numbers {
			return numbers{pairOf(uint32(p.team), uint32(bit(p.assigned))), packMs(p.ms), uint64(p.handle)}
		},
		func(n numbers) pulse {
			return pulse{highOf[TeamHandle](n.a), lowOf[uint8](n.a) == 1, unpackMs(n.b), ConversationHandle(n.c)}
		})
	outsiderKeys = packNumbers(
		func(o outsider) numbers { return numbers{uint64(o.inbox), packMs(o.sinceMs), uint64(o.handle)} },
		func(n numbers) outsider { return outsider{InboxHandle(n.a), unpackMs(n.b), ConversationHandle(n.c)} })
	reservationKeys = packNumbers(
		func(r reservation) numbers {
			return numbers{pairOf(uint32(r.agent), uint32(r.team)), pairOf(uint32(r.inbox), uint32(r.cause)), uint64(r.handle)}
		},
		func(n numbers) reservation {
			at := reservationClass{lowOf[TeamHandle](n.a), highOf[InboxHandle](n.b), lowOf[Cause](n.b)}
			return reservation{highOf[AgentHandle](n.a), at, ConversationHandle(n.c)}
		})
)

// Queue and offer keys.
var (
	placeKeys = packNumbers(
		func(p place) numbers {
			return numbers{pairOf(uint32(p.team), uint32(p.urgency)), p.seq, uint64(p.handle)}
		},
		func(n numbers) place {
			return place{highOf[TeamHandle](n.a), lowOf[uint8](n.a), n.b, ConversationHandle(n.c)}
		})
	standKeys = packTexts(
		func(s stand) texts {
			text := binary.BigEndian.AppendUint32(make([]byte, 0, 64), uint32(s.desk))
			text = append(appendText(text, s.requires), s.urgency)
			text = binary.BigEndian.AppendUint64(text, s.seq)
			return texts{pairOf(uint32(s.team), uint32(s.inbox)), string(text), uint64(s.handle)}
		},
		func(t texts) stand {
			requires, rest := cutText(t.text[4:])
			return stand{
				line{lowOf[InboxHandle](t.head), InboxHandle(uint32Of(t.text)), requires},
				place{highOf[TeamHandle](t.head), rest[0], uint64Of(rest[1:]), ConversationHandle(t.tail)},
			}
		})
	stageKeys = packNumbers(
		func(s stage) numbers {
			return numbers{pairOf(uint32(s.Chain), uint32(s.Step)), packMs(s.StepMs), uint64(s.handle)}
		},
		func(n numbers) stage {
			return stage{Progress{highOf[TeamHandle](n.a), lowOf[uint8](n.a), unpackMs(n.b)}, ConversationHandle(n.c)}
		})
	ageKeys = packNumbers(
		func(a age) numbers { return numbers{uint64(a.team), packMs(a.sinceMs), uint64(a.handle)} },
		func(n numbers) age { return age{TeamHandle(n.a), unpackMs(n.b), ConversationHandle(n.c)} })
	endingKeys = packNumbers(
		func(e ending) numbers { return numbers{uint64(e.latest), uint64(e.handle), 0} },
		func(n numbers) ending { return ending{Position(n.a), ConversationHandle(n.b)} })
	offerKeys = packNumbers(
		func(o offerOf) numbers { return numbers{o.owner, uint64(o.offer), 0} },
		func(n numbers) offerOf { return offerOf{n.a, OfferHandle(n.b)} })
)

// Contact keys.
var (
	ownedKeys = packNumbers(
		func(o owned) numbers { return numbers{uint64(o.owner), uint64(o.contact), 0} },
		func(n numbers) owned { return owned{AgentHandle(n.a), ContactHandle(n.b)} })
	mergedKeys = packNumbers(
		func(m mergedContact) numbers { return numbers{uint64(m.into), uint64(m.from), 0} },
		func(n numbers) mergedContact { return mergedContact{ContactHandle(n.a), ContactHandle(n.b)} })
	contactTextKeys = packNumbers(
		func(t contactText) numbers { return numbers{uint64(t.contact), t.record.Index, uint64(t.record.N)} },
		func(n numbers) contactText { return contactText{ContactHandle(n.a), RecordID{n.b, uint32(n.c)}} })
	addressKeys = packTexts(
		func(c contactAddress) texts {
			return texts{kindAndPrefix(bit(c.written), c.address), c.address, uint64(c.handle)}
		},
		func(t texts) contactAddress {
			return contactAddress{t.text, ContactHandle(t.tail), kindIn(t.head) == 1}
		})
	aspectKeys = packTexts(
		func(a aspect) texts { return texts{kindAndPrefix(uint8(a.kind), a.value), a.value, uint64(a.handle)} },
		func(t texts) aspect { return aspect{aspectKind(kindIn(t.head)), t.text, ContactHandle(t.tail)} })
	followKeys = packing[followKey, numbers]{numbersOrder,
		func(k followKey) numbers { return numbers{uint64(k.contact), uint64(k.agent), 0} }}
	followingKeys = packNumbers(
		func(f following) numbers { return numbers{uint64(f.agent), uint64(f.contact), 0} },
		func(n numbers) following { return following{AgentHandle(n.a), ContactHandle(n.b)} })
)

// Token keys.
var secretKeys = packTexts(
	func(s secretOf) texts { return texts{0, string(s.hash[:]), uint64(s.handle)} },
	func(t texts) secretOf { return secretOf{SecretHash([]byte(t.text)), TokenHandle(t.tail)} })

// Record and webhook delivery keys.
var recordKeys = packing[RecordID, numbers]{numbersOrder,
	func(id RecordID) numbers { return numbers{id.Index, uint64(id.N), 0} }}

var deliveryKeys = packing[deliveryKey, numbers]{numbersOrder,
	func(k deliveryKey) numbers { return numbers{uint64(k.webhook), k.event.Index, uint64(k.event.N)} }}

// Session and invitation keys.
var (
	sessionKeys = packNumbers(
		func(s sessionOf) numbers { return numbers{uint64(s.agent), uint64(s.mark), 0} },
		func(n numbers) sessionOf { return sessionOf{AgentHandle(n.a), SessionMark(n.b)} })
	linkKeys = packTexts(
		func(l linkOf) texts { return texts{0, string(l.hash[:]), uint64(l.agent)} },
		func(t texts) linkOf { return linkOf{SecretHash([]byte(t.text)), AgentHandle(t.tail)} })
)

// Agent, group, team and rotation keys.
var (
	spellingKeys = packTexts(
		func(s spelling) texts { return texts{0, string(s.key), uint64(s.handle)} },
		func(t texts) spelling { return spelling{cbor.ByteString(t.text), AgentHandle(t.tail)} })
	groupedKeys = packNumbers(
		func(g grouped) numbers { return numbers{uint64(g.agent), uint64(g.group), 0} },
		func(n numbers) grouped { return grouped{AgentHandle(n.a), GroupHandle(n.b)} })
	invitedKeys = packNumbers(
		func(i invited) numbers { return numbers{uint64(i.group), uint64(i.team), 0} },
		func(n numbers) invited { return invited{GroupHandle(n.a), TeamHandle(n.b)} })
	memberKeys = packNumbers(
		func(k memberKey) numbers { return numbers{uint64(k.team), uint64(k.agent), 0} },
		func(n numbers) memberKey { return memberKey{TeamHandle(n.a), AgentHandle(n.b)} })
	membershipKeys = packNumbers(
		func(m membership) numbers { return numbers{uint64(m.agent), uint64(m.team), 0} },
		func(n numbers) membership { return membership{AgentHandle(n.a), TeamHandle(n.b)} })
	spotKeys = packTexts(
		func(s spot) texts { return texts{uint64(s.team), s.Rank, uint64(s.Agent)} },
		func(t texts) spot { return spot{TeamHandle(t.head), rotation.Key{Rank: t.text, Agent: uint32(t.tail)}} })
	cursorKeys = packing[cursorKey, texts]{textsOrder,
		func(k cursorKey) texts { return texts{pairOf(uint32(k.team), uint32(k.inbox)), k.restriction, 0} }}
	creditKeys = packNumbers(
		func(k creditKey) numbers { return numbers{uint64(k.team), k.seq, uint64(k.agent)} },
		func(n numbers) creditKey { return creditKey{TeamHandle(n.a), n.b, AgentHandle(n.c)} })
	earnedKeys = packNumbers(
		func(e earned) numbers { return numbers{uint64(e.team), uint64(e.agent), e.seq} },
		func(n numbers) earned { return earned{TeamHandle(n.a), AgentHandle(n.b), n.c} })
	refundedKeys = packTexts(
		func(r refunded) texts {
			text := binary.BigEndian.AppendUint32(make([]byte, 0, 16), r.decision.N)
			text = binary.BigEndian.AppendUint32(text, uint32(r.by.team))
			text = binary.BigEndian.AppendUint64(text, r.by.seq)
			return texts{r.decision.Index, string(text), uint64(r.by.agent)}
		},
		func(t texts) refunded {
			by := creditKey{TeamHandle(uint32Of(t.text[4:])), uint64Of(t.text[8:]), AgentHandle(t.tail)}
			return refunded{RecordID{t.head, uint32Of(t.text)}, by}
		})
)

// Inbox, schedule and view keys.
var (
	channelKeys = packTexts(
		func(c inboxChannel) texts {
			text := appendText(make([]byte, 0, 64), c.Kind)
			return texts{0, string(append(text, c.Address...)), uint64(c.handle)}
		},
		func(t texts) inboxChannel {
			kind, address := cutText(t.text)
			return inboxChannel{Channel{kind, address}, InboxHandle(t.tail)}
		})
	listingKeys = packNumbers(
		func(l listing) numbers {
			return numbers{pairOf(uint32(l.agent), uint32(l.group)), pairOf(uint32(l.inbox), uint32(l.list)), 0}
		},
		func(n numbers) listing {
			return listing{highOf[AgentHandle](n.a), lowOf[GroupHandle](n.a), highOf[InboxHandle](n.b), lowOf[inboxList](n.b)}
		})
	inboxHoursKeys = packNumbers(
		func(h inboxHours) numbers { return numbers{uint64(h.schedule), uint64(h.inbox), 0} },
		func(n numbers) inboxHours { return inboxHours{ScheduleHandle(n.a), InboxHandle(n.b)} })
	rosteredKeys = packNumbers(
		func(r rostered) numbers { return numbers{uint64(r.agent), uint64(r.group), uint64(r.schedule)} },
		func(n numbers) rostered { return rostered{AgentHandle(n.a), GroupHandle(n.b), ScheduleHandle(n.c)} })
	viewPlaceKeys = packNumbers(
		func(p viewPlace) numbers { return numbers{uint64(p.owner), uint64(p.team), uint64(p.handle)} },
		func(n numbers) viewPlace { return viewPlace{AgentHandle(n.a), TeamHandle(n.b), ViewHandle(n.c)} })
)

// Rule and run keys.
var (
	rulePlaceKeys = packTexts(
		func(p rulePlace) texts { return texts{0, p.on, pairOf(p.place, uint32(p.handle))} },
		func(t texts) rulePlace { return rulePlace{t.text, highOf[uint32](t.tail), lowOf[RuleHandle](t.tail)} })
	editionKeys = packing[editionKey, numbers]{numbersOrder,
		func(k editionKey) numbers { return numbers{uint64(k.rule), k.edition, 0} }}
	runOfKeys = packNumbers(
		func(r runOf) numbers { return numbers{uint64(r.rule), r.edition, uint64(r.run)} },
		func(n numbers) runOf { return runOf{RuleHandle(n.a), n.b, RunHandle(n.c)} })
	runAboutKeys = packNumbers(
		func(r runAbout) numbers { return numbers{uint64(r.conversation), uint64(r.contact), uint64(r.run)} },
		func(n numbers) runAbout { return runAbout{ConversationHandle(n.a), ContactHandle(n.b), RunHandle(n.c)} })
	runPendingKeys = packNumbers(
		func(r runPending) numbers { return numbers{uint64(r.waits), uint64(r.schedule), uint64(r.run)} },
		func(n numbers) runPending { return runPending{PendingFor(n.a), ScheduleHandle(n.b), RunHandle(n.c)} })
)

// Keys of links to providers' conversations.
var (
	remoteKeys = packing[remoteKey, texts]{textsOrder,
		func(k remoteKey) texts { return texts{uint64(k.connector), k.remote, 0} }}
	linkedKeys = packTexts(
		func(l linked) texts { return texts{uint64(l.conversation), l.remote, uint64(l.connector)} },
		func(t texts) linked {
			return linked{ConversationHandle(t.head), remoteKey{ConnectorHandle(t.tail), t.text}}
		})
)

// Help desk sync keys.
var (
	mirrorKeys = packing[mirrorKey, numbers]{numbersOrder,
		func(k mirrorKey) numbers { return numbers{uint64(k.conversation), uint64(k.connector), 0} }}
	mirrorDueKeys = packNumbers(
		func(d mirrorDue) numbers { return numbers{uint64(d.connector), packMs(d.ms), uint64(d.conversation)} },
		func(n numbers) mirrorDue {
			return mirrorDue{ConnectorHandle(n.a), unpackMs(n.b), ConversationHandle(n.c)}
		})
	mirrorOfKeys = packNumbers(
		func(o mirrorOf) numbers { return numbers{uint64(o.connector), uint64(o.conversation), 0} },
		func(n numbers) mirrorOf { return mirrorOf{ConnectorHandle(n.a), ConversationHandle(n.b)} })
)

// Keys of internal tables.
var (
	nodeKeys = packing[NodeID, texts]{textsOrder,
		func(id NodeID) texts { return texts{text: string(id)} }}
	revisionKeys = packing[revisionKey, numbers]{numbersOrder,
		func(k revisionKey) numbers { return numbers{uint64(k.noun), k.handle, k.revision} }}
	hashKeys = packNumbers(
		func(h KeyHash) numbers {
			high, low := packHash(h)
			return numbers{high, low, 0}
		},
		func(n numbers) KeyHash { return unpackHash(n.a, n.b) })
	expiryKeys = packNumbers(
		func(e keyExpiry) numbers {
			high, low := packHash(e.hash)
			return numbers{packMs(e.ms), high, low}
		},
		func(n numbers) keyExpiry { return keyExpiry{unpackMs(n.a), unpackHash(n.b, n.c)} })
	timerKeys = packing[Timer, texts]{textsOrder, // Resume is not part of the key
		func(t Timer) texts {
			text := append(make([]byte, 0, 16), byte(t.Kind))
			text = binary.BigEndian.AppendUint32(text, uint32(t.Team))
			text = binary.BigEndian.AppendUint32(text, uint32(t.Agent))
			return texts{packMs(t.DueMs), string(text), t.Ref}
		}}
	teamTimerKeys = packNumbers(
		func(t teamTimer) numbers { return numbers{uint64(t.team), packMs(t.dueMs), 0} },
		func(n numbers) teamTimer { return teamTimer{TeamHandle(n.a), unpackMs(n.b)} })
	choreKeys = packing[choreKey, texts]{textsOrder, // the rule's Seq is not part of the key
		func(k choreKey) texts {
			text := binary.BigEndian.AppendUint32(make([]byte, 0, 64), uint32(k.team))
			text = binary.BigEndian.AppendUint64(text, uint64(k.contact))
			text = binary.BigEndian.AppendUint32(text, uint32(k.inbox))
			text = appendText(text, k.rule.On)
			text = binary.BigEndian.AppendUint32(text, uint32(k.rule.Schedule))
			text = append(appendText(text, k.rule.Word), byte(k.rule.Waits))
			return texts{pairOf(uint32(k.kind), uint32(k.agent)), string(text), uint64(k.rule.Rule)}
		}}
)
