package connectors

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

var mailContents = map[string]struct{ mail, subject, text string }{
	"encoded": {"Subject: =?ISO-8859-1?Q?R=FCck?=\n =?utf-8?B?Z2FiZQ==?=\nContent-Type: text/plain; charset=iso-8859-1\n" +
		"Content-Transfer-Encoding: Quoted-Printable\n\nGr=FC=\n=DFe", "Rückgabe", "Grüße"},
	"unlabelled": {"Subject: caf\xe9\n\ncafé", "café", "café"},
	"Chinese":    {"Subject: =?gb2312?B?xOO6ww==?=\n\n", "你好", ""},
	"nested and cut off": {"Content-Type: multipart/mixed; boundary=a=b\n\n--a=b\nContent-Disposition: attachment\n\nfile\n--a=b\n" +
		"Content-Type: multipart/alternative; boundary=c\n\n--c\n\n \n--c\nContent-Transfer-Encoding: base64\n\nSGVs\nbG8hIH", "", "Hello!"},
	"HTML": {"Content-Type: text/html\n\n<title>T</title><style>p{}</style><p>a &lt;b&gt;&nbsp;<b>c</b>\nd<br>e<script>f()</script>" +
		"<!-- g --><blockquote><p>old</p></blockquote>", "", "a <b> c d\ne"},
	"reply":            {"\nYes, 2.\r\n\r\nOn 3 May, Ann <a@example.com>\r\nwrote:\r\n\r\n> refund\r\n> policy\r\n", "", "Yes, 2."},
	"close reply":      {"\nOrder 42\nOn 3 May, Ann wrote:\n> refund\n", "", "Order 42"},
	"Outlook reply":    {"\nYes\n\n________________\nFrom: Ann\nSent: Monday\n\nrefund", "", "Yes"},
	"only a quotation": {"\n> help", "", "> help"},
	"only an image":    {"Content-Type: image/png\n\nPNG", "", ""},
}

func TestMailContent(t *testing.T) {
	for name, c := range mailContents {
		if got := MailContent([]byte(c.mail)).Excerpt(); got.Subject != c.subject || got.Text != c.text {
			t.Errorf("%s: got %q", name, got)
		}
	}
}

func TestGenericContent(t *testing.T) {
	g := Generic{Where: GenericPointers{Subject: "/s", Text: "/t", Source: "/u"}}
	events, err := g.ParseEvents(Delivery{Body: []byte(`{"s":"S","t":"<T>","u":"ad"}`)})
	if err != nil || events[0].Content.Excerpt() != (store.Excerpt{Subject: "S", Text: "<T>"}) || events[0].Source.Kind != "ad" {
		t.Errorf("got %+v, %v", events, err)
	}
}

// FuzzMailContent checks that no content gets its message rejected.
func FuzzMailContent(f *testing.F) {
	for _, c := range mailContents {
		f.Add(c.mail)
	}
	f.Fuzz(func(t *testing.T, raw string) {
		var check store.Validator
		MailContent([]byte(raw)).Excerpt().Check(&check)
		HTMLContent(raw, raw).Excerpt().Check(&check)
		if err := check.Err(); err != nil {
			t.Error(err)
		}
	})
}
