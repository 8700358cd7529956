package connectors

import (
	"strings"
	"testing"
)

// TestLongMailHeadersParseQuickly parses 4 MiB of continuation lines. That would take hours if the field
// were copied again for each line.
func TestLongMailHeadersParseQuickly(t *testing.T) {
	head, body := parseMailHeader([]byte("X-Long: a\n" + strings.Repeat(" b\n", 4<<20/3) + "From: ann@example.com\n\nrest"))
	if got := len(head.first("X-Long")); got > maxFieldBytes || got < maxFieldBytes-2 {
		t.Errorf("%d bytes of a long field are kept", got)
	}
	if head.first("From") != "ann@example.com" || string(body) != "rest" {
		t.Errorf("what follows is lost: %q, %q", head.first("From"), body)
	}
}

func TestMailAuthorClassification(t *testing.T) {
	for name, c := range map[string]struct{ head, want string }{
		"a help desk, which wants answers at another address": {
			"From: support@acme.example\nReply-To: t77@desk.example\nTo: ann@example.com",
			"answer email /support@acme.example +SUM from ann@example.com by support@acme.example",
		},
		"a reply that the mail server copied to an alias": {
			"Delivered-To: rondo-copy@localhost\nX-Original-To: rondo-copy@localhost\nFrom: support@acme.example\nTo: ann@example.com",
			"answer email /support@acme.example +SUM from ann@example.com by support@acme.example",
		},
		"a form on the company's site": {
			"From: support@acme.example\nReply-To: ann@example.com\nTo: support@acme.example",
			"message email /support@acme.example +SUM from ann@example.com",
		},
		"nobody but the company": {"From: support@acme.example\nTo: support@acme.example", "unknown answer without a conversation"},
		"an ordinary mail that says so": {
			"From: ann@example.com\nTo: support@acme.example\nAuto-Submitted: no",
			"message email /support@acme.example +SUM from ann@example.com",
		},
		"a program": {
			"From: ann@example.com\nTo: support@acme.example\nAuto-Submitted: auto-generated; x=y",
			"message automatic email /support@acme.example +SUM from ann@example.com",
		},
		"a form that marks its mail as generated": {
			"From: support@acme.example\nReply-To: ann@example.com\nTo: support@acme.example\nAuto-Submitted: auto-generated\nPrecedence: bulk",
			"message email /support@acme.example +SUM from ann@example.com",
		},
		"an auto-reply from an own address": {
			"From: support@acme.example\nReply-To: ann@example.com\nTo: support@acme.example\nAuto-Submitted: Auto-Replied(vacation)",
			"message automatic email /support@acme.example +SUM from ann@example.com",
		},
		"a notification through the company's list": {
			"From: support@acme.example\nX-Original-Sender: ann@example.com\nTo: support@acme.example\nAuto-Submitted: auto-generated",
			"message automatic email /support@acme.example +SUM from ann@example.com",
		},
		"an encoded name in quotation marks": {
			"From: \"=?iso-8859-2?Q?Zo=EB?= =?utf-8?B?IEFubg==?=\" <ann@example.com>\nTo: support@acme.example",
			"message email /support@acme.example +SUM from 'Zoë Ann' ann@example.com",
		},
		"an unknown character set": {
			"From: =?x-nobody?Q?Ann?= <ann@example.com>\nTo: support@acme.example",
			"message email /support@acme.example +SUM from 'Ann' ann@example.com",
		},
	} {
		t.Run(name, func(t *testing.T) { wantEvents(t, channels["email"], c.head+"\n\nSECRET TEXT", c.want) })
	}
}

// TestReusedMessageIDs covers senders that give every email the same id. Deduplication must not drop them.
func TestReusedMessageIDs(t *testing.T) {
	ids := map[string]bool{}
	for _, text := range []string{"one", "two", "one"} {
		events, err := Email{}.ParseEvents(Delivery{Body: []byte("From: ann@example.com\nMessage-ID: <same@example.com>\n\n" + text)})
		if err != nil || len(events) != 1 {
			t.Fatal(events, err)
		}
		ids[events[0].ID] = true
	}
	if len(ids) != 2 {
		t.Errorf("two mails and a repeated one have the ids %v", ids)
	}
}

func TestBouncesAreRecognised(t *testing.T) {
	for field, want := range map[string]bool{
		"From: postmaster@example.com":                         true,
		"From: Mail Administrator <Postmaster@example.com>":    true,
		"From: MAILER-DAEMON":                                  true,
		"From: MAILER-DAEMON (Mail Delivery System)":           true,
		"From: Mail Delivery Subsystem <>":                     true,
		"Return-Path: <MAILER-DAEMON>":                         true,
		"Return-Path: < >":                                     true,
		"Precedence: auto_reply":                               true,
		"From: Postmaster General <ann@example.com>":           false,
		"From: ann.postmaster@example.com":                     false,
		"From: ann@postmaster.example":                         false,
		"Return-Path: <bounces+ann=example.com@relay.example>": false,
	} {
		if head, _ := parseMailHeader([]byte(field)); head.isAutoResponse() != want {
			t.Errorf("%s: response = %v", field, !want)
		}
	}
}

func TestSubaddressIsTheSourceOfACopy(t *testing.T) {
	const raw = "Delivered-To: rondo-copy@localhost\nFrom: kim@example.com\nTo: Support+billing@acme.example\n\nHello\n"
	events, err := Email{OwnAddresses: []string{"support@acme.example"}}.ParseEvents(Delivery{Body: []byte(raw)})
	if err != nil || !strings.EqualFold(events[0].Inbox, "support+billing@acme.example") {
		t.Errorf("%+v, %v", events, err)
	}
}
