package outbound

import (
	"context"
	"fmt"
	"net/mail"
	"net/textproto"
	"strings"
	"testing"
	"time"

	"github.com/emersion/go-sasl"

	"github.com/rondohq/rondo/httpapi/connectors/provider"
)

func TestMailCheckNamesTheCauseAndSendsNothing(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ setting, value, want string }{
		{UserSetting, "rondo", "<nil>"},
		{UserSetting, "stranger", "check username and password"},
		{UserSetting, "", "rejected the sender"},
		{SecuritySetting, ImplicitTLS, "set security=starttls"},
	} {
		f, server := newMailFixture(t, StartTLS, sasl.Plain, map[string]string{c.setting: c.value})
		if got := fmt.Sprint(f.network.CheckNotifier(t.Context(), f.outboundConnector(), "ana@example.com")); !strings.Contains(got, c.want) {
			t.Errorf("%s=%s: got %q, want %q", c.setting, c.value, got, c.want)
		}
		if sent := server.takeMessages(); len(sent) > 0 {
			t.Errorf("%s=%s: the check sent a message", c.setting, c.value)
		}
	}
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if got := greetingFailure(ended, ended.Err(), StartTLS).Detail; !strings.Contains(got, "security=tls") {
		t.Errorf("a silent server: got %q, want advice on security", got)
	}
	helo := &textproto.Error{Code: 554, Msg: "5.7.1 <example.com>: Helo command rejected: Access denied"}
	if got := smtpFailure(helo, provider.SMTPMessage); !got.AffectsConnector() {
		t.Errorf("a rejected host name is blamed on the recipient: %v", got)
	}
}

func TestRejectedPasswordIsRetriedSlowly(t *testing.T) {
	t.Parallel()
	f, server := newMailFixture(t, StartTLS, sasl.Plain, map[string]string{UserSetting: "stranger"})
	f.receiveMessage("c1", "Kim", nil)
	for range 8 {
		f.runAfter(time.Minute)
	}
	server.mu.Lock()
	defer server.mu.Unlock()
	if server.logins != 2 {
		t.Errorf("%d sign-ins in eight minutes, want 2", server.logins)
	}
}

func TestLocalNameIsThePublicHost(t *testing.T) {
	for public, want := range map[string]string{
		"https://rondo.example.com:8443/app": "rondo.example.com",
		"https://192.0.2.1":                  "example.com",
		"https://rondo":                      "example.com",
		"":                                   "example.com",
	} {
		notifier := smtpNotifier{Transport: Transport{PublicURL: func() string { return public }}}
		if got := notifier.chooseLocalName(&mail.Address{Address: "rondo@example.com"}); got != want {
			t.Errorf("%q: got %q, want %q", public, got, want)
		}
	}
}
