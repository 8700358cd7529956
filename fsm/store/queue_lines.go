package store

import (
	"cmp"
	"hash/crc32"
	"iter"
	"slices"
	"strconv"
	"strings"
)

// A QueueLine groups a team's queued conversations that the same agents can take: those with the same
// inbox and requirements. Serving the queue needs to examine only the head of each line.
type QueueLine struct {
	Inbox      InboxHandle
	replyInbox InboxHandle // the inbox that replies are routed to, if any
	requires   string      // canonical form of the requirement, the policy override and the agents already offered it
}

// QueueLine returns the line of its team's queue that c waits in.
func (c *Conversation) QueueLine() QueueLine {
	requires := c.EffectiveRequirement().canonicalText() + c.PolicyOverride().canonicalText() + encodeOfferedAgents(c.OfferedTo)
	if c.QueuesByFormInbox {
		requires += ";forms=" + strconv.FormatUint(uint64(c.FormInboxes), 10)
	}
	if c.NeedsAccount() {
		requires += c.ticketLine()
	}
	if c.IsPutBackInPlace {
		requires += ";from=" + strconv.FormatUint(uint64(c.TakenFrom), 10)
	}
	return QueueLine{c.Inbox, c.RepliesTo.Inbox, requires}
}

// A QueueLineKey is a position in a line.
type QueueLineKey struct {
	QueueLine
	QueueKey
}

// lineKey returns the position of c in its line, or false if c is nil or not queued.
func (c *Conversation) lineKey() (QueueLineKey, bool) {
	if c == nil || c.Assignment.State != StateWaiting {
		return QueueLineKey{}, false
	}
	return QueueLineKey{c.QueueLine(), c.QueueKey()}, true
}

// QueueLineHeads yields the first conversation of each of a team's lines in index, in the order of the
// lines. It costs one lookup per line.
func QueueLineHeads(index Index[QueueLineKey, Conversation], team TeamHandle) iter.Seq[QueueLineKey] {
	return func(yield func(QueueLineKey) bool) {
		for from := (QueueLineKey{QueueKey: QueueKey{Team: team}}); ; {
			head, ok := index.Next(from)
			if !ok || head.Team != team || !yield(head) {
				return
			}
			from.QueueLine = QueueLine{head.Inbox, head.replyInbox, head.requires + "\x00"}
		}
	}
}

// A QueueLineHead is the first conversation of a line. It says enough about the line to rule out most
// agents who cannot take it, without reading the row.
type QueueLineHead struct {
	QueueKey
	LineSummary
}

// A LineSummary is what the index of heads stores about a line.
type LineSummary struct {
	Kind  QueueLineKind
	needs [4]abilityHash // the first ones of the requirement; 0: no more
	mask  AbilityMask

	baseLanguage, namedLanguage abilityHash // if the first need is a language
	regionGroup                 abilityHash // if the next need is a region
}

// A QueueLineKind is what lines have in common that differ only in their requirements and offers.
type QueueLineKind struct {
	inbox, replyInbox InboxHandle
	override          PolicyOverride
}

// SampleConversation returns a conversation of this kind in a team that requires nothing. An agent who cannot
// take it cannot take any other of the kind.
func (k QueueLineKind) SampleConversation(team TeamHandle) *Conversation {
	return &Conversation{Inbox: k.inbox, RepliesTo: ReplyDestination{Inbox: k.replyInbox}, Assignment: Assignment{Team: team}, Constraints: &RuleConstraints{Override: k.override}}
}

// An abilityHash is the hash of a language, region or skill, with a level in the low bits.
type abilityHash uint32

const abilityLevelBits = 4

func hashAbility(name string, level uint8) abilityHash {
	return abilityHash(crc32.ChecksumIEEE([]byte(name)))<<abilityLevelBits | abilityHash(level)
}

func (c *Conversation) lineSummary() LineSummary {
	summary, n := LineSummary{Kind: QueueLineKind{c.Inbox, c.RepliesTo.Inbox, c.PolicyOverride()}}, 0
	summary.mask = c.EffectiveRequirement().Mask()
	for _, need := range c.EffectiveRequirement().Parts() {
		if need.Name == "language" {
			summary.baseLanguage, summary.namedLanguage = hashBaseLanguage(need.Value), hashNamedLanguage(need.Value)
		}
		if need.Name == "region" {
			summary.regionGroup = hashRegionGroup(need.Value)
		}
		if need.Name != "not" && n < len(summary.needs) {
			name, digits, _ := strings.Cut(need.Value, ">=")
			level, _ := strconv.ParseUint(cmp.Or(digits, "1"), 10, 8)
			summary.needs[n] = hashAbility(name, uint8(level))
			n++
		}
	}
	return summary
}

// An AbilitySet holds an agent's languages, regions and skills, as sorted hashes.
type AbilitySet []abilityHash

// abilitySetOf returns the abilities of an agent, with the other spellings of their languages and regions.
func abilitySetOf(agent *Agent) AbilitySet {
	var list AbilitySet
	for _, language := range agent.Languages {
		list = append(list, hashBaseLanguage(language), hashNamedLanguage(language))
	}
	for _, region := range agent.Regions {
		list = append(list, hashRegionGroup(region))
	}
	for _, names := range [...][]string{agent.Languages, agent.Regions, agent.Skills} {
		for _, name := range names {
			list = append(list, hashAbility(name, 1))
		}
	}
	for _, has := range agent.SkillLevels {
		list = append(list, hashAbility(has.Skill, has.Level))
	}
	slices.Sort(list)
	return list
}

// mayMeetRequirement reports whether the agent may meet the requirement of a line. Invariant: it is true if
// they do. It is seldom true otherwise.
func (a AbilitySet) mayMeetRequirement(head *QueueLineHead) bool {
	needs := head.needs
	if _, hasRegion := slices.BinarySearch(a, head.regionGroup); hasRegion && head.regionGroup != 0 {
		needs[min(head.baseLanguage, 1)] = 0 // the region follows the language, if there is one
	}
	_, hasBase := slices.BinarySearch(a, head.baseLanguage)
	_, hasName := slices.BinarySearch(a, head.namedLanguage)
	if hasBase || hasName {
		needs[0] = 0
	}
	for _, need := range needs {
		if need == 0 {
			continue
		}
		if at, _ := slices.BinarySearch(a, need); at == len(a) || a[at]>>abilityLevelBits != need>>abilityLevelBits {
			return false
		}
	}
	return true
}

// reindexLines updates Lines and heads after old was replaced by row.
func (w queueIndexes) reindexLines(old, row *Conversation) {
	before, had := old.lineKey()
	after, has := row.lineKey()
	if before == after {
		return
	}
	if had {
		w.Lines.Remove(before)
		w.Declined.Remove(before)
		if head, _ := w.heads.Next(QueueLineHead{QueueKey: before.QueueKey}); head.QueueKey == before.QueueKey {
			w.heads.Remove(head)
			if next, ok := w.nextInLine(before); ok {
				w.heads.Add(QueueLineHead{next, head.LineSummary})
			}
		}
	}
	if has {
		if first, ok := w.nextInLine(QueueLineKey{after.QueueLine, QueueKey{Team: after.Team}}); !ok || after.Precedes(first) {
			w.heads.Remove(QueueLineHead{QueueKey: first})
			w.heads.Add(QueueLineHead{after.QueueKey, row.lineSummary()})
		}
		if w.Lines.Add(after); len(row.OfferedTo) > 0 {
			w.Declined.Add(after)
		}
	}
}

// nextInLine returns the first position of a line that is at or after from.
func (w queueIndexes) nextInLine(from QueueLineKey) (QueueKey, bool) {
	next, ok := w.Lines.Next(from)
	if !ok || next.Team != from.Team || next.QueueLine != from.QueueLine {
		return QueueKey{}, false
	}
	return next.QueueKey, true
}

// EachLineHead calls do with the head of each of a team's lines in queue order, as if the conversation
// without were not queued, until do returns false.
func (t Conversations) EachLineHead(team TeamHandle, without ConversationHandle, do func(QueueLineHead) bool) {
	var successor QueueLineHead // of without, until its position is reached
	more := true
	t.heads.Each(QueueLineHead{QueueKey: QueueKey{Team: team}}, func(head QueueLineHead) bool {
		if head.Team != team {
			return false
		}
		if successor.Handle != 0 && successor.Precedes(head.QueueKey) {
			more, successor = do(successor), QueueLineHead{}
		}
		if head.Handle != without {
			more = more && do(head)
			return more
		}
		at, _ := t.Find(without).lineKey()
		at.Handle++
		successor.QueueKey, _ = t.nextInLine(at)
		successor.LineSummary = head.LineSummary
		return true
	})
	if more && successor.Handle != 0 {
		do(successor)
	}
}
