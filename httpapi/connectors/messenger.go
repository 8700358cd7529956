package connectors

import (
	"encoding/json"
	"maps"
	"slices"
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

// messengerIgnoredEvents lists the events to ignore.
var messengerIgnoredEvents = []string{"delivery", "read", "reaction", "message_edit"}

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
	for _, item := range entry.Messaging {
		e := Event{Kind: Message, Location: Location{Channel: channel, Account: string(entry.ID)}, At: parseTimestamp(item.Time)}
		switch {
		case item.Message != nil && item.Message.Deleted:
			continue
		case item.Message != nil:
			e.ID = string(item.Message.ID)
			e.Content, e.Source = TextContent("", string(item.Message.Text)), messengerSource(item.Message.Referral)
		case item.Postback != nil && item.Postback.ID == "":
			continue // older pages repeat the button press without an id
		case item.Postback != nil:
			e.ID = string(item.Postback.ID)
			e.Content, e.Source = TextContent("", string(item.Postback.Title)), messengerSource(item.Postback.Referral)
		default:
			events = append(events, item.unknownEvents()...)
			continue
		}
		// The page is either the sender or the recipient; in an echo it can be either.
		customer := item.Sender.ID
		if customer == entry.ID {
			customer = item.Recipient.ID
		}
		if item.Sender.ID == entry.ID || item.Message != nil && item.Message.Echo {
			e.Kind = AgentReply
		}
		e.Customer.ID = string(customer)
		events = append(events, e)
	}
	return events
}

// unknownEvents returns an Unknown event, or nothing for an ignored event.
func (item messengerItem) unknownEvents() []Event {
	for _, name := range item.others {
		if slices.Contains(messengerIgnoredEvents, name) {
			return nil
		}
	}
	if len(item.others) == 0 {
		return []Event{unknownEvent("")}
	}
	return []Event{unknownEvent(item.others[0])}
}

// messengerSource names an ad as WhatsApp does, so that one rule covers both. A link's source is its ref parameter.
func messengerSource(referral looseObject) Source {
	if ad := referral.text("ad_id"); ad != "" {
		return Source{Kind: "ad", Ad: ad}
	}
	return Source{Kind: referral.text("ref"), LandingPage: referral.text("referer_uri")}
}
