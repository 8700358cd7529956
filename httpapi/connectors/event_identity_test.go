package connectors

import (
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/input/address"
)

func TestKeysAreDistinct(t *testing.T) {
	base := Event{Kind: Message, ID: "12", Location: Location{Channel: "telegram", Account: "1", Conversation: Conversation{ID: "41"}}}
	others := map[string]Event{"another chat": base, "another account": base, "another message": base, "parts that are cut elsewhere": base}
	for name, change := range map[string]func(*Event){
		"another chat":                 func(e *Event) { e.Conversation.ID = "42" },
		"another account":              func(e *Event) { e.Account = "2" },
		"another message":              func(e *Event) { e.ID = "13" },
		"parts that are cut elsewhere": func(e *Event) { e.Conversation.ID, e.ID = "411", "2" },
	} {
		e := others[name]
		change(&e)
		if e.DeduplicationKey("bot") == base.DeduplicationKey("bot") {
			t.Errorf("%s has the same key", name)
		}
	}
	if base.DeduplicationKey("bot") == base.DeduplicationKey("bot2") {
		t.Error("two bots have the same key")
	}
}

// TestCustomerAddresses also normalizes each address as the cluster does, and checks that it stays distinct.
func TestCustomerAddresses(t *testing.T) {
	for _, c := range []struct {
		event Event
		want  []string
	}{
		{Event{Location: Location{Channel: whatsApp}, Customer: Person{ID: "DE.5", Phone: "+4915123456789"}}, []string{"+4915123456789", "DE.5"}},
		{Event{Location: Location{Channel: whatsApp}, Customer: Person{ID: "DE.5"}}, []string{"DE.5"}},
		{Event{Location: Location{Channel: telegram}, Customer: Person{ID: "4915123456789"}}, []string{"telegram:4915123456789"}},
		{Event{Location: Location{Channel: "messenger", Account: "300"}, Customer: Person{ID: "4915123456789"}}, []string{"desk:300:4915123456789"}},
		{Event{Location: Location{Channel: "generic"}, Customer: Person{ID: "7"}}, []string{"desk:7"}},
		{Event{Location: Location{Channel: "chatwoot", Account: "3"}, Customer: Person{ID: "41", Email: "ann@example.com"}}, []string{"ann@example.com", "desk:3:41"}},
		{Event{Location: Location{Channel: "sms"}, Customer: Person{Phone: "DHL"}}, []string{"DHL"}},
		{Event{Location: Location{Channel: "sms"}, Customer: Person{Phone: "a\x00b"}}, nil},
	} {
		got := c.event.Addresses("desk")
		if !slices.Equal(got, c.want) {
			t.Errorf("%+v is known by %q, not %q", c.event.Customer, got, c.want)
		}
		for _, own := range got {
			if form := address.NormalizerForChannel(c.event.Channel, "DE").Normalize(own); form != own {
				t.Errorf("%q is read as %q", own, form)
			}
		}
	}
	long := Event{Location: Location{Channel: "generic"}, Customer: Person{ID: strings.Repeat("x", 500)}}.Addresses("desk")
	if len(long) != 1 || !isValidAddress(long[0]) || len(long[0]) > 40 {
		t.Errorf("a long id becomes %q", long)
	}
}
