package connectors

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// A messengerItem is one event in a Messenger or Instagram chat.
type messengerItem struct {
	Sender    messengerParty `json:"sender"`
	Recipient messengerParty `json:"recipient"`
	Time      looseString    `json:"timestamp"`
	Message   *struct {
		ID       looseString `json:"mid"`
		Echo     bool        `json:"is_echo"` // sent by the page
		Deleted  bool        `json:"is_deleted"`
		Text     looseString `json:"text"`
		Referral looseObject `json:"referral"`
	} `json:"message"`
	Postback *struct { // the customer pressed a button
		ID       looseString `json:"mid"`
		Title    looseString `json:"title"`
		Referral looseObject `json:"referral"`
	} `json:"postback"`

	others []string // names of the remaining fields
}

type messengerParty struct {
	ID looseString `json:"id"`
}

// messengerIgnoredEvents holds the reason for each event that is set aside.
var messengerIgnoredEvents = map[string]store.SetAsideReason{
	"delivery": store.AsideReceipt, "read": store.AsideReceipt, "reaction": store.AsideReaction, "message_edit": store.AsideEdit,
}

// UnmarshalJSON implements json.Unmarshaler.
func (item *messengerItem) UnmarshalJSON(raw []byte) error {
	type plain messengerItem
	if err := json.Unmarshal(raw, (*plain)(item)); err != nil {
		return err
	}
	var all map[string]json.RawMessage
	if err := json.Unmarshal(raw, &all); err != nil {
		return err
	}
	for _, known := range []string{"sender", "recipient", "timestamp", "message", "postback"} {
		delete(all, known)
	}
	item.others = slices.Sorted(maps.Keys(all))
	return nil
}

func (entry metaEntry) messengerEvents(channel string) (events []Event) {
	at := Location{Channel: channel, Account: string(entry.ID)}
	for _, item := range entry.Messaging {
		events = append(events, item.toEvent(at))
	}
	for _, item := range entry.Standby {
		if e := item.toEvent(at); e.Kind == Message {
			events = append(events, e.SetAside(store.AsideOtherApp))
		} else {
			events = append(events, ignoredEvent(store.AsideOtherApp))
		}
	}
	for _, change := range entry.Changes {
		author := Person{ID: change.Value.From.text("id"), Name: cmp.Or(change.Value.From.text("name"), change.Value.From.text("username"))}
		id := cmp.Or(change.Value.CommentID, change.Value.ID)
		if author.ID == "" || author.ID == at.Account || id == "" {
			events = append(events, ignoredEvent(store.AsideNotice))
			continue
		}
		events = append(events, Event{ID: string(id), Customer: author, Location: at}.SetAside(store.AsideComment))
	}
	return events
}

func (item messengerItem) toEvent(at Location) Event {
	e := Event{Kind: Message, Location: at, At: parseTimestamp(item.Time), Customer: Person{ID: string(item.Sender.ID)}}
	// The page is either the sender or the recipient; in an echo it can be either.
	if e.Customer.ID == at.Account {
		e.Kind, e.Customer.ID = AgentReply, string(item.Recipient.ID)
	}
	if item.Message != nil && item.Message.Echo {
		e.Kind = AgentReply
	}
	switch {
	case item.Message != nil && item.Message.Deleted:
		return item.ignoredEvent(e, store.AsideEdit)
	case item.Message != nil:
		e.ID = string(item.Message.ID)
		e.Content, e.Source = TextContent("", string(item.Message.Text)), messengerSource(item.Message.Referral)
	case item.Postback != nil && item.Postback.ID == "":
		return ignoredEvent(store.AsideNotice) // older pages repeat the button press without an id
	case item.Postback != nil:
		e.ID = string(item.Postback.ID)
		e.Content, e.Source = TextContent("", string(item.Postback.Title)), messengerSource(item.Postback.Referral)
	default:
		for _, name := range item.others {
			if reason := messengerIgnoredEvents[name]; reason != "" {
				return item.ignoredEvent(e, reason)
			}
		}
		return unknownEvent(append(item.others, "")[0])
	}
	return e
}

// ignoredEvent sets e aside. Such an item has no id of its own, so its sender and time identify it.
func (item messengerItem) ignoredEvent(e Event, reason store.SetAsideReason) Event {
	if e.Kind != Message || !reason.IsListed() {
		return ignoredEvent(reason)
	}
	e.ID = e.Customer.ID + " " + string(item.Time)
	return e.SetAside(reason)
}

// messengerSource names an ad as WhatsApp does, so that one rule covers both. A link's source is its ref parameter.
func messengerSource(referral looseObject) Source {
	if ad := referral.text("ad_id"); ad != "" {
		return Source{Kind: "ad", Ad: ad}
	}
	return Source{Kind: referral.text("ref"), LandingPage: referral.text("referer_uri")}
}
