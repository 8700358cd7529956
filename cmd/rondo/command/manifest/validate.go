package manifest

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
	"github.com/rondohq/rondo/httpapi/connectors/setupguide"
	"github.com/rondohq/rondo/httpapi/webhook/templates"
)

// A checked command can validate itself. Connectors, webhooks and retention are applied last, so
// they are validated locally first to avoid failing after the rest of a file has been applied.

type validator interface{ Validate() error }

var validators = map[*catalog.Resource]func() validator{
	catalog.Connector: func() validator { return new(fsm.PutConnector) },
	catalog.Webhook:   func() validator { return new(fsm.PutWebhook) },
	catalog.History:   func() validator { return new(fsm.PutHistoryRetention) },
	catalog.Inactive:  func() validator { return new(fsm.PutInactiveRetention) },
	catalog.Limits:    func() validator { return new(fsm.PutLimits) },
	catalog.Reports:   func() validator { return new(fsm.PutReportSettings) },
	catalog.Retention: func() validator { return new(fsm.PutRetention) },
}

// validateStep records the validation errors that the cluster would return for a step.
func (p *Plan) validateStep(s Step) error {
	command, hasValidator := validators[s.resource.Kind]
	if !hasValidator {
		return nil
	}
	put := command()
	body, err := json.Marshal(catalog.Merge(s.body, cli.Doc{"id": s.ID}))
	if err == nil {
		err = json.Unmarshal(body, put)
	}
	if err != nil {
		return fmt.Errorf("validate the fields: %w", err)
	}
	if no, ok := errors.AsType[*store.Rejection](put.Validate()); ok {
		for _, f := range no.Fields {
			p.addFieldError(s.resource, f.Pointer, f.Detail)
		}
		return nil
	}
	switch c := put.(type) {
	case *fsm.PutConnector:
		guide, _ := setupguide.ForKind(c.Kind)
		for _, f := range guide.Validate(c.Settings, c.Secrets) {
			at := "/settings/"
			if f.Secret {
				at = catalog.ConnectorSecrets + "/"
			}
			p.addFieldError(s.resource, at+f.Name, f.Message)
		}
	case *fsm.PutWebhook:
		for _, f := range templates.Check(*c) {
			p.addFieldError(s.resource, f.Pointer, f.Detail)
		}
	case *fsm.PutLimits:
		// The API reads 0 as the default. A user who means "no limit" would lower the limit instead.
		for _, f := range catalog.Limits.Fields {
			if value, _ := cli.Get(s.resource.Doc, f.Pointer); cli.FormatValue(value) == "0" {
				p.addFieldError(s.resource, f.Pointer, "a limit cannot be 0 or switched off: use a positive number, or null for the default")
			}
		}
	case *fsm.PutRetention:
		if archive := s.resource.Doc["archive"]; archive != nil && c.ClosedDays == 0 {
			p.addFieldError(s.resource, "/archive", "has no effect without closed_days: set closed_days or remove archive")
		}
	}
	return nil
}

// compactConnectorMapping compacts a connector's JSON mapping to the single-line form that the cluster stores.
func compactConnectorMapping(connector cli.Doc) {
	const pointer = "/settings/" + ingest.MappingSetting
	mapping, _ := cli.Get(connector, pointer)
	text, _ := mapping.(string)
	var line bytes.Buffer
	if json.Compact(&line, []byte(text)) == nil {
		cli.Set(connector, pointer, line.String())
	}
}

// addFieldError records a validation error for a field of resource.
func (p *Plan) addFieldError(resource Resource, pointer, message string) {
	if len(p.problems) < maxErrors {
		p.problems = append(p.problems, fmt.Sprintf("%s: %s: %s: %s", resource.fieldLocation(pointer), resource.label(), cli.DottedPath(pointer), message))
	}
}

// fieldLocation returns the file and line of a field, or of its nearest parent.
func (r Resource) fieldLocation(pointer string) string {
	if r.body == nil {
		return r.Where
	}
	return fmt.Sprintf("%s:%d", r.file, lineOf(r.body, pointer))
}
