package fsm

import (
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// A bot can hang while its status stays available. A customer whom the inbox's bot has not answered is therefore handed off at the
// alert time of their wait. Each has their own time, although one alert covers everyone who waits.
//
// A bot that reports no messages looks just as silent, so only the waits count that become due after its first one.
//
// Invariant: the timer of a store.WaitClock is not later than its next handoff.

func (a InboxAssignment) keepsUnanswered() bool {
	return a.HandOffUnanswered != nil && !*a.HandOffUnanswered
}

// noteBotMessage records that a bot reports its messages. A bot may well mark its answers as automatic, so those of c's own
// bot count too. An automatic message without an actor can be the channel's greeting.
func (tx *Tx) noteBotMessage(rec *store.Record, c *store.Conversation) {
	if rec.Event != store.MessageSent {
		return
	}
	author, _ := replyAuthor(tx.State, rec.Actor, c)
	bot, _ := tx.Agents.Get(author)
	mayBeGreeting := rec.Automatic && rec.Actor != agentPrincipal+string(bot.ID)
	if bot.Kind != store.Bot || mayBeGreeting || !tx.Has(feature.SilentBotsHandOff) {
		return
	}
	if rec.Automatic && !rec.Late && c.CurrentAssignee() == bot.Handle {
		c.Messages.RecordBotOutbound(tx.NowMs)
	}
	if bot.FirstMessageMs != 0 {
		return
	}
	bot.FirstMessageMs = tx.NowMs
	tx.Agents.Put(bot)
	for inbox := range tx.Inboxes.AscendByID("") {
		if inbox.Rules.Bot == bot.Handle {
			tx.waitChanges.inboxes = append(tx.waitChanges.inboxes, inbox.Handle)
		}
	}
}

// findNextSilentHandoff returns the conversation that is handed off next if its bot stays silent, and when. dueMs is 0 if there is none.
func findNextSilentHandoff(s *store.State, clock *store.WaitClock) (_ store.ConversationHandle, dueMs int64) {
	inbox, _ := s.Inboxes.Get(clock.Inbox)
	bot, _ := s.Agents.Get(inbox.Rules.Bot)
	if bot.FirstMessageMs == 0 || inbox.Rules.SilentBotKeeps {
		return 0, 0
	}
	class := store.WaitClass{TeamInbox: clock.TeamInbox, Reason: store.WaitBot}
	terms, _ := s.TermsOfWait(class)
	if !terms.Notifies {
		return 0, 0
	}
	skipped := 0
	for handle, sinceMs := range s.Conversations.Waits.WithBots(clock.TeamInbox, bot.FirstMessageMs-terms.AlertAfterMs) {
		c := s.Conversations.Find(handle)
		dueMs = s.AlertDeadline(clock, store.Wait{WaitClass: class, SinceMs: sinceMs}, terms)
		isExempt := dueMs <= s.NowMs && isTicket(s, c) // until then, its link can still be deleted
		if c.Assignment.Assignee == bot.Handle && !isExempt {
			return handle, dueMs
		}
		skipped++
		if skipped == StepsPerEntry {
			break
		}
	}
	return 0, 0
}

// handOffFromSilentBot hands off one conversation, if that is due. The timer fires again for the next.
func (tx *Tx) handOffFromSilentBot(at store.TeamInbox) {
	clock := tx.WaitClockOf(at)
	if handle, dueMs := findNextSilentHandoff(tx.State, &clock); dueMs != 0 && dueMs <= tx.NowMs {
		c, _ := tx.Conversations.Get(handle)
		tx.addNote(store.BotSilent)
		tx.handOffFromBot(&c, store.ConversationHandedOff)
	}
}
