package connectors

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

const telegram = "telegram"

// Telegram is the channel for one bot's webhook. Updates do not identify the bot, so each bot
// needs its own connector.
type Telegram struct{ noHandshake }

var telegramToken = SecretSetting{"secret_token", "a token of 1 to 256 letters, digits, _ and -, which you also pass to Telegram's setWebhook as secret_token"}

// Secrets implements Channel.
func (Telegram) Secrets() []SecretSetting { return []SecretSetting{telegramToken} }

// Verify implements Channel. Telegram sends the token instead of a signature.
func (Telegram) Verify(d Delivery, secrets Secrets) error {
	return verifyHeader(d, secrets, telegramToken, "X-Telegram-Bot-Api-Secret-Token", func(secret string) string { return secret })
}

type telegramMessage struct {
	ID                   looseString   `json:"message_id"` // unique in its chat
	From                 telegramParty `json:"from"`
	Chat                 telegramParty `json:"chat"`
	Time                 looseString   `json:"date"`
	Text                 looseString   `json:"text"`
	Caption              looseString   `json:"caption"`
	BusinessConnectionID looseString   `json:"business_connection_id"`
	ByBot                *struct{}     `json:"sender_business_bot"`
	SenderChat           telegramParty `json:"sender_chat"` // an anonymous admin's group, or the channel that a person writes as
	EditTime             looseString   `json:"edit_date"`
	Quoted               struct {
		From       telegramParty `json:"from"`
		SenderChat telegramParty `json:"sender_chat"`
		Topic      *struct{}     `json:"forum_topic_created"` // every message in a topic quotes this one
	} `json:"reply_to_message"`

	Implicit bool `json:"is_from_offline"`      // an away message, a greeting or a scheduled message
	Post     bool `json:"is_automatic_forward"` // a channel's post, copied to its discussion group
}

// A telegramParty is a person or a chat.
type telegramParty struct {
	ID    looseString `json:"id"`
	Bot   bool        `json:"is_bot"`
	First looseString `json:"first_name"`
	Last  looseString `json:"last_name"`

	Title    looseString `json:"title"`
	Username looseString `json:"username"`
}

func (p telegramParty) person() Person {
	return Person{ID: string(p.ID), Name: cmp.Or(strings.TrimSpace(string(p.First+" "+p.Last)), string(p.Title))}
}

// telegramIgnoredUpdates holds the reason for each update that is set aside.
var telegramIgnoredUpdates = map[string]store.SetAsideReason{
	"edited_message": store.AsideEdit, "edited_business_message": store.AsideEdit, "deleted_business_messages": store.AsideEdit,
	"callback_query": store.AsideReaction, "message_reaction": store.AsideReaction, "message_reaction_count": store.AsideNotice,
	"my_chat_member": store.AsideNotice, "chat_member": store.AsideNotice, "business_connection": store.AsideNotice,
}

// telegramServiceMessages lists the frequent messages that no person writes.
var telegramServiceMessages = []string{
	"new_chat_members", "left_chat_member", "new_chat_title", "new_chat_photo", "delete_chat_photo", "group_chat_created",
	"migrate_to_chat_id", "migrate_from_chat_id", "pinned_message", "message_auto_delete_timer_changed", "forum_topic_created",
	"forum_topic_edited", "forum_topic_closed", "forum_topic_reopened", "video_chat_started", "video_chat_ended", "write_access_allowed",
}

// telegramContent lists the kinds of content that a person can send.
var telegramContent = []string{
	"text", "animation", "audio", "document", "live_photo", "paid_media", "photo", "sticker", "story", "video", "video_note", "voice",
	"checklist", "contact", "dice", "game", "poll", "venue", "location", "rich_message", "web_app_data", "successful_payment",
}

// ParseEvents implements Channel. An update has one field besides its id.
func (Telegram) ParseEvents(d Delivery) ([]Event, error) {
	var update map[string]json.RawMessage
	events, err := decodeMessages(d.Body, &update)
	if err != nil {
		return nil, err
	}
	delete(update, "update_id") // restarts after a week of inactivity, so it is not a usable id
	for _, name := range slices.Sorted(maps.Keys(update)) {
		switch {
		case name == "message" || name == "business_message":
			message, err := parseTelegramMessage(update[name], name == "business_message")
			if err != nil {
				return nil, err
			}
			events = append(events, message...)
		case telegramIgnoredUpdates[name] != "":
			events = append(events, parseIgnoredTelegramUpdate(update[name], name))
		default:
			events = append(events, unknownEvent(name))
		}
	}
	return events, nil
}

// parseTelegramMessage parses a message. For a business account, Telegram reports both directions, and
// the chat identifies the customer.
func parseTelegramMessage(raw json.RawMessage, business bool) ([]Event, error) {
	var m telegramMessage
	events, err := decodeMessages(raw, &m)
	if err != nil {
		return nil, err
	}
	var members map[string]json.RawMessage
	_ = json.Unmarshal(raw, &members) // decodeMessages has reported another form
	isPresent := func(name string) bool { return members[name] != nil }
	switch e := m.toEvent(business); {
	case m.Post:
		return append(events, ignoredEvent(store.AsideNotice)), nil
	case slices.ContainsFunc(telegramContent, isPresent):
		return append(events, e), nil
	case e.Kind != Message || slices.ContainsFunc(telegramServiceMessages, isPresent):
		return append(events, ignoredEvent(store.AsideNotice)), nil
	default:
		return append(events, e.SetAside(store.AsideUnknownType)), nil
	}
}

func (m telegramMessage) toEvent(business bool) Event {
	sender := cmp.Or(m.SenderChat, m.From) // beside sender_chat, from is a placeholder bot
	e := Event{
		Kind: Message, ID: string(m.ID), At: parseTimestamp(m.Time), Customer: sender.person(), Username: string(sender.Username),
		Location: Location{Channel: telegram, Account: string(m.BusinessConnectionID), Conversation: Conversation{ID: string(m.Chat.ID)}},
		Content:  TextContent("", string(cmp.Or(m.Text, m.Caption))),
	}
	e.IsGroup = !business && strings.HasPrefix(e.Conversation.ID, "-")
	if e.IsGroup && m.Quoted.Topic == nil {
		e.Quoted = cmp.Or(m.Quoted.SenderChat, m.Quoted.From).person()
	}
	switch {
	case business && m.From.ID != m.Chat.ID:
		e.Kind, e.Customer, e.Agent = AgentReply, m.Chat.person(), m.From.person()
		e.Automatic = m.From.Bot || m.ByBot != nil || m.Implicit
	case sender.Bot:
		e.Automatic, e.Reason = true, store.AsideBot
	}
	return e
}

// parseIgnoredTelegramUpdate returns an edit, a reaction or a button press with its sender, as far as the update names one.
func parseIgnoredTelegramUpdate(raw json.RawMessage, name string) Event {
	var update struct {
		telegramMessage
		QueryID looseString   `json:"id"`
		User    telegramParty `json:"user"`
	}
	reason := telegramIgnoredUpdates[name]
	if json.Unmarshal(raw, &update) != nil || !reason.IsListed() {
		return ignoredEvent(reason)
	}
	update.From = cmp.Or(update.From, update.User)
	e := update.toEvent(name == "edited_business_message")
	if e.Kind != Message || e.Automatic {
		return ignoredEvent(reason)
	}
	e.ID = strings.Join([]string{name, e.ID, string(update.QueryID), e.Customer.ID, string(update.Time), string(update.EditTime)}, " ")
	return e.SetAside(reason)
}
