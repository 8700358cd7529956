package integrations

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
	"github.com/rondohq/rondo/httpapi/internal/captcha"
	"github.com/rondohq/rondo/httpapi/internal/operator"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

// recentFormsMs is how long a connector reports that a form had a token, or had none.
const recentFormsMs = 7 * store.DayMs

func requiresCaptcha(c store.Connector) bool {
	return isHTMLForm(c) && c.Setting(store.CaptchaSetting) != ""
}

// isPublicRequest reports whether a request to an HTML form needs no signing secret. A connector with both that secret and a
// CAPTCHA accepts either.
func isPublicRequest(c store.Connector, channel connectors.Channel, d connectors.Delivery, secrets connectors.Secrets) bool {
	if !isHTMLForm(c) || len(secrets[connectors.FormSecretName]) == 0 {
		return isHTMLForm(c)
	}
	rejection, isRejected := errors.AsType[*connectors.Rejection](channel.Verify(d, secrets))
	return requiresCaptcha(c) && isRejected && rejection.Reason == connectors.NotSigned
}

// checkCaptcha sets aside and rejects a public form that fails its connector's CAPTCHA.
func (h *Handlers) checkCaptcha(a *rest.API, r *http.Request, c store.Connector, events []connectors.Event) *deliveryRejection {
	if len(events) == 0 || events[0].Form == nil {
		return nil
	}
	form, passes := events[0].Form, true
	var note fsm.CaptchaNote
	if requiresCaptcha(c) {
		passes, note = h.judgeToken(r.Context(), a, c, form)
	}
	note.WithToken = passes && form.CaptchaToken != ""
	note.WithoutToken = passes && form.CaptchaToken == ""
	h.recordCaptcha(a, c, note)
	if passes {
		return nil
	}
	_ = h.commitEvents(a, r, c, []connectors.Event{events[0].SetAside(store.AsideCaptchaFailed)}) // the rejection is counted in any case
	return &deliveryRejection{http.StatusBadRequest, string(connectors.CaptchaFailed),
		"the form had no valid CAPTCHA token, so it was set aside; if it came from a real visitor, check that the page has the widget"}
}

// judgeToken reports whether a form is accepted, and what its token shows about the connector's CAPTCHA.
func (h *Handlers) judgeToken(ctx context.Context, a *rest.API, c store.Connector, form *connectors.FilledForm) (bool, fsm.CaptchaNote) {
	verdict, note := h.askVerifier(ctx, a, c, form.CaptchaToken)
	known := c.CaptchaResults()
	isAdmitted := h.captchas.Admit(string(c.ID), form.CaptchaToken, form.Digest(), verdict)
	isProven := h.captchas.Prove(known.Setup, verdict) || known.HasPassed
	if a.Cluster.View(0).Has(feature.CaptchasKeepLeads) {
		note.Results = store.CaptchaResults{Setup: known.Setup, HasPassed: verdict.IsValid(), HasScore: verdict == captcha.Scored}
		person := ingest.ReadForm(c, form).Details.Person()
		if !isAdmitted && h.captchas.AddFailedSender(known.Setup, cmp.Or(person.Email, person.Phone)) {
			note.Results.FailedSenders = 1
		}
	}
	return isAdmitted || !isProven, note
}

// askVerifier ignores a cancellation of ctx, because a sender who disconnects must not pass for an outage.
func (h *Handlers) askVerifier(ctx context.Context, a *rest.API, c store.Connector, token string) (captcha.Verdict, fsm.CaptchaNote) {
	secret, err := DecryptConnectorSecret(a.Keys, c, store.CaptchaSecret, time.Now().UnixMilli())
	if err != nil {
		return captcha.Unknown, fsm.CaptchaNote{WasAsked: true, Failure: "a node cannot decrypt captcha_secret; run rondo connector key"}
	}
	address := connectors.CaptchaVerifierURL(c.Setting(store.CaptchaSetting))
	verdict, failure := captcha.Verifier{Client: h.Egress.client, URL: address, Secret: secret}.Verify(context.WithoutCancel(ctx), token)
	return verdict, fsm.CaptchaNote{WasAsked: true, Failure: store.SanitizeText(failure, store.MaxAttributeRunes)}
}

// recordCaptcha buffers a note, and flushes it early if it changes the connector's status.
func (h *Handlers) recordCaptcha(a *rest.API, c store.Connector, note fsm.CaptchaNote) {
	v := a.Cluster.View(0)
	if !v.Has(feature.Captchas) {
		return
	}
	h.activity.addCaptchaNote(c.ID, note)
	isFirstToken := note.WithToken && !isRecentForm(v, c.Stats.WithTokenMs)
	changesFailure := note.WasAsked && note.Failure != c.Stats.CaptchaFailure
	changesResults := note.Results.HasPassed && note.Results != c.CaptchaResults()
	if isFirstToken || changesFailure || changesResults {
		h.activity.flushSoon(a)
	}
}

func isRecentForm(v *store.State, atMs int64) bool { return atMs != 0 && v.NowMs-atMs < recentFormsMs }

// A captchaView is the status of a form connector's CAPTCHA.
type captchaView struct {
	// `unchecked`: forms arrive with tokens, but the setting `captcha` is missing. `failing`: the latest form was accepted
	// without a check. `unproven`: every form is accepted until one token has passed with the saved secret. `rejecting`: many
	// senders in a row have failed. `scored`: the tokens are those of reCAPTCHA v3, which stops no bot. Otherwise `required`.
	State  string `json:"state"`
	Detail string `json:"detail"` // A human-readable description, and what to do.
}

func viewCaptcha(v *store.State, c store.Connector) *captchaView {
	if !requiresCaptcha(c) {
		if !isRecentForm(v, c.Stats.WithTokenMs) {
			return nil
		}
		return &captchaView{"unchecked", "forms arrive with CAPTCHA tokens, which are not checked; set captcha and captcha_secret"}
	}
	results := c.CaptchaResults()
	switch failures := operator.DescribeFailedSenders(results); {
	case c.Stats.CaptchaFailure != "":
		return &captchaView{"failing", "forms are accepted without a check, because " + c.Stats.CaptchaFailure}
	case !results.HasPassed && v.Has(feature.CaptchasKeepLeads):
		const detail = "the CAPTCHA is unproven, so every form is accepted until a token passes; submit the form once yourself"
		return &captchaView{"unproven", cmp.Or(failures, detail)}
	case failures != "":
		return &captchaView{"rejecting", failures}
	case results.HasScore && c.Setting(store.CaptchaSetting) != "hcaptcha": // which scores in addition to its challenge
		return &captchaView{"scored", "reCAPTCHA v3 stops no bot, because it only gives a score; use the keys and the widget of reCAPTCHA v2"}
	default:
		return &captchaView{"required", "forms without a valid token are set aside"}
	}
}

// checkCaptchaSetting rejects a CAPTCHA that would not be checked on every form.
func checkCaptchaSetting(v *store.State, c *fsm.PutConnector) error {
	if c.Kind != fsm.FormKind || c.Settings[store.CaptchaSetting] == "" {
		return nil
	}
	detail := "a form tool's webhook has no CAPTCHA token; remove the setting, and turn on the tool's own CAPTCHA"
	if (connectors.Form{Provider: c.Settings[ingest.ProviderSetting]}).IsHTML() {
		if v.Has(feature.Captchas) {
			return nil
		}
		detail = "older nodes would not check it; finish the upgrade first"
	}
	return rest.ValidationProblem(strictjson.BodyError("/settings/"+store.CaptchaSetting, "unexpected", detail))
}

// withCaptchaCheck wraps a write, so that its response warns of a CAPTCHA that cannot be checked or would reject real forms.
func (h *Handlers) withCaptchaCheck(act rest.Action) rest.Action {
	handle := act.Handler
	act.Handler = func(a *rest.API, c *rest.Request) (rest.Response, error) {
		response, err := handle(a, c)
		view, _ := response.Body.(connectorView)
		if err != nil || a.IsDryRun() || view.Settings[store.CaptchaSetting] == "" {
			return response, err
		}
		h.activity.flushAfter(a, 0) // the latest forms count too
		v := a.Cluster.View(0)
		connector, _ := v.Connectors.ByID(view.ID)
		if isRecentForm(v, connector.Stats.WithoutTokenMs) {
			view.Warnings = append(view.Warnings, render.WarningView{Code: "captcha_token_missing", Detail: "recent forms had no CAPTCHA token, " +
				"and such forms are rejected once one token has passed; check that every page with this form has the widget"})
		}
		if len(connector.SecretsAt(connectors.FormSecretName, v.NowMs)) > 0 {
			view.Warnings = append(view.Warnings, render.WarningView{Code: "captcha_replaces_secret", Detail: "forms without the signing secret " +
				"are accepted if they pass the CAPTCHA; to accept only requests with the secret, remove the setting captcha"})
		}
		_, note := h.askVerifier(c.Ctx, a, connector, "")
		if note.Failure != connector.Stats.CaptchaFailure {
			h.activity.proposeNotes(a, []fsm.ConnectorNote{{ID: connector.ID, Captcha: note}})
		}
		connector.Stats.CaptchaFailure = note.Failure
		view.Captcha = viewCaptcha(v, connector)
		if note.Failure != "" {
			view.Warnings = append(view.Warnings, render.WarningView{Code: "captcha_not_checked", Detail: view.Captcha.Detail})
		}
		response.Body = view
		return response, nil
	}
	return act
}

// checkVerifier reports a CAPTCHA that cannot be checked. Only a real form can prove one.
func (h *Handlers) checkVerifier(t ConnectorTest, v *store.State) {
	if !requiresCaptcha(t.Connector) {
		return
	}
	_, note := h.askVerifier(t.Request.Ctx, t.API, t.Connector, "")
	t.Connector.Stats.CaptchaFailure = note.Failure
	t.View.Captcha = viewCaptcha(v, t.Connector)
	if note.Failure != "" || operator.DescribeFailedSenders(t.Connector.CaptchaResults()) != "" {
		t.addProblem("captcha_not_checked", store.CaptchaSetting, "%s", t.View.Captcha.Detail)
	}
}
