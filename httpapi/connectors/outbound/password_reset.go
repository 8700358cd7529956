package outbound

import (
	"context"
	"fmt"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
)

type resetTexts struct{ link, ignore, doneSubject, done string }

func resetTextsFor(c store.Connector) resetTexts {
	if c.Setting(LanguageSetting) == "de" {
		return resetTexts{
			link:        "Legen Sie über diesen Link ein neues Passwort für %s fest. Der Link gilt eine Stunde und funktioniert einmal.",
			ignore:      "Wenn Sie den Link nicht angefordert haben, können Sie diese E-Mail ignorieren. Ihr Passwort bleibt unverändert.",
			doneSubject: "Ihr Rondo-Passwort wurde zurückgesetzt",
			done:        "Das Passwort für %s wurde zurückgesetzt. Wenn Sie das nicht waren, wenden Sie sich sofort an einen Admin.",
		}
	}
	return resetTexts{
		link:        "Open this link to set a new password for %s. The link works once, for one hour.",
		ignore:      "If you did not ask for this link, you can ignore this email. Your password has not changed.",
		doneSubject: "Your Rondo password was reset",
		done:        "The password for %s was reset. If you did not do this, tell an admin at once.",
	}
}

// SendResetLink sends an agent the link that was requested on the sign-in page.
func (n Transport) SendResetLink(ctx context.Context, c store.Connector, to store.Agent, link string) *provider.Failure {
	texts := resetTextsFor(c)
	lines := []digestLine{{text: fmt.Sprintf(texts.link, to.ID), link: link}, {text: texts.ignore}}
	return sendDigest(ctx, n.newNotifier(c, time.Now), to, digest{subject: directTextsFor(c).reset, lines: lines})
}

// SendResetConfirmation tells an agent that their reset link was used.
func (n Transport) SendResetConfirmation(ctx context.Context, c store.Connector, to store.Agent) *provider.Failure {
	texts := resetTextsFor(c)
	lines := []digestLine{{text: fmt.Sprintf(texts.done, to.ID)}}
	return sendDigest(ctx, n.newNotifier(c, time.Now), to, digest{subject: texts.doneSubject, lines: lines})
}
