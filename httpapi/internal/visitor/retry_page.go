package visitor

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"html"
	"io"
	"net/http"
	"regexp"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm/input/customertext"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/connectors/setupguide"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// The retry page holds a failed form in hidden inputs, and sends it again with the script of the printed form.
//
// Invariant: the page's inputs give the same digest as the request, so a retry of a stored form is a duplicate.

// Limits of a form's request.
const (
	MaxTextBytes   = 256 << 10 // a body without its files
	MaxUploadBytes = 25 << 20  // a multipart body with its files

	readTimeout = 10 * time.Second // for the body of a form that has already failed
)

var (
	titleText   = visitorText{"Your form", "Ihr Formular"}
	buttonText  = visitorText{"Send again", "Erneut senden"}
	sendingText = visitorText{setupguide.SendingText, "Ihr Formular wird gesendet. Bitte lassen Sie diese Seite geöffnet."}
	failedText  = visitorText{
		setupguide.FailedText,
		"Ihr Formular konnte nicht gesendet werden. Ihre Angaben sind noch da. Bitte versuchen Sie es später erneut.",
	}
	headingText = visitorText{"Your form has not arrived yet", "Ihr Formular ist noch nicht angekommen"}
)

// Without JavaScript the time of the first attempt is unknown, so the button gives a day.
const retryPage = `<!doctype html><html lang="%s"><meta name="viewport" content="width=device-width"><title>%s</title>
<style>
main { font: 1.125rem/1.5 system-ui; max-width: 32rem; margin: 10vh auto; padding: 1rem; overflow-wrap: anywhere }
form { display: flex; flex-direction: column; align-items: start }
h1 { font-size: 1.5rem; order: -3 } [role=status] { order: -2 }
dt { font-weight: bold } dd { margin: 0 0 1rem; white-space: pre-wrap }
button { font: inherit; padding: .5rem 1rem; order: -1 } button:disabled { display: none }
</style>
<main><form method="post" accept-charset="utf-8"><h1>%s</h1>
%s<button name="` + connectors.RetryInput + `" value="86400">%s</button>
<script data-resume="true" data-sending="%s" data-failed="%s">%s</script></form></main></html>
`

var retryScript = setupguide.RetryScript()

// retryPolicy keeps the page, which shows a stranger's text, off the console's origin.
var retryPolicy = func() string {
	sum := sha256.Sum256([]byte(retryScript))
	return "sandbox allow-scripts allow-forms; default-src 'none'; connect-src 'self'; style-src 'unsafe-inline'; base-uri 'none'; " +
		"script-src 'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}()

// WantsRetryPage reports whether a person will see the response, and sending the form again can succeed.
func WantsRetryPage(r *http.Request, status int) bool {
	isTemporary := status == http.StatusTooManyRequests || status >= http.StatusInternalServerError
	return isTemporary && r.Method == http.MethodPost && IsNavigation(r)
}

// ServeRetryPage responds to a form that has failed. body is nil if it has not been read yet.
func ServeRetryPage(w http.ResponseWriter, r *http.Request, status int, body []byte) {
	var err error
	if body == nil {
		body, err = readBody(w, r)
	}
	language := chooseLanguage(r)
	page := fmt.Sprintf(visitorPage, language, visitorTexts[http.StatusServiceUnavailable].in(language)) // the browser still has the form
	if err != nil {
		w.Header().Set("Connection", "close")
	} else if inputs, answers, err := connectors.ReadFormAnswers(r.Header, body); err == nil {
		page = fmt.Sprintf(retryPage, language, titleText.in(language), headingText.in(language), formatInputs(inputs, answers),
			buttonText.in(language), sendingText.in(language), failedText.in(language), retryScript)
	}
	for name, value := range map[string]string{
		"Access-Control-Allow-Origin": "*",
		"Cache-Control":               "no-store",
		"Content-Security-Policy":     retryPolicy,
		"Content-Type":                "text/html; charset=utf-8",
		"Retry-After":                 "5",
		"X-Content-Type-Options":      "nosniff",
	} {
		w.Header().Set(name, value)
	}
	w.WriteHeader(status)
	_, _ = io.WriteString(w, page) // the visitor may have left
}

func readBody(w http.ResponseWriter, r *http.Request) ([]byte, error) {
	defer rest.NotifyJudged(r.Context())
	_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(readTimeout)) // test connections have no deadlines
	if boundary := connectors.MultipartBoundary(r.Header); boundary != "" {
		return connectors.ReadWithoutFiles(http.MaxBytesReader(w, r.Body, MaxUploadBytes), boundary, MaxTextBytes)
	}
	return io.ReadAll(http.MaxBytesReader(w, r.Body, MaxTextBytes))
}

func formatInputs(inputs, answers []customertext.Input) string {
	var b strings.Builder
	for _, input := range inputs {
		name := input.Label
		if strings.HasSuffix(name, "[]") {
			name += "[]" // each reading removes one pair
		}
		fmt.Fprintf(&b, "<input type=\"hidden\" name=\"%s\" value=\"%s\">\n", escapeAttribute(name), escapeAttribute(input.Value))
	}
	b.WriteString("<dl>")
	for _, answer := range answers {
		if isSafeToShow(answer) {
			fmt.Fprintf(&b, "<dt>%s</dt><dd dir=\"auto\">%s</dd>\n", html.EscapeString(answer.Label), html.EscapeString(answer.Value))
		}
	}
	return b.String() + "</dl>"
}

var secretLabel = regexp.MustCompile(`(?i)pass(w|phrase|code|\b)|pwd|\bpw\b|kennwort|secret|token`)

// isSafeToShow reports whether the visitor has seen an answer on the form. A request does not say which inputs were hidden or
// masked, so only contact details and texts of several words count. The page sends the other answers without showing them.
func isSafeToShow(answer customertext.Input) bool {
	words := len(strings.Fields(answer.Value))
	isTechnical := strings.HasPrefix(answer.Label, "utm_") || secretLabel.MatchString(answer.Label)
	isKnown := customertext.MeaningOfLabel(answer.Label) != ""
	return !isTechnical && (words > 1 || words == 1 && isKnown)
}

// escapeAttribute also protects carriage returns, which an HTML parser would drop.
func escapeAttribute(text string) string {
	return strings.ReplaceAll(html.EscapeString(text), "\r", "&#13;")
}
