package connectors

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"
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

	Implicit bool `json:"is_from_offline"`      // an away message, a greeting or a scheduled message
	Post     bool `json:"is_automatic_forward"` // a channel's post, copied to its discussion group
}

// A telegramParty is a person or a chat.
type telegramParty struct {
	ID    looseString `json:"id"`
	Bot   bool        `json:"is_bot"`
	First looseString `json:"first_name"`
	Last  looseString `json:"last_name"`
}

func (p telegramParty) person() Person {
	return Person{ID: string(p.ID), Name: strings.TrimSpace(string(p.First + " " + p.Last))}
}

// telegramIgnoredUpdates lists the updates to ignore.
var telegramIgnoredUpdates = []string{
	"edited_message", "edited_business_message", "deleted_business_messages", "callback_query", "message_reaction",
	"message_reaction_count", "my_chat_member", "chat_member", "business_connection",
}

// telegramContent lists the kinds of content that a person can send. Other messages are service
// messages, such as a member joining or a title change.
var telegramContent = []string{
	"text", "animation", "audio", "document", "live_photo", "paid_media", "photo", "sticker", "story", "video", "video_note", "voice",
	"checklist", "contact", "dice", "game", "poll", "venue", "location", "rich_message",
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
		case !slices.Contains(telegramIgnoredUpdates, name):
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
	if m.Post || json.Unmarshal(raw, &members) != nil || !slices.ContainsFunc(telegramContent, func(name string) bool { return members[name] != nil }) {
		return events, nil
	}
	e := Event{
		Kind: Message, ID: string(m.ID), At: parseTimestamp(m.Time), Automatic: m.From.Bot, Customer: m.From.person(),
		Location: Location{Channel: telegram, Account: string(m.BusinessConnectionID), Conversation: Conversation{ID: string(m.Chat.ID)}},
		Content:  TextContent("", string(cmp.Or(m.Text, m.Caption))),
	}
	if business && m.From.ID != m.Chat.ID {
		e.Kind, e.Customer, e.Agent = AgentReply, m.Chat.person(), m.From.person()
		e.Automatic = m.From.Bot || m.ByBot != nil || m.Implicit
	}
	return append(events, e), nil
}
