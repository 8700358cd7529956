package integrations

import (
	"cmp"
	"mime"
	"net/http"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/input/customertext"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
	"github.com/rondohq/rondo/httpapi/internal/render"
)

// A FormReadingView is a submission as the connector reads it.
type FormReadingView struct {
	Name       string           `json:"name"`        // The form's name for rules.
	AnswerKeys string           `json:"answer_keys"` // The setting `answer_keys` in effect: `labels` or `original`.
	Keys       []string         `json:"keys"`        // The keys under which the lead would keep the answers.
	Details    []FormDetailView `json:"details"`     // Each detail that a form can give, whether or not it was found.
}

// A FormDetailView is a detail of a submission, and the answers that it comes from.
type FormDetailView struct {
	Detail  string   `json:"detail"`  // `name`, `email`, `phone`, `company`, `region`, `language` or `message`.
	Value   *string  `json:"value"`   // Up to 140 characters of the value; null if no answer gives it.
	Answers []string `json:"answers"` // The labels of the answers. A name can have several.
	Setting string   `json:"setting"` // The name of the connector's setting that chooses another answer.
}

func viewFormReading(c store.Connector, form ingest.FormReading) *FormReadingView {
	view := &FormReadingView{Name: form.Name, AnswerKeys: ingest.AnswerKeysOf(c), Keys: []string{}}
	for _, answer := range form.Answers {
		view.Keys = append(view.Keys, answer.Label)
	}
	for _, meaning := range customertext.ChoosableDetails {
		detail := form.Details[meaning]
		view.Details = append(view.Details, FormDetailView{
			Detail:  string(meaning),
			Value:   render.OrNull(customertext.Summary(detail.Value)),
			Answers: append([]string{}, detail.Labels...),
			Setting: ingest.AnswerSettingFor(meaning),
		})
	}
	return view
}

// checkChosenAnswers reports the settings whose answer the sample lacks.
func (t ConnectorTest) checkChosenAnswers(form *FormReadingView) {
	for _, detail := range form.Details {
		if choice := t.Connector.Setting(detail.Setting); choice != "" && choice != customertext.NoAnswer && detail.Value == nil {
			t.addProblem("no_answer", detail.Setting,
				"the sample has no usable answer labelled %q; correct the setting %s or the sample", choice, detail.Setting)
		}
	}
}

// checkRecentSubmissions lists the labels of real answers. Without a sample, it reports the settings that find none of them.
func (t ConnectorTest) checkRecentSubmissions(v *store.State, hasSample bool) {
	name := cmp.Or(t.Connector.Setting(ingest.FormSetting), string(t.Connector.ID))
	var own []customertext.Input
	for _, submission := range t.listRecentSubmissions(v) {
		for _, answer := range submission.Answers {
			if !slices.Contains(t.View.RecentAnswers, answer.Label) {
				t.View.RecentAnswers = append(t.View.RecentAnswers, answer.Label)
			}
			if submission.Form == name {
				own = append(own, customertext.Input{Label: answer.Label, Value: answer.Value})
			}
		}
	}
	if hasSample || own == nil || !isHTMLForm(t.Connector) { // a form builder's answers also have keys, which are not stored
		return
	}
	for _, detail := range customertext.ChoosableDetails {
		setting := ingest.AnswerSettingFor(detail)
		choice := t.Connector.Setting(setting)
		if choice == "" || choice == customertext.NoAnswer {
			continue
		}
		found := customertext.FindDetails(customertext.FieldsOf(own), map[customertext.Meaning]string{detail: choice})
		if found[detail].Value == "" {
			t.addProblem("no_answer", setting, "no recent submission has a usable answer labelled %q; correct the setting %s", choice, setting)
		}
	}
}

func (t ConnectorTest) listRecentSubmissions(v *store.State) (recent []store.Submission) {
	by := t.Request.Principal.Caller(v)
	if t.Connector.Kind != fsm.FormKind {
		return nil
	}
	scanned := 0
	for row := range v.Submissions.NewestFirst() {
		scanned++
		if scanned > maxRecentRecords || len(recent) == maxRecentEvents {
			break
		}
		if row.Inbox != t.Connector.Inbox {
			continue
		}
		lead, found := v.Conversations.Get(row.Lead)
		if found && by.SeesAnswers(v, lead, row.Inbox) && !store.IsErased(&v.Contacts, lead.Contact) {
			recent = append(recent, row)
		}
	}
	return recent
}

// withoutChosenAnswers returns c without the settings that name a real form's labels, which the default sample lacks.
func withoutChosenAnswers(c store.Connector) store.Connector {
	c.Settings = slices.Clone(c.Settings)
	for _, detail := range customertext.ChoosableDetails {
		c.Settings = slices.DeleteFunc(c.Settings, func(s store.Attribute) bool { return s.Name == ingest.AnswerSettingFor(detail) })
	}
	return c
}

// setMultipartType restores the Content-Type of a sample that is a multipart body, whose first line has the boundary.
func setMultipartType(header http.Header, sample string) {
	firstLine, _, _ := strings.Cut(sample, "\n")
	if boundary, isMultipart := strings.CutPrefix(strings.TrimSpace(firstLine), "--"); isMultipart {
		header.Set("Content-Type", mime.FormatMediaType("multipart/form-data", map[string]string{"boundary": boundary}))
	}
}
